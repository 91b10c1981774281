/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Draws, prints and parses plans. */

#include "simulator/plan.h"

#include <inttypes.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/node.h>

#include "base/attr.h"
#include "base/random.h"
#include "simulator/program/program.h"

#define PLAN_FORMED_MS 4000u /* Without faults the cluster is up by then. */
#define PLAN_TIME_MS_MAX 3600000

static const char *const fault_names[FAULT_KINDS] = {
    "partition",   "cut",          "delay",      "bandwidth", "break",  "silence",  "pause",
    "crash",       "stop",         "loss",       "late",      "drift",  "dns-slow", "dns-fail",
    "store-delay", "store-outage", "store-loss", "reader",    "sender", "quit"};

static const struct {
    const char *name;
    size_t offset;
    uint32_t min;
    uint32_t max;
} settings[] = {
    {"nodes", offsetof(plan_t, nodes), 3, PLAN_NODES_MAX},
    {"seeds", offsetof(plan_t, seeds), 1, PLAN_NODES_MAX},
    {"strategy", offsetof(plan_t, strategy), 1, TROUPE_SPLIT_KEEP_ALL},
    {"form_quorum", offsetof(plan_t, form_quorum), 1, PLAN_NODES_MAX},
    {"dispatchers", offsetof(plan_t, dispatchers), 1, 8},
    {"names", offsetof(plan_t, names), 0, PLAN_NAMES_SEEDS_DNS},
    {"peers_file", offsetof(plan_t, peers_file), 0, 1},
    {"store", offsetof(plan_t, store), 0, 1},
    {"program", offsetof(plan_t, program), 0, 1},
};

/* ---- drawing --------------------------------------------------------------------------------- */

static uint32_t between(trp_random_t *random, uint32_t low, uint32_t high)
{
    return low + (uint32_t)trp_random_below(random, high - low + 1);
}

static bool one_in(trp_random_t *random, uint32_t chances)
{
    return trp_random_below(random, chances) == 0;
}

/* Mostly too short for the failure detector, about as long as it takes, or well beyond that. */
static uint32_t draw_duration(trp_random_t *random)
{
    static const uint32_t bounds[] = {50, 1500, 7000, 14000, 25000};
    uint32_t range = between(random, 0, TRP_ARRAY_LEN(bounds) - 2);
    return one_in(random, 40) ? 45000 : between(random, bounds[range], bounds[range + 1]);
}

static void draw_nodes(trp_random_t *random, const plan_t *plan, fault_t *fault)
{
    const uint32_t all = (1u << plan->nodes) - 1;
    const uint32_t one = 1u << (one_in(random, 4) ? 0 : between(random, 0, plan->nodes - 1));
    const uint32_t some = between(random, 1, all - 1);
    if (fault->kind >= FAULT_DNS_SLOW) {
        fault->from = one_in(random, 2) ? all : some;
    } else if (fault->kind >= FAULT_PAUSE) {
        fault->from = fault->kind != FAULT_LOSS && one_in(random, 5) ? some : one;
    } else {
        fault->from = one_in(random, 2) ? some : one;
        fault->to = all & ~fault->from;
        while (one_in(random, 3) && (fault->to & (fault->to - 1)) != 0) {
            uint32_t fewer = fault->to & ~(1u << between(random, 0, plan->nodes - 1));
            fault->to = fewer != 0 ? fewer : fault->to;
        }
    }
}

static int32_t draw_value(trp_random_t *random, fault_kind_t kind)
{
    switch (kind) {
    case FAULT_DELAY:
        return (int32_t)between(random, 5, one_in(random, 2) ? 60 : 600);
    case FAULT_BANDWIDTH:
        return (int32_t)between(random, 2000, one_in(random, 2) ? 20000 : 500000);
    case FAULT_DRIFT:
        return (int32_t)between(random, 0, 100000) - 50000;
    case FAULT_DNS_SLOW:
    case FAULT_DNS_FAIL:
        return (int32_t)between(random, 0, one_in(random, 2) ? 1000 : 20000);
    case FAULT_STORE_DELAY:
        return (int32_t)between(random, 5, one_in(random, 2) ? 500 : 4000);
    case FAULT_STORE_LOSS:
        return (int32_t)between(random, 1, one_in(random, 2) ? 3 : 30);
    default:
        return 0;
    }
}

