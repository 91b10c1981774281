/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A dispatcher's batcher: its state for each node that it sends to. Envelopes are written straight into an open
 * frame, which goes to the link thread when it is full and at the end of a round.
 *
 *     dispatcher -> batcher -> out (one a peer): open frame, definitions sent, parked senders
 *
 * All envelopes of one dispatcher to one peer are in one stream, so what one actor sends to another stays in order
 * across tells, publishes and termination notices.
 *
 * Thread rule: the owner dispatcher, unless a function says otherwise. */

#ifndef TROUPE_LINK_SEND_BATCHER_H
#define TROUPE_LINK_SEND_BATCHER_H

#include "base/map.h"
#include "net/link/receive/reorder.h"
#include "net/link/state.h"

constexpr uint32_t TRP_BATCHER_NAME_PAGE = 4096;

/* The header of a message without flags. */
typedef struct trp_plain {
    uint64_t target;
    uint64_t sender;
    uint32_t size;
    uint32_t kind_word;
    uint32_t generation; /* Topics only. */
} trp_plain_t;

/* See plain.h. Positions are offsets in the open frame. */
typedef struct trp_out_run {
    trp_plain_t last; /* Still the frame's last message if `end` equals the frame's size. */
    uint32_t end;
    uint32_t end_max; /* The run is full at this offset. 0: `last` is not in a run. */
    uint32_t at;
    uint32_t stride;
} trp_out_run_t;

struct trp_out {
    uint64_t uid;
    trp_peer_t *peer;   /* Reference. */
    trp_frame_t *frame; /* Open; NULL: none. */
    trp_out_run_t run;
    trp_out_t *next_dirty; /* In the batcher's `dirty` list. */
    bool is_dirty;
    uint32_t size_flushed; /* Size of the open frame when a flush left it open. */
    uint32_t epoch;        /* The peer's epoch as last read. Older definitions are void. */
    trp_parking_t parking[TRP_PARK_LEN];
    _Atomic uint32_t open_user; /* Envelopes in the open frame; the link thread reads. */
    _Atomic uint32_t open_system;
    uint64_t types[TRP_LINK_TYPES_MAX / 64];                     /* Defined for the peer, a bit each. */
    uint32_t *names[TRP_LINK_NAMES_MAX / TRP_BATCHER_NAME_PAGE]; /* Generations defined, by id. */
    uint64_t bucket_full_ns;                                     /* See trp_sends_at_once. */
    /* See priority.h. */
    trp_frame_t *priority; /* Open; NULL: none. */
    uint32_t priority_epoch;
    uint64_t priority_types[TRP_LINK_TYPES_MAX / 64];
};

typedef struct trp_batcher {
    trp_link_t *link;
    trp_dispatcher_t *d; /* NULL for an external batcher. */
    uint64_t uid;        /* The node's. */
    trp_types_t *types;
    uint32_t index;  /* The dispatcher's index; external batchers follow after those. */
    trp_out_t *last; /* Caches the last lookup. */
    trp_out_t *dirty;
    trp_map_t outs;      /* Uid -> trp_out_t. */
    trp_reorder_t holds; /* Received messages held behind bulk bodies. */
    /* Received priority frames that wait for memory (receive/deliver.c). */
    trp_list_t deferred;
    trp_alarm_t deferred_poll;
    uint64_t intake_pause_ns; /* The start of the pause of the intake that they wait out. */
} trp_batcher_t;

/* Hooks and port of the runtime. */
troupe_err_t trp_batcher_attach(void *context, trp_dispatcher_t *d);
void trp_batcher_detach(void *context, trp_dispatcher_t *d);
void trp_batcher_init(trp_batcher_t *batcher, trp_link_t *link, uint32_t index);
void trp_batcher_fini(trp_batcher_t *batcher);
/* Like trp_batcher_send, for a given batcher. */
trp_remote_verdict_t trp_batcher_put(trp_batcher_t *batcher, const trp_outgoing_t *what);
/* Hands all open frames over. Up to `turns` of them are sent directly if possible (state.h). */
void trp_batcher_seal_all(trp_batcher_t *batcher, uint32_t turns);
trp_remote_verdict_t trp_batcher_send(void *context, trp_dispatcher_t *d, const trp_outgoing_t *out);
bool trp_batcher_flush(void *context, trp_dispatcher_t *d);
bool trp_batcher_is_waiting(void *context, trp_dispatcher_t *d, uint64_t uid);
trp_parking_t *trp_batcher_parking(void *context, trp_dispatcher_t *d, uint64_t uid);
bool trp_batcher_is_up(void *context, trp_dispatcher_t *d, uint64_t uid);

