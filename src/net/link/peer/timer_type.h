/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A timer of the link thread. state.h has its functions. */

#ifndef TROUPE_LINK_PEER_TIMER_TYPE_H
#define TROUPE_LINK_PEER_TIMER_TYPE_H

#include "base/wheel.h"

typedef struct trp_link trp_link_t;

typedef struct trp_timer {
    trp_wheel_timer_t timer;
    void (*fire)(trp_link_t *link, void *owner);
    void *owner;
} trp_timer_t;

#endif
