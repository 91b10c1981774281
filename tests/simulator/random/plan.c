/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Draws, prints and parses plans. */

#include "simulator/random/plan.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/node.h>

#include "base/attr.h"
#include "base/random.h"
#include "simulator/random/cloud.h"
#include "simulator/random/database.h"
#include "simulator/random/program/program.h"
#include "simulator/random/restarts.h"

static const char *const step_names[] = {"reader", "sender", "quit",   "watcher", "client",
                                         "feeder", "crowd",  "screen", NULL};

static const struct {
    const char *name;
    size_t offset;
    uint32_t min;
    uint32_t max;
} settings[] = {
    {"nodes", offsetof(plan_t, nodes), 2, PLAN_NODES_MAX},
    {"seeds", offsetof(plan_t, seeds), 1, PLAN_NODES_MAX},
    {"strategy", offsetof(plan_t, strategy), 1, TROUPE_SPLIT_LEASE},
    {"form_quorum", offsetof(plan_t, form_quorum), 1, PLAN_NODES_MAX},
    {"dispatchers", offsetof(plan_t, dispatchers), 1, PLAN_DISPATCHERS_MAX},
    {"names", offsetof(plan_t, names), 0, PLAN_NAMES_FOREIGN},
    {"peers_file", offsetof(plan_t, peers_file), 0, 1},
    {"store", offsetof(plan_t, store), 0, 1},
    {"program", offsetof(plan_t, program), 0, 1},
    {"window_kib", offsetof(plan_t, window_kib), 0, 4096},
    {"memory_mib", offsetof(plan_t, memory_mib), 0, 1024},
    {"direct", offsetof(plan_t, direct), 0, PLAN_DIRECT_ALL},
    {"guests", offsetof(plan_t, guests), 0, PLAN_NODES_MAX - 1},
    {"reach", offsetof(plan_t, reach), 0, UINT32_MAX},
    {"jobs", offsetof(plan_t, jobs), 0, 1},
    {"feeds", offsetof(plan_t, feeds), 0, 1},
    {"last", offsetof(plan_t, last), 0, 1},
};

/* ---- reach ----------------------------------------------------------------------------------- */

troupe_err_t plan_set_reach(troupe_sim_t *sim, uint32_t index, uint32_t servers, uint32_t nodes, plan_reach_t reach)
{
    const bool drops = reach == PLAN_REACH_DROPS_ALL || reach == PLAN_REACH_DROPS_GUESTS;
    const troupe_sim_firewall_t rule = drops ? TROUPE_SIM_DROP : TROUPE_SIM_REJECT;
    if (reach <= PLAN_REACH_NAT) {
        return troupe_sim_nat(sim, index, reach == PLAN_REACH_NAT);
    }
    if (reach <= PLAN_REACH_REJECTS_ALL) {
        return troupe_sim_firewall(sim, TROUPE_SIM_ALL, index, rule);
    }
    troupe_err_t err = TROUPE_OK;
    for (uint32_t from = servers; from < nodes && err == TROUPE_OK; from++) {
        err = troupe_sim_firewall(sim, from, index, rule);
    }
    return err;
}

static bool reach_is_valid(const plan_t *plan)
{
    uint32_t rest = plan->reach;
    for (uint32_t i = 0; i < plan->guests && rest % 10 < PLAN_REACH_LEN; i++) {
        rest /= 10;
    }
    return rest == 0;
}

/* ---- drawing --------------------------------------------------------------------------------- */

/* Half of the seeds have direct lanes, mostly on all nodes. */
static uint32_t draw_direct(uint64_t seed)
{
    trp_random_t random;
    trp_random_seed(&random, seed ^ UINT32_MAX);
    if (trp_plan_one_in(&random, 2)) {
        return 0;
    }
    return trp_plan_one_in(&random, 4) ? trp_plan_between(&random, 1, PLAN_DIRECT_ALL) : PLAN_DIRECT_ALL;
}

