/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A stop or a leave finishes accepted work, does not wait long for work that never ends, and tells which it was. */

#include <string.h>

#include <troupe/troupe.h>

#include "base/attr.h"
#include "support/check.h"

#define JOBS 5u
#define STOP_MS 40000u
#define PATIENCE_MS 60000u

typedef enum style {
    OFFLOADS,
    OFFLOADS_AND_HOLDS,
    STASHES,
    ASKS,
    RECEIVES,
    RUNS,
    DECLARES,
    HOLDS_FOR_EVER,
    POLLS,
    OFFLOADS_FOR_EVER,
    SAYS_BYE,
    READS_NOT,
} style_t;

typedef struct world {
    troupe_sim_t *sim;
    style_t style;
    uint32_t job_ms;
    troupe_ref_t worker;  /* On node 1, which ends. */
    troupe_ref_t backend; /* On node 2. The client is on node 0. */
    troupe_ref_t askers[JOBS];
    uint32_t asked;
    uint32_t begun;
    uint32_t finished;
    uint32_t answers;
    uint64_t accepted;
    troupe_err_t result;
    uint64_t stopped_at_ms; /* The worker. */
    uint64_t took_ms;       /* Until then, or until a leave has begun to exit. */
    bool has_ended;
} world_t;

static world_t world;

static troupe_err_t job_work(void *context)
{
    (void)context;
    troupe_sim_sleep(world.sim, world.job_ms);
    return TROUPE_OK;
}

static troupe_err_t worker_answer(troupe_actor_t *self)
{
    troupe_release(self);
    troupe_unstash_all(self);
    return troupe_tell(self, world.askers[world.finished++], TROUPE_TYPE_TEXT, "ok", 2);
}

static troupe_err_t job_done(troupe_actor_t *self, void *state, troupe_err_t result, void *context)
{
    (void)state;
    if (self == NULL || result != TROUPE_OK) {
        return TROUPE_OK;
    }
    return world.style == OFFLOADS_FOR_EVER ? troupe_offload(self, job_work, job_done, context) : worker_answer(self);
}

static troupe_err_t worker_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state;
    if (world.style == POLLS) {
        return troupe_ask(self, world.backend, TROUPE_TYPE_BYTES, "", 0, 5000, worker_on_reply, context);
    }
    return reply->error == TROUPE_OK ? worker_answer(self) : TROUPE_OK;
}

static troupe_err_t worker_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)args;
    if (world.style == OFFLOADS_FOR_EVER) {
        return troupe_offload(self, job_work, job_done, NULL);
    }
    return world.style == POLLS ? worker_on_reply(self, state, NULL, NULL) : TROUPE_OK;
}

static troupe_err_t worker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (message->type.id == TROUPE_TYPE_BYTES.id) { /* The timer of declared work. */
        troupe_err_t err = worker_answer(self);
        troupe_node_work_end(troupe_actor_node(self));
        return err;
    }
    if (world.style == STASHES && world.begun > world.finished) {
        return troupe_stash(self);
    }
    world.askers[world.begun++] = message->sender;
    if (world.style == ASKS) {
        return troupe_ask(self, world.backend, TROUPE_TYPE_TEXT, "", 0, PATIENCE_MS, worker_on_reply, NULL);
    }
    if (world.style == DECLARES) {
        CHECK_OK(troupe_node_work_begin(troupe_actor_node(self)));
        return troupe_timer_once(self, world.begun, world.job_ms, TROUPE_TYPE_BYTES, "", 0);
    }
    if (world.style == OFFLOADS_AND_HOLDS || world.style == HOLDS_FOR_EVER) {
        CHECK_OK(troupe_hold(self, UINT32_MAX));
    }
    return world.style == HOLDS_FOR_EVER ? TROUPE_OK : troupe_offload(self, job_work, job_done, NULL);
}

static void worker_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)state;
    (void)reason;
    world.stopped_at_ms = troupe_sim_now_ms(world.sim);
    if (world.style == SAYS_BYE) {
        world.accepted += troupe_publish_name(self, "news", 4, TROUPE_TYPE_TEXT, "bye", 3) == TROUPE_OK;
        world.accepted += troupe_tell(self, world.askers[0], TROUPE_TYPE_TEXT, "bye", 3) == TROUPE_OK;
    }
}

/* Answers one job after the other, and no poll. */
static troupe_err_t backend_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        world.asked++;
        return troupe_timer_once(self, world.asked, (uint64_t)world.asked * world.job_ms, TROUPE_TYPE_BYTES,
                                 &message->sender, sizeof(message->sender));
    }
    return message->size == 0 ? TROUPE_OK
                              : troupe_tell(self, *(const troupe_ref_t *)message->body, TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t client_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    world.answers += reply->error == TROUPE_OK ? 1 : 0;
    return TROUPE_OK;
}

