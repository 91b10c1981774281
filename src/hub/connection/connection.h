/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A connection: the state of its actor. Thread rule: its dispatcher. */

#ifndef TROUPE_HUB_CONNECTION_CONNECTION_H
#define TROUPE_HUB_CONNECTION_CONNECTION_H

#include "hub/connection/identity.h"
#include "hub/state.h"

/* In the place of a socket. It is given the frames that the socket would be, in JSON. */
typedef struct trp_hub_sink {
    /* False: it has no room, and is cut. */
    bool (*take)(struct trp_hub_sink *sink, trp_view_t frames, uint32_t len);
    void (*end)(struct trp_hub_sink *sink); /* The last that the connection does with it. */
} trp_hub_sink_t;

/* Bits: how a client wants its envelopes. */
typedef enum trp_hub_form {
    TRP_HUB_FORM_MSGPACK = 1,
    TRP_HUB_FORM_DEFLATED = 2,
    TRP_HUB_FORM_LEN = 4
} trp_hub_form_t;

/* Bits: why a connection is in a target set. */
typedef enum trp_hub_claim {
    TRP_HUB_BY_NATURE = 1,
    TRP_HUB_BY_SESSION = 2,
    TRP_HUB_BY_JOIN = 4,
} trp_hub_claim_t;

typedef struct trp_hub_membership {
    struct trp_hub_target_set *target_set;
    uint32_t index; /* Among its members. */
    uint32_t claims;
} trp_hub_membership_t;

/* By then the socket must have taken so many bytes. */
typedef struct trp_hub_debt {
    uint64_t bytes;
    uint64_t due_ns;
} trp_hub_debt_t;

typedef struct trp_hub_connection {
    /* What a broadcast looks at. */
    trp_gateway_session_t *socket; /* One of these two. */
    trp_hub_sink_t *sink;
    uint64_t walked[TRP_HUB_WALKER_LEN];
    uint8_t form;
    bool is_open;    /* From the hook `connected` until `disconnected`. */
    bool is_closing; /* No more requests begin. */
    bool is_authenticating;
    bool is_woken;    /* TRP_HUB_MAIL_WAKE is on its way. */
    bool is_outdated; /* The request that was resumed last is of a session that it has no more. */
    trp_node_link_t debtor;
    trp_hub_debt_t oldest_debt;
    trp_hub_debt_t newest_debt;

    troupe_actor_t *self;
    troupe_hub_t *hub;
    trp_hub_shard_t *shard;
    trp_hub_identity_t *identity; /* NULL: anonymous. */
    trp_hub_membership_t *memberships;
    uint32_t memberships_len;
    uint32_t running_len; /* Of `calls`, those that are not answered. */
    trp_list_t calls;     /* Deferred, the oldest first. */
    troupe_hub_ticket_t last_ticket;
    trp_list_t waiting; /* request_queue.c */
    uint32_t requests_len;
    uint32_t commands_len;
    size_t waiting_size;
    uint64_t timer_ns;    /* When its timer fires, if that is set. */
    uint64_t pong_end;    /* In the bytes that it is sent. */
    uint64_t replayed_ns; /* Until when its replays have used up its pace. */
    uint64_t rested_ns;   /* Nothing begins before: broadcast/publish.h. */
    char id[TROUPE_REF_TEXT_SIZE];
    _Alignas(TRP_STATE_ALIGN) unsigned char state[]; /* The program's. */
} trp_hub_connection_t;

/* `self` is one. */
static inline trp_hub_connection_t *trp_hub_connection_of(troupe_actor_t *self)
{
    return (void *)self->state;
}

#endif
