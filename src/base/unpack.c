/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The scan, the tree and its readers. */

#include "base/unpack.h"

#include <msgpack.h>

#include "base/assert.h"
#include "base/memory.h"

constexpr size_t UNPACK_ZONE_SIZE = 4096; /* The first block for a control message. */

/* ---- the scan -------------------------------------------------------------------------------- */

/* The amount of data that follows a value's head. */
typedef struct unpack_head {
    uint64_t payload;  /* Bytes. */
    uint64_t children; /* Values. */
    bool is_container;
} unpack_head_t;

/* How the size of a value is written, for the heads 0xc0 to 0xdf. */
typedef enum unpack_form : uint8_t {
    FORM_NEVER = 0, /* 0xc1 is no value. */
    FORM_FIXED,     /* `amount` bytes. */
    FORM_SIZED,     /* A number of `width` bytes says how many; `amount` more. */
    FORM_ARRAY,     /* A number of `width` bytes says how many values. */
    FORM_MAP,       /* ... how many pairs. */
} unpack_form_t;

static const struct {
    unpack_form_t form;
    uint8_t width;
    uint8_t amount;
} unpack_forms[32] = {
    {FORM_FIXED, 0, 0},  /* nil */
    {FORM_NEVER, 0, 0},  /* unused */
    {FORM_FIXED, 0, 0},  /* false */
    {FORM_FIXED, 0, 0},  /* true */
    {FORM_SIZED, 1, 0},  /* bin 8 */
    {FORM_SIZED, 2, 0},  /* bin 16 */
    {FORM_SIZED, 4, 0},  /* bin 32 */
    {FORM_SIZED, 1, 1},  /* ext 8, with a byte of type */
    {FORM_SIZED, 2, 1},  /* ext 16 */
    {FORM_SIZED, 4, 1},  /* ext 32 */
    {FORM_FIXED, 0, 4},  /* float 32 */
    {FORM_FIXED, 0, 8},  /* float 64 */
    {FORM_FIXED, 0, 1},  /* uint 8 */
    {FORM_FIXED, 0, 2},  /* uint 16 */
    {FORM_FIXED, 0, 4},  /* uint 32 */
    {FORM_FIXED, 0, 8},  /* uint 64 */
    {FORM_FIXED, 0, 1},  /* int 8 */
    {FORM_FIXED, 0, 2},  /* int 16 */
    {FORM_FIXED, 0, 4},  /* int 32 */
    {FORM_FIXED, 0, 8},  /* int 64 */
    {FORM_FIXED, 0, 2},  /* fixext 1 */
    {FORM_FIXED, 0, 3},  /* fixext 2 */
    {FORM_FIXED, 0, 5},  /* fixext 4 */
    {FORM_FIXED, 0, 9},  /* fixext 8 */
    {FORM_FIXED, 0, 17}, /* fixext 16 */
    {FORM_SIZED, 1, 0},  /* str 8 */
    {FORM_SIZED, 2, 0},  /* str 16 */
    {FORM_SIZED, 4, 0},  /* str 32 */
    {FORM_ARRAY, 2, 0},  /* array 16 */
    {FORM_ARRAY, 4, 0},  /* array 32 */
    {FORM_MAP, 2, 0},    /* map 16 */
    {FORM_MAP, 4, 0},    /* map 32 */
};

/* Takes a big-endian number. */
static bool unpack_take_number(trp_view_t *rest, size_t width, uint64_t *ret_number)
{
    const uint8_t *data = nullptr;
    if (trp_view_take(rest, width, &data) != TROUPE_OK) {
        return false;
    }

    uint64_t number = 0;
    for (size_t i = 0; i < width; i++) {
        number = number << 8 | data[i];
    }

    *ret_number = number;
    return true;
}

/* A head from 0xc0 to 0xdf. */
static TRP_ALWAYS_INLINE bool unpack_take_wide(trp_view_t *rest, uint8_t byte, unpack_head_t *ret_head)
{
    uint64_t number = 0;
    unsigned at = byte & 0x1fu;
    unpack_form_t form = unpack_forms[at].form;
    if (form == FORM_NEVER || !unpack_take_number(rest, unpack_forms[at].width, &number)) {
        return false;
    }

    if (form == FORM_ARRAY || form == FORM_MAP) {
        const uint64_t children = form == FORM_MAP ? 2 * number : number;
        *ret_head = (unpack_head_t){.payload = 0, .children = children, .is_container = true};
    } else {
        *ret_head = (unpack_head_t){.payload = unpack_forms[at].amount + number, .children = 0, .is_container = false};
    }
    return true;
}

