/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finds a server's address in libpq's effective options, and starts a connection to it. That runs on a thread of its
 * own, because neither a name lookup nor libpq's reading of files can be interrupted.
 *
 *     URL, service file, environment --> hosts --lookup--> addresses of one host --> connection to one address
 *
 * libpq gets one address at a time, because PQconnectPoll cannot be told to leave a silent one.
 *
 * Thread rule: the engine's thread. */

#ifndef TROUPE_STORE_POSTGRES_START_H
#define TROUPE_STORE_POSTGRES_START_H

#include <libpq-fe.h>

#include <troupe/error.h>

#include "base/address.h"

constexpr uint32_t TRP_PG_HOST_SIZE = 256;

enum { TRP_PG_HOST, TRP_PG_HOSTADDR, TRP_PG_PORT, TRP_PG_HOST_OPTIONS_LEN };

/* A position in the list of addresses. Zeroed memory is the first. */
typedef struct trp_pg_server {
    size_t host;                                                        /* An index into the hosts. */
    char options[TRP_PG_HOST_OPTIONS_LEN][TRP_PG_HOST_SIZE];            /* The host's element of each list. */
    char addresses[TRP_ADDRESS_LIST_LEN_MAX][TRP_ADDRESS_NUMERIC_SIZE]; /* Empty for a socket. */
    size_t addresses_len;
    size_t address; /* An index into `addresses`. */
    /* If this is unset, a start looks the host up again, and begins with the same address if the host still has it. */
    bool is_exact;
} trp_pg_server_t;

typedef struct trp_pg_start trp_pg_start_t;

/* The arguments are copied. NULL: no memory, descriptor or thread. */
trp_pg_start_t *trp_pg_start_create(const char *url, const trp_pg_server_t *server);
/* Becomes readable when the connection can be taken. */
int trp_pg_start_fd(const trp_pg_start_t *start);
/* The number of hosts, which is known before their lookup. 0: it is not known. */
size_t trp_pg_start_hosts_len(const trp_pg_start_t *start);
/* The caller owns the connection, which may have failed. NULL: no memory. */
PGconn *trp_pg_start_take(trp_pg_start_t *start, trp_pg_server_t *ret_server);
/* Does not wait for the thread. NULL is allowed. */
void trp_pg_start_destroy(trp_pg_start_t **start_p);

/* libpq's default, `prefer`, gives the password to whoever answers at the address. So this returns EPERM if a host is
 * beyond loopback, and neither the URL, its service nor the environment chooses an sslmode. ENOMEM. It touches no
 * network, but may read the service file. */
troupe_err_t trp_pg_check_sslmode(const PQconninfoOption *url);

/* Merges the URL with the service file and the environment. The caller frees the result. ECONFIG: the service is not
 * defined, or its file is malformed; ENOMEM. */
troupe_err_t trp_pg_effective_options(const PQconninfoOption *url, PQconninfoOption **ret_options);

/* ENOENT: the server's certificate must be verified, but the file of authorities does not exist. */
troupe_err_t trp_pg_check_authorities(const PQconninfoOption *effective);

/* An option's value, or "". `options` may be NULL. */
const char *trp_pg_option(const PQconninfoOption *options, const char *keyword);

#endif
