/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node's kinds and its store as JSON, for the monitor's report and for `troupe entities`.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_NODE_MONITOR_ENTITY_REPORT_H
#define TROUPE_NODE_MONITOR_ENTITY_REPORT_H

#include <troupe/entity.h>

#include "base/json_writer.h"

/* Writes the array `kinds` with at most `kinds_max` rows. If the node has a store, also writes the object `store`,
 * and the `consumers` with the most lag and the `durable_topics` with the most dead letters. */
void trp_entity_report_write(trp_json_t *json, troupe_node_t *node, size_t kinds_max);

#endif
