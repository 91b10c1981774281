/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Flow control paces senders smoothly, and slows only those who cause the backlog. */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define TOPIC "prices.all"
#define GAP_MS 1000u /* Beside the slow subscriber's time for one message. */
#define WORK_MS 10u
#define PATIENCE_MS 600000u
#define BODY_MAX 30000u

/* The orders of some actors or threads, and their joint observations. */
typedef struct role {
    const char *subscribes;
    const char *group;
    bool is_pattern;
    bool has_history;      /* It follows, or appends. */
    const char *publishes; /* Otherwise it tells `to`. */
    uint32_t topics;       /* Not 0: it publishes to so many topics below `publishes`, in turn. */
    troupe_ref_t to;
    const char *selects;
    troupe_kind_t *kind; /* It tells one entity. */
    bool has_key;
    size_t size;
    uint32_t work_ms;
    uint32_t tick_ms;   /* Between two rounds of sends; 0: it makes none. */
    uint32_t batch;     /* The sends of one round. */
    struct role *child; /* It spawns these instead of sending. */
    bool sends_once;    /* At its start. */
    bool stops;
    bool replies;
    bool asks_again; /* Some time after each message. */
    bool never_wait;
    troupe_ref_t ref;
    uint64_t sent;
    uint64_t received;
    uint64_t last; /* The number in the last message. */
    uint64_t heard_ms;
    uint64_t gap_ms;
    uint32_t threads;
} role_t;

static troupe_sim_t *sim;
static bool is_over;     /* Nobody sends any more. */
static bool is_in_haste; /* Nobody is slow any more. */
static uint64_t stalls;
static const troupe_behavior_t role_behavior;

static void role_hear(role_t *role, const troupe_message_t *message)
{
    const uint64_t now = troupe_sim_now_ms(sim);
    if (role->received++ > 0 && !is_over && now - role->heard_ms > role->gap_ms) {
        role->gap_ms = now - role->heard_ms;
    }
    role->heard_ms = now;
    memcpy(&role->last, message->body, sizeof(role->last));
    if (role->work_ms > 0 && !is_in_haste) {
        troupe_sim_sleep(sim, role->work_ms);
    }
}

static size_t role_size(const role_t *role)
{
    return role->size != 0 ? role->size : sizeof(uint64_t);
}

static troupe_publish_options_t role_options(const role_t *role)
{
    troupe_publish_options_t options = TROUPE_PUBLISH_OPTIONS_INIT;
    options.to = TROUPE_TO_ALL;
    options.routing = role->has_key ? TROUPE_ROUTING_HASH : TROUPE_ROUTING_DEFAULT;
    options.never_wait = role->never_wait;
    return options;
}

static troupe_subscribe_options_t role_subscription(const role_t *role)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    options.group = role->group;
    options.group_size = role->group != NULL ? strlen(role->group) : 0;
    return options;
}

static troupe_topic_t topic_of(troupe_node_t *node, const char *name)
{
    troupe_topic_t topic;
    REQUIRE_OK(troupe_topic_open(node, name, strlen(name), NULL, &topic));
    return topic;
}

/* ---- actors ---------------------------------------------------------------------------------- */

static troupe_err_t role_send(troupe_actor_t *self, role_t *role)
{
    static uint64_t body[BODY_MAX / sizeof(uint64_t)];
    const troupe_publish_options_t options = role_options(role);
    char name[64];
    if (role->child != NULL) {
        troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
        troupe_ref_t ref;
        spawn.args = &role->child;
        spawn.args_size = sizeof(role_t *);
        return troupe_spawn(self, &role_behavior, &spawn, &ref);
    }
    body[0] = ++role->sent;
    if (role->selects != NULL) {
        return troupe_tell_selection(self, role->selects, TROUPE_TYPE_BYTES, body, role_size(role));
    }
    if (role->has_history) {
        return troupe_history_append(self, (troupe_text_t){role->publishes, strlen(role->publishes)},
                                     &(troupe_history_retention_t){.len_max = 100}, TROUPE_TYPE_BYTES, body,
                                     role_size(role));
    }
    if (role->kind != NULL) {
        return troupe_entity_tell(self, troupe_entity(role->kind, "hot"), TROUPE_TYPE_BYTES, body, role_size(role));
    }
    if (role->publishes == NULL) {
        return troupe_tell(self, role->to, TROUPE_TYPE_BYTES, body, role_size(role));
    }
    if (role->topics == 0) {
        return troupe_publish_with(self, topic_of(troupe_actor_node(self), role->publishes), &options,
                                   TROUPE_TYPE_BYTES, body, role_size(role));
    }
    int size = snprintf(name, sizeof(name), "%s.%u", role->publishes, (unsigned)(role->sent % role->topics));
    return troupe_publish_name(self, name, (size_t)size, TROUPE_TYPE_BYTES, body, role_size(role));
}

