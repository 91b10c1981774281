/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "pubsub/publish/first_join.h"

#include "base/lock.h"
#include "base/number.h"

/* Each topic keeps its name from eviction. The publishes of further topics count as lost at once. */
constexpr size_t FIRST_JOIN_TOPICS_MAX = 65536;

/* A key is the address of a name, with this bit for the publishes that a local receiver has taken. */
constexpr uint64_t FIRST_JOIN_TAKEN = 1;

void trp_pubsub_expect_first_join(trp_pubsub_t *pubsub)
{
    TRP_LOCK(&pubsub->first_join_lock);
    pubsub->awaits_first_join = true;
}

bool trp_first_join_count(trp_pubsub_t *pubsub, const trp_atom_t *name, const trp_remote_mail_t *mail, bool is_taken)
{
    const bool is_one_way = trp_mail_is_one_way(pubsub->runtime, mail);
    TRP_LOCK(&pubsub->first_join_lock);
    if (!pubsub->awaits_first_join || !is_one_way) {
        return pubsub->awaits_first_join;
    }

    trp_map_t *counts = &pubsub->first_join_counts;
    uint64_t key = (uintptr_t)name;
    if (is_taken) {
        key |= FIRST_JOIN_TAKEN;
    }

    uint64_t *count = trp_map_find(counts, key);
    if (count != nullptr) {
        *count += 1;
    } else if (counts->len < FIRST_JOIN_TOPICS_MAX && trp_map_put(counts, key, 1) == TROUPE_OK) {
        (void)trp_intern_ref(&pubsub->names, name);
    } else {
        trp_runtime_note_loss(pubsub->runtime, &(trp_remote_mail_t){.len = 1});
    }
    return true;
}

/* A guest that has never joined must assume that a publish without a local receiver was meant for another node. */
static bool first_join_has_lost(const trp_pubsub_t *pubsub, const trp_atom_t *name, bool is_taken, bool has_joined)
{
    if (!has_joined) {
        return !is_taken;
    }
    return trp_remote_topics_has(pubsub->remote_topics, name, false) ||
           (!is_taken && trp_remote_topics_has(pubsub->remote_topics, name, true));
}

void trp_pubsub_end_first_join(trp_pubsub_t *pubsub, bool has_joined)
{
    if (pubsub == nullptr) {
        return;
    }

    TRP_LOCK(&pubsub->first_join_lock);
    pubsub->awaits_first_join = false;

    TRP_MAP_FOREACH (entry, &pubsub->first_join_counts) {
        const trp_atom_t *name = (const trp_atom_t *)(uintptr_t)(entry->key & ~FIRST_JOIN_TAKEN);
        if (first_join_has_lost(pubsub, name, (entry->key & FIRST_JOIN_TAKEN) != 0, has_joined)) {
            const trp_remote_mail_t lost = {.len = (uint32_t)trp_min(entry->value, UINT32_MAX)};
            trp_runtime_note_loss(pubsub->runtime, &lost);
        }
        trp_intern_unref(&pubsub->names, &name);
    }

    trp_map_fini(&pubsub->first_join_counts);
    trp_map_init(&pubsub->first_join_counts);
}
