/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connections that this node makes, and dialling them. */

#include "net/link/socket/outbound.h"

#include <string.h>

#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "net/link/events.h"
#include "net/link/peer/handshake.h"
#include "net/link/peer/session.h"
#include "net/link/socket/curve.h"
#include "net/link/socket/names.h"
#include "net/link/socket/socket.h"
#include "net/link/socket/system.h"

#define OUTBOUND_COLLECT_MS 100u    /* Between checks of lookups for which no attempt waits. */
#define OUTBOUND_LOOKUP_POLL_MS 50u /* The longest time between two checks of a lookup. */
/* A handshake step gets this multiple of the elapsed time as extra timeout, since it needs more round trips than the
 * earlier steps. */
#define OUTBOUND_STEP_FACTOR 3u
#define OUTBOUND_RENEW_MS 1000u /* A redial ends a TCP connect at this age. */
/* An attempt gives up its slot in `attempts` after this long, so that a silent name server or address, or a distant
 * peer, does not block others. */
#define OUTBOUND_PACE_LOOKUP_MS 20u
#define OUTBOUND_PACE_CONNECT_MS 250u
#define OUTBOUND_PACE_HANDSHAKE_MS 1000u
#define OUTBOUND_PACE_POLL_MS 20u
/* CURVE handshakes are costly. If the link thread wakes this late, more concurrent handshakes would all time out.
 * For a while there are then fewer slots, and attempts keep them longer. */
#define OUTBOUND_LATE_MS 10u
#define OUTBOUND_BUSY_MS 2000u
#define OUTBOUND_BUSY_ATTEMPTS 2u
#define OUTBOUND_BUSY_HOLD_FACTOR 8u

static void dial_failed(trp_link_t *link, trp_dial_t *dial, troupe_err_t reason, const char *text);
static void dial_start_with(trp_link_t *link, trp_dial_t *dial, const char *key);
static void dial_on_pace(trp_link_t *link, void *owner);

/* ---- names ----------------------------------------------------------------------------------- */

static bool outbound_warn_of_name(void *context, const char *address, const char *problem)
{
    trp_link_t *link = context;
    uint64_t suppressed = 0;
    bool may_log = trp_events_may_log(link, "node.name_unknown", address, &suppressed);
    TRP_LOG(may_log ? link->log : NULL, TROUPE_LOG_NODE, TROUPE_LOG_WARN, "node.name_unknown",
            "address=%s reason=%s", address, problem);
    return may_log;
}

static void outbound_watch_lookups(trp_link_t *link)
{
    if (link->names.busy_len > 0 && !trp_timer_is_set(&link->names_timer)) {
        trp_timer_set(link, &link->names_timer, trp_clock_from_ms(OUTBOUND_COLLECT_MS));
    }
}

static void outbound_on_names_timer(trp_link_t *link, void *owner)
{
    (void)owner;
    trp_link_names_collect(&link->names, link->now);
    outbound_watch_lookups(link);
}

void trp_outbound_init(trp_link_t *link, uint64_t seed)
{
    trp_link_names_init(&link->names, seed, outbound_warn_of_name, link);
    trp_timer_init(&link->names_timer, outbound_on_names_timer, NULL);
    trp_timer_init(&link->pace_timer, dial_on_pace, NULL);
    trp_dial_queue_init(&link->dial_queue);
}

/* ---- life ------------------------------------------------------------------------------------ */

/* Closes a redundant attempt without counting a failure. */
static void outbound_give_up(trp_link_t *link, trp_outbound_t *conn)
{
    if (conn->dial != NULL) {
        trp_dial_settle(link, conn->dial, conn->peer);
    }
    trp_outbound_close(link, conn);
}