static troupe_err_t role_tick_after(troupe_actor_t *self, uint32_t ms)
{
    return troupe_timer_once(self, 1, ms, TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t role_init(troupe_actor_t *self, void *state, const void *args)
{
    role_t *role = *(role_t *const *)args;
    const troupe_subscribe_options_t options = role_subscription(role);
    *(role_t **)state = role;
    if (role->subscribes != NULL && role->has_history) {
        CHECK_OK(
            troupe_history_subscribe(self, (troupe_text_t){role->subscribes, strlen(role->subscribes)}, NULL, NULL));
    } else if (role->subscribes != NULL) {
        CHECK_OK(role->is_pattern
                     ? troupe_subscribe_pattern(self, role->subscribes, strlen(role->subscribes), &options)
                     : troupe_subscribe(self, topic_of(troupe_actor_node(self), role->subscribes), &options));
    }
    if (role->sends_once) {
        CHECK_OK(role_send(self, role));
    }
    if (role->stops) {
        troupe_stop(self);
    }
    return role->tick_ms > 0 ? role_tick_after(self, 500) : TROUPE_OK;
}

static troupe_err_t role_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    role_t *role = *(role_t **)state;
    if (message->type.id == TROUPE_TYPE_TEXT.id && !is_over) {
        for (uint32_t i = 0; i < role->batch; i++) {
            CHECK_OK(role_send(self, role));
        }
        return role->tick_ms > 0 ? role_tick_after(self, role->tick_ms) : TROUPE_OK;
    }
    troupe_history_event_t event;
    if (troupe_history_read(self, message, &event) ? event.kind != TROUPE_HISTORY_ENTRY
                                                   : message->type.id != TROUPE_TYPE_BYTES.id) {
        return TROUPE_OK;
    }
    role_hear(role, message);
    if (role->replies) {
        static const uint64_t reply[BODY_MAX / sizeof(uint64_t)];
        return troupe_reply(self, TROUPE_TYPE_BYTES, reply, role_size(role));
    }
    return role->asks_again ? role_tick_after(self, 1) : TROUPE_OK;
}

static const troupe_behavior_t role_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "role",
    .state_size = sizeof(role_t *),
    .init = role_init,
    .receive = role_receive,
};

static void spawn(role_t *role, uint32_t node, uint32_t dispatcher)
{
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.args = &role;
    options.args_size = sizeof(role_t *);
    options.place = TROUPE_PLACE(dispatcher);
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, node), &role_behavior, &options, &role->ref));
}

/* ---- threads --------------------------------------------------------------------------------- */

/* False: it found no room in time. */
static bool role_publish(troupe_port_t *port, troupe_topic_t topic, role_t *role, troupe_ref_t from)
{
    uint64_t body[BODY_MAX / sizeof(uint64_t)];
    troupe_publish_options_t options = role_options(role);
    options.from = from;
    body[0] = role->sent + 1;
    troupe_err_t err = troupe_port_publish_with(port, topic, &options, TROUPE_TYPE_BYTES, body, role_size(role), 100);
    CHECK(err == TROUPE_OK || err == TROUPE_EFULL);
    role->sent += err == TROUPE_OK ? 1 : 0;
    return err == TROUPE_OK;
}

