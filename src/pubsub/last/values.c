/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/last/values.h"

#include "base/lock.h"
#include "base/memory.h"
#include "base/number.h"

constexpr uint32_t VALUES_CHUNK_LEN = 4096;
constexpr uint32_t VALUES_LOCKS_LEN = 64;
constexpr uint32_t VALUES_TOMBSTONES_LEN = 4096;
/* A value's slot, and the records of its topic in the directory and a route cache. */
constexpr size_t VALUES_OVERHEAD_SIZE = 530;
/* New topics may fill 1/8 of the ceiling. The next eighth lets the values of the known topics grow. */
constexpr size_t VALUES_NEW_SHARE = 8;
constexpr size_t VALUES_KNOWN_SHARE = 4;
constexpr uint32_t VALUES_HOLDER_BITS = 8;
constexpr uint64_t VALUES_HOLDER_MASK = (1u << VALUES_HOLDER_BITS) - 1;

typedef struct values_slot {
    /* The name's filter, and in the low bits the holder plus 1; 0: the slot is empty. It is written under the lock.
     * Relaxed: a scan only uses it to decide whether to take the lock. */
    _Atomic uint64_t tag;
    trp_value_t value;
} values_slot_t;

struct trp_values {
    struct {
        alignas(TRP_CACHE_LINE) pthread_mutex_t mutex;
    } locks[VALUES_LOCKS_LEN]; /* By topic id, so that dispatchers rarely share one. */
    /* Relaxed, all four: the acknowledgement of a subscription orders a replay after the earlier stores. */
    _Atomic uint32_t id_end;
    _Atomic bool has_holder[TRP_ROUTE_CACHES_MAX];
    _Atomic size_t len;
    _Atomic size_t size;
    _Atomic uint32_t clears;
    _Atomic uint32_t tombstones[VALUES_TOMBSTONES_LEN]; /* The topics of the newest clears, as a ring. */
    trp_log_limit_t full_limit;
    values_slot_t *_Atomic chunks[TRP_INTERN_LEN_MAX / VALUES_CHUNK_LEN];
};

troupe_err_t trp_values_create(trp_values_t **ret_values)
{
    trp_values_t *values = trp_calloc_aligned(sizeof(*values));
    if (values == nullptr) {
        return TROUPE_ENOMEM;
    }

    for (uint32_t i = 0; i < VALUES_LOCKS_LEN; i++) {
        (void)pthread_mutex_init(&values->locks[i].mutex, nullptr);
    }
    *ret_values = values;
    return TROUPE_OK;
}

void trp_values_destroy(trp_values_t **values_p)
{
    trp_values_t *values = *values_p;
    if (values == nullptr) {
        return;
    }

    TRP_ASSERT(atomic_load(&values->len) == 0);

    for (uint32_t i = 0; i * VALUES_CHUNK_LEN < trp_values_id_end(values); i++) {
        trp_free(atomic_load(&values->chunks[i]));
    }
    for (uint32_t i = 0; i < VALUES_LOCKS_LEN; i++) {
        (void)pthread_mutex_destroy(&values->locks[i].mutex);
    }

    trp_free(values);
    *values_p = nullptr;
}

/* ---- slots ----------------------------------------------------------------------------------- */

static pthread_mutex_t *values_lock_of(trp_values_t *values, uint32_t id)
{
    return &values->locks[id % VALUES_LOCKS_LEN].mutex;
}

/* NULL if the topic's chunk has never had a value. */
static values_slot_t *values_slot(const trp_values_t *values, uint32_t id)
{
    if (id >= TRP_INTERN_LEN_MAX) {
        return nullptr;
    }

    /* Acquire: pairs with the exchange in values_make_slot, so the chunk is seen zeroed. */
    values_slot_t *chunk = atomic_load_explicit(&values->chunks[id / VALUES_CHUNK_LEN], memory_order_acquire);
    if (chunk == nullptr) {
        return nullptr;
    }
    return &chunk[id % VALUES_CHUNK_LEN];
}

