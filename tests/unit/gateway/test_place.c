/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Addresses that are good on one link alone: with the interface that they are on. The loopback one is everywhere. */

#include <net/if.h>
#include <stdio.h>

#include <troupe/gateway.h>

#include "gateway/listener/address_limit.h"
#include "lobby.h"

static lobby_t lobby;
static _Atomic uint64_t echoes;

/* ---- text ------------------------------------------------------------------------------------ */

static void check_place(const char *text, const char *written)
{
    trp_sockaddr_t place;
    char again[TROUPE_CLIENT_ADDRESS_SIZE];
    CHECK_OK(trp_sockaddr_parse(text, &place));
    CHECK_EQ_U64(((const struct sockaddr_in6 *)&place.address)->sin6_scope_id,
                 if_nametoindex("lo"));
    trp_sockaddr_format((const struct sockaddr *)&place.address, place.size, again, sizeof(again));
    CHECK_STR(again, written);
}

static void an_address_has_its_interface(void)
{
    char number[64];
    check_place("[fe80::1%lo]:7000", "[fe80::1%lo]:7000");
    check_place("[::1%lo]:7000", "[::1%lo]:7000");
    (void)snprintf(number, sizeof(number), "[fe80::1%%%u]:7000", if_nametoindex("lo"));
    check_place(number, "[fe80::1%lo]:7000");
}

static void an_interface_that_is_not_there_is_told_from_what_is_no_address(void)
{
    static const char *const absent[] = {"[fe80::1%nowhere0]:1", "[fe80::1%4000000000]:1",
                                         "[fe80::1%0]:1"};
    static const char *const wrong[] = {"[fe80::1]:1",    "[fe80::1%]:1",   "[%lo]:1",
                                        "127.0.0.1%lo:1", "[fe80::x%lo]:1", "fe80::1%lo:1"};
    trp_sockaddr_t place;
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(absent); i++) {
        CHECK_ERR(trp_sockaddr_parse(absent[i], &place), TROUPE_ENOENT);
    }
    for (uint32_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        CHECK_ERR(trp_sockaddr_parse(wrong[i], &place), TROUPE_EINVAL);
    }
}

/* ---- both ends ------------------------------------------------------------------------------- */

static const troupe_behavior_t server_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "server",
    .receive = lobby_echo,
};

static troupe_err_t client_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    (void)args;
    return troupe_session_send(self, "hello", 5);
}

static troupe_err_t client_hear(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)self;
    (void)state;
    (void)message;
    atomic_fetch_add(&echoes, 1);
    return TROUPE_OK;
}

static const troupe_behavior_t client_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "client",
    .init = client_init,
    .receive = client_hear,
};

static troupe_ref_t dial(const char *address)
{
    troupe_connect_options_t options = TROUPE_CONNECT_OPTIONS_INIT;
    troupe_ref_t connector;
    options.session.behavior = &client_behavior;
    options.session.framing = lobby.options.session.framing;
    options.backoff_max_ms = 20;
    options.address = address;
    REQUIRE_OK(troupe_node_connect(&lobby.stage.node, &options, &connector));
    return connector;
}

static troupe_connector_info_t info_of(troupe_ref_t connector)
{
    troupe_connector_info_t info = {.size = sizeof(info)};
    CHECK_OK(troupe_connector_get(&lobby.stage.node, connector, &info));
    return info;
}

static void listeners_and_connectors_take_them(void)
{
    troupe_ref_t nobody;
    lobby_prepare(&lobby, &server_behavior);
    lobby.options.address = "[::1%lo]:0";
    lobby_start(&lobby);
    const troupe_listener_info_t info = lobby_info(&lobby);
    (void)dial(info.address);
    CHECK_EVENTUALLY(atomic_load(&echoes) == 1, STAGE_PATIENCE_MS);
    lobby.options.address = "[fe80::1%nowhere0]:0";
    CHECK_ERR(troupe_node_listen(&lobby.stage.node, &lobby.options, &nobody), TROUPE_EINVAL);
    /* It may come later, as a server may. */
    troupe_ref_t early = dial("[fe80::1%nowhere0]:7000");
    CHECK_EVENTUALLY(info_of(early).unresolved > 1, STAGE_PATIENCE_MS);
    CHECK_STR(info_of(early).error, "there is no such interface");
    lobby_close(&lobby);
}

static void neighbours_are_counted_one_by_one(void)
{
    trp_sockaddr_t one, other;
    trp_address_limit_t crowd;
    REQUIRE_OK(trp_sockaddr_parse("[fe80::1%lo]:1", &one));
    REQUIRE_OK(trp_sockaddr_parse("[fe80::2%lo]:1", &other));
    trp_address_limit_init(&crowd, 1);
    CHECK_TRUE(trp_address_limit_enter(&crowd, (const struct sockaddr *)&one.address));
    CHECK_FALSE(trp_address_limit_enter(&crowd, (const struct sockaddr *)&one.address));
    CHECK_TRUE(trp_address_limit_enter(&crowd, (const struct sockaddr *)&other.address));
    trp_address_limit_leave(&crowd, (const struct sockaddr *)&one.address);
    trp_address_limit_leave(&crowd, (const struct sockaddr *)&other.address);
    trp_address_limit_fini(&crowd);
}

static const check_case_t cases[] = {
    CHECK_CASE(an_address_has_its_interface),
    CHECK_CASE(an_interface_that_is_not_there_is_told_from_what_is_no_address),
    CHECK_CASE(listeners_and_connectors_take_them),
    CHECK_CASE(neighbours_are_counted_one_by_one),
};

CHECK_MAIN("gateway.place", cases)