/* Connects to the target and sends HELLO. */
static troupe_err_t outbound_connect(trp_link_t *link, trp_outbound_t *conn)
{
    troupe_err_t err = trp_socket_open(link, &conn->lanes[TRP_LANE_CONTROL]);
    if (err == TROUPE_OK) {
        err = trp_handshake_send_hello(link, conn);
    }
    /* The connection may have failed before the HELLO was queued. The monitor reports the reason. */
    if (err != TROUPE_OK && err != TROUPE_EUNREACHABLE) {
        return err;
    }
    conn->step = TRP_OUTBOUND_CONNECT;
    conn->begun_ns = link->now;
    conn->due_ns = link->now + trp_clock_from_ms(TRP_LINK_HANDSHAKE_MS);
    trp_timer_set(link, &conn->deadline, conn->due_ns - link->now);
    return TROUPE_OK;
}

static void outbound_begin_lookup(trp_link_t *link, trp_outbound_t *conn)
{
    conn->step = TRP_OUTBOUND_LOOKUP;
    conn->begun_ns = link->now;
    conn->due_ns = link->now + trp_clock_from_ms(TRP_LINK_HANDSHAKE_MS);
    trp_timer_set(link, &conn->deadline, 0);
}

/* Whether the node is dialling itself. A handshake cannot reveal that unless the node allows its own key. */
static bool outbound_leads_here(const trp_link_t *link, const trp_outbound_t *conn)
{
    return conn->dial != NULL && conn->expect == 0 &&
           (strcmp(conn->target, link->advertise) == 0 || strcmp(conn->target, link->bound) == 0);
}

static void outbound_resolve(trp_link_t *link, trp_outbound_t *conn)
{
    trp_names_answer_t answer;
    troupe_err_t err =
        trp_link_names_resolve(&link->names, link->now, conn->address, conn->dial != NULL, &answer);
    outbound_watch_lookups(link);
    if (err == TROUPE_EAGAIN && link->now < conn->due_ns) {
        uint64_t delay = (link->now - conn->begun_ns) / 2;
        uint64_t max = trp_clock_from_ms(OUTBOUND_LOOKUP_POLL_MS);
        trp_timer_set(link, &conn->deadline, delay < max ? delay + TRP_NS_PER_MS : max);
        return;
    }
    if (err != TROUPE_OK) {
        bool is_silent = err == TROUPE_EAGAIN;
        trp_outbound_fail(link, conn, is_silent ? TROUPE_ENOENT : err,
                          is_silent ? TRP_LINK_NAMES_SILENT : answer.problem);
        return;
    }
    memcpy(conn->target, answer.target, sizeof(conn->target));
    conn->targets_len = answer.len;
    if (outbound_leads_here(link, conn)) {
        trp_events_dialled(link, conn->address, link->options.uid);
        trp_dial_hang_up(link, conn->dial);
        trp_outbound_close(link, conn); /* Even if a peer that claims this address waits for it. */
        return;
    }
    err = outbound_connect(link, conn);
    if (err != TROUPE_OK) {
        trp_outbound_fail(link, conn, err, trp_socket_problem(err));
    }
}

/* Limits how much an unverified peer can make ZeroMQ buffer. */
static void outbound_check_intake(trp_link_t *link, trp_outbound_t *conn)
{
    if (trp_system_has_read(conn->lanes[TRP_LANE_CONTROL].fd, TRP_LINK_UNVERIFIED_SIZE_MAX)) {
        trp_outbound_fail(link, conn, TROUPE_EPROTOCOL, "the peer sends too much in its handshake");
        return;
    }
    trp_timer_set_aligned(link, &conn->deadline,
                          2 * trp_clock_from_ms(TRP_LINK_UNVERIFIED_CHECK_MS));
}

static void outbound_time_out(trp_link_t *link, trp_outbound_t *conn)
{
    trp_outbound_fail(link, conn, TROUPE_ETIMEOUT,
                      conn->step == TRP_OUTBOUND_CONNECT ? "the address does not answer"
                                                         : "no answer to the handshake");
}

