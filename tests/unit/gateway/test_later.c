/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Answers that come later than the callback that took the question: by an ask, an offload or a timer,
 * while the mailbox is held or not, and after either side has ended its part of the stream. */

#include <pthread.h>

#include "base/clock.h"
#include "gateway/listener/listener.h"
#include "lobby.h"

#define BEAT_MS 1000

/* ---- a session that answers later ------------------------------------------------------------ */

typedef struct record {
    lobby_book_t book;
    _Atomic uint64_t frames;
    _Atomic uint64_t strays; /* Callbacks on another thread than the first. */
    _Atomic uint64_t ended;  /* Times that a session was told of its client's end. */
    _Atomic int after_shut;  /* What sending says then. */
    latest_t who;            /* Session that opened. */
    troupe_ref_t oracle;
} record_t;

static record_t record;

typedef struct clerk {
    pthread_t thread;
    uint32_t open; /* Questions without an answer. */
    bool is_last;  /* The client asks nothing more. */
    bool stays;    /* All the same. */
} clerk_t;

static troupe_err_t clerk_init(troupe_actor_t *self, void *state, const void *args)
{
    clerk_t *clerk = state;
    (void)args;
    clerk->thread = pthread_self();
    latest_set(&record.who, troupe_self(self));
    atomic_fetch_add(&record.book.opened, 1);
    return TROUPE_OK;
}

static troupe_err_t clerk_answer(troupe_actor_t *self, clerk_t *clerk, const char *answer)
{
    atomic_fetch_add(&record.strays, pthread_equal(clerk->thread, pthread_self()) != 0 ? 0 : 1);
    CHECK_OK(troupe_session_send(self, answer, 2));
    troupe_release(self); /* Nothing, when it is not held. */
    clerk->open--;
    return clerk->is_last && clerk->open == 0 ? troupe_session_close(self) : TROUPE_OK;
}

static troupe_err_t clerk_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                   void *context)
{
    (void)context;
    CHECK_OK(reply->error);
    return clerk_answer(self, state, reply->message.body);
}

static troupe_err_t clerk_work(void *context)
{
    (void)context;
    check_rest();
    return TROUPE_OK;
}

static troupe_err_t clerk_on_done(troupe_actor_t *self, void *state, troupe_err_t result,
                                  void *context)
{
    const char answer[2] = {'o', (char)(uintptr_t)context};
    CHECK_OK(result);
    return clerk_answer(self, state, answer);
}

static troupe_err_t clerk_shut(troupe_actor_t *self)
{
    CHECK_OK(troupe_session_send(self, "so", 2));
    CHECK_OK(troupe_session_shut(self));
    CHECK_ERR(troupe_session_shut(self), TROUPE_ESTOPPED);
    atomic_store(&record.after_shut, (int)troupe_session_send(self, "no", 2));
    return TROUPE_OK;
}

/* "a1": the answer is "a1", by an ask; "a1h": and it takes nothing else meanwhile. */
static troupe_err_t clerk_take(troupe_actor_t *self, clerk_t *clerk, const char *question,
                               bool is_held)
{
    clerk->open++;
    if (is_held) {
        CHECK_OK(troupe_hold(self, 60000));
    }
    switch (question[0]) {
    case 'a':
        return troupe_ask(self, record.oracle, TROUPE_TYPE_BYTES, question, 2, STAGE_PATIENCE_MS,
                          clerk_on_reply, NULL);
    case 'o':
        return troupe_offload(self, clerk_work, clerk_on_done, (void *)(uintptr_t)question[1]);
    default:
        return troupe_timer_once(self, (uint64_t)question[1], 20, TROUPE_TYPE_TEXT, question, 2);
    }
}

static troupe_err_t clerk_receive(troupe_actor_t *self, void *state,
                                  const troupe_message_t *message)
{
    clerk_t *clerk = state;
    const char *body = message->body;
    if (message->type.id == TROUPE_TYPE_TEXT.id) { /* A timer's, or the test's. */
        if (body[0] == 't') {
            return clerk_answer(self, clerk, body);
        }
        (void)troupe_session_send(self, body, message->size);
        return TROUPE_OK;
    }
    atomic_fetch_add(&record.frames, 1);
    if (body[0] == 'x') {
        return clerk_shut(self);
    }
    clerk->stays = clerk->stays || body[0] == 's';
    return body[0] == 's' ? TROUPE_OK : clerk_take(self, clerk, body, message->size == 3);
}

static troupe_err_t clerk_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    clerk_t *clerk = state;
    if (signal->kind != TROUPE_SIGNAL_CLIENT_ENDED) {
        return TROUPE_OK;
    }
    atomic_fetch_add(&record.ended, 1);
    clerk->is_last = !clerk->stays;
    return clerk->is_last && clerk->open == 0 ? troupe_session_close(self) : TROUPE_OK;
}

