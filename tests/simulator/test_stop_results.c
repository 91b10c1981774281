/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A stop returns an error if it has lost mail, returns none if it has not, and warns of what it cannot know. */

#include <troupe/entity.h>
#include <troupe/inbox.h>

#include "actor/api/actor.h"
#include "actor/api/threads.h"
#include "node/node_private.h"
#include "node/shutdown.h"
#include "simulator/stage.h"

enum { SOURCE, TARGET, OWN, NODES };

#define STOP_MS 10000u
#define TELLS 100u
#define ASKS 20u

static struct results_scene {
    uint64_t sent, got;
    uint32_t per_ms;      /* The rate of the feed. */
    uint32_t work_every;  /* The subscriber needs 1 ms for so many messages; 0: no time. */
    uint32_t pause_at;    /* It pauses at this message, */
    uint32_t pause_every; /* or at every multiple of this one. */
    uint32_t pause_ms;
    uint32_t stop_ms; /* 0: STOP_MS. */
    bool is_fed;
} scene;

static bool has_warned(const char *text)
{
    return strstr(stage.warnings, text) != NULL;
}

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    static const char *const group = "own=1";
    stage_configure(index, options, user);
    options->groups = (troupe_string_list_t){&group, 1};
}

static void begin(struct results_scene given)
{
    scene = given;
    stage_begin_with(NODES, 1024 * MIB, configure);
    stage_sleep(3000);
}

static troupe_err_t stop(void)
{
    stage.warnings[0] = '\0';
    return troupe_node_stop(stage_node(OWN), scene.stop_ms != 0 ? scene.stop_ms : STOP_MS);
}

/* ---- mail for other nodes -------------------------------------------------------------------- */

static troupe_err_t count(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                          const troupe_message_t *message TRP_UNUSED)
{
    scene.got++;
    return TROUPE_OK;
}

static const troupe_behavior_t counter = {sizeof(counter), .receive = count};

static troupe_ref_t begin_with_a_counter(void)
{
    begin((struct results_scene){0});
    const troupe_ref_t ref = stage_spawn(TARGET, &counter, NULL);
    REQUIRE_OK(stage_tell(OWN, ref, 1));
    stage_sleep(500);
    scene.got = 0;
    return ref;
}

static void tell_all(troupe_ref_t to, size_t size)
{
    for (uint32_t i = 0; i < TELLS; i++) {
        REQUIRE_OK(stage_tell(OWN, to, size));
    }
}

static void wake_target(troupe_node_t *node TRP_UNUSED, void *user TRP_UNUSED)
{
    stage_sleep(scene.pause_ms);
    CHECK_OK(troupe_sim_pause(stage.sim, TARGET, false));
}

static void pause_target(uint32_t pause_ms)
{
    scene.pause_ms = pause_ms;
    REQUIRE_OK(troupe_sim_pause(stage.sim, TARGET, true));
    REQUIRE_OK(troupe_sim_thread(stage.sim, SOURCE, wake_target, NULL));
}

static void a_stop_fails_if_a_peer_is_downed_with_its_mail(void)
{
    const troupe_ref_t to = begin_with_a_counter();
    pause_target(20000);
    tell_all(to, 100);
    CHECK_ERR(troupe_node_stop(stage_node(OWN), 6 * STOP_MS), TROUPE_ETIMEOUT);
    CHECK(has_warned("node.tells_lost count=100 "));
    stage_sleep(20000);
    stage_end();
}

static void a_stop_fails_if_a_peer_is_downed_in_the_middle_of_a_large_body(void)
{
    const troupe_ref_t to = begin_with_a_counter();
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, OWN, TARGET, 200000));
    REQUIRE_OK(stage_tell(OWN, to, MIB));
    stage_sleep(1000);
    pause_target(20000);
    CHECK_ERR(troupe_node_stop(stage_node(OWN), 6 * STOP_MS), TROUPE_ETIMEOUT);
    CHECK(has_warned("node.tells_lost count=1 "));
    stage_sleep(20000);
    stage_end();
}

static void a_large_body_that_has_not_begun_to_travel_counts_once(void)
{
    const troupe_ref_t to = begin_with_a_counter();
    pause_target(20000);
    REQUIRE_OK(stage_tell(OWN, to, MIB));
    CHECK_ERR(troupe_node_stop(stage_node(OWN), 6 * STOP_MS), TROUPE_ETIMEOUT);
    CHECK(has_warned("node.tells_lost count=1 "));
    stage_sleep(20000);
    stage_end();
}

