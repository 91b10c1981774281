/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Inboxes and ports of application threads, in virtual time. */

#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define PATIENCE_MS 60000u

static troupe_sim_t *sim;
static troupe_node_t *node;
static troupe_port_t *port;
static troupe_inbox_t *inbox;

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->dispatchers = 1;
}

static void start(uint32_t bound)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    troupe_inbox_options_t inbox_options = TROUPE_INBOX_OPTIONS_INIT;
    options.nodes = 2;
    options.configure = configure;
    inbox_options.queue_len_max = bound;
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
    node = troupe_sim_node(sim, 0);
    REQUIRE_OK(troupe_port_open(node, &port));
    REQUIRE_OK(troupe_inbox_open(node, &inbox_options, &inbox));
}

static void finish(void)
{
    troupe_port_close(&port);
    troupe_inbox_close(&inbox);
    troupe_sim_destroy(&sim);
}

static void subscribe(const char *topic, troupe_slow_t slow, uint32_t len_max)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.slow = slow;
    options.queue_len_max = len_max;
    options.cluster = true;
    REQUIRE_OK(troupe_inbox_subscribe(inbox, topic, &options));
}

/* Each number has time to reach the inbox's queue. */
static void publish(const char *topic, uint32_t first, uint32_t last)
{
    for (uint32_t i = first; i <= last; i++) {
        REQUIRE_OK(troupe_port_publish(port, topic, TROUPE_TYPE_BYTES, &i, sizeof(i), PATIENCE_MS));
        troupe_sim_sleep(sim, 1);
    }
}

static uint32_t number_of(const troupe_letter_t *letter)
{
    return *(const uint32_t *)troupe_letter_message(letter)->body;
}

static void expect(uint32_t first, uint32_t last)
{
    for (uint32_t i = first; i <= last; i++) {
        troupe_letter_t *letter = NULL;
        REQUIRE_OK(troupe_inbox_receive(inbox, 0, &letter));
        CHECK_EQ_U64(number_of(letter), i);
        troupe_letter_free(&letter);
    }
}

static void expect_nothing(void)
{
    troupe_letter_t *letter = NULL;
    CHECK_ERR(troupe_inbox_receive(inbox, 0, &letter), TROUPE_EAGAIN);
}

/* Also checks the balance. */
static troupe_flow_t flow(void)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    troupe_sim_sleep(sim, 100);
    REQUIRE_OK(troupe_node_stats(node, PATIENCE_MS, &stats));
    uint64_t ended = stats.user.taken + stats.user.handed_over + stats.user.in_flight;
    for (size_t i = 0; i < TROUPE_DROP_LEN; i++) {
        ended += stats.user.dropped[i];
    }
    CHECK_EQ_U64(stats.user.made + stats.user.received, ended);
    return stats.user;
}

/* ---- one queue ------------------------------------------------------------------------------- */

static void a_message_is_in_flight_until_the_program_takes_it(void)
{
    start(0);
    subscribe("t", TROUPE_SLOW_MAILBOX, 0);
    const uint64_t taken = flow().taken;
    publish("t", 1, 100);
    CHECK_EQ_U64(flow().in_flight, 100);
    expect(1, 30);
    CHECK_EQ_U64(flow().in_flight, 70);
    CHECK_EQ_U64(flow().taken - taken, 30);
    troupe_inbox_close(&inbox);
    CHECK_EQ_U64(flow().dropped[TROUPE_DROP_STOPPED], 70);
    finish();
}

static void what_a_stopped_inbox_holds_can_be_read_or_is_counted(void)
{
    start(0);
    subscribe("t", TROUPE_SLOW_MAILBOX, 0);
    publish("t", 1, 10);
    troupe_port_kill(port, troupe_inbox_ref(inbox));
    CHECK_EQ_U64(flow().in_flight, 10);
    expect(1, 3);
    CHECK_EQ_U64(flow().in_flight, 7);
    troupe_inbox_close(&inbox);
    CHECK_EQ_U64(flow().dropped[TROUPE_DROP_STOPPED], 7);
    finish();
}

