/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Asks and requests: their deadlines, their headers, and ending them from either side. */

#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define TIMEOUT_MS 400u
#define LOAD_MS 4000u

typedef enum server_kind { ACTOR, RECEIVER, RUNNER } server_kind_t;

typedef struct world {
    troupe_sim_t *sim;
    server_kind_t kind;
    uint32_t job_ms;
    uint32_t every_ms; /* Between two questions. */
    uint32_t callers;  /* If not 0: so many ask in a loop instead. */
    uint32_t ticks;
    bool by_topic;
    troupe_ref_t server;
    troupe_ref_t relay;
    uint32_t asked;
    uint32_t handled;
    uint32_t answered;
    uint32_t failed;
    size_t size;
} world_t;

static world_t world;
static char blob[TROUPE_BLOB_SIZE_MAX];
static const troupe_header_t header = {{"trace", 5}, {"abc", 3}};

/* A server that blocks has a dispatcher of its own. */
static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    static const char *const groups[] = {"servers=1"};
    (void)index;
    (void)user;
    options->groups = (troupe_string_list_t){groups, 1};
}

static void start(void)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.nodes = 2;
    options.configure = configure;
    REQUIRE_OK(troupe_sim_create(&options, &world.sim));
    REQUIRE_OK(troupe_sim_drift(world.sim, 1, 1000));
    REQUIRE_OK(troupe_sim_start_all(world.sim));
}

static troupe_ref_t spawn(uint32_t index, const troupe_behavior_t *behavior)
{
    troupe_ref_t ref;
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(world.sim, index), behavior, NULL, &ref));
    troupe_sim_sleep(world.sim, 100);
    return ref;
}

static troupe_err_t join(troupe_actor_t *self, const char *name)
{
    const troupe_subscribe_options_t options = {.size = sizeof(options), .group = "g", .group_size = 1};
    troupe_topic_t topic;
    troupe_err_t err = troupe_topic_open(troupe_actor_node(self), name, strlen(name), NULL, &topic);
    return err == TROUPE_OK ? troupe_subscribe(self, topic, &options) : err;
}

/* ---- overload -------------------------------------------------------------------------------- */

static void serve(uint32_t left_ms)
{
    CHECK_LE_U64(left_ms, TIMEOUT_MS + 1);
    world.handled++;
    troupe_sim_sleep(world.sim, world.job_ms);
}

static troupe_err_t server_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return join(self, "jobs");
}

static troupe_err_t server_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (!troupe_ref_is_ask(message->sender)) {
        CHECK_EQ_U64(troupe_time_left_ms(self), TROUPE_NO_DEADLINE);
        return TROUPE_OK;
    }
    serve(troupe_time_left_ms(self));
    return troupe_reply(self, TROUPE_TYPE_TEXT, "", 0);
}

static bool serve_letter(const troupe_letter_t *letter, void *inbox)
{
    serve(troupe_letter_time_left_ms(letter));
    const troupe_message_t *question = troupe_letter_message(letter);
    CHECK_FALSE(troupe_letter_answer(letter, NULL, NULL));
    (void)!troupe_inbox_reply_with_headers(inbox, question->sender, (troupe_header_list_t){&header, 1}, question->type,
                                           question->body, question->size, TIMEOUT_MS);
    return true;
}

static void run_server(troupe_node_t *node, void *user)
{
    (void)user;
    const troupe_subscribe_options_t options = {.size = sizeof(options), .group = "g", .group_size = 1};
    troupe_inbox_t *inbox = NULL;
    troupe_letter_t *letter = NULL;
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "jobs", &options));
    world.server = troupe_inbox_ref(inbox);
    if (world.kind == RUNNER) {
        (void)!troupe_inbox_run(inbox, 60000, serve_letter, inbox);
    }
    while (troupe_inbox_receive(inbox, 60000, &letter) == TROUPE_OK) {
        (void)serve_letter(letter, inbox);
        troupe_letter_free(&letter);
    }
    troupe_inbox_close(&inbox);
}

static troupe_err_t ask(troupe_actor_t *self);

static troupe_err_t count_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state;
    (void)context;
    troupe_text_t value;
    CHECK_EQ_U64(troupe_message_header(self, "trace", &value), reply->error == TROUPE_OK && world.kind != ACTOR);
    world.answered += reply->error == TROUPE_OK ? 1 : 0;
    CHECK(reply->error == TROUPE_OK || reply->error == TROUPE_ETIMEOUT);
    return world.callers > 0 && world.ticks < LOAD_MS / world.every_ms ? ask(self) : TROUPE_OK;
}

static troupe_err_t load_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_timer_every(self, 1, world.every_ms, TROUPE_TYPE_BYTES, "", 0);
}

