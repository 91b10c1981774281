/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What asking through an inbox needs of it. Thread rule: functions say so. */

#ifndef TROUPE_ACTOR_THREADS_INBOX_H
#define TROUPE_ACTOR_THREADS_INBOX_H

#include <troupe/events.h>
#include <troupe/inbox.h>

#include "actor/scheduler/dispatcher.h"

/* Any thread. */
trp_runtime_t *trp_inbox_runtime(const troupe_inbox_t *inbox);

/* Takes over the message that is being handled, which counts as taken. NULL without memory. Owner dispatcher. */
troupe_letter_t *trp_letter_take(trp_dispatcher_t *d, const troupe_message_t *view);
/* In the same callback: it is dropped after all. `letter` may be NULL. */
void trp_letter_refuse(trp_dispatcher_t *d, troupe_letter_t *letter, troupe_ref_t receiver,
                       const troupe_message_t *view, troupe_drop_t reason);

#endif