static void policies_keep_the_newest_whatever_the_bound(void)
{
    static const struct {
        uint32_t bound;
        troupe_slow_t slow;
        uint32_t first; /* The first of the messages that stay. */
        uint32_t last;
    } rows[] = {{0, TROUPE_SLOW_KEEP_LATEST, 100, 100},
                {1, TROUPE_SLOW_KEEP_LATEST, 100, 100},
                {0, TROUPE_SLOW_DROP_OLDEST, 96, 100},
                {3, TROUPE_SLOW_DROP_OLDEST, 98, 100},
                {0, TROUPE_SLOW_DROP_NEWEST, 1, 5}};
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        start(rows[i].bound);
        subscribe("t", rows[i].slow, 5);
        publish("t", 1, 100);
        CHECK_EQ_U64(troupe_inbox_dropped(inbox), 99 - (rows[i].last - rows[i].first));
        expect(rows[i].first, rows[i].last);
        expect_nothing();
        CHECK_EQ_U64(flow().in_flight, 0);
        finish();
    }
}

static void a_policy_leaves_other_subscriptions_alone(void)
{
    start(0);
    subscribe("price", TROUPE_SLOW_KEEP_LATEST, 0);
    subscribe("orders", TROUPE_SLOW_MAILBOX, 0);
    publish("orders", 1, 50);
    publish("price", 1000, 1010);
    publish("orders", 51, 100);
    publish("price", 1011, 1020);
    expect(1, 50);
    expect(1020, 1020);
    expect(51, 100);
    expect_nothing();
    finish();
}

/* While it handles 20, which is in the middle of a batch, the price changes. */
static bool change_price(const troupe_letter_t *letter, void *last)
{
    *(uint32_t *)last = number_of(letter);
    if (number_of(letter) == 20) {
        publish("price", 1001, 1001);
        CHECK_EQ_U64(flow().in_flight, 6);
    }
    return number_of(letter) < 1000;
}

static void a_run_takes_each_message_only_at_its_turn(void)
{
    uint32_t last = 0;
    start(0);
    subscribe("price", TROUPE_SLOW_KEEP_LATEST, 0);
    subscribe("orders", TROUPE_SLOW_MAILBOX, 0);
    publish("orders", 1, 25);
    publish("price", 1000, 1000);
    CHECK_OK(troupe_inbox_run(inbox, 0, change_price, &last));
    CHECK_EQ_U64(last, 1001);
    expect_nothing();
    finish();
}

/* ---- closing and time-outs ------------------------------------------------------------------- */

static void (*errand)(void);

static troupe_err_t errand_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    errand();
    return TROUPE_OK;
}

/* Runs it in a callback on the node's only dispatcher. Returns the actor. */
static troupe_ref_t in_callback(void (*run)(void))
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .receive = errand_receive};
    troupe_ref_t actor;
    errand = run;
    REQUIRE_OK(troupe_node_spawn(node, &behavior, NULL, &actor));
    REQUIRE_OK(troupe_inbox_tell(inbox, actor, TROUPE_TYPE_BYTES, "", 0, 0));
    troupe_sim_sleep(sim, 1);
    return actor;
}

static void do_nothing(void)
{
}

static void be_stuck(void)
{
    errand = do_nothing;
    troupe_sim_sleep(sim, 5000);
}

static void close_both(void)
{
    troupe_port_close(&port);
    troupe_inbox_close(&inbox);
}

static bool go_on(const troupe_letter_t *letter, void *context)
{
    (void)letter;
    (void)context;
    return true;
}

enum { RECEIVE, RUN, ASK, REQUEST, SUBSCRIBE, PUBLISH, FLUSH, CONFIRM, TELL, INBOX_TELL, CALLS };

