/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Access to the members of a message's struct. A member may have any enum or pointer type, so strict aliasing
 * requires memcpy, which compiles to one move.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_CONTRACT_VALUE_H
#define TROUPE_CONTRACT_VALUE_H

#include <string.h>

#include <troupe/contract.h>
#include <troupe/service.h>

#include "base/buf.h"

/* The size and range of a kind of value. Only integers have a range, and the size of a message is 0. */
typedef struct trp_value_kind {
    const char *name; /* As in the contract language. */
    uint8_t size;     /* In memory. */
    int64_t min;
    uint64_t max;
} trp_value_kind_t;

extern const trp_value_kind_t trp_value_kinds[TROUPE_VALUE_MESSAGE + 1];

/* One past the last field. Without fields the array is NULL, and arithmetic on NULL is undefined. */
static inline const troupe_layout_field_t *trp_layout_end(const troupe_layout_t *layout)
{
    return layout->field_len != 0 ? layout->fields + layout->field_len : layout->fields;
}

static inline bool trp_value_is_unsigned(troupe_value_t value)
{
    return value >= TROUPE_VALUE_U8 && value <= TROUPE_VALUE_U64;
}

static inline bool trp_value_is_signed(troupe_value_t value)
{
    return value >= TROUPE_VALUE_I8 && value <= TROUPE_VALUE_I64;
}

/* Whether the value has no limits, and points to nothing. */
static inline bool trp_value_is_scalar(troupe_value_t value)
{
    return value <= TROUPE_VALUE_F64;
}

/* Whether the value may point to memory outside the struct. */
static inline bool trp_value_points(troupe_value_t value)
{
    return value == TROUPE_VALUE_TEXT || value == TROUPE_VALUE_BYTES || value == TROUPE_VALUE_MESSAGE;
}

#define TRP_VALUE_DEFINE_LOAD(type, name)                                                                              \
    static inline type trp_value_##name(const void *at)                                                                \
    {                                                                                                                  \
        type value;                                                                                                    \
        memcpy(&value, at, sizeof(value));                                                                             \
        return value;                                                                                                  \
    }

TRP_VALUE_DEFINE_LOAD(uint32_t, u32)
TRP_VALUE_DEFINE_LOAD(uint64_t, u64)
TRP_VALUE_DEFINE_LOAD(float, f32)
TRP_VALUE_DEFINE_LOAD(double, f64)
TRP_VALUE_DEFINE_LOAD(troupe_text_t, text)
TRP_VALUE_DEFINE_LOAD(troupe_bytes_t, bytes)
TRP_VALUE_DEFINE_LOAD(const char *, pointer)

/* An integer of any width: U8 to I64, BOOL, ENUM; signed ones keep their sign. */
static inline uint64_t trp_value_integer(troupe_value_t value, const void *at)
{
    switch (value) {
    case TROUPE_VALUE_BOOL:
    case TROUPE_VALUE_U8:
        return *(const uint8_t *)at;
    case TROUPE_VALUE_I8:
        return (uint64_t)(int64_t)*(const int8_t *)at;
    case TROUPE_VALUE_U16: {
        uint16_t number;
        memcpy(&number, at, sizeof(number));
        return number;
    }
    case TROUPE_VALUE_I16: {
        int16_t number;
        memcpy(&number, at, sizeof(number));
        return (uint64_t)(int64_t)number;
    }
    case TROUPE_VALUE_I32: {
        int32_t number;
        memcpy(&number, at, sizeof(number));
        return (uint64_t)(int64_t)number;
    }
    case TROUPE_VALUE_U32:
    case TROUPE_VALUE_ENUM:
        return trp_value_u32(at);
    default: {
        uint64_t number;
        memcpy(&number, at, sizeof(number));
        return number;
    }
    }
}

