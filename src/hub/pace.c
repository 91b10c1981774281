/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/pace.h"

/* Mail of a courier from which on senders wait, until half of it is left. */
#define PACE_MAIL_LEN 2048u
#define PACE_MAIL_SIZE ((size_t)4 * 1024 * 1024)

#define PACE_CREDIT_NS (2 * TRP_NS_PER_S) /* Tolls that a client may owe. */

void trp_hub_pace_sender(trp_hub_shard_t *shard)
{
    const troupe_actor_t *courier = shard->courier_cell;
    if (courier != NULL &&
        (courier->mail_len >= PACE_MAIL_LEN || courier->mail_size >= PACE_MAIL_SIZE)) {
        shard->d->park_on = &shard->senders;
        shard->d->attention = true;
    }
}

void trp_hub_pace_courier(trp_hub_shard_t *shard)
{
    const troupe_actor_t *courier = shard->courier_cell;
    /* What it sends is little, and one slow link must not hold up all connections here. */
    shard->d->park_on = NULL;
    if (shard->senders.len > 0 && courier->mail_len < PACE_MAIL_LEN / 2 &&
        courier->mail_size < PACE_MAIL_SIZE / 2) {
        trp_parking_release(shard->d, &shard->senders);
    }
}

void trp_hub_pace_toll(trp_hub_connection_t *connection, uint64_t toll_ns)
{
    const uint64_t now = connection->shard->d->now;
    const uint64_t earliest = now > PACE_CREDIT_NS ? now - PACE_CREDIT_NS : 0;
    connection->rested_ns =
        (connection->rested_ns > earliest ? connection->rested_ns : earliest) + toll_ns;
}