static troupe_err_t client_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    for (uint32_t i = 0; i < JOBS; i++) {
        CHECK_OK(troupe_ask(self, world.worker, TROUPE_TYPE_TEXT, "", 0, PATIENCE_MS, client_on_reply, NULL));
    }
    return TROUPE_OK;
}

static const troupe_behavior_t worker = {
    .size = sizeof(worker), .init = worker_init, .receive = worker_receive, .stop = worker_stop};
static const troupe_behavior_t backend = {.size = sizeof(backend), .receive = backend_receive};
static const troupe_behavior_t client = {.size = sizeof(client), .init = client_init, .receive = backend_receive};

static bool reader_handle(const troupe_letter_t *letter, void *inbox)
{
    troupe_sim_sleep(world.sim, world.job_ms);
    CHECK_OK(troupe_inbox_tell(inbox, troupe_letter_message(letter)->sender, TROUPE_TYPE_TEXT, "ok", 2, 1000));
    return true;
}

static void run_reader(troupe_node_t *node, void *user)
{
    (void)user;
    troupe_inbox_t *inbox = NULL;
    troupe_letter_t *letter = NULL;
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    world.worker = troupe_inbox_ref(inbox);
    if (world.style == RUNS) {
        CHECK_ERR(troupe_inbox_run(inbox, PATIENCE_MS, reader_handle, inbox), TROUPE_ESTOPPED);
    }
    while (world.style == RECEIVES && troupe_inbox_receive(inbox, PATIENCE_MS, &letter) == TROUPE_OK) {
        (void)reader_handle(letter, inbox);
        troupe_letter_free(&letter);
    }
    while (!world.has_ended) {
        troupe_sim_sleep(world.sim, 10);
    }
    troupe_inbox_close(&inbox);
}

static void on_state(troupe_node_t *node, troupe_node_state_t state, troupe_err_t reason, void *user)
{
    (void)node;
    (void)user;
    world.result = state == TROUPE_NODE_LEFT ? reason : world.result;
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)user;
    options->leave_timeout_ms = STOP_MS;
    options->on_state = index == 1 ? on_state : options->on_state;
}

static void start(style_t style, uint32_t job_ms)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.nodes = 3;
    options.configure = configure;
    world = (world_t){.style = style, .job_ms = job_ms};
    REQUIRE_OK(troupe_sim_create(&options, &world.sim));
    REQUIRE_OK(troupe_sim_start_all(world.sim));
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(world.sim, 2), &backend, NULL, &world.backend));
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(world.sim, 1), &worker, NULL, &world.worker));
    if (style == RECEIVES || style == RUNS || style == READS_NOT) {
        REQUIRE_OK(troupe_sim_thread(world.sim, 1, run_reader, NULL));
        troupe_sim_sleep(world.sim, 10);
    }
}

static void send_jobs(void)
{
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(world.sim, 0), &client, NULL, NULL));
    troupe_sim_sleep(world.sim, 10);
}

static void run_stop(troupe_node_t *node, void *user)
{
    (void)user;
    uint64_t begin_ms = troupe_sim_now_ms(world.sim);
    world.result = troupe_node_stop(node, STOP_MS);
    world.took_ms = world.stopped_at_ms - begin_ms;
    CHECK_ERR(troupe_node_work_begin(node), TROUPE_ESTOPPED);
    world.has_ended = true;
}

static void run_leave(troupe_node_t *node, void *user)
{
    (void)user;
    const uint64_t begin_ms = troupe_sim_now_ms(world.sim);
    troupe_member_t self;
    CHECK_OK(troupe_node_leave(node));
    while (troupe_node_state(node) < TROUPE_NODE_LEFT) {
        if (troupe_cluster_member(node, troupe_node_uid(node), &self) == TROUPE_OK && self.state == TROUPE_MEMBER_UP) {
            world.took_ms = troupe_sim_now_ms(world.sim) - begin_ms;
        }
        troupe_sim_sleep(world.sim, 1);
    }
    world.has_ended = true;
}

static void end_by(void (*run)(troupe_node_t *node, void *user))
{
    REQUIRE_OK(troupe_sim_thread(world.sim, 1, run, NULL));
    for (uint32_t ms = 0; ms < PATIENCE_MS && !world.has_ended; ms += 10) {
        troupe_sim_sleep(world.sim, 10);
    }
    CHECK_TRUE(world.has_ended);
    troupe_sim_sleep(world.sim, 100);
}

