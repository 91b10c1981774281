/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/broadcast/publish.h"

#include "hub/history/append.h"

troupe_err_t trp_hub_publish(troupe_actor_t *self, troupe_hub_t *hub, const trp_hub_broadcast_t *broadcast)
{
    trp_buf_t *packed = trp_hub_buffer(trp_hub_shard_of(hub, self), TRP_HUB_BUFFER_BROADCAST);
    TROUPE_TRY(trp_hub_broadcast_pack(broadcast, packed));

    trp_hub_pace_sender(trp_hub_shard_of(hub, self));
    if (trp_hub_is_numbered(hub, broadcast)) {
        return trp_hub_numbered_append(self, hub, broadcast->to.id, trp_buf_view(packed));
    }
    return troupe_publish(self, hub->topic, hub->types[TRP_HUB_MAIL_BROADCAST], packed->data, packed->size);
}

/* ---- back-pressure --------------------------------------------------------------------------- */

/* Senders are parked when the shard actor's mailbox reaches a limit, and released at half of it. */
constexpr uint32_t BACKPRESSURE_MAIL_LEN = 2048;
constexpr size_t BACKPRESSURE_MAIL_SIZE = (size_t)4 * 1024 * 1024;

constexpr uint64_t BACKPRESSURE_CREDIT_NS = 2 * TRP_NS_PER_S; /* A client's burst allowance. */

void trp_hub_pace_sender(trp_hub_shard_t *shard)
{
    const troupe_actor_t *shard_actor = shard->shard_actor_cell;
    if (shard_actor != nullptr &&
        (shard_actor->mail_len >= BACKPRESSURE_MAIL_LEN || shard_actor->mail_size >= BACKPRESSURE_MAIL_SIZE)) {
        trp_parking_enter(shard->d, &shard->senders);
    }
}

void trp_hub_pace_shard_actor(trp_hub_shard_t *shard)
{
    const troupe_actor_t *shard_actor = shard->shard_actor_cell;
    /* The shard actor sends little, and one slow link must not stall all its connections. */
    trp_parking_cancel(shard->d);
    if (shard->senders.len > 0 && shard_actor->mail_len < BACKPRESSURE_MAIL_LEN / 2 &&
        shard_actor->mail_size < BACKPRESSURE_MAIL_SIZE / 2) {
        trp_parking_release(shard->d, &shard->senders);
    }
}

void trp_hub_pace_client(trp_hub_connection_t *connection, uint64_t cost_ns)
{
    const uint64_t now = connection->shard->d->now;
    const uint64_t earliest = trp_sub_or_zero(now, BACKPRESSURE_CREDIT_NS);
    connection->throttled_ns = trp_max(connection->throttled_ns, earliest) + cost_ns;
}
