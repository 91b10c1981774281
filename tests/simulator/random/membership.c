/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Follows what the nodes believe, and compares it with what is so. */

#include "simulator/random/membership.h"

#include <stdlib.h>
#include <string.h>

#include "actor/api/runtime.h"
#include "base/clock.h"
#include "base/number.h"
#include "base/uid.h"
#include "cluster/membership/voter_set.h"
#include "simulator/random/database.h"
#include "testkit/world.h"

#define MEMBERSHIP_LOSER_MS 35000u     /* For a member that was given up, to find out by itself. */
#define MEMBERSHIP_REFOUND_MS 14000u   /* cluster.refound_after_ms, by a clock that is fast. */
#define MEMBERSHIP_VERDICT_MS 1500u    /* For the votes to come in, or for a verdict to spread. */
#define MEMBERSHIP_SPLIT_MS 3000u      /* A shorter split is no reason for a verdict. */
#define MEMBERSHIP_AFTERMATH_MS 45000u /* After a fault, for a node that waits out a blackout. */
#define MEMBERSHIP_RENEW_MS 4000u      /* For a call that times out, and the pause before the next. */
#define MEMBERSHIP_WAITING_MS 12000u   /* Until a seeker logs why it waits. */
#define MEMBERSHIP_HANDSHAKE_MS 3000u
#define MEMBERSHIP_HEAD_START_MS 2000u /* Clusters that are founded within it are of one age. */

static bool keeps_all(void)
{
    return record.plan->strategy == TROUPE_SPLIT_KEEP_ALL;
}

static bool has_lease(void)
{
    return record.plan->strategy == TROUPE_SPLIT_LEASE;
}

/* Whether the database has had a say in who goes on. A majority does not depend on it. */
static bool has_database_decided(void)
{
    return has_lease() || record.has_tied;
}

/* A copy or a restore can let both sides of a split win. */
static excuse_t verdict_may_be_undone(void)
{
    return excuse_if(has_database_decided(), database_may_lose());
}

static uint32_t cluster_of(const life_t *life)
{
    while (life->cluster != life->index) {
        life = record.lives[life->cluster];
    }
    return life->index;
}

bool membership_are_one_cluster(const life_t *a, const life_t *b)
{
    return cluster_of(a) == cluster_of(b);
}

/* ---- no second cluster ----------------------------------------------------------------------- */

static bool is_well(const life_t *life)
{
    return !life->has_ended && !life->is_given_up;
}

/* A node that was asked to stop stays up until it has finished its work. */
static bool is_well_or_leaving(const life_t *life)
{
    const bool runs = life->state == TROUPE_NODE_UP || life->state == TROUPE_NODE_LEAVING;
    return is_well(life) || (runs && !life->has_failed && !life->is_given_up);
}

/* Among the members that this one knows to be up, how many more are in that condition than are not. */
static int lead_of(const life_t *life, bool (*is_fit)(const life_t *))
{
    int lead = 0;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        if (life->opinions[i].is_up && !life->opinions[i].is_down) {
            lead += is_fit(record.lives[i]) ? 1 : -1;
        }
    }
    return lead;
}

static bool has_living_majority(const life_t *life)
{
    return is_well(life) && life->was_up && lead_of(life, is_well) > 0;
}

static bool has_safe_quorum(void)
{
    return 2 * record.plan->form_quorum > plan_servers(record.plan);
}

/* Its entities may run on although it has no living majority: it can win a tie, and members that leave in order do not
 * count against it. Without a safe quorum, a lone seed does not even wait for a minority to stop. */
static bool may_keep_entities(const life_t *life)
{
    return is_well_or_leaving(life) && life->was_up && (lead_of(life, is_well_or_leaving) >= 0 || !has_safe_quorum());
}

/* With the lease, one member is enough. */
static bool may_go_on(const life_t *life)
{
    return has_lease() ? life->was_up && is_well(life) : has_living_majority(life);
}

static bool is_seed(const life_t *founder, const life_t *other)
{
    const plan_t *plan = record.plan;
    for (uint32_t i = 0; i < plan->seeds && plan->names != PLAN_NAMES_BALANCER; i++) {
        const bool is_named = plan->names == PLAN_NAMES_HOSTS || plan->names == PLAN_NAMES_SEEDS_DNS;
        const trp_world_host_t *host = trp_world_host_at(
            NULL, is_named ? trp_world_listed_ip(&trp_world.hosts[founder->host], i) : TRP_WORLD_FIRST_IP + i);
        if (host != NULL && record.hosts[host->index].life == other) {
            return true;
        }
    }
    return false;
}