static void clerk_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    lobby_note_end(&record.book, self);
}

static const troupe_behavior_t clerk_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "clerk",
    .state_size = sizeof(clerk_t),
    .init = clerk_init,
    .receive = clerk_receive,
    .signal = clerk_signal,
    .stop = clerk_stop,
};

/* ---- the scene ------------------------------------------------------------------------------- */

static lobby_t lobby;
static probe_t oracle_probe;

static troupe_err_t oracle_answers(troupe_actor_t *self, probe_t *probe,
                                   const troupe_message_t *message)
{
    (void)probe;
    return troupe_reply(self, message->type, message->body, message->size);
}

static void prepare(void)
{
    memset(&record, 0, sizeof(record));
    memset(&oracle_probe, 0, sizeof(oracle_probe));
    lobby_prepare(&lobby, &clerk_behavior);
}

static void begin(uint32_t half_closed_ms)
{
    prepare();
    lobby.options.session.half_closed_ms = half_closed_ms;
    lobby_start(&lobby);
    atomic_store(&oracle_probe.on_message, oracle_answers);
    record.oracle = stage_puppet(&lobby.stage, &oracle_probe, NULL);
}

static void finish(void)
{
    CHECK_EVENTUALLY(lobby_info(&lobby).connections == 0, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.book.closed), atomic_load(&record.book.opened));
    CHECK_EQ_U64(atomic_load(&record.strays), 0);
    lobby_close(&lobby);
}

static void check_answer(int client, const char *expected)
{
    char body[2] = {0, 0};
    CHECK_EQ_I64(client_receive(client, body, sizeof(body)), 2);
    CHECK_EQ_BYTES(body, 2, expected, 2);
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void what_is_begun_in_a_session_comes_back_to_it(void)
{
    static const char *const questions[] = {"a1", "o2", "t3"};
    begin(0);
    int client = client_connect(&lobby);
    for (uint32_t round = 0; round < 20; round++) {
        for (size_t i = 0; i < TRP_ARRAY_LEN(questions); i++) {
            CHECK_TRUE(client_send(client, questions[i], 2));
            check_answer(client, questions[i]);
        }
    }
    (void)close(client);
    finish();
}

/* Else the slower would be overtaken. */
static void a_session_that_holds_answers_in_the_order_of_the_questions(void)
{
    static const char *const questions[] = {"o1h", "a2h", "a3h", "o4h", "a5h", "o6h", "a7h"};
    begin(0);
    int client = client_connect(&lobby);
    for (size_t i = 0; i < TRP_ARRAY_LEN(questions); i++) {
        CHECK_TRUE(client_send(client, questions[i], 3));
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(questions); i++) {
        check_answer(client, questions[i]);
    }
    (void)close(client);
    finish();
}

static void a_client_that_has_ended_its_side_gets_answers_that_come_later(void)
{
    static const char *const questions[] = {"t1", "o2", "a3", "o4h", "a5h"};
    begin(60000);
    for (size_t i = 0; i < TRP_ARRAY_LEN(questions); i++) {
        int client = client_connect(&lobby);
        CHECK_TRUE(client_send(client, questions[i], strlen(questions[i])));
        CHECK_EQ_I64(shutdown(client, SHUT_WR), 0);
        check_answer(client, questions[i]);
        CHECK_TRUE(client_is_closed(client));
        (void)close(client);
    }
    finish();
    CHECK_EQ_U64(atomic_load(&record.ended), TRP_ARRAY_LEN(questions));
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_BY_CLIENT);
}

static void an_actor_that_stays_after_its_client_has_a_deadline(void)
{
    begin(300);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_send(client, "s", 1));
    CHECK_EQ_I64(shutdown(client, SHUT_WR), 0);
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    finish();
    CHECK_EQ_U64(atomic_load(&record.ended), 1);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_BY_CLIENT);
}

/* Long before its time is over. */
static void a_drain_ends_an_actor_that_stays_after_its_client(void)
{
    begin(600000);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_send(client, "s", 1));
    CHECK_EQ_I64(shutdown(client, SHUT_WR), 0);
    CHECK_EVENTUALLY(atomic_load(&record.ended) == 1, STAGE_PATIENCE_MS);
    CHECK_OK(troupe_listener_drain(&lobby.stage.node, lobby.listener, STAGE_PATIENCE_MS, NULL));
    CHECK_TRUE(client_is_closed(client));
    (void)close(client);
    CHECK_EQ_U64(atomic_load(&record.book.closed), 1);
    lobby_close(&lobby);
}

