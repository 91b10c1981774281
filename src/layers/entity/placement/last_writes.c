/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/placement/last_writes.h"

#include "entity/kind.h"
#include "entity/placement/peers.h"

static bool last_writes_can_answer(const trp_entity_peer_t *peer)
{
    return peer->state != 0 && peer->has_session && !peer->is_unreachable &&
           (peer->flags & TRP_STATUS_TELLS_WRITE) != 0;
}

bool trp_last_writes_step(trp_entities_t *entities)
{
    const uint64_t round = atomic_load(&entities->store.asked_round);
    trp_writer_t *writer = atomic_load(&entities->writer);
    if (writer == NULL || round == atomic_load(&entities->store.answered_round)) {
        return true;
    }
    trp_buf_t writes;
    bool is_done = true;
    trp_buf_init(&writes, UINT32_MAX);
    TRP_PEERS_FOREACH (peer, entities) {
        if (peer->last_write_round == round) {
            is_done &=
                trp_buf_append(&writes, &peer->last_write, sizeof(peer->last_write)) == TROUPE_OK;
        } else if (last_writes_can_answer(peer)) {
            is_done = false;
            trp_peers_send(entities, peer->uid,
                           &(trp_control_t){.kind = TRP_CONTROL_ASK_WRITE, .id = round});
        }
    }
    if (is_done) {
        trp_writer_take_last_writes(writer, round, writes);
    } else {
        trp_buf_fini(&writes);
    }
    return is_done;
}

void trp_last_writes_on_ask(trp_entities_t *entities, const trp_entity_peer_t *peer, uint64_t round)
{
    trp_writer_t *writer = atomic_load(&entities->writer);
    const trp_last_write_t write =
        writer != NULL ? trp_writer_last_write(writer) : (trp_last_write_t){0};
    trp_peers_send(entities, peer->uid,
                   &(trp_control_t){.kind = TRP_CONTROL_LAST_WRITE,
                                    .flags = write.is_active,
                                    .id = round,
                                    .writer = write.writer,
                                    .serial = write.turn,
                                    .mark_turn = write.mark_turn});
}

/* Only the last answer starts a step, because each step asks the other members again. */
void trp_last_writes_on_answer(trp_entities_t *entities, trp_entity_peer_t *peer,
                               const trp_control_t *answer)
{
    peer->last_write =
        (trp_last_write_t){answer->writer, answer->serial, answer->flags != 0, answer->mark_turn};
    peer->last_write_round = answer->id;
    TRP_PEERS_FOREACH (other, entities) {
        if (other->last_write_round != answer->id && last_writes_can_answer(other)) {
            return;
        }
    }
    trp_entities_poke(entities);
}
