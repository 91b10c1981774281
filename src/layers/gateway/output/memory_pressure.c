/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Evicts the clients with the largest backlog when the node's output limit is exceeded. */

#include "base/assert.h"
#include "gateway/output/writer.h"
#include "gateway/session_origin.h"
#include "gateway/udp/udp.h"

static void pressure_note(trp_gateway_shard_t *shard, trp_session_origin_t *source, size_t size, bool is_disconnected)
{
    /* Report the freed memory, to avoid needless evictions. */
    trp_output_memory_report(&shard->memory);
    trp_counter_add_shared(&source->crowded, 1);
    TRP_LOG_LIMITED(shard->d->runtime->log, &shard->log_limit, trp_dispatcher_now(shard->d), TROUPE_LOG_GATEWAY,
                    TROUPE_LOG_WARN, "output.crowded", "listener=%s waiting=%zu is_sent_away=%d text=%s",
                    source->address, size, is_disconnected, "too much waits for clients");
}

/* Drops half of the backlog if the policy allows. If nothing can be dropped, disconnects the client. Returns the
 * bytes freed. */
static size_t pressure_evict_session(trp_gateway_session_t *session)
{
    trp_gateway_shard_t *shard = session->shard;
    size_t size = trp_gateway_session_waiting(session);
    uint64_t frames = 0;
    if (session->source->rules.slow_client == TROUPE_SLOW_CLIENT_DROP_OLDEST) {
        frames = trp_output_drop(&session->output, &shard->memory, size / 2);
        session->frames_overtaken += frames;
        trp_gateway_session_lag(session);
    }

    if (frames == 0) {
        trp_gateway_session_evict(session);
        trp_gateway_shard_flush_soon(session);
    }

    pressure_note(shard, session->source, size, frames == 0);
    return size - trp_gateway_session_waiting(session);
}

/* Drops half of the socket's backlog. No client caused it, so none is disconnected. */
static size_t pressure_evict_udp(trp_datagram_socket_t *udp_socket)
{
    size_t size = trp_datagram_waiting(udp_socket);
    udp_socket->shed(udp_socket, size / 2);
    pressure_note(udp_socket->shard, udp_socket->plan.source, size, false);
    return size - trp_datagram_waiting(udp_socket);
}

/* Evicts a client of the top rank, preferring a UDP socket since that disconnects no client. Adds the freed bytes to
 * `size`. Returns false if no client is slow. */
static bool pressure_evict_one(trp_gateway_shard_t *shard, size_t *size)
{
    trp_list_link_t *udp_socket = trp_slow_clients_slowest(&shard->slow_clients, TRP_SLOW_CLIENT_UDP);
    if (udp_socket != nullptr) {
        *size += pressure_evict_udp(TRP_CONTAINER_OF(udp_socket, trp_datagram_socket_t, slow_client_link));
        return true;
    }

    trp_list_link_t *session = trp_slow_clients_slowest(&shard->slow_clients, TRP_SLOW_CLIENT_SESSION);
    if (session != nullptr) {
        *size += pressure_evict_session(TRP_CONTAINER_OF(session, trp_gateway_session_t, slow_client_link));
        return true;
    }
    return false;
}

/* Evicts while the limit is exceeded and no other dispatcher has a slower client. */
static void pressure_evict(trp_gateway_shard_t *shard)
{
    const trp_slow_clients_t *slow_clients = &shard->slow_clients;
    size_t size = 0;
    while (trp_gateway_shard_is_over_limit(shard) && trp_slow_clients_find(slow_clients) == slow_clients->index) {
        if (!pressure_evict_one(shard, &size)) {
            return;
        }
    }
}

static void eviction_arrive(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_slow_clients_board_t *const *board = payload;
    TRP_ASSERT(size == sizeof(*board));
    if (trp_gateway_shard_of(d) != nullptr) {
        pressure_evict(trp_gateway_shard_of(d));
    }
    atomic_store_explicit(&(*board)->is_eviction_pending, false, memory_order_relaxed);
}

/* Asks another dispatcher to evict. Each eviction can change the ranking, so only one request may be pending.
 * Returns whether it was posted. */
static bool shard_request_eviction(trp_gateway_shard_t *shard, uint32_t index)
{
    trp_slow_clients_board_t *board = shard->slow_clients.board;
    const trp_task_t task = {.fn = eviction_arrive, .abandon = nullptr, .payload = &board, .size = sizeof(board)};
    if (atomic_exchange_explicit(&board->is_eviction_pending, true, memory_order_relaxed)) {
        return false;
    }

    if (trp_dispatcher_post_task(shard->d, index, &task) != TROUPE_OK) {
        atomic_store_explicit(&board->is_eviction_pending, false, memory_order_relaxed);
        return false;
    }
    return true;
}

/* Returns false if the slowest client's dispatcher cannot be asked now. */
static bool pressure_find_victim(trp_gateway_shard_t *shard)
{
    uint32_t index = trp_slow_clients_find(&shard->slow_clients);
    if (index != shard->slow_clients.index) {
        return shard_request_eviction(shard, index);
    }

    pressure_evict(shard);
    return true;
}

void trp_memory_pressure_check(trp_gateway_shard_t *shard)
{
    if (TRP_UNLIKELY(trp_gateway_shard_is_over_limit(shard))) {
        (void)pressure_find_victim(shard);
    }
}

/* ---- during a turn --------------------------------------------------------------------------- */

/* Skips the write if the socket is known to be full, since EPOLLOUT will follow. */
static void session_push(trp_gateway_session_t *session)
{
    if (trp_gateway_session_lags(session)) {
        trp_gateway_session_lag(session);
    } else {
        trp_writer_push(session);
    }
}

/* Offers this turn's output to the kernel, since only refused output makes a client slow. */
static void shard_push(trp_gateway_shard_t *shard)
{
    if (shard->current != nullptr) {
        session_push(shard->current);
    }
    TRP_LIST_FOREACH (at, &shard->dirty) {
        session_push(TRP_CONTAINER_OF(at, trp_gateway_session_t, dirty_link));
    }
    trp_output_memory_report(&shard->memory);
}

/* Frees as much locally as this dispatcher has added since its last report. */
static void shard_shed_step(trp_gateway_shard_t *shard)
{
    size_t size = 0;
    while (size < (size_t)TRP_OUTPUT_STEP_SIZE && trp_gateway_shard_is_over_limit(shard)) {
        if (!pressure_evict_one(shard, &size)) {
            return;
        }
    }
}

void trp_memory_pressure_relieve(trp_gateway_shard_t *shard)
{
    shard->memory.is_over_limit = false;
    shard_push(shard);
    if (trp_gateway_shard_is_over_limit(shard) && !pressure_find_victim(shard)) {
        shard_shed_step(shard);
    }
}
