/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Groups whose members join, drain, stop or are slow. Node 0 publishes. */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define DISPATCHERS 8u
#define JOBS_MAX 100000u
#define QUEUE TROUPE_QUEUE_GROUP "g"
#define KEYS 16u
#define PATIENCE_MS 60000u

typedef struct member {
    const char *group; /* NULL: "g"; "": none. */
    bool by_pattern;
    bool holds;       /* It reads nothing but its acknowledgement. */
    bool has_child;   /* Which takes a second to stop. */
    uint32_t work_ms; /* For each job. */
    uint32_t mailbox_len_max;
    troupe_ref_t forwards_to;
    troupe_ref_t ref;
    uint64_t acks;
    troupe_err_t ack_error;
    uint64_t jobs;
    uint64_t jobs_at_ack;
} member_t;

static troupe_sim_t *sim;
static troupe_port_t *port;
static troupe_topic_t topic;
static struct {
    uint8_t seen[JOBS_MAX];
    uint32_t last_of_key[KEYS];
    uint64_t sent;
    uint64_t done;
    uint64_t twice;
    uint64_t out_of_order;
} jobs;

/* ---- members --------------------------------------------------------------------------------- */

static troupe_subscribe_options_t options_of(const member_t *member)
{
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    const char *group = member->group != NULL ? member->group : "g";
    options.group_size = strlen(group);
    options.group = options.group_size > 0 ? group : NULL;
    options.cluster = true;
    return options;
}

/* 's' subscribes, 'u' unsubscribes, and 'd' drains. */
static troupe_err_t member_obey(troupe_actor_t *self, const member_t *member, char order)
{
    troupe_subscribe_options_t options = options_of(member);
    troupe_topic_t own;
    options.drain = order == 'd';
    if (member->by_pattern) {
        return (order == 's' ? troupe_subscribe_pattern : troupe_unsubscribe_pattern)(self, "*", 1, &options);
    }
    REQUIRE_OK(troupe_topic_open(troupe_actor_node(self), "jobs", 4, NULL, &own));
    return (order == 's' ? troupe_subscribe : troupe_unsubscribe)(self, own, &options);
}

static void job_see(const troupe_message_t *message)
{
    uint32_t number = 0;
    memcpy(&number, message->body, sizeof(number));
    jobs.done++;
    jobs.twice += jobs.seen[number]++ > 0;
    jobs.out_of_order += number < jobs.last_of_key[number % KEYS];
    jobs.last_of_key[number % KEYS] = number;
}

static troupe_err_t member_work(void *member)
{
    troupe_sim_sleep(sim, ((member_t *)member)->work_ms);
    return TROUPE_OK;
}

static troupe_err_t member_worked(troupe_actor_t *self, void *state, troupe_err_t result, void *member)
{
    (void)state;
    (void)member;
    if (self != NULL) {
        troupe_release(self);
    }
    return result;
}

static troupe_err_t member_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    member_t *member = *(member_t **)state;
    if (message->type.id == TROUPE_TYPE_TEXT.id) {
        return member_obey(self, member, *(const char *)message->body);
    }
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        member->acks++;
        member->ack_error = (troupe_err_t)((const troupe_pubsub_ack_t *)message->body)->error;
        member->jobs_at_ack = member->jobs;
        return member->holds ? troupe_hold(self, PATIENCE_MS) : TROUPE_OK;
    }
    member->jobs++;
    if (!troupe_ref_is_none(member->forwards_to)) {
        return troupe_forward(self, member->forwards_to);
    }
    job_see(message);
    if (member->work_ms > 0) {
        REQUIRE_OK(troupe_offload(self, member_work, member_worked, member));
        return troupe_hold(self, PATIENCE_MS);
    }
    return TROUPE_OK;
}

static void child_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    troupe_sim_sleep(sim, 1000);
}

