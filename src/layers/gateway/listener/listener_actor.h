/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actor of a listener: it opens the sockets and has one acceptor on each dispatcher; its args are a
 * trp_gateway_listener_args_t. Thread rule: its dispatcher. */

#ifndef TROUPE_GATEWAY_LISTENER_LISTENER_ACTOR_H
#define TROUPE_GATEWAY_LISTENER_LISTENER_ACTOR_H

#include <troupe/actor.h>

extern const troupe_behavior_t trp_gateway_listener_behavior;

#endif
