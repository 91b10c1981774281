/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Hung receivers stop nobody else. Each case is a user's program, and checks only what that program can see. */

#include "simulator/stage.h"

enum { SOURCE, HUNG, OTHER };

#define STEP_MS 20u
#define WORKERS_MAX 8u

typedef enum kind { THREAD_SLEEPS, ACTOR_HOLDS, ACTOR_BLOCKS } kind_t;

/* The topic "rows.all" has a paced feed. Its workers on the node HUNG hang at their first message. */
typedef struct program {
    kind_t kind;
    uint32_t size;
    uint32_t per_s;
    uint32_t hang_ms;
    uint32_t work_ms; /* For each message while the feed lasts, in place of the hang. */
    uint32_t memory_mib;
    uint32_t stall_ms;
    uint32_t pool_len; /* 0: plain subscribers. */
    uint32_t copies;   /* Their number; 0: one. */
    uint32_t feed_node;
    uint32_t reader_node; /* A healthy subscriber of the feed. SOURCE: there is none. */
    uint32_t order_size;  /* The size of the messages of a second topic, which HUNG takes too. */
    bool uses_pattern;
} program_t;

typedef struct reader {
    const char *topic;
    uint64_t got;
    uint64_t at_ms;
    uint64_t gap_ms;
} reader_t;

static struct hangs_scene {
    program_t program;
    uint64_t end_ms;
    uint64_t sent, refused, orders_sent;
    uint64_t backlog; /* The longest. */
    reader_t workers, healthy, orders;
} scene;

static uint64_t left_ms(void)
{
    return scene.end_ms - trp_min(scene.end_ms, troupe_sim_now_ms(stage.sim));
}

/* Returns the time that the message takes. */
static uint64_t take(reader_t *reader)
{
    const uint64_t now_ms = troupe_sim_now_ms(stage.sim);
    if (reader->got++ > 0) {
        reader->gap_ms = trp_max(reader->gap_ms, now_ms - reader->at_ms);
    }
    reader->at_ms = now_ms;
    return reader == &scene.workers ? trp_min(left_ms(), trp_or(scene.program.work_ms, UINT32_MAX)) : 0;
}

static troupe_subscribe_options_t options_of(const reader_t *reader)
{
    troupe_subscribe_options_t options = {sizeof(options), .no_ack = true};
    if (reader == &scene.workers && scene.program.pool_len > 0) {
        options.group = "pool";
        options.group_size = strlen(options.group);
    }
    return options;
}

static void read_inbox(troupe_node_t *node, void *user)
{
    reader_t *reader = user;
    const troupe_subscribe_options_t options = options_of(reader);
    troupe_inbox_t *inbox = NULL;
    CHECK_OK(troupe_inbox_open(node, NULL, &inbox));
    CHECK_OK(troupe_inbox_subscribe(inbox, reader->topic, &options));
    while (!stage.is_over) {
        troupe_letter_t *letter = NULL;
        const uint64_t busy_ms = troupe_inbox_receive(inbox, 1000, &letter) == TROUPE_OK ? take(reader) : 0;
        if (busy_ms > 0) {
            stage_sleep(busy_ms);
        }
        troupe_letter_free(&letter);
    }
    troupe_inbox_close(&inbox);
}

static troupe_topic_t open_topic(troupe_node_t *node, const char *name)
{
    troupe_topic_t topic = {0};
    CHECK_OK(troupe_topic_open(node, name, strlen(name), NULL, &topic));
    return topic;
}

static troupe_err_t actor_init(troupe_actor_t *self, void *state, const void *args)
{
    reader_t *reader = *(reader_t *const *)args;
    const troupe_subscribe_options_t options = options_of(reader);
    *(reader_t **)state = reader;
    if (scene.program.uses_pattern) {
        return troupe_subscribe_pattern(self, "rows.*", strlen("rows.*"), &options);
    }
    return troupe_subscribe(self, open_topic(troupe_actor_node(self), reader->topic), &options);
}

static troupe_err_t actor_receive(troupe_actor_t *self, void *state, const troupe_message_t *message TRP_UNUSED)
{
    const uint64_t busy_ms = take(*(reader_t **)state);
    if (busy_ms > 0 && scene.program.kind == ACTOR_HOLDS) {
        return troupe_hold(self, (uint32_t)busy_ms);
    }
    if (busy_ms > 0) {
        stage_sleep(busy_ms);
    }
    return TROUPE_OK;
}

static void start_reader(uint32_t node, reader_t *reader)
{
    static const troupe_behavior_t actor = {sizeof(actor), .state_size = sizeof(void *), .init = actor_init,
                                            .receive = actor_receive};
    const troupe_spawn_options_t options = {sizeof(options), .args = (const void *)&reader, .args_size = sizeof(void *),
                                            .group = "own"};
    if (scene.program.kind == THREAD_SLEEPS) {
        REQUIRE_OK(troupe_sim_thread(stage.sim, node, read_inbox, reader));
    } else {
        REQUIRE_OK(troupe_node_spawn(stage_node(node), &actor, &options, &(troupe_ref_t){0}));
    }
}

