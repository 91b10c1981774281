/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Plain threads: inboxes, asking from outside, ports. */

#include <troupe/inbox.h>

#include <poll.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>

#include "base/clock.h"
#include "base/memory.h"
#include "support/runtime.h"

static stage_t stage;
static probe_t probe_;
static troupe_ref_t who;
static troupe_inbox_t *inbox;

static void begin(const troupe_inbox_options_t *options)
{
    probe_ = (probe_t){0};
    stage_open(&stage, NULL);
    who = stage_puppet_at(&stage, &probe_, 0);
    REQUIRE_OK(troupe_inbox_open(&stage.node, options, &inbox));
}

static void end(void)
{
    troupe_inbox_close(&inbox);
    CHECK_NULL(inbox);
    stage_close(&stage);
}

typedef struct batch {
    uint64_t first;
    uint64_t len;
} batch_t;

static troupe_err_t send_batch(troupe_actor_t *self, probe_t *probe, void *argument)
{
    const batch_t *batch = argument;
    (void)probe;
    for (uint64_t i = 0; i < batch->len; i++) {
        CHECK_OK(puppet_tell(self, troupe_inbox_ref(inbox), batch->first + i));
    }
    return TROUPE_OK;
}

static void send_numbers(uint64_t first, uint64_t len)
{
    batch_t batch = {first, len};
    CHECK_OK(stage_do(&stage, who, send_batch, &batch));
}

static uint64_t letter_number(const troupe_letter_t *letter)
{
    uint64_t number = 0;
    const troupe_message_t *message = troupe_letter_message(letter);
    CHECK_EQ_U64(message->size, sizeof(number));
    memcpy(&number, message->body, sizeof(number));
    return number;
}

/* ---- receiving ------------------------------------------------------------------------------- */

static void letters_come_in_order_with_their_sender(void)
{
    begin(NULL);
    send_numbers(0, 100);
    for (uint64_t i = 0; i < 100; i++) {
        troupe_letter_t *letter = NULL;
        REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
        CHECK_EQ_U64(letter_number(letter), i);
        CHECK_TRUE(troupe_ref_equal(troupe_letter_message(letter)->sender, who));
        troupe_letter_free(&letter);
        CHECK_NULL(letter);
        troupe_letter_free(&letter); /* NULL does nothing. */
    }
    end();
}

static void receiving_waits_no_longer_than_its_time(void)
{
    troupe_letter_t *letter = NULL;
    begin(NULL);
    CHECK_ERR(troupe_inbox_receive(inbox, 0, &letter), TROUPE_EAGAIN);
    uint64_t from = trp_clock_now();
    CHECK_ERR(troupe_inbox_receive(inbox, 20, &letter), TROUPE_ETIMEOUT);
    CHECK_GE_U64(trp_clock_now() - from, 20 * TRP_NS_PER_MS);
    CHECK_ERR(troupe_inbox_receive(NULL, 0, &letter), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_receive(inbox, 0, NULL), TROUPE_EINVAL);
    CHECK_NULL(letter);
    end();
}

/* Whether the descriptor is readable, as an event loop sees it. */
static bool fd_is_ready(int epoll_fd, int timeout_ms)
{
    struct epoll_event event;
    return epoll_wait(epoll_fd, &event, 1, timeout_ms) == 1;
}

static void the_descriptor_is_readable_while_a_letter_waits(void)
{
    struct epoll_event event = {.events = EPOLLIN};
    troupe_letter_t *letter = NULL;
    begin(NULL);
    int epoll_fd = epoll_create1(EPOLL_CLOEXEC);
    REQUIRE(epoll_ctl(epoll_fd, EPOLL_CTL_ADD, troupe_inbox_fd(inbox), &event) == 0);
    for (int round = 0; round < 100; round++) {
        CHECK_FALSE(fd_is_ready(epoll_fd, 0));
        send_numbers(0, 2);
        CHECK_TRUE(fd_is_ready(epoll_fd, STAGE_PATIENCE_MS));
        REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
        troupe_letter_free(&letter);
        CHECK_TRUE(fd_is_ready(epoll_fd, STAGE_PATIENCE_MS));
        REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
        troupe_letter_free(&letter);
    }
    (void)close(epoll_fd);
    end();
}

