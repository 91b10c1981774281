/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Outbound connections: attempts, timeouts and retries.
 *
 *     dial --attempt--> conn --session--> peer (dials for itself when the session is lost)
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_SOCKET_OUTBOUND_H
#define TROUPE_LINK_SOCKET_OUTBOUND_H

#include "net/link/state.h"

/* ---- connections ----------------------------------------------------------------------------- */

void trp_outbound_init(trp_link_t *link, uint64_t seed);

/* Arguments of trp_outbound_open, which connects and sends HELLO. A dial-back has no `dial`, but has `peer` (a
 * reference is taken) and the peer's nonce in `echo`. */
typedef struct trp_outbound_plan {
    const char *address;
    trp_dial_t *dial;
    trp_peer_t *peer;
    uint64_t expect;
    uint64_t echo;
    const char *server_key; /* NULL: chosen by address. */
} trp_outbound_plan_t;

troupe_err_t trp_outbound_open(trp_link_t *link, const trp_outbound_plan_t *plan,
                               trp_outbound_t **ret_conn);

/* Closes the sockets without scheduling a retry. The connection is freed at the end of the round. */
void trp_outbound_close(trp_link_t *link, trp_outbound_t *conn);
void trp_outbound_close_peer(trp_link_t *link, const trp_peer_t *peer);
/* Closes a failed attempt. If a dial made it and the peer waits for it as a partner, the peer gets another. */
void trp_outbound_abandon(trp_link_t *link, trp_outbound_t *conn);
void trp_outbound_free_closed(trp_link_t *link);

/* Handles a failure: ends the connection's session, tries the name's next address, or schedules a retry. `text` must
 * be static. */
void trp_outbound_fail(trp_link_t *link, trp_outbound_t *conn, troupe_err_t reason,
                       const char *text);

/* The open connection with that nonce, or the first to that address that could become the peer's partner. */
trp_outbound_t *trp_outbound_find(trp_link_t *link, uint64_t nonce);
trp_outbound_t *trp_outbound_find_free(trp_link_t *link, const char *address,
                                       const trp_peer_t *peer);

/* Whether the connection was made to that address, by name or by number. */
bool trp_outbound_leads_to(const trp_outbound_t *conn, const char *address);

/* Counts the pending dial-backs to the peer. */
uint32_t trp_outbound_count_dial_backs(trp_link_t *link, const trp_peer_t *peer);

/* Closes the other attempts that have the same peer and partner as `except`. */
void trp_outbound_close_duplicates(trp_link_t *link, const trp_outbound_t *except,
                                   trp_peer_t *peer);

/* Restarts the attempts to `address` that expect a key other than `key`. */
void trp_outbound_change_key(trp_link_t *link, const char *address, const char *key);

/* The attempt has its TCP connection, or has passed ZeroMQ's handshake: the next step gets its own deadline. */
void trp_outbound_advance(trp_link_t *link, trp_outbound_t *conn);

void trp_outbound_on_monitor(trp_link_t *link, trp_socket_t *socket);
/* Reads a DEALER, on which only refusals should arrive. Returns whether it read a message. */
bool trp_outbound_on_reply(trp_link_t *link, trp_socket_t *socket);
/* The same for all control lanes on which something was sent since they were last read. */
bool trp_outbound_read_sent(trp_link_t *link);

/* ---- dialling -------------------------------------------------------------------------------- */

void trp_dial_init(trp_link_t *link, trp_dial_t *dial, const char *address, uint64_t expect);

/* Start an attempt now, or after the back-off. Both do nothing during an attempt. */
void trp_dial_start(trp_link_t *link, trp_dial_t *dial);
void trp_dial_later(trp_link_t *link, trp_dial_t *dial);
/* Records a failed or refused attempt. A lasting failure is logged once. */
void trp_dial_note_failure(trp_link_t *link, trp_dial_t *dial, troupe_err_t reason,
                           trp_view_t text);
/* Gives up the attempt in progress, and makes no more. */
void trp_dial_stop(trp_link_t *link, trp_dial_t *dial);
/* Like trp_dial_stop, but a lost peer is kept for as long as if it were still dialled. */
void trp_dial_hang_up(trp_link_t *link, trp_dial_t *dial);

/* Records that the address led to a session with `peer`. The dial is idle until that peer is gone. */
void trp_dial_settle(trp_link_t *link, trp_dial_t *dial, trp_peer_t *peer);

/* Redials the addresses that led to a removed peer. */
void trp_dials_release(trp_link_t *link, trp_peer_t *peer);

/* Commands. */
void trp_dials_add(trp_link_t *link, const char *address, uint64_t uid, const trp_link_key_t *key);
void trp_dials_remove(trp_link_t *link, const char *address);
void trp_dials_renew(trp_link_t *link, const char *address, bool is_recheck);
void trp_dials_close(trp_link_t *link);

#endif
