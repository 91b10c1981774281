/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whatever a durable entity sends waits for its commit, stays behind its earlier tells, and ends with a failed callback. */

#include <troupe/backplane.h>
#include <troupe/gateway.h>
#include <troupe/hub.h>

#include "simulator/counter.h"

#define TOPIC "news"
#define PATH "/user/listener"
#define COMMIT_MS 400u

typedef enum form {
    BY_HANDLE,
    BY_NAME,
    LARGE,
    WITH_HEADERS,
    SHARED,
    TO_GROUPS,
    CONFIRMED,
    REQUEST,
    HISTORY,
    TO_PATH,
    TO_ALL_PATHS,
    SELECTION,
    FORWARD,
    HUB, /* From here on, the listener is not the receiver. */
    HUB_CONFIRMED,
    HUB_HISTORY,
    HUB_BACKPLANE,
    AUDIENCE,
    FORMS,
    POISON,
    TWO_HANDLERS,
    IN_STOP,
} form_t;

static struct sends_seen {
    form_t form;
    troupe_ref_t listener;
    troupe_topic_t topic;
    troupe_hub_t *hub;
    troupe_hub_probe_t *probe;
    troupe_audience_t *audience;
    uint32_t tells;
    uint32_t news;
    uint64_t confirmations;
    bool has_overtaken;
    bool has_ended;
} seen;

static troupe_err_t listener_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    CHECK_OK(troupe_put(self, TROUPE_WITH(subscribe, .no_ack = true)));
    return troupe_topic_subscribe(self, TOPIC,
                                  TROUPE_WITH(subscribe, .group = seen.form == TO_GROUPS ? "group" : NULL));
}

static troupe_err_t listener_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    troupe_text_t value;
    if (is_command(message, "tell")) {
        seen.tells++;
        return TROUPE_OK;
    }
    CHECK(troupe_message_header(self, "name", &value) == (seen.form == WITH_HEADERS));
    CHECK((troupe_time_left_ms(self) != TROUPE_NO_DEADLINE) == (seen.form == REQUEST));
    seen.has_overtaken |= seen.tells == 0;
    seen.news++;
    return TROUPE_OK;
}

static void listener_stop(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, troupe_err_t reason TRP_UNUSED)
{
    seen.has_ended = true;
}

static troupe_err_t ignore_reply(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                 const troupe_reply_t *reply TRP_UNUSED, void *context TRP_UNUSED)
{
    return TROUPE_OK;
}

static troupe_err_t send_shared(troupe_actor_t *self)
{
    troupe_body_t *body = NULL;
    TROUPE_TRY(troupe_body_create(self, TROUPE_TYPE_TEXT, "paid", 4, &body));
    troupe_err_t err = TROUPE_OK;
    if (seen.form == SHARED) {
        err = troupe_publish_shared(self, seen.topic, body);
    } else if (seen.form == TO_GROUPS) {
        err = troupe_publish_with(self, seen.topic, TROUPE_WITH(publish, .to = TROUPE_TO_GROUPS), TROUPE_TYPE_TEXT,
                                  "paid", 4);
    } else {
        err = troupe_publish_confirmed(self, seen.topic, NULL, body);
    }
    troupe_body_unref(&body);
    return err;
}

static troupe_err_t send_news(troupe_actor_t *self)
{
    static const char large[100000];
    static const troupe_header_t header = {TROUPE_TEXT("name"), TROUPE_TEXT("value")};
    const troupe_hub_target_t room = {.kind = TROUPE_HUB_GROUP, .id = TROUPE_TEXT("room")};
    const troupe_hub_broadcast_t broadcast = {.to = room, .action = "paid"};
    const troupe_type_t text = TROUPE_TYPE_TEXT;
    switch (seen.form) {
    case BY_HANDLE:
        return troupe_publish(self, seen.topic, text, "paid", 4);
    case BY_NAME:
        return troupe_topic_publish(self, TOPIC, NULL, text, "paid", 4);
    case LARGE:
        return troupe_publish(self, seen.topic, TROUPE_TYPE_BLOB, large, sizeof(large));
    case WITH_HEADERS:
        return troupe_publish_with(self, seen.topic, TROUPE_WITH(publish, .headers = &header, .headers_len = 1), text,
                                   "paid", 4);
    case REQUEST:
        return troupe_request(self, TOPIC, NULL, text, "paid", 4, 5000, ignore_reply, NULL);
    case HISTORY:
        return troupe_history_append(self, troupe_text_from(TOPIC), &(troupe_history_retention_t){0}, text, "paid", 4);
    case TO_PATH:
        return troupe_send(self, PATH, NULL, text, "paid", 4);
    case TO_ALL_PATHS:
        return troupe_send_all(self, PATH, false, text, "paid", 4);
    case SELECTION:
        return troupe_tell_selection(self, "/user/listen*", text, "paid", 4);
    case FORWARD:
        return troupe_forward(self, seen.listener);
    case HUB:
    case HUB_HISTORY:
    case HUB_BACKPLANE:
        return troupe_hub_broadcast(self, seen.hub, &broadcast);
    case HUB_CONFIRMED:
        return troupe_hub_broadcast_confirmed(self, seen.hub, &broadcast, 1);
    case AUDIENCE:
        return troupe_audience_send(self, seen.audience, "paid", 4);
    case POISON:
        troupe_poison(self, seen.listener);
        return TROUPE_OK;
    case TWO_HANDLERS:
        troupe_handler_end(self);
        return troupe_tell(self, seen.listener, text, "paid", 4);
    default:
        return send_shared(self);
    }
}

