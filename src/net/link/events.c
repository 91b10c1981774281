/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Events: logged once, then given to each listener, on its dispatcher or here. */

#include "net/link/events.h"

#include <string.h>

#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"

#define EVENT_REFUSALS_A_SECOND 32u

static const char *const event_names[] = {
    [TRP_LINK_EVENT_UP] = "link.up",
    [TRP_LINK_EVENT_LOST] = "link.lost",
    [TRP_LINK_EVENT_REPLACED] = "link.replaced",
    [TRP_LINK_EVENT_GONE] = "link.gone",
    [TRP_LINK_EVENT_BYE] = "link.bye",
    [TRP_LINK_EVENT_REFUSED] = "link.refused",
    [TRP_LINK_EVENT_FAILED] = "link.failed",
    [TRP_LINK_EVENT_STALLED] = "link.stalled",
    [TRP_LINK_EVENT_RESUMED] = "link.resumed",
    [TRP_LINK_EVENT_DIALLED] = "link.dialled",
};

/* ---- to dispatchers: a copy of the event for each listener ---------------------------------- */

static trp_event_task_t *event_take_spare(trp_link_t *link)
{
    for (uint32_t i = 0; i < TRP_LINK_SPARE_EVENTS; i++) {
        trp_event_task_t *task = &link->spare_events[i];
        /* Acquire: pairs with the release in event_free, whose reader is done with it. */
        if (!atomic_load_explicit(&task->is_taken, memory_order_acquire)) {
            atomic_store_explicit(&task->is_taken, true, memory_order_relaxed);
            task->is_spare = true;
            return task;
        }
    }
    return NULL;
}

static trp_event_task_t *event_new(trp_link_t *link)
{
    trp_event_task_t *task = trp_alloc(sizeof(*task));
    if (task == NULL) {
        return event_take_spare(link);
    }
    task->is_spare = false;
    return task;
}

static void event_free(trp_event_task_t *task)
{
    if (task->is_spare) {
        atomic_store_explicit(&task->is_taken, false, memory_order_release);
    } else {
        trp_free(task);
    }
}

static void event_run(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)size;
    trp_event_task_t *task = NULL;
    memcpy(&task, payload, sizeof(task));
    task->fn(task->context, d, &task->event);
    event_free(task);
}

static void event_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    (void)size;
    trp_event_task_t *task = NULL;
    memcpy(&task, payload, sizeof(task));
    event_free(task);
}

static bool event_post(trp_link_t *link, const trp_listener_t *listener,
                       const trp_link_event_t *event)
{
    trp_event_task_t *task = event_new(link);
    if (task == NULL) {
        return false;
    }
    task->fn = listener->fn;
    task->context = listener->context;
    task->event = *event;
    task->event.missed = listener->missed;
    uint64_t mask[TRP_LINK_MASK_WORDS] = {0};
    mask[listener->dispatcher_index / 64u] = UINT64_C(1) << (listener->dispatcher_index % 64u);
    const trp_task_t what = {event_run, event_abandon, &task, sizeof(task)};
    if (trp_task_retry_post(&link->task_retry, mask, &what) != TROUPE_OK) {
        event_free(task);
        return false;
    }
    return true;
}

/* ---- telling --------------------------------------------------------------------------------- */

static void event_log(trp_link_t *link, const trp_link_event_t *event)
{
    /* Sessions end when this node says good-bye, and when others have seen it leave: no wonder. Of a node
     * that was removed against its will the cluster tells. */
    bool is_farewell =
        event->kind == TRP_LINK_EVENT_LOST && (link->is_ending || event->reason == TROUPE_ESTOPPED);
    bool is_quiet = event->kind == TRP_LINK_EVENT_UP || event->kind == TRP_LINK_EVENT_BYE ||
                    event->kind == TRP_LINK_EVENT_RESUMED || event->kind == TRP_LINK_EVENT_GONE ||
                    event->kind == TRP_LINK_EVENT_DIALLED || is_farewell;
    troupe_log_level_t level = is_quiet ? TROUPE_LOG_INFO : TROUPE_LOG_WARN;
    TRP_LOG(link->log, TROUPE_LOG_LINK, level, event_names[event->kind],
            "peer=%s uid=%016llx address=%s reason=%s by=%s text=%s", event->name,
            (unsigned long long)event->uid, event->address, troupe_err_name(event->reason),
            event->by_us ? "us" : "them", event->text);
}

