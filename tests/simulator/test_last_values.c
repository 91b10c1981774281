/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Last values. A topic is px.N, and a body begins with a number that grows with each publish. A screen is an inbox
 * with its view of the topics. */

#include "archive.troupe.h"
#include "load.troupe.h"
#include "simulator/reconnecting.h"

#define TOPICS_MAX 20000u
#define PATIENCE_MS 60000u

typedef struct screen {
    uint32_t node;
    troupe_inbox_t *inbox;
    uint32_t view[TOPICS_MAX]; /* 0: no value. */
    uint32_t messages;
    uint32_t markers;
    troupe_caught_up_t marker; /* The newest one, without its topic. */
    troupe_ref_t sender;
    size_t size;
} screen_t;

static screen_t screens[3];
static uint32_t newest[TOPICS_MAX];
static uint32_t number;

static void begin(uint32_t nodes, size_t memory)
{
    stage_begin(nodes, memory);
    memset(newest, 0, sizeof(newest));
}

static void begin_with_guests(uint32_t servers)
{
    scene_begin((struct scene){.servers = servers}, 1);
    memset(newest, 0, sizeof(newest));
}

static troupe_topic_t topic_open(troupe_node_t *node, uint32_t index)
{
    char name[32];
    troupe_topic_t topic;
    REQUIRE_OK(troupe_topic_open(node, name, (size_t)snprintf(name, sizeof(name), "px.%u", index), NULL, &topic));
    return topic;
}

static troupe_err_t publish(uint32_t node, troupe_port_t *port, uint32_t index, const troupe_publish_options_t *options,
                            size_t size)
{
    troupe_topic_t topic = topic_open(stage_node(node), index);
    number++;
    memcpy(zeros, &number, sizeof(number));
    const troupe_err_t err = troupe_port_publish_with(port, topic, options, TROUPE_TYPE_BULK, zeros, size, 3000);
    troupe_topic_close(stage_node(node), &topic);
    if (err == TROUPE_OK && options->retain) {
        newest[index] = number;
    }
    return err;
}

static void retain_through(uint32_t node, troupe_port_t *port, uint32_t first, uint32_t len)
{
    for (uint32_t i = first; i < first + len; i++) {
        REQUIRE_OK(publish(node, port, i, TROUPE_WITH(publish, .retain = true), sizeof(number)));
    }
    REQUIRE_OK(troupe_port_flush(port, 3000));
}

static void retain(uint32_t node, uint32_t first, uint32_t len)
{
    retain_through(node, stage.ports[node], first, len);
}

static void clear_through(uint32_t node, troupe_port_t *port, uint32_t index)
{
    troupe_topic_t topic = topic_open(stage_node(node), index);
    REQUIRE_OK(troupe_port_publish_with(port, topic, TROUPE_WITH(publish, .retain = true), TROUPE_TYPE_CLEARED, NULL, 0,
                                        3000));
    troupe_topic_close(stage_node(node), &topic);
    newest[index] = 0;
    stage_sleep(100);
}

static void clear(uint32_t node, uint32_t index)
{
    clear_through(node, stage.ports[node], index);
}

static uint64_t kept(uint32_t node)
{
    troupe_pubsub_stats_t stats = {0};
    stage_sleep(1100);
    REQUIRE_OK(troupe_pubsub_stats(stage_node(node), &stats));
    return stats.last_values;
}

/* ---- screens --------------------------------------------------------------------------------- */

static screen_t *screen_open_with(uint32_t node, const char *pattern, troupe_subscribe_options_t options,
                                  const troupe_inbox_options_t *bounds)
{
    screen_t *screen = &screens[stage.inboxes_len];
    *screen = (screen_t){.node = node};
    REQUIRE_OK(troupe_inbox_open(stage_node(node), bounds, &screen->inbox));
    stage.inboxes[stage.inboxes_len++] = screen->inbox;

    options.last = true;
    REQUIRE_OK((strpbrk(pattern, "*>") != NULL ? troupe_inbox_subscribe_pattern
                                               : troupe_inbox_subscribe)(screen->inbox, pattern, &options));
    return screen;
}

static screen_t *screen_open(uint32_t node, const char *pattern)
{
    return screen_open_with(node, pattern, (troupe_subscribe_options_t){0}, NULL);
}

static void screen_take(screen_t *screen, const char *topic, const troupe_message_t *message)
{
    troupe_outage_t outage;
    if (troupe_caught_up_read(stage_node(screen->node), message, &screen->marker)) {
        screen->markers++;
        return;
    }
    if (troupe_outage_read(stage_node(screen->node), message, &outage)) {
        memset(screen->view, 0, sizeof(screen->view));
        return;
    }

    uint32_t *shown = &screen->view[strtoul(topic + strlen("px."), NULL, 10)];
    uint32_t value = 0;
    if (message->type.id != TROUPE_TYPE_CLEARED.id) {
        memcpy(&value, message->body, sizeof(value));
        CHECK(value >= *shown);
    }
    *shown = value;
    screen->messages++;
    screen->sender = message->sender;
    screen->size = message->size;
}

static bool screen_read(screen_t *screen, uint32_t timeout_ms)
{
    troupe_letter_t *letter = NULL;
    if (troupe_inbox_receive(screen->inbox, timeout_ms, &letter) != TROUPE_OK) {
        return false;
    }
    screen_take(screen, troupe_letter_topic(letter, NULL), troupe_letter_message(letter));
    troupe_letter_free(&letter);
    return true;
}

