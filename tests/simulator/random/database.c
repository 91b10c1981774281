/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "simulator/random/database.h"

#include <string.h>

#include "base/number.h"
#include "testkit/store/store_client.h"
#include "testkit/world.h"

#define DATABASE_OPERATOR_MS 3000u /* Until a restart. */
#define DATABASE_STOP_MS 3000u
#define DATABASE_NOTICE_MS 10000u /* For a node on a copy. */
#define DATABASE_LEASE_MS 6000u

static uint64_t noticed_ms[RECORD_LIVES_MAX];
/* A node that has lost its lease needs seconds to write again, after the outage has ended. */
static bool is_available[RECORD_LIVES_MAX];
static uint64_t unwitnessed_ms[RECORD_LIVES_MAX]; /* When no member could last have shown it that it has a copy. */
static bool has_given_up[RECORD_LIVES_MAX];
/* Until when each fault is active. A start that waits for a slow store can make a fault outlast its plan. */
static uint64_t active_ms[TRP_PLAN_FAULTS_MAX];
static troupe_store_t *before_restore;
static troupe_store_t *ended_copies[PLAN_NODES_MAX];

/* ---- drawing --------------------------------------------------------------------------------- */

static trp_fault_t *database_add(trp_random_t *random, plan_t *plan, trp_fault_kind_t kind)
{
    trp_plan_draw_fault(random, &plan->faults, plan->nodes, kind);
    return &plan->faults.items[plan->faults.len - 1];
}

/* A node comes back with a copy, as a cloned machine does. Nothing keeps it from the older members. */
static void database_draw_clone(trp_random_t *random, plan_t *plan)
{
    static const trp_fault_kind_t mild[] = {TRP_FAULT_BREAK, TRP_FAULT_DRIFT, TRP_FAULT_STORE_LOSS};
    plan->faults.len = 0;
    for (uint32_t len = trp_plan_between(random, 0, 2); len > 0; len--) {
        database_add(random, plan, mild[trp_plan_between(random, 0, TRP_ARRAY_LEN(mild) - 1)]);
    }
    trp_fault_t fault = {.kind = TRP_FAULT_STOP,
                         .at_ms = trp_plan_between(random, 2 * TRP_PLAN_FORMED_MS, 14000),
                         .duration_ms = DATABASE_STOP_MS,
                         .from = 1u << trp_plan_between(random, 0, plan->nodes - 1)};
    plan->faults.items[plan->faults.len++] = fault;
    fault.kind = TRP_FAULT_STORE_COPY;
    fault.at_ms += DATABASE_STOP_MS - 1;
    fault.duration_ms = trp_plan_between(random, 1000, 20000);
    plan->faults.items[plan->faults.len++] = fault;
}

void database_draw(trp_random_t *random, plan_t *plan)
{
    const uint32_t choice = trp_plan_between(random, 0, 31);
    if (choice == 0) {
        database_draw_clone(random, plan);
    } else if (choice == 1) {
        database_add(random, plan, TRP_FAULT_STORE_COPY)->from = 1u << trp_plan_between(random, 0, plan->nodes - 1);
    } else if (choice < 5) {
        database_add(random, plan, TRP_FAULT_STORE_RESTORE);
    }
    if (trp_plan_one_in(random, 8)) {
        database_add(random, plan, TRP_FAULT_STORE_FULL);
    }
}

/* ---- excuses --------------------------------------------------------------------------------- */

const trp_fault_t *database_fault(trp_fault_kind_t kind)
{
    for (uint32_t i = record.plan->faults.len; i > 0; i--) {
        if (record.plan->faults.items[i - 1].kind == kind) {
            return &record.plan->faults.items[i - 1];
        }
    }
    return NULL;
}

