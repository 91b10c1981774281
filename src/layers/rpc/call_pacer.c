/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/call_pacer.h"

#include <string.h>

#include "base/assert.h"
#include "base/memory.h"
#include "base/random.h"

/* ---- the queues of keys ---------------------------------------------------------------------- */

static trp_call_queue_t *key_find(const trp_call_pacer_t *pacer, uint64_t key)
{
    trp_multimap_link_t *link = trp_multimap_find(&pacer->by_key, key).first;
    return TRP_CONTAINER_OR_NULL(link, trp_call_queue_t, by_key);
}

/* If the sampled keys have been quick, the window begins as large as they have allowed. NULL without memory. */
static trp_call_queue_t *key_create(trp_call_pacer_t *pacer, uint64_t key)
{
    if (!trp_multimap_reserve(&pacer->by_key, 1)) {
        return nullptr;
    }

    trp_call_queue_t *queue = trp_calloc(1, sizeof(*queue));
    if (queue == nullptr) {
        return nullptr;
    }

    queue->pacer = pacer;
    if (pacer->sampler.doublings > 0) {
        queue->window = pacer->sampler;
    }
    trp_list_init(&queue->calls);

    trp_multimap_add(&pacer->by_key, &queue->by_key, key);
    trp_list_push_back(&pacer->empty, &queue->link);
    return queue;
}

static void key_destroy(trp_call_queue_t *queue)
{
    trp_multimap_remove(&queue->pacer->by_key, &queue->by_key);
    trp_list_remove(&queue->link);
    trp_free(queue);
}

/* Moves the queue to the list that fits it, or frees it if it has neither calls nor probes. */
static void key_settle(trp_call_queue_t *queue)
{
    const bool has_calls = !trp_list_is_empty(&queue->calls);
    if (!has_calls && queue->window.probes == 0) {
        key_destroy(queue);
        return;
    }

    trp_call_pacer_t *pacer = queue->pacer;
    trp_list_t *list;
    if (!has_calls) {
        list = &pacer->empty;
    } else if (trp_call_window_is_open(&queue->window)) {
        list = &pacer->ready;
    } else {
        list = &pacer->blocked;
    }

    trp_list_remove(&queue->link);
    trp_list_push_back(list, &queue->link);
}

static bool key_holds_calls(const trp_call_queue_t *queue)
{
    return queue != nullptr && (!trp_list_is_empty(&queue->calls) || !trp_call_window_is_open(&queue->window));
}

bool trp_call_pacer_holds_key(const trp_call_pacer_t *pacer, uint64_t key)
{
    return key_holds_calls(key_find(pacer, key));
}

/* False: the call's key does not make it wait. */
static bool key_take(const trp_call_pacer_t *pacer, trp_paced_call_t *call)
{
    trp_call_queue_t *queue = key_find(pacer, call->key);
    if (!key_holds_calls(queue)) {
        return false;
    }

    trp_list_push_back(&queue->calls, &call->link);
    key_settle(queue);
    return true;
}

/* ---- calls ----------------------------------------------------------------------------------- */

void trp_call_pacer_init(trp_call_pacer_t *pacer)
{
    *pacer = (trp_call_pacer_t){.servant.pacer = pacer};
    trp_list_init(&pacer->servant.calls);
    trp_list_init(&pacer->empty);
    trp_list_init(&pacer->blocked);
    trp_list_init(&pacer->ready);
}

void trp_call_pacer_fini(trp_call_pacer_t *pacer)
{
    const trp_paced_call_t *waiting = trp_call_pacer_pop(pacer, false); /* Settles all queues. */
    TRP_ASSERT(waiting == nullptr);

    TRP_LIST_FOREACH_SAFE (link, &pacer->empty) {
        key_destroy(TRP_CONTAINER_OF(link, trp_call_queue_t, link));
    }
    trp_hash_table_fini(&pacer->by_key);
}

/* The servant's queue may hold earlier calls to the same key. */
void trp_call_pacer_push(trp_call_pacer_t *pacer, trp_paced_call_t *call)
{
    if (!trp_list_is_empty(&pacer->servant.calls) || !key_take(pacer, call)) {
        trp_list_push_back(&pacer->servant.calls, &call->link);
    }
}

static trp_paced_call_t *queue_pop(trp_call_queue_t *queue)
{
    return TRP_CONTAINER_OR_NULL(trp_list_pop_front(&queue->calls), trp_paced_call_t, link);
}

