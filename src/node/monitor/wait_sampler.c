/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/monitor/wait_sampler.h"

#include "base/number.h"
#include "base/text.h"

#define SAMPLER_PICK_NS (97 * TRP_NS_PER_MS) /* Out of step with a program's timers. */
/* Counting takes memory, and most mailboxes empty sooner. */
#define SAMPLER_COUNT_NS (4 * TRP_NS_PER_MS)
#define SAMPLER_WAIT_MAX_NS (35 * TRP_NS_PER_S) /* Above the last bucket. */
#define SAMPLER_RUN_NS (150 * TRP_NS_PER_S)

uint32_t trp_wait_sampler_find(trp_wait_sampler_t *sampler, const char *behavior)
{
    char name[sizeof(sampler->waits[0].behavior)];
    const uint32_t last = TRP_WAIT_BEHAVIORS_MAX - 1;
    uint32_t at = 0;
    (void)trp_text_printable(name, sizeof(name),
                             behavior != NULL && behavior[0] != '\0' ? behavior : "unnamed");
    while (at < sampler->waits_len && at < last && strcmp(sampler->waits[at].behavior, name) != 0) {
        at++;
    }
    if (at == sampler->waits_len) {
        (void)trp_text_copy(sampler->waits[at].behavior, sizeof(name), at < last ? name : "other");
        sampler->waits_len++;
    }
    return at;
}

uint64_t trp_wait_sampler_add(trp_wait_sampler_t *sampler, const troupe_actor_t *cell)
{
    const trp_wait_sample_t fresh = {cell->id, trp_clock_now(), 0, trp_mailbox_backlog(cell)};
    trp_wait_sample_t *unused = NULL;
    for (size_t i = 0; i < TRP_WAIT_SAMPLES_MAX; i++) {
        trp_wait_sample_t *sample = &sampler->samples[i];
        if (sample->actor == cell->id) {
            return trp_max(fresh.since_ns - sample->since_ns, sample->previous_ns);
        }
        if (sample->actor == 0) {
            unused = sample;
        }
    }
    if (unused != NULL && fresh.ahead.len > 0) {
        *unused = fresh;
    }
    return 0;
}

static void sampler_check(trp_wait_sampler_t *sampler, trp_wait_sample_t *sample,
                          troupe_actor_t *cell, uint64_t now)
{
    const trp_backlog_t backlog = trp_mailbox_backlog(cell);
    const uint64_t age_ns = now - sample->since_ns;
    const uint64_t taken = trp_min(backlog.taken - sample->ahead.taken, sample->ahead.len);
    sample->ahead.len = (uint32_t)trp_min(sample->ahead.len - taken, backlog.len);
    sample->ahead.taken = backlog.taken;
    if (sample->ahead.len == 0 || age_ns >= SAMPLER_WAIT_MAX_NS) {
        const bool is_behind = backlog.len > 0 && age_ns >= SAMPLER_PICK_NS;
        trp_histogram_add(
            &sampler->waits[trp_wait_sampler_find(sampler, cell->behavior->name)].times, age_ns);
        *sample = (trp_wait_sample_t){is_behind ? cell->id : 0, now, age_ns, backlog};
    } else if (age_ns >= SAMPLER_COUNT_NS) {
        trp_cell_count_taken(cell);
    }
}

static void sampler_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_wait_sampler_t *sampler = TRP_CONTAINER_OF(alarm, trp_wait_sampler_t, alarm);
    if (d->now >= sampler->pick_ns && trp_dispatcher_has_runnable(d)) {
        sampler->pick_ns = d->now + SAMPLER_PICK_NS;
        (void)trp_wait_sampler_add(sampler, trp_dispatcher_next_runnable(d));
    }
    const uint64_t now = trp_clock_now();
    uint64_t pause_ns = SAMPLER_PICK_NS;
    for (size_t i = 0; i < TRP_WAIT_SAMPLES_MAX; i++) {
        trp_wait_sample_t *sample = &sampler->samples[i];
        troupe_actor_t *cell = sample->actor != 0 ? trp_cell_find(d, sample->actor) : NULL;
        if (cell != NULL && now < sampler->until_ns) {
            sampler_check(sampler, sample, cell, now);
            pause_ns = trp_min(pause_ns, (now - sample->since_ns) / 4);
        } else {
            sample->actor = 0;
        }
    }
    if (now < sampler->until_ns) {
        trp_alarm_set(d, alarm, now + pause_ns + 1);
    }
}

void trp_wait_sampler_run(trp_wait_sampler_t *sampler, trp_dispatcher_t *d)
{
    sampler->alarm.fn = sampler_on_alarm;
    sampler->until_ns = d->now + SAMPLER_RUN_NS;
    trp_alarm_set(d, &sampler->alarm, d->now);
}
