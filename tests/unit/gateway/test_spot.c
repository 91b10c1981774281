/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Which frames are taken out of the read buffer, and which go through the mailbox, at five times the cost. */

#include "actor/delivery/deliver.h"
#include "base/bytes.h"
#include "gateway/limits.h"
#include "lobby.h"

#define FRAMES 1000u
#define FRAME_SIZE 64u /* A length, a number, and zeroes. */
#define READ_FRAMES (TRP_GATEWAY_READ_SIZE / FRAME_SIZE)

static lobby_t lobby;
static latest_t session;
static _Atomic uint32_t taken, mailed;
static _Atomic bool must_hold; /* After its next frame, until `marker` ends. */
static latest_t marker;

static troupe_err_t counter_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    latest_set(&session, troupe_self(self));
    return TROUPE_OK;
}

static troupe_err_t counter_receive(troupe_actor_t *self, void *state,
                                    const troupe_message_t *message)
{
    (void)state;
    atomic_fetch_add(&mailed, message->body == trp_message_payload(self->dispatcher->message));
    CHECK_EQ_U64(trp_load_le32(message->body), atomic_fetch_add(&taken, 1));
    if (!atomic_exchange(&must_hold, false)) {
        return TROUPE_OK;
    }
    CHECK_OK(troupe_watch(self, latest_ref(&marker)));
    return troupe_hold(self, 600000);
}

static troupe_err_t counter_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    (void)state;
    (void)signal;
    troupe_release(self);
    return TROUPE_OK;
}

static const troupe_behavior_t counter_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "counter",
    .init = counter_init,
    .receive = counter_receive,
    .signal = counter_signal,
};

static troupe_err_t mark_session(troupe_actor_t *self, probe_t *probe, void *flags)
{
    (void)probe;
    latest_set(&marker, troupe_self(self));
    troupe_actor_t *cell = trp_cell_find(self->dispatcher, latest_ref(&session).id);
    if (cell == NULL) {
        return TROUPE_ENOACTOR;
    }
    cell->flags |= *(const uint32_t *)flags;
    return TROUPE_OK;
}

/* Of a flood for a session with these flags. The slice is so long that no machine is slow. */
static uint32_t count_mailed(uint32_t flags, bool holds)
{
    static uint8_t frames[FRAMES * FRAME_SIZE];
    static probe_t probe;
    for (uint32_t i = 0; i < FRAMES; i++) {
        uint8_t *frame = frames + (size_t)i * FRAME_SIZE;
        trp_store_le32(frame, FRAME_SIZE - sizeof(i));
        trp_store_le32(frame + sizeof(i), i);
    }
    atomic_store(&must_hold, holds);
    atomic_store(&taken, 0);
    atomic_store(&mailed, 0);
    latest_set(&session, troupe_ref_none());
    lobby_prepare(&lobby, &counter_behavior);
    lobby.runtime = (trp_runtime_options_t){.dispatchers = 1, .slice_ns = 1000 * TRP_NS_PER_S};
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    CHECK_EVENTUALLY(latest_ref(&session).id != 0, STAGE_PATIENCE_MS);
    CHECK_OK(
        stage_do(&lobby.stage, stage_puppet(&lobby.stage, &probe, NULL), mark_session, &flags));
    CHECK_TRUE(client_write(client, frames, sizeof(frames)));
    if (holds) {
        CHECK_EVENTUALLY(lobby_traffic(&lobby).frames_in > 3 * READ_FRAMES, STAGE_PATIENCE_MS);
        troupe_port_kill(lobby.stage.port, latest_ref(&marker));
    }
    CHECK_EVENTUALLY(atomic_load(&taken) == FRAMES, STAGE_PATIENCE_MS);
    (void)close(client);
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
    return atomic_load(&mailed);
}

static void a_session_that_is_only_suspected_stays_on_the_spot(void)
{
    CHECK_EQ_U64(count_mailed(TRP_CELL_TIMED, false), 0);
}

static void one_that_was_slow_comes_back_when_it_is_quick(void)
{
    const uint32_t len = count_mailed(TRP_CELL_TIMED | TRP_CELL_SLOW, false);
    CHECK_GT_U64(len, 0);
    CHECK_LE_U64(len, 2 * READ_FRAMES);
}

static void one_that_holds_meanwhile_is_read_up_to_its_mark(void)
{
    CHECK_GT_U64(count_mailed(TRP_CELL_TIMED | TRP_CELL_SLOW, true), 3 * READ_FRAMES);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_session_that_is_only_suspected_stays_on_the_spot),
    CHECK_CASE(one_that_was_slow_comes_back_when_it_is_quick),
    CHECK_CASE(one_that_holds_meanwhile_is_read_up_to_its_mark),
};

CHECK_MAIN("gateway.spot", cases)
