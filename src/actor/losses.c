/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Counts the mail whose loss the program would not notice. */

#include "actor/api/send.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/number.h"

bool trp_mail_is_one_way(trp_runtime_t *runtime, const trp_remote_mail_t *mail)
{
    const trp_type_t *type = trp_types_at(&runtime->types, mail->type);
    const bool is_housekeeping =
        type != nullptr && type->is_housekeeping != nullptr && type->is_housekeeping(runtime, mail->body);
    return !trp_id_is_ask(mail->sender) && !trp_id_is_ask(mail->target) && !is_housekeeping;
}

void trp_runtime_note_loss(trp_runtime_t *runtime, const trp_remote_mail_t *mail)
{
    if (trp_mail_is_one_way(runtime, mail)) {
        atomic_store(&runtime->last_loss_ns, trp_clock_now());
        atomic_fetch_add(&runtime->lost_tells, mail->len);
    }
}

void trp_runtime_note_late_publish(trp_runtime_t *runtime, const trp_remote_mail_t *mail)
{
    if (trp_mail_is_one_way(runtime, mail)) {
        atomic_store(&runtime->last_loss_ns, trp_clock_now());
        atomic_fetch_add(&runtime->late_publishes, mail->len);
    }
}

void trp_runtime_report_losses(trp_runtime_t *runtime, uint64_t total)
{
    total = trp_min(total, atomic_load(&runtime->lost_tells)); /* Anybody can send such a message. */
    uint64_t reported = atomic_load(&runtime->reported_losses);
    while (reported < total && !atomic_compare_exchange_weak(&runtime->reported_losses, &reported, total)) {
        /* A failed exchange has loaded the current value, so try again. */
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
