/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A session that is behind with its mail delays neither its senders nor its own end. */

#include "actor/api/mailbox.h"
#include "actor/flow/receiver/client_pacing.h"
#include "lobby.h"

#define FOREVER_MS 600000u
#define MINUTE_MS 60000u
#define BODY_SIZE 32768u
#define FULL_LEN ((uint32_t)(TRP_MAILBOX_SIZE_MAX / BODY_SIZE))

static lobby_t lobby;
static lobby_book_t book;
static latest_t session;
static bool never_waits;

/* Any frame blocks the session. With "t", its client is trusted. */
static troupe_err_t busy_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (*(const char *)message->body == 't') {
        CHECK_OK(troupe_session_trust(self));
    }
    latest_set(&session, troupe_self(self));
    atomic_fetch_add(&book.opened, 1);
    return troupe_hold(self, FOREVER_MS);
}

static void busy_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    lobby_note_end(&book, self);
}

static int begin(const char *frame, size_t ceiling)
{
    static const troupe_behavior_t busy = {
        .size = sizeof(busy), .name = "busy", .receive = busy_receive, .stop = busy_stop};
    memset(&book, 0, sizeof(book));
    lobby_prepare(&lobby, &busy);
    lobby.runtime.stall_ms = FOREVER_MS;
    lobby.runtime.ceiling = ceiling;
    lobby.runtime.never_wait_for_clients = never_waits;
    lobby_start(&lobby);
    const int client = client_connect(&lobby);
    REQUIRE(client_send(client, frame, 1));
    CHECK_EVENTUALLY(atomic_load(&book.opened) == 1, STAGE_PATIENCE_MS);
    return client;
}

static void finish(int client)
{
    troupe_port_kill(lobby.stage.port, latest_ref(&session));
    (void)close(client);
    lobby_close(&lobby);
}

/* Sends until the session ends or a send fails. The counting waits for the dispatchers. */
static troupe_err_t flood(uint32_t len, uint32_t timeout_ms)
{
    static const char body[BODY_SIZE];
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < len && err == TROUPE_OK && atomic_load(&book.closed) == 0; i++) {
        err = troupe_port_tell(lobby.stage.port, latest_ref(&session), troupe_ref_none(), TROUPE_TYPE_BYTES, body,
                               sizeof(body), timeout_ms);
        if (i % 16 == 0) {
            (void)stage_stats(&lobby.stage);
        }
    }
    return err;
}

static void a_busy_client_falls_behind_alone_and_is_closed_at_the_bound(void)
{
    const int client = begin("b", 0);
    CHECK_OK(flood(FULL_LEN - 1, STAGE_PATIENCE_MS));
    CHECK_EQ_U64(stage_stats(&lobby.stage).user.dropped[TROUPE_DROP_MAILBOX_FULL], 0);
    CHECK_EQ_U64(atomic_load(&book.closed), 0);
    CHECK_OK(flood(FULL_LEN, STAGE_PATIENCE_MS));
    CHECK_EVENTUALLY(lobby_info(&lobby).ended[TROUPE_SESSION_SLOW] == 1, STAGE_PATIENCE_MS);
    finish(client);
}

static void a_busy_client_is_closed_before_the_node_runs_out_of_memory(void)
{
    const int client = begin("b", TRP_MAILBOX_SIZE_MAX);
    CHECK_OK(flood(FULL_LEN, STAGE_PATIENCE_MS));
    CHECK_EVENTUALLY(lobby_info(&lobby).ended[TROUPE_SESSION_SLOW] == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(stage_stats(&lobby.stage).user.dropped[TROUPE_DROP_OVERLOAD], 0);
    finish(client);
}

static void a_trusted_client_keeps_its_senders_waiting(void)
{
    const int client = begin("t", 0);
    CHECK_ERR(flood(2 * FULL_LEN, 700), TROUPE_EFULL);
    CHECK_EQ_U64(atomic_load(&book.closed), 0);
    CHECK_ERR(troupe_session_trust(NULL), TROUPE_EINVAL);
    finish(client);
}

static void a_poison_ends_a_session_whose_mail_waits(void)
{
    const int client = begin("b", 0);
    CHECK_OK(flood(2, STAGE_PATIENCE_MS));
    troupe_port_poison(lobby.stage.port, latest_ref(&session));
    CHECK_TRUE(client_is_closed(client));
    CHECK_EQ_I64(atomic_load(&book.last_end), TROUPE_SESSION_BY_ACTOR);
    finish(client);
}

static void a_hold_does_not_outlast_a_broken_connection(void)
{
    client_reset(begin("b", 0));
    CHECK_EVENTUALLY(lobby_info(&lobby).ended[TROUPE_SESSION_LOST] == 1, STAGE_PATIENCE_MS);
    lobby_close(&lobby);
}

/* How long a client slows its senders, up to a minute, if it takes that many kilobytes at once every `step_ms`. */
static uint32_t pacing_ms(trp_client_pacing_t pacing, bool is_half_full, uint64_t kb, uint32_t step_ms)
{
    uint32_t ms = 0;
    while (ms < MINUTE_MS && trp_client_pacing_may_slow(&pacing, is_half_full, trp_clock_from_ms(ms))) {
        ms++;
        trp_client_pacing_add(&pacing, TRP_NS_PER_MS, ms % step_ms == 0 ? kb : 0, 1000);
    }
    return ms;
}

static void a_client_slows_its_senders_only_while_it_keeps_the_pace(void)
{
    const trp_client_pacing_t fresh = {0};
    const trp_client_pacing_t punished = {.penalty_until = TRP_CLIENT_PENALTY_NS};
    CHECK_EQ_U64(pacing_ms(fresh, false, 4, 1), MINUTE_MS);
    CHECK_EQ_U64(pacing_ms(punished, true, 4, 1), MINUTE_MS);
    CHECK_EQ_U64(pacing_ms(fresh, false, 0, 1), 100);
    CHECK_EQ_U64(pacing_ms(fresh, true, 0, 1), 2000);
    CHECK_EQ_U64(pacing_ms(punished, true, 0, 1), 100);
    CHECK_LT_U64(pacing_ms(fresh, true, 1, 1), 3000);
}

/* 6 MB a second, as a socket takes them. */
static void a_client_that_reads_in_steps_has_not_stalled(void)
{
    CHECK_EQ_U64(pacing_ms((trp_client_pacing_t){0}, true, 1800, 300), MINUTE_MS);
}

/* A sender that had to wait would get EFULL. */
static void an_owner_can_keep_clients_from_slowing_any_sender(void)
{
    never_waits = true;
    const int client = begin("b", 0);
    never_waits = false;
    CHECK_OK(flood(2 * FULL_LEN, 700));
    CHECK_EVENTUALLY(lobby_info(&lobby).ended[TROUPE_SESSION_SLOW] == 1, STAGE_PATIENCE_MS);
    finish(client);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_busy_client_falls_behind_alone_and_is_closed_at_the_bound),
    CHECK_CASE(a_busy_client_is_closed_before_the_node_runs_out_of_memory),
    CHECK_CASE(a_trusted_client_keeps_its_senders_waiting),
    CHECK_CASE(a_client_that_reads_in_steps_has_not_stalled),
    CHECK_CASE(a_poison_ends_a_session_whose_mail_waits),
    CHECK_CASE(a_hold_does_not_outlast_a_broken_connection),
    CHECK_CASE(a_client_slows_its_senders_only_while_it_keeps_the_pace),
    CHECK_CASE(an_owner_can_keep_clients_from_slowing_any_sender),
};

CHECK_MAIN("gateway.pacing", cases)
