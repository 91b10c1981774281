/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/link/keys/tls_client.h"

#include "base/memory.h"
#include "net/link/socket/zmq_calls.h"

typedef struct tls_client_part {
    trp_list_link_t link; /* In the socket's `held`. */
    zmq_msg_t part;
    bool has_more;
} tls_client_part_t;

static void tls_client_free_part(tls_client_part_t *held)
{
    trp_list_remove(&held->link);
    (void)zmq_msg_close(&held->part);
    trp_free(held);
}

/* If the connection is lost already, the monitor reports that. */
static bool tls_client_send_hello(trp_link_t *link, trp_socket_t *socket)
{
    const trp_link_shared_t *shared = trp_key_set_shared(link->keys, socket->conn->server_key.text);
    if (shared == nullptr) {
        return false;
    }

    uint8_t flight[TRP_SEAL_FLIGHT_SIZE_MAX];
    trp_buf_t out = trp_buf_fixed(flight, sizeof(flight));
    socket->seal = trp_seal_create(link->tls, link->budget.depot, shared->outbound.psk, false);
    if (socket->seal == nullptr || !trp_seal_handshake(socket->seal, trp_view_make(nullptr, 0), &out)) {
        return false;
    }

    (void)trp_zmq_send(socket->dealer, out.data, out.size, 0);
    return true;
}

troupe_err_t trp_tls_client_begin(trp_link_t *link, trp_socket_t *socket)
{
    socket->is_in_handshake = true;
    trp_list_init(&socket->held);
    if (socket->conn->server_key.text[0] == '\0') {
        (void)trp_zmq_send(socket->dealer, "", 0, 0);
        return TROUPE_OK;
    }

    if (!tls_client_send_hello(link, socket)) {
        return TROUPE_ENOMEM;
    }
    return TROUPE_OK;
}

void trp_tls_client_end(trp_socket_t *socket)
{
    if (socket->is_in_handshake) {
        TRP_LIST_FOREACH_SAFE (at, &socket->held) {
            tls_client_free_part(TRP_CONTAINER_OF(at, tls_client_part_t, link));
        }
    }

    socket->is_in_handshake = false;
    trp_seal_destroy(&socket->seal);
}

bool trp_tls_client_hold(trp_socket_t *socket, zmq_msg_t *part, bool has_more)
{
    tls_client_part_t *held = trp_calloc(1, sizeof(*held));
    if (held == nullptr) {
        return false;
    }

    held->has_more = has_more;
    (void)zmq_msg_init(&held->part);
    (void)zmq_msg_move(&held->part, part);
    trp_list_push_back(&socket->held, &held->link);
    return true;
}

/* The server's word proves nothing. The handshake that follows does. */
static const char *tls_client_take_key(trp_link_t *link, trp_socket_t *socket, trp_view_t input)
{
    trp_link_key_t key;
    if (!trp_link_key_parse(input, &key) || trp_key_set_shared(link->keys, key.text) == nullptr) {
        return TRP_LINK_OTHER_KEY;
    }

    socket->conn->server_key = key;
    if (!tls_client_send_hello(link, socket)) {
        return "there is no memory for TLS";
    }
    return nullptr;
}

static bool tls_client_send_part(trp_socket_t *socket, tls_client_part_t *held)
{
    const int flags = held->has_more ? ZMQ_SNDMORE : 0;
    return trp_seal_part(socket->seal, &held->part, held->has_more) &&
           trp_zmq_send_part(socket->dealer, &held->part, flags);
}

/* After a failure, the remaining parts are only freed. */
static bool tls_client_send_held(trp_socket_t *socket)
{
    bool is_sent = true;
    TRP_LIST_FOREACH_SAFE (at, &socket->held) {
        tls_client_part_t *held = TRP_CONTAINER_OF(at, tls_client_part_t, link);
        if (is_sent) {
            is_sent = tls_client_send_part(socket, held);
        }
        tls_client_free_part(held);
    }
    return is_sent;
}

const char *trp_tls_client_take(trp_link_t *link, trp_socket_t *socket, trp_view_t input)
{
    if (socket->seal == nullptr) {
        return tls_client_take_key(link, socket, input);
    }

    uint8_t flight[TRP_SEAL_FLIGHT_SIZE_MAX];
    trp_buf_t out = trp_buf_fixed(flight, sizeof(flight));
    if (!trp_seal_handshake(socket->seal, input, &out)) {
        return trp_seal_problem(socket->seal);
    }
    if (!trp_seal_is_open(socket->seal)) {
        return "another TLS server answers at the address"; /* It asks for another ClientHello. */
    }

    socket->is_in_handshake = false;
    socket->conn->may_change_key = false;

    const bool is_finished = trp_zmq_send(socket->dealer, out.data, out.size, 0);
    const bool has_sent_held = tls_client_send_held(socket);
    if (!is_finished || !has_sent_held) {
        return "the connection was closed";
    }
    return nullptr;
}