/* The seeds must be able to found a cluster again, so at most one node is lost, of three seeds or more. */
static bool plan_allows(const plan_t *plan, fault_kind_t kind)
{
    for (uint32_t i = 0; i < plan->faults_len && kind == FAULT_LOSS; i++) {
        if (plan->faults[i].kind == FAULT_LOSS) {
            return false;
        }
    }
    return kind == FAULT_LOSS ? plan->seeds >= 3 : kind < FAULT_DNS_SLOW || plan->names;
}

static void draw_fault(trp_random_t *random, plan_t *plan, fault_kind_t kind)
{
    fault_t fault = {.kind = kind, .value = draw_value(random, kind)};
    fault.duration_ms = draw_duration(random);
    fault.at_ms = one_in(random, 10) ? between(random, 0, PLAN_FORMED_MS)
                                     : between(random, PLAN_FORMED_MS, 14000);
    if (plan->faults_len > 0 && one_in(random, 3)) { /* Right after another begins or ends. */
        const fault_t *other = &plan->faults[between(random, 0, plan->faults_len - 1)];
        bool is_at_end = one_in(random, 2) && other->at_ms + other->duration_ms < 25000;
        fault.at_ms = other->at_ms + (is_at_end ? other->duration_ms : 0) + between(random, 0, 300);
    }
    if (plan->faults_len > 0 && one_in(random, 5)) { /* While the split of the first is decided. */
        fault.at_ms = plan->faults[0].at_ms + between(random, 4200, 5200);
    }
    if (kind == FAULT_BREAK || kind == FAULT_SILENCE || kind == FAULT_LOSS ||
        kind == FAULT_STORE_LOSS) {
        fault.duration_ms = 0;
    }
    if (kind == FAULT_LATE || (kind == FAULT_LOSS && one_in(random, 4))) {
        fault.at_ms = 0;
    }
    draw_nodes(random, plan, &fault);
    plan->faults[plan->faults_len++] = fault;
}

/* A host's network fails: its store gets slow, and then it reaches neither the store nor its peers. */
static void draw_isolation(trp_random_t *random, plan_t *plan)
{
    const uint32_t one = 1u << between(random, 0, plan->nodes - 1);
    const uint32_t others = ((1u << plan->nodes) - 1) & ~one;
    const uint32_t slow_at_ms = between(random, PLAN_FORMED_MS, 10000);
    const uint32_t slow_ms = between(random, 1000, 4000);
    const uint32_t cut_ms = between(random, 5000, 12000);
    fault_t fault = {.kind = FAULT_STORE_DELAY,
                     .at_ms = slow_at_ms,
                     .duration_ms = slow_ms,
                     .from = one,
                     .value = (int32_t)between(random, 1000, 2900)};
    plan->faults[plan->faults_len++] = fault;
    fault = (fault_t){.kind = FAULT_STORE_OUTAGE,
                      .at_ms = slow_at_ms + slow_ms,
                      .duration_ms = cut_ms,
                      .from = one};
    plan->faults[plan->faults_len++] = fault;
    fault.kind = FAULT_PARTITION;
    fault.to = others;
    plan->faults[plan->faults_len++] = fault;
}

static void draw_store_faults(trp_random_t *random, plan_t *plan)
{
    plan->store = 1;
    for (uint32_t len = between(random, 0, 3); len > 0; len--) {
        draw_fault(random, plan,
                   (fault_kind_t)between(random, FAULT_STORE_DELAY, FAULT_STORE_LOSS));
    }
    /* Only with keep-all does such a host go on running. */
    if (one_in(random, plan->strategy == TROUPE_SPLIT_KEEP_ALL ? 2 : 16)) {
        draw_isolation(random, plan);
    }
}

