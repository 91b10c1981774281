/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A guest loses its only server. It goes on with the mail that it holds, and its stop reports what was lost. */

#include "node/monitor/readiness.h"
#include "simulator/stage.h"

#define SERVER 0u
#define GUEST 1u
#define JOBS 60u

static struct scene {
    uint32_t job_ms;
    uint32_t done;
    troupe_kind_t *kind;
    troupe_ref_t echo;
} scene;

static bool no_rejoin;

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->seeds.len = 1;
    options->guest = index == GUEST;
    options->no_rejoin = no_rejoin;
}

static troupe_err_t echo_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    return troupe_ref_is_ask(message->sender) ? troupe_reply(self, TROUPE_TYPE_TEXT, "", 0) : TROUPE_OK;
}

static void begin(uint32_t job_ms)
{
    static const troupe_behavior_t echo = {.size = sizeof(echo), .receive = echo_receive};
    stage = (struct stage){0};
    scene = (struct scene){.job_ms = job_ms};
    REQUIRE_OK(
        troupe_sim_create(TROUPE_WITH(sim, .seed = check_seed(), .nodes = 2, .configure = configure), &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    REQUIRE_OK(troupe_port_open(stage_node(GUEST), &stage.ports[GUEST]));
    REQUIRE_OK(troupe_kind_offer(stage_node(SERVER), TROUPE_WITH(kind, .name = "echo", .behavior = &echo), NULL));
    REQUIRE_OK(troupe_kind_open(stage_node(GUEST), "echo", &scene.kind));
    scene.echo = stage_spawn(SERVER, &echo, NULL);
    stage_sleep(3000);
}

static void lose_server(bool crashes)
{
    REQUIRE_OK((crashes ? troupe_sim_crash : troupe_sim_stop)(stage.sim, SERVER));
    for (uint32_t i = 0; strstr(stage.warnings, "node.away") == NULL; i++) {
        REQUIRE(i < 1000);
        stage_sleep(10);
    }
}

static troupe_err_t worker_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    stage_sleep(scene.job_ms);
    scene.done++;
    return TROUPE_OK;
}

static void start_worker(uint32_t jobs)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .receive = worker_receive};
    const troupe_ref_t worker = stage_spawn(GUEST, &behavior, NULL);
    for (uint32_t i = 0; i < jobs; i++) {
        REQUIRE_OK(stage_tell(GUEST, worker, 10));
    }
}

static void a_stop_without_a_server_finishes_a_long_backlog(void)
{
    for (uint32_t crashes = 0; crashes < 2; crashes++) {
        char obstacle[TRP_READINESS_SIZE];
        begin(400);
        start_worker(JOBS);
        lose_server(crashes);
        CHECK(trp_readiness_obstacle(stage_node(GUEST), obstacle) != NULL);
        CHECK_OK(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT));
        CHECK_EQ_U64(scene.done, JOBS);
        CHECK_NOT_NULL(strstr(stage.warnings, "node.stop_goes_on"));
        stage_end();
    }
}

static void without_rejoin_a_guest_goes_down_and_its_inbox_ends(void)
{
    troupe_letter_t *letter = NULL;
    no_rejoin = true;
    begin(0);
    no_rejoin = false;
    troupe_inbox_t *inbox = stage_inbox(GUEST, "news");
    REQUIRE_OK(troupe_sim_stop(stage.sim, SERVER));
    CHECK_ERR(troupe_inbox_receive(inbox, 20000, &letter), TROUPE_ESTOPPED);
    CHECK_EQ_U64(troupe_node_state(stage_node(GUEST)), TROUPE_NODE_DOWN);
    CHECK_ERR(stage_publish(GUEST, "news", 1), TROUPE_ESTOPPED);
    stage_end();
}

static troupe_err_t hoarder_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                    const troupe_message_t *message TRP_UNUSED)
{
    return troupe_stash(self);
}

static void a_stuck_actor_is_given_up_and_the_stop_says_so(void)
{
    static const troupe_behavior_t hoarder = {.size = sizeof(hoarder), .receive = hoarder_receive};
    begin(0);
    REQUIRE_OK(stage_tell(GUEST, stage_spawn(GUEST, &hoarder, NULL), 10));
    lose_server(false);
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT), TROUPE_ETIMEOUT);
    stage_end();
}

static void a_stop_with_a_chosen_timeout_does_not_wait_for_the_whole_backlog(void)
{
    begin(400);
    start_worker(JOBS);
    lose_server(false);
    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), 2000), TROUPE_ETIMEOUT);
    CHECK_LE_U64(troupe_sim_now_ms(stage.sim) - begin_ms, 3000);
    stage_sleep(2000);
    stage_end();
}

