/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A stopping endpoint sends a goaway with the ids of the calls that it has started and will answer. It never saw the
 * other calls on that socket, so they are resent on the next one, even if they are not idempotent.
 *
 *     epoch 7 --goaway: a, b---> calls a, b: epoch 8, read by a goaway thread until they are answered
 *                                all others: parked, until epoch 9 */

#include "base/clock.h"
#include "base/text.h"
#include "rpc/connection/state.h"
#include "rpc/pending/table.h"

#define GOAWAY_SLICE_NS (50 * TRP_NS_PER_MS)

/* ---- draining connections -------------------------------------------------------------------- */

static void goaway_end(trp_goaway_t *goaway, uint64_t epoch)
{
    trp_client_socket_close(&goaway->sock);
    trp_buf_fini(&goaway->in.buf);
    trp_pending_table_end_all(goaway->connection->pending, trp_slot_is_in_epoch, &epoch,
                              TROUPE_EUNREACHABLE);
    atomic_store(&goaway->epoch, 0);
}

/* Reads until no call on this socket is pending. */
static bool goaway_work(void *context)
{
    trp_goaway_t *goaway = context;
    trp_rpc_connection_t *connection = goaway->connection;
    uint64_t epoch = atomic_load(&goaway->epoch);
    if (epoch == 0) {
        return false;
    }
    troupe_err_t err = trp_rpc_connection_parse(connection, &goaway->in);
    if (err == TROUPE_OK &&
        trp_pending_table_has(connection->pending, trp_slot_is_in_epoch, &epoch)) {
        err = trp_rpc_input_fill(&goaway->in, &goaway->sock, trp_clock_now() + GOAWAY_SLICE_NS);
        if (err == TROUPE_OK || err == TROUPE_ETIMEOUT) {
            return true;
        }
    }
    goaway_end(goaway, epoch);
    return true;
}

void trp_goaways_init(trp_rpc_connection_t *connection)
{
    for (uint32_t i = 0; i < TRP_GOAWAYS_MAX; i++) {
        trp_goaway_t *goaway = &connection->goaways[i];
        goaway->connection = connection;
        trp_lazy_thread_init(&goaway->lazy_thread, goaway_work, goaway);
        trp_client_socket_init(&goaway->sock, &connection->is_closed);
    }
}

void trp_goaways_stop(trp_rpc_connection_t *connection)
{
    for (uint32_t i = 0; i < TRP_GOAWAYS_MAX; i++) {
        trp_lazy_thread_stop(&connection->goaways[i].lazy_thread);
    }
}

void trp_goaways_fini(trp_rpc_connection_t *connection)
{
    for (uint32_t i = 0; i < TRP_GOAWAYS_MAX; i++) {
        trp_goaway_t *goaway = &connection->goaways[i];
        trp_lazy_thread_fini(&goaway->lazy_thread);
        trp_client_socket_fini(&goaway->sock);
        trp_buf_fini(&goaway->in.buf);
    }
}

static bool slot_wants_epoch(const troupe_slot_t *slot, const void *context)
{
    (void)context;
    return slot->attempt.servant.id == 0;
}

bool trp_rpc_connection_is_draining(trp_rpc_connection_t *connection)
{
    bool is_on = false;
    for (uint32_t i = 0; i < TRP_GOAWAYS_MAX; i++) {
        is_on = is_on || atomic_load(&connection->goaways[i].epoch) != 0;
    }
    return is_on && !atomic_load(&connection->must_connect) &&
           !trp_pending_table_has(connection->pending, slot_wants_epoch, NULL);
}

/* ---- receiving a goaway ------------------------------------------------------------------ */

void trp_rpc_connection_on_goaway(trp_rpc_connection_t *connection, trp_view_t frame)
{
    trp_answer_t answer;
    trp_view_t headers;
    trp_view_t ids = {NULL, 0};
    uint64_t id = 0;
    uint64_t rest = ++connection->last_epoch;
    bool is_any = false;
    (void)pthread_mutex_lock(&connection->mutex);
    uint64_t epoch = atomic_load(&connection->epoch);
    atomic_store(&connection->epoch, 0);
    trp_buf_clear(&connection->out); /* The endpoint has stopped reading. */
    trp_text_copy(connection->text, sizeof(connection->text), "the endpoint stops");
    (void)pthread_mutex_unlock(&connection->mutex);
    if (trp_answer_get(frame, &answer, &headers, &ids) != TROUPE_OK) {
        ids.size = 0;
    }
    while (trp_view_take_u64(&ids, &id) == TROUPE_OK) {
        is_any = trp_pending_table_mark(connection->pending, id, rest) || is_any;
    }
    connection->has_goaway = true;
    connection->goaway_epoch = is_any ? rest : 0;
    connection->address++; /* Try another address next. */
    if (epoch != 0) {
        trp_pending_table_end_all(connection->pending, trp_slot_is_in_epoch, &epoch,
                                  TROUPE_ESTOPPED);
    }
}

static trp_goaway_t *connection_free_goaway(trp_rpc_connection_t *connection)
{
    for (uint32_t i = 0; i < TRP_GOAWAYS_MAX; i++) {
        if (atomic_load(&connection->goaways[i].epoch) == 0) {
            return &connection->goaways[i];
        }
    }
    return NULL;
}

void trp_rpc_connection_hand_off(trp_rpc_connection_t *connection)
{
    uint64_t epoch = connection->goaway_epoch;
    trp_goaway_t *goaway = epoch != 0 ? connection_free_goaway(connection) : NULL;
    connection->has_goaway = false;
    connection->goaway_epoch = 0;
    if (goaway != NULL) {
        (void)pthread_mutex_lock(&connection->mutex);
        trp_client_socket_move(&goaway->sock, &connection->sock);
        (void)pthread_mutex_unlock(&connection->mutex);
        goaway->in = connection->in;
        trp_buf_init(&connection->in.buf, goaway->in.buf.limit);
        atomic_store(&goaway->epoch, epoch);
    }
    trp_rpc_connection_disconnect(connection);
    if (epoch != 0 && (goaway == NULL || trp_lazy_thread_wake(&goaway->lazy_thread) != TROUPE_OK)) {
        /* No goaway entry or thread is available, so the socket counts as lost. */
        if (goaway != NULL) {
            goaway_end(goaway, epoch);
        } else {
            trp_pending_table_end_all(connection->pending, trp_slot_is_in_epoch, &epoch,
                                      TROUPE_EUNREACHABLE);
        }
    }
}
