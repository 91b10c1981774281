/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* An event loop subscribes, unsubscribes and appends while its node's only dispatcher is stuck in a callback. */

#include <poll.h>

#include "simulator/stage.h"
#include "testkit/fake.h"

TRP_FAKE(poll); /* A test's own poll does not know the simulated descriptors. */

constexpr uint32_t STUCK_MS = 2000;
constexpr uint32_t WAIT_MS = 10000;
constexpr uint32_t TRIES_MAX = 100000; /* A queue that takes as many has no bound. */

static troupe_inbox_t *inbox;
static troupe_port_t *port;
static uint64_t stuck_at_ms;

static void configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    stage_configure(index, options, user);
    options->dispatchers = 1;
}

static troupe_err_t sleeper_receive(troupe_actor_t *, void *, const troupe_message_t *)
{
    stage_sleep(STUCK_MS);
    return TROUPE_OK;
}

static void begin_stuck(void)
{
    static const troupe_behavior_t sleeper = {.receive = sleeper_receive};
    stage_begin_with(2, 256 * MIB, configure);
    inbox = stage_inbox(0, nullptr);
    port = stage.ports[0];

    REQUIRE_OK(stage_tell(0, stage_spawn(0, &sleeper, nullptr), 0));
    stage_sleep(10);
    stuck_at_ms = troupe_sim_now_ms(stage.sim);
}

static void check_has_not_waited(void)
{
    CHECK_LE_U64(troupe_sim_now_ms(stage.sim) - stuck_at_ms, STUCK_MS / 10);
}

static void expect_ack(uint64_t tag, troupe_pubsub_answer_t answer, troupe_err_t err)
{
    troupe_letter_t *letter = nullptr;
    REQUIRE_OK(troupe_inbox_receive(inbox, WAIT_MS, &letter));
    REQUIRE(troupe_letter_message(letter)->type.id == TROUPE_TYPE_PUBSUB_ACK.id);

    const troupe_pubsub_ack_t *ack = troupe_letter_message(letter)->body;
    CHECK_EQ_U64(ack->tag, tag);
    CHECK_EQ_U64(ack->answer, answer);
    CHECK_ERR((troupe_err_t)ack->error, err);
    troupe_letter_free(&letter);
}

static void expect_publish(size_t size)
{
    troupe_letter_t *letter = nullptr;
    REQUIRE_OK(troupe_inbox_receive(inbox, WAIT_MS, &letter));
    CHECK_EQ_U64(troupe_letter_message(letter)->size, size);
    troupe_letter_free(&letter);
}

static void expect_silence(void)
{
    troupe_letter_t *letter = nullptr;
    CHECK_ERR(troupe_inbox_receive(inbox, WAIT_MS, &letter), TROUPE_ETIMEOUT);
}

/* ---- subscribing ----------------------------------------------------------------------------- */

static void a_subscription_is_answered_by_a_letter(void)
{
    char name[] = "px.*";
    char group[] = "g";
    begin_stuck();
    CHECK_OK(troupe_inbox_subscribe_pattern(
        inbox, name, TROUPE_WITH(subscribe, .group = group, .tag = 1, .cluster = true, .no_wait = true)));
    check_has_not_waited();
    name[0] = 'x';
    group[0] = 'x';

    expect_ack(1, TROUPE_PUBSUB_SUBSCRIBED, TROUPE_OK);
    CHECK_OK(stage_publish(1, "px.tea", 3));
    expect_publish(3);

    CHECK_OK(troupe_inbox_unsubscribe_pattern(inbox, "px.*",
                                              TROUPE_WITH(subscribe, .group = "g", .tag = 2, .no_wait = true)));
    expect_ack(2, TROUPE_PUBSUB_UNSUBSCRIBED, TROUPE_OK);
    CHECK_OK(stage_publish(1, "px.tea", 3));
    expect_silence();
    stage_end();
}