static uint64_t values_tag(const values_slot_t *slot)
{
    if (slot == nullptr) {
        return 0;
    }
    return atomic_load_explicit(&slot->tag, memory_order_relaxed);
}

/* NULL without memory. */
static TRP_COLD values_slot_t *values_make_slot(trp_values_t *values, uint32_t id)
{
    values_slot_t *chunk = trp_calloc(VALUES_CHUNK_LEN, sizeof(*chunk));
    if (chunk == nullptr) {
        return nullptr;
    }

    const uint32_t chunk_end = (id / VALUES_CHUNK_LEN + 1) * VALUES_CHUNK_LEN;
    uint32_t end = trp_values_id_end(values);
    while (end < chunk_end && !atomic_compare_exchange_weak(&values->id_end, &end, chunk_end)) {
        /* A failed exchange has loaded the current value, so try again. */
    }

    values_slot_t *none = nullptr;
    if (!atomic_compare_exchange_strong(&values->chunks[id / VALUES_CHUNK_LEN], &none, chunk)) {
        trp_free(chunk); /* Another dispatcher was first. */
    }
    return values_slot(values, id);
}

uint64_t trp_values_filter(trp_view_t name, bool is_pattern)
{
    uint64_t keys[TRP_PATTERN_KEYS_MAX];
    const uint32_t len = trp_pattern_keys(name, is_pattern, 0, keys);

    uint64_t filter = 0;
    for (uint32_t i = 0; i < len; i++) {
        filter |= UINT64_C(1) << trp_hash_u64(keys[i]) % 64;
    }
    return filter & ~VALUES_HOLDER_MASK;
}

/* ---- memory ---------------------------------------------------------------------------------- */

static bool values_is_tombstone(const trp_body_t *body)
{
    return body != nullptr && body->type == TROUPE_TYPE_CLEARED.id;
}

/* Tombstones have a bound of their own, so a clear makes room at once. */
static size_t values_body_size(const trp_body_t *body)
{
    if (body == nullptr || values_is_tombstone(body)) {
        return 0;
    }
    return trp_max(body->charge, trp_body_weight(body));
}

/* Accounts for a body of `size` bytes that replaces `old`, and releases that. The bodies are pinned, because no wait frees
 * them. A size of 0 or NULL stands for no value. */
static void values_exchange(trp_pubsub_t *pubsub, trp_body_t *old, size_t size)
{
    const size_t old_size = values_body_size(old);
    trp_body_unref(old);
    if (size == old_size) {
        return;
    }

    trp_depot_pin(pubsub->runtime->depot, size);
    trp_depot_unpin(pubsub->runtime->depot, old_size);

    /* The differences wrap around if they are negative. */
    const size_t more_len = (size_t)(size > 0) - (size_t)(old_size > 0);
    const size_t more_size = size - old_size + more_len * VALUES_OVERHEAD_SIZE;
    atomic_fetch_add_explicit(&pubsub->values->len, more_len, memory_order_relaxed);
    atomic_fetch_add_explicit(&pubsub->values->size, more_size, memory_order_relaxed);
}

troupe_err_t trp_values_admit(trp_pubsub_t *pubsub, uint32_t id, size_t size)
{
    trp_values_t *values = pubsub->values;
    const size_t ceiling = pubsub->runtime->options.ceiling;
    const size_t kept = atomic_load_explicit(&values->size, memory_order_relaxed);
    if (kept + size <= ceiling / VALUES_NEW_SHARE) {
        return TROUPE_OK;
    }

    if (trp_values_has(values, id) && kept + size <= ceiling / VALUES_KNOWN_SHARE) {
        return TROUPE_OK;
    }

    TRP_LOG_LIMITED(pubsub->options.log, &values->full_limit, trp_clock_now(), TROUPE_LOG_PUBSUB, TROUPE_LOG_WARN,
                    "retained.full", "values=%zu bytes=%zu advice=%s", atomic_load(&values->len), kept,
                    "last values may take an eighth of limits.memory; clear some, or raise that limit");
    return TROUPE_EOVERLOAD;
}

