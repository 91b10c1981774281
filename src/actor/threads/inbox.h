/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What other modules need of inboxes.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_ACTOR_THREADS_INBOX_H
#define TROUPE_ACTOR_THREADS_INBOX_H

#include <troupe/inbox.h>

#include "actor/runtime.h"

trp_runtime_t *trp_inbox_runtime(const troupe_inbox_t *inbox);

/* Lowers the length at which an inbox pushes back, so that messages wait in the mailbox, where a policy sees them. */
void trp_inbox_shorten(troupe_inbox_t *inbox, uint32_t len_max);

#endif