static void screen_read_all(screen_t *screen)
{
    while (screen_read(screen, 1000)) {
    }
}

static screen_t *screen_catch_up(screen_t *screen)
{
    for (const uint32_t markers = screen->markers; screen->markers == markers;) {
        REQUIRE(screen_read(screen, PATIENCE_MS));
    }
    return screen;
}

static void check_view(const screen_t *screen)
{
    for (uint32_t i = 0; i < TOPICS_MAX; i++) {
        REQUIRE_EQ_U64(screen->view[i], newest[i]);
    }
}

static void check_whole(const screen_t *screen)
{
    CHECK_EQ_U64(screen->marker.missed, 0);
    check_view(screen);
}

/* ---- the usual case -------------------------------------------------------------------------- */

static void a_late_subscriber_gets_each_value_then_a_marker_then_live_messages(void)
{
    begin(3, 0);
    retain(0, 0, 3000);
    retain(0, 0, 3000);
    retain(1, 3000, 2000);
    CHECK_EQ_U64(kept(0), 3000);

    for (uint32_t node = 0; node < 3; node++) {
        const screen_t *screen =
            screen_catch_up(screen_open_with(node, "px.*", (troupe_subscribe_options_t){.tag = 7}, NULL));
        check_whole(screen);
        CHECK_EQ_U64(screen->messages, 5000);
        CHECK_EQ_U64(screen->marker.seq, 7);
    }

    retain(0, 0, 10);
    for (uint32_t node = 0; node < 3; node++) {
        screen_read_all(&screens[node]);
        check_whole(&screens[node]);
        CHECK_EQ_U64(screens[node].messages, 5010);
        CHECK_EQ_U64(screens[node].markers, 1);
    }
    CHECK(stage.warnings[0] == '\0');
    stage_end();
}

static void a_subscription_gets_only_the_values_that_it_matches(void)
{
    begin(2, 0);
    troupe_inbox_t *plain = NULL;
    REQUIRE_OK(troupe_inbox_open(stage_node(1), NULL, &plain));
    retain(0, 0, 100);
    REQUIRE_OK(troupe_inbox_subscribe(plain, "px.42", NULL));

    const screen_t *one = screen_catch_up(screen_open(1, "px.42"));
    CHECK_EQ_U64(one->messages, 1);
    CHECK_EQ_U64(one->view[42], newest[42]);
    CHECK_EQ_U64(screen_catch_up(screen_open(1, "px.*.>"))->messages, 0);
    CHECK_EQ_U64(screen_catch_up(screen_open(0, "px.100"))->messages, 0);

    troupe_letter_t *letter = NULL;
    CHECK(troupe_inbox_receive(plain, 1000, &letter) == TROUPE_ETIMEOUT);
    troupe_inbox_close(&plain);
    stage_end();
}

static void a_value_keeps_its_type_its_sender_and_its_headers(void)
{
    begin(2, 0);
    const troupe_header_t header = {TROUPE_TEXT("venue"), TROUPE_TEXT("kew")};
    const troupe_ref_t from = troupe_inbox_ref(stage_inbox(0, NULL));
    const size_t sizes[] = {sizeof(number), 20000, 3 * MIB};
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
        REQUIRE_OK(publish(0, stage.ports[0], i,
                           TROUPE_WITH(publish, .retain = true, .from = from, .headers = &header, .headers_len = 1),
                           sizes[i]));
    }
    stage_sleep(100);

    for (uint32_t node = 0; node < 2; node++) {
        screen_t *screen = screen_open(node, "px.>");
        for (uint32_t i = 0; i < TRP_ARRAY_LEN(sizes); i++) {
            troupe_letter_t *letter = NULL;
            troupe_text_t value = {0};
            REQUIRE_OK(troupe_inbox_receive(screen->inbox, PATIENCE_MS, &letter));
            const troupe_message_t *message = troupe_letter_message(letter);
            CHECK(message->type.id == TROUPE_TYPE_BULK.id && troupe_ref_equal(message->sender, from));
            CHECK_EQ_U64(message->size, sizes[troupe_letter_topic(letter, NULL)[3] - '0']);
            CHECK(troupe_letter_header(letter, "venue", &value) && value.size == 3);
            troupe_letter_free(&letter);
        }
        CHECK_EQ_U64(screen_catch_up(screen)->messages, 0);
    }
    stage_end();
}

/* Returns the body of the screen's next letter, which must have that type. */
static const void *receive_typed(const screen_t *screen, troupe_type_t type, troupe_letter_t **letter)
{
    troupe_letter_free(letter);
    REQUIRE_OK(troupe_inbox_receive(screen->inbox, PATIENCE_MS, letter));
    REQUIRE_EQ_U64(troupe_letter_message(*letter)->type.id, type.id);
    return troupe_letter_message(*letter)->body;
}

