/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The types that the process names in the macros of <troupe/messages.h>. A node registers one when its name arrives.
 *
 * Each definition of a type, and each use by a macro, puts an entry into a linker section. The program, and each shared
 * library, adds its section to a list while it is loaded. A type is *named* if its function has both kinds of entry:
 *
 *     list --> program --> library
 *                 |           `--> | shop_order_type, "shop.order" | shop_cart_type, "shop.cart" |
 *                 `--> | shop_order_type, NULL |
 *
 * Thread rule: any thread. */

#ifndef TROUPE_ACTOR_MEMORY_NAMED_TYPES_H
#define TROUPE_ACTOR_MEMORY_NAMED_TYPES_H

#include <troupe/messages.h>

/* Returns the function that registers the type with that tag, or NULL. */
troupe_type_fn trp_named_types_find(uint64_t tag);

#endif
