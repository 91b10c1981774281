/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/endpoint/forward.h"

#include <inttypes.h>
#include <string.h>

#include "actor/api/send.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "rpc/cancel.h"
#include "rpc/client/result.h"
#include "rpc/endpoint/forward_select.h"
#include "rpc/internal.h"

#define FORWARD_TIMEOUT_NS (UINT64_C(60) * TRP_NS_PER_S) /* If the client gives no timeout. */
#define FORWARD_IDLE_NS (UINT64_C(60) * TRP_NS_PER_S)    /* Lifetime of a stream without pulls. */
#define FORWARD_LIMIT_SIZE 32u                           /* Space for the size_max header. */
#define FORWARD_SCRATCH_KEEP_MAX (1024u * 1024u)         /* A larger scratch buffer is freed. */
#define FORWARD_REPEAT_MAX 16384u                        /* Larger requests are not retried. */
#define FORWARD_REPEAT_KEEP 1024u /* A free record keeps a buffer up to this size. */

static troupe_err_t forward_list(troupe_actor_t *self, void *state, const trp_guest_t *guest,
                                 uint64_t id);

/* ---- records --------------------------------------------------------------------------------- */

static void forward_put(trp_forward_t *forward)
{
    trp_rpc_shard_t *shard = forward->shard;
    trp_list_remove(&forward->link);
    forward->guest->calls--;
    trp_rpc_buffer_clear(&forward->request, FORWARD_REPEAT_KEEP);
    forward->next_free = shard->forward_free;
    shard->forward_free = forward;
}

/* Drops the streams that the client has stopped pulling. The longest idle is first in the list. */
static void guest_sweep(trp_guest_t *guest, uint64_t now_ns)
{
    trp_node_link_t *first = trp_list_first(&guest->streams);
    while (first != NULL &&
           TRP_CONTAINER_OF(first, trp_forward_t, link)->idle_ns + FORWARD_IDLE_NS < now_ns) {
        forward_put(TRP_CONTAINER_OF(first, trp_forward_t, link));
        first = trp_list_first(&guest->streams);
    }
}

static trp_forward_t *forward_new(trp_rpc_shard_t *shard)
{
    trp_forward_t *forward = trp_calloc(1, sizeof(*forward));
    if (forward != NULL) {
        forward->shard = shard;
        forward->next = shard->forwards;
        shard->forwards = forward;
    }
    return forward;
}

/* EFULL, ENOMEM. */
static troupe_err_t forward_take(trp_rpc_shard_t *shard, trp_guest_t *guest,
                                 trp_forward_t **ret_forward)
{
    guest_sweep(guest, shard->d->now);
    if (guest->calls >= guest->calls_max) {
        return TROUPE_EFULL;
    }
    trp_forward_t *forward = shard->forward_free;
    if (forward != NULL) {
        shard->forward_free = forward->next_free;
    } else if ((forward = forward_new(shard)) == NULL) {
        return TROUPE_ENOMEM;
    }
    forward->guest = guest;
    forward->stream = 0;
    forward->tries = 0;
    forward->repeats = 0;
    forward->key_size = 0;
    forward->is_describe = false;
    forward->number = ++shard->forward_number;
    guest->calls++;
    trp_list_push_back(&guest->asked, &forward->link);
    *ret_forward = forward;
    return TROUPE_OK;
}

void trp_forwards_fini(trp_rpc_shard_t *shard)
{
    while (shard->forwards != NULL) {
        trp_forward_t *forward = shard->forwards;
        shard->forwards = forward->next;
        trp_free(forward->request.data);
        trp_free(forward);
    }
}

/* ---- answers --------------------------------------------------------------------------------- */

static troupe_err_t forward_refuse(troupe_actor_t *self, void *state, const trp_guest_t *guest,
                                   uint64_t id, troupe_err_t error)
{
    const char *text = error == TROUPE_EVERSION ? "nobody serves that version of the contract"
                                                : trp_error_text_of(NULL, error);
    trp_forward_answer_t answer = {.rest = trp_view_from_string(text)};
    const trp_answer_t head = {.status = (uint16_t)error, .id = id};
    trp_answer_put(answer.head, &head);
    return guest->on_answer(self, state, &answer);
}