static void a_descriptor_that_is_first_asked_for_late_shows_what_waits(void)
{
    troupe_letter_t *letter = NULL;
    begin(NULL);
    send_numbers(0, 2);
    REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
    troupe_letter_free(&letter);
    struct pollfd polled = {.fd = troupe_inbox_fd(inbox), .events = POLLIN};
    CHECK_EQ_I64(poll(&polled, 1, STAGE_PATIENCE_MS), 1);
    REQUIRE_OK(troupe_inbox_receive(inbox, 0, &letter));
    troupe_letter_free(&letter);
    CHECK_EQ_I64(poll(&polled, 1, 0), 0);
    end();
}

static void more_letters_than_the_queue_holds_are_dead_letters(void)
{
    troupe_inbox_options_t options = TROUPE_INBOX_OPTIONS_INIT;
    options.queue_len_max = 10;
    options.name = "in box";
    begin(&options);
    send_numbers(0, 25);
    CHECK_EVENTUALLY(stage_stats(&stage).user.dropped[TROUPE_DROP_MAILBOX_FULL] == 15,
                     STAGE_PATIENCE_MS);
    for (uint64_t i = 0; i < 10; i++) {
        troupe_letter_t *letter = NULL;
        REQUIRE_OK(troupe_inbox_receive(inbox, 0, &letter));
        CHECK_EQ_U64(letter_number(letter), i);
        troupe_letter_free(&letter);
    }
    troupe_ref_t found = troupe_ref_none();
    CHECK_OK(troupe_node_lookup(&stage.node, "/user/in%20box", &found));
    CHECK_TRUE(troupe_ref_equal(found, troupe_inbox_ref(inbox)));
    end();
}

static void the_name_of_a_closed_inbox_is_free(void)
{
    const troupe_inbox_options_t options = {.name = "room"};
    begin(&options);
    for (int i = 0; i < 3000; i++) {
        troupe_inbox_close(&inbox);
        REQUIRE_OK(troupe_inbox_open(&stage.node, &options, &inbox));
    }
    end();
}

static troupe_err_t send_without_memory(troupe_actor_t *self, probe_t *probe, void *argument)
{
    trp_memory_fail_after(0);
    return send_batch(self, probe, argument);
}

static void a_letter_needs_no_memory_of_its_own(void)
{
    troupe_letter_t *letter = NULL;
    batch_t batch = {1, 1};
    begin(NULL);
    send_numbers(0, 1); /* What tells itself need is there from then on. */
    REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
    troupe_letter_free(&letter);
    stage_post(&stage, who, send_without_memory, &batch);
    check_pause(100);
    (void)trp_memory_fail_off();
    REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
    troupe_letter_free(&letter);
    CHECK_EQ_U64(stage_stats(&stage).user.dropped[TROUPE_DROP_MAILBOX_FULL], 0);
    end();
}

static troupe_err_t send_large(troupe_actor_t *self, probe_t *probe, void *argument)
{
    static const char body[1000];
    (void)probe;
    for (uint64_t i = 0; i < *(const uint64_t *)argument; i++) {
        CHECK_OK(troupe_tell(self, troupe_inbox_ref(inbox), TROUPE_TYPE_BYTES, body, sizeof(body)));
    }
    return TROUPE_OK;
}

static void more_bytes_than_the_queue_holds_are_dead_letters(void)
{
    troupe_inbox_options_t options = TROUPE_INBOX_OPTIONS_INIT;
    troupe_letter_t *letter = NULL;
    uint64_t len = 25;
    options.queue_size_max = 10000;
    begin(&options);
    CHECK_OK(stage_do(&stage, who, send_large, &len));
    CHECK_EVENTUALLY(stage_stats(&stage).user.dropped[TROUPE_DROP_MAILBOX_FULL] == 15,
                     STAGE_PATIENCE_MS);
    for (uint64_t i = 0; i < 10; i++) {
        REQUIRE_OK(troupe_inbox_receive(inbox, 0, &letter));
        troupe_letter_free(&letter);
    }
    send_numbers(7, 1); /* What was read makes room. */
    REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
    CHECK_EQ_U64(letter_number(letter), 7);
    troupe_letter_free(&letter);
    end();
}

