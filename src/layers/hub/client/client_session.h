/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actor of each socket of a client. Its args are a pointer to the client.
 *
 * Thread rule: the client's dispatcher. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_SESSION_H
#define TROUPE_HUB_CLIENT_CLIENT_SESSION_H

#include <troupe/actor.h>

extern const troupe_behavior_t trp_hubc_session_behavior;

#endif
