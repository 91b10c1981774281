/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "durable/owner/consumer/status.h"

#include "base/clock.h"
#include "base/text.h"
#include "entity/state/journal.h"

constexpr uint64_t STATUS_PERIOD_NS = TRP_NS_PER_S;

/* ---- errors ---------------------------------------------------------------------------------- */

const char *trp_status_slot_error(const trp_window_slot_t *slot)
{
    return slot->error != nullptr ? slot->error : trp_window_cause_name(slot->cause);
}

/* A slot loses its text at the next try, and a parked entry has no slot. */
const char *trp_status_job_error(const trp_cursor_t *cursor, uint64_t seq)
{
    const trp_window_slot_t *slot = trp_window_find(&cursor->window, seq);
    if (slot != nullptr && slot->failures > 0 && !trp_window_is_held(slot)) {
        return trp_status_slot_error(slot);
    }
    return cursor->status.now.error_seq == seq ? cursor->status.now.error : "";
}

void trp_status_note_failure(const trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_window_slot_t *slot,
                             bool is_planned)
{
    trp_durable_status_t *status = &cursor->status.now;
    status->error_seq = slot->seq;
    status->error_ns = troupe_now(topic->self);
    (void)trp_text_copy(status->error, sizeof(status->error), trp_status_slot_error(slot));

    if (!is_planned && status->failing_ns == 0) {
        status->failing_ns = status->error_ns;
    }
}

void trp_status_note_dead_letter(trp_durable_topic_t *topic, const char *error)
{
    trp_durable_status_t status = {.error_ns = troupe_now(topic->self)};
    (void)trp_text_copy(status.error, sizeof(status.error), error);
    trp_durable_set_status(troupe_actor_node(topic->self), &topic->gauge, &status);
}

/* ---- running jobs ---------------------------------------------------------------------------- */

/* The slots come in order. Of one batch, the entries up to the running one become leases, so the last lease runs. */
static bool status_is_older(const trp_window_slot_t *slot, const trp_window_slot_t *oldest)
{
    return oldest == nullptr || slot->held_ns < oldest->held_ns ||
           (slot->worker == oldest->worker && trp_window_is_leased(slot) && slot->node != 0);
}

static void status_name_worker(const trp_durable_topic_t *topic, const trp_window_slot_t *slot,
                               char out[TRP_DURABLE_WORKER_SIZE])
{
    if (slot->node == 0) {
        (void)trp_text_copy(out, TRP_DURABLE_WORKER_SIZE, "a NATS client");
        return;
    }

    const troupe_member_t member = trp_journal_find_member(topic->self, slot->node);
    (void)trp_text_copy(out, TRP_DURABLE_WORKER_SIZE, member.name[0] != '\0' ? member.name : member.address);
}

static void status_renew(const trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    trp_durable_status_t *status = &cursor->status.now;
    const trp_window_slot_t *oldest = nullptr;
    status->retrying = cursor->window.parked.retries.len;
    TRP_WINDOW_FOREACH (slot, &cursor->window) {
        status->retrying += slot->failures > 0;
        if (!trp_window_is_held(slot)) {
            continue;
        }

        /* A restored lease has no time. */
        if (slot->held_ns == 0) {
            slot->held_ns = troupe_now(topic->self);
        }
        if (status_is_older(slot, oldest) && (slot->node == 0 || !trp_journal_is_gone(topic->self, slot->node))) {
            oldest = slot;
        }
    }

    if (status->retrying == 0) {
        status->failing_ns = 0;
    }

    status->running_seq = 0;
    status->worker[0] = '\0';
    if (oldest != nullptr) {
        status->running_seq = oldest->seq;
        status->running_ns = oldest->held_ns;
        status_name_worker(topic, oldest, status->worker);
    }
}

/* ---- showing --------------------------------------------------------------------------------- */

troupe_err_t trp_status_show(trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    const uint64_t now = troupe_now(topic->self);
    if (now >= cursor->status.due_ns) {
        cursor->status.due_ns = now + STATUS_PERIOD_NS;
        status_renew(topic, cursor);
        trp_durable_set_status(troupe_actor_node(topic->self), &cursor->gauge, &cursor->status.now);
        if (cursor->status.now.running_seq == 0) {
            return TROUPE_OK;
        }
    }
    return trp_durable_wake_by(topic, cursor->status.due_ns);
}

trp_durable_consumer_status_t trp_status_describe(const trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    const trp_durable_status_t *status = &cursor->status.now;
    const uint64_t now = troupe_now(topic->self);
    status_renew(topic, cursor);

    /* The store has the options' values, but not whether a worker has chosen them. So until a worker has come, the
     * values of the defaults count as the defaults. */
    const trp_window_options_t *options = &cursor->window.options;
    const bool is_known = cursor->status.knows_options;
    const bool looks_default = options->ack_timeout_ms == TRP_DURABLE_ACK_TIMEOUT_MS && options->stated_timeout_ns == 0;

    return (trp_durable_consumer_status_t){
        .has_no_timeout = is_known ? cursor->status.workers_renew : looks_default,
        .has_default_tries = is_known ? cursor->window.has_default_tries : options->tries_max == TRP_DURABLE_TRIES,
        .running_seq = status->running_seq,
        .running_ms = status->running_seq != 0 ? (now - status->running_ns) / TRP_NS_PER_MS : 0,
        .worker = trp_view_from_string(status->worker),
        .error_seq = status->error_seq,
        .error_age_ms = status->error_seq != 0 ? (now - status->error_ns) / TRP_NS_PER_MS : 0,
        .error = trp_view_from_string(status->error)};
}
