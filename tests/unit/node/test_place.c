/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The facts on which the proof of a restart rests (base/place.h), with the real kernel. */

#include <troupe/troupe.h>

#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

#include "base/place.h"
#include "support/check.h"

static _Atomic bool is_blocked;

static void only_a_fixed_address_is_a_place(void)
{
    const uint64_t uid = trp_place_make_uid(1, "*", 7000, "a:7000");
    CHECK_EQ_U64(uid & ~TRP_PLACE_MASK, 1);
    CHECK(trp_place_is_shared(uid, trp_place_make_uid(UINT64_MAX, "*", 7000, "a:7000")));
    CHECK_FALSE(trp_place_is_shared(uid, trp_place_make_uid(1, "*", 7001, "a:7000")));
    CHECK_FALSE(trp_place_is_shared(uid, trp_place_make_uid(1, "::1", 7000, "a:7000")));
    CHECK_FALSE(trp_place_is_shared(uid, trp_place_make_uid(1, "*", 7000, "b:7000")));
    CHECK_EQ_U64(trp_place_make_uid(1, "127.0.0.1", 0, "a:7000"), 1);
    CHECK_EQ_U64(trp_place_make_uid(1, "localhost", 7000, "a:7000"), 1);
}

static troupe_err_t block(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    atomic_store(&is_blocked, true);
    while (atomic_load(&is_blocked)) {
        (void)usleep(1000);
    }
    return TROUPE_OK;
}

static troupe_err_t block_soon(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_timer_once(self, 1, 1, TROUPE_TYPE_TEXT, "", 0);
}

static void *stop_at_once(void *node)
{
    (void)!troupe_node_stop(node, 0);
    return NULL;
}

static troupe_err_t start_at(const char *address, troupe_node_t **ret_node)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    options.bind = address;
    options.log_level = TROUPE_LOG_OFF;
    REQUIRE_OK(troupe_node_create(&options, ret_node));
    return troupe_node_start(*ret_node);
}

static void a_stop_keeps_the_port_until_the_last_callback_returns(void)
{
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "slow", .init = block_soon, .receive = block};
    troupe_node_t *node = NULL;
    troupe_node_t *next = NULL;
    troupe_ref_t ref;
    pthread_t thread;
    REQUIRE_OK(start_at("127.0.0.1:0", &node));
    const char *address = troupe_node_address(node);
    REQUIRE_OK(troupe_node_spawn(node, &behavior, NULL, &ref));
    for (uint32_t waited_ms = 0; !atomic_load(&is_blocked); waited_ms++) {
        REQUIRE(waited_ms < 20000);
        (void)usleep(1000);
    }
    REQUIRE(pthread_create(&thread, NULL, stop_at_once, node) == 0);
    (void)usleep(500000); /* The callback outlasts the stop's other steps. */
    CHECK_ERR(start_at(address, &next), TROUPE_EADDRINUSE);
    troupe_node_destroy(&next);
    atomic_store(&is_blocked, false);
    (void)pthread_join(thread, NULL);
    CHECK_OK(start_at(address, &next));
    troupe_node_destroy(&next);
    troupe_node_destroy(&node);
}

static const check_case_t cases[] = {
    CHECK_CASE(only_a_fixed_address_is_a_place),
    CHECK_CASE(a_stop_keeps_the_port_until_the_last_callback_returns),
};

CHECK_MAIN("unit.node.place", cases)
