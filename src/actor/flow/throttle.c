/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/flow/throttle.h"

#include "actor/api/threads.h"
#include "base/cond.h"
#include "base/copy.h"
#include "base/hash.h"
#include "base/memory.h"
#include "base/number.h"

#define THROTTLES_MAX (1u << 20)
#define THROTTLE_PREFIX_MAX 63u       /* The highest bit of `prefix_sizes`. */
#define THROTTLE_PATTERNS UINT64_C(1) /* Their bit in the runtime's `throttled`. */
/* A thread in a cycle may send this many more messages than it has read from its inbox. */
#define THROTTLE_CYCLE_SENDS 1024

typedef struct throttle {
    trp_node_link_t link;
    trp_node_link_t searched_link;
    uint64_t search_key;
    trp_node_link_t unsettled_link;
    trp_throttle_waiters_t waiters;
    uint64_t destination; /* The destination's key. Equals `waiters.key` except for a group. */
    bool is_queue_group;
    trp_credits_t credits;
    uint32_t threads;  /* Waiting threads. */
    uint32_t turns;    /* Waiting threads that may send even if others use up the credit first. */
    uint32_t share;    /* Sends in one turn. */
    uint64_t openings; /* Counts the settlements that woke threads. */
    bool has_told_of_replies;
    struct throttle *next_match;
    uint64_t match_number; /* The last search that found it. */
    size_t pattern_size;
    uint8_t pattern[];
} throttle_t;

/* The throttles that apply to one send. Valid while the mutex is held. */
typedef struct throttle_matches {
    throttle_t *first;
    throttle_t **end;
    uint64_t number;
    const throttle_t *of_sender;
} throttle_matches_t;

TRP_THREAD_LOCAL trp_inbox_reader_t trp_inbox_reader;

/* ---- finding --------------------------------------------------------------------------------- */

uint64_t trp_destination_key(const trp_destination_t *to)
{
    if (to->space == TRP_FLOW_KEY) {
        return to->ref.id;
    }
    uint64_t key = trp_hash_u64(trp_hash_u64(to->ref.node + to->space) ^ to->ref.id);
    return (to->name.size > 0 ? trp_hash_bytes(to->name.data, to->name.size, key) : key) | 1;
}

static uint64_t throttle_sender_key(uint64_t sender)
{
    return trp_destination_key(&(trp_destination_t){.space = TRP_FLOW_SENDER, .ref.id = sender});
}

static uint64_t throttle_bit(uint64_t key)
{
    return UINT64_C(2) << key % 62;
}

bool trp_throttle_may_apply(const trp_runtime_t *runtime, const trp_destination_t *to,
                            uint64_t sender)
{
    uint64_t bits =
        throttle_bit(trp_destination_key(to)) | throttle_bit(throttle_sender_key(sender));
    bits |= to->space == TRP_FLOW_TOPIC ? THROTTLE_PATTERNS : 0;
    /* Relaxed: as in trp_is_throttled. */
    return to->space == TRP_FLOW_KEY ||
           (atomic_load_explicit(&runtime->throttled, memory_order_relaxed) & bits) != 0;
}

static throttle_t *throttle_find(const trp_throttles_t *throttles, uint64_t key)
{
    const uint64_t *value = trp_map_find(&throttles->by_key, key);
    return value != NULL ? (throttle_t *)(uintptr_t)*value : NULL;
}

static void throttle_matches_add(throttle_matches_t *matches, throttle_t *throttle)
{
    if (throttle != NULL && throttle->match_number != matches->number) {
        throttle->match_number = matches->number;
        throttle->next_match = NULL;
        *matches->end = throttle;
        matches->end = &throttle->next_match;
    }
}

static trp_list_t *throttle_bucket(trp_throttles_t *throttles, uint64_t search_key)
{
    return &throttles->searched[search_key / 2 % TRP_THROTTLE_BUCKETS];
}

static void throttle_search(trp_throttles_t *throttles, const trp_destination_t *to,
                            uint64_t search_key, throttle_matches_t *matches)
{
    trp_list_t *bucket = throttle_bucket(throttles, search_key);
    TRP_LIST_FOREACH (link, bucket) {
        throttle_t *throttle = TRP_CONTAINER_OF(link, throttle_t, searched_link);
        const trp_view_t pattern = trp_view_make(throttle->pattern, throttle->pattern_size);
        bool is_group = throttle->waiters.key != throttle->destination;
        if (throttle->search_key == search_key &&
            (throttle->is_queue_group ||
             to->to != (is_group ? TROUPE_TO_SUBSCRIBERS : TROUPE_TO_GROUPS)) &&
            (pattern.size == 0 || throttles->runtime->topics.matches(pattern, to->name))) {
            throttle_matches_add(matches, throttle);
        }
    }
}