static void note_left(troupe_node_t *node TRP_UNUSED, troupe_node_state_t state, troupe_err_t reason, void *user)
{
    if (state == TROUPE_NODE_LEFT) {
        *(troupe_err_t *)user = reason;
    }
}

static troupe_err_t left_with;

static void configure_leaver(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->on_state = index == OWN ? note_left : NULL;
    options->on_state_user = &left_with;
}

static void a_leave_reports_that_loss_too(void)
{
    stage_begin_with(NODES, 1024 * MIB, configure_leaver);
    const troupe_ref_t to = stage_spawn(TARGET, &counter, NULL);
    stage_sleep(3000);
    pause_target(20000);
    tell_all(to, 100);
    left_with = TROUPE_EAGAIN;
    REQUIRE_OK(troupe_node_leave(stage_node(OWN)));
    stage_sleep(30000);
    CHECK_ERR(left_with, TROUPE_ETIMEOUT);
    stage_end();
}

static void a_stop_fails_if_its_own_node_is_downed_meanwhile(void)
{
    const troupe_ref_t to = begin_with_a_counter();
    REQUIRE_OK(troupe_sim_partition(stage.sim, &(uint32_t){OWN}, 1));
    tell_all(to, 100);
    REQUIRE_OK(troupe_node_work_begin(stage_node(OWN)));
    CHECK_ERR(troupe_node_stop(stage_node(OWN), 6 * STOP_MS), TROUPE_ETIMEOUT);
    CHECK(has_warned("node.tells_lost count=100 "));
    stage_end();
}

static void mail_for_a_peer_that_was_downed_before_the_stop_is_only_counted(void)
{
    const troupe_ref_t to = begin_with_a_counter();
    pause_target(20000);
    tell_all(to, 100);
    stage_sleep(15000);
    CHECK_OK(stop());
    stage_sleep(10000);
    stage_end();
}

static bool sees_all_up(void)
{
    troupe_member_t members[NODES];
    size_t len = 0;
    size_t up = 0;
    REQUIRE_OK(troupe_cluster_members(stage_node(OWN), members, NODES, &len));
    for (size_t i = 0; i < len; i++) {
        up += members[i].state == TROUPE_MEMBER_UP;
    }
    return up == NODES;
}

/* The link drops its queue only when the member is removed, which is later. */
static void that_holds_from_the_moment_at_which_the_peer_is_down(void)
{
    const troupe_ref_t to = begin_with_a_counter();
    REQUIRE_OK(troupe_sim_delay(stage.sim, SOURCE, OWN, 20));
    REQUIRE_OK(troupe_sim_delay(stage.sim, OWN, SOURCE, 20));
    pause_target(20000);
    tell_all(to, 100);
    while (sees_all_up()) {
        stage_sleep(1);
    }
    CHECK_OK(stop());
    stage_sleep(20000);
    stage_end();
}

static void a_stop_waits_for_a_paused_peer(void)
{
    const troupe_ref_t to = begin_with_a_counter();
    stage_sleep(600000); /* In time, a quick ping shows that the peer is near. Its queue then stalls sooner. */
    pause_target(3000);
    tell_all(to, 20000);
    CHECK_OK(stop());
    CHECK_EQ_U64(scene.got, TELLS);
    stage_end();
}

/* ---- a backlog ------------------------------------------------------------------------------- */

static troupe_err_t subscriber_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return stage_subscribe(self, "rows");
}

static troupe_err_t subscriber_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                       const troupe_message_t *message TRP_UNUSED)
{
    scene.got++;
    if (scene.work_every != 0 && scene.got % scene.work_every == 0) {
        stage_sleep(1);
    }
    const bool pauses = scene.got == scene.pause_at || (scene.pause_every != 0 && scene.got % scene.pause_every == 0);
    return pauses ? troupe_hold(self, scene.pause_ms) : TROUPE_OK;
}

static troupe_err_t ignore(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                           const troupe_message_t *message TRP_UNUSED)
{
    return TROUPE_OK;
}

static void feed(troupe_node_t *node TRP_UNUSED, void *user TRP_UNUSED)
{
    while (scene.is_fed) {
        scene.sent += stage_publish(SOURCE, "rows", 200) == TROUPE_OK;
        if (scene.sent % scene.per_ms == 0) {
            stage_sleep(1);
        }
    }
}

/* The topic has a second subscriber, so the one that pauses gets an overdraft. Returns the result of its node's stop,
 * which must be OK exactly if nothing is lost. */
