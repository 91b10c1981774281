/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A stream: the frames of one lane to one peer, numbered for the whole life of both incarnations.
 *
 *     acked          sent, kept            waiting
 *     --------|--[f]--[f]--[f]--|--[f]--[f]--[f]--
 *             ^ taken by the peer   ^ next to send on the present session
 *
 * When a session ends, what was sent on it and not acknowledged becomes the first that waits again. The
 * peer of the next session says what it has taken, and the rest is sent with the same numbers; so what
 * is between two nodes that live is neither lost nor doubled by a broken connection.
 *
 * Thread rule: the link thread (in tests, any one). */

#ifndef TROUPE_LINK_PEER_RETRANSMIT_QUEUE_H
#define TROUPE_LINK_PEER_RETRANSMIT_QUEUE_H

#include <stdbool.h>
#include <stdint.h>

#include "net/link/send/frame.h"

typedef struct trp_retransmit {
    trp_frame_t *first; /* All frames, oldest first; owned. */
    trp_frame_t *last;
    trp_frame_t *unsent;    /* The first that was not sent on this session; NULL: all were. */
    uint64_t next_sequence; /* For the next frame that gets a number. */
    uint64_t acked;         /* The peer has taken all envelopes below it. */
    uint64_t sent_size;     /* Bytes before `unsent`: in flight on this session. */
    uint64_t sent_len;      /* Frames of those. */
    uint64_t waiting_size;  /* Bytes from `unsent` on. */
    uint64_t user_len;      /* Envelopes in it, by kind. */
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

/* The peer has taken all below `taken`. Releases those frames and adds them to the tally. EPROTOCOL when
 * that is more than was sent, or in the middle of a frame. */
troupe_err_t trp_retransmit_ack(trp_retransmit_t *stream, uint64_t taken,
                                trp_retransmit_tally_t *tally);

/* The session has ended: all frames wait again. Returns the bytes of those that had been sent. */
uint64_t trp_retransmit_rewind(trp_retransmit_t *stream);

/* Releases all frames. `sent` counts those that may have reached the peer, and `unsent` the others. */
void trp_retransmit_clear(trp_retransmit_t *stream, trp_retransmit_tally_t *sent,
                          trp_retransmit_tally_t *unsent);

/* ---- the receiving side ---------------------------------------------------------------------- */

typedef enum trp_take {
    TRP_TAKE_NEW,       /* The next: to be taken. */
    TRP_TAKE_DUPLICATE, /* Was taken before: to be skipped. */
    TRP_TAKE_GAP,       /* Something is missing before it: the session is broken. */
} trp_take_t;

/* Judges a frame by its numbers, against what was taken of the lane so far. */
trp_take_t trp_retransmit_judge(uint64_t next, uint64_t sequence, uint32_t count);

#endif