static void check_all_are_answered(void (*run)(troupe_node_t *node, void *user), uint32_t job_ms)
{
    for (style_t style = OFFLOADS; style <= DECLARES; style++) {
        start(style, job_ms);
        send_jobs();
        end_by(run);
        CHECK_OK(world.result);
        CHECK_EQ_U64(world.answers, JOBS);
        CHECK_LT_U64(world.took_ms, JOBS * job_ms + 1000);
        troupe_sim_destroy(&world.sim);
    }
}

static void a_stop_finishes_accepted_work(void)
{
    check_all_are_answered(run_stop, 4000);
}

static void a_leave_finishes_accepted_work(void)
{
    check_all_are_answered(run_leave, 4000);
}

static void a_stop_takes_over_from_a_leave(void)
{
    start(OFFLOADS_AND_HOLDS, 4000);
    send_jobs();
    CHECK_OK(troupe_node_leave(troupe_sim_node(world.sim, 1)));
    troupe_sim_sleep(world.sim, 100);
    end_by(run_stop);
    CHECK_OK(world.result);
    CHECK_EQ_U64(world.answers, JOBS);
    troupe_sim_destroy(&world.sim);
}

static void check_work_is_left_behind(void (*run)(troupe_node_t *node, void *user))
{
    static const style_t styles[] = {OFFLOADS_AND_HOLDS, DECLARES, HOLDS_FOR_EVER};
    for (size_t i = 0; i < sizeof(styles) / sizeof(styles[0]); i++) {
        start(styles[i], styles[i] == DECLARES ? 2 * STOP_MS : STOP_MS / 4);
        send_jobs();
        end_by(run);
        CHECK_ERR(world.result, TROUPE_ETIMEOUT);
        CHECK_LT_U64(world.took_ms, styles[i] == HOLDS_FOR_EVER ? STOP_MS / 2 : STOP_MS + 100);
        troupe_sim_destroy(&world.sim);
    }
}

static void a_stop_that_leaves_work_behind_says_so(void)
{
    check_work_is_left_behind(run_stop);
}

static void a_leave_that_leaves_work_behind_says_so(void)
{
    check_work_is_left_behind(run_leave);
}

static void check_endless_work_is_given_up(void (*run)(troupe_node_t *node, void *user))
{
    static const style_t styles[] = {OFFLOADS, POLLS, OFFLOADS_FOR_EVER, READS_NOT};
    for (size_t i = 0; i < sizeof(styles) / sizeof(styles[0]); i++) {
        start(styles[i], 300);
        if (styles[i] == READS_NOT) {
            send_jobs();
        }
        end_by(run);
        if (styles[i] == OFFLOADS_FOR_EVER) { /* Nothing tells it from a long loop. */
            CHECK_ERR(world.result, TROUPE_ETIMEOUT);
        } else {
            CHECK_OK(world.result);
            CHECK_LT_U64(world.took_ms, styles[i] == OFFLOADS ? 100 : 2000);
        }
        troupe_sim_destroy(&world.sim);
    }
}

static void a_stop_waits_little_for_work_without_end(void)
{
    check_endless_work_is_given_up(run_stop);
}

static void a_leave_waits_little_for_work_without_end(void)
{
    check_endless_work_is_given_up(run_leave);
}

static uint64_t take_all(troupe_probe_t *probe)
{
    uint64_t len = 0;
    while (troupe_probe_expect(probe, 1000, NULL) == TROUPE_OK) {
        len++;
    }
    return len;
}

static troupe_probe_t *listen_to_news(void)
{
    troupe_probe_t *probe = NULL;
    REQUIRE_OK(troupe_sim_probe(world.sim, 0, &probe));
    REQUIRE_OK(troupe_probe_subscribe(probe, "news"));
    world.askers[0] = troupe_probe_ref(probe);
    return probe;
}

/* After a leave, the actors stop when nothing can leave the node any more. */
static void what_a_stop_callback_sends_arrives_or_fails(void)
{
    for (uint32_t leaves = 0; leaves < 2; leaves++) {
        start(SAYS_BYE, 0);
        troupe_probe_t *probe = listen_to_news();
        end_by(leaves ? run_leave : run_stop);
        CHECK_EQ_U64(take_all(probe), leaves ? 0 : 2);
        CHECK_EQ_U64(world.accepted, leaves ? 0 : 2);
        troupe_sim_destroy(&world.sim);
    }
}

