/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The kind whose entities are the durable topics.
 *
 * Thread rule: not on a dispatcher. */

#ifndef TROUPE_DURABLE_OWNER_TOPIC_H
#define TROUPE_DURABLE_OWNER_TOPIC_H

#include <troupe/type.h>

/* Offers the kind on a started node that has a store. The errors of troupe_kind_offer. */
troupe_err_t trp_durable_offer(troupe_node_t *node);

#endif
