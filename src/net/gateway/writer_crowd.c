/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* When too much waits for all clients of the node together: who has the most pays. */

#include "actor/delivery/deliver.h"
#include "base/assert.h"
#include "net/gateway/datagram_write.h"
#include "net/gateway/source.h"
#include "net/gateway/writer.h"

static void crowd_note(trp_front_t *front, trp_source_t *source, size_t size, bool is_sent_away)
{
    trp_output_memory_tell(&front->memory); /* So that nobody pays for what is free by now. */
    trp_source_count(&source->crowded);
    TRP_LOG_LIMITED(front->d->channel_set.runtime->log, &front->log_limit,
                    trp_dispatcher_now(front->d), TROUPE_LOG_GATEWAY, TROUPE_LOG_WARN,
                    "output.crowded", "listener=%s waiting=%zu is_sent_away=%d text=%s",
                    source->address, size, is_sent_away, "too much waits for clients");
}

/* Half of what waits is dropped where frames may be; if none can be, or may be, the client is sent away. Returns
 * how much less waits. */
static size_t session_pay(trp_gateway_session_t *session)
{
    trp_front_t *front = session->front;
    size_t size = trp_gateway_session_waiting(session);
    uint64_t frames = 0;
    if (session->source->rules.slow_client == TROUPE_SLOW_CLIENT_DROP_OLDEST) {
        frames = trp_output_drop(&session->output, &front->memory, size / 2);
        session->frames_overtaken += frames;
        trp_gateway_session_lag(session);
    }
    if (frames == 0) {
        trp_gateway_session_send_away(session);
        trp_front_flush_soon(session);
    }
    crowd_note(front, session->source, size, frames == 0);
    return size - trp_gateway_session_waiting(session);
}

/* Half of what waits for the socket: no client is to blame for it, and none is sent away. */
static size_t door_pay(trp_datagram_door_t *door)
{
    size_t size = trp_datagram_waiting(door);
    trp_datagram_thin(door, size / 2);
    crowd_note(door->front, door->plan.source, size, false);
    return size - trp_datagram_waiting(door);
}

/* One of those with the most; of two alike, the one that loses datagrams and no client. Adds how much less waits; false:
 * nobody lags. */
static bool front_let_one_pay(trp_front_t *front, size_t *size)
{
    trp_node_link_t *door = trp_laggards_slowest(&front->laggards, TRP_LAGGARD_DOOR);
    trp_node_link_t *session = trp_laggards_slowest(&front->laggards, TRP_LAGGARD_SESSION);
    if (door != NULL) {
        *size += door_pay(TRP_CONTAINER_OF(door, trp_datagram_door_t, laggard_link));
    } else if (session != NULL) {
        *size += session_pay(TRP_CONTAINER_OF(session, trp_gateway_session_t, laggard_link));
    }
    return door != NULL || session != NULL;
}

/* One after the other, as long as nobody elsewhere has more. */
static void front_let_pay(trp_front_t *front)
{
    const trp_laggards_t *laggards = &front->laggards;
    size_t size = 0;
    while (trp_front_is_crowded(front) && trp_laggards_find(laggards) == laggards->index &&
           front_let_one_pay(front, &size)) {
    }
}

static void call_arrive(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_laggards_board_t *const *board = payload;
    TRP_ASSERT(size == sizeof(*board));
    if (trp_front_of(d) != NULL) {
        front_let_pay(trp_front_of(d));
    }
    atomic_store_explicit(&(*board)->is_called, false, memory_order_relaxed);
}

/* One call at a time: who has the most may change with each that pays. False: the last one waits for its answer. */
static bool front_call(trp_front_t *front, uint32_t index)
{
    trp_laggards_board_t *board = front->laggards.board;
    const trp_task_t task = {call_arrive, NULL, &board, sizeof(board)};
    if (atomic_exchange_explicit(&board->is_called, true, memory_order_relaxed)) {
        return false;
    }
    if (trp_dispatcher_post_task(front->d, index, &task) != TROUPE_OK) {
        atomic_store_explicit(&board->is_called, false, memory_order_relaxed);
        return false;
    }
    return true;
}

/* False: somebody elsewhere has more, and does not answer yet. */
static bool front_find_payer(trp_front_t *front)
{
    uint32_t index = trp_laggards_find(&front->laggards);
    if (index != front->laggards.index) {
        return front_call(front, index);
    }
    front_let_pay(front);
    return true;
}

void trp_writer_judge_crowd(trp_front_t *front)
{
    if (TRP_UNLIKELY(trp_front_is_crowded(front))) {
        (void)front_find_payer(front);
    }
}

/* ---- during a turn --------------------------------------------------------------------------- */

/* A kernel that was full tells when it no longer is. */
static void session_push(trp_gateway_session_t *session)
{
    if (trp_gateway_session_lags(session)) {
        trp_gateway_session_lag(session);
    } else {
        trp_writer_push(session);
    }
}

/* What sessions were sent since the turn began has been shown to no kernel, and none of them is a laggard for it. */
static void front_push(trp_front_t *front)
{
    if (front->current != NULL) {
        session_push(front->current);
    }
    TRP_LIST_FOREACH (at, &front->dirty) {
        session_push(TRP_CONTAINER_OF(at, trp_gateway_session_t, dirty_link));
    }
    trp_output_memory_tell(&front->memory);
}

/* As much goes here as has come since the last time. */
static void front_hold(trp_front_t *front)
{
    size_t size = 0;
    while (size < (size_t)TRP_OUTPUT_STEP_SIZE && trp_front_is_crowded(front) &&
           front_let_one_pay(front, &size)) {
    }
}

void trp_writer_relieve(trp_front_t *front)
{
    front->memory.is_crowded = false;
    front_push(front);
    if (trp_front_is_crowded(front) && !front_find_payer(front)) {
        front_hold(front);
    }
}