/* Whether one of the founder's seeds leads to the other's cluster. */
static bool has_seed(const life_t *founder, const life_t *other)
{
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const life_t *life = record.lives[i];
        if (!life->has_ended && cluster_of(life) == cluster_of(other) && is_seed(founder, life)) {
            return true;
        }
    }
    return false;
}

/* Whether a fault has come between the founder and each seed of the other's cluster, or any member if it has no seed. */
static bool was_out_of_reach(const life_t *founder, const life_t *other)
{
    const host_t *host = &record.hosts[founder->host];
    bool is_any_hindered = false;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const life_t *member = record.lives[i];
        if (!member->was_up || cluster_of(member) != cluster_of(other)) {
            continue;
        }
        const bool is_hindered = host->hindered_until_ms[member->host] > founder->began_ms;
        const bool is_settled = record_now() >= member->up_ms + MEMBERSHIP_HANDSHAKE_MS;
        if (!is_hindered && is_settled && may_go_on(member) && is_seed(founder, member)) {
            return false;
        }
        is_any_hindered |= is_hindered;
    }
    return is_any_hindered;
}

/* A process that has never been a member cannot know of a cluster that it cannot reach. It may found
 * another, or help a node that lost a split to its majority. If it has founded `other` after the
 * founder's split, the founder cannot know of that either. */
static bool may_not_know(const life_t *founder, const life_t *other)
{
    const life_t *before = record.hosts[founder->host].remembered;
    const bool is_other_new = before != NULL && cluster_of(before) != cluster_of(other);
    bool has_uninformed = founder->is_uninformed;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const life_t *life = record.lives[i];
        has_uninformed = has_uninformed || (life->is_uninformed && !life->has_ended &&
                                            (!life->was_up || cluster_of(life) == cluster_of(founder) ||
                                             (is_other_new && cluster_of(life) == cluster_of(other))));
    }
    /* A cluster without a seed is found only if its members can call. So is one that is younger than the founder's
     * last attempt to connect. */
    const bool is_just_up = record_now() < other->up_ms + MEMBERSHIP_HANDSHAKE_MS;
    return has_uninformed &&
           (was_out_of_reach(founder, other) || record.hosts[founder->host].blind_until_ms > founder->began_ms ||
            ((is_just_up || !has_seed(founder, other)) &&
             record.hosts[other->host].blind_until_ms > founder->began_ms));
}

/* Members that stop count on no side. A minority that learns of it by gossip may win among the rest,
 * and the majority cannot know that. With down-all, the last one to stop still makes it lose. */
static bool has_majority_stopped(const life_t *founder)
{
    const life_t *before = record.hosts[founder->host].remembered;
    uint32_t members = 0;
    uint32_t stopped = 0;
    for (uint32_t i = 0; i < record.lives_len && before != NULL; i++) {
        const life_t *life = record.lives[i];
        bool has_stopped = life->has_lost_split && !life->is_voted_out;
        bool counts = before->opinions[i].is_up && (!before->opinions[i].is_down || has_stopped);
        members += counts;
        stopped += counts && has_stopped;
    }
    return 2 * stopped > members && record.plan->strategy != TROUPE_SPLIT_DOWN_ALL;
}

/* The seeds found a cluster when they have all waited together, so they cannot be part of the other. */
static bool has_waited_for_seeds(const life_t *founder, const life_t *other)
{
    return !has_seed(founder, other) && record_now() >= founder->began_ms + MEMBERSHIP_REFOUND_MS;
}

/* Nothing tells members that reach neither the founder nor the database from dead ones. But the founder must have watched
 * the lease for the whole time. */
static bool has_lease_expired(const life_t *founder, const life_t *other)
{
    return record_now() >= trp_max(other->could_renew_ms, founder->began_ms) + MEMBERSHIP_REFOUND_MS;
}

/* Whether so many servers have left the life's cluster that they are a quorum by themselves. */
static bool has_shrunk(const life_t *life)
{
    uint32_t len = 0;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        len += life->opinions[i].is_up && !record.lives[i]->has_ended;
    }
    return len + record.plan->form_quorum <= plan_servers(record.plan);
}

/* One seed of two founds a cluster if the record lists only its own address. That record is behind if the other has not
 * reached the database since it came up. */
static excuse_t lone_seed_excuse(const life_t *founder, const life_t *other)
{
    if (!plan_has_witness(record.plan) || record.plan->seeds != 2 ||
        record_now() < founder->began_ms + MEMBERSHIP_REFOUND_MS) {
        return EXCUSE_NONE;
    }

    const bool has_never_renewed = other->could_renew_ms <= other->up_ms && has_lease_expired(founder, other);
    return has_never_renewed ? EXCUSE_LEASE_EXPIRED : database_may_lose();
}

