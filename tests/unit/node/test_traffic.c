/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Mixed traffic between two nodes: many topics, headers, and batches of requests. */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "actor/api/threads.h"
#include "actor/flow/sender/throttle.h"
#include "actor/runtime.h"
#include "actor/threads/send_batch.h"
#include "support/check.h"

#define WAIT_MS ((uint32_t)(10000 * check_slowness()))
#define USED_TOPICS 40u
#define MEMORY_SIZE ((size_t)64 << 20)
#define SENDS 10000u
#define REQUESTS 8u

static troupe_node_t *nodes[2];
static troupe_port_t *port; /* On node 0. */
static troupe_inbox_t *inboxes[2];
static troupe_ref_t inbox_refs[2]; /* For actors, which outlive the inboxes. */
static uint32_t topics_len;
static char bytes[TROUPE_BODY_SIZE_MAX];

static void start(void)
{
    for (uint32_t i = 0; i < 2; i++) {
        const char *seed = i > 0 ? troupe_node_address(nodes[0]) : NULL;
        troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
        options.bind = "127.0.0.1:0";
        options.seeds = (troupe_string_list_t){&seed, i};
        options.dispatchers = 2;
        options.flow_stall_ms = 600000;
        options.link_stall_ms = 600000;
        options.memory_size_max = MEMORY_SIZE;
        options.link_window = 128 << 10;
        options.link_queue_size_max = 1 << 20;
        REQUIRE_OK(troupe_node_create(&options, &nodes[i]));
        REQUIRE_OK(troupe_node_start(nodes[i]));
        REQUIRE_OK(troupe_node_wait_up(nodes[i], WAIT_MS));
        REQUIRE_OK(troupe_inbox_open(nodes[i], NULL, &inboxes[i]));
        inbox_refs[i] = troupe_inbox_ref(inboxes[i]);
    }
    REQUIRE_OK(troupe_port_open(nodes[0], &port));
}

static void finish(void)
{
    troupe_port_close(&port);
    for (uint32_t i = 2; i-- > 0;) {
        troupe_inbox_close(&inboxes[i]);
        troupe_node_destroy(&nodes[i]);
    }
}

static troupe_topic_t subscribe(troupe_inbox_t *inbox, const char *name, const char *group)
{
    const troupe_subscribe_options_t options = {.size = sizeof(options),
                                                .cluster = true,
                                                .timeout_ms = WAIT_MS,
                                                .group = group,
                                                .group_size = group != NULL ? strlen(group) : 0};
    troupe_topic_t topic;
    REQUIRE_OK(troupe_inbox_subscribe(inbox, name, &options));
    REQUIRE_OK(troupe_topic_open(nodes[0], name, strlen(name), NULL, &topic));
    return topic;
}

static troupe_letter_t *receive(troupe_inbox_t *inbox)
{
    troupe_letter_t *letter = NULL;
    REQUIRE_OK(troupe_inbox_receive(inbox, WAIT_MS, &letter));
    return letter;
}

/* ---- credit ---------------------------------------------------------------------------------- */

static const char *topic_name(const char *first, uint32_t number)
{
    static char name[256];
    (void)snprintf(name, sizeof(name), "%s.%0200u", first, number);
    return name;
}

static trp_throttles_t *throttles(void)
{
    return &trp_runtime_core(trp_node_runtime(nodes[0]))->throttles;
}

static bool has_credit(const char *name)
{
    const trp_destination_t to = {TRP_FLOW_TOPIC, TROUPE_TO_ALL, .name = trp_view_from_string(name)};
    return trp_throttle_is_open(throttles(), &to, 0);
}

static uint32_t open_topics(void)
{
    uint32_t len = 0;
    for (uint32_t i = 0; i < topics_len; i++) {
        len += has_credit(topic_name("topic", i)) ? 1 : 0;
    }
    return len;
}

static size_t throttles_len(void)
{
    pthread_mutex_lock(&throttles()->mutex);
    const size_t len = throttles()->by_key.len;
    pthread_mutex_unlock(&throttles()->mutex);
    return len;
}

