/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The test kit, as a user sees it: each fault has the effect that its documentation states. */

#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <troupe/testkit.h>
#include <troupe/troupe.h>

#include "support/check.h"

typedef struct scene {
    troupe_sim_t *sim;
    troupe_probe_t *probes[3];
    uint32_t starts[3];
    uint32_t stops[3];
} scene_t;

static scene_t scene;

static troupe_err_t count_start(uint32_t index, troupe_node_t *node, void *user)
{
    (void)node;
    (void)user;
    scene.starts[index]++;
    return TROUPE_OK;
}

static void count_stop(uint32_t index, troupe_node_t *node, void *user)
{
    (void)node;
    (void)user;
    scene.stops[index]++;
}

static void create(troupe_sim_options_t options)
{
    troupe_sim_destroy(&scene.sim); /* Left by a case that failed. */
    scene = (scene_t){0};
    options.size = sizeof(options);
    options.on_start = count_start;
    options.on_stop = count_stop;
    REQUIRE_OK(troupe_sim_create(&options, &scene.sim));
}

/* Three nodes that are up, each with a probe. */
static troupe_sim_t *begin(troupe_sim_options_t options)
{
    options.nodes = 3;
    create(options);
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    for (uint32_t i = 0; i < 3; i++) {
        REQUIRE_OK(troupe_sim_probe(scene.sim, i, &scene.probes[i]));
    }
    troupe_sim_sleep(scene.sim, 2000);
    return scene.sim;
}

static void end(void)
{
    troupe_sim_destroy(&scene.sim);
    CHECK_NULL(scene.sim);
    CHECK(memcmp(scene.starts, scene.stops, sizeof(scene.starts)) == 0);
}

static void tell(uint32_t from, uint32_t to, size_t size)
{
    static const char body[50000];
    CHECK_OK(troupe_probe_tell(scene.probes[from], troupe_probe_ref(scene.probes[to]), TROUPE_TYPE_BYTES, body, size));
}

/* How long a message takes. */
static uint64_t latency_ms(uint32_t from, uint32_t to, size_t size)
{
    troupe_message_t message = {0};
    uint64_t sent_ms = troupe_sim_now_ms(scene.sim);
    tell(from, to, size);
    CHECK_OK(troupe_probe_expect(scene.probes[to], 60000, &message));
    CHECK_EQ_U64(message.size, size);
    CHECK(troupe_ref_equal(message.sender, troupe_probe_ref(scene.probes[from])));
    return troupe_sim_now_ms(scene.sim) - sent_ms;
}

static size_t members(uint32_t index)
{
    size_t len = 0;
    CHECK_OK(troupe_cluster_members(troupe_sim_node(scene.sim, index), NULL, 0, &len));
    return len;
}

static void a_crashed_node_is_removed_and_restarts_at_its_address(void)
{
    troupe_sim_t *sim = begin((troupe_sim_options_t){0});
    uint64_t uid = troupe_node_uid(troupe_sim_node(sim, 2));
    CHECK_ERR(troupe_sim_start(sim, 2), TROUPE_EBUSY);
    CHECK_OK(troupe_sim_crash(sim, 2));
    CHECK_NULL(troupe_sim_node(sim, 2));
    CHECK_ERR(troupe_sim_crash(sim, 2), TROUPE_ESTOPPED);
    CHECK_ERR(troupe_probe_subscribe(scene.probes[2], "news"), TROUPE_ENOTREADY);
    troupe_sim_sleep(sim, 20000);
    CHECK_EQ_U64(members(0), 2);
    CHECK_EQ_U64(scene.stops[2], 0);
    REQUIRE_OK(troupe_sim_start_all(sim));
    CHECK_EQ_U64(members(0), 3);
    CHECK_STR(troupe_node_address(troupe_sim_node(sim, 2)), "10.0.0.3:7000");
    CHECK_NE_U64(troupe_node_uid(troupe_sim_node(sim, 2)), uid);
    end();
}

static void a_stopped_node_leaves(void)
{
    troupe_sim_t *sim = begin((troupe_sim_options_t){0});
    CHECK_OK(troupe_sim_stop(sim, 1));
    troupe_sim_sleep(sim, 3000);
    CHECK_EQ_U64(members(0), 2);
    CHECK_EQ_U64(scene.stops[1], 1);
    end();
}

