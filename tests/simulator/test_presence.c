/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Presence: lists and watches, on three servers and their guests. */

#include <troupe/topics.h>

#include "simulator/reconnecting.h"

#define NAMES_MAX 20000u

/* The counts of the topics "online.N". */
typedef struct view {
    uint64_t counts[NAMES_MAX];
    uint32_t len;
    uint32_t events;
    uint32_t markers;
    uint32_t len_at_marker;
} view_t;

static view_t view;

static void note(const troupe_presence_t *presence, void *context)
{
    view_t *into = context;
    REQUIRE_EQ_U64(strlen(presence->topic.data), presence->topic.size);
    uint64_t *count = &into->counts[strtoul(presence->topic.data + strlen("online."), NULL, 10)];
    CHECK(*count != presence->subscribers);
    into->len = into->len - (*count > 0) + (presence->subscribers > 0);
    into->events++;
    *count = presence->subscribers;
}

static void note_message(troupe_node_t *node, const troupe_message_t *message)
{
    troupe_presence_t presence;
    troupe_caught_up_t marker;
    if (troupe_presence_read(node, message, &presence)) {
        note(&presence, &view);
    } else if (troupe_caught_up_read(node, message, &marker)) {
        CHECK_EQ_STR(marker.topic.data, "online.*");
        view.markers++;
        view.len_at_marker = view.len;
    }
}

static const view_t *list(uint32_t node, const char *pattern)
{
    static view_t listed;
    listed = (view_t){0};
    REQUIRE_OK(troupe_presence_list(stage_node(node), pattern, note, &listed));
    return &listed;
}

static void check_view(uint32_t node, uint32_t len)
{
    CHECK_EQ_U64(view.len, len);
    CHECK_EQ_U64(view.markers, 1);
    CHECK(memcmp(view.counts, list(node, "online.*")->counts, sizeof(view.counts)) == 0);
}

/* ---- actors ---------------------------------------------------------------------------------- */

typedef struct range {
    uint32_t first;
    uint32_t len;
} range_t;

static troupe_err_t ignore(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                           const troupe_message_t *message TRP_UNUSED)
{
    return TROUPE_OK;
}

static troupe_err_t session_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args)
{
    const range_t *range = args;
    for (uint32_t i = range->first; i < range->first + range->len; i++) {
        char topic[32];
        (void)snprintf(topic, sizeof(topic), "online.%u", i);
        TROUPE_TRY(troupe_topic_subscribe(self, topic, NULL));
    }
    return TROUPE_OK;
}

static troupe_ref_t come(uint32_t node, uint32_t first, uint32_t len)
{
    static const troupe_behavior_t session = {.size = sizeof(session), .init = session_init, .receive = ignore};
    const range_t range = {first, len};
    troupe_ref_t ref;
    REQUIRE_OK(troupe_node_spawn(stage_node(node), &session,
                                 TROUPE_WITH(spawn, .args = &range, .args_size = sizeof(range)), &ref));
    return ref;
}

static void tell(troupe_ref_t to, const char *text)
{
    REQUIRE_OK(troupe_port_tell(stage.ports[0], to, troupe_ref_none(), TROUPE_TYPE_TEXT, text, strlen(text), 1000));
}

static troupe_err_t lobby_init(troupe_actor_t *self, void *state, const void *args TRP_UNUSED)
{
    view = (view_t){0};
    return troupe_presence_watch(self, "online.*", state);
}

static troupe_err_t lobby_wake(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply TRP_UNUSED,
                               void *result)
{
    troupe_release(self);
    return (troupe_err_t)(uintptr_t)result;
}

/* A held actor does not read its own question, so it sleeps until the timeout. */
static troupe_err_t lobby_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    if (message->type.id != TROUPE_TYPE_TEXT.id || message->size == 0) {
        note_message(troupe_actor_node(self), message);
        return TROUPE_OK;
    }
    const char order = *(const char *)message->body;
    if (order == 'k') {
        troupe_kill(self, *(troupe_ref_t *)state);
        return TROUPE_OK;
    }
    TROUPE_TRY(troupe_hold(self, 0));
    return troupe_ask(self, troupe_self(self), EMPTY, 5000, lobby_wake,
                      (void *)(uintptr_t)(order == 'f' ? TROUPE_EFAILED : TROUPE_OK));
}

