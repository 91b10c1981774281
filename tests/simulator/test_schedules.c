/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Schedules: each due time appends once, through crashes and moves, whoever sets the schedule again. */

#include <troupe/durable.h>

#include "base/file.h"
#include "base/memory.h"
#include "base/view.h"
#include "simulator/workers.h"
#include "testkit/world.h"

#define MINUTE_MS UINT64_C(60000)
#define DAY_S UINT64_C(86400)

static uint32_t caller; /* The node that sets and reads. */

static void begin(void)
{
    work_begin((troupe_consumer_options_t){0});
    caller = GUEST;
}

static troupe_err_t try_set(troupe_schedule_options_t options, uint64_t *ret_next_ms, troupe_problem_t *ret_problem)
{
    options.size = sizeof(options);
    options.topic = TOPIC;
    options.body_size = options.body != NULL ? strlen(options.body) : 0;
    return troupe_schedule_set(stage_node(caller), &options, PATIENCE_MS, ret_next_ms, ret_problem);
}

/* Returns the next time. */
static uint64_t set(troupe_schedule_options_t options)
{
    uint64_t next_ms = 0;
    REQUIRE_OK(try_set(options, &next_ms, NULL));
    return next_ms;
}

static struct appended {
    uint32_t len;
    uint64_t times_ms[2048];
    char bodies[2048]; /* The first byte of each. */
} appended;

static troupe_err_t note_entry(const troupe_entry_t *entry, void *context TRP_UNUSED)
{
    appended.bodies[appended.len] = entry->bytes.size > 0 ? entry->bytes.data[0] : '-';
    appended.times_ms[appended.len++] = entry->time_ms;
    return TROUPE_OK;
}

static const char *read_entries(void)
{
    appended = (struct appended){0};
    REQUIRE_OK(troupe_durable_read(stage_node(caller), TOPIC, 0, PATIENCE_MS, note_entry, NULL));
    return appended.bodies;
}

static troupe_schedule_t listed; /* The numbers of the last schedule in a list. */

static troupe_err_t count_schedule(const troupe_schedule_t *schedule, void *len)
{
    listed = *schedule;
    CHECK(schedule->entry->seq == 0 && schedule->entry->time_ms == 0 && schedule->entry->missed == 0);
    CHECK(schedule->next_ms != 0);
    ++*(uint32_t *)len;
    return TROUPE_OK;
}

static uint32_t listed_len(void)
{
    uint32_t len = 0;
    REQUIRE_OK(troupe_schedule_list(stage_node(caller), TOPIC, PATIENCE_MS, count_schedule, &len));
    return len;
}

static void configure_servers(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->seeds.len = 3;
}

/* Each node fails at a due time, give or take a few milliseconds. No outage lasts for a period. */
static void each_due_time_appends_once_through_moves_and_crashes(void)
{
    const troupe_schedule_options_t options = {.name = "tick", .cron = "* * * * *"};
    stage = (struct stage){.memory = 256 * MIB};
    REQUIRE_OK(troupe_sim_create(
        TROUPE_WITH(sim, .seed = check_seed(), .nodes = 3, .has_store = true, .configure = configure_servers),
        &stage.sim));
    REQUIRE_OK(troupe_sim_start_all(stage.sim));
    caller = 0;
    const uint64_t first_ms = set(options);
    stage_sleep(MINUTE_MS);
    (void)read_entries();
    const uint64_t wall_ms = set((troupe_schedule_options_t){.name = "clock", .delay_ms = HOUR_MS}) - HOUR_MS;
    const uint64_t second_ms = work_now_ms() + first_ms + 2 * MINUTE_MS - wall_ms;
    for (uint32_t i = 0; i < 12; i++) {
        stage_sleep(second_ms + i * MINUTE_MS + 2 * (uint64_t)i - 8 - work_now_ms());
        REQUIRE_OK((i % 4 == 3 ? troupe_sim_stop : troupe_sim_crash)(stage.sim, i % 3));
        stage_sleep(20000);
        REQUIRE_OK(troupe_sim_start_all(stage.sim));
        caller = i % 3;
        CHECK_EQ_U64(set(options), first_ms + (i + 3) * MINUTE_MS);
    }
    (void)read_entries();
    CHECK_EQ_U64(appended.len, 14);
    for (uint32_t i = 0; i < appended.len; i++) {
        CHECK_EQ_U64((appended.times_ms[i] - first_ms) / MINUTE_MS, i);
    }
    stage_end();
}

