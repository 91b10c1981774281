/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Groups with a history: numbers, replays and gaps as a client sees them, on one node and on three. */

#include <troupe/troupe.h>

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#include "pubsub/history/history.h"
#include "support/check.h"

#define PATIENCE_MS 30000u
#define TEXT_SIZE 256u
#define ROOM "room.%7"
#define REPLAYED ",\"replay\":true"

typedef struct site {
    troupe_node_t *node;
    troupe_hub_t *hub;
} site_t;

static char epoch[17]; /* Of the last `@join`. */
static _Atomic uint64_t receipts;
static _Atomic uint64_t reached;

/* ---- the program ----------------------------------------------------------------------------- */

static const troupe_hub_broadcast_t said = {
    .to = {.kind = TROUPE_HUB_GROUP, .id = TROUPE_TEXT(ROOM)}, .action = "said"};

/* To the others, confirmed. */
static troupe_err_t on_say(troupe_hub_request_t *request)
{
    troupe_hub_broadcast_t broadcast = said;
    broadcast.data = troupe_hub_json(request->data);
    broadcast.to.except_connection = troupe_hub_connection_id(request->self);
    if (request->session != NULL) {
        broadcast.to.except_session = request->session->id;
    }
    return troupe_hub_broadcast_confirmed(request->self, request->hub, &broadcast, 1);
}

static troupe_err_t on_spoil(troupe_hub_request_t *request)
{
    const troupe_history_retention_t retention = {.len_max = 3};
    const trp_history_append_t append = {.topic = troupe_text_from("troupe.hub.hub.room%2E%257"),
                                         .retention = &retention,
                                         .type = TROUPE_TYPE_TEXT,
                                         .body = trp_view_from_string("no cast"),
                                         .is_only_note = true};
    return trp_history_append(request->self, &append);
}

static troupe_err_t on_message(troupe_actor_t *self, const troupe_message_t *message, void *context)
{
    const troupe_hub_receipt_t *receipt = troupe_hub_receipt(troupe_hub_of(self), message);
    (void)context;
    CHECK(receipt != NULL && receipt->error == TROUPE_OK);
    reached = receipt != NULL ? receipt->connections : 0;
    receipts++;
    return TROUPE_OK;
}

static bool may_join(troupe_actor_t *self, troupe_text_t group, void *context)
{
    (void)self;
    (void)group;
    (void)context;
    return true;
}

static site_t site_start(const char *bind, const char *seed)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    site_t site = {NULL, NULL};
    options.dispatchers = 2;
    options.bind = bind;
    options.seeds = (troupe_string_list_t){&seed, seed != NULL};
    options.gossip_interval_ms = 50;
    options.stable_after_ms = PATIENCE_MS;
    REQUIRE_OK(troupe_node_create(&options, &site.node));
    REQUIRE_OK(troupe_node_start(site.node));
    return site;
}

static void site_open_hub(site_t *site)
{
    static const troupe_hub_action_t actions[] = {{.name = "say", .run = on_say},
                                                  {.name = "spoil", .run = on_spoil}};
    static const troupe_hub_handler_t chat = {
        .name = "chat", .actions = actions, .action_len = 2, .is_anonymous = true};
    static const troupe_hub_group_rule_t rules[] = {{"room", false, 3, 0}, {"brief", false, 3, 1}};
    troupe_hub_options_t options = TROUPE_HUB_OPTIONS_INIT;
    options.handlers = &chat;
    options.handler_len = 1;
    options.group_rules = rules;
    options.group_rule_len = TRP_ARRAY_LEN(rules);
    options.hooks.may_join = may_join;
    options.hooks.message = on_message;
    REQUIRE_OK(troupe_hub_open(site->node, &options, &site->hub));
}

static site_t site_up(const char *bind, const site_t *seed)
{
    site_t site = site_start(bind, seed != NULL ? troupe_node_address(seed->node) : NULL);
    REQUIRE_OK(troupe_node_wait_up(site.node, PATIENCE_MS));
    site_open_hub(&site);
    return site;
}

static void post(const site_t *site, const char *group, const char *json)
{
    troupe_hub_broadcast_t broadcast = said;
    broadcast.to.id = troupe_text_from(group);
    broadcast.data = troupe_hub_json(troupe_text_from(json));
    CHECK_OK(troupe_hub_post(site->hub, &broadcast, PATIENCE_MS));
}

