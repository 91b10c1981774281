/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Pace: who sends to a paced audience waits for its members. */

#include "actor/delivery/deliver.h"
#include "base/assert.h"
#include "net/gateway/limits.h"
#include "net/gateway/output/audience.h"
#include "net/gateway/session_origin.h"

/* ---- letting go ------------------------------------------------------------------------------ */

static void part_release(trp_audience_part_t *part)
{
    trp_parking_release(part->shard->d, &part->parking);
}

static void release_arrive(trp_dispatcher_t *d, void *payload, size_t size)
{
    troupe_audience_t **audience = payload;
    TRP_ASSERT(size == sizeof(*audience));
    if (trp_gateway_shard_of(d) != NULL) {
        part_release(trp_audience_part(*audience, d));
    }
    trp_audience_unref(*audience);
}

static void release_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    troupe_audience_t **audience = payload;
    (void)d;
    (void)size;
    trp_audience_unref(*audience);
}

/* Without memory now, whoever catches up next tries again. */
static void audience_release(troupe_audience_t *audience, trp_dispatcher_t *d)
{
    for (uint32_t i = 0; i < audience->parts_len; i++) {
        trp_audience_part_t *part = &audience->parts[i];
        if (!atomic_load(&part->is_parking) || !atomic_exchange(&part->is_parking, false)) {
            continue;
        }
        if (i == d->index) {
            part_release(part);
            continue;
        }
        const trp_task_t task = {release_arrive, release_abandon, &audience, sizeof(audience)};
        (void)trp_audience_ref(audience);
        if (trp_dispatcher_post_task(d, i, &task) != TROUPE_OK) {
            atomic_store(&part->is_parking, true);
            trp_audience_unref(audience);
        }
    }
}

/* ---- measuring ------------------------------------------------------------------------------- */

static size_t member_mark(const trp_membership_t *member)
{
    size_t half = member->session->source->rules.send_size_max / 2;
    return half < TRP_GATEWAY_BEHIND_SIZE ? half : TRP_GATEWAY_BEHIND_SIZE;
}

/* Whether a straggler may fall further behind. Those of all audiences leave most of the node's room for output to others. */
static bool member_has_leeway(const trp_membership_t *member)
{
    const trp_output_memory_t *memory = &member->part->shard->memory;
    return member->session->output.size < member->session->source->rules.send_size_max / 2 &&
           trp_output_memory_total(memory) < memory->size_max / 4;
}

static uint32_t member_lag(const trp_membership_t *member)
{
    if (!member->is_behind || member->is_given_up) {
        return 0;
    }
    return member_has_leeway(member) ? 1 : TRP_GATEWAY_STRAGGLERS_MAX + 1;
}

/* When many are behind, the sender is too fast. A few of many may have stopped: that shows while the others go on. */
static bool part_must_be_waited_for(const trp_audience_part_t *part)
{
    uint32_t members = atomic_load_explicit(&part->members_len, memory_order_relaxed);
    return part->lag > TRP_GATEWAY_STRAGGLERS_MAX ||
           part->lag > members / TRP_GATEWAY_STRAGGLER_SHARE;
}

/* After anything has changed of a member that is behind, or was. */
static void member_weigh(trp_membership_t *member)
{
    trp_audience_part_t *part = member->part;
    part->lag -= member->lag;
    member->lag = member_lag(member);
    part->lag += member->lag;
    if (part->is_waited_for == part_must_be_waited_for(part)) {
        return;
    }
    part->is_waited_for = !part->is_waited_for;
    if (part->is_waited_for) {
        atomic_fetch_add(&part->audience->waited_len, 1);
    } else if (atomic_fetch_sub(&part->audience->waited_len, 1) == 1) {
        audience_release(part->audience, part->shard->d);
    }
}

static void patience_set(trp_audience_part_t *part)
{
    trp_dispatcher_t *d = part->shard->d;
    trp_alarm_set(d, &part->patience, trp_dispatcher_now(d) + part->audience->patience);
}

/* Who has taken nothing since the last look is not waited for until it has caught up. */
static void member_judge(trp_membership_t *member)
{
    uint64_t bytes_out = member->session->bytes_out;
    if (member->is_behind && !member->is_given_up && bytes_out == member->bytes_out) {
        member->is_given_up = true;
        member_weigh(member);
    }
    member->bytes_out = bytes_out;
}

static void patience_on_end(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    (void)d;
    trp_audience_part_t *part = TRP_CONTAINER_OF(alarm, trp_audience_part_t, patience);
    TRP_LIST_FOREACH (at, &part->members) {
        member_judge(TRP_CONTAINER_OF(at, trp_membership_t, link));
    }
    patience_set(part); /* As long as one is behind. */
}

static void member_fall_behind(trp_membership_t *member)
{
    trp_audience_part_t *part = member->part;
    member->is_behind = true;
    member->bytes_out = UINT64_MAX; /* The next look, which may be near, is its first... */
    if (part->behind_len++ == 0) {
        member->bytes_out = member->session->bytes_out; /* ...or a whole patience away. */
        part->patience.fn = patience_on_end;
        patience_set(part);
    }
    member_weigh(member);
}

static void member_catch_up(trp_membership_t *member)
{
    trp_audience_part_t *part = member->part;
    member->is_behind = false;
    member->is_given_up = false;
    if (--part->behind_len == 0) {
        trp_alarm_cancel(part->shard->d, &part->patience);
    }
    member_weigh(member);
}

void trp_audience_measure(trp_membership_t *member)
{
    size_t size = member->session->output.size;
    size_t mark = member_mark(member);
    if (member->is_behind && size <= mark / 2) {
        member_catch_up(member);
    } else if (member->is_behind) {
        member_weigh(member);
    } else if (size >= mark && member->part->audience->is_paced) {
        member_fall_behind(member);
    }
}

void trp_audience_forget(trp_membership_t *member)
{
    atomic_fetch_sub(&member->part->audience->members_len, 1);
    if (member->is_behind) {
        member_catch_up(member);
    }
}

/* ---- waiting --------------------------------------------------------------------------------- */

/* Members are behind, or what they will be behind by is still on its way to them. */
static bool audience_is_behind(const troupe_audience_t *audience)
{
    return atomic_load(&audience->waited_len) > 0 ||
           atomic_load(&audience->underway_size) > TRP_GATEWAY_BEHIND_SIZE;
}

void trp_audience_pace(trp_audience_part_t *part)
{
    trp_dispatcher_t *d = part->shard->d;
    const troupe_audience_t *audience = part->audience;
    if (!audience->is_paced || !audience_is_behind(audience)) {
        return;
    }
    atomic_store(&part->is_parking, true);
    /* Sequentially consistent, as in audience_release: whoever let the last one go before may not have
     * seen that somebody would wait. */
    if (audience_is_behind(audience)) {
        d->park_on = &part->parking;
        d->attention = true;
    }
}

void trp_audience_arrived(troupe_audience_t *audience, trp_dispatcher_t *d, size_t size)
{
    size_t before = atomic_fetch_sub(&audience->underway_size, size);
    if (audience->is_paced && before - size <= TRP_GATEWAY_BEHIND_SIZE / 2 &&
        atomic_load(&audience->waited_len) == 0) {
        audience_release(audience, d);
    }
}
