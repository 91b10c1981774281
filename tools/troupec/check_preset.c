/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Defaults: what is written is of the field's type. */

#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "builtin.h"
#include "check.h"

static void preset_complain(trc_session_t *session, const trc_constant_t *preset, const char *wanted)
{
    trc_report_error(&session->report, preset->place, "this is no default for the field");
    trc_report_hint(&session->report, "%s is wanted", wanted);
}

/* ---- numbers ----------------------------------------------------------------------------------- */

/* The digits of a whole number; false when there is anything else, or when they are too many. */
static bool preset_parse_digits(const char *text, uint64_t *ret_value)
{
    char *end = nullptr;
    errno = 0;
    *ret_value = strtoull(text, &end, 10);

    const bool begins_with_digit = text[0] >= '0' && text[0] <= '9';
    return errno == 0 && begins_with_digit && *end == '\0';
}

static bool preset_parse_unsigned(trc_constant_t *preset, uint64_t max)
{
    return preset_parse_digits(preset->text, &preset->u) && preset->u <= max;
}

static bool preset_parse_signed(trc_constant_t *preset, uint64_t max)
{
    const bool is_negative = preset->text[0] == '-';
    const char *digits = preset->text;
    if (is_negative) {
        digits += 1;
        max += 1;
    }

    uint64_t size = 0;
    if (!preset_parse_digits(digits, &size) || size > max) {
        return false;
    }

    if (is_negative && size > 0) {
        /* The size of the lowest number does not fit an int64_t, so it cannot simply be negated. */
        preset->i = -(int64_t)(size - 1) - 1;
    } else {
        preset->i = (int64_t)size;
    }
    return true;
}

static bool preset_parse_float(trc_constant_t *preset, bool is_short)
{
    if (preset->text[strspn(preset->text, "0123456789.eE+-")] != '\0') {
        return false;
    }

    char *end = nullptr;
    if (is_short) {
        preset->f = (double)strtof(preset->text, &end);
    } else {
        preset->f = strtod(preset->text, &end);
    }
    return *end == '\0' && isfinite(preset->f);
}

/* The highest value of an integer type. */
static uint64_t preset_integer_max(troupe_value_t value)
{
    if (trc_value_is_signed(value)) {
        const unsigned bits = 8u << (value - TROUPE_VALUE_I8);
        return UINT64_MAX >> (64 - bits + 1);
    }

    const unsigned bits = 8u << (value - TROUPE_VALUE_U8);
    return UINT64_MAX >> (64 - bits);
}

static bool preset_parse_integer(trc_constant_t *preset, bool is_signed, uint64_t max)
{
    if (preset->kind != TRC_CONSTANT_NUMBER) {
        return false;
    }
    if (is_signed) {
        return preset_parse_signed(preset, max);
    }
    return preset_parse_unsigned(preset, max);
}

static void preset_check_integer(trc_session_t *session, troupe_value_t value, trc_constant_t *preset)
{
    const bool is_signed = trc_value_is_signed(value);
    const unsigned long long max = preset_integer_max(value);
    if (preset_parse_integer(preset, is_signed, max)) {
        return;
    }

    const char *sign = is_signed ? "-" : "";
    const unsigned long long lowest = is_signed ? max + 1 : 0;
    preset_complain(session, preset,
                    trc_arena_format(&session->arena, "a whole number from %s%llu to %llu", sign, lowest, max));
}

/* ---- words ------------------------------------------------------------------------------------- */

static void preset_check_bool(trc_session_t *session, trc_constant_t *preset)
{
    const bool is_true = strcmp(preset->text, "true") == 0;
    preset->u = is_true ? 1 : 0;
    if (preset->kind != TRC_CONSTANT_WORD || (!is_true && strcmp(preset->text, "false") != 0)) {
        preset_complain(session, preset, "`true` or `false`");
    }
}

static void preset_check_enum(trc_session_t *session, const trc_declaration_t *choices, trc_constant_t *preset)
{
    const trc_member_t *choice = nullptr;
    if (preset->kind == TRC_CONSTANT_WORD) {
        choice = trc_declaration_find(choices, preset->text);
    }
    if (choice != nullptr) {
        preset->u = choice->number.value;
        return;
    }

    trc_report_error(&session->report, preset->place, "this is no value of `%s`", choices->name.text);

    const char *candidates[TRC_MEMBERS_MAX];
    size_t len = 0;
    for (choice = choices->members; choice != nullptr && len < TRC_MEMBERS_MAX; choice = choice->next) {
        candidates[len++] = choice->name.text;
    }
    (void)trc_report_suggest(&session->report, preset->text, candidates, len);
}

static void preset_check_text(trc_session_t *session, const trc_type_t *type, const trc_constant_t *preset)
{
    if (preset->kind != TRC_CONSTANT_STRING) {
        preset_complain(session, preset, "a text in quotes");
    } else if (type->limit.value != 0 && preset->size > type->limit.value) {
        trc_report_error(&session->report, preset->place, "the default has %zu bytes, the field at most %u",
                         preset->size, type->limit.value);
    }
}

/* ---- all --------------------------------------------------------------------------------------- */

void trc_check_preset(trc_session_t *session, const trc_member_t *field)
{
    const trc_type_t *type = field->type;
    trc_constant_t *preset = field->preset;

    if (type->form == TRC_FORM_OPTIONAL) {
        trc_report_error(&session->report, preset->place,
                         "what is optional is absent by default: it can't have another one");
        trc_report_hint(&session->report, "leave out the `?` or the default");
    } else if (type->value == 0 && type->form == TRC_FORM_PLAIN) {
        return; /* There is no such type, which was told. */
    } else if (trc_value_is_signed(type->value) || trc_value_is_unsigned(type->value)) {
        preset_check_integer(session, type->value, preset);
    } else if (type->value == TROUPE_VALUE_BOOL) {
        preset_check_bool(session, preset);
    } else if (type->value == TROUPE_VALUE_ENUM) {
        preset_check_enum(session, type->path.target, preset);
    } else if (type->value == TROUPE_VALUE_TEXT) {
        preset_check_text(session, type, preset);
    } else if (!trc_value_is_float(type->value)) {
        trc_report_error(&session->report, preset->place, "this type has no defaults");
        trc_report_hint(&session->report, "numbers, bool, text and enums have; others may be optional");
    } else if (preset->kind != TRC_CONSTANT_NUMBER || !preset_parse_float(preset, type->value == TROUPE_VALUE_F32)) {
        preset_complain(session, preset, "a number that the type can hold");
    }
}
