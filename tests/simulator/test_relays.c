/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A received message of a contract can be sent on as it is, also to a history. A history's readers learn of its loss. */

#include <troupe/inbox.h>

#include "load.troupe.h"
#include "simulator/stage.h"

#define TOPIC "news"
#define HISTORY "prices"
#define VALUE 4711
#define ACTOR_SENDS 11u
#define THREAD_SENDS 9u

static const troupe_header_t header = {TROUPE_TEXT("name"), TROUPE_TEXT("value")};
static const troupe_history_retention_t retention = {.len_max = 10};

static struct relays_seen {
    troupe_ref_t receiver;
    uint32_t numbers;
    uint32_t entries;
    uint32_t gaps;
} seen;

static troupe_err_t receiver_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    troupe_ref_t follower;
    CHECK_OK(troupe_put(self, TROUPE_WITH(subscribe, .no_ack = true)));
    CHECK_OK(troupe_history_subscribe(self, troupe_text_from(HISTORY), TROUPE_WITH(history, .last = 1), &follower));
    return TROUPE_SUBSCRIBE(self, load_number, TOPIC, NULL);
}

static void check_entry(troupe_node_t *node, const troupe_history_event_t *event)
{
    const troupe_message_t entry = {.type = event->type, .body = event->body, .size = event->size};
    const load_number_t *number = TROUPE_BODY_OF(node, load_number, &entry);
    CHECK(number != NULL && number->value == VALUE && event->size == 0);
}

static troupe_err_t receiver_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    troupe_history_event_t event;
    if (troupe_history_read(self, message, &event)) {
        seen.gaps += event.kind == TROUPE_HISTORY_GAP;
        if (event.kind == TROUPE_HISTORY_ENTRY) {
            check_entry(troupe_actor_node(self), &event);
            seen.entries++;
        }
        return TROUPE_OK;
    }
    const load_number_t *number = TROUPE_BODY_OF(self, load_number, message);
    seen.numbers += number != NULL && number->value == VALUE;
    return troupe_ref_is_ask(message->sender) ? troupe_reply(self, message->type, message->body, message->size)
                                              : TROUPE_OK;
}

static const troupe_behavior_t receiver = {sizeof(receiver), .init = receiver_init, .receive = receiver_receive};

static troupe_err_t on_reply(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_reply_t *reply,
                             void *context TRP_UNUSED)
{
    CHECK_OK(reply->error);
    CHECK(TROUPE_BODY_OF(self, load_number, &reply->message) != NULL);
    return TROUPE_OK;
}

/* The first message also comes back from a timer, and is then told. */
static troupe_err_t relay_receive(troupe_actor_t *self, void *state, const troupe_message_t *m)
{
    const troupe_ref_t to = seen.receiver;
    troupe_body_t *body = NULL;
    if (*(bool *)state) {
        return troupe_tell(self, to, m->type, m->body, m->size);
    }
    *(bool *)state = true;
    CHECK_OK(troupe_timer_once(self, 1, 1, m->type, m->body, m->size));
    CHECK_OK(troupe_tell_with_headers(self, to, (troupe_header_list_t){&header, 1}, m->type, m->body, m->size));
    CHECK_OK(troupe_ask(self, to, m->type, m->body, m->size, 1000, on_reply, NULL));
    CHECK_OK(troupe_request(self, TOPIC, NULL, m->type, m->body, m->size, 1000, on_reply, NULL));
    CHECK_OK(troupe_topic_publish(self, TOPIC, NULL, m->type, m->body, m->size));
    CHECK_OK(troupe_topic_publish(self, TOPIC, TROUPE_WITH(publish, .headers = &header, .headers_len = 1), m->type,
                                  m->body, m->size));
    CHECK_OK(troupe_topic_publish(self, TOPIC, TROUPE_WITH(publish, .to = TROUPE_TO_SUBSCRIBERS), m->type, m->body,
                                  m->size));
    CHECK_OK(troupe_send(self, "/user/receiver", NULL, m->type, m->body, m->size));
    CHECK_OK(troupe_send_all(self, "/user/receiver", false, m->type, m->body, m->size));
    CHECK_OK(to.node == troupe_self(self).node ? troupe_tell_selection(self, "/user/rec*", m->type, m->body, m->size)
                                               : troupe_tell(self, to, m->type, m->body, m->size));
    CHECK_OK(troupe_body_create(self, m->type, m->body, m->size, &body));
    CHECK_OK(troupe_tell_shared(self, to, body));
    troupe_body_unref(&body);
    CHECK_OK(troupe_history_append(self, troupe_text_from(HISTORY), &retention, m->type, m->body, m->size));
    CHECK_ERR(troupe_tell(self, to, m->type, NULL, 0), TROUPE_EINVAL);
    return TROUPE_OK;
}

static void begin(uint32_t nodes, uint32_t receiver_node)
{
    seen = (struct relays_seen){0};
    stage_begin(nodes, 0);
    seen.receiver = stage_spawn(receiver_node, &receiver, "receiver");
    stage_sleep(3000);
}

static void tell_number(troupe_ref_t to)
{
    REQUIRE_OK(troupe_port_tell(stage.ports[0], to, troupe_ref_none(),
                                TROUPE_BODY(stage_node(0), load_number, &(load_number_t){VALUE}), 1000));
}