static troupe_err_t feed_and_stop(struct results_scene given, uint32_t feed_ms)
{
    static const troupe_behavior_t healthy = {sizeof(healthy), .init = subscriber_init, .receive = ignore};
    static const troupe_behavior_t subscriber = {sizeof(subscriber), .init = subscriber_init,
                                                 .receive = subscriber_receive};
    begin(given);
    (void)stage_spawn(TARGET, &healthy, NULL);
    REQUIRE_OK(troupe_node_spawn(stage_node(OWN), &subscriber, TROUPE_WITH(spawn, .group = "own"), NULL));
    stage_sleep(1000);
    scene.is_fed = true;
    REQUIRE_OK(troupe_sim_thread(stage.sim, SOURCE, feed, NULL));
    stage_sleep(feed_ms);
    scene.is_fed = false;
    const uint64_t owed = scene.sent;
    const troupe_err_t err = stop();
    CHECK((err == TROUPE_OK) == (scene.got >= owed));
    stage_end();
    return err;
}

static void mail_that_outlasts_the_step_work_fails_the_stop_only_if_it_is_lost(void)
{
    struct results_scene given = {.per_ms = 1, .work_every = 1, .pause_at = 2000, .pause_ms = 8300};
    CHECK_OK(feed_and_stop(given, 10400));
    given.pause_ms = 9800;
    CHECK_ERR(feed_and_stop(given, 11900), TROUPE_ETIMEOUT);
}

/* Passes each letter on to the counter, after 100 ms. */
static void pass_on(troupe_node_t *node TRP_UNUSED, void *to)
{
    for (troupe_letter_t *letter = NULL; troupe_inbox_receive(stage.inboxes[0], 60000, &letter) == TROUPE_OK;
         troupe_letter_free(&letter)) {
        stage_sleep(100);
        (void)!stage_tell(OWN, *(const troupe_ref_t *)to, 1);
    }
}

static troupe_err_t work_briefly(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                 const troupe_message_t *message TRP_UNUSED)
{
    stage_sleep(100);
    return TROUPE_OK;
}

/* The thread finishes its letters while the stop waits for an actor's mailbox, but its last sends fail. */
static void the_work_of_a_thread_that_outlasts_the_step_work_fails_the_stop(void)
{
    static const troupe_behavior_t slow = {sizeof(slow), .receive = work_briefly};
    static troupe_ref_t to;
    to = begin_with_a_counter();
    const troupe_ref_t inbox = troupe_inbox_ref(stage_inbox(OWN, NULL));
    troupe_ref_t actor;
    REQUIRE_OK(troupe_node_spawn(stage_node(OWN), &slow, TROUPE_WITH(spawn, .group = "own"), &actor));
    for (uint32_t i = 0; i < 86; i++) {
        REQUIRE_OK(i < 82 ? stage_tell(OWN, inbox, 1) : TROUPE_OK);
        REQUIRE_OK(stage_tell(OWN, actor, 1));
    }
    REQUIRE_OK(troupe_sim_thread(stage.sim, OWN, pass_on, &to));
    CHECK_ERR(stop(), TROUPE_ETIMEOUT);
    CHECK_LE_U64(scene.got, 81);
    stage_end();
}

static void a_bulk_load_leaves_a_backlog_that_a_stop_can_finish(void)
{
    CHECK_OK(feed_and_stop(
        (struct results_scene){
            .per_ms = 50, .work_every = 2, .pause_at = 1, .pause_ms = 3000, .stop_ms = TROUPE_STOP_DEFAULT},
        8000));
    CHECK_OK(feed_and_stop(
        (struct results_scene){.per_ms = 50, .pause_every = 1000, .pause_ms = 2000, .stop_ms = TROUPE_STOP_DEFAULT},
        20000));
}

/* ---- warnings -------------------------------------------------------------------------------- */

static troupe_err_t import_row(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message TRP_UNUSED)
{
    stage_sleep(10);
    scene.got++;
    return scene.is_fed ? troupe_tell(self, troupe_self(self), TROUPE_TYPE_BYTES, "", 0) : TROUPE_OK;
}

