/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The types that the process names in the macros of <troupe/messages.h>. A node registers one when its name arrives.
 *
 * Each use of a macro puts an entry into a linker section. The program, and each shared library, adds its section to a
 * list while it is loaded:
 *
 *     list --> program --> plugin
 *                 |           `--> | fn, tag |
 *                 `--> | fn, tag | fn, tag | fn, tag |
 *
 * Only an entry's function knows the type's name. To learn that name, a *probe* calls the function once, and the
 * registration fails without effect. The entry keeps the name's tag (trp_type_tag).
 *
 * Thread rule: any thread. */

#ifndef TROUPE_ACTOR_MEMORY_NAMED_TYPES_H
#define TROUPE_ACTOR_MEMORY_NAMED_TYPES_H

#include <troupe/messages.h>

/* Returns the function that registers the type with that tag, or NULL. */
troupe_type_fn trp_named_types_find(troupe_node_t *node, uint64_t tag);

/* Each registration calls this with its output argument. If the result is true, the registration must fail. */
bool trp_named_types_answer_probe(const troupe_type_t *output, const char *name);

#endif
