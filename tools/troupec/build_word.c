/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The smallest pieces: names, numbers with their units, strings. */

#include <stdckdint.h>
#include <string.h>

#include "base/attr.h"
#include "build.h"

typedef struct word_unit {
    const char *name;
    uint64_t factor;
} word_unit_t;

static const word_unit_t word_sizes[] = {{"", 1}, {"KiB", 1024}, {"MiB", 1024 * 1024}};
static const word_unit_t word_times[] = {{"ms", 1}, {"s", 1000}, {"min", 60000}};

static const char *word_text(trc_parser_t *parser, trc_place_t place)
{
    return trc_arena_text(&parser->session->arena, place.source->text + place.begin, place.end - place.begin);
}

trc_name_t trc_build_name(trc_parser_t *parser, trc_place_t place)
{
    return (trc_name_t){.text = word_text(parser, place), .place = place};
}

trc_path_t *trc_build_path(trc_parser_t *parser, trc_path_t path)
{
    trc_path_t *copy = trc_arena_take(&parser->session->arena, sizeof(*copy));
    *copy = path;
    return copy;
}

/* ---- numbers ----------------------------------------------------------------------------------- */

/* Digits and one of the units. False when it is anything else; what is too large for 64 bits is
 * UINT64_MAX. */
static bool word_parse(const char *text, const word_unit_t *units, size_t len, uint64_t *ret_value)
{
    uint64_t value = 0;
    const char *at = text;
    for (; *at >= '0' && *at <= '9'; at++) {
        if (ckd_mul(&value, value, 10u) || ckd_add(&value, value, (uint64_t)(*at - '0'))) {
            value = UINT64_MAX;
        }
    }

    for (size_t i = 0; i < len; i++) {
        if (strcmp(at, units[i].name) == 0) {
            if (ckd_mul(&value, value, units[i].factor)) {
                value = UINT64_MAX;
            }
            *ret_value = value;
            return true;
        }
    }

    return false;
}

static trc_number_t word_complain(trc_parser_t *parser, trc_place_t place, const char *hint)
{
    trc_report_error(&parser->session->report, place, "%s can't stand here", trc_parser_quote(parser, place));
    trc_report_hint(&parser->session->report, "%s", hint);
    /* So that no second complaint follows from it. */
    return (trc_number_t){.value = 0, .place = place};
}

trc_number_t trc_build_number(trc_parser_t *parser, trc_place_t place)
{
    uint64_t value = 0;
    if (!word_parse(word_text(parser, place), word_sizes, 1, &value) || value == 0 || value > TRC_NUMBER_MAX) {
        return word_complain(parser, place, "a whole number from 1 to 65535 is wanted");
    }
    return (trc_number_t){.value = (uint32_t)value, .place = place};
}

trc_number_t trc_build_size(trc_parser_t *parser, trc_place_t place)
{
    uint64_t value = 0;
    if (!word_parse(word_text(parser, place), word_sizes, TRP_ARRAY_LEN(word_sizes), &value) || value == 0 ||
        value > TRC_SIZE_MAX) {
        return word_complain(parser, place,
                             "a limit is wanted, such as 100, 64KiB or 1MiB; 256MiB at "
                             "most");
    }

    return (trc_number_t){.value = (uint32_t)value, .place = place};
}

static trc_number_t word_build_time(trc_parser_t *parser, trc_place_t place)
{
    uint64_t value = 0;
    if (!word_parse(word_text(parser, place), word_times, TRP_ARRAY_LEN(word_times), &value) || value == 0 ||
        value > TRC_DEADLINE_MAX) {
        return word_complain(parser, place, "a time is wanted, such as 500ms, 2s or 5min; 1440min at most");
    }
    return (trc_number_t){.value = (uint32_t)value, .place = place};
}

/* ---- constants --------------------------------------------------------------------------------- */

