/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* All that an endpoint may say to a client that has a call of each method of `bank.teller` under way: answers, pieces of
 * them, descriptions, a good-bye. Whatever comes, a call ends with what its caller can read, and memory is taken only for bytes
 * that are there.
 *
 *     input: bytes that one read brings, less one | what the endpoint sends
 *
 * Ids differ from run to run. In what is sent `call:2.0` stands for the id of call 2, `call:2.1` for the one that it has when it
 * is sent again, and `contract` for the client's own version. */

/* Must reach: trp_rpc_connection_deliver trp_rpc_connection_on_control trp_rpc_connection_on_goaway negotiate_changed
 * trp_result_read */

#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "bank.troupe.h"
#include "base/clock.h"
#include "rpc/client/proxy.h"
#include "rpc/connection/state.h"

#define CALLS_MAX 8u
#define WORD_SIZE 8u
#define FIRST_LINE 1u

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

typedef struct client {
    troupe_proxy_t proxy;
    trp_rpc_connection_t *connection;
    int endpoint_fd;
    trp_rpc_input_t farewell; /* What is read after a good-bye. */
    troupe_slot_t *calls[CALLS_MAX];
    uint32_t len;
} client_t;

static void must(bool held)
{
    if (!held) {
        abort();
    }
}

/* ---- the client ------------------------------------------------------------------------------ */

static void client_call(client_t *client, const troupe_method_t *method)
{
    uint8_t frame[TRP_REQUEST_SIZE];
    const trp_request_t request = {.kind = TRP_REQUEST_CALL, .method = method->number};
    const trp_inflight_t underway = {.proxy = &client->proxy, .method = method};
    const trp_attempt_t attempt = {.servant = {.id = FIRST_LINE},
                                   .deadline_ns = TRP_CLOCK_NEVER,
                                   .request = {frame, sizeof(frame), 0}};
    trp_request_put(frame, &request);
    must(client->len < CALLS_MAX);
    must(trp_pending_table_take(client->connection->pending, &underway, &attempt,
                                &client->calls[client->len++]) == TROUPE_OK);
}

/* As it is once it has connected, and sent its calls. */
static void client_open(client_t *client)
{
    const troupe_service_t *service = &bank_teller_service;
    const trp_rpc_connection_options_t options = {.address = "troupe+tcp://127.0.0.1:1",
                                                  .service = service};
    int fds[2];
    *client = (client_t){.proxy = {.service = service}};
    must(trp_rpc_connection_open(&options, &client->connection) == TROUPE_OK);
    must(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, fds) == 0);
    trp_rpc_connection_t *connection = client->connection;
    connection->sock.fd = fds[0];
    client->endpoint_fd = fds[1];
    connection->terms =
        (trp_rpc_connection_terms_t){.contract = service->hash, .request_size = SIZE_MAX};
    connection->last_epoch = FIRST_LINE;
    atomic_store(&connection->epoch, FIRST_LINE);
    trp_buf_init(&client->farewell.buf, connection->in.buf.limit);
    for (uint32_t i = 0; i < service->method_len; i++) {
        client_call(client, &service->methods[i]);
    }
}

/* One read. False: the connection is given up. */
static bool client_hear(client_t *client, const uint8_t *data, size_t size)
{
    uint8_t sent[4096];
    trp_rpc_connection_t *connection = client->connection;
    bool was_parted = connection->has_goaway;
    trp_rpc_input_t *in = was_parted ? &client->farewell : &connection->in;
    must(trp_buf_append(&in->buf, data, size) == TROUPE_OK);
    troupe_err_t err = trp_rpc_connection_parse(connection, in);
    must(err == TROUPE_OK || err == TROUPE_EPROTOCOL);
    if (connection->has_goaway && !was_parted) {
        client->farewell = connection->in;
        trp_buf_init(&connection->in.buf, client->farewell.buf.limit);
    }
    while (read(client->endpoint_fd, sent, sizeof(sent)) > 0) {
        /* With room for all that it sends, the client starts no thread. */
    }
    return err == TROUPE_OK;
}

static void call_end(troupe_slot_t *call, size_t heard_size)
{
    const trp_outcome_t outcome = {.error = call->error,
                                   .frame = trp_view_make(trp_slot_data(call), call->size)};
    troupe_result_t result = TROUPE_RESULT_INIT;
    must(trp_slot_is_done(call));
    must(call->attempt.tries <= TRP_TRIES_MAX);
    must(call->buffer.capacity <=
         2 * (heard_size + TRP_ANSWER_SIZE + TRP_RPC_CONNECTION_TEXT_SIZE));
    must(trp_result_read(&result, &call->inflight, &outcome) == result.error);
    must(result.error == TROUPE_OK || result.text != NULL);
    troupe_result_free(&result);
    trp_pending_table_put(call);
}

static void client_close(client_t *client, size_t heard_size)
{
    trp_rpc_connection_close(client->connection);
    for (uint32_t i = 0; i < client->len; i++) {
        call_end(client->calls[i], heard_size);
    }
    trp_rpc_connection_destroy(&client->connection);
    trp_buf_fini(&client->farewell.buf);
    (void)close(client->endpoint_fd);
}

/* ---- the endpoint ---------------------------------------------------------------------------- */

static void word_resolve(const client_t *client, uint8_t word[WORD_SIZE])
{
    if (memcmp(word, "contract", WORD_SIZE) == 0) {
        trp_store_le64(word, client->proxy.service->hash);
    } else if (memcmp(word, "call:", strlen("call:")) == 0) {
        const troupe_slot_t *call = client->calls[(word[5] & 7u) % client->len];
        trp_store_le64(word, call->id + (word[7] & 7u));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    client_t client;
    if (size < 2) {
        return 0;
    }
    const size_t read_size = data[0] + 1u;
    const size_t sent_size = size - 1;
    uint8_t *sent = malloc(sent_size);
    must(sent != NULL);
    memcpy(sent, data + 1, sent_size);
    client_open(&client);
    for (size_t at = 0; at + WORD_SIZE <= sent_size; at++) {
        word_resolve(&client, sent + at);
    }
    bool is_open = true;
    for (size_t at = 0; at < sent_size && is_open; at += read_size) {
        const size_t left = sent_size - at;
        is_open = client_hear(&client, sent + at, left < read_size ? left : read_size);
    }
    client_close(&client, sent_size);
    free(sent);
    return 0;
}