/* A flat message is packed for each page, and a large one keeps its encoding. Headers take a third path. */
static void a_contracts_message_is_a_value_of_its_own_type(void)
{
    const troupe_header_t header = {TROUPE_TEXT("venue"), TROUPE_TEXT("kew")};
    for (uint32_t headers = 0; headers < 2; headers++) {
        begin(2, 0);
        troupe_node_t *source = stage_node(0);
        const troupe_publish_options_t options = {.retain = true, .headers = &header, .headers_len = headers};
        load_number_t flat = {.value = 250};
        memcpy(zeros, "tea", 4);
        REQUIRE_OK(troupe_port_publish_with(stage.ports[0], topic_open(source, 0), &options,
                                            TROUPE_BODY(source, load_number, &flat), 3000));
        REQUIRE_OK(troupe_port_publish_with(stage.ports[0], topic_open(source, 1), &options,
                                            TROUPE_BODY(source, archive_file, &(archive_file_t){.data = {zeros, MIB}}),
                                            3000));
        flat.value = 0;
        memset(zeros, 0, 4);
        stage_sleep(100);

        for (uint32_t node = 0; node < 2; node++) {
            const troupe_type_t number_type = TROUPE_TYPE_OF(stage_node(node), load_number);
            const troupe_type_t file_type = TROUPE_TYPE_OF(stage_node(node), archive_file);
            screen_t *screen = screen_open(node, "px.*");
            troupe_letter_t *letter = nullptr;
            troupe_text_t venue;

            const load_number_t *got = receive_typed(screen, number_type, &letter);
            CHECK(got->value == 250 && troupe_letter_header(letter, "venue", &venue) == (headers > 0));
            const archive_file_t *file = receive_typed(screen, file_type, &letter);
            CHECK(file->data.size == MIB && memcmp(file->data.data, "tea", 4) == 0);
            CHECK(troupe_letter_header(letter, "venue", &venue) == (headers > 0));
            troupe_letter_free(&letter);
            CHECK_EQ_U64(screen_catch_up(screen)->marker.missed, 0);
        }
        stage_end();
    }
}

static void a_plain_publish_leaves_the_value_unchanged(void)
{
    begin(2, 0);
    retain(0, 0, 1);
    REQUIRE_OK(publish(0, stage.ports[0], 0, TROUPE_WITH(publish, .retain = false), sizeof(number)));
    stage_sleep(100);

    check_whole(screen_catch_up(screen_open(1, "px.>")));
    stage_end();
}

static void any_node_can_clear_a_value(void)
{
    begin(3, 0);
    retain(0, 0, 3);
    screen_t *early = screen_catch_up(screen_open(2, "px.>"));

    clear(0, 0);
    clear(1, 1);
    screen_read_all(early);
    check_whole(early);
    CHECK_EQ_U64(kept(0), 1);
    CHECK_EQ_U64(screen_catch_up(screen_open(1, "px.>"))->messages, 1);
    stage_end();
}

static uint64_t entries(uint32_t node)
{
    troupe_pubsub_stats_t stats = {0};
    stage_sleep(3000);
    REQUIRE_OK(troupe_pubsub_stats(stage_node(node), &stats));
    return stats.entries;
}

/* A source has an entry in the registry, and every replay and every clear must reach it. */
static void a_node_is_no_source_until_it_retains(void)
{
    begin(2, 0);
    const uint64_t before = entries(1);

    retain(0, 0, 3);
    CHECK_EQ_U64(entries(1), before + 1);
    stage_end();
}

static void groups_get_retained_publishes_but_no_clears_and_no_values(void)
{
    begin(1, 0);
    troupe_inbox_t *member = stage_inbox(0, NULL);
    troupe_letter_t *letter = NULL;
    CHECK(troupe_inbox_subscribe(member, "px.0", TROUPE_WITH(subscribe, .group = "g", .last = true)) == TROUPE_EINVAL);
    CHECK(publish(0, stage.ports[0], 0, TROUPE_WITH(publish, .retain = true, .to = TROUPE_TO_GROUPS), 4) ==
          TROUPE_EINVAL);
    REQUIRE_OK(troupe_inbox_subscribe(member, "px.0", TROUPE_WITH(subscribe, .group = "g")));

    retain(0, 0, 1);
    clear(0, 0);
    REQUIRE_OK(troupe_inbox_receive(member, 1000, &letter));
    troupe_letter_free(&letter);
    CHECK(troupe_inbox_receive(member, 1000, &letter) == TROUPE_ETIMEOUT);
    stage_end();
}

/* ---- pace and memory ------------------------------------------------------------------------- */

static void a_slow_subscriber_loses_no_value_whatever_its_bounds(void)
{
    const troupe_slow_t policies[] = {TROUPE_SLOW_MAILBOX, TROUPE_SLOW_DROP_NEWEST, TROUPE_SLOW_DROP_OLDEST,
                                      TROUPE_SLOW_KEEP_LATEST};
    for (uint32_t i = 0; i < 2 * TRP_ARRAY_LEN(policies); i++) {
        begin(2, 0);
        retain(0, 0, 1500);
        retain(1, 1500, 500);
        const troupe_subscribe_options_t options = {.slow = policies[i / 2], .queue_len_max = 8};
        screen_t *screen = screen_open_with(1, "px.>", options, TROUPE_WITH(inbox, .queue_len_max = i % 2 * 20));

        stage_sleep(20000); /* Longer than the timeout. */
        while (screen->markers == 0) {
            REQUIRE(screen_read(screen, PATIENCE_MS));
            stage_sleep(1);
        }
        check_whole(screen);
        CHECK_EQ_U64(troupe_inbox_dropped(screen->inbox), 0);
        stage_end();
    }
}