static void calls_take_effect_in_their_order(void)
{
    begin_stuck();
    CHECK_OK(troupe_inbox_unsubscribe(inbox, "a", TROUPE_WITH(subscribe, .tag = 1, .no_wait = true)));
    CHECK_OK(troupe_inbox_subscribe(inbox, "a", TROUPE_WITH(subscribe, .no_ack = true, .no_wait = true)));
    CHECK_OK(troupe_inbox_unsubscribe(inbox, "a", TROUPE_WITH(subscribe, .tag = 2, .drain = true, .no_wait = true)));
    CHECK_OK(troupe_inbox_subscribe(inbox, "b", TROUPE_WITH(subscribe, .no_ack = true, .no_wait = true)));
    check_has_not_waited();
    CHECK_OK(troupe_inbox_unsubscribe(inbox, "b", nullptr));

    expect_ack(1, TROUPE_PUBSUB_UNSUBSCRIBED, TROUPE_ENOENT);
    expect_ack(2, TROUPE_PUBSUB_UNSUBSCRIBED, TROUPE_OK);
    CHECK_OK(stage_publish(0, "a", 1));
    expect_silence();
    stage_end();
}

static void a_handle_may_be_closed_after_the_call(void)
{
    const troupe_subscribe_options_t options = {.no_wait = true};
    troupe_topic_t topic;
    begin_stuck();
    REQUIRE_OK(troupe_topic_open(stage_node(0), "news", strlen("news"), nullptr, &topic));
    CHECK_OK(troupe_inbox_subscribe_topic(inbox, topic, &options));
    troupe_topic_close(stage_node(0), &topic);
    CHECK_ERR(troupe_inbox_unsubscribe_topic(inbox, topic, &options), TROUPE_ENOENT);
    check_has_not_waited();

    expect_ack(0, TROUPE_PUBSUB_SUBSCRIBED, TROUPE_OK);
    CHECK_OK(stage_publish(0, "news", 5));
    expect_publish(5);
    stage_end();
}

static void no_error_of_a_subscription_is_lost(void)
{
    const troupe_subscribe_options_t options = {.no_wait = true};
    begin_stuck();
    CHECK_ERR(troupe_inbox_subscribe(inbox, "", &options), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_subscribe_pattern(inbox, "a.>.b", &options), TROUPE_EINVAL);
    CHECK_ERR(troupe_inbox_subscribe(inbox, "a",
                                     TROUPE_WITH(subscribe, .group = zeros, .group_size = SIZE_MAX, .no_wait = true)),
              TROUPE_EINVAL);

    /* Only the dispatcher finds that the pattern and the group are too long together. */
    CHECK_OK(troupe_inbox_subscribe_pattern(inbox, "a.*",
                                            TROUPE_WITH(subscribe, .group = zeros, .group_size = TROUPE_TOPIC_SIZE_MAX,
                                                        .tag = 7, .no_ack = true, .no_wait = true)));
    expect_ack(7, TROUPE_PUBSUB_SUBSCRIBED, TROUPE_EINVAL);
    expect_silence();

    troupe_inbox_close(&stage.inboxes[0]);
    CHECK_ERR(troupe_inbox_subscribe(inbox, "a", &options), TROUPE_ESTOPPED);
    stage_end();
}

static void the_subscriptions_that_wait_have_a_bound(void)
{
    troupe_err_t err = TROUPE_OK;
    uint32_t len = 0;
    begin_stuck();
    for (; err == TROUPE_OK && len < TRIES_MAX; len++) {
        err = troupe_inbox_unsubscribe(inbox, "a", TROUPE_WITH(subscribe, .tag = len, .no_wait = true));
    }
    CHECK_ERR(err, TROUPE_EFULL);

    for (uint32_t i = 0; i + 1 < len; i++) {
        expect_ack(i, TROUPE_PUBSUB_UNSUBSCRIBED, TROUPE_ENOENT);
    }
    expect_silence();
    stage_end();
}

/* ---- appending ------------------------------------------------------------------------------- */

static troupe_err_t append(size_t size, uint32_t timeout_ms)
{
    const troupe_history_retention_t retention = {.len_max = 100};
    return troupe_port_history_append(port, "log", &retention, TROUPE_TYPE_BLOB, zeros, size, timeout_ms);
}