static void an_inbox_may_be_closed_while_it_is_full(void)
{
    begin(NULL);
    send_numbers(0, 1000);
    end();
    begin(NULL);
    stage_post(&stage, who, send_batch, &(batch_t){0, 0});
    end();
}

/* Otherwise the readers of different inboxes would take one cache line from each other. */
static void a_reader_rarely_writes_the_counters_of_the_whole_node(void)
{
    enum { LEN = 1000 };
    begin(NULL);
    send_numbers(0, LEN);
    const trp_depot_t *depot = stage.node.runtime->depot;
    const _Atomic uint32_t *refs = &trp_runtime_core(stage.node.runtime)->refs;
    uint64_t sum = 0;
    uint32_t changes = 0;
    for (uint32_t i = 0; i < 2 * LEN; i++) {
        static troupe_letter_t *letter;
        if (letter == NULL) {
            REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
        } else {
            troupe_letter_free(&letter);
        }
        const uint64_t before = sum;
        sum = atomic_load(&depot->used) + atomic_load(&depot->pinned) + atomic_load(refs);
        changes += sum != before;
    }
    CHECK_LE_U64(changes, LEN / 4);
    end();
}

static void a_letter_may_outlive_its_inbox(void)
{
    troupe_letter_t *letter = NULL;
    begin(NULL);
    send_numbers(7, 1);
    REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
    troupe_inbox_close(&inbox);
    CHECK_EQ_U64(letter_number(letter), 7);
    troupe_letter_free(&letter);
    stage_close(&stage);
}

static void a_letter_may_outlive_its_node(void)
{
    troupe_type_options_t options = TROUPE_TYPE_OPTIONS_INIT;
    troupe_letter_t *letters[2] = {NULL};
    static uint8_t large[100000]; /* In a body of its own. */
    troupe_type_t bulk = {0};
    begin(NULL);
    send_numbers(7, 1);
    options.name = "bulk";
    options.size_max = sizeof(large);
    CHECK_OK(troupe_type_register(&stage.node, &options, &bulk));
    large[sizeof(large) - 1] = 9;
    CHECK_OK(troupe_inbox_tell(inbox, troupe_inbox_ref(inbox), bulk, large, sizeof(large),
                               STAGE_PATIENCE_MS));
    for (size_t i = 0; i < 2; i++) {
        REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letters[i]));
    }
    troupe_inbox_close(&inbox);
    troupe_port_close(&stage.port);
    trp_runtime_destroy(&stage.node.runtime);
    CHECK_EQ_U64(letter_number(letters[0]), 7);
    const troupe_message_t *message = troupe_letter_message(letters[1]);
    CHECK_EQ_U64(((const uint8_t *)message->body)[sizeof(large) - 1], 9);
    troupe_letter_free(&letters[0]);
    troupe_letter_free(&letters[1]);
    CHECK_EQ_I64(trp_memory_live(), stage.memory_before);
}

/* What flows into an inbox comes back to the senders: no memory is taken for good. */
static void a_flood_into_an_inbox_takes_no_more_memory(void)
{
    begin(NULL);
    size_t bytes = 0;
    uint64_t rounds = check_count(200, 2000);
    for (uint64_t round = 0; round < rounds; round++) {
        send_numbers(0, 500);
        for (uint64_t i = 0; i < 500; i++) {
            troupe_letter_t *letter = NULL;
            REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
            troupe_letter_free(&letter);
        }
        if (round == 20) {
            bytes = trp_depot_kept(stage.node.runtime->depot);
        }
    }
    CHECK_LE_U64(trp_depot_kept(stage.node.runtime->depot), bytes + (size_t)256 * 1024);
    end();
}

/* ---- asking ---------------------------------------------------------------------------------- */

static troupe_err_t answer(troupe_actor_t *self, probe_t *probe, const troupe_message_t *message)
{
    (void)probe;
    return troupe_reply(self, message->type, message->body, message->size);
}

