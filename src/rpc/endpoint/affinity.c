/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/endpoint/affinity.h"

#include "rpc/frame.h"
#include "rpc/internal.h"

#define AFFINITY_LENGTH_SIZE 4u /* Before each frame. */

/* The first frame; empty: it isn't there as a whole. */
static trp_view_t affinity_frame(trp_view_t first)
{
    const uint8_t *data = first.data;
    if (first.size < AFFINITY_LENGTH_SIZE ||
        trp_load_le32(data) > first.size - AFFINITY_LENGTH_SIZE) {
        return trp_view_make(NULL, 0);
    }
    return trp_view_make(data + AFFINITY_LENGTH_SIZE, trp_load_le32(data));
}

uint32_t trp_affinity_place(void *context, trp_view_t first, uint32_t own)
{
    trp_rpc_t *rpc = context;
    trp_request_t request;
    trp_view_t headers;
    trp_view_t body;
    if (trp_request_get(affinity_frame(first), &request, &headers, &body) != TROUPE_OK) {
        return own;
    }
    const troupe_ref_t client = {rpc->runtime->uid, trp_id_make(own, 0, 0)};
    trp_seek_t seek = {.purpose = TRP_SEEK_PLACE, .near = client, .contract = request.contract};
    trp_balancer_choice_t choice = {.servant = troupe_ref_none()};
    if (request.method == TRP_METHOD_DESCRIBE) {
        seek.name = body;
    }
    (void)trp_service_directory_find(&rpc->known, &seek, &choice);
    return choice.servant.node == client.node ? trp_id_dispatcher(choice.servant.id) : own;
}
