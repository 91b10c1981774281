/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Whoever is slow lets the others have their turn. What runs in between is counted; the clock only says how long
 * the slow ones are busy. */

#include <string.h>

#include "actor/api/mailbox.h"
#include "actor/scheduler/dispatcher.h"
#include "base/clock.h"
#include "support/runtime.h"

#define SLICE_NS (100 * TRP_NS_PER_US)
#define FIRST_LOOK                                                                                 \
    16u /* Messages of a long activation, and activations of a round, before the clock shows */
#define ROUND_LOOK 8u /* who is slow. */

static const trp_runtime_options_t one_dispatcher = {.dispatchers = 1, .slice_ns = SLICE_NS};

static stage_t stage;
static probe_t starter, slow, other;
static troupe_ref_t starter_ref, slow_ref, other_ref;

static void begin(const trp_runtime_options_t *options)
{
    memset(&starter, 0, sizeof(starter));
    memset(&slow, 0, sizeof(slow));
    memset(&other, 0, sizeof(other));
    stage_open(&stage, options);
    starter_ref = stage_puppet_at(&stage, &starter, 0);
    slow_ref = stage_puppet_at(&stage, &slow, 0);
    other_ref = stage_puppet_at(&stage, &other, 0);
}

static void be_busy(uint64_t time_ns)
{
    const uint64_t end = trp_clock_now() + time_ns;
    while (trp_clock_now() < end) {
    }
}

/* ---- slices ---------------------------------------------------------------------------------- */

#define MAIL_LEN 50u

static uint64_t mail_len; /* What the slow one is to get. */

/* Runs whenever it can, until the slow one is done. */
static troupe_err_t take_turns(troupe_actor_t *self, probe_t *probe, void *argument)
{
    atomic_fetch_add(&probe->number, 1);
    if (atomic_load(&slow.number) < mail_len) {
        puppet_post(self, troupe_self(self), take_turns, argument);
    }
    return TROUPE_OK;
}

/* `sum` counts the messages that came without a turn of the other one since the last. */
static troupe_err_t take_slowly(troupe_actor_t *self, probe_t *probe,
                                const troupe_message_t *message)
{
    static uint64_t turns;
    (void)self;
    (void)message;
    be_busy(2 * SLICE_NS);
    uint64_t now = atomic_load(&other.number);
    atomic_fetch_add(&probe->sum, atomic_fetch_add(&probe->number, 1) > 0 && now == turns);
    turns = now;
    return TROUPE_OK;
}

static troupe_err_t send_mail(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    puppet_post(self, other_ref, take_turns, NULL);
    for (uint64_t i = 0; i < MAIL_LEN; i++) {
        CHECK_OK(puppet_tell(self, slow_ref, i));
    }
    return TROUPE_OK;
}

static void others_have_their_turn_after_each_message_of_a_slow_actor(void)
{
    begin(&one_dispatcher);
    mail_len = MAIL_LEN;
    slow.on_message = take_slowly;
    CHECK_OK(stage_do(&stage, starter_ref, send_mail, NULL));
    CHECK_EVENTUALLY(atomic_load(&slow.number) == MAIL_LEN, STAGE_PATIENCE_MS);
    CHECK_LT_U64(atomic_load(&slow.sum), FIRST_LOOK);
    /* It is known now. */
    atomic_store(&slow.number, 0);
    atomic_store(&slow.sum, 0);
    CHECK_OK(stage_do(&stage, starter_ref, send_mail, NULL));
    CHECK_EVENTUALLY(atomic_load(&slow.number) == MAIL_LEN, STAGE_PATIENCE_MS);
    CHECK_EQ_U64(atomic_load(&slow.sum), 0);
    stage_close(&stage);
}

/* ---- rounds ---------------------------------------------------------------------------------- */

#define CROWD 50u

static probe_t crowd;
static troupe_ref_t crowd_refs[CROWD];
static _Atomic bool is_posted, is_heard;

/* The first waits until there is something to be heard, and all are slow until it is. */
static troupe_err_t work_in_crowd(troupe_actor_t *self, probe_t *probe,
                                  const troupe_message_t *message)
{
    (void)self;
    (void)message;
    if (atomic_fetch_add(&probe->number, 1) == 0) {
        CHECK_TRUE(CHECK_WAIT(atomic_load(&is_posted), STAGE_PATIENCE_MS));
    }
    if (!atomic_load(&is_heard)) {
        be_busy(2 * TRP_ROUND_NS);
    }
    return TROUPE_OK;
}

