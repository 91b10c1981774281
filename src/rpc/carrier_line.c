/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connections of carriers: made, awaited and lost. Who leads does it, but for the loss, which anybody may notice. */

#include "base/clock.h"
#include "base/text.h"
#include "rpc/carrier_state.h"

#define LINE_PAUSE_NS (50 * TRP_NS_PER_MS) /* After so long it is looked whether it is over, */
#define LINE_LOOK_NS (5 * TRP_NS_PER_MS)   /* or whether anybody wants a connection again. */

/* ---- the end --------------------------------------------------------------------------------- */

bool trp_slot_is_on_line(const troupe_slot_t *slot, const void *line)
{
    return slot->attempt.servant.id == *(const uint64_t *)line;
}

void trp_carrier_lose(trp_carrier_t *carrier, uint64_t line, troupe_err_t error)
{
    (void)pthread_mutex_lock(&carrier->mutex);
    bool is_first = line != 0 && atomic_load(&carrier->line) == line;
    if (is_first) {
        atomic_store(&carrier->line, 0);
        trp_buf_clear(&carrier->out);
        trp_wire_cut(&carrier->wire);
        trp_text_copy(carrier->text, sizeof(carrier->text), "the connection has ended");
    }
    (void)pthread_mutex_unlock(&carrier->mutex);
    if (is_first) {
        trp_desk_end_all(carrier->desk, trp_slot_is_on_line, &line, error);
        if (atomic_load(&carrier->line) != 0) { /* Made by another thread before all were parked. */
            trp_carrier_resume(carrier);
        }
    }
}

/* Whether our version and the servant's both call it idempotent. */
static bool line_is_idempotent(trp_carrier_t *carrier, const troupe_slot_t *slot)
{
    (void)pthread_mutex_lock(&carrier->mutex);
    bool is_once = carrier->terms.is_once;
    (void)pthread_mutex_unlock(&carrier->mutex);
    return !is_once && (slot->underway.method->flags & TROUPE_METHOD_IDEMPOTENT) != 0;
}

/* What an endpoint has refused, or not taken before it stopped, was certainly not begun; of what was lost nobody knows. */
static bool line_may_repeat(trp_carrier_t *carrier, const troupe_slot_t *slot, troupe_err_t error)
{
    return error == TROUPE_EVERSION || error == TROUPE_ESTOPPED ||
           (error == TROUPE_EUNREACHABLE && line_is_idempotent(carrier, slot));
}

bool trp_carrier_again(void *context, troupe_slot_t *slot, troupe_err_t error)
{
    trp_carrier_t *carrier = context;
    trp_attempt_t *attempt = &slot->attempt;
    if (attempt->request.size == 0 || !line_may_repeat(carrier, slot, error) ||
        atomic_load(&carrier->is_closed)) {
        return false;
    }
    attempt->tries++;
    if (!trp_request_has_attempts(trp_view_make(attempt->request.data, attempt->request.size),
                                  attempt->tries, 0)) {
        return false;
    }
    trp_slot_renew_id(slot);
    attempt->servant.id = 0;
    attempt->is_parked = true;
    slot->underway.tally.retries++;
    return true;
}

/* ---- greeting -------------------------------------------------------------------------------- */

/* Reads on; when nothing has come for a while, that is no error before the deadline. */
static troupe_err_t line_read_on(trp_carrier_t *carrier, uint64_t deadline_ns)
{
    troupe_err_t err = trp_intake_fill(&carrier->in, &carrier->wire, deadline_ns);
    bool may_go_on = !atomic_load(&carrier->is_closed) && trp_clock_now() < deadline_ns;
    return err == TROUPE_ETIMEOUT && may_go_on ? TROUPE_OK : err;
}

/* The answer to the question, whole. On a connection that was in use others may come before it. */
static troupe_err_t line_hear(trp_carrier_t *carrier, uint64_t deadline_ns, size_t *ret_end,
                              trp_view_t *ret_frame)
{
    trp_intake_t *in = &carrier->in;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK) {
        size_t at = 0;
        err = trp_intake_next(in, carrier->answer_size_max, &at, ret_frame);
        if (err == TROUPE_EAGAIN) {
            err = line_read_on(carrier, deadline_ns);
            continue;
        }
        if (err != TROUPE_OK) {
            return TROUPE_EPROTOCOL;
        }
        uint64_t id = trp_load_le64(ret_frame->data + TRP_ANSWER_ID_OFFSET);
        uint16_t status = trp_load_le16(ret_frame->data + TRP_ANSWER_STATUS_OFFSET);
        if (id == TRP_CARRIER_ASK_ID) {
            *ret_end = at;
            return TROUPE_OK;
        }
        if (id == TRP_CARRIER_NOTICE_ID && status == TROUPE_ESTOPPED) {
            return TROUPE_EUNREACHABLE; /* There may be another one. */
        }
        if (!atomic_load(&carrier->is_resting)) {
            return TROUPE_EPROTOCOL;
        }
        trp_carrier_give(carrier, *ret_frame, status == TROUPE_EVERSION ? status : TROUPE_OK);
        trp_buf_consume(&in->buf, at);
    }
    return err;
}

