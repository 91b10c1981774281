/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Keeps a request open while its answer may be behind in a slow link. If its client asked again instead, the copies
 * would fill the link, and every answer would come too late.
 *
 * A request that is overdue on a node with busy links therefore gets an *echo*: a second, tiny request to its topic.
 * Both ways keep the order, so the echo returns only after the answer, unless that is lost.
 *
 *     request --overdue, links idle--> ETIMEOUT
 *             --overdue, links busy--> echo --returns first--> ETIMEOUT
 *
 * Thread rule: the dispatcher of the request's ask. */

#ifndef TROUPE_DURABLE_PATIENCE_H
#define TROUPE_DURABLE_PATIENCE_H

#include <troupe/entity.h>

#include "actor/api/dispatcher.h"
#include "base/list.h"
#include "durable/wire.h"

/* No request stays open for longer. */
constexpr uint32_t TRP_PATIENCE_MAX_MS = 600000;

/* A dispatcher's open requests, and some that have ended. */
typedef struct trp_patience {
    trp_list_t requests;
} trp_patience_t;

typedef struct trp_patience_request {
    troupe_entity_t topic;
    troupe_type_t type;
    const trp_durable_frame_t *frame;
    uint32_t timeout_ms;
    uint64_t limit_ns; /* The ask ends then, however busy the links are. */
    /* False: the node has a reason not to wait, such as its stop. */
    bool (*may_wait)(troupe_node_t *node);
} trp_patience_request_t;

/* Takes the timeout of an open ask over. Copies what it needs of the request. */
void trp_patience_watch(trp_patience_t *patience, trp_dispatcher_t *d, uint64_t ask,
                        const trp_patience_request_t *request);

void trp_patience_init(trp_patience_t *patience);
/* After the dispatcher has ended. */
void trp_patience_fini(trp_patience_t *patience);

#endif
