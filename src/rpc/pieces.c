/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/pieces.h"

#include <string.h>

#include "actor/behavior/ask_reply.h"
#include "actor/delivery/remote_hooks.h"
#include "actor/delivery/send.h"
#include "base/memory.h"
#include "rpc/frame.h"

#define PIECE_SIZE 32768u
#define PIECES_TURN_MAX 256u /* Of one answer, before others have their turn. */
#define PIECES_REST_NS TRP_NS_PER_MS
#define PIECES_KEPT_MAX                                                                            \
    ((size_t)512 * 1024 * 1024) /* Bytes of all answers that wait on a dispatcher. */

/* An answer of which some is still to be sent. */
typedef struct pieces {
    trp_node_link_t link;
    troupe_ref_t caller;
    uint64_t id;     /* The caller's name for the call. */
    uint64_t sender; /* The servant. */
    uint64_t deadline_ns;
    trp_view_t whole;
    size_t at;
} pieces_t;

/* ---- sending --------------------------------------------------------------------------------- */

static bool pieces_must_wait(trp_dispatcher_t *d, const pieces_t *pieces)
{
    const trp_remote_port_t *port = &d->channel_set.runtime->remote;
    return port->is_waiting != NULL && port->is_waiting(port->context, d, pieces->caller.node);
}

static troupe_err_t pieces_send_one(trp_dispatcher_t *d, pieces_t *pieces)
{
    uint8_t piece[TRP_ANSWER_SIZE + PIECE_SIZE];
    const trp_answer_t head = {
        .flags = TRP_ANSWER_PART, .id = pieces->id, .detail = pieces->whole.size};
    size_t left = pieces->whole.size - pieces->at;
    size_t size = left < PIECE_SIZE ? left : PIECE_SIZE;
    trp_answer_put(piece, &head);
    memcpy(piece + TRP_ANSWER_SIZE, pieces->whole.data + pieces->at, size);
    const trp_letter_spec_t letter = {pieces->caller, pieces->sender,
                                      trp_rpc_site_of(d)->rpc->answer_type, piece,
                                      TRP_ANSWER_SIZE + size};
    troupe_err_t err = trp_send(d, &letter);
    pieces->at += err == TROUPE_OK ? size : 0;
    return err;
}

/* The method has run: were the call to fail otherwise it might be sent to another servant, and done twice. */
static void pieces_give_up(trp_dispatcher_t *d, const pieces_t *pieces)
{
    uint8_t answer[TRP_ANSWER_SIZE];
    const trp_answer_t head = {.status = TROUPE_EOVERLOAD, .id = pieces->id};
    trp_answer_put(answer, &head);
    const trp_letter_spec_t letter = {pieces->caller, pieces->sender,
                                      trp_rpc_site_of(d)->rpc->answer_type, answer, sizeof(answer)};
    (void)!trp_send(d,
                    &letter); /* Without memory for it, too, the caller's deadline ends the call. */
}

/* Sends what the link takes now. True: nothing is left, or nobody waits for it any more. */
static bool pieces_go_on(trp_dispatcher_t *d, pieces_t *pieces)
{
    if (pieces->deadline_ns != 0 && pieces->deadline_ns <= d->now) {
        return true;
    }
    for (uint32_t i = 0; i < PIECES_TURN_MAX && pieces->at < pieces->whole.size; i++) {
        if (pieces_must_wait(d, pieces) || pieces_send_one(d, pieces) != TROUPE_OK) {
            return false; /* Without memory for one it is tried again, too. */
        }
    }
    return pieces->at == pieces->whole.size;
}

/* ---- what is left ---------------------------------------------------------------------------- */

static void pieces_free(pieces_t *pieces)
{
    trp_list_remove(&pieces->link);
    trp_free(pieces);
}

static void pieces_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_rpc_site_t *site = TRP_CONTAINER_OF(alarm, trp_rpc_site_t, pieces_alarm);
    TRP_LIST_FOREACH_SAFE (link, &site->pieces) {
        pieces_t *pieces = TRP_CONTAINER_OF(link, pieces_t, link);
        if (pieces_go_on(d, pieces)) {
            pieces_free(pieces);
        }
    }
    if (!trp_list_is_empty(&site->pieces)) {
        trp_alarm_set(d, alarm, d->now + PIECES_REST_NS);
    }
}

/* All of them are large, so that there are never many. */
static size_t pieces_kept(const trp_rpc_site_t *site)
{
    size_t size = 0;
    TRP_LIST_FOREACH (link, &site->pieces) {
        size += TRP_CONTAINER_OF(link, pieces_t, link)->whole.size;
    }
    return size;
}

/* False without memory. */
static bool pieces_keep(trp_rpc_site_t *site, const pieces_t *sent)
{
    size_t left = sent->whole.size - sent->at;
    bool has_room = pieces_kept(site) + sent->whole.size <= PIECES_KEPT_MAX;
    pieces_t *kept = has_room ? trp_alloc(sizeof(*kept) + sent->whole.size) : NULL;
    if (kept == NULL) {
        return false;
    }
    uint8_t *data = (uint8_t *)(kept + 1);
    memcpy(data + sent->at, sent->whole.data + sent->at, left);
    *kept = *sent;
    kept->whole.data = data;
    trp_list_push_back(&site->pieces, &kept->link);
    trp_alarm_set(site->d, &site->pieces_alarm, site->d->now + PIECES_REST_NS);
    return true;
}

void trp_pieces_send(trp_rpc_site_t *site, const troupe_call_t *call, trp_view_t whole)
{
    pieces_t pieces = {.caller = call->caller,
                       .id = call->id,
                       .sender = call->self->id,
                       .deadline_ns = call->deadline_ns,
                       .whole = whole};
    if (!pieces_go_on(site->d, &pieces) && !pieces_keep(site, &pieces)) {
        pieces_give_up(site->d, &pieces);
    }
}

/* ---- life ------------------------------------------------------------------------------------ */

void trp_pieces_init(trp_rpc_site_t *site)
{
    trp_list_init(&site->pieces);
    site->pieces_alarm.fn = pieces_on_alarm;
}

void trp_pieces_fini(trp_rpc_site_t *site)
{
    trp_alarm_cancel(site->d, &site->pieces_alarm);
    while (!trp_list_is_empty(&site->pieces)) {
        pieces_free(TRP_CONTAINER_OF(trp_list_first(&site->pieces), pieces_t, link));
    }
}