static void run_publisher(troupe_node_t *node, void *user)
{
    (void)user;
    troupe_port_t *port = NULL;
    troupe_err_t err = troupe_port_open(node, &port);
    while (err == TROUPE_OK) {
        troupe_sim_sleep(world.sim, 1);
        err = world.accepted % 2 == 0
                  ? troupe_port_publish(port, "news", TROUPE_TYPE_TEXT, "n", 1, 1000)
                  : troupe_port_tell(port, world.askers[0], troupe_ref_none(), TROUPE_TYPE_TEXT, "n", 1, 1000);
        world.accepted += err == TROUPE_OK ? 1 : 0;
    }
    CHECK_ERR(err, TROUPE_ESTOPPED);
    troupe_port_close(&port);
}

static void what_a_thread_sends_arrives_or_fails(void)
{
    for (uint32_t leaves = 0; leaves < 2; leaves++) {
        start(OFFLOADS, 0);
        troupe_probe_t *probe = listen_to_news();
        REQUIRE_OK(troupe_sim_thread(world.sim, 1, run_publisher, NULL));
        troupe_sim_sleep(world.sim, 100);
        end_by(leaves ? run_leave : run_stop);
        CHECK_OK(world.result);
        CHECK_GT_U64(world.accepted, 0);
        CHECK_EQ_U64(take_all(probe), world.accepted);
        troupe_sim_destroy(&world.sim);
    }
}

/* ---- slow links ------------------------------------------------------------------------------ */

static const char file[5000000];

static troupe_type_t file_type(uint32_t index)
{
    const troupe_type_options_t options = {.size = sizeof(options), .name = "file", .size_max = sizeof(file)};
    troupe_type_t type;
    REQUIRE_OK(troupe_type_register(troupe_sim_node(world.sim, index), &options, &type));
    return type;
}

typedef struct transfer {
    uint32_t from; /* Node 0 or 1, to the other. */
    uint32_t len;
    size_t size;
    uint32_t takes_s; /* 0: the link is cut. */
    troupe_err_t result;
} transfer_t;

/* Sends a file for each text, and counts files. Its timer keeps the node from ever being idle. */
static troupe_err_t carrier_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (message->type.id != TROUPE_TYPE_TEXT.id) {
        world.finished += message->size > 0 ? 1 : 0;
        return troupe_timer_once(self, 1, 5, TROUPE_TYPE_BYTES, "", 0);
    }
    const transfer_t *transfer = message->body;
    return troupe_tell(self, world.backend, file_type(transfer->from), file, transfer->size);
}

static void check_transfer(void (*run)(troupe_node_t *node, void *user), const transfer_t *transfer)
{
    static const troupe_behavior_t carrier = {.size = sizeof(carrier), .receive = carrier_receive};
    const uint32_t from = transfer->from;
    troupe_probe_t *probe = NULL;
    troupe_ref_t sender;
    troupe_ref_t ticker;
    start(OFFLOADS, 0);
    (void)file_type(1 - from);
    REQUIRE_OK(troupe_sim_probe(world.sim, from, &probe));
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(world.sim, 1 - from), &carrier, NULL, &world.backend));
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(world.sim, from), &carrier, NULL, &sender));
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(world.sim, from), &carrier, NULL, &ticker));
    CHECK_OK(troupe_probe_tell(probe, ticker, TROUPE_TYPE_BYTES, "", 0));
    CHECK_OK(transfer->takes_s == 0
                 ? troupe_sim_cut(world.sim, from, 1 - from, true)
                 : troupe_sim_bandwidth(world.sim, from, 1 - from, transfer->len * transfer->size / transfer->takes_s));
    for (uint32_t i = 0; i < transfer->len; i++) {
        CHECK_OK(troupe_probe_tell(probe, sender, TROUPE_TYPE_TEXT, transfer, sizeof(*transfer)));
    }
    troupe_sim_sleep(world.sim, 50);
    end_by(run);
    CHECK_ERR(world.result, transfer->result);
    CHECK_EQ_U64(world.finished, transfer->result == TROUPE_OK ? transfer->len : 0);
    troupe_sim_destroy(&world.sim);
}

static void bytes_on_a_slow_link_arrive_or_the_result_says_so(void)
{
    static const transfer_t transfers[] = {
        {1, 1, sizeof(file), 25, TROUPE_OK}, {1, 4, sizeof(file), 20, TROUPE_OK},
        {1, 20, 60000, 15, TROUPE_OK},       {1, 120, 60000, 20, TROUPE_OK},
        {0, 1, sizeof(file), 10, TROUPE_OK}, {1, 1, sizeof(file) / 2, 60, TROUPE_ETIMEOUT},
        {1, 1, 100, 0, TROUPE_ETIMEOUT},
    };
    for (size_t i = 0; i < sizeof(transfers) / sizeof(transfers[0]); i++) {
        check_transfer(run_stop, &transfers[i]);
        check_transfer(run_leave, &transfers[i]);
    }
}

