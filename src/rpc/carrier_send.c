/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sending by carriers. */

#include <poll.h>
#include <string.h>

#include "base/assert.h"
#include "base/clock.h"
#include "rpc/carrier_state.h"
#include "rpc/desk_marks.h"

#define CARRIER_QUIET_NS                                                                           \
    (100 * TRP_NS_PER_MS)    /* Then it is asked whether the server is still there. */
#define CARRIER_BURST_LEN 8u /* Calls within a tick that are a flood, */
#define CARRIER_TICK_MAX_NS                                                                        \
    (10 * TRP_NS_PER_MS) /* and ticks this far apart have nothing to do with each other. */
#define CARRIER_BATCH_SIZE ((size_t)32 * 1024) /* So much isn't left to the attendant. */
#define CARRIER_HEAR_MAX 100u /* Times that a connection is read that can't be written to, */
#define CARRIER_HEAR_NS (5 * TRP_NS_PER_MS) /* each for so long at most. */
#define CARRIER_ASK_NS (50 * TRP_NS_PER_MS) /* So often it is asked whether somebody serves now. */

/* ---- output: with the mutex held ------------------------------------------------------------- */

troupe_err_t trp_carrier_keep(trp_carrier_t *carrier, trp_view_t head, trp_view_t rest, size_t sent)
{
    trp_buf_t *out = &carrier->out;
    size_t size = head.size + rest.size;
    TRP_ASSERT(sent <= size);
    troupe_err_t err = trp_buf_reserve(out, size - sent);
    if (err != TROUPE_OK || sent == size) {
        return err;
    }
    size_t head_sent = sent < head.size ? sent : head.size;
    (void)!trp_buf_append(out, head.data + head_sent, head.size - head_sent);
    if (rest.size > 0) {
        size_t rest_sent = sent - head_sent;
        (void)!trp_buf_append(out, rest.data + rest_sent, rest.size - rest_sent);
    }
    return TROUPE_OK;
}

troupe_err_t trp_carrier_flush(trp_carrier_t *carrier)
{
    trp_buf_t *out = &carrier->out;
    const trp_view_t none = {NULL, 0};
    size_t sent = 1;
    while (out->size > 0 && sent > 0) {
        troupe_err_t err = trp_wire_write(&carrier->wire, trp_buf_view(out), none, &sent);
        if (err != TROUPE_OK) {
            return err;
        }
        trp_buf_consume(out, sent);
    }
    if (out->size == 0 && out->capacity > 2 * TRP_CARRIER_OUT_MAX) {
        trp_buf_fini(out); /* Grown for a large frame. */
    }
    return TROUPE_OK;
}

/* Whether calls come so fast, with nobody waiting for an answer meanwhile, that a system call for each is a waste. */
static bool carrier_is_flooded(trp_carrier_t *carrier)
{
    uint64_t tick = trp_clock_coarse();
    if (tick != carrier->burst_ns) {
        carrier->is_flood =
            carrier->burst > CARRIER_BURST_LEN && tick - carrier->burst_ns < CARRIER_TICK_MAX_NS;
        carrier->burst_ns = tick;
        carrier->burst = 0;
    }
    carrier->burst++;
    return (carrier->is_flood || carrier->burst > CARRIER_BURST_LEN) &&
           !atomic_load_explicit(&carrier->must_read, memory_order_relaxed);
}

/* Waits until the rest of what was sent before has left far enough. EAGAIN: the connection has ended meanwhile. */
static troupe_err_t carrier_make_room(trp_carrier_t *carrier, uint64_t line, size_t size,
                                      uint64_t deadline_ns)
{
    const trp_buf_t *out = &carrier->out;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && out->size > 0 && out->size + size > TRP_CARRIER_OUT_MAX) {
        err = trp_carrier_flush(carrier);
        if (err != TROUPE_OK || out->size == 0 || out->size + size <= TRP_CARRIER_OUT_MAX) {
            return err;
        }
        int fd = carrier->wire.fd;
        (void)pthread_mutex_unlock(&carrier->mutex);
        /* Should it be closed now, this waits for nothing or for somebody else's, and the look below finds out. */
        bool has_room = trp_wire_poll(fd, POLLOUT, deadline_ns);
        (void)pthread_mutex_lock(&carrier->mutex);
        err = atomic_load(&carrier->line) != line ? TROUPE_EAGAIN
              : has_room                          ? TROUPE_OK
                                                  : TROUPE_EFULL;
    }
    return err;
}