/* Another node must find entries of these sizes. */
static void expect_entries(const size_t *sizes, uint32_t len)
{
    troupe_inbox_t *reader = stage_inbox(1, nullptr);
    stage_sleep(WAIT_MS);
    REQUIRE_OK(troupe_inbox_history_subscribe(reader, "log", TROUPE_WITH(history, .last = 100), nullptr));

    for (uint32_t i = 0; i <= len; i++) {
        troupe_letter_t *letter = nullptr;
        troupe_history_event_t event = {0};
        REQUIRE_OK(troupe_inbox_receive(reader, WAIT_MS, &letter));
        REQUIRE(troupe_inbox_history_read(reader, troupe_letter_message(letter), &event));
        CHECK_EQ_U64(event.kind, i < len ? TROUPE_HISTORY_ENTRY : TROUPE_HISTORY_CAUGHT_UP);
        CHECK_EQ_U64(event.size, i < len ? sizes[i] : 0);
        troupe_letter_free(&letter);
    }
}

static void appends_stay_in_order_whatever_their_timeout(void)
{
    static const size_t sizes[] = {0, 100000, 2, 3, 4};
    begin_stuck();
    for (size_t i = 0; i < 3; i++) {
        CHECK_OK(append(sizes[i], 0));
    }
    check_has_not_waited();
    CHECK_OK(append(sizes[3], WAIT_MS));
    CHECK_OK(append(sizes[4], 0));

    troupe_port_close(&stage.ports[0]);
    CHECK_ERR(append(0, 0), TROUPE_ESTOPPED);
    expect_entries(sizes, TRP_ARRAY_LEN(sizes));
    stage_end();
}

static void the_descriptor_shows_when_an_append_fits_again(void)
{
    struct pollfd room = {.events = POLLIN};
    troupe_err_t err = TROUPE_OK;
    uint32_t len = 0;
    begin_stuck();
    REQUIRE_OK(troupe_port_fd(port, &room.fd));
    for (; err == TROUPE_OK && len < TRIES_MAX; len++) {
        err = append(1000, 0);
    }
    CHECK_ERR(err, TROUPE_EFULL);
    CHECK_GE_U64(len, 3000);
    CHECK(trp_fake_poll(&room, 1, 0) == 0);
    check_has_not_waited();

    stage_sleep(WAIT_MS);
    CHECK(trp_fake_poll(&room, 1, 0) == 1);
    CHECK_OK(append(1000, 0));
    stage_end();
}

static void a_wrong_append_is_refused_at_once(void)
{
    const troupe_history_retention_t last = {0};
    const troupe_history_retention_t huge = {.size_max = TROUPE_HISTORY_SIZE_MAX + 1};
    begin_stuck();
    CHECK_ERR(troupe_port_history_append(port, "", &last, TROUPE_TYPE_TEXT, "a", 1, 0), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_history_append(port, "log", nullptr, TROUPE_TYPE_TEXT, "a", 1, 0), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_history_append(port, "log", &huge, TROUPE_TYPE_TEXT, "a", 1, 0), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_history_append(port, "log", &last, TROUPE_TYPE_TEXT, nullptr, 1, 0), TROUPE_EINVAL);
    CHECK_ERR(troupe_port_history_append(nullptr, "log", &last, TROUPE_TYPE_TEXT, "a", 1, 0), TROUPE_EINVAL);
    CHECK_ERR(append(2 * MIB, 0), TROUPE_ETOOBIG);
    check_has_not_waited();
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_subscription_is_answered_by_a_letter),
    CHECK_CASE(calls_take_effect_in_their_order),
    CHECK_CASE(a_handle_may_be_closed_after_the_call),
    CHECK_CASE(no_error_of_a_subscription_is_lost),
    CHECK_CASE(the_subscriptions_that_wait_have_a_bound),
    CHECK_CASE(appends_stay_in_order_whatever_their_timeout),
    CHECK_CASE(the_descriptor_shows_when_an_append_fits_again),
    CHECK_CASE(a_wrong_append_is_refused_at_once),
};

CHECK_MAIN("simulator.no_wait", cases)
