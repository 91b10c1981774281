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
    return errno == 0 && text[0] >= '0' && text[0] <= '9' && *end == '\0';
}

static bool preset_parse_unsigned(trc_constant_t *preset, uint64_t max)
{
    return preset_parse_digits(preset->text, &preset->u) && preset->u <= max;
}

static bool preset_parse_signed(trc_constant_t *preset, uint64_t max)
{
    uint64_t size = 0;
    bool is_negative = preset->text[0] == '-';
    if (!preset_parse_digits(preset->text + (is_negative ? 1 : 0), &size) || size > max + (is_negative ? 1 : 0)) {
        return false;
    }
    /* So written that the lowest number has its place, too. */
    preset->i = is_negative && size > 0 ? -(int64_t)(size - 1) - 1 : (int64_t)size;
    return true;
}

static bool preset_parse_float(trc_constant_t *preset, bool is_short)
{
    char *end = nullptr;
    if (preset->text[strspn(preset->text, "0123456789.eE+-")] != '\0') {
        return false;
    }
    preset->f = is_short ? (double)strtof(preset->text, &end) : strtod(preset->text, &end);
    return *end == '\0' && isfinite(preset->f);
}

static void preset_check_integer(trc_session_t *session, troupe_value_t value, trc_constant_t *preset)
{
    bool is_signed = trc_value_is_signed(value);
    unsigned bits = 8u << (value - (is_signed ? TROUPE_VALUE_I8 : TROUPE_VALUE_U8));
    uint64_t max = UINT64_MAX >> (64 - bits + (is_signed ? 1 : 0));
    bool is_good = preset->kind == TRC_CONSTANT_NUMBER &&
                   (is_signed ? preset_parse_signed(preset, max) : preset_parse_unsigned(preset, max));
    if (!is_good) {
        preset_complain(session, preset,
                        trc_arena_format(&session->arena, "a whole number from %s%llu to %llu", is_signed ? "-" : "",
                                         is_signed ? (unsigned long long)max + 1 : 0ull, (unsigned long long)max));
    }
}

/* ---- words ------------------------------------------------------------------------------------- */

static void preset_check_bool(trc_session_t *session, trc_constant_t *preset)
{
    preset->u = strcmp(preset->text, "true") == 0 ? 1 : 0;
    if (preset->kind != TRC_CONSTANT_WORD || (preset->u == 0 && strcmp(preset->text, "false") != 0)) {
        preset_complain(session, preset, "`true` or `false`");
    }
}

static void preset_check_enum(trc_session_t *session, const trc_declaration_t *choices, trc_constant_t *preset)
{
    const char *candidates[TRC_MEMBERS_MAX];
    size_t len = 0;
    const trc_member_t *choice =
        preset->kind == TRC_CONSTANT_WORD ? trc_declaration_find(choices, preset->text) : nullptr;
    if (choice != nullptr) {
        preset->u = choice->number.value;
        return;
    }

    trc_report_error(&session->report, preset->place, "this is no value of `%s`", choices->name.text);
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
