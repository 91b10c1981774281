/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The registry of peers: who is known, who has said HELLO and proved nothing yet, and who is gone for good.
 *
 *     HELLO --> unverified peer --proof, or a room above asks for it--> peer --> dead
 *                      +--time, or too many--> forgotten
 *
 * Thread rule: any thread, unless a function says otherwise. */

#ifndef TROUPE_LINK_PEER_PEER_TABLE_H
#define TROUPE_LINK_PEER_PEER_TABLE_H

#include <pthread.h>

#include "net/link/peer/peer.h"
#include "net/link/wire/hello.h"

typedef struct trp_link_peer_table {
    pthread_mutex_t mutex;
    trp_table_t peers;     /* By uid. */
    trp_list_t unverified; /* Of these; who said HELLO first is first. */
    uint32_t unverified_len;
    uint64_t dead[TRP_LINK_DEAD_MAX]; /* Ring of uids that are gone for good. */
    uint32_t dead_len;
    uint32_t dead_at;
} trp_link_peer_table_t;

void trp_link_peer_table_init(trp_link_peer_table_t *registry, uint64_t seed);
/* All peers must have been removed. */
void trp_link_peer_table_fini(trp_link_peer_table_t *registry);

/* A reference to the peer of that uid, or NULL. Unverified peers are not found: who only claims a uid gets no mail
 * for it. */
trp_peer_t *trp_link_peer_table_find(trp_link_peer_table_t *registry, uint64_t uid);

/* A room above wants that peer: it is made when there is none, is no unverified peer, and stays until it is buried.
 * ESTOPPED: it is gone for good; EFULL; ENOMEM. */
troupe_err_t trp_link_peer_table_want(trp_link_peer_table_t *registry, trp_link_t *link,
                                      uint64_t uid, trp_peer_t **ret_peer);

/* Somebody says HELLO with that uid: an unverified peer, unless the peer is known. Errors as above. */
troupe_err_t trp_link_peer_table_greet(trp_link_peer_table_t *registry, trp_link_t *link,
                                       uint64_t uid, uint64_t now, trp_peer_t **ret_peer);
/* The peer has proved to be who it says. */
void trp_link_peer_table_admit(trp_link_peer_table_t *registry, trp_peer_t *peer);
/* A reference to the oldest unverified peer, if it came up to that time or there are more than so many; else NULL. */
trp_peer_t *trp_link_peer_table_unverified(trp_link_peer_table_t *registry, uint64_t until_ns,
                                           uint32_t len_max);
/* Takes a peer out that may come again, and drops the registry's reference. False: it is wanted, or has gone. */
bool trp_link_peer_table_drop(trp_link_peer_table_t *registry, trp_peer_t *peer);

bool trp_link_peer_table_is_dead(trp_link_peer_table_t *registry, uint64_t uid);

/* Takes the peer out, remembers that it is gone for good, and drops the registry's reference. */
void trp_link_peer_table_bury(trp_link_peer_table_t *registry, trp_peer_t *peer);

/* A reference to the peer of that uid; NULL: there was none, and there never will be. */
trp_peer_t *trp_link_peer_table_find_or_ban(trp_link_peer_table_t *registry, uint64_t uid);

/* Calls fn with each peer and the mutex held; fn must not call back. */
void trp_link_peer_table_visit(trp_link_peer_table_t *registry,
                               void (*fn)(trp_peer_t *peer, void *context), void *context);

/* Sets what is shown of it. */
void trp_link_peer_table_describe(trp_link_peer_table_t *registry, trp_peer_t *peer,
                                  const trp_hello_t *hello);

#endif