/* Offers a batch at each tick, each through a new port if the role `stops`. */
static void publisher_run(troupe_node_t *node, void *user)
{
    role_t *role = user;
    const troupe_topic_t topic = topic_of(node, role->publishes);
    troupe_port_t *port = NULL;
    while (!is_over) {
        CHECK_OK(port == NULL ? troupe_port_open(node, &port) : TROUPE_OK);
        for (uint32_t i = 0; i < role->batch && !is_over; i++) {
            (void)role_publish(port, topic, role, role->ref);
        }
        if (role->stops) {
            troupe_port_close(&port);
        }
        troupe_sim_sleep(sim, role->tick_ms);
    }
    troupe_port_close(&port);
    role->threads--;
}

/* Publishes `batch` messages for each that it reads. */
static void reader_run(troupe_node_t *node, void *user)
{
    role_t *role = user;
    const troupe_subscribe_options_t options = role_subscription(role);
    const troupe_topic_t topic = topic_of(node, role->publishes != NULL ? role->publishes : "-");
    troupe_inbox_t *inbox = NULL;
    troupe_port_t *port = NULL;
    troupe_err_t err = TROUPE_OK;
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    REQUIRE_OK(troupe_port_open(node, &port));
    CHECK_OK(role->subscribes != NULL ? troupe_inbox_subscribe(inbox, role->subscribes, &options) : TROUPE_OK);
    role->ref = troupe_inbox_ref(inbox);
    while (err == TROUPE_OK || !is_over) {
        troupe_letter_t *letter = NULL;
        err = troupe_inbox_receive(inbox, 2000, &letter);
        if (err == TROUPE_OK) {
            role_hear(role, troupe_letter_message(letter));
            troupe_letter_free(&letter);
        }
        for (uint32_t i = 0; err == TROUPE_OK && i < role->batch && !is_over;) {
            i += role_publish(port, topic, role, troupe_ref_none()) ? 1 : 0;
        }
    }
    troupe_port_close(&port);
    troupe_inbox_close(&inbox);
    role->threads--;
}

static void run_thread(void (*run)(troupe_node_t *, void *), role_t *role, uint32_t node)
{
    role->threads++;
    REQUIRE_OK(troupe_sim_thread(sim, node, run, role));
    troupe_sim_sleep(sim, run == reader_run ? 200 : 1);
}

/* ---- the cluster ----------------------------------------------------------------------------- */

static void count_stalls(const troupe_log_record_t *record, void *user)
{
    char line[512];
    (void)user;
    (void)troupe_log_format_text(record, line, sizeof(line));
    stalls += strstr(line, "stalled") != NULL ? 1 : 0;
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->dispatchers = 3;
    options->log = count_stalls;
}

static void start(void)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.seed = 8;
    options.nodes = 3;
    options.configure = configure;
    is_over = false;
    is_in_haste = false;
    stalls = 0;
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
}

static troupe_stats_t stats_of(uint32_t node)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_node_stats(troupe_sim_node(sim, node), PATIENCE_MS, &stats));
    return stats;
}

static uint64_t dropped(void)
{
    uint64_t sum = 0;
    for (uint32_t node = 0; node < 3; node++) {
        const troupe_stats_t stats = stats_of(node);
        for (size_t reason = 0; reason < TROUPE_DROP_LEN; reason++) {
            sum += stats.user.dropped[reason];
        }
    }
    return sum;
}

/* Ends the sending, and lets all backlogs drain. */
static void drain(void)
{
    is_over = true;
    is_in_haste = true;
    troupe_sim_sleep(sim, 5000);
    CHECK_EQ_U64(stalls, 0);
    CHECK_EQ_U64(stats_of(0).parked + stats_of(1).parked + stats_of(2).parked, 0);
}

static void finish(void)
{
    drain();
    CHECK_EQ_U64(dropped(), 0);
    troupe_sim_destroy(&sim);
}

