/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "net/link/send/priority.h"

#include <string.h>

#include "actor/api/flow.h"
#include "actor/api/send.h"
#include "net/link/wire/ids_out.h"

static void priority_on_task(trp_dispatcher_t *d, void *payload, size_t size)
{
    uint64_t uid = TRP_PAYLOAD(uint64_t, payload, size);
    trp_batcher_t *batcher = trp_batcher_of(d);
    if (batcher == nullptr) {
        return;
    }

    const uint64_t *out = trp_map_find(&batcher->outs, uid);
    if (out != nullptr) {
        trp_batcher_seal_priority(batcher, (trp_out_t *)(uintptr_t)*out);
    }
}

/* Makes the frame leave after the present callback. A borrower runs no tasks, but flushes when it has finished.
 * False: the frame must leave now. */
static bool priority_schedule(trp_batcher_t *batcher, trp_out_t *out)
{
    if (trp_sends_at_once(batcher->d, &out->bucket_full_ns)) {
        return false;
    }

    if (trp_dispatcher_is_borrowed(batcher->d)) {
        trp_batcher_mark_dirty(batcher, out);
        return true;
    }

    return trp_dispatcher_post(batcher->d, batcher->index, priority_on_task, &out->uid, sizeof(out->uid)) == TROUPE_OK;
}

static trp_frame_t *priority_open(trp_batcher_t *batcher, trp_out_t *out)
{
    trp_frame_t *frame = trp_frame_take(&batcher->link->frames);
    if (frame == nullptr) {
        return nullptr;
    }

    frame->lane = TRP_LANE_CONTROL;
    frame->epoch = atomic_load_explicit(&out->peer->epoch, memory_order_relaxed);
    if (frame->epoch != out->priority_epoch) {
        out->priority_epoch = frame->epoch;
        memset(out->priority_types, 0, sizeof(out->priority_types));
    }
    return frame;
}

troupe_drop_t trp_priority_write(trp_batcher_t *batcher, trp_out_t *out, const trp_link_publish_t *publish,
                                 trp_envelope_t *envelope, trp_view_t body)
{
    if (body.size > TRP_LINK_ORDINARY_SIZE_MAX) {
        return TROUPE_DROP_OVERSIZE;
    }

    bool is_first = out->priority == nullptr;
    trp_frame_t *frame = out->priority;
    if (is_first) {
        frame = priority_open(batcher, out);
    }
    if (frame == nullptr) {
        return TROUPE_DROP_NO_MEMORY;
    }

    uint8_t *at = frame->data + frame->size;
    at += trp_ids_out_define(at, TRP_LINK_PRIORITY_TOPIC, &publish->topic);
    envelope->target = TRP_LINK_PRIORITY_TOPIC;

    if (publish->group.id != 0) {
        at += trp_ids_out_define(at, TRP_LINK_PRIORITY_GROUP, &publish->group);
        envelope->target |= (uint64_t)TRP_LINK_PRIORITY_GROUP << 32;
    }

    envelope->type = trp_types_first_id(batcher->types, envelope->type);
    at += trp_ids_out_type(batcher, out->priority_types, at, envelope->type);
    envelope->size = (uint32_t)body.size;
    trp_wire_put_body(trp_wire_put_envelope(at, envelope), body);
    frame->size = (uint32_t)(at + trp_wire_envelope_size(envelope->flags, body.size) - frame->data);
    frame->user_len++;
    out->priority = frame;
    if (frame->size >= TRP_LINK_BATCH_SIZE || (is_first && !priority_schedule(batcher, out))) {
        trp_batcher_seal_priority(batcher, out);
    }
    return TROUPE_DROP_LEN;
}