static troupe_err_t tell_crowd(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    for (uint64_t i = 0; i < CROWD; i++) {
        CHECK_OK(puppet_tell(self, crowd_refs[i], i));
    }
    return TROUPE_OK;
}

static void hear(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    (void)payload;
    (void)size;
    atomic_store(&crowd.sum, atomic_load(&crowd.number));
    atomic_store(&is_heard, true);
}

/* How many of the crowd have their turn before their dispatcher listens to another thread. */
static uint64_t turns_before_hearing(void)
{
    atomic_store(&crowd.number, 0);
    atomic_store(&is_posted, false);
    atomic_store(&is_heard, false);
    stage_post(&stage, starter_ref, tell_crowd, NULL);
    CHECK_EVENTUALLY(atomic_load(&crowd.number) > 0, STAGE_PATIENCE_MS);
    CHECK_OK(trp_runtime_post(stage.node.runtime, 0, hear, NULL, 0));
    atomic_store(&is_posted, true);
    CHECK_EVENTUALLY(atomic_load(&crowd.number) == CROWD, STAGE_PATIENCE_MS);
    CHECK_TRUE(atomic_load(&is_heard));
    return atomic_load(&crowd.sum);
}

static void a_dispatcher_of_slow_actors_listens_to_the_others(void)
{
    begin(&one_dispatcher);
    memset(&crowd, 0, sizeof(crowd));
    crowd.on_message = work_in_crowd;
    for (uint32_t i = 0; i < CROWD; i++) {
        crowd_refs[i] = stage_puppet_at(&stage, &crowd, 0);
    }
    CHECK_LE_U64(turns_before_hearing(), ROUND_LOOK);
    CHECK_EQ_U64(turns_before_hearing(), 1); /* They are known now. */
    stage_close(&stage);
}

/* ---- answers to one that holds ----------------------------------------------------------------- */

#define ASKS 200u
#define THROUGHPUT 20u

static probe_t far;
static troupe_ref_t far_ref;

static troupe_err_t answer(troupe_actor_t *self, probe_t *probe, const troupe_message_t *message)
{
    atomic_fetch_add(&probe->number, 1);
    return troupe_reply(self, message->type, message->body, message->size);
}

/* `sum` is the longest row of answers without a turn of the other one. */
static troupe_err_t take_answer(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                void *context)
{
    static uint64_t turns, row;
    (void)self;
    (void)state;
    (void)context;
    CHECK_OK(reply->error);
    uint64_t now = atomic_load(&other.number);
    row = now == turns ? row + 1 : 1;
    turns = now;
    if (row > atomic_load(&slow.sum)) {
        atomic_store(&slow.sum, row);
    }
    atomic_fetch_add(&slow.number, 1);
    return TROUPE_OK;
}

static troupe_err_t ask_and_hold(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    (void)argument;
    for (uint64_t i = 0; i < ASKS; i++) {
        CHECK_OK(troupe_ask(self, far_ref, TROUPE_TYPE_BYTES, &i, sizeof(i), 3600000, take_answer,
                            NULL));
    }
    return troupe_hold(self, 3600000);
}

/* So that all answers are taken in together. */
static troupe_err_t wait_for_answers(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)self;
    (void)probe;
    (void)argument;
    CHECK_TRUE(CHECK_WAIT(atomic_load(&far.number) == ASKS, STAGE_PATIENCE_MS));
    return TROUPE_OK;
}

static troupe_err_t let_ask(troupe_actor_t *self, probe_t *probe, void *argument)
{
    (void)probe;
    puppet_post(self, slow_ref, ask_and_hold, argument);
    puppet_post(self, other_ref, take_turns, argument);
    puppet_post(self, troupe_self(self), wait_for_answers, argument);
    return TROUPE_OK;
}