/* Whether an older member can always vouch for the original. */
static bool database_can_always_vouch(const trp_fault_t *copy)
{
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        if (fault != copy && fault->kind != TRP_FAULT_BREAK && fault->kind != TRP_FAULT_DRIFT &&
            fault->kind != TRP_FAULT_STORE_LOSS && fault->kind != TRP_FAULT_STORE_FULL &&
            (fault->kind != TRP_FAULT_STOP || fault->from != copy->from)) {
            return false;
        }
    }
    return copy->at_ms >= 2 * TRP_PLAN_FORMED_MS && plan_servers(record.plan) > 1;
}

/* A node that is led to a copy while it runs goes on there for a while. */
void database_on_begin(const trp_fault_t *fault)
{
    for (uint32_t i = 0; i < record.lives_len && fault->kind == TRP_FAULT_STORE_COPY; i++) {
        const life_t *life = record.lives[i];
        record.is_copy_harmful |= (fault->from >> life->host & 1) != 0 && life->began_ms <= fault->at_ms &&
                                  life->state != TROUPE_NODE_STOPPED;
    }
}

/* Whether the host reaches a member that has confirmed a write which the copy lacks. */
static bool database_is_known_stale(const trp_fault_t *copy, uint32_t host)
{
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const life_t *member = record.lives[i];
        if ((copy->from >> member->host & 1) == 0 && !member->has_ended && member->wrote_ms > copy->at_ms &&
            record_now() >= record.hosts[host].hindered_until_ms[member->host]) {
            return true;
        }
    }
    return false;
}

void database_follow_copy(const trp_plan_player_t *player, uint32_t index)
{
    const trp_fault_t *copy = database_fault(TRP_FAULT_STORE_COPY);
    if (trp_plan_has(player, TRP_FAULT_STORE_COPY, index) && record.hosts[index].is_running &&
        !database_can_always_vouch(copy) && !database_is_known_stale(copy, index)) {
        record.is_copy_harmful = true;
    }
}

static bool database_has_copy(uint32_t host)
{
    const trp_fault_t *copy = database_fault(TRP_FAULT_STORE_COPY);
    return copy != NULL && (copy->from >> host & 1) != 0 && record_now() >= copy->at_ms;
}

bool database_is_healthy(void)
{
    return database_fault(TRP_FAULT_STORE_OUTAGE) == nullptr && database_fault(TRP_FAULT_STORE_DELAY) == nullptr &&
           database_fault(TRP_FAULT_STORE_COPY) == nullptr && database_fault(TRP_FAULT_STORE_RESTORE) == nullptr;
}

excuse_t database_may_lose(void)
{
    return excuse_either(excuse_if(record.is_copy_harmful, EXCUSE_COPY),
                         excuse_if(record.restored_ms != 0, EXCUSE_RESTORE));
}

/* A copy or a restore can also make a node give up a database that it reaches. */
bool database_was_hindered(const life_t *life, uint64_t since_ms)
{
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        const uint64_t end_ms = trp_max((uint64_t)fault->at_ms + fault->duration_ms, active_ms[i]) + DATABASE_LEASE_MS;
        const bool is_own = fault->kind == TRP_FAULT_PAUSE || fault->kind == TRP_FAULT_STORE_DELAY ||
                            fault->kind == TRP_FAULT_STORE_OUTAGE;
        const bool hits = is_own ? (fault->from >> life->host & 1) != 0
                                 : fault->kind >= TRP_FAULT_STORE_FULL && fault->kind <= TRP_FAULT_STORE_RESTORE;
        if (hits && fault->at_ms <= record_now() && end_ms >= since_ms && end_ms >= life->began_ms) {
            return true;
        }
    }
    return false;
}

/* A fault that all nodes have had since before the blackout makes none of them look dead. */
static bool database_hides_nodes(const trp_fault_t *fault, const trp_fault_t *blackout)
{
    const bool is_shared = fault->from == (1u << record.plan->nodes) - 1 && fault->at_ms < blackout->at_ms;
    return (fault->kind == TRP_FAULT_STORE_OUTAGE || fault->kind == TRP_FAULT_STORE_DELAY ||
            fault->kind == TRP_FAULT_STORE_COPY) &&
           fault->from != 0 && !is_shared && fault->at_ms <= record_now() &&
           fault->at_ms < blackout->at_ms + blackout->duration_ms &&
           blackout->at_ms < fault->at_ms + fault->duration_ms;
}