static troupe_err_t forward_give_up(troupe_actor_t *self, void *state, trp_forward_t *forward,
                                    troupe_err_t error)
{
    const trp_guest_t *guest = forward->guest;
    uint64_t id = forward->id;
    forward_put(forward);
    return forward_refuse(self, state, guest, id, error);
}

/* Keeps an unfinished stream for its next pull. */
static void forward_keep_stream(trp_forward_t *forward, uint64_t stream, uint64_t now_ns)
{
    forward->stream = stream;
    forward->request.size = 0; /* A started stream is not retried. */
    forward->idle_ns = now_ns;
    trp_list_remove(&forward->link);
    trp_list_push_back(&forward->guest->streams, &forward->link);
}

/* Adds the request size limit to a description, because a larger frame would close the session. */
static void forward_add_limit(const trp_guest_t *guest, trp_forward_answer_t *answer,
                              uint8_t buffer[FORWARD_LIMIT_SIZE])
{
    char text[16];
    trp_headers_t headers = {buffer, 0, FORWARD_LIMIT_SIZE};
    trp_text_format(text, sizeof(text), "%" PRIu32, guest->size_max);
    if (trp_headers_add(&headers, troupe_text_from(TRP_HEADER_SIZE_MAX), troupe_text_from(text)) ==
        TROUPE_OK) {
        uint32_t size = trp_load_le32(answer->head + TRP_ANSWER_HEADERS_OFFSET);
        trp_store_le32(answer->head + TRP_ANSWER_HEADERS_OFFSET, size + (uint32_t)headers.size);
        answer->headers = trp_view_make(buffer, headers.size);
    }
}

/* False: the call was not resent. */
static bool forward_retry(troupe_actor_t *self, trp_forward_t *forward, troupe_err_t error);

/* The error that may justify a retry; OK if the answer is final. */
static troupe_err_t forward_loss(const trp_forward_t *forward, const troupe_reply_t *reply)
{
    const trp_rpc_buffer_t *request = &forward->request;
    bool is_lost = reply->error == TROUPE_OK &&
                   trp_answer_is_lost(reply->message.body, reply->message.size) &&
                   request->size > 0 && (request->data[1] & TRP_REQUEST_IDEMPOTENT) != 0;
    return is_lost ? TROUPE_ESTOPPED : reply->error;
}

static troupe_err_t forward_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                     void *context)
{
    trp_forward_t *forward = context;
    const trp_guest_t *guest = forward->guest;
    const troupe_message_t *message = &reply->message;
    const uint8_t *frame = message->body;
    troupe_err_t loss = forward_loss(forward, reply);
    if (loss != TROUPE_OK && forward_retry(self, forward, loss)) {
        return TROUPE_OK;
    }
    if (reply->error != TROUPE_OK) {
        return forward_give_up(self, state, forward, reply->error);
    }
    if (message->type.id != forward->shard->rpc->answer_type.id ||
        message->size < TRP_ANSWER_SIZE) {
        return forward_give_up(self, state, forward, TROUPE_EPROTOCOL);
    }
    uint8_t buffer[FORWARD_LIMIT_SIZE];
    trp_forward_answer_t answer = {.headers = {NULL, 0}};
    memcpy(answer.head, frame, TRP_ANSWER_SIZE);
    answer.head[1] &= (uint8_t)~TRP_ANSWER_LOST; /* The endpoint has already retried. */
    trp_store_le64(answer.head + TRP_ANSWER_ID_OFFSET, forward->id);
    answer.rest = trp_view_make(frame + TRP_ANSWER_SIZE, message->size - TRP_ANSWER_SIZE);
    if (TRP_UNLIKELY(forward->is_describe) && guest->size_max > 0) {
        forward_add_limit(guest, &answer, buffer);
    }
    if ((frame[1] & TRP_ANSWER_MORE) != 0) {
        forward->servant = message->sender; /* An instance, not its host. */
        trp_store_le64(answer.head + TRP_ANSWER_DETAIL_OFFSET, forward->number);
        forward_keep_stream(forward, trp_load_le64(frame + TRP_ANSWER_DETAIL_OFFSET),
                            self->dispatcher->now);
    } else {
        forward_put(forward);
    }
    return guest->on_answer(self, state, &answer);
}

