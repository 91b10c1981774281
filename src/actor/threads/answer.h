/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Letters that report to an inbox: the answers to asks that no thread waits for, and signals.
 *
 *     extension: | foreign sender, if it is one | error, or the mark of a signal | tag |
 *
 * Thread rule: the dispatcher `d`. */

#ifndef TROUPE_ACTOR_THREADS_ANSWER_H
#define TROUPE_ACTOR_THREADS_ANSWER_H

#include "actor/api/threads.h"

/* The caller keeps its reference to the body. */
void trp_answer_send_body(trp_dispatcher_t *d, const trp_async_ask_t *request, trp_body_t *body, troupe_err_t error);
void trp_answer_send_signal(trp_dispatcher_t *d, uint64_t inbox, const troupe_signal_t *signal);

#endif
