/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The built-in actions `@join`, `@leave` and `@presence` (spec/hub.md). */

#ifndef TROUPE_HUB_CONNECTION_BUILTIN_ACTIONS_H
#define TROUPE_HUB_CONNECTION_BUILTIN_ACTIONS_H

#include <troupe/hub.h>

extern const troupe_hub_handler_t trp_hub_builtin;

#endif
