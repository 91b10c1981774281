/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Floods through a port take short paths to another node, and arrive as if each message had been published alone. */

#include "pubsub/threads/port_publisher.h"
#include "stage.h"

#define TOPICS_LEN 2u
#define BODY_SIZE_MAX 70000u
#define PATIENCE_MS 3000u
#define STREAM_MS 5u
#define STREAM_LEN_PER_MS 4000u

static const char *const names[TOPICS_LEN] = {"first", "second"};

/* Like messages in a row. */
typedef struct series {
    uint32_t len;
    size_t size;
    uint32_t topic;
    bool is_blob;
    bool has_header;
    bool has_sender;
    bool is_by_name;
} series_t;

static struct {
    troupe_inbox_t *inboxes[TOPICS_LEN];
    troupe_topic_t topics[TOPICS_LEN];
    troupe_ref_t sender;
    uint32_t sent[TOPICS_LEN];
    uint32_t received[TOPICS_LEN];
} fixture;

static void begin(void)
{
    stage_begin(2, 1024 * MIB);
    memset(&fixture, 0, sizeof(fixture));
    fixture.sender = troupe_inbox_ref(stage_inbox(0, NULL));
    for (uint32_t i = 0; i < TOPICS_LEN; i++) {
        fixture.inboxes[i] = stage_inbox(1, names[i]);
        REQUIRE_OK(troupe_topic_open(stage_node(0), names[i], strlen(names[i]), NULL, &fixture.topics[i]));
    }
    stage_sleep(1000);
}

static void fill(uint8_t *body, size_t size, uint32_t number)
{
    for (size_t i = 0; i < size; i++) {
        body[i] = (uint8_t)((number >> i % 4 * 8) + i);
    }
}

static troupe_type_t type_of(const series_t *series)
{
    return series->is_blob ? TROUPE_TYPE_BLOB : TROUPE_TYPE_BYTES;
}

static void publish(const series_t *series)
{
    static const troupe_header_t header = {{"tenant", 6}, {"blue", 4}};
    troupe_publish_options_t options = TROUPE_PUBLISH_OPTIONS_INIT;
    options.headers = &header;
    options.headers_len = series->has_header;
    options.from = series->has_sender ? fixture.sender : troupe_ref_none();
    const troupe_publish_options_t *with = series->has_header || series->has_sender ? &options : NULL;

    for (uint32_t i = 0; i < series->len; i++) {
        static uint8_t body[BODY_SIZE_MAX];
        fill(body, series->size, fixture.sent[series->topic]++);
        if (series->is_by_name) {
            REQUIRE_OK(troupe_port_publish(stage.ports[0], names[series->topic], type_of(series), body, series->size,
                                           PATIENCE_MS));
        } else {
            REQUIRE_OK(troupe_port_publish_with(stage.ports[0], fixture.topics[series->topic], with, type_of(series),
                                                body, series->size, PATIENCE_MS));
        }
    }
}

static void expect(const series_t *series)
{
    for (uint32_t i = 0; i < series->len; i++) {
        static uint8_t body[BODY_SIZE_MAX];
        troupe_letter_t *letter = NULL;
        troupe_text_t value;
        fill(body, series->size, fixture.received[series->topic]++);
        REQUIRE_OK(troupe_inbox_receive(fixture.inboxes[series->topic], 0, &letter));

        const troupe_message_t *message = troupe_letter_message(letter);
        REQUIRE(message->size == series->size && memcmp(message->body, body, series->size) == 0);
        REQUIRE(message->type.id == type_of(series).id);
        REQUIRE(troupe_ref_equal(message->sender, fixture.sender) == series->has_sender);
        REQUIRE(troupe_letter_header(letter, "tenant", &value) == series->has_header);
        REQUIRE(!series->has_header || troupe_text_equal(value, troupe_text_from("blue")));
        troupe_letter_free(&letter);
    }
}

static troupe_stats_t stats_of(uint32_t node)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    REQUIRE_OK(troupe_node_stats(stage_node(node), PATIENCE_MS, &stats));
    return stats;
}

static void expect_nothing_more(void)
{
    for (uint32_t i = 0; i < TOPICS_LEN; i++) {
        troupe_letter_t *letter = NULL;
        CHECK_ERR(troupe_inbox_receive(fixture.inboxes[i], 0, &letter), TROUPE_EAGAIN);
    }
}

static void end(void)
{
    expect_nothing_more();
    stage_sleep(1000);

    const troupe_stats_t stats = stats_of(0);
    CHECK_EQ_U64(stats.user.made + stats.user.received, stats.user.taken + stats.user.handed_over);
    CHECK_EQ_U64(stats.parked, 0);
    stage_end();
}

