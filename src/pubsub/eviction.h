/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Evicts unused topic names in batches, so that names that are used once do not pile up.
 *
 *     directory --batch--> each dispatcher that has a route for one of the names
 *                            drops these routes, then sends a marker behind the publishes in its channels
 *     last marker --> the directory drops the records that nobody has used since
 *
 * A publish between dispatchers names its topic only by id, so the record must outlive it. That is what the markers
 * wait for. */

#ifndef TROUPE_PUBSUB_EVICTION_H
#define TROUPE_PUBSUB_EVICTION_H

/* The directory's `on_crowded`; the context is the trp_pubsub_t. Any thread. */
void trp_eviction_start(void *context);

#endif
