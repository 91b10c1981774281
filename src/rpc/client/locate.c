/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/client/locate.h"

#include <string.h>

#include <troupe/inbox.h>
#include <troupe/lookup.h>

#include "actor/scheduler/thread_check.h"
#include "actor/threads/external_send.h"
#include "base/clock.h"
#include "rpc/internal.h"

#define LOCATE_SCHEME "troupe://"
#define LOCATE_MS 10000u
/* Who looks up actors of other members, and the type of its messages: as troupe_lookup_at asks. */
#define LOCATE_PATH "/system/lookup"
#define LOCATE_TYPE "troupe.lookup"

/* Asks in a slot's name: whatever answers an ask answers it. */
static troupe_err_t locate_begin(trp_rpc_t *rpc, troupe_ref_t lookup, const char *address,
                                 uint64_t deadline_ns, troupe_slot_t **ret_slot)
{
    const trp_underway_t underway = {.proxy = NULL};
    const trp_attempt_t attempt = {.servant = lookup, .deadline_ns = deadline_ns};
    troupe_slot_t *slot = NULL;
    troupe_type_t type;
    troupe_err_t err =
        trp_types_find(&rpc->runtime->types, LOCATE_TYPE, strlen(LOCATE_TYPE), &type);
    if (err == TROUPE_OK) {
        err = trp_pending_table_take(rpc->pending, &underway, &attempt, &slot);
    }
    if (err != TROUPE_OK) {
        return err;
    }
    const trp_external_letter_t letter = {
        lookup, {rpc->runtime->uid, slot->id}, type, address, strlen(address), deadline_ns};
    err = trp_external_send(rpc->runtime, &letter);
    if (err != TROUPE_OK) {
        trp_pending_table_put(slot);
        return err;
    }
    *ret_slot = slot;
    return TROUPE_OK;
}

static troupe_err_t locate_far(trp_rpc_t *rpc, troupe_ref_t lookup, const char *address,
                               uint64_t deadline_ns, troupe_ref_t *ret_ref)
{
    troupe_slot_t *slot = NULL;
    troupe_err_t err = locate_begin(rpc, lookup, address, deadline_ns, &slot);
    if (err != TROUPE_OK) {
        return err;
    }
    if (!trp_slots_await(&slot, 1, 1, deadline_ns)) {
        (void)trp_slot_end(slot, TROUPE_ETIMEOUT);
    }
    err = slot->error;
    if (err == TROUPE_OK && slot->size == sizeof(*ret_ref)) {
        memcpy(ret_ref, trp_slot_data(slot), sizeof(*ret_ref));
    } else if (err == TROUPE_OK) {
        err = TROUPE_EPROTOCOL;
    }
    trp_pending_table_put(slot);
    return err;
}

troupe_err_t trp_locate(troupe_node_t *node, const char *address, uint32_t timeout_ms,
                        troupe_ref_t *ret_ref)
{
    trp_rpc_t *rpc = trp_rpc_of(node);
    troupe_ref_t lookup;
    if (strncmp(address, LOCATE_SCHEME, strlen(LOCATE_SCHEME)) != 0) {
        return troupe_node_lookup(node, address, ret_ref);
    }
    if (*trp_here != NULL || trp_pending_table_telling > 0 ||
        trp_external_is_inside(rpc->runtime)) {
        return TROUPE_ETHREAD;
    }
    troupe_err_t err = troupe_node_lookup(node, LOCATE_PATH, &lookup);
    if (err != TROUPE_OK) {
        return TROUPE_ENOTREADY; /* The node hasn't started. */
    }
    uint64_t timeout = trp_clock_from_ms(timeout_ms != 0 ? timeout_ms : LOCATE_MS);
    return locate_far(rpc, lookup, address, trp_clock_now() + timeout, ret_ref);
}
