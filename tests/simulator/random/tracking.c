/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "simulator/random/tracking.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "actor/events.h"
#include "actor/runtime.h"
#include "entity/mail/keyed_message.h"
#include "net/link/state.h"
#include "simulator/random/database.h"

#define TRACKING_STREAMS (2 * TRACKING_KEYS)
#define TRACKING_MAX 131072u
#define TRACKING_FIRST_TAG UINT64_C(0x7ac4ed5a00000000)
#define TRACKING_TYPE "tracked"
#define TRACKING_SETTLE_MS 35000u
#define TRACKING_WAIT_MS 25000u /* For an owner: 30 s by the fastest clock. */

typedef struct tracked {
    const life_t *sender;
    const life_t *at;
    const life_t *to; /* Not NULL: it is on the link from `at` to this node. */
    uint64_t sent_ms;
    uint32_t stream;
    uint32_t timeout_ms; /* 0: it is no ask. */
    bool has_arrived;
    bool is_refused; /* By that link, and so counted. */
} tracked_t;

typedef struct tap {
    troupe_node_t *node; /* NULL: it has stopped. */
    troupe_type_t types[TRACKING_STREAMS];
    uint64_t drops[TRACKING_STREAMS];     /* Counted here, for a reason that holds. */
    uint64_t routed_ms[TRACKING_STREAMS]; /* When the node sent its last message that has arrived. */
    uint64_t skips[TRACKING_STREAMS];     /* Asks that were skipped here, and that may have expired. */
    uint64_t link_drops;
    uint64_t unlogged_drops;
} tap_t;

static tracked_t tracked[TRACKING_MAX];
static uint32_t tracked_len;
static tap_t taps[RECORD_LIVES_MAX];
static trp_remote_port_t real_remote;
static trp_entity_hooks_t real_entities;

/* ---- where it is ----------------------------------------------------------------------------- */

uint64_t tracking_begin(const life_t *life, uint32_t stream)
{
    MUST(tracked_len < TRACKING_MAX ? TROUPE_OK : TROUPE_EFULL);
    tracked[tracked_len] = (tracked_t){.sender = life, .at = life, .sent_ms = record_now(), .stream = stream};
    return TRACKING_FIRST_TAG + tracked_len++;
}

void tracking_set_timeout(uint64_t tag, uint32_t timeout_ms)
{
    tracked[tag - TRACKING_FIRST_TAG].timeout_ms = timeout_ms;
}

void tracking_end(uint64_t tag)
{
    tracked_t *item = &tracked[tag - TRACKING_FIRST_TAG];
    if (record_check("at-most-once", item->has_arrived, EXCUSE_NONE)) {
        record_fail("at-most-once", "mail or a state from node %u reaches two entities", item->sender->host);
    }
    item->has_arrived = true;
    taps[item->sender->index].routed_ms[item->stream] = item->sent_ms;
}

/* An envelope begins with its body. NULL: it is not tracked. */
static tracked_t *tracking_move(const trp_dispatcher_t *d, const void *envelope, const life_t *to)
{
    uint64_t tag = 0;
    memcpy(&tag, envelope, sizeof(tag));
    if (tag - TRACKING_FIRST_TAG >= tracked_len) {
        return NULL;
    }
    tracked_t *item = &tracked[tag - TRACKING_FIRST_TAG];
    item->at = record_find_life(d->uid);
    item->to = to;
    return item;
}

static trp_remote_verdict_t tracking_send(void *context, trp_dispatcher_t *d, const trp_outgoing_t *out)
{
    tracked_t *item = trp_id_slot(out->to.id) == TRP_SLOT_ENTITIES && out->data != NULL && !out->is_system
                          ? tracking_move(d, out->data, record_find_life(out->to.node))
                          : NULL;
    const trp_remote_verdict_t verdict = real_remote.send(context, d, out);
    if (item != NULL && !verdict.is_sent) {
        item->is_refused = true;
    }
    return verdict;
}

static void tracking_arrive(trp_dispatcher_t *d, trp_message_t *message)
{
    (void)tracking_move(d, trp_keyed_message_bytes(message), NULL);
    real_entities.arrive(d, message);
}