static void the_minority_of_a_partition_goes_down(void)
{
    troupe_sim_t *sim = begin((troupe_sim_options_t){0});
    CHECK_OK(troupe_sim_partition(sim, (uint32_t[]){2}, 1));
    troupe_sim_sleep(sim, 60000);
    CHECK_EQ_U64(troupe_node_state(troupe_sim_node(sim, 2)), TROUPE_NODE_DOWN);
    CHECK_EQ_U64(members(0), 2);
    end();
}

static void a_node_that_rejoins_is_back_after_the_heal(void)
{
    troupe_sim_t *sim = begin((troupe_sim_options_t){.rejoin = true});
    CHECK_OK(troupe_sim_partition(sim, (uint32_t[]){2}, 1));
    troupe_sim_sleep(sim, 60000);
    CHECK_EQ_U64(scene.starts[2], 2);
    CHECK_ERR(troupe_probe_subscribe(scene.probes[2], "news"), TROUPE_ENOTREADY);
    CHECK_OK(troupe_sim_heal(sim));
    CHECK_OK(troupe_sim_start_all(sim));
    CHECK_EQ_U64(members(0), 3);
    end();
}

static void delay_bandwidth_and_cuts_affect_one_direction(void)
{
    troupe_sim_t *sim = begin((troupe_sim_options_t){0});
    CHECK_LT_U64(latency_ms(0, 1, 1), 20);
    CHECK_LT_U64(latency_ms(1, 0, 1), 20);
    CHECK_OK(troupe_sim_delay(sim, 0, 1, 80));
    CHECK_NEAR((double)latency_ms(0, 1, 1), 81, 2);
    CHECK_LT_U64(latency_ms(1, 0, 1), 5);
    CHECK_OK(troupe_sim_delay(sim, TROUPE_SIM_ALL, TROUPE_SIM_ALL, 0));
    CHECK_OK(troupe_sim_bandwidth(sim, 0, 1, 100000));
    CHECK_NEAR((double)latency_ms(0, 1, 50000), 520, 30);
    CHECK_LT_U64(latency_ms(1, 0, 50000), 20);
    tell(0, 1, 50000);
    CHECK_OK(troupe_probe_expect_silence(scene.probes[1], 100));
    CHECK_OK(troupe_sim_bandwidth(sim, 0, 1, 0));
    CHECK_OK(troupe_probe_expect(scene.probes[1], 5, NULL));
    CHECK_OK(troupe_sim_cut(sim, 0, 1, true));
    tell(0, 1, 1);
    CHECK_LT_U64(latency_ms(1, 0, 1), 5);
    CHECK_OK(troupe_probe_expect_silence(scene.probes[1], 500));
    CHECK_OK(troupe_sim_heal(sim));
    CHECK_ERR(troupe_probe_expect_silence(scene.probes[1], 2000), TROUPE_EEXIST);
    CHECK_OK(troupe_probe_expect(scene.probes[1], 0, NULL));
    CHECK_ERR(troupe_probe_expect(scene.probes[1], 100, NULL), TROUPE_ETIMEOUT);
    end();
}

static void a_paused_node_takes_its_messages_later(void)
{
    troupe_sim_t *sim = begin((troupe_sim_options_t){0});
    CHECK_OK(troupe_sim_pause(sim, 1, true));
    tell(0, 1, 1);
    CHECK_OK(troupe_probe_expect_silence(scene.probes[1], 800));
    CHECK_OK(troupe_sim_pause(sim, 1, false));
    CHECK_OK(troupe_probe_expect(scene.probes[1], 100, NULL));
    CHECK_OK(troupe_sim_pause(sim, 2, true)); /* It must end all the same. */
    end();
}

static void a_broken_connection_neither_loses_nor_repeats_a_message(void)
{
    troupe_sim_t *sim = begin((troupe_sim_options_t){0});
    for (size_t size = 1; size <= 20; size++) {
        tell(0, 1, size);
        CHECK_OK(troupe_sim_break_connection(sim, 0, 1));
        troupe_sim_sleep(sim, 1000);
    }
    for (size_t size = 1; size <= 20; size++) {
        troupe_message_t message = {0};
        CHECK_OK(troupe_probe_expect(scene.probes[1], 5000, &message));
        CHECK_EQ_U64(message.size, size);
    }
    CHECK_OK(troupe_probe_expect_silence(scene.probes[1], 5000));
    end();
}