/* The seeds must be able to found a cluster again, so at most one node is lost, of three seeds or more. */
static bool plan_allows(const plan_t *plan, trp_fault_kind_t kind)
{
    for (uint32_t i = 0; i < plan->faults.len && kind == TRP_FAULT_LOSS; i++) {
        if (plan->faults.items[i].kind == TRP_FAULT_LOSS) {
            return false;
        }
    }
    return kind == TRP_FAULT_LOSS ? plan->seeds >= 3 : kind < TRP_FAULT_DNS_SLOW || plan->names;
}

/* A host's network fails: its store gets slow, and then it reaches neither the store nor its peers. */
static void draw_isolation(trp_random_t *random, plan_t *plan)
{
    const uint32_t one = 1u << trp_plan_between(random, 0, plan->nodes - 1);
    const uint32_t others = ((1u << plan->nodes) - 1) & ~one;
    const uint32_t slow_at_ms = trp_plan_between(random, TRP_PLAN_FORMED_MS, 10000);
    const uint32_t slow_ms = trp_plan_between(random, 1000, 4000);
    const uint32_t cut_ms = trp_plan_between(random, 5000, 12000);
    trp_fault_t fault = {.kind = TRP_FAULT_STORE_DELAY,
                         .at_ms = slow_at_ms,
                         .duration_ms = slow_ms,
                         .from = one,
                         .value = (int32_t)trp_plan_between(random, 1000, 2900)};
    plan->faults.items[plan->faults.len++] = fault;
    fault = (trp_fault_t){
        .kind = TRP_FAULT_STORE_OUTAGE, .at_ms = slow_at_ms + slow_ms, .duration_ms = cut_ms, .from = one};
    plan->faults.items[plan->faults.len++] = fault;
    fault.kind = TRP_FAULT_PARTITION;
    fault.to = others;
    plan->faults.items[plan->faults.len++] = fault;
}

/* A seed is cut off from everything and runs on, while a node starts at its address on another machine. To the members,
 * that looks like a restart. The guarantees assume that this does not happen. It must still do no harm if the old process
 * is alone against a majority, so four seeds leave three servers. */
static void draw_moved_address(trp_random_t *random, plan_t *plan)
{
    const uint32_t index = trp_plan_between(random, 0, 2);
    const uint32_t old = 1u << index;
    const uint32_t next = 1u << (index + trp_plan_between(random, 1, 2)) % 3;
    const uint32_t at_ms = trp_plan_between(random, 10000, 14000);
    const uint32_t cut_ms = trp_plan_between(random, 2000, 8000);
    plan->nodes = plan->nodes > 4 ? plan->nodes : 4;
    plan->seeds = 4;
    plan->form_quorum = 1;
    plan->names = 0;
    plan->faults =
        (trp_plan_t){5,
                     {{TRP_FAULT_STOP, at_ms - 4000, 4000, .from = next},
                      {TRP_FAULT_PARTITION, at_ms, cut_ms, .from = old, .to = ((1u << plan->nodes) - 1) & ~old},
                      {TRP_FAULT_STORE_OUTAGE, at_ms, cut_ms, .from = old},
                      {TRP_FAULT_READDRESS, at_ms, .from = old | next},
                      {TRP_FAULT_CRASH, at_ms + cut_ms - 1, 100, .from = old}}};
}

/* A supervisor restarts a node at once, during another fault. */
static void draw_quick_restart(trp_random_t *random, plan_t *plan)
{
    trp_plan_draw_fault(random, &plan->faults, plan->nodes, TRP_FAULT_CRASH);
    plan->faults.items[plan->faults.len - 1].duration_ms = trp_plan_between(random, 1, 300);
}

static void draw_store_faults(trp_random_t *random, plan_t *plan)
{
    plan->store = 1;
    for (uint32_t len = trp_plan_between(random, 0, 3); len > 0; len--) {
        trp_plan_draw_fault(random, &plan->faults, plan->nodes,
                            (trp_fault_kind_t)trp_plan_between(random, TRP_FAULT_STORE_DELAY, TRP_FAULT_STORE_LOSS));
    }
    /* Only with keep-all does such a host go on running. */
    if (trp_plan_one_in(random, plan->strategy == TROUPE_SPLIT_KEEP_ALL ? 2 : 16)) {
        draw_isolation(random, plan);
    }
    database_draw(random, plan);
}