static troupe_err_t member_init(troupe_actor_t *self, void *state, const void *args)
{
    static const troupe_behavior_t child = {.size = sizeof(child), .receive = member_receive, .stop = child_stop};
    member_t *member = *(member_t *const *)args;
    *(member_t **)state = member;
    if (member->has_child) {
        troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
        options.place = TROUPE_PLACE(DISPATCHERS - 1);
        REQUIRE_OK(troupe_spawn(self, &child, &options, NULL));
    }
    return member_obey(self, member, 's');
}

/* ---- the test's side ------------------------------------------------------------------------- */

static void await(const uint64_t *counter, uint64_t value)
{
    for (uint32_t ms = 0; ms < PATIENCE_MS && *counter < value; ms++) {
        troupe_sim_sleep(sim, 1);
    }
    CHECK_EQ_U64(*counter, value);
}

static void spawn(member_t *member, uint32_t node, uint32_t dispatcher)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .state_size = sizeof(member_t *), .init = member_init, .receive = member_receive};
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.args = &member;
    options.args_size = sizeof(member_t *);
    options.place = TROUPE_PLACE(dispatcher);
    options.mailbox_len_max = member->mailbox_len_max;
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, node), &behavior, &options, &member->ref));
}

static void join(member_t *member, uint32_t node, uint32_t dispatcher)
{
    spawn(member, node, dispatcher);
    await(&member->acks, 1);
}

/* Gives an order by a port of the member's own node. 'k' kills it. */
static void order(const member_t *member, uint32_t node, char what)
{
    troupe_port_t *own = NULL;
    REQUIRE_OK(troupe_port_open(troupe_sim_node(sim, node), &own));
    if (what == 'k') {
        troupe_port_kill(own, member->ref);
    } else {
        REQUIRE_OK(troupe_port_tell(own, member->ref, troupe_ref_none(), TROUPE_TYPE_TEXT, &what, 1, 0));
    }
    troupe_port_close(&own);
}

static void publish(uint32_t len, troupe_routing_t routing)
{
    troupe_publish_options_t options = {.size = sizeof(options), .to = TROUPE_TO_ALL, .routing = routing};
    for (uint32_t i = 0; i < len; i++) {
        const uint32_t number = (uint32_t)jobs.sent++;
        options.key = number % KEYS;
        REQUIRE_OK(
            troupe_port_publish_with(port, topic, &options, TROUPE_TYPE_BYTES, &number, sizeof(number), PATIENCE_MS));
    }
    REQUIRE_OK(troupe_port_flush(port, PATIENCE_MS));
}

/* Ten jobs each millisecond. */
static void publish_for(uint32_t duration_ms, troupe_routing_t routing)
{
    for (uint32_t ms = 0; ms < duration_ms; ms++) {
        publish(10, routing);
        troupe_sim_sleep(sim, 1);
    }
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->dispatchers = DISPATCHERS;
}

static void start(void)
{
    const troupe_sim_options_t options = {.size = sizeof(options), .seed = 3, .nodes = 4, .configure = configure};
    memset(&jobs, 0, sizeof(jobs));
    REQUIRE_OK(troupe_sim_create(&options, &sim));
    REQUIRE_OK(troupe_sim_start_all(sim));
    troupe_sim_sleep(sim, 1000);
    REQUIRE_OK(troupe_port_open(troupe_sim_node(sim, 0), &port));
    REQUIRE_OK(troupe_topic_open(troupe_sim_node(sim, 0), "jobs", 4, NULL, &topic));
}

static uint64_t drops(uint32_t node, troupe_drop_t reason)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_node_stats(troupe_sim_node(sim, node), PATIENCE_MS, &stats));
    return stats.user.dropped[reason];
}

static void finish(void)
{
    troupe_port_close(&port);
    troupe_sim_destroy(&sim);
}

static void finish_without_loss(void)
{
    await(&jobs.done, jobs.sent);
    troupe_sim_sleep(sim, 100);
    CHECK_EQ_U64(jobs.twice, 0);
    finish();
}