static void subscribe_all(troupe_inbox_t *inbox, bool is_pattern, const char *group)
{
    for (uint32_t i = 0; i < topics_len; i++) {
        const uint32_t number = inbox == inboxes[1] ? i : topics_len - 1 - i;
        const troupe_subscribe_options_t options = {.size = sizeof(options),
                                                    .cluster = i == topics_len - 1,
                                                    .timeout_ms = WAIT_MS,
                                                    .group = group,
                                                    .group_size = group != NULL ? strlen(group) : 0};
        REQUIRE_OK(is_pattern ? troupe_inbox_subscribe_pattern(inbox, topic_name("*", number), &options)
                              : troupe_inbox_subscribe(inbox, topic_name("topic", number), &options));
    }
}

/* Two inboxes read nothing. Publishes to a few of their topics must come to close all of them. */
static void check_sets(bool is_pattern, const char *group, bool is_different)
{
    const troupe_publish_options_t options = {.size = sizeof(options), .to = TROUPE_TO_ALL};
    troupe_topic_t topics[USED_TOPICS];
    troupe_inbox_t *second = NULL;
    topics_len = is_pattern ? 600 : 50; /* The names of 600 need more than one fetch. */
    start();
    REQUIRE_OK(troupe_inbox_open(nodes[1], NULL, &second));
    subscribe_all(inboxes[1], is_pattern, group);
    subscribe_all(second, is_pattern, group);
    if (is_different) {
        (void)subscribe(inboxes[0], "extra", group);
        (void)subscribe(second, "extra", group);
    }
    for (uint32_t i = 0; i < USED_TOPICS; i++) {
        const char *name = topic_name("topic", i);
        REQUIRE_OK(troupe_topic_open(nodes[0], name, strlen(name), NULL, &topics[i]));
    }
    const uint64_t end_ns = trp_clock_now() + trp_clock_from_ms(2 * WAIT_MS);
    for (uint32_t i = 0; troupe_port_publish_with(port, topics[i % USED_TOPICS], &options, TROUPE_TYPE_BYTES, bytes,
                                                  3500, 1) == TROUPE_OK ||
                         open_topics() > 0;
         i++) {
        REQUIRE(trp_clock_now() < end_ns);
    }
    CHECK_EVENTUALLY(throttles_len() <= 9, WAIT_MS); /* One inbox may not have needed a set. */
    CHECK(has_credit(topic_name("topic", topics_len)));
    CHECK(has_credit(topic_name("topic.deeper", 0)));
    troupe_inbox_close(&second);
    if (!is_pattern && group == NULL) {
        CHECK_OK(troupe_inbox_unsubscribe(inboxes[1], topic_name("topic", topics_len - 1), NULL));
        CHECK_EVENTUALLY(has_credit(topic_name("topic", topics_len - 1)), WAIT_MS);
    }
    troupe_inbox_close(&inboxes[1]);
    CHECK_EVENTUALLY(open_topics() == topics_len, WAIT_MS);
    finish();
}

static void one_credit_limits_all_topics_of_full_receivers(void)
{
    check_sets(false, NULL, false);
}

static void one_credit_limits_all_their_patterns(void)
{
    check_sets(true, NULL, false);
}

static void one_credit_limits_all_topics_of_a_full_group(void)
{
    check_sets(false, "workers", false);
}

static void members_with_different_topics_limit_their_group(void)
{
    check_sets(false, "workers", true);
}

/* Uncounted, they would fill the memory before the inbox had enough messages to set a limit. */
static void headers_count_in_a_backlog(void)
{
    for (size_t size = 1900; size < TROUPE_PUBLISH_HEADERS_SIZE_MAX; size *= 4) {
        const troupe_header_t header = {TROUPE_TEXT("name"), {bytes, size}};
        const troupe_publish_options_t options = {.size = sizeof(options), .headers = &header, .headers_len = 1};
        start();
        const troupe_topic_t topic = subscribe(inboxes[1], "news", NULL);
        const uint64_t end_ns = trp_clock_now() + trp_clock_from_ms(WAIT_MS);
        while (has_credit("news")) {
            REQUIRE(trp_clock_now() < end_ns);
            (void)!troupe_port_publish_with(port, topic, &options, TROUPE_TYPE_BYTES, "", 0, 1);
        }
        finish();
    }
}

