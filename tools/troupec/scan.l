/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The scanner: cuts the text of a contract into tokens. It works in the source's own bytes, so that a
 * token's place is that of its text. */

%top{
#include "session.h"

#include "base/assert.h"
#include "base/memory.h"
#include "base/text.h"
}

%{
/* The functions that flex defines are for this file alone. */
#define YY_DECL static trc_token_kind_t scan_next(yyscan_t yyscanner)
YY_DECL;

typedef struct scan_word {
    const char *text;
    trc_token_kind_t kind;
} scan_word_t;

#define SCAN_WORD(kind, text) {text, TRC_TOKEN_##kind},
static const scan_word_t scan_keywords[] = {TRC_KEYWORDS(SCAN_WORD)};
static const scan_word_t scan_signs[] = {TRC_SIGNS(SCAN_WORD)};

static trc_token_kind_t scan_find(const scan_word_t *words, size_t len, const char *text,
                                  trc_token_kind_t other)
{
    for (size_t i = 0; i < len; i++) {
        if (strcmp(words[i].text, text) == 0) {
            return words[i].kind;
        }
    }
    return other;
}
%}

%option reentrant 8bit batch never-interactive noyywrap nounput noinput nodefault
%option noyyalloc noyyrealloc noyyfree
%option prefix="trc_scan_"
%option noyyget_extra noyyget_lineno noyyset_lineno noyyget_column noyyset_column
%option noyyget_in noyyset_in noyyget_out noyyset_out noyyget_debug noyyset_debug

%%

[ \t\r\n]+                          { }
"///"([^/\n][^\n]*)?                { return TRC_TOKEN_DOC; }
"//"[^\n]*                          { return TRC_TOKEN_REMARK; }
[A-Za-z_][A-Za-z0-9_]*              { return scan_find(scan_keywords, TRP_ARRAY_LEN(scan_keywords), yytext, TRC_TOKEN_NAME); }
[0-9]([eE][+-]|[A-Za-z0-9_]|"."[0-9])*  { return TRC_TOKEN_NUMBER; }
\"([^"\\\n]|\\[^\n])*\"             { return TRC_TOKEN_STRING; }
"->"|[;:,.=?(){}\[\]-]              { return scan_find(scan_signs, TRP_ARRAY_LEN(scan_signs), yytext, TRC_TOKEN_BAD); }
\"([^"\\\n]|\\[^\n])*               { return TRC_TOKEN_BAD; }
"/*"([^*]|"*"+[^*/])*"*"+"/"        { return TRC_TOKEN_REMARK; }
[\x80-\xff]+                        { return TRC_TOKEN_BAD; }
.                                   { return TRC_TOKEN_BAD; }

%%

void *trc_scan_alloc(yy_size_t size, yyscan_t scanner)
{
    (void)scanner;
    return trp_alloc(size);
}

void *trc_scan_realloc(void *block, yy_size_t size, yyscan_t scanner)
{
    (void)scanner;
    return trp_realloc(block, size);
}

void trc_scan_free(void *block, yyscan_t scanner)
{
    (void)scanner;
    trp_free(block);
}

static void scan_complain(trc_session_t *session, trc_place_t place)
{
    const char *text = place.source->text + place.begin;
    char shown[32];
    if (text[0] == '"') {
        trc_report_error(&session->report, place, "the string has no end on its line");
    } else if (text[0] == '/') {
        trc_report_error(&session->report, place, "`/` begins nothing here");
        trc_report_hint(&session->report, "a remark begins with `//` and ends with its line");
    } else {
        trp_text_escape(shown, sizeof(shown), text, place.end - place.begin);
        trc_report_error(&session->report, place, "`%s` has no meaning here", shown);
    }
}

/* Remarks of a file that came from elsewhere may end in a carriage return. */
static uint32_t scan_trim(const trc_source_t *source, const trc_token_t *token)
{
    uint32_t end = token->end;
    while (trc_token_is_remark(token->kind) && end > token->begin + 2 &&
           strchr(" \t\r", source->text[end - 1]) != NULL) {
        end -= 1;
    }
    return end;
}

/* Doubles the room when it is full: `len` is then a power of two. */
static void scan_add(trc_session_t *session, trc_source_t *source, trc_token_t token)
{
    uint32_t len = source->tokens_len;
    if ((len & (len - 1)) == 0) {
        trc_token_t *larger =
            trc_arena_take(&session->arena, 2 * ((size_t)len + 1) * sizeof(*larger));
        if (len > 0) {
            memcpy(larger, source->tokens, len * sizeof(*larger));
        }
        source->tokens = larger;
    }
    source->tokens[len] = token;
    source->tokens_len += 1;
}

void trc_scan(trc_session_t *session, trc_source_t *source)
{
    yyscan_t scanner = NULL;
    if (trc_scan_lex_init(&scanner) != 0 ||
        trc_scan__scan_buffer(source->text, (yy_size_t)source->size + 2, scanner) == NULL) {
        trc_session_die("out of memory");
    }
    trc_token_kind_t kind = scan_next(scanner);
    for (; kind != TRC_TOKEN_END; kind = scan_next(scanner)) {
        uint32_t begin = (uint32_t)(trc_scan_get_text(scanner) - source->text);
        trc_token_t token = {kind, begin, begin + (uint32_t)trc_scan_get_leng(scanner), false};
        token.end = scan_trim(source, &token);
        scan_add(session, source, token);
    }
    trc_scan_lex_destroy(scanner);
    scan_add(session, source, (trc_token_t){TRC_TOKEN_END, source->size, source->size, false});
    source->tokens_len -= 1;
    /* Only now: while it scans, flex has a zero behind the token. */
    for (uint32_t i = 0; i < source->tokens_len; i++) {
        const trc_token_t *token = &source->tokens[i];
        if (token->kind == TRC_TOKEN_BAD || strncmp(source->text + token->begin, "/*", 2) == 0) {
            scan_complain(session, (trc_place_t){source, token->begin, token->end});
        }
    }
}
