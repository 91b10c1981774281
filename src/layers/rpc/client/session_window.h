/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Paces the calls that a gateway, hub or NATS session makes for its client. The session has a window for each
 * servant, which is a pacer (call_pacer.h). While that is closed, further requests wait in a queue, and the session
 * goes on with all else.
 *
 *     session --> queue --window--> servant
 *
 * The client is not read while a queue is long. A queue is sent at once when the session drains, or when the servant's
 * node stops, so no one-way call is lost in it.
 *
 * When a session ends, its window becomes an *orphan*. The session's parent sends the remaining one-way calls at the same
 * pace, or they are dropped if the client was revoked. An endpoint's session leaves its last calls here too.
 *
 * Thread rule: the session's dispatcher. */

#ifndef TROUPE_RPC_CLIENT_SESSION_WINDOW_H
#define TROUPE_RPC_CLIENT_SESSION_WINDOW_H

#include "actor/api/actor.h"
#include "actor/api/send.h"
#include "rpc/call_pacer.h"
#include "rpc/internal.h"

/* Whether the actor is a session, whose calls must use trp_session_window_send. */
static inline bool trp_session_is_paced(const troupe_actor_t *self)
{
    return TRP_UNLIKELY((self->flags & TRP_CELL_ATTACHED) != 0);
}

/* Sends or queues a request. If its sender is an ask, `charge` must live as long as that, and is set when the request
 * is sent. Otherwise `charge` is NULL. `key` is as in call_pacer.h. The errors of trp_send. */
troupe_err_t trp_session_window_send(troupe_actor_t *self, const trp_letter_spec_t *letter, uint64_t key,
                                     trp_call_charge_t *charge);
void trp_session_window_on_answer(const troupe_actor_t *self, troupe_ref_t servant, trp_call_charge_t charge,
                                  size_t size);
/* Sends all that waits for the servants of a node. */
void trp_session_windows_flush(trp_dispatcher_t *d, uint64_t node);
/* A task for a node that stops or leaves. Sends all that ended sessions have left. */
void trp_session_windows_flush_orphans(trp_dispatcher_t *d, void *payload, size_t size);
void trp_session_windows_fini(trp_rpc_shard_t *shard);

#endif
