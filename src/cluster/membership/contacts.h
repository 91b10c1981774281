/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Where a node calls to find its cluster: the seeds as they are listed now, and whom else it has heard of.
 *
 * Lists change while a node joins: a file is corrected, a name service forgets who is dead. The newest
 * list counts, and its first seed is the one that may form a cluster. Who is struck off it is still asked
 * before one is formed, like everybody known, and forgotten once it has been silent for `seed_timeout`.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_MEMBERSHIP_CONTACTS_H
#define TROUPE_CLUSTER_MEMBERSHIP_CONTACTS_H

#include "cluster/core/state.h"

/* Takes a list of seeds for the present one. Who is past the bound is left out. ENOMEM: some are. */
troupe_err_t trp_contacts_list(trp_cluster_core_t *core, const char *const *addresses, size_t len);

/* Adds an address to call at, which no list strikes off; TRP_CONTACT_MET or TRP_CONTACT_TOLD. One that
 * is there already, or past the bound, is left out. ENOMEM. */
troupe_err_t trp_contacts_add(trp_cluster_core_t *core, const char *address,
                              trp_contact_origin_t origin);
void trp_contacts_fini(trp_cluster_core_t *core);

/* NULL: there is none. */
trp_contact_t *trp_contacts_find(trp_cluster_core_t *core, const char *address);
trp_contact_t *trp_contacts_find_uid(trp_cluster_core_t *core, uint64_t uid);

/* Records how a dial of the address ended. TROUPE_OK and NULL: it succeeded. */
void trp_contacts_set_result(trp_cluster_core_t *core, const char *address, troupe_err_t error,
                             const char *problem);

/* True if the contact has just answered that it has no cluster either. */
bool trp_contact_is_seeking(const trp_cluster_core_t *core, const trp_contact_t *contact);

/* A node that is no candidate calls the contacts other than seeds once in so many rounds. If all waiting nodes of a
 * large cluster called each other in every round, their answers would come too late to count. */
uint32_t trp_contacts_rounds(const trp_cluster_core_t *core);

/* Like trp_contact_is_seeking, but allows for the rounds without a call. Such a contact is not silent, so a
 * candidate still needs its fresh promise. */
bool trp_contact_was_seeking(const trp_cluster_core_t *core, const trp_contact_t *contact);

/* Whether members look for it when it is gone. */
bool trp_contact_is_seed(const trp_contact_t *contact);

/* True when nothing has come from there for `seed_timeout`: nobody waits for it any more. */
bool trp_contact_is_silent(const trp_cluster_core_t *core, const trp_contact_t *contact);

#endif
