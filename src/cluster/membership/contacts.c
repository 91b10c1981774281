/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The table is short, so searches are linear. */

#include "cluster/membership/contacts.h"

#include <string.h>

#include "base/assert.h"
#include "base/memory.h"
#include "base/number.h"
#include "cluster/core/members.h"
#include "cluster/core/output.h"

constexpr int CONTACT_FRESH_FACTOR = 4;     /* An answer is valid for this many seek intervals. */
constexpr uint32_t CONTACTS_PER_ROUND = 16; /* Average calls per round of a non-candidate. */

/* ---- queries --------------------------------------------------------------------------------- */

trp_contact_t *trp_contacts_find(trp_cluster_core_t *core, const char *address)
{
    for (size_t i = 0; i < core->join.contacts_len; i++) {
        if (strcmp(core->join.contacts[i].address, address) == 0) {
            return &core->join.contacts[i];
        }
    }
    return nullptr;
}

trp_contact_t *trp_contacts_find_uid(trp_cluster_core_t *core, uint64_t uid)
{
    for (size_t i = 0; i < core->join.contacts_len; i++) {
        if (core->join.contacts[i].uid == uid) {
            return &core->join.contacts[i];
        }
    }
    return nullptr;
}

void trp_contacts_set_result(trp_cluster_core_t *core, const char *address, troupe_err_t error, const char *problem)
{
    trp_contact_t *contact = trp_contacts_find(core, address);
    if (contact == nullptr) {
        return;
    }

    contact->error = error;
    trp_free(contact->problem);
    contact->problem = nullptr;
    if (problem != nullptr && problem[0] != '\0') {
        contact->problem = trp_strdup(problem);
    }
}

void trp_contacts_mark_guest(trp_cluster_core_t *core, uint64_t uid)
{
    for (size_t i = 0; i < core->join.contacts_len; i++) {
        if (core->join.contacts[i].uid == uid) {
            core->join.contacts[i].is_guest = true;
        }
    }
}

bool trp_contact_is_seeking(const trp_cluster_core_t *core, const trp_contact_t *contact)
{
    uint64_t fresh = core->timings.seek_interval * CONTACT_FRESH_FACTOR;
    return contact->answered_at != 0 && core->time.raw - contact->asked_raw <= fresh;
}

uint32_t trp_contacts_rounds(const trp_cluster_core_t *core)
{
    const size_t len = core->join.contacts_len;
    if (len == 0) {
        return 1;
    }
    return (uint32_t)((len - 1) / CONTACTS_PER_ROUND) + 1;
}

bool trp_contact_was_seeking(const trp_cluster_core_t *core, const trp_contact_t *contact)
{
    if (trp_contact_is_seeking(core, contact)) {
        return true;
    }
    if (contact->answered_at == 0 || trp_contact_is_silent(core, contact)) {
        return false;
    }

    const uint64_t interval = core->timings.seek_interval;
    const uint64_t skipped = (trp_contacts_rounds(core) - 1) * interval * 5 / 4;
    return core->time.raw - contact->asked_raw <= interval * CONTACT_FRESH_FACTOR + skipped;
}

bool trp_contact_is_seed(const trp_contact_t *contact)
{
    return contact->origin == TRP_CONTACT_ADDED || contact->origin == TRP_CONTACT_LISTED;
}

bool trp_contact_is_silent(const trp_cluster_core_t *core, const trp_contact_t *contact)
{
    const uint64_t heard_at = trp_max(contact->since, contact->answered_at);
    return core->time.now - heard_at >= core->timings.seed_timeout;
}

/* ---- forgetting ------------------------------------------------------------------------------ */

/* Keeps contacts that are connected, and members that may only be unreachable. */
static bool contact_is_gone(const trp_cluster_core_t *core, const trp_contact_t *contact)
{
    if (trp_contact_is_seed(contact) || contact->is_self || contact->uid != 0) {
        return false;
    }
    return trp_contact_is_silent(core, contact) &&
           trp_members_find_address(&core->members, contact->address, 0) == nullptr;
}

