/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The larger pieces: tokens as they are handed to the grammar, the contract, declarations, members, and
 * the comments that describe them. */

#include "build.h"

#include <string.h>

constexpr int PARSER_QUOTE_MAX = 60; /* Bytes. */

/* ---- tokens ------------------------------------------------------------------------------------ */

trc_token_kind_t trc_parser_next(trc_parser_t *parser, trc_place_t *ret_place)
{
    const trc_source_t *source = parser->contract->source;
    while (trc_token_is_remark(source->tokens[parser->next].kind)) {
        parser->next += 1;
    }

    const trc_token_t *token = &source->tokens[parser->next];
    *ret_place = (trc_place_t){.source = source, .begin = token->begin, .end = token->end};
    if (token->kind != TRC_TOKEN_END) {
        parser->next += 1;
    }

    parser->before = parser->last;
    parser->last = *token;
    return token->kind;
}

const char *trc_parser_quote(trc_parser_t *parser, trc_place_t place)
{
    const char *text = place.source->text + place.begin;
    int size = (int)(place.end - place.begin);
    if (text[0] == '"') {
        return "a string";
    }
    if (size <= PARSER_QUOTE_MAX) {
        return trc_arena_format(&parser->session->arena, "`%.*s`", size, text);
    }

    return trc_arena_format(&parser->session->arena, "`%.*s...`", PARSER_QUOTE_MAX, text);
}

/* The index of the first token that begins at `offset` or behind it. */
static uint32_t build_find_token(const trc_source_t *source, uint32_t offset)
{
    uint32_t low = 0;
    uint32_t high = source->tokens_len;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (source->tokens[middle].begin < offset) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }

    return low;
}

/* ---- comments ---------------------------------------------------------------------------------- */

/* Whether nothing stands before it on its line. */
static bool build_begins_line(const trc_source_t *source, uint32_t index)
{
    if (index == 0) {
        return true;
    }
    uint32_t before = source->tokens[index - 1].end;
    return memchr(source->text + before, '\n', source->tokens[index].begin - before) != nullptr;
}

/* The bytes behind `///` and one space. */
static size_t build_doc_line(const trc_source_t *source, const trc_token_t *token, const char **ret_text)
{
    uint32_t begin = token->begin + 3;
    if (begin < token->end && source->text[begin] == ' ') {
        begin += 1;
    }
    *ret_text = source->text + begin;
    return token->end - begin;
}

/* Returns the text of the doc comments right before `place`, a line each; NULL when there are none. */
static const char *build_doc(trc_parser_t *parser, trc_place_t place)
{
    trc_source_t *source = parser->contract->source;
    uint32_t end = build_find_token(source, place.begin);
    uint32_t begin = end;
    size_t size = 0;
    while (begin > 0 && trc_token_is_remark(source->tokens[begin - 1].kind)) {
        begin -= 1;
        size += source->tokens[begin].end - source->tokens[begin].begin;
    }

    char *doc = nullptr;
    size_t used = 0;
    for (uint32_t i = begin; i < end; i++) {
        trc_token_t *token = &source->tokens[i];
        if (token->kind != TRC_TOKEN_DOC || !build_begins_line(source, i)) {
            continue;
        }

        if (doc == nullptr) {
            doc = trc_arena_take(&parser->session->arena, size + 1);
        } else {
            doc[used++] = '\n';
        }

        const char *line = nullptr;
        size_t line_size = build_doc_line(source, token, &line);
        memcpy(doc + used, line, line_size);
        used += line_size;
        token->is_taken = true;
    }

    return doc;
}

void trc_build_end(trc_parser_t *parser)
{
    const trc_source_t *source = parser->contract->source;
    /* Behind wrong syntax nobody was there to take them. */
    for (uint32_t i = 0; i < source->tokens_len && parser->session->report.len == 0; i++) {
        const trc_token_t *token = &source->tokens[i];
        if (token->kind == TRC_TOKEN_DOC && !token->is_taken) {
            trc_place_t place = {.source = source, .begin = token->begin, .end = token->end};
            trc_report_error(&parser->session->report, place, "this comment describes nothing");
            trc_report_hint(&parser->session->report,
                            "`///` stands on lines before what it describes; use `//` elsewhere");
        }
    }
}

/* ---- contract ---------------------------------------------------------------------------------- */

void trc_build_contract(trc_parser_t *parser, trc_place_t place, trc_name_t name, trc_number_t revision)
{
    parser->contract->name = name;
    parser->contract->revision = revision.value;
    parser->contract->doc = build_doc(parser, place);
}

void trc_build_import(trc_parser_t *parser, trc_place_t place)
{
    trc_constant_t *path = trc_build_constant(parser, TRC_CONSTANT_STRING, place);
    trc_import_t *import = trc_arena_take(&parser->session->arena, sizeof(*import));
    import->path = path->text;
    import->place = place;

    trc_import_t **end = &parser->contract->imports;
    while (*end != nullptr) {
        end = &(*end)->next;
    }
    *end = import;
}

/* ---- members ----------------------------------------------------------------------------------- */

trc_member_t *trc_build_append(trc_member_t *ring, trc_member_t *more)
{
    if (ring != nullptr) {
        trc_member_t *first = ring->next;
        ring->next = more->next;
        more->next = first;
    }
    return more;
}

trc_member_t *trc_build_member(trc_parser_t *parser, trc_place_t place, trc_number_t number, trc_name_t name)
{
    trc_member_t *member = trc_arena_take(&parser->session->arena, sizeof(*member));
    member->next = member;
    member->number = number;
    member->name = name;
    member->place = place;
    if (name.text != nullptr) {
        member->doc = build_doc(parser, place);
    }
    return member;
}

/* Opens the ring and puts its members where they belong. */
static void build_sort_out(trc_declaration_t *declaration, trc_member_t *ring)
{
    if (ring == nullptr) {
        return;
    }

    trc_member_t *member = ring->next;
    ring->next = nullptr;

    trc_member_t **members_end = &declaration->members;
    trc_member_t **reserved_end = &declaration->reserved;
    while (member != nullptr) {
        trc_member_t *next = member->next;
        member->next = nullptr;
        if (member->name.text != nullptr) {
            *members_end = member;
            members_end = &member->next;
            declaration->members_len += 1;
        } else {
            *reserved_end = member;
            reserved_end = &member->next;
        }
        member = next;
    }
}

trc_declaration_t *trc_build_declaration(trc_parser_t *parser, trc_declaration_kind_t kind, trc_place_t place,
                                         trc_name_t name, trc_member_t *ring)
{
    trc_declaration_t *declaration = trc_arena_take(&parser->session->arena, sizeof(*declaration));
    declaration->kind = kind;
    declaration->contract = parser->contract;
    declaration->name = name;
    declaration->doc = build_doc(parser, place);
    declaration->place = place;
    build_sort_out(declaration, ring);

    if (parser->last_built != nullptr) {
        parser->last_built->next = declaration;
    } else {
        parser->contract->declarations = declaration;
    }
    parser->last_built = declaration;
    return declaration;
}