/* ---- joining and stopping -------------------------------------------------------------------- */

static void members_that_join_and_stop_together_lose_no_job(void)
{
    member_t steady = {0};
    member_t fresh[6][2 * DISPATCHERS] = {0};
    start();
    join(&steady, 1, 0);
    for (uint32_t round = 0; round < TRP_ARRAY_LEN(fresh); round++) {
        for (uint32_t i = 0; i < 2 * DISPATCHERS; i++) {
            fresh[round][i].by_pattern = round % 2 == 1;
            spawn(&fresh[round][i], 2 + i % 2, i / 2);
            publish(20, TROUPE_ROUTING_RANDOM);
        }
        publish_for(20, TROUPE_ROUTING_RANDOM);
        for (uint32_t i = 0; i < 2 * DISPATCHERS; i++) {
            CHECK_EQ_U64(fresh[round][i].jobs_at_ack, 0);
            order(&fresh[round][i], 2 + i % 2, round < 4 ? 'k' : 'u');
            publish(20, TROUPE_ROUTING_RANDOM);
        }
        publish_for(20, TROUPE_ROUTING_RANDOM);
    }
    finish_without_loss();
}

static void jobs_do_not_wait_for_a_member_that_joins_slowly(void)
{
    member_t steady = {0};
    member_t late = {.by_pattern = true};
    start();
    join(&steady, 1, 0);
    REQUIRE_OK(troupe_sim_pause(sim, 3, true));
    spawn(&late, 2, 0);
    publish_for(200, TROUPE_ROUTING_RANDOM);
    await(&steady.jobs, jobs.sent);
    CHECK_EQ_U64(late.acks, 0);
    REQUIRE_OK(troupe_sim_pause(sim, 3, false));
    await(&late.acks, 1);
    publish_for(50, TROUPE_ROUTING_RANDOM);
    CHECK_GE_U64(late.jobs, 100);
    finish_without_loss();
}

static void keyed_jobs_wait_in_order_for_a_member_that_joins_slowly(void)
{
    member_t steady = {0};
    member_t late = {0};
    start();
    join(&steady, 1, 0);
    REQUIRE_OK(troupe_sim_pause(sim, 3, true));
    spawn(&late, 2, 0);
    troupe_sim_sleep(sim, 20);
    publish_for(200, TROUPE_ROUTING_HASH);
    REQUIRE_OK(troupe_sim_pause(sim, 3, false));
    publish_for(50, TROUPE_ROUTING_HASH);
    await(&jobs.done, jobs.sent);
    CHECK_GE_U64(late.jobs, 1);
    CHECK_EQ_U64(jobs.out_of_order, 0);
    finish_without_loss();
}

static void the_unread_jobs_of_a_stopped_member_go_to_another(void)
{
    static const uint32_t places[][2] = {{1, 0}, {1, 1}, {2, 0}, {0, 0}};
    for (uint32_t i = 0; i < 2 * TRP_ARRAY_LEN(places); i++) {
        member_t stuck = {.holds = true, .by_pattern = i % 2 == 1};
        member_t other = {0};
        start();
        join(&stuck, 1, 0);
        publish(100, TROUPE_ROUTING_RANDOM);
        troupe_sim_sleep(sim, 50);
        join(&other, places[i / 2][0], places[i / 2][1]);
        order(&stuck, 1, 'k');
        await(&other.jobs, 100);
        CHECK_EQ_U64(drops(1, TROUPE_DROP_STOPPED), 0);
        finish_without_loss();
    }
}

static void the_unread_jobs_of_a_closed_inbox_go_to_another_member(void)
{
    member_t other = {0};
    const troupe_subscribe_options_t options = options_of(&other);
    troupe_inbox_t *inbox = NULL;
    start();
    REQUIRE_OK(troupe_inbox_open(troupe_sim_node(sim, 1), NULL, &inbox));
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "jobs", &options));
    publish(100, TROUPE_ROUTING_RANDOM);
    troupe_sim_sleep(sim, 50);
    join(&other, 2, 0);
    troupe_inbox_close(&inbox);
    finish_without_loss();
}