static void post_numbers(const site_t *site, unsigned first, unsigned last)
{
    char json[16];
    for (unsigned number = first; number <= last; number++) {
        (void)snprintf(json, sizeof(json), "%u", number);
        post(site, ROOM, json);
    }
}

/* ---- clients --------------------------------------------------------------------------------- */

static troupe_hub_probe_t *connect_as(const site_t *site, const char *id)
{
    const troupe_hub_session_t session = {.id = troupe_text_from(id)};
    troupe_hub_probe_t *probe = NULL;
    REQUIRE_OK(troupe_hub_probe_open(site->hub, id != NULL ? &session : NULL, &probe));
    return probe;
}

static troupe_hub_heard_t call(troupe_hub_probe_t *probe, const char *action, const char *data)
{
    troupe_hub_heard_t answer;
    REQUIRE_OK(troupe_hub_probe_call(probe, action, data, PATIENCE_MS, &answer));
    return answer;
}

static const char *next(troupe_hub_probe_t *probe)
{
    troupe_hub_heard_t heard;
    REQUIRE_OK(troupe_hub_probe_next(probe, PATIENCE_MS, &heard));
    return heard.text;
}

static void join(troupe_hub_probe_t *probe, const char *more, unsigned head)
{
    char text[TEXT_SIZE];
    (void)snprintf(text, sizeof(text), "{\"group\":\"%s\"%s}", ROOM, more);
    const char *data = call(probe, "@join", text).data;
    REQUIRE(sscanf(data, "{\"epoch\":\"%16[0-9a-f]", epoch) == 1);
    (void)snprintf(text, sizeof(text), "{\"epoch\":\"%s\",\"seq\":%u}", epoch, head);
    CHECK_STR(data, text);
}

static void join_after(troupe_hub_probe_t *probe, unsigned seq, unsigned head)
{
    char more[64];
    (void)snprintf(more, sizeof(more), ",\"epoch\":\"%s\",\"seq\":%u", epoch, seq);
    join(probe, more, head);
}

static void expect(troupe_hub_probe_t *probe, const char *what, unsigned seq, const char *more)
{
    char text[TEXT_SIZE];
    (void)snprintf(text, sizeof(text),
                   "{\"id\":\"@\",\"action\":%s,\"group\":\"%s\",\"epoch\":\"%s\",\"seq\":%u%s}",
                   what, ROOM, epoch, seq, more);
    CHECK_STR(next(probe), text);
}

static void expect_numbers(troupe_hub_probe_t *probe, unsigned first, unsigned last,
                           const char *more)
{
    char what[32];
    for (unsigned number = first; number <= last; number++) {
        (void)snprintf(what, sizeof(what), "\"said\",\"data\":%u", number);
        expect(probe, what, number, more);
    }
}

