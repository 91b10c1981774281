/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Negotiates the service's version with the endpoint, and parks calls meanwhile. This happens on connecting, and
 * again when a call's version is no longer served, because servants change while the socket stays open. */

#include "rpc/connection/state.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "contract/compatible.h"
#include "rpc/client/proxy.h"
#include "rpc/pending/table.h"

#define NEGOTIATE_VERSIONS_MAX 16u /* Versions tried in one negotiation. */

/* ---- asking ---------------------------------------------------------------------------------- */

static troupe_err_t negotiate_ask(trp_rpc_connection_t *connection, uint64_t contract,
                                  uint8_t flags)
{
    uint8_t head[TRP_FRAME_HEAD_SIZE + TRP_REQUEST_SIZE];
    trp_view_t name = trp_view_from_string(connection->service->name);
    const trp_request_t request = {.kind = TRP_REQUEST_CALL,
                                   .flags = flags,
                                   .method = TRP_METHOD_DESCRIBE,
                                   .contract = contract,
                                   .id = TRP_RPC_CONNECTION_ASK_ID};
    trp_store_le32(head, (uint32_t)(TRP_REQUEST_SIZE + name.size));
    trp_request_put(head + TRP_FRAME_HEAD_SIZE, &request);
    (void)pthread_mutex_lock(&connection->mutex);
    troupe_err_t err =
        trp_rpc_connection_queue(connection, trp_view_make(head, sizeof(head)), name, 0);
    if (err == TROUPE_OK) {
        err = trp_rpc_connection_flush(connection);
    }
    bool is_left = connection->out.size > 0;
    (void)pthread_mutex_unlock(&connection->mutex);
    if (is_left) {
        /* On failure, the next call flushes. */
        (void)!trp_lazy_thread_wake(&connection->lazy_thread);
    }
    return err;
}

troupe_err_t trp_rpc_connection_ask(trp_rpc_connection_t *connection)
{
    connection->refused = 0;
    connection->refused_len = 0;
    return negotiate_ask(connection, connection->service->hash, 0);
}

/* The endpoint cycles through the versions, so all have been seen when the first returns. */
bool trp_rpc_connection_ask_next(trp_rpc_connection_t *connection, uint64_t refused)
{
    if (refused == connection->refused || ++connection->refused_len >= NEGOTIATE_VERSIONS_MAX) {
        return false;
    }
    if (connection->refused_len == 1) {
        connection->refused = refused;
    }
    return negotiate_ask(connection, refused, TRP_REQUEST_NEXT) == TROUPE_OK;
}

/* Whether the servant that the endpoint chose had already ended. */
static bool negotiate_is_gone(uint16_t status)
{
    return status == TROUPE_ENOACTOR || status == TROUPE_ESTOPPED || status == TROUPE_ENODE ||
           status == TROUPE_EUNREACHABLE;
}

static size_t negotiate_request_size(trp_view_t headers)
{
    char digits[16] = "";
    troupe_text_t value = trp_headers_find(headers, TRP_HEADER_SIZE_MAX);
    if (value.size == 0 || value.size >= sizeof(digits)) {
        return SIZE_MAX;
    }
    memcpy(digits, value.data, value.size);
    return strtoul(digits, NULL, 10);
}

troupe_err_t trp_rpc_connection_check(const trp_rpc_connection_t *connection, trp_view_t frame,
                                      trp_rpc_connection_terms_t *ret_terms,
                                      char ret_text[TRP_RPC_CONNECTION_TEXT_SIZE])
{
    const troupe_service_t *service = connection->service;
    trp_answer_t answer;
    trp_view_t headers;
    trp_view_t body;
    if (trp_answer_get(frame, &answer, &headers, &body) != TROUPE_OK) {
        trp_text_copy(ret_text, TRP_RPC_CONNECTION_TEXT_SIZE,
                      "the server is not a Troupe endpoint; check the address");
        return TROUPE_EPROTOCOL;
    }
    if (answer.status != TROUPE_OK) {
        trp_text_escape(ret_text, TRP_RPC_CONNECTION_TEXT_SIZE, body.data, body.size);
        return negotiate_is_gone(answer.status) ? TROUPE_ENOENT : (troupe_err_t)answer.status;
    }
    ret_terms->contract = answer.detail;
    ret_terms->request_size = negotiate_request_size(headers);
    ret_terms->is_per_caller = trp_headers_find(headers, TRP_HEADER_PER_CALLER).size > 0;
    if (connection->description != NULL) {
        trp_buf_clear(connection->description);
        return trp_buf_append(connection->description, body.data, body.size);
    }
    trp_view_t ours = trp_view_make(service->description, service->description_size);
    ret_terms->is_once = answer.detail != service->hash && trp_compatible_terms(ours, body).is_once;
    return answer.detail == service->hash
               ? TROUPE_OK
               : trp_compatible_service(ours, body, ret_text, TRP_RPC_CONNECTION_TEXT_SIZE);
}

