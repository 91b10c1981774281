/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/confirm/pending_acks.h"

#include <string.h>

#include "base/memory.h"

troupe_err_t trp_pending_acks_begin(trp_pending_acks_t *awaited, uint32_t others)
{
    trp_pending_acks_fini(awaited);
    awaited->nodes = trp_calloc((size_t)others + 1, sizeof(*awaited->nodes));
    if (awaited->nodes == nullptr) {
        return TROUPE_ENOMEM;
    }
    awaited->capacity = others + 1;
    return TROUPE_OK;
}

troupe_err_t trp_pending_acks_grow(trp_pending_acks_t *awaited)
{
    trp_pending_acks_node_t *nodes = trp_realloc(awaited->nodes, ((size_t)awaited->capacity + 2) * sizeof(*nodes));
    if (nodes == nullptr) {
        return TROUPE_ENOMEM;
    }

    memset(nodes + awaited->capacity, 0, 2 * sizeof(*nodes));
    awaited->nodes = nodes;
    awaited->capacity += 2;
    return TROUPE_OK;
}

void trp_pending_acks_fini(trp_pending_acks_t *awaited)
{
    trp_free(awaited->nodes);
    memset(awaited, 0, sizeof(*awaited));
}

static trp_pending_acks_node_t *pending_acks_find(const trp_pending_acks_t *awaited, uint64_t uid)
{
    for (uint32_t i = 0; i < awaited->len; i++) {
        if (awaited->nodes[i].uid == uid) {
            return &awaited->nodes[i];
        }
    }
    return nullptr;
}

static trp_pending_acks_node_t *pending_acks_new(trp_pending_acks_t *awaited, uint64_t uid)
{
    if (awaited->len == awaited->capacity) {
        return nullptr;
    }

    trp_pending_acks_node_t *node = &awaited->nodes[awaited->len++];
    node->uid = uid;
    return node;
}

/* The array has space for all asked nodes. So if it is full, it holds an answer of a node that was not asked. */
static trp_pending_acks_node_t *pending_acks_replace(trp_pending_acks_t *awaited, uint64_t uid)
{
    for (uint32_t i = 0; i < awaited->len; i++) {
        if (!awaited->nodes[i].is_asked) {
            awaited->nodes[i] = (trp_pending_acks_node_t){.uid = uid};
            return &awaited->nodes[i];
        }
    }
    return nullptr;
}

void trp_pending_acks_expect(trp_pending_acks_t *awaited, uint64_t uid, uint32_t answers)
{
    trp_pending_acks_node_t *node = pending_acks_find(awaited, uid);
    if (node == nullptr) {
        node = pending_acks_new(awaited, uid);
    }
    if (node == nullptr) {
        node = pending_acks_replace(awaited, uid);
    }
    if (node == nullptr) {
        return;
    }

    if (node->owed == TRP_PENDING_ACKS_PARTS) {
        node->jobs += answers;
    } else if (answers == TRP_PENDING_ACKS_PARTS) {
        node->owed = TRP_PENDING_ACKS_PARTS;
    } else {
        node->owed += answers;
    }

    if (!node->is_asked) {
        node->is_asked = true;
        awaited->taken += node->taken;
        awaited->missed += node->missed;
    }
}

void trp_pending_acks_add(trp_pending_acks_t *awaited, const trp_confirm_answer_t *answer)
{
    trp_pending_acks_node_t *node = pending_acks_find(awaited, answer->node);
    if (node == nullptr) {
        node = pending_acks_new(awaited, answer->node);
    }
    if (node == nullptr) {
        return;
    }

    if (node->owed == TRP_PENDING_ACKS_PARTS && (answer->parts > 1 || !awaited->has_jobs)) {
        node->owed = answer->parts + node->jobs;
    }

    node->given++;
    node->taken += answer->taken;
    node->missed += answer->missed;
    if (node->is_asked) {
        awaited->taken += answer->taken;
        awaited->missed += answer->missed;
    }

    if (answer->next != 0) {
        trp_pending_acks_expect(awaited, answer->next, 1);
    }
}

bool trp_pending_acks_is_complete(const trp_pending_acks_t *awaited)
{
    for (uint32_t i = 0; i < awaited->len; i++) {
        if (awaited->nodes[i].given < awaited->nodes[i].owed) {
            return false;
        }
    }
    return true;
}

uint32_t trp_pending_acks_nodes(const trp_pending_acks_t *awaited)
{
    uint32_t len = 0;
    for (uint32_t i = 0; i < awaited->len; i++) {
        if (awaited->nodes[i].is_asked && awaited->nodes[i].taken > 0) {
            len++;
        }
    }
    return len;
}
