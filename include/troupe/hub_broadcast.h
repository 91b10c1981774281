/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Broadcasts of a hub (<troupe/hub.h>): to connections on all nodes that have a hub of the same
 * name.
 *
 * A broadcast crosses to a node once, is encoded once on each dispatcher, and all sockets are given
 * the same bytes. It reaches those who are of its target when it arrives. What one actor or thread
 * broadcasts arrives in that order; what goes to a group with a history in the same order for
 * everybody, but in none with other targets. A connection gets all that its node gets for it, or is
 * cut, or told of a gap. Actors that send faster than that is delivered are parked. Since 0.1. */

#ifndef TROUPE_HUB_BROADCAST_H
#define TROUPE_HUB_BROADCAST_H

#include <troupe/hub_request.h>

TROUPE_BEGIN_DECLS

/* The numbers stand in the envelopes of backplanes. */
typedef enum troupe_hub_target_kind {
    TROUPE_HUB_ALL = 0,
    TROUPE_HUB_CONNECTION = 1,
    TROUPE_HUB_SESSION = 2,
    TROUPE_HUB_GROUP = 3,
    TROUPE_HUB_GROUPS = 4, /* Once for each connection that is in any of them. In no history. */
} troupe_hub_target_kind_t;

/* Zeroed, it is everybody. Borrowed for the call. */
typedef struct troupe_hub_target {
    troupe_hub_target_kind_t kind;
    troupe_text_t id;            /* CONNECTION, SESSION, GROUP. */
    const troupe_text_t *groups; /* GROUPS. */
    size_t group_len;
    troupe_text_t except_connection; /* Empty: none. */
    troupe_text_t except_session;
} troupe_hub_target_t;

typedef struct troupe_hub_broadcast {
    troupe_hub_target_t to;
    const char *action; /* Those that begin with @ are the hub's own. */
    troupe_hub_data_t data;
} troupe_hub_broadcast_t;

/* In a callback of any actor of the hub's node. OK: it is on its way. EINVAL: a name is none;
 * EBODY; ETOOBIG: for the hub's `message_size_max`, or its backplane; EOVERLOAD, ENOMEM. After an
 * error nobody gets it. */
TROUPE_API troupe_err_t troupe_hub_broadcast(troupe_actor_t *self, troupe_hub_t *hub,
                                             const troupe_hub_broadcast_t *broadcast);

/* The same from any thread. Waits up to `timeout_ms` while the node is behind: EFULL. ESTOPPED. */
TROUPE_API troupe_err_t troupe_hub_post(troupe_hub_t *hub, const troupe_hub_broadcast_t *broadcast,
                                        uint32_t timeout_ms);

/* What became of a broadcast. Beyond a backplane other than the cluster nobody is counted. */
typedef struct troupe_hub_receipt {
    uint64_t tag;
    uint64_t connections; /* Into whose output it was put. */
    /* OK; ETIMEOUT: some node has not answered in 5 s, and is not counted; EFULL: nobody is, as
     * 65,536 receipts are awaited. */
    uint32_t error;
    uint32_t reserved;
} troupe_hub_receipt_t;

/* As troupe_hub_broadcast, and in order with it. After OK the caller gets one message that is a
 * receipt with this tag. */
TROUPE_API troupe_err_t troupe_hub_broadcast_confirmed(troupe_actor_t *self, troupe_hub_t *hub,
                                                       const troupe_hub_broadcast_t *broadcast,
                                                       uint64_t tag);

/* The message's body if it is a receipt; else NULL. Any thread. */
TROUPE_API const troupe_hub_receipt_t *troupe_hub_receipt(const troupe_hub_t *hub,
                                                          const troupe_message_t *message);

/* The actors of this node's connections that are of the target now, to be told or poisoned; in no
 * order. Copies up to `capacity`; `ret_len` says how many there are. EINVAL. Any thread; takes
 * short locks. */
TROUPE_API troupe_err_t troupe_hub_find(troupe_hub_t *hub, const troupe_hub_target_t *target,
                                        troupe_ref_t *ret_connections, size_t capacity,
                                        size_t *ret_len);

/* This node's connections of that session get one with these groups, soon. ENOENT: there are none;
 * EINVAL; ENOMEM; as troupe_port_tell. Any thread. */
TROUPE_API troupe_err_t troupe_hub_refresh(troupe_hub_t *hub, troupe_text_t session,
                                           const troupe_text_t *groups, size_t group_len);

TROUPE_END_DECLS

#endif