static troupe_err_t load_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    (void)message;
    if (++world.ticks == LOAD_MS / world.every_ms) {
        troupe_timer_cancel_all(self);
    }
    while (world.asked < world.callers) {
        REQUIRE_OK(ask(self));
    }
    return world.callers == 0 ? ask(self) : TROUPE_OK;
}

static troupe_err_t ask(troupe_actor_t *self)
{
    world.asked++;
    return world.by_topic ? troupe_request(self, "jobs", NULL, TROUPE_TYPE_TEXT, "", 0, TIMEOUT_MS, count_reply, NULL)
                          : troupe_ask(self, world.server, TROUPE_TYPE_TEXT, "", 0, TIMEOUT_MS, count_reply, NULL);
}

static const troupe_behavior_t server = {.size = sizeof(server), .init = server_init, .receive = server_receive};
static const troupe_behavior_t load = {.size = sizeof(load), .init = load_init, .receive = load_receive};

/* The bits of `way`: over a topic; from the other node. */
static void run_load(server_kind_t kind, uint32_t way, uint32_t job_ms, uint32_t every_ms, uint32_t callers)
{
    world =
        (world_t){.kind = kind, .job_ms = job_ms, .every_ms = every_ms, .callers = callers, .by_topic = way % 2 == 1};
    start();
    if (kind == ACTOR) {
        const troupe_spawn_options_t apart = {.size = sizeof(apart), .group = "servers"};
        REQUIRE_OK(troupe_node_spawn(troupe_sim_node(world.sim, 0), &server, &apart, &world.server));
    } else {
        REQUIRE_OK(troupe_sim_thread(world.sim, 0, run_server, NULL));
    }
    troupe_sim_sleep(world.sim, 100);
    (void)spawn(way / 2, &load);
    troupe_sim_sleep(world.sim, 2 * LOAD_MS);
    troupe_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_node_stats(troupe_sim_node(world.sim, 0), 1000, &stats));
    CHECK_EQ_U64(world.handled + stats.expired, world.asked);
    CHECK_GE_U64(stats.user.dropped[TROUPE_DROP_LATE_REPLY], stats.expired);
    uint64_t ended = stats.user.taken + stats.user.handed_over + stats.user.in_flight;
    for (size_t i = 0; i < TROUPE_DROP_LEN; i++) {
        ended += stats.user.dropped[i];
    }
    CHECK_EQ_U64(stats.user.made + stats.user.received, ended);
    troupe_sim_destroy(&world.sim);
}

static void at_ten_times_its_capacity_a_server_answers_half_of_it_in_time(void)
{
    for (uint32_t i = 0; i < 12; i++) {
        for (uint32_t job_ms = 20; job_ms <= 100; job_ms += 80) {
            run_load((server_kind_t)(i / 4), i % 4, job_ms, job_ms / 10, 0);
            CHECK_GE_U64(world.answered, LOAD_MS / job_ms / 2);
        }
    }
}

/* Those that were served come back at the server's own pace, and can keep the backlog just short of the timeout. */
static void callers_that_loop_get_half_of_the_capacity_too(void)
{
    static const uint32_t jobs_ms[] = {3, 4, 20, 100};
    for (uint32_t i = 0; i < 12; i++) {
        const uint32_t job_ms = jobs_ms[i % 4];
        const uint32_t callers[] = {TIMEOUT_MS / job_ms + 1, 300};
        for (size_t c = 0; c < 2; c++) {
            run_load((server_kind_t)(i / 4), 3, job_ms, 100, callers[c]);
            CHECK_GE_U64(world.answered, LOAD_MS / job_ms / 2);
        }
    }
}

static void a_backlog_that_can_be_answered_in_time_loses_nothing(void)
{
    for (server_kind_t kind = ACTOR; kind <= RUNNER; kind++) {
        run_load(kind, 3, 21, 20, 0);
        CHECK_EQ_U64(world.answered, world.asked);
    }
}

/* Deadlines are rounded to the timers' ticks, and this caller asks at all distances from a tick. */
static void rounding_adds_at_most_a_millisecond_to_the_time_left(void)
{
    run_load(ACTOR, 1, 7, 100, 1);
    CHECK_EQ_U64(world.answered, world.asked);
}

/* ---- through a relay on the other node ------------------------------------------------------- */

static void check_header(const troupe_actor_t *self, const troupe_message_t *message)
{
    troupe_text_t value = {NULL, 0};
    CHECK(troupe_message_header(self, "trace", &value) && value.size == 3 && memcmp(value.data, "abc", 3) == 0);
    CHECK(message->size == world.size && memcmp(message->body, blob, world.size) == 0);
}

static troupe_err_t relay_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    return troupe_ref_is_ask(message->sender) ? troupe_forward(self, world.server) : TROUPE_OK;
}