/* Writes the low bytes of an integer that fits. */
static inline void trp_value_set_integer(troupe_value_t value, void *at, uint64_t number)
{
    uint8_t byte = (uint8_t)number;
    uint16_t half = (uint16_t)number;
    uint32_t word = (uint32_t)number;
    switch (trp_value_kinds[value].size) {
    case 1:
        memcpy(at, &byte, sizeof(byte));
        break;
    case 2:
        memcpy(at, &half, sizeof(half));
        break;
    case 4:
        memcpy(at, &word, sizeof(word));
        break;
    default:
        memcpy(at, &number, sizeof(number));
        break;
    }
}

/* ---- fields ---------------------------------------------------------------------------------- */

/* Elements of a list, entries of a map. */
static inline uint32_t trp_field_len(const troupe_layout_field_t *field, const char *message)
{
    return trp_value_u32(message + field->side_offset);
}

/* Whether the field is present, and so is encoded. */
static inline bool trp_field_is_set(const troupe_layout_field_t *field, const char *message)
{
    switch (field->form) {
    case TROUPE_FORM_PLAIN:
        return true;
    case TROUPE_FORM_OPTIONAL:
        if (field->type.value == TROUPE_VALUE_MESSAGE) {
            return trp_value_pointer(message + field->offset) != nullptr;
        }
        return *(const uint8_t *)(message + field->side_offset) != 0;
    default:
        return trp_field_len(field, message) > 0;
    }
}

/* The address of a plain or optional field's value. */
static inline const char *trp_field_at(const troupe_layout_field_t *field, const char *message)
{
    const char *at = message + field->offset;
    bool is_pointer = field->form == TROUPE_FORM_OPTIONAL && field->type.value == TROUPE_VALUE_MESSAGE;
    if (is_pointer) {
        return trp_value_pointer(at);
    }
    return at;
}

static inline void trp_field_set_elements(const troupe_layout_field_t *field, char *message, const void *elements,
                                          uint32_t len)
{
    memcpy(message + field->offset, &elements, sizeof(elements));
    memcpy(message + field->side_offset, &len, sizeof(len));
}

/* These checks return false and set the problem if a missing field is required, a list is too long, or a packed
 * message is too large. */
bool trp_field_check_missing(const troupe_layout_field_t *field, troupe_problem_t *problem);
bool trp_field_check_len(const troupe_layout_field_t *field, uint32_t len, troupe_problem_t *problem);
bool trp_layout_check_size(const troupe_layout_t *layout, size_t size, troupe_problem_t *problem);

/* ---- names ----------------------------------------------------------------------------------- */

/* The value of that number; NULL: the enum has none. */
const troupe_layout_choice_t *trp_enum_find(const troupe_layout_enum_t *choices, uint64_t number);
const troupe_layout_choice_t *trp_enum_find_name(const troupe_layout_enum_t *choices, troupe_text_t name);
const troupe_layout_field_t *trp_layout_find_name(const troupe_layout_t *layout, troupe_text_t name);

/* NULL: the method declares no error of that number. */
const troupe_layout_t *trp_method_find_error(const troupe_method_t *method, uint64_t number);

/* Memory for a decoder, whose `memory` may be NULL. On failure, returns NULL and sets `problem` and `ret_err`. */
void *trp_value_take(troupe_memory_t *memory, uint64_t size, troupe_problem_t *problem, troupe_err_t *ret_err);

/* As troupe_layout_unpack_json. A problem for people says what was expected. The short texts of the public function must
 * stay, because clients receive and compare them. */
troupe_err_t trp_layout_read_json(const troupe_layout_t *layout, trp_view_t json, bool is_for_people,
                                  troupe_memory_t *memory, void *ret_message, troupe_problem_t *problem);

/* As troupe_layout_unpack_json, but a member or an enum's value that the contract lacks is EBODY, because a misspelt field
 * would keep its default. Unless `extra` is NULL, the outermost object may also have a member of that name. `problem`
 * must not be NULL. */
troupe_err_t trp_layout_read_request(const troupe_layout_t *layout, trp_view_t json, const char *extra,
                                     troupe_memory_t *memory, void *ret_message, troupe_problem_t *problem);

/* As troupe_layout_pack_json, but replaces the content of a buffer that grows. */
troupe_err_t trp_layout_write_json(const troupe_layout_t *layout, const void *message, trp_buf_t *out);

#endif