/* ---- drops ----------------------------------------------------------------------------------- */

static bool is_reason(const char *text, troupe_drop_t reason)
{
    return strcmp(text, troupe_drop_text(reason)) == 0;
}

/* An ask is never skipped in the first quarter of its timeout, which is a sixth by the fastest clock. */
static bool tracking_has_old_ask(const life_t *life, uint32_t stream)
{
    for (const tracked_t *item = tracked; item < tracked + tracked_len; item++) {
        if (item->stream == stream && item->at == life && !item->has_arrived && item->timeout_ms != 0 &&
            record_now() >= item->sent_ms + item->timeout_ms / 6) {
            return true;
        }
    }
    return false;
}

/* The cases of src/layers/entity/README.md: no owner for 30 s, a guest without servers, mail that comes back after later mail has
 * left, a state that comes too late, and an entity that has lost its lease. */
static bool tracking_reason_holds(const life_t *life, uint32_t stream, const char *reason)
{
    if (life->has_ended || life->is_removed) {
        return true;
    }
    if (is_reason(reason, TROUPE_DROP_NO_ACTOR)) {
        return life->has_lost_servers || record_was_away(life, record_now()) ||
               record_now() >= taps[life->index].routed_ms[stream] + TRACKING_WAIT_MS;
    }
    if (is_reason(reason, stream < TRACKING_KEYS ? TROUPE_DROP_NODE_UNREACHABLE : TROUPE_DROP_STALE)) {
        return record_was_hindered(life);
    }
    return is_reason(reason, TROUPE_DROP_STOPPED) && (record_was_hindered(life) || database_was_hindered(life, 0));
}

/* Unlike a subscriber, the log gets the dead letters of a node that stops. Its rate limit is lifted after each record.
 * Until then, it still suppresses the drops of another dispatcher. */
void tracking_on_log(const life_t *life, const troupe_log_record_t *line)
{
    tap_t *tap = &taps[life->index];
    if (tap->node == NULL || strcmp(line->event, "dead_letter") != 0) {
        return;
    }
    trp_log_limit_t *limit = &trp_runtime_core(trp_node_runtime(tap->node))->events->dead_letter_limit;
    tap->unlogged_drops += atomic_exchange(&limit->suppressed, 0);
    atomic_store(&limit->open_ns, 0);
    const char *reason = line->fields[0].value;
    const char *type = line->fields[2].value;
    if (strncmp(type, TRACKING_TYPE, strlen(TRACKING_TYPE)) != 0) {
        return;
    }
    const uint32_t stream = (uint32_t)strtoul(type + strlen(TRACKING_TYPE), NULL, 10);
    if (is_reason(reason, TROUPE_DROP_LATE_REPLY) && tracking_has_old_ask(life, stream)) {
        tap->skips[stream]++;
        return;
    }
    /* If two primaries have each let one side win, both sides hand a state to a newcomer, which keeps the first. */
    const bool may_be_second = stream >= TRACKING_KEYS && is_reason(reason, TROUPE_DROP_STALE) &&
                               (record.plan->strategy == TROUPE_SPLIT_LEASE || record.has_tied) &&
                               record.is_copy_harmful;
    if (record_check("entity-no-loss", !tracking_reason_holds(life, stream, reason),
                     excuse_if(may_be_second, EXCUSE_COPY))) {
        record_fail("entity-no-loss", "node %u drops %s as \"%s\" without need", life->host, type, reason);
    }
    tap->drops[stream]++;
}

/* ---- nodes ----------------------------------------------------------------------------------- */

void tracking_start(const life_t *life, troupe_node_t *node)
{
    tap_t *tap = &taps[life->index];
    trp_runtime_t *runtime = trp_node_runtime(node);
    tap->node = node;
    real_remote = runtime->remote;
    real_entities = runtime->entities;
    runtime->remote.send = tracking_send;
    runtime->entities.arrive = tracking_arrive;
    for (uint32_t i = 0; i < TRACKING_STREAMS; i++) {
        char name[16];
        (void)snprintf(name, sizeof(name), TRACKING_TYPE "%u", i);
        const troupe_type_options_t options = {.size = sizeof(options), .name = name};
        MUST(troupe_type_register(node, &options, &tap->types[i]));
        tap->routed_ms[i] = life->began_ms;
    }
}