plan_t plan_draw(uint64_t seed)
{
    static const troupe_split_policy_t strategies[] = {
        TROUPE_SPLIT_KEEP_MAJORITY, TROUPE_SPLIT_KEEP_MAJORITY, TROUPE_SPLIT_KEEP_MAJORITY,
        TROUPE_SPLIT_KEEP_MAJORITY, TROUPE_SPLIT_KEEP_MAJORITY, TROUPE_SPLIT_KEEP_ALL,
        TROUPE_SPLIT_KEEP_ALL,      TROUPE_SPLIT_KEEP_OLDEST,   TROUPE_SPLIT_STATIC_QUORUM,
        TROUPE_SPLIT_DOWN_ALL};
    trp_random_t random;
    trp_random_seed(&random, ~seed);
    plan_t plan = {.seed = seed, .nodes = between(&random, 3, PLAN_NODES_MAX)};
    plan.seeds = one_in(&random, 2) ? 3 : between(&random, 1, plan.nodes);
    plan.strategy = strategies[between(&random, 0, TRP_ARRAY_LEN(strategies) - 1)];
    plan.form_quorum = one_in(&random, 5) ? plan.seeds / 2 + 1 : 1;
    plan.dispatchers = between(&random, 1, 2);
    plan.names = one_in(&random, 3) ? PLAN_NAMES_HOSTS : 0;
    if (one_in(&random, 10)) {
        plan.names = PLAN_NAMES_SEEDS_DNS;
        plan.seeds = plan.nodes;
    }
    plan.peers_file = one_in(&random, 2);
    /* A plan with few kinds reaches states that a mix of all kinds would hide. */
    fault_kind_t kinds[5];
    const uint32_t kinds_len = between(&random, 2, TRP_ARRAY_LEN(kinds));
    for (uint32_t i = 0; i < kinds_len; i++) {
        kinds[i] = (fault_kind_t)between(&random, 0, FAULT_DNS_FAIL);
    }
    if (one_in(&random, 2)) {
        kinds[0] = one_in(&random, 2) ? FAULT_PARTITION : FAULT_CRASH;
    }
    if (plan.names && one_in(&random, 2)) {
        kinds[1] = one_in(&random, 2) ? FAULT_DNS_SLOW : FAULT_DNS_FAIL;
    }
    for (uint32_t len = between(&random, 1, 8); plan.faults_len < len;) {
        fault_kind_t kind = kinds[between(&random, 0, kinds_len - 1)];
        draw_fault(&random, &plan, plan_allows(&plan, kind) ? kind : FAULT_PARTITION);
    }
    draw_store_faults(&random, &plan);
    return plan;
}

static void draw_step(trp_random_t *random, plan_t *plan, fault_kind_t kind, uint32_t topic)
{
    uint32_t digits[STEP_DIGITS];
    for (uint32_t i = 0; i < STEP_DIGITS; i++) { /* 0 is the plainest choice. */
        digits[i] = one_in(random, 3) ? 0 : between(random, 0, step_choices(kind, i) - 1);
    }
    digits[STEP_TOPIC] = topic;
    fault_t step = {.kind = kind, .at_ms = between(random, 200, 3000)};
    step.duration_ms = between(random, 1, one_in(random, 4) ? 20 : 4000);
    step.from = 1u << between(random, 0, plan->nodes - 1);
    if (kind == FAULT_READER && (plan->faults_len == 0 || one_in(random, 3))) {
        step.at_ms = 0;
        step.duration_ms = 0;
    }
    for (uint32_t i = 0; i < STEP_DIGITS; i++) {
        step.value = step.value * 10 + (int32_t)digits[i];
    }
    plan->faults[plan->faults_len++] = step;
}

/* Most steps share a topic, so that they meet. */
plan_t plan_draw_program(uint64_t seed)
{
    trp_random_t random;
    trp_random_seed(&random, ~seed);
    plan_t plan = {.seed = seed,
                   .nodes = 3,
                   .seeds = 3,
                   .strategy = TROUPE_SPLIT_KEEP_MAJORITY,
                   .form_quorum = 1,
                   .dispatchers = between(&random, 1, 3),
                   .program = 1};
    const uint32_t topic = between(&random, 0, TOPICS - 1);
    const uint32_t readers = between(&random, 1, 8);
    for (uint32_t len = readers + between(&random, 1, 3); plan.faults_len < len;) {
        draw_step(&random, &plan, plan.faults_len < readers ? FAULT_READER : FAULT_SENDER,
                  one_in(&random, 6) ? between(&random, 0, TOPICS - 1) : topic);
    }
    if (one_in(&random, 3)) {
        draw_step(&random, &plan, FAULT_QUIT, 0);
        fault_t *quit = &plan.faults[plan.faults_len - 1];
        quit->at_ms = quit[-1].at_ms + between(&random, 0, quit[-1].duration_ms); /* Under load. */
    }
    return plan;
}