static void an_actor_sends_a_received_message_on_in_every_way(void)
{
    static const troupe_behavior_t relay = {sizeof(relay), .state_size = sizeof(bool), .receive = relay_receive};
    for (uint32_t node = 0; node < 2; node++) {
        begin(2, node);
        tell_number(stage_spawn(0, &relay, NULL));
        stage_sleep(1000);
        CHECK_EQ_U64(seen.numbers, ACTOR_SENDS);
        CHECK_EQ_U64(seen.entries, 1);
        stage_end();
    }
}

static void relay_on_a_thread(troupe_inbox_t *inbox, const troupe_message_t *m)
{
    const troupe_ref_t to = seen.receiver;
    const troupe_header_list_t headers = {&header, 1};
    troupe_port_t *port = stage.ports[0];
    troupe_letter_t *reply = NULL;
    troupe_published_t published;
    troupe_topic_t topic;
    size_t len = 1;
    REQUIRE_OK(troupe_topic_open(stage_node(0), TOPIC, strlen(TOPIC), NULL, &topic));
    CHECK_OK(troupe_port_tell(port, to, troupe_ref_none(), m->type, m->body, m->size, 1000));
    CHECK_OK(troupe_port_publish(port, TOPIC, m->type, m->body, m->size, 1000));
    CHECK_OK(troupe_port_publish_with(port, topic, NULL, m->type, m->body, m->size, 1000));
    CHECK_OK(troupe_port_publish_confirmed(port, topic, NULL, m->type, m->body, m->size, &published));
    CHECK_OK(troupe_inbox_tell(inbox, to, m->type, m->body, m->size, 1000));
    CHECK_OK(troupe_inbox_tell_with_headers(inbox, to, headers, m->type, m->body, m->size, 1000));
    CHECK_OK(troupe_inbox_ask(inbox, to, m->type, m->body, m->size, 1000, &reply));
    troupe_letter_free(&reply);
    CHECK_OK(troupe_inbox_request(inbox, TOPIC, NULL, m->type, m->body, m->size, 1000, &reply, &len));
    troupe_letter_free(&reply);
    CHECK_OK(troupe_inbox_ask_begin(inbox, to, NULL, m->type, m->body, m->size));
    CHECK_OK(troupe_port_history_append(port, HISTORY, &retention, m->type, m->body, m->size, 1000));
    troupe_topic_close(stage_node(0), &topic);
}

static void a_thread_sends_a_received_message_on_in_every_way(void)
{
    for (uint32_t node = 0; node < 2; node++) {
        troupe_letter_t *letter = NULL;
        begin(2, node);
        troupe_inbox_t *inbox = stage_inbox(0, NULL);
        tell_number(troupe_inbox_ref(inbox));
        REQUIRE_OK(troupe_inbox_receive(inbox, 1000, &letter));
        relay_on_a_thread(inbox, troupe_letter_message(letter));
        troupe_letter_free(&letter);
        stage_sleep(1000);
        CHECK_EQ_U64(seen.numbers, THREAD_SENDS);
        CHECK_EQ_U64(seen.entries, 1);
        stage_end();
    }
}

static void append_number(uint32_t node)
{
    REQUIRE_OK(troupe_port_history_append(stage.ports[node], HISTORY, &retention,
                                          TROUPE_BODY(stage_node(node), load_number, &(load_number_t){VALUE}), 1000));
}

static void a_thread_reads_the_messages_of_a_history(void)
{
    troupe_ref_t follower;
    begin(2, 0);
    append_number(0);
    append_number(0);
    stage_sleep(100);
    troupe_inbox_t *inbox = stage_inbox(1, NULL);
    REQUIRE_OK(troupe_inbox_history_subscribe(inbox, HISTORY, TROUPE_WITH(history, .last = 2), &follower));
    for (uint32_t i = 0; i < 2; i++) {
        troupe_letter_t *letter = NULL;
        troupe_history_event_t event;
        REQUIRE_OK(troupe_inbox_receive(inbox, 1000, &letter));
        REQUIRE(troupe_inbox_history_read(inbox, troupe_letter_message(letter), &event));
        check_entry(stage_node(1), &event);
        troupe_letter_free(&letter);
    }
    stage_end();
}

static uint32_t find_owner(void)
{
    for (uint32_t node = 0; node < 3; node++) {
        troupe_history_stats_t stats = {.size = sizeof(stats)};
        REQUIRE_OK(troupe_history_stats(stage_node(node), &stats));
        if (stats.appended > 0) {
            return node;
        }
    }
    CHECK_FAIL("no node keeps the history");
    return 0;
}

static void readers_get_a_gap_when_the_owner_dies_but_not_when_it_stops(void)
{
    for (uint32_t crashes = 0; crashes < 2; crashes++) {
        begin(3, 0);
        (void)stage_spawn(1, &receiver, "receiver");
        (void)stage_spawn(2, &receiver, "receiver");
        append_number(0);
        stage_sleep(3000);
        const uint32_t owner = find_owner();
        troupe_port_close(&stage.ports[owner]);
        REQUIRE_OK((crashes ? troupe_sim_crash : troupe_sim_stop)(stage.sim, owner));
        stage_sleep(30000);
        CHECK_EQ_U64(seen.entries, 3);
        CHECK_EQ_U64(seen.gaps, crashes ? 2 : 0);
        stage_end();
    }
}

static const check_case_t cases[] = {
    CHECK_CASE(an_actor_sends_a_received_message_on_in_every_way),
    CHECK_CASE(a_thread_sends_a_received_message_on_in_every_way),
    CHECK_CASE(a_thread_reads_the_messages_of_a_history),
    CHECK_CASE(readers_get_a_gap_when_the_owner_dies_but_not_when_it_stops),
};

CHECK_MAIN("simulator.relays", cases)
