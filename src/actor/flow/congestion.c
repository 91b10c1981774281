/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/flow/congestion.h"

#include "actor/api/budget.h"
#include "actor/api/send.h"
#include "actor/behavior/ask_probe.h"
#include "actor/behavior/stash.h"
#include "actor/delivery/mailbox.h"
#include "actor/flow/pause.h"
#include "actor/flow/throttle.h"
#include "actor/memory/cell_extra.h"
#include "actor/threads/letter_queue.h"
#include "base/hash.h"
#include "base/memory.h"
#include "base/number.h"

/* Weights. The congested mailboxes of a dispatcher share one limit, down to the minimum. */
#define CONGESTION_HIGH TRP_BACKLOG_HIGH
#define CONGESTION_MIN (TRP_BACKLOG_HIGH / 16)
#define CONGESTION_CEILING_SHARE 16u /* No limit in bytes is above this part of the ceiling. */
#define CONGESTION_MEASURED_LEN 4u
#define CONGESTION_SHARE_MIN 16384u /* A smaller backlog takes too little memory to matter. */
#define CONGESTION_ROOT_NS (300 * TRP_NS_PER_MS) /* How long a reader's wait stays valid. */
#define CONGESTION_DELAY_MIN_MS 10u
/* A receiver that needs less time for a message lets up to this many bytes pass between two that it examines. */
#define CONGESTION_SKIP_NS 10000u
#define CONGESTION_SKIP_SIZE 65536u

static size_t congestion_weight(const troupe_actor_t *cell)
{
    return cell->mail_len * (size_t)TRP_MESSAGE_WEIGHT + cell->mail_size;
}

static trp_congestion_t *congestion_of(const troupe_actor_t *cell)
{
    return cell->extra != NULL ? cell->extra->congestion : NULL;
}

static bool congestion_is_inbox(const troupe_actor_t *cell)
{
    return cell->extra != NULL && cell->extra->queue != NULL;
}

/* A stash is backlog, and stashing is no progress. */
static trp_backlog_t congestion_backlog(const troupe_actor_t *cell)
{
    trp_backlog_t backlog = trp_mailbox_backlog(cell);
    if (cell->extra != NULL) {
        backlog.len += cell->extra->bounds.stash_len;
        backlog.size += cell->extra->stash_size;
        backlog.taken -= cell->extra->put_back;
    }
    return backlog;
}

/* The weight from which a mailbox may limit its senders. Many short backlogs can make memory short. */
static size_t congestion_min(const trp_dispatcher_t *d)
{
    return trp_is_throttled(d->runtime) && trp_budget_is_above(d->runtime, TRP_MARK_PRODUCERS)
               ? CONGESTION_MIN / 16
               : CONGESTION_MIN;
}

static void congestion_exclude(trp_dispatcher_t *d, trp_congestion_t *congestion, size_t weight)
{
    trp_core(d)->flow.excluded += weight - congestion->excluded;
    congestion->excluded = weight;
}

static void congestion_set_congested(trp_dispatcher_t *d, trp_congestion_t *congestion, bool is_set)
{
    troupe_actor_t *cell = congestion->cell;
    if (is_set != ((cell->flags & TRP_CELL_CONGESTED) != 0)) {
        cell->flags ^= TRP_CELL_CONGESTED;
        uint32_t *len = &trp_core(d)->flow.congested_len;
        *len = is_set ? *len + 1 : *len - 1;
        congestion_exclude(d, congestion, is_set ? congestion_weight(cell) : 0);
    }
}

static void congestion_set_busy(trp_dispatcher_t *d, trp_congestion_t *congestion, bool is_busy)
{
    const trp_topic_hooks_t *topics = &d->runtime->topics;
    if (is_busy != congestion->is_busy && topics->busy != NULL) {
        topics->busy(topics->context, d, congestion->cell->id, is_busy);
    }
    congestion->is_busy = is_busy;
}

/* ---- the limit ------------------------------------------------------------------------------- */

static uint64_t congestion_stall_ns(const trp_dispatcher_t *d)
{
    return trp_clock_from_ms(d->runtime->options.stall_ms);
}

/* A mailbox with a small bound of its own has asked for drops, and must not reach the limit. */
static trp_controller_params_t congestion_params(const trp_dispatcher_t *d,
                                                 const troupe_actor_t *cell)
{
    const bool is_bounded = (cell->flags & TRP_CELL_BOUNDED) != 0;
    const uint64_t sharers = is_bounded ? 1 : trp_max(trp_core(d)->flow.congested_len, 1);
    const uint64_t size = trp_max(CONGESTION_HIGH / sharers, congestion_min(d));
    const bool may_be_quick = (cell->flags & TRP_CELL_BLOCKED) == 0;
    trp_controller_params_t params = {
        .len = size / TRP_MESSAGE_WEIGHT,
        .size = size,
        .fresh_len = (may_be_quick ? CONGESTION_HIGH : size) / TRP_MESSAGE_WEIGHT,
        .size_cap = is_bounded ? SIZE_MAX
                               : trp_budget_share(d->runtime, SIZE_MAX, CONGESTION_CEILING_SHARE),
        .follows_pace = !is_bounded,
        .stall_ns = congestion_stall_ns(d),
    };
    if (congestion_is_inbox(cell)) {
        params.len = params.fresh_len = TRP_INBOX_MARK_LEN;
        params.size = TRP_INBOX_MARK_SIZE;
    }
    /* A service's queue or a stash may wait for a message that its senders have yet to send. */
    if (is_bounded && cell->extra->overflow == TRP_OVERFLOW_REFUSE_ASKS) {
        params.idle_len = cell->extra->bounds.len_max / 2;
    } else if (trp_stash_awaits_senders(cell, params.stall_ns)) {
        params.idle_len =
            trp_budget_share(d->runtime, TRP_MAILBOX_LEN_MAX, TRP_MAILBOX_LEN_SHARE) / 2;
        params.idle_size =
            trp_budget_share(d->runtime, TRP_MAILBOX_SIZE_MAX, TRP_MAILBOX_SIZE_SHARE);
    }
    params.idle_len = trp_min(params.idle_len, TRP_INBOX_MARK_LEN);
    return params;
}