/* ---- parked calls ---------------------------------------------------------------------------- */

/* Sends a parked call. With its shard's lock held. */
static void slot_resume(troupe_slot_t *slot, void *context)
{
    trp_rpc_connection_t *connection = context;
    trp_attempt_t *attempt = &slot->attempt;
    uint64_t now = trp_clock_now();
    if (!attempt->is_parked || attempt->deadline_ns <= now) {
        return;
    }
    uint8_t size[TRP_FRAME_HEAD_SIZE];
    uint8_t *frame = attempt->request.data;
    trp_store_le32(size, attempt->request.size);
    trp_store_le64(frame + TRP_REQUEST_LEFT_OFFSET, attempt->deadline_ns - now);
    trp_store_le64(frame + TRP_REQUEST_ID_OFFSET, slot->id);
    (void)pthread_mutex_lock(&connection->mutex);
    uint64_t epoch = atomic_load(&connection->epoch);
    trp_store_le64(frame + TRP_REQUEST_CONTRACT_OFFSET, connection->terms.contract);
    frame[TRP_REQUEST_FLAGS_OFFSET] &=
        (uint8_t) ~(connection->terms.is_once ? TRP_REQUEST_IDEMPOTENT : 0);
    if (epoch != 0 && attempt->request.size <= connection->terms.request_size &&
        trp_rpc_connection_queue(connection, trp_view_make(size, sizeof(size)),
                                 trp_view_make(frame, attempt->request.size), 0) == TROUPE_OK) {
        attempt->servant.id = epoch;
        attempt->is_parked = false;
    } /* Otherwise the call stays parked, at most until its deadline. */
    (void)pthread_mutex_unlock(&connection->mutex);
}

static bool slot_is_too_large(const troupe_slot_t *slot, const void *size_max)
{
    return slot->attempt.is_parked && slot->attempt.request.size > *(const size_t *)size_max;
}

void trp_rpc_connection_resume(trp_rpc_connection_t *connection)
{
    trp_pending_table_visit(connection->pending, slot_resume, connection);
    (void)pthread_mutex_lock(&connection->mutex);
    size_t size_max = connection->terms.request_size;
    uint64_t epoch = atomic_load(&connection->epoch);
    troupe_err_t err = epoch != 0 ? trp_rpc_connection_flush(connection) : TROUPE_OK;
    bool is_left = connection->out.size > 0;
    (void)pthread_mutex_unlock(&connection->mutex);
    if (err != TROUPE_OK) {
        trp_rpc_connection_lose(connection, epoch, err);
    } else if (is_left) {
        /* On failure, the next call flushes. */
        (void)!trp_lazy_thread_wake(&connection->lazy_thread);
    }
    if (epoch != 0) {
        trp_pending_table_end_all(connection->pending, slot_is_too_large, &size_max,
                                  TROUPE_ETOOBIG);
    }
}

typedef struct negotiate_refusal {
    uint64_t now_ns;
    bool is_final;
} negotiate_refusal_t;

/* A retried call stays parked until its deadline, and a call that was never sent only until the dispatch timeout. */
static bool slot_gives_up(const troupe_slot_t *slot, const void *context)
{
    const negotiate_refusal_t *refusal = context;
    uint64_t timeout_ns = trp_clock_from_ms(slot->inflight.proxy->dispatch_timeout_ms);
    bool is_late = slot->attempt.tries == 0 &&
                   refusal->now_ns >= trp_clock_add(slot->inflight.begun_ns, timeout_ns);
    return slot->attempt.is_parked && (refusal->is_final || is_late);
}

