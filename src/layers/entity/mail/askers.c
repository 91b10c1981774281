/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/mail/askers.h"

#include "actor/api/send.h"
#include "entity/kind.h"
#include "entity/state/stored.h"

/* Further askers of one entity, and any for which there is no memory, end by their timeouts. */
constexpr uint32_t ASKERS_MAX = 65536;
constexpr uint32_t ASKERS_PRUNE_LEN = 16; /* Fewer new entries are not worth a search for expired ones. */

static bool askers_is_waiting(const trp_dispatcher_t *d, const trp_ref_map_slot_t *slot)
{
    return slot->value != 0 && trp_deadline_left_ms(slot->value, d->now) > 0;
}

static void askers_prune(const trp_dispatcher_t *d, trp_entity_extra_t *extra)
{
    trp_ref_map_t waiting = {};
    for (size_t i = 0; i < trp_hash_table_capacity(&extra->askers); i++) {
        const trp_ref_map_slot_t *slot = trp_ref_map_at(&extra->askers, i);
        if (askers_is_waiting(d, slot)) {
            (void)trp_ref_map_set(&waiting, slot->ref, slot->value);
        }
    }

    trp_hash_table_fini(&extra->askers);
    extra->askers = waiting;
    extra->askers_until_prune = (uint32_t)waiting.len + ASKERS_PRUNE_LEN;
}

/* A durable topic answers its waiting clients itself. */
void trp_askers_add(troupe_actor_t *cell, troupe_ref_t asker, trp_deadline_t deadline)
{
    trp_entity_t *entity = trp_entity_of(cell);
    if (trp_kind_has_topics(trp_entity_config(entity)->kind) || trp_entity_extra(entity) == nullptr) {
        return;
    }

    trp_entity_extra_t *extra = entity->extra;
    if (extra->askers.len >= ASKERS_PRUNE_LEN) {
        if (extra->askers_until_prune == 0) {
            askers_prune(cell->dispatcher, extra);
        } else {
            extra->askers_until_prune--;
        }
    }

    if (extra->askers.len < ASKERS_MAX) {
        (void)trp_ref_map_set(&extra->askers, asker, deadline);
    }
}

void trp_askers_remove(troupe_actor_t *cell, troupe_ref_t asker)
{
    trp_entity_extra_t *extra = trp_entity_of(cell)->extra;
    if (extra != nullptr && extra->askers.len > 0) {
        (void)trp_ref_map_set(&extra->askers, asker, 0);
    }
}

void trp_askers_end(trp_entity_t *entity, bool is_moving)
{
    trp_dispatcher_t *d = entity->cell->dispatcher;
    trp_entity_extra_t *extra = entity->extra;
    if (extra == nullptr) {
        return;
    }

    for (size_t i = 0; is_moving && i < trp_hash_table_capacity(&extra->askers); i++) {
        const trp_ref_map_slot_t *slot = trp_ref_map_at(&extra->askers, i);
        if (askers_is_waiting(d, slot)) {
            trp_ask_reply_fail(d, slot->ref, TROUPE_ESTOPPED);
        }
    }

    trp_hash_table_fini(&extra->askers);
}