static void any_difference_ends_a_run(void)
{
    static const series_t others[] = {
        {.len = 40, .size = 31},
        {.len = 40, .size = 32, .topic = 1},
        {.len = 40, .size = 32, .is_blob = true},
        {.len = 40, .size = 32, .has_header = true},
        {.len = 40, .size = 32, .has_sender = true},
        {.len = 40, .size = 32, .is_by_name = true},
        {.len = 1, .size = 32, .topic = 1, .has_header = true},
    };
    const series_t plain = {.len = 40, .size = 32};
    begin();

    for (size_t i = 0; i < TRP_ARRAY_LEN(others); i++) {
        publish(&plain);
        publish(&others[i]);
    }
    stage_sleep(100);

    for (size_t i = 0; i < TRP_ARRAY_LEN(others); i++) {
        expect(&plain);
        expect(&others[i]);
    }
    end();
}

/* Each series fills several runs and frames. */
static void runs_of_any_size_arrive_whole_and_in_order(void)
{
    static const size_t sizes[] = {0, 1, 16, 23, 24, 25, 32, 33, 1001, 2048, 2049};
    begin();
    for (size_t i = 0; i < 2 * TRP_ARRAY_LEN(sizes); i++) {
        const size_t size = sizes[i / 2];
        const series_t series = {.len = (uint32_t)(600000 / (size + 24)), .size = size, .has_header = i % 2 == 1};
        publish(&series);
        stage_sleep(100);
        expect(&series);
    }
    end();
}

/* The dispatcher reads the records only when this thread sleeps. */
static void a_record_keeps_its_topic_when_the_handle_is_closed(void)
{
    const series_t flood = {.len = 100, .size = 32};
    const series_t last = {.len = 3, .size = 32, .topic = 1};
    begin();

    publish(&flood);
    publish(&last);
    troupe_topic_close(stage_node(0), &fixture.topics[1]);
    REQUIRE_OK(troupe_topic_open(stage_node(0), "third", strlen("third"), NULL, &fixture.topics[1]));
    stage_sleep(100);

    expect(&flood);
    expect(&last);
    end();
}

/* Publishes at that rate, and returns whether the port's actor naps afterwards. */
static bool naps_after(uint32_t len_per_ms, uint32_t duration_ms)
{
    for (uint32_t i = 0; i < duration_ms; i++) {
        stage_sleep(1);
        publish(&(series_t){.len = len_per_ms, .size = 32});
        REQUIRE_OK(troupe_port_flush(stage.ports[0], PATIENCE_MS));
    }
    return stats_of(0).parked == 1;
}

static void expect_all_sent(void)
{
    expect(&(series_t){.len = fixture.sent[0] - fixture.received[0], .size = 32});
}

static void only_a_dense_stream_lets_the_actor_nap(void)
{
    begin();
    CHECK_FALSE(naps_after(800, STREAM_MS));
    CHECK(naps_after(STREAM_LEN_PER_MS, STREAM_MS));
    stage_sleep(100);
    CHECK_FALSE(naps_after(3 * STREAM_LEN_PER_MS, 1));

    stage_sleep(100);
    expect_all_sent();
    end();
}

static void a_record_that_comes_during_a_nap_leaves_within_a_millisecond(void)
{
    begin();
    REQUIRE(naps_after(STREAM_LEN_PER_MS, STREAM_MS));

    publish(&(series_t){.len = 1, .size = 32});
    stage_sleep(1);
    CHECK_OK(troupe_port_flush(stage.ports[0], 0));

    stage_sleep(100);
    expect_all_sent();
    end();
}

static void a_half_full_buffer_ends_a_nap(void)
{
    begin();
    REQUIRE(naps_after(STREAM_LEN_PER_MS, STREAM_MS));

    /* Asking for the statistics lets the dispatcher run, but lets no time pass. */
    publish(&(series_t){.len = 10, .size = 32});
    (void)stats_of(0);
    CHECK_ERR(troupe_port_flush(stage.ports[0], 0), TROUPE_ETIMEOUT);
    publish(&(series_t){.len = 4000, .size = 32});
    (void)stats_of(0);
    CHECK_OK(troupe_port_flush(stage.ports[0], 0));

    stage_sleep(100);
    expect_all_sent();
    end();
}

static void a_close_or_a_stop_during_a_nap_loses_nothing(void)
{
    for (int stops = 0; stops < 2; stops++) {
        begin();
        REQUIRE(naps_after(STREAM_LEN_PER_MS, STREAM_MS));

        publish(&(series_t){.len = 10, .size = 32});
        if (stops) {
            CHECK_OK(troupe_node_stop(stage_node(0), PATIENCE_MS));
        } else {
            troupe_port_close(&stage.ports[0]);
        }
        stage_sleep(100);

        expect_all_sent();
        expect_nothing_more();
        stage_end();
    }
}

static uint64_t count_buffers(void)
{
    const trp_port_publisher_t *publisher = atomic_load(&stage.ports[0]->publisher);
    return publisher != NULL ? publisher->begun : 0;
}

