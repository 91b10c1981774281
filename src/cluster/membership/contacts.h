/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Contacts are the addresses that a node calls to find its cluster: the current seeds, and other known nodes.
 *
 * The seed list can change while a node joins, as when a file is corrected or DNS drops a dead host. The newest list
 * counts, and its first seed may found a cluster. A seed that was removed from the list is still called before
 * founding, like any contact. It is forgotten once it has been silent for `seed_timeout`.
 *
 * Thread rule: the core's thread. */

#ifndef TROUPE_CLUSTER_MEMBERSHIP_CONTACTS_H
#define TROUPE_CLUSTER_MEMBERSHIP_CONTACTS_H

#include "cluster/core/state.h"

/* Replaces the seed list. Seeds beyond TRP_CONTACTS_MAX are ignored. After ENOMEM, some are missing. */
troupe_err_t trp_contacts_list(trp_cluster_core_t *core, const char *const *addresses, size_t len);

/* Adds a contact. For an existing one it updates the origin, but never to TRP_CONTACT_MET. Does nothing if the table
 * is full. ENOMEM. */
troupe_err_t trp_contacts_add(trp_cluster_core_t *core, const char *address, trp_contact_origin_t origin);
void trp_contacts_fini(trp_cluster_core_t *core);

/* NULL: there is none. */
trp_contact_t *trp_contacts_find(trp_cluster_core_t *core, const char *address);
trp_contact_t *trp_contacts_find_uid(trp_cluster_core_t *core, uint64_t uid);

/* Records how a dial of the address ended. TROUPE_OK and NULL: it succeeded. */
void trp_contacts_set_result(trp_cluster_core_t *core, const char *address, troupe_err_t error, const char *problem);

void trp_contacts_mark_guest(trp_cluster_core_t *core, uint64_t uid);

/* True if the contact has just answered that it has no cluster either. */
bool trp_contact_is_seeking(const trp_cluster_core_t *core, const trp_contact_t *contact);

/* A node that is no candidate calls the contacts other than seeds once in this many rounds. If all waiting nodes of a
 * large cluster called each other in every round, their answers would come too late to count. */
uint32_t trp_contacts_rounds(const trp_cluster_core_t *core);

/* Like trp_contact_is_seeking, but allows for the rounds without a call. Such a contact is not silent, so a
 * candidate still needs its fresh promise. */
bool trp_contact_was_seeking(const trp_cluster_core_t *core, const trp_contact_t *contact);

/* Members keep dialling such a contact while it is absent. */
bool trp_contact_is_seed(const trp_contact_t *contact);

/* Whether it has not answered for `seed_timeout`. Founding does not wait for a silent contact. */
bool trp_contact_is_silent(const trp_cluster_core_t *core, const trp_contact_t *contact);

#endif