/* ---- writing --------------------------------------------------------------------------------- */

static troupe_err_t forward_write_headers(const trp_guest_t *guest, trp_view_t headers,
                                          troupe_text_t key, trp_headers_t *out)
{
    const troupe_text_t principal = troupe_text_from(TROUPE_HEADER_PRINCIPAL);
    const troupe_text_t key_name = troupe_text_from(TRP_HEADER_KEY);
    troupe_text_t name;
    troupe_text_t value;
    troupe_err_t err = TROUPE_OK;
    if (guest->principal.size > 0) {
        err = trp_headers_add(out, principal, guest->principal);
    }
    if (err == TROUPE_OK && key.size > 0) {
        err = trp_headers_add(out, key_name, key);
    }
    while (err == TROUPE_OK && trp_headers_take(&headers, &name, &value)) {
        if (!troupe_text_equal(name, principal) && !troupe_text_equal(name, key_name)) {
            err = trp_headers_add(out, name, value);
        }
    }
    return err;
}

/* Rewrites the frame with the session's principal in place of any that the client sent. Empty on failure. */
static trp_view_t forward_write(trp_rpc_shard_t *shard, const trp_guest_t *guest,
                                trp_forward_parts_t *parts)
{
    size_t capacity = TRP_REQUEST_SIZE + TROUPE_HEADERS_SIZE_MAX + parts->body.size;
    uint8_t *data = trp_rpc_buffer_reserve(&shard->out, capacity);
    if (data == NULL) {
        return trp_view_make(NULL, 0);
    }
    trp_headers_t out = {data + TRP_REQUEST_SIZE, 0, TROUPE_HEADERS_SIZE_MAX};
    if (forward_write_headers(guest, parts->headers, parts->key, &out) != TROUPE_OK) {
        return trp_view_make(NULL, 0);
    }
    parts->head.headers_size = (uint32_t)out.size;
    trp_request_put(data, &parts->head);
    if (parts->body.size > 0) {
        memcpy(out.data + out.size, parts->body.data, parts->body.size);
    }
    return trp_view_make(data, TRP_REQUEST_SIZE + out.size + parts->body.size);
}

/* ---- forwarding -------------------------------------------------------------------------- */

/* The cancel carries the key, by which a host finds the instance. If it is lost, the deadline ends the call. */
static void forward_send_cancel(trp_dispatcher_t *d, const trp_forward_t *forward, uint64_t sender)
{
    uint8_t frame[TRP_CANCEL_SIZE_MAX];
    uint8_t key[16 + TRP_FORWARD_KEY_SIZE_MAX];
    trp_headers_t headers = {key, 0, sizeof(key)};
    if (forward->key_size > 0) {
        (void)!trp_headers_add(&headers, troupe_text_from(TRP_HEADER_KEY),
                               (troupe_text_t){forward->key, forward->key_size});
    }
    const trp_cancel_t cancel = {forward->servant, sender, forward->stream, forward->end_ns,
                                 trp_view_make(key, headers.size)};
    size_t size = trp_cancel_put(forward->shard->rpc, &cancel, frame);
    const trp_letter_spec_t letter = {forward->servant, sender, forward->shard->rpc->request_type,
                                      frame, size};
    (void)!trp_send(d, &letter);
}

/* Called when the session stops or restarts. */
static void forward_abandon(trp_dispatcher_t *d, void *context)
{
    trp_forward_t *forward = context;
    forward_send_cancel(d, forward, forward->ask);
    forward_put(forward);
}

bool trp_forwards_wait_for(trp_dispatcher_t *d, uint64_t node)
{
    return trp_asks_wait_for(d, node, forward_abandon);
}