void trp_values_count(const trp_values_t *values, troupe_pubsub_stats_t *stats)
{
    stats->last_values = atomic_load_explicit(&values->len, memory_order_relaxed);
    stats->last_values_size = atomic_load_explicit(&values->size, memory_order_relaxed);
}

/* ---- storing and removing -------------------------------------------------------------------- */

/* Returns a reference, or NULL at the ceiling. Shared memory is scarce, so no value stays in it. */
static trp_body_t *values_body_of(trp_depot_t *depot, const trp_publication_t *what)
{
    if (what->shared != nullptr && !trp_body_is_shared(what->shared)) {
        return trp_body_ref(what->shared);
    }

    const trp_view_t bytes = trp_send_bytes(what->data, what->size, what->shared);
    return trp_body_with_headers(depot, what->type, bytes, trp_publication_headers(what));
}

/* With the slot's lock held, so that a value is counted before another dispatcher can replace it. */
static void values_set(trp_pubsub_t *pubsub, values_slot_t *slot, uint64_t tag, trp_value_t value)
{
    values_exchange(pubsub, slot->value.body, values_body_size(value.body));
    slot->value = value;
    atomic_store_explicit(&slot->tag, tag, memory_order_relaxed);
}

/* Takes over the value's body on success. */
static troupe_err_t values_put(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, trp_value_t value)
{
    trp_values_t *values = shard->pubsub->values;
    values_slot_t *slot = values_slot(values, topic->id);
    if (slot == nullptr) {
        slot = values_make_slot(values, topic->id);
    }
    if (slot == nullptr) {
        return TROUPE_ENOMEM;
    }

    TRP_LOCK(values_lock_of(values, topic->id));
    uint64_t filter = values_tag(slot) & ~VALUES_HOLDER_MASK;
    if (slot->value.body == nullptr) {
        const trp_view_t name = trp_atom_view(topic->name);
        TROUPE_TRY(trp_directory_open(&shard->pubsub->directory, TRP_SPACE_TOPIC, name, nullptr, &(troupe_topic_t){}));
        filter = trp_values_filter(name, false);
    }

    values_set(shard->pubsub, slot, filter | (shard->d->index + 1), value);
    return TROUPE_OK;
}

troupe_err_t trp_values_store(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic,
                              const trp_publication_t *what)
{
    trp_values_t *values = shard->pubsub->values;
    if (!trp_values_has_holder(values, shard->d->index)) {
        atomic_store_explicit(&values->has_holder[shard->d->index], true, memory_order_relaxed);
    }

    trp_body_t *body = values_body_of(shard->d->runtime->depot, what);
    if (body == nullptr) {
        trp_values_remove(shard, topic);
        return TROUPE_EOVERLOAD;
    }

    const troupe_err_t err =
        values_put(shard, topic, (trp_value_t){.body = body, .sender = what->sender, .stored_ns = shard->d->now});
    if (err != TROUPE_OK) {
        trp_body_unref(body);
    }
    return err;
}

static void values_remove(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, bool only_tombstone)
{
    trp_values_t *values = shard->pubsub->values;
    TRP_LOCK(values_lock_of(values, topic->id));
    values_slot_t *slot = values_slot(values, topic->id);
    if (values_tag(slot) != 0 && (!only_tombstone || values_is_tombstone(slot->value.body))) {
        values_set(shard->pubsub, slot, 0, (trp_value_t){});
        (void)trp_directory_close(&shard->pubsub->directory, trp_route_cache_handle(topic->name));
    }
}

void trp_values_remove(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic)
{
    values_remove(shard, topic, false);
}

/* A new tombstone takes the turn of the oldest. */
static void values_add_tombstone(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic)
{
    trp_values_t *values = shard->pubsub->values;
    const uint32_t turn = atomic_fetch_add(&values->clears, 1) % VALUES_TOMBSTONES_LEN;
    const uint32_t oldest = atomic_exchange(&values->tombstones[turn], topic->id);

    trp_route_cache_topic_t *its_topic = nullptr;
    if (oldest != 0 && oldest != topic->id &&
        trp_route_cache_resolve_any(&shard->cache, oldest, &its_topic) == TROUPE_OK) {
        values_remove(shard, its_topic, true);
    }
}