typedef struct waiter {
    uint32_t call;
    uint32_t timeout_ms;
    troupe_port_t *port;
    troupe_inbox_t *inbox;
    troupe_ref_t actor;
    troupe_err_t err;
    uint64_t ended_ms;
} waiter_t;

static troupe_err_t waiter_call(const waiter_t *w)
{
    static const char body[4096];
    const troupe_type_t type = TROUPE_TYPE_BYTES;
    const troupe_subscribe_options_t options = {sizeof(options), .timeout_ms = w->timeout_ms};
    const troupe_confirm_options_t confirm = {sizeof(confirm), .timeout_ms = w->timeout_ms};
    troupe_letter_t *letter = NULL;
    troupe_topic_t topic;
    size_t len = 1;
    switch (w->call) {
    case RECEIVE:
        return troupe_inbox_receive(w->inbox, w->timeout_ms, &letter);
    case RUN:
        return troupe_inbox_run(w->inbox, w->timeout_ms, go_on, NULL);
    case ASK:
        return troupe_inbox_ask(w->inbox, w->actor, type, "", 0, w->timeout_ms, &letter);
    case REQUEST:
        return troupe_inbox_request(w->inbox, "t", NULL, type, "", 0, w->timeout_ms, &letter, &len);
    case SUBSCRIBE:
        return troupe_inbox_subscribe(w->inbox, "s", &options);
    case PUBLISH:
        return troupe_port_publish(w->port, "t", type, body, sizeof(body), w->timeout_ms);
    case FLUSH:
        return troupe_port_flush(w->port, w->timeout_ms);
    case CONFIRM:
        CHECK_OK(troupe_topic_open(node, "t", 1, NULL, &topic));
        return troupe_port_publish_confirmed(w->port, topic, &confirm, type, "", 0, NULL);
    case TELL:
        return troupe_port_tell(w->port, w->actor, troupe_ref_none(), type, "", 0, w->timeout_ms);
    default:
        return troupe_inbox_tell(w->inbox, w->actor, type, "", 0, w->timeout_ms);
    }
}

static void waiter_run(troupe_node_t *on, void *user)
{
    waiter_t *waiter = user;
    (void)on;
    do {
        waiter->err = waiter_call(waiter);
    } while (waiter->err == TROUPE_OK);
    waiter->ended_ms = troupe_sim_now_ms(sim);
}

/* Each kind of call waits on a thread of its own. The dispatcher is stuck before the port's first use. */
static void start_waiters(waiter_t waiters[CALLS], uint32_t timeout_ms)
{
    start(0);
    const troupe_ref_t actor = in_callback(be_stuck);
    CHECK_OK(troupe_port_publish(port, "t", TROUPE_TYPE_BYTES, "", 0, 0));
    for (uint32_t i = 0; i < CALLS; i++) {
        waiters[i] = (waiter_t){i, timeout_ms, port, inbox, actor, TROUPE_OK, 0};
        REQUIRE_OK(troupe_sim_thread(sim, 0, waiter_run, &waiters[i]));
    }
}

static void a_close_wakes_every_call_that_waits(void)
{
    waiter_t waiters[CALLS];
    start_waiters(waiters, PATIENCE_MS);
    troupe_sim_sleep(sim, 500);
    const uint64_t closed_ms = troupe_sim_now_ms(sim);
    close_both();
    CHECK_LE_U64(troupe_sim_now_ms(sim) - closed_ms, 1010);
    for (uint32_t i = 0; i < CALLS; i++) {
        CHECK_ERR(waiters[i].err, TROUPE_ESTOPPED);
        CHECK_LE_U64(waiters[i].ended_ms - closed_ms, 110);
        CHECK_ERR(waiter_call(&waiters[i]), TROUPE_ESTOPPED); /* A call that comes late. */
    }
    troupe_sim_sleep(sim, 5000);
    CHECK_GT_U64(flow().dropped[TROUPE_DROP_NO_SUBSCRIBER], 16); /* The port has published them. */
    finish();
}