static void live_messages_do_not_wait_for_the_replay(void)
{
    begin(2, 0);
    retain(0, 0, TOPICS_MAX);
    screen_t *screen = screen_open(1, "px.>");
    stage_sleep(1000);

    retain(0, TOPICS_MAX - 1, 1);
    stage_sleep(100);
    while (screen->view[TOPICS_MAX - 1] == 0) {
        REQUIRE(screen_read(screen, PATIENCE_MS));
    }
    CHECK(screen->messages < 500);
    check_whole(screen_catch_up(screen));
    stage_end();
}

/* screen_take checks the order. */
static void no_value_follows_a_newer_message_while_the_feed_runs(void)
{
    const troupe_slow_t policies[] = {TROUPE_SLOW_MAILBOX, TROUPE_SLOW_DROP_OLDEST, TROUPE_SLOW_KEEP_LATEST};
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(policies); i++) {
        begin(2, 0);
        REQUIRE_OK(troupe_sim_delay(stage.sim, 0, 1, 5));
        retain(0, 0, 40);
        screen_t *screen =
            screen_open_with(1, "px.>", (troupe_subscribe_options_t){.slow = policies[i], .queue_len_max = 30}, NULL);

        while (screen->markers == 0) {
            retain(0, 0, i == 0 ? 2 : 40);
            stage_sleep(1);
            (void)screen_read(screen, 0);
        }
        CHECK_EQ_U64(screen->marker.missed, 0);
        for (uint32_t topic = 0; topic < 40; topic++) {
            CHECK(screen->view[topic] != 0);
        }
        stage_end();
    }
}

static void beyond_the_bound_a_new_topic_fails_and_no_value_is_evicted(void)
{
    begin(2, 32 * MIB);
    const troupe_publish_options_t options = {.retain = true};
    uint32_t len = 0;
    troupe_err_t err = TROUPE_OK;
    for (; err == TROUPE_OK; len++) {
        err = publish(0, stage.ports[0], len, &options, 1000);
        REQUIRE_OK(troupe_port_flush(stage.ports[0], 3000));
    }
    len--;
    CHECK(err == TROUPE_EOVERLOAD && strstr(stage.warnings, "retained.full") != NULL);
    CHECK(len > 1000 && len < 4 * MIB / 1000);
    CHECK_EQ_U64(kept(0), len);

    CHECK_OK(publish(0, stage.ports[0], 0, &options, 3 * MIB));
    stage_sleep(100);
    CHECK(publish(0, stage.ports[0], 1, &options, 3 * MIB) == TROUPE_EOVERLOAD);
    check_whole(screen_catch_up(screen_open(1, "px.>")));

    clear(0, len); /* A clear needs no space, even if its topic has no value here. */
    clear(0, 0);
    clear(0, 1);
    CHECK_OK(publish(0, stage.ports[0], len, &options, 4));
    stage_end();
}

/* ---- actors ---------------------------------------------------------------------------------- */

static troupe_err_t feeder_receive(troupe_actor_t *self, void *, const troupe_message_t *)
{
    number++;
    newest[0] = number;
    return troupe_topic_publish(self, "px.0", TROUPE_WITH(publish, .retain = true), TROUPE_TYPE_BYTES, &number,
                                sizeof(number));
}

static const troupe_behavior_t feeder = {.receive = feeder_receive};

static void a_node_has_one_value_for_a_topic_and_keeps_it_when_its_actor_ends(void)
{
    begin(2, 0);
    for (uint32_t i = 0; i < 3; i++) {
        troupe_ref_t ref;
        REQUIRE_OK(troupe_node_spawn(stage_node(0), &feeder, TROUPE_WITH(spawn, .place = TROUPE_PLACE(i % 2)), &ref));
        REQUIRE_OK(stage_tell(0, ref, 0));
        stage_sleep(100);
        troupe_port_kill(stage.ports[0], ref);

        const screen_t *screen = screen_catch_up(screen_open(i % 2, "px.>"));
        check_whole(screen);
        CHECK_EQ_U64(screen->messages, 1);
        CHECK(troupe_ref_equal(screen->sender, ref));
    }
    stage_end();
}

static troupe_err_t fragile_init(troupe_actor_t *self, void *, const void *)
{
    memset(screens[0].view, 0, sizeof(screens[0].view));
    return troupe_topic_subscribe(self, "px.>", TROUPE_WITH(subscribe, .last = true));
}

/* It fails at its third message, when the other values and the marker already wait. */
static troupe_err_t fragile_receive(troupe_actor_t *self, void *, const troupe_message_t *message)
{
    troupe_text_t topic = {0};
    (void)troupe_message_subscription(self, NULL, &topic);
    screen_take(&screens[0], topic.data, message);
    if (screens[0].markers > 0) {
        check_whole(&screens[0]);
    }
    return screens[0].messages == 3 ? TROUPE_EFAILED : TROUPE_OK;
}

static void an_actor_that_restarts_gets_all_values_again_before_its_marker(void)
{
    static const troupe_behavior_t fragile = {.init = fragile_init, .receive = fragile_receive};
    begin(2, 0);
    retain(0, 0, 10);
    screens[0] = (screen_t){.node = 1};

    (void)stage_spawn(1, &fragile, "screen");
    stage_sleep(5000);
    CHECK_EQ_U64(screens[0].markers, 1);
    stage_end();
}

