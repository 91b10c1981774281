/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Passes large bodies to peers of the same host and user as shared memory, over a Unix socket for each direction.
 *
 *     sender --OPEN(uid, proof)-------------------> receiver     repeated until it succeeds
 *            <-ACCEPT(proof)-----------------------
 *            --OFFER(id, size, floor, tail, loan)->              instead of the body's chunks
 *            <-TAKEN(id) or DECLINED(id)-----------              a declined body is sent in chunks
 *
 * A proof shows that its sender knows the nonces of the session's control connections. The sockets end with the
 * session. This file moves the messages; send/bulk_lane.c decides what to offer and what to take.
 *
 * Thread rule: the holder of the link's thread lock, except for trp_shm_copy_for. */

#ifndef TROUPE_LINK_SHM_SHM_H
#define TROUPE_LINK_SHM_SHM_H

#include "net/link/state.h"

typedef enum trp_shm_kind {
    TRP_SHM_OPEN = 1,
    TRP_SHM_ACCEPT,
    TRP_SHM_OFFER,
    TRP_SHM_TAKEN,
    TRP_SHM_DECLINED,
    TRP_SHM_CLOSED, /* Only an event: no offer to the peer will be answered. */
} trp_shm_kind_t;

typedef struct trp_shm_event {
    trp_shm_kind_t kind;
    trp_peer_t *peer;  /* Borrowed; its session is up. */
    trp_chunk_t chunk; /* OFFER: the whole body, with its tail. An answer has only the id. */
    /* OFFER only. */
    int loan;        /* -1 if this process has no descriptor left. */
    trp_view_t tail; /* Valid until the next event. */
} trp_shm_event_t;

/* Listens for peers, if the options say so. If the system does not allow it, logs that and leaves `link->shm` NULL. */
void trp_shm_open(trp_link_t *link);
/* Call it after all sessions have ended. */
void trp_shm_close(trp_link_t *link);

/* Connects, unless the session has a socket or can get none. The peer refuses until its own end of the session is up. */
void trp_shm_connect(trp_link_t *link, trp_peer_t *peer);
/* The work of each second: connects, and takes back the memory that readers have freed. */
void trp_shm_check(trp_link_t *link, trp_peer_t *peer);
void trp_shm_end_session(trp_link_t *link, trp_peer_t *peer);

/* Copies a large body into shared memory for this peer alone. Returns NULL if the peer can already read `body`, which
 * may be NULL, or if it will get chunks. Any thread. */
trp_body_t *trp_shm_copy_for(trp_link_t *link, trp_peer_t *peer, const trp_body_t *body, trp_view_t bytes);
/* Offers a body whose first chunk would be `chunk`. Returns false if it must be sent in chunks. */
bool trp_shm_offer(trp_peer_t *peer, const trp_chunk_t *chunk, const trp_bulk_out_t *out);

/* Reads one ready socket. Returns false if that yields no event. Each OFFER needs a call of trp_shm_answer. */
bool trp_shm_poll(trp_link_t *link, trp_shm_event_t *ret_event);
void trp_shm_answer(trp_link_t *link, const trp_shm_event_t *offer, bool is_taken);

#endif