/* Sets this backlog's part of the node's sum, and returns the others' part. Relaxed: the sum orders nothing. */
static size_t congestion_count_shared(const trp_dispatcher_t *d, trp_congestion_t *congestion,
                                      size_t size)
{
    const size_t before = congestion->shared;
    congestion->shared = size;
    return atomic_fetch_add_explicit(&trp_runtime_core(d->runtime)->budget.backlogs, size - before,
                                     memory_order_relaxed) -
           before;
}

/* Whether the receiver may be collecting its mail until the senders have finished. Holding them would then free nothing.
 * A reader that has a letter is at work, and so is a member of a group that has ever taken a job. */
static bool congestion_is_collecting(const trp_congestion_t *congestion)
{
    const troupe_actor_t *cell = congestion->cell;
    if (cell->id == trp_core(cell->dispatcher)->flow.relay.actor) {
        return true; /* It keeps publishes until its subscribers read. */
    }
    if (congestion->controller.pace.taken > 0) {
        return false;
    }
    if (!congestion_is_inbox(cell)) {
        return trp_stash_is_first_pass(cell);
    }
    return congestion_backlog(cell).taken ==
           (congestion->has_had_jobs ? 0 : (uint32_t)congestion->freed);
}

/* The limits of many receivers add up to more than the memory. So a backlog may take only what is left below the mark.
 * Waiting frees no memory that the program keeps, such as letters. Therefore all backlogs together may always take as
 * much as a single one. */
static TRP_NOINLINE uint64_t congestion_share(const trp_dispatcher_t *d,
                                              trp_congestion_t *congestion)
{
    if ((congestion->cell->flags & (TRP_CELL_BOUNDED | TRP_CELL_CLIENT)) != 0 ||
        congestion_is_collecting(congestion)) {
        return UINT64_MAX;
    }
    const size_t mark = trp_budget_mark(d->runtime, TRP_MARK_BACKLOGS);
    const size_t single = trp_budget_share(d->runtime, SIZE_MAX, CONGESTION_CEILING_SHARE);
    const size_t others = congestion_count_shared(
        d, congestion, congestion->is_stalled ? 0 : congestion_backlog(congestion->cell).size);
    const size_t left = trp_max(mark - trp_min(mark, trp_budget_used(d->runtime)),
                                single - trp_min(single, others));
    return trp_max(left, trp_max(congestion->controller.quick_size, CONGESTION_SHARE_MIN));
}

/* Memory can fill up between two samples, so this precedes every comparison with the limit. */
static void congestion_update_share(const trp_dispatcher_t *d, trp_congestion_t *congestion)
{
    if (congestion->owed_key != 0) {
        congestion->controller.share = 0;
        return;
    }
    congestion->controller.share =
        trp_budget_may_be_short(d->runtime) ? congestion_share(d, congestion) : UINT64_MAX;
}

/* The bound of an inbox begins above its limit. */
static bool congestion_is_half_full(const troupe_actor_t *cell)
{
    if (!congestion_is_inbox(cell)) {
        return trp_mailbox_is_half_full(cell);
    }
    const trp_backlog_t backlog = congestion_backlog(cell);
    const trp_mailbox_bounds_t *bounds = &cell->extra->bounds;
    return backlog.len >= bounds->len_max / 2 + TRP_INBOX_MARK_LEN / 2 ||
           backlog.size >= bounds->size_max / 4 * 3;
}

/* Whether more mail beyond the receiver's credit would endanger its whole node. */
static bool congestion_lacks_memory(const trp_dispatcher_t *d, const trp_congestion_t *congestion)
{
    return congestion->controller.share != UINT64_MAX &&
           trp_budget_is_above(d->runtime, TRP_MARK_PRODUCERS) &&
           congestion_backlog(congestion->cell).size / 2 >= congestion->controller.size_max;
}

/* ---- outside clients ------------------------------------------------------------------------- */

/* Whether the actor serves a client that may not limit its senders now. */
static bool congestion_is_left_behind(const trp_dispatcher_t *d, const trp_congestion_t *congestion)
{
    return (congestion->cell->flags & TRP_CELL_CLIENT) != 0 &&
           (congestion->is_stalled || d->runtime->options.never_wait_for_clients ||
            !trp_client_pacing_may_slow(&congestion->client,
                                        trp_mailbox_is_half_full(congestion->cell), d->now));
}