/* What has come together with the answer is heard before anything is sent: maybe the endpoint stops. */
static troupe_err_t line_hear_rest(trp_carrier_t *carrier, char ret_text[TRP_CARRIER_TEXT_SIZE])
{
    troupe_err_t err = trp_carrier_take(carrier, &carrier->in);
    if (carrier->is_parted) {
        trp_carrier_see_off(carrier);
        trp_text_copy(ret_text, TRP_CARRIER_TEXT_SIZE, "the endpoint stops");
        return TROUPE_EUNREACHABLE; /* There may be another one. */
    }
    if (err != TROUPE_OK) {
        trp_text_copy(ret_text, TRP_CARRIER_TEXT_SIZE, "what answers is no endpoint");
    }
    return err;
}

/* Asks who serves us, until there is one whom we understand, or no version is left. */
static troupe_err_t line_greet(trp_carrier_t *carrier, uint64_t deadline_ns,
                               trp_carrier_terms_t *ret_terms, char ret_text[TRP_CARRIER_TEXT_SIZE])
{
    trp_view_t frame = {NULL, 0};
    size_t end = 0;
    bool is_other = false;
    troupe_err_t err = trp_carrier_ask(carrier);
    do {
        if (err == TROUPE_OK) {
            err = line_hear(carrier, deadline_ns, &end, &frame);
        }
        if (err != TROUPE_OK) {
            trp_text_copy(ret_text, TRP_CARRIER_TEXT_SIZE,
                          err == TROUPE_EPROTOCOL ? "what answers is no endpoint"
                                                  : "no answer from the endpoint");
            return err;
        }
        ret_text[0] = '\0';
        err = trp_carrier_judge(carrier, frame, ret_terms, ret_text);
        trp_buf_consume(&carrier->in.buf, end);
        is_other = err == TROUPE_EVERSION && trp_carrier_ask_next(carrier, ret_terms->contract);
        err = is_other ? TROUPE_OK : err;
    } while (is_other);
    return err == TROUPE_OK ? line_hear_rest(carrier, ret_text) : err;
}

/* ---- connecting ------------------------------------------------------------------------------ */

void trp_carrier_hang_up(trp_carrier_t *carrier)
{
    (void)pthread_mutex_lock(&carrier->mutex);
    atomic_store(&carrier->is_resting, false);
    trp_wire_close(&carrier->wire);
    trp_buf_clear(&carrier->out);
    (void)pthread_mutex_unlock(&carrier->mutex);
    trp_buf_clear(&carrier->in.buf);
    carrier->in.skip = 0;
    carrier->is_asking = false;
}

/* Tries the addresses that the name has, until somebody answers. */
static troupe_err_t line_open(trp_carrier_t *carrier, uint64_t deadline_ns,
                              char ret_text[TRP_CARRIER_TEXT_SIZE])
{
    trp_resolve_t *target = &carrier->target;
    troupe_err_t err =
        target->is_known ? TROUPE_OK : trp_resolver_ask(&carrier->resolver, target, deadline_ns);
    if (err != TROUPE_OK) {
        trp_text_format(ret_text, TRP_CARRIER_TEXT_SIZE, "%s: %s", target->host,
                        err == TROUPE_ENOENT ? target->text : "its address isn't known yet");
        return TROUPE_EUNREACHABLE;
    }
    for (uint32_t i = 0; i < target->len; i++) {
        const trp_sockaddr_t *place = &target->places[carrier->place % target->len];
        err = trp_wire_open(&carrier->wire, place, carrier->tls, deadline_ns, ret_text);
        if (err == TROUPE_OK) {
            return TROUPE_OK;
        }
        carrier->place++;
    }
    return err;
}

/* From now on everybody sends by it. */
static void line_publish(trp_carrier_t *carrier, const trp_carrier_terms_t *terms)
{
    trp_backoff_reset(&carrier->backoff);
    atomic_store_explicit(&carrier->heard_ns, trp_clock_coarse(), memory_order_relaxed);
    (void)pthread_mutex_lock(&carrier->mutex);
    carrier->terms = *terms;
    carrier->text[0] = '\0';
    atomic_store(&carrier->is_resting, false);
    atomic_store(&carrier->line, ++carrier->lines);
    atomic_store(&carrier->must_connect, false);
    (void)pthread_mutex_unlock(&carrier->mutex);
    trp_carrier_resume(carrier);
    trp_lead_release(&carrier->lead);
    if (carrier->idle_ns != 0) {
        (void)!trp_attendant_rouse(&carrier->attendant); /* Else it stays open. */
    }
}

