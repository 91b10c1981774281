/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Converts a contract's message to JSON, once for all clients of a dispatcher. */

#include "nats/json_cache.h"

#include <troupe/typed.h>

#include "contract/value.h"
#include "nats/protocol.h"

/* A session that is further behind the others than this converts again. */
constexpr size_t JSON_CACHE_FULL_SIZE = 2u << 20;
/* The last record may be large. */
constexpr size_t JSON_CACHE_SIZE_MAX = JSON_CACHE_FULL_SIZE + 4 * (size_t)TRP_NATS_PAYLOAD_SIZE_MAX;
constexpr uint64_t JSON_CACHE_AGE_NS = 100 * TRP_NS_PER_MS;
constexpr size_t JSON_CACHE_UNPACK_SIZE = 4096; /* A usual message is unpacked without an allocation. */

/* The head of a record. It is not aligned there. */
typedef struct json_cache_head {
    trp_body_t *object; /* A reference; NULL for a packed message. */
    uint32_t key_size;
    uint32_t json_size; /* 0: the conversion has failed. */
    uint16_t type;
} json_cache_head_t;

static json_cache_head_t json_cache_head_at(const trp_nats_json_cache_t *cache, size_t at)
{
    json_cache_head_t head;
    memcpy(&head, cache->records.data + at, sizeof(head));
    return head;
}

static void json_cache_clear(trp_nats_json_cache_t *cache)
{
    for (size_t at = 0; at < cache->records.size;) {
        const json_cache_head_t head = json_cache_head_at(cache, at);
        trp_body_unref(head.object);
        at += sizeof(head) + head.key_size + head.json_size;
    }

    trp_map_fini(&cache->index);
    trp_buf_clear(&cache->records);
    cache->objects_size = 0;
}

void trp_nats_json_cache_release(trp_nats_json_cache_t *cache, trp_dispatcher_t *d)
{
    trp_alarm_cancel(d, &cache->alarm);
    json_cache_clear(cache);
    trp_buf_fini(&cache->records);
    trp_buf_fini(&cache->json);
}

static void json_cache_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_nats_json_cache_release(TRP_CONTAINER_OF(alarm, trp_nats_json_cache_t, alarm), d);
}

void trp_nats_json_cache_init(trp_nats_json_cache_t *cache, uint64_t seed)
{
    *cache = (trp_nats_json_cache_t){.records = {.limit = JSON_CACHE_SIZE_MAX},
                                     .json = {.limit = TRP_NATS_PAYLOAD_SIZE_MAX},
                                     .seed = seed,
                                     .alarm = {.fn = json_cache_on_alarm}};
}

static troupe_err_t json_cache_convert(const trp_type_t *type, const troupe_message_t *message, trp_buf_t *out)
{
    /* A node that adopts the message, or uses it only from C++, keeps it packed. */
    const bool is_packed = type->encode == nullptr && type->fixed_size != type->layout->size;
    if (!is_packed) {
        return trp_layout_write_json(type->layout, message->body, out);
    }

    char room[JSON_CACHE_UNPACK_SIZE];
    TRP_CLEANUP(troupe_memory_free)
    troupe_memory_t memory = TROUPE_MEMORY_INIT(room, sizeof(room), (size_t)TROUPE_MESSAGE_MEMORY_MAX);
    void *unpacked = nullptr;
    TROUPE_TRY(troupe_memory_take(&memory, type->layout->size, &unpacked));
    TROUPE_TRY(troupe_layout_unpack(type->layout, message->body, message->size, &memory, unpacked, nullptr));
    return trp_layout_write_json(type->layout, unpacked, out);
}

static bool json_cache_find(const trp_nats_json_cache_t *cache, uint64_t hash, uint16_t type, trp_view_t key,
                            trp_view_t *ret_json)
{
    const uint64_t *at = trp_map_find(&cache->index, hash);
    if (at == nullptr) {
        return false;
    }

    const json_cache_head_t head = json_cache_head_at(cache, *at);
    const uint8_t *its_key = cache->records.data + *at + sizeof(head);
    if (head.type != type || !trp_view_equal(trp_view_make(its_key, head.key_size), key)) {
        return false;
    }

    *ret_json = trp_view_make(its_key + head.key_size, head.json_size);
    return true;
}

/* Records the last conversion. Without memory, the next client converts again. */
static void json_cache_add(trp_nats_json_cache_t *cache, uint64_t hash, uint16_t type, trp_view_t key,
                           trp_body_t *object)
{
    if (cache->records.size + cache->objects_size >= JSON_CACHE_FULL_SIZE) {
        json_cache_clear(cache);
    }

    const json_cache_head_t head = {
        .object = object, .key_size = (uint32_t)key.size, .json_size = (uint32_t)cache->json.size, .type = type};
    const size_t size = sizeof(head) + key.size + cache->json.size;
    if (trp_buf_reserve(&cache->records, size) != TROUPE_OK ||
        trp_map_put(&cache->index, hash, cache->records.size) != TROUPE_OK) {
        return;
    }

    uint8_t *at = trp_nats_put(cache->records.data + cache->records.size, trp_view_make(&head, sizeof(head)));
    (void)trp_nats_put(trp_nats_put(at, key), trp_buf_view(&cache->json));
    cache->records.size += size;

    if (object != nullptr) {
        cache->objects_size += trp_body_weight(trp_body_ref(object));
    }
}

/* Empty: the conversion has failed. */
static trp_view_t json_cache_write(trp_nats_json_cache_t *cache, trp_dispatcher_t *d, const trp_type_t *type,
                                   const troupe_message_t *message)
{
    if (json_cache_convert(type, message, &cache->json) != TROUPE_OK) {
        trp_buf_clear(&cache->json);
    }
    if (!trp_wheel_is_armed(&cache->alarm.timer)) {
        trp_alarm_set(d, &cache->alarm, d->now + JSON_CACHE_AGE_NS);
    }
    return trp_buf_view(&cache->json);
}

trp_view_t trp_nats_json_cache_get(trp_nats_json_cache_t *cache, trp_dispatcher_t *d, const troupe_message_t *message,
                                   trp_body_t *body, bool may_repeat)
{
    const trp_type_t *type = trp_types_at(d->types, message->type.id);
    if (type == nullptr || type->layout == nullptr) {
        return trp_view_make(nullptr, 0);
    }

    const bool is_object = type->encode != nullptr;
    if (!may_repeat || (is_object && body == nullptr)) {
        return json_cache_write(cache, d, type, message);
    }

    const uintptr_t address = (uintptr_t)body;
    trp_body_t *object = nullptr;
    trp_view_t key = trp_view_make(message->body, message->size);
    if (is_object) {
        object = body;
        key = trp_view_make(&address, sizeof(address));
    }

    const uint64_t hash = trp_hash_bytes(key.data, key.size, cache->seed + type->id) | 1;
    trp_view_t json;
    if (!json_cache_find(cache, hash, type->id, key, &json)) {
        json = json_cache_write(cache, d, type, message);
        json_cache_add(cache, hash, type->id, key, object);
    }
    return json;
}
