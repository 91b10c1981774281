/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A receiver that waits in turn, for credit or for an answer. Its notices name that wait, so that senders find cycles. */

#include "actor/behavior/ask_probe.h"
#include "actor/flow/receiver/congestion.h"
#include "actor/flow/sender/throttle.h"

constexpr uint64_t WAITS_ROOT_NS = 300 * TRP_NS_PER_MS; /* How long a reader's wait stays valid. */

/* Whether a reader of the inbox has had to wait since the last sample, and still would. */
static bool waits_has_waiting_reader(trp_dispatcher_t *d, troupe_actor_t *cell, trp_wait_root_t *ret_root)
{
    trp_throttles_t *throttles = &trp_runtime_core(d->runtime)->throttles;
    const trp_payer_t inbox = {
        .ref = trp_dispatcher_ref(d, cell->id), .now = d->now, .is_congested = true, .is_asked = true};
    const uint64_t key = trp_throttle_take_reader(throttles, cell->id);
    if (key == 0) {
        return false;
    }

    const trp_credit_verdict_t verdict = trp_throttle_judge(throttles, key, &inbox, ret_root);
    if (verdict == TRP_CREDIT_CYCLE || verdict == TRP_CREDIT_OVERDRAW) {
        trp_congestion_overdraw(d, cell, key, verdict);
    }

    return verdict == TRP_CREDIT_WAIT;
}

uint64_t trp_waits_pass_credit(trp_dispatcher_t *d, trp_congestion_t *congestion, uint64_t taken)
{
    const int64_t left = trp_throttle_peek(&trp_runtime_core(d->runtime)->throttles, congestion->owed_key);
    const int64_t len = congestion->controller.sample.len;
    if (left == INT64_MAX) {
        congestion->owed_key = 0;
        return 0;
    }

    if (left > len) {
        return (uint64_t)(left - len + 1) / 2;
    }

    /* Other senders may use all credit, so an actor that keeps up without an overdraft gets mail to compete for it. */
    const bool keeps_up = len == 0 && (congestion->cell->flags & TRP_CELL_PAUSED) == 0 &&
                          d->now >= congestion->owed_at + TRP_CONTROLLER_IDLE_NS;
    return keeps_up ? taken + 1 : 0;
}

bool trp_waits_check(trp_dispatcher_t *d, trp_congestion_t *congestion, bool has_progress)
{
    troupe_actor_t *cell = congestion->cell;
    trp_wait_root_t root = congestion->root;
    if (trp_congestion_is_inbox(cell) && waits_has_waiting_reader(d, cell, &root)) {
        congestion->root_at = d->now;
        if (!has_progress) {
            (void)trp_ask_probe_mail(d, cell, root);
        }
    } else if (trp_congestion_is_inbox(cell)) {
        if (has_progress || d->now > congestion->root_at + WAITS_ROOT_NS) {
            root = (trp_wait_root_t){};
        }
    } else if ((cell->flags & TRP_CELL_PAUSED) == 0) {
        root = (trp_wait_root_t){};
    }

    trp_congestion_set_root(d, cell, root);
    const bool is_waiting = root.depth > 0 || (cell->flags & TRP_CELL_PARKED) != 0;
    if (has_progress || is_waiting) {
        congestion->is_stalled = false;
    }
    return is_waiting;
}

static void waits_expire_question(trp_congestion_t *congestion)
{
    if (congestion->question.root.depth > 0 &&
        congestion->question.taken != trp_congestion_backlog(congestion->cell).taken) {
        congestion->question = (trp_open_question_t){};
    }
}

trp_wait_root_t trp_waits_root(trp_dispatcher_t *d, trp_congestion_t *congestion)
{
    waits_expire_question(congestion);
    if (congestion->root.depth > 0) {
        return congestion->root;
    }
    if (congestion->question.root.depth > 0) {
        return congestion->question.root;
    }

    const trp_payer_t self = {.ref = trp_dispatcher_ref(d, congestion->cell->id), .now = d->now};
    const uint64_t key = congestion->owed_key != 0 ? congestion->owed_key : congestion->overdrawn_key;
    trp_wait_root_t root = {.actor = self.ref, .depth = 0};
    if (key != 0 && trp_throttle_judge(&trp_runtime_core(d->runtime)->throttles, key, &self, &root) == TRP_CREDIT_GO) {
        congestion->overdrawn_key = 0;
    }
    return root;
}

static bool waits_root_equal(trp_wait_root_t a, trp_wait_root_t b)
{
    return a.depth == b.depth && a.is_asked == b.is_asked && troupe_ref_equal(a.actor, b.actor);
}

void trp_congestion_set_root(trp_dispatcher_t *d, troupe_actor_t *cell, trp_wait_root_t root)
{
    trp_congestion_t *congestion = trp_congestion_of(cell);
    if (congestion == nullptr || waits_root_equal(root, congestion->root)) {
        return;
    }

    congestion->root = root;
    congestion->renew_at = 0;
    if (!trp_sources_is_empty(&congestion->sources) && root.depth > 0) {
        trp_congestion_arm(d, congestion, 0);
    }
}

/* The asked actor is the root at first, which finds most cycles at once. If its own chain of waits turns out to be
 * longer, that chain has another question in it, and its root is passed on. */
void trp_congestion_await(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_ref_t asked, trp_wait_root_t root)
{
    trp_congestion_t *congestion = trp_congestion_of(cell);
    /* A receiver that keeps its pace has asked without waiting. The probe is repeated. */
    if (!congestion->waits_for_answers && !trp_controller_is_overdue(&congestion->controller)) {
        return;
    }

    congestion->waits_for_answers = true;
    const bool is_due = congestion->renew_at == 0; /* Further probes must not put the sample off. */
    waits_expire_question(congestion);
    if (!troupe_ref_equal(asked, congestion->question.asked) || root.depth <= TRP_REROOT_DEPTH) {
        root = (trp_wait_root_t){.actor = asked, .depth = TRP_REROOT_DEPTH};
    }

    root.is_asked = true;
    congestion->question =
        (trp_open_question_t){.asked = asked, .root = root, .taken = trp_congestion_backlog(cell).taken};
    congestion->renew_at = 0;

    if (!is_due) {
        trp_congestion_arm(d, congestion, 0);
    }
}

void trp_congestion_overdraw(trp_dispatcher_t *d, troupe_actor_t *cell, uint64_t key, trp_credit_verdict_t verdict)
{
    trp_congestion_t *congestion = trp_congestion_measure(d, cell);
    if (congestion == nullptr) {
        return;
    }

    congestion->overdrawn_key = key;
    if (verdict == TRP_CREDIT_OVERDRAW) {
        congestion->owed_key = key;
        congestion->owed_at = d->now;
        trp_congestion_set_congested(d, congestion, true);
    }
}

bool trp_congestion_take_blocking(const troupe_actor_t *cell)
{
    trp_congestion_t *congestion = trp_congestion_of(cell);
    if (!trp_congestion_limits_senders(cell) || congestion->was_blocking) {
        return false;
    }
    congestion->was_blocking = trp_controller_is_idle(&congestion->controller);
    return congestion->was_blocking;
}

void trp_congestion_on_reader_wait(trp_dispatcher_t *d, void *payload, size_t size)
{
    troupe_actor_t *cell = trp_cell_find(d, TRP_PAYLOAD(uint64_t, payload, size));
    if (cell != nullptr && trp_congestion_is_inbox(cell)) {
        (void)trp_congestion_measure(d, cell);
    }
}