/* Notes why, and when it may be tried again. Where only a servant is missing the connection stays, and the next one who
 * calls asks again. */
static void line_fail(trp_carrier_t *carrier, troupe_err_t error, const char *text)
{
    bool is_unserved = trp_carrier_is_unserved(error);
    carrier->error = error;
    if (is_unserved) {
        trp_backoff_reset(&carrier->backoff);
        carrier->next_ns = 0;
    } else {
        trp_carrier_hang_up(carrier);
        carrier->next_ns = trp_clock_now() + trp_backoff_next(&carrier->backoff, &carrier->random);
    }
    (void)pthread_mutex_lock(&carrier->mutex);
    atomic_store(&carrier->is_resting, is_unserved);
    trp_text_copy(carrier->text, sizeof(carrier->text), text);
    (void)pthread_mutex_unlock(&carrier->mutex);
    atomic_store(&carrier->must_connect, false); /* Who waits goes on waiting by his call. */
    trp_carrier_refuse(carrier, error, trp_carrier_is_refusal(error), text);
}

/* Until then it is too early, unless it is over before. */
static void line_pause(const trp_carrier_t *carrier, trp_latch_t *latch, uint64_t until_ns)
{
    uint64_t now = trp_clock_now();
    while (now < until_ns && !atomic_load(&carrier->is_closed)) {
        uint64_t slice = now + LINE_PAUSE_NS;
        if (trp_latch_wait(latch, slice < until_ns ? slice : until_ns)) {
            return;
        }
        now = trp_clock_now();
    }
}

/* Waits until another attempt may be made. Not OK: there is none. */
static troupe_err_t line_await_turn(trp_carrier_t *carrier, trp_latch_t *latch,
                                    uint64_t deadline_ns)
{
    uint64_t next = carrier->next_ns;
    if (trp_clock_now() >= next) {
        return TROUPE_OK;
    }
    if (trp_carrier_is_refusal(carrier->error)) {
        return carrier->error; /* Nothing has changed so soon. */
    }
    line_pause(carrier, latch, next < deadline_ns ? next : deadline_ns);
    uint64_t now = trp_clock_now();
    bool is_over = now < next || now >= deadline_ns || atomic_load(&carrier->is_closed);
    return is_over ? TROUPE_EUNREACHABLE : TROUPE_OK;
}

troupe_err_t trp_carrier_connect(trp_carrier_t *carrier, trp_latch_t *latch, uint64_t deadline_ns)
{
    char text[TRP_CARRIER_TEXT_SIZE] = "";
    trp_carrier_terms_t terms = {0, 0, false};
    troupe_err_t err = line_await_turn(carrier, latch, deadline_ns);
    if (err != TROUPE_OK) {
        return err;
    }
    uint64_t end = trp_clock_add(trp_clock_now(), carrier->connect_ns);
    end = end < deadline_ns ? end : deadline_ns;
    bool is_there = atomic_load(&carrier->is_resting);
    if (is_there) {
        err = line_greet(carrier, end, &terms, text);
    }
    if (!is_there || (err != TROUPE_OK && !trp_carrier_is_unserved(err))) {
        trp_carrier_hang_up(carrier);
        err = line_open(carrier, end, text);
        if (err == TROUPE_OK) {
            err = line_greet(carrier, end, &terms, text);
        }
    }
    if (err == TROUPE_OK) {
        line_publish(carrier, &terms);
    } else {
        err = err == TROUPE_ETIMEOUT ? TROUPE_EUNREACHABLE : err; /* Not the call's own deadline. */
        line_fail(carrier, err, text);
    }
    return err;
}

/* ---- waiting --------------------------------------------------------------------------------- */

void trp_carrier_step(trp_carrier_t *carrier, trp_latch_t *latch, uint64_t deadline_ns)
{
    uint64_t line = atomic_load(&carrier->line);
    if (line != 0) {
        trp_carrier_read(carrier, line, deadline_ns);
    } else if (trp_carrier_is_at_rest(carrier)) {
        uint64_t next = trp_clock_now() + LINE_LOOK_NS;
        (void)trp_latch_wait(latch, next < deadline_ns ? next : deadline_ns);
    } else if (!atomic_load(&carrier->is_closed)) {
        (void)!trp_carrier_connect(carrier, latch, deadline_ns);
    }
}

void trp_carrier_await(void *context, trp_latch_t *latch, uint64_t deadline_ns)
{
    trp_carrier_t *carrier = context;
    trp_carrier_hurry(carrier);
    if (!trp_lead_await(&carrier->lead, latch, false, deadline_ns)) {
        return;
    }
    do {
        trp_carrier_step(carrier, latch, deadline_ns);
    } while (!trp_latch_is_set(latch) && trp_clock_now() < deadline_ns);
    trp_lead_pass(&carrier->lead);
}
