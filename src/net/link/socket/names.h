/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Resolves the host names in addresses that the link dials. ZeroMQ would resolve them on an I/O thread, and other
 * links would stall meanwhile, so ZeroMQ gets numeric addresses only.
 *
 *     attempt --"db:7001"?--> table --> "10.0.0.5:7001", or "ask again"
 *                               |
 *                               +-- one detached thread for each lookup --> getaddrinfo
 *
 * A name is looked up again whenever it is dialled, at most once a second, so a host that moves is followed. If the
 * name service is slow or fails, the last answer stays in use.
 *
 * Thread rule: one thread at a time. The link has one table, and the search for seeds has another. */

#ifndef TROUPE_LINK_SOCKET_NAMES_H
#define TROUPE_LINK_SOCKET_NAMES_H

#include <stdatomic.h>
#include <stdint.h>

#include <troupe/error.h>

#include "base/address.h"
#include "base/list.h"
#include "base/table.h"
#include "net/link/limits.h"

#define TRP_LINK_NAMES_SILENT "the name service does not answer"

typedef struct trp_names_answer {
    char target[TRP_LINK_TARGET_SIZE]; /* The numeric address to try now. */
    uint32_t len;                      /* How many addresses the name has. */
    const char *problem;               /* Why there is no address. Static. */
} trp_names_answer_t;

/* Reports a name that stays unresolved. Return false to be called again later. */
typedef bool (*trp_link_names_warn_fn)(void *context, const char *address, const char *problem);

typedef struct trp_link_names {
    trp_table_t table;
    trp_list_t idle; /* The name whose last lookup is oldest comes first. */
    trp_list_t busy; /* Names whose lookup runs. */
    uint32_t len, busy_len;
    uint64_t now;
    int first_family;            /* AF_INET after init, as when a node binds a name. */
    _Atomic bool is_over;        /* The jobs' cancellation flag; never set. */
    trp_link_names_warn_fn warn; /* May be NULL. */
    void *context;
} trp_link_names_t;

void trp_link_names_init(trp_link_names_t *names, uint64_t seed, trp_link_names_warn_fn warn, void *context);
/* Abandons the lookups that still run. */
void trp_link_names_fini(trp_link_names_t *names);

/* Copies an address whose host is numeric. ENOENT: the host is a name. EINVAL: the address is malformed. Any thread. */
troupe_err_t trp_link_names_numeric(const char *address, char ret_target[TRP_LINK_TARGET_SIZE]);

/* Resolves an address without blocking. `is_trusted` is false if an unverified peer has named it. EAGAIN: ask again
 * soon. ENOENT: the name is unknown. EFULL, ENOMEM, ESYSTEM: no lookup can be started. `problem` is set on errors. */
troupe_err_t trp_link_names_resolve(trp_link_names_t *names, uint64_t now, const char *address, bool is_trusted,
                                    trp_names_answer_t *answer);

/* Looks the name up again, and waits until the deadline at most. Always fills `list`, with the last addresses that were
 * found and the current problem. ENOTREADY: no lookup has ended yet. ENOMEM. */
troupe_err_t trp_link_names_list(trp_link_names_t *names, const char *address, uint64_t deadline_ns,
                                 trp_address_list_t *list);

/* Collects finished lookups. Call periodically while `busy_len` is not 0. */
void trp_link_names_collect(trp_link_names_t *names, uint64_t now);

/* The target has failed, so the name's next address is tried first from now on. */
void trp_link_names_skip(trp_link_names_t *names, const char *address, const char *target);

#endif