static inline trp_batcher_t *trp_batcher_of(trp_dispatcher_t *d)
{
    return d->ext[TRP_EXT_LINK];
}

/* Finds or creates the entry for a node. On failure, returns NULL and sets `ret_reason`. */
trp_out_t *trp_batcher_find_slow(trp_batcher_t *batcher, uint64_t uid, troupe_drop_t *ret_reason);

static inline trp_out_t *trp_batcher_find(trp_batcher_t *batcher, uint64_t uid, troupe_drop_t *ret_reason)
{
    trp_out_t *out = batcher->last;
    if (TRP_LIKELY(out != nullptr && out->uid == uid)) {
        return out;
    }
    return trp_batcher_find_slow(batcher, uid, ret_reason);
}

/* The dispatcher's entry for that node, or NULL. */
static inline trp_out_t *trp_batcher_out_of(trp_dispatcher_t *d, uint64_t uid)
{
    trp_batcher_t *batcher = trp_batcher_of(d);
    if (batcher == nullptr) {
        return nullptr;
    }

    troupe_drop_t reason = TROUPE_DROP_UNKNOWN_NODE;
    return trp_batcher_find(batcher, uid, &reason);
}

/* Looks a forgotten peer up again. True: it has returned, and `out` now refers to it. */
bool trp_batcher_refresh_peer(trp_batcher_t *batcher, trp_out_t *out);

/* An open frame with space for the largest envelope and its definitions; NULL without memory. */
trp_frame_t *trp_batcher_open(trp_batcher_t *batcher, trp_out_t *out);
/* Counts an envelope that was written into the open frame, and hands the frame over when it is full. */
void trp_batcher_wrote(trp_batcher_t *batcher, trp_out_t *out, size_t size, bool is_system);
/* Gives a frame to the link thread. */
void trp_batcher_hand_over(trp_batcher_t *batcher, trp_out_t *out, trp_frame_t *frame);

/* Call it when `dirty` has changed. Release: pairs with trp_blocked_has_sent_all. */
static inline void trp_batcher_show_dirty(const trp_batcher_t *batcher)
{
    if (batcher->d != nullptr) {
        atomic_store_explicit(&batcher->d->has_open_frames, batcher->dirty != nullptr, memory_order_release);
    }
}

/* Makes the next flush send the entry's open frames. */
static inline void trp_batcher_mark_dirty(trp_batcher_t *batcher, trp_out_t *out)
{
    if (TRP_UNLIKELY(!out->is_dirty)) {
        out->is_dirty = true;
        out->next_dirty = batcher->dirty;
        batcher->dirty = out;
        trp_batcher_show_dirty(batcher);
    }
}

/* Sends the open frame of priority publishes or hands it over, if there is one. */
void trp_batcher_seal_priority(trp_batcher_t *batcher, trp_out_t *out);

/* A dispatcher task: recent messages to a live node were lost, so watches must be resent. */
void trp_batcher_on_reset(trp_dispatcher_t *d, void *uid, size_t size);

/* Frees the entry for a node whose peer is dead. */
void trp_batcher_forget(trp_batcher_t *batcher, uint64_t uid);
/* A dispatcher task: trp_node_down_task, and then trp_batcher_forget. */
void trp_batcher_on_node_down(trp_dispatcher_t *d, void *payload, size_t size);

/* Tells dispatchers to resume the senders that are parked for `wait`. ENOMEM, ESTOPPED. The link thread. */
troupe_err_t trp_batcher_post_release(trp_link_t *link, const trp_peer_t *peer, trp_park_t wait,
                                      const uint64_t mask[TRP_LINK_MASK_WORDS]);

/* ---- plain threads: any thread --------------------------------------------------------------- */

/* Waits until the peer accepts more frames or stalls. EFULL: the deadline passed first. */
troupe_err_t trp_batcher_wait(trp_link_t *link, trp_peer_t *peer, uint64_t deadline_ns);
/* See trp_remote_port_t. Returns EFULL without waiting if a stalled peer has no space. */
troupe_err_t trp_batcher_reserve(void *context, uint64_t uid, size_t size, uint64_t deadline_ns, void **ret_place);
void trp_batcher_vacate(void *place, size_t size);

#endif