static plan_t draw_servers(uint64_t seed, plan_lease_t lease)
{
    static const troupe_split_policy_t strategies[] = {
        TROUPE_SPLIT_KEEP_MAJORITY, TROUPE_SPLIT_KEEP_MAJORITY, TROUPE_SPLIT_KEEP_MAJORITY, TROUPE_SPLIT_KEEP_MAJORITY,
        TROUPE_SPLIT_KEEP_MAJORITY, TROUPE_SPLIT_KEEP_ALL,      TROUPE_SPLIT_KEEP_ALL,      TROUPE_SPLIT_KEEP_OLDEST,
        TROUPE_SPLIT_STATIC_QUORUM, TROUPE_SPLIT_DOWN_ALL};
    trp_random_t random;
    trp_random_seed(&random, ~seed);
    plan_t plan = {.seed = seed,
                   .direct = draw_direct(seed),
                   .jobs = seed % 3 == 1,
                   .feeds = seed % 3 == 2,
                   .last = seed % 3 == 0,
                   .nodes = trp_plan_between(&random, 3, PLAN_NODES_MAX)};
    plan.seeds = trp_plan_one_in(&random, 2) ? 3 : trp_plan_between(&random, 1, plan.nodes);
    if (seed % 10 == 2) {
        plan.nodes = 2;
        plan.seeds = trp_plan_one_in(&random, 4) ? 1 : 2;
    }
    plan.strategy = strategies[trp_plan_between(&random, 0, TRP_ARRAY_LEN(strategies) - 1)];
    plan.form_quorum = trp_plan_one_in(&random, 5) ? plan.seeds / 2 + 1 : 1;
    plan.dispatchers = trp_plan_between(&random, 1, 2);
    plan.names = trp_plan_one_in(&random, 3) ? PLAN_NAMES_HOSTS : 0;
    if (trp_plan_one_in(&random, 10)) {
        plan.names = PLAN_NAMES_SEEDS_DNS;
        plan.seeds = plan.nodes;
    }
    plan.peers_file = trp_plan_one_in(&random, 2);
    /* A plan with few kinds reaches states that a mix of all kinds would hide. */
    trp_fault_kind_t kinds[5];
    const uint32_t kinds_len = trp_plan_between(&random, 2, TRP_ARRAY_LEN(kinds));
    for (uint32_t i = 0; i < kinds_len; i++) {
        kinds[i] = (trp_fault_kind_t)trp_plan_between(&random, 0, TRP_FAULT_DNS_FAIL);
    }
    if (trp_plan_one_in(&random, 2)) {
        kinds[0] = trp_plan_one_in(&random, 2) ? TRP_FAULT_PARTITION : TRP_FAULT_CRASH;
    }
    if (plan.names && trp_plan_one_in(&random, 2)) {
        kinds[1] = trp_plan_one_in(&random, 2) ? TRP_FAULT_DNS_SLOW : TRP_FAULT_DNS_FAIL;
    }
    for (uint32_t len = trp_plan_between(&random, 1, 8); plan.faults.len < len;) {
        trp_fault_kind_t kind = kinds[trp_plan_between(&random, 0, kinds_len - 1)];
        trp_plan_draw_fault(&random, &plan.faults, plan.nodes, plan_allows(&plan, kind) ? kind : TRP_FAULT_PARTITION);
    }
    if (seed % 5 < 2) {
        cloud_draw(&random, &plan);
    } else if (plan.nodes > 2 && trp_plan_one_in(&random, 5)) {
        cloud_draw_lost_majority(&random, &plan);
    }
    draw_store_faults(&random, &plan);
    if (trp_plan_one_in(&random, 10) && plan.faults.items[0].duration_ms > 0 &&
        plan.faults.items[0].kind != TRP_FAULT_STOP) {
        plan.faults.items[0].duration_ms += 25000; /* Long enough to check availability. */
    }
    if (lease == PLAN_LEASE_ALWAYS || (lease == PLAN_LEASE_SOMETIMES && trp_plan_one_in(&random, 4))) {
        plan.strategy = TROUPE_SPLIT_LEASE;
    }
    if (seed % 10 == 7 && plan.strategy == TROUPE_SPLIT_KEEP_MAJORITY) {
        restarts_draw_tie(&random, &plan);
    } else if (seed % 10 == 3 || seed % 10 == 5) {
        restarts_draw(&random, &plan);
    } else if (trp_plan_one_in(&random, 24)) {
        draw_moved_address(&random, &plan);
    } else if (trp_plan_one_in(&random, 6)) {
        draw_quick_restart(&random, &plan);
    }
    return plan;
}