static troupe_err_t ask_number(troupe_ref_t to, uint64_t number, uint32_t timeout_ms)
{
    troupe_letter_t *letter = NULL;
    troupe_err_t err = troupe_inbox_ask(inbox, to, TROUPE_TYPE_BYTES, &number, sizeof(number),
                                        timeout_ms, &letter);
    CHECK_EQ_U64(letter != NULL, err == TROUPE_OK);
    if (err == TROUPE_OK) {
        CHECK_EQ_U64(letter_number(letter), number);
        CHECK_TRUE(troupe_ref_equal(troupe_letter_message(letter)->sender, to));
    }
    troupe_letter_free(&letter);
    return err;
}

static void a_thread_asks_and_gets_the_answer(void)
{
    begin(NULL);
    probe_.on_message = answer;
    for (uint64_t i = 0; i < 200; i++) {
        CHECK_OK(ask_number(who, i, 60000));
    }
    end();
}

static void a_thread_that_asks_is_told_of_failures(void)
{
    char big[TROUPE_BODY_SIZE_MAX + 1] = {0};
    troupe_letter_t *letter = NULL;
    begin(NULL);
    uint64_t from = trp_clock_now();
    CHECK_ERR(ask_number(who, 1, 20), TROUPE_ETIMEOUT);
    CHECK_GE_U64(trp_clock_now() - from, 20 * TRP_NS_PER_MS);
    troupe_port_kill(stage.port, who);
    CHECK_TRUE(stage_is_gone(&stage, who));
    CHECK_ERR(ask_number(who, 1, 3600000), TROUPE_ENOACTOR);
    CHECK_ERR(ask_number((troupe_ref_t){4711, who.id}, 1, 3600000), TROUPE_ENODE);
    CHECK_ERR(ask_number(who, 1, 0), TROUPE_EINVAL);
    CHECK_ERR(ask_number(troupe_ref_none(), 1, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_ask(NULL, who, TROUPE_TYPE_BYTES, NULL, 0, 1, &letter), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_ask(inbox, who, TROUPE_TYPE_BYTES, NULL, 5, 1, &letter), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_ask(inbox, who, TROUPE_TYPE_BYTES, big, sizeof(big), 1, &letter),
              TROUPE_ETOOBIG);
    CHECK_ERR(troupe_inbox_ask(inbox, who, (troupe_type_t){0}, NULL, 0, 1, &letter), TROUPE_ETYPE);
    end();
}

static _Atomic bool may_go_on;

static troupe_err_t keep_busy(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)argument;
    probe_note(probe, 0);
    CHECK_TRUE(CHECK_WAIT(atomic_load(&may_go_on), STAGE_PATIENCE_MS));
    return TROUPE_OK;
}

/* An actor holds the dispatcher of the inbox. */
static void an_ask_ends_in_time_while_the_inboxs_dispatcher_is_busy(void)
{
    probe_t other = {.on_message = answer};
    begin(NULL);
    atomic_store(&may_go_on, false);
    uint32_t place = trp_id_dispatcher(troupe_inbox_ref(inbox).id);
    troupe_ref_t holder = stage_puppet_at(&stage, &probe_, place);
    troupe_ref_t asked = stage_puppet_at(&stage, &other, 1 - place);
    stage_post(&stage, holder, keep_busy, NULL);
    CHECK_EVENTUALLY(probe_count(&probe_, PROBE_NOTE) == 1, STAGE_PATIENCE_MS);
    CHECK_ERR(ask_number(asked, 1, 20), TROUPE_ETIMEOUT);
    CHECK_EQ_U64(atomic_load(&may_go_on), false);
    atomic_store(&may_go_on, true);
    CHECK_OK(ask_number(asked, 2, STAGE_PATIENCE_MS));
    CHECK_EQ_U64(probe_count(&other, PROBE_MESSAGE), 1); /* The first was not sent any more. */
    end();
}

static _Atomic uint64_t questions;

