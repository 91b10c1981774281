/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A stream: the frames of one lane to one peer, numbered for the whole life of both incarnations.
 *
 *     acked          sent, kept            waiting
 *     --------|--[f]--[f]--[f]--|--[f]--[f]--[f]--
 *             ^ taken by the peer   ^ next to send on the present session
 *
 * When a session ends, its unacknowledged frames count as unsent again. In the next handshake the peer reports how
 * far it got, and the rest is resent with the same numbers. So a broken connection neither loses nor duplicates
 * messages.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_PEER_RETRANSMIT_QUEUE_H
#define TROUPE_LINK_PEER_RETRANSMIT_QUEUE_H

#include <stdint.h>

#include "net/link/send/frame.h"

typedef struct trp_retransmit {
    trp_frame_t *first; /* All frames, oldest first; owned. */
    trp_frame_t *last;
    trp_frame_t *unsent;    /* The first frame not sent on this session, or NULL. */
    uint64_t next_sequence; /* For the next frame that gets a number. */
    uint64_t acked;         /* The peer has taken all envelopes below it. */
    uint64_t sent_size;     /* Bytes before `unsent`: in flight on this session. */
    uint64_t sent_weight;   /* The same frames, by trp_frame_weight. */
    uint64_t waiting_size;  /* Bytes from `unsent` on. */
    uint64_t user_len;      /* Queued envelopes, by kind. */
    uint64_t system_len;
} trp_retransmit_t;

/* Envelopes that left a stream. */
typedef struct trp_retransmit_tally {
    uint64_t user;
    uint64_t system;
    uint64_t size; /* Bytes of the frames. */
} trp_retransmit_tally_t;

void trp_retransmit_init(trp_retransmit_t *stream);

/* Takes over the caller's reference. */
void trp_retransmit_push(trp_retransmit_t *stream, trp_frame_t *frame);

/* Appends a small frame to the last one, if that was never sent, and takes the caller's reference. Each frame
 * occupies whole pages, so a trickle to a stalled peer would otherwise use a hundred times its size. False: the
 * caller must push the frame. */
bool trp_retransmit_join(trp_retransmit_t *stream, trp_frame_t *frame);

/* The next frame to send, numbered; it stays in the stream. NULL when nothing waits. */
trp_frame_t *trp_retransmit_next(trp_retransmit_t *stream);

/* Releases the frames below `taken` and adds them to the tally. EPROTOCOL: `taken` was never sent, or lies inside a
 * frame. */
troupe_err_t trp_retransmit_ack(trp_retransmit_t *stream, uint64_t taken, trp_retransmit_tally_t *tally);

/* Marks all frames as unsent when a session ends. Returns the bytes that were in flight. */
uint64_t trp_retransmit_rewind(trp_retransmit_t *stream);

/* Releases all frames. `sent` counts those that may have reached the peer, and `unsent` the others. */
void trp_retransmit_clear(trp_retransmit_t *stream, trp_retransmit_tally_t *sent, trp_retransmit_tally_t *unsent);

/* ---- the receiving side ---------------------------------------------------------------------- */

typedef enum trp_take {
    TRP_TAKE_NEW,       /* The expected frame. */
    TRP_TAKE_DUPLICATE, /* Already received: skip it. */
    TRP_TAKE_GAP,       /* An earlier frame is missing: end the session. */
} trp_take_t;

/* Compares a frame's sequence numbers with `next`, the number that the lane expects. */
trp_take_t trp_retransmit_classify(uint64_t next, uint64_t sequence, uint32_t count);

#endif
