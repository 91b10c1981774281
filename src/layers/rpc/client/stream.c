/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The caller's side of streams. */

#include "rpc/client/stream.h"

#include <string.h>

#include "actor/api/actor.h"
#include "base/assert.h"
#include "base/cancel.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/number.h"

/* ---- batches --------------------------------------------------------------------------------- */

/* Takes the first reply off a batch. False: no complete reply is left. */
static bool stream_cut(trp_view_t *rest, bool is_local, trp_answer_body_t *ret_item)
{
    trp_answer_body_t item = {.is_kept = false};
    uint32_t size = 0;
    if (trp_view_take_u32(rest, &size) != TROUPE_OK) {
        return false;
    }

    if (is_local && (size & TRP_REPLY_STREAM_OBJECT) != 0) {
        size -= TRP_REPLY_STREAM_OBJECT;
        item.is_object = true;
    }

    if (trp_view_take_view(rest, size, &item.bytes) != TROUPE_OK) {
        return false;
    }

    *ret_item = item;
    return true;
}

/* Without this check, a truncated reply would look like the end of the batch. */
static bool stream_is_whole(trp_view_t batch, bool is_local)
{
    trp_answer_body_t item;
    while (batch.size > 0) {
        if (!stream_cut(&batch, is_local, &item)) {
            return false;
        }
    }
    return true;
}

troupe_err_t trp_reply_stream_take(trp_reply_stream_in_t *stream, trp_outcome_t *outcome)
{
    stream->has_more = false;
    stream->is_pulled = false;
    stream->items.size = 0;
    stream->at = 0;

    if (outcome->error != TROUPE_OK) {
        return outcome->error;
    }

    trp_answer_t answer;
    trp_view_t headers;
    trp_view_t body;
    if (trp_answer_get(outcome->frame, &answer, &headers, &body) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }
    if (answer.status != TROUPE_OK) {
        return (troupe_err_t)answer.status;
    }

    /* Setting the outcome's error keeps it from being decoded as an ordinary answer. */
    if (!stream_is_whole(body, outcome->is_local)) {
        outcome->error = TROUPE_EPROTOCOL;
        return TROUPE_EPROTOCOL;
    }

    if (!trp_rpc_buffer_set(&stream->items, body.data, body.size)) {
        outcome->error = TROUPE_ENOMEM;
        return TROUPE_ENOMEM;
    }

    stream->has_more = (answer.flags & TRP_ANSWER_MORE) != 0;
    stream->id = answer.detail;
    stream->is_local = outcome->is_local;
    stream->servant = outcome->servant;
    return TROUPE_OK;
}

bool trp_reply_stream_next(trp_reply_stream_in_t *stream, trp_answer_body_t *ret_item)
{
    if (stream->at == stream->items.size) { /* `items.data` may still be NULL. */
        return false;
    }

    trp_view_t rest = trp_view_make(stream->items.data + stream->at, stream->items.size - stream->at);
    if (!stream_cut(&rest, stream->is_local, ret_item)) {
        return false;
    }

    stream->at = stream->items.size - rest.size;
    return true;
}

void trp_reply_stream_put_pull(uint8_t frame[TRP_REQUEST_SIZE], const trp_reply_stream_in_t *stream, uint64_t id,
                               uint64_t left_ns)
{
    const trp_request_t pull = {.kind = TRP_REQUEST_PULL, .left_ns = left_ns, .contract = stream->id, .id = id};
    trp_request_put(frame, &pull);
}

void trp_reply_stream_free(trp_reply_stream_in_t *stream)
{
    if (stream != nullptr) {
        trp_free(stream->items.data);
        trp_free(stream);
    }
}

/* ---- slots ----------------------------------------------------------------------------------- */

static uint64_t slot_life_ns(const troupe_slot_t *slot)
{
    return trp_clock_from_ms(trp_or(slot->inflight.proxy->timeout_ms, TROUPE_CALL_TIMEOUT_MS));
}

