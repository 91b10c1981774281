/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The text form of addresses. */

#include "base/address.h"

#include "base/attr.h"
#include "support/check.h"

static void host_and_port_are_split_and_joined(void)
{
    static const struct {
        const char *text;
        const char *host;
        uint16_t port;
    } addresses[] = {
        {"node-1:7001", "node-1", 7001},           {"*:0", "*", 0}, {"[::1]:65535", "::1", 65535},
        {"[fe80::1%eth0]:80", "fe80::1%eth0", 80}, {"[:1", "[", 1},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(addresses); i++) {
        char host[16];
        char text[32];
        uint16_t port = 9;
        REQUIRE(trp_address_split(addresses[i].text, host, sizeof(host), &port));
        CHECK_EQ_STR(host, addresses[i].host);
        CHECK_EQ_U64(port, addresses[i].port);
        CHECK_EQ_U64(trp_address_has_brackets(addresses[i].text), i == 2 || i == 3);
        trp_address_format(text, sizeof(text), host, port);
        CHECK_EQ_STR(text, addresses[i].text);
    }
}

static void what_lacks_a_part_or_does_not_fit_is_refused(void)
{
    static const char *const wrong[] = {"", "h", "h:", ":1", "h:65536", "h:-1", "h: 1", "h:1 ", "[::1]", "abcd:1"};
    char host[4];
    uint16_t port = 0;
    for (size_t i = 0; i < TRP_ARRAY_LEN(wrong); i++) {
        CHECK_FALSE(trp_address_split(wrong[i], host, sizeof(host), &port));
    }
    CHECK_TRUE(trp_address_split("[abc]:1", host, sizeof(host), &port));
}

static void names_are_told_from_other_hosts(void)
{
    CHECK_TRUE(trp_address_is_name("Node-1.example_x"));
    CHECK_FALSE(trp_address_is_name(""));
    CHECK_FALSE(trp_address_is_name("a b"));
    CHECK_FALSE(trp_address_is_name("::1"));
}

static const check_case_t cases[] = {
    CHECK_CASE(host_and_port_are_split_and_joined),
    CHECK_CASE(what_lacks_a_part_or_does_not_fit_is_refused),
    CHECK_CASE(names_are_told_from_other_hosts),
};

CHECK_MAIN("base.address", cases)