/* It was sent nothing more. */
static void disconnect(troupe_hub_probe_t *probe)
{
    CHECK_OK(troupe_hub_probe_send(probe, "ping"));
    CHECK_STR(next(probe), "pong");
    troupe_hub_probe_close(&probe);
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void a_join_gets_what_it_has_missed_or_a_gap(void)
{
    static const char *const foreign[] = {",\"epoch\":\"other\",\"seq\":4",
                                          ",\"epoch\":\"12\",\"seq\":4",
                                          ",\"epoch\":\"0000000000000000\",\"seq\":4"};
    site_t site = site_up(NULL, NULL);
    troupe_hub_probe_t *probe = connect_as(&site, NULL);
    join(probe, "", 0);
    post_numbers(&site, 1, 6);
    expect_numbers(probe, 1, 6, "");
    join(probe, "", 6);
    join_after(probe, 6, 6);
    join(probe, ",\"last\":2", 6);
    expect_numbers(probe, 5, 6, REPLAYED);
    join(probe, ",\"last\":4294967296", 6);
    expect_numbers(probe, 4, 6, REPLAYED);
    join_after(probe, 3, 6);
    expect_numbers(probe, 4, 6, REPLAYED);
    join_after(probe, 1, 6);
    expect(probe, "\"@gap\",\"data\":{\"missed\":2}", 3, REPLAYED);
    expect_numbers(probe, 4, 6, REPLAYED);
    for (size_t i = 0; i < TRP_ARRAY_LEN(foreign); i++) {
        join(probe, foreign[i], 6);
        expect(probe, "\"@gap\",\"data\":{\"missed\":null}", 3, REPLAYED);
        expect_numbers(probe, 4, 6, REPLAYED);
    }
    disconnect(probe);
    troupe_node_destroy(&site.node);
}

static void a_group_keeps_what_its_rule_says_and_a_wrong_join_joins_nothing(void)
{
    static const char *const wrong[] = {"{\"group\":\"x\",\"last\":-1}",
                                        "{\"group\":\"x\",\"seq\":1}",
                                        "{\"group\":\"x\",\"epoch\":\"a\"}"};
    site_t site = site_up(NULL, NULL);
    troupe_hub_probe_t *probe = connect_as(&site, NULL);
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        CHECK_STR(call(probe, "@join", wrong[i]).error, "troupe:error:invalid-request");
    }
    CHECK_STR(call(probe, "@join", "{\"group\":\"plain\",\"last\":1}").data, "");
    post(&site, "x", "0");
    post(&site, "plain", "1");
    CHECK_STR(next(probe), "{\"id\":\"@\",\"action\":\"said\",\"data\":1}");
    (void)call(probe, "@join", "{\"group\":\"brief\"}");
    post(&site, "brief", "1");
    CHECK_NOT_NULL(strstr(next(probe), "\"seq\":1}"));
    check_pause(20);
    CHECK_NOT_NULL(strstr(call(probe, "@join", "{\"group\":\"brief\",\"last\":1}").data, ":1}"));
    disconnect(probe);
    troupe_node_destroy(&site.node);
}

static void who_is_excepted_gets_the_number_alone(void)
{
    site_t site = site_up(NULL, NULL);
    troupe_hub_probe_t *probes[] = {connect_as(&site, NULL), connect_as(&site, "ann"),
                                    connect_as(&site, "ann")};
    troupe_hub_probe_t *outsider = connect_as(&site, "ann");
    receipts = 0;
    for (size_t i = 0; i < 3; i++) {
        join(probes[i], "", 0);
    }
    for (unsigned i = 0; i < 2; i++) {
        (void)call(probes[i], "chat:say", NULL);
        CHECK_EVENTUALLY(receipts == i + 1, PATIENCE_MS);
        CHECK_EQ_U64(reached, 2 - i);
    }
    for (size_t i = 0; i < 3; i++) {
        join_after(probes[i], 0, 2);
        for (unsigned n = 0; n < 4; n++) {
            const bool is_own = (n % 2 == 0) == (i == 0);
            expect(probes[i], is_own ? "\"@skip\"" : "\"said\"", 1 + n % 2, n < 2 ? "" : REPLAYED);
        }
        disconnect(probes[i]);
    }
    CHECK_EQ_U64(receipts, 2);
    disconnect(outsider);
    troupe_node_destroy(&site.node);
}

static void an_entry_that_is_no_broadcast_is_counted_and_skipped(void)
{
    site_t site = site_up(NULL, NULL);
    troupe_hub_probe_t *probe = connect_as(&site, NULL);
    troupe_hub_info_t info = {.size = sizeof(info)};
    (void)call(probe, "chat:spoil", NULL);
    CHECK_EVENTUALLY(troupe_hub_get(site.hub, &info) == TROUPE_OK && info.dropped > 0, PATIENCE_MS);
    join(probe, ",\"last\":1", 1);
    expect(probe, "\"@skip\"", 1, REPLAYED);
    disconnect(probe);
    troupe_node_destroy(&site.node);
}

