/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A session that outruns an actor of another dispatcher waits for it, and is read again afterwards. */

#include "gateway/limits.h"
#include "lobby.h"

#define FRAMES 3000u
#define BURST 3000u /* More than the way to another dispatcher holds. */

static struct {
    lobby_book_t book;
    _Atomic uint32_t frames;
    _Atomic uint32_t told;
    troupe_ref_t peers[STAGE_DISPATCHERS]; /* One on each dispatcher. */
} record;

static troupe_err_t peer_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    atomic_fetch_add(&record.told, 1);
    return TROUPE_OK;
}

static const troupe_behavior_t peer_behavior = {
    .size = sizeof(troupe_behavior_t), .name = "peer", .receive = peer_receive};

/* Frames pile up behind the first, until no more are read; with the last of these the session is parked. */
static troupe_err_t pusher_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    (void)state;
    (void)message;
    uint32_t number = atomic_fetch_add(&record.frames, 1);
    if (number == 0) {
        return troupe_hold(self, 500);
    }
    for (uint32_t i = 0; number == TRP_GATEWAY_MAIL_LEN && i < BURST; i++) {
        for (uint32_t k = 0; k < STAGE_DISPATCHERS; k++) {
            CHECK_OK(troupe_tell(self, record.peers[k], TROUPE_TYPE_BYTES, "", 0));
        }
    }
    return TROUPE_OK;
}

static troupe_err_t pusher_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    (void)self;
    (void)state;
    CHECK_EQ_I64(signal->kind, TROUPE_SIGNAL_HOLD_EXPIRED);
    return TROUPE_OK;
}

static void pusher_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    lobby_note_end(&record.book, self);
}

static const troupe_behavior_t pusher_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "pusher",
    .receive = pusher_receive,
    .signal = pusher_signal,
    .stop = pusher_stop,
};

static void a_session_that_was_parked_is_read_again(void)
{
    static lobby_t lobby;
    static uint8_t block[5 * FRAMES];
    memset(&record, 0, sizeof(record));
    lobby_open(&lobby, &pusher_behavior);
    for (uint32_t i = 0; i < STAGE_DISPATCHERS; i++) {
        troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
        options.place = TROUPE_PLACE(i);
        REQUIRE_OK(
            troupe_node_spawn(&lobby.stage.node, &peer_behavior, &options, &record.peers[i]));
    }
    for (uint32_t i = 0; i < FRAMES; i++) {
        memcpy(block + (size_t)5 * i, (const uint8_t[]){1, 0, 0, 0, 'x'}, 5);
    }
    int client = client_connect(&lobby);
    CHECK_TRUE(client_write(client, block, sizeof(block)));
    CHECK_EVENTUALLY(atomic_load(&record.frames) == FRAMES, STAGE_PATIENCE_MS);
    CHECK_EVENTUALLY(atomic_load(&record.told) == STAGE_DISPATCHERS * BURST, STAGE_PATIENCE_MS);
    (void)close(client);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_session_that_was_parked_is_read_again),
};

CHECK_MAIN("gateway.parked", cases)