static excuse_t founding_excuse(const life_t *founder, const life_t *other)
{
    if (has_lease()) {
        return has_lease_expired(founder, other) ? EXCUSE_LEASE_EXPIRED : database_may_lose();
    }
    if (record.plan->form_quorum == 1 && lone_seed_excuse(founder, other) != EXCUSE_NONE) {
        return lone_seed_excuse(founder, other);
    }
    if (has_safe_quorum()) {
        return excuse_if(has_shrunk(other) && was_out_of_reach(founder, other), EXCUSE_SHRUNK);
    }
    if (has_waited_for_seeds(founder, other)) {
        return EXCUSE_NO_SEED;
    }
    return may_not_know(founder, other) ? EXCUSE_UNINFORMED
                                        : excuse_if(has_majority_stopped(founder), EXCUSE_MAJORITY_STOPPED);
}

/* A node can hear that it is up before it hears that the founder is. It then seems to be a cluster of its own. */
static bool is_early_member(const life_t *life, const life_t *founder)
{
    return cluster_of(life) == life->index && life->up_number > trp_voters_up_number(1, 0) &&
           life->opinions[founder->index].is_member;
}

static bool is_founder(troupe_node_t *node)
{
    troupe_member_t self;
    MUST(troupe_cluster_member(node, troupe_node_uid(node), &self));
    return self.up_number == trp_voters_up_number(1, 0);
}

static void check_founding(life_t *founder)
{
    record_check("second-cluster", false, excuse_if(keeps_all(), EXCUSE_KEEP_ALL));
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const life_t *life = record.lives[i];
        if (cluster_of(life) == cluster_of(founder) || keeps_all() || is_early_member(life, founder)) {
            continue;
        }
        if (!may_go_on(life) && may_keep_entities(life)) {
            founder->founding_excuse = excuse_either(founder->founding_excuse, founding_excuse(founder, life));
        }
        if (!may_go_on(life)) {
            continue;
        }
        founder->founding_excuse = founding_excuse(founder, life);
        if (record_check("second-cluster", true, founder->founding_excuse)) {
            record_fail("second-cluster", "node %u founds a cluster beside that of node %u", founder->host, life->host);
        }
        record_allow_down(EXCUSE_SECOND_CLUSTER);
    }
}

excuse_t membership_why_apart(const life_t *a, const life_t *b)
{
    excuse_t excuse = EXCUSE_NONE;
    for (uint32_t i = 0; i < record.lives_len && cluster_of(a) != cluster_of(b); i++) {
        const life_t *founder = record.lives[i];
        if (cluster_of(founder) == cluster_of(a) || cluster_of(founder) == cluster_of(b)) {
            excuse = excuse_either(excuse, founder->founding_excuse);
        }
    }
    return excuse;
}

/* Two clusters can take any time to meet, and then one must give way. */
static void follow_second_cluster(const life_t *life)
{
    for (uint32_t i = 0; i < record.lives_len && !life->has_ended; i++) {
        const life_t *other = record.lives[i];
        if (other->was_up && !other->has_ended && membership_why_apart(life, other) != EXCUSE_NONE) {
            record_allow_down(EXCUSE_SECOND_CLUSTER);
        }
    }
}

/* ---- who must go down ------------------------------------------------------------------------ */

/* A member that has stopped behind a fault, unheard, is like one that has crashed. */
static bool can_talk(const life_t *a, const life_t *b)
{
    const bool is_gone = b->has_failed || (b->state == TROUPE_NODE_STOPPED && record_was_hindered(b));
    return a == b ||
           (!is_gone && !record.hosts[a->host].is_paused && !record.hosts[b->host].is_paused &&
            !trp_world.hosts[a->host].routes[b->host].is_cut && !trp_world.hosts[b->host].routes[a->host].is_cut);
}

