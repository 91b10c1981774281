/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Audiences: sessions that are sent the same. A room's guests, the viewers of a match, everybody.
 *
 * What is sent to an audience is framed once, lies in memory once, and leaves with everything else that
 * was sent to it in the same turn, or, while others wait for theirs, in a few (`gateway.gather_us`): the cost
 * of one more member is that of the kernel's copy.
 *
 * Sessions join and leave, each in its own callbacks, and leave by themselves when they end. They may be
 * of any listeners of the node whose framing is that of the audience, encrypted or not, over TCP and UDP. Any
 * actor of the node sends, on any dispatcher. Over UDP each frame is a datagram; one that is too large for
 * that is missed.
 *
 * Order: what is sent on one dispatcher, to the audience or by a session to its client, reaches each
 * client in that order. A session gets what is sent on its own dispatcher after it has joined, and
 * nothing of what is sent there after it has left; what is sent on another dispatcher meanwhile may come
 * or not.
 *
 * A member that does not read what it is sent is no other's trouble: when `send_size_max` of its listener
 * waits for it, it misses frames, as a whole and counted, or is sent away (`slow_client`).
 *
 * Pace: with `is_paced`, actors that send to the audience are parked while members are behind by 256 KiB
 * (or half of their `send_size_max`, if that is less); their mail waits until those have caught up. A few
 * stragglers (on a dispatcher one in 8, two at most) may be behind by up to half of their `send_size_max`
 * first, so that a client which stops does not interrupt the others. In the long run a sender is as fast
 * as the slowest client, and nobody misses anything. A member that takes nothing for `patience_ms`
 * is not waited for until it has caught up: what is sent meanwhile waits for it, and what goes beyond
 * `send_size_max` it misses. For senders that have nothing else to do, and clients that are trusted, as each
 * of them says how fast the others are. Over UDP nobody says it but this machine's socket: a member is behind
 * when that is full. Since 0.1. */

#ifndef TROUPE_AUDIENCE_H
#define TROUPE_AUDIENCE_H

#include <troupe/actor.h>
#include <troupe/framing.h>

TROUPE_BEGIN_DECLS

typedef struct troupe_audience troupe_audience_t;

#define TROUPE_AUDIENCES_MAX 64u /* Of one session. */

typedef struct troupe_audience_options {
    size_t size;              /* sizeof(troupe_audience_options_t) */
    troupe_framing_t framing; /* That of the members' listeners. */
    bool is_paced;            /* See above. */
    uint32_t patience_ms;     /* Of senders with a member, or up to twice as long; 0: 100. */
} troupe_audience_options_t;

#define TROUPE_AUDIENCE_OPTIONS_INIT                                                               \
    {                                                                                              \
        sizeof(troupe_audience_options_t), TROUPE_FRAMING_INIT, false, 0                           \
    }

typedef struct troupe_audience_info {
    size_t size;         /* sizeof(troupe_audience_info_t), set by the caller */
    uint64_t members;    /* Now. */
    uint64_t frames;     /* Sent to the audience. */
    uint64_t deliveries; /* Frames put into members' output, one for each member and frame. */
    /* Those that a member had no room for, that are no datagram, or that there was no memory for. */
    uint64_t dropped;
} troupe_audience_info_t;

/* EINVAL: the framing is not valid, which the node's log explains; ENOMEM. Any thread. */
TROUPE_API troupe_err_t troupe_audience_open(troupe_node_t *node,
                                             const troupe_audience_options_t *options,
                                             troupe_audience_t **ret_audience);
/* Ends it when nobody will send or join any more, and nulls the pointer; before or after the node's end.
 * Sessions may still be members. NULL is allowed. Any thread. */
TROUPE_API void troupe_audience_close(troupe_audience_t **audience);
/* Counts; what is under way may be in some of them already. Any thread. */
TROUPE_API troupe_err_t troupe_audience_get(troupe_audience_t *audience,
                                            troupe_audience_info_t *ret_info);

/* In a session's callback. EINVAL: `self` is no session, its framing is another one, or the
 * audience is another node's; EBUSY: it is a member; EFULL: of too many; ESTOPPED: the connection is
 * gone; EOVERLOAD. */
TROUPE_API troupe_err_t troupe_audience_join(troupe_actor_t *self, troupe_audience_t *audience);
/* ENOENT: it is no member. */
TROUPE_API troupe_err_t troupe_audience_leave(troupe_actor_t *self, troupe_audience_t *audience);

/* Sends a frame with this body to all members; copied. In a callback of any actor of the node. ETOOBIG
 * and EINVAL as troupe_session_send; EOVERLOAD: nobody gets it. OK without members, too. */
TROUPE_API troupe_err_t troupe_audience_send(troupe_actor_t *self, troupe_audience_t *audience,
                                             const void *body, size_t size);
/* The same for what is worth something only while it is new: to members that don't take what they are sent, a
 * newer frame with the same key goes instead of this one. See troupe_session_send_latest. */
TROUPE_API troupe_err_t troupe_audience_send_latest(troupe_actor_t *self,
                                                    troupe_audience_t *audience, uint64_t key,
                                                    const void *body, size_t size);

TROUPE_END_DECLS

#endif