/* No seed may lead to a guest. */
static uint32_t plan_guests_max(const plan_t *plan)
{
    return plan->names != PLAN_NAMES_BALANCER ? plan->nodes - plan->seeds : 0;
}

/* In a quarter of the seeds all guests are open, and in another quarter all have one other reach. */
static uint32_t draw_reach(uint64_t seed, uint32_t guests)
{
    trp_random_t random;
    trp_random_seed(&random, seed ^ UINT8_MAX);
    const uint32_t choice = trp_plan_between(&random, 0, 3);
    const uint32_t common = trp_plan_between(&random, PLAN_REACH_NAT, PLAN_REACH_LEN - 1);
    uint32_t reach = 0;
    for (uint32_t i = 0; i < guests && choice > 0; i++) {
        reach = 10 * reach + (choice == 1 ? common : trp_plan_between(&random, 0, PLAN_REACH_LEN - 1));
    }
    return reach;
}

plan_t plan_draw(uint64_t seed, plan_lease_t lease, bool needs_guests)
{
    trp_random_t random;
    trp_random_seed(&random, seed ^ UINT16_MAX);
    plan_t plan = draw_servers(seed, lease);
    while (needs_guests && plan_guests_max(&plan) == 0) {
        plan = draw_servers(trp_random_next(&random), lease);
        plan.seed = seed;
    }
    if (plan_guests_max(&plan) > 0 && (needs_guests || trp_plan_one_in(&random, 3))) {
        plan.guests = trp_plan_between(&random, 1, plan_guests_max(&plan));
        plan.reach = draw_reach(seed, plan.guests);
    }
    return plan;
}

static void draw_step(trp_random_t *random, plan_t *plan, uint32_t kind, uint32_t topic)
{
    uint32_t digits[STEP_DIGITS];
    for (uint32_t i = 0; i < STEP_DIGITS; i++) { /* 0 is the plainest choice. */
        digits[i] = trp_plan_one_in(random, 3) ? 0 : trp_plan_between(random, 0, step_choices(kind, i) - 1);
    }
    digits[STEP_TOPIC] = topic;
    if (kind == PLAN_SENDER && !trp_plan_one_in(random, 6)) {
        digits[STEP_POLICY] = 0; /* Large bodies take long to simulate. */
    }
    trp_fault_t step = {.kind = kind, .at_ms = trp_plan_between(random, 200, 3000)};
    step.duration_ms = trp_plan_between(random, 1, trp_plan_one_in(random, 4) ? 20 : 4000);
    step.from = 1u << trp_plan_between(random, 0, plan->nodes - 1);
    if (kind == PLAN_READER && (plan->faults.len == 0 || trp_plan_one_in(random, 3))) {
        step.at_ms = 0;
        step.duration_ms = 0;
    }
    for (uint32_t i = 0; i < STEP_DIGITS; i++) {
        step.value = step.value * 10 + (int32_t)digits[i];
    }
    plan->faults.items[plan->faults.len++] = step;
}

