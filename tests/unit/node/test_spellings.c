/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Configuration values as people, templates and shells write them. */

#include <troupe/main.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "support/check.h"

static char notes[4096]; /* The errors and warnings of the last source. */

/* The value of `key` after the file, and then the variable, which may be NULL. */
static const char *value_of(const char *key, const char *file, const char *variable)
{
    static char value[256];
    troupe_config_t *config = NULL;
    REQUIRE_OK(troupe_config_create(&config));
    troupe_err_t err = troupe_config_load_text(config, "t.yaml", file, strlen(file));
    if (err == TROUPE_OK && variable != NULL) {
        err = troupe_config_load_environment(config, (const char *const[]){variable, NULL});
    }
    (void)snprintf(notes, sizeof(notes), "%s%s", troupe_config_errors(config), troupe_config_warnings(config));
    CHECK_OK(troupe_config_get(config, key, value, sizeof(value), NULL));
    troupe_config_destroy(&config);
    return err == TROUPE_OK ? value : "refused";
}

static void each_spelling_gives_the_clean_value_in_a_file_and_in_a_variable(void)
{
    static const char *const rows[][3] = {
        {"node.rejoin", "False", "false"},
        {"log.format", "JSON", "json"},
        {"limits.memory", "64Mi", "67108864"},
        {"limits.memory", "1gib", "1073741824"},
        {"limits.memory", "64MB", "refused"},
        {"cluster.stable_after_ms", "5s", "5000"},
        {"cluster.stable_after_ms", "500 ms", "500"},
        {"cluster.stable_after_ms", "1m", "60000"},
        {"cluster.stable_after_ms", "500500us", "refused"},
        {"dispatchers.slice_us", "2ms", "2000"},
        {"cluster.members_min", "5s", "refused"},
        {"cluster.members_min", "null", "1"},
        {"cluster.name", "~", "troupe"},
        {"cluster.name", "shop\302\240\r", "shop"},
        {"cluster.roles", "a ,\tb", "a,b"},
        {"log.file", "NULL", ""},
    };
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        char name[64];
        char text[128];
        (void)snprintf(text, sizeof(text), "%s: %s\n", rows[i][0], rows[i][1]);
        CHECK_EQ_STR(value_of(rows[i][0], text, NULL), rows[i][2]);
        CHECK_OK(troupe_config_variable(rows[i][0], name, sizeof(name)));
        (void)snprintf(text, sizeof(text), "%s=%s\n", name, rows[i][1]);
        CHECK_EQ_STR(value_of(rows[i][0], "", text), rows[i][2]);
        CHECK(strcmp(rows[i][2], "refused") == 0 || notes[0] == '\0');
    }
}

static void null_is_not_set_unless_it_is_quoted(void)
{
    CHECK_EQ_STR(value_of("cluster.name", "cluster.name: \"null\"", NULL), "null");
    CHECK_EQ_STR(value_of("cluster.name", "{\"cluster\": null}", NULL), "troupe");
    CHECK_EQ_STR(value_of("cluster.name", "cluster.name: a", "TROUPE_CLUSTER_NAME=null"), "a");
    CHECK_EQ_STR(value_of("log.levels", "log.levels: {link: ~, hub: debug}", NULL), "hub=debug");
}

static void leftovers_of_templates_are_warned_of(void)
{
    CHECK_EQ_STR(value_of("log.file", "log.file: ${LOGS}/a", NULL), "${LOGS}/a");
    CHECK_EQ_STR(notes, "t.yaml:1: log.file: \"${LOGS}/a\" has a placeholder that was not filled in\n");
    CHECK_EQ_STR(value_of("node.name", "", "TROUPE_NODE_NAME='a'"), "'a'");
    CHECK(strstr(notes, "begins with a quote") != NULL);
    CHECK_EQ_STR(value_of("cluster.name", "cluster:\n  name:\n", NULL), "troupe");
    CHECK_EQ_STR(notes, "t.yaml:2: cluster.name: has no value, and counts as not set\n");
    CHECK_EQ_STR(value_of("node.name", "node.name: !vault a", NULL), "a");
    CHECK(strstr(notes, "the tag !vault has no effect") != NULL);
    CHECK_EQ_STR(value_of("node.name", "node.name: a", "TROUPE_NODE_NAME="), "");
    CHECK(strstr(notes, "the variable is empty") != NULL);
    CHECK_EQ_STR(value_of("node.rejoin", "node.rejoin: no", "TROUPE_NODE_REJOIN="), "false");
    CHECK(strstr(notes, "counts as not set") != NULL);
}

static void own_keys_win_over_merged_ones_and_earlier_merges_over_later(void)
{
    static const char file[] = "x-a: &a {name: a, members_min: 2}\n"
                               "x-b: &b {name: b, members_min: 3, roles: &roles [web]}\n"
                               "cluster:\n  <<: [*a, *b]\n  name: &name own\n"
                               "node: {name: *name}\n";
    CHECK_EQ_STR(value_of("cluster.name", file, NULL), "own");
    CHECK_EQ_STR(value_of("cluster.members_min", file, NULL), "2");
    CHECK_EQ_STR(value_of("cluster.roles", file, NULL), "web");
    CHECK_EQ_STR(value_of("node.name", file, NULL), "own");
}

static void aliases_are_bounded(void)
{
    char file[2048] = "x-0: &n0 [a, a]\n";
    for (int i = 1; i < 40; i++) {
        size_t used = strlen(file);
        (void)snprintf(file + used, sizeof(file) - used, "x-%d: &n%d [*n%d, *n%d]\n", i, i, i - 1, i - 1);
    }
    CHECK_EQ_STR(value_of("node.name", file, NULL), "refused");
    CHECK(strstr(notes, "counting what aliases repeat") != NULL);
    CHECK_EQ_STR(value_of("node.name", "\nnode: &a {name: *a}", NULL), "refused");
    CHECK(strstr(notes, "t.yaml:2: an alias has no anchor above it") == notes);
    CHECK_EQ_STR(value_of("node.name", "node: {<<: a}", NULL), "refused");
}

static void a_later_variable_overrides_the_file_of_a_url(void)
{
    char file[] = "store.url_file: /tmp/troupe-url-XXXXXX";
    int fd = mkstemp(strchr(file, '/'));
    REQUIRE(write(fd, "orders.db\n", 10) == 10 && close(fd) == 0);
    CHECK_EQ_STR(value_of("store.url", file, NULL), "***");
    CHECK_EQ_STR(value_of("store.url", file, "TROUPE_STORE_URL="), "");
    CHECK_EQ_STR(value_of("store.url", file, "TROUPE_STORE_URL_FILE="), "");
    (void)unlink(strchr(file, '/'));
}

static const check_case_t cases[] = {
    CHECK_CASE(a_later_variable_overrides_the_file_of_a_url),
    CHECK_CASE(each_spelling_gives_the_clean_value_in_a_file_and_in_a_variable),
    CHECK_CASE(null_is_not_set_unless_it_is_quoted),
    CHECK_CASE(leftovers_of_templates_are_warned_of),
    CHECK_CASE(own_keys_win_over_merged_ones_and_earlier_merges_over_later),
    CHECK_CASE(aliases_are_bounded),
};

CHECK_MAIN("node.spellings", cases)