/* If the group was gone in between, the jobs may stay, but none is lost. */
static void the_unread_jobs_of_a_former_member_go_to_another(void)
{
    for (uint32_t pause_ms = 0; pause_ms <= 30000; pause_ms += 30000) {
        member_t other = {0};
        const troupe_subscribe_options_t options = options_of(&other);
        troupe_inbox_t *inbox = NULL;
        troupe_letter_t *letter = NULL;
        start();
        REQUIRE_OK(troupe_inbox_open(troupe_sim_node(sim, 0), NULL, &inbox));
        REQUIRE_OK(troupe_inbox_subscribe(inbox, "jobs", &options));
        if (pause_ms == 0) {
            join(&other, 2, 0);
        }
        publish(100, TROUPE_ROUTING_RANDOM);
        REQUIRE_OK(troupe_inbox_unsubscribe(inbox, "jobs", &options));
        if (pause_ms > 0) {
            troupe_sim_sleep(sim, pause_ms);
            join(&other, 2, 0);
        }
        troupe_sim_sleep(sim, 2000);
        CHECK(pause_ms > 0 || other.jobs == 100);
        while (troupe_inbox_receive(inbox, 0, &letter) == TROUPE_OK) {
            job_see(troupe_letter_message(letter));
            troupe_letter_free(&letter);
        }
        troupe_inbox_close(&inbox);
        finish_without_loss();
    }
}

/* A keyed job would arrive behind later ones with its key, and a forwarded job has been read. */
static void unread_jobs_that_cannot_move_are_counted(void)
{
    member_t alone = {.holds = true};
    member_t keyed = {.holds = true};
    member_t worker = {.holds = true, .group = "idle"};
    member_t relay = {0};
    start();
    join(&alone, 1, 0);
    publish(10, TROUPE_ROUTING_RANDOM);
    troupe_sim_sleep(sim, 50);
    order(&alone, 1, 'k');
    join(&keyed, 2, 0);
    troupe_sim_sleep(sim, 50);
    publish(20, TROUPE_ROUTING_HASH);
    troupe_sim_sleep(sim, 50);
    join(&worker, 3, 0);
    relay.forwards_to = worker.ref;
    join(&relay, 3, 1);
    order(&keyed, 2, 'k');
    troupe_sim_sleep(sim, 50);
    publish(30, TROUPE_ROUTING_RANDOM);
    troupe_sim_sleep(sim, 50);
    order(&worker, 3, 'k');
    troupe_sim_sleep(sim, 50);
    CHECK_EQ_U64(drops(1, TROUPE_DROP_STOPPED), 10);
    CHECK_EQ_U64(drops(2, TROUPE_DROP_STOPPED), 20);
    CHECK_EQ_U64(drops(3, TROUPE_DROP_STOPPED), 2 * 30);
    CHECK_EQ_U64(relay.jobs, 30);
    finish();
}

static void a_member_that_waits_for_its_children_gets_no_jobs(void)
{
    member_t steady = {0};
    member_t parent = {.has_child = true};
    start();
    join(&steady, 1, 0);
    join(&parent, 2, 1);
    order(&parent, 2, 'k');
    publish_for(50, TROUPE_ROUTING_RANDOM);
    troupe_sim_sleep(sim, 50);
    CHECK_EQ_U64(steady.jobs, jobs.sent);
    finish_without_loss();
}

