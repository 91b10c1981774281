/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A thread that borrows a sleeping dispatcher must not overtake its own earlier sends. */

#include "actor/scheduler/dispatcher.h"
#include "simulator/stage.h"

static bool has_run;

static void note_run(trp_dispatcher_t *d TRP_UNUSED, void *payload TRP_UNUSED, size_t size TRP_UNUSED)
{
    has_run = true;
}

static bool can_borrow(trp_runtime_t *runtime)
{
    trp_dispatcher_t *d = trp_dispatcher_borrow(runtime, 0);
    if (d != NULL) {
        trp_dispatcher_give_back(d);
    }
    return d != NULL;
}

/* The test stops halfway through a post: the mail is in the injector, and the dispatcher is not yet woken. */
static void a_sleeping_dispatcher_with_injected_mail_is_not_borrowed(void)
{
    stage_begin(1, 64 * MIB);
    trp_runtime_t *runtime = trp_node_runtime(stage_node(0));
    trp_dispatcher_core_t *core = trp_core(runtime->dispatchers[0]);
    stage_sleep(10);
    CHECK(can_borrow(runtime));
    stage_sleep(10);

    trp_message_t *message = trp_task_make(&core->api.pool, &(trp_task_t){.fn = note_run});
    REQUIRE(message != NULL);
    message->target = trp_id_make(0, TRP_SLOT_DISPATCHER, 0);
    trp_injector_push(&core->injector, message);
    CHECK(!can_borrow(runtime));

    trp_waker_wake(&core->channel_set.waker);
    stage_sleep(10);
    CHECK(has_run && can_borrow(runtime));
    stage_end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_sleeping_dispatcher_with_injected_mail_is_not_borrowed),
};

CHECK_MAIN("simulator.borrow", cases)
