/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Mixed traffic between two nodes: many topics, headers, and batches of requests. */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "actor/api/threads.h"
#include "actor/flow/throttle.h"
#include "actor/runtime.h"
#include "support/check.h"

#define WAIT_MS ((uint32_t)(10000 * check_slowness()))
#define TOPICS 40u
#define REQUESTS 8u

static troupe_node_t *nodes[2];
static troupe_port_t *port; /* On node 0. */
static troupe_inbox_t *inboxes[2];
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
        REQUIRE_OK(troupe_node_create(&options, &nodes[i]));
        REQUIRE_OK(troupe_node_start(nodes[i]));
        REQUIRE_OK(troupe_node_wait_up(nodes[i], WAIT_MS));
        REQUIRE_OK(troupe_inbox_open(nodes[i], NULL, &inboxes[i]));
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

static bool has_credit(trp_destination_t to)
{
    return trp_throttle_is_open(&trp_runtime_core(trp_node_runtime(nodes[0]))->throttles, &to, 0);
}

static void the_topics_of_a_full_receiver_share_its_credit(void)
{
    troupe_topic_t topics[TOPICS];
    uint64_t sent = 0;
    start();
    for (uint32_t i = 0; i < TOPICS; i++) {
        char name[16];
        (void)snprintf(name, sizeof(name), "topic.%u", i);
        topics[i] = subscribe(inboxes[1], name, NULL);
    }
    (void)subscribe(inboxes[0], "topic.other", NULL);
    const trp_destination_t receiver = {TRP_FLOW_ACTOR, .ref = troupe_inbox_ref(inboxes[1])};
    const uint64_t end_ns = trp_clock_now() + trp_clock_from_ms(WAIT_MS);
    for (uint32_t i = 0, refused = 0; refused < TOPICS || has_credit(receiver); i++) {
        REQUIRE(trp_clock_now() < end_ns);
        const bool is_sent =
            troupe_port_publish_with(port, topics[i % TOPICS], NULL, TROUPE_TYPE_BYTES, &sent,
                                     sizeof(sent), 1) == TROUPE_OK;
        sent += is_sent ? 1 : 0;
        refused = is_sent ? 0 : refused + 1;
    }
    CHECK_OK(troupe_port_publish(port, "topic.other", TROUPE_TYPE_BYTES, "", 0, WAIT_MS));
    for (uint64_t i = 0; i < sent; i++) {
        troupe_letter_t *letter = receive(inboxes[1]);
        REQUIRE(memcmp(troupe_letter_message(letter)->body, &i, sizeof(i)) == 0);
        troupe_letter_free(&letter);
    }
    CHECK_OK(troupe_port_publish_with(port, topics[0], NULL, TROUPE_TYPE_BYTES, "", 0, WAIT_MS));
    finish();
}

/* ---- headers --------------------------------------------------------------------------------- */

static troupe_err_t forwarder_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *topic)
{
    return troupe_subscribe(self, *(const troupe_topic_t *)topic, NULL);
}

static troupe_err_t forwarder_receive(troupe_actor_t *self, void *state TRP_UNUSED,
                                      const troupe_message_t *message)
{
    return troupe_forward(self,
                          troupe_inbox_ref(inboxes[message->type.id == TROUPE_TYPE_BYTES.id]));
}

/* Node 1 gets each publish as a subscriber, as a job and from the forwarder. Node 0 gets it once. */
static void check_publish(troupe_topic_t topic, size_t size, size_t value_size)
{
    const troupe_header_t header = {TROUPE_TEXT("name"), {bytes + 1, value_size}};
    const troupe_publish_options_t options = {
        .size = sizeof(options), .to = TROUPE_TO_ALL, .headers = &header, .headers_len = 1};
    for (uint32_t i = 0; i < 2; i++) { /* The second finds an open frame. */
        REQUIRE_OK(troupe_port_publish_with(port, topic, &options, TROUPE_TYPE_BYTES, bytes, size,
                                            WAIT_MS));
    }
    for (uint32_t i = 0; i < 8; i++) {
        troupe_letter_t *letter = receive(inboxes[i >= 2]);
        troupe_text_t value = {NULL, 0};
        CHECK(troupe_letter_header(letter, "name", &value));
        CHECK_EQ_BYTES(value.data, value.size, bytes + 1, value_size);
        CHECK_EQ_BYTES(troupe_letter_message(letter)->body, troupe_letter_message(letter)->size,
                       bytes, size);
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
        REQUIRE_OK(troupe_port_request(port, inboxes[0], "service", NULL, TROUPE_TYPE_BYTES, "", 0,
                                       2 * WAIT_MS));
    }
    REQUIRE_OK(troupe_port_publish_confirmed(port, topic, NULL, TROUPE_TYPE_BYTES, "", 0, NULL));
    size_t len = REQUESTS;
    REQUIRE_OK(troupe_inbox_receive_many(inboxes[1], WAIT_MS, letters, &len));
    for (size_t i = 0; i < len; i++) {
        trp_send_batch_begin(REQUESTS);
        CHECK_OK(troupe_inbox_reply(inboxes[1], troupe_letter_message(letters[i])->sender,
                                    TROUPE_TYPE_BYTES, "ok", 2, WAIT_MS));
        troupe_letter_t *reply = receive(inboxes[0]);
        CHECK_EQ_U64(troupe_letter_message(reply)->size, 2);
        troupe_letter_free(&reply);
    }
    troupe_letters_free(letters, len);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(the_topics_of_a_full_receiver_share_its_credit),
    CHECK_CASE(headers_survive_every_route_at_the_edges_of_cells),
    CHECK_CASE(a_reply_leaves_although_its_batch_never_ends),
};

CHECK_MAIN("node.traffic", cases)
