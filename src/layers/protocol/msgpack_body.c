/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decodes and validates MessagePack. */

#include "protocol/msgpack_body.h"

#include <math.h>
#include <msgpack/object.h>
#include <string.h>

#include <troupe/protocol.h>

#include "protocol/limits.h"

static_assert(TROUPE_BODY_DEPTH_MAX <= TRP_UNPACK_DEPTH_MAX, "msgpack-c reads the deepest body");

troupe_err_t trp_msgpack_decode(trp_unpack_zone_t **zone_p, trp_view_t body, const trp_scan_limits_t *limits,
                                trp_trouble_t *ret_trouble, const struct msgpack_object **ret_object)
{
    trp_view_t rest = body;
    const char *wrong = trp_unpack_scan(&rest, limits->depth_max, limits->values_max);
    if (wrong == nullptr && rest.size > 0) {
        wrong = "something behind the value";
    }
    if (wrong != nullptr) {
        (void)trp_trouble_set(ret_trouble, wrong, nullptr);
        return TROUPE_EPROTOCOL;
    }

    return trp_unpack_tree(zone_p, TRP_PROTOCOL_ZONE_SIZE, body, ret_object);
}

static trp_shaped_t msgpack_shaped(const msgpack_object *object)
{
    switch (object->type) {
    case MSGPACK_OBJECT_BOOLEAN:
        return (trp_shaped_t){.kind = TROUPE_KIND_BOOL, .size = 0};
    case MSGPACK_OBJECT_POSITIVE_INTEGER:
    case MSGPACK_OBJECT_NEGATIVE_INTEGER:
        return (trp_shaped_t){.kind = TROUPE_KIND_INTEGER, .size = 0};
    case MSGPACK_OBJECT_FLOAT32:
    case MSGPACK_OBJECT_FLOAT64:
        if (!isfinite(object->via.f64)) {
            return (trp_shaped_t){.kind = 0, .size = 0};
        }
        return (trp_shaped_t){.kind = TROUPE_KIND_REAL, .size = 0};
    case MSGPACK_OBJECT_STR:
        return (trp_shaped_t){.kind = TROUPE_KIND_TEXT, .size = object->via.str.size};
    case MSGPACK_OBJECT_BIN:
        return (trp_shaped_t){.kind = TROUPE_KIND_BYTES, .size = object->via.bin.size};
    case MSGPACK_OBJECT_ARRAY:
        return (trp_shaped_t){.kind = TROUPE_KIND_ARRAY, .size = object->via.array.size};
    case MSGPACK_OBJECT_MAP:
        return (trp_shaped_t){.kind = TROUPE_KIND_MAP, .size = object->via.map.size};
    case MSGPACK_OBJECT_EXT:
        return (trp_shaped_t){.kind = TROUPE_KIND_EXT, .size = object->via.ext.size};
    case MSGPACK_OBJECT_NIL:
        break;
    }

    return (trp_shaped_t){.kind = TROUPE_KIND_NIL, .size = 0};
}

/* Finds a map's value by name. NULL: the name is missing. */
static const msgpack_object *msgpack_find(const msgpack_object *map, const char *name)
{
    size_t size = strlen(name);
    for (uint32_t i = 0; i < map->via.map.size; i++) {
        const msgpack_object *key = &map->via.map.ptr[i].key;
        if (key->type == MSGPACK_OBJECT_STR && key->via.str.size == size && memcmp(key->via.str.ptr, name, size) == 0) {
            return &map->via.map.ptr[i].val;
        }
    }
    return nullptr;
}

bool trp_msgpack_check_shape(const troupe_handler_t *handler, const struct msgpack_object *object,
                             trp_trouble_t *ret_trouble)
{
    bool is_good = trp_schema_check_body(handler, msgpack_shaped(object), ret_trouble);
    for (size_t i = 0; i < handler->field_len && is_good; i++) {
        const troupe_field_t *field = &handler->fields[i];
        const msgpack_object *item = msgpack_find(object, field->name);
        trp_shaped_t value = {.kind = 0, .size = 0};
        if (item != nullptr) {
            value = msgpack_shaped(item);
        }
        is_good = trp_schema_check_field(field, item != nullptr ? &value : nullptr, ret_trouble);
    }

    return is_good;
}