/* Echoes a blob, and fails a text a little later. */
static troupe_err_t echo_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (message->type.id == TROUPE_TYPE_BYTES.id) {
        return troupe_ask_refuse(self, *(const troupe_ref_t *)message->body, TROUPE_EPERM, NULL);
    }
    CHECK_LE_U64(troupe_time_left_ms(self), TIMEOUT_MS + 1);
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        return troupe_timer_once(self, ++world.handled, 10, TROUPE_TYPE_BYTES, &message->sender,
                                 sizeof(message->sender));
    }
    check_header(self, message);
    return troupe_tell_with_headers(self, message->sender, (troupe_header_list_t){&header, 1}, message->type,
                                    message->body, message->size);
}

static troupe_err_t caller_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state;
    (void)context;
    world.failed += reply->error == TROUPE_EPERM ? 1 : 0;
    world.answered++;
    if (reply->error == TROUPE_OK) {
        world.asked++;
        check_header(self, &reply->message);
    }
    return TROUPE_OK;
}

static troupe_err_t caller_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    const troupe_request_options_t options = {.size = sizeof(options), .headers = &header, .headers_len = 1};
    CHECK(troupe_ref_is_none(troupe_ask_last(self)));
    CHECK_OK(
        troupe_request(self, "jobs", &options, TROUPE_TYPE_BLOB, blob, world.size, TIMEOUT_MS, caller_on_reply, NULL));
    for (uint32_t i = 0; i < 2; i++) {
        CHECK_OK(troupe_ask(self, world.relay, TROUPE_TYPE_TEXT, "", 0, TIMEOUT_MS, caller_on_reply, NULL));
    }
    const troupe_ref_t last = troupe_ask_last(self);
    CHECK_OK(troupe_ask_cancel(self, last));
    CHECK_ERR(troupe_ask_cancel(self, last), TROUPE_ENOENT);
    CHECK_ERR(troupe_ask_refuse(self, troupe_self(self), TROUPE_EPERM, NULL), TROUPE_ENOENT);
    return TROUPE_OK;
}

static const troupe_behavior_t relay = {.size = sizeof(relay), .init = server_init, .receive = relay_receive};
static const troupe_behavior_t echo = {.size = sizeof(echo), .receive = echo_receive};
static const troupe_behavior_t caller = {.size = sizeof(caller), .init = caller_init, .receive = relay_receive};

static void headers_deadlines_and_late_failures_cross_a_forward(void)
{
    static const size_t sizes[] = {0, 100, 65470, 65536, TROUPE_BLOB_SIZE_MAX};
    memset(blob, 'b', sizeof(blob));
    for (size_t i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
        world = (world_t){.size = sizes[i]};
        start();
        world.server = spawn(1, &echo);
        world.relay = spawn(0, &relay);
        (void)spawn(0, &caller);
        troupe_sim_sleep(world.sim, 2 * TIMEOUT_MS);
        CHECK_EQ_U64(world.answered, 2);
        CHECK_EQ_U64(world.asked, 1);
        CHECK_EQ_U64(world.failed, 1);
        troupe_sim_destroy(&world.sim);
    }
}

/* ---- an ask in the slot of an earlier request ------------------------------------------------ */

static troupe_err_t count_result(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)self;
    (void)state;
    (void)context;
    CHECK_OK(reply->error);
    world.answered++;
    return TROUPE_OK;
}

static troupe_err_t ask_after_survey(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state;
    (void)context;
    return reply->error == TROUPE_OK
               ? TROUPE_OK
               : troupe_ask(self, world.server, TROUPE_TYPE_TEXT, "", 0, TIMEOUT_MS, count_result, NULL);
}

static troupe_err_t surveyor_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    const troupe_request_options_t options = {.size = sizeof(options), .many = true};
    return troupe_request(self, "jobs", &options, TROUPE_TYPE_TEXT, "", 0, TIMEOUT_MS, ask_after_survey, NULL);
}

static void an_ask_after_a_request_for_many_answers_has_one_result(void)
{
    static const troupe_behavior_t surveyor = {
        .size = sizeof(surveyor), .init = surveyor_init, .receive = relay_receive};
    world = (world_t){.job_ms = 1};
    start();
    world.server = spawn(0, &server);
    (void)spawn(0, &surveyor);
    troupe_sim_sleep(world.sim, 3 * TIMEOUT_MS);
    CHECK_EQ_U64(world.answered, 1);
    troupe_sim_destroy(&world.sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(an_ask_after_a_request_for_many_answers_has_one_result),
    CHECK_CASE(at_ten_times_its_capacity_a_server_answers_half_of_it_in_time),
    CHECK_CASE(callers_that_loop_get_half_of_the_capacity_too),
    CHECK_CASE(a_backlog_that_can_be_answered_in_time_loses_nothing),
    CHECK_CASE(rounding_adds_at_most_a_millisecond_to_the_time_left),
    CHECK_CASE(headers_deadlines_and_late_failures_cross_a_forward),
};

CHECK_MAIN("simulator.requests", cases)