static TRP_ALWAYS_INLINE bool unpack_take_head(trp_view_t *rest, unpack_head_t *ret_head)
{
    uint8_t byte = 0;
    if (trp_view_take_u8(rest, &byte) != TROUPE_OK) {
        return false;
    }
    if (byte >= 0xc0 && byte < 0xe0) {
        return unpack_take_wide(rest, byte, ret_head);
    }

    if (byte >= 0xa0 && byte < 0xc0) {
        *ret_head = (unpack_head_t){.payload = byte & 0x1fu, .children = 0, .is_container = false};
    } else if (byte >= 0x90 && byte < 0xa0) {
        *ret_head = (unpack_head_t){.payload = 0, .children = byte & 0x0fu, .is_container = true};
    } else if (byte >= 0x80 && byte < 0x90) {
        *ret_head = (unpack_head_t){.payload = 0, .children = 2 * (byte & 0x0fu), .is_container = true};
    } else {
        *ret_head = (unpack_head_t){.payload = 0, .children = 0, .is_container = false};
    }

    return true;
}

/* Takes one value off, without its children; NULL, or what is wrong. */
static TRP_ALWAYS_INLINE const char *unpack_take_value(trp_view_t *rest, unpack_head_t *ret_head)
{
    if (!unpack_take_head(rest, ret_head)) {
        return "no MessagePack value";
    }
    if (ret_head->payload > rest->size || ret_head->children > rest->size) {
        return "a value is longer than the remaining data";
    }

    const uint8_t *data = nullptr;
    (void)trp_view_take(rest, (size_t)ret_head->payload, &data);
    return nullptr;
}

bool trp_unpack_skip(trp_view_t *bytes)
{
    unpack_head_t head;
    /* Values still to come, on all levels together. Each takes a byte at least, which also bounds the sum. */
    for (uint64_t wanted = 1; wanted > 0; wanted += head.children - 1) {
        if (wanted > bytes->size || unpack_take_value(bytes, &head) != nullptr) {
            return false;
        }
    }
    return true;
}

const char *trp_unpack_scan(trp_view_t *bytes, uint32_t depth_max, uint32_t values_max)
{
    TRP_ASSERT(depth_max <= TRP_UNPACK_DEPTH_MAX);

    uint64_t needed[TRP_UNPACK_DEPTH_MAX + 1] = {1}; /* Values that each open level still needs. */
    uint32_t depth = 0;
    for (uint64_t values = 1; needed[depth] > 0; values++) {
        unpack_head_t head;
        const char *wrong = unpack_take_value(bytes, &head);
        if (wrong != nullptr) {
            return wrong;
        }
        if (values > values_max || head.children > values_max) {
            return "too many values";
        }

        needed[depth] -= 1;
        /* An empty container is a level too, as it is for msgpack-c. */
        if (head.is_container) {
            if (depth == depth_max) {
                return "too many levels";
            }
            depth += 1;
            needed[depth] = head.children;
        }

        while (depth > 0 && needed[depth] == 0) {
            depth -= 1;
        }
    }

    return nullptr;
}

/* ---- the tree -------------------------------------------------------------------------------- */

struct trp_unpack_zone {
    msgpack_zone zone;
    msgpack_object object;
    msgpack_object outer; /* An array of `object` alone, for the first reader. */
};

static trp_unpack_zone_t *unpack_zone_create(size_t kept_size)
{
    trp_unpack_zone_t *zone = trp_calloc(1, sizeof(*zone));
    if (zone == nullptr || !msgpack_zone_init(&zone->zone, kept_size)) {
        trp_free(zone);
        return nullptr;
    }

    zone->outer = (msgpack_object){.type = MSGPACK_OBJECT_ARRAY, .via.array = {.size = 1, .ptr = &zone->object}};
    return zone;
}

troupe_err_t trp_unpack_zone_create(trp_unpack_zone_t **ret_zone)
{
    *ret_zone = unpack_zone_create(UNPACK_ZONE_SIZE);
    if (*ret_zone == nullptr) {
        return TROUPE_ENOMEM;
    }
    return TROUPE_OK;
}

void trp_unpack_zone_destroy(trp_unpack_zone_t **zone_p)
{
    if (*zone_p != nullptr) {
        msgpack_zone_destroy(&(*zone_p)->zone);
        trp_free(*zone_p);
        *zone_p = nullptr;
    }
}