static void missed_times_append_once_together_and_the_period_keeps_its_phase(void)
{
    const troupe_schedule_options_t options = {.name = "tick", .every_ms = MINUTE_MS, .body = "p"};
    begin();
    const uint64_t first_ms = set(options);
    set((troupe_schedule_options_t){.name = "once", .delay_ms = 2 * MINUTE_MS, .body = "o"});
    REQUIRE_OK(troupe_sim_crash(stage.sim, SERVER));
    stage_sleep(10 * MINUTE_MS + 5000);
    REQUIRE_OK(troupe_sim_start(stage.sim, SERVER));
    stage_sleep(30000);
    caller = SERVER;
    CHECK_EQ_STR(read_entries(), "op");
    CHECK_EQ_U64(set(options), first_ms + 10 * MINUTE_MS);
    stage_end();
}

static void setting_again_changes_nothing_and_other_times_replace(void)
{
    begin();
    const uint64_t first_ms = set((troupe_schedule_options_t){.name = "a", .every_ms = 10000, .body = "1"});
    const uint64_t once_ms = set((troupe_schedule_options_t){.name = "b", .delay_ms = 15000, .body = "o"});
    stage_sleep(5000);
    CHECK_EQ_U64(set((troupe_schedule_options_t){.name = "a", .every_ms = 10000, .body = "1"}), first_ms);
    CHECK_EQ_U64(set((troupe_schedule_options_t){.name = "b", .delay_ms = 15000, .body = "o"}), once_ms);
    CHECK_EQ_U64(set((troupe_schedule_options_t){.name = "a", .every_ms = 10000, .body = "2"}), first_ms);
    CHECK_EQ_U64(listed_len(), 2);
    stage_sleep(17000);
    CHECK_EQ_STR(read_entries(), "2o2");
    CHECK_GE_U64(appended.times_ms[0], first_ms);
    CHECK_EQ_U64(listed_len(), 1);
    set((troupe_schedule_options_t){.name = "a", .every_ms = 20000, .body = "3"});
    set((troupe_schedule_options_t){.name = "b", .delay_ms = 15000, .body = "o"});
    stage_sleep(21000);
    CHECK_OK(troupe_schedule_cancel(stage_node(caller), TOPIC, "a", PATIENCE_MS));
    CHECK_ERR(troupe_schedule_cancel(stage_node(caller), TOPIC, "a", PATIENCE_MS), TROUPE_ENOENT);
    work_restart_server(true);
    stage_sleep(60000);
    CHECK_EQ_STR(read_entries(), "2o2o3");
    stage_end();
}

static void a_time_runs_once_however_late_a_worker_sets_it_again(void)
{
    begin();
    const uint64_t at_ms = set((troupe_schedule_options_t){.name = "a", .delay_ms = 10000, .body = "d"});
    const troupe_schedule_options_t options = {.name = "a", .at_ms = at_ms, .body = "t"};
    CHECK_EQ_U64(set(options), at_ms);
    for (uint32_t i = 0; i < 3; i++) {
        stage_sleep(i == 0 ? 11000 : 31 * MINUTE_MS);
        CHECK_EQ_U64(set(options), 0);
    }
    CHECK_EQ_STR(read_entries(), "t");
    stage_end();
}

