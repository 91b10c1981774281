/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* External outboxes: how plain threads send without a dispatcher. An external outbox is an outbox that is shared
 * behind
 * a lock; a thread uses always the same one, so what it sends stays in order.
 *
 *     thread --writes--> external outbox's open frame
 *        `--item, unless one is in flight--> link thread: takes all that was written meanwhile
 *
 * An idle link is given each message at once, and a busy one whole frames. An external outbox that is *flooded* gives
 * no items: a link thread that came for each few messages would do little else. It comes by itself then, every 50 to
 * 100 us, until it finds next to nothing.
 *
 * Thread rule: functions say so. */

#ifndef TROUPE_LINK_SEND_EXTERNAL_OUTBOX_H
#define TROUPE_LINK_SEND_EXTERNAL_OUTBOX_H

#include <stdint.h>

#include <troupe/type.h>

#include "net/link/deadline_hook.h"
#include "net/link/link.h"

typedef struct trp_external_outboxes trp_external_outboxes_t;

/* Opens the external outboxes of a link that has a runtime; before it starts. ENOMEM. */
troupe_err_t trp_external_outboxes_create(trp_link_t *link,
                                          trp_external_outboxes_t **ret_externals);
/* After dispatchers and link have ended, and before the link is destroyed. NULL is fine. */
void trp_external_outboxes_destroy(trp_external_outboxes_t **externals_p);

/* Sends a message, of any sender of this node, and waits for room until the deadline; 0: not at all. Any thread. EFULL;
 * ENODE, EUNREACHABLE, ETOOBIG ...: it was not made. `is_last`: the thread waits for an answer next, so nothing
 * would join it in its frame; on an idle link it sends that itself (thread_lock.h). */
troupe_err_t trp_external_outboxes_send(trp_external_outboxes_t *externals,
                                        const trp_outgoing_t *what, uint64_t deadline_ns,
                                        bool is_last);

/* The thread is about to wait for answers: what it has written into a flooded external outbox leaves now. Any
 * thread. */
void trp_external_outboxes_flush(trp_external_outboxes_t *externals);

/* Call before the link starts. */
void trp_link_set_deadline_hook(trp_link_t *link, const trp_deadline_hook_t *deadline_hook);

#endif