/* Only the time counts in which the session waits, or handles its client's frames. Otherwise the node is the
 * bottleneck, and not the client. The same holds for a very late alarm. */
static void congestion_sample_client(trp_dispatcher_t *d, trp_congestion_t *congestion, uint64_t ns,
                                     uint64_t taken)
{
    const troupe_actor_t *cell = congestion->cell;
    const bool is_delayed = (cell->flags & TRP_CELL_BLOCKED) != 0 ||
                            (cell->head != NULL && (cell->head->flags & TRP_MESSAGE_FRAME) != 0);
    trp_client_pacing_add(&congestion->client,
                          is_delayed ? trp_min(ns, 2 * congestion->tick_ns) : 0, taken,
                          congestion->controller.mean_size);
    if (trp_client_pacing_is_spent(&congestion->client) &&
        !trp_sources_is_empty(&congestion->sources)) {
        atomic_store_explicit(&trp_runtime_core(d->runtime)->client_penalty_until,
                              d->now + TRP_CLIENT_PENALTY_NS, memory_order_relaxed);
    }
    if (congestion_is_left_behind(d, congestion)) {
        trp_sources_lift(d, &congestion->sources, false);
    }
}

/* Closes a client that is left behind, before it misses a message or exhausts the node's memory. A mailbox with bounds
 * of its own has asked for drops instead. */
static void congestion_check_overrun(trp_dispatcher_t *d, const troupe_actor_t *cell, bool is_high)
{
    const trp_runtime_t *runtime = d->runtime;
    if (((cell->flags & TRP_CELL_BOUNDED) == 0 && trp_mailbox_is_full(cell)) ||
        (is_high && (trp_budget_is_above(runtime, TRP_MARK_PRODUCERS) ||
                     trp_depot_used(runtime->depot) > trp_budget_mark(runtime, TRP_MARK_INTAKE)))) {
        runtime->attach.overrun(trp_cell_attachment(cell));
    }
}

/* ---- sampling -------------------------------------------------------------------------------- */

/* Whether a reader of the inbox has had to wait since the last sample, and still would. */
static bool congestion_reader_waits(trp_dispatcher_t *d, troupe_actor_t *cell,
                                    trp_wait_root_t *ret_root)
{
    trp_throttles_t *throttles = &trp_runtime_core(d->runtime)->throttles;
    const trp_payer_t inbox = {trp_dispatcher_ref(d, cell->id), d->now, true, true};
    const uint64_t key = trp_throttle_take_reader(throttles, cell->id);
    const trp_credit_verdict_t verdict =
        key != 0 ? trp_throttle_judge(throttles, key, &inbox, ret_root) : TRP_CREDIT_GO;
    if (verdict == TRP_CREDIT_CYCLE || verdict == TRP_CREDIT_OVERDRAW) {
        trp_congestion_overdraw(d, cell, key, verdict);
    }
    return verdict == TRP_CREDIT_WAIT;
}