static void publish_orders(troupe_node_t *node, void *user TRP_UNUSED)
{
    troupe_port_t *port = NULL;
    CHECK_OK(troupe_port_open(node, &port));
    for (; troupe_sim_now_ms(stage.sim) < scene.end_ms + 1000; stage_sleep(100)) {
        CHECK_OK(
            troupe_port_publish(port, "orders", TROUPE_TYPE_BLOB, zeros, trp_or(scene.program.order_size, 2000), 100));
        scene.orders_sent++;
    }
    troupe_port_close(&port);
}

static void publish_feed(troupe_node_t *node, void *user TRP_UNUSED)
{
    const program_t *program = &scene.program;
    const troupe_publish_options_t options = {sizeof(options), .to = TROUPE_TO_ALL};
    const troupe_topic_t topic = open_topic(node, scene.workers.topic);
    for (uint64_t due = 0; left_ms() > 0; stage_sleep(STEP_MS)) {
        for (due += (uint64_t)program->per_s * STEP_MS; due >= 1000 && left_ms() > 0; due -= 1000) {
            const troupe_err_t err = troupe_port_publish_with(stage.ports[program->feed_node], topic, &options,
                                                              TROUPE_TYPE_BLOB, zeros, program->size, 1000);
            scene.sent += err == TROUPE_OK;
            scene.refused += err != TROUPE_OK;
            scene.backlog = trp_max(scene.backlog, scene.sent - trp_min(scene.sent, scene.workers.got));
        }
    }
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    static const char *const groups[] = {"own=1", "own=8"};
    stage_configure(index, options, user);
    options->groups = (troupe_string_list_t){&groups[scene.program.pool_len > 0], 1};
    options->flow_stall_ms = scene.program.stall_ms;
}

/* Checks that the second topic never waits, that only the workers lose mail, and that each loss is counted. Returns
 * their losses. */
static uint64_t run(program_t program)
{
    const uint32_t copies = trp_or(program.copies, 1);
    troupe_stats_t stats = {.size = sizeof(stats)};
    scene = (struct hangs_scene){program, .workers.topic = "rows.all", .healthy.topic = "rows.all",
                                 .orders.topic = "orders"};
    stage_begin_with(3, trp_or(program.memory_mib, 1024) * MIB, configure);
    for (uint32_t i = 0; i < trp_or(program.pool_len, copies); i++) {
        start_reader(HUNG, &scene.workers);
    }
    if (program.reader_node != SOURCE) {
        start_reader(program.reader_node, &scene.healthy);
    }
    REQUIRE_OK(troupe_sim_thread(stage.sim, HUNG, read_inbox, &scene.orders));
    stage_sleep(3000);
    scene.end_ms = troupe_sim_now_ms(stage.sim) + program.hang_ms;
    REQUIRE_OK(troupe_sim_thread(stage.sim, program.feed_node, publish_orders, NULL));
    REQUIRE_OK(troupe_sim_thread(stage.sim, program.feed_node, publish_feed, NULL));
    stage_sleep(program.hang_ms + 3000);
    CHECK_EQ_U64(scene.orders.got, scene.orders_sent);
    CHECK_LE_U64(scene.orders.gap_ms, 300);
    CHECK_EQ_U64(scene.healthy.got, program.reader_node != SOURCE ? scene.sent : 0);
    CHECK_OK(troupe_node_stats(stage_node(HUNG), 1000, &stats));
    CHECK_EQ_U64(scene.workers.got + stats.user.dropped[TROUPE_DROP_MAILBOX_FULL], scene.sent * copies);
    stage_end();
    return scene.sent * copies - scene.workers.got;
}

/* ---- overdrafts ------------------------------------------------------------------------------ */

static void the_other_subscribers_go_on_and_a_short_hang_loses_nothing(void)
{
    static const program_t programs[] = {
        {THREAD_SLEEPS, 10000, 400, 9000, .memory_mib = 256, .reader_node = OTHER},
        {ACTOR_HOLDS, 100, 1000, 9000, .reader_node = OTHER},
        {ACTOR_HOLDS, 100, 1000, 9000, .reader_node = HUNG, .uses_pattern = true},
        {ACTOR_HOLDS, 100, 1000, 9000, .reader_node = OTHER, .stall_ms = 600000},
        {ACTOR_BLOCKS, 10000, 400, 9000, .reader_node = OTHER},
        {ACTOR_BLOCKS, 100, 1000, 9000, .reader_node = OTHER, .feed_node = HUNG},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(programs); i++) {
        CHECK_EQ_U64(run(programs[i]), 0);
        CHECK_LE_U64(scene.healthy.gap_ms, 400);
        CHECK_GE_U64(scene.sent, (uint64_t)programs[i].per_s * 8);
    }
}