/* Only msgpack_unpack takes the caller's zone: msgpack_unpack_next allocates one for each value. */
troupe_err_t trp_unpack_tree(trp_unpack_zone_t **zone_p, size_t kept_size, trp_view_t value,
                             const struct msgpack_object **ret_object)
{
    if (*zone_p == nullptr) {
        *zone_p = unpack_zone_create(kept_size);
    }

    trp_unpack_zone_t *zone = *zone_p;
    if (zone == nullptr) {
        return TROUPE_ENOMEM;
    }

    msgpack_zone_clear(&zone->zone);

    size_t end = 0;
    msgpack_unpack_return result =
        msgpack_unpack((const char *)value.data, value.size, &end, &zone->zone, &zone->object);
    if (result == MSGPACK_UNPACK_NOMEM_ERROR) {
        return TROUPE_ENOMEM;
    }
    if (result != MSGPACK_UNPACK_SUCCESS) {
        return TROUPE_EPROTOCOL;
    }

    *ret_object = &zone->object;
    return TROUPE_OK;
}

/* ---- readers --------------------------------------------------------------------------------- */

troupe_err_t trp_unpack_open(trp_unpack_zone_t **zone_p, trp_view_t *bytes, trp_unpack_t *ret_reader)
{
    trp_view_t value = *bytes;
    if (trp_unpack_scan(bytes, TRP_UNPACK_DEPTH_MAX, UINT32_MAX) != nullptr) {
        return TROUPE_EPROTOCOL;
    }
    value.size -= bytes->size;

    const msgpack_object *object = nullptr;
    TROUPE_TRY(trp_unpack_tree(zone_p, UNPACK_ZONE_SIZE, value, &object));
    *ret_reader = (trp_unpack_t){.container = &(*zone_p)->outer, .len = 1};
    return TROUPE_OK;
}

/* The next element; NULL if there is none. */
static const msgpack_object *unpack_peek(const trp_unpack_t *reader)
{
    if (!trp_unpack_has_more(reader)) {
        return nullptr;
    }
    if (reader->container->type == MSGPACK_OBJECT_ARRAY) {
        return &reader->container->via.array.ptr[reader->at];
    }

    const msgpack_object_kv *pair = &reader->container->via.map.ptr[reader->at / 2];
    return reader->at % 2 == 0 ? &pair->key : &pair->val;
}

/* Takes the next element if it fits, and makes the reader bad otherwise. */
static bool unpack_accept(trp_unpack_t *reader, bool fits)
{
    if (fits) {
        reader->at += 1;
    }
    reader->is_bad = !fits;
    return fits;
}

static bool unpack_is(const msgpack_object *object, msgpack_object_type type)
{
    return object != nullptr && object->type == type;
}

uint64_t trp_unpack_uint(trp_unpack_t *reader, uint64_t max)
{
    const msgpack_object *next = unpack_peek(reader);
    bool fits = unpack_is(next, MSGPACK_OBJECT_POSITIVE_INTEGER) && next->via.u64 <= max;
    if (!unpack_accept(reader, fits)) {
        return 0;
    }
    return next->via.u64;
}

bool trp_unpack_bool(trp_unpack_t *reader)
{
    const msgpack_object *next = unpack_peek(reader);
    return unpack_accept(reader, unpack_is(next, MSGPACK_OBJECT_BOOLEAN)) && next->via.boolean;
}

trp_view_t trp_unpack_string(trp_unpack_t *reader, unsigned types, size_t size_max)
{
    const msgpack_object *next = unpack_peek(reader);
    trp_view_t string = {.data = nullptr, .size = 0};
    if ((types & TRP_UNPACK_TEXT) != 0 && unpack_is(next, MSGPACK_OBJECT_STR)) {
        string = trp_view_make(next->via.str.ptr, next->via.str.size);
    } else if ((types & TRP_UNPACK_BYTES) != 0 && unpack_is(next, MSGPACK_OBJECT_BIN)) {
        string = trp_view_make(next->via.bin.ptr, next->via.bin.size);
    } else {
        reader->is_bad = true;
    }

    if (!unpack_accept(reader, !reader->is_bad && string.size <= size_max)) {
        return trp_view_make(nullptr, 0);
    }
    return string;
}

bool trp_unpack_nil(trp_unpack_t *reader)
{
    return unpack_is(unpack_peek(reader), MSGPACK_OBJECT_NIL) && unpack_accept(reader, true);
}

trp_unpack_t trp_unpack_array(trp_unpack_t *reader)
{
    const msgpack_object *next = unpack_peek(reader);
    if (!unpack_accept(reader, unpack_is(next, MSGPACK_OBJECT_ARRAY))) {
        return (trp_unpack_t){.container = next, .is_bad = true};
    }
    return (trp_unpack_t){.container = next, .len = next->via.array.size};
}

trp_unpack_t trp_unpack_map(trp_unpack_t *reader)
{
    const msgpack_object *next = unpack_peek(reader);
    if (!unpack_accept(reader, unpack_is(next, MSGPACK_OBJECT_MAP))) {
        return (trp_unpack_t){.container = next, .is_bad = true};
    }
    return (trp_unpack_t){.container = next, .len = 2 * (size_t)next->via.map.size};
}