bool database_has_failed_in_blackout(void)
{
    const trp_fault_t *blackout = database_fault(TRP_FAULT_BLACKOUT);
    if (blackout == NULL || record_now() < blackout->at_ms ||
        record_now() > (uint64_t)blackout->at_ms + blackout->duration_ms + RECORD_RECOVERY_MS) {
        return false;
    }
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        if (database_hides_nodes(&record.plan->faults.items[i], blackout)) {
            return true;
        }
    }
    return false;
}

/* ---- other databases ------------------------------------------------------------------------- */

void database_keep(const trp_plan_player_t *player)
{
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        if (player->is_active[i]) {
            active_ms[i] = UINT32_MAX;
        } else if (active_ms[i] == UINT32_MAX) {
            active_ms[i] = record_now();
        }
        if (!player->is_active[i] || record_now() < (uint64_t)fault->at_ms + fault->duration_ms) {
            continue;
        }
        if (fault->kind == TRP_FAULT_STORE_RESTORE) {
            trp_store_clients_copy(&before_restore, trp_world.store);
        }
        for (uint32_t host = 0; host < record.plan->nodes && fault->kind == TRP_FAULT_STORE_COPY; host++) {
            trp_store_clients_copy(&ended_copies[host], trp_world.hosts[host].store_copy);
        }
    }
}

void database_clean_up(void)
{
    trp_store_clients_copy(&before_restore, NULL);
    for (uint32_t i = 0; i < PLAN_NODES_MAX; i++) {
        trp_store_clients_copy(&ended_copies[i], NULL);
    }
}

bool database_any(uint32_t hosts, uint64_t since_ms, bool (*test)(troupe_store_t *store, const void *context),
                  const void *context)
{
    for (uint32_t i = 0; i < record.plan->nodes && record.is_copy_harmful; i++) {
        troupe_store_t *copy = ended_copies[i] != NULL ? ended_copies[i] : trp_world.hosts[i].store_copy;
        if ((hosts >> i & 1) != 0 && copy != NULL && test(copy, context)) {
            return true;
        }
    }
    return test(trp_world.store, context) ||
           (before_restore != NULL && since_ms <= record.restored_ms && test(before_restore, context));
}

/* ---- the operator ---------------------------------------------------------------------------- */

/* Whether the oldest member is another, and nothing keeps it from answering a challenge. */
static bool database_has_witness(const life_t *life)
{
    const life_t *oldest = life;
    for (uint32_t i = 0; i < record.lives_len; i++) {
        if (life->opinions[i].is_up && !life->opinions[i].is_down && record.lives[i]->up_number < oldest->up_number) {
            oldest = record.lives[i];
        }
    }
    const trp_world_host_t *own = &trp_world.hosts[life->host];
    const trp_world_host_t *other = &trp_world.hosts[oldest->host];
    return oldest != life && !oldest->has_ended && !has_given_up[oldest->index] && is_available[oldest->index] &&
           record_now() >= record.hosts[life->host].hindered_until_ms[oldest->host] && !own->store_is_out &&
           !other->store_is_out && own->store_delay_ns + other->store_delay_ns == 0;
}

/* The oldest member's database counts as the original, so the younger members give theirs up. */
static bool database_has_elder_on_copy(const life_t *life)
{
    for (uint32_t i = 0; i < record.lives_len && record.is_copy_harmful; i++) {
        if (life->opinions[i].is_member && database_has_copy(record.lives[i]->host) &&
            record.lives[i]->up_number <= life->up_number) {
            return true;
        }
    }
    return false;
}

