/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/endpoint/forward_select.h"

#include "actor/api/actor.h"
#include "base/clock.h"
#include "base/random.h"

uint64_t trp_forward_time(const trp_rpc_shard_t *shard, troupe_ref_t servant, uint64_t left_ns)
{
    return servant.node == shard->d->uid ? trp_clock_add(trp_clock_now(), left_ns) : left_ns;
}

/* ---- per-caller instances ---------------------------------------------------------------- */

/* The host of the client's instance of that version, if it has one. */
static troupe_ref_t guest_home(const trp_guest_t *guest, uint64_t contract)
{
    for (uint32_t i = 0; i < TRP_GUEST_HOMES; i++) {
        if (guest->homes[i].contract == contract) {
            return guest->homes[i].servant;
        }
    }
    return troupe_ref_none();
}

static void guest_set_home(trp_guest_t *guest, const trp_balancer_choice_t *choice)
{
    uint32_t i = 0;
    while (i < TRP_GUEST_HOMES && guest->homes[i].contract != choice->contract) {
        i++;
    }
    if (i == TRP_GUEST_HOMES) { /* Replace the oldest entry. */
        i = guest->home_next++ % TRP_GUEST_HOMES;
    }
    guest->homes[i] = (trp_guest_home_t){choice->contract, choice->servant};
}

/* ---- finding --------------------------------------------------------------------------------- */

static troupe_err_t forward_choose_description(trp_service_directory_t *directory, trp_seek_t *seek,
                                               trp_forward_parts_t *parts)
{
    trp_balancer_choice_t choice;
    seek->purpose = TRP_SEEK_DESCRIPTION;
    seek->name = parts->body;
    seek->is_next = (parts->head.flags & TRP_REQUEST_NEXT) != 0;
    if (!trp_service_directory_find(directory, seek, &choice)) {
        return TROUPE_ENOENT;
    }
    parts->servant = choice.servant;
    parts->body = trp_view_make(NULL, 0);
    parts->head.contract = 0; /* Any version. */
    return TROUPE_OK;
}

/* Only the exact version matches, because that is the one that the client has checked. */
troupe_err_t trp_forward_choose(const troupe_actor_t *self, trp_guest_t *guest,
                                trp_forward_parts_t *parts)
{
    trp_service_directory_t *directory = &trp_rpc_shard_of(self->dispatcher)->rpc->directory;
    uint64_t contract = parts->head.contract;
    trp_seek_t seek = {.near = troupe_self(self), .contract = contract};
    if (parts->head.method == TRP_METHOD_DESCRIBE) {
        guest->unserved = 0; /* The client is renegotiating. */
        return forward_choose_description(directory, &seek, parts);
    }
    parts->key = trp_headers_find(parts->headers, TRP_HEADER_KEY);
    if (parts->key.size > TRP_FORWARD_KEY_SIZE_MAX) {
        return TROUPE_EINVAL;
    }
    if (parts->key.size > 0) {
        seek.key_hash = trp_key_hash(parts->key.data, parts->key.size);
    } else {
        seek.home = guest_home(guest, contract);
    }
    trp_balancer_choice_t choice;
    if (!trp_service_directory_find(directory, &seek, &choice)) {
        return TROUPE_EVERSION;
    }
    parts->has_own_key = choice.instances == TROUPE_INSTANCE_CALLER && parts->key.size == 0;
    if (parts->has_own_key) {
        /* The key is random, so that no other node repeats it and no client can guess it. */
        if (guest->own_key == 0 &&
            trp_random_system(&guest->own_key, sizeof(guest->own_key)) != TROUPE_OK) {
            return TROUPE_ESYSTEM;
        }
        parts->key = (troupe_text_t){(const char *)&guest->own_key, sizeof(guest->own_key)};
        guest_set_home(guest, &choice);
    }
    parts->servant = choice.servant;
    return TROUPE_OK;
}

/* ---- retries ----------------------------------------------------------------------------- */

/* The rules of trp_attempt_retry: the call certainly never started, or it is idempotent. */
static bool forward_may_repeat(const trp_forward_t *forward, troupe_err_t error)
{
    bool is_idempotent =
        forward->request.size > 0 && (forward->request.data[1] & TRP_REQUEST_IDEMPOTENT) != 0;
    return forward->request.size > 0 && error != TROUPE_ETIMEOUT &&
           (error != TROUPE_EUNREACHABLE || is_idempotent) && trp_clock_now() < forward->end_ns &&
           trp_request_has_attempts(trp_view_make(forward->request.data, forward->request.size),
                                    forward->tries, forward->repeats);
}

bool trp_forward_choose_retry(const troupe_actor_t *self, trp_forward_t *forward,
                              troupe_err_t error)
{
    const trp_rpc_buffer_t *request = &forward->request;
    bool stays =
        forward->key_size > 0 && trp_error_is_end(error) && forward->repeats < TRP_REPEATS_MAX;
    forward->repeats += stays;
    forward->tries += !stays;
    if (!forward_may_repeat(forward, error)) {
        return false;
    }
    trp_seek_t seek = {.near = troupe_self(self),
                       .contract = trp_load_le64(request->data + TRP_REQUEST_CONTRACT_OFFSET)};
    if (forward->has_own_key) {
        seek.home = guest_home(forward->guest, seek.contract);
        seek.home = troupe_ref_is_none(seek.home) ? forward->servant : seek.home; /* Evicted. */
    } else if (forward->key_size > 0) {
        seek.key_hash = trp_key_hash(forward->key, forward->key_size);
    }
    if (forward->key_size == 0 || (forward->has_own_key && !stays && trp_error_is_loss(error))) {
        seek.failed = forward->servant;
    }
    trp_balancer_choice_t choice;
    if (!trp_service_directory_find(&forward->shard->rpc->directory, &seek, &choice) ||
        (!stays && troupe_ref_equal(choice.servant, forward->servant))) {
        return false;
    }
    if (forward->has_own_key) {
        guest_set_home(forward->guest, &choice);
    }
    forward->servant = choice.servant;
    return true;
}