static troupe_err_t answer_late(troupe_actor_t *self, probe_t *probe,
                                const troupe_message_t *message)
{
    atomic_fetch_add(&questions, 1);
    CHECK_TRUE(CHECK_WAIT(atomic_load(&may_go_on), STAGE_PATIENCE_MS));
    return answer(self, probe, message);
}

/* The answer is there, but the inbox's actor has not had its turn when the time is over. */
static void an_answer_that_nobody_waits_for_is_counted(void)
{
    probe_t other = {.on_message = answer_late};
    begin(NULL);
    atomic_store(&may_go_on, false);
    atomic_store(&questions, 0);
    uint32_t place = trp_id_dispatcher(troupe_inbox_ref(inbox).id);
    troupe_ref_t asked = stage_puppet_at(&stage, &other, 1 - place);
    /* On a busy machine its time may be over before it is sent. */
    for (uint32_t ms = 20; atomic_load(&questions) == 0 && ms < STAGE_PATIENCE_MS; ms *= 2) {
        CHECK_ERR(ask_number(asked, 1, ms), TROUPE_ETIMEOUT);
    }
    atomic_store(&may_go_on, true);
    /* A question whose time is over before the actor's turn is skipped, and counts too. */
    CHECK_EVENTUALLY(stage_stats(&stage).user.dropped[TROUPE_DROP_LATE_REPLY] > 0 &&
                         stage_stats(&stage).user.dropped[TROUPE_DROP_LATE_REPLY] ==
                             atomic_load(&questions) + stage_stats(&stage).expired,
                     STAGE_PATIENCE_MS);
    end();
}

static void a_large_question_and_answer_arrive_whole(void)
{
    static char big[TROUPE_BODY_SIZE_MAX];
    troupe_letter_t *letter = NULL;
    begin(NULL);
    probe_.on_message = answer;
    for (size_t i = 0; i < sizeof(big); i++) {
        big[i] = (char)(i * 31);
    }
    REQUIRE_OK(troupe_inbox_ask(inbox, who, TROUPE_TYPE_BYTES, big, sizeof(big), 60000, &letter));
    const troupe_message_t *message = troupe_letter_message(letter);
    CHECK_EQ_BYTES(message->body, message->size, big, sizeof(big));
    troupe_letter_free(&letter);
    end();
}

static troupe_err_t ask_inside(troupe_actor_t *self, probe_t *probe, void *argument)
{
    troupe_letter_t *letter = NULL;
    troupe_stats_t stats = {.size = sizeof(stats)};
    (void)probe;
    (void)argument;
    CHECK_ERR(troupe_inbox_ask(inbox, troupe_self(self), TROUPE_TYPE_BYTES, NULL, 0, 1, &letter),
              TROUPE_ETHREAD);
    CHECK_ERR(troupe_node_spawn(&stage.node, &puppet_behavior, NULL, NULL), TROUPE_ETHREAD);
    CHECK_ERR(troupe_node_stats(&stage.node, 1, &stats), TROUPE_ETHREAD);
    return TROUPE_OK;
}

static void what_waits_is_refused_on_a_dispatcher(void)
{
    begin(NULL);
    CHECK_OK(stage_do(&stage, who, ask_inside, NULL));
    end();
}

static void the_inbox_is_the_sender_of_what_it_tells(void)
{
    begin(NULL);
    probe_.on_message = answer;
    uint64_t number = 5;
    CHECK_OK(troupe_inbox_tell(inbox, who, TROUPE_TYPE_BYTES, &number, sizeof(number), 0));
    troupe_letter_t *letter = NULL;
    REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
    CHECK_EQ_U64(letter_number(letter), 5);
    troupe_letter_free(&letter);
    CHECK_ERR(troupe_inbox_tell(NULL, who, TROUPE_TYPE_BYTES, NULL, 0, 0), TROUPE_EINVAL);
    end();
}

typedef struct asker {
    uint64_t len;
    _Atomic uint64_t *faults;
    uint64_t index;
} asker_t;

static void *asker_run(void *argument)
{
    asker_t *asker = argument;
    for (uint64_t i = 0; i < asker->len; i++) {
        atomic_fetch_add(asker->faults,
                         ask_number(who, asker->index << 32 | i, 60000) != TROUPE_OK);
    }
    return NULL;
}

