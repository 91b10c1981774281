/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "syntax.h"

#include <string.h>

#include "base/text.h"

constexpr int SYNTAX_SHOWN_MAX = 5; /* Expected tokens; more are no help. */

static bool syntax_expects(const char *const *expected, size_t len, const char *name)
{
    for (size_t i = 0; i < len; i++) {
        if (strcmp(expected[i], name) == 0) {
            return true;
        }
    }
    return false;
}

/* Whether a line ends between the last token that was taken and `place`. */
static bool syntax_is_new_line(const trc_source_t *source, uint32_t before, trc_place_t place)
{
    return place.begin > before && memchr(source->text + before, '\n', place.begin - before) != nullptr;
}

/* A word that is nearly one of the expected ones. */
static bool syntax_suggest(trc_parser_t *parser, const char *word, const char *const *expected, size_t len)
{
    char words[TRC_EXPECTED_MAX][16];
    const char *candidates[TRC_EXPECTED_MAX];
    size_t candidates_len = 0;
    for (size_t i = 0; i < len; i++) {
        if (expected[i][0] == '`' && expected[i][1] >= 'a' && expected[i][1] <= 'z') {
            trp_text_copy(words[candidates_len], strcspn(expected[i] + 1, "`") + 1, expected[i] + 1);
            candidates[candidates_len] = words[candidates_len];
            candidates_len += 1;
        }
    }

    return trc_report_suggest(&parser->session->report, word, candidates, candidates_len);
}

static void syntax_list(trc_parser_t *parser, const char *const *expected, size_t len)
{
    char text[256] = "";
    size_t size = 0;
    for (size_t i = 0; i < len; i++) {
        const char *between = ", ";
        if (i == 0) {
            between = "";
        } else if (i + 1 == len) {
            between = " or ";
        }
        size += trp_text_format(text + size, sizeof(text) - size, "%s%s", between, expected[i]);
    }

    trc_report_hint(&parser->session->report, "%s may stand here", text);
}

static void syntax_hint(trc_parser_t *parser, trc_place_t place, const char *const *expected, size_t len)
{
    const char *word = trc_build_name(parser, place).text;
    const bool is_lower = word[0] >= 'a' && word[0] <= 'z';
    const bool is_upper = word[0] >= 'A' && word[0] <= 'Z';
    const bool is_word = is_lower || is_upper;
    if (is_word && syntax_suggest(parser, word, expected, len)) {
        return;
    }

    if (is_word && (syntax_expects(expected, len, "`reserved`") || parser->before.kind == TRC_TOKEN_ERROR)) {
        trc_report_hint(&parser->session->report, "its number comes first, as in `1 %s`", word);
        return;
    }

    if (is_word && syntax_expects(expected, len, "a name")) {
        trc_report_hint(&parser->session->report, "`%s` is a word of the language: take another name", word);
        return;
    }

    if (syntax_expects(expected, len, "`contract`")) {
        trc_report_hint(&parser->session->report, "a file begins with `contract NAME;`");
        return;
    }

    if (len > 0 && len <= SYNTAX_SHOWN_MAX) {
        syntax_list(parser, expected, len);
    }
}

void trc_syntax_error(trc_parser_t *parser, trc_place_t place, const char *const *expected, size_t len)
{
    trc_report_t *report = &parser->session->report;
    const trc_source_t *source = place.source;
    uint32_t before = parser->before.end;

    /* Where something was forgotten: right behind the last token. */
    trc_place_t gap = {.source = source, .begin = before, .end = before};

    const bool is_end = place.begin == source->size;
    const bool ends_statement = is_end || source->text[place.begin] == '}' || syntax_is_new_line(source, before, place);
    if (syntax_expects(expected, len, "`;`") && ends_statement) {
        trc_report_error(report, gap, "a `;` is missing here");
    } else if (is_end) {
        trc_report_error(report, gap, "the file ends too early");
        syntax_hint(parser, place, expected, len);
    } else {
        trc_report_error(report, place, "%s can't stand here", trc_parser_quote(parser, place));
        syntax_hint(parser, place, expected, len);
    }
}