/* The address goes to the driver, which stops dialling it. */
static void contact_forget(trp_cluster_core_t *core, trp_contact_t *contact)
{
    trp_join_t *join = &core->join;
    trp_output_t output = {.kind = TRP_OUTPUT_HANGUP, .address = contact->address};
    TRP_ASSERT(!contact->is_first);

    trp_free(contact->problem);
    join->contacts_len--;
    *contact = join->contacts[join->contacts_len];
    trp_outputs_push(&core->outputs, &output);
}

static void contacts_forget_delisted(trp_cluster_core_t *core)
{
    size_t i = 0;
    while (i < core->join.contacts_len) {
        trp_contact_t *contact = &core->join.contacts[i];
        if (contact->origin == TRP_CONTACT_DELISTED && contact_is_gone(core, contact)) {
            contact_forget(core, contact);
        } else {
            i++;
        }
    }
}

/* Evicts a silent contact that is not a seed. Otherwise addresses that change at each start would fill the table,
 * and keep the current seeds out for ever. */
static bool contacts_evict(trp_cluster_core_t *core)
{
    for (size_t i = 0; i < core->join.contacts_len; i++) {
        if (contact_is_gone(core, &core->join.contacts[i])) {
            contact_forget(core, &core->join.contacts[i]);
            return true;
        }
    }
    return false;
}

void trp_contacts_fini(trp_cluster_core_t *core)
{
    for (size_t i = 0; i < core->join.contacts_len; i++) {
        trp_free(core->join.contacts[i].address);
        trp_free(core->join.contacts[i].problem);
    }
    core->join.contacts_len = 0;
}

/* ---- adding ---------------------------------------------------------------------------------- */

static troupe_err_t contacts_append(trp_cluster_core_t *core, const char *address, trp_contact_origin_t origin)
{
    trp_join_t *join = &core->join;
    char *copy = trp_strdup(address);
    if (copy == nullptr) {
        return TROUPE_ENOMEM;
    }

    trp_contact_t *contact = &join->contacts[join->contacts_len];
    memset(contact, 0, sizeof(*contact));
    contact->address = copy;
    contact->origin = origin;
    contact->since = core->time.now;

    for (const char *at = address; *at != '\0'; at++) {
        contact->mark = trp_mix64(contact->mark ^ (uint8_t)*at);
    }

    contact->is_first = join->contacts_len == 0 && origin == TRP_CONTACT_ADDED;
    contact->is_self = strcmp(address, core->self->identity->address) == 0;
    join->contacts_len++;
    return TROUPE_OK;
}

troupe_err_t trp_contacts_add(trp_cluster_core_t *core, const char *address, trp_contact_origin_t origin)
{
    trp_contact_t *contact = trp_contacts_find(core, address);
    if (contact != nullptr) {
        if (origin != TRP_CONTACT_MET) {
            contact->origin = origin;
        }
        return TROUPE_OK;
    }

    if (address[0] == '\0') {
        return TROUPE_OK;
    }
    if (core->join.contacts_len == TRP_CONTACTS_MAX && !contacts_evict(core)) {
        return TROUPE_OK;
    }
    return contacts_append(core, address, origin);
}

troupe_err_t trp_contacts_list(trp_cluster_core_t *core, const char *const *addresses, size_t len)
{
    trp_join_t *join = &core->join;
    for (size_t i = 0; i < join->contacts_len; i++) {
        trp_contact_t *contact = &join->contacts[i];
        contact->is_first = false;
        if (contact->origin == TRP_CONTACT_LISTED) {
            contact->origin = TRP_CONTACT_DELISTED;
        }
    }

    /* Mark the seeds that stay first, so that adding the new ones cannot evict them. */
    for (size_t i = 0; i < len; i++) {
        trp_contact_t *contact = trp_contacts_find(core, addresses[i]);
        if (contact != nullptr) {
            contact->origin = TRP_CONTACT_LISTED;
        }
    }

    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0; i < len && err == TROUPE_OK; i++) {
        err = trp_contacts_add(core, addresses[i], TRP_CONTACT_LISTED);
    }

    if (len > 0) {
        trp_contact_t *first = trp_contacts_find(core, addresses[0]);
        if (first != nullptr) {
            first->is_first = true;
        }
    }

    contacts_forget_delisted(core);
    return err;
}
