/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The writer's detour through a member, its *proxy*, while only this node has lost the database.
 *
 * A takeover would discard the writes that this node has queued, and the mail that its entities have accepted. So the
 * writer makes its calls through the proxy's engine, under its own id and turn. For the fence, that is a new connection.
 *
 *     engine --fails for 3 s--> proxy --after 5 s--> engine --fails once more--> proxy --no shard is left--> engine
 *                                                      |                           `- the node withdraws its offers
 *                                                      `- works: no key has moved
 *
 * Thread rule: the writer's thread, unless a function says otherwise. */

#ifndef TROUPE_ENTITY_FENCE_PROXY_H
#define TROUPE_ENTITY_FENCE_PROXY_H

#include "entity/fence/read.h"
#include "entity/fence/status.h"
#include "entity/wire.h"

/* Sets `writer->store` for the next round of work. `err` is the result of the last one. */
void trp_proxy_choose(trp_writer_t *writer, troupe_err_t err);

/* Makes a member's call, which is in `read->call`, and puts the answer into `read->rows`. It leaves that empty if it
 * has no answer. */
void trp_proxy_serve(trp_writer_t *writer, trp_read_t *read);

/* Whether the node has durable shards or unconfirmed writes, which a takeover would discard. Any thread. */
bool trp_proxy_is_needed(trp_writer_t *writer);

/* Takes an ANSWER from that node. Any thread. */
void trp_proxy_take_answer(trp_writer_t *writer, uint64_t node, const trp_control_t *part);

/* Sends a CALL or an ANSWER. Any thread. The errors of trp_link_control_send. */
troupe_err_t trp_proxy_send_part(trp_link_t *link, uint64_t node, const trp_control_t *part);

#endif