/* Half of the credit that an owing actor has beyond its backlog. Ends the debt if the throttle is gone. */
static uint64_t congestion_pass_credit(trp_dispatcher_t *d, trp_congestion_t *congestion,
                                       uint64_t taken)
{
    const int64_t left =
        trp_throttle_peek(&trp_runtime_core(d->runtime)->throttles, congestion->owed_key);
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

/* An actor that waits for another has not stalled. The other has its own deadline. Returns whether it waits. */
static bool congestion_check_waits(trp_dispatcher_t *d, trp_congestion_t *congestion,
                                   bool has_progress)
{
    troupe_actor_t *cell = congestion->cell;
    trp_wait_root_t root = congestion->root;
    if (congestion_is_inbox(cell) && congestion_reader_waits(d, cell, &root)) {
        congestion->root_at = d->now;
        if (!has_progress) {
            (void)trp_ask_probe_mail(d, cell, root);
        }
    } else if (congestion_is_inbox(cell)
                   ? has_progress || d->now > congestion->root_at + CONGESTION_ROOT_NS
                   : (cell->flags & TRP_CELL_PAUSED) == 0) {
        root = (trp_wait_root_t){0};
    }
    trp_congestion_set_root(d, cell, root);
    const bool is_waiting = root.depth > 0 || (cell->flags & TRP_CELL_PARKED) != 0;
    if (has_progress || is_waiting) {
        congestion->is_stalled = false;
    }
    return is_waiting;
}

static void congestion_expire_question(trp_congestion_t *congestion)
{
    if (congestion->question.root.depth > 0 &&
        congestion->question.taken != congestion_backlog(congestion->cell).taken) {
        congestion->question = (trp_open_question_t){0};
    }
}

static trp_wait_root_t congestion_notice_root(trp_dispatcher_t *d, trp_congestion_t *congestion)
{
    const trp_payer_t self = {trp_dispatcher_ref(d, congestion->cell->id), .now = d->now};
    const uint64_t key =
        congestion->owed_key != 0 ? congestion->owed_key : congestion->overdrawn_key;
    trp_wait_root_t root = {self.ref, .depth = 0};
    congestion_expire_question(congestion);
    if (congestion->root.depth > 0) {
        return congestion->root;
    }
    if (congestion->question.root.depth > 0) {
        return congestion->question.root;
    }
    if (key != 0 && trp_throttle_judge(&trp_runtime_core(d->runtime)->throttles, key, &self,
                                       &root) == TRP_CREDIT_GO) {
        congestion->overdrawn_key = 0;
    }
    return root;
}

static void congestion_fill_notice(trp_dispatcher_t *d, trp_congestion_t *congestion,
                                   uint64_t delay_ns)
{
    const troupe_actor_t *cell = congestion->cell;
    trp_notice_t *notice = &congestion->sources.notice;
    const trp_wait_root_t root = congestion_notice_root(d, congestion);
    if (root.depth != notice->depth || !troupe_ref_equal(root.actor, notice->root)) {
        congestion->renew_at = 0;
    }
    notice->depth = root.depth;
    notice->root = root.actor;
    notice->lease_ms = d->runtime->options.stall_ms;
    notice->delay_ms =
        (uint32_t)trp_min(delay_ns / TRP_NS_PER_MS + CONGESTION_DELAY_MIN_MS, UINT32_MAX);
    notice->flags = (uint16_t)((congestion_is_half_full(cell) ? TRP_NOTICE_HARD : 0) |
                               (congestion_is_inbox(cell) ? TRP_NOTICE_INBOX : 0) |
                               (root.is_asked ? TRP_NOTICE_ASKED : 0) |
                               (congestion_lacks_memory(d, congestion) ? TRP_NOTICE_FULL : 0));
}

static void congestion_serve_sources(trp_dispatcher_t *d, trp_congestion_t *congestion,
                                     const trp_controller_decision_t *decision)
{
    trp_sources_t *sources = &congestion->sources;
    if (decision->is_stalled) {
        congestion->is_stalled = true;
        trp_sources_report_stall(d, sources, congestion->cell);
        trp_sources_lift(d, sources, false);
        return;
    }
    if (decision->is_low) {
        trp_sources_lift(d, sources, !decision->stays_low);
    }
    const bool was_overrun = sources->is_overrun;
    sources->is_overrun = decision->is_overrun;
    const trp_grant_t grant = {decision->credits, decision->taken > 0 && congestion->owed_key == 0,
                               d->now >= congestion->renew_at ||
                                   (sources->sets != NULL && sources->is_overrun != was_overrun)};
    if (grant.must_renew) {
        congestion->renew_at = d->now + congestion_stall_ns(d) / TRP_CONTROLLER_RENEWALS;
    }
    trp_sources_grant(d, sources, &grant);
}

static void congestion_arm(trp_dispatcher_t *d, trp_congestion_t *congestion, uint64_t tick_ns)
{
    const trp_sources_t *sources = &congestion->sources;
    congestion->tick_ns = trp_controller_bound_tick(tick_ns, !trp_sources_is_empty(sources),
                                                    sources->credited_len, congestion_stall_ns(d));
    trp_alarm_set(d, &congestion->alarm, d->now + congestion->tick_ns);
}

static void congestion_stop_measuring(trp_dispatcher_t *d, trp_congestion_t *congestion)
{
    trp_core(d)->flow.alarms -= congestion->is_measured ? 1 : 0;
    trp_alarm_cancel(d, &congestion->alarm);
    congestion_set_congested(d, congestion, false);
    congestion_set_busy(d, congestion, false);
    (void)congestion_count_shared(d, congestion, 0);
    congestion->is_measured = false;
    congestion->was_blocking = false;
    congestion->waits_for_answers = false;
    congestion->overdrawn_key = 0;
    congestion->is_stalled = false;
}

static void congestion_shed(trp_dispatcher_t *d, trp_congestion_t *congestion)
{
    const trp_topic_hooks_t *topics = &d->runtime->topics;
    const uint32_t before = congestion->controller.sample.len;
    if (topics->shed != NULL && congestion->has_had_jobs) {
        topics->shed(topics->context, d, congestion->cell);
    }
    congestion->controller.sample.len = congestion_backlog(congestion->cell).len;
    if (congestion->controller.sample.len < before) {
        congestion->stuck_until = d->now + TRP_CONTROLLER_PACE_NS;
        congestion_arm(d, congestion, TRP_CONTROLLER_TICK_NS); /* Shed more soon. */
    }
}

/* The letters that an inbox's readers have freed since the last call. Relaxed: a counter orders nothing. */
static uint64_t congestion_take_freed(trp_congestion_t *congestion)
{
    const uint64_t before = congestion->freed;
    if (congestion_is_inbox(congestion->cell)) {
        congestion->freed =
            atomic_load_explicit(&congestion->cell->extra->queue->freed, memory_order_relaxed);
    }
    return congestion->freed - before;
}

static trp_controller_decision_t congestion_sample(trp_dispatcher_t *d,
                                                   trp_congestion_t *congestion)
{
    const troupe_actor_t *cell = congestion->cell;
    const trp_controller_params_t params = congestion_params(d, cell);
    trp_controller_sample_t sample = {
        .backlog = congestion_backlog(cell),
        .freed = congestion_take_freed(congestion),
        .now = trp_dispatcher_now(d),
        .tick_ns = congestion->tick_ns,
        .is_limiting = !trp_sources_is_empty(&congestion->sources),
        .is_half_full = congestion_is_half_full(cell),
        .was_busy = congestion->is_busy,
    };
    const bool has_progress = sample.backlog.taken != congestion->controller.sample.taken ||
                              sample.freed > 0 || sample.backlog.len == 0;
    sample.is_waiting = congestion_check_waits(d, congestion, has_progress);
    congestion_update_share(d, congestion);
    trp_controller_decision_t decision =
        trp_controller_step(&congestion->controller, &params, &sample);
    if (congestion->owed_key != 0) {
        decision.credits = congestion_pass_credit(d, congestion, decision.taken);
    }
    return decision;
}

static void congestion_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_congestion_t *congestion = TRP_CONTAINER_OF(alarm, trp_congestion_t, alarm);
    const trp_controller_decision_t decision = congestion_sample(d, congestion);
    const trp_backlog_t backlog = congestion->controller.sample;
    congestion_fill_notice(d, congestion, decision.delay_ns);
    congestion->sources.is_slow = decision.is_slow;
    if ((congestion->cell->flags & TRP_CELL_CLIENT) != 0) {
        congestion_sample_client(d, congestion, decision.ns, decision.taken);
    }
    if (!trp_sources_is_empty(&congestion->sources)) {
        congestion_serve_sources(d, congestion, &decision);
    }
    const bool is_limiting = !trp_sources_is_empty(&congestion->sources);
    congestion->is_quick =
        congestion->owed_key == 0 && decision.taken * CONGESTION_SKIP_NS > decision.ns;
    congestion->skip_size = 0;
    if (decision.taken > 0) {
        congestion->stuck_until = 0;
    }
    const bool is_stuck = d->now < congestion->stuck_until;
    if (backlog.len == 0 && !is_limiting && !is_stuck && congestion->owed_key == 0) {
        congestion_stop_measuring(d, congestion);
        return;
    }
    if (congestion_is_inbox(congestion->cell)) {
        congestion_set_congested(
            d, congestion,
            is_limiting || trp_controller_has_reached(&congestion->controller, backlog, 1));
    }
    congestion_set_busy(d, congestion, is_limiting || is_stuck || decision.is_busy);
    congestion_arm(
        d, congestion,
        trp_controller_next_tick(&congestion->controller, &decision, congestion->tick_ns));
    if (decision.delay_ns >= TRP_CONTROLLER_BUSY_NS) {
        congestion_shed(d, congestion);
    }
}