static void a_stop_names_the_busy_actor_that_it_gives_up(void)
{
    static const troupe_behavior_t importer = {sizeof(importer), .receive = import_row};
    begin((struct results_scene){.is_fed = true});
    REQUIRE_OK(stage_tell(OWN, stage_spawn(OWN, &importer, "importer"), 1));
    CHECK_ERR(stop(), TROUPE_ETIMEOUT);
    CHECK(has_warned("node.work_given_up path=/user/importer "));
    stage_end();

    begin((struct results_scene){0});
    tell_all(stage_spawn(OWN, &importer, "importer"), 1);
    CHECK_OK(stop());
    CHECK_EQ_U64(scene.got, TELLS);
    CHECK(!has_warned("node."));
    stage_end();
}

static troupe_err_t answer_slowly(troupe_actor_t *self, void *state TRP_UNUSED,
                                  const troupe_message_t *message TRP_UNUSED)
{
    stage_sleep(10);
    scene.got++;
    return troupe_reply(self, TROUPE_TYPE_BYTES, "", 0);
}

static troupe_err_t ask_again(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                              void *kind)
{
    return scene.is_fed
               ? troupe_entity_ask(self, troupe_entity(kind, "ann"), TROUPE_TYPE_BYTES, "", 0, 1000, ask_again, kind)
               : TROUPE_OK;
}

static troupe_err_t begin_asking(troupe_actor_t *self, void *state, const troupe_message_t *message TRP_UNUSED)
{
    troupe_kind_t *kind = NULL;
    TROUPE_TRY(troupe_kind_open(stage_node(SOURCE), "order", &kind));
    return ask_again(self, state, NULL, kind);
}

static void a_stop_does_not_warn_of_an_entity_that_others_keep_busy(void)
{
    static const troupe_behavior_t order = {sizeof(order), .receive = answer_slowly};
    static const troupe_behavior_t client = {sizeof(client), .receive = begin_asking};
    begin((struct results_scene){.is_fed = true});
    REQUIRE_OK(troupe_kind_offer(stage_node(OWN), TROUPE_WITH(kind, .name = "order", .behavior = &order), NULL));
    const troupe_ref_t asker = stage_spawn(SOURCE, &client, "client");
    for (uint32_t i = 0; i < ASKS; i++) {
        REQUIRE_OK(stage_tell(SOURCE, asker, 1));
    }
    stage_sleep(3000);
    CHECK(scene.got > 100);
    CHECK_OK(stop());
    CHECK(!has_warned("node.work_given_up"));
    scene.is_fed = false;
    stage_end();
}

/* The only member of a group reads so many of the jobs. */
static troupe_inbox_t **read_jobs(uint32_t len)
{
    troupe_topic_t topic;
    begin((struct results_scene){0});
    troupe_inbox_t *inbox = stage_inbox(OWN, NULL);
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "jobs", TROUPE_WITH(subscribe, .group = "workers", .cluster = true)));
    REQUIRE_OK(troupe_topic_open(stage_node(SOURCE), "jobs", strlen("jobs"), NULL, &topic));
    for (uint32_t i = 0; i < TELLS; i++) {
        REQUIRE_OK(troupe_port_publish_with(stage.ports[SOURCE], topic, TROUPE_WITH(publish, .to = TROUPE_TO_GROUPS),
                                            TROUPE_TYPE_BYTES, "", 0, 1000));
    }
    stage_sleep(500);
    for (uint32_t i = 0; i < len; i++) {
        troupe_letter_t *letter = NULL;
        REQUIRE_OK(troupe_inbox_receive(inbox, 1000, &letter));
        troupe_letter_free(&letter);
    }
    return &stage.inboxes[0];
}

static void a_stop_fails_for_the_jobs_that_the_last_worker_has_not_read(void)
{
    troupe_inbox_close(read_jobs(5));
    stage_sleep(1000);
    CHECK_ERR(stop(), TROUPE_ETIMEOUT);
    CHECK(has_warned("node.jobs_lost count=95 "));
    stage_end();

    (void)read_jobs(5);
    CHECK_ERR(stop(), TROUPE_ETIMEOUT);
    CHECK(has_warned("node.jobs_unread count=95"));
    stage_end();

    (void)read_jobs(TELLS);
    CHECK_OK(stop());
    CHECK(!has_warned("node."));
    stage_end();
}

static void only_the_jobs_among_unread_letters_fail_the_stop(void)
{
    for (uint32_t unread = 0; unread < 2; unread++) {
        troupe_inbox_t *inbox = *read_jobs(TELLS - unread);
        REQUIRE_OK(troupe_inbox_subscribe(inbox, "ticks", TROUPE_WITH(subscribe, .cluster = true)));
        REQUIRE_OK(stage_publish(SOURCE, "ticks", 100));
        REQUIRE_OK(stage_tell(SOURCE, troupe_inbox_ref(inbox), 100));
        stage_sleep(500);

        CHECK_ERR(stop(), unread > 0 ? TROUPE_ETIMEOUT : TROUPE_OK);
        CHECK(unread > 0 ? has_warned("node.jobs_unread count=1") : !has_warned("node."));
        stage_end();
    }
}

