/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A hub passes on the messages of a contract that its program only links. So no macro in this file may name a type. */

#include <troupe/troupe.h>

#include "kinds.troupe.h"
#include "support/check.h"

#define WAIT_MS 20000
#define QUIET "admin.socket: none\nnode.bind: 127.0.0.1:0\n"

static void an_exposed_topic_needs_no_registration(void)
{
    troupe_joined_t *web = NULL;
    troupe_joined_t *game = NULL;
    troupe_hub_t *hub = NULL;
    troupe_hub_probe_t *page = NULL;
    troupe_hub_heard_t heard;
    troupe_type_t point;
    REQUIRE_OK(troupe_join(TROUPE_WITH(join, .defaults = QUIET), &web));
    REQUIRE_OK(troupe_join(TROUPE_WITH(join, .seeds = troupe_node_address(web->node), .defaults = QUIET), &game));
    REQUIRE_OK(troupe_hub_open(web->node, TROUPE_WITH(hub, .name = "hub"), &hub));
    REQUIRE_OK(troupe_hub_expose_topic(hub, "moves.>", TROUPE_WITH(hub_topic, .is_public = true)));
    REQUIRE_OK(troupe_hub_probe_open(hub, NULL, &page));
    REQUIRE_OK(kinds_point_type(game->node, &point));
    CHECK_OK(troupe_port_publish(game->port, "moves.1", point, &(kinds_point_t){3, 4}, troupe_detail_size_kinds_point(),
                                 WAIT_MS));
    REQUIRE_OK(troupe_hub_probe_next(page, WAIT_MS, &heard));
    CHECK_EQ_STR(heard.action, "moves.1");
    CHECK_EQ_STR(heard.data, "{\"x\":3,\"y\":4}");
    troupe_hub_probe_close(&page);
    CHECK_OK(troupe_leave(&game));
    CHECK_OK(troupe_leave(&web));
}

static const check_case_t cases[] = {
    CHECK_CASE(an_exposed_topic_needs_no_registration),
};

CHECK_MAIN("contracts.exposed", cases)