/* NULL without memory: the mail then goes on counting in the backlog. */
static trp_congestion_t *congestion_measure(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_congestion_t *congestion = congestion_of(cell);
    if (congestion == NULL) {
        congestion = trp_extra_get(cell) != NULL ? trp_calloc(1, sizeof(*congestion)) : NULL;
        if (congestion == NULL) {
            return NULL;
        }
        congestion->alarm.fn = congestion_on_alarm;
        congestion->cell = cell;
        trp_sources_init(&congestion->sources, cell->id);
        trp_list_push_back(&trp_core(d)->flow.congestions, &congestion->link);
        cell->extra->congestion = congestion;
    }
    if (!congestion->is_measured) {
        congestion->is_measured = true;
        congestion->client = (trp_client_pacing_t){
            .penalty_until = atomic_load_explicit(
                &trp_runtime_core(d->runtime)->client_penalty_until, memory_order_relaxed)};
        const trp_controller_params_t params = congestion_params(d, cell);
        trp_controller_start(&congestion->controller, &params, congestion_backlog(cell), d->now);
        (void)congestion_take_freed(congestion);
        trp_stash_start_measuring(cell);
        congestion->is_quick = false;
        trp_core(d)->flow.alarms++;
        congestion_arm(d, congestion, 0);
    }
    return congestion;
}

/* ---- what the core reports ------------------------------------------------------------------- */

void trp_congestion_begin(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_congestion_t *congestion = congestion_measure(d, cell);
    if (congestion != NULL) {
        congestion_set_congested(d, congestion, true);
        const trp_controller_params_t params = congestion_params(d, cell);
        trp_controller_set_limit(&congestion->controller, &params, 0);
    }
}

void trp_congestion_stashed(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    if (cell->extra->bounds.stash_len == 1 && congestion_of(cell) != NULL) {
        congestion_of(cell)->stash_since = d->now;
    }
    if ((cell->flags & TRP_CELL_CONGESTED) == 0 &&
        cell->extra->bounds.stash_len * (size_t)TRP_MESSAGE_WEIGHT + cell->extra->stash_size >=
            congestion_min(d)) {
        trp_congestion_begin(d, cell);
    }
}

/* A mailbox with bounds of its own has usually asked for drops. */
static bool congestion_is_lossless(const troupe_actor_t *cell)
{
    return (cell->flags & TRP_CELL_BOUNDED) == 0 ||
           cell->extra->overflow == TRP_OVERFLOW_REFUSE_ASKS;
}

bool trp_congestion_may_overdraw(trp_dispatcher_t *d, const troupe_actor_t *cell)
{
    const trp_congestion_t *congestion = congestion_of(cell);
    return congestion_is_lossless(cell) && congestion != NULL && !congestion->is_stalled &&
           !congestion_is_left_behind(d, congestion) &&
           congestion->controller.sampled_at <
               congestion->controller.progress_at + congestion_stall_ns(d);
}