void trp_values_clear(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic, const trp_publication_t *clear)
{
    if (trp_values_has(shard->pubsub->values, topic->id) && trp_values_store(shard, topic, clear) == TROUPE_OK) {
        values_add_tombstone(shard, topic);
    }
}

/* Takes over the body, unless the topic has no value. */
static bool values_replace_body(trp_pubsub_t *pubsub, uint32_t id, trp_body_t *body)
{
    TRP_LOCK(values_lock_of(pubsub->values, id));
    values_slot_t *slot = values_slot(pubsub->values, id);
    if (slot == nullptr || values_body_size(slot->value.body) == 0) {
        return false;
    }

    trp_value_t value = slot->value;
    value.body = body;
    values_set(pubsub, slot, values_tag(slot), value);
    return true;
}

void trp_values_bury(trp_pubsub_shard_t *shard, const trp_route_cache_topic_t *topic)
{
    const trp_publication_t clear = {.data = "", .type = TROUPE_TYPE_CLEARED.id};
    trp_body_t *tombstone = values_body_of(shard->d->runtime->depot, &clear);
    if (tombstone == nullptr) {
        trp_values_remove(shard, topic);
    } else if (values_replace_body(shard->pubsub, topic->id, tombstone)) {
        values_add_tombstone(shard, topic);
    } else {
        trp_body_unref(tombstone);
    }
}

/* The topics stay open, because the directory ends too. */
void trp_values_remove_held(trp_pubsub_shard_t *shard)
{
    trp_values_t *values = shard->pubsub->values;
    if (!trp_values_has_holder(values, shard->d->index)) {
        return;
    }

    const uint32_t end = trp_values_id_end(values);
    for (uint32_t id = 0; id < end; id++) {
        TRP_LOCK(values_lock_of(values, id));
        values_slot_t *slot = values_slot(values, id);
        if ((values_tag(slot) & VALUES_HOLDER_MASK) == shard->d->index + 1) {
            values_set(shard->pubsub, slot, 0, (trp_value_t){});
        }
    }
}

/* ---- reading --------------------------------------------------------------------------------- */

bool trp_values_has(trp_values_t *values, uint32_t id)
{
    TRP_LOCK(values_lock_of(values, id));
    const values_slot_t *slot = values_slot(values, id);
    return slot != nullptr && values_body_size(slot->value.body) > 0;
}

bool trp_values_has_holder(const trp_values_t *values, uint32_t index)
{
    return atomic_load_explicit(&values->has_holder[index], memory_order_relaxed);
}

uint32_t trp_values_id_end(const trp_values_t *values)
{
    return atomic_load_explicit(&values->id_end, memory_order_relaxed);
}

/* False: the slot has lost that tag meanwhile. */
static bool values_read(trp_values_t *values, uint32_t id, uint64_t tag, trp_value_t *ret_value)
{
    TRP_LOCK(values_lock_of(values, id));
    const values_slot_t *slot = values_slot(values, id);
    if (values_tag(slot) != tag) {
        return false;
    }

    *ret_value = slot->value;
    (void)trp_body_ref(ret_value->body);
    return true;
}

bool trp_values_next(trp_pubsub_shard_t *shard, uint64_t filter, uint32_t *id, uint32_t end, trp_value_t *ret_value)
{
    trp_values_t *values = shard->pubsub->values;
    const uint64_t wanted = filter | (shard->d->index + 1);

    for (uint32_t at = *id; at < end; at++) {
        const uint64_t tag = values_tag(values_slot(values, at));
        if ((tag & (filter | VALUES_HOLDER_MASK)) == wanted && values_read(values, at, tag, ret_value)) {
            *id = at;
            return true;
        }
    }

    *id = end;
    return false;
}
