/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The link thread. */

#ifndef TROUPE_LINK_LOOP_H
#define TROUPE_LINK_LOOP_H

#include "net/link/state.h"

/* The thread's main function; the argument is the link. */
void *trp_loop_main(void *argument);

/* Takes what other threads have handed over. True when there was something. The link thread, or whoever
 * ends the link after it. */
bool trp_loop_take(trp_link_t *link);

/* Lets go of all that is left, after the thread and the dispatchers have ended. */
void trp_link_end(trp_link_t *link);

/* In flight, from any thread: waits for the link thread's count. ETIMEOUT, ENOMEM: there is none. */
troupe_err_t trp_link_in_flight(trp_link_t *link, uint64_t deadline_ns, uint64_t *ret_user,
                                uint64_t *ret_system);

/* Counts what waits for peers, in all places but the hand-over: after trp_loop_take. The link thread, or while there is none. */
void trp_in_flight_count(trp_link_t *link, uint64_t *ret_user, uint64_t *ret_system);

/* Lets dispatchers and waiting threads read the ROUTER too, and ends that. The link thread. */
void trp_shared_read_open(trp_link_t *link);
void trp_shared_read_close(trp_link_t *link);
/* After receiving: lets the dispatcher that has had the last frames read the next ones. */
void trp_shared_read_choose(trp_link_t *link);

#endif