/* The message is the entity's topic. With a second number, the callback fails. */
static troupe_err_t ticker_receive(troupe_actor_t *self, void *, const troupe_message_t *message)
{
    const uint32_t index = *(const uint32_t *)message->body;
    char name[32];
    (void)snprintf(name, sizeof(name), "px.%u", index);
    number++;
    TROUPE_TRY(troupe_entity_save(self, TROUPE_TYPE_BYTES, &number, sizeof(number)));
    TROUPE_TRY(troupe_topic_publish(self, name, TROUPE_WITH(publish, .retain = true), TROUPE_TYPE_BYTES, &number,
                                    sizeof(number)));
    if (message->size > sizeof(index)) {
        return TROUPE_EFAILED;
    }
    newest[index] = number;
    return TROUPE_OK;
}

static troupe_err_t ticker_restore(troupe_actor_t *, void *, const troupe_message_t *)
{
    return TROUPE_OK;
}

static troupe_kind_t *tickers_offer(uint32_t node)
{
    static const troupe_behavior_t ticker = {.receive = ticker_receive};
    troupe_kind_t *kind = nullptr;
    REQUIRE_OK(troupe_kind_offer(
        stage_node(node),
        TROUPE_WITH(kind, .name = "ticker", .behavior = &ticker, .is_durable = true, .restore = ticker_restore),
        &kind));
    stage_sleep(10000);
    return kind;
}

static void tickers_tell(troupe_inbox_t *inbox, troupe_kind_t *kind, uint32_t len, bool must_fail)
{
    for (uint32_t i = 0; i < len; i++) {
        const char key[] = {(char)('a' + i), '\0'};
        const uint32_t body[] = {i, 0};
        REQUIRE_OK(troupe_inbox_entity_tell(inbox, troupe_entity(kind, key), TROUPE_TYPE_BYTES, body,
                                            must_fail ? sizeof(body) : sizeof(i), 3000));
    }
    stage_sleep(3000);
}

static void an_entity_that_moves_takes_its_value_along_when_it_retains_again(void)
{
    constexpr uint32_t len = 20;
    begin_with_guests(2);
    troupe_inbox_t *inbox = nullptr;
    REQUIRE_OK(troupe_inbox_open(stage_node(0), nullptr, &inbox));
    troupe_kind_t *kind = tickers_offer(0);
    tickers_tell(inbox, kind, len, false);
    tickers_tell(inbox, kind, len, true);

    (void)tickers_offer(1);
    screen_t *early = screen_catch_up(screen_open(scene.guest, "px.>"));
    check_whole(early);
    CHECK_EQ_U64(kept(1), 0);

    tickers_tell(inbox, kind, len, false);
    CHECK(kept(0) + kept(1) == len && kept(1) > 0);
    screen_read_all(early);
    check_whole(early);
    check_whole(screen_catch_up(screen_open(0, "px.>")));
    check_whole(screen_catch_up(screen_open(1, "px.>")));
    troupe_inbox_close(&inbox);
    stage_end();
}

static troupe_err_t poisoned_receive(troupe_actor_t *self, void *, const troupe_message_t *)
{
    troupe_text_t topic = {0};
    if (troupe_message_subscription(self, NULL, &topic) && strcmp(topic.data, "px.500") == 0) {
        screens[0].messages++;
        return TROUPE_EFAILED;
    }
    return TROUPE_OK;
}

static void the_replays_of_an_actor_that_fails_on_a_value_back_off(void)
{
    static const troupe_behavior_t poisoned = {.init = fragile_init, .receive = poisoned_receive};
    begin(2, 0);
    retain(0, 0, 1000);
    screens[0] = (screen_t){.node = 1};

    (void)stage_spawn(1, &poisoned, "screen");
    stage_sleep(60000);
    CHECK(screens[0].messages > 5 && screens[0].messages < 20);
    stage_end();
}

/* ---- several sources, and trouble ------------------------------------------------------------ */

static void the_younger_of_two_nodes_values_wins(void)
{
    begin(3, 0);
    retain(0, 0, 2);
    stage_sleep(1000);
    retain(1, 0, 1);
    stage_sleep(1000);
    REQUIRE_OK(troupe_sim_delay(stage.sim, 0, 2, 50));

    const screen_t *screen = screen_catch_up(screen_open(2, "px.>"));
    check_whole(screen);
    CHECK_EQ_U64(screen->messages, 2);
    stage_end();
}

static void a_value_does_not_follow_the_live_message_of_another_node(void)
{
    begin(3, 0);
    retain(0, 0, 2);
    stage_sleep(1000);
    REQUIRE_OK(troupe_sim_delay(stage.sim, 0, 2, 200));

    screen_t *screen = screen_open(2, "px.>");
    stage_sleep(50);
    retain(1, 0, 1);
    clear(1, 1);
    check_whole(screen_catch_up(screen));
    stage_end();
}

static void a_silent_source_is_missed_and_its_values_follow_the_marker(void)
{
    begin(3, 0);
    retain(0, 0, 10);
    retain(1, 10, 10);
    stage_sleep(1000);
    REQUIRE_OK(troupe_sim_pause(stage.sim, 1, true));

    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    screen_t *screen = screen_open_with(2, "px.>", (troupe_subscribe_options_t){.timeout_ms = 500}, NULL);
    CHECK(screen_catch_up(screen)->marker.missed > 0);
    CHECK_EQ_U64(screen->messages, 10);
    CHECK(troupe_sim_now_ms(stage.sim) - begin_ms < 700);

    REQUIRE_OK(troupe_sim_pause(stage.sim, 1, false));
    stage_sleep(3000);
    screen_read_all(screen);
    check_view(screen);
    CHECK_EQ_U64(screen->markers, 1);
    stage_end();
}