static void many_schedules_are_listed_and_served_and_go_with_their_topic(void)
{
    begin();
    caller = SERVER;
    const uint64_t at_ms = set((troupe_schedule_options_t){.name = "later", .every_ms = 5 * MINUTE_MS}) - MINUTE_MS;
    for (uint32_t i = 0; i < 1200; i++) {
        char name[16];
        (void)snprintf(name, sizeof(name), "%u", i * 7919 % 1200);
        set((troupe_schedule_options_t){.name = name, .at_ms = at_ms});
    }
    CHECK_EQ_U64(listed_len(), 1201);
    stage_sleep(4 * MINUTE_MS);
    CHECK_EQ_U64(strlen(read_entries()), 1200);
    CHECK_OK(troupe_durable_delete(stage_node(caller), TOPIC, PATIENCE_MS));
    work_restart_server(true);
    stage_sleep(6 * MINUTE_MS);
    CHECK_EQ_U64(listed_len(), 0);
    CHECK_EQ_STR(read_entries(), "");
    stage_end();
}

/* ---- runs that have not begun ---------------------------------------------------------------- */

static void set_job(uint64_t every_ms, job_t job, const char *key)
{
    const troupe_schedule_options_t options = {.topic = TOPIC,
                                               .name = "job",
                                               .every_ms = every_ms,
                                               .type = work.type,
                                               .body = &job,
                                               .body_size = sizeof(job),
                                               .key = troupe_text_from(key)};
    REQUIRE_OK(troupe_schedule_set(stage_node(caller), &options, PATIENCE_MS, nullptr, nullptr));
}

static void one_run_waits_for_absent_workers_and_the_others_are_counted(void)
{
    for (uint32_t has_consumer = 0; has_consumer < 2; has_consumer++) {
        begin();
        REQUIRE_OK(has_consumer ? troupe_consumer_seek(stage_node(caller), TOPIC, "work", 1, PATIENCE_MS)
                                : troupe_durable_remove_finished(stage_node(caller), TOPIC, true, PATIENCE_MS));
        set_job(MINUTE_MS, (job_t){}, "");
        stage_sleep(5 * MINUTE_MS + 1000);
        work_restart_server(true);
        set_job(MINUTE_MS, (job_t){.ms = 1}, "");
        stage_sleep(5 * MINUTE_MS);
        CHECK_EQ_U64(listed_len(), 1);
        CHECK_EQ_U64(listed.skipped, 9);
        CHECK_EQ_U64(work_count_warnings("schedule.skipped"), 1);

        work_start_threads(GUEST, 1);
        stage_sleep(2 * MINUTE_MS);
        CHECK_EQ_U64(work.done, 3);
        stage_end();
    }
}

static void a_job_that_is_slower_than_its_period_never_lags(void)
{
    for (uint32_t threads = 1; threads <= 2; threads++) {
        begin();
        work_start_threads(GUEST, threads);
        set_job(10000, (job_t){.ms = 35000}, threads > 1 ? "k" : "");
        stage_sleep(10 * MINUTE_MS);
        CHECK_LE_U64(work_consumer().lag, 2);
        CHECK_GE_U64(work.done, 16);
        stage_end();
    }
}

static void a_run_that_is_postponed_behind_its_key_has_not_begun(void)
{
    begin();
    work_add_with((job_t){.ms = 1000}, 3000, sizeof(job_t), TROUPE_WITH(entry, .key = troupe_text_from("k")));
    work_start_threads(GUEST, 4);
    set_job(10000, (job_t){}, "k");

    stage_sleep(MINUTE_MS + 5000);
    CHECK_EQ_U64(listed_len(), 1);
    CHECK_EQ_U64(listed.skipped, 5);
    stage_end();
}

static void an_abandoned_consumer_makes_no_other_lose_a_run(void)
{
    begin();
    REQUIRE_OK(troupe_consumer_seek(stage_node(caller), TOPIC, "abandoned", 1, PATIENCE_MS));
    work_start_threads(GUEST, 1);
    set_job(10000, (job_t){}, "");
    stage_sleep(MINUTE_MS + 5000);
    CHECK_EQ_U64(work.done, 6);
    stage_end();
}

/* ---- a corrected clock ----------------------------------------------------------------------- */