/* A frame for the kernel at once, if nothing is before it. */
static troupe_err_t carrier_write(trp_carrier_t *carrier, trp_view_t head, trp_view_t rest)
{
    size_t sent = 0;
    troupe_err_t err = trp_wire_write(&carrier->wire, head, rest, &sent);
    if (err == TROUPE_OK && sent < head.size + rest.size) {
        err = trp_carrier_keep(carrier, head, rest, sent);
        /* Half a frame can't be taken back. */
        err = err != TROUPE_OK && sent > 0 ? TROUPE_EUNREACHABLE : err;
    }
    return err;
}

/* The same behind what waits. */
static troupe_err_t carrier_join(trp_carrier_t *carrier, trp_view_t head, trp_view_t rest,
                                 bool may_wait)
{
    troupe_err_t err = trp_carrier_keep(carrier, head, rest, 0);
    if (err == TROUPE_OK && !(may_wait && carrier->out.size < CARRIER_BATCH_SIZE)) {
        err = trp_carrier_flush(carrier);
    }
    return err;
}

void trp_carrier_hurry(trp_carrier_t *carrier)
{
    (void)pthread_mutex_lock(&carrier->mutex);
    uint64_t line = atomic_load_explicit(&carrier->line, memory_order_relaxed);
    troupe_err_t err = line != 0 ? trp_carrier_flush(carrier) : TROUPE_OK;
    carrier->burst = 0;
    carrier->is_flood = false;
    (void)pthread_mutex_unlock(&carrier->mutex);
    if (TRP_UNLIKELY(err != TROUPE_OK)) {
        trp_carrier_lose(carrier, line, err);
    }
}

/* ---- sending --------------------------------------------------------------------------------- */

static troupe_err_t carrier_put_locked(trp_carrier_t *carrier, uint64_t line, trp_view_t frame,
                                       uint64_t deadline_ns)
{
    uint8_t bytes[TRP_FRAME_HEAD_SIZE + TRP_REQUEST_SIZE];
    if (atomic_load_explicit(&carrier->line, memory_order_relaxed) != line) {
        return TROUPE_EAGAIN;
    }
    trp_store_le32(bytes, (uint32_t)frame.size);
    memcpy(bytes + TRP_FRAME_HEAD_SIZE, frame.data, TRP_REQUEST_SIZE);
    if (frame.data[0] == TRP_REQUEST_CALL) {
        if (TRP_UNLIKELY(frame.size > carrier->terms.request_size)) {
            return TROUPE_ETOOBIG;
        }
        if (TRP_UNLIKELY(carrier->terms.contract == 0) &&
            (frame.data[1] & TRP_REQUEST_ONEWAY) != 0) {
            return TROUPE_ENOENT; /* Nobody would tell its caller later. */
        }
        /* The servant's version, which this connection has asked for. */
        trp_store_le64(bytes + TRP_FRAME_HEAD_SIZE + TRP_REQUEST_CONTRACT_OFFSET,
                       carrier->terms.contract);
        bytes[TRP_FRAME_HEAD_SIZE + 1] &=
            (uint8_t) ~(carrier->terms.is_once ? TRP_REQUEST_IDEMPOTENT : 0);
    }
    trp_view_t head = trp_view_make(bytes, sizeof(bytes));
    trp_view_t rest = trp_view_make(frame.data + TRP_REQUEST_SIZE, frame.size - TRP_REQUEST_SIZE);
    bool may_wait = carrier_is_flooded(carrier);
    if (!may_wait && carrier->out.size == 0 && carrier->wire.ssl == NULL) {
        return carrier_write(carrier, head, rest);
    }
    troupe_err_t err = carrier_make_room(carrier, line, sizeof(bytes) + rest.size, deadline_ns);
    return err == TROUPE_OK ? carrier_join(carrier, head, rest, may_wait) : err;
}