static void a_confirmed_job_that_finds_its_member_gone_goes_to_another_node(void)
{
    const troupe_confirm_options_t options = {
        .size = sizeof(options), .to_groups = true, .routing = TROUPE_ROUTING_ROUND_ROBIN};
    member_t steady = {0};
    member_t second_group = {.group = "h"};
    member_t gone = {0};
    start();
    join(&steady, 1, 0);
    join(&second_group, 1, 0);
    join(&gone, 2, 0);
    REQUIRE_OK(troupe_sim_delay(sim, 2, 0, 100));
    order(&gone, 2, 'k');
    for (uint32_t number = 0; number < 4; number++) {
        troupe_published_t published = {0};
        CHECK_OK(troupe_port_publish_confirmed(port, topic, &options, TROUPE_TYPE_BYTES, &number, sizeof(number),
                                               &published));
        CHECK_EQ_U64(published.subscribers, 2);
    }
    await(&steady.jobs, 4);
    finish();
}

/* ---- free members ---------------------------------------------------------------------------- */

static void a_job_passes_a_full_mailbox(void)
{
    member_t full = {.holds = true, .mailbox_len_max = 4};
    member_t other = {0};
    start();
    join(&full, 1, 0);
    join(&other, 2, 0);
    publish_for(20, TROUPE_ROUTING_RANDOM);
    troupe_sim_sleep(sim, 50);
    CHECK_GE_U64(other.jobs, jobs.sent - 4);
    finish();
}

/* Half of the jobs would keep the slow member busy for over 8 minutes. */
static void a_slow_member_gets_only_the_jobs_that_it_can_do(void)
{
    static const uint32_t places[][2] = {{1, 0}, {1, 1}, {2, 0}, {0, 0}};
    for (uint32_t i = 0; i < 2 * TRP_ARRAY_LEN(places); i++) {
        member_t slow = {.work_ms = 50, .by_pattern = i % 2 == 1};
        member_t quick = {0};
        start();
        join(&slow, 1, 0);
        join(&quick, places[i / 2][0], places[i / 2][1]);
        const uint64_t start_ms = troupe_sim_now_ms(sim);
        publish_for(2000, TROUPE_ROUTING_RANDOM);
        CHECK_LE_U64(troupe_sim_now_ms(sim), start_ms + 3000);
        await(&jobs.done, jobs.sent);
        CHECK_LE_U64(slow.jobs, 400); /* 250 come before its pace is first sampled. */
        const uint64_t before = slow.jobs;
        troupe_sim_sleep(sim, 1000);
        publish_for(5, TROUPE_ROUTING_ROUND_ROBIN);
        await(&jobs.done, jobs.sent);
        CHECK_GE_U64(slow.jobs, before + 1);
        finish_without_loss();
    }
}

static void keys_stay_with_a_slow_member(void)
{
    member_t slow = {.work_ms = 5};
    member_t quick = {0};
    start();
    join(&slow, 1, 0);
    join(&quick, 2, 0);
    publish_for(160, TROUPE_ROUTING_HASH);
    await(&jobs.done, jobs.sent);
    CHECK_GE_U64(slow.jobs, 100);
    CHECK_EQ_U64(slow.jobs % (jobs.sent / KEYS), 0);
    CHECK_EQ_U64(jobs.out_of_order, 0);
    finish_without_loss();
}

/* Publishes plainly, to `topics` topics in turn. Returns the number of publishes that were accepted in that time. */
static uint64_t offer_for(uint32_t duration_ms, const char *prefix, uint32_t topics)
{
    const uint64_t before = jobs.sent;
    const uint64_t end_ms = troupe_sim_now_ms(sim) + duration_ms;
    while (troupe_sim_now_ms(sim) < end_ms) {
        char name[32];
        const uint32_t number = (uint32_t)jobs.sent;
        (void)snprintf(name, sizeof(name), "%s%.0u", prefix, number % topics);
        if (troupe_port_publish(port, name, TROUPE_TYPE_BYTES, &number, sizeof(number), 100) == TROUPE_OK &&
            ++jobs.sent % 10 == 0) {
            troupe_sim_sleep(sim, 1);
        }
    }
    return jobs.sent - before;
}