static void many_threads_ask_by_one_inbox(void)
{
    enum { ASKERS = 6 };
    pthread_t threads[ASKERS];
    asker_t askers[ASKERS];
    _Atomic uint64_t faults = 0;
    begin(NULL);
    probe_.on_message = answer;
    for (uint64_t i = 0; i < ASKERS; i++) {
        askers[i] = (asker_t){check_count(200, 20000), &faults, i};
        REQUIRE(pthread_create(&threads[i], NULL, asker_run, &askers[i]) == 0);
    }
    for (size_t i = 0; i < ASKERS; i++) {
        (void)pthread_join(threads[i], NULL);
    }
    CHECK_EQ_U64(atomic_load(&faults), 0);
    end();
}

typedef struct reader {
    _Atomic uint64_t *got;
    _Atomic uint64_t *sum;
    uint64_t len;
} reader_t;

static void *reader_run(void *argument)
{
    reader_t *reader = argument;
    while (atomic_load(reader->got) < reader->len) {
        troupe_letter_t *letter = NULL;
        if (troupe_inbox_receive(inbox, 5, &letter) == TROUPE_OK) {
            atomic_fetch_add(reader->sum, letter_number(letter));
            troupe_letter_free(&letter);
            atomic_fetch_add(reader->got, 1);
        }
    }
    return NULL;
}

static void many_threads_read_one_inbox_and_each_letter_goes_to_one(void)
{
    enum { READERS = 4 };
    pthread_t threads[READERS];
    _Atomic uint64_t got = 0;
    _Atomic uint64_t sum = 0;
    begin(NULL);
    reader_t reader = {&got, &sum, check_count(5000, 300000)};
    for (size_t i = 0; i < READERS; i++) {
        REQUIRE(pthread_create(&threads[i], NULL, reader_run, &reader) == 0);
    }
    for (uint64_t i = 0; i < reader.len; i += 100) {
        send_numbers(i, 100);
    }
    for (size_t i = 0; i < READERS; i++) {
        (void)pthread_join(threads[i], NULL);
    }
    CHECK_EQ_U64(atomic_load(&sum), reader.len * (reader.len - 1) / 2);
    end();
}

/* It unwinds the stack as a C++ exception does. */
static bool exit_at_150(const troupe_letter_t *letter, void *context)
{
    if (letter_number(letter) == 150) {
        pthread_exit(context);
    }
    return true;
}

static void *run_until_exit(void *argument)
{
    (void)!troupe_inbox_run(inbox, STAGE_PATIENCE_MS, exit_at_150, argument);
    return NULL;
}

static void a_run_that_is_unwound_loses_and_leaks_nothing(void)
{
    pthread_t thread;
    begin(NULL);
    send_numbers(0, 1000);
    CHECK_EVENTUALLY(stage_stats(&stage).user.in_flight == 1000, STAGE_PATIENCE_MS);
    REQUIRE(pthread_create(&thread, NULL, run_until_exit, NULL) == 0);
    (void)pthread_join(thread, NULL);
    for (uint64_t i = 151; i < 1000; i++) {
        troupe_letter_t *letter = NULL;
        REQUIRE_OK(troupe_inbox_receive(inbox, STAGE_PATIENCE_MS, &letter));
        CHECK_EQ_U64(letter_number(letter), i);
        troupe_letter_free(&letter);
    }
    end();
}

/* ---- the end --------------------------------------------------------------------------------- */

static void *wait_run(void *argument)
{
    troupe_letter_t *letter = NULL;
    *(troupe_err_t *)argument = troupe_inbox_receive(inbox, 600000, &letter);
    return NULL;
}

