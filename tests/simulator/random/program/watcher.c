/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A watcher watches every reader that has begun before it, whether that has ended or not. */

#include "simulator/random/program/program.h"

/* Sets of steps, for each watcher. */
static uint32_t watched[TRP_PLAN_FAULTS_MAX];
static uint32_t signalled[TRP_PLAN_FAULTS_MAX];

static troupe_err_t watcher_init(troupe_actor_t *self, void *state, const void *args)
{
    const step_t *step = *(step_t *const *)args;
    *(const step_t **)state = step;
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        if (!troupe_ref_is_none(program.steps[i].ref)) {
            watched[step->index] |= (uint32_t)STEP_TRY(step, troupe_watch(self, program.steps[i].ref)) << i;
        }
    }
    return step->choices[STEP_STYLE]
               ? troupe_timer_once(self, 1, step->end_ms - step->begin_ms, TROUPE_TYPE_TEXT, "", 0)
               : TROUPE_OK;
}

static troupe_err_t watcher_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    const step_t *step = *(const step_t **)state;
    (void)message;
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        if ((watched[step->index] >> i & 1) != 0) {
            troupe_unwatch(self, program.steps[i].ref);
        }
    }
    watched[step->index] = 0;
    return TROUPE_OK;
}

static troupe_err_t watcher_signal(troupe_actor_t *self, void *state, const troupe_signal_t *signal)
{
    const step_t *step = *(const step_t **)state;
    const step_t *reader = program.steps;
    (void)self;
    while (!troupe_ref_equal(reader->ref, signal->who)) {
        reader++;
    }
    EXPECT("watch", ((watched[step->index] & ~signalled[step->index]) >> reader->index & 1) != 0,
           "watcher %u hears of reader %u twice, or after its unwatch", step->index, reader->index);
    EXPECT("watch", reader->is_ending || step_is_cut_short(reader) || step_is_cut_short(step),
           "watcher %u hears of the end of reader %u, which runs", step->index, reader->index);
    signalled[step->index] |= 1u << reader->index;
    return TROUPE_OK;
}

void watcher_run(step_t *step, troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior),
                                               .state_size = sizeof(step_t *),
                                               .init = watcher_init,
                                               .receive = watcher_receive,
                                               .signal = watcher_signal};
    const troupe_spawn_options_t options = {.size = sizeof(options), .args = &step, .args_size = sizeof(step_t *)};
    STEP_TRY(step, troupe_node_spawn(node, &behavior, &options, NULL));
}

void watcher_audit(const step_t *step)
{
    for (uint32_t i = 0; i < record.plan->faults.len && !step_is_cut_short(step); i++) {
        const step_t *reader = &program.steps[i];
        if ((watched[step->index] >> i & 1) != 0 &&
            (reader->is_ending || troupe_sim_node(record.sim, reader->host) == NULL)) {
            EXPECT("watch", (signalled[step->index] >> i & 1) != 0, "watcher %u never hears of the end of reader %u",
                   step->index, i);
        }
    }
}
