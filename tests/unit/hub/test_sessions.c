/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A refresh or a ban reaches a connection that takes no mail, also from another node. */

#include <troupe/troupe.h>

#include "hub/broadcast/send.h"
#include "support/check.h"

#define PATIENCE_MS 20000u
#define SOON(cond) CHECK_EVENTUALLY(cond, PATIENCE_MS)

static const troupe_text_t ann = TROUPE_TEXT("a\"nn");
static const troupe_text_t staff = TROUPE_TEXT("staff");
static troupe_node_t *nodes[2];
static troupe_hub_t *hubs[2];
static troupe_hub_probe_t *probes[2]; /* Ann and Bob, on the first node. */

static bool may_join(troupe_actor_t *self, troupe_text_t group, void *context)
{
    (void)context;
    return troupe_text_equal(group, TRP_HUB_TEXT("open")) || troupe_hub_is_member(self, staff);
}

static troupe_err_t on_block(troupe_hub_request_t *request)
{
    CHECK_OK(troupe_hub_join(request->self, TRP_HUB_TEXT("assigned")));
    return troupe_hold(request->self, 10 * PATIENCE_MS);
}

static void begin(size_t node_len)
{
    static const troupe_hub_action_t action = {.name = "block", .run = on_block};
    static const troupe_hub_handler_t handler = {.name = "t", .actions = &action, .action_len = 1};
    const troupe_hub_options_t hub = {
        .size = sizeof(hub), .handlers = &handler, .handler_len = 1, .hooks.may_join = may_join};
    for (size_t i = 0; i < node_len; i++) {
        const char *seed = i > 0 ? troupe_node_address(nodes[0]) : NULL;
        troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
        options.dispatchers = 2;
        options.bind = "127.0.0.1:0";
        options.seeds = (troupe_string_list_t){&seed, i};
        REQUIRE_OK(troupe_node_create(&options, &nodes[i]));
        REQUIRE_OK(troupe_node_start(nodes[i]));
        REQUIRE_OK(troupe_node_wait_up(nodes[i], PATIENCE_MS));
    }
    for (size_t i = node_len; i-- > 0;) {
        REQUIRE_OK(troupe_hub_open(nodes[i], &hub, &hubs[i]));
    }
    for (size_t i = 0; i < 2; i++) {
        const troupe_text_t id = i == 0 ? ann : TRP_HUB_TEXT("bob");
        troupe_hub_heard_t heard;
        REQUIRE_OK(troupe_hub_probe_open(hubs[0], &(troupe_hub_session_t){id, id, &staff, 1}, &probes[i]));
        CHECK_OK(troupe_hub_probe_call(probes[i], "@join", "{\"group\":\"open\"}", PATIENCE_MS, &heard));
        CHECK_OK(troupe_hub_probe_call(probes[i], "@join", "{\"group\":\"secret\"}", PATIENCE_MS, &heard));
        CHECK_OK(troupe_hub_probe_call(probes[i], "t:block", NULL, PATIENCE_MS, &heard));
    }
}

static void finish(void)
{
    CHECK_OK(troupe_hub_disconnect(hubs[0], ann));
    CHECK_OK(troupe_hub_disconnect(hubs[0], TRP_HUB_TEXT("bob")));
    troupe_hub_probe_close(&probes[0]);
    troupe_hub_probe_close(&probes[1]);
    for (size_t i = 0; i < 2 && nodes[i] != NULL; i++) {
        CHECK_OK(troupe_node_stop(nodes[i], PATIENCE_MS));
        troupe_node_destroy(&nodes[i]);
    }
}

static size_t members(const char *group)
{
    const troupe_hub_target_t target = {.kind = TROUPE_HUB_GROUP, .id = troupe_text_from(group)};
    size_t len = 0;
    CHECK_OK(troupe_hub_find(hubs[0], &target, NULL, 0, &len));
    return len;
}

static void a_refresh_overtakes_mail_and_reviews_joined_groups(void)
{
    begin(1);
    CHECK_EQ_U64(members("secret"), 2);
    CHECK_OK(troupe_hub_refresh(hubs[0], ann, NULL, 0));
    SOON(members("staff") == 1 && members("secret") == 1);
    CHECK_EQ_U64(members("open") + members("assigned"), 4);
    finish();
}

static void a_refresh_and_a_ban_reach_another_node(void)
{
    const troupe_text_t groups[] = {TROUPE_TEXT("one"), TROUPE_TEXT("t\\wo")};
    begin(2);
    CHECK_OK(troupe_hub_refresh_all(hubs[1], ann, groups, 2));
    SOON(members("staff") == 1 && members("one") == 1 && members("t\\wo") == 1);
    CHECK_OK(troupe_hub_disconnect(hubs[1], ann));
    SOON(members("open") == 1);
    CHECK_EQ_U64(members("staff"), 1);
    finish();
}

static void a_malformed_order_is_refused_or_counted(void)
{
    static const char *const bad[] = {"", "[]", "1", "[\"\"]", "[\"bob\",1]"};
    troupe_hub_info_t info = {.size = sizeof(info)};
    begin(1);
    CHECK_ERR(troupe_hub_disconnect(NULL, ann), TROUPE_EINVAL);
    CHECK_ERR(troupe_hub_refresh_all(hubs[0], ann, NULL, 1), TROUPE_EINVAL);
    for (size_t i = 0; i < TRP_ARRAY_LEN(bad); i++) {
        const trp_hub_broadcast_t cast = {
            .to = {.kind = TROUPE_HUB_CONNECTION, .id = TROUPE_TEXT(TRP_HUB_ORDER_TARGET)},
            .action = TROUPE_TEXT("@disconnect"),
            .data = troupe_text_from(bad[i])};
        CHECK_OK(trp_hub_post(hubs[0], &cast, PATIENCE_MS));
    }
    SOON(troupe_hub_get(hubs[0], &info) == TROUPE_OK && info.dropped == 2 * TRP_ARRAY_LEN(bad));
    CHECK_EQ_U64(members("open"), 2);
    finish();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_refresh_overtakes_mail_and_reviews_joined_groups),
    CHECK_CASE(a_refresh_and_a_ban_reach_another_node),
    CHECK_CASE(a_malformed_order_is_refused_or_counted),
};

CHECK_MAIN("hub.sessions", cases)