static void a_stuck_dispatcher_delays_no_time_out(void)
{
    waiter_t waiters[CALLS];
    start_waiters(waiters, 250);
    const uint64_t began_ms = troupe_sim_now_ms(sim);
    troupe_sim_sleep(sim, 2000);
    for (uint32_t i = 0; i < CALLS; i++) {
        const uint64_t due_ms = i == SUBSCRIBE || i == CONFIRM ? 1250 : 250;
        CHECK_ERR(waiters[i].err, i == PUBLISH || i >= TELL ? TROUPE_EFULL : TROUPE_ETIMEOUT);
        CHECK_GE_U64(waiters[i].ended_ms - began_ms, due_ms - 1);
        CHECK_LE_U64(waiters[i].ended_ms - began_ms, due_ms + 20);
    }
    finish();
}

static bool close_at_five(const troupe_letter_t *letter, void *context)
{
    (void)context;
    if (number_of(letter) == 5) {
        troupe_inbox_close(&inbox);
    }
    return true;
}

static void callbacks_may_close(void)
{
    for (int is_run = 0; is_run < 2; is_run++) {
        start(0);
        subscribe("t", TROUPE_SLOW_MAILBOX, 0);
        publish("t", 1, 20);
        if (is_run) {
            CHECK_ERR(troupe_inbox_run(inbox, PATIENCE_MS, close_at_five, NULL), TROUPE_ESTOPPED);
        } else {
            (void)in_callback(close_both);
        }
        CHECK_NULL(inbox);
        CHECK_EQ_U64(flow().dropped[TROUPE_DROP_STOPPED], is_run ? 15 : 20);
        finish();
    }
}

/* ---- requests and replies -------------------------------------------------------------------- */

#define REFUSED 13u     /* The server fails this request, */
#define IGNORED 14u     /* and leaves this one alone. */
#define FLOOD_MAX 8000u /* Replies of 16 KiB. An inbox holds a few more, and limits senders at half. */

typedef struct server {
    uint32_t last;
    uint32_t disorder;
    uint32_t replies;
    troupe_ref_t ref;
} server_t;

/* Echoes requests, and checks that they and the publishes come in the order of their numbers. */
static void server_run(troupe_node_t *on, void *user)
{
    server_t *server = user;
    const troupe_subscribe_options_t options = {sizeof(options), .cluster = true};
    troupe_inbox_t *own = NULL;
    troupe_letter_t *letter = NULL;
    CHECK_OK(troupe_inbox_open(on, NULL, &own));
    server->ref = troupe_inbox_ref(own);
    CHECK_OK(troupe_inbox_subscribe(own, "work", &options));
    CHECK_OK(troupe_inbox_subscribe(own, "news", &options));
    while (troupe_inbox_receive(own, PATIENCE_MS, &letter) == TROUPE_OK) {
        const troupe_message_t *message = troupe_letter_message(letter);
        server->disorder += number_of(letter) < server->last ? 1 : 0;
        server->last = number_of(letter);
        if (server->last == REFUSED) {
            (void)!troupe_inbox_refuse(own, message->sender, TROUPE_EBUSY, NULL);
        } else if (server->last != IGNORED && message->type.id == TROUPE_TYPE_TEXT.id) {
            server->replies += troupe_inbox_reply(own, message->sender, message->type, message->body, message->size,
                                                  PATIENCE_MS) == TROUPE_OK;
        }
        troupe_letter_free(&letter);
    }
    troupe_inbox_close(&own);
}

static void serve(uint32_t index, server_t *server)
{
    REQUIRE_OK(troupe_sim_thread(sim, index, server_run, server));
    troupe_sim_sleep(sim, 500);
}

static void request(const char *topic, uint32_t number, size_t size, bool many)
{
    static uint32_t body[TROUPE_BODY_SIZE_MAX / sizeof(uint32_t)];
    const troupe_request_options_t options = {sizeof(options), many, .tag = 100 + number};
    const uint64_t before_ms = troupe_sim_now_ms(sim);
    body[0] = number;
    CHECK_OK(troupe_port_request(port, inbox, topic, &options, TROUPE_TYPE_TEXT, body, size, 1000));
    CHECK_LE_U64(troupe_sim_now_ms(sim) - before_ms, 1);
}