static troupe_err_t poller_on_reply(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                    const troupe_reply_t *reply TRP_UNUSED, void *context TRP_UNUSED)
{
    return TROUPE_OK;
}

static troupe_err_t poller_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_timer_every(self, 1, 100, TROUPE_TYPE_TEXT, "", 0);
}

static troupe_err_t poller_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    TROUPE_TRY(troupe_ask(self, scene.echo, TROUPE_TYPE_TEXT, "", 0, 5000, poller_on_reply, NULL));
    return troupe_entity_ask(self, troupe_entity(scene.kind, "a"), TROUPE_TYPE_TEXT, "", 0, 5000, poller_on_reply,
                             NULL);
}

static void asks_to_the_lost_server_are_not_awaited(void)
{
    static const troupe_behavior_t poller = {.size = sizeof(poller), .init = poller_init, .receive = poller_receive};
    for (uint32_t crashes = 0; crashes < 2; crashes++) {
        begin(0);
        (void)stage_spawn(GUEST, &poller, NULL);
        stage_sleep(1000);
        lose_server(crashes);
        const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
        CHECK_OK(troupe_node_stop(stage_node(GUEST), 10000));
        CHECK_LE_U64(troupe_sim_now_ms(stage.sim) - begin_ms, 6000);
        stage_end();
    }
}

static troupe_err_t teller_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                   const troupe_message_t *message TRP_UNUSED)
{
    return troupe_entity_tell(self, troupe_entity(scene.kind, "a"), TROUPE_TYPE_TEXT, "", 0);
}

static void the_stop_reports_a_tell_that_no_entity_took_and_says_when(void)
{
    static const troupe_behavior_t teller = {.size = sizeof(teller), .receive = teller_receive};
    begin(0);
    lose_server(false);
    REQUIRE_OK(stage_tell(GUEST, stage_spawn(GUEST, &teller, NULL), 1));
    stage_sleep(100000);
    stage.warnings[0] = '\0';
    CHECK_ERR(troupe_node_stop(stage_node(GUEST), 10000), TROUPE_ETIMEOUT);
    CHECK_NOT_NULL(strstr(stage.warnings, "node.tells_lost count=1 "));
    const char *ago = strstr(stage.warnings, "last_seconds_ago=");
    CHECK(ago != NULL && strtoul(strchr(ago, '=') + 1, NULL, 10) < 10); /* It has waited until the stop. */
    stage_end();
}

static void a_guest_that_is_downed_is_back_before_it_has_finished_its_backlog(void)
{
    begin(400);
    start_worker(JOBS);
    REQUIRE_OK(troupe_sim_pause(stage.sim, GUEST, true));
    stage_sleep(9000);
    REQUIRE_OK(troupe_sim_pause(stage.sim, GUEST, false));
    stage_sleep(5000);
    CHECK(strstr(stage.warnings, "node.back") != NULL && scene.done < JOBS);
    CHECK_OK(troupe_node_stop(stage_node(GUEST), TROUPE_STOP_DEFAULT));
    CHECK_EQ_U64(scene.done, JOBS);
    stage_end();
}

static void the_stop_reports_a_tell_for_a_crashed_server_but_no_question(void)
{
    for (uint32_t tells = 0; tells < 2; tells++) {
        troupe_letter_t *reply = NULL;
        begin(0);
        REQUIRE_OK(troupe_sim_pause(stage.sim, SERVER, true));
        CHECK_ERR(troupe_inbox_ask(stage_inbox(GUEST, NULL), scene.echo, TROUPE_TYPE_TEXT, "", 0, 100, &reply),
                  TROUPE_ETIMEOUT);
        REQUIRE_OK(tells > 0 ? stage_tell(GUEST, scene.echo, 1) : TROUPE_OK);
        REQUIRE_OK(troupe_sim_crash(stage.sim, SERVER));
        CHECK_ERR(troupe_node_stop(stage_node(GUEST), 10000), tells > 0 ? TROUPE_ETIMEOUT : TROUPE_OK);
        stage_end();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(a_stop_without_a_server_finishes_a_long_backlog),
    CHECK_CASE(without_rejoin_a_guest_goes_down_and_its_inbox_ends),
    CHECK_CASE(a_stuck_actor_is_given_up_and_the_stop_says_so),
    CHECK_CASE(a_stop_with_a_chosen_timeout_does_not_wait_for_the_whole_backlog),
    CHECK_CASE(asks_to_the_lost_server_are_not_awaited),
    CHECK_CASE(the_stop_reports_a_tell_that_no_entity_took_and_says_when),
    CHECK_CASE(a_guest_that_is_downed_is_back_before_it_has_finished_its_backlog),
    CHECK_CASE(the_stop_reports_a_tell_for_a_crashed_server_but_no_question),
};

CHECK_MAIN("simulator.lost_servers", cases)