/* ---- text ------------------------------------------------------------------------------------ */

static void print_nodes(uint32_t nodes, FILE *out)
{
    for (uint32_t i = 0; i < PLAN_NODES_MAX; i++) {
        if ((nodes >> i & 1) != 0) {
            (void)fprintf(out, "%u", i);
        }
    }
}

void plan_print_fault(const fault_t *fault, FILE *out)
{
    (void)fprintf(out, "%s@%u+%u:", fault_names[fault->kind], fault->at_ms, fault->duration_ms);
    print_nodes(fault->from, out);
    (void)fputc('/', out);
    print_nodes(fault->to, out);
    (void)fprintf(out, "=%d", fault->value);
}

void plan_print(const plan_t *plan, FILE *out)
{
    (void)fprintf(out, "seed=%" PRIu64, plan->seed);
    for (size_t i = 0; i < TRP_ARRAY_LEN(settings); i++) {
        uint32_t value = 0;
        memcpy(&value, (const char *)plan + settings[i].offset, sizeof(value));
        (void)fprintf(out, " %s=%u", settings[i].name, value);
    }
    for (uint32_t i = 0; i < plan->faults_len; i++) {
        (void)fputc(' ', out);
        plan_print_fault(&plan->faults[i], out);
    }
}

/* The take functions move *text past what they have read, and return whether it was there. */
static bool take_word(const char **text, const char *word)
{
    bool is_there = strncmp(*text, word, strlen(word)) == 0;
    *text += is_there ? strlen(word) : 0;
    return is_there;
}

static bool take_number(const char **text, const char *before, int64_t min, int64_t max, void *out)
{
    char *end = NULL;
    if (!take_word(text, before)) {
        return false;
    }
    const int64_t number = strtoll(*text, &end, 10);
    const int32_t narrow = (int32_t)number;
    bool is_good = end != *text && number >= min && number <= max;
    memcpy(out, &narrow, sizeof(narrow));
    *text = end;
    return is_good;
}

static bool take_nodes(const char **text, const char *before, uint32_t len, uint32_t *ret_nodes)
{
    bool is_there = take_word(text, before);
    for (; **text >= '0' && **text < (char)('0' + len); ++*text) {
        *ret_nodes |= 1u << (**text - '0');
    }
    return is_there;
}

static bool take_fault(const char **text, uint32_t nodes, fault_t *fault)
{
    while (fault->kind < FAULT_KINDS && !take_word(text, fault_names[fault->kind])) {
        fault->kind++;
    }
    const int64_t min = fault->kind == FAULT_DRIFT ? -500000 : 0;
    return fault->kind < FAULT_KINDS &&
           take_number(text, "@", 0, PLAN_TIME_MS_MAX, &fault->at_ms) &&
           take_number(text, "+", 0, PLAN_TIME_MS_MAX, &fault->duration_ms) &&
           take_nodes(text, ":", nodes, &fault->from) && take_nodes(text, "/", nodes, &fault->to) &&
           take_number(text, "=", min, 500000, &fault->value);
}

bool plan_parse(const char *text, plan_t *ret_plan)
{
    plan_t plan = {0};
    char *end = NULL;
    bool is_good = take_word(&text, "seed=");
    plan.seed = strtoull(text, &end, 10);
    text = end;
    for (size_t i = 0; i < TRP_ARRAY_LEN(settings) && is_good; i++) {
        const char *next = text;
        if (settings[i].offset >= offsetof(plan_t, store) &&
            !(take_word(&next, " ") && take_word(&next, settings[i].name) && *next == '=')) {
            continue;
        }
        is_good = take_word(&text, " ") && take_word(&text, settings[i].name) &&
                  take_number(&text, "=", settings[i].min, settings[i].max,
                              (char *)&plan + settings[i].offset);
    }
    while (is_good && take_word(&text, " ")) {
        is_good = plan.faults_len < PLAN_FAULTS_MAX &&
                  take_fault(&text, plan.nodes, &plan.faults[plan.faults_len++]) &&
                  (plan.program ? step_is_valid(&plan.faults[plan.faults_len - 1])
                                : plan.faults[plan.faults_len - 1].kind < FAULT_READER);
    }
    *ret_plan = plan;
    return is_good && plan.seeds <= plan.nodes && (*text == '\0' || *text == '\n');
}
