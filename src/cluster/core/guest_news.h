/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A server tells all of its guests what has changed, because guests on standby do not gossip with each other. A guest
 * tells the members its own states, so the news of a guest is only the servers' verdicts, and a removal without its goodbye.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_CORE_GUEST_NEWS_H
#define TROUPE_CLUSTER_CORE_GUEST_NEWS_H

#include "cluster/core/state.h"

/* Sends the news. Changes in quick succession share a message. */
void trp_guest_news_tick(trp_cluster_core_t *core);
uint64_t trp_guest_news_wakeup(const trp_cluster_core_t *core);

#endif