static void throttle_match(trp_throttles_t *throttles, const trp_destination_t *to, uint64_t sender,
                           throttle_matches_t *ret_matches)
{
    const uint64_t key = trp_destination_key(to);
    throttle_t *of_sender = throttle_find(throttles, throttle_sender_key(sender));
    *ret_matches =
        (throttle_matches_t){NULL, &ret_matches->first, ++throttles->searches, of_sender};
    throttle_matches_add(ret_matches, of_sender);
    throttle_matches_add(ret_matches,
                         to->to != TROUPE_TO_GROUPS ? throttle_find(throttles, key) : NULL);
    if (to->space != TRP_FLOW_TOPIC) {
        return;
    }
    throttle_search(throttles, to, key, ret_matches);
    for (uint64_t sizes = throttles->prefix_sizes; sizes != 0; sizes &= sizes - 1) {
        const size_t size = (size_t)__builtin_ctzll(sizes);
        if (size <= to->name.size) {
            throttle_search(throttles, to, trp_hash_bytes(to->name.data, size, 0), ret_matches);
        }
    }
    for (throttle_t *match = ret_matches->first; match != NULL; match = match->next_match) {
        TRP_LIST_FOREACH (link, &match->credits.shared) {
            const trp_shared_credit_t *shared = TRP_CONTAINER_OF(link, trp_shared_credit_t, link);
            throttle_matches_add(ret_matches, throttle_find(throttles, shared->key));
        }
    }
}

/* ---- notices --------------------------------------------------------------------------------- */

static void throttle_free(trp_throttles_t *throttles, throttle_t *throttle)
{
    (void)trp_map_remove(&throttles->by_key, throttle->waiters.key, NULL);
    trp_list_remove(&throttle->link);
    trp_list_unlink(&throttle->searched_link);
    trp_list_unlink(&throttle->unsettled_link);
    trp_credits_fini(&throttle->credits);
    trp_free(throttle);
}

static uint64_t throttle_bits(const throttle_t *throttle)
{
    return throttle->pattern_size > 0 ? THROTTLE_PATTERNS : throttle_bit(throttle->destination);
}

/* A throttle without receivers stays until all dispatchers have resumed their actors. */
static void throttle_settle(trp_throttles_t *throttles, throttle_t *throttle, uint64_t now)
{
    uint64_t dispatchers = 0;
    trp_credits_settle(&throttle->credits, now);
    throttle->has_told_of_replies = false;
    if (throttle->threads > 0) {
        int64_t left = trp_credits_left(&throttle->credits);
        throttle->turns = left > 0 ? (uint32_t)trp_min((uint64_t)left, throttle->threads) : 0;
        throttle->share =
            left > 0 ? (uint32_t)trp_min((uint64_t)left / throttle->turns, UINT32_MAX) : 0;
        throttle->openings++;
        pthread_cond_broadcast(&throttles->changed);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(throttle->waiters.dispatchers); i++) {
        dispatchers |= throttle->waiters.dispatchers[i];
    }
    if (dispatchers == 0 && trp_table_len(&throttle->credits.receivers) == 0) {
        throttle_free(throttles, throttle);
    }
}

bool trp_throttles_settle(trp_throttles_t *throttles, uint64_t now,
                          trp_throttle_waiters_t *ret_waiters)
{
    pthread_mutex_lock(&throttles->mutex);
    const bool has_unsettled = !trp_list_is_empty(&throttles->unsettled);
    if (has_unsettled) {
        throttle_t *throttle =
            TRP_CONTAINER_OF(trp_list_pop_front(&throttles->unsettled), throttle_t, unsettled_link);
        *ret_waiters = throttle->waiters;
        throttle_settle(throttles, throttle, now);
    }
    pthread_mutex_unlock(&throttles->mutex);
    return has_unsettled;
}

static void throttle_unsettle(trp_throttles_t *throttles, throttle_t *throttle)
{
    trp_list_unlink(&throttle->unsettled_link);
    trp_list_push_back(&throttles->unsettled, &throttle->unsettled_link);
}

