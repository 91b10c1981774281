/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Pages of last values. A subscriber's replay asks each *source*, which is a node that has retained something:
 *
 *     replay --PAGE(key, cursor, bounds, name)--> the source's holders, one after the other
 *            <--each value as it is now, along the path of its holder's publishes--
 *            <--END(key, next cursor, number of values)--
 *
 * A value therefore cannot pass the live messages of its sender, or fall behind them. END may overtake the values. The
 * source keeps no state between two pages. page_codec.h has the messages.
 *
 * Thread rule: the given dispatcher. */

#ifndef TROUPE_PUBSUB_LAST_PAGE_H
#define TROUPE_PUBSUB_LAST_PAGE_H

#include "pubsub/shard.h"

/* On the system dispatcher: handles another node's PAGE or END, and ignores other messages. */
void trp_last_page_receive(trp_dispatcher_t *d, uint64_t node, trp_view_t bytes);

#endif
