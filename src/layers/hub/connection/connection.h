/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A connection: the state of its actor. Thread rule: its dispatcher. */

#ifndef TROUPE_HUB_CONNECTION_CONNECTION_H
#define TROUPE_HUB_CONNECTION_CONNECTION_H

#include "base/tsan.h"
#include "hub/connection/identity.h"
#include "hub/connection/logins.h"
#include "hub/state.h"

/* Replaces a socket, and receives the same frames, in JSON. */
typedef struct trp_hub_sink {
    /* False: the sink is full, and the connection is closed. */
    bool (*take)(struct trp_hub_sink *sink, trp_view_t frames, uint32_t len);
    void (*end)(struct trp_hub_sink *sink); /* The connection's last use of the sink. */
} trp_hub_sink_t;

/* Bits: how a client wants its envelopes. */
typedef enum trp_hub_form { TRP_HUB_FORM_MSGPACK = 1, TRP_HUB_FORM_DEFLATED = 2, TRP_HUB_FORM_LEN = 4 } trp_hub_form_t;

/* Bits: why a connection is in a target set. */
typedef enum trp_hub_claim {
    TRP_HUB_BY_DEFAULT = 1,
    TRP_HUB_BY_SESSION = 2,
    TRP_HUB_BY_HANDLER = 4,
    TRP_HUB_BY_CLIENT = 8, /* With the consent of `may_join`. */
    TRP_HUB_BY_JOIN = TRP_HUB_BY_HANDLER | TRP_HUB_BY_CLIENT,
} trp_hub_claim_t;

typedef struct trp_hub_membership {
    struct trp_hub_target_set *target_set;
    uint32_t index; /* In the set's `members`. */
    uint32_t claims;
} trp_hub_membership_t;

/* The socket's `bytes_out` must reach `bytes` by `due_ns`. */
typedef struct trp_hub_deadline {
    uint64_t bytes;
    uint64_t due_ns;
} trp_hub_deadline_t;

typedef struct trp_hub_connection {
    /* The fields that a broadcast reads come first. */
    trp_gateway_session_t *socket; /* Either this or `sink` is set. */
    trp_hub_sink_t *sink;
    uint64_t walked[TRP_HUB_WALKER_LEN];
    uint8_t form;
    bool is_open;    /* From the hook `connected` until `disconnected`. */
    bool is_closing; /* No more requests begin. */
    bool is_authenticating;
    bool is_renewing; /* If the running authenticator has no verdict, the session stays. */
    bool is_woken;    /* TRP_HUB_MAIL_WAKE is on its way. */
    bool is_outdated; /* The request resumed last belongs to a previous session. */
    trp_list_link_t lagging;
    trp_hub_deadline_t oldest_deadline;
    trp_hub_deadline_t newest_deadline;
    uint64_t lag_offset; /* The socket's `bytes_out` when its time began. */
    uint64_t own_size;   /* Recent output for this client alone: see broadcast/fanout.h. */

    troupe_actor_t *self;
    troupe_hub_t *hub;
    trp_hub_shard_t *shard;
    trp_hub_identity_t *identity;          /* NULL: anonymous. */
    _Atomic(trp_hub_identity_t *) refresh; /* New groups, not applied yet. Any thread. */
    trp_hub_login_entry_t login;
    struct trp_hub_expiry *expiry; /* auth.h. NULL: the login does not expire. */
    trp_hub_membership_t *memberships;
    uint32_t memberships_len;
    uint32_t running_len; /* Unanswered entries of `calls`. */
    trp_list_t calls;     /* Deferred, the oldest first. */
    troupe_hub_ticket_t last_ticket;
    struct trp_hub_proxy *proxies; /* expose/service.h */
    trp_list_t waiting;            /* connection_actor.c */
    uint32_t requests_len;
    uint32_t commands_len;
    uint64_t rechecks; /* The shard's count when the last login began. */
    size_t waiting_size;
    uint64_t timer_ns;     /* When its timer fires, if that is set. */
    uint64_t pong_end;     /* The output offset at which the last pong ends. */
    uint64_t replayed_ns;  /* Replays have used up the rate limit until then. */
    uint64_t throttled_ns; /* No request starts earlier: see broadcast/publish.h. */
    char id[TROUPE_REF_TEXT_SIZE];
    alignas(TRP_STATE_ALIGN) unsigned char state[]; /* The program's. */
} trp_hub_connection_t;

/* `self` must be a connection actor. */
static inline trp_hub_connection_t *trp_hub_connection_of(troupe_actor_t *self)
{
    return (void *)self->state;
}

/* Passes ownership both ways. The exchange pairs with itself. Other threads must hold the shard's mutex. */
static inline trp_hub_identity_t *trp_hub_connection_swap_refresh(trp_hub_connection_t *connection,
                                                                  trp_hub_identity_t *refresh)
{
    trp_tsan_give(&connection->refresh);
    refresh = atomic_exchange_explicit(&connection->refresh, refresh, memory_order_acq_rel);
    trp_tsan_take(&connection->refresh);
    return refresh;
}

#endif
