/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A full queue does not stop reading, because the consumer may be waiting for an answer. Nor does it close the
 * socket, because a program that only makes calls need not take events. Dropped events are counted, and an OVERFLOW
 * event takes their place. */

#include "hub/client/client_events.h"

#include <string.h>

#include "actor/api/threads.h"
#include "base/cancel.h"
#include "base/clock.h"
#include "base/memory.h"
#include "hub/client/client_state.h"

constexpr uint32_t EVENTS_LARGEST_MAX = 16; /* The queue's bytes, in messages of the largest size. */

static const char *queued_keep(char **at, troupe_text_t text)
{
    char *kept = memcpy(*at, text.data, text.size);
    kept[text.size] = '\0';
    *at += text.size + 1;
    return kept;
}

/* NULL without memory. */
static trp_hub_client_queued_t *queued_create(const troupe_hub_event_t *event)
{
    size_t size =
        (strlen(event->action) + 1) + (event->data.size + 1) + (strlen(event->group) + 1) + (strlen(event->text) + 1);
    trp_hub_client_queued_t *queued = trp_alloc(sizeof(*queued) + size);
    if (queued == nullptr) {
        return nullptr;
    }

    char *at = queued->strings;
    *queued = (trp_hub_client_queued_t){.event = *event};
    queued->event.action = queued_keep(&at, troupe_text_from(event->action));
    queued->event.data.data = queued_keep(&at, event->data);
    queued->event.group = queued_keep(&at, troupe_text_from(event->group));
    queued->event.text = queued_keep(&at, troupe_text_from(event->text));
    return queued;
}

/* ---- the queue, under the lock --------------------------------------------------------------- */

static void events_queue_push(troupe_hub_client_t *client, const troupe_hub_event_t *event)
{
    trp_hub_client_queue_t *queue = &client->queue;
    bool has_space =
        queue->len < client->options.events_max && queue->size / EVENTS_LARGEST_MAX < client->options.message_size_max;
    trp_hub_client_queued_t *queued = nullptr;
    if (has_space) {
        queued = queued_create(event);
    }
    if (queued == nullptr) {
        queue->lost++;
        client->info.lost_events++;
        return;
    }

    queued->lost = queue->lost;
    queue->lost = 0;
    queue->len++;
    queue->size += event->data.size;
    trp_list_push_back(&queue->events, &queued->link);
}

static troupe_err_t queue_pop_loss(uint64_t *lost, troupe_hub_event_t **ret_event)
{
    troupe_hub_event_t event = trp_hub_client_event_make(TROUPE_HUB_EVENT_OVERFLOW);
    event.missed = *lost;

    troupe_hub_event_t *copy = trp_memdup(&event, sizeof(event));
    if (copy == nullptr) {
        return TROUPE_ENOMEM;
    }

    *lost = 0;
    *ret_event = copy;
    return TROUPE_OK;
}

/* EAGAIN: there is none. */
static troupe_err_t events_queue_pop(trp_hub_client_queue_t *queue, troupe_hub_event_t **ret_event)
{
    trp_list_link_t *link = trp_list_first(&queue->events);
    if (link == nullptr) {
        if (queue->lost == 0) {
            return TROUPE_EAGAIN;
        }
        return queue_pop_loss(&queue->lost, ret_event);
    }

    trp_hub_client_queued_t *first = TRP_CONTAINER_OF(link, trp_hub_client_queued_t, link);
    if (first->lost > 0) {
        return queue_pop_loss(&first->lost, ret_event);
    }

    trp_list_remove(link);
    queue->len--;
    queue->size -= first->event.data.size;
    *ret_event = &first->event;
    return TROUPE_OK;
}

/* ---- emitting -------------------------------------------------------------------------------- */

/* The state and its event change under one lock, so a thread that sees DISPOSED and an empty queue has missed
 * nothing. */
void trp_hub_client_emit(troupe_hub_client_t *client, const troupe_hub_event_t *event)
{
    trp_hub_client_lock(client);
    if (event->kind == TROUPE_HUB_EVENT_STATE) {
        client->info.state = event->state;
        if (event->state == TROUPE_HUB_CLIENT_CONNECTED) {
            client->info.connections++;
        }
    }
    if (client->options.on_event == nullptr) {
        events_queue_push(client, event);
    }
    trp_hub_client_unlock(client);

    trp_space_wait_tell(&client->wait);
    if (client->options.on_event != nullptr) {
        client->options.on_event(client->options.context, event);
    }
}

void trp_hub_client_set_state(troupe_hub_client_t *client, troupe_hub_client_state_t state)
{
    if (state != client->info.state) {
        troupe_hub_event_t event = trp_hub_client_event_make(TROUPE_HUB_EVENT_STATE);
        event.state = state;
        event.reason = client->reason;
        event.text = client->problem.text;
        trp_hub_client_emit(client, &event);
    }
}

/* ---- taking ---------------------------------------------------------------------------------- */

typedef struct taking {
    troupe_hub_client_t *client;
    troupe_hub_event_t **ret_event;
    troupe_err_t err;
} taking_t;

static bool taking_must_wait(void *context)
{
    taking_t *taking = context;
    taking->err = events_queue_pop(&taking->client->queue, taking->ret_event);
    if (taking->err == TROUPE_EAGAIN && taking->client->info.state == TROUPE_HUB_CLIENT_DISPOSED) {
        taking->err = TROUPE_ESTOPPED;
    }
    return taking->err == TROUPE_EAGAIN;
}

troupe_err_t troupe_hub_client_next(troupe_hub_client_t *client, uint32_t timeout_ms, troupe_hub_event_t **ret_event)
{
    TRP_CANCEL_ON_ENTRY();
    TRP_REFUSE_NULL(nullptr, client);
    TRP_REFUSE_FORKED(client->runtime);
    TRP_REFUSE_NULL(client->runtime, ret_event);
    TRP_REFUSE_IF(client->runtime, client->options.on_event != nullptr,
                  "the client has on_event, which gets its events");

    if (timeout_ms > 0 && trp_external_is_inside(client->runtime)) {
        return TROUPE_ETHREAD;
    }

    taking_t taking = {.client = trp_hub_client_ref(client), .ret_event = ret_event, .err = TROUPE_OK};
    uint64_t deadline_ns = 0;
    if (timeout_ms > 0) {
        deadline_ns = trp_clock_now() + trp_clock_from_ms(timeout_ms);
    }

    const troupe_err_t err = trp_space_wait_block(&client->wait, taking_must_wait, &taking, deadline_ns);
    trp_hub_client_unref(client);
    TROUPE_TRY(err);
    return taking.err;
}

void troupe_hub_event_free(troupe_hub_event_t **event)
{
    if (event != nullptr) {
        trp_free_p(event);
    }
}