/* Applies the table of strategies in docs/operate/cluster.md to the network as it really is. */
static bool loses_among(const life_t *life, bool counts_downed)
{
    const life_t *lowest = life;
    const life_t *oldest = life;
    uint32_t members = 0;
    uint32_t side = 0;
    uint32_t rivals = 0;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const life_t *member = record.lives[i];
        const opinion_t *opinion = &life->opinions[i];
        if (opinion->is_up && !(counts_downed ? opinion->is_removed : opinion->is_down)) {
            members++;
            side += !opinion->is_down && can_talk(life, member);
            rivals += !can_talk(life, member) && (!member->has_ended || member->opinions[life->index].is_down);
            lowest = strcmp(member->address, lowest->address) < 0 ? member : lowest;
            oldest = member->up_number < oldest->up_number ? member : oldest;
        }
    }
    if (side == members) {
        return false;
    }
    if (plan_has_witness(record.plan) && 2 * side == members) {
        return rivals > 0 || !database_is_healthy();
    }
    switch (record.plan->strategy) {
    case TROUPE_SPLIT_KEEP_MAJORITY:
    case TROUPE_SPLIT_LEASE:
        return 2 * side + can_talk(life, lowest) <= members;
    case TROUPE_SPLIT_STATIC_QUORUM:
        return 2 * side <= members || 2 * side <= plan_servers(record.plan);
    case TROUPE_SPLIT_KEEP_OLDEST:
        return side == 1 ? oldest != life || members > 2 : !can_talk(life, oldest) && side + 1 < members;
    default:
        return !keeps_all();
    }
}

/* Until a member is removed, others may not know that it is down. So a side must win with it and without it. */
static bool is_on_losing_side(const life_t *life)
{
    return loses_among(life, false) || loses_among(life, true);
}

/* A newcomer begins anew if it reaches no running member of the cluster that has welcomed it. */
static bool is_orphan(const life_t *life)
{
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const life_t *member = record.lives[i];
        if (life->opinions[i].is_up && !member->has_ended && !member->is_given_up && can_talk(life, member)) {
            return false;
        }
    }
    return !life->was_up;
}

/* Among the members that this one knows to be up, how many more it reaches than it does not. */
static int32_t side_lead(const life_t *life)
{
    int32_t lead = 0;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        if (life->opinions[i].is_up && !life->opinions[i].is_down) {
            lead += can_talk(life, record.lives[i]) ? 1 : -1;
        }
    }
    return lead;
}

static bool is_in_tie(const life_t *life)
{
    return plan_has_witness(record.plan) && life->was_up && !life->has_ended && side_lead(life) == 0;
}

static void follow_side(life_t *life, uint64_t elapsed_ms)
{
    bool is_split = false;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        is_split |= life->opinions[i].is_up && !life->opinions[i].is_removed && !can_talk(life, record.lives[i]);
    }
    life->split_for_ms = is_split ? life->split_for_ms + elapsed_ms : 0;
    record.has_tied |= life->split_for_ms >= MEMBERSHIP_SPLIT_MS && is_in_tie(life);
    if (life->split_for_ms >= MEMBERSHIP_SPLIT_MS && (is_on_losing_side(life) || is_orphan(life))) {
        life->must_lose_ms = record_now();
    }
}

static void follow_store(life_t *life, uint64_t elapsed_ms)
{
    const trp_world_host_t *host = &trp_world.hosts[life->host];
    const uint64_t delay_ms = host->store_delay_ns / TRP_NS_PER_MS;
    const bool has_store = !record.hosts[life->host].is_paused && !host->store_is_out && delay_ms < 2990;
    life->store_for_ms = has_store ? life->store_for_ms + elapsed_ms : 0;
    life->slow_call_until_ms = trp_max(life->slow_call_until_ms, delay_ms > 0 ? record_now() + delay_ms : 0);
    const bool has_late_call = delay_ms == 0 && record_now() < life->slow_call_until_ms + MEMBERSHIP_RENEW_MS;
    if (life->store_for_ms >= MEMBERSHIP_RENEW_MS + 2 * delay_ms && !has_late_call) {
        life->could_renew_ms = trp_max(life->could_renew_ms, record_now() - 2 * delay_ms);
    }
}

/* With names, the wait begins only once they are resolved. */
static void follow_seeker(life_t *life, uint64_t elapsed_ms)
{
    if (life->state != TROUPE_NODE_JOINING || life->has_ended || life->has_joined ||
        record.hosts[life->host].is_paused || database_fault(TRP_FAULT_SLOW_CPU) != NULL ||
        record.plan->names == PLAN_NAMES_SEEDS_DNS || record.plan->names == PLAN_NAMES_BALANCER) {
        return;
    }
    life->seeking_ms += elapsed_ms < 1000 ? elapsed_ms : 0;
    if (life->seeking_ms > MEMBERSHIP_WAITING_MS && record_check("waiting", !life->has_told_of_wait, EXCUSE_NONE)) {
        record_fail("waiting", "node %u finds no cluster, and does not log why", life->host);
    }
}

