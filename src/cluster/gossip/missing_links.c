/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "cluster/gossip/missing_links.h"

#include "cluster/core/view.h"

#define MISSING_LINKS_CHECK_MS 500u
#define MISSING_LINKS_LONG_MS 10000u /* A broken or silent connection is replaced well before. */
/* A guest without a server can stay reachable through other guests. A subscription must not time out over it. */
#define MISSING_LINKS_GUEST_MS 4000u
/* The link takes longer than this to give up a silent connection, so one that ends sooner was closed by the peer. */
#define MISSING_LINKS_CLOSED_MS 2000u

static trp_member_link_t missing_links_judge(const trp_cluster_core_t *core,
                                             const trp_member_t *member)
{
    const uint64_t now = core->time.now;
    const uint64_t patience =
        member->was_closed ? core->timings.stable_after : core->timings.blackout;
    if (core->strategy == TRP_QUORUM_KEEP_ALL && member->reach == TRP_UNREACHABLE &&
        now >= member->suspect_until + patience) {
        return TRP_MEMBER_ABSENT;
    }
    const uint32_t long_ms =
        trp_member_is_guest(member) ? MISSING_LINKS_GUEST_MS : MISSING_LINKS_LONG_MS;
    return now - member->unlinked_since >= trp_clock_from_ms(long_ms) ? TRP_MEMBER_UNLINKED
                                                                      : TRP_MEMBER_LINKED;
}

static void missing_links_set(trp_cluster_core_t *core, trp_member_t *member,
                              trp_member_link_t link)
{
    if (link == member->link) {
        return;
    }
    member->link = link;
    trp_output_t output = {.kind = TRP_OUTPUT_LINK,
                           .uid = member->uid,
                           .count = link,
                           .who = trp_identity_ref(member->identity)};
    trp_outputs_push(&core->outputs, &output);
    if (link == TRP_MEMBER_UNLINKED && member->reach != TRP_UNREACHABLE) {
        trp_view_note(core, TRP_NOTE_UNLINKED, member->uid, 0);
    }
}

void trp_missing_links_tick(trp_cluster_core_t *core)
{
    if (core->time.now < core->links_at) {
        return;
    }
    core->links_at = TRP_CLOCK_NEVER;
    for (size_t i = 0; i < core->members.len; i++) {
        trp_member_t *member = core->members.items[i];
        if (member == core->self || !trp_member_is_live(member) ||
            trp_view_is_connected(core, member->uid)) {
            continue;
        }
        if (member->unlinked_since == 0) {
            member->unlinked_since = core->time.now;
        }
        missing_links_set(core, member, missing_links_judge(core, member));
        core->links_at = core->time.now + trp_clock_from_ms(MISSING_LINKS_CHECK_MS);
    }
}

void trp_missing_links_on_change(trp_cluster_core_t *core, uint64_t uid)
{
    trp_member_t *member = trp_members_find(&core->members, uid);
    if (member == NULL) {
        return;
    }
    if (trp_view_is_connected(core, uid)) {
        member->was_closed = false;
        member->lost_relay = 0;
        member->unlinked_since = 0;
        missing_links_set(core, member, TRP_MEMBER_LINKED);
        return;
    }
    /* A server hears each of its guests every second. */
    const uint64_t heard_at =
        trp_member_is_guest(member) ? member->heard_at : core->detector.heard_at;
    member->was_closed = core->time.now - heard_at < trp_clock_from_ms(MISSING_LINKS_CLOSED_MS);
    if (core->links_at == TRP_CLOCK_NEVER) {
        core->links_at = core->time.now;
    }
}
