/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The text form of network addresses: host:port and [host]:port. Which hosts and ports are allowed
 * is the caller's decision.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_ADDRESS_H
#define TROUPE_BASE_ADDRESS_H

#include <stddef.h>
#include <stdint.h>

/* Splits at the last colon, and copies the host without its brackets. False if nothing precedes the
 * colon, the host does not fit, or the port is not a number from 0 to 65535. */
bool trp_address_split(const char *text, char *ret_host, size_t capacity, uint16_t *ret_port);

/* Whether the host of an address that could be split stands in brackets. */
bool trp_address_has_brackets(const char *text);

/* Whether the host is a name of letters, digits, '-', '.' and '_'. */
bool trp_address_is_name(const char *host);

/* Whether the host is `localhost`, or a loopback address without brackets. */
bool trp_address_is_loopback(const char *host);

/* Writes host:port, with brackets around a host that contains a colon. */
void trp_address_format(char *out, size_t capacity, const char *host, uint16_t port);

constexpr uint32_t TRP_ADDRESS_NUMERIC_SIZE = 72; /* Bytes of "[address%zone]:port". */
constexpr uint32_t TRP_ADDRESS_LIST_LEN_MAX = 64;

typedef struct trp_address_list {
    char items[TRP_ADDRESS_LIST_LEN_MAX][TRP_ADDRESS_NUMERIC_SIZE];
    uint32_t len;
    const char *problem; /* Static; NULL if the lookup has succeeded. */
    bool is_denied;      /* The name service has answered that the name does not exist. */
} trp_address_list_t;

/* Looks up the numeric addresses of a host, and blocks meanwhile. Those of `first_family` come first. With AF_UNSPEC,
 * the order is the resolver's, and a family in which this machine has no address is left out. */
void trp_address_look_up(const char *host, uint16_t port, int first_family, trp_address_list_t *list);

#endif