static void an_unread_job_with_a_key_fails_the_stop(void)
{
    troupe_topic_t topic;
    begin((struct results_scene){0});
    REQUIRE_OK(troupe_inbox_subscribe(stage_inbox(OWN, nullptr), "jobs",
                                      TROUPE_WITH(subscribe, .group = "workers", .cluster = true)));
    REQUIRE_OK(troupe_topic_open(stage_node(SOURCE), "jobs", strlen("jobs"), nullptr, &topic));
    REQUIRE_OK(troupe_port_publish_with(stage.ports[SOURCE], topic,
                                        TROUPE_WITH(publish, .routing = TROUPE_ROUTING_HASH, .key = 7),
                                        TROUPE_TYPE_BYTES, "", 0, 1000));
    stage_sleep(500);

    CHECK_ERR(stop(), TROUPE_ETIMEOUT);
    CHECK(has_warned("node.jobs_unread count=1"));
    stage_end();
}

/* The worker's inbox stands for that of `troupe sub --group`. */
static troupe_err_t serve_a_command(troupe_actor_t *self, const void *, troupe_ref_t *)
{
    trp_cell_set_command(self);
    return TROUPE_OK;
}

static void a_job_that_arrives_after_the_last_worker_fails_only_the_stop_of_its_program(void)
{
    for (uint32_t is_command = 0; is_command < 2; is_command++) {
        begin((struct results_scene){0});
        troupe_inbox_t *inbox = stage_inbox(OWN, nullptr);
        REQUIRE_OK(is_command ? trp_inbox_spawn(inbox, serve_a_command, nullptr, nullptr) : TROUPE_OK);
        REQUIRE_OK(troupe_inbox_subscribe(inbox, "jobs", TROUPE_WITH(subscribe, .group = "workers", .cluster = true)));

        REQUIRE_OK(troupe_sim_delay(stage.sim, SOURCE, OWN, 200));
        REQUIRE_OK(stage_publish(SOURCE, "jobs", 1));
        stage_sleep(50);
        troupe_inbox_close(&stage.inboxes[0]);
        stage_sleep(2000);

        CHECK_ERR(stop(), is_command ? TROUPE_OK : TROUPE_ETIMEOUT);
        CHECK(has_warned("node.jobs_lost count=1 "));
        stage_end();
    }
}

/* ---- open asks ------------------------------------------------------------------------------- */

static uint64_t take_answers(troupe_inbox_t *inbox, troupe_err_t expected)
{
    uint64_t len = 0;
    troupe_letter_t *letter = NULL;
    while (troupe_inbox_receive(inbox, 0, &letter) == TROUPE_OK) {
        troupe_err_t error = TROUPE_OK;
        len += troupe_letter_answer(letter, NULL, &error) && error == expected;
        troupe_letter_free(&letter);
    }
    return len;
}

static void ask_in_vain(troupe_inbox_t *inbox, troupe_inbox_t *answer_to, troupe_ref_t to)
{
    for (uint32_t i = 0; i < ASKS; i++) {
        REQUIRE_OK(troupe_inbox_ask_begin(
            inbox, to, TROUPE_WITH(ask, .timeout_ms = 600000, .answer_to = troupe_inbox_ref(answer_to)),
            TROUPE_TYPE_BYTES, "", 0));
    }
}

static void a_stop_answers_the_open_asks_of_all_inboxes(void)
{
    enum { INBOXES = 4 };
    const troupe_ref_t silent = begin_with_a_counter();
    for (uint32_t i = 0; i < INBOXES; i++) {
        (void)stage_inbox(OWN, NULL);
    }
    for (uint32_t i = 0; i < INBOXES * INBOXES; i++) {
        ask_in_vain(stage.inboxes[i / INBOXES], stage.inboxes[i % INBOXES], silent);
    }
    CHECK_OK(stop());
    for (uint32_t i = 0; i < INBOXES; i++) {
        CHECK_EQ_U64(take_answers(stage.inboxes[i], TROUPE_ESTOPPED), (uint64_t)INBOXES * ASKS);
    }
    stage_end();
}