static void a_member_that_is_out_of_reach_is_missed_because_it_may_have_become_a_source(void)
{
    begin(3, 0);
    stage_sleep(3000);
    REQUIRE_OK(troupe_sim_partition(stage.sim, &(uint32_t){2}, 1));
    retain(2, 0, 10);
    stage_sleep(3500); /* It is unreachable, but not yet down. */

    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    screen_t *screen = screen_catch_up(screen_open(0, "px.>"));
    CHECK_EQ_U64(screen->marker.missed, 1);
    CHECK_LT_U64(troupe_sim_now_ms(stage.sim) - begin_ms, 100);

    REQUIRE_OK(troupe_sim_heal(stage.sim));
    stage_sleep(20000);
    screen_read_all(screen);
    check_view(screen);
    stage_end();
}

/* Both guests lose a publish during their outages. The first to return has the newer one. */
static void a_repeated_value_keeps_the_older_value_of_another_node_away(void)
{
    begin_with_guests(1);
    const uint32_t guests[] = {scene.guest + 2, scene.guest};
    const troupe_ref_t feeders[] = {stage_spawn(guests[0], &feeder, "feeder"),
                                    stage_spawn(guests[1], &feeder, "feeder")};
    REQUIRE_OK(troupe_port_open(stage_node(guests[0]), &stage.ports[1]));
    REQUIRE_OK(stage_tell(0, feeders[1], 0));
    stage_sleep(100);
    screen_t *screen = screen_catch_up(screen_open(0, "px.>"));

    REQUIRE_OK(troupe_sim_partition(stage.sim, guests, 2));
    stage_sleep(40000);
    REQUIRE_OK(stage_tell(1, feeders[0], 0));
    stage_sleep(5000);
    REQUIRE_OK(stage_tell(0, feeders[1], 0));

    REQUIRE_OK(troupe_sim_pause(stage.sim, guests[0], true));
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    stage_sleep(20000);
    REQUIRE_OK(troupe_sim_pause(stage.sim, guests[0], false));
    stage_sleep(20000);
    screen_read_all(screen);
    check_view(screen);
    stage_end();
}

/* The values are older than the live messages, and their topics get the ids that those have left. */
static void the_message_of_a_forgotten_topic_keeps_no_value_of_another_topic_away(void)
{
    constexpr uint32_t len = 5000; /* Ids are reused only if many are free. */
    begin_with_guests(1);
    retain_through(scene.guest, stage.ports[0], 0, len);
    REQUIRE_OK(troupe_sim_partition(stage.sim, &scene.guest, 1));
    stage_sleep(40000);

    screen_t *screen = screen_catch_up(screen_open(0, "px.>"));
    REQUIRE_OK(troupe_port_open(stage_node(0), &stage.ports[1]));
    for (uint32_t i = len; i < 2 * len; i++) {
        REQUIRE_OK(publish(0, stage.ports[1], i, TROUPE_WITH(publish, .retain = false), sizeof(number)));
        newest[i] = number;
    }
    troupe_port_close(&stage.ports[1]);
    screen_read_all(screen);
    stage_sleep(600000); /* The node forgets those topics. */

    REQUIRE_OK(troupe_sim_heal(stage.sim));
    stage_sleep(20000);
    screen_read_all(screen);
    check_view(screen);
    stage_end();
}

static void a_value_that_cannot_arrive_is_missed(void)
{
    begin(2, 0);
    troupe_type_t own;
    REQUIRE_OK(troupe_type_register(stage_node(0), TROUPE_WITH(type, .name = "own", .version = 1), &own));
    retain(0, 0, 3);
    REQUIRE_OK(troupe_port_publish_with(stage.ports[0], topic_open(stage_node(0), 3),
                                        TROUPE_WITH(publish, .retain = true), own, "", 0, 3000));

    /* A priority topic cannot carry a large body. */
    troupe_topic_t urgent;
    REQUIRE_OK(troupe_topic_open(stage_node(0), "urgent", 6, TROUPE_WITH(topic, .priority = true), &urgent));
    REQUIRE_OK(troupe_port_publish_with(stage.ports[0], urgent, TROUPE_WITH(publish, .retain = true), TROUPE_TYPE_BULK,
                                        zeros, MIB, 3000));
    stage_sleep(100);

    const uint64_t begin_ms = troupe_sim_now_ms(stage.sim);
    const screen_t *screen = screen_catch_up(screen_open(1, "px.>"));
    check_view(screen);
    CHECK_EQ_U64(screen->marker.missed, 1);
    CHECK_EQ_U64(screen_catch_up(screen_open(1, "urgent"))->marker.missed, 1);
    CHECK(troupe_sim_now_ms(stage.sim) - begin_ms < 1000);
    stage_end();
}

static void a_guests_values_outlive_its_outage_and_repair_its_subscribers(void)
{
    for (outage_t outage = 0; outage < OUTAGES; outage++) {
        begin_with_guests(1);
        retain_through(scene.guest, stage.ports[0], 0, 300);
        screen_t *early = screen_catch_up(screen_open(scene.guest + 1, "px.>"));
        check_whole(early);
        memset(early->view, 0, sizeof(early->view));

        (void)scene_outlive(outage);
        screen_read_all(early);
        check_whole(early);
        check_whole(screen_catch_up(screen_open(0, "px.>")));
        stage_end();
    }
}