static void the_last_slow_member_still_paces_a_thread(void)
{
    member_t stays = {.group = QUEUE, .work_ms = 20};
    member_t goes = stays;
    start();
    join(&stays, 1, 0);
    join(&goes, 2, 0);
    (void)offer_for(2000, "jobs", 1);
    order(&goes, 2, 'k');
    (void)offer_for(1000, "jobs", 1);
    CHECK_LE_U64(offer_for(1000, "jobs", 1), 100);
    finish();
}

/* Keyed jobs cannot move, so the slow member stays at its limit. */
static void a_new_member_frees_the_publishers_of_a_full_group(void)
{
    static const uint32_t topics[] = {1, 3, 100};
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(topics); i++) {
        member_t slow = {.group = QUEUE, .by_pattern = i > 0, .work_ms = 50};
        member_t quick = {.group = QUEUE, .by_pattern = i > 0};
        start();
        join(&slow, 1, 0);
        publish(900, TROUPE_ROUTING_HASH);
        (void)offer_for(1500, "jobs", topics[i]);
        CHECK_LE_U64(offer_for(500, "jobs", topics[i]), 100);
        join(&quick, 2, 0);
        CHECK_GE_U64(offer_for(1000, "jobs", topics[i]), 6000);
        finish();
    }
}

static void a_stuck_member_gives_up_the_jobs_of_many_topics(void)
{
    member_t stuck = {.group = QUEUE, .by_pattern = true, .holds = true};
    member_t quick = {.group = QUEUE, .by_pattern = true};
    start();
    join(&stuck, 1, 0);
    (void)offer_for(100, "jobs", 1000);
    join(&quick, 2, 0);
    troupe_sim_sleep(sim, 3000);
    CHECK_EQ_U64(quick.jobs, jobs.sent);
    finish_without_loss();
}

static void jobs_that_cannot_move_do_not_hold_back_others(void)
{
    member_t stuck = {.group = QUEUE, .by_pattern = true, .holds = true};
    member_t quick = {.group = QUEUE};
    start();
    join(&stuck, 1, 0);
    (void)offer_for(1, "other", 1);
    const uint64_t movable = offer_for(10, "jobs", 1);
    join(&quick, 2, 0);
    troupe_sim_sleep(sim, 3000);
    CHECK_EQ_U64(quick.jobs, movable);
    finish();
}

/* ---- draining -------------------------------------------------------------------------------- */

static void a_drain_delivers_what_was_published_before_it(void)
{
    for (uint32_t i = 0; i < 4; i++) {
        member_t member = {.group = i < 2 ? "" : "g", .by_pattern = i % 2 == 1};
        start();
        join(&member, 1, 2);
        REQUIRE_OK(troupe_sim_bandwidth(sim, 0, 1, 100000));
        publish(3000, TROUPE_ROUTING_RANDOM);
        CHECK_LE_U64(member.jobs, 1000);
        order(&member, 1, 'd');
        await(&member.acks, 2);
        CHECK_OK(member.ack_error);
        CHECK_EQ_U64(member.jobs_at_ack, 3000);
        publish(10, TROUPE_ROUTING_RANDOM);
        troupe_sim_sleep(sim, 100);
        CHECK_EQ_U64(member.jobs, 3000);
        finish();
    }
}

static void a_draining_member_gets_no_jobs_and_keeps_its_deadline(void)
{
    member_t steady = {0};
    member_t member = {0};
    start();
    join(&steady, 1, 0);
    join(&member, 2, 0);
    REQUIRE_OK(troupe_sim_pause(sim, 3, true));
    order(&member, 2, 'd');
    publish_for(100, TROUPE_ROUTING_RANDOM);
    await(&steady.jobs, jobs.sent);
    await(&member.acks, 2);
    CHECK_EQ_U64(member.ack_error, TROUPE_ETIMEOUT);
    finish_without_loss();
}