void trp_rpc_connection_refuse(trp_rpc_connection_t *connection, troupe_err_t error, bool is_final,
                               const char *text)
{
    uint8_t frame[TRP_ANSWER_SIZE + TRP_RPC_CONNECTION_TEXT_SIZE];
    const trp_answer_t head = {.status = (uint16_t)error};
    const negotiate_refusal_t refusal = {trp_clock_now(), is_final};
    size_t size = strnlen(text, TRP_RPC_CONNECTION_TEXT_SIZE);
    trp_answer_put(frame, &head);
    memcpy(frame + TRP_ANSWER_SIZE, text, size);
    const trp_caller_answer_t answer = {.data = frame, .size = TRP_ANSWER_SIZE + size};
    trp_pending_table_answer_all(connection->pending, slot_gives_up, &refusal, &answer);
}

/* ---- renegotiation ----------------------------------------------------------------------- */

bool trp_rpc_connection_suspend(trp_rpc_connection_t *connection, uint64_t epoch)
{
    if (trp_pending_table_waiting(connection->pending) > 0) {
        return false;
    }
    (void)pthread_mutex_lock(&connection->mutex);
    if (epoch != 0 && atomic_load(&connection->epoch) == epoch) {
        atomic_store(&connection->is_suspended, true);
        atomic_store(&connection->epoch, 0);
    }
    (void)pthread_mutex_unlock(&connection->mutex);
    return true;
}

static void negotiate_changed(trp_rpc_connection_t *connection, trp_view_t frame)
{
    char text[TRP_RPC_CONNECTION_TEXT_SIZE] = "";
    trp_rpc_connection_terms_t terms = {0};
    connection->is_asking = false;
    troupe_err_t err = trp_rpc_connection_check(connection, frame, &terms, text);
    if (err == TROUPE_EVERSION && trp_rpc_connection_ask_next(connection, terms.contract)) {
        connection->is_asking = true;
        return;
    }
    (void)pthread_mutex_lock(&connection->mutex);
    if (err == TROUPE_OK) {
        connection->terms = terms;
    } else {
        connection->terms.contract = 0;
    }
    trp_text_copy(connection->text, sizeof(connection->text), text);
    (void)pthread_mutex_unlock(&connection->mutex);
    if (err == TROUPE_OK) {
        trp_rpc_connection_resume(connection);
    } else {
        trp_rpc_connection_refuse(connection, err, true, text);
        (void)trp_rpc_connection_suspend(connection, atomic_load(&connection->epoch));
    }
}

void trp_rpc_connection_on_control(trp_rpc_connection_t *connection, trp_view_t frame)
{
    uint64_t id = trp_load_le64(frame.data + TRP_ANSWER_ID_OFFSET);
    uint16_t status = trp_load_le16(frame.data + TRP_ANSWER_STATUS_OFFSET);
    if (id == TRP_RPC_CONNECTION_ASK_ID) {
        negotiate_changed(connection, frame);
        return;
    }
    if (id == TRP_RPC_CONNECTION_NOTICE_ID && status == TROUPE_ESTOPPED) {
        trp_rpc_connection_on_goaway(connection, frame);
        return;
    }
    if (id == TRP_RPC_CONNECTION_NOTICE_ID && (status == TROUPE_OK || status == TROUPE_EAGAIN)) {
        (void)pthread_mutex_lock(&connection->mutex);
        connection->has_progress = status == TROUPE_EAGAIN;
        connection->is_confirming = connection->has_progress;
        connection->notices++;
        (void)pthread_mutex_unlock(&connection->mutex);
    }
    if (id != TRP_RPC_CONNECTION_NOTICE_ID) {
        trp_rpc_connection_deliver(connection, frame, TROUPE_EVERSION); /* This parks the call. */
    }
    if (status == TROUPE_EVERSION && !connection->is_asking) {
        connection->is_asking = trp_rpc_connection_ask(connection) == TROUPE_OK;
    }
}
