/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Subscriptions of a dispatcher's own actors.
 *
 *     actor -> subscription -> subscription -> ...            (all of one actor)
 *     topic, group or pattern -> [subscriber, subscriber, ...] (what a publish walks)
 *
 * A subscription is *pending* until the mediator has told every dispatcher; then it turns active, its
 * acknowledgement enters the mailbox, and only messages after that reach it.
 *
 * Thread rule: the dispatcher's own. */

#ifndef TROUPE_PUBSUB_SUBSCRIBE_SUBSCRIPTION_H
#define TROUPE_PUBSUB_SUBSCRIBE_SUBSCRIPTION_H

#include "pubsub/publish/route_cache.h"

constexpr uint32_t TRP_SUBSCRIBERS_MAX = 1u << 24; /* For one topic on one dispatcher. */

typedef enum trp_subscription_state : uint8_t {
    TRP_SUBSCRIPTION_PENDING = 1,
    TRP_SUBSCRIPTION_ACTIVE = 2,
    TRP_SUBSCRIPTION_NOTING = 3,    /* Active with `last`. It takes no shortcut, because its messages must be noted. */
    TRP_SUBSCRIPTION_FOLLOWING = 4, /* Active with `is_follower`. It takes only a history's entries. */
} trp_subscription_state_t;

/* Why a group prefers its other members. */
enum {
    TRP_AVOID_BUSY = 1 << 0,    /* Its actor has a long backlog, or is stopping. */
    TRP_AVOID_JOINING = 1 << 1, /* It has been pending for long. */
    TRP_AVOID_DRAINING = 1 << 2,
};

/* Takes a publication in place of an idle actor with an empty mailbox, which saves making a message. It runs in the
 * middle of a fan-out, so it must not publish or change subscriptions. False: the actor gets the message. */
struct trp_publication;
typedef struct trp_subscription_sink {
    bool (*take)(struct trp_subscription_sink *sink, troupe_actor_t *cell, trp_view_t topic,
                 const struct trp_publication *what);
} trp_subscription_sink_t;

typedef struct trp_notes trp_notes_t;

struct trp_subscription {
    uint64_t actor;
    const trp_atom_t *name;  /* A topic, path or pattern; referenced. */
    const trp_atom_t *group; /* NULL: plain; referenced. */
    trp_subscription_t *actor_next;
    trp_subscription_t *actor_prev;
    trp_subscription_sink_t *sink; /* Borrowed; NULL: none. */
    void *op;                      /* The trp_op_t that will acknowledge it, or NULL. */
    trp_notes_t *notes;            /* With `last`; they belong to its replay (last/replay.h). */
    uint64_t mail_key;             /* Marks the messages that its policy may drop. */
    uint32_t at;                   /* Its index in the list of subscribers. */
    uint32_t queue_len_max;        /* With a slow policy. */
    uint32_t number;               /* Unique among the dispatcher's recent subscriptions. */
    uint32_t id;                   /* Chosen by the actor, to tell its subscriptions apart. */
    uint64_t untold;               /* Drops that no dead letter has reported yet. */
    trp_subscription_state_t state;
    uint8_t slow;  /* troupe_slow_t */
    uint8_t avoid; /* TRP_AVOID_* */
    bool with_topic;
    bool no_echo;
    bool is_viewer;    /* See remote.h. */
    bool is_follower;  /* It belongs to the follower of a history. */
    bool is_slow_told; /* The first drop of this episode was reported. */
};

/* The members of one group of a topic here. */
typedef struct trp_route_cache_group {
    trp_subscribers_t members;
    uint32_t next; /* Round robin. */
    uint32_t avoided_len;
} trp_route_cache_group_t;

typedef struct trp_subscribing {
    uint64_t actor;
    const trp_atom_t *name;
    const trp_atom_t *group; /* NULL: plain. */
    uint8_t slow;
    bool with_topic;
    bool no_echo;
    bool is_viewer;
    uint32_t queue_len_max;
    uint32_t id;
} trp_subscribing_t;

/* Enters a pending subscription. A topic or path must be resolved. TROUPE_EEXIST: ret_subscription is
 * the one that is there; TROUPE_EFULL; TROUPE_ENOMEM. */
troupe_err_t trp_subscription_add(trp_route_cache_t *cache, const trp_subscribing_t *subscribing,
                                  trp_subscription_t **ret_subscription);

trp_subscription_t *trp_subscription_find(const trp_route_cache_t *cache, uint64_t actor, const trp_atom_t *name,
                                          const trp_atom_t *group, uint32_t id);

/* The actor's first subscription, or NULL. `actor_next` leads to the others. */
trp_subscription_t *trp_subscription_first(const trp_route_cache_t *cache, uint64_t actor);

/* From now on it takes messages. */
void trp_subscription_activate(trp_route_cache_t *cache, trp_subscription_t *subscription);

/* From now on, its new messages replace none of those that wait. */
void trp_subscription_renew_mail_key(trp_subscription_t *subscription);

/* Sets or clears a reason to avoid it. Returns whether that changes trp_subscription_is_busy. */
bool trp_subscription_avoid(trp_route_cache_t *cache, trp_subscription_t *subscription, uint8_t reason, bool is_on);
/* Whether the name has plain subscribers on this dispatcher, and all are viewers. */
bool trp_subscription_are_viewers(const trp_route_cache_t *cache, const trp_atom_t *name);
/* Whether the first of them has a policy that drops. One is enough, because a second makes the topic shared anyway. */
bool trp_subscription_may_drop(const trp_route_cache_t *cache, const trp_atom_t *name);
/* Whether the group has members on this dispatcher, and avoids them all. */
bool trp_subscription_is_busy(const trp_route_cache_t *cache, const trp_atom_t *name, const trp_atom_t *group);

/* Takes it out and frees it. */
void trp_subscription_remove(trp_route_cache_t *cache, trp_subscription_t *subscription);

/* Takes all out, before the route cache ends. */
void trp_subscriptions_fini(trp_route_cache_t *cache);

/* The list that a subscription is in, or would be: of its topic, group or pattern. NULL: none yet. */
trp_subscribers_t *trp_subscription_list(const trp_route_cache_t *cache, const trp_atom_t *name,
                                         const trp_atom_t *group);

/* Subscribers on this dispatcher, pending ones too. */
uint32_t trp_subscription_count(const trp_route_cache_t *cache, const trp_atom_t *name, const trp_atom_t *group);

#endif