bool trp_throttles_sweep(trp_throttles_t *throttles, trp_dispatcher_t *d)
{
    uint64_t bits = 0;
    pthread_mutex_lock(&throttles->mutex);
    TRP_LIST_FOREACH (link, &throttles->all) {
        throttle_t *throttle = TRP_CONTAINER_OF(link, throttle_t, link);
        trp_credits_expire(&throttle->credits, d);
        throttle_unsettle(throttles, throttle);
        bits |= throttle_bits(throttle);
    }
    atomic_fetch_and(&throttles->runtime->throttled, bits | TRP_THROTTLED_MEMORY);
    throttles->is_swept = bits != 0;
    if (bits == 0) {
        throttles->prefix_sizes = 0;
        trp_map_fini(&throttles->readers);
    }
    pthread_mutex_unlock(&throttles->mutex);
    return bits != 0;
}

void trp_throttles_miss_sweep(trp_throttles_t *throttles)
{
    pthread_mutex_lock(&throttles->mutex);
    throttles->is_swept = false;
    pthread_mutex_unlock(&throttles->mutex);
}

static void throttle_add_searched(trp_throttles_t *throttles, throttle_t *throttle)
{
    throttle->search_key = throttle->destination;
    if (throttle->pattern_size > 0) {
        size_t size = 0;
        while (size < trp_min(throttle->pattern_size, THROTTLE_PREFIX_MAX) &&
               throttle->pattern[size] != '*' && throttle->pattern[size] != '>') {
            size++;
        }
        throttles->prefix_sizes |= UINT64_C(1) << size;
        throttle->search_key = trp_hash_bytes(throttle->pattern, size, 0);
    }
    trp_list_push_back(throttle_bucket(throttles, throttle->search_key), &throttle->searched_link);
}

static throttle_t *throttle_add(trp_throttles_t *throttles, uint64_t key,
                                const trp_destination_t *to, uint64_t now)
{
    trp_runtime_t *runtime = throttles->runtime;
    size_t pattern_size = to->space == TRP_FLOW_PATTERN ? to->name.size : 0;
    bool may_add = throttles->by_key.len < THROTTLES_MAX && to->space != TRP_FLOW_KEY &&
                   (pattern_size == 0 || runtime->topics.matches != NULL);
    throttle_t *throttle = may_add ? trp_calloc(1, sizeof(*throttle) + pattern_size) : NULL;
    if (throttle == NULL ||
        trp_map_put(&throttles->by_key, key, (uintptr_t)throttle) != TROUPE_OK) {
        trp_free(throttle);
        return NULL;
    }
    throttle->waiters.key = key;
    throttle->destination = trp_destination_key(to);
    throttle->pattern_size = pattern_size;
    trp_copy(throttle->pattern, to->name.data, pattern_size);
    trp_credits_init(&throttle->credits, runtime->uid, now);
    trp_list_push_back(&throttles->all, &throttle->link);
    if (pattern_size > 0 || key != throttle->destination) {
        throttle_add_searched(throttles, throttle);
    }
    atomic_fetch_or(&runtime->throttled, throttle_bits(throttle));
    return throttle;
}

bool trp_throttles_update(trp_throttles_t *throttles, uint64_t node, const trp_notice_t *notice,
                          trp_view_t name, uint64_t now)
{
    trp_destination_t to = {.space = notice->space, .ref.id = notice->subject, .name = name};
    to.ref = to.space == TRP_FLOW_ACTOR ? (troupe_ref_t){node, notice->receiver} : to.ref;
    uint64_t key = trp_destination_key(&to);
    key = notice->group != 0 ? trp_hash_u64(key ^ notice->group) | 1 : key;
    pthread_mutex_lock(&throttles->mutex);
    throttle_t *throttle = throttle_find(throttles, key);
    if (throttle == NULL && notice->kind == TRP_NOTICE_CREDIT) {
        throttle = throttle_add(throttles, key, &to, now);
    }
    if (throttle != NULL) {
        throttle->is_queue_group = (~notice->group & TRP_FLOW_QUEUE_GROUP) == 0;
        trp_credits_update(&throttle->credits, node, notice, now);
        throttle_unsettle(throttles, throttle);
    }
    const bool was_swept = throttles->is_swept;
    throttles->is_swept = true;
    pthread_mutex_unlock(&throttles->mutex);
    return !was_swept;
}

/* ---- actors ---------------------------------------------------------------------------------- */

/* A reply never waits. An actor that is behind with its replies asks less by itself, but the threads
 * of an inbox have to be told. True if the caller must do that. */
static bool throttle_note_reply(throttle_t *throttle)
{
    const bool must_tell = throttle->credits.is_inbox && !throttle->has_told_of_replies;
    throttle->has_told_of_replies = true;
    return must_tell;
}

