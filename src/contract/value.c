/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Kinds of values, and look-ups by number and name. */

#include "contract/value.h"

#include <inttypes.h>

#include <troupe/actor.h>

#include "base/array.h"
#include "contract/error_path.h"

/* Generated code and load.c rely on these sizes. */
static_assert(sizeof(bool) == 1, "a bool is a byte");
static_assert(sizeof(enum troupe_form) == 4, "an enum has four bytes");

const trp_value_kind_t trp_value_kinds[TROUPE_VALUE_MESSAGE + 1] = {
    [TROUPE_VALUE_BOOL] = {"bool", sizeof(bool), 0, 1},
    [TROUPE_VALUE_U8] = {"u8", 1, 0, UINT8_MAX},
    [TROUPE_VALUE_U16] = {"u16", 2, 0, UINT16_MAX},
    [TROUPE_VALUE_U32] = {"u32", 4, 0, UINT32_MAX},
    [TROUPE_VALUE_U64] = {"u64", 8, 0, UINT64_MAX},
    [TROUPE_VALUE_I8] = {"i8", 1, INT8_MIN, INT8_MAX},
    [TROUPE_VALUE_I16] = {"i16", 2, INT16_MIN, INT16_MAX},
    [TROUPE_VALUE_I32] = {"i32", 4, INT32_MIN, INT32_MAX},
    [TROUPE_VALUE_I64] = {"i64", 8, INT64_MIN, INT64_MAX},
    [TROUPE_VALUE_F32] = {"f32", sizeof(float), 0, 0},
    [TROUPE_VALUE_F64] = {"f64", sizeof(double), 0, 0},
    [TROUPE_VALUE_TEXT] = {"text", sizeof(troupe_text_t), 0, 0},
    [TROUPE_VALUE_BYTES] = {"bytes", sizeof(troupe_bytes_t), 0, 0},
    [TROUPE_VALUE_REF] = {"ref", sizeof(troupe_ref_t), 0, 0},
    [TROUPE_VALUE_ENUM] = {"enum", sizeof(enum troupe_form), 0, UINT32_MAX},
    [TROUPE_VALUE_MESSAGE] = {"message", 0, 0, 0},
};

bool trp_field_check_missing(const troupe_layout_field_t *field, troupe_problem_t *problem)
{
    if (field->form == TROUPE_FORM_PLAIN && !field->has_default) {
        return trp_problem_set(problem, "missing");
    }
    return true;
}

bool trp_field_check_len(const troupe_layout_field_t *field, uint32_t len, troupe_problem_t *problem)
{
    if (field->len_max != 0 && len > field->len_max) {
        return trp_problem_set(problem, "%" PRIu32 " elements, at most %" PRIu32, len, field->len_max);
    }
    return true;
}

bool trp_layout_check_size(const troupe_layout_t *layout, size_t size, troupe_problem_t *problem)
{
    if (layout->size_max == 0 || size <= layout->size_max) {
        return true;
    }

    (void)trp_problem_set(problem, "%zu bytes packed, at most %" PRIu32, size, layout->size_max);
    trp_problem_end(problem);
    return false;
}

const troupe_layout_choice_t *trp_enum_find(const troupe_layout_enum_t *choices, uint64_t number)
{
    /* Most enums are numbered 1, 2, 3... */
    if (number - 1 < choices->choice_len && choices->choices[number - 1].number == number) {
        return &choices->choices[number - 1];
    }

    size_t at = 0;
    TRP_ARRAY_SEARCH(at, choices->choice_len, choices->choices[at].number < number);
    bool is_it = at < choices->choice_len && choices->choices[at].number == number;
    return is_it ? &choices->choices[at] : nullptr;
}

static bool name_is(const char *name, troupe_text_t wanted)
{
    return troupe_text_equal(troupe_text_from(name), wanted);
}

const troupe_layout_choice_t *trp_enum_find_name(const troupe_layout_enum_t *choices, troupe_text_t name)
{
    for (uint32_t i = 0; i < choices->choice_len; i++) {
        if (name_is(choices->choices[i].name, name)) {
            return &choices->choices[i];
        }
    }
    return nullptr;
}

const troupe_layout_field_t *trp_layout_find_name(const troupe_layout_t *layout, troupe_text_t name)
{
    for (uint32_t i = 0; i < layout->field_len; i++) {
        if (name_is(layout->fields[i].name, name)) {
            return &layout->fields[i];
        }
    }
    return nullptr;
}

const troupe_layout_t *trp_method_find_error(const troupe_method_t *method, uint64_t number)
{
    for (uint32_t i = 0; i < method->error_len; i++) {
        if (method->errors[i]->error_number == number) {
            return method->errors[i];
        }
    }
    return nullptr;
}

void *trp_value_take(troupe_memory_t *memory, uint64_t size, troupe_problem_t *problem, troupe_err_t *ret_err)
{
    void *data = nullptr;
    troupe_err_t err = TROUPE_ETOOBIG;
    if (memory != nullptr && size <= PTRDIFF_MAX) {
        err = troupe_memory_take(memory, (size_t)size, &data);
    }

    if (err != TROUPE_OK) {
        *ret_err = err;
        (void)trp_problem_set(problem, "no memory for %" PRIu64 " bytes", size);
    }
    return data;
}