static void outbound_on_deadline(trp_link_t *link, void *owner)
{
    trp_outbound_t *conn = owner;
    if (conn->step == TRP_OUTBOUND_LOOKUP) {
        outbound_resolve(link, conn);
    } else if (conn->step == TRP_OUTBOUND_HANDSHAKE && link->now < conn->due_ns) {
        outbound_check_intake(link, conn);
    } else if (conn->peer != NULL && conn->peer->session.is_up) {
        outbound_give_up(link, conn);
    } else {
        outbound_time_out(link, conn);
    }
}

void trp_outbound_advance(trp_link_t *link, trp_outbound_t *conn)
{
    if (conn->is_session) {
        return;
    }
    uint64_t more = OUTBOUND_STEP_FACTOR * (link->now - conn->begun_ns);
    uint64_t max = link->unverified_peer_ns;
    conn->step = TRP_OUTBOUND_HANDSHAKE;
    conn->due_ns = link->now + trp_clock_from_ms(TRP_LINK_HANDSHAKE_MS) + (more < max ? more : max);
    trp_timer_set_aligned(link, &conn->deadline, trp_clock_from_ms(TRP_LINK_UNVERIFIED_CHECK_MS));
}

static trp_outbound_t *outbound_new(trp_link_t *link, const trp_outbound_plan_t *plan)
{
    trp_outbound_t *conn = trp_calloc(1, sizeof(*conn));
    if (conn == NULL) {
        return NULL;
    }
    for (uint8_t lane = 0; lane < TRP_LANE_LEN; lane++) {
        conn->lanes[lane].conn = conn;
        conn->lanes[lane].lane = lane;
        conn->lanes[lane].fd = -1;
    }
    conn->owner = link;
    (void)trp_text_copy(conn->address, sizeof(conn->address), plan->address);
    do {
        conn->nonce = trp_random_next(&link->random);
    } while (conn->nonce == 0);
    conn->expect = plan->expect;
    conn->dial = plan->dial;
    conn->peer = plan->peer != NULL ? trp_peer_ref(plan->peer) : NULL;
    conn->partner = plan->echo;
    conn->answered = plan->echo;
    if (plan->server_key != NULL) {
        (void)trp_text_copy(conn->server_key.text, sizeof(conn->server_key.text), plan->server_key);
    }
    trp_timer_init(&conn->deadline, outbound_on_deadline, conn);
    trp_list_push_back(&link->conns, &conn->link);
    return conn;
}

troupe_err_t trp_outbound_open(trp_link_t *link, const trp_outbound_plan_t *plan,
                               trp_outbound_t **ret_conn)
{
    trp_outbound_t *conn = outbound_new(link, plan);
    if (conn == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_err_t err = trp_link_names_numeric(conn->address, conn->target);
    if (err == TROUPE_ENOENT) {
        outbound_begin_lookup(link, conn);
        err = TROUPE_OK;
    } else if (err == TROUPE_OK) {
        err = outbound_connect(link, conn);
    }
    if (err != TROUPE_OK) {
        trp_outbound_close(link, conn);
        return err;
    }
    *ret_conn = conn;
    return TROUPE_OK;
}

void trp_outbound_close(trp_link_t *link, trp_outbound_t *conn)
{
    if (conn->is_closed) {
        return;
    }
    conn->is_closed = true;
    for (uint32_t i = 0; i < TRP_LINK_ATTEMPTS_MAX; i++) {
        link->attempts[i] = link->attempts[i] == conn ? NULL : link->attempts[i];
    }
    trp_timer_cancel(link, &conn->deadline);
    for (uint32_t lane = 0; lane < TRP_LANE_LEN; lane++) {
        trp_socket_close(link, &conn->lanes[lane]);
    }
    if (conn->dial != NULL && conn->dial->conn == conn) {
        conn->dial->conn = NULL;
    }
    conn->dial = NULL;
    trp_peer_unref(&conn->peer);
    trp_list_remove(&conn->link);
    trp_list_push_back(&link->closed_conns, &conn->link);
}

void trp_outbound_abandon(trp_link_t *link, trp_outbound_t *conn)
{
    /* A dial-back is not repeated: the peer would keep this node dialling an address that fails. */
    uint64_t partner = conn->dial != NULL ? conn->partner : 0;
    trp_outbound_close(link, conn);
    if (partner != 0) {
        trp_handshake_match_again(link, partner);
    }
}

void trp_outbound_close_peer(trp_link_t *link, const trp_peer_t *peer)
{
    TRP_LIST_FOREACH_SAFE (at, &link->conns) {
        trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, link);
        trp_dial_t *dial = conn->dial;
        if (peer != NULL && conn->peer != peer) {
            continue;
        }
        trp_outbound_close(link, conn);
        if (dial != NULL) {
            trp_dial_later(link, dial);
        }
    }
}

