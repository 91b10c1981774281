/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes both ends of a connection with keys: the gate, the TLS handshake and the sealed parts. The node dials, and the
 * input plays the network, which leads back to the node's own ROUTER. So real handshakes succeed, and the input can
 * change, cut, repeat, reorder and invent their messages.
 *
 * The node must never send plain text, and must never begin a session with itself.
 *
 *     input:  step ...
 *     step:   kind | a | b | size | bytes */

/* Must reach: gate_judge gate_has_password trp_gate_choose_next_keys outbound_try_other_keys tls_client_take_key
 * tls_client_send_held tls_server_begin tls_server_step tls_server_fail tls_server_sweep seal_init_plain
 * handshake_self */

#include <string.h>

#include "base/assert.h"
#include "base/number.h"
#include "fuzz/link/mock_network.h"
#include "fuzz/link/node.h"
#include "net/link/keys/gate.h"
#include "net/link/keys/reload.h"
#include "net/link/link.h"

#define ADDRESS "127.0.0.1:2"
#define MESSAGES_MAX 16u
#define MESSAGE_SIZE_MAX 2048u

enum {
    STEP_DIAL,
    /* The network delivers the message with the number `a`, which the node has sent. The bytes are XORed into it, from
     * the offset 4 * b on. */
    STEP_PASS,
    STEP_CUT,    /* The same with only its first `b` bytes, and the step's bytes behind them. */
    STEP_GATE,   /* A ZAP request. The bytes are the passwords, or if `a` is odd, the user name. */
    STEP_REFUSE, /* The gate refuses the DEALER. If `a` is odd, because of the server's key. */
    STEP_KEYS,   /* The node allows `a` other keys before its own. */
    STEP_WAIT,   /* Time passes: the square of `a`, in ms. */
    STEP_KIND_LEN,
};

typedef struct message {
    bool is_for_router;
    size_t size;
    uint8_t bytes[MESSAGE_SIZE_MAX];
} message_t;

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static trp_link_t *node;
static message_t messages[MESSAGES_MAX];
static size_t messages_len;

static void on_send(mock_socket_t *socket, trp_view_t bytes, bool has_more)
{
    /* Every HELLO has the node's address. */
    TRP_ASSERT(memmem(bytes.data, bytes.size, node->advertise, strlen(node->advertise)) == NULL);
    if (socket->has_keys && !has_more && messages_len < MESSAGES_MAX) {
        TRP_ASSERT(bytes.size <= MESSAGE_SIZE_MAX);
        message_t *message = &messages[messages_len++];
        message->is_for_router = !socket->is_router;
        message->size = bytes.size;
        memcpy(message->bytes, bytes.data, bytes.size);
    }
}

/* The control lane of the node's attempt, or NULL. */
static trp_socket_t *find_dealer(void)
{
    trp_list_link_t *first = trp_list_first(&node->conns);
    trp_outbound_t *conn = TRP_CONTAINER_OR_NULL(first, trp_outbound_t, link);
    return conn != NULL && conn->lanes[0].dealer != NULL ? &conn->lanes[0] : NULL;
}

static void deliver(const message_t *message)
{
    const trp_socket_t *socket = find_dealer();
    const trp_view_t bytes = trp_view_make(message->bytes, message->size);
    if (message->is_for_router) {
        mock_deliver(node->router, trp_view_from_string("id"), true, -1);
        mock_deliver(node->router, bytes, false, -1);
    } else if (socket != NULL) {
        mock_deliver(socket->dealer, bytes, false, -1);
    }
}

static void pass_changed(message_t message, size_t offset, trp_view_t changes)
{
    for (size_t i = 0; i < changes.size && offset + i < message.size; i++) {
        message.bytes[offset + i] ^= changes.data[i];
    }
    deliver(&message);
}

static void pass_cut(message_t message, size_t size, trp_view_t rest)
{
    message.size = trp_min(message.size, size);
    memcpy(message.bytes + message.size, rest.data, rest.size);
    message.size += rest.size;
    deliver(&message);
}

static void ask_gate(bool is_user, trp_view_t bytes)
{
    static const char *const head[] = {"1.0", "1", "troupe", "127.0.0.1", "", "PLAIN"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(head); i++) {
        mock_deliver(node->zap, trp_view_from_string(head[i]), true, -1);
    }
    mock_deliver(node->zap, is_user ? bytes : trp_view_from_string(MOCK_KEY), true, -1);
    mock_deliver(node->zap, bytes, false, -1);
}

static void refuse(bool is_other_key)
{
    const trp_socket_t *socket = find_dealer();
    if (socket != NULL) {
        mock_report(socket->monitor, ZMQ_EVENT_HANDSHAKE_FAILED_AUTH,
                    is_other_key ? TRP_GATE_OTHER_KEY : TRP_GATE_NOT_ALLOWED);
    }
}

static void allow_keys(uint8_t others_len)
{
    trp_link_key_t allow[UINT8_MAX + 1];
    for (size_t i = 0; i < others_len; i++) {
        allow[i] = (trp_link_key_t){"key-of-some-peer-0123456789-0123456789-0"};
    }
    allow[others_len] = (trp_link_key_t){MOCK_KEY};
    trp_key_set_t *keys = NULL;
    TRP_ASSERT(trp_key_set_create(&node->keys->public_key, &node->keys->secret_key, allow, others_len + 1u, &keys) ==
               TROUPE_OK);
    TRP_ASSERT(trp_keys_reload(node, &keys) == TROUPE_OK);
}

static void take_step(uint8_t kind, uint8_t a, uint8_t b, trp_view_t bytes)
{
    if (kind == STEP_DIAL) {
        TRP_ASSERT(trp_link_dial(node, ADDRESS, 0) == TROUPE_OK);
    } else if (kind == STEP_PASS && a < messages_len) {
        pass_changed(messages[a], 4 * (size_t)b, bytes);
    } else if (kind == STEP_CUT && a < messages_len) {
        pass_cut(messages[a], b, bytes);
    } else if (kind == STEP_GATE) {
        ask_gate(a % 2 == 1, bytes);
    } else if (kind == STEP_REFUSE) {
        refuse(a % 2 == 1);
    } else if (kind == STEP_KEYS) {
        allow_keys(a);
    } else if (kind == STEP_WAIT) {
        node_wait((uint64_t)a * a);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (node == NULL) {
        node = node_start(&(node_options_t){.has_keys = true});
        mock_watch_sends(on_send);
    }
    trp_view_t input = trp_view_make(data, size);
    const uint8_t *head = NULL;
    messages_len = 0;
    while (trp_view_take(&input, 4, &head) == TROUPE_OK) {
        trp_view_t bytes;
        TRP_ASSERT(trp_view_take_view(&input, trp_min(head[3], input.size), &bytes) == TROUPE_OK);
        take_step(head[0] % STEP_KIND_LEN, head[1], head[2], bytes);
        node_run(node);
        TRP_ASSERT(trp_list_is_empty(&node->acceptor.inbounds_order));
    }
    trp_link_hangup(node, ADDRESS);
    allow_keys(0);
    node_reset(node);
    return 0;
}