/* ---- publishes in flight --------------------------------------------------------------------- */

#define PUBLISHES 10u

static troupe_err_t subscriber_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_subscribe_pattern(self, "jobs.*", strlen("jobs.*"), NULL);
}

/* A text makes it drain its subscription. */
static troupe_err_t subscriber_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    const troupe_subscribe_options_t drain = {.size = sizeof(drain), .drain = true};
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        return troupe_unsubscribe_pattern(self, "jobs.*", strlen("jobs.*"), &drain);
    }
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        CHECK_OK((troupe_err_t)((const troupe_pubsub_ack_t *)message->body)->error);
        world.answers++;
    } else {
        world.finished++;
    }
    return TROUPE_OK;
}

/* Node 0 publishes to node 1, over a distant and slow link. */
static void begin_publishes(size_t size)
{
    static const troupe_behavior_t subscriber = {
        .size = sizeof(subscriber), .init = subscriber_init, .receive = subscriber_receive};
    troupe_port_t *port = NULL;
    start(OFFLOADS, 0);
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(world.sim, 1), &subscriber, NULL, &world.worker));
    troupe_sim_sleep(world.sim, 1000);
    REQUIRE_OK(troupe_sim_delay(world.sim, 0, 1, 20));
    REQUIRE_OK(troupe_sim_bandwidth(world.sim, 0, 1, 400000));
    REQUIRE_OK(troupe_port_open(troupe_sim_node(world.sim, 0), &port));
    for (uint32_t i = 0; i < PUBLISHES; i++) {
        REQUIRE_OK(troupe_port_publish(port, "jobs.a", TROUPE_TYPE_BLOB, file, size, PATIENCE_MS));
    }
    REQUIRE_OK(troupe_port_flush(port, PATIENCE_MS));
    troupe_port_close(&port);
}

static void a_stop_or_leave_receives_publishes_in_flight(void)
{
    static const size_t sizes[] = {10, 60000, 100000};
    for (size_t i = 0; i < 2 * (sizeof(sizes) / sizeof(sizes[0])); i++) {
        begin_publishes(sizes[i / 2]);
        end_by(i % 2 == 0 ? run_stop : run_leave);
        CHECK_OK(world.result);
        CHECK_EQ_U64(world.finished, PUBLISHES);
        troupe_sim_destroy(&world.sim);
    }
}

static void crash_publisher(troupe_node_t *node TRP_UNUSED, void *user TRP_UNUSED)
{
    troupe_sim_sleep(world.sim, 500);
    CHECK_OK(troupe_sim_crash(world.sim, 0));
}

static void a_stop_does_not_wait_for_a_publisher_that_crashes(void)
{
    begin_publishes(60000);
    REQUIRE_OK(troupe_sim_thread(world.sim, 2, crash_publisher, NULL));
    end_by(run_stop);
    CHECK_LT_U64(world.took_ms, STOP_MS / 4);
    troupe_sim_destroy(&world.sim);
}

static void a_drain_receives_large_publishes_in_flight(void)
{
    troupe_probe_t *probe = NULL;
    begin_publishes(100000);
    REQUIRE_OK(troupe_sim_probe(world.sim, 1, &probe));
    REQUIRE_OK(troupe_probe_tell(probe, world.worker, TROUPE_TYPE_TEXT, "", 0));
    troupe_sim_sleep(world.sim, 10000);
    CHECK_EQ_U64(world.answers, 2);
    CHECK_EQ_U64(world.finished, PUBLISHES);
    troupe_sim_destroy(&world.sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_stop_finishes_accepted_work),
    CHECK_CASE(a_leave_finishes_accepted_work),
    CHECK_CASE(a_stop_takes_over_from_a_leave),
    CHECK_CASE(a_stop_that_leaves_work_behind_says_so),
    CHECK_CASE(a_leave_that_leaves_work_behind_says_so),
    CHECK_CASE(a_stop_waits_little_for_work_without_end),
    CHECK_CASE(a_leave_waits_little_for_work_without_end),
    CHECK_CASE(what_a_stop_callback_sends_arrives_or_fails),
    CHECK_CASE(what_a_thread_sends_arrives_or_fails),
    CHECK_CASE(bytes_on_a_slow_link_arrive_or_the_result_says_so),
    CHECK_CASE(a_stop_or_leave_receives_publishes_in_flight),
    CHECK_CASE(a_stop_does_not_wait_for_a_publisher_that_crashes),
    CHECK_CASE(a_drain_receives_large_publishes_in_flight),
};

CHECK_MAIN("simulator.stop", cases)