/* No request comes after the correction, so only the topic's timer can notice it. */
static void schedules_go_on_after_the_clock_is_set_back(void)
{
    static const troupe_schedule_options_t examples[] = {{.name = "a", .every_ms = MINUTE_MS},
                                                         {.name = "a", .cron = "* * * * *"},
                                                         {.name = "a", .cron = "0-59 0-23 * * *"}};
    for (size_t i = 0; i < 3 * TRP_ARRAY_LEN(examples); i++) {
        const bool has_run = i % 3 != 0;
        begin();
        trp_world.wall_ahead_s = 365 * DAY_S;
        set(examples[i / 3]);
        stage_sleep(has_run ? 2 * MINUTE_MS : 0);
        const size_t before = strlen(read_entries());

        trp_world.wall_ahead_s = 0;
        if (i % 3 == 2) {
            work_restart_server(false);
        }
        stage_sleep(10 * MINUTE_MS);
        CHECK_GE_U64(strlen(read_entries()), before + 6);
        CHECK_LE_U64(appended.len, before + 11);
        stage_end();
    }
}

static void a_small_step_back_repeats_no_time_of_the_day(void)
{
    const troupe_schedule_options_t options = {.name = "a", .cron = "30 0-23 * * *"};
    begin();
    trp_world.wall_ahead_s = 7200;
    const uint64_t first_ms = set(options);
    stage_sleep(HOUR_MS);
    trp_world.wall_ahead_s = 0;
    work_restart_server(false);
    CHECK_EQ_U64(set(options), first_ms + HOUR_MS);
    stage_sleep(HOUR_MS);
    CHECK_EQ_STR(read_entries(), "-");
    stage_end();
}

/* ---- limits and zones ------------------------------------------------------------------------ */

static void spent_schedules_leave_room_and_still_run_only_once(void)
{
    begin();
    caller = SERVER;
    const uint64_t at_ms = set((troupe_schedule_options_t){.name = "0", .delay_ms = HOUR_MS});
    for (uint32_t i = 0; i < TROUPE_SCHEDULES_LEN_MAX; i++) {
        char name[16];
        (void)snprintf(name, sizeof(name), "%u", i);
        set((troupe_schedule_options_t){.name = name, .at_ms = at_ms});
    }
    const troupe_schedule_options_t further = {.name = "further", .delay_ms = HOUR_MS};
    CHECK_ERR(try_set(further, nullptr, nullptr), TROUPE_EFULL);

    stage_sleep(HOUR_MS);
    work_restart_server(true);
    CHECK_OK(try_set(further, nullptr, nullptr));
    CHECK_EQ_U64(set((troupe_schedule_options_t){.name = "7", .at_ms = at_ms}), 0);
    CHECK_EQ_U64(listed_len(), 1);

    /* A deletion forgets them too. */
    CHECK_OK(troupe_durable_delete(stage_node(caller), TOPIC, PATIENCE_MS));
    stage_sleep(5000);
    work_restart_server(true);
    CHECK_EQ_U64(set((troupe_schedule_options_t){.name = "0", .at_ms = at_ms}), at_ms);
    stage_end();
}

#define ZONE "Etc/GMT"
#define ZONES "/usr/share/zoneinfo/"

static void write_zone(troupe_node_t *, void *file)
{
    const trp_view_t *bytes = file;
    REQUIRE_OK(trp_file_replace(ZONES ZONE, bytes->data, bytes->size));
}

/* Gives the server's ZONE the rules of that real file. The test itself goes on setting schedules with the real ZONE. */
static void update_zone(const char *path)
{
    char *bytes = nullptr;
    size_t size = 0;
    REQUIRE_OK(trp_file_read(path, MIB, &bytes, &size));
    trp_view_t file = trp_view_make(bytes, size);
    REQUIRE_OK(troupe_sim_thread(stage.sim, SERVER, write_zone, &file));
    stage_sleep(10);
    trp_free(bytes);
}