static void a_node_that_is_downed_answers_an_inboxs_own_asks(void)
{
    begin((struct results_scene){0});
    troupe_inbox_t *inbox = stage_inbox(OWN, NULL);
    ask_in_vain(inbox, inbox, stage_spawn(OWN, &counter, NULL));
    REQUIRE_OK(troupe_sim_partition(stage.sim, &(uint32_t){OWN}, 1));
    stage_sleep(60000);
    CHECK_EQ_U64(troupe_node_state(stage_node(OWN)), TROUPE_NODE_DOWN);
    CHECK_EQ_U64(take_answers(inbox, TROUPE_ESTOPPED), ASKS);
    stage_end();
}

static troupe_err_t watch_reason(troupe_inbox_t *inbox, troupe_ref_t who)
{
    troupe_letter_t *letter = NULL;
    troupe_signal_t signal = {0};
    REQUIRE_OK(troupe_inbox_watch(inbox, who));
    REQUIRE_OK(troupe_inbox_receive(inbox, 1000, &letter));
    CHECK(troupe_letter_signal(letter, &signal) && troupe_ref_equal(signal.who, who));
    troupe_letter_free(&letter);
    return signal.reason;
}

static void whoever_keeps_a_question_can_learn_that_its_ask_has_ended(void)
{
    for (uint32_t asker_node = TARGET; asker_node <= OWN; asker_node++) {
        troupe_letter_t *question = NULL;
        begin((struct results_scene){0});
        troupe_inbox_t *keeper = stage_inbox(OWN, NULL);
        REQUIRE_OK(troupe_inbox_ask_begin(stage_inbox(asker_node, NULL), troupe_inbox_ref(keeper),
                                          TROUPE_WITH(ask, .timeout_ms = 2000), TROUPE_TYPE_BYTES, "", 0));
        REQUIRE_OK(troupe_inbox_receive(keeper, 1000, &question));
        const troupe_ref_t asker = troupe_letter_message(question)->sender;
        troupe_letter_free(&question);
        CHECK_ERR(watch_reason(keeper, troupe_ask_status_ref(asker)), TROUPE_ENOACTOR);
        stage_sleep(3000);
        CHECK_ERR(watch_reason(keeper, troupe_ask_status_ref(asker)), TROUPE_EEND);
        CHECK_ERR(watch_reason(keeper, asker), TROUPE_ENOACTOR);
        CHECK(troupe_ref_is_none(troupe_ask_status_ref(troupe_inbox_ref(keeper))));
        stage_end();
    }
}

/* ---- the exit code --------------------------------------------------------------------------- */

/* Returns whether troupe_main would exit with 4. The stage's open port keeps the stopped node allocated. */
static bool stop_loses_mail(void)
{
    const trp_node_t *node = trp_node_of(stage_node(OWN));
    return stop() == TROUPE_ETIMEOUT && atomic_load(&node->has_lost_mail);
}

static troupe_err_t tell_ann(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message TRP_UNUSED)
{
    troupe_kind_t *kind = NULL;
    TROUPE_TRY(troupe_kind_open(stage_node(OWN), "order", &kind));
    return troupe_entity_tell(self, troupe_entity(kind, "ann"), TROUPE_TYPE_BYTES, "", 0);
}

static troupe_err_t block(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                          const troupe_message_t *message TRP_UNUSED)
{
    stage_sleep(10000);
    return TROUPE_OK;
}

/* The owner's links go on, so the step `delivery` finds nothing left. */
static void beside_a_silent_owner_a_stop_loses_mail_only_if_a_tell_waits_for_it(void)
{
    static const troupe_behavior_t blocker = {sizeof(blocker), .receive = block};
    static const troupe_behavior_t client = {sizeof(client), .receive = tell_ann};
    for (uint32_t tells = 0; tells < 2; tells++) {
        begin((struct results_scene){.stop_ms = 2000});
        REQUIRE_OK(
            troupe_kind_offer(stage_node(TARGET), TROUPE_WITH(kind, .name = "order", .behavior = &counter), NULL));
        const troupe_ref_t teller = stage_spawn(OWN, &client, "client");
        stage_sleep(3000);
        const troupe_ref_t blockers[] = {stage_spawn(TARGET, &blocker, NULL), stage_spawn(TARGET, &blocker, NULL)};
        for (size_t i = 0; i < TRP_ARRAY_LEN(blockers); i++) {
            REQUIRE_OK(stage_tell(TARGET, blockers[i], 1));
        }
        stage_sleep(10);
        REQUIRE_OK(tells > 0 ? stage_tell(OWN, teller, 1) : TROUPE_OK);
        CHECK_EQ_U64(stop_loses_mail(), tells);
        stage_sleep(20000);
        stage_end();
    }
}