static void a_silenced_connection_carries_nothing(void)
{
    troupe_sim_t *sim = begin((troupe_sim_options_t){0});
    CHECK_LT_U64(latency_ms(0, 1, 1), 20);
    while (troupe_sim_silence_connection(sim, 0, 1) == TROUPE_OK) {
    }
    CHECK_GT_U64(latency_ms(0, 1, 1), 500);
    end();
}

static troupe_err_t crier_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_timer_once(self, 1, 11000, TROUPE_TYPE_BYTES, NULL, 0);
}

static troupe_err_t crier_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    (void)message;
    return troupe_publish_name(self, "news", 4, TROUPE_TYPE_TEXT, "now", 3);
}

static void a_fast_clock_fires_timers_early(void)
{
    static const troupe_behavior_t crier = {
        .size = sizeof(crier), .name = "crier", .init = crier_init, .receive = crier_receive};
    troupe_sim_t *sim = begin((troupe_sim_options_t){0});
    troupe_message_t message = {.body = ""};
    troupe_ref_t ref;
    CHECK_OK(troupe_probe_subscribe(scene.probes[0], "news"));
    CHECK_OK(troupe_sim_drift(sim, 1, 100000));
    CHECK_OK(troupe_node_spawn(troupe_sim_node(sim, 1), &crier, NULL, &ref));
    CHECK_OK(troupe_probe_expect_silence(scene.probes[0], 9990));
    CHECK_OK(troupe_probe_expect(scene.probes[0], 30, &message));
    CHECK_STR(message.body, "now");
    end();
}

static void names_need_the_name_service(void)
{
    create((troupe_sim_options_t){.nodes = 3, .use_names = true});
    CHECK_OK(troupe_sim_name_service(scene.sim, 2, 3000, true));
    CHECK_ERR(troupe_sim_start_all(scene.sim), TROUPE_ETIMEOUT);
    CHECK_OK(troupe_sim_name_service(scene.sim, TROUPE_SIM_ALL, 100, false));
    CHECK_OK(troupe_sim_start_all(scene.sim));
    CHECK_STR(troupe_node_address(troupe_sim_node(scene.sim, 2)), "node2:7000");
    end();
}

static void use_files(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)user;
    options->peers_file = "peers";
    if (index == 2) {
        options->seeds.len = 0;
        options->seeds_file = "seeds";
    }
}

static void files_outlive_a_restart(void)
{
    create((troupe_sim_options_t){.nodes = 3, .configure = use_files});
    CHECK_OK(troupe_sim_write_file(scene.sim, 2, "seeds", "10.0.0.1:7000\n"));
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    troupe_sim_sleep(scene.sim, 3000);
    CHECK_OK(troupe_sim_crash(scene.sim, 2));
    CHECK_OK(troupe_sim_write_file(scene.sim, 2, "seeds", "10.0.0.99:7000\n"));
    CHECK_OK(troupe_sim_write_file(scene.sim, 0, "peers", NULL));
    CHECK_OK(troupe_sim_start_all(scene.sim));
    CHECK_EQ_U64(members(2), 3);
    end();
}

static troupe_sim_stats_t run_with_seed(uint64_t seed)
{
    troupe_sim_stats_t stats = {.size = sizeof(stats)};
    CHECK_OK(troupe_sim_crash(begin((troupe_sim_options_t){.seed = seed}), 0));
    troupe_sim_sleep(scene.sim, 10000);
    CHECK_OK(troupe_sim_stats(scene.sim, &stats));
    end();
    return stats;
}

static void the_seed_decides_the_run(void)
{
    troupe_sim_stats_t first = run_with_seed(1);
    troupe_sim_stats_t other = run_with_seed(2);
    troupe_sim_stats_t again = run_with_seed(1);
    CHECK_GT_U64(first.bytes_sent, 0);
    CHECK_EQ_U64(first.trace_hash, again.trace_hash);
    CHECK_EQ_U64(first.bytes_hash, again.bytes_hash);
    CHECK_NE_U64(first.trace_hash, other.trace_hash);
    CHECK_NE_U64(first.bytes_hash, other.bytes_hash);
}

static void use_admin_socket(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)index;
    (void)user;
    options->admin_socket = "admin";
}