static troupe_err_t payer_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const troupe_hub_receipt_t *receipt = troupe_hub_receipt(seen.hub, message);
    if (receipt != NULL || message->type.id == TROUPE_TYPE_PUBLISHED.id) {
        seen.confirmations +=
            receipt != NULL ? receipt->connections : ((const troupe_published_t *)message->body)->subscribers;
        return TROUPE_OK;
    }
    if (!is_command(message, "pay")) {
        return counter_receive(self, state, message);
    }
    CHECK_OK(counter_add(self, state));
    CHECK_OK(troupe_tell(self, seen.listener, TROUPE_TYPE_TEXT, "tell", 4));
    CHECK_OK(send_news(self));
    return is_command(message, "pay and fail") ? TROUPE_EFAILED : TROUPE_OK;
}

/* ---- the hub and its backplane --------------------------------------------------------------- */

static troupe_err_t backplane_start(troupe_backplane_t *backplane TRP_UNUSED, troupe_backplane_host_t *host)
{
    host->connected(host);
    return TROUPE_OK;
}

static troupe_err_t backplane_publish(troupe_backplane_t *backplane TRP_UNUSED, const void *envelope, size_t size)
{
    seen.news += memmem(envelope, size, "paid", 4) != NULL;
    return TROUPE_OK;
}

static void backplane_end(troupe_backplane_t *backplane TRP_UNUSED)
{
}

static troupe_err_t join_room(troupe_hub_request_t *request)
{
    return troupe_hub_join(request->self, troupe_text_from("room"));
}

static void open_hub(troupe_node_t *node)
{
    static troupe_backplane_t backplane = {sizeof(backplane), backplane_start, backplane_publish,
                                           backplane_end,     backplane_end,   {0}};
    static const troupe_hub_group_rule_t rule = {.prefix = "", .history_len = 10};
    static const troupe_hub_action_t action = {.name = "join", .run = join_room};
    static const troupe_hub_handler_t handler = {
        .name = "room", .actions = &action, .action_len = 1, .is_anonymous = true};
    troupe_hub_heard_t heard;
    REQUIRE_OK(troupe_hub_open(node,
                               TROUPE_WITH(hub, .handlers = &handler, .handler_len = 1, .group_rules = &rule,
                                           .group_rule_len = seen.form == HUB_HISTORY,
                                           .backplane = seen.form == HUB_BACKPLANE ? &backplane : NULL),
                               &seen.hub));
    if (seen.form != HUB_BACKPLANE) {
        REQUIRE_OK(troupe_hub_probe_open(seen.hub, NULL, &seen.probe));
        REQUIRE_OK(troupe_hub_probe_call(seen.probe, "room:join", NULL, 1000, &heard));
    }
}

static void payer_stop(troupe_actor_t *self, void *state, troupe_err_t reason TRP_UNUSED)
{
    if (seen.form == IN_STOP) {
        CHECK_OK(counter_add(self, state));
        CHECK_OK(troupe_publish(self, seen.topic, TROUPE_TYPE_TEXT, "paid", 4));
    }
}

/* ---- the cases ------------------------------------------------------------------------------- */

static void begin(form_t form)
{
    static const troupe_behavior_t payer = {
        .size = sizeof(payer), .state_size = sizeof(uint64_t), .receive = payer_receive, .stop = payer_stop};
    static const troupe_behavior_t listener = {
        .size = sizeof(listener), .init = listener_init, .receive = listener_receive, .stop = listener_stop};
    seen = (struct sends_seen){.form = form};
    scene_prepare(1, true);
    scene.kind.behavior = &payer;
    scene_begin();
    troupe_node_t *node = troupe_sim_node(scene.sim, 0);
    REQUIRE_OK(troupe_node_spawn(node, &listener, TROUPE_WITH(spawn, .name = "listener"), &seen.listener));
    REQUIRE_OK(troupe_topic_open(node, TOPIC, strlen(TOPIC), NULL, &seen.topic));
    if (form >= HUB && form <= HUB_BACKPLANE) {
        open_hub(node);
    } else if (form == AUDIENCE) {
        REQUIRE_OK(troupe_audience_open(node, TROUPE_WITH(audience, .is_paced = false), &seen.audience));
    }
    (void)scene_do(0, "a", "get?");
    REQUIRE_OK(troupe_sim_store_delay(scene.sim, 0, COMMIT_MS));
}

