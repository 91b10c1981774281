/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Cron lines and time zones. The zones are those of this machine. */

#include <stdlib.h>
#include <time.h>

#include "base/file.h"
#include "base/memory.h"
#include "durable/calendar/cron.h"
#include "durable/calendar/zone.h"
#include "support/check.h"

static time_t time_of(const char *date)
{
    struct tm parts = {0};
    REQUIRE(strptime(date, "%Y-%m-%d %H:%M", &parts) != NULL);
    return timegm(&parts);
}

/* The next three times after that one, all in UTC. */
static const char *next_times(const char *line, const char *zone, const char *after)
{
    static char text[128];
    trp_buf_t rules = {.limit = TRP_ZONE_RULES_SIZE_MAX};
    trp_cron_t cron;
    uint64_t time_ms = 1000 * (uint64_t)time_of(after);
    REQUIRE_OK(trp_cron_parse(trp_view_from_string(line), &cron, &(troupe_problem_t){0}));
    REQUIRE_OK(trp_zone_load(zone, time_of("2024-01-01 00:00"), &rules));
    for (size_t i = 0, size = 0; i < 3; i++) {
        struct tm parts;
        time_ms = trp_cron_next(&cron, trp_buf_view(&rules), time_ms);
        size += strftime(text + size, sizeof(text) - size, "%Y-%m-%d %H:%M;",
                         gmtime_r(&(time_t){(time_t)(time_ms / 1000)}, &parts));
    }
    trp_buf_fini(&rules);
    return text;
}

static void lines_have_the_meaning_of_crontab(void)
{
    static const char *const examples[][2] = {
        {"* * * * *", "2025-01-01 00:01;2025-01-01 00:02;2025-01-01 00:03;"},
        {" 5,10-20/10\t3 * * * ", "2025-01-01 03:05;2025-01-01 03:10;2025-01-01 03:20;"},
        {"50/5 * * * *", "2025-01-01 00:50;2025-01-01 00:55;2025-01-01 01:50;"},
        {"0 9 * * SAT-sun", "2025-01-04 09:00;2025-01-05 09:00;2025-01-11 09:00;"},
        {"0 0 * * 7", "2025-01-05 00:00;2025-01-12 00:00;2025-01-19 00:00;"},
        {"0 0 13 * fri", "2025-01-03 00:00;2025-01-10 00:00;2025-01-13 00:00;"},
        {"0 0 */2 * fri", "2025-01-03 00:00;2025-01-17 00:00;2025-01-31 00:00;"},
        {"0 0 31 * *", "2025-01-31 00:00;2025-03-31 00:00;2025-05-31 00:00;"},
        {"0 0 29 feb *", "2028-02-29 00:00;2032-02-29 00:00;2036-02-29 00:00;"},
        {"0 0 29 2 */7", "2032-02-29 00:00;2060-02-29 00:00;2088-02-29 00:00;"},
        {"@monthly", "2025-02-01 00:00;2025-03-01 00:00;2025-04-01 00:00;"}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(examples); i++) {
        CHECK_EQ_STR(next_times(examples[i][0], "UTC", "2025-01-01 00:00"), examples[i][1]);
    }
}

static void a_time_that_the_clock_skips_is_due_once_at_the_change(void)
{
    CHECK_EQ_STR(next_times("30 2 * * *", "Europe/Berlin", "2025-03-29 00:00"),
                 "2025-03-29 01:30;2025-03-30 01:00;2025-03-31 00:30;");
    CHECK_EQ_STR(next_times("0,30 2,3 * * *", "Europe/Berlin", "2025-03-30 00:00"),
                 "2025-03-30 01:00;2025-03-30 01:30;2025-03-31 00:00;");
    CHECK_EQ_STR(next_times("30 * * * *", "Europe/Berlin", "2025-03-30 00:00"),
                 "2025-03-30 00:30;2025-03-30 01:30;2025-03-30 02:30;");
    CHECK_EQ_STR(next_times("@daily", "America/Santiago", "2024-09-07 00:00"),
                 "2024-09-07 04:00;2024-09-08 04:00;2024-09-09 03:00;");
}