static void misuse_is_refused(void)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    troupe_sim_t *other = NULL;
    troupe_probe_t *probe = NULL;
    options.nodes = TROUPE_SIM_NODES_MAX + 1;
    CHECK_ERR(troupe_sim_create(&options, &other), TROUPE_EINVAL);
    create((troupe_sim_options_t){.nodes = 2, .configure = use_admin_socket});
    CHECK_ERR(troupe_sim_create(NULL, &other), TROUPE_EBUSY);
    CHECK_ERR(troupe_sim_start(scene.sim, 0), TROUPE_EPERM);
    CHECK_ERR(troupe_sim_start(scene.sim, 2), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_start_all(NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_probe(scene.sim, 0, &probe), TROUPE_ENOTREADY);
    CHECK_ERR(troupe_sim_pause(scene.sim, 1, true), TROUPE_ESTOPPED);
    CHECK_ERR(troupe_sim_cut(scene.sim, 0, 2, true), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_partition(scene.sim, (uint32_t[]){2}, 1), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_drift(scene.sim, 0, -1000000), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_break_connection(scene.sim, 0, 1), TROUPE_ENOENT);
    CHECK_ERR(troupe_probe_expect(NULL, 0, NULL), TROUPE_EINVAL);
    end();
}

static void a_plan_is_played_and_leaves_no_fault_behind(void)
{
    troupe_sim_t *sim = begin((troupe_sim_options_t){.rejoin = true});
    const uint64_t start_ms = troupe_sim_now_ms(sim);
    REQUIRE_OK(troupe_sim_plan_run(sim, "partition@100+20000:2/01=0 stop@25000+1:1/=0 pause@25000+500:0/=0"));
    CHECK_GE_U64(troupe_sim_now_ms(sim), start_ms + 25500);
    REQUIRE_OK(troupe_sim_start_all(sim));
    CHECK_EQ_U64(scene.starts[0], 1);
    CHECK_EQ_U64(scene.starts[1], 2);
    CHECK_EQ_U64(scene.starts[2], 2);
    REQUIRE_OK(troupe_sim_plan_run(sim, "loss@0+0:1/=0"));
    CHECK(troupe_sim_node(sim, 1) == NULL);
    CHECK_OK(troupe_sim_plan_run(sim, ""));
    CHECK_ERR(troupe_sim_plan_run(sim, "crash@1+1:3/=0"), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_plan_run(sim, "flood@1+1:0/=0"), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_plan_run(NULL, ""), TROUPE_EINVAL);
    end();
}

/* Stands for a program that cannot bear a restart of node 1. */
static bool node_1_restarts(const char *plan, void *user)
{
    (void)user;
    create((troupe_sim_options_t){.nodes = 3});
    REQUIRE_OK(troupe_sim_plan_run(scene.sim, plan));
    const bool has_restarted = scene.starts[1] > 1;
    troupe_sim_destroy(&scene.sim);
    return has_restarted;
}

static void a_drawn_plan_shrinks_to_the_fault_that_matters(void)
{
    char plan[TROUPE_SIM_PLAN_SIZE];
    char again[TROUPE_SIM_PLAN_SIZE];
    uint64_t seed = 0;
    do {
        REQUIRE(++seed < 100);
        REQUIRE_OK(troupe_sim_plan_draw(seed, 3, "drift crash", plan));
    } while (strstr(plan, "drift") == NULL || !node_1_restarts(plan, NULL));
    REQUIRE_OK(troupe_sim_plan_draw(seed, 3, "drift crash", again));
    CHECK(strcmp(plan, again) == 0);
    REQUIRE_OK(troupe_sim_plan_shrink(plan, node_1_restarts, NULL));
    CHECK(strncmp(plan, "crash@", 6) == 0 && strchr(plan, ' ') == NULL);
    CHECK_OK(troupe_sim_plan_draw(seed, 10, NULL, plan));
    CHECK_ERR(troupe_sim_plan_draw(seed, 1, NULL, plan), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_plan_draw(seed, 3, "crash flood", plan), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_plan_shrink(plan, NULL, NULL), TROUPE_EINVAL);
}

static void a_node_needs_a_simulation(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    troupe_sim_destroy(&scene.sim);
    troupe_err_t err = troupe_node_create(&options, &node);
    CHECK_ERR(err == TROUPE_OK ? troupe_node_start(node) : err, TROUPE_ESYSTEM);
    troupe_node_destroy(&node);
}

static troupe_err_t open_endpoint(uint32_t index, troupe_node_t *node, void *user)
{
    troupe_endpoint_options_t options = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_ref_t endpoint;
    (void)index;
    (void)user;
    options.listener.address = "127.0.0.1:8000";
    return troupe_endpoint_open(node, &options, &endpoint);
}