void trp_outbound_free_closed(trp_link_t *link)
{
    trp_node_link_t *at = NULL;
    while ((at = trp_list_pop_front(&link->closed_conns)) != NULL) {
        trp_free(TRP_CONTAINER_OF(at, trp_outbound_t, link));
    }
}

/* ---- failing --------------------------------------------------------------------------------- */

/* If the TCP connect failed, continues the attempt with the name's next address. */
static bool outbound_try_next_target(trp_link_t *link, trp_outbound_t *conn)
{
    if (conn->step == TRP_OUTBOUND_LOOKUP) {
        return false;
    }
    trp_link_names_skip(&link->names, conn->address, conn->target);
    if (conn->step != TRP_OUTBOUND_CONNECT || ++conn->targets_failed >= conn->targets_len) {
        return false;
    }
    trp_socket_close(link, &conn->lanes[TRP_LANE_CONTROL]);
    outbound_begin_lookup(link, conn);
    return true;
}

void trp_outbound_fail(trp_link_t *link, trp_outbound_t *conn, troupe_err_t reason,
                       const char *text)
{
    if (conn->is_closed) {
        return;
    }
    if (conn->is_session) {
        trp_session_end(link, conn->peer, reason, text);
        return;
    }
    if (outbound_try_next_target(link, conn)) {
        return;
    }
    trp_dial_t *dial = conn->dial;
    if (dial != NULL) {
        dial->keys_failed = 0;
        dial_failed(link, dial, reason, text);
    }
    if (dial == NULL && conn->peer != NULL) {
        trp_handshake_unreachable(link, conn, text);
    }
    trp_outbound_abandon(link, conn);
    if (dial != NULL) {
        trp_dial_later(link, dial);
    }
}

/* ---- finding --------------------------------------------------------------------------------- */

trp_outbound_t *trp_outbound_find(trp_link_t *link, uint64_t nonce)
{
    TRP_LIST_FOREACH (at, &link->conns) {
        trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, link);
        if (conn->nonce == nonce) {
            return conn;
        }
    }
    return NULL;
}

bool trp_outbound_leads_to(const trp_outbound_t *conn, const char *address)
{
    return strcmp(conn->address, address) == 0 ||
           (conn->target[0] != '\0' && strcmp(conn->target, address) == 0);
}

trp_outbound_t *trp_outbound_find_free(trp_link_t *link, const char *address,
                                       const trp_peer_t *peer)
{
    TRP_LIST_FOREACH (at, &link->conns) {
        trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, link);
        if (conn->partner == 0 && trp_outbound_leads_to(conn, address) &&
            (conn->peer == NULL || conn->peer == peer) &&
            (conn->expect == 0 || conn->expect == peer->uid)) {
            return conn;
        }
    }
    return NULL;
}

uint32_t trp_outbound_count_dial_backs(trp_link_t *link, const trp_peer_t *peer)
{
    uint32_t count = 0;
    TRP_LIST_FOREACH (at, &link->conns) {
        const trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, link);
        count += conn->peer == peer && conn->dial == NULL && !conn->is_session ? 1 : 0;
    }
    return count;
}

void trp_outbound_close_duplicates(trp_link_t *link, const trp_outbound_t *except, trp_peer_t *peer)
{
    TRP_LIST_FOREACH_SAFE (at, &link->conns) {
        trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, link);
        if (conn != except && conn->peer == peer && conn->partner == except->partner) {
            outbound_give_up(link, conn);
        }
    }
}