/* Hinders or ends one node while the last step runs. */
static void draw_program_fault(trp_random_t *random, plan_t *plan, const trp_fault_t *step, bool is_fatal)
{
    static const trp_fault_kind_t mild[] = {TRP_FAULT_PARTITION, TRP_FAULT_CUT, TRP_FAULT_BREAK, TRP_FAULT_PAUSE};
    trp_fault_t fault = {.kind = mild[trp_plan_between(random, 0, TRP_ARRAY_LEN(mild) - 1)]};
    fault.at_ms = step->at_ms + trp_plan_between(random, 0, step->duration_ms);
    fault.duration_ms = trp_plan_between(random, 1, PROGRAM_MILD_MS);
    if (is_fatal) {
        fault.kind = trp_plan_one_in(random, 3) ? TRP_FAULT_PARTITION : TRP_FAULT_LOSS;
        fault.duration_ms = 30000;
    }
    fault.from = 1u << trp_plan_between(random, 0, plan->nodes - 1);
    fault.to = fault.kind < TRP_FAULT_PAUSE ? ((1u << plan->nodes) - 1) & ~fault.from : 0;
    if (!is_fatal && trp_plan_one_in(random, 3)) {
        fault = (trp_fault_t){.kind = TRP_FAULT_BLACKOUT, .at_ms = fault.at_ms, .from = (1u << plan->nodes) - 1};
        fault.duration_ms = trp_plan_between(random, PROGRAM_MILD_MS, PROGRAM_BLACKOUT_MS);
    }
    plan->faults.items[plan->faults.len++] = fault;
}

/* At most one node ends, so that the others keep their majority. */
static void draw_program_end(trp_random_t *random, plan_t *plan)
{
    const trp_fault_t *sender = &plan->faults.items[plan->faults.len - 1];
    const uint32_t choice = trp_plan_between(random, 0, 8);
    if (choice < 3) {
        draw_step(random, plan, PLAN_QUIT, 0);
        plan->faults.items[plan->faults.len - 1].at_ms =
            sender->at_ms + trp_plan_between(random, 0, sender->duration_ms);
    } else if (choice < 5) {
        draw_program_fault(random, plan, sender, choice == 4);
    }
}

static void draw_budgets(trp_random_t *random, plan_t *plan)
{
    if (trp_plan_one_in(random, 2)) {
        plan->window_kib = trp_plan_one_in(random, 2) ? 64 : trp_plan_between(random, 65, 1024);
    }
    if (trp_plan_one_in(random, 2)) {
        plan->memory_mib = trp_plan_one_in(random, 2) ? 64 : trp_plan_between(random, 65, 128);
    }
    if (trp_plan_one_in(random, 6)) {
        plan->dispatchers = trp_plan_between(random, 4, PLAN_DISPATCHERS_MAX);
    }
}

/* Crowds start together. Beside them, a thread publishes another topic to a quick reader. */
static void draw_crowds(trp_random_t *random, plan_t *plan)
{
    trp_fault_t *steps = plan->faults.items;
    draw_step(random, plan, PLAN_READER, TOPIC_NEWS);
    draw_step(random, plan, PLAN_SENDER, TOPIC_NEWS);
    steps[0].value = 0;
    steps[1].value = SENDER_PORT * (int32_t)step_unit(STEP_STYLE);
    steps[1].duration_ms = 3000;
    for (uint32_t len = trp_plan_between(random, 1, 3); len > 0; len--) {
        draw_step(random, plan, PLAN_CROWD, trp_plan_between(random, 0, PROGRAM_NODES));
        steps[plan->faults.len - 1].at_ms = steps[1].at_ms;
        steps[plan->faults.len - 1].duration_ms =
            trp_plan_one_in(random, 8) ? trp_plan_between(random, 20, 100) : trp_plan_between(random, 1, 5);
    }
}

