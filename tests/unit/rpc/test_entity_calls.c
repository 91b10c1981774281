/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A stateful entity's calls to an endpoint leave as its tells do: not at all if its callback fails. */

#include "booth.h"

#define PATIENCE_MS 10000u

static troupe_proxy_t *proxy;
static _Atomic int64_t sum;

static troupe_err_t on_sum(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED, const troupe_result_t *result,
                           void *context TRP_UNUSED)
{
    CHECK_OK(result->error);
    atomic_store(&sum, ((const calc_sum_t *)result->reply)->value);
    return TROUPE_OK;
}

static troupe_err_t caller_start(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED)
{
    return TROUPE_OK;
}

/* An empty message makes it fail. */
static troupe_err_t caller_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    const calc_pair_t pair = {1, 2};
    const troupe_request_t note = calc_request(proxy, CALC_NOTE, &pair);
    const troupe_request_t add = calc_request(proxy, CALC_ADD, &pair);
    CHECK_OK(troupe_proxy_send(&note));
    CHECK_OK(troupe_proxy_ask(self, &add, on_sum, NULL));
    return message->size > 0 ? TROUPE_OK : TROUPE_EFAILED;
}

static void a_failed_callback_of_an_entity_calls_no_endpoint(void)
{
    static const troupe_behavior_t caller = {.size = sizeof(caller), .receive = caller_receive};
    booth_t booth;
    troupe_kind_t *kind = NULL;
    troupe_inbox_t *inbox = NULL;
    booth_open(&booth, NULL);
    proxy = booth_proxy(&booth);
    REQUIRE_OK(booth_add(proxy, 1, 1));
    REQUIRE_OK(troupe_kind_offer(
        booth.node, TROUPE_WITH(kind, .name = "caller", .behavior = &caller, .start = caller_start), &kind));
    REQUIRE_OK(troupe_inbox_open(booth.node, NULL, &inbox));
    for (size_t size = 0; size < 2; size++) {
        CHECK_OK(troupe_inbox_entity_tell(inbox, troupe_entity(kind, "a"), TROUPE_TYPE_TEXT, "x", size, PATIENCE_MS));
    }
    CHECK_EVENTUALLY(atomic_load(&sum) == 3, PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&booth_counts.notes), 1);
    CHECK_EQ_U64(atomic_load(&booth_counts.adds), 2);
    troupe_inbox_close(&inbox);
    troupe_proxy_close(&proxy);
    booth_close(&booth);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_failed_callback_of_an_entity_calls_no_endpoint),
};

CHECK_MAIN("rpc.entity_calls", cases)
