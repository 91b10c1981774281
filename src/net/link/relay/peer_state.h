/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The parts of a peer that belong to relaying.
 *
 * Thread rule: the link thread, except for atomics. */

#ifndef TROUPE_LINK_RELAY_PEER_STATE_H
#define TROUPE_LINK_RELAY_PEER_STATE_H

#include "base/backoff.h"
#include "base/buf.h"
#include "base/list.h"
#include "base/map.h"
#include "net/link/keys/key.h"
#include "net/link/peer/silence.h"
#include "net/link/peer/timer_type.h"

/* Counts of the RELAY frames on one lane of a session (relay/hop.h). */
typedef struct trp_hop_lane {
    uint64_t sent, acked;
    uint64_t taken, taken_acked;
} trp_hop_lane_t;

/* For a peer whose session carries records of third nodes (relay/hop.h, relay/forward.h). */
typedef struct trp_hop {
    trp_list_t queues[TRP_LANE_LEN]; /* RELAY frames that ZeroMQ has not got yet. */
    /* Their memory until it has sent them: the control lane's, and the rest. */
    _Atomic uint64_t size[2];
    trp_silence_t silence;
    uint64_t doubted_ns; /* See trp_link_doubt. */
    trp_buf_t hello;     /* On a server: the body of the peer's HELLO. */
    /* On a server, by nonce: the first lane that is shut for each of the peer's tunnels that has overflowed. */
    trp_map_t dropped;
} trp_hop_t;

/* The search for a route. A quiet state asks no server until its timer fires or a message needs the route.
 *
 *     SEARCHING --no server has the peer--> MISSING        both ask one server after the other
 *       |  ^                                  |  ^
 *       v  |                                  v  |         down: a lost link is unused; up: the timer, or a message
 *     QUIET                               MISSING_QUIET
 *
 *     any of these --a server has the peer--> FOUND --the first record has left--> INTRODUCED
 *     FOUND, INTRODUCED --the server is lost or doubted, or has lost the peer--> SEARCHING
 *
 * If the peer has found this node first, the route begins as INTRODUCED. */
typedef enum trp_route_state {
    TRP_ROUTE_STATE_SEARCHING,
    TRP_ROUTE_STATE_QUIET,
    TRP_ROUTE_STATE_MISSING,
    TRP_ROUTE_STATE_MISSING_QUIET,
    TRP_ROUTE_STATE_FOUND,
    TRP_ROUTE_STATE_INTRODUCED,
} trp_route_state_t;

/* Whether a link between two guests needs a session. It only moves forward.
 *
 *     IDLE --an actor's message waits--> DEMANDED --the first session, or no server may relay--> OVER */
typedef enum trp_standby {
    TRP_STANDBY_IDLE,
    TRP_STANDBY_DEMANDED,
    TRP_STANDBY_OVER,
} trp_standby_t;

/* A guest's route to a peer without a session (relay/route.h). */
typedef struct trp_peer_route {
    trp_list_link_t link; /* In the link's `routes`, from the first search on. */
    uint64_t via;         /* The server in the states FOUND and INTRODUCED, and otherwise 0. */
    uint64_t asked;       /* The server that was asked last, or 0. */
    uint64_t sent_ns;     /* When the last message left. */
    uint32_t misses;      /* The servers in a row that have said MISSING. */
    trp_backoff_t backoff;
    trp_timer_t timer;
    trp_link_key_t key;    /* The peer's, as the server knows it. */
    uint64_t unacked_size; /* The memory that the peer keeps for want of an acknowledgement. */
    trp_route_state_t state;
    trp_standby_t standby;
} trp_peer_route_t;

typedef enum trp_address_proof {
    TRP_ADDRESS_UNKNOWN,
    TRP_ADDRESS_PROVED,
    TRP_ADDRESS_HIDDEN,
} trp_address_proof_t;

/* See relay/fallback_route.h. */
typedef struct trp_fallback_route {
    trp_address_proof_t address; /* By the last session. */
    uint64_t relay;              /* The server that has relayed the last session, or 0. */
    bool wants_tunnel;
    uint32_t retry_ms;
    trp_timer_t timer;
} trp_fallback_route_t;

#endif
