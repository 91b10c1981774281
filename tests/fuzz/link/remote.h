/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The nodes at the other end of the fuzzed link: two servers, with the uids 2 and 6, and two guests, 3 and 7. They know
 * enough of the handshake to get a session on any way. One of each kind has a lower uid than the node, and so leads.
 *
 * Thread rule: the fuzzer's thread. */

#ifndef TROUPE_TESTS_FUZZ_LINK_REMOTE_H
#define TROUPE_TESTS_FUZZ_LINK_REMOTE_H

#include "net/link/state.h"

#define REMOTE_LEN 4u
#define REMOTE_FRAME_SIZE_MAX 8192u

typedef struct remote {
    uint64_t uid;
    const char *address;
    bool is_guest;
    /* The rest describes its latest HELLO. */
    trp_way_t way;            /* PLAIN: it sends to the node's ROUTER; DUPLEX: on the node's DEALERs; or TUNNEL. */
    const struct remote *via; /* The server of the tunnel. */
    trp_hello_pair_t pair;
} remote_t;

typedef struct remote_hello {
    bool is_answer;            /* It answers the node's dial if there is one, and on that dial's way. */
    bool takes_fallback_route; /* An answer comes on the node's DEALER, and any other HELLO through a tunnel. */
    const remote_t *via;       /* The server of that tunnel. */
    uint64_t flipped;          /* Capabilities that differ from the usual ones. */
    uint64_t next_ordinary, next_control, tables;
} remote_hello_t;

void remote_init_all(remote_t ret_remotes[REMOTE_LEN]);

/* The node's newest outbound connection to the remote node, or NULL. */
trp_outbound_t *remote_find_conn(trp_link_t *link, const remote_t *remote);

/* Sends a HELLO on a new connection. `remote` is an element of `remotes`. */
void remote_hello(trp_link_t *link, const remote_t *remotes, remote_t *remote, const remote_hello_t *how);
/* If the node has paired that connection, sends a WELCOME on each lane. */
void remote_welcome(trp_link_t *link, remote_t *remote);
/* Sends any bytes on a lane of that connection. */
void remote_send(trp_link_t *link, const remote_t *remote, uint8_t lane, trp_view_t frame);

#endif
