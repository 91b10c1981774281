/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A struct of options or of results needs no `size`, also within another one. A size that is set must be right. */

#include <troupe/troupe.h>

#include "support/check.h"

static constexpr uint32_t patience_ms = 10000;

static troupe_err_t echo_receive(troupe_actor_t *self, void *, const troupe_message_t *message)
{
    return troupe_reply(self, message->type, message->body, message->size);
}

static const troupe_behavior_t echo = {.receive = echo_receive};

static troupe_node_t *start_node(void)
{
    troupe_node_t *node = nullptr;
    REQUIRE_OK(troupe_node_create(&(troupe_node_options_t){.dispatchers = 1}, &node));
    REQUIRE_OK(troupe_node_start(node));
    return node;
}

static void zeroed_options_are_the_defaults(void)
{
    troupe_node_t *node = start_node();
    troupe_ref_t spawned;
    troupe_ref_t found;
    troupe_inbox_t *inbox = nullptr;
    troupe_letter_t *reply = nullptr;

    REQUIRE_OK(troupe_node_spawn(node, &echo, &(troupe_spawn_options_t){.name = "billing"}, &spawned));
    REQUIRE_OK(troupe_node_lookup(node, "/user/billing", &found));
    CHECK(troupe_ref_equal(spawned, found));

    REQUIRE_OK(troupe_inbox_open(node, &(troupe_inbox_options_t){}, &inbox));
    CHECK_OK(troupe_inbox_subscribe(inbox, "news", &(troupe_subscribe_options_t){.group = "readers"}));
    CHECK_OK(troupe_inbox_ask(inbox, spawned, TROUPE_TYPE_TEXT, "tea", 3, patience_ms, &reply));

    troupe_letter_free(&reply);
    troupe_inbox_close(&inbox);
    troupe_node_destroy(&node);
}

static void a_zeroed_result_is_filled_and_keeps_its_size(void)
{
    troupe_node_t *node = start_node();
    troupe_stats_t zeroed = {};
    troupe_stats_t sized = {.size = sizeof(sized)};

    CHECK_OK(troupe_node_stats(node, patience_ms, &zeroed));
    CHECK_OK(troupe_node_stats(node, patience_ms, &sized));
    CHECK(zeroed.dispatchers > 0 && zeroed.dispatchers == sized.dispatchers);
    CHECK_EQ_U64(zeroed.size, 0);
    CHECK_EQ_U64(sized.size, sizeof(sized));
    troupe_node_destroy(&node);
}

static void nested_options_need_no_size_but_a_wrong_one_is_refused(void)
{
    troupe_node_t *node = start_node();
    troupe_listener_options_t options = {.address = "127.0.0.1:0", .session.behavior = &echo};
    troupe_ref_t listener;

    size_t *const sizes[] = {&options.size, &options.session.size, &options.session.framing.size};
    for (size_t i = 0; i < sizeof(sizes) / sizeof(sizes[0]); i++) {
        *sizes[i] = 1;
        CHECK_ERR(troupe_node_listen(node, &options, &listener), TROUPE_EINVAL);
        *sizes[i] = 0;
    }
    REQUIRE_OK(troupe_node_listen(node, &options, &listener));

    troupe_listener_info_t info = {.size = sizeof(info) - 1};
    CHECK_ERR(troupe_listener_get(node, listener, &info), TROUPE_EINVAL);
    CHECK_EQ_STR(info.address, "");
    info.size = 0;
    CHECK_OK(troupe_listener_get(node, listener, &info));
    CHECK(info.address[0] != '\0');
    troupe_node_destroy(&node);
}

static const check_case_t cases[] = {
    CHECK_CASE(zeroed_options_are_the_defaults),
    CHECK_CASE(a_zeroed_result_is_filled_and_keeps_its_size),
    CHECK_CASE(nested_options_need_no_size_but_a_wrong_one_is_refused),
};

CHECK_MAIN("gateway.plain_structs", cases)