static void a_time_that_the_clock_repeats_is_due_once(void)
{
    CHECK_EQ_STR(next_times("30 2 * * *", "Europe/Berlin", "2025-10-25 00:00"),
                 "2025-10-25 00:30;2025-10-26 00:30;2025-10-27 01:30;");
    CHECK_EQ_STR(next_times("30 2 * * *", "Europe/Berlin", "2025-10-26 01:10"),
                 "2025-10-27 01:30;2025-10-28 01:30;2025-10-29 01:30;");
    CHECK_EQ_STR(next_times("30 * * * *", "Europe/Berlin", "2025-10-26 00:00"),
                 "2025-10-26 00:30;2025-10-26 01:30;2025-10-26 02:30;");
    CHECK_EQ_STR(next_times("45 1 * * *", "Australia/Lord_Howe", "2025-04-04 00:00"),
                 "2025-04-04 14:45;2025-04-05 14:45;2025-04-06 15:15;");
}

static void new_rules_keep_the_local_time_that_comes_next(void)
{
    static const struct {
        const char *line, *old_zone, *zone, *next, *converted;
    } examples[] = {{"30 2 * * *", "Etc/GMT-1", "UTC", "2025-03-30 01:30", "2025-03-30 02:30"},
                    {"30 2 * * *", "UTC", "Etc/GMT-3", "2025-03-29 02:30", "2025-03-28 23:30"},
                    {"30 2 * * *", "Europe/Berlin", "Etc/GMT-1", "2025-03-30 01:00", "2025-03-30 01:30"},
                    {"30 2 * * *", "Etc/GMT-1", "Europe/Berlin", "2025-03-30 01:30", "2025-03-30 01:00"},
                    {"30 2 * * *", "Europe/Berlin", "Europe/Paris", "2025-10-26 00:30", "2025-10-26 00:30"},
                    {"0 3 * * *", "Europe/Berlin", "Europe/Paris", "2025-10-26 02:00", "2025-10-26 02:00"},
                    {"0 3 * * *", "Europe/Berlin", "Europe/Paris", "2025-03-30 01:00", "2025-03-30 01:00"},
                    {"0 2 * * *", "Europe/Berlin", "Europe/Paris", "2025-03-30 01:00", "2025-03-30 01:00"},
                    {"0 * * * *", "UTC", "Asia/Kathmandu", "2025-03-29 01:00", "2025-03-29 00:15"}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(examples); i++) {
        TRP_CLEANUP(trp_buf_fini) trp_buf_t old_rules = {.limit = TRP_ZONE_RULES_SIZE_MAX};
        TRP_CLEANUP(trp_buf_fini) trp_buf_t rules = {.limit = TRP_ZONE_RULES_SIZE_MAX};
        const time_t now_s = time_of("2025-03-29 00:00");
        trp_cron_t cron;
        REQUIRE_OK(trp_cron_parse(trp_view_from_string(examples[i].line), &cron, &(troupe_problem_t){}));
        REQUIRE_OK(trp_zone_load(examples[i].old_zone, now_s, &old_rules));
        REQUIRE_OK(trp_zone_load(examples[i].zone, now_s, &rules));

        CHECK_EQ_U64(trp_cron_convert(&cron, trp_buf_view(&old_rules), trp_buf_view(&rules),
                                      1000 * (uint64_t)time_of(examples[i].next), 1000 * (uint64_t)now_s),
                     1000 * (uint64_t)time_of(examples[i].converted));
    }
}

