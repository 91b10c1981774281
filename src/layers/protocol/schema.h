/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Checks of bodies for all codecs: bounds before decoding, and kinds and sizes after it. Thread rule: pure. */

#ifndef TROUPE_PROTOCOL_SCHEMA_H
#define TROUPE_PROTOCOL_SCHEMA_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/protocol.h>

/* Why a frame is malformed. Both strings are static, or belong to the program. */
typedef struct trp_trouble {
    const char *text;
    const char *field; /* NULL: the problem concerns no single field. */
} trp_trouble_t;

typedef struct trp_scan_limits {
    uint32_t depth_max;
    uint32_t values_max;
} trp_scan_limits_t;

/* The kind and size of a decoded value. */
typedef struct trp_shaped {
    uint32_t kind; /* One of TROUPE_KIND_*, or 0 for any other kind. */
    size_t size;   /* Bytes, elements or members. */
} trp_shaped_t;

/* Writes what is wrong; returns false, for the caller to return. */
static inline bool trp_trouble_set(trp_trouble_t *trouble, const char *text, const char *field)
{
    *trouble = (trp_trouble_t){.text = text, .field = field};
    return false;
}

static inline bool trp_schema_is_kind(uint32_t kinds, trp_shaped_t value)
{
    return kinds == 0 || (kinds & value.kind) != 0;
}

/* Checks the kind of the whole body. */
static inline bool trp_schema_check_body(const troupe_handler_t *handler, trp_shaped_t body, trp_trouble_t *trouble)
{
    if (!trp_schema_is_kind(handler->kinds, body) || (handler->field_len > 0 && body.kind != TROUPE_KIND_MAP)) {
        return trp_trouble_set(trouble, "the body is of another kind", nullptr);
    }
    return true;
}

/* Checks one member. `value` is NULL if the member is missing. */
static inline bool trp_schema_check_field(const troupe_field_t *field, const trp_shaped_t *value,
                                          trp_trouble_t *trouble)
{
    if (value == nullptr && !field->is_optional) {
        return trp_trouble_set(trouble, "is missing", field->name);
    }
    if (value == nullptr || (value->kind == TROUPE_KIND_NIL && field->is_optional)) {
        return true;
    }

    if (!trp_schema_is_kind(field->kinds, *value)) {
        return trp_trouble_set(trouble, "is of another kind", field->name);
    }
    if (field->size_max != 0 && value->size > field->size_max) {
        return trp_trouble_set(trouble, "is too large", field->name);
    }

    return true;
}

#endif