static void subscribing_again_ends_a_drain(void)
{
    member_t steady = {0};
    member_t member = {0};
    start();
    join(&steady, 1, 0);
    join(&member, 2, 0);
    REQUIRE_OK(troupe_sim_delay(sim, 3, 2, 100));
    order(&member, 2, 'd');
    troupe_sim_sleep(sim, 10);
    order(&member, 2, 's');
    await(&member.acks, 2);
    CHECK_EQ_U64(member.ack_error, TROUPE_ECANCELED);
    await(&member.acks, 3);
    publish_for(200, TROUPE_ROUTING_RANDOM);
    CHECK_GE_U64(member.jobs, jobs.sent / 3);
    CHECK_EQ_U64(member.acks, 3);
    finish_without_loss();
}

static void an_inbox_reads_until_the_answer_to_its_drain(void)
{
    const member_t member = {0};
    troupe_subscribe_options_t options = options_of(&member);
    troupe_inbox_t *inbox = NULL;
    troupe_letter_t *letter = NULL;
    start();
    REQUIRE_OK(troupe_inbox_open(troupe_sim_node(sim, 1), NULL, &inbox));
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "jobs", &options));
    REQUIRE_OK(troupe_sim_bandwidth(sim, 0, 1, 100000));
    publish(3000, TROUPE_ROUTING_RANDOM);
    options.drain = true;
    REQUIRE_OK(troupe_inbox_unsubscribe(inbox, "jobs", &options));
    for (bool is_over = false; !is_over; troupe_letter_free(&letter)) {
        REQUIRE_OK(troupe_inbox_receive(inbox, PATIENCE_MS, &letter));
        const troupe_message_t *message = troupe_letter_message(letter);
        is_over = message->type.id == TROUPE_TYPE_PUBSUB_ACK.id;
        if (is_over) {
            CHECK_EQ_U64(((const troupe_pubsub_ack_t *)message->body)->error, TROUPE_OK);
        } else {
            job_see(message);
        }
    }
    troupe_inbox_close(&inbox);
    finish_without_loss();
}

static const check_case_t cases[] = {
    CHECK_CASE(members_that_join_and_stop_together_lose_no_job),
    CHECK_CASE(jobs_do_not_wait_for_a_member_that_joins_slowly),
    CHECK_CASE(keyed_jobs_wait_in_order_for_a_member_that_joins_slowly),
    CHECK_CASE(the_unread_jobs_of_a_stopped_member_go_to_another),
    CHECK_CASE(the_unread_jobs_of_a_closed_inbox_go_to_another_member),
    CHECK_CASE(the_unread_jobs_of_a_former_member_go_to_another),
    CHECK_CASE(unread_jobs_that_cannot_move_are_counted),
    CHECK_CASE(a_member_that_waits_for_its_children_gets_no_jobs),
    CHECK_CASE(a_confirmed_job_that_finds_its_member_gone_goes_to_another_node),
    CHECK_CASE(a_job_passes_a_full_mailbox),
    CHECK_CASE(a_slow_member_gets_only_the_jobs_that_it_can_do),
    CHECK_CASE(keys_stay_with_a_slow_member),
    CHECK_CASE(the_last_slow_member_still_paces_a_thread),
    CHECK_CASE(a_new_member_frees_the_publishers_of_a_full_group),
    CHECK_CASE(a_stuck_member_gives_up_the_jobs_of_many_topics),
    CHECK_CASE(jobs_that_cannot_move_do_not_hold_back_others),
    CHECK_CASE(a_drain_delivers_what_was_published_before_it),
    CHECK_CASE(a_draining_member_gets_no_jobs_and_keeps_its_deadline),
    CHECK_CASE(subscribing_again_ends_a_drain),
    CHECK_CASE(an_inbox_reads_until_the_answer_to_its_drain),
};

CHECK_MAIN("simulator.groups", cases)