/* The calls in the queues of keys are older than those in the servant's, and go first. */
trp_paced_call_t *trp_call_pacer_pop(trp_call_pacer_t *pacer, bool is_paced)
{
    if (!is_paced) {
        trp_list_append(&pacer->ready, &pacer->blocked);
    } else if (!trp_call_pacer_has_room(pacer)) {
        return nullptr;
    }

    while (!trp_list_is_empty(&pacer->ready)) {
        trp_call_queue_t *queue = TRP_CONTAINER_OF(trp_list_first(&pacer->ready), trp_call_queue_t, link);
        if (!trp_list_is_empty(&queue->calls) && (!is_paced || trp_call_window_is_open(&queue->window))) {
            return queue_pop(queue);
        }
        key_settle(queue);
    }

    trp_paced_call_t *call = queue_pop(&pacer->servant);
    while (call != nullptr && is_paced && key_take(pacer, call)) {
        call = queue_pop(&pacer->servant);
    }
    return call;
}

/* ---- probes ---------------------------------------------------------------------------------- */

/* With the call's headers, the probe goes to the call's instance. Without them, a host answers it. */
static void queue_send_probe(trp_call_queue_t *queue, const trp_sent_call_t *call, bool has_headers)
{
    uint8_t probe[TRP_PROBE_SIZE_MAX];
    trp_request_t head = {.kind = TRP_REQUEST_CALL, .method = TRP_METHOD_DESCRIBE, .contract = TRP_CONTRACT_PROBE};
    if (has_headers) {
        head.headers_size = trp_load_le32(call->frame.data + TRP_REQUEST_HEADERS_OFFSET);
        memcpy(probe + TRP_REQUEST_SIZE, call->frame.data + TRP_REQUEST_SIZE, head.headers_size);
    }
    trp_request_put(probe, &head);

    if (!trp_call_window_is_open(&queue->window) ||
        !call->send_probe(call->context, queue, probe, TRP_REQUEST_SIZE + head.headers_size)) {
        return;
    }

    trp_call_pacer_t *pacer = queue->pacer;
    const size_t size = queue != &pacer->servant ? pacer->unprobed_size : 0;
    queue->probes[queue->window.probes] = (trp_call_probe_t){.sent_ns = trp_clock_now(), .calls_size = size};
    trp_call_window_on_probe_sent(&queue->window);
    pacer->probes++;
    pacer->probed_size += size;
    pacer->unprobed_size -= size;
}

/* The gap is random, so that no pattern of keys escapes the samples. */
static void key_count(trp_call_pacer_t *pacer, trp_dispatcher_t *d, const trp_sent_call_t *call)
{
    trp_call_queue_t *queue = key_find(pacer, call->key);
    trp_call_window_t *window = queue != nullptr ? &queue->window : &pacer->sampler;
    (void)trp_call_window_on_call(window, call->frame.size, d->now);
    pacer->unprobed_size += call->frame.size;

    if (queue != nullptr) {
        if (trp_call_window_needs_probe(window)) {
            queue_send_probe(queue, call, true);
        }
        return;
    }

    const uint32_t gap_max = TRP_CALL_WINDOW_PROBES * trp_call_window_batch_len(window);
    if (window->weight <= pacer->gap % gap_max) {
        return;
    }

    queue = key_create(pacer, call->key);
    if (queue == nullptr) {
        return;
    }

    window->weight = 0;
    pacer->gap = (uint32_t)trp_random_next(&d->random);
    queue_send_probe(queue, call, true);
    key_settle(queue);
}

/* A client's own session is its only instance, so the servant's window measures that. Two-way calls need no window for
 * their key, because their number is bounded. */
void trp_call_pacer_send_probes(trp_call_pacer_t *pacer, trp_dispatcher_t *d, const trp_sent_call_t *call)
{
    const uint8_t flags = call->frame.data[TRP_REQUEST_FLAGS_OFFSET];
    const bool has_own_key = (flags & TRP_REQUEST_OWN_KEY) != 0;
    if (trp_call_window_needs_probe(&pacer->servant.window)) {
        queue_send_probe(&pacer->servant, call, has_own_key);
    }

    if (call->key != 0 && !has_own_key && (flags & TRP_REQUEST_ONEWAY) != 0) {
        pacer->servant.window.is_at_host = true;
        key_count(pacer, d, call);
    }
}

void trp_call_pacer_end_probe(trp_call_queue_t *queue, bool is_answered)
{
    trp_call_pacer_t *pacer = queue->pacer;
    const uint64_t sent_ns = queue->probes[0].sent_ns;
    const uint64_t now_ns = trp_clock_now();

    pacer->probed_size -= queue->probes[0].calls_size;
    memmove(queue->probes, queue->probes + 1, sizeof(queue->probes) - sizeof(trp_call_probe_t));
    trp_call_window_on_probe_ended(&queue->window, is_answered, sent_ns, now_ns);
    pacer->probes--;

    if (queue != &pacer->servant) {
        pacer->sampler.best_ns = pacer->servant.window.best_ns;
        trp_call_window_resize(&pacer->sampler, is_answered, sent_ns, now_ns);
        key_settle(queue);
    }
}