void trp_outbound_change_key(trp_link_t *link, const char *address, const char *key)
{
    TRP_LIST_FOREACH_SAFE (at, &link->conns) {
        trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, link);
        trp_dial_t *dial = conn->dial;
        if (dial == NULL || conn->is_session || !trp_outbound_leads_to(conn, address) ||
            strcmp(conn->server_key.text, key) == 0) {
            continue;
        }
        if (conn->step == TRP_OUTBOUND_LOOKUP) {
            (void)trp_text_copy(conn->server_key.text, sizeof(conn->server_key.text), key);
            continue;
        }
        trp_outbound_close(link, conn);
        dial->keys_failed = 0;
        dial_start_with(link, dial, key);
    }
}

/* ---- replies ----------------------------------------------------------------------- */

bool trp_outbound_on_reply(trp_link_t *link, trp_socket_t *socket)
{
    trp_outbound_t *conn = socket->conn;
    const uint32_t before = socket->replies;
    zmq_msg_t message;
    (void)zmq_msg_init(&message);
    while (socket->dealer != NULL && trp_zmq_receive(&message, socket->dealer)) {
        if (++socket->replies > TRP_LINK_REPLIES_MAX) {
            trp_outbound_fail(link, conn, TROUPE_EPROTOCOL, "the peer sends on this node's lane");
        } else {
            trp_handshake_refused(link, conn,
                                  trp_view_make(zmq_msg_data(&message), zmq_msg_size(&message)));
        }
    }
    (void)zmq_msg_close(&message);
    return socket->replies != before;
}

bool trp_outbound_read_sent(trp_link_t *link)
{
    bool has_done = false;
    trp_node_link_t *at = NULL;
    while ((at = trp_list_pop_front(&link->unread)) != NULL) {
        trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, unread);
        has_done = trp_outbound_on_reply(link, &conn->lanes[TRP_LANE_CONTROL]) || has_done;
    }
    return has_done;
}

/* ---- dialling -------------------------------------------------------------------------------- */

#define DIAL_JITTER 0.5 /* The random share of a delay, so that nodes don't dial in step. */

/* The peer that embeds the dial, or NULL for an entry of the link's `dials`. */
static trp_peer_t *dial_owner(trp_dial_t *dial)
{
    return dial->expect != 0 ? TRP_CONTAINER_OF(dial, trp_peer_t, dial) : NULL;
}

/* Drops a peer after `tries_max` retry periods, unless a higher module wants it. */
static void dial_on_retry(trp_link_t *link, void *owner)
{
    trp_dial_t *dial = owner;
    trp_peer_t *peer = dial_owner(dial);
    bool is_exhausted = peer != NULL && dial->backoff.attempts > link->options.tries_max;
    if (is_exhausted && (trp_session_drop_peer(link, peer) || dial->is_hung_up)) {
        return;
    }
    trp_dial_start(link, dial);
}

void trp_dial_init(trp_link_t *link, trp_dial_t *dial, const char *address, uint64_t expect)
{
    (void)link;
    memset(dial, 0, sizeof(*dial));
    trp_list_link_init(&dial->link);
    (void)trp_text_copy(dial->address, sizeof(dial->address), address);
    dial->expect = expect;
    dial->is_wanted = true;
    trp_backoff_init(&dial->backoff, trp_clock_from_ms(TRP_LINK_BACKOFF_MIN_MS),
                     trp_clock_from_ms(TRP_LINK_BACKOFF_MAX_MS), DIAL_JITTER);
    trp_timer_init(&dial->retry, dial_on_retry, dial);
}