static troupe_err_t forward_ask(troupe_actor_t *self, trp_forward_t *forward, trp_view_t frame,
                                uint64_t left_ns)
{
    forward->end_ns = trp_clock_add(trp_clock_now(), left_ns);
    uint64_t left_ms = left_ns / TRP_NS_PER_MS + 1;
    uint32_t timeout_ms =
        left_ms < TROUPE_ASK_TIMEOUT_MAX_MS ? (uint32_t)left_ms : TROUPE_ASK_TIMEOUT_MAX_MS;
    trp_letter_spec_t question = {forward->servant, 0, forward->shard->rpc->request_type,
                                  frame.data, frame.size};
    troupe_err_t err = trp_ask(self, &question, timeout_ms, forward_on_reply, forward);
    if (err == TROUPE_OK) {
        forward->ask = trp_ask_on_abandon(self, forward_abandon);
    }
    return err;
}

static bool forward_retry(troupe_actor_t *self, trp_forward_t *forward, troupe_err_t error)
{
    const trp_rpc_buffer_t *request = &forward->request;
    while (trp_forward_choose_retry(self, forward, error)) {
        uint64_t now = trp_clock_now();
        uint64_t left = now < forward->end_ns ? forward->end_ns - now : 1;
        trp_store_le64(request->data + TRP_REQUEST_LEFT_OFFSET,
                       trp_forward_time(forward->shard, forward->servant, left));
        error = forward_ask(self, forward, trp_view_make(request->data, request->size), left);
        if (error == TROUPE_OK) {
            return true;
        }
    }
    return false;
}

/* Keeps the request for retries. Without memory, the client gets the first servant's error. */
static void forward_keep(trp_forward_t *forward, trp_view_t frame)
{
    if (!forward->is_describe && frame.size <= FORWARD_REPEAT_MAX) {
        (void)trp_rpc_buffer_set(&forward->request, frame.data, frame.size);
    }
}

static troupe_err_t forward_call(troupe_actor_t *self, void *state, trp_forward_t *forward,
                                 trp_forward_parts_t *parts)
{
    trp_rpc_shard_t *shard = forward->shard;
    troupe_err_t err = trp_forward_choose(self, forward->guest, parts);
    if (err != TROUPE_OK) {
        return forward_give_up(self, state, forward, err);
    }
    uint64_t left = parts->head.left_ns != 0 ? parts->head.left_ns : FORWARD_TIMEOUT_NS;
    parts->head.left_ns = trp_forward_time(shard, parts->servant, left);
    forward->servant = parts->servant;
    forward->is_describe = parts->head.method == TRP_METHOD_DESCRIBE;
    forward->has_own_key = parts->has_own_key;
    forward->key_size = (uint8_t)parts->key.size;
    if (parts->key.size > 0) {
        memcpy(forward->key, parts->key.data, parts->key.size);
    }
    trp_view_t frame = forward_write(shard, forward->guest, parts);
    forward_keep(forward, frame);
    err = frame.size > 0 ? forward_ask(self, forward, frame, left) : TROUPE_ETOOBIG;
    trp_rpc_buffer_clear(&shard->out, FORWARD_SCRATCH_KEEP_MAX);
    /* After a failed send, another servant is tried. */
    return err == TROUPE_OK || forward_retry(self, forward, err)
               ? TROUPE_OK
               : forward_give_up(self, state, forward, err);
}

/* One-way calls get no answer. But a caller of a removed version would go on for ever, so it gets one notice for
 * each version. */
static troupe_err_t forward_oneway(troupe_actor_t *self, void *state, trp_guest_t *guest,
                                   trp_forward_parts_t *parts)
{
    trp_rpc_shard_t *shard = trp_rpc_shard_of(self->dispatcher);
    parts->head.left_ns = 0;
    troupe_err_t err = trp_forward_choose(self, guest, parts);
    if (err != TROUPE_OK) {
        trp_drop_new(self->dispatcher, TRP_MADE, TROUPE_DROP_NO_ACTOR, troupe_ref_none(),
                     troupe_self(self), shard->rpc->request_type.id);
        bool is_new = err == TROUPE_EVERSION && guest->unserved != parts->head.contract;
        guest->unserved = parts->head.contract;
        return is_new ? forward_refuse(self, state, guest, 0, err) : TROUPE_OK;
    }
    trp_view_t frame = forward_write(shard, guest, parts);
    const trp_letter_spec_t letter = {parts->servant, self->id, shard->rpc->request_type,
                                      frame.data, frame.size};
    if (frame.size > 0) {
        (void)!trp_send(self->dispatcher, &letter); /* A failure is counted as a dead letter. */
    } else {
        trp_drop_new(self->dispatcher, TRP_MADE, TROUPE_DROP_OVERSIZE, parts->servant,
                     troupe_self(self), shard->rpc->request_type.id);
    }
    return TROUPE_OK;
}