static void expect_answer(uint32_t number, troupe_err_t expected, size_t size)
{
    troupe_letter_t *letter = NULL;
    troupe_err_t error = TROUPE_EINTERNAL;
    uint64_t tag = 0;
    REQUIRE_OK(troupe_inbox_receive(inbox, PATIENCE_MS, &letter));
    CHECK_TRUE(troupe_letter_answer(letter, &tag, &error));
    CHECK_EQ_U64(tag, 100 + number);
    CHECK_ERR(error, expected);
    CHECK_EQ_U64(troupe_letter_message(letter)->size, size);
    CHECK_TRUE(size == 0 || number_of(letter) == number);
    CHECK_EQ_U64(troupe_ref_is_none(troupe_letter_message(letter)->sender), size == 0);
    troupe_letter_free(&letter);
}

static void each_request_of_a_port_gets_its_last_answer(void)
{
    static const size_t sizes[] = {4, 1000, 65480, TROUPE_BODY_SIZE_MAX};
    for (uint32_t index = 0; index < 2; index++) {
        server_t server = {0};
        start(0);
        serve(index, &server);
        for (uint32_t i = 0; i < 4; i++) {
            request("work", i, sizes[i], false);
            expect_answer(i, TROUPE_OK, sizes[i]);
        }
        request("nobody", 5, 4, false);
        expect_answer(5, TROUPE_ENOSUBSCRIBER, 0);
        request("work", 6, 4, true);
        request("work", REFUSED, 4, false);
        expect_answer(6, TROUPE_OK, 4);
        expect_answer(REFUSED, TROUPE_EBUSY, 0);
        expect_answer(6, TROUPE_ETIMEOUT, 0);
        request("work", IGNORED, 4, false);
        troupe_port_close(&port);
        expect_answer(IGNORED, TROUPE_ESTOPPED, 0);
        CHECK_EQ_U64(flow().in_flight, 0);
        finish();
    }
}

static troupe_err_t shop_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    const troupe_subscribe_options_t options = {sizeof(options), .no_ack = true};
    return troupe_subscribe_pattern(self, "buy.*", strlen("buy.*"), &options);
}

static troupe_err_t shop_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    return troupe_ask_refuse(self, message->sender, TROUPE_EREFUSED, "sold out");
}

static void a_request_gets_the_text_of_a_refusal(void)
{
    static const troupe_behavior_t shop = {sizeof(shop), .init = shop_init, .receive = shop_receive};
    for (uint32_t index = 0; index < 2; index++) {
        start(0);
        REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, index), &shop, NULL, &(troupe_ref_t){0}));
        troupe_sim_sleep(sim, 500);
        request("nobody", 2, 4, false);
        expect_answer(2, TROUPE_ENOSUBSCRIBER, 0);
        request("buy.tea", 3, 4, false);
        troupe_letter_t *letter = NULL;
        troupe_err_t error = TROUPE_OK;
        REQUIRE_OK(troupe_inbox_receive(inbox, PATIENCE_MS, &letter));
        const troupe_message_t *text = troupe_letter_message(letter);
        CHECK_TRUE(troupe_letter_answer(letter, NULL, &error) && error == TROUPE_EREFUSED);
        CHECK_EQ_U64(text->type.id, TROUPE_TYPE_TEXT.id);
        CHECK_TRUE(text->size == strlen("sold out") && memcmp(text->body, "sold out", text->size) == 0);
        troupe_letter_free(&letter);

        troupe_refusal_t refusal;
        const troupe_request_options_t options = {.refusal = &refusal};
        CHECK_ERR(troupe_inbox_request(inbox, "buy.tea", &options, TROUPE_TYPE_TEXT, "", 0, PATIENCE_MS, &letter,
                                       &(size_t){1}),
                  TROUPE_EREFUSED);
        CHECK_EQ_STR(refusal.text, "sold out");
        CHECK_ERR(troupe_inbox_request(inbox, "nobody", &options, TROUPE_TYPE_TEXT, "", 0, PATIENCE_MS, &letter,
                                       &(size_t){1}),
                  TROUPE_ENOSUBSCRIBER);
        CHECK_EQ_STR(refusal.text, "");
        CHECK(letter == NULL);
        finish();
    }
}