void trp_dial_note_failure(trp_link_t *link, trp_dial_t *dial, troupe_err_t reason, trp_view_t text)
{
    dial->failing_ns = dial->failing_ns != 0 ? dial->failing_ns : link->now;
    /* An unknown name is logged where it is looked up. */
    if (!dial->is_logged && reason != TROUPE_ENOENT &&
        link->now - dial->failing_ns >= trp_clock_from_ms(TRP_LINK_UNREACHABLE_LOG_MS)) {
        /* A node that has found its cluster also dials seeds that have left permanently. */
        bool is_needed = dial->expect != 0 || !link->had_session;
        dial->is_logged = trp_events_log_unreachable(link, dial->address, reason, text, is_needed);
    }
}

/* Raises an event only if the failure differs from the previous one. */
static void dial_failed(trp_link_t *link, trp_dial_t *dial, troupe_err_t reason, const char *text)
{
    if (dial->last_failure != text) {
        dial->last_failure = text;
        trp_events_failed(link, dial->address, reason, trp_view_from_string(text));
    }
    trp_dial_note_failure(link, dial, reason, trp_view_from_string(text));
}

/* Returns an available slot in `attempts`, or NULL. */
static trp_outbound_t **dial_find_slot(trp_link_t *link)
{
    static const uint32_t hold_ms[] = {[TRP_OUTBOUND_LOOKUP] = OUTBOUND_PACE_LOOKUP_MS,
                                       [TRP_OUTBOUND_CONNECT] = OUTBOUND_PACE_CONNECT_MS,
                                       [TRP_OUTBOUND_HANDSHAKE] = OUTBOUND_PACE_HANDSHAKE_MS};
    const bool is_busy = link->now < link->busy_until_ns;
    const uint64_t factor = is_busy ? OUTBOUND_BUSY_HOLD_FACTOR : 1;
    const uint32_t len = is_busy ? OUTBOUND_BUSY_ATTEMPTS : TRP_LINK_ATTEMPTS_MAX;
    for (uint32_t i = 0; i < len; i++) {
        const trp_outbound_t *conn = link->attempts[i];
        if (conn == NULL || conn->is_session ||
            link->now - conn->begun_ns >= factor * trp_clock_from_ms(hold_ms[conn->step])) {
            return &link->attempts[i];
        }
    }
    return NULL;
}

static void dial_on_pace(trp_link_t *link, void *owner)
{
    (void)owner;
    if (link->has_curve &&
        link->now > link->pace_timer.timer.deadline_ns + trp_clock_from_ms(OUTBOUND_LATE_MS)) {
        link->busy_until_ns = link->now + trp_clock_from_ms(OUTBOUND_BUSY_MS);
    }
    while (trp_dial_queue_has_any(&link->dial_queue) && dial_find_slot(link) != NULL) {
        trp_dial_t *next = trp_dial_queue_next(&link->dial_queue, &link->random);
        trp_list_unlink(&next->link);
        next->is_urgent = false;
        if (trp_outbound_count_dial_backs(link, dial_owner(next)) > 0) {
            trp_dial_later(link, next); /* A dial-back is already in progress. */
        } else {
            trp_dial_start(link, next);
        }
    }
    if (trp_dial_queue_has_any(&link->dial_queue)) {
        trp_timer_set_aligned(link, &link->pace_timer, trp_clock_from_ms(OUTBOUND_PACE_POLL_MS));
    }
}

static void dial_wait(trp_link_t *link, trp_dial_t *dial)
{
    trp_dial_queue_add(&link->dial_queue, dial);
    if (!trp_timer_is_set(&link->pace_timer)) {
        trp_timer_set(link, &link->pace_timer, trp_clock_from_ms(OUTBOUND_PACE_POLL_MS));
    }
}

/* `key` is the one that the peer is known to have, or NULL. */
static void dial_start_with(trp_link_t *link, trp_dial_t *dial, const char *key)
{
    if (!dial->is_wanted || dial->conn != NULL || dial->address[0] == '\0' || link->is_ending) {
        return;
    }
    if (dial->is_hung_up) {
        trp_dial_later(link, dial);
        return;
    }
    trp_timer_cancel(link, &dial->retry);
    trp_outbound_t **place = dial->expect != 0 ? dial_find_slot(link) : NULL;
    if (dial->expect != 0 && key == NULL && (place == NULL || trp_list_is_linked(&dial->link))) {
        dial_wait(link, dial);
        return;
    }
    trp_outbound_plan_t plan = {
        .address = dial->address, .dial = dial, .expect = dial->expect, .server_key = key};
    troupe_err_t err = trp_outbound_open(link, &plan, &dial->conn);
    if (err == TROUPE_OK) {
        if (place != NULL) {
            *place = dial->conn;
        }
        return;
    }
    dial_failed(link, dial, err, trp_socket_problem(err));
    trp_dial_later(link, dial);
}