static void throttle_spend(throttle_t *throttle, bool is_reply, trp_spending_t *spending)
{
    const uint32_t index = trp_id_dispatcher(spending->payer.ref.id);
    trp_credits_t *credits = &throttle->credits;
    if (trp_credits_left(credits) > 0) {
        credits->spent++;
        return;
    }
    spending->short_key = !is_reply || credits->is_inbox ? throttle->waiters.key : 0;
    /* Its last message has had time to be answered, so it adds at most two to the backlog. */
    if (spending->sent_at == 0 ||
        spending->payer.now > spending->sent_at + trp_clock_from_ms(credits->delay_ms) / 2) {
        return;
    }
    if (is_reply) {
        spending->must_tell = throttle_note_reply(throttle);
        return;
    }
    credits->spent++;
    if (-trp_credits_left(credits) > spending->debt &&
        trp_credits_must_wait(credits, &spending->payer, &spending->root)) {
        spending->wait_key = throttle->waiters.key;
        spending->debt = -trp_credits_left(credits);
        throttle->waiters.dispatchers[index / 64] |= UINT64_C(1) << index % 64;
    }
}

void trp_throttle_spend(trp_throttles_t *throttles, const trp_destination_t *to,
                        trp_spending_t *spending)
{
    throttle_matches_t matches;
    pthread_mutex_lock(&throttles->mutex);
    throttle_match(throttles, to, spending->payer.ref.id, &matches);
    for (throttle_t *match = matches.first; match != NULL; match = match->next_match) {
        throttle_spend(match, spending->is_reply && match != matches.of_sender, spending);
    }
    pthread_mutex_unlock(&throttles->mutex);
}

int64_t trp_throttle_left(trp_throttles_t *throttles, uint64_t key, uint32_t dispatcher)
{
    int64_t left = INT64_MAX;
    pthread_mutex_lock(&throttles->mutex);
    throttle_t *throttle = throttle_find(throttles, key);
    if (throttle != NULL && trp_table_len(&throttle->credits.receivers) > 0) {
        left = trp_credits_left(&throttle->credits);
    } else if (throttle != NULL) {
        throttle->waiters.dispatchers[dispatcher / 64] &= ~(UINT64_C(1) << dispatcher % 64);
    }
    pthread_mutex_unlock(&throttles->mutex);
    return left;
}

bool trp_throttle_must_wait(trp_throttles_t *throttles, uint64_t key, const trp_payer_t *payer,
                            trp_wait_root_t *ret_root)
{
    pthread_mutex_lock(&throttles->mutex);
    throttle_t *throttle = throttle_find(throttles, key);
    bool must_wait = throttle != NULL && trp_credits_must_wait(&throttle->credits, payer, ret_root);
    pthread_mutex_unlock(&throttles->mutex);
    return must_wait;
}

/* ---- threads --------------------------------------------------------------------------------- */

bool trp_throttle_reader_waits(trp_throttles_t *throttles, const trp_payer_t *inbox,
                               trp_wait_root_t *ret_root)
{
    uint64_t key = 0;
    pthread_mutex_lock(&throttles->mutex);
    bool has_waited = trp_map_remove(&throttles->readers, inbox->ref.id, &key);
    pthread_mutex_unlock(&throttles->mutex);
    return has_waited && trp_throttle_must_wait(throttles, key, inbox, ret_root);
}

/* The first throttle that the thread must wait for, or NULL. In the search for cycles, the thread stands for the
 * inbox that it has read last. It may overdraw a receiver that waits for that inbox by THROTTLE_CYCLE_SENDS. In the
 * name of a congested inbox, it may send only as many messages as it has read. */
static throttle_t *throttle_find_closed(const throttle_matches_t *matches)
{
    const uint64_t turn_key = trp_inbox_reader.turn_left > 0 ? trp_inbox_reader.turn_key : 0;
    trp_wait_root_t root;
    for (throttle_t *throttle = matches->first; throttle != NULL; throttle = throttle->next_match) {
        if (throttle->waiters.key == turn_key || trp_credits_left(&throttle->credits) > 0) {
            continue;
        }
        int64_t floor = throttle == matches->of_sender ? 0 : -THROTTLE_CYCLE_SENDS;
        const trp_payer_t payer = {trp_inbox_reader.inbox, trp_clock_now(),
                                   trp_inbox_reader.inbox.id != 0 &&
                                       trp_inbox_reader.unanswered > floor};
        if (trp_credits_must_wait(&throttle->credits, &payer, &root)) {
            return throttle;
        }
    }
    return NULL;
}

