/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Connections that this node makes. */

#include "net/link/socket/outbound.h"

#include <string.h>

#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "net/link/events.h"
#include "net/link/peer/handshake.h"
#include "net/link/peer/session.h"
#include "net/link/receive/receive.h"
#include "net/link/socket/curve.h"
#include "net/link/socket/socket.h"

#define OUTBOUND_KEYS_AT_ONCE 16u /* Keys tried one right after the other, before one waits. */
#define OUTBOUND_LAST_BUDGET 256u /* Messages taken before a broken session is ended. */

/* ---- life ------------------------------------------------------------------------------------ */

/* The peer has a session without this attempt: that is no failure. */
static void outbound_give_up(trp_link_t *link, trp_outbound_t *conn)
{
    if (conn->dial != NULL) {
        trp_dial_settle(link, conn->dial, conn->peer);
    }
    trp_outbound_close(link, conn);
}

static void outbound_on_deadline(trp_link_t *link, void *owner)
{
    trp_outbound_t *conn = owner;
    if (conn->peer != NULL && conn->peer->session.is_up) {
        outbound_give_up(link, conn);
        return;
    }
    trp_outbound_fail(link, conn, TROUPE_ETIMEOUT, "no answer to the handshake");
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
    }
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
    troupe_err_t err = trp_socket_open(link, &conn->lanes[TRP_LANE_CONTROL], conn->address);
    if (err == TROUPE_OK) {
        err = trp_handshake_greet(link, conn);
    }
    /* ZeroMQ may have lost the connection before it took the HELLO: its monitor tells why. */
    if (err != TROUPE_OK && err != TROUPE_EUNREACHABLE) {
        trp_outbound_close(link, conn);
        return err;
    }
    trp_timer_set(link, &conn->deadline, trp_clock_from_ms(TRP_LINK_HANDSHAKE_MS));
    *ret_conn = conn;
    return TROUPE_OK;
}

void trp_outbound_close(trp_link_t *link, trp_outbound_t *conn)
{
    if (conn->is_closed) {
        return;
    }
    conn->is_closed = true;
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
    trp_list_push_back(&link->graveyard, &conn->link);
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

void trp_outbound_bury(trp_link_t *link)
{
    trp_node_link_t *at = NULL;
    while ((at = trp_list_pop_front(&link->graveyard)) != NULL) {
        trp_free(TRP_CONTAINER_OF(at, trp_outbound_t, link));
    }
}

/* ---- failing --------------------------------------------------------------------------------- */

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
    trp_dial_t *dial = conn->dial;
    if (dial != NULL) {
        dial->keys_failed = 0;
    }
    if (dial != NULL && dial->told != reason) {
        dial->told = reason;
        trp_events_failed(link, conn->address, reason, trp_view_from_string(text));
    }
    if (dial == NULL && conn->peer != NULL) {
        trp_handshake_unreachable(link, conn);
    }
    trp_outbound_close(link, conn);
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

trp_outbound_t *trp_outbound_find_free(trp_link_t *link, const char *address,
                                       const trp_peer_t *peer)
{
    TRP_LIST_FOREACH (at, &link->conns) {
        trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, link);
        if (conn->partner == 0 && strcmp(conn->address, address) == 0 &&
            (conn->peer == NULL || conn->peer == peer)) {
            return conn;
        }
    }
    return NULL;
}

uint32_t trp_outbound_count_answers(trp_link_t *link, const trp_peer_t *peer)
{
    uint32_t count = 0;
    TRP_LIST_FOREACH (at, &link->conns) {
        const trp_outbound_t *conn = TRP_CONTAINER_OF(at, trp_outbound_t, link);
        count += conn->peer == peer && conn->dial == NULL && !conn->is_session ? 1 : 0;
    }
    return count;
}

void trp_outbound_close_suitors(trp_link_t *link, const trp_outbound_t *except, trp_peer_t *peer)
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
        if (dial != NULL && !conn->is_session && strcmp(conn->address, address) == 0 &&
            strcmp(conn->server_key.text, key) != 0) {
            trp_outbound_close(link, conn);
            dial->keys_failed = 0;
            trp_dial_start(link, dial);
        }
    }
}

/* ---- what sockets tell ----------------------------------------------------------------------- */

/* What an event means for the connection: OK when it goes on. */
static troupe_err_t outbound_judge(const trp_link_t *link, uint16_t event, const char **ret_text)
{
    switch (event) {
    case ZMQ_EVENT_HANDSHAKE_FAILED_AUTH:
        *ret_text = "the peer does not allow this node's key";
        return TROUPE_EAUTH;
    case ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL:
        *ret_text = "the peer does not use the same kind of security, or is no Troupe node";
        return TROUPE_EAUTH;
    case ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL:
        *ret_text = link->has_curve
                        ? "the peer ended the key handshake: it may have another key than expected"
                        : "the peer ended the connection before its handshake";
        return link->has_curve ? TROUPE_EAUTH : TROUPE_EUNREACHABLE;
    case ZMQ_EVENT_DISCONNECTED:
        *ret_text = "the connection was closed";
        return TROUPE_EUNREACHABLE;
    case ZMQ_EVENT_CLOSED:
    case ZMQ_EVENT_CONNECT_RETRIED:
        *ret_text = "the address can't be reached";
        return TROUPE_EUNREACHABLE;
    default:
        return TROUPE_OK;
    }
}

/* A handshake that ends without a word may have been begun with another's key: the next key is tried, and
 * only when none is left something is told. */
static bool outbound_try_next_key(trp_link_t *link, trp_outbound_t *conn)
{
    trp_dial_t *dial = conn->dial;
    if (!link->has_curve || conn->is_session || dial == NULL ||
        dial->keys_failed + 1 >= trp_curve_turns(link, conn->address)) {
        return false;
    }
    dial->keys_failed += 1;
    trp_outbound_close(link, conn);
    if (dial->keys_failed % OUTBOUND_KEYS_AT_ONCE == 0) {
        trp_dial_later(link, dial);
    } else {
        trp_dial_start(link, dial);
    }
    return true;
}

void trp_outbound_on_monitor(trp_link_t *link, trp_socket_t *socket)
{
    trp_outbound_t *conn = socket->conn;
    trp_monitor_event_t event;
    while (!conn->is_closed && trp_monitor_next(socket->monitor, &event)) {
        const char *text = "";
        troupe_err_t reason = outbound_judge(link, event.event, &text);
        if (reason != TROUPE_OK && conn->is_session) {
            /* What the peer sent before, perhaps a good-bye, is still to be taken. */
            (void)trp_receive_run(link, OUTBOUND_LAST_BUDGET);
        }
        bool is_silent = event.event == ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL;
        if (reason != TROUPE_OK && !(is_silent && outbound_try_next_key(link, conn))) {
            trp_outbound_fail(link, conn, reason, text);
        }
    }
}

void trp_outbound_on_reply(trp_link_t *link, trp_socket_t *socket)
{
    trp_outbound_t *conn = socket->conn;
    while (!conn->is_closed) {
        zmq_msg_t message;
        (void)zmq_msg_init(&message);
        bool is_there = zmq_msg_recv(&message, socket->dealer, ZMQ_DONTWAIT) >= 0;
        if (is_there) {
            trp_handshake_refused(link, conn,
                                  trp_view_make(zmq_msg_data(&message), zmq_msg_size(&message)));
        }
        (void)zmq_msg_close(&message);
        if (!is_there) {
            return;
        }
    }
}
