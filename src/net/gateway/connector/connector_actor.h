/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actor that connects. Its args are trp_connector_args_t. */

#ifndef TROUPE_GATEWAY_CONNECTOR_CONNECTOR_ACTOR_H
#define TROUPE_GATEWAY_CONNECTOR_CONNECTOR_ACTOR_H

#include <troupe/actor.h>

extern const troupe_behavior_t trp_connector_behavior;

#endif