static void take_three(troupe_node_t *on TRP_UNUSED, void *letters)
{
    size_t len = 3;
    CHECK_OK(troupe_inbox_receive_many(inbox, 0, letters, &len));
}

static void a_stop_waits_only_for_letters_that_are_not_kept(void)
{
    for (int keeps_all = 0; keeps_all < 2; keeps_all++) {
        troupe_letter_t *letters[3] = {NULL};
        start(0);
        subscribe("frames", TROUPE_SLOW_MAILBOX, 0);
        publish("frames", 1, 3);
        REQUIRE_OK(troupe_sim_thread(sim, 0, take_three, letters));
        troupe_sim_sleep(sim, 10);
        troupe_letter_keep(letters[0]);
        troupe_letter_free(&letters[0]);
        troupe_letter_keep(letters[1]);
        troupe_letter_keep(letters[1]);
        troupe_letter_keep(keeps_all ? letters[2] : NULL);
        CHECK_ERR(troupe_node_stop(node, 10000), keeps_all ? TROUPE_OK : TROUPE_ETIMEOUT);
        CHECK_EQ_U64(number_of(letters[1]), 2);
        troupe_letters_free(letters, 3);
        finish();
    }
}

static void take_one_and_ask(troupe_node_t *on TRP_UNUSED, void *answer)
{
    troupe_letter_t *letter = NULL;
    CHECK_OK(troupe_inbox_receive(inbox, 0, &letter));
    troupe_letter_free(&letter);
    CHECK_OK(troupe_inbox_request(inbox, "work", NULL, TROUPE_TYPE_TEXT, &(uint32_t){1}, sizeof(uint32_t), 1000, answer,
                                  &(size_t){1}));
}

static void a_stop_waits_for_an_answer_that_is_not_kept(void)
{
    for (int keeps = 0; keeps < 2; keeps++) {
        server_t server = {0};
        troupe_letter_t *answer = NULL;
        start(0);
        serve(1, &server);
        subscribe("frames", TROUPE_SLOW_MAILBOX, 0);
        publish("frames", 1, 1);
        REQUIRE_OK(troupe_sim_thread(sim, 0, take_one_and_ask, &answer));
        troupe_sim_sleep(sim, 100);
        troupe_letter_keep(keeps ? answer : NULL);
        CHECK_ERR(troupe_node_stop(node, 10000), keeps ? TROUPE_OK : TROUPE_ETIMEOUT);
        troupe_letter_free(&answer);
        finish();
    }
}

static void a_request_stays_behind_the_publishes_of_its_port(void)
{
    server_t server = {0};
    start(0);
    serve(1, &server);
    const troupe_request_options_t options = {sizeof(options), .port = port};
    for (uint32_t i = 100; i < 400; i += 3) {
        troupe_letter_t *letter = NULL;
        const uint32_t last = i + 2;
        size_t len = 1;
        CHECK_OK(troupe_port_publish(port, "news", TROUPE_TYPE_BYTES, &i, sizeof(i), 0));
        request("work", i + 1, 4, false);
        CHECK_OK(troupe_inbox_request(inbox, "work", &options, TROUPE_TYPE_TEXT, &last, sizeof(last), PATIENCE_MS,
                                      &letter, &len));
        CHECK_FALSE(troupe_letter_answer(letter, NULL, NULL));
        troupe_letter_free(&letter);
        expect_answer(i + 1, TROUPE_OK, 4);
    }
    CHECK_EQ_U64(server.last, 399);
    CHECK_EQ_U64(server.disorder, 0);
    finish();
}