void trp_dial_start(trp_link_t *link, trp_dial_t *dial)
{
    dial_start_with(link, dial, NULL);
}

void trp_dial_later(trp_link_t *link, trp_dial_t *dial)
{
    if (dial->is_wanted && dial->conn == NULL && !trp_timer_is_set(&dial->retry) &&
        !link->is_ending) {
        trp_timer_set(link, &dial->retry, trp_backoff_next(&dial->backoff, &link->random));
    }
}

/* Gives up the current attempt. If the peer waits for it as a partner, it goes on as a dial-back. */
static void dial_drop(trp_link_t *link, trp_dial_t *dial)
{
    trp_outbound_t *conn = dial->conn;
    if (conn == NULL) {
        return;
    }
    dial->conn = NULL;
    conn->dial = NULL;
    if (conn->partner == 0) {
        trp_outbound_close(link, conn);
    }
}

void trp_dial_stop(trp_link_t *link, trp_dial_t *dial)
{
    dial->is_wanted = false;
    if (dial->expect != 0) {
        trp_list_unlink(&dial->link);
    }
    trp_timer_cancel(link, &dial->retry);
    dial_drop(link, dial);
}

void trp_dial_hang_up(trp_link_t *link, trp_dial_t *dial)
{
    const trp_peer_t *peer = dial_owner(dial);
    if (peer == NULL) {
        trp_dial_stop(link, dial);
        return;
    }
    dial->is_hung_up = true;
    dial_drop(link, dial);
    if (!peer->session.is_up) {
        trp_dial_later(link, dial);
    }
}

void trp_dial_settle(trp_link_t *link, trp_dial_t *dial, trp_peer_t *peer)
{
    trp_timer_cancel(link, &dial->retry);
    trp_backoff_reset(&dial->backoff);
    dial->last_failure = NULL;
    dial->failing_ns = 0;
    dial->is_logged = false;
    (void)trp_text_copy(dial->key.text, sizeof(dial->key.text), peer->user_id);
    if (dial == &peer->dial) {
        trp_list_unlink(&dial->link);
        return;
    }
    peer->dial.is_hung_up = false;
    if (dial->peer != peer) {
        trp_peer_unref(&dial->peer);
        dial->peer = trp_peer_ref(peer);
        trp_events_dialled(link, dial->address, peer->uid);
    }
}

void trp_dials_release(trp_link_t *link, trp_peer_t *peer)
{
    TRP_LIST_FOREACH (at, &link->dials) {
        trp_dial_t *dial = TRP_CONTAINER_OF(at, trp_dial_t, link);
        if (dial->peer == peer) {
            trp_peer_unref(&dial->peer);
            dial->expect = 0;
            trp_dial_later(link, dial);
        }
    }
}

/* ---- commands -------------------------------------------------------------------------------- */

static trp_dial_t *dials_find(trp_link_t *link, const char *address)
{
    TRP_LIST_FOREACH (at, &link->dials) {
        trp_dial_t *dial = TRP_CONTAINER_OF(at, trp_dial_t, link);
        if (strcmp(dial->address, address) == 0) {
            return dial;
        }
    }
    return NULL;
}