static uint64_t count_news(void)
{
    troupe_hub_heard_t heard;
    troupe_audience_info_t info = {.size = sizeof(info)};
    while (seen.probe != NULL && troupe_hub_probe_next(seen.probe, 1, &heard) == TROUPE_OK) {
        seen.news += strcmp(heard.action, "paid") == 0;
    }
    CHECK_OK(seen.audience != NULL ? troupe_audience_get(seen.audience, &info) : TROUPE_OK);
    return seen.news + info.frames;
}

static void end(void)
{
    troupe_hub_probe_close(&seen.probe);
    troupe_audience_close(&seen.audience);
    scene_check_balance(0);
    scene_end();
}

static void every_form_of_send_waits_for_the_commit(void)
{
    for (form_t form = 0; form < FORMS; form++) {
        begin(form);
        scene_tell(0, "a", "pay");
        troupe_sim_sleep(scene.sim, COMMIT_MS / 2);
        const uint64_t early = count_news();
        troupe_sim_sleep(scene.sim, 5 * COMMIT_MS);
        if (early != 0 || count_news() != 1 || seen.has_overtaken) {
            CHECK_FAIL("form %u: %u early, %u in all", form, (unsigned)early, (unsigned)count_news());
        }
        CHECK_EQ_U64(seen.confirmations, form == CONFIRMED || form == HUB_CONFIRMED);
        end();
    }
}

static void a_publish_beside_a_last_save_reaches_the_actors_of_a_stopping_node(void)
{
    begin(IN_STOP);
    CHECK_OK(troupe_node_stop(troupe_sim_node(scene.sim, 0), TROUPE_STOP_DEFAULT));
    CHECK_EQ_U64(seen.news, 1);
    scene_end();
}

static void no_form_of_send_tells_of_a_write_that_was_discarded(void)
{
    for (form_t form = 0; form < FORMS; form++) {
        begin(form);
        scene_tell(0, "a", "pay and fail");
        troupe_sim_sleep(scene.sim, 5 * COMMIT_MS);
        CHECK_EQ_U64(scene_do(0, "a", "get?").count, 0);
        if (count_news() != 0) {
            CHECK_FAIL("form %u has left", form);
        }
        end();
    }
}

static void no_form_of_send_tells_of_a_write_that_the_store_has_refused(void)
{
    for (form_t form = 0; form < FORMS; form++) {
        begin(form);
        REQUIRE_OK(troupe_sim_store_full(scene.sim, true));
        scene_tell(0, "a", "pay");
        troupe_sim_sleep(scene.sim, 20 * COMMIT_MS);
        if (count_news() != 0) {
            CHECK_FAIL("form %u has left", form);
        }
        end();
    }
}

static void a_poison_stays_behind_the_entitys_tells(void)
{
    begin(POISON);
    scene_tell(0, "a", "pay");
    troupe_sim_sleep(scene.sim, 5 * COMMIT_MS);
    CHECK(seen.has_ended);
    CHECK_EQ_U64(seen.tells, 1);
    end();
}

static void a_failure_after_the_end_of_a_handler_discards_only_what_follows(void)
{
    begin(TWO_HANDLERS);
    scene_tell(0, "a", "pay and fail");
    troupe_sim_sleep(scene.sim, 5 * COMMIT_MS);
    CHECK_EQ_U64(scene_do(0, "a", "get?").count, 1);
    CHECK_EQ_U64(seen.tells, 1);
    CHECK_EQ_U64(seen.news, 0);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(every_form_of_send_waits_for_the_commit),
    CHECK_CASE(a_publish_beside_a_last_save_reaches_the_actors_of_a_stopping_node),
    CHECK_CASE(no_form_of_send_tells_of_a_write_that_was_discarded),
    CHECK_CASE(no_form_of_send_tells_of_a_write_that_the_store_has_refused),
    CHECK_CASE(a_poison_stays_behind_the_entitys_tells),
    CHECK_CASE(a_failure_after_the_end_of_a_handler_discards_only_what_follows),
};

CHECK_MAIN("simulator.entity_sends", cases)