/* Sleeps until a settlement, at the latest that of the next sweep, and takes a turn if one is left. */
static void throttle_await(trp_throttles_t *throttles, throttle_t *throttle, uint64_t deadline_ns)
{
    const uint64_t key = throttle->waiters.key;
    const uint64_t openings = throttle->openings;
    throttle->threads++;
    (void)trp_cond_wait(&throttles->changed, &throttles->mutex, deadline_ns);
    throttle = throttle_find(throttles, key);
    if (throttle == NULL || throttle->threads == 0) {
        return;
    }
    throttle->threads--;
    if (throttle->openings != openings && throttle->turns > 0) {
        throttle->turns--;
        trp_inbox_reader.turn_key = key;
        trp_inbox_reader.turn_left = throttle->share;
    }
}

troupe_err_t trp_throttle_wait(trp_throttles_t *throttles, const trp_destination_t *to,
                               uint64_t sender, uint64_t deadline_ns)
{
    throttle_matches_t matches;
    throttle_t *closed = NULL;
    pthread_mutex_lock(&throttles->mutex);
    for (;; throttle_await(throttles, closed, deadline_ns)) {
        throttle_match(throttles, to, sender, &matches);
        closed = throttle_find_closed(&matches);
        if (closed != NULL && trp_inbox_reader.inbox.node == throttles->runtime->uid) {
            (void)!trp_map_put(&throttles->readers, trp_inbox_reader.inbox.id, closed->waiters.key);
        }
        if (closed == NULL || throttles->is_closed || trp_clock_now() >= deadline_ns) {
            break;
        }
    }
    for (throttle_t *match = matches.first; closed == NULL && match != NULL;
         match = match->next_match) {
        match->credits.spent++;
        if (trp_inbox_reader.turn_left > 0 && trp_inbox_reader.turn_key == match->waiters.key) {
            trp_inbox_reader.turn_left--;
        }
    }
    trp_inbox_reader.unanswered -= closed == NULL && matches.first != NULL ? 1 : 0;
    troupe_err_t err = throttles->is_closed ? TROUPE_ESTOPPED : TROUPE_EFULL;
    pthread_mutex_unlock(&throttles->mutex);
    return closed == NULL ? TROUPE_OK : err;
}

bool trp_throttle_charge_reply(trp_throttles_t *throttles, const trp_destination_t *to)
{
    bool must_tell = false;
    pthread_mutex_lock(&throttles->mutex);
    throttle_t *throttle = throttle_find(throttles, trp_destination_key(to));
    if (throttle != NULL && trp_credits_left(&throttle->credits) > 0) {
        throttle->credits.spent++;
    } else if (throttle != NULL) {
        must_tell = throttle_note_reply(throttle);
    }
    pthread_mutex_unlock(&throttles->mutex);
    return must_tell;
}

bool trp_throttle_is_open(trp_throttles_t *throttles, const trp_destination_t *to, uint64_t sender)
{
    throttle_matches_t matches;
    pthread_mutex_lock(&throttles->mutex);
    throttle_match(throttles, to, sender, &matches);
    bool is_open = throttle_find_closed(&matches) == NULL;
    pthread_mutex_unlock(&throttles->mutex);
    return is_open;
}

/* ---- life ------------------------------------------------------------------------------------ */

void trp_throttles_init(trp_throttles_t *throttles, trp_runtime_t *runtime)
{
    throttles->runtime = runtime;
    (void)pthread_mutex_init(&throttles->mutex, NULL);
    trp_cond_init(&throttles->changed);
    trp_list_init(&throttles->all);
    for (size_t i = 0; i < TRP_THROTTLE_BUCKETS; i++) {
        trp_list_init(&throttles->searched[i]);
    }
    trp_list_init(&throttles->unsettled);
}

void trp_throttles_close(trp_throttles_t *throttles)
{
    pthread_mutex_lock(&throttles->mutex);
    throttles->is_closed = true;
    pthread_cond_broadcast(&throttles->changed);
    pthread_mutex_unlock(&throttles->mutex);
}

void trp_throttles_fini(trp_throttles_t *throttles)
{
    while (!trp_list_is_empty(&throttles->all)) {
        throttle_free(throttles,
                      TRP_CONTAINER_OF(trp_list_first(&throttles->all), throttle_t, link));
    }
    trp_map_fini(&throttles->by_key);
    trp_map_fini(&throttles->readers);
    (void)pthread_cond_destroy(&throttles->changed);
    (void)pthread_mutex_destroy(&throttles->mutex);
}
