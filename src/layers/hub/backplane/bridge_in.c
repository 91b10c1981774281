/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The functions of troupe_backplane_host_t. */

#include "hub/backplane/bridge_in.h"

#include <inttypes.h>

#include "base/text.h"
#include "hub/backplane/bridge_out.h"
#include "hub/backplane/inbound_actor.h"
#include "hub/broadcast/send.h"
#include "hub/presence/replication.h"

constexpr size_t HOST_WHY_SIZE = 512;

static trp_bridge_t *bridge_of(troupe_backplane_host_t *host)
{
    return TRP_CONTAINER_OF(host, trp_bridge_t, host);
}

/* ---- envelopes ------------------------------------------------------------------------------- */

static void host_drop(trp_bridge_t *bridge, troupe_backplane_drop_t reason, const char *why)
{
    const troupe_hub_t *hub = bridge->hub;
    TRP_LOG_LIMITED(hub->runtime->log, &bridge->drop_log_limit, trp_clock_now(), TROUPE_LOG_HUB, TROUPE_LOG_WARN,
                    "backplane.dropped", "hub=%s text=%s", hub->options.name, why);
    trp_bridge_queue_drop(&bridge->queue, reason);
}

static void host_queue(trp_bridge_t *bridge, const trp_hub_broadcast_t *broadcast)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t packed = {.limit = broadcast->data.size + TRP_HUB_BROADCAST_OVERHEAD};
    troupe_err_t err = trp_hub_broadcast_pack(broadcast, &packed);
    if (err == TROUPE_OK) {
        err = trp_bridge_queue_put(&bridge->queue, trp_buf_view(&packed));
    }

    if (err != TROUPE_OK && trp_hub_is_order(broadcast)) {
        atomic_store(&bridge->owes_recheck, true);
    }

    if (err == TROUPE_ESTOPPED) {
        trp_bridge_queue_drop(&bridge->queue, TROUPE_BACKPLANE_DROP_STOPPED);
    } else if (err == TROUPE_EFULL) {
        host_drop(bridge, TROUPE_BACKPLANE_DROP_CAPACITY, "the queue is full");
    } else if (err != TROUPE_OK) {
        host_drop(bridge, TROUPE_BACKPLANE_DROP_OVERLOAD, troupe_err_text(err));
    }
}

/* A sync message goes to no client, so `message_size_max` does not apply. */
static bool host_is_sync_message(const trp_hub_broadcast_t *broadcast)
{
    const troupe_text_t name = TROUPE_TEXT(TRP_SYNC_MESSAGE_NAME);
    return broadcast->to.kind == TROUPE_HUB_CONNECTION && troupe_text_equal(broadcast->to.id, name) &&
           troupe_text_equal(broadcast->action, name);
}

static void host_read(trp_bridge_t *bridge, troupe_text_t envelope)
{
    trp_bridge_names_t names;
    trp_hub_broadcast_t broadcast;
    const char *problem = trp_bridge_envelope_read(envelope, &names, &broadcast);
    if (problem != nullptr) {
        host_drop(bridge, TROUPE_BACKPLANE_DROP_MALFORMED, problem);
    } else if (!host_is_sync_message(&broadcast) && !trp_hub_broadcast_fits(bridge->hub, &broadcast)) {
        host_drop(bridge, TROUPE_BACKPLANE_DROP_OVERSIZE, "the message is larger than message_size_max");
    } else {
        host_queue(bridge, &broadcast);
    }
}

static void host_on_received(troupe_backplane_host_t *host, const void *bytes, size_t size)
{
    trp_bridge_t *bridge = bridge_of(host);
    const troupe_text_t envelope = {.data = bytes, .size = size};
    if (host->is_send_only || trp_bridge_envelope_has_head(envelope, &bridge->head)) {
        return;
    }

    if (size > host->envelope_size_max) {
        host_drop(bridge, TROUPE_BACKPLANE_DROP_OVERSIZE, "the envelope is larger than envelope_size_max");
    } else {
        host_read(bridge, envelope);
    }

    trp_inbound_actor_wake(bridge);
}

/* ---- the connection -------------------------------------------------------------------------- */

/* False: the state has not changed. */
static bool host_change(trp_bridge_t *bridge, bool is_connected)
{
    uint64_t phase = atomic_load(&bridge->phase);
    uint64_t next;
    do {
        const bool was_connected = phase % 2 == 1;
        if (phase > 0 && was_connected == is_connected) {
            return false;
        }

        next = (phase / 2 + 1) * 2;
        if (is_connected) {
            next++;
        }
    } while (!atomic_compare_exchange_weak(&bridge->phase, &phase, next));
    return true;
}

static void host_announce(trp_bridge_t *bridge)
{
    trp_inbound_actor_wake(bridge);
    trp_latch_open(&bridge->tried);
}

/* The text may come from the broker. */
static const char *host_escape(const char *why, char buffer[HOST_WHY_SIZE])
{
    return trp_text_escape(buffer, HOST_WHY_SIZE, why, troupe_text_from(why).size);
}

static void host_on_connected(troupe_backplane_host_t *host)
{
    trp_bridge_t *bridge = bridge_of(host);
    if (!host_change(bridge, true)) {
        return;
    }

    if (trp_bridge_is_open(bridge) && !host->is_send_only) {
        trp_bridge_queue_mark_gap(&bridge->queue, TROUPE_BACKPLANE_GAP_OUTAGE);
    }

    TRP_LOG(bridge->hub->runtime->log, TROUPE_LOG_HUB, TROUPE_LOG_INFO, "backplane.connected",
            "hub=%s unsent=%" PRIu64 " lost=%" PRIu64, bridge->hub->options.name, atomic_load(&bridge->unsent),
            atomic_load(&bridge->lost));
    host_announce(bridge);
}

static void host_on_disconnected(troupe_backplane_host_t *host, const char *why)
{
    trp_bridge_t *bridge = bridge_of(host);
    char buffer[HOST_WHY_SIZE];
    const bool is_change = host_change(bridge, false);
    const troupe_log_level_t level = is_change ? TROUPE_LOG_WARN : TROUPE_LOG_DEBUG;
    TRP_LOG(bridge->hub->runtime->log, TROUPE_LOG_HUB, level, "backplane.disconnected", "hub=%s text=%s",
            bridge->hub->options.name, host_escape(why, buffer));

    if (is_change) {
        atomic_fetch_add(&bridge->outages, 1);
        host_announce(bridge);
    }
}

static void host_on_lost(troupe_backplane_host_t *host, uint64_t count, const char *why)
{
    trp_bridge_t *bridge = bridge_of(host);
    char buffer[HOST_WHY_SIZE];
    const char *escaped = nullptr;
    if (trp_bridge_is_connected(bridge)) {
        escaped = host_escape(why, buffer);
    }

    trp_bridge_owe_notice(bridge, escaped);
    atomic_fetch_add(&bridge->lost, count);
}

void trp_bridge_in_init(trp_bridge_t *bridge)
{
    bridge->host = (troupe_backplane_host_t){
        .envelope_size_max = bridge->policy.envelope_size_max,
        .is_send_only = bridge->hub->options.is_send_only,
        .received = host_on_received,
        .connected = host_on_connected,
        .disconnected = host_on_disconnected,
        .lost = host_on_lost,
    };
}
