/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A listener's eye on the files of its certificates and lists. They are replaced while it listens, as each is good for
 * some time only, and nobody has to tell it:
 *
 *     a look a second --> they have changed, and are as they were at the last look --> read by the offload pool
 *                    `--> a list is not valid (any more): the log says that clients are refused
 *
 * So files that are written one after the other are read when the last one is there. If they can't be used all stays
 * as it was; they are tried again when they change, and once a minute, as a list may be of a clock that is ahead. Thread rule: the listener's dispatcher. */

#ifndef TROUPE_GATEWAY_TLS_TLS_RELOAD_H
#define TROUPE_GATEWAY_TLS_TLS_RELOAD_H

#include <stdbool.h>
#include <stdint.h>

#include "net/gateway/listener/listener.h"

/* Part of the state of the listener's actor. */
typedef struct trp_tls_watch {
    trp_alarm_t alarm; /* To be cancelled at its end. */
    troupe_actor_t *self;
    trp_gateway_listener_t *listener; /* Its owner's. */
    uint64_t seen;                    /* The stamp of the files at the last look. */
    uint64_t tried;                   /* The stamp last loaded, */
    uint64_t tried_ns;                /* and when. */
    bool is_reading;
    bool is_stale; /* The last look has found a list that is not valid. */
} trp_tls_watch_t;

/* The listener has TLS, and listens. */
void trp_tls_watch_begin(trp_tls_watch_t *watch, troupe_actor_t *self,
                         trp_gateway_listener_t *listener);

#endif