/* Most steps share a topic, so that they meet. */
plan_t plan_draw_program(uint64_t seed)
{
    trp_random_t random;
    trp_random_seed(&random, ~seed);
    plan_t plan = {.seed = seed,
                   .direct = draw_direct(seed),
                   .nodes = 3,
                   .seeds = 3,
                   .strategy = TROUPE_SPLIT_KEEP_MAJORITY,
                   .form_quorum = 1,
                   .dispatchers = trp_plan_between(&random, 1, 3),
                   .program = 1};
    draw_budgets(&random, &plan);
    if (seed % 4 == 0) {
        draw_crowds(&random, &plan);
        return plan;
    }
    const uint32_t topic = trp_plan_between(&random, 0, TOPICS - 1);
    const uint32_t readers = trp_plan_between(&random, 1, 8);
    for (uint32_t len = readers + trp_plan_between(&random, 1, 3); plan.faults.len < len;) {
        draw_step(&random, &plan, plan.faults.len < readers ? PLAN_READER : PLAN_SENDER,
                  trp_plan_one_in(&random, 6) ? trp_plan_between(&random, 0, TOPICS - 1) : topic);
    }
    draw_program_end(&random, &plan);
    if (trp_plan_one_in(&random, 3)) {
        draw_step(&random, &plan, PLAN_WATCHER, 0);
    }
    const uint32_t server = trp_plan_between(&random, 0, plan.nodes - 1);
    for (uint32_t len = trp_plan_one_in(&random, 10) ? 3 : 0; len > 0; len--) {
        draw_step(&random, &plan, PLAN_CLIENT, server);
    }
    if (trp_plan_one_in(&random, 20)) {
        draw_step(&random, &plan, PLAN_FEEDER, trp_plan_between(&random, 0, plan.nodes - 1));
    }
    if (trp_plan_one_in(&random, 4)) {
        draw_step(&random, &plan, PLAN_SCREEN, 0);
    }
    return plan;
}

/* ---- text ------------------------------------------------------------------------------------ */

static void print_faults(const trp_plan_t *faults, FILE *out)
{
    char text[TROUPE_SIM_PLAN_SIZE];
    trp_plan_format(faults, step_names, text);
    (void)fputs(text, out);
}

void plan_print_fault(const trp_fault_t *fault, FILE *out)
{
    print_faults(&(trp_plan_t){1, {*fault}}, out);
}

void plan_print(const plan_t *plan, FILE *out)
{
    (void)fprintf(out, "seed=%" PRIu64, plan->seed);
    for (size_t i = 0; i < TRP_ARRAY_LEN(settings); i++) {
        uint32_t value = 0;
        memcpy(&value, (const char *)plan + settings[i].offset, sizeof(value));
        const uint32_t digits = settings[i].offset == offsetof(plan_t, reach) ? plan->guests : 1;
        if (value > 0 || settings[i].offset < offsetof(plan_t, guests)) {
            (void)fprintf(out, " %s=%0*u", settings[i].name, (int)digits, value);
        }
    }
    (void)fputs(plan->faults.len > 0 ? " " : "", out);
    print_faults(&plan->faults, out);
}

/* Moves *text past "NAME=NUMBER" and a space, if that is there. */
static bool take_setting(const char **text, const char *name, uint64_t *ret_value)
{
    const size_t size = strlen(name);
    char *end = NULL;
    if (strncmp(*text, name, size) != 0 || (*text)[size] != '=') {
        return false;
    }
    *ret_value = strtoull(*text + size + 1, &end, 10);
    *text = end + (*end == ' ');
    return end[-1] != '=';
}

bool plan_parse(const char *text, plan_t *ret_plan)
{
    plan_t plan = {0};
    bool is_good = take_setting(&text, "seed", &plan.seed);
    for (size_t i = 0; i < TRP_ARRAY_LEN(settings) && is_good; i++) {
        uint64_t value = 0;
        is_good = (take_setting(&text, settings[i].name, &value) || settings[i].offset >= offsetof(plan_t, store)) &&
                  value >= settings[i].min && value <= settings[i].max;
        memcpy((char *)&plan + settings[i].offset, &(uint32_t){(uint32_t)value}, sizeof(uint32_t));
    }
    is_good = is_good && trp_plan_parse(text, plan.nodes, plan.program ? step_names : NULL, &plan.faults);
    for (uint32_t i = 0; i < plan.faults.len && plan.program; i++) {
        is_good = is_good && step_is_valid(&plan.faults.items[i]);
    }
    *ret_plan = plan;
    return is_good && plan.seeds + plan.guests <= plan.nodes && reach_is_valid(&plan) &&
           (plan.store || plan.strategy != TROUPE_SPLIT_LEASE);
}