/* ---- streams and cancelling ------------------------------------------------------------------ */

/* The client's stream of that number, or its call of that id; NULL: there is none. */
static trp_forward_t *forward_find(trp_list_t *list, uint64_t number, uint64_t id)
{
    TRP_LIST_FOREACH (link, list) {
        trp_forward_t *forward = TRP_CONTAINER_OF(link, trp_forward_t, link);
        if (number != 0 ? forward->number == number : forward->id == id) {
            return forward;
        }
    }
    return NULL;
}

static troupe_err_t forward_pull(troupe_actor_t *self, void *state, trp_guest_t *guest,
                                 const trp_request_t *request)
{
    uint8_t frame[TRP_REQUEST_SIZE];
    trp_forward_t *forward =
        request->contract != 0 ? forward_find(&guest->streams, request->contract, 0) : NULL;
    if (forward == NULL) {
        return forward_refuse(self, state, guest, request->id, TROUPE_ECANCELED);
    }
    uint64_t left = request->left_ns != 0 ? request->left_ns : FORWARD_TIMEOUT_NS;
    const trp_request_t pull = {.kind = TRP_REQUEST_PULL,
                                .left_ns = trp_forward_time(forward->shard, forward->servant, left),
                                .contract = forward->stream};
    trp_request_put(frame, &pull);
    forward->id = request->id;
    trp_list_remove(&forward->link);
    trp_list_push_back(&guest->asked, &forward->link);
    troupe_err_t err = forward_ask(self, forward, trp_view_make(frame, sizeof(frame)), left);
    return err == TROUPE_OK ? TROUPE_OK : forward_give_up(self, state, forward, err);
}

/* Cancels the call at its servant, and answers the client with ECANCELED. */
static troupe_err_t forward_cancel(troupe_actor_t *self, void *state, trp_guest_t *guest,
                                   const trp_request_t *request)
{
    trp_forward_t *forward = forward_find(&guest->asked, request->contract, request->id);
    if (forward != NULL) {
        forward_send_cancel(self->dispatcher, forward, forward->ask);
        trp_ask_cancel(self->dispatcher, forward->ask);
        return forward_give_up(self, state, forward, TROUPE_ECANCELED);
    }
    forward = request->contract != 0 ? forward_find(&guest->streams, request->contract, 0) : NULL;
    if (forward != NULL) { /* Else it was answered meanwhile. */
        forward_send_cancel(self->dispatcher, forward, self->id);
        forward_put(forward);
    }
    return TROUPE_OK;
}

/* ---- guests ---------------------------------------------------------------------------------- */

void trp_guest_init(trp_guest_t *guest, trp_forward_fn on_answer, uint32_t calls_max)
{
    const trp_guest_t fresh = {.on_answer = on_answer, .calls_max = calls_max};
    *guest = fresh;
    trp_list_init(&guest->asked);
    trp_list_init(&guest->streams);
}

void trp_guest_fini(trp_guest_t *guest, troupe_actor_t *self)
{
    while (!trp_list_is_empty(&guest->streams)) {
        trp_forward_t *forward =
            TRP_CONTAINER_OF(trp_list_first(&guest->streams), trp_forward_t, link);
        forward_send_cancel(self->dispatcher, forward, self->id);
        forward_put(forward);
    }
    TRP_ASSERT(trp_list_is_empty(&guest->asked)); /* Their asks have ended before. */
}

/* Without memory no goaway is sent, and the client only sees the socket close. */
troupe_err_t trp_guest_send_goaway(trp_guest_t *guest, troupe_actor_t *self, void *state)
{
    trp_rpc_buffer_t *out = &trp_rpc_shard_of(self->dispatcher)->out;
    uint8_t *at = trp_rpc_buffer_reserve(out, (guest->calls + 1) * sizeof(uint64_t));
    if (at == NULL) {
        return TROUPE_OK;
    }
    TRP_LIST_FOREACH (link, &guest->asked) {
        trp_store_le64(at, TRP_CONTAINER_OF(link, trp_forward_t, link)->id);
        at += sizeof(uint64_t);
    }
    trp_forward_answer_t answer = {.rest = trp_view_make(out->data, (size_t)(at - out->data))};
    const trp_answer_t head = {.status = TROUPE_ESTOPPED};
    trp_answer_put(answer.head, &head);
    return guest->on_answer(self, state, &answer);
}

