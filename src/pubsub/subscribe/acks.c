/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tracks when changes of subscriptions are in effect. */

#include "pubsub/subscribe/acks.h"

#include <string.h>

#include "base/assert.h"
#include "base/memory.h"
#include "base/number.h"

typedef struct acks_entry {
    trp_list_link_t link;
    uint64_t sequence; /* The newest sequence number when the request was added. */
    trp_ack_request_t request;
} acks_entry_t;

void trp_acks_init(trp_acks_t *acks, const trp_acks_sink_t *sink)
{
    memset(acks, 0, sizeof(*acks));
    acks->sink = *sink;
    trp_list_init(&acks->held);
    trp_list_init(&acks->near);
    trp_list_init(&acks->cluster);
}

static acks_entry_t *acks_entry(trp_list_link_t *link)
{
    return TRP_CONTAINER_OR_NULL(link, acks_entry_t, link);
}

static void acks_free_all(trp_list_t *list)
{
    while (!trp_list_is_empty(list)) {
        trp_free(acks_entry(trp_list_pop_front(list)));
    }
}

void trp_acks_fini(trp_acks_t *acks)
{
    acks_free_all(&acks->held);
    acks_free_all(&acks->near);
    acks_free_all(&acks->cluster);
    acks->len = 0;
}

/* The number up to which no dispatcher owes an answer. */
static uint64_t acks_settled(const trp_acks_t *acks)
{
    uint64_t settled = acks->sequence;
    for (uint32_t i = 0; i < acks->cache_len; i++) {
        if (acks->applied[i] >= acks->told[i]) {
            continue;
        }
        settled = trp_min(settled, trp_max(acks->owed[i] - 1, acks->applied[i]));
    }

    return settled;
}

static void acks_done(trp_acks_t *acks, const trp_ack_request_t *request)
{
    const trp_subscribe_ack_t ack = {.request = *request};
    acks->sink.done(acks->sink.context, &ack);
}

/* Completes a cluster-wide request if all members have the change, or its deadline has passed. */
static bool acks_try_cluster(trp_acks_t *acks, const trp_ack_request_t *request, uint64_t now)
{
    trp_subscribe_ack_t ack = {.request = *request};
    ack.nodes = acks->sink.count(acks->sink.context, request->version, ack.missing, TROUPE_PUBSUB_MISSING_MAX,
                                 &ack.missing_len);

    if (ack.missing_len > 0 && now < request->deadline) {
        return false;
    }

    if (ack.missing_len > 0) {
        ack.request.error = TROUPE_ETIMEOUT;
    }

    acks->sink.done(acks->sink.context, &ack);
    return true;
}

/* The change is in effect on this node. */
static void acks_near_done(trp_acks_t *acks, acks_entry_t *entry)
{
    if (entry->request.kind == TRP_ACK_CLUSTER && !acks_try_cluster(acks, &entry->request, 0)) {
        trp_list_push_back(&acks->cluster, &entry->link);
        return;
    }

    if (entry->request.kind != TRP_ACK_CLUSTER) {
        acks_done(acks, &entry->request);
    }

    acks->len--;
    trp_free(entry);
}

static void acks_settle(trp_acks_t *acks)
{
    uint64_t settled = acks_settled(acks);
    acks_entry_t *entry = acks_entry(trp_list_first(&acks->near));
    while (entry != nullptr && entry->sequence <= settled) {
        trp_list_remove(&entry->link);
        acks_near_done(acks, entry);
        entry = acks_entry(trp_list_first(&acks->near));
    }
}

void trp_acks_applied(trp_acks_t *acks, uint32_t cache, uint64_t sequence)
{
    TRP_ASSERT(cache < TRP_ROUTE_CACHES_MAX);
    TRP_ASSERT(sequence <= acks->sequence);
    if (sequence > acks->applied[cache]) {
        acks->applied[cache] = sequence;
        acks_settle(acks);
    }
}

static void acks_fail(trp_acks_t *acks, const trp_ack_request_t *request, troupe_err_t err)
{
    if (request->kind != TRP_ACK_PEER) {
        trp_ack_request_t failed = *request;
        failed.error = err;
        acks_done(acks, &failed);
    }
}

void trp_acks_add(trp_acks_t *acks, const trp_ack_request_t *request)
{
    if (request->error != TROUPE_OK) {
        acks_fail(acks, request, request->error);
        return;
    }

    acks_entry_t *entry = trp_alloc(sizeof(*entry));
    if (entry == nullptr) {
        acks_fail(acks, request, TROUPE_ENOMEM);
        return;
    }

    trp_list_link_init(&entry->link);
    entry->sequence = acks->sequence;
    entry->request = *request;

    if (request->updates > acks->updates || !trp_list_is_empty(&acks->held)) {
        trp_list_push_back(&acks->held, &entry->link);
    } else {
        trp_list_push_back(&acks->near, &entry->link);
    }
    acks->len++;
    acks_settle(acks);
}

void trp_acks_updated(trp_acks_t *acks, uint64_t updates, int64_t *budget)
{
    acks->updates = updates;
    TRP_LIST_FOREACH_SAFE (link, &acks->held) {
        if (acks_entry(link)->request.updates > updates) {
            break;
        }

        (*budget)--;
        if (*budget < 0) {
            break;
        }

        trp_list_remove(link);
        acks_entry(link)->sequence = acks->sequence;
        trp_list_push_back(&acks->near, link);
    }

    acks_settle(acks);
}

/* Versions grow along the list, so behind a request that waits, only a deadline can end one. */
void trp_acks_check(trp_acks_t *acks, uint64_t now)
{
    bool is_behind = false;
    TRP_LIST_FOREACH_SAFE (link, &acks->cluster) {
        acks_entry_t *entry = acks_entry(link);
        if ((!is_behind || now >= entry->request.deadline) && acks_try_cluster(acks, &entry->request, now)) {
            trp_list_remove(&entry->link);
            acks->len--;
            trp_free(entry);
        } else if (now == 0) {
            return;
        } else {
            is_behind = true;
        }
    }
}