static void event_emit(trp_link_t *link, const trp_link_event_t *event)
{
    event_log(link, event);
    for (uint32_t i = 0; i < link->listeners_len; i++) {
        trp_listener_t *listener = &link->listeners[i];
        if (listener->dispatcher_index == TRP_LINK_ON_LINK_THREAD || !link->has_channel_set) {
            listener->fn(listener->context, NULL, event);
        } else {
            listener->missed = event_post(link, listener, event) ? 0 : listener->missed + 1;
        }
    }
}

/* Unverified peers may knock as often as they like; so many a second are told of. */
static bool event_is_flood(trp_link_t *link)
{
    if (link->now - link->refusals_since_ns >= TRP_NS_PER_S) {
        link->refusals_since_ns = link->now;
        link->refusals = 0;
    }
    return link->refusals++ >= EVENT_REFUSALS_A_SECOND;
}

/* An unverified peer was refused. */
static void event_emit_refused(trp_link_t *link, const trp_link_event_t *event)
{
    if (!event_is_flood(link)) {
        event_emit(link, event);
        return;
    }
    for (uint32_t i = 0; i < link->listeners_len; i++) {
        link->listeners[i].missed++;
    }
    TRP_LOG_LIMITED(link->log, &link->log_limit, link->now, TROUPE_LOG_LINK, TROUPE_LOG_WARN,
                    "link.refused.often", "reason=%s text=%s", troupe_err_name(event->reason),
                    event->text);
}

void trp_events_peer(trp_link_t *link, trp_link_event_kind_t kind, trp_peer_t *peer,
                     troupe_err_t reason, const char *text)
{
    trp_link_event_t event = {.kind = kind, .reason = reason, .uid = peer->uid};
    (void)trp_text_copy(event.name, sizeof(event.name), peer->name);
    (void)trp_text_copy(event.address, sizeof(event.address), peer->address);
    (void)trp_text_copy(event.text, sizeof(event.text), text != NULL ? text : "");
    event_emit(link, &event);
}

void trp_events_failed(trp_link_t *link, const char *address, troupe_err_t reason, trp_view_t text)
{
    trp_link_event_t event = {.kind = TRP_LINK_EVENT_FAILED, .reason = reason};
    (void)trp_text_copy(event.address, sizeof(event.address), address);
    (void)trp_text_escape(event.text, sizeof(event.text), text.data, text.size);
    event_emit(link, &event);
}

void trp_events_refused_by(trp_link_t *link, const char *address, const trp_refusal_t *refusal)
{
    trp_link_event_t event = {
        .kind = TRP_LINK_EVENT_REFUSED, .reason = refusal->reason, .uid = refusal->uid};
    (void)trp_text_copy(event.address, sizeof(event.address), address);
    (void)trp_text_escape(event.text, sizeof(event.text), refusal->text.data, refusal->text.size);
    event_emit(link, &event);
}

void trp_events_dialled(trp_link_t *link, const char *address, uint64_t uid)
{
    trp_link_event_t event = {.kind = TRP_LINK_EVENT_DIALLED, .uid = uid};
    (void)trp_text_copy(event.address, sizeof(event.address), address);
    event_emit(link, &event);
}

void trp_events_refused(trp_link_t *link, const trp_hello_t *hello, troupe_err_t reason,
                        const char *text)
{
    trp_link_event_t event = {
        .kind = TRP_LINK_EVENT_REFUSED, .reason = reason, .uid = hello->uid, .by_us = true};
    (void)trp_text_escape(event.name, sizeof(event.name), hello->name.data, hello->name.size);
    (void)trp_text_escape(event.address, sizeof(event.address), hello->address.data,
                          hello->address.size);
    (void)trp_text_escape(event.text, sizeof(event.text), text, strlen(text));
    event_emit_refused(link, &event);
}

void trp_events_refused_key(trp_link_t *link, const char *key)
{
    trp_link_event_t event = {
        .kind = TRP_LINK_EVENT_REFUSED, .reason = TROUPE_EAUTH, .by_us = true};
    (void)trp_text_format(event.text, sizeof(event.text), "key %s is not in the allow-list",
                          key[0] != '\0' ? key : "(none)");
    event_emit_refused(link, &event);
}
