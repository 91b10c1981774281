/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A shopping cart. If no item is added for 30 minutes, it tells its customer "expired" and stops. */

#ifndef CART_H
#define CART_H

#include <troupe/actor.h>

extern const troupe_behavior_t cart_behavior;

#endif