/* Returns whether credit limits the message's source. */
static bool congestion_note(trp_dispatcher_t *d, trp_congestion_t *congestion,
                            trp_message_t *message, const trp_arrival_t *arrival, bool is_high)
{
    troupe_actor_t *cell = congestion->cell;
    const trp_arrival_t tell = {.by = {TRP_FLOW_ACTOR, .ref = trp_dispatcher_ref(d, cell->id)}};
    const size_t sources_len = congestion->sources.by_key.len;
    const bool is_first = sources_len == 0;
    if (is_first) {
        congestion_fill_notice(d, congestion, TRP_CONTROLLER_WORK_NS);
    }
    bool is_own = arrival == NULL && message->sender == cell->id &&
                  (message->flags & TRP_MESSAGE_FOREIGN) == 0;
    bool is_free =
        is_own || trp_id_is_ask(message->sender) || (message->flags & TRP_MESSAGE_TIMER) != 0;
    /* A request to a topic may come from a port, which waits for credit. */
    const bool may_limit = !is_free || (arrival != NULL && arrival->by.space == TRP_FLOW_TOPIC);
    bool is_limited = trp_sources_note(d, &congestion->sources, message,
                                       arrival != NULL ? arrival : &tell, is_high && may_limit);
    congestion->controller.arrived += is_limited && !is_free ? 1 : 0;
    if (is_first && !trp_sources_is_empty(&congestion->sources)) {
        congestion->controller.progress_at = trp_dispatcher_now(d);
        congestion->controller.high_at = d->now;
        congestion_set_busy(d, congestion, true);
        congestion_arm(d, congestion, 0);
    }
    /* A sender that overdraws could fill the rest of the memory before the next sample. */
    if ((congestion->sources.notice.flags & TRP_NOTICE_FULL) == 0 &&
        congestion_lacks_memory(d, congestion)) {
        congestion->sources.notice.flags |= TRP_NOTICE_FULL;
        congestion->renew_at = 0;
        congestion_arm(d, congestion, 0);
    }
    return !is_free && (is_limited || congestion->sources.by_key.len != sources_len);
}

/* The message that makes an actor congested limits nobody, since its topic may not be known. */
bool trp_congestion_offer(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message,
                          const trp_arrival_t *arrival)
{
    if (trp_id_is_ask(message->sender) &&
        ((cell->flags & TRP_CELL_PAUSED) != 0 ||
         (congestion_of(cell) != NULL && congestion_of(cell)->owed_key != 0))) {
        trp_pause_note_question(d, cell, trp_message_sender(d, message));
    }
    const size_t weight = congestion_weight(cell) + trp_message_weight(message);
    const bool is_blocked = (cell->flags & TRP_CELL_BLOCKED) != 0;
    const bool is_lossy = (arrival != NULL && arrival->is_lossy) ||
                          (congestion_is_inbox(cell) && cell->extra->queue->is_dropping);
    if ((cell->flags & TRP_CELL_CONGESTED) == 0) {
        if (weight >= congestion_min(d) && (is_blocked || trp_mailbox_is_full(cell))) {
            trp_congestion_begin(d, cell);
        } else if ((cell->flags & TRP_CELL_HELD) != 0 &&
                   cell->mail_len >= CONGESTION_MEASURED_LEN) {
            (void)congestion_measure(d, cell);
        }
        return !is_lossy && congestion_is_lossless(cell);
    }
    trp_congestion_t *congestion = congestion_of(cell);
    const trp_backlog_t backlog = congestion_backlog(cell);
    congestion_update_share(d, congestion);
    const bool is_high = trp_controller_has_reached(&congestion->controller, backlog, 1);
    congestion->is_stalled =
        congestion->is_stalled && backlog.taken == congestion->controller.sample.taken;
    const bool may_limit = !is_lossy && !congestion_is_left_behind(d, congestion);
    if (!is_lossy && !may_limit) {
        congestion_check_overrun(d, cell, is_high);
    }
    const bool is_limited = !congestion->is_stalled && may_limit &&
                            (is_high || !trp_sources_is_empty(&congestion->sources)) &&
                            congestion_note(d, congestion, message, arrival, is_high);
    /* Neither the mail of an actor that cannot run nor mail that credit limits is a reason to stop draining. */
    congestion->is_counted =
        !is_blocked && may_limit && !congestion_is_inbox(cell) &&
        (congestion->is_counted || (is_high && !is_limited && trp_mailbox_is_half_full(cell)));
    congestion_exclude(d, congestion, congestion->is_counted ? 0 : weight);
    const bool may_overdraw = !is_lossy && trp_congestion_may_overdraw(d, cell);
    if (may_overdraw && congestion->is_quick && !congestion->is_counted &&
        (cell->flags & TRP_CELL_CLIENT) == 0) {
        /* A fixed gap could always miss the same source. */
        congestion->skip_size =
            (uint32_t)(trp_hash_u64(backlog.taken + backlog.len) % CONGESTION_SKIP_SIZE);
        congestion->are_skipped_limited = is_limited;
    }
    return may_overdraw;
}

