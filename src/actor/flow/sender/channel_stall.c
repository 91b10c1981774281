/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/flow/sender/channel_stall.h"

#include "actor/events.h"
#include "base/number.h"
#include "base/text.h"

#define STALL_SEARCH_MAX 256u

static void channel_stall_begin(trp_dispatcher_t *d, uint32_t index)
{
    char text[64];
    trp_channel_t *channel = trp_core(d)->channel_set.out[index];
    channel->is_stalled = true;
    channel->stalled_size = 0;
    trp_dispatcher_open_route(d, index);
    trp_text_format(text, sizeof(text), "dispatcher %u", index);
    trp_events_stalled(d, troupe_ref_none(), trp_view_from_string(text));
}

bool trp_dispatcher_is_jammed(trp_dispatcher_t *d, uint32_t target_index, size_t size)
{
    const trp_channel_t *channel = trp_core(d)->channel_set.out[target_index];
    return channel->outbox_len * (size + TRP_MESSAGE_WEIGHT / 16) >= TRP_BACKLOG_HIGH;
}

trp_message_t *trp_dispatcher_take_unsent(trp_dispatcher_t *d, uint32_t target_index,
                                          bool (*matches)(trp_message_t *, const void *),
                                          const void *context)
{
    trp_channel_t *channel = trp_core(d)->channel_set.out[target_index];
    trp_message_t **link = &channel->outbox_head;
    for (uint32_t i = 0; i < STALL_SEARCH_MAX && *link != channel->outbox_tail; i++) {
        trp_message_t *message = *link;
        if (matches(message, context)) {
            *link = message->next;
            channel->outbox_len--;
            channel->stalled_size -= (uint32_t)trp_min(channel->stalled_size, message->size);
            return message;
        }
        link = &message->next;
    }
    return NULL;
}

void trp_channel_stall_check(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    (void)alarm;
    trp_core(d)->flow.is_checking_channels = false;
    for (uint32_t i = 0; i < d->runtime->len; i++) {
        trp_channel_t *channel = trp_core(d)->channel_set.out[i];
        if (channel == NULL || channel->is_stalled) {
            continue;
        }
        bool is_waiting = !trp_channel_has_space(channel) && trp_channel_is_awaited(channel);
        /* One round of many slow actors can take longer than `stall_ms`. Relaxed: the count orders nothing. */
        const uint16_t turn = (uint16_t)atomic_load_explicit(
            &trp_core(d->runtime->dispatchers[i])->slices.turn, memory_order_relaxed);
        bool is_idle = is_waiting && channel->head_seen == channel->head_checked &&
                       turn == channel->turn_checked;
        channel->turn_checked = turn;
        channel->head_checked = channel->head_seen;
        channel->idle_checks = (uint16_t)(is_idle ? channel->idle_checks + 1 : 0);
        if (channel->idle_checks >= TRP_CHANNEL_STALL_CHECKS) {
            channel->idle_checks = 0;
            channel_stall_begin(d, i);
        } else if (is_waiting) {
            trp_dispatcher_watch_channels(d);
        }
    }
}