/* EAGAIN: that connection has ended, and nothing of the frame was understood there. */
static troupe_err_t carrier_put(trp_carrier_t *carrier, uint64_t line, trp_view_t frame,
                                uint64_t deadline_ns)
{
    (void)pthread_mutex_lock(&carrier->mutex);
    troupe_err_t err = carrier_put_locked(carrier, line, frame, deadline_ns);
    bool is_left = carrier->out.size > 0;
    (void)pthread_mutex_unlock(&carrier->mutex);
    if (TRP_UNLIKELY(is_left)) {
        (void)!trp_attendant_rouse(&carrier->attendant); /* Else the next call sends it. */
    }
    return err;
}

/* Who was silent for a while may have gone; to find that out before a call is lost costs one look. */
static void carrier_look(trp_carrier_t *carrier)
{
    uint64_t now = trp_clock_coarse();
    uint64_t heard = atomic_load_explicit(&carrier->heard_ns, memory_order_relaxed);
    if (now - heard < CARRIER_QUIET_NS || !trp_lead_try(&carrier->lead)) {
        return;
    }
    uint64_t line = atomic_load(&carrier->line);
    atomic_store_explicit(&carrier->heard_ns, now, memory_order_relaxed);
    if (line != 0) {
        trp_carrier_read(carrier, line, 0);
    }
    trp_lead_pass(&carrier->lead);
}

/* The present connection's number; if need be one is made. */
static troupe_err_t carrier_line(trp_carrier_t *carrier, uint64_t deadline_ns, uint64_t *ret_line)
{
    trp_latch_t latch;
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && (*ret_line = atomic_load(&carrier->line)) == 0) {
        trp_latch_init(&latch);
        atomic_store(&carrier->must_connect, true);
        if (deadline_ns == 0) { /* On a dispatcher, which must not wait. */
            err = trp_attendant_rouse(&carrier->attendant);
            return err == TROUPE_OK ? TROUPE_EUNREACHABLE : err;
        }
        if (atomic_load(&carrier->is_closed)) {
            err = TROUPE_ESTOPPED;
        } else if (trp_lead_await(&carrier->lead, &latch, true, deadline_ns)) {
            if (atomic_load(&carrier->line) == 0) {
                err = trp_carrier_connect(carrier, &latch, deadline_ns);
            }
            trp_lead_pass(&carrier->lead);
        } else if (!trp_latch_is_set(&latch)) {
            err = TROUPE_EUNREACHABLE;
        }
        /* What may be better soon is tried again as long as there is time. */
        if (err != TROUPE_OK && !trp_carrier_is_refusal(err) && err != TROUPE_ESTOPPED) {
            err = trp_clock_now() < deadline_ns ? TROUPE_OK : err;
        }
    }
    return err;
}

/* What can't be written to has ended. What it has said before is heard first: maybe a good-bye, and which calls it has never
 * seen. */
static void carrier_hear_out(trp_carrier_t *carrier, uint64_t line, bool may_wait)
{
    for (uint32_t i = 0; i < CARRIER_HEAR_MAX && atomic_load(&carrier->line) == line; i++) {
        trp_latch_t latch;
        uint64_t until = may_wait ? trp_clock_now() + CARRIER_HEAR_NS : 0;
        trp_latch_init(&latch);
        bool leads = may_wait ? trp_lead_await(&carrier->lead, &latch, false, until)
                              : trp_lead_try(&carrier->lead);
        if (leads && atomic_load(&carrier->line) == line) {
            trp_carrier_read(carrier, line, until);
        }
        if (leads) {
            trp_lead_pass(&carrier->lead);
        }
    }
    trp_carrier_lose(carrier, line, TROUPE_EUNREACHABLE);
}

