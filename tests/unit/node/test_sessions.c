/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A session's reference is good on every node: an actor of another node tells it, and is answered; but it
 * can't speak for the session's client. */

#include <troupe/troupe.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "base/clock.h"
#include "support/check.h"

#define PATIENCE_MS 20000

/* ---- a client's session, on one node ------------------------------------------------------------------ */

/* A frame is answered with the session's reference; what others tell goes to the client, and they hear of
 * it. */
static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    troupe_ref_t own = troupe_self(self);
    (void)state;
    if (troupe_message_is_frame(message)) {
        return troupe_session_send(self, &own, sizeof(own));
    }
    CHECK_OK(troupe_session_send(self, message->body, message->size));
    return troupe_ref_is_none(message->sender) ? TROUPE_OK
                                               : troupe_reply(self, TROUPE_TYPE_TEXT, "heard", 5);
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .receive = guest_receive,
};

/* Sends its client's frames on to the session that it was given. */
static troupe_err_t courier_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)self;
    memcpy(state, args, sizeof(troupe_ref_t));
    return TROUPE_OK;
}

static troupe_err_t courier_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    CHECK_TRUE(troupe_message_is_frame(message));
    return troupe_forward(self, *(const troupe_ref_t *)state);
}

static const troupe_behavior_t courier_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "courier",
    .state_size = sizeof(troupe_ref_t),
    .init = courier_init,
    .receive = courier_receive,
};

static int client_connect(const char *address)
{
    const char *colon = strrchr(address, ':');
    struct timeval patience = {PATIENCE_MS / 1000, 0};
    struct sockaddr_in place = {.sin_family = AF_INET};
    REQUIRE_NOT_NULL(colon);
    place.sin_port = htons((uint16_t)strtoul(colon + 1, NULL, 10));
    place.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    (void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    REQUIRE(connect(fd, (const struct sockaddr *)&place, sizeof(place)) == 0);
    return fd;
}

static bool client_read(int fd, void *ret_data, size_t size)
{
    return recv(fd, ret_data, size, MSG_WAITALL) == (ssize_t)size;
}

/* ---- a messenger, on the other ------------------------------------------------------------------------ */

typedef struct messenger {
    troupe_ref_t customer;
} messenger_t;

/* Takes a session's reference there and the answer back. */
static troupe_err_t messenger_receive(troupe_actor_t *self, void *state,
                                      const troupe_message_t *message)
{
    messenger_t *messenger = state;
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        return troupe_tell(self, messenger->customer, TROUPE_TYPE_TEXT, message->body,
                           message->size);
    }
    troupe_ref_t session;
    REQUIRE_EQ_U64(message->size, sizeof(session));
    memcpy(&session, message->body, sizeof(session));
    messenger->customer = message->sender;
    return troupe_tell(self, session, TROUPE_TYPE_BYTES, "the latest news.", 16);
}

static const troupe_behavior_t messenger_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "messenger",
    .state_size = sizeof(messenger_t),
    .receive = messenger_receive,
};

/* ---- the two nodes ------------------------------------------------------------------------------------ */

static troupe_node_t *node_up(const char *seed)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.cluster_name = "sessions";
    options.bind = "127.0.0.1:0";
    options.dispatchers = 2;
    options.seeds = (troupe_string_list_t){&seed, seed != NULL ? 1 : 0};
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, PATIENCE_MS));
    return node;
}

/* `to` is what a courier is given. */
static int enter(troupe_node_t *node, const troupe_behavior_t *behavior, const troupe_ref_t *to)
{
    troupe_listener_options_t options = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener;
    options.address = "127.0.0.1:0";
    options.session.behavior = behavior;
    options.session.args = to;
    options.session.args_size = to == NULL ? 0 : sizeof(*to);
    options.session.framing.kind = TROUPE_FRAMING_FIXED;
    options.session.framing.fixed_size = sizeof(troupe_ref_t);
    REQUIRE_OK(troupe_node_listen(node, &options, &listener));
    REQUIRE_OK(troupe_listener_get(node, listener, &info));
    return client_connect(info.address);
}

static void check_heard(troupe_inbox_t *inbox)
{
    troupe_letter_t *letter = NULL;
    REQUIRE_OK(troupe_inbox_receive(inbox, PATIENCE_MS, &letter));
    const troupe_message_t *message = troupe_letter_message(letter);
    CHECK_EQ_BYTES(message->body, message->size, "heard", 5);
    troupe_letter_free(&letter);
}

static troupe_node_t *nodes[2];

static void nodes_open(void)
{
    nodes[0] = node_up(NULL);
    nodes[1] = node_up(troupe_node_address(nodes[0]));
}

static void nodes_close(void)
{
    for (size_t i = 2; i-- > 0;) {
        CHECK_OK(troupe_node_stop(nodes[i], PATIENCE_MS));
        troupe_node_destroy(&nodes[i]);
    }
}