/* The byte that a backslash and this letter stand for; 0 when it is none. */
static char word_unescape(char letter)
{
    static const char letters[] = "\"\\nrt";
    static const char bytes[] = "\"\\\n\r\t";

    const char *at = strchr(letters, letter);
    if (letter == '\0' || at == nullptr) {
        return '\0';
    }
    return bytes[at - letters];
}

/* Takes off quotes and resolves what a backslash begins. */
static void word_build_string(trc_parser_t *parser, trc_constant_t *constant)
{
    trc_place_t place = constant->place;
    const char *from = place.source->text + place.begin + 1;
    const char *end = place.source->text + place.end - 1;
    char *text = trc_arena_take(&parser->session->arena, place.end - place.begin);
    constant->text = text;

    while (from < end) {
        char byte = *from++;
        if (byte == '\\') {
            byte = word_unescape(*from);
            from++;
        }

        if (byte == '\0') {
            uint32_t begin = (uint32_t)(from - 2 - place.source->text);
            trc_report_error(&parser->session->report,
                             (trc_place_t){.source = place.source, .begin = begin, .end = begin + 2},
                             "a backslash and this letter stand for nothing");
            trc_report_hint(&parser->session->report,
                            "there are \\n, \\r, \\t, \\\" and \\\\; other characters stand for "
                            "themselves");
        }

        text[constant->size++] = byte;
    }
}

/* Without the space that may stand behind a sign. */
static void word_build_number(trc_parser_t *parser, trc_constant_t *constant)
{
    const char *from = word_text(parser, constant->place);
    if (from[0] == '-') {
        const char *digits = from + 1;
        while (*digits < '0' || *digits > '9') {
            digits += 1;
        }
        from = trc_arena_format(&parser->session->arena, "-%s", digits);
    }

    constant->text = from;
    constant->size = strlen(from);
}

trc_constant_t *trc_build_constant(trc_parser_t *parser, trc_constant_kind_t kind, trc_place_t place)
{
    trc_constant_t *constant = trc_arena_take(&parser->session->arena, sizeof(*constant));
    constant->kind = kind;
    constant->place = place;

    if (kind == TRC_CONSTANT_STRING) {
        word_build_string(parser, constant);
    } else if (kind == TRC_CONSTANT_NUMBER) {
        word_build_number(parser, constant);
    } else {
        constant->text = word_text(parser, place);
        constant->size = strlen(constant->text);
    }

    return constant;
}

/* ---- clauses with words in them ---------------------------------------------------------------- */

static bool word_is_first(trc_parser_t *parser, trc_place_t place, bool is_given)
{
    if (is_given) {
        trc_report_error(&parser->session->report, place, "`%s` is said twice", word_text(parser, place));
    }
    return !is_given;
}

trc_method_t *trc_build_raises(trc_parser_t *parser, trc_method_t *method, trc_place_t place, trc_raised_t *raised)
{
    if (word_is_first(parser, place, method->raised != nullptr)) {
        method->raised = raised;
    }
    return method;
}

trc_method_t *trc_build_deadline(trc_parser_t *parser, trc_method_t *method, trc_place_t place, trc_place_t number)
{
    if (word_is_first(parser, place, method->deadline_ms.place.source != nullptr)) {
        method->deadline_ms = word_build_time(parser, number);
    }
    return method;
}

trc_method_t *trc_build_idempotent(trc_parser_t *parser, trc_method_t *method, trc_place_t place)
{
    if (word_is_first(parser, place, method->is_idempotent)) {
        method->is_idempotent = true;
    }
    return method;
}

trc_method_t *trc_build_permit(trc_parser_t *parser, trc_method_t *method, trc_place_t place, trc_place_t word)
{
    if (word_is_first(parser, place, method->permit.text != nullptr)) {
        const trc_constant_t *text = trc_build_constant(parser, TRC_CONSTANT_STRING, word);
        method->permit = (trc_name_t){.text = text->text, .place = word};
    }
    return method;
}