/* In 10 s, the slow one works off 1,000 messages. */
static void check_pace(const role_t *publisher, const role_t *healthy, const role_t *slow)
{
    troupe_sim_sleep(sim, 8000);
    const uint64_t sent = publisher->sent;
    troupe_sim_sleep(sim, 10000);
    CHECK_GE_U64(publisher->sent - sent, 600);
    CHECK_LE_U64(publisher->sent - sent, 1400);
    CHECK_LE_U64(healthy->gap_ms, GAP_MS + WORK_MS);
    CHECK_LE_U64(troupe_sim_now_ms(sim) - healthy->heard_ms, GAP_MS + WORK_MS);
    CHECK_LE_U64(slow->gap_ms, 2 * WORK_MS);
    finish();
    CHECK_EQ_U64(healthy->received, publisher->sent);
    CHECK_EQ_U64(slow->received, publisher->sent);
}

/* ---- smooth pressure ------------------------------------------------------------------------- */

static void a_thread_publishes_at_the_pace_of_a_slow_inbox(void)
{
    role_t healthy = {.subscribes = TOPIC};
    role_t slow = {.subscribes = TOPIC, .work_ms = WORK_MS};
    role_t publisher = {.publishes = TOPIC, .tick_ms = 10, .batch = 200};
    start();
    run_thread(reader_run, &healthy, 1);
    run_thread(reader_run, &slow, 2);
    run_thread(publisher_run, &publisher, 0);
    check_pace(&publisher, &healthy, &slow);
}

static void many_threads_with_short_lived_ports_do_so_too(void)
{
    role_t healthy = {.subscribes = TOPIC};
    role_t slow = {.subscribes = TOPIC, .work_ms = WORK_MS};
    role_t publishers = {.publishes = TOPIC, .tick_ms = 10, .batch = 1, .stops = true};
    start();
    run_thread(reader_run, &healthy, 1);
    run_thread(reader_run, &slow, 2);
    for (uint32_t i = 0; i < 50; i++) {
        run_thread(publisher_run, &publishers, i % 2);
    }
    check_pace(&publishers, &healthy, &slow);
}

static void many_actors_publish_at_the_pace_of_a_slow_actor(void)
{
    role_t healthy = {.subscribes = TOPIC};
    role_t slow = {.subscribes = TOPIC, .work_ms = WORK_MS};
    role_t publishers = {.publishes = TOPIC, .tick_ms = 50, .batch = 1};
    start();
    spawn(&healthy, 1, 0);
    spawn(&slow, 2, 0);
    for (uint32_t i = 0; i < 500; i++) {
        spawn(&publishers, i % 2, 1 + i / 2 % 2);
    }
    check_pace(&publishers, &healthy, &slow);
}

/* Each node appends to a history of its own, so one of them shares the busy history's owner. */
static void a_slow_follower_holds_up_no_other_history(void)
{
    static const char *const names[] = {"quiet.0", "quiet.1", "quiet.2"};
    role_t healthy[3];
    role_t quiet[3];
    role_t slow = {.subscribes = "busy", .has_history = true, .work_ms = WORK_MS};
    role_t busy = {.publishes = "busy", .has_history = true, .tick_ms = 10, .batch = 30};
    start();
    for (uint32_t i = 0; i < 3; i++) {
        healthy[i] = (role_t){.subscribes = names[i], .has_history = true};
        quiet[i] = (role_t){.publishes = names[i], .has_history = true, .tick_ms = 100, .batch = 1};
        spawn(&healthy[i], i, 2);
        spawn(&quiet[i], i, 2);
    }
    spawn(&slow, 2, 1);
    spawn(&busy, 0, 2);
    troupe_sim_sleep(sim, 15000);
    for (uint32_t i = 0; i < 3; i++) {
        CHECK_LE_U64(healthy[i].gap_ms, GAP_MS);
        CHECK_LE_U64(troupe_sim_now_ms(sim) - healthy[i].heard_ms, GAP_MS);
    }
    finish();
    CHECK_EQ_U64(slow.received, busy.sent);
}

static void the_parent_of_short_lived_publishers_is_slowed(void)
{
    role_t healthy = {.subscribes = TOPIC};
    role_t slow = {.subscribes = TOPIC, .work_ms = WORK_MS};
    role_t child = {.publishes = TOPIC, .sends_once = true, .stops = true};
    role_t parent = {.child = &child, .tick_ms = 1, .batch = 4};
    start();
    spawn(&healthy, 1, 0);
    spawn(&slow, 2, 0);
    spawn(&parent, 0, 0);
    check_pace(&child, &healthy, &slow);
}