static void answers_to_an_actor_that_holds_have_no_more_than_a_turn(void)
{
    const trp_runtime_options_t options = {.dispatchers = 2, .throughput = THROUGHPUT};
    begin(&options);
    mail_len = ASKS;
    memset(&far, 0, sizeof(far));
    far.on_message = answer;
    far_ref = stage_puppet_at(&stage, &far, 1);
    CHECK_OK(stage_do(&stage, starter_ref, let_ask, NULL));
    CHECK_EVENTUALLY(atomic_load(&slow.number) == ASKS, STAGE_PATIENCE_MS);
    CHECK_LE_U64(atomic_load(&slow.sum), THROUGHPUT);
    stage_close(&stage);
}

/* ---- the watchdog's view ----------------------------------------------------------------------- */

static troupe_err_t note_turn(troupe_actor_t *self, probe_t *probe, const troupe_message_t *message)
{
    (void)message;
    be_busy(TRP_NS_PER_US); /* Of quicker ones more go between two looks. */
    uint64_t turn = atomic_load(&trp_core(self->dispatcher)->slices.turn);
    if (atomic_exchange(&probe->number, turn) != turn) {
        atomic_fetch_add(&probe->sum, 1);
    }
    return TROUPE_OK;
}

/* So that many short ones are not taken for a slow one. */
static void a_long_activation_is_many_turns_to_the_watchdog(void)
{
    const trp_runtime_options_t options = {
        .dispatchers = 1, .throughput = 1000, .slice_ns = TRP_NS_PER_S};
    begin(&options);
    mail_len = 0;
    slow.on_message = note_turn;
    CHECK_OK(stage_do(&stage, starter_ref, send_mail, NULL));
    CHECK_EVENTUALLY(probe_count(&slow, PROBE_MESSAGE) == MAIL_LEN, STAGE_PATIENCE_MS);
    CHECK_GE_U64(atomic_load(&slow.sum), MAIL_LEN / FIRST_LOOK);
    stage_close(&stage);
}

/* ---- overtime -------------------------------------------------------------------------------- */

#define BURST_LEN 300u

static troupe_err_t note_taken(troupe_actor_t *self TRP_UNUSED, probe_t *probe,
                               void *argument TRP_UNUSED)
{
    atomic_store(&probe->number, probe_count(&slow, PROBE_MESSAGE));
    return TROUPE_OK;
}

static troupe_err_t send_burst(troupe_actor_t *self, probe_t *probe TRP_UNUSED,
                               void *argument TRP_UNUSED)
{
    troupe_actor_t *receiver = trp_cell_find(self->dispatcher, slow_ref.id);
    receiver->flags &= ~(uint32_t)TRP_CELL_TIMED; /* Its init may have been preempted. */
    for (uint64_t i = 0; i < BURST_LEN; i++) {
        CHECK_OK(puppet_tell(self, slow_ref, i));
    }
    puppet_post(self, other_ref, note_taken, NULL);
    return TROUPE_OK;
}

static uint64_t first_turn_len(uint32_t throughput)
{
    begin(&(trp_runtime_options_t){
        .dispatchers = 1, .throughput = throughput, .slice_ns = 10 * TRP_NS_PER_S});
    CHECK_OK(stage_do(&stage, other_ref, note_taken, NULL));
    CHECK_OK(stage_do(&stage, starter_ref, note_taken, NULL));
    CHECK_OK(stage_do(&stage, starter_ref, send_burst, NULL));
    CHECK_EVENTUALLY(atomic_load(&other.number) > 0, STAGE_PATIENCE_MS);
    stage_close(&stage);
    return atomic_load(&other.number);
}

static void a_quick_actor_takes_a_whole_burst_unless_the_throughput_is_set(void)
{
    CHECK_EQ_U64(first_turn_len(0), BURST_LEN);
    CHECK_EQ_U64(first_turn_len(64), 64);
}

static const check_case_t cases[] = {
    CHECK_CASE(others_have_their_turn_after_each_message_of_a_slow_actor),
    CHECK_CASE(a_dispatcher_of_slow_actors_listens_to_the_others),
    CHECK_CASE(answers_to_an_actor_that_holds_have_no_more_than_a_turn),
    CHECK_CASE(a_long_activation_is_many_turns_to_the_watchdog),
    CHECK_CASE(a_quick_actor_takes_a_whole_burst_unless_the_throughput_is_set),
};

CHECK_MAIN("actor.slice", cases)