static void a_listener_is_refused(void)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.on_start = open_endpoint;
    REQUIRE_OK(troupe_sim_create(&options, &scene.sim));
    CHECK_ERR(troupe_sim_start(scene.sim, 0), TROUPE_EPERM);
    troupe_sim_destroy(&scene.sim);
}

static void a_wait_without_end_aborts(void)
{
    static const troupe_behavior_t idle = {.size = sizeof(idle), .name = "idle", .receive = crier_receive};
    troupe_ref_t ref;
    create((troupe_sim_options_t){0});
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    CHECK_OK(troupe_sim_pause(scene.sim, 0, true));
    CHECK_ABORTS((void)!troupe_node_spawn(troupe_sim_node(scene.sim, 0), &idle, NULL, &ref));
    end();
}

static void publish_each_second(troupe_node_t *node, void *user)
{
    troupe_port_t *port = NULL;
    troupe_err_t err = troupe_port_open(node, &port);
    while (err == TROUPE_OK) {
        err = troupe_port_publish(port, "ticks", TROUPE_TYPE_TEXT, "tick", 4, 1000);
        troupe_sim_sleep(scene.sim, 1000);
    }
    CHECK_EQ_U64(scene.stops[0], 0);
    troupe_port_close(&port);
    *(troupe_err_t *)user = err;
}

static void an_application_thread_pauses_and_ends_with_its_process(void)
{
    troupe_err_t result = TROUPE_OK;
    troupe_sim_t *sim = begin((troupe_sim_options_t){.nodes = 3});
    CHECK_OK(troupe_probe_subscribe(scene.probes[1], "ticks"));
    CHECK_ERR(troupe_sim_thread(sim, 0, NULL, NULL), TROUPE_EINVAL);
    CHECK_ERR(troupe_sim_thread(sim, 3, publish_each_second, &result), TROUPE_EINVAL);
    CHECK_OK(troupe_sim_thread(sim, 0, publish_each_second, &result));
    CHECK_OK(troupe_probe_expect(scene.probes[1], 100, NULL));
    CHECK_OK(troupe_sim_pause(sim, 0, true));
    CHECK_OK(troupe_probe_expect_silence(scene.probes[1], 2500));
    CHECK_OK(troupe_sim_pause(sim, 0, false));
    CHECK_OK(troupe_probe_expect(scene.probes[1], 100, NULL));
    CHECK_OK(troupe_probe_expect_silence(scene.probes[1], 800));
    CHECK_OK(troupe_sim_stop(sim, 0));
    troupe_sim_sleep(sim, 15000);
    CHECK_ERR(result, TROUPE_ESTOPPED);
    CHECK_EQ_U64(scene.stops[0], 1);
    CHECK_ERR(troupe_sim_thread(sim, 0, publish_each_second, &result), TROUPE_ESTOPPED);
    end();
}

static troupe_err_t start_thread(uint32_t index, troupe_node_t *node, void *user)
{
    (void)node;
    return troupe_sim_thread(scene.sim, index, publish_each_second, user);
}

static void a_thread_of_a_crashed_node_ends_with_the_simulation(void)
{
    troupe_err_t result = TROUPE_OK;
    const troupe_sim_options_t options = {.size = sizeof(options), .on_start = start_thread, .user = &result};
    scene = (scene_t){0};
    REQUIRE_OK(troupe_sim_create(&options, &scene.sim));
    CHECK_OK(troupe_sim_start_all(scene.sim));
    troupe_sim_sleep(scene.sim, 1500);
    CHECK_OK(troupe_sim_crash(scene.sim, 0));
    troupe_sim_sleep(scene.sim, 60000);
    CHECK_OK(result);
    troupe_sim_destroy(&scene.sim);
    CHECK_ERR(result, TROUPE_ESTOPPED);
}

static troupe_err_t reply_slowly(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    troupe_sim_sleep(scene.sim, 150);
    return troupe_reply(self, message->type, message->body, message->size);
}

static void a_callback_can_take_virtual_time(void)
{
    static const troupe_behavior_t slow = {.size = sizeof(slow), .receive = reply_slowly};
    troupe_ref_t ref;
    troupe_sim_t *sim = begin((troupe_sim_options_t){.nodes = 3});
    REQUIRE_OK(troupe_node_spawn(troupe_sim_node(sim, 0), &slow, NULL, &ref));
    CHECK_OK(troupe_probe_tell(scene.probes[1], ref, TROUPE_TYPE_TEXT, "a", 1));
    CHECK_OK(troupe_probe_expect_silence(scene.probes[1], 149));
    CHECK_OK(troupe_probe_expect(scene.probes[1], 20, NULL));
    end();
}

