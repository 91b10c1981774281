/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Counts the mail whose loss the program would not notice. */

#include "actor/api/send.h"
#include "actor/flow/notice.h"
#include "actor/scheduler/dispatcher.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/number.h"

#define DROP_REPORT_INTERVAL_NS (10 * TRP_NS_PER_MS)

bool trp_mail_is_one_way(trp_runtime_t *runtime, const trp_remote_mail_t *mail)
{
    const trp_type_t *type = trp_types_at(&runtime->types, mail->type);
    const bool is_housekeeping =
        type != NULL && type->is_housekeeping != NULL && type->is_housekeeping(runtime, mail->body);
    return !trp_id_is_ask(mail->sender) && !trp_id_is_ask(mail->target) && !is_housekeeping;
}

void trp_runtime_note_loss(trp_runtime_t *runtime, const trp_remote_mail_t *mail)
{
    if (trp_mail_is_one_way(runtime, mail)) {
        atomic_store(&runtime->last_loss_ns, trp_clock_now());
        atomic_fetch_add(&runtime->lost_tells, mail->len);
    }
}

void trp_runtime_report_losses(trp_runtime_t *runtime, uint64_t total)
{
    total =
        trp_min(total, atomic_load(&runtime->lost_tells)); /* Anybody can send such a message. */
    uint64_t reported = atomic_load(&runtime->reported_losses);
    while (reported < total &&
           !atomic_compare_exchange_weak(&runtime->reported_losses, &reported, total)) {
    }
}

uint64_t trp_runtime_unreported_losses(const trp_runtime_t *runtime)
{
    /* Both counts only grow, so in this order the difference is never negative. */
    const uint64_t reported = atomic_load(&runtime->reported_losses);
    const uint64_t lost = atomic_load(&runtime->lost_tells);
    TRP_ASSERT(reported <= lost);
    return lost - reported;
}

/* ---- the drops of stalled receivers ---------------------------------------------------------- */

static void drop_report_send(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_drop_report_t *report = TRP_CONTAINER_OF(alarm, trp_drop_report_t, alarm);
    if (report->len > 0) {
        const trp_notice_t notice = {.kind = TRP_NOTICE_DROPPED, .credits = report->len};
        report->len = 0;
        trp_notice_send(d, report->node, &notice, trp_view_make(NULL, 0));
        trp_alarm_set(d, alarm, d->now + DROP_REPORT_INTERVAL_NS);
    }
}

/* The first drop is told at once, because its sender may be about to stop. */
void trp_drop_report(trp_dispatcher_t *d, uint64_t node)
{
    trp_drop_report_t *report = &trp_core(d)->drop_report;
    const bool is_first = report->node != node || !trp_wheel_is_armed(&report->alarm.timer);
    report->alarm.fn = drop_report_send;
    if (is_first) {
        drop_report_send(d, &report->alarm);
        report->node = node;
    }
    report->len++;
    if (is_first) {
        drop_report_send(d, &report->alarm);
    }
}