static void a_guest_replays_everything_behind_the_notice_of_its_outage(void)
{
    begin_with_guests(1);
    REQUIRE_OK(troupe_port_open(stage_node(scene.guest + 2), &stage.ports[1]));
    retain_through(scene.guest + 2, stage.ports[1], 0, 300);
    const troupe_subscribe_options_t options = {.slow = TROUPE_SLOW_KEEP_LATEST};
    screen_t *screen = screen_catch_up(screen_open_with(scene.guest, "px.>", options, NULL));
    REQUIRE_OK(troupe_outage_subscribe(stage_node(scene.guest), troupe_inbox_ref(screen->inbox)));
    retain_through(scene.guest + 2, stage.ports[1], 0, 100); /* These wait ahead of the notice. */
    stage_sleep(100);

    REQUIRE_OK(troupe_sim_partition(stage.sim, &scene.guest, 1));
    stage_sleep(40000);
    retain_through(scene.guest + 2, stage.ports[1], 50, 100);
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    stage_sleep(20000);

    check_whole(screen_catch_up(screen));
    CHECK_EQ_U64(screen->markers, 2);
    stage_end();
}

static void a_clear_that_is_lost_in_an_outage_comes_with_the_repair(void)
{
    begin_with_guests(1);
    retain_through(scene.guest, stage.ports[0], 0, 5);
    screen_t *early = screen_catch_up(screen_open(0, "px.>"));
    clear_through(scene.guest, stage.ports[0], 0);

    REQUIRE_OK(troupe_sim_partition(stage.sim, &scene.guest, 1));
    clear_through(scene.guest, stage.ports[0], 1);
    stage_sleep(40000);
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    stage_sleep(20000);

    screen_read_all(early);
    check_whole(early);
    CHECK_EQ_U64(early->messages, 5 + 1 + 4);
    CHECK_EQ_U64(screen_catch_up(screen_open(0, "px.>"))->messages, 3);
    stage_end();
}

static void a_guest_gets_the_clears_of_its_own_outage(void)
{
    /* A guest with many quiet topics forgets some. */
    for (uint32_t len = 5; len <= TOPICS_MAX; len += TOPICS_MAX - 5) {
        begin_with_guests(1);
        retain_through(scene.guest, stage.ports[0], 0, len);
        screen_t *screen = screen_catch_up(screen_open(scene.guest + 1, "px.>"));
        stage_sleep(600000);

        REQUIRE_OK(troupe_sim_partition(stage.sim, (uint32_t[]){scene.guest + 1}, 1));
        stage_sleep(40000);
        clear_through(scene.guest, stage.ports[0], 1);
        REQUIRE_OK(troupe_sim_heal(stage.sim));
        stage_sleep(20000);

        check_whole(screen_catch_up(screen));
        CHECK_EQ_U64(screen->messages, 2 * len);
        stage_end();
    }
}

static void a_guest_gets_a_clear_that_another_node_has_sent_in_its_outage(void)
{
    begin_with_guests(1);
    retain_through(scene.guest, stage.ports[0], 0, 5);
    screen_t *screen = screen_catch_up(screen_open(scene.guest + 1, "px.>"));
    troupe_port_t *tool = NULL;
    REQUIRE_OK(troupe_port_open(stage_node(0), &tool));

    REQUIRE_OK(troupe_sim_partition(stage.sim, (uint32_t[]){scene.guest + 1}, 1));
    stage_sleep(40000);
    clear_through(0, tool, 1);
    troupe_port_close(&tool);
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    stage_sleep(20000);

    check_whole(screen_catch_up(screen));
    CHECK_EQ_U64(screen->messages, 5 + 4 + 1);
    stage_end();
}

static void a_node_takes_a_topic_over_with_a_clear_and_a_value(void)
{
    begin(3, 0);
    retain(0, 0, 1);
    stage_sleep(1000);

    troupe_topic_t topic = topic_open(stage_node(1), 0);
    REQUIRE_OK(troupe_port_publish_with(stage.ports[1], topic, TROUPE_WITH(publish, .retain = true),
                                        TROUPE_TYPE_CLEARED, NULL, 0, 3000));
    troupe_topic_close(stage_node(1), &topic);
    retain(1, 0, 1);
    CHECK_EQ_U64(kept(0), 0);

    for (uint32_t node = 0; node < 3; node++) {
        check_whole(screen_catch_up(screen_open(node, "px.>")));
    }
    stage_end();
}

/* The screen's node remembers fewer quiet topics than these. */
static void a_screen_of_many_topics_gets_the_clears_of_its_feeds_outage(void)
{
    begin_with_guests(1);
    retain_through(scene.guest, stage.ports[0], 0, TOPICS_MAX);
    screen_t *screen = screen_catch_up(screen_open(0, "px.>"));

    REQUIRE_OK(troupe_sim_partition(stage.sim, &scene.guest, 1));
    for (uint32_t i = 0; i < TOPICS_MAX; i += TOPICS_MAX / 5) {
        clear_through(scene.guest, stage.ports[0], i);
    }
    stage_sleep(40000);
    REQUIRE_OK(troupe_sim_heal(stage.sim));
    stage_sleep(20000);

    screen_read_all(screen);
    check_whole(screen);
    stage_end();
}

