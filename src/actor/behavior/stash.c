/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/behavior/stash.h"

#include "actor/behavior/timers.h"
#include "actor/delivery/mailbox.h"
#include "actor/flow/receiver/congestion.h"

/* An ask or a one-shot timer gets this fraction of `flow.stall_ms` to end a stash. It gets no more, because
 * it may be the timeout of the very message that is held back. */
constexpr uint32_t STASH_EVENT_SHARE = 4;

void trp_stash_put(troupe_actor_t *cell, trp_message_t *message)
{
    trp_extra_t *extra = cell->extra;
    /* It comes back as a plain message: its timer has fired, its ask was answered. */
    message->flags &= (uint8_t)~TRP_MESSAGE_TIMER;
    message->target = cell->id;
    message->next = nullptr;

    if (extra->stash_head == nullptr) {
        extra->stash_head = message;
    } else {
        extra->stash_tail->next = message;
    }
    extra->stash_tail = message;
    extra->bounds.stash_len++;
    extra->put_back++;
    extra->stash_size += message->size;

    if ((message->flags & TRP_MESSAGE_FRAME) != 0) {
        extra->bounds.stashed_frames++;
        extra->bounds.stashed_frames_size += message->size;
    }

    trp_congestion_stashed(cell->dispatcher, cell);
}

trp_message_t *trp_stash_pop(troupe_actor_t *cell)
{
    trp_extra_t *extra = cell->extra;
    if (extra == nullptr || extra->stash_head == nullptr) {
        return nullptr;
    }

    trp_message_t *message = extra->stash_head;
    extra->stash_head = message->next;
    extra->bounds.stash_len--;
    extra->stash_size -= message->size;
    return message;
}

void trp_stash_unstash(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_extra_t *extra = cell->extra;
    if (extra == nullptr || extra->stash_head == nullptr) {
        return;
    }

    trp_message_t *first = extra->stash_head;
    extra->stash_head = nullptr;
    extra->bounds.stash_len = 0;
    extra->stash_size = 0;
    extra->bounds.stashed_frames = 0;
    extra->bounds.stashed_frames_size = 0;

    trp_mailbox_prepend(d, cell, first, extra->stash_tail);
    trp_mailbox_kick(d, cell);
}

troupe_err_t troupe_stash(troupe_actor_t *self)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }

    trp_dispatcher_t *d = self->dispatcher;
    if (d->message == nullptr) {
        return TROUPE_EAGAIN;
    }
    if (d->fate != TRP_FATE_FREE) {
        return TROUPE_EBUSY;
    }

    trp_extra_t *extra = trp_extra_get(self);
    if (extra == nullptr) {
        return TROUPE_ENOMEM;
    }

    bool is_bounded = (self->flags & TRP_CELL_BOUNDED) != 0;
    uint32_t len_max = is_bounded ? extra->bounds.len_max : TRP_MAILBOX_LEN_MAX;
    size_t size_max = is_bounded ? extra->bounds.size_max : TRP_MAILBOX_SIZE_MAX;
    const bool is_full = extra->bounds.stash_len >= len_max || extra->stash_size >= size_max;
    if (is_full && !trp_congestion_may_overdraw(d, self)) {
        return TROUPE_EFULL;
    }

    d->fate = TRP_FATE_STASH;
    return TROUPE_OK;
}

/* A message that the same callback stashes is added only afterwards, and so stays in the stash. */
void troupe_unstash_all(troupe_actor_t *self)
{
    if (!trp_is_here(self)) {
        return;
    }
    trp_stash_unstash(self->dispatcher, self);
}

/* ---- flow control ---------------------------------------------------------------------------- */

/* The times that a message was stashed, less the messages that were handled. It wraps. */
static uint32_t stash_balance(const troupe_actor_t *cell)
{
    const uint32_t handled = trp_mailbox_backlog(cell).taken - cell->extra->put_back;
    return cell->extra->put_back - handled;
}

void trp_stash_start_measuring(const troupe_actor_t *cell)
{
    cell->extra->congestion->stash_balance = stash_balance(cell);
    cell->extra->congestion->stash_since = cell->dispatcher->now;
}

/* An actor that stashes the same messages again and again works in batches. A longer stash would only slow it. */
bool trp_stash_is_first_pass(const troupe_actor_t *cell)
{
    const int32_t len = (int32_t)cell->extra->bounds.stash_len;
    return len > 0 && (int32_t)(stash_balance(cell) - cell->extra->congestion->stash_balance) <= len;
}

/* Whether the actor may still end its stash by itself. A periodic timer gets one period for that. */
static bool stash_may_end(const troupe_actor_t *cell, uint64_t stall_ns)
{
    const uint64_t now = cell->dispatcher->now;
    const uint64_t since = cell->extra->congestion->stash_since;
    const uint64_t events_until = since + stall_ns / STASH_EVENT_SHARE;
    if (now >= since + stall_ns) {
        return false;
    }
    if (cell->extra->offloads > 0) {
        return true; /* An offload ends without a further message from the senders. */
    }

    const trp_timers_summary_t timers = trp_timers_summarize(cell, stall_ns);
    const bool awaits_event = timers.first_once_ns < events_until || !trp_list_is_empty(&cell->extra->asks);
    return (awaits_event && now < events_until) || now < since + timers.longest_period_ns + TRP_CONTROLLER_IDLE_NS;
}

bool trp_stash_awaits_senders(const troupe_actor_t *cell, uint64_t stall_ns)
{
    if ((cell->flags & (TRP_CELL_BOUNDED | TRP_CELL_CLIENT)) != 0 || !trp_stash_is_first_pass(cell)) {
        return false;
    }
    return trp_controller_is_idle(&cell->extra->congestion->controller) && !stash_may_end(cell, stall_ns);
}
