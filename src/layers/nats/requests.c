/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The table of requests. */

#include "nats/requests.h"

#include "base/memory.h"

static uint64_t requests_hash(const trp_nats_requests_t *requests, trp_view_t reply)
{
    return trp_hash_bytes(reply.data, reply.size, requests->seed) | 1;
}

static void requests_count(trp_nats_requests_t *requests, int amount)
{
    requests->len += (uint32_t)amount;
    if (requests->total != nullptr) {
        *requests->total += (uint32_t)amount;
    }
}

void trp_nats_requests_init(trp_nats_requests_t *requests, uint64_t seed, uint32_t *total)
{
    *requests = (trp_nats_requests_t){.seed = seed};
    requests->total = total;
    trp_list_init(&requests->by_age);
    trp_list_init(&requests->kept);
}

void trp_nats_requests_fini(trp_nats_requests_t *requests)
{
    trp_list_append(&requests->by_age, &requests->kept);
    TRP_LIST_FOREACH_SAFE (link, &requests->by_age) {
        trp_free(TRP_CONTAINER_OF(link, trp_nats_request_t, link));
    }

    requests_count(requests, -(int)requests->len);
    trp_map_fini(&requests->by_reply);
}

trp_nats_request_t *trp_nats_requests_add(trp_nats_requests_t *requests, trp_view_t reply, uint64_t now)
{
    const uint64_t hash = requests_hash(requests, reply);
    const size_t subjects = requests->by_reply.len;

    trp_nats_request_t *request = trp_alloc(sizeof(*request) + reply.size);
    if (request == nullptr || trp_map_put(&requests->by_reply, hash, (uintptr_t)request) != TROUPE_OK) {
        trp_free(request);
        return nullptr;
    }

    *request = (trp_nats_request_t){
        .hash = hash, .since_ns = now, .size = (uint16_t)reply.size, .is_shared = requests->by_reply.len == subjects};
    memcpy(request->reply, reply.data, reply.size);

    trp_list_push_back(&requests->by_age, &request->link);
    requests_count(requests, 1);
    requests->size += (uint32_t)(sizeof(*request) + reply.size);
    return request;
}

void trp_nats_requests_remove(trp_nats_requests_t *requests, trp_nats_request_t *request)
{
    const uint64_t *newest = trp_map_find(&requests->by_reply, request->hash);
    if (newest != nullptr && *newest == (uintptr_t)request) {
        (void)trp_map_remove(&requests->by_reply, request->hash, nullptr);
    }

    trp_list_remove(&request->link);
    requests_count(requests, -1);
    if (request->is_kept) {
        TRP_ASSERT(requests->kept_len > 0);
        requests->kept_len--;
    }
    requests->size -= (uint32_t)(sizeof(*request) + request->size);
    trp_free(request);
}

void trp_nats_requests_keep(trp_nats_requests_t *requests, trp_nats_request_t *request)
{
    trp_list_remove(&request->link);
    trp_list_push_back(&requests->kept, &request->link);
    if (!request->is_kept) {
        request->is_kept = true;
        requests->kept_len++;
    }
}

trp_nats_request_t *trp_nats_requests_find(const trp_nats_requests_t *requests, trp_view_t reply)
{
    trp_nats_request_t *request = trp_map_get(&requests->by_reply, requests_hash(requests, reply));
    if (request == nullptr || !trp_view_equal(trp_view_make(request->reply, request->size), reply)) {
        return nullptr;
    }
    return request;
}

trp_nats_request_t *trp_nats_requests_oldest(trp_nats_requests_t *requests)
{
    trp_list_t *list = requests->kept_len > 0 ? &requests->kept : &requests->by_age;
    return TRP_CONTAINER_OR_NULL(trp_list_first(list), trp_nats_request_t, link);
}

bool trp_nats_requests_has_open(const trp_nats_requests_t *requests, uint64_t now, uint64_t age_ns)
{
    const trp_list_link_t *end = &requests->by_age.head;
    for (trp_list_link_t *link = end->prev; link != end; link = link->prev) {
        const trp_nats_request_t *request = TRP_CONTAINER_OF(link, trp_nats_request_t, link);
        if (!request->is_answered) {
            return now - request->since_ns < age_ns;
        }
    }
    return false;
}