uint32_t trp_congestion_skip(trp_dispatcher_t *d, troupe_actor_t *cell, uint32_t len, uint32_t size)
{
    if ((cell->flags & TRP_CELL_SPECIAL) != TRP_CELL_CONGESTED) {
        return 0;
    }
    trp_congestion_t *congestion = cell->extra->congestion;
    const size_t each = sizeof(trp_message_t) + size;
    len = len * each <= congestion->skip_size ? len : (uint32_t)(congestion->skip_size / each);
    congestion->skip_size -= (uint32_t)(len * each);
    congestion->controller.arrived += congestion->are_skipped_limited ? len : 0;
    congestion_exclude(d, congestion,
                       congestion->excluded + len * ((size_t)TRP_MESSAGE_WEIGHT + size));
    return len;
}

bool trp_congestion_admit(trp_dispatcher_t *d, troupe_actor_t *cell, const trp_message_t *message)
{
    trp_congestion_t *congestion = cell->extra->congestion;
    congestion_update_share(d, congestion);
    if (cell->mail_len >= congestion->controller.len_max ||
        cell->mail_size >= trp_controller_size_max(&congestion->controller) ||
        congestion->is_counted || congestion->is_stalled ||
        !trp_sources_is_empty(&congestion->sources) || congestion_is_inbox(cell) ||
        cell->extra->bounds.stash_len > 0) {
        return false;
    }
    congestion_exclude(d, congestion, congestion_weight(cell) + trp_message_weight(message));
    return true;
}

void trp_congestion_ran(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    const trp_backlog_t backlog = congestion_backlog(cell);
    trp_congestion_t *congestion =
        backlog.len >= CONGESTION_MEASURED_LEN || backlog.size >= CONGESTION_MIN
            ? congestion_measure(d, cell)
            : congestion_of(cell);
    if (congestion == NULL || !congestion->is_measured) {
        return;
    }
    congestion_update_share(d, congestion);
    if (congestion_is_inbox(cell) &&
        trp_controller_has_reached(&congestion->controller, backlog, 1)) {
        congestion_set_congested(d, congestion, true);
    } else if (backlog.len == 0 && congestion->owed_key == 0 &&
               trp_sources_is_empty(&congestion->sources)) {
        congestion_set_congested(d, congestion, false);
    }
    if ((cell->flags & TRP_CELL_CONGESTED) != 0) {
        congestion->is_counted = congestion->is_counted && (cell->flags & TRP_CELL_BLOCKED) == 0 &&
                                 trp_mailbox_is_half_full(cell);
        congestion_exclude(d, congestion, congestion->is_counted ? 0 : congestion_weight(cell));
    }
}

void trp_congestion_begin_runnable(trp_dispatcher_t *d)
{
    for (troupe_actor_t *cell = d->run_first; cell != NULL; cell = cell->run_next) {
        if ((cell->flags & TRP_CELL_CONGESTED) == 0 && congestion_weight(cell) >= CONGESTION_MIN) {
            trp_congestion_begin(d, cell);
        }
    }
}

void trp_congestion_set_root(trp_dispatcher_t *d, troupe_actor_t *cell, trp_wait_root_t root)
{
    trp_congestion_t *congestion = congestion_of(cell);
    if (congestion == NULL ||
        (root.depth == congestion->root.depth && root.is_asked == congestion->root.is_asked &&
         troupe_ref_equal(root.actor, congestion->root.actor))) {
        return;
    }
    congestion->root = root;
    congestion->renew_at = 0;
    if (!trp_sources_is_empty(&congestion->sources) && root.depth > 0) {
        congestion_arm(d, congestion, 0);
    }
}

/* The asked actor is the root at first, which finds most cycles at once. If its own chain of waits turns out to be
 * longer, that chain has another question in it, and its root is passed on. */
void trp_congestion_await(trp_dispatcher_t *d, troupe_actor_t *cell, troupe_ref_t asked,
                          trp_wait_root_t root)
{
    trp_congestion_t *congestion = congestion_of(cell);
    /* A receiver that keeps its pace has asked without waiting. The probe is repeated. */
    if (!congestion->waits_for_answers && !trp_controller_is_overdue(&congestion->controller)) {
        return;
    }
    congestion->waits_for_answers = true;
    const bool is_due = congestion->renew_at == 0; /* Further probes must not put the sample off. */
    congestion_expire_question(congestion);
    if (!troupe_ref_equal(asked, congestion->question.asked) || root.depth <= TRP_REROOT_DEPTH) {
        root = (trp_wait_root_t){asked, .depth = TRP_REROOT_DEPTH};
    }
    root.is_asked = true;
    congestion->question = (trp_open_question_t){asked, root, congestion_backlog(cell).taken};
    congestion->renew_at = 0;
    if (!is_due) {
        congestion_arm(d, congestion, 0);
    }
}

void trp_congestion_overdraw(trp_dispatcher_t *d, troupe_actor_t *cell, uint64_t key,
                             trp_credit_verdict_t verdict)
{
    trp_congestion_t *congestion = congestion_measure(d, cell);
    if (congestion == NULL) {
        return;
    }
    congestion->overdrawn_key = key;
    if (verdict == TRP_CREDIT_OVERDRAW) {
        congestion->owed_key = key;
        congestion->owed_at = d->now;
        congestion_set_congested(d, congestion, true);
    }
}

