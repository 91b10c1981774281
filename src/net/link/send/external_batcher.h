/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* External batchers let plain threads send without a dispatcher. Each is shared under a lock. A thread always uses
 * the same one, so its messages stay in order.
 *
 *     thread --writes--> external batcher's open frame
 *        `--item, unless one is in flight--> link thread: takes all that was written meanwhile
 *
 * An idle link sends each message at once, and a busy link sends whole frames. A *flooded* batcher queues no work
 * items, which would keep the link thread busy with tiny frames. That thread polls it every 50 to 100 us, until it
 * is nearly empty.
 *
 * Thread rule: see each function. */

#ifndef TROUPE_LINK_SEND_EXTERNAL_BATCHER_H
#define TROUPE_LINK_SEND_EXTERNAL_BATCHER_H

#include <stdint.h>

#include <troupe/type.h>

#include "net/link/deadline_hook.h"
#include "net/link/link.h"

typedef struct trp_external_batchers trp_external_batchers_t;

/* Call before the link starts. The link must have a runtime. ENOMEM. */
troupe_err_t trp_external_batchers_create(trp_link_t *link, trp_external_batchers_t **ret_externals);
/* After dispatchers and link have ended, and before the link is destroyed. NULL is fine. */
void trp_external_batchers_destroy(trp_external_batchers_t **externals_p);

/* Sends a message, waiting for space until the deadline (0: no wait). After an error (EFULL, ENODE, EUNREACHABLE,
 * ETOOBIG, ...) it is not counted as made. `is_last` means that the thread waits for an answer next, so on an idle
 * link it sends the frame itself (state.h). Any thread. */
troupe_err_t trp_external_batchers_send(trp_external_batchers_t *externals, const trp_outgoing_t *what,
                                        uint64_t deadline_ns, bool is_last);

/* Sends the calling thread's batcher now if it is flooded. Call before waiting for answers. Any thread. */
void trp_external_batchers_flush(trp_external_batchers_t *externals);

/* Call before the link starts. */
void trp_link_set_deadline_hook(trp_link_t *link, const trp_deadline_hook_t *deadline_hook);

#endif