/* ---- a full link ----------------------------------------------------------------------------- */

static troupe_err_t flooder_send(troupe_actor_t *self, void *state, const void *args TRP_UNUSED)
{
    CHECK_OK(troupe_tell(self, inbox_refs[1], TROUPE_TYPE_BYTES, bytes, 300));
    return ++*(uint32_t *)state < SENDS ? troupe_tell(self, troupe_self(self), TROUPE_TYPE_BYTES, "", 0) : TROUPE_OK;
}

static troupe_err_t flooder_receive(troupe_actor_t *self, void *state, const troupe_message_t *message TRP_UNUSED)
{
    return flooder_send(self, state, NULL);
}

static void receive_and_free(uint32_t len)
{
    for (uint32_t i = 0; i < len; i++) {
        troupe_letter_t *letter = receive(inboxes[1]);
        troupe_letter_free(&letter);
    }
}

static void a_link_resumes_its_senders_while_the_intake_waits(void)
{
    static const troupe_behavior_t flooder = {
        .size = sizeof(flooder), .state_size = sizeof(uint32_t), .init = flooder_send, .receive = flooder_receive};
    start();
    (void)subscribe(inboxes[1], "linked", NULL);
    trp_depot_t *depot = trp_node_runtime(nodes[0])->depot;
    REQUIRE(trp_depot_charge(depot, MEMORY_SIZE / 4 * 3, false));
    REQUIRE_OK(troupe_node_spawn(nodes[0], &flooder, NULL, NULL));
    receive_and_free(SENDS);
    trp_depot_discharge(depot, MEMORY_SIZE / 4 * 3);
    finish();
}

static void *reply_often(void *context)
{
    for (uint32_t i = 0; i < 40; i++) {
        CHECK_OK(
            troupe_inbox_reply(inboxes[0], troupe_inbox_ref(inboxes[1]), TROUPE_TYPE_BYTES, bytes, 60000, WAIT_MS));
    }
    return context;
}

static void threads_that_compete_for_a_link_all_wait(void)
{
    pthread_t threads[16];
    start();
    (void)subscribe(inboxes[1], "linked", NULL);
    for (size_t i = 0; i < TRP_ARRAY_LEN(threads); i++) {
        REQUIRE(pthread_create(&threads[i], NULL, reply_often, NULL) == 0);
    }
    receive_and_free(40 * TRP_ARRAY_LEN(threads));
    for (size_t i = 0; i < TRP_ARRAY_LEN(threads); i++) {
        (void)pthread_join(threads[i], NULL);
    }
    finish();
}

/* ---- headers --------------------------------------------------------------------------------- */

static troupe_err_t forwarder_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *topic)
{
    return troupe_subscribe(self, *(const troupe_topic_t *)topic, NULL);
}

static troupe_err_t forwarder_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    return troupe_forward(self, inbox_refs[message->type.id == TROUPE_TYPE_BYTES.id]);
}

/* Node 1 gets each publish as a subscriber, as a job and from the forwarder. Node 0 gets it once. */
static void check_publish(troupe_topic_t topic, size_t size, size_t value_size)
{
    const troupe_header_t header = {TROUPE_TEXT("name"), {bytes + 1, value_size}};
    const troupe_publish_options_t options = {
        .size = sizeof(options), .to = TROUPE_TO_ALL, .headers = &header, .headers_len = 1};
    for (uint32_t i = 0; i < 2; i++) { /* The second finds an open frame. */
        REQUIRE_OK(troupe_port_publish_with(port, topic, &options, TROUPE_TYPE_BYTES, bytes, size, WAIT_MS));
    }
    for (uint32_t i = 0; i < 8; i++) {
        troupe_letter_t *letter = receive(inboxes[i >= 2]);
        troupe_text_t value = {NULL, 0};
        CHECK(troupe_letter_header(letter, "name", &value));
        CHECK_EQ_BYTES(value.data, value.size, bytes + 1, value_size);
        CHECK_EQ_BYTES(troupe_letter_message(letter)->body, troupe_letter_message(letter)->size, bytes, size);
        troupe_letter_free(&letter);
    }
}