static excuse_t side_may_not_serve(const life_t *life)
{
    uint32_t side = 0;
    uint32_t dead = 0;
    uint32_t failed = 0;
    uint32_t cut_off = 0;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const life_t *other = record.lives[i];
        if (life->opinions[i].is_up && !life->opinions[i].is_down) {
            failed += other->has_failed;
            side += can_talk(life, other);
            dead += !can_talk(life, other) && other->has_ended;
            cut_off += !can_talk(life, other) && !other->has_ended;
        } else if (other->was_up && !other->has_ended && cluster_of(other) != cluster_of(life)) {
            return EXCUSE_SECOND_CLUSTER;
        } else if (keeps_all() && other->was_up && !other->has_ended) {
            cut_off += !can_talk(life, other); /* It came up just before the cut. */
        }
    }
    if (life->is_guest && (cut_off > 0 || side == 0)) { /* No shard moves for a guest's missing link. */
        return EXCUSE_PARTITION;
    }
    if (keeps_all()) {
        return excuse_if(cut_off > 0, EXCUSE_KEEP_ALL);
    }
    if (has_lease()) {
        return excuse_if(cut_off > 0 && side <= cut_off + dead, EXCUSE_LOSING_SIDE);
    }

    /* A lone node waits out a blackout, unless the database shows that its only partner is dead. A partner that
     * stops in order renews the record until its stop ends. */
    const bool is_survivor = plan_has_witness(record.plan) && dead == 1 && failed == 1 && cut_off == 0;
    return excuse_if(is_on_losing_side(life) || (side == 1 && dead + cut_off > 0 && !is_survivor), EXCUSE_LOSING_SIDE);
}

/* A guest that reaches both sides of a split depends on the servers of both. */
excuse_t membership_may_not_serve(const life_t *life)
{
    excuse_t excuse = side_may_not_serve(life);
    for (uint32_t i = 0; i < record.lives_len && life->is_guest; i++) {
        if (life->opinions[i].is_up && !life->opinions[i].is_down) {
            excuse = excuse_either(excuse, side_may_not_serve(record.lives[i]));
        }
    }
    return excuse;
}

/* The name service alone takes no node down. */
static excuse_t down_excuse(void)
{
    return excuse_if(!keeps_all() && record.may_down != EXCUSE_DNS, record.may_down);
}

/* When the cluster that the life belongs to had its first member. */
static uint64_t founded_ms(const life_t *life)
{
    uint64_t first_ms = UINT64_MAX;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const life_t *member = record.lives[i];
        if (member->was_up && cluster_of(member) == cluster_of(life) && member->up_ms < first_ms) {
            first_ms = member->up_ms;
        }
    }
    return first_ms;
}

/* If there are two clusters, the one that was serving first stays. One that has lost its majority does not serve. */
static bool must_yield(const life_t *life)
{
    for (uint32_t i = 0; i < record.lives_len && life->has_yielded; i++) {
        const life_t *other = record.lives[i];
        if (cluster_of(other) != cluster_of(life) && may_go_on(other) &&
            (has_lease() || !has_living_majority(life) ||
             founded_ms(other) <= founded_ms(life) + MEMBERSHIP_HEAD_START_MS)) {
            return true;
        }
    }
    return false;
}

/* The needless restarts that the guarantees allow with the lease. */
static excuse_t lease_limit_excuse(const life_t *life)
{
    return excuse_either(excuse_if(is_orphan(life), EXCUSE_MEMBERS_GONE),
                         excuse_if(database_has_failed_in_blackout(), EXCUSE_BLACKOUT_STORE));
}

/* An outage of the database delays the verdict on a tie. A node that has joined the loser meanwhile is then left alone. */
static excuse_t late_down_excuse(const life_t *life)
{
    return has_lease() ? lease_limit_excuse(life) : excuse_if(record.has_tied && is_orphan(life), EXCUSE_MEMBERS_GONE);
}

/* A fault that is long over explains nothing. */
static void check_down(const life_t *life)
{
    const bool is_recent = record_now() <= record.may_down_ms + MEMBERSHIP_AFTERMATH_MS;
    const excuse_t excuse = excuse_if(is_recent, down_excuse());
    const bool must_lose =
        excuse != EXCUSE_NONE && (must_yield(life) || is_orphan(life) ||
                                  (life->must_lose_ms != 0 && record_now() <= life->must_lose_ms + RECORD_RECOVERY_MS));
    if (record_check("needless-down", !must_lose, excuse == EXCUSE_NONE ? late_down_excuse(life) : excuse)) {
        record_fail("needless-down", "node %u is down, and no fault explains it", life->host);
    }
}

/* A guest loses its membership with its servers, or if they could not reach it. */
static void check_guest_down(const life_t *life)
{
    const excuse_t excuse = excuse_either(record.guests_may_down, record.may_down);
    if (record_check("needless-down", !is_orphan(life) && !life->has_yielded, excuse)) {
        record_fail("needless-down", "guest %u is down, and no fault explains it", life->host);
    }
}