/* Without an overdraft, the feed would have waited for the first 10 s, and the rest would have fitted the bound. */
static void a_loan_makes_no_subscriber_lose_mail_while_memory_is_free(void)
{
    for (kind_t kind = THREAD_SLEEPS; kind <= ACTOR_HOLDS; kind++) {
        CHECK_EQ_U64(run((program_t){kind, 10000, 400, 22000, .memory_mib = 256, .reader_node = OTHER}), 0);
        CHECK_LE_U64(scene.healthy.gap_ms, 400);
    }
    CHECK_EQ_U64(run((program_t){ACTOR_BLOCKS, 20000, 200, 22000, .memory_mib = 128, .reader_node = OTHER}), 0);
}

static void the_publisher_of_a_lone_subscriber_learns_of_the_hang(void)
{
    for (kind_t kind = THREAD_SLEEPS; kind <= ACTOR_BLOCKS; kind++) {
        CHECK_EQ_U64(run((program_t){kind, 10000, 400, 9000, .memory_mib = 256}), 0);
        CHECK_GT_U64(scene.refused, 0);
    }
}

static void a_slow_subscriber_borrows_only_at_its_own_pace(void)
{
    CHECK_EQ_U64(run((program_t){ACTOR_HOLDS, 100, 200, 30000, .work_ms = 1000, .reader_node = OTHER}), 0);
    CHECK_LE_U64(scene.backlog, 2000);
}

static void the_loans_of_many_subscribers_leave_memory_for_other_topics(void)
{
    CHECK_EQ_U64(run((program_t){ACTOR_HOLDS, 30000, 200, 9000, .memory_mib = 64, .pool_len = WORKERS_MAX,
                                 .reader_node = OTHER}),
                 0);
}

/* ---- pinned memory --------------------------------------------------------------------------- */

static void a_hung_pool_delays_no_other_topic(void)
{
    for (kind_t kind = THREAD_SLEEPS; kind <= ACTOR_BLOCKS; kind++) {
        CHECK_GT_U64(run((program_t){kind, 200000, 15, 40000, .memory_mib = 64, .pool_len = WORKERS_MAX}), 0);
        CHECK_GT_U64(scene.workers.got * scene.program.size, 48 * MIB);
        /* Each of these jobs fills only half of its block. */
        CHECK_GT_U64(
            run((program_t){kind, 16370, 80, 40000, .memory_mib = 64, .pool_len = WORKERS_MAX, .feed_node = HUNG}), 0);
    }
}

/* Together they fill the memory before any of them has reached its limit. */
static void many_hung_subscribers_stop_neither_their_topic_nor_their_node(void)
{
    CHECK_GT_U64(
        run((program_t){THREAD_SLEEPS, 1000, 1000, 25000, .memory_mib = 256, .copies = 8, .reader_node = OTHER}), 0);
    CHECK_LE_U64(scene.healthy.gap_ms, 400);
    CHECK_GT_U64(run((program_t){THREAD_SLEEPS, 100, 5000, 25000, .memory_mib = 32, .copies = 8, .reader_node = OTHER}),
                 0);
}

static void an_inbox_loses_nothing_below_a_bound_of_its_own(void)
{
    troupe_inbox_t *inbox = NULL;
    troupe_letter_t *letter = NULL;
    uint64_t sent = 0;
    uint64_t got = 0;
    stage_begin(1, 64 * MIB);
    REQUIRE_OK(troupe_inbox_open(stage_node(0), TROUPE_WITH(inbox, .queue_size_max = 1024 * MIB), &inbox));
    for (; sent < 2000 && troupe_port_tell(stage.ports[0], troupe_inbox_ref(inbox), (troupe_ref_t){0}, TROUPE_TYPE_BLOB,
                                           zeros, 60000, 30000) == TROUPE_OK;
         sent++) {
        stage_sleep(15);
    }
    for (; troupe_inbox_receive(inbox, 1000, &letter) == TROUPE_OK; got++) {
        troupe_letter_free(&letter);
    }
    CHECK_GT_U64(sent * 60000, 56 * MIB);
    CHECK_EQ_U64(got, sent);
    troupe_inbox_close(&inbox);
    stage_end();
}

static void large_messages_are_dropped_for_the_stalled_dispatcher_alone(void)
{
    CHECK_GT_U64(run((program_t){ACTOR_BLOCKS, 200000, 20, 35000, .memory_mib = 64, .order_size = 200000}), 0);
}

static const check_case_t cases[] = {
    CHECK_CASE(the_other_subscribers_go_on_and_a_short_hang_loses_nothing),
    CHECK_CASE(a_loan_makes_no_subscriber_lose_mail_while_memory_is_free),
    CHECK_CASE(the_publisher_of_a_lone_subscriber_learns_of_the_hang),
    CHECK_CASE(a_slow_subscriber_borrows_only_at_its_own_pace),
    CHECK_CASE(the_loans_of_many_subscribers_leave_memory_for_other_topics),
    CHECK_CASE(a_hung_pool_delays_no_other_topic),
    CHECK_CASE(many_hung_subscribers_stop_neither_their_topic_nor_their_node),
    CHECK_CASE(an_inbox_loses_nothing_below_a_bound_of_its_own),
    CHECK_CASE(large_messages_are_dropped_for_the_stalled_dispatcher_alone),
};

CHECK_MAIN("simulator.hangs", cases)
