/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Large answers to plain threads of other nodes. They leave in pieces that are ordinary messages: such a thread has no
 * dispatcher that could put together what comes by the link's bulk lane. A link takes only so many bytes before it drops what
 * comes, so pieces leave as there is room, and the rest waits here.
 *
 * Thread rule: the servant's dispatcher. */

#ifndef TROUPE_RPC_PIECES_H
#define TROUPE_RPC_PIECES_H

#include "rpc/servant.h"

void trp_pieces_init(trp_rpc_site_t *site);
void trp_pieces_fini(trp_rpc_site_t *site);

/* Sends an answer, head and all, or takes it over. Should there be no memory for that, its caller gets EOVERLOAD. */
void trp_pieces_send(trp_rpc_site_t *site, const troupe_call_t *call, trp_view_t whole);

#endif
