/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes a guest's side of relaying: its search for routes, its links on standby, its tunnels, and the sessions on its
 * own connections. Its servers send any records. The input is a script (link/script.h). */

/* Must reach: route_ask route_on_found route_on_missing route_on_service route_stand_by route_leave_standby route_move
 * route_decline route_on_timer trp_route_demand trp_route_check_keys trp_route_end_session fallback_route_open_tunnel
 * trp_fallback_route_on_failure trp_fallback_route_doubt relay_on_reply trp_receive_tunnel socket_send_tunnel
 * trp_receive_reverse trp_handshake_introduce trp_handshake_refused */

#include "base/assert.h"
#include "fuzz/link/mock_network.h"
#include "fuzz/link/node.h"
#include "fuzz/link/script.h"
#include "net/link/keys/reload.h"
#include "net/link/link.h"

enum {
    STEP_DOUBT = SCRIPT_OWN, /* The node suspects the remote node. */
    STEP_KEYS,               /* The allowed keys change. A: to the peers' and another; B: to that other alone. */
};

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void allow_keys(trp_link_t *link, uint8_t flags)
{
    static const trp_link_key_t allow[] = {{MOCK_KEY}, {"key-of-some-peer-0123456789-0123456789-0"}};
    const bool lacks_peers = (flags & SCRIPT_B) != 0;
    const size_t len = (flags & SCRIPT_A) != 0 && !lacks_peers ? 2 : 1;
    trp_key_set_t *keys = NULL;
    TRP_ASSERT(trp_key_set_create(&link->keys->public_key, &link->keys->secret_key, &allow[lacks_peers], len, &keys) ==
               TROUPE_OK);
    TRP_ASSERT(trp_keys_reload(link, &keys) == TROUPE_OK);
}

static void take_step(trp_link_t *link, const script_step_t *step)
{
    if (step->kind == STEP_DOUBT) {
        trp_link_doubt(link, step->remote->uid);
    } else if (step->kind == STEP_KEYS) {
        allow_keys(link, step->flags);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static trp_link_t *link;
    if (link == NULL) {
        link = node_start(&(node_options_t){.is_guest = true, .has_keys = true});
    }
    script_run(link, trp_view_make(data, size), take_step);
    allow_keys(link, 0);
    return 0;
}
