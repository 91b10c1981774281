/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* troupe-sim: runs plans, each in a process of its own, and shrinks those that fail. scripts/sim
 * builds it, and documents its options. */

#include <getopt.h>
#include <inttypes.h>
#include <malloc.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "simulator/random/fleet.h"
#include "simulator/random/program/program.h"
#include "simulator/random/record.h"
#include "simulator/random/run.h"
#include "simulator/random/scale.h"

/* Ends a run that spins. With sanitizers and coverage, a run can take 40 times as long. */
#ifdef __SANITIZE_ADDRESS__
#define MAIN_CPU_S_MAX 600u
#else
#define MAIN_CPU_S_MAX 60u
#endif
#define MAIN_TWICE_EVERY 16u /* Such a seed runs again with another heap, and is torn down. */
#define MAIN_JOBS_MAX 256u
#define MAIN_USAGE 2

typedef struct options {
    uint64_t first_seed;
    uint64_t count;
    uint64_t minutes;
    uint64_t jobs;
    uint64_t failures_max;
    uint64_t scale;
    const char *plan;
    const char *plans_file;
    plan_lease_t lease;
    bool needs_guests;
    bool draws_programs;
    bool is_one;
    bool is_verbose;
} options_t;

/* Shared by the jobs. */
typedef struct totals {
    _Atomic uint64_t taken;
    _Atomic uint64_t runs;
    _Atomic uint64_t failures;
    _Atomic uint64_t virtual_ms;
    _Atomic uint64_t incarnations;
    _Atomic uint64_t messages;
    tally_sum_t tally;
} totals_t;

static options_t options = {.jobs = 1, .failures_max = 10};
static totals_t *totals;

static void *share(size_t size)
{
    void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) {
        perror("mmap");
        _exit(MAIN_USAGE);
    }
    return memory;
}

static pid_t fork_or_exit(void)
{
    (void)fflush(stdout);
    pid_t child = fork();
    if (child < 0) {
        perror("fork");
        _exit(MAIN_USAGE);
    }
    return child;
}

/* ---- one plan -------------------------------------------------------------------------------- */