troupe_err_t trp_forward(troupe_actor_t *self, void *state, trp_guest_t *guest, trp_view_t frame)
{
    trp_forward_parts_t parts = {.key = {"", 0}};
    if (trp_request_get(frame, &parts.head, &parts.headers, &parts.body) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }
    if (parts.head.kind == TRP_REQUEST_CANCEL) {
        return forward_cancel(self, state, guest, &parts.head);
    }
    if (parts.head.kind == TRP_REQUEST_PULL) {
        return forward_pull(self, state, guest, &parts.head);
    }
    if ((parts.head.flags & TRP_REQUEST_ONEWAY) != 0) {
        return forward_oneway(self, state, guest, &parts);
    }
    if (TRP_UNLIKELY(parts.head.method == TRP_METHOD_DESCRIBE) && parts.body.size == 0) {
        return forward_list(self, state, guest, parts.head.id);
    }
    trp_forward_t *forward = NULL;
    troupe_err_t err = forward_take(trp_rpc_shard_of(self->dispatcher), guest, &forward);
    if (err != TROUPE_OK) {
        return forward_refuse(self, state, guest, parts.head.id, err);
    }
    forward->id = parts.head.id;
    return forward_call(self, state, forward, &parts);
}

/* ---- listing services ------------------------------------------------------------------------ */

#define LIST_SIZE_MAX 60000u

typedef struct list_writer {
    trp_buf_t rows;
    troupe_err_t error;
} list_writer_t;

static troupe_err_t list_add(trp_buf_t *rows, const troupe_service_info_t *info, size_t name_size)
{
    uint8_t head[TRP_OFFER_SIZE];
    trp_store_le64(head, info->hash);
    head[8] = (uint8_t)info->instances;
    head[9] = (uint8_t)name_size;
    troupe_err_t err = trp_buf_append(rows, head, sizeof(head));
    return err == TROUPE_OK ? trp_buf_append(rows, info->name, name_size) : err;
}

/* Several servants of one version are one row. */
static bool list_has(const trp_buf_t *rows, const troupe_service_info_t *info, size_t name_size)
{
    for (size_t at = 0; at < rows->size; at += TRP_OFFER_SIZE + rows->data[at + 9]) {
        if (trp_load_le64(rows->data + at) == info->hash && rows->data[at + 9] == name_size &&
            memcmp(rows->data + at + TRP_OFFER_SIZE, info->name, name_size) == 0) {
            return true;
        }
    }
    return false;
}

static void list_visit(void *context, const troupe_service_info_t *info)
{
    list_writer_t *writer = context;
    size_t size = strlen(info->name);
    if (writer->error == TROUPE_OK && info->is_reachable && !list_has(&writer->rows, info, size)) {
        writer->error = list_add(&writer->rows, info, size);
    }
}

/* Answers a describe request that names no service with the list of all services. */
static troupe_err_t forward_list(troupe_actor_t *self, void *state, const trp_guest_t *guest,
                                 uint64_t id)
{
    list_writer_t writer = {.error = TROUPE_OK};
    trp_forward_answer_t answer = {.headers = {NULL, 0}};
    trp_buf_init(&writer.rows, LIST_SIZE_MAX);
    trp_service_directory_visit(&trp_rpc_shard_of(self->dispatcher)->rpc->directory, list_visit,
                                &writer);
    const trp_answer_t head = {.status = (uint16_t)writer.error, .id = id};
    trp_answer_put(answer.head, &head);
    if (writer.error == TROUPE_OK) {
        answer.rest = trp_buf_view(&writer.rows);
    }
    troupe_err_t err = guest->on_answer(self, state, &answer);
    trp_buf_fini(&writer.rows);
    return err;
}
