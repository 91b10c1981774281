/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "simulator/database.h"

#include <string.h>

#define DATABASE_OPERATOR_MS 3000u /* Until a restart. */
#define DATABASE_STOP_MS 3000u
#define DATABASE_SLOW_MS 1000 /* With such a delay, a node no longer commits once a second. */

static uint64_t noticed_ms[RECORD_LIVES_MAX];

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
        database_add(random, plan, TRP_FAULT_STORE_COPY)->from =
            1u << trp_plan_between(random, 0, plan->nodes - 1);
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

/* Whether only nodes that start later get the copy, and an older member can always vouch for the original. */
static bool database_copy_is_harmless(const trp_fault_t *copy)
{
    for (uint32_t i = 0; i < record.plan->faults.len; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        if (fault != copy && fault->kind != TRP_FAULT_BREAK && fault->kind != TRP_FAULT_DRIFT &&
            fault->kind != TRP_FAULT_STORE_LOSS && fault->kind != TRP_FAULT_STORE_FULL &&
            (fault->kind != TRP_FAULT_STOP || fault->from != copy->from)) {
            return false;
        }
    }
    for (uint32_t i = 0; i < record.lives_len; i++) {
        const life_t *life = record.lives[i];
        if ((copy->from >> life->host & 1) != 0 && life->began_ms <= copy->at_ms &&
            life->state != TROUPE_NODE_STOPPED) {
            return false;
        }
    }
    return copy->at_ms >= 2 * TRP_PLAN_FORMED_MS;
}

/* It is judged as the copy is made. */
static excuse_t database_copy_excuse(void)
{
    return excuse_if(record.is_copy_harmful, EXCUSE_COPY);
}

void database_on_begin(const trp_fault_t *fault)
{
    record.is_copy_harmful |=
        fault->kind == TRP_FAULT_STORE_COPY && !database_copy_is_harmless(fault);
}

static bool database_has_copy(uint32_t host)
{
    const trp_fault_t *copy = database_fault(TRP_FAULT_STORE_COPY);
    return copy != NULL && (copy->from >> host & 1) != 0 && record_now() >= copy->at_ms;
}

excuse_t database_may_use_copy(const life_t *life)
{
    return excuse_if(database_has_copy(life->host), database_copy_excuse());
}

excuse_t database_may_lose(void)
{
    return excuse_either(database_copy_excuse(),
                         excuse_if(record.restored_ms != 0, EXCUSE_RESTORE));
}

excuse_t database_may_miss_restore(void)
{
    const trp_fault_t *restore = database_fault(TRP_FAULT_STORE_RESTORE);
    for (uint32_t i = 0; i < record.plan->faults.len && record.restored_ms != 0; i++) {
        const trp_fault_t *fault = &record.plan->faults.items[i];
        const bool holds_commits =
            fault->kind == TRP_FAULT_STORE_OUTAGE ||
            (fault->kind == TRP_FAULT_STORE_DELAY && fault->value >= DATABASE_SLOW_MS);
        if (holds_commits && fault->at_ms <= restore->at_ms &&
            fault->at_ms + fault->duration_ms >= record.restored_ms) {
            return EXCUSE_RESTORE;
        }
    }
    return EXCUSE_NONE;
}

/* ---- the operator ---------------------------------------------------------------------------- */

static void database_check_kind(void *user, const troupe_kind_info_t *info)
{
    const life_t *life = user;
    if (record_check("durable", info->is_durable && info->shards_wanted > 0,
                     database_copy_excuse())) {
        record_fail("durable", "node %u has a copy of the store, and offers %s", life->host,
                    info->name);
    }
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
    if (trp_plan_has(player, TRP_FAULT_STORE_COPY, index)) {
        troupe_kinds(node, database_check_kind, life);
    }
    const bool has_given_up = info.has_failed || strstr(info.problem, "older member") != NULL;
    /* A node must give up a copy, and a store that has lost the node's commits. */
    const trp_fault_t *copy = database_fault(TRP_FAULT_STORE_COPY);
    const bool must_give_up =
        life->began_ms < record.restored_ms ||
        (database_has_copy(index) && life->began_ms <= copy->at_ms + copy->duration_ms);
    if (record_check("refused", has_given_up && !must_give_up, database_may_lose())) {
        record_fail("refused", "node %u has given its store up: %s", index, info.problem);
    }
    for (uint32_t i = 0; i < record.plan->nodes; i++) {
        if (!has_given_up || trp_plan_has(player, TRP_FAULT_STORE_COPY, i)) {
            return false;
        }
    }
    uint64_t *noticed = &noticed_ms[life->index];
    *noticed = *noticed != 0 ? *noticed : record_now();
    return record_now() >= *noticed + DATABASE_OPERATOR_MS;
}