static void database_check_kind(void *user, const troupe_kind_info_t *info)
{
    const life_t *life = user;
    const bool must_know = !record.is_copy_harmful || record_now() > unwitnessed_ms[life->index] + DATABASE_NOTICE_MS;
    if (record_check("durable", must_know && info->is_durable && info->shards_wanted > 0, EXCUSE_NONE)) {
        record_fail("durable", "node %u has a copy of the store, and offers %s", life->host, info->name);
    }
}

/* The stored stop outlives the restarts. The operator lifts it once no node that has lost commits is left. */
static void database_resume(troupe_node_t *node)
{
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        troupe_node_t *other = troupe_sim_node(record.sim, i);
        troupe_store_info_t info = {.size = sizeof(info)};
        const life_t *life = record.hosts[i].life;
        const bool is_stopping =
            other == NULL && life != NULL && !life->has_failed && life->was_up && life->state != TROUPE_NODE_STOPPED;
        const bool is_stopped_by_loss =
            other != NULL && troupe_store_info(other, &info) == TROUPE_OK && info.losses > 0 && info.has_failed;
        if (is_stopping || is_stopped_by_loss || (other != NULL && record.hosts[i].is_paused)) {
            return;
        }
    }
    (void)!troupe_store_resume(node);
}

bool database_must_restart(const trp_plan_player_t *player, uint32_t index)
{
    life_t *life = record.hosts[index].life;
    troupe_node_t *node = troupe_sim_node(record.sim, index);
    troupe_store_info_t info = {.size = sizeof(info)};
    if (node == NULL || record.hosts[index].is_paused || life->has_ended ||
        troupe_store_info(node, &info) != TROUPE_OK) {
        return false;
    }
    if (!trp_plan_has(player, TRP_FAULT_STORE_COPY, index) || !database_has_witness(life)) {
        unwitnessed_ms[life->index] = record_now();
    }
    if (trp_plan_has(player, TRP_FAULT_STORE_COPY, index)) {
        troupe_kinds(node, database_check_kind, life);
    }
    has_given_up[life->index] = info.has_failed;
    is_available[life->index] = info.is_available;
    if (life->doubts_store && !life->was_up && !trp_plan_has(player, TRP_FAULT_STORE_COPY, index)) {
        return true; /* Its log asks for a restart with the right URL. */
    }
    if (strstr(info.problem, "nobody has resumed") != NULL) {
        /* A copy lacks the members' later writes, so a node that reaches one stores a stop there. */
        const bool has_cause = database_may_lose() != EXCUSE_NONE || database_has_copy(index);
        if (record_check("refused", !has_cause, EXCUSE_NONE)) {
            record_fail("refused", "node %u finds a stop, but no commit was lost", index);
        }
        if (record.is_copy_harmful || !trp_plan_has(player, TRP_FAULT_STORE_COPY, index)) {
            database_resume(node); /* Nobody would resume a stale copy. */
        }
        return false;
    }
    /* A node must give up a copy, and a store that has lost the node's commits. */
    const trp_fault_t *copy = database_fault(TRP_FAULT_STORE_COPY);
    const bool must_give_up =
        life->began_ms < record.restored_ms ||
        (info.losses == 0 && strstr(info.problem, "older member") != NULL && database_has_elder_on_copy(life)) ||
        (database_has_copy(index) && life->began_ms <= copy->at_ms + copy->duration_ms);
    if (record_check("refused", has_given_up[life->index] && !must_give_up, database_may_lose())) {
        record_fail("refused", "node %u has given its store up: %s", index, info.problem);
    }
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        if (!has_given_up[life->index] || trp_plan_has(player, TRP_FAULT_STORE_COPY, i)) {
            return false;
        }
    }
    uint64_t *noticed = &noticed_ms[life->index];
    *noticed = *noticed != 0 ? *noticed : record_now();
    return record_now() >= *noticed + DATABASE_OPERATOR_MS;
}