/* A client sends until it is refused for a second, and reads nothing. Returns how many it has sent. */
static uint32_t flood_server(const server_t *server, bool is_request)
{
    static uint32_t body[16 * 1024 / sizeof(uint32_t)] = {100};
    const troupe_type_t type = TROUPE_TYPE_TEXT;
    uint32_t sent = 0;
    for (uint32_t refused = 0; refused < 100 && sent < FLOOD_MAX;) {
        troupe_err_t err = is_request ? troupe_port_request(port, inbox, "work", NULL, type, body, sizeof(body), 10000)
                                      : troupe_inbox_tell(inbox, server->ref, type, body, sizeof(body), 0);
        sent += err == TROUPE_OK ? 1 : 0;
        refused = err == TROUPE_OK ? 0 : refused + 1;
        if (refused > 0 || sent % 16 == 0) {
            troupe_sim_sleep(sim, refused > 1 ? 10 : 1);
        }
    }
    return sent;
}

static void a_client_that_reads_no_replies_waits_and_its_server_does_not(void)
{
    for (uint32_t kind = 0; kind < 4; kind++) {
        server_t server = {0};
        troupe_letter_t *letter = NULL;
        start(0);
        serve(kind % 2, &server);
        const uint32_t sent = flood_server(&server, kind >= 2);
        CHECK_LT_U64(sent, FLOOD_MAX);
        CHECK_EQ_U64(server.replies, sent);
        for (uint32_t i = 0; i < sent; i++) {
            REQUIRE_OK(troupe_inbox_receive(inbox, PATIENCE_MS, &letter));
            REQUIRE(troupe_letter_message(letter)->size > 0);
            troupe_letter_free(&letter);
        }
        finish();
    }
}

static void a_slow_server_paces_the_requests_of_a_port(void)
{
    static const uint32_t body[16 * 1024 / sizeof(uint32_t)];
    troupe_port_t *client = NULL;
    troupe_inbox_t *answers = NULL;
    troupe_letter_t *letter = NULL;
    uint32_t sent = 0;
    start(0);
    subscribe("work", TROUPE_SLOW_MAILBOX, 0);
    REQUIRE_OK(troupe_port_open(troupe_sim_node(sim, 1), &client));
    REQUIRE_OK(troupe_inbox_open(troupe_sim_node(sim, 1), NULL, &answers));
    for (uint32_t ms = 0; ms < 2000; ms++) {
        for (uint32_t i = 0; i < 8; i++) {
            sent += troupe_port_request(client, answers, "work", NULL, TROUPE_TYPE_BYTES, body, sizeof(body),
                                        PATIENCE_MS) == TROUPE_OK;
        }
        troupe_sim_sleep(sim, 1);
    }
    CHECK_LT_U64(sent, 6000);
    CHECK_ERR(troupe_inbox_receive(answers, 0, &letter), TROUPE_EAGAIN);
    troupe_inbox_close(&answers);
    troupe_port_close(&client);
    finish();
}