/* Requests the next batch while the program consumes this one. */
static void slot_pull(troupe_slot_t *slot, trp_reply_stream_in_t *stream)
{
    const troupe_proxy_t *proxy = slot->inflight.proxy;
    troupe_ref_t servant = stream->servant;
    uint64_t life = slot_life_ns(slot);
    uint64_t now = trp_clock_now();
    bool is_here = proxy->rpc != nullptr && servant.node == proxy->rpc->runtime->uid;
    uint64_t id = trp_pending_table_renew(slot, servant, now + life);

    /* A local frame carries the deadline, and any other the time left. */
    const uint64_t left_ns = is_here ? now + life : life;
    uint8_t frame[TRP_REQUEST_SIZE];
    trp_reply_stream_put_pull(frame, stream, id, left_ns);
    stream->is_pulled = true;

    troupe_err_t err = trp_proxy_post(proxy, servant, id, trp_view_make(frame, sizeof(frame)), now + life);
    if (err != TROUPE_OK) {
        (void)trp_slot_end(slot, err);
    }
}

/* Waits for the requested batch. ETIMEOUT: it is still pending. */
static troupe_err_t slot_await_more(troupe_slot_t *slot, trp_reply_stream_in_t *stream, uint64_t deadline_ns)
{
    uint64_t end = slot->attempt.deadline_ns;
    if (!trp_slots_await(&slot, 1, 1, trp_min(deadline_ns, end))) {
        if (deadline_ns < end) {
            return TROUPE_ETIMEOUT;
        }
        (void)trp_slot_end(slot, TROUPE_ETIMEOUT);
    }

    stream->is_pulled = false;
    return TROUPE_OK;
}

static trp_reply_stream_in_t *slot_stream(troupe_slot_t *slot)
{
    if (slot->stream == nullptr) {
        slot->stream = trp_calloc(1, sizeof(*slot->stream));
        if (slot->stream != nullptr) {
            slot->stream->is_pulled = true; /* The call itself is the first pull. */
        }
    }
    return slot->stream;
}

/* Returns the next reply in `result`. False: the batch is exhausted. */
static bool slot_give_next(troupe_slot_t *slot, trp_reply_stream_in_t *stream, troupe_result_t *result,
                           troupe_err_t *ret_err)
{
    trp_answer_body_t item;
    if (!trp_reply_stream_next(stream, &item)) {
        return false;
    }

    *ret_err = trp_result_read_item(result, &slot->inflight, stream->servant, &item);
    if (stream->has_more && !stream->is_pulled) {
        slot_pull(slot, stream);
    }
    return true;
}

static bool stream_accepts_slot(const troupe_slot_t *slot)
{
    if (slot == nullptr || !trp_proxy_is_usable(slot->inflight.proxy)) {
        return false;
    }
    return slot->inflight.method != nullptr && (slot->inflight.method->flags & TROUPE_METHOD_STREAM) != 0;
}

troupe_err_t troupe_slot_next(troupe_slot_t *slot, uint32_t timeout_ms, troupe_result_t *result)
{
    TRP_CANCEL_ON_ENTRY();

    if (!stream_accepts_slot(slot) || result == nullptr) {
        return trp_result_fail(
            result, nullptr,
            TRP_REFUSAL(trp_slot_caller(__func__, slot), "slot or result is NULL, or the method is no stream"));
    }
    if (*trp_here != nullptr || trp_slot_callback_depth > 0) {
        return trp_result_fail(result, nullptr, TROUPE_ETHREAD);
    }

    trp_reply_stream_in_t *stream = slot_stream(slot);
    uint64_t deadline = trp_clock_now() + trp_clock_from_ms(timeout_ms);
    if (stream == nullptr) {
        return trp_result_fail(result, nullptr, TROUPE_ENOMEM);
    }

    troupe_err_t err = TROUPE_OK;
    while (!slot_give_next(slot, stream, result, &err)) {
        if (!stream->is_pulled && stream->has_more) {
            slot_pull(slot, stream); /* An empty batch is a keepalive. */
        } else if (!stream->is_pulled) {
            const trp_outcome_t last = trp_slot_outcome(slot);
            return trp_result_read_end(result, &slot->inflight, &last);
        }

        err = slot_await_more(slot, stream, deadline);
        if (err != TROUPE_OK) {
            return trp_result_fail(result, nullptr, err);
        }

        trp_outcome_t outcome = trp_slot_outcome(slot);
        err = trp_reply_stream_take(stream, &outcome);
        if (err != TROUPE_OK) { /* Decoded like the failure of any call, with its text and data. */
            return trp_result_read(result, &slot->inflight, &outcome);
        }
    }

    return err;
}