static void a_stop_that_cuts_off_an_arriving_body_has_lost_mail(void)
{
    begin((struct results_scene){.stop_ms = 2000});
    const troupe_ref_t to = stage_spawn(OWN, &counter, NULL);
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SOURCE, OWN, 100000));
    REQUIRE_OK(stage_tell(SOURCE, to, MIB));
    stage_sleep(2000);
    CHECK(stop_loses_mail());
    CHECK(has_warned("step=bodies") && scene.got == 0);
    stage_end();
}

static troupe_err_t subscribe(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return stage_subscribe(self, "feed");
}

static void a_default_stop_waits_for_the_publishes_on_a_slow_link(void)
{
    static const troupe_behavior_t subscriber = {sizeof(subscriber), .init = subscribe, .receive = count};
    for (size_t size = 10000; size <= 200000; size *= 20) {
        begin((struct results_scene){.stop_ms = TROUPE_STOP_DEFAULT});
        (void)stage_spawn(OWN, &subscriber, NULL);
        stage_sleep(1000);
        REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SOURCE, OWN, 100000));
        for (; scene.sent < 2 * MIB / size; scene.sent++) {
            REQUIRE_OK(stage_publish(SOURCE, "feed", size));
        }
        stage_sleep(100);
        CHECK_OK(stop());
        CHECK_EQ_U64(scene.got, scene.sent);
        stage_end();
    }
}

static void publishes_that_a_stop_finds_in_their_port_have_no_subscriber(void)
{
    static const troupe_behavior_t subscriber = {sizeof(subscriber), .init = subscribe, .receive = count};
    for (uint32_t flushes = 0; flushes <= 1; flushes++) {
        troupe_stats_t stats = {.size = sizeof(stats)};
        begin((struct results_scene){.stop_ms = TROUPE_STOP_DEFAULT});
        (void)stage_spawn(OWN, &subscriber, NULL);
        stage_sleep(1000);
        REQUIRE_OK(troupe_sim_bandwidth(stage.sim, SOURCE, OWN, 1000000));
        for (; scene.sent < 600; scene.sent++) {
            REQUIRE_OK(stage_publish(SOURCE, "feed", 50000));
        }
        CHECK_OK(flushes ? troupe_port_flush(stage.ports[SOURCE], 60000) : TROUPE_OK);
        CHECK_OK(stop());
        stage_sleep(5000);
        REQUIRE_OK(troupe_node_stats(stage_node(SOURCE), 1000, &stats));
        CHECK_EQ_U64(scene.got + stats.user.dropped[TROUPE_DROP_NO_SUBSCRIBER], scene.sent);
        CHECK_EQ_U64(scene.got == scene.sent, flushes);
        stage_end();
    }
}

/* ---- a slowed port --------------------------------------------------------------------------- */

static troupe_err_t join_feeds(troupe_actor_t *self, void *, const void *args)
{
    const char *group = *(const char *const *)args;
    return troupe_topic_subscribe(self, "feed.*", TROUPE_WITH(subscribe, .group = group, .no_ack = true));
}

/* Floods a slow link, so that the last publishes wait in the port. `group` may be NULL. */
static void fill_port(const char *group)
{
    static const troupe_behavior_t subscriber = {.init = join_feeds, .receive = count};
    begin((struct results_scene){0});
    REQUIRE_OK(troupe_node_spawn(stage_node(TARGET), &subscriber,
                                 TROUPE_WITH(spawn, .args = &group, .args_size = sizeof(group)), nullptr));
    stage_sleep(1000);
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, OWN, TARGET, 12000000));

    for (; scene.sent < 6000; scene.sent++) {
        REQUIRE_OK(stage_publish(OWN, scene.sent % 2 == 0 ? "feed.even" : "feed.odd", 10000));
        REQUIRE_OK(stage_publish(OWN, "unwanted", 1));
    }
}

static bool has_lost_the_rest(void)
{
    char record[64];
    (void)snprintf(record, sizeof(record), "node.tells_lost count=%u ", (unsigned)(scene.sent - scene.got));
    return has_warned(record);
}

