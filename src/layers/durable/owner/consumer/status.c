/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "durable/owner/consumer/status.h"

#include "base/clock.h"
#include "base/text.h"
#include "entity/state/journal.h"

constexpr uint64_t STATUS_PERIOD_NS = TRP_NS_PER_S;

/* ---- errors ---------------------------------------------------------------------------------- */

const char *trp_status_item_error(const trp_window_item_t *item)
{
    if (item->error != nullptr) {
        return item->error;
    }
    return trp_window_cause_name(item->cause);
}

/* An item loses its text at the next try, and a postponed entry has no item. */
const char *trp_status_job_error(const trp_cursor_t *cursor, uint64_t seq)
{
    const trp_window_item_t *item = trp_window_find(&cursor->window, seq);
    if (item != nullptr && item->failures > 0 && !trp_window_is_held(item)) {
        return trp_status_item_error(item);
    }
    return cursor->status.now.error_seq == seq ? cursor->status.now.error : "";
}

void trp_status_note_failure(const trp_durable_topic_t *topic, trp_cursor_t *cursor, const trp_window_item_t *item,
                             bool is_planned)
{
    trp_durable_status_t *status = &cursor->status.now;
    if (is_planned && status->error_seq == 0) {
        status->failing_ns = 0; /* It was only the guess of status_renew. */
    }

    status->error_seq = item->seq;
    status->error_ns = troupe_now(topic->self);
    (void)trp_text_copy(status->error, sizeof(status->error), trp_status_item_error(item));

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

/* The items come in order. Of one batch, the entries up to the running one become leases, so the last lease runs. */
static bool status_is_older(const trp_window_item_t *item, const trp_window_item_t *oldest)
{
    if (oldest == nullptr || item->held_ns < oldest->held_ns) {
        return true;
    }
    return item->worker == oldest->worker && trp_window_is_leased(item) && item->node != 0;
}

static void status_name_worker(const trp_durable_topic_t *topic, const trp_window_item_t *item,
                               char out[TRP_DURABLE_WORKER_SIZE])
{
    if (item->node == 0) {
        (void)trp_text_copy(out, TRP_DURABLE_WORKER_SIZE, "a NATS client");
        return;
    }

    const troupe_member_t member = trp_journal_find_member(topic->self, item->node);
    const char *name = member.name[0] != '\0' ? member.name : member.address;
    (void)trp_text_copy(out, TRP_DURABLE_WORKER_SIZE, name);
}

static void status_renew(const trp_durable_topic_t *topic, trp_cursor_t *cursor)
{
    trp_durable_status_t *status = &cursor->status.now;
    const trp_window_item_t *oldest = nullptr;
    status->retrying = cursor->window.postponed.retries.len;
    TRP_WINDOW_FOREACH (item, &cursor->window) {
        if (item->failures > 0) {
            status->retrying++;
        }
        if (!trp_window_is_held(item)) {
            continue;
        }

        /* A restored lease has no time. */
        if (item->held_ns == 0) {
            item->held_ns = troupe_now(topic->self);
        }
        if (status_is_older(item, oldest) && (item->node == 0 || !trp_journal_is_gone(topic->self, item->node))) {
            oldest = item;
        }
    }

    if (status->retrying == 0) {
        status->failing_ns = 0;
    } else if (status->error_seq == 0 && status->failing_ns == 0) {
        /* The store does not say whether these retries were planned. A restart must not hide a failure. */
        status->failing_ns = troupe_now(topic->self);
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

    trp_durable_consumer_status_t described = {.running_seq = status->running_seq,
                                               .worker = trp_view_from_string(status->worker),
                                               .error_seq = status->error_seq,
                                               .error = trp_view_from_string(status->error)};
    if (status->running_seq != 0) {
        described.running_ms = (now - status->running_ns) / TRP_NS_PER_MS;
    }
    if (status->error_seq != 0) {
        described.error_age_ms = (now - status->error_ns) / TRP_NS_PER_MS;
    }

    /* The store has the options' values, but not whether a worker has chosen them. So until a worker has come, the
     * values of the defaults count as the defaults. */
    const trp_window_options_t *options = &cursor->window.options;
    if (cursor->status.knows_options) {
        described.has_no_timeout = cursor->status.workers_renew;
        described.has_default_tries = cursor->window.has_default_tries;
    } else {
        described.has_no_timeout =
            options->ack_timeout_ms == TRP_DURABLE_ACK_TIMEOUT_MS && options->stated_timeout_ns == 0;
        described.has_default_tries = options->tries_max == TRP_DURABLE_TRIES;
    }
    return described;
}