/* The years after 2037 come from a file's last line. */
static void zones_have_the_offsets_of_the_c_library_for_fifty_years(void)
{
    static const char *const zones[] = {"Europe/Berlin",   "Europe/Dublin",     "America/New_York",
                                        "America/Nuuk",    "America/Santiago",  "Asia/Kathmandu",
                                        "Asia/Jerusalem",  "Africa/Casablanca", "Australia/Lord_Howe",
                                        "Pacific/Chatham", "Etc/GMT+5"};
    const time_t begin_s = time_of("2025-01-01 00:00");
    for (size_t i = 0; i < TRP_ARRAY_LEN(zones); i++) {
        trp_buf_t rules = {.limit = TRP_ZONE_RULES_SIZE_MAX};
        REQUIRE_OK(trp_zone_load(zones[i], begin_s, &rules));
        REQUIRE(setenv("TZ", zones[i], 1) == 0); /* NOLINT(concurrency-mt-unsafe): one thread. */
        tzset();
        for (time_t time_s = begin_s; time_s < begin_s + TRP_ZONE_DAY_S * 365 * 49;) {
            struct tm local;
            const trp_zone_span_t span = trp_zone_span(trp_buf_view(&rules), time_s);
            REQUIRE(localtime_r(&time_s, &local)->tm_gmtoff == span.offset_s);
            time_s = span.end_s - time_s > 9 * TRP_ZONE_DAY_S ? time_s + 9 * TRP_ZONE_DAY_S : span.end_s;
            REQUIRE(localtime_r(&(time_t){time_s - 1}, &local)->tm_gmtoff == span.offset_s);
        }
        trp_buf_fini(&rules);
    }
}

static void a_malformed_line_names_its_field(void)
{
    static const char *const examples[][2] = {{"60 * * * *", "minute is \"60\", but takes 0 to 59"},
                                              {"*/0 * * * *", "minute"},
                                              {"*/90 * * * *", "minute"},
                                              {"1, * * * *", "minute"},
                                              {"* 24 * * *", "hour"},
                                              {"* 5-3 * * *", "hour"},
                                              {"* * 0 * *", "day of month"},
                                              {"* * 100 * *", "day of month"},
                                              {"* * * january *", "'s month"},
                                              {"* * * * 8", "day of week"},
                                              {"* * * *", "lacks its day of week"},
                                              {"0 * * * * *", "only five fields"},
                                              {"0 0 30 2 *", "day of month is in none"},
                                              {"@reboot", "minute"},
                                              {"* \n * * *", "hour is \"\\n\""}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(examples); i++) {
        troupe_problem_t problem;
        CHECK_ERR(trp_cron_parse(trp_view_from_string(examples[i][0]), &(trp_cron_t){0}, &problem), TROUPE_EINVAL);
        CHECK(strstr(problem.text, examples[i][1]) != NULL);
    }
}

static void only_a_whole_file_in_the_folder_is_a_zone(void)
{
    static const char *const names[] = {"Europe/Atlantis", "Europe", "../zoneinfo/UTC", "leapseconds"};
    trp_buf_t rules = {.limit = TRP_ZONE_RULES_SIZE_MAX};
    char *bytes = NULL;
    size_t size = 0;
    for (size_t i = 0; i < TRP_ARRAY_LEN(names); i++) {
        CHECK_ERR(trp_zone_load(names[i], 0, &rules), TROUPE_ENOENT);
    }
    REQUIRE_OK(trp_file_read("/usr/share/zoneinfo/Europe/Berlin", 65536, &bytes, &size));
    for (size_t cut = 0; cut < size - 32; cut++) {
        CHECK(trp_zone_parse(trp_view_make(bytes, cut), time_of("2025-01-01 00:00"), &rules) != TROUPE_OK);
    }
    trp_free(bytes);
    trp_buf_fini(&rules);
}

static const check_case_t cases[] = {
    CHECK_CASE(lines_have_the_meaning_of_crontab),
    CHECK_CASE(a_time_that_the_clock_skips_is_due_once_at_the_change),
    CHECK_CASE(a_time_that_the_clock_repeats_is_due_once),
    CHECK_CASE(new_rules_keep_the_local_time_that_comes_next),
    CHECK_CASE(zones_have_the_offsets_of_the_c_library_for_fifty_years),
    CHECK_CASE(a_malformed_line_names_its_field),
    CHECK_CASE(only_a_whole_file_in_the_folder_is_a_zone),
};

CHECK_MAIN("durable.calendar", cases)