/* ---- what nodes report ----------------------------------------------------------------------- */

/* A run counts as a check only if a node could not have gone down at any time. */
void membership_audit(void)
{
    if (keeps_all()) {
        record_check("second-cluster", false, EXCUSE_KEEP_ALL);
    }
    record_check("needless-down", false, down_excuse());
}

void membership_on_state(troupe_node_t *node, troupe_node_state_t state, troupe_err_t reason, void *user)
{
    life_t *life = user;
    if (state == TROUPE_NODE_JOINING && life->state == TROUPE_NODE_UP) {
        check_guest_down(life);
        life->away_until_ms = UINT64_MAX;
    }
    life->state = state;
    if (state == TROUPE_NODE_UP) {
        life->was_up = !life->is_guest;
        life->up_ms = record_now();
        record.hosts[life->host].knows_peers = record.plan->peers_file;
        record.hosts[life->host].has_been_member = true;
        record.hosts[life->host].remembers_split = false;
    }
    /* A founder's entities can start before a subscriber gets the event. */
    if (state == TROUPE_NODE_UP && is_founder(node)) {
        check_founding(life);
    }
    if (record_check("refused", state == TROUPE_NODE_REFUSED, EXCUSE_NONE)) {
        record_fail("refused", "node %u is refused: %s", life->host, troupe_err_name(reason));
    }
    if (state == TROUPE_NODE_DOWN && !life->has_ended) {
        check_down(life);
    }
    life->has_failed |= state == TROUPE_NODE_DOWN;
    life->has_ended = life->has_ended || state >= TROUPE_NODE_LEAVING;
}

/* The verdicts on a guest end with its membership. */
static void follow_membership(life_t *life)
{
    const troupe_node_t *node = troupe_sim_node(record.sim, life->host);
    if (!life->is_guest || life->has_ended || node == NULL ||
        life->member_uid == trp_runtime_member_uid(node->runtime)) {
        return;
    }
    life->member_uid = trp_runtime_member_uid(node->runtime);
    life->is_given_up = life->is_voted_out = life->has_yielded = false;
    life->given_up_ms = life->given_up_running_ms = 0;
    life->given_up_excuse = EXCUSE_NONE;
}

/* Whether that uid is the life's present membership. */
static bool is_present(life_t *life, uint64_t uid)
{
    follow_membership(life);
    return life->member_uid == uid;
}

void membership_on_log(const troupe_log_record_t *line, void *user)
{
    life_t *life = user;
    record_print_log(line, life->host);
    if (strcmp(line->event, "cluster.downed") == 0) {
        life_t *member = record_find_life(strtoull(line->fields[1].value, NULL, 16));
        member->is_voted_out = true;
        life->opinions[member->index].is_own_verdict = true;
    }
    /* The link drops a downed member's bulk bodies before a subscriber hears of the event. */
    if (strcmp(line->event, "cluster.event") == 0 && strcmp(line->fields[0].value, "member_down") == 0) {
        const uint64_t uid = strtoull(line->fields[2].value, NULL, 16);
        life_t *member = record_find_life(uid);
        const bool is_verdict = is_present(member, uid) && cluster_of(member) == cluster_of(life);
        member->is_given_up |= is_verdict;
    }
    if (strcmp(line->event, "node.back") == 0) {
        life->away_until_ms = record_now() + RECORD_RECOVERY_MS;
    }
    life->is_removed |= !life->is_guest && strcmp(line->event, "cluster.event") == 0 &&
                        strcmp(line->fields[0].value, "self_removed") == 0;
    life->is_resumed |= strcmp(line->event, "store.resumed") == 0;
    life->has_lost_servers |= strcmp(line->event, "node.servers_lost") == 0;
    life->has_joined |= strcmp(line->event, "cluster.event") == 0;
    life->doubts_store |=
        strcmp(line->event, "cluster.waiting") == 0 && strstr(line->fields[1].value, "store.url") != NULL;
    life->has_told_of_wait |= strcmp(line->event, "cluster.waiting") == 0;
    if (strcmp(line->event, "cluster.stopped") != 0) {
        return;
    }
    const char *reason = line->fields[0].value;
    host_t *host = &record.hosts[life->host];
    const bool has_lost = strcmp(reason, "split") == 0 || strcmp(reason, "downed") == 0;
    life->has_yielded = strcmp(reason, "yielded") == 0;
    if (life->was_up) {
        life->has_lost_split = strcmp(reason, "split") == 0;
        host->remembered = life;
        host->remembers_split = has_lost;
        host->has_been_member = host->remembers_split;
    }
}