static void *tell_the_probe(void *probe)
{
    (void)!troupe_probe_tell(probe, troupe_probe_ref(probe), TROUPE_TYPE_TEXT, "a", 1);
    return NULL;
}

static void call_from_a_real_thread(void)
{
    pthread_t thread;
    (void)begin((troupe_sim_options_t){.nodes = 3});
    if (pthread_create(&thread, NULL, tell_the_probe, scene.probes[0]) == 0) {
        (void)pthread_join(thread, NULL);
    }
}

static void a_call_from_a_real_thread_aborts(void)
{
    CHECK_ABORTS(call_from_a_real_thread());
}

#ifdef TRP_TSAN
uintptr_t __tsan_testonly_shadow_stack_current_size(void);

/* Else reports have false frames, each allocation gets slower, and a long run overflows the record. */
static void switches_leave_no_frames_in_thread_sanitizer(void)
{
    troupe_sim_t *sim = begin((troupe_sim_options_t){0});
    uintptr_t frames = __tsan_testonly_shadow_stack_current_size();
    troupe_sim_sleep(sim, 1000);
    CHECK_EQ_U64(__tsan_testonly_shadow_stack_current_size(), frames);
    end();
}
#endif

static void the_log_reaches_standard_error(void)
{
    const troupe_log_record_t record = {.level = TROUPE_LOG_WARN, .event = "look.here"};
    char line[256] = "";
    create((troupe_sim_options_t){.nodes = 1});
    FILE *file = tmpfile();
    const int kept = dup(STDERR_FILENO);
    REQUIRE(file != NULL && kept >= 0 && dup2(fileno(file), STDERR_FILENO) >= 0);
    troupe_log_to_stderr(&record, NULL);
    REQUIRE(dup2(kept, STDERR_FILENO) >= 0);
    CHECK(pread(fileno(file), line, sizeof(line) - 1, 0) > 0 && strstr(line, "look.here") != NULL);
    (void)close(kept);
    (void)fclose(file);
    troupe_sim_destroy(&scene.sim);
}

static void the_wall_clock_follows_virtual_time(void)
{
    create((troupe_sim_options_t){.nodes = 1});
    const uint64_t before_ms = troupe_wall_ms();
    troupe_sim_sleep(scene.sim, 3600000);
    CHECK_EQ_U64((troupe_wall_ms() - before_ms + 500) / 1000, 3600);
    troupe_sim_destroy(&scene.sim);
}

static const check_case_t cases[] = {
#ifdef TRP_TSAN
    CHECK_CASE(switches_leave_no_frames_in_thread_sanitizer),
#endif
    CHECK_CASE(a_crashed_node_is_removed_and_restarts_at_its_address),
    CHECK_CASE(a_stopped_node_leaves),
    CHECK_CASE(the_minority_of_a_partition_goes_down),
    CHECK_CASE(a_node_that_rejoins_is_back_after_the_heal),
    CHECK_CASE(delay_bandwidth_and_cuts_affect_one_direction),
    CHECK_CASE(a_paused_node_takes_its_messages_later),
    CHECK_CASE(a_broken_connection_neither_loses_nor_repeats_a_message),
    CHECK_CASE(a_silenced_connection_carries_nothing),
    CHECK_CASE(a_fast_clock_fires_timers_early),
    CHECK_CASE(names_need_the_name_service),
    CHECK_CASE(files_outlive_a_restart),
    CHECK_CASE(the_seed_decides_the_run),
    CHECK_CASE(the_log_reaches_standard_error),
    CHECK_CASE(the_wall_clock_follows_virtual_time),
    CHECK_CASE(misuse_is_refused),
    CHECK_CASE(a_plan_is_played_and_leaves_no_fault_behind),
    CHECK_CASE(a_drawn_plan_shrinks_to_the_fault_that_matters),
    CHECK_CASE(a_node_needs_a_simulation),
    CHECK_CASE(a_listener_is_refused),
    CHECK_CASE(a_wait_without_end_aborts),
    CHECK_CASE(an_application_thread_pauses_and_ends_with_its_process),
    CHECK_CASE(a_thread_of_a_crashed_node_ends_with_the_simulation),
    CHECK_CASE(a_callback_can_take_virtual_time),
    CHECK_CASE(a_call_from_a_real_thread_aborts),
};

CHECK_MAIN("simulator.testkit", cases)