static void a_slow_subscriber_of_a_pattern_paces_all_its_topics(void)
{
    role_t healthy = {.subscribes = "prices.*", .is_pattern = true};
    role_t slow = {.subscribes = "prices.>", .is_pattern = true, .work_ms = WORK_MS};
    role_t publisher = {.publishes = "prices", .topics = 5000, .tick_ms = 1, .batch = 4};
    start();
    spawn(&healthy, 1, 0);
    spawn(&slow, 2, 0);
    spawn(&publisher, 0, 0);
    check_pace(&publisher, &healthy, &slow);
}

static void a_group_runs_at_the_pace_of_all_its_members(void)
{
    role_t healthy = {.subscribes = TOPIC};
    role_t workers = {.subscribes = TOPIC, .group = "workers", .work_ms = 2 * WORK_MS};
    role_t publisher = {.publishes = TOPIC, .tick_ms = 10, .batch = 200};
    start();
    run_thread(reader_run, &healthy, 1);
    run_thread(reader_run, &workers, 1);
    run_thread(reader_run, &workers, 2);
    run_thread(publisher_run, &publisher, 0);
    check_pace(&publisher, &healthy, &workers);
}

static void jobs_of_one_key_run_at_the_pace_of_their_member(void)
{
    role_t healthy = {.subscribes = TOPIC};
    role_t workers = {.subscribes = TOPIC, .group = "workers", .work_ms = WORK_MS};
    role_t publisher = {.publishes = TOPIC, .tick_ms = 10, .batch = 200, .has_key = true};
    start();
    run_thread(reader_run, &healthy, 1);
    run_thread(reader_run, &workers, 1);
    run_thread(reader_run, &workers, 2);
    run_thread(publisher_run, &publisher, 0);
    check_pace(&publisher, &healthy, &workers);
}

static void a_slow_entity_paces_its_senders(void)
{
    role_t slow = {.work_ms = WORK_MS};
    role_t sender = {.tick_ms = 1, .batch = 4};
    role_t *args = &slow;
    troupe_spawn_options_t entities = TROUPE_SPAWN_OPTIONS_INIT;
    troupe_kind_options_t options = TROUPE_KIND_OPTIONS_INIT;
    troupe_kind_t *kind = NULL;
    entities.args = &args;
    entities.args_size = sizeof(role_t *);
    options.name = "slow";
    options.behavior = &role_behavior;
    options.spawn = &entities;
    start();
    REQUIRE_OK(troupe_kind_offer(troupe_sim_node(sim, 1), &options, &kind));
    REQUIRE_OK(troupe_kind_open(troupe_sim_node(sim, 0), "slow", &sender.kind));
    spawn(&sender, 0, 0);
    check_pace(&sender, &slow, &slow);
}

static void a_slow_actor_paces_a_selection(void)
{
    role_t slow = {.work_ms = WORK_MS};
    role_t sender = {.selects = "/user/slow*", .tick_ms = 1, .batch = 4};
    role_t *args = &slow;
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.name = "slow";
    options.args = &args;
    options.args_size = sizeof(role_t *);
    options.place = TROUPE_PLACE(2);
    start();
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, 0), &role_behavior, &options, &slow.ref));
    spawn(&sender, 0, 1);
    check_pace(&sender, &slow, &slow);
}

/* ---- whoever causes it ----------------------------------------------------------------------- */

static void a_slow_client_is_slowed_and_its_server_goes_on(void)
{
    role_t server = {.subscribes = TOPIC, .replies = true, .size = 2000};
    role_t reader = {.work_ms = WORK_MS};
    role_t flood = {.publishes = TOPIC, .tick_ms = 10, .batch = 100};
    role_t other = {.publishes = TOPIC, .tick_ms = 20, .batch = 1};
    start();
    spawn(&server, 0, 0);
    spawn(&other, 2, 0);
    run_thread(reader_run, &reader, 1);
    flood.ref = reader.ref;
    run_thread(publisher_run, &flood, 1);
    troupe_sim_sleep(sim, 5000);
    const uint64_t sent = flood.sent;
    troupe_sim_sleep(sim, 10000);
    CHECK_LE_U64(flood.sent - sent, 1400);
    CHECK_GE_U64(flood.sent - sent, 200);
    CHECK_LE_U64(other.gap_ms, 50);
    CHECK_GE_U64(other.received, 600);
    finish();
    CHECK_EQ_U64(reader.received, flood.sent);
}