static void headers_survive_every_route_at_the_edges_of_cells(void)
{
    static const troupe_behavior_t forwarder = {
        .size = sizeof(forwarder), .init = forwarder_init, .receive = forwarder_receive};
    for (size_t i = 0; i < sizeof(bytes); i++) {
        bytes[i] = (char)(i % 127);
    }
    start();
    (void)subscribe(inboxes[0], "news", NULL);
    (void)subscribe(inboxes[1], "news", "workers");
    const troupe_topic_t topic = subscribe(inboxes[1], "news", NULL);
    const troupe_spawn_options_t options = TRP_SPAWN_WITH(topic);
    REQUIRE_OK(troupe_node_spawn(nodes[0], &forwarder, &options, NULL));
    troupe_letter_t *ack = receive(inboxes[0]);
    troupe_letter_free(&ack);
    for (size_t i = 0; i < 80; i++) {
        check_publish(topic, i, 3);
        check_publish(topic, 8192 - i, 3);
        check_publish(topic, sizeof(bytes) - i, 3);
    }
    check_publish(topic, 0, TROUPE_PUBLISH_HEADERS_SIZE_MAX - 7);
    check_publish(topic, sizeof(bytes) - 4000, TROUPE_PUBLISH_HEADERS_SIZE_MAX - 7);
    finish();
}

/* ---- batches --------------------------------------------------------------------------------- */

static void a_reply_leaves_although_its_batch_never_ends(void)
{
    troupe_letter_t *letters[REQUESTS];
    start();
    const troupe_topic_t topic = subscribe(inboxes[1], "service", NULL);
    for (uint32_t i = 0; i < REQUESTS; i++) {
        REQUIRE_OK(troupe_port_request(port, inboxes[0], "service", NULL, TROUPE_TYPE_BYTES, "", 0, 2 * WAIT_MS));
    }
    REQUIRE_OK(troupe_port_publish_confirmed(port, topic, NULL, TROUPE_TYPE_BYTES, "", 0, NULL));
    size_t len = REQUESTS;
    REQUIRE_OK(troupe_inbox_receive_many(inboxes[1], WAIT_MS, letters, &len));
    for (size_t i = 0; i < len; i++) {
        trp_send_batch_begin(REQUESTS);
        CHECK_OK(troupe_inbox_reply(inboxes[1], troupe_letter_message(letters[i])->sender, TROUPE_TYPE_BYTES, "ok", 2,
                                    WAIT_MS));
        troupe_letter_t *reply = receive(inboxes[0]);
        CHECK_EQ_U64(troupe_letter_message(reply)->size, 2);
        troupe_letter_free(&reply);
    }
    troupe_letters_free(letters, len);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(one_credit_limits_all_topics_of_full_receivers),
    CHECK_CASE(one_credit_limits_all_their_patterns),
    CHECK_CASE(one_credit_limits_all_topics_of_a_full_group),
    CHECK_CASE(members_with_different_topics_limit_their_group),
    CHECK_CASE(headers_count_in_a_backlog),
    CHECK_CASE(a_link_resumes_its_senders_while_the_intake_waits),
    CHECK_CASE(threads_that_compete_for_a_link_all_wait),
    CHECK_CASE(headers_survive_every_route_at_the_edges_of_cells),
    CHECK_CASE(a_reply_leaves_although_its_batch_never_ends),
};

CHECK_MAIN("node.traffic", cases)
