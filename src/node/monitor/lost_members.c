/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/monitor/lost_members.h"

#include <string.h>

#include "actor/api/stats.h"
#include "base/hash.h"
#include "base/text.h"

static bool lost_is_guest(const troupe_member_t *member)
{
    return troupe_member_has_role(member, TROUPE_ROLE_GUEST);
}

/* The label is the one that the dashboard shows for a member. */
static trp_incident_subject_t lost_subject(const trp_node_t *node, const troupe_member_t *member)
{
    trp_incident_subject_t subject = {};
    char program[TRP_LINK_PROGRAM_SIZE] = "";
    if (lost_is_guest(member)) {
        (void)trp_node_program_name(node, member->uid, program);
    } else {
        subject.place = trp_hash_bytes(member->address, strlen(member->address), 0) | 1;
    }

    char made_up[TRP_LINK_PROGRAM_SIZE + TROUPE_MEMBER_ADDRESS_SIZE];
    const char *at_sign = program[0] != '\0' ? "@" : "";
    (void)trp_text_format(made_up, sizeof(made_up), "%s%s%s", program, at_sign, member->address);

    const char *name = member->name[0] != '\0' ? member->name : made_up;
    (void)trp_label_of_name(subject.label, trp_view_from_string(name));
    return subject;
}

static void lost_record(const trp_node_t *node, trp_incident_kind_t kind, const troupe_member_t *member)
{
    const trp_incident_subject_t subject = lost_subject(node, member);
    trp_events_add_incident(node->base.runtime, kind, &subject, TROUPE_EUNREACHABLE);
}

void trp_lost_members_on_up(const trp_node_t *node, const troupe_member_t *member)
{
    const trp_incident_subject_t subject = lost_subject(node, member);
    trp_events_end_incident(node->base.runtime, TRP_INCIDENT_MEMBER_LOST, &subject);
    trp_events_end_incident(node->base.runtime, TRP_INCIDENT_MEMBER_LEFT, &subject);
}

void trp_lost_members_on_leave(const trp_node_t *node, const troupe_member_t *member)
{
    /* Guests come and go all the time. */
    if (!lost_is_guest(member)) {
        const trp_incident_subject_t subject = lost_subject(node, member);
        trp_events_add_incident(node->base.runtime, TRP_INCIDENT_MEMBER_LEFT, &subject, TROUPE_OK);
    }
}

/* Whether `other` is a later process of the server `member`. */
static bool lost_is_successor(const troupe_member_t *other, const troupe_member_t *member)
{
    if (other->state != TROUPE_MEMBER_UP || other->up_number <= member->up_number) {
        return false;
    }

    const bool has_same_name = member->name[0] != '\0' && strcmp(other->name, member->name) == 0;
    return has_same_name || strcmp(other->address, member->address) == 0;
}

void trp_lost_members_on_down(const trp_node_t *node, const troupe_member_t *member, const troupe_member_t *members,
                              size_t len)
{
    if (lost_is_guest(member)) {
        /* Only servers are sure to have had a link to the guest, and so to know its program. */
        if (!node->base.runtime->is_guest) {
            lost_record(node, TRP_INCIDENT_GUEST_LOST, member);
        }
        return;
    }

    lost_record(node, TRP_INCIDENT_MEMBER_LOST, member);

    /* The server's next process may be up before this node hears that the last one is down. */
    for (size_t i = 0; i < len; i++) {
        if (lost_is_successor(&members[i], member)) {
            trp_lost_members_on_up(node, &members[i]);
        }
    }
}

void trp_lost_members_on_stop(const trp_node_t *node, const troupe_member_t *members, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        if (members[i].is_unreachable && members[i].state < TROUPE_MEMBER_EXITING && !lost_is_guest(&members[i])) {
            trp_incident_subject_t subject = lost_subject(node, &members[i]);
            subject.is_doubtful = true;
            trp_events_add_incident(node->base.runtime, TRP_INCIDENT_MEMBER_LOST, &subject, TROUPE_EUNREACHABLE);
        }
    }
}