static void a_thread_that_waits_as_the_users_stop_is_told(void)
{
    pthread_t thread;
    troupe_err_t err = TROUPE_OK;
    begin(NULL);
    REQUIRE(pthread_create(&thread, NULL, wait_run, &err) == 0);
    CHECK_OK(trp_runtime_stop_users(stage.node.runtime, UINT64_MAX / 2));
    (void)pthread_join(thread, NULL);
    CHECK_ERR(err, TROUPE_ESTOPPED);
    troupe_letter_t *letter = NULL;
    CHECK_ERR(troupe_inbox_receive(inbox, 0, &letter), TROUPE_ESTOPPED);
    CHECK_ERR(ask_number(who, 1, 1000), TROUPE_ESTOPPED);
    troupe_inbox_t *another = NULL;
    CHECK_ERR(troupe_inbox_open(&stage.node, NULL, &another), TROUPE_ESTOPPED);
    end();
}

static void options_that_make_no_sense_are_refused(void)
{
    troupe_inbox_options_t options = TROUPE_INBOX_OPTIONS_INIT;
    troupe_inbox_t *another = NULL;
    begin(NULL);
    CHECK_ERR(troupe_inbox_open(NULL, NULL, &another), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_open(&stage.node, NULL, NULL), TROUPE_EINVAL);
    options.name = "$";
    CHECK_ERR(troupe_inbox_open(&stage.node, &options, &another), TROUPE_EINVAL);
    options.name = NULL;
    options.size--;
    CHECK_ERR(troupe_inbox_open(&stage.node, &options, &another), TROUPE_EINVAL);
    CHECK_NULL(another);
    troupe_inbox_close(&another);
    troupe_inbox_close(NULL);
    end();
}

static void without_descriptors_opening_is_a_system_error(void)
{
    struct rlimit before;
    troupe_inbox_t *none = NULL;
    stage_open(&stage, NULL);
    REQUIRE(getrlimit(RLIMIT_NOFILE, &before) == 0);
    REQUIRE(setrlimit(RLIMIT_NOFILE, &(struct rlimit){0, before.rlim_max}) == 0);
    const troupe_err_t err = troupe_inbox_open(&stage.node, NULL, &none);
    REQUIRE(setrlimit(RLIMIT_NOFILE, &before) == 0);
    CHECK_ERR(err, TROUPE_ESYSTEM);
    stage_close(&stage);
}

static const check_case_t cases[] = {
    CHECK_CASE(without_descriptors_opening_is_a_system_error),
    CHECK_CASE(letters_come_in_order_with_their_sender),
    CHECK_CASE(receiving_waits_no_longer_than_its_time),
    CHECK_CASE(the_descriptor_is_readable_while_a_letter_waits),
    CHECK_CASE(a_descriptor_that_is_first_asked_for_late_shows_what_waits),
    CHECK_CASE(more_letters_than_the_queue_holds_are_dead_letters),
    CHECK_CASE(the_name_of_a_closed_inbox_is_free),
    CHECK_CASE(a_letter_needs_no_memory_of_its_own),
    CHECK_CASE(more_bytes_than_the_queue_holds_are_dead_letters),
    CHECK_CASE(an_inbox_may_be_closed_while_it_is_full),
    CHECK_CASE(a_reader_rarely_writes_the_counters_of_the_whole_node),
    CHECK_CASE(a_letter_may_outlive_its_inbox),
    CHECK_CASE(a_letter_may_outlive_its_node),
    CHECK_CASE(a_flood_into_an_inbox_takes_no_more_memory),
    CHECK_CASE(a_thread_asks_and_gets_the_answer),
    CHECK_CASE(a_thread_that_asks_is_told_of_failures),
    CHECK_CASE(an_ask_ends_in_time_while_the_inboxs_dispatcher_is_busy),
    CHECK_CASE(an_answer_that_nobody_waits_for_is_counted),
    CHECK_CASE(a_large_question_and_answer_arrive_whole),
    CHECK_CASE(what_waits_is_refused_on_a_dispatcher),
    CHECK_CASE(the_inbox_is_the_sender_of_what_it_tells),
    CHECK_CASE(many_threads_ask_by_one_inbox),
    CHECK_CASE(many_threads_read_one_inbox_and_each_letter_goes_to_one),
    CHECK_CASE(a_run_that_is_unwound_loses_and_leaks_nothing),
    CHECK_CASE(a_thread_that_waits_as_the_users_stop_is_told),
    CHECK_CASE(options_that_make_no_sense_are_refused),
};

CHECK_MAIN("actor.inbox", cases)