troupe_type_t tracking_type(const life_t *life, uint32_t stream)
{
    return taps[life->index].types[stream];
}

static void tracking_read_link(tap_t *tap)
{
    troupe_flow_t user = {0};
    troupe_flow_t system = {0};
    if (tap->node != NULL) {
        trp_balance_sum_shared(&trp_entities_of(tap->node)->link->balance, &user, &system);
        tap->link_drops = user.dropped[TROUPE_DROP_LINK_LOST] + user.dropped[TROUPE_DROP_STALE] +
                          user.dropped[TROUPE_DROP_NODE_UNREACHABLE] + user.dropped[TROUPE_DROP_STOPPED];
    }
}

void tracking_stop(const life_t *life)
{
    tracking_read_link(&taps[life->index]);
    taps[life->index].node = NULL;
}

/* ---- the audit ------------------------------------------------------------------------------- */

/* A counted drop explains one loss. With keep-all, the queue for a member that has ended can stay for a day. */
static bool tracking_explain(const tracked_t *item, tap_t *tap)
{
    if (item->at->has_failed) {
        return true;
    }
    if (item->to == NULL) {
        if (tap->drops[item->stream] > 0) {
            tap->drops[item->stream]--;
            return true;
        }
        if (tap->unlogged_drops == 0 || !(item->at->has_ended || record_was_hindered(item->at))) {
            return false;
        }
        tap->unlogged_drops--;
        return true;
    }
    const bool is_queued = record.plan->strategy == TROUPE_SPLIT_KEEP_ALL && !item->at->has_ended &&
                           !item->at->opinions[item->to->index].is_down;
    const bool has_lost_link =
        item->at->has_ended || item->to->has_ended || record_was_away(item->at, 0) || record_was_away(item->to, 0);
    return item->to->has_failed || (has_lost_link && (item->is_refused || is_queued || tap->link_drops-- > 0));
}

/* The latest that has not arrived, and that nothing explains. NULL: there is none. */
static const tracked_t *tracking_find_missing(uint32_t may_drop)
{
    static tap_t unspent[RECORD_LIVES_MAX];
    bool has_later[TRACKING_STREAMS] = {false};
    for (uint32_t i = 0; i < record.lives_len; i++) {
        tracking_read_link(&taps[i]);
        unspent[i] = taps[i];
    }
    for (uint32_t i = tracked_len; i > 0; i--) {
        const tracked_t *item = &tracked[i - 1];
        const uint32_t hosts = 1u << item->at->host | (item->to != NULL ? 1u << item->to->host : 0);
        tap_t *tap = &unspent[item->at->index];
        const bool is_logged = tap->skips[item->stream] + tap->drops[item->stream] > 0;
        uint64_t *skips = is_logged ? &tap->skips[item->stream] : &tap->unlogged_drops;
        if (!item->has_arrived && item->timeout_ms != 0 && item->to == NULL && *skips > 0) {
            --*skips;
        } else if (!item->has_arrived && (item->stream < TRACKING_KEYS || has_later[item->stream]) &&
                   !((may_drop & hosts) != 0 && tracking_explain(item, tap))) {
            return item;
        }
        has_later[item->stream] = true;
    }
    return NULL;
}

bool tracking_is_settled(uint32_t may_drop)
{
    static uint64_t first_ms;
    first_ms = first_ms != 0 ? first_ms : record_now();
    const tracked_t *item = tracking_find_missing(may_drop);
    if (record_check("entity-no-loss", item != NULL && record_now() > first_ms + TRACKING_SETTLE_MS, EXCUSE_NONE) &&
        item != NULL) {
        record_fail("entity-no-loss", TRACKING_TYPE "%u of node %u from %" PRIu64 " ms is lost between nodes %u and %u",
                    item->stream, item->sender->host, item->sent_ms, item->at->host,
                    (item->to != NULL ? item->to : item->at)->host);
    }
    return item == NULL;
}