static void clients_with_one_request_in_flight_are_never_paused(void)
{
    role_t server = {.replies = true, .work_ms = 1};
    role_t clients = {.sends_once = true, .asks_again = true, .batch = 1};
    start();
    spawn(&server, 1, 0);
    clients.to = server.ref;
    for (uint32_t i = 0; i < 6000; i++) {
        spawn(&clients, 0, i % 3);
    }
    for (uint32_t i = 0; i < 100; i++) {
        troupe_sim_sleep(sim, 150);
        CHECK_EQ_U64(stats_of(0).parked, 0);
    }
    CHECK_GE_U64(clients.received, 12000);
    finish();
}

/* ---- cycles ---------------------------------------------------------------------------------- */

static void a_thread_that_feeds_its_own_topic_goes_on(void)
{
    role_t relay = {.subscribes = TOPIC, .publishes = TOPIC, .batch = 1, .work_ms = 2};
    role_t burst = {.publishes = TOPIC, .tick_ms = 10, .batch = 200};
    start();
    run_thread(reader_run, &relay, 0);
    run_thread(publisher_run, &burst, 0);
    troupe_sim_sleep(sim, 12000);
    CHECK_LE_U64(relay.gap_ms, 100);
    CHECK_GE_U64(relay.received, 5000);
    finish();
}

static void threads_that_feed_each_other_go_on(void)
{
    role_t relays[] = {{.subscribes = "a", .publishes = "b", .batch = 1, .work_ms = 2},
                       {.subscribes = "b", .publishes = "c", .batch = 1, .work_ms = 2},
                       {.subscribes = "c", .publishes = "a", .batch = 1, .work_ms = 2}};
    role_t bursts[3];
    start();
    for (uint32_t i = 0; i < 3; i++) {
        run_thread(reader_run, &relays[i], i);
    }
    for (uint32_t i = 0; i < 3; i++) {
        bursts[i] = (role_t){.publishes = relays[i].subscribes, .tick_ms = 10, .batch = 200};
        run_thread(publisher_run, &bursts[i], 0);
    }
    troupe_sim_sleep(sim, 12000);
    for (uint32_t i = 0; i < 3; i++) {
        CHECK_LE_U64(relays[i].gap_ms, GAP_MS);
        CHECK_GE_U64(relays[i].received, 600); /* Each shares its credit with a burst. */
    }
    finish();
}

static void members_of_a_room_that_all_publish_go_on(void)
{
    role_t members[4];
    start();
    for (uint32_t i = 0; i < 4; i++) {
        members[i] =
            (role_t){.subscribes = TOPIC, .publishes = TOPIC, .tick_ms = 1, .batch = 3000, .work_ms = i == 0 ? 2 : 0};
        spawn(&members[i], i % 3, i / 3);
    }
    troupe_sim_sleep(sim, 15000);
    CHECK_LE_U64(members[0].gap_ms, GAP_MS);
    finish();
    for (uint32_t i = 0; i < 4; i++) {
        CHECK_EQ_U64(members[i].received, members[0].sent + members[1].sent + members[2].sent + members[3].sent);
    }
}

/* ---- publishes that never wait --------------------------------------------------------------- */