bool trp_congestion_take_blocking(const troupe_actor_t *cell)
{
    trp_congestion_t *congestion = congestion_of(cell);
    if (!trp_congestion_limits_senders(cell) || congestion->was_blocking) {
        return false;
    }
    congestion->was_blocking = trp_controller_is_idle(&congestion->controller);
    return congestion->was_blocking;
}

void trp_congestion_on_reader_wait(trp_dispatcher_t *d, void *payload, size_t size)
{
    troupe_actor_t *cell = trp_cell_find(d, TRP_PAYLOAD(uint64_t, payload, size));
    if (cell != NULL && congestion_is_inbox(cell)) {
        (void)congestion_measure(d, cell);
    }
}

/* The caller drops messages, so the share for senders that wait does not apply. */
bool trp_mailbox_is_behind(const troupe_actor_t *cell, uint32_t divisor)
{
    const trp_congestion_t *congestion = congestion_of(cell);
    const trp_backlog_t backlog = congestion_backlog(cell);
    return trp_mailbox_is_full(cell) ||
           (congestion != NULL && congestion->is_measured &&
            (backlog.len >= congestion->controller.len_max / divisor ||
             backlog.size >= congestion->controller.size_max / divisor));
}

/* The share is the memory that is left below the mark at which senders wait. So the largest backlogs shrink first,
 * and any number of them slows nobody. */
bool trp_mailbox_is_over_share(troupe_actor_t *cell)
{
    const trp_runtime_t *runtime = cell->dispatcher->runtime;
    if (!trp_budget_is_above(runtime, TRP_MARK_LOSSY)) {
        return false;
    }
    const trp_backlog_t backlog = trp_mailbox_backlog(cell);
    const size_t size = backlog.size + backlog.len * sizeof(trp_message_t);
    if (backlog.len < 2 || size < CONGESTION_SHARE_MIN ||
        trp_budget_used(runtime) + size <= trp_budget_mark(runtime, TRP_MARK_PRODUCERS)) {
        return false;
    }
    const trp_congestion_t *congestion = congestion_measure(cell->dispatcher, cell);
    return congestion != NULL &&
           trp_controller_delay_ns(&congestion->controller, backlog.len) >= TRP_CONTROLLER_BUSY_NS;
}

void trp_mailbox_expect_job(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    const bool may_wait =
        cell->head != NULL || (cell->flags & TRP_CELL_BLOCKED) != 0 || congestion_is_inbox(cell);
    trp_congestion_t *congestion = may_wait ? congestion_measure(d, cell) : NULL;
    if (congestion != NULL) {
        congestion->has_had_jobs = true;
    }
}

bool trp_congestion_limits_senders(const troupe_actor_t *cell)
{
    const trp_congestion_t *congestion = congestion_of(cell);
    return congestion != NULL && !trp_sources_is_empty(&congestion->sources);
}

bool trp_congestion_exists(const trp_dispatcher_t *d)
{
    return trp_core(d)->flow.congested_len > 0;
}

void trp_congestion_unsubscribed(trp_dispatcher_t *d, uint64_t id)
{
    const troupe_actor_t *cell = trp_cell_find(d, id);
    if (cell != NULL && trp_congestion_limits_senders(cell)) {
        congestion_of(cell)->sources.has_unsubscribed = true;
    }
}

void trp_congestion_group_grew(trp_dispatcher_t *d, uint64_t id, const trp_arrival_t *arrival)
{
    const troupe_actor_t *cell = trp_cell_find(d, id);
    if (cell != NULL && trp_congestion_limits_senders(cell) &&
        trp_sources_raise_members(&congestion_of(cell)->sources, arrival)) {
        congestion_of(cell)->renew_at = 0;
    }
}

void trp_congestion_on_request(trp_dispatcher_t *d, void *payload, size_t size)
{
    const trp_notice_request_t request = TRP_PAYLOAD(trp_notice_request_t, payload, size);
    const troupe_actor_t *cell = trp_cell_find(d, request.notice.receiver);
    if (cell == NULL || !trp_congestion_limits_senders(cell)) {
        return;
    }
    trp_sources_t *sources = &congestion_of(cell)->sources;
    if (request.notice.kind == TRP_NOTICE_REPLIES && congestion_is_inbox(cell)) {
        trp_sources_add_self(d, sources);
    } else if (request.notice.kind == TRP_NOTICE_FETCH) {
        trp_sources_answer(d, sources, &request);
    }
}

/* ---- the end --------------------------------------------------------------------------------- */

static void congestion_free(trp_congestion_t *congestion)
{
    trp_sources_fini(&congestion->sources);
    trp_list_remove(&congestion->link);
    trp_free(congestion);
}

void trp_congestion_end(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_congestion_t *congestion = congestion_of(cell);
    if (congestion != NULL) {
        trp_sources_lift(d, &congestion->sources, false);
        congestion_stop_measuring(d, congestion);
        congestion_free(congestion);
        cell->extra->congestion = NULL;
    }
}

void trp_congestion_fini(trp_dispatcher_t *d)
{
    TRP_LIST_FOREACH_SAFE (link, &trp_core(d)->flow.congestions) {
        congestion_free(TRP_CONTAINER_OF(link, trp_congestion_t, link));
    }
}