static bool has_fault_beginning_now(void)
{
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        uint64_t at_ms = record.plan->faults.items[i].at_ms;
        if (at_ms + MEMBERSHIP_VERDICT_MS >= record_now() && at_ms <= record_now() + MEMBERSHIP_VERDICT_MS) {
            return true;
        }
    }
    return false;
}

/* Whether `life` only repeats the verdict of others, who were cut off with it, and whom `member` has downed since. */
static bool repeats_lost_verdict(const life_t *life, const life_t *member)
{
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const opinion_t *verdict = &record.lives[i]->opinions[member->index];
        if (verdict->is_own_verdict && (i == life->index || !verdict->may_be_lost || !member->opinions[i].is_down)) {
            return false;
        }
    }
    return member->is_voted_out;
}

/* A node that is cut off with a verdict that nobody else has heard may be downed in turn. It then has the usual time
 * to stop. */
static void on_member_down(life_t *life, life_t *member)
{
    opinion_t *opinion = &life->opinions[member->index];
    const opinion_t *other = &member->opinions[life->index];
    opinion->may_be_lost = opinion->is_down ? opinion->may_be_lost : has_fault_beginning_now();
    opinion->is_down = true;
    const bool is_verdict = is_present(member, opinion->uid) && cluster_of(member) == cluster_of(life);
    member->is_given_up |= is_verdict;
    /* A node that is still joining reads the winners' verdicts in the lease, but is no side of the split. */
    const bool are_sides =
        !life->is_guest && !member->is_guest && (!has_database_decided() || (life->was_up && member->was_up));
    const bool do_both_go_on = are_sides && other->is_down && !member->has_ended && !life->has_ended;
    const bool was_cut = other->may_be_lost || repeats_lost_verdict(life, member) || repeats_lost_verdict(member, life);
    const excuse_t excuse =
        excuse_either(verdict_may_be_undone(), excuse_if(was_cut && !has_lease(), EXCUSE_VERDICT_CUT));
    if (member != life && record_check("split-brain", do_both_go_on, excuse)) {
        record_fail("split-brain", "nodes %u and %u have downed each other, and both go on", life->host, member->host);
    }
}

void membership_on_event(life_t *life, const troupe_member_event_t *event)
{
    life_t *member = record_find_life(event->member.uid);
    if (life->is_guest && event->kind == TROUPE_MEMBER_EVENT_SELF_REMOVED) {
        memset(life->opinions, 0, sizeof(life->opinions));
        life->cluster = life->index;
        life->is_forgetting = true;
    }
    life->is_forgetting = life->is_forgetting && event->kind != TROUPE_MEMBER_EVENT_JOINED;
    if (event->kind > TROUPE_MEMBER_EVENT_REMOVED || life->is_forgetting) {
        return;
    }
    if (member == NULL) {
        record_fail("membership", "node %u has a member that never ran", life->host);
        return;
    }
    opinion_t *opinion = &life->opinions[member->index];
    if (trp_uid_succeeds(opinion->uid, event->member.uid)) {
        return; /* Gossip has brought the news of a guest's earlier membership last. */
    }
    if (opinion->uid != event->member.uid) {
        *opinion =
            (opinion_t){.uid = event->member.uid, .is_own_verdict = opinion->uid == 0 && opinion->is_own_verdict};
    }
    if (event->kind >= TROUPE_MEMBER_EVENT_DOWN) {
        opinion->is_removed = event->kind == TROUPE_MEMBER_EVENT_REMOVED;
        on_member_down(life, member);
        return;
    }
    if (record_check("membership", opinion->is_down, EXCUSE_NONE)) {
        record_fail("membership", "node %u takes node %u back after it was down", life->host, member->host);
    }
    if (event->kind == TROUPE_MEMBER_EVENT_UP) { /* A joining node may not hear its welcome. */
        record.lives[cluster_of(life)]->cluster = cluster_of(member);
        member->up_number = event->member.up_number;
    }
    opinion->is_member = true;
    opinion->up_ms = opinion->is_up ? opinion->up_ms : record_now();
    opinion->is_up =
        event->kind == TROUPE_MEMBER_EVENT_UP || (event->kind == TROUPE_MEMBER_EVENT_LEAVING && !member->is_guest);
    if (record_check("membership", opinion->is_up && member->is_guest, EXCUSE_NONE)) {
        record_fail("membership", "guest %u has become a voter", member->host);
    }
}