static void wrong_requests_and_replies_are_refused(void)
{
    const troupe_type_t type = TROUPE_TYPE_TEXT;
    int fd = -1;
    start(0);
    CHECK_ERR(troupe_port_request(NULL, inbox, "t", NULL, type, "", 0, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_request(port, NULL, "t", NULL, type, "", 0, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_request(port, inbox, "", NULL, type, "", 0, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_request(port, inbox, "t", NULL, type, "", 0, 0), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_request(port, inbox, "t", NULL, (troupe_type_t){999}, "", 0, 1), TROUPE_ETYPE);
    CHECK_ERR(troupe_inbox_reply(NULL, troupe_inbox_ref(inbox), type, "", 0, 0), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_reply(inbox, troupe_ref_none(), type, "", 0, 0), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_refuse(inbox, troupe_inbox_ref(inbox), TROUPE_OK, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_refuse(inbox, troupe_inbox_ref(inbox), TROUPE_EBUSY, NULL), TROUPE_ENOENT);
    CHECK_ERR(troupe_port_fd(NULL, &fd), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_fd(port, NULL), TROUPE_EINVAL);
    CHECK_FALSE(troupe_letter_answer(NULL, NULL, NULL));
    finish();
}

static troupe_err_t publish_page(troupe_port_t *from, const char *topic)
{
    static const char page[30000];
    return troupe_port_publish(from, topic, TROUPE_TYPE_BYTES, page, sizeof(page), 300);
}

static void publish_until_full(troupe_port_t *from, const char *topic)
{
    for (uint32_t i = 0; publish_page(from, topic) == TROUPE_OK; i++) {
        REQUIRE(i < 10000);
    }
}

static void check_unsubscribe(uint32_t index, const char *pattern, troupe_subscribe_options_t options)
{
    troupe_port_t *from = NULL;
    start(0);
    options.size = sizeof(options);
    options.cluster = true;
    options.group_size = options.group != NULL ? strlen(options.group) : 0;
    REQUIRE_OK(troupe_port_open(troupe_sim_node(sim, index), &from));
    subscribe("kept", TROUPE_SLOW_MAILBOX, 0);
    REQUIRE_OK(pattern != NULL ? troupe_inbox_subscribe_pattern(inbox, pattern, &options)
                               : troupe_inbox_subscribe(inbox, "left.1", &options));
    publish_until_full(from, "left.1");
    publish_until_full(from, "kept");
    REQUIRE_OK(pattern != NULL ? troupe_inbox_unsubscribe_pattern(inbox, pattern, &options)
                               : troupe_inbox_unsubscribe(inbox, "left.1", &options));
    CHECK_OK(publish_page(from, "left.1"));
    CHECK_ERR(publish_page(from, "kept"), TROUPE_EFULL);
    troupe_port_close(&from);
    finish();
}

static void a_full_inbox_lets_go_of_only_the_topic_that_it_leaves(void)
{
    check_unsubscribe(0, NULL, (troupe_subscribe_options_t){0});
    check_unsubscribe(1, "left.*", (troupe_subscribe_options_t){.drain = true});
    check_unsubscribe(1, NULL, (troupe_subscribe_options_t){.group = TROUPE_QUEUE_GROUP "g"});
}

static const check_case_t cases[] = {
    CHECK_CASE(a_message_is_in_flight_until_the_program_takes_it),
    CHECK_CASE(what_a_stopped_inbox_holds_can_be_read_or_is_counted),
    CHECK_CASE(policies_keep_the_newest_whatever_the_bound),
    CHECK_CASE(a_policy_leaves_other_subscriptions_alone),
    CHECK_CASE(a_run_takes_each_message_only_at_its_turn),
    CHECK_CASE(a_close_wakes_every_call_that_waits),
    CHECK_CASE(a_stuck_dispatcher_delays_no_time_out),
    CHECK_CASE(callbacks_may_close),
    CHECK_CASE(each_request_of_a_port_gets_its_last_answer),
    CHECK_CASE(a_request_gets_the_text_of_a_refusal),
    CHECK_CASE(a_stop_waits_only_for_letters_that_are_not_kept),
    CHECK_CASE(a_stop_waits_for_an_answer_that_is_not_kept),
    CHECK_CASE(a_request_stays_behind_the_publishes_of_its_port),
    CHECK_CASE(a_client_that_reads_no_replies_waits_and_its_server_does_not),
    CHECK_CASE(a_slow_server_paces_the_requests_of_a_port),
    CHECK_CASE(a_full_inbox_lets_go_of_only_the_topic_that_it_leaves),
    CHECK_CASE(wrong_requests_and_replies_are_refused),
};

CHECK_MAIN("simulator.inbox", cases)