/* With `fill`, the heap is filled with that byte, and the simulation is torn down at its end. */
static outcome_t run_in_child(const plan_t *plan, bool is_verbose, int fill)
{
    outcome_t *shared = share(sizeof(*shared));
    pid_t child = fork_or_exit();
    if (child == 0) {
        const struct rlimit cpu = {MAIN_CPU_S_MAX, MAIN_CPU_S_MAX + 1};
        (void)setrlimit(RLIMIT_CPU, &cpu);
        if (fill != 0) {
            (void)mallopt(M_PERTURB, fill); /* NOLINT(concurrency-mt-unsafe): one thread. */
        }
        (plan->program ? program_run : run_plan)(plan, is_verbose, shared);
        (void)fflush(stdout);
        if (fill == 0) {
            _exit(EXIT_SUCCESS);
        }
        run_clean_up();
        exit(EXIT_SUCCESS); /* NOLINT(concurrency-mt-unsafe): one thread. */
    }
    int status = -1;
    (void)waitpid(child, &status, 0);
    outcome_t outcome = *shared;
    (void)munmap(shared, sizeof(*shared));
    tally_note(&outcome.tally, "crash", status != 0, EXCUSE_NONE);
    if (status != 0) {
        (void)snprintf(outcome.invariant, sizeof(outcome.invariant), "crash");
        (void)snprintf(outcome.detail, sizeof(outcome.detail), "the run ended with %s %d",
                       WIFSIGNALED(status) ? "signal" : "status",
                       WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
    }
    return outcome;
}

static outcome_t judge(const plan_t *plan, bool is_verbose)
{
    outcome_t first = run_in_child(plan, is_verbose, 0);
    if (first.invariant[0] != '\0' || plan->seed % MAIN_TWICE_EVERY != 0) {
        tally_note(&first.tally, "determinism", false, EXCUSE_NOT_SAMPLED);
        return first;
    }
    outcome_t second = run_in_child(plan, false, 0x5a);
    tally_note(&second.tally, "determinism", false, EXCUSE_NONE);
    if (second.invariant[0] == '\0' && memcmp(&first.stats, &second.stats, sizeof(first.stats)) != 0) {
        (void)snprintf(second.invariant, sizeof(second.invariant), "determinism");
        (void)snprintf(second.detail, sizeof(second.detail), "another heap gives %s",
                       first.stats.trace_hash != second.stats.trace_hash ? "another trace" : "other bytes");
    }
    return second;
}

typedef struct failure {
    plan_t plan;
    const char *invariant;
} failure_t;

static bool fails_alike(const trp_plan_t *faults, void *user)
{
    failure_t *failure = user;
    failure->plan.faults = *faults;
    return strcmp(judge(&failure->plan, false).invariant, failure->invariant) == 0;
}

/* Opens each guest whose reach does not matter to the failure. */
static void shrink_reach(plan_t *plan, const char *invariant)
{
    for (uint32_t unit = 1; unit <= plan->reach; unit *= 10) {
        plan_t less = *plan;
        less.reach -= less.reach / unit % 10 * unit;
        if (less.reach != plan->reach && strcmp(judge(&less, false).invariant, invariant) == 0) {
            *plan = less;
        }
    }
}

static void report(const plan_t *plan, const outcome_t *outcome)
{
    plan_t small = *plan;
    if (!options.is_verbose) {
        trp_plan_shrink(&small.faults, fails_alike, &(failure_t){*plan, outcome->invariant});
        shrink_reach(&small, outcome->invariant);
    }
    printf("seed %" PRIu64 " FAILED %s at %.3f s: %s\n", plan->seed, outcome->invariant,
           (double)outcome->virtual_ms / 1000, outcome->detail);
    if (options.plan == NULL && options.plans_file == NULL) {
        static const char *const flags[] = {"", "--lease ", "--no-lease "};
        printf("replay: scripts/sim %s%s--seed %" PRIu64 "\n", options.needs_guests ? "--guests " : "",
               plan->program ? "--programs " : flags[options.lease], plan->seed);
    }
    printf("shrunk from %u to %u faults: scripts/sim --plan '", plan->faults.len, small.faults.len);
    plan_print(&small, stdout);
    printf("'\n");
    (void)fflush(stdout);
}

static void try_plan(const plan_t *plan)
{
    if (options.is_one) {
        plan_print(plan, stdout);
        printf("\n");
    }
    const outcome_t outcome = judge(plan, options.is_verbose);
    totals->runs++;
    tally_add(&totals->tally, &outcome.tally);
    totals->virtual_ms += outcome.virtual_ms;
    totals->incarnations += outcome.incarnations;
    totals->messages += outcome.messages;
    if (outcome.invariant[0] != '\0') {
        totals->failures++;
        report(plan, &outcome);
    } else if (options.is_one) {
        printf("trace=%016" PRIx64 " bytes=%016" PRIx64 " switches=%" PRIu64 " sent=%" PRIu64 "\n",
               outcome.stats.trace_hash, outcome.stats.bytes_hash, outcome.stats.switches, outcome.stats.bytes_sent);
    }
}

/* ---- many plans ------------------------------------------------------------------------------ */

/* A change of the library changes the schedule of a seed, so a fixed plan runs with several. */
static bool try_text(const char *text)
{
    plan_t plan;
    if (!plan_parse(text, &plan)) {
        (void)fprintf(stderr, "troupe-sim: this is no plan: %s\n", text);
        return false;
    }
    const uint64_t failures = totals->failures;
    for (uint64_t i = 0; i < options.count && totals->failures == failures; i++, plan.seed++) {
        try_plan(&plan);
    }
    return true;
}

static bool try_file(const char *path)
{
    static char text[1 << 20];
    FILE *file = fopen(path, "r");
    if (file == NULL) {
        perror(path);
        return false;
    }
    (void)!fread(text, 1, sizeof(text) - 1, file);
    bool is_good = feof(file) != 0;
    (void)fclose(file); /* Before any fork, because a child's exit would move its offset. */
    char *rest = text;
    for (const char *line; is_good && (line = strsep(&rest, "\n")) != NULL;) {
        is_good = line[0] == '#' || line[0] == '\0' || try_text(line);
    }
    return is_good;
}

static void work(time_t end)
{
    while (totals->failures < options.failures_max && (end == 0 || time(NULL) < end)) {
        const uint64_t index = totals->taken++;
        if (index >= options.count) {
            return;
        }
        const uint64_t seed = options.first_seed + index;
        const plan_t plan =
            options.draws_programs ? plan_draw_program(seed) : plan_draw(seed, options.lease, options.needs_guests);
        try_plan(&plan);
    }
}

static bool try_seeds(void)
{
    const time_t end = options.minutes != 0 ? time(NULL) + (time_t)options.minutes * 60 : 0;
    bool is_good = true;
    if (!options.is_one) {
        printf("seeds from %" PRIu64 "\n", options.first_seed);
    }
    for (uint64_t i = 0; i < options.jobs; i++) {
        if (fork_or_exit() == 0) {
            work(end);
            (void)fflush(stdout);
            _exit(EXIT_SUCCESS);
        }
    }
    for (int status = 0; wait(&status) > 0;) {
        is_good = is_good && status == 0;
    }
    return is_good;
}

/* ---- the command line ------------------------------------------------------------------------ */

static bool parse_number(const char *text, uint64_t min, uint64_t max, uint64_t *ret_number)
{
    char *end = NULL;
    *ret_number = strtoull(text, &end, 10);
    return text[0] >= '0' && text[0] <= '9' && *end == '\0' && *ret_number >= min && *ret_number <= max;
}

static bool parse_option(int letter, const char *value)
{
    options.is_one = options.is_one || letter == 's' || letter == 'p';
    switch (letter) {
    case 's':
    case 'f':
        return parse_number(value, 0, UINT64_MAX - 1, &options.first_seed);
    case 'c':
        return parse_number(value, 1, UINT32_MAX, &options.count);
    case 'm':
        return parse_number(value, 1, UINT32_MAX, &options.minutes);
    case 'j':
        return parse_number(value, 1, MAIN_JOBS_MAX, &options.jobs);
    case 'x':
        return parse_number(value, 1, UINT32_MAX, &options.failures_max);
    case 'n':
        return parse_number(value, SCALE_NODES_MIN, TROUPE_SIM_NODES_MAX, &options.scale);
    case 'S':
        record.strict = value;
        return tally_knows(value);
    case 'p':
        options.plan = value;
        return true;
    case 'P':
        options.plans_file = value;
        return true;
    case 'g':
        options.draws_programs = true;
        return true;
    case 'G':
        options.needs_guests = true;
        return true;
    case 'L':
    case 'N':
        options.lease = letter == 'L' ? PLAN_LEASE_ALWAYS : PLAN_LEASE_NEVER;
        return true;
    case 'l':
        options.is_verbose = true;
        return true;
    default:
        return false;
    }
}

static bool parse_options(int argc, char **argv)
{
    static const struct option known[] = {
        {"seed", 1, NULL, 's'},  {"from", 1, NULL, 'f'},     {"count", 1, NULL, 'c'},  {"minutes", 1, NULL, 'm'},
        {"jobs", 1, NULL, 'j'},  {"failures", 1, NULL, 'x'}, {"plan", 1, NULL, 'p'},   {"plans", 1, NULL, 'P'},
        {"log", 0, NULL, 'l'},   {"programs", 0, NULL, 'g'}, {"scale", 1, NULL, 'n'},  {"strict", 1, NULL, 'S'},
        {"lease", 0, NULL, 'L'}, {"no-lease", 0, NULL, 'N'}, {"guests", 0, NULL, 'G'}, {NULL, 0, NULL, 0}};
    if (getrandom(&options.first_seed, sizeof(options.first_seed), 0) < 0) {
        return false;
    }
    options.first_seed >>= 24;
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread. */
    for (int letter; (letter = getopt_long(argc, argv, "", known, NULL)) != -1;) {
        if (!parse_option(letter, optarg)) {
            return false;
        }
    }
    const bool has_plan = options.plan != NULL || options.plans_file != NULL;
    if (options.count == 0 && (options.is_one || has_plan || options.scale != 0)) {
        options.count = 1;
    } else if (options.count == 0 && options.minutes != 0) {
        options.count = UINT64_MAX;
    }
    return optind == argc && options.count != 0;
}

int main(int argc, char **argv)
{
    if (!parse_options(argc, argv)) {
        (void)fprintf(stderr, "troupe-sim: wrong arguments; see scripts/sim --help\n");
        return MAIN_USAGE;
    }
    if (options.scale != 0 && options.needs_guests) {
        return !fleet_run((uint32_t)options.scale, options.first_seed, options.is_verbose);
    }
    if (options.scale != 0) {
        return !scale_run((uint32_t)options.scale, options.first_seed, options.is_verbose);
    }
    totals = share(sizeof(*totals));
    bool is_good = options.plan != NULL         ? try_text(options.plan)
                   : options.plans_file != NULL ? try_file(options.plans_file)
                                                : try_seeds();
    tally_print(&totals->tally);
    struct rusage usage;
    (void)getrusage(RUSAGE_CHILDREN, &usage);
    const double cpu_s = (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
                         (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
    printf("%" PRIu64 " incarnations, %" PRIu64 " messages, %.0f s of virtual time, %.1f s of CPU\n",
           totals->incarnations, totals->messages, (double)totals->virtual_ms / 1000, cpu_s);
    printf("%" PRIu64 " passed, %" PRIu64 " failed\n", totals->runs - totals->failures, totals->failures);
    return !is_good ? MAIN_USAGE : totals->failures != 0;
}