static troupe_ref_t watch_with(uint32_t node, const troupe_spawn_options_t *options)
{
    static const troupe_behavior_t lobby = {
        .size = sizeof(lobby), .state_size = sizeof(troupe_ref_t), .init = lobby_init, .receive = lobby_receive};
    troupe_ref_t ref;
    REQUIRE_OK(troupe_node_spawn(stage_node(node), &lobby, options, &ref));
    stage_sleep(500);
    return ref;
}

static troupe_ref_t watch(uint32_t node)
{
    return watch_with(node, NULL);
}

static void begin(troupe_split_policy_t policy)
{
    scene_begin((struct scene){.servers = 3, .policy = policy}, check_seed());
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void a_list_counts_only_subscribers_of_the_name_itself(void)
{
    begin(TROUPE_SPLIT_DEFAULT);
    come(0, 1, 3);
    come(scene.guest, 3, 2);
    troupe_inbox_t *inbox = stage_inbox(1, "other.1");
    REQUIRE_OK(troupe_inbox_subscribe_pattern(inbox, "online.>", NULL));
    REQUIRE_OK(troupe_inbox_subscribe(inbox, "online.9", TROUPE_WITH(subscribe, .group = "g", .group_size = 1)));
    stage_sleep(500);
    for (uint32_t node = 0; node <= scene.guest; node++) {
        CHECK_EQ_U64(list(node, "online.*")->len, 4);
        CHECK(list(node, "online.3")->len == 1 && list(node, "online.3")->counts[3] == 2);
        CHECK_EQ_U64(list(node, "online.9")->len + list(node, "online.*.x")->len + list(node, "nobody")->len, 0);
    }
    stage_end();
}

static void a_watcher_gets_the_present_topics_a_marker_and_each_change(void)
{
    begin(TROUPE_SPLIT_DEFAULT);
    come(0, 0, 3000);
    stage_sleep(1000);
    const troupe_ref_t lobby = watch(scene.guest);
    CHECK_EQ_U64(view.len_at_marker, 3000);
    const troupe_ref_t session = come(scene.guest, 2999, 2);
    stage_sleep(100);
    CHECK(view.counts[2999] == 2 && view.counts[3000] == 1);
    troupe_port_kill(stage.ports[0], session);
    stage_sleep(100);
    check_view(scene.guest, 3000);
    CHECK_EQ_U64(view.events, 3004);
    tell(lobby, "kill the watcher");
    stage_sleep(100);
    come(0, 5000, 1);
    stage_sleep(100);
    CHECK_EQ_U64(view.events, 3004);
    stage_end();
}

static void names_go_with_a_killed_node_and_return_with_its_successor(void)
{
    begin(TROUPE_SPLIT_DEFAULT);
    come(1, 0, 10);
    come(2, 5, 10);
    watch(0);
    REQUIRE_OK(troupe_sim_crash(stage.sim, 2));
    stage_sleep(7000);
    check_view(0, 10);
    REQUIRE_OK(troupe_sim_start(stage.sim, 2));
    come(2, 100, 3);
    stage_sleep(5000);
    REQUIRE_OK(troupe_sim_crash(stage.sim, 2));
    REQUIRE_OK(troupe_sim_start(stage.sim, 2));
    come(2, 102, 2);
    stage_sleep(8000);
    check_view(0, 12);
    CHECK(view.counts[100] == 0 && view.counts[102] == 1);
    stage_end();
}

static void a_guest_is_present_again_after_each_outage_and_so_is_its_view(void)
{
    for (outage_t outage = PAUSED; outage < OUTAGES; outage++) {
        begin(TROUPE_SPLIT_DEFAULT);
        come(scene.guest, 0, 2);
        come(1, 10, 3);
        watch(scene.guest);
        (void)scene_outlive(outage);
        stage_sleep(8000);
        check_view(scene.guest, 5);
        CHECK(list(0, "online.*")->len == 5 && list(0, "online.0")->counts[0] == 1);
        stage_end();
    }
}

static void with_keep_all_only_the_own_side_counts_until_the_split_heals(void)
{
    begin(TROUPE_SPLIT_KEEP_ALL);
    come(1, 0, 2);
    come(2, 1, 3);
    watch(0);
    REQUIRE_OK(troupe_sim_partition(stage.sim, (uint32_t[]){2}, 1));
    stage_sleep(45000);
    check_view(0, 2);
    CHECK_EQ_U64(view.counts[1], 1);
    come(2, 10, 1);
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    stage_sleep(15000);
    check_view(0, 5);
    REQUIRE_OK(troupe_sim_crash(stage.sim, 2));
    stage_sleep(10000);
    check_view(0, 2);
    stage_end();
}

static void a_slow_watcher_gets_only_the_latest_state(void)
{
    begin(TROUPE_SPLIT_DEFAULT);
    tell(watch(scene.guest), "sleep");
    for (uint32_t round = 0; round < 15; round++) {
        const troupe_ref_t session = come(scene.guest, round * 1000, 1000);
        stage_sleep(100);
        troupe_port_kill(stage.ports[0], session);
    }
    come(0, 19000, 7);
    stage_sleep(6000);
    check_view(scene.guest, 7);
    CHECK(view.events < 600);
    stage_end();
}

static void a_small_mailbox_loses_no_change(void)
{
    begin(TROUPE_SPLIT_DEFAULT);
    come(0, 0, 500);
    watch_with(1, TROUPE_WITH(spawn, .mailbox_len_max = 4));
    stage_sleep(2000);
    check_view(1, 500);
    stage_end();
}

static void an_actor_that_restarts_hears_nothing_from_its_old_watcher(void)
{
    begin(TROUPE_SPLIT_DEFAULT);
    tell(watch(scene.guest), "fail after a sleep");
    come(0, 0, 5);
    const troupe_ref_t session = come(scene.guest, 10, 1000);
    stage_sleep(1000);
    troupe_port_kill(stage.ports[0], session);
    stage_sleep(6000);
    check_view(scene.guest, 5);
    CHECK_EQ_U64(view.events, 5);
    stage_end();
}

static void the_marker_waits_until_the_node_has_joined(void)
{
    begin(TROUPE_SPLIT_DEFAULT);
    come(0, 0, 100);
    REQUIRE_OK(troupe_sim_stop(stage.sim, 2));
    stage_sleep(5000);
    REQUIRE_OK(troupe_sim_start(stage.sim, 2));
    REQUIRE(!troupe_node_is_up(stage_node(2)));
    watch(2);
    stage_sleep(10000);
    check_view(2, 100);
    CHECK_EQ_U64(view.len_at_marker, 100);
    stage_end();
}

static void the_names_of_a_closed_watch_are_freed(void)
{
    troupe_pubsub_stats_t stats = {.size = sizeof(stats)};
    begin(TROUPE_SPLIT_DEFAULT);
    const troupe_ref_t session = come(0, 0, NAMES_MAX);
    const troupe_ref_t lobby = watch(1);
    stage_sleep(2000);
    check_view(1, NAMES_MAX);
    troupe_port_kill(stage.ports[0], lobby);
    stage_sleep(100);
    troupe_port_kill(stage.ports[0], session);
    stage_sleep(300000);
    REQUIRE_OK(troupe_pubsub_stats(stage_node(1), &stats));
    CHECK(stats.names < 100);
    stage_end();
}

static void a_thread_watches_through_an_inbox(void)
{
    begin(TROUPE_SPLIT_DEFAULT);
    come(0, 0, 1000);
    stage_sleep(500);
    troupe_inbox_t *inbox = stage_inbox(1, NULL);
    troupe_letter_t *letter = NULL;
    view = (view_t){0};
    REQUIRE_OK(troupe_inbox_presence_watch(inbox, "online.*", NULL));
    come(2, 1000, 1);
    while (troupe_inbox_receive(inbox, 1000, &letter) == TROUPE_OK) {
        note_message(stage_node(1), troupe_letter_message(letter));
        troupe_letter_free(&letter);
    }
    check_view(1, 1001);
    come(2, 2000, 1000);
    stage_sleep(500);
    troupe_inbox_close(&stage.inboxes[0]);
    CHECK_OK(troupe_sim_stop(stage.sim, 1));
    CHECK(strstr(stage.warnings, "cut_short") == NULL);
    stage_end();
}

static void a_malformed_pattern_is_refused(void)
{
    begin(TROUPE_SPLIT_DEFAULT);
    troupe_inbox_t *inbox = stage_inbox(0, NULL);
    for (const char *const *at = (const char *const[]){"", "a*", ">.a", NULL}; *at != NULL; at++) {
        CHECK_ERR(troupe_presence_list(stage_node(0), *at, note, &view), TROUPE_EINVAL);
        CHECK_ERR(troupe_inbox_presence_watch(inbox, *at, NULL), TROUPE_EINVAL);
    }
    CHECK_ERR(troupe_presence_list(stage_node(0), NULL, note, &view), TROUPE_EINVAL);
    CHECK_ERR(troupe_presence_list(stage_node(0), "a", NULL, NULL), TROUPE_EINVAL);
    CHECK_NOT_NULL(strstr(stage.warnings, "stand alone as a word"));
    stage_end();
}

static void a_name_from_a_client_is_one_plain_word(void)
{
    char topic[32];
    char word[16];
    CHECK_OK(troupe_topic_escape("online.", troupe_text_from("é.*> %\n"), topic, sizeof(topic)));
    CHECK_EQ_STR(topic, "online.é%2E%2A%3E%20%25%0A");
    CHECK_OK(troupe_topic_unescape(troupe_text_from(topic), word, sizeof(word)));
    CHECK_EQ_STR(word, "é.*> %\n");
    CHECK_ERR(troupe_topic_unescape(troupe_text_from(topic), word, 8), TROUPE_ETOOBIG);
    CHECK_EQ_STR(word, "");
    CHECK_OK(troupe_topic_unescape(troupe_text_from("online."), word, 1));
    CHECK_ERR(troupe_topic_unescape(troupe_text_from("a.%00"), word, sizeof(word)), TROUPE_EINVAL);
    CHECK_ERR(troupe_topic_unescape(troupe_text_from("a.%2"), word, sizeof(word)), TROUPE_EINVAL);
    CHECK_ERR(troupe_topic_escape("a.", (troupe_text_t){"b\0c", 3}, topic, sizeof(topic)), TROUPE_EINVAL);
    CHECK_ERR(troupe_topic_escape("a.", troupe_text_from("b*"), topic, 6), TROUPE_ETOOBIG);
    CHECK_EQ_STR(topic, "");
    CHECK_OK(troupe_topic_escape("a.", troupe_text_from("b*"), topic, 7));

    CHECK(troupe_text_copy((troupe_text_t){"abcd", 3}, word, 4) == TROUPE_OK && strcmp(word, "abc") == 0);
    CHECK(troupe_text_copy((troupe_text_t){"abcd", 4}, word, 4) == TROUPE_ETOOBIG && word[0] == '\0');
    CHECK_ERR(troupe_text_copy((troupe_text_t){"a\0b", 3}, word, 4), TROUPE_EINVAL);
    CHECK_OK(troupe_text_copy((troupe_text_t){NULL, 0}, word, 1));
}

static const check_case_t cases[] = {
    CHECK_CASE(a_name_from_a_client_is_one_plain_word),
    CHECK_CASE(a_list_counts_only_subscribers_of_the_name_itself),
    CHECK_CASE(a_watcher_gets_the_present_topics_a_marker_and_each_change),
    CHECK_CASE(names_go_with_a_killed_node_and_return_with_its_successor),
    CHECK_CASE(a_guest_is_present_again_after_each_outage_and_so_is_its_view),
    CHECK_CASE(with_keep_all_only_the_own_side_counts_until_the_split_heals),
    CHECK_CASE(a_slow_watcher_gets_only_the_latest_state),
    CHECK_CASE(a_small_mailbox_loses_no_change),
    CHECK_CASE(an_actor_that_restarts_hears_nothing_from_its_old_watcher),
    CHECK_CASE(the_marker_waits_until_the_node_has_joined),
    CHECK_CASE(the_names_of_a_closed_watch_are_freed),
    CHECK_CASE(a_thread_watches_through_an_inbox),
    CHECK_CASE(a_malformed_pattern_is_refused),
};

CHECK_MAIN("simulator.presence", cases)
