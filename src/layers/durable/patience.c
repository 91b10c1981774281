/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decides whether an overdue request is lost or only late. */

#include "durable/patience.h"

#include "actor/api/send.h"
#include "base/clock.h"
#include "base/copy.h"
#include "base/memory.h"
#include "entity/mail/send.h"

/* Links that have brought less than this during a timeout, and have less to deliver, delay no answer by much. */
constexpr uint64_t PATIENCE_BUSY_SIZE = 32 * 1024;
/* Each new request looks at so many others, and frees those that have ended. */
constexpr uint32_t PATIENCE_PRUNE_LEN = 2;
constexpr size_t PATIENCE_FRAME_SIZE_MAX = TROUPE_DURABLE_NAME_SIZE_MAX + 64;

typedef struct patience_watch {
    trp_list_link_t link;
    trp_alarm_t alarm;
    uint64_t ask;
    uint64_t bytes_in; /* When the present timeout began. */
    uint64_t worker;   /* 0: the request is no FETCH. */
    trp_view_t consumer;
    trp_patience_request_t request; /* Without its frame. */
    char names[];
} patience_watch_t;

static patience_watch_t *patience_of(trp_list_link_t *link)
{
    return TRP_CONTAINER_OF(link, patience_watch_t, link);
}

static void patience_free(trp_dispatcher_t *d, patience_watch_t *watch)
{
    trp_alarm_cancel(d, &watch->alarm);
    trp_list_remove(&watch->link);
    trp_free(watch);
}

static void patience_fail(trp_dispatcher_t *d, uint64_t ask, troupe_err_t error)
{
    if (trp_ask_waiting_owner(d, ask) != nullptr) {
        trp_ask_reply_fail(d, trp_dispatcher_ref(d, ask), error);
    }
}

/* ---- echoes ---------------------------------------------------------------------------------- */

static troupe_err_t patience_on_echo(troupe_actor_t *self, void *, const troupe_reply_t *, void *ask)
{
    patience_fail(self->dispatcher, (uintptr_t)ask, TROUPE_ETIMEOUT);
    return TROUPE_OK;
}

static troupe_err_t patience_send_echo(trp_dispatcher_t *d, troupe_actor_t *owner, const patience_watch_t *watch)
{
    const trp_patience_request_t *request = &watch->request;
    uint8_t bytes[PATIENCE_FRAME_SIZE_MAX];
    trp_buf_t out = trp_buf_fixed(bytes, sizeof(bytes));

    /* The time on the way must not count against the timeout of the worker's entries. */
    if (watch->worker != 0) {
        const trp_durable_frame_t progress = {
            .op = TRP_DURABLE_PROGRESS, .consumer = watch->consumer, .progress.worker = watch->worker};
        TROUPE_TRY(trp_durable_put_frame(&out, &progress));
        trp_entity_notify(d, &request->topic, request->type, trp_buf_view(&out));
        trp_buf_clear(&out);
    }

    uint64_t echo = 0;
    TROUPE_TRY(trp_durable_put_frame(&out, &(trp_durable_frame_t){.op = TRP_DURABLE_READ, .read.len = 0}));
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): the context is a number, and is never followed. */
    TROUPE_TRY(trp_ask_open(owner, 0, TRP_PATIENCE_MAX_MS, patience_on_echo, (void *)(uintptr_t)watch->ask, &echo));
    trp_ask_set_poll(owner);
    trp_entity_send_question(d, echo, &request->topic, request->type, trp_buf_view(&out));
    return TROUPE_OK;
}

/* ---- timeouts -------------------------------------------------------------------------------- */

static void patience_begin_timeout(trp_dispatcher_t *d, patience_watch_t *watch)
{
    watch->bytes_in = trp_entity_bytes_in(d);
    trp_alarm_set(d, &watch->alarm, trp_dispatcher_now(d) + trp_clock_from_ms(watch->request.timeout_ms));
}

static bool patience_are_links_busy(trp_dispatcher_t *d, const patience_watch_t *watch)
{
    return trp_entity_bytes_in(d) - watch->bytes_in >= PATIENCE_BUSY_SIZE ||
           trp_entity_bytes_undelivered(d) >= PATIENCE_BUSY_SIZE;
}

/* An echo can be lost too, so each timeout sends another. */
static void patience_on_timeout(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    patience_watch_t *watch = TRP_CONTAINER_OF(alarm, patience_watch_t, alarm);
    troupe_actor_t *owner = trp_ask_waiting_owner(d, watch->ask);
    const bool may_be_late =
        owner != nullptr && patience_are_links_busy(d, watch) && watch->request.may_wait(d->runtime->node);
    if (may_be_late && patience_send_echo(d, owner, watch) == TROUPE_OK) {
        patience_begin_timeout(d, watch);
        return;
    }

    patience_fail(d, watch->ask, TROUPE_ETIMEOUT);
    patience_free(d, watch);
}

/* The end of an ask is a hot path, so nothing tells its watch. */
static void patience_prune(trp_patience_t *patience, trp_dispatcher_t *d)
{
    for (uint32_t i = 0; i < PATIENCE_PRUNE_LEN && !trp_list_is_empty(&patience->requests); i++) {
        patience_watch_t *watch = patience_of(trp_list_first(&patience->requests));
        if (trp_ask_waiting_owner(d, watch->ask) == nullptr) {
            patience_free(d, watch);
        } else {
            trp_list_remove(&watch->link);
            trp_list_push_back(&patience->requests, &watch->link);
        }
    }
}

void trp_patience_watch(trp_patience_t *patience, trp_dispatcher_t *d, uint64_t ask,
                        const trp_patience_request_t *request)
{
    patience_prune(patience, d);

    const troupe_text_t topic = request->topic.key;
    const trp_durable_frame_t *frame = request->frame;
    patience_watch_t *watch = trp_alloc(sizeof(*watch) + topic.size + frame->consumer.size);
    if (watch == nullptr) {
        /* Without a watch, the ask has a plain timeout. */
        trp_ask_postpone(d, ask, trp_dispatcher_now(d) + trp_clock_from_ms(request->timeout_ms));
        return;
    }

    const uint64_t worker = frame->op == TRP_DURABLE_FETCH ? frame->fetch.worker : 0;
    *watch = (patience_watch_t){.alarm.fn = patience_on_timeout,
                                .ask = ask,
                                .worker = worker,
                                .consumer = trp_view_make(watch->names + topic.size, frame->consumer.size),
                                .request = *request};
    trp_copy(watch->names, topic.data, topic.size);
    trp_copy(watch->names + topic.size, frame->consumer.data, frame->consumer.size);
    watch->request.topic.key.data = watch->names;
    watch->request.frame = nullptr;

    trp_list_push_back(&patience->requests, &watch->link);
    trp_ask_postpone(d, ask, request->limit_ns);
    patience_begin_timeout(d, watch);
}

void trp_patience_init(trp_patience_t *patience)
{
    trp_list_init(&patience->requests);
}

void trp_patience_fini(trp_patience_t *patience)
{
    TRP_LIST_FOREACH_SAFE (link, &patience->requests) {
        trp_free(patience_of(link));
    }
}
