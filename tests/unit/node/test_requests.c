/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Requests and publishes with options, as actors make them. */

#include <string.h>

#include <troupe/troupe.h>

#include "support/check.h"

#define WAIT_MS ((uint32_t)(10000 * check_slowness()))

static const troupe_header_t header = {{"trace", 5}, {"17", 2}};
static troupe_node_t *node;
static troupe_inbox_t *inbox;
static troupe_topic_t topic;
static troupe_ref_t client;

static troupe_err_t server_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_subscribe(self, topic, NULL);
}

static troupe_err_t report(troupe_actor_t *self, troupe_text_t text)
{
    return troupe_tell(self, troupe_inbox_ref(inbox), TROUPE_TYPE_TEXT, text.data, text.size);
}

/* Answers with the value of the only header. */
static troupe_err_t server_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    troupe_header_t found = {0};
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        return report(self, troupe_text_from("subscribed"));
    }
    CHECK_FALSE(troupe_message_header_at(self, 1, &found));
    CHECK(troupe_message_header_at(self, 0, &found));
    CHECK(troupe_text_equal(found.name, header.name));
    return troupe_reply(self, TROUPE_TYPE_BYTES, found.value.data, found.value.size);
}

static troupe_err_t client_on_reply(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply,
                                    void *context TRP_UNUSED)
{
    return report(self, reply->error == TROUPE_OK ? (troupe_text_t){reply->message.body, reply->message.size}
                                                  : troupe_text_from(troupe_err_name(reply->error)));
}

static troupe_err_t client_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    if (message->type.id == TROUPE_TYPE_BYTES.id) {
        return report(self, (troupe_text_t){message->body, message->size});
    }
    if (strcmp(message->body, "publish") == 0) {
        troupe_publish_options_t options = {.size = 1, .headers = &header, .headers_len = 1};
        CHECK_ERR(troupe_publish_with(self, topic, &options, TROUPE_TYPE_TEXT, "no", 2), TROUPE_EINVAL);
        options.size = sizeof(options);
        return troupe_publish_with(self, topic, &options, TROUPE_TYPE_TEXT, "news", 4);
    }
    troupe_request_options_t options = {
        .size = 1, .many = strcmp(message->body, "many") == 0, .headers = &header, .headers_len = 1};
    CHECK_ERR(troupe_request(self, "prices", &options, TROUPE_TYPE_TEXT, "", 0, 1, client_on_reply, NULL),
              TROUPE_EINVAL);
    options.size = sizeof(options);
    return troupe_request(self, "prices", &options, TROUPE_TYPE_TEXT, "", 0, options.many ? WAIT_MS / 5 : WAIT_MS,
                          client_on_reply, NULL);
}

static void expect(const char *text)
{
    troupe_letter_t *letter = NULL;
    REQUIRE_OK(troupe_inbox_receive(inbox, WAIT_MS, &letter));
    CHECK_EQ_BYTES(troupe_letter_message(letter)->body, troupe_letter_message(letter)->size, text, strlen(text));
    troupe_letter_free(&letter);
}

static void command(const char *text)
{
    REQUIRE_OK(troupe_inbox_tell(inbox, client, TROUPE_TYPE_TEXT, text, strlen(text) + 1, WAIT_MS));
}

static void add_server(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .init = server_init, .receive = server_receive};
    REQUIRE_OK(troupe_node_spawn(node, &behavior, NULL, NULL));
    expect("subscribed");
}

static void start(void)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .receive = client_receive};
    const troupe_node_options_t options = {.size = sizeof(options), .dispatchers = 2};
    REQUIRE_OK(troupe_node_create(&options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_inbox_open(node, NULL, &inbox));
    REQUIRE_OK(troupe_topic_open(node, "prices", 6, NULL, &topic));
    REQUIRE_OK(troupe_node_spawn(node, &behavior, NULL, &client));
}

static void finish(void)
{
    CHECK_OK(troupe_node_stop(node, WAIT_MS));
    troupe_inbox_close(&inbox);
    troupe_node_destroy(&node);
}

static void a_request_gets_an_error_or_the_first_answer_or_all(void)
{
    start();
    command("one");
    expect("TROUPE_ENOSUBSCRIBER");
    add_server();
    add_server();
    command("one");
    expect("17");
    command("many");
    expect("17");
    expect("17");
    expect("TROUPE_ETIMEOUT");
    finish();
}

static void a_publish_reaches_the_subscribers_of_a_handle_with_its_headers(void)
{
    start();
    REQUIRE_OK(troupe_inbox_subscribe_topic(inbox, topic, NULL));
    command("publish");
    expect("news");
    REQUIRE_OK(troupe_inbox_unsubscribe_topic(inbox, topic, NULL));
    add_server();
    for (int i = 0; i < 2; i++) {
        command("publish");
        expect("17");
    }
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_request_gets_an_error_or_the_first_answer_or_all),
    CHECK_CASE(a_publish_reaches_the_subscribers_of_a_handle_with_its_headers),
};

CHECK_MAIN("node.requests", cases)