/* By the connection that there is now. EAGAIN: it has ended; the call can go by another one. */
static troupe_err_t carrier_try(trp_carrier_t *carrier, trp_view_t frame, uint64_t id,
                                uint64_t deadline_ns)
{
    uint64_t line = 0;
    troupe_err_t err = carrier_line(carrier, deadline_ns, &line);
    bool may_park = deadline_ns == 0 && id != 0 && frame.data[0] == TRP_REQUEST_CALL;
    if (err == TROUPE_EUNREACHABLE && may_park) {
        if (trp_desk_park(carrier->desk, id) && atomic_load(&carrier->line) != 0) {
            trp_carrier_resume(carrier); /* Who connected has not seen it. */
        }
        return TROUPE_OK;
    }
    if (err != TROUPE_OK) {
        return err;
    }
    if (id != 0 && !trp_desk_mark(carrier->desk, id, line)) {
        return TROUPE_OK; /* It has ended meanwhile, and has its result. */
    }
    err = carrier_put(carrier, line, frame, deadline_ns);
    if (err == TROUPE_ENOENT && trp_carrier_rest(carrier, line)) {
        return TROUPE_EAGAIN; /* And asks first. */
    }
    if (err != TROUPE_EUNREACHABLE) {
        return err;
    }
    if (id != 0) { /* Not one of those that end with this connection. */
        (void)trp_desk_mark(carrier->desk, id, 0);
    }
    carrier_hear_out(carrier, line, deadline_ns != 0);
    return TROUPE_EAGAIN;
}

TRP_NOINLINE troupe_err_t trp_carrier_send(trp_carrier_t *carrier, trp_view_t frame,
                                           uint64_t deadline_ns)
{
    TRP_ASSERT(frame.size >= TRP_REQUEST_SIZE);
    bool is_cancel = frame.data[0] == TRP_REQUEST_CANCEL;
    uint64_t id = is_cancel ? 0 : trp_load_le64(frame.data + TRP_REQUEST_ID_OFFSET);
    if (atomic_load(&carrier->line) != 0) {
        carrier_look(carrier);
    } else if (is_cancel) {
        return TROUPE_EUNREACHABLE; /* Who has gone need not be told. */
    }
    troupe_err_t err = TROUPE_EAGAIN;
    while (err == TROUPE_EAGAIN) {
        err = carrier_try(carrier, frame, id, deadline_ns);
    }
    return err;
}

troupe_err_t trp_carrier_reach(trp_carrier_t *carrier, uint64_t deadline_ns)
{
    uint64_t line = 0;
    return carrier_line(carrier, deadline_ns, &line);
}

troupe_err_t trp_carrier_wait(trp_carrier_t *carrier, uint64_t deadline_ns)
{
    troupe_err_t err = trp_carrier_reach(carrier, deadline_ns);
    uint64_t next = trp_clock_now() + CARRIER_ASK_NS;
    while (trp_carrier_is_unserved(err) && next < deadline_ns) {
        trp_latch_t pause;
        trp_latch_init(&pause);
        (void)trp_latch_wait(&pause, next);
        troupe_err_t last = trp_carrier_reach(carrier, deadline_ns);
        uint64_t now = trp_clock_now();
        /* A question that the deadline has cut off says nothing: the answer before it holds. */
        err = last == TROUPE_EUNREACHABLE && now >= deadline_ns ? err : last;
        next = now + CARRIER_ASK_NS;
    }
    if (trp_carrier_is_unserved(err)) { /* There is no time to ask once more. */
        trp_latch_t pause;
        trp_latch_init(&pause);
        (void)trp_latch_wait(&pause, deadline_ns);
    }
    return err == TROUPE_ENOENT ? TROUPE_ETIMEOUT : err;
}
