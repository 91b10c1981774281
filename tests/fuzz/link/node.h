/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The node that the link's fuzzers test: a real link with real dispatchers, on the sockets of mock_network.h. The
 * fuzzer's thread runs the link's loop, in virtual time.
 *
 * Thread rule: the fuzzer's thread, which keeps the link's thread lock. */

#ifndef TROUPE_TESTS_FUZZ_LINK_NODE_H
#define TROUPE_TESTS_FUZZ_LINK_NODE_H

#include "net/link/state.h"

#define NODE_UID 4u
#define NODE_CLUSTER "fuzz"

typedef struct node_options {
    bool is_guest;
    bool has_keys;
    bool is_direct;
} node_options_t;

/* The node lasts as long as the process. */
trp_link_t *node_start(const node_options_t *options);

/* Runs the loop until it has nothing to do. */
void node_run(trp_link_t *link);
/* Moves the clock. The next run fires the timers that are due. */
void node_wait(uint64_t ms);

/* Queue a message or a large body for the peer, as a dispatcher does. */
void node_send(trp_link_t *link, trp_peer_t *peer, trp_lane_t lane, size_t size);
void node_send_bulk(trp_link_t *link, trp_peer_t *peer, size_t size);

/* Ends all peers, so that the next input can use their uids. Aborts if anything of them is left. */
void node_reset(trp_link_t *link);

#endif