/* Nobody has said so: it is found out by sending. */
static void a_client_that_does_not_read_either_is_noticed_when_it_is_sent_something(void)
{
    begin(600000);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_send(client, "s", 1));
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 1, STAGE_PATIENCE_MS);
    (void)close(client);
    CHECK_EVENTUALLY(atomic_load(&record.ended) == 1, STAGE_PATIENCE_MS);
    for (uint64_t end = check_now_ms() + STAGE_PATIENCE_MS;
         check_now_ms() < end && atomic_load(&record.book.closed) == 0;) {
        (void)troupe_port_tell(lobby.stage.port, latest_ref(&record.who), troupe_ref_none(),
                               TROUPE_TYPE_TEXT, "??", 2, 0);
        (void)CHECK_WAIT(false, 20);
    }
    finish();
}

static void an_actor_may_end_its_side_and_go_on_reading(void)
{
    begin(0);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_send(client, "x", 1));
    check_answer(client, "so");
    CHECK_TRUE(client_is_closed(client));
    CHECK_EQ_I64(atomic_load(&record.after_shut), TROUPE_ESTOPPED);
    for (uint32_t i = 0; i < 100; i++) {
        CHECK_TRUE(client_send(client, "s", 1));
    }
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 101, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.book.closed), 0);
    (void)close(client);
    finish();
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_BY_CLIENT);
}

/* Who was told that nothing more comes can't be asked, and has nothing to answer. */
static void a_client_that_was_said_good_bye_to_is_not_missed_for_an_answer(void)
{
    prepare();
    lobby.options.session.heartbeat = (troupe_heartbeat_t){BEAT_MS, BEAT_MS, "beat", 4};
    lobby_start(&lobby);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_send(client, "x", 1));
    check_answer(client, "so");
    CHECK_TRUE(client_is_closed(client));
    (void)CHECK_WAIT(atomic_load(&record.book.closed) > 0, 3 * BEAT_MS);
    CHECK_TRUE(client_send(client, "s", 1));
    CHECK_EVENTUALLY(atomic_load(&record.frames) == 2, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&record.book.closed), 0);
    (void)close(client);
    finish();
}

static _Atomic bool may_answer;
static _Atomic uint64_t stashed;

static troupe_err_t oracle_waits(troupe_actor_t *self, probe_t *probe,
                                 const troupe_message_t *message)
{
    if (!atomic_load(&may_answer)) {
        atomic_fetch_add(&stashed, 1);
        return troupe_stash(self);
    }
    return oracle_answers(self, probe, message);
}

static troupe_err_t oracle_remember(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    troupe_unstash_all(self);
    return TROUPE_OK;
}

/* By default neither side may be silent for 10 min, which nobody waits for here. */
static void who_waits_for_an_answer_is_not_sent_away_as_silent(void)
{
    const uint64_t idle_ms = 500;
    begin(0);
    atomic_store(&oracle_probe.on_message, oracle_waits);
    trp_gateway_listener_t *listener = trp_gateway_find(lobby.gateway, lobby.listener.id);
    REQUIRE(listener != NULL);
    listener->source.rules.timeouts.idle_ns = idle_ms * TRP_NS_PER_MS;
    trp_gateway_listener_unref(&listener);
    int client = client_connect(&lobby);
    CHECK_TRUE(client_send(client, "a1", 2));
    CHECK_EVENTUALLY(atomic_load(&stashed) == 1, STAGE_PATIENCE_MS);
    (void)CHECK_WAIT(atomic_load(&record.book.closed) > 0, 4 * idle_ms);
    atomic_store(&may_answer, true);
    CHECK_OK(stage_do(&lobby.stage, record.oracle, oracle_remember, NULL));
    check_answer(client, "a1");
    CHECK_TRUE(client_is_closed(client));
    CHECK_EVENTUALLY(atomic_load(&record.book.closed) == 1, STAGE_PATIENCE_MS);
    CHECK_EQ_I64(atomic_load(&record.book.last_end), TROUPE_SESSION_IDLE);
    (void)close(client);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(who_waits_for_an_answer_is_not_sent_away_as_silent),
    CHECK_CASE(what_is_begun_in_a_session_comes_back_to_it),
    CHECK_CASE(a_session_that_holds_answers_in_the_order_of_the_questions),
    CHECK_CASE(a_client_that_has_ended_its_side_gets_answers_that_come_later),
    CHECK_CASE(an_actor_that_stays_after_its_client_has_a_deadline),
    CHECK_CASE(a_drain_ends_an_actor_that_stays_after_its_client),
    CHECK_CASE(a_client_that_does_not_read_either_is_noticed_when_it_is_sent_something),
    CHECK_CASE(an_actor_may_end_its_side_and_go_on_reading),
    CHECK_CASE(a_client_that_was_said_good_bye_to_is_not_missed_for_an_answer),
};

CHECK_MAIN("gateway.later", cases)