/* Fills the link and the port. Returns whether the last bodies have bypassed the port's buffers. */
static bool bypasses_after(const series_t *flood)
{
    REQUIRE_OK(troupe_sim_bandwidth(stage.sim, 0, 1, 1000 * MIB));
    series_t one = *flood;
    one.len = 1;

    /* A thread also drains a buffer with a single record itself, so an empty port alone proves no bypass. */
    uint32_t unbuffered_len = 0;
    for (uint32_t i = 0; i < flood->len; i++) {
        const uint64_t buffers = count_buffers();
        publish(&one);
        const bool has_bypassed = troupe_port_flush(stage.ports[0], 0) == TROUPE_OK && count_buffers() == buffers;
        unbuffered_len = has_bypassed ? unbuffered_len + 1 : 0;
    }
    return unbuffered_len >= 3;
}

static void only_a_flood_of_large_bodies_bypasses_the_buffers(void)
{
    static const struct {
        series_t flood;
        bool bypasses;
    } loads[] = {
        {{.len = 1000, .size = 20000}, true},
        {{.len = 1000, .size = 20001, .has_header = true, .has_sender = true}, true},
        {{.len = 400, .size = 60000, .is_by_name = true}, true},
        {{.len = 300, .size = 66000, .is_blob = true}, false},
        {{.len = 2500, .size = 8000}, false},
        {{.len = 50, .size = 20000}, false},
    };

    for (size_t i = 0; i < TRP_ARRAY_LEN(loads); i++) {
        begin();
        CHECK_EQ_U64(bypasses_after(&loads[i].flood), loads[i].bypasses);
        stage_sleep(100);
        expect(&loads[i].flood);
        end();
    }
}

static void bodies_keep_their_order_on_both_paths(void)
{
    const series_t flood = {.len = 500, .size = 20000};
    const series_t small = {.len = 1, .size = 32};
    begin();

    for (int i = 0; i < 3; i++) {
        CHECK(bypasses_after(&flood));
        publish(&small);
    }
    stage_sleep(100);

    for (int i = 0; i < 3; i++) {
        expect(&flood);
        expect(&small);
    }
    end();
}

static void the_buffers_return_after_a_flood_and_for_a_paused_peer(void)
{
    const series_t flood = {.len = 1000, .size = 20000};
    const series_t few = {.len = 5, .size = 20000};
    begin();

    REQUIRE(bypasses_after(&flood));
    stage_sleep(100);
    CHECK_FALSE(bypasses_after(&few));
    stage_sleep(100);
    expect(&flood);
    expect(&few);

    /* The thread waits briefly for the link, and then fills the buffers until its own timeout. */
    REQUIRE(bypasses_after(&flood));
    REQUIRE_OK(troupe_sim_pause(stage.sim, 1, true));
    const uint64_t before_ms = troupe_sim_now_ms(stage.sim);
    uint32_t accepted = 0;
    while (troupe_port_publish(stage.ports[0], names[1], TROUPE_TYPE_BYTES, zeros, 20000, 50) == TROUPE_OK) {
        accepted++;
    }
    CHECK_GT_U64(accepted, 50);
    CHECK_LT_U64(troupe_sim_now_ms(stage.sim) - before_ms, 80);

    REQUIRE_OK(troupe_sim_pause(stage.sim, 1, false));
    stage_sleep(100);
    expect(&flood);
    for (; accepted > 0; accepted--) {
        troupe_letter_t *letter = NULL;
        REQUIRE_OK(troupe_inbox_receive(fixture.inboxes[1], 0, &letter));
        troupe_letter_free(&letter);
    }
    end();
}

static void a_stop_sends_the_frame_that_a_bypass_has_left_open(void)
{
    const series_t flood = {.len = 1003, .size = 20000};
    begin();
    REQUIRE(bypasses_after(&flood));

    CHECK_OK(troupe_node_stop(stage_node(0), PATIENCE_MS));
    CHECK_ERR(troupe_port_publish(stage.ports[0], names[0], TROUPE_TYPE_BYTES, zeros, 20000, 50), TROUPE_ESTOPPED);
    expect(&flood);
    expect_nothing_more();
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(any_difference_ends_a_run),
    CHECK_CASE(runs_of_any_size_arrive_whole_and_in_order),
    CHECK_CASE(a_record_keeps_its_topic_when_the_handle_is_closed),
    CHECK_CASE(only_a_dense_stream_lets_the_actor_nap),
    CHECK_CASE(a_record_that_comes_during_a_nap_leaves_within_a_millisecond),
    CHECK_CASE(a_half_full_buffer_ends_a_nap),
    CHECK_CASE(a_close_or_a_stop_during_a_nap_loses_nothing),
    CHECK_CASE(only_a_flood_of_large_bodies_bypasses_the_buffers),
    CHECK_CASE(bodies_keep_their_order_on_both_paths),
    CHECK_CASE(the_buffers_return_after_a_flood_and_for_a_paused_peer),
    CHECK_CASE(a_stop_sends_the_frame_that_a_bypass_has_left_open),
};

CHECK_MAIN("simulator.port_floods", cases)
