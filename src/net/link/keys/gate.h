/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The gate in front of TLS. libzmq buffers whatever a connection sends, so a client must first pass libzmq's own
 * handshake, with the PLAIN mechanism. Its user name is its public key, and its password is derived from both nodes'
 * keys. Whoever reads the network can repeat a password, so only TLS proves a key.
 *
 * A client that does not know the server's key sends one password for each key that it allows. If they do not all fit
 * into one handshake, it connects again with the next ones.
 *
 * Thread rule: the link thread. Only for a link with keys. */

#ifndef TROUPE_LINK_KEYS_GATE_H
#define TROUPE_LINK_KEYS_GATE_H

#include "net/link/state.h"

/* The status codes of a refusal, as the client's monitor reports them. */
enum {
    TRP_GATE_NOT_ALLOWED = 400, /* The client knows the server's key, but its own is not allowed. */
    TRP_GATE_OTHER_KEY = 500,   /* No password is for the server's key. */
};

/* The size of the user id that ZeroMQ attaches to each message of a connection, with its zero. It is the client's key,
 * followed by a number that no other connection has. */
constexpr uint32_t TRP_GATE_USER_ID_SIZE = TRP_LINK_KEY_SIZE + 17u;

/* Whether a peer with that key may use that way. A server that relays has checked the key against its own list. */
static inline bool trp_gate_admits(const trp_link_t *link, const char *key, trp_way_t way)
{
    return (way == TRP_WAY_TUNNEL && link->options.trusts_servers) || trp_key_set_allows(link->keys, key);
}

/* ---- the server ------------------------------------------------------------------------------ */

/* Makes the ROUTER ask the link about each client. Call it before the ROUTER binds. ESYSTEM. */
troupe_err_t trp_gate_open(trp_link_t *link);
/* Answers these questions. */
void trp_gate_answer(trp_link_t *link);
/* Whether the connection with that user id has passed the gate before this node got its present key. */
bool trp_gate_is_stale(const trp_link_t *link, const char *user_id);

/* ---- the client ------------------------------------------------------------------------------ */

/* Gives a new DEALER its user name and passwords. Afterwards, the connection's `server_key` is empty if there were
 * several passwords. ECONFIG: no allowed key is usable. */
troupe_err_t trp_gate_prepare(trp_link_t *link, void *dealer, trp_outbound_t *conn);
/* After TRP_GATE_OTHER_KEY, chooses the keys for the next DEALER. Returns false if none are left. */
bool trp_gate_choose_next_keys(const trp_link_t *link, trp_outbound_t *conn);

#endif
