/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A session begins when a pair of connections is proved, and ends when one of them breaks.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_PEER_SESSION_H
#define TROUPE_LINK_PEER_SESSION_H

#include "net/link/state.h"

/* Initializes the link thread's part of a peer. Idempotent. */
void trp_session_prepare(trp_link_t *link, trp_peer_t *peer);
/* Sets the address to dial. Ignored while a session is up. */
void trp_session_set_address(trp_link_t *link, trp_peer_t *peer, trp_view_t address);

/* Begins a session on a proved pair, or closes the pair if a better one exists. `theirs` came with the peer's echo. */
void trp_session_prove(trp_link_t *link, trp_outbound_t *conn, trp_inbound_t *in, const trp_hello_pair_t *theirs);

/* Which of two pairs wins: by generation, then by id. */
bool trp_session_is_better(uint64_t generation, uint64_t id, uint64_t other_generation, uint64_t other_id);

/* Ends the session, if any, and dials again. */
void trp_session_end(trp_link_t *link, trp_peer_t *peer, troupe_err_t reason, const char *text);

/* Marks the peer dead. Unsent messages are dropped with `reason`, and unacknowledged ones count as lost. */
void trp_session_mark_dead(trp_link_t *link, trp_peer_t *peer, troupe_drop_t reason);

/* Forgets a peer, which may return later as a new one. False: a higher module wants the peer, so it stays. */
bool trp_session_drop_peer(trp_link_t *link, trp_peer_t *peer);

#endif
