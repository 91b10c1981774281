/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whose word a message is: what a session's own client sent is a frame, however long it waited; what comes
 * from anybody else is none, and be it what another session's client sent. */

#include <troupe/protocol.h>

#include "unit/gateway/lobby.h"

#define LARGE_SIZE 100000u /* More than a cell has room for. */
#define HOLD_MS 100u

static lobby_t lobby;
static _Atomic uint64_t opened;
static troupe_ref_t last;   /* The session that opened last; read after `opened`. */
static troupe_ref_t victim; /* Couriers send on to it; set before they get anything. */

/* ---- sessions -------------------------------------------------------------------------------- */

typedef struct guest {
    bool has_stashed;
} guest_t;

static troupe_err_t guest_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    last = troupe_self(self);
    atomic_fetch_add(&opened, 1);
    return TROUPE_OK;
}

/* Tells its client what each message was taken for. 's': once it was stashed; 'h': what comes next has to
 * wait in the mailbox; 'c': sends on what it gets. */
static troupe_err_t guest_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    guest_t *guest = state;
    const char order = *(const char *)message->body;
    const char *verdict = troupe_message_is_frame(message) ? "frame" : "other";
    if (order == 'c' && !troupe_ref_equal(troupe_self(self), victim)) {
        return troupe_forward(self, victim);
    }
    if (order == 's' && !guest->has_stashed) {
        guest->has_stashed = true;
        return troupe_stash(self);
    }
    if (order == 'h') {
        troupe_unstash_all(self);
        CHECK_OK(troupe_hold(self, HOLD_MS));
    }
    return troupe_session_send(self, verdict, 5);
}

static const troupe_behavior_t guest_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "guest",
    .state_size = sizeof(guest_t),
    .init = guest_init,
    .receive = guest_receive,
};

static int enter(void)
{
    uint64_t before = atomic_load(&opened);
    int client = client_connect(&lobby);
    REQUIRE(CHECK_EVENTUALLY(atomic_load(&opened) == before + 1, STAGE_PATIENCE_MS));
    return client;
}

static void check_verdict(int client, const char *expected)
{
    char verdict[8] = {0};
    CHECK_EQ_I64(client_receive(client, verdict, sizeof(verdict)), 5);
    CHECK_EQ_STR(verdict, expected);
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void a_frame_that_is_sent_on_is_none_for_another_session(void)
{
    static char large[LARGE_SIZE] = "c";
    lobby_open(&lobby, &guest_behavior);
    int client = enter();
    victim = last;
    int stranger = enter();
    CHECK_TRUE(client_send(stranger, "c", 1)); /* Taken out of the reader's buffer, */
    check_verdict(client, "other");
    CHECK_TRUE(client_send(stranger, large, sizeof(large)));
    check_verdict(client, "other");
    CHECK_TRUE(client_send(stranger, "h", 1)); /* and out of the mailbox. */
    CHECK_TRUE(client_send(stranger, "c", 1));
    CHECK_TRUE(client_send(stranger, large, sizeof(large)));
    check_verdict(client, "other");
    check_verdict(client, "other");
    check_verdict(stranger, "frame");
    CHECK_TRUE(client_send(client, "c", 1));
    check_verdict(client, "frame");
    (void)close(stranger);
    (void)close(client);
    lobby_close(&lobby);
}

static void what_a_thread_tells_without_a_sender_is_no_frame(void)
{
    lobby_open(&lobby, &guest_behavior);
    int client = enter();
    CHECK_OK(troupe_port_tell(lobby.stage.port, last, troupe_ref_none(), TROUPE_TYPE_BYTES, "x", 1,
                              STAGE_PATIENCE_MS));
    check_verdict(client, "other");
    (void)close(client);
    lobby_close(&lobby);
}

static void a_frame_that_waited_is_still_one(void)
{
    static char large[LARGE_SIZE] = "s";
    static const size_t sizes[] = {1, sizeof(large)};
    lobby_open(&lobby, &guest_behavior);
    for (size_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        int client = enter();
        CHECK_TRUE(client_send(client, large, sizes[i]));
        CHECK_TRUE(client_send(client, "h", 1));
        CHECK_TRUE(client_send(client, large, sizes[i]));
        CHECK_TRUE(client_send(client, "x", 1));
        for (int answers = 0; answers < 4; answers++) {
            check_verdict(client, "frame");
        }
        (void)close(client);
    }
    lobby_close(&lobby);
}

static void a_datagram_is_a_frame_at_once_and_later(void)
{
    static const char *const orders[] = {"s", "h", "x"};
    const struct timeval patience = {LOBBY_PATIENCE_S, 0};
    trp_sockaddr_t place;
    lobby_prepare(&lobby, &guest_behavior);
    lobby.options.session.transport = TROUPE_TRANSPORT_DATAGRAM;
    lobby.options.session.framing = (troupe_framing_t)TROUPE_FRAMING_INIT;
    lobby_start(&lobby);
    REQUIRE_OK(trp_sockaddr_parse(lobby_info(&lobby).address, &place));
    int client = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    (void)setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
    REQUIRE(connect(client, (const struct sockaddr *)&place.address, place.size) == 0);
    for (size_t i = 0; i < TRP_ARRAY_LEN(orders); i++) {
        CHECK_EQ_I64(send(client, orders[i], 1, 0), 1);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(orders); i++) {
        char verdict[8] = {0};
        CHECK_EQ_I64(recv(client, verdict, sizeof(verdict), 0), 5);
        CHECK_EQ_STR(verdict, "frame");
    }
    (void)close(client);
    lobby_close(&lobby);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_frame_that_is_sent_on_is_none_for_another_session),
    CHECK_CASE(what_a_thread_tells_without_a_sender_is_no_frame),
    CHECK_CASE(a_frame_that_waited_is_still_one),
    CHECK_CASE(a_datagram_is_a_frame_at_once_and_later),
};

CHECK_MAIN("gateway.frames", cases)