static void a_stop_fails_if_the_receiver_has_left_while_publishes_waited_in_a_port(void)
{
    static const char *const groups[] = {nullptr, "workers"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(groups); i++) {
        fill_port(groups[i]);
        CHECK_OK(troupe_node_stop(stage_node(TARGET), TROUPE_STOP_DEFAULT));
        REQUIRE(scene.got < scene.sent);
        CHECK_ERR(stop(), TROUPE_ETIMEOUT);
        CHECK(has_lost_the_rest());
        stage_end();
    }
}

static void after_a_signal_the_earlier_loss_of_a_port_is_only_logged(void)
{
    fill_port(nullptr);
    CHECK_OK(troupe_node_stop(stage_node(TARGET), TROUPE_STOP_DEFAULT));
    stage_sleep(10000);

    trp_node_accept_logged_losses(trp_node_of(stage_node(OWN)));
    CHECK(has_lost_the_rest());
    CHECK_OK(stop());
    stage_end();
}

static void publishes_after_the_receiver_has_left_are_no_loss_of_a_port_that_was_slowed(void)
{
    fill_port(nullptr);
    REQUIRE_OK(troupe_port_flush(stage.ports[OWN], 60000));
    CHECK_OK(troupe_node_stop(stage_node(TARGET), TROUPE_STOP_DEFAULT));
    CHECK_EQ_U64(scene.got, scene.sent);

    REQUIRE_OK(stage_publish(OWN, "feed.even", 1));
    CHECK_OK(stop());
    stage_end();
}

static void a_stop_without_time_reports_the_publishes_that_it_leaves_in_a_port(void)
{
    fill_port(nullptr);
    stage.warnings[0] = '\0';
    CHECK_ERR(troupe_node_stop(stage_node(OWN), 0), TROUPE_ETIMEOUT);
    CHECK(has_warned("node.tells_lost"));
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_stop_fails_if_the_receiver_has_left_while_publishes_waited_in_a_port),
    CHECK_CASE(after_a_signal_the_earlier_loss_of_a_port_is_only_logged),
    CHECK_CASE(publishes_after_the_receiver_has_left_are_no_loss_of_a_port_that_was_slowed),
    CHECK_CASE(a_stop_without_time_reports_the_publishes_that_it_leaves_in_a_port),
    CHECK_CASE(beside_a_silent_owner_a_stop_loses_mail_only_if_a_tell_waits_for_it),
    CHECK_CASE(a_stop_that_cuts_off_an_arriving_body_has_lost_mail),
    CHECK_CASE(a_default_stop_waits_for_the_publishes_on_a_slow_link),
    CHECK_CASE(publishes_that_a_stop_finds_in_their_port_have_no_subscriber),
    CHECK_CASE(a_stop_fails_if_a_peer_is_downed_with_its_mail),
    CHECK_CASE(a_stop_fails_if_a_peer_is_downed_in_the_middle_of_a_large_body),
    CHECK_CASE(a_large_body_that_has_not_begun_to_travel_counts_once),
    CHECK_CASE(a_leave_reports_that_loss_too),
    CHECK_CASE(a_stop_fails_if_its_own_node_is_downed_meanwhile),
    CHECK_CASE(mail_for_a_peer_that_was_downed_before_the_stop_is_only_counted),
    CHECK_CASE(that_holds_from_the_moment_at_which_the_peer_is_down),
    CHECK_CASE(a_stop_waits_for_a_paused_peer),
    CHECK_CASE(mail_that_outlasts_the_step_work_fails_the_stop_only_if_it_is_lost),
    CHECK_CASE(the_work_of_a_thread_that_outlasts_the_step_work_fails_the_stop),
    CHECK_CASE(a_bulk_load_leaves_a_backlog_that_a_stop_can_finish),
    CHECK_CASE(a_stop_names_the_busy_actor_that_it_gives_up),
    CHECK_CASE(a_stop_does_not_warn_of_an_entity_that_others_keep_busy),
    CHECK_CASE(a_stop_fails_for_the_jobs_that_the_last_worker_has_not_read),
    CHECK_CASE(only_the_jobs_among_unread_letters_fail_the_stop),
    CHECK_CASE(an_unread_job_with_a_key_fails_the_stop),
    CHECK_CASE(a_job_that_arrives_after_the_last_worker_fails_only_the_stop_of_its_program),
    CHECK_CASE(a_stop_answers_the_open_asks_of_all_inboxes),
    CHECK_CASE(a_node_that_is_downed_answers_an_inboxs_own_asks),
    CHECK_CASE(whoever_keeps_a_question_can_learn_that_its_ask_has_ended),
};

CHECK_MAIN("simulator.stop_results", cases)