/* A peer with a known uid uses its embedded dial. */
static void dials_add_peer(trp_link_t *link, const char *address, uint64_t uid,
                           const trp_link_key_t *key)
{
    trp_peer_t *peer = NULL;
    if (trp_link_peer_table_want(&link->registry, link, uid, &peer) != TROUPE_OK) {
        return;
    }
    trp_session_prepare(link, peer);
    if (!peer->session.is_up) {
        trp_session_set_address(link, peer, trp_view_from_string(address));
        if (link->has_curve && peer->dial.key.text[0] == '\0' &&
            trp_curve_is_allowed(link, key->text)) {
            peer->dial.key = *key;
            trp_curve_learn(link, key->text, address);
        }
        peer->dial.is_hung_up = false;
        peer->dial.is_urgent = trp_list_is_linked(&peer->dial.link);
        trp_dial_start(link, &peer->dial);
    }
    trp_peer_unref(&peer);
}

void trp_dials_add(trp_link_t *link, const char *address, uint64_t uid, const trp_link_key_t *key)
{
    if (uid != 0) {
        dials_add_peer(link, address, uid, key);
        return;
    }
    if (dials_find(link, address) != NULL || strcmp(address, link->advertise) == 0) {
        return;
    }
    trp_dial_t *dial = link->dials_len < TRP_LINK_DIALS_MAX ? trp_alloc(sizeof(*dial)) : NULL;
    if (dial == NULL) {
        bool is_full = link->dials_len >= TRP_LINK_DIALS_MAX;
        trp_events_failed(link, address, is_full ? TROUPE_EFULL : TROUPE_ENOMEM,
                          trp_view_from_string("it is not dialled"));
        return;
    }
    trp_dial_init(link, dial, address, 0);
    trp_list_push_back(&link->dials, &dial->link);
    link->dials_len++;
    trp_dial_start(link, dial);
}

static void dial_free(trp_link_t *link, trp_dial_t *dial)
{
    trp_dial_stop(link, dial);
    trp_peer_unref(&dial->peer);
    trp_list_remove(&dial->link);
    link->dials_len--;
    trp_free(dial);
}

typedef struct dials_hangup {
    trp_link_t *link;
    const char *address;
} dials_hangup_t;

static void dials_hangup_peer(trp_peer_t *peer, void *context)
{
    const dials_hangup_t *hangup = context;
    if (strcmp(peer->dial.address, hangup->address) == 0) {
        trp_dial_hang_up(hangup->link, &peer->dial);
    }
}

static void dials_hangup_peers(trp_link_t *link, const char *address)
{
    dials_hangup_t hangup = {link, address};
    trp_link_peer_table_visit(&link->registry, dials_hangup_peer, &hangup);
}

void trp_dials_remove(trp_link_t *link, const char *address)
{
    trp_dial_t *dial = dials_find(link, address);
    if (dial != NULL) {
        dial_free(link, dial);
    }
    dials_hangup_peers(link, address);
}

/* Keeps the reported failure and the next key. Also keeps a connected attempt, which with a distant peer can outlast
 * the redial interval. */
void trp_dials_renew(trp_link_t *link, const char *address, bool is_recheck)
{
    trp_dial_t *dial = dials_find(link, address);
    dials_hangup_peers(link, address);
    if (dial == NULL) {
        trp_dials_add(link, address, 0, NULL);
        return;
    }
    if (dial->conn != NULL && dial->conn->step == TRP_OUTBOUND_CONNECT) {
        const uint64_t end_ns = dial->conn->begun_ns + trp_clock_from_ms(OUTBOUND_RENEW_MS);
        if (link->now >= end_ns) {
            outbound_time_out(link, dial->conn);
        } else {
            trp_timer_set(link, &dial->conn->deadline, end_ns - link->now);
        }
    }
    trp_peer_unref(&dial->peer);
    trp_backoff_reset(&dial->backoff);
    dial->is_wanted = true;
    dial->is_recheck = is_recheck;
    dial->expect = 0;
    trp_dial_start(link, dial);
}

void trp_dials_close(trp_link_t *link)
{
    TRP_LIST_FOREACH_SAFE (at, &link->dials) {
        dial_free(link, TRP_CONTAINER_OF(at, trp_dial_t, link));
    }
    TRP_ASSERT(link->dials_len == 0);
}
