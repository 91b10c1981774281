/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Functions that take `self` work in that actor's callbacks, and say so anywhere else. */

#include "support/runtime.h"

static stage_t stage;
static probe_t owner_probe;
static probe_t other_probe;
static troupe_ref_t owner;

static void open_stage(void)
{
    stage_open(&stage, NULL);
    probe_clear(&owner_probe);
    probe_clear(&other_probe);
    owner = stage_puppet_at(&stage, &owner_probe, 0);
}

static troupe_err_t keep_self(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    *(troupe_actor_t **)argument = self;
    return TROUPE_OK;
}

static troupe_err_t no_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                             void *context)
{
    (void)self;
    (void)state;
    (void)reply;
    (void)context;
    return TROUPE_OK;
}

static troupe_err_t no_work(void *context)
{
    (void)context;
    return TROUPE_OK;
}

static troupe_err_t no_done(troupe_actor_t *self, void *state, troupe_err_t result, void *context)
{
    (void)self;
    (void)state;
    (void)result;
    (void)context;
    return TROUPE_OK;
}

/* All that can tell of an error. */
static void check_refused(troupe_actor_t *self, troupe_err_t expected)
{
    uint64_t number = 1;
    void *object = &number;
    troupe_body_t *body = NULL;
    troupe_ref_t ref;
    CHECK_ERR(troupe_tell(self, owner, TROUPE_TYPE_BYTES, &number, sizeof(number)), expected);
    CHECK_ERR(troupe_tell_object(self, owner, TROUPE_TYPE_BYTES, &object), expected);
    CHECK_ERR(troupe_body_create(self, TROUPE_TYPE_BYTES, &number, sizeof(number), &body),
              expected);
    CHECK_ERR(troupe_body_create_object(self, TROUPE_TYPE_BYTES, &object, &body), expected);
    CHECK_ERR(troupe_tell_shared(self, owner, NULL), expected);
    CHECK_ERR(troupe_tell_selection(self, "/user/*", TROUPE_TYPE_BYTES, NULL, 0), expected);
    CHECK_ERR(troupe_forward(self, owner), expected);
    CHECK_ERR(troupe_reply(self, TROUPE_TYPE_BYTES, NULL, 0), expected);
    CHECK_ERR(troupe_ask(self, owner, TROUPE_TYPE_BYTES, NULL, 0, 1000, no_reply, NULL), expected);
    CHECK_ERR(troupe_offload(self, no_work, no_done, NULL), expected);
    CHECK_ERR(troupe_spawn(self, &puppet_behavior, NULL, &ref), expected);
    CHECK_ERR(troupe_timer_once(self, 1, 1, TROUPE_TYPE_BYTES, NULL, 0), expected);
    CHECK_ERR(troupe_timer_every(self, 1, 1, TROUPE_TYPE_BYTES, NULL, 0), expected);
    CHECK_ERR(troupe_receive_timeout(self, 1), expected);
    CHECK_ERR(troupe_hold(self, 1), expected);
    CHECK_ERR(troupe_become(self, puppet_behavior.receive), expected);
    CHECK_ERR(troupe_unbecome(self), expected);
    CHECK_ERR(troupe_stash(self), expected);
    CHECK_ERR(troupe_watch(self, owner), expected);
    CHECK_ERR(troupe_lookup(self, "/user", &ref), expected);
    CHECK_ERR(troupe_events_subscribe(self, 1), expected);
    CHECK_ERR(troupe_router_add(self, owner, owner), expected);
    CHECK_ERR(troupe_router_remove(self, owner, owner), expected);
}

/* What can't: it does nothing. */
static void check_ignored(troupe_actor_t *self)
{
    CHECK_FALSE(troupe_is_inside(self));
    troupe_stop(self);
    troupe_poison(self, owner);
    troupe_kill(self, owner);
    troupe_unstash_all(self);
    troupe_unwatch(self, owner);
    troupe_release(self);
    troupe_timer_cancel_all(self);
    CHECK_FALSE(troupe_timer_cancel(self, 1));
    CHECK_FALSE(troupe_timer_is_active(self, 1));
    CHECK_EQ_U64(troupe_children_len(self), 0);
    CHECK_EQ_U64(troupe_children(self, NULL, 0), 0);
    CHECK_TRUE(troupe_ref_is_none(troupe_sender(self)));
    CHECK_TRUE(troupe_now(self) > 0);
}

static void *foreign_main(void *argument)
{
    check_refused(argument, TROUPE_ETHREAD);
    check_ignored(argument);
    return NULL;
}

/* While the actor's own callback runs: the worst moment. */
static troupe_err_t call_from_thread(troupe_actor_t *self, probe_t *probe, void *argument)
{
    pthread_t thread;
    (void)probe;
    (void)argument;
    CHECK_TRUE(troupe_is_inside(self));
    REQUIRE(pthread_create(&thread, NULL, foreign_main, self) == 0);
    REQUIRE(pthread_join(thread, NULL) == 0);
    return TROUPE_OK;
}

static void another_thread_is_refused(void)
{
    open_stage();
    CHECK_OK(stage_do(&stage, owner, call_from_thread, NULL));
    CHECK_OK(stage_do(&stage, owner, call_from_thread, NULL)); /* It still lives. */
    CHECK_EQ_U64(probe_count(&owner_probe, PROBE_STOP), 0);
    stage_close(&stage);
}

static troupe_err_t call_for_other(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    CHECK_TRUE(self != argument);
    check_refused(argument, TROUPE_ETHREAD);
    check_ignored(argument);
    return TROUPE_OK;
}

static void another_actor_of_the_dispatcher_is_refused(void)
{
    troupe_actor_t *kept = NULL;
    open_stage();
    troupe_ref_t other = stage_puppet_at(&stage, &other_probe, 0);
    CHECK_OK(stage_do(&stage, owner, keep_self, &kept));
    CHECK_OK(stage_do(&stage, other, call_for_other, kept));
    /* Also when the actor of that pointer has gone. */
    troupe_port_kill(stage.port, owner);
    CHECK_TRUE(stage_is_gone(&stage, owner));
    CHECK_OK(stage_do(&stage, other, call_for_other, kept));
    CHECK_EQ_U64(probe_count(&other_probe, PROBE_STOP), 0);
    stage_close(&stage);
}

static troupe_err_t call_for_nobody(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)probe;
    (void)argument;
    check_refused(NULL, TROUPE_EINVAL);
    check_ignored(NULL);
    return TROUPE_OK;
}

static void nobody_is_no_actor(void)
{
    open_stage();
    check_refused(NULL, TROUPE_EINVAL); /* Here, where nobody's callback runs, as well. */
    check_ignored(NULL);
    CHECK_OK(stage_do(&stage, owner, call_for_nobody, NULL));
    stage_close(&stage);
}

static const check_case_t cases[] = {
    CHECK_CASE(another_thread_is_refused),
    CHECK_CASE(another_actor_of_the_dispatcher_is_refused),
    CHECK_CASE(nobody_is_no_actor),
};

CHECK_MAIN("actor.here", cases)