static void large_replays_are_bounded_and_paced(void)
{
    static char json[900000];
    site_t site = site_up(NULL, NULL);
    troupe_hub_probe_t *probe = connect_as(&site, NULL);
    memset(json, 'x', sizeof(json) - 1);
    json[0] = json[sizeof(json) - 2] = '"';
    join(probe, "", 0);
    for (int i = 0; i < 3; i++) {
        post(&site, ROOM, json);
        (void)next(probe);
    }
    const uint64_t begun_ms = check_now_ms();
    for (int i = 0; i < 2; i++) {
        join_after(probe, 0, 3);
        expect(probe, "\"@gap\",\"data\":{\"missed\":1}", 1, REPLAYED);
        CHECK_GT_U64(strlen(next(probe)), sizeof(json));
        CHECK_GT_U64(strlen(next(probe)), sizeof(json));
    }
    CHECK_GE_U64(check_now_ms() - begun_ms, 150);
    disconnect(probe);
    troupe_node_destroy(&site.node);
}

static void send_joins(troupe_hub_probe_t *probe, unsigned len)
{
    for (unsigned i = 0; i < len; i++) {
        CHECK_OK(troupe_hub_probe_send(
            probe, "{\"id\":\"j\",\"action\":\"@join\",\"data\":{\"group\":\"room\"}}"));
    }
}

/* A node that finds no cluster answers no replays. */
static void joins_that_wait_end_with_their_membership_connection_or_node(void)
{
    site_t site = site_start("127.0.0.1:0", "127.0.0.1:1");
    site_open_hub(&site);
    troupe_hub_probe_t *gone = connect_as(&site, NULL);
    troupe_hub_probe_t *probe = connect_as(&site, NULL);
    send_joins(gone, 2);
    disconnect(gone);
    send_joins(probe, 12);
    check_pause(20); /* Most likely they have been asked for by now; the end is the same if not. */
    (void)call(probe, "@leave", "{\"group\":\"room\"}");
    for (int i = 0; i < 12; i++) {
        CHECK_STR(next(probe), "{\"id\":\"j\"}");
    }
    send_joins(probe, 1);
    disconnect(probe);
    troupe_node_destroy(&site.node);
}

static bool is_keeper(const site_t *site)
{
    troupe_history_stats_t stats = {.size = sizeof(stats)};
    CHECK_OK(troupe_history_stats(site->node, &stats));
    return stats.histories > 0;
}

static void a_client_resumes_on_another_node_when_its_own_stops_or_dies(void)
{
    site_t first = site_up("127.0.0.1:0", NULL);
    troupe_hub_probe_t *probe = connect_as(&first, NULL);
    join(probe, "", 0);
    site_t second = site_up("127.0.0.1:0", &first);
    site_t third = site_up("127.0.0.1:0", &first);
    troupe_hub_probe_t *witness = connect_as(&third, NULL);
    join(witness, "", 0);
    post_numbers(&second, 1, 50);
    expect_numbers(probe, 1, 50, "");
    disconnect(probe);
    post_numbers(&second, 51, 53);
    CHECK_OK(troupe_node_stop(first.node, PATIENCE_MS));
    expect_numbers(witness, 1, 53, "");
    disconnect(witness);

    site_t *heir = is_keeper(&second) ? &second : &third;
    site_t *other = heir == &second ? &third : &second;
    const uint64_t uid = troupe_node_uid(heir->node);
    probe = connect_as(heir, NULL);
    join_after(probe, 50, 53);
    expect_numbers(probe, 51, 53, REPLAYED);
    disconnect(probe);
    troupe_node_destroy(&heir->node);
    (void)!troupe_cluster_down(other->node, uid); /* It may have been removed already. */

    probe = connect_as(other, NULL);
    join_after(probe, 53, 0);
    expect(probe, "\"@gap\",\"data\":{\"missed\":null}", 0, REPLAYED);
    disconnect(probe);
    troupe_node_destroy(&first.node);
    troupe_node_destroy(&other->node);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_join_gets_what_it_has_missed_or_a_gap),
    CHECK_CASE(a_group_keeps_what_its_rule_says_and_a_wrong_join_joins_nothing),
    CHECK_CASE(who_is_excepted_gets_the_number_alone),
    CHECK_CASE(an_entry_that_is_no_broadcast_is_counted_and_skipped),
    CHECK_CASE(large_replays_are_bounded_and_paced),
    CHECK_CASE(joins_that_wait_end_with_their_membership_connection_or_node),
    CHECK_CASE(a_client_resumes_on_another_node_when_its_own_stops_or_dies),
};

CHECK_MAIN("hub.resume", cases)