/* A client of the first node, and its session. */
static int guest_enter(troupe_ref_t *ret_session)
{
    const char question[sizeof(*ret_session)] = {0};
    int client = enter(nodes[0], &guest_behavior, NULL);
    REQUIRE(send(client, question, sizeof(question), MSG_NOSIGNAL) == sizeof(question));
    REQUIRE(client_read(client, ret_session, sizeof(*ret_session)));
    CHECK_EQ_U64(ret_session->node, troupe_node_uid(nodes[0]));
    return client;
}

static void an_actor_of_another_node_tells_a_session(void)
{
    troupe_inbox_t *inbox = NULL;
    troupe_ref_t messenger;
    troupe_ref_t session;
    char news[sizeof(session)] = {0};
    nodes_open();
    REQUIRE_OK(troupe_node_spawn(nodes[1], &messenger_behavior, NULL, &messenger));
    REQUIRE_OK(troupe_inbox_open(nodes[1], NULL, &inbox));
    int client = guest_enter(&session);
    for (int i = 0; i < 100; i++) {
        CHECK_OK(troupe_inbox_tell(inbox, messenger, TROUPE_TYPE_BYTES, &session, sizeof(session),
                                   PATIENCE_MS));
        CHECK_TRUE(client_read(client, news, sizeof(news)));
        CHECK_EQ_BYTES(news, 16, "the latest news.", 16);
        check_heard(inbox);
    }
    (void)close(client);
    troupe_inbox_close(&inbox);
    nodes_close();
}

/* Else a client of one session could act as that of another, with its login. */
static void a_frame_that_is_sent_on_is_none_on_another_node(void)
{
    troupe_ref_t session;
    char news[sizeof(session)] = {0};
    nodes_open();
    int client = guest_enter(&session);
    int stranger = enter(nodes[1], &courier_behavior, &session);
    CHECK_EQ_I64(send(stranger, "I am your client", 16, MSG_NOSIGNAL), 16);
    CHECK_TRUE(client_read(client, news, sizeof(news)));
    CHECK_EQ_BYTES(news, 16, "I am your client", 16);
    (void)close(stranger);
    (void)close(client);
    nodes_close();
}

#ifndef TRP_WITHOUT_NATS
#define LINE_SIZE 2048

static void note_nats_url(const troupe_log_record_t *record, void *line)
{
    if (strcmp(record->event, "nats.listen") == 0) {
        (void)troupe_log_format_text(record, line, LINE_SIZE);
    }
}

static bool client_reads_until(int fd, const char *text)
{
    char seen[LINE_SIZE] = "";
    for (size_t size = 0; strstr(seen, text) == NULL; size++) {
        if (size + 1 == sizeof(seen) || !client_read(fd, seen + size, 1)) {
            return false;
        }
    }
    return true;
}

/* Returns the socket of a client that has been told of the leave. */
static int leave_with_a_client(uint32_t lame_duck_ms, troupe_node_t **ret_node)
{
    static const char hello[] = "CONNECT {\"protocol\":1}\r\nPING\r\n";
    static char line[LINE_SIZE];
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.bind = "127.0.0.1:0";
    options.nats_address = "127.0.0.1:0";
    options.nats_lame_duck_ms = lame_duck_ms;
    options.log = note_nats_url;
    options.log_user = line;
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    const int fd = client_connect(line);
    REQUIRE(write(fd, hello, strlen(hello)) > 0 && client_reads_until(fd, "PONG"));
    CHECK_OK(troupe_node_leave(node));
    CHECK(client_reads_until(fd, "\"ldm\":true") && client_reads_until(fd, "\r\n"));
    *ret_node = node;
    return fd;
}

static void a_stop_cuts_the_lame_duck_time_of_a_leave_short(void)
{
    troupe_node_t *node = NULL;
    const int fd = leave_with_a_client(60000, &node);
    const uint64_t begin = trp_clock_now();
    (void)!troupe_node_stop(node, 400);
    CHECK_LT_U64(trp_clock_now() - begin, trp_clock_from_ms(4000) * check_slowness());
    CHECK_EQ_U64(troupe_node_state(node), TROUPE_NODE_STOPPED);
    (void)close(fd);
    troupe_node_destroy(&node);
}

static void a_node_that_leaves_moves_its_nats_clients(void)
{
    troupe_node_t *node = NULL;
    const int fd = leave_with_a_client(50, &node);
    char byte = 0;
    CHECK(read(fd, &byte, 1) == 0);
    (void)close(fd);
    CHECK_EVENTUALLY(troupe_node_state(node) == TROUPE_NODE_LEFT, PATIENCE_MS);
    troupe_node_destroy(&node);
}
#endif

static const check_case_t cases[] = {
#ifndef TRP_WITHOUT_NATS
    CHECK_CASE(a_node_that_leaves_moves_its_nats_clients),
    CHECK_CASE(a_stop_cuts_the_lame_duck_time_of_a_leave_short),
#endif
    CHECK_CASE(an_actor_of_another_node_tells_a_session),
    CHECK_CASE(a_frame_that_is_sent_on_is_none_on_another_node),
};

CHECK_MAIN("node.sessions", cases)