static void old_clears_keep_no_topic(void)
{
    begin(1, 0);
    for (uint32_t i = 0; i < TOPICS_MAX; i++) {
        retain(0, i, 1);
        clear(0, i);
    }

    troupe_pubsub_stats_t stats = {0};
    stage_sleep(300000);
    REQUIRE_OK(troupe_pubsub_stats(stage_node(0), &stats));
    CHECK(stats.last_values_size == 0 && stats.topics < 5000);
    stage_end();
}

static void values_that_queue_in_a_slow_link_are_not_missed(void)
{
    begin(2, 0);
    REQUIRE_OK(publish(0, stage.ports[0], 0, TROUPE_WITH(publish, .retain = true), 900000));
    stage_sleep(100);
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, 0, 1, 1000000));

    for (size_t i = 0; i < TRP_ARRAY_LEN(screens); i++) {
        (void)screen_open_with(1, "px.>", (troupe_subscribe_options_t){.timeout_ms = 1500}, NULL);
    }
    for (size_t i = 0; i < TRP_ARRAY_LEN(screens); i++) {
        check_whole(screen_catch_up(&screens[i]));
    }
    stage_end();
}

static void a_deploy_of_the_servers_leaves_a_guests_values(void)
{
    begin_with_guests(3);
    retain_through(scene.guest, stage.ports[0], 0, 300);

    for (uint32_t i = 0; i < scene.servers; i++) {
        REQUIRE_OK(troupe_sim_stop(stage.sim, i));
        check_whole(screen_catch_up(screen_open(scene.guest + 1, "px.>")));
        while (troupe_sim_start(stage.sim, i) == TROUPE_EBUSY) {
            stage_sleep(10);
        }
        REQUIRE_OK(troupe_node_wait_up(stage_node(i), PATIENCE_MS));
    }
    stage_end();
}

static void a_node_that_is_still_joining_waits_with_its_marker(void)
{
    begin_with_guests(1);
    retain_through(scene.guest, stage.ports[0], 0, 300);
    const uint32_t late = scene.guest + 2;
    REQUIRE_OK(troupe_sim_stop(stage.sim, late));
    REQUIRE_OK(troupe_sim_delay(stage.sim, 0, late, 300));
    while (troupe_sim_start(stage.sim, late) == TROUPE_EBUSY) {
        stage_sleep(10);
    }
    stage_sleep(100);

    REQUIRE(!troupe_node_is_up(stage_node(late)));
    check_whole(screen_catch_up(screen_open(late, "px.>")));
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_late_subscriber_gets_each_value_then_a_marker_then_live_messages),
    CHECK_CASE(a_subscription_gets_only_the_values_that_it_matches),
    CHECK_CASE(a_value_keeps_its_type_its_sender_and_its_headers),
    CHECK_CASE(a_contracts_message_is_a_value_of_its_own_type),
    CHECK_CASE(a_plain_publish_leaves_the_value_unchanged),
    CHECK_CASE(any_node_can_clear_a_value),
    CHECK_CASE(a_node_is_no_source_until_it_retains),
    CHECK_CASE(groups_get_retained_publishes_but_no_clears_and_no_values),
    CHECK_CASE(a_slow_subscriber_loses_no_value_whatever_its_bounds),
    CHECK_CASE(live_messages_do_not_wait_for_the_replay),
    CHECK_CASE(no_value_follows_a_newer_message_while_the_feed_runs),
    CHECK_CASE(beyond_the_bound_a_new_topic_fails_and_no_value_is_evicted),
    CHECK_CASE(a_node_has_one_value_for_a_topic_and_keeps_it_when_its_actor_ends),
    CHECK_CASE(an_actor_that_restarts_gets_all_values_again_before_its_marker),
    CHECK_CASE(an_entity_that_moves_takes_its_value_along_when_it_retains_again),
    CHECK_CASE(the_replays_of_an_actor_that_fails_on_a_value_back_off),
    CHECK_CASE(the_younger_of_two_nodes_values_wins),
    CHECK_CASE(a_value_does_not_follow_the_live_message_of_another_node),
    CHECK_CASE(a_silent_source_is_missed_and_its_values_follow_the_marker),
    CHECK_CASE(a_member_that_is_out_of_reach_is_missed_because_it_may_have_become_a_source),
    CHECK_CASE(a_repeated_value_keeps_the_older_value_of_another_node_away),
    CHECK_CASE(the_message_of_a_forgotten_topic_keeps_no_value_of_another_topic_away),
    CHECK_CASE(a_value_that_cannot_arrive_is_missed),
    CHECK_CASE(a_guests_values_outlive_its_outage_and_repair_its_subscribers),
    CHECK_CASE(a_guest_replays_everything_behind_the_notice_of_its_outage),
    CHECK_CASE(a_clear_that_is_lost_in_an_outage_comes_with_the_repair),
    CHECK_CASE(a_guest_gets_the_clears_of_its_own_outage),
    CHECK_CASE(a_guest_gets_a_clear_that_another_node_has_sent_in_its_outage),
    CHECK_CASE(a_node_takes_a_topic_over_with_a_clear_and_a_value),
    CHECK_CASE(a_screen_of_many_topics_gets_the_clears_of_its_feeds_outage),
    CHECK_CASE(old_clears_keep_no_topic),
    CHECK_CASE(values_that_queue_in_a_slow_link_are_not_missed),
    CHECK_CASE(a_deploy_of_the_servers_leaves_a_guests_values),
    CHECK_CASE(a_node_that_is_still_joining_waits_with_its_marker),
};

CHECK_MAIN("simulator.last_values", cases)