static void a_schedule_follows_its_servers_zone_and_serves_no_local_time_twice(void)
{
    const troupe_schedule_options_t options = {.name = "a", .cron = "30 12 * * *", .zone = ZONE};
    begin();
    const uint64_t now_ms = set((troupe_schedule_options_t){.name = "a", .delay_ms = HOUR_MS}) - HOUR_MS;
    const uint64_t first_ms = set(options);
    REQUIRE(first_ms > now_ms + 6 * HOUR_MS);

    /* The zone moves two hours east, while nothing asks the topic. */
    stage_sleep(first_ms - now_ms - 4 * HOUR_MS);
    update_zone(ZONES "Etc/GMT-2");
    stage_sleep(3 * HOUR_MS);
    CHECK_EQ_STR(read_entries(), "-");
    CHECK_EQ_U64(appended.times_ms[0] / MINUTE_MS, (first_ms - 2 * HOUR_MS) / MINUTE_MS);

    /* By the setter's old rules, that time is still to come today. */
    set(options);
    stage_sleep(1000);
    CHECK_EQ_U64(listed_len(), 1);
    CHECK_EQ_U64(listed.next_ms, first_ms + 22 * HOUR_MS);

    /* A server without the zone keeps the stored rules, until a program sets others. */
    REQUIRE_OK(troupe_sim_write_file(stage.sim, SERVER, ZONES ZONE, nullptr));
    work_restart_server(false);
    CHECK_EQ_U64(listed_len(), 1);
    CHECK_EQ_U64(listed.next_ms, first_ms + 22 * HOUR_MS);
    CHECK_EQ_U64(set(options), first_ms + 24 * HOUR_MS);
    stage_sleep(2 * HOUR_MS);
    CHECK_EQ_STR(read_entries(), "-");
    stage_end();
}

static void wrong_options_are_named(void)
{
    static const struct {
        troupe_schedule_options_t options;
        const char *text;
    } examples[] = {{{.every_ms = 1}, "a name"},
                    {{.name = "a"}, "exactly one"},
                    {{.name = "a", .every_ms = 1, .cron = "@daily"}, "exactly one"},
                    {{.name = "a", .every_ms = 1, .zone = "UTC"}, "zone is only for"},
                    {{.name = "a", .delay_ms = TROUPE_ENTRY_DELAY_MAX_MS + 1}, "366 days"},
                    {{.name = "a", .cron = "0 25 * * *"}, "hour is \"25\""},
                    {{.name = "a", .cron = "@daily", .zone = "Mars/Olympus"}, "zone \"Mars/Olympus\""}};
    begin();
    for (size_t i = 0; i < TRP_ARRAY_LEN(examples); i++) {
        troupe_problem_t problem;
        CHECK_ERR(try_set(examples[i].options, NULL, &problem), TROUPE_EINVAL);
        CHECK(strstr(problem.text, examples[i].text) != NULL);
    }
    CHECK_ERR(try_set(examples[0].options, NULL, NULL), TROUPE_EINVAL);
    CHECK_EQ_U64(work_count_warnings("schedule.refused"), 1);
    CHECK_EQ_U64(listed_len(), 0);
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(each_due_time_appends_once_through_moves_and_crashes),
    CHECK_CASE(missed_times_append_once_together_and_the_period_keeps_its_phase),
    CHECK_CASE(setting_again_changes_nothing_and_other_times_replace),
    CHECK_CASE(a_time_runs_once_however_late_a_worker_sets_it_again),
    CHECK_CASE(many_schedules_are_listed_and_served_and_go_with_their_topic),
    CHECK_CASE(one_run_waits_for_absent_workers_and_the_others_are_counted),
    CHECK_CASE(a_job_that_is_slower_than_its_period_never_lags),
    CHECK_CASE(a_run_that_is_postponed_behind_its_key_has_not_begun),
    CHECK_CASE(an_abandoned_consumer_makes_no_other_lose_a_run),
    CHECK_CASE(schedules_go_on_after_the_clock_is_set_back),
    CHECK_CASE(a_small_step_back_repeats_no_time_of_the_day),
    CHECK_CASE(spent_schedules_leave_room_and_still_run_only_once),
    CHECK_CASE(a_schedule_follows_its_servers_zone_and_serves_no_local_time_twice),
    CHECK_CASE(wrong_options_are_named),
};

CHECK_MAIN("simulator.schedules", cases)