/* Two primaries have each let one side win, and the sides still use different ones. */
static bool has_won_on_another_primary(const life_t *life, const life_t *other)
{
    return has_database_decided() && life->opinions[other->index].is_down &&
           trp_world.hosts[life->host].store_copy != trp_world.hosts[other->host].store_copy;
}

/* A verdict ends with the last node that knows it. */
static bool is_down_for_a_running_node(const life_t *life)
{
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        const life_t *other = record.hosts[i].life;
        if (other != NULL && !other->has_ended && other->opinions[life->index].is_down &&
            !has_won_on_another_primary(life, other)) {
            return true;
        }
    }
    return false;
}

static bool awaits_failover(const life_t *life)
{
    return life->store_for_ms == 0 && (has_lease() ? side_lead(life) >= 0 : is_in_tie(life));
}

/* The database keeps a verdict of the lease, unless that was written to a copy or lost in a restore. */
static excuse_t loser_excuse(const life_t *life)
{
    if (record.hosts[life->host].is_paused) {
        return EXCUSE_PAUSE;
    }
    if (life->is_guest && keeps_all()) {
        return EXCUSE_KEEP_ALL;
    }
    if (awaits_failover(life)) {
        return EXCUSE_STORE;
    }
    return excuse_if(!is_down_for_a_running_node(life), has_lease() ? database_may_lose() : EXCUSE_VERDICT_GONE);
}

void membership_check(uint64_t elapsed_ms)
{
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        life_t *life = record.hosts[i].life;
        if (life != NULL) {
            follow_membership(life);
            follow_side(life, elapsed_ms);
            follow_store(life, elapsed_ms);
            follow_seeker(life, elapsed_ms);
            follow_second_cluster(life);
        }
        if (life == NULL || life->has_ended || !life->is_given_up) {
            continue;
        }
        const excuse_t excuse = loser_excuse(life);
        life->given_up_ms += elapsed_ms;
        life->given_up_running_ms += excuse == EXCUSE_NONE ? elapsed_ms : 0;
        life->given_up_excuse = excuse_either(life->given_up_excuse, excuse);
        record_check("split-brain", life->given_up_ms > MEMBERSHIP_LOSER_MS, life->given_up_excuse);
        if (life->given_up_running_ms > MEMBERSHIP_LOSER_MS) {
            record_fail("split-brain", "node %u was downed %u s ago, and still goes on", i, MEMBERSHIP_LOSER_MS / 1000);
        }
    }
}

/* ---- convergence ----------------------------------------------------------------------------- */

/* A hidden guest's address proves nothing, so its successor does not replace it. */
bool membership_may_linger(const life_t *life)
{
    const life_t *next = record.hosts[life->host].life;
    return keeps_all() && life->has_ended &&
           (record.hosts[life->host].is_lost || plan_is_hidden(record.plan, life->host) ||
            strcmp(life->address, next->address) != 0);
}

static const char *view_divergence(uint32_t index, uint32_t running)
{
    static troupe_member_t members[RECORD_LIVES_MAX];
    size_t len = 0;
    MUST(troupe_cluster_members(troupe_sim_node(record.sim, index), members, TRP_ARRAY_LEN(members), &len));
    uint32_t living = 0;
    for (size_t i = 0; i < len && i < TRP_ARRAY_LEN(members); i++) {
        const life_t *life = record_find_life(members[i].uid);
        const bool is_former = life != NULL && trp_uid_succeeds(life->member_uid, members[i].uid);
        if (life != NULL && (membership_may_linger(life) || (is_former && keeps_all()))) {
            if (!members[i].is_unreachable) { /* It stays for a day. */
                return "does not show a dead member as unreachable";
            }
            continue;
        }
        if (life == NULL || life->has_ended || is_former) {
            return "has a member that has ended";
        }
        if (members[i].state != (life->is_guest ? TROUPE_MEMBER_WEAKLY_UP : TROUPE_MEMBER_UP) ||
            members[i].is_unreachable || members[i].is_suspected || members[i].is_unlinked) {
            return "has a member that is not up and reachable";
        }
        living++;
    }
    return living == running ? NULL : "lacks a member";
}

const char *membership_divergence(void)
{
    static char text[80];
    uint32_t running = 0;
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        if (!record.hosts[i].is_lost && !troupe_node_is_up(troupe_sim_node(record.sim, i))) {
            (void)snprintf(text, sizeof(text), "node %u is not up", i);
            return text;
        }
        running += !record.hosts[i].is_lost;
    }
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        const char *problem = record.hosts[i].is_lost ? NULL : view_divergence(i, running);
        if (problem != NULL) {
            (void)snprintf(text, sizeof(text), "node %u %s", i, problem);
            return text;
        }
    }
    return NULL;
}