static void check_never_waits(role_t *publisher, bool is_thread)
{
    role_t healthy = {.subscribes = TOPIC};
    role_t slow[] = {{.subscribes = TOPIC, .work_ms = WORK_MS},
                     {.subscribes = TOPIC, .work_ms = WORK_MS},
                     {.subscribes = TOPIC, .work_ms = WORK_MS},
                     {.subscribes = TOPIC, .work_ms = WORK_MS, .group = "workers"}};
    uint64_t received = 0;
    start();
    spawn(&healthy, 2, 1);
    spawn(&slow[0], 0, 0);
    spawn(&slow[1], 2, 0);
    run_thread(reader_run, &slow[2], 1);
    run_thread(reader_run, &slow[3], 1);
    if (is_thread) {
        run_thread(publisher_run, publisher, 0);
    } else {
        spawn(publisher, 0, 1);
    }
    troupe_sim_sleep(sim, 10000);
    CHECK_GE_U64(publisher->sent, 40000);
    for (size_t i = 0; i < 4; i++) {
        CHECK_LE_U64(publisher->sent - slow[i].last, 5000);
    }
    drain();
    CHECK_EQ_U64(healthy.received, publisher->sent);
    for (size_t i = 0; i < 4; i++) {
        CHECK_EQ_U64(slow[i].last, publisher->sent);
        received += slow[i].received;
    }
    uint64_t too_slow = 0;
    for (uint32_t node = 0; node < 3; node++) {
        too_slow += stats_of(node).user.dropped[TROUPE_DROP_SLOW_SUBSCRIBER];
    }
    CHECK_EQ_U64(received + too_slow, 4 * publisher->sent);
    troupe_sim_destroy(&sim);
}

static void slow_subscribers_lose_the_oldest_of_an_actor_that_never_waits(void)
{
    role_t publisher = {.publishes = TOPIC, .tick_ms = 10, .batch = 50, .never_wait = true};
    check_never_waits(&publisher, false);
}

static void slow_subscribers_lose_the_oldest_of_a_thread_that_never_waits(void)
{
    role_t publisher = {.publishes = TOPIC, .tick_ms = 10, .batch = 50, .never_wait = true};
    check_never_waits(&publisher, true);
}

static void a_stuck_dispatcher_loses_the_oldest_too(void)
{
    role_t stuck = {.subscribes = TOPIC, .work_ms = 5000};
    role_t publisher = {.publishes = TOPIC, .size = 4000, .tick_ms = 10, .batch = 100, .never_wait = true};
    start();
    spawn(&stuck, 0, 0);
    spawn(&publisher, 0, 1);
    troupe_sim_sleep(sim, 2000);
    drain();
    CHECK_EQ_U64(stuck.last, publisher.sent);
    CHECK_LT_U64(stuck.received, publisher.sent);
    CHECK_EQ_U64(stuck.received + stats_of(0).user.dropped[TROUPE_DROP_SLOW_SUBSCRIBER], publisher.sent);
    troupe_sim_destroy(&sim);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_thread_publishes_at_the_pace_of_a_slow_inbox),
    CHECK_CASE(many_threads_with_short_lived_ports_do_so_too),
    CHECK_CASE(many_actors_publish_at_the_pace_of_a_slow_actor),
    CHECK_CASE(a_slow_follower_holds_up_no_other_history),
    CHECK_CASE(the_parent_of_short_lived_publishers_is_slowed),
    CHECK_CASE(a_slow_subscriber_of_a_pattern_paces_all_its_topics),
    CHECK_CASE(a_group_runs_at_the_pace_of_all_its_members),
    CHECK_CASE(jobs_of_one_key_run_at_the_pace_of_their_member),
    CHECK_CASE(a_slow_entity_paces_its_senders),
    CHECK_CASE(a_slow_actor_paces_a_selection),
    CHECK_CASE(a_slow_client_is_slowed_and_its_server_goes_on),
    CHECK_CASE(clients_with_one_request_in_flight_are_never_paused),
    CHECK_CASE(a_thread_that_feeds_its_own_topic_goes_on),
    CHECK_CASE(threads_that_feed_each_other_go_on),
    CHECK_CASE(members_of_a_room_that_all_publish_go_on),
    CHECK_CASE(slow_subscribers_lose_the_oldest_of_an_actor_that_never_waits),
    CHECK_CASE(slow_subscribers_lose_the_oldest_of_a_thread_that_never_waits),
    CHECK_CASE(a_stuck_dispatcher_loses_the_oldest_too),
};

CHECK_MAIN("simulator.pacing", cases)
