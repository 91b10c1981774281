/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/server/drain.h"

#include "actor/api/send.h"
#include "base/attr.h"
#include "base/clock.h"
#include "base/cond.h"
#include "base/number.h"
#include "rpc/client/session_window.h"
#include "rpc/discovery/announce.h"
#include "rpc/frame.h"
#include "rpc/rpc.h"

#define DRAIN_GRACE_MS 1000u /* Time for peers to see the empty announcement. */
#define DRAIN_CANCEL_CHECK_NS (10 * TRP_NS_PER_MS)

/* ---- servants -------------------------------------------------------------------------------- */

/* Relaxed: no other data depends on `is_closed`. */
bool trp_drain_refuses(const trp_rpc_t *rpc, const troupe_actor_t *self,
                       const troupe_message_t *message)
{
    if (TRP_LIKELY(!atomic_load_explicit(&rpc->is_closed, memory_order_relaxed))) {
        return false;
    }
    trp_dispatcher_t *d = self->dispatcher;
    const uint8_t *frame = message->body;
    /* A forwarded call is for a key that this node still owns, so no other node could take it. */
    bool is_call =
        message->size >= TRP_REQUEST_SIZE && frame[0] == TRP_REQUEST_CALL &&
        (frame[TRP_REQUEST_FLAGS_OFFSET] & (TRP_REQUEST_ONEWAY | TRP_REQUEST_PASSED)) == 0;
    if (!is_call || message->sender.node == d->uid) {
        return false;
    }
    trp_ask_reply_fail(d, message->sender, TROUPE_ESTOPPED);
    return true;
}

/* ---- the node: the thread that stops it ------------------------------------------------------ */

/* Asks all peers to send QUIET once they have no calls in flight here. */
static void drain_ask(trp_rpc_t *rpc)
{
    trp_announce_t *announce = &rpc->announce;
    (void)pthread_mutex_lock(&announce->mutex);
    for (size_t i = 0; i < announce->peers_len; i++) {
        announce->peers[i].is_awaited = announce->peers[i].knows_quiet;
    }
    (void)pthread_mutex_unlock(&announce->mutex);
    (void)!trp_announce_everybody(rpc); /* On failure, the wait times out. */
}

/* Locked. */
static bool drain_awaits_peers(const trp_rpc_t *rpc)
{
    bool is_awaited = false;
    for (size_t i = 0; i < rpc->announce.peers_len; i++) {
        is_awaited = is_awaited || rpc->announce.peers[i].is_awaited;
    }
    return is_awaited;
}

/* Locked. */
static bool drain_awaits_dues(const trp_rpc_t *rpc)
{
    return atomic_load(&rpc->remote_dues) > 0;
}

/* Locked. False: the deadline has passed, or the wait was canceled. */
static bool drain_wait(trp_rpc_t *rpc, bool (*awaits)(const trp_rpc_t *rpc), uint64_t deadline_ns,
                       const _Atomic bool *is_canceled)
{
    while (awaits(rpc) && trp_clock_now() < deadline_ns && !atomic_load(is_canceled)) {
        (void)trp_cond_wait(&rpc->announce.changed, &rpc->announce.mutex,
                            trp_min(trp_clock_now() + DRAIN_CANCEL_CHECK_NS, deadline_ns));
    }
    return !awaits(rpc);
}

/* Whether all peers have sent QUIET and no remote call is deferred. A peer does not count a stream between two
 * pulls. So after such a stream ends, the peers must be asked again: its last answer may still be in flight. */
static bool drain_is_done(trp_rpc_t *rpc, uint64_t deadline_ns, const _Atomic bool *is_canceled)
{
    (void)pthread_mutex_lock(&rpc->announce.mutex);
    bool is_quiet =
        drain_wait(rpc, drain_awaits_peers, deadline_ns, is_canceled) && !drain_awaits_dues(rpc);
    if (!is_quiet) {
        (void)drain_wait(rpc, drain_awaits_dues, deadline_ns, is_canceled);
    }
    (void)pthread_mutex_unlock(&rpc->announce.mutex);
    return is_quiet;
}

bool trp_rpc_begin_drain(trp_rpc_t *rpc)
{
    for (uint32_t i = 0; i < rpc->runtime->len; i++) {
        (void)!trp_runtime_post(rpc->runtime, i, trp_session_windows_flush_orphans, NULL, 0);
    }
    (void)pthread_mutex_lock(&rpc->announce.mutex);
    bool is_needed = rpc->link != NULL && rpc->announce.own_len > 0;
    atomic_store(&rpc->announce.is_draining, is_needed);
    (void)pthread_mutex_unlock(&rpc->announce.mutex);
    if (is_needed) {
        drain_ask(rpc);
    }
    return is_needed;
}

troupe_err_t trp_rpc_drain(trp_rpc_t *rpc, uint64_t deadline_ns, const _Atomic bool *is_canceled)
{
    if (!atomic_load(&rpc->announce.is_draining)) {
        return TROUPE_OK;
    }
    uint64_t grace_end = trp_clock_add(trp_clock_now(), trp_clock_from_ms(DRAIN_GRACE_MS));
    bool is_done = drain_is_done(rpc, trp_min(grace_end, deadline_ns), is_canceled);
    if (atomic_load(is_canceled)) {
        return TROUPE_ECANCELED;
    }
    atomic_store(&rpc->is_closed, true);
    while (!is_done && trp_clock_now() < deadline_ns && !atomic_load(is_canceled)) {
        drain_ask(rpc);
        is_done = drain_is_done(rpc, deadline_ns, is_canceled);
    }
    return is_done ? TROUPE_OK : atomic_load(is_canceled) ? TROUPE_ECANCELED : TROUPE_ETIMEOUT;
}
