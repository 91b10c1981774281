/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actor that connects. Its args are trp_connector_args_t. It makes one attempt at a time. */

#ifndef TROUPE_GATEWAY_CONNECTOR_CONNECTOR_ACTOR_H
#define TROUPE_GATEWAY_CONNECTOR_CONNECTOR_ACTOR_H

#include <troupe/actor.h>

#include "gateway/session_origin.h"
#include "gateway/sockaddr.h"

extern const troupe_behavior_t trp_connector_behavior;

/* ---- one attempt to connect ------------------------------------------------------------------ */

/* Connects a stream socket, trying one address after another. Each address gets half of the remaining time and the
 * last gets all of it, so a silent address cannot use up the whole attempt. Thread rule: owner dispatcher. */

typedef struct trp_connect_attempt trp_connect_attempt_t;

/* On success the callee owns `fd`. On failure `fd` is -1 and `error` is an errno. */
typedef void (*trp_connect_attempt_fn)(trp_connect_attempt_t *outbound, int fd, int error);

struct trp_connect_attempt {
    trp_dispatcher_t *d;
    trp_connect_attempt_fn done;
    trp_poll_t poll; /* Its descriptor is -1 while idle. */
    trp_alarm_t deadline;
    uint64_t left_ns; /* Time left for the remaining addresses. */
    uint64_t due_ns;  /* The deadline for the current address. */
};

void trp_connect_attempt_init(trp_connect_attempt_t *outbound, trp_dispatcher_t *d, trp_connect_attempt_fn done);

/* Sets the total time for all addresses. Call before trying the first. */
static inline void trp_connect_attempt_set_time(trp_connect_attempt_t *outbound, uint64_t ns)
{
    outbound->left_ns = ns;
}

/* The attempt must be idle. Returns 0 if `done` will be called, or else an errno. */
int trp_connect_attempt_begin(trp_connect_attempt_t *outbound, const trp_sockaddr_t *endpoint, bool is_last,
                              const trp_session_rules_t *rules);

/* `done` won't be called. Safe on an idle attempt. */
void trp_connect_attempt_cancel(trp_connect_attempt_t *outbound);

#endif
