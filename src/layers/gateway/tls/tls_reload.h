/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Watches a listener's certificate, key and CRL files, and warns while a CRL is not valid.
 *
 * The files are checked twice a second. Changed files are loaded on the offload pool after two equal checks, so that
 * files written in sequence are loaded together. After a failure the old context stays. Loading is retried at the
 * next change, and once a minute, because a CRL may not be valid yet.
 * After a reload, each dispatcher verifies the clients of its open connections again.
 *
 * Thread rule: the listener's dispatcher. */

#ifndef TROUPE_GATEWAY_TLS_TLS_RELOAD_H
#define TROUPE_GATEWAY_TLS_TLS_RELOAD_H

#include <stdint.h>

#include "gateway/listener/listener.h"

/* Part of the state of the listener's actor. */
typedef struct trp_tls_watch {
    trp_alarm_t alarm; /* The owner cancels it. */
    troupe_actor_t *self;
    trp_gateway_listener_t *listener; /* Borrowed. */
    uint64_t seen;                    /* The files' stamp at the last check. */
    uint64_t tried;                   /* The stamp last loaded, */
    uint64_t tried_ns;                /* and when. */
    struct reload_job *job;           /* NULL unless a load is pending. */
    bool is_stale;                    /* The last check found a CRL that is not valid. */
} trp_tls_watch_t;

/* Requires a running listener with TLS. */
void trp_tls_watch_begin(trp_tls_watch_t *watch, troupe_actor_t *self, trp_gateway_listener_t *listener);

#endif
