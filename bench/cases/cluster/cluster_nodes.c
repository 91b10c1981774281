/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Clusters of real processes on loopback, with default options. */

#include <dirent.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cluster_cases.h"
#include "cluster_worker.h"
#include "harness/clock.h"
#include "harness/node.h"
#include "harness/say.h"
#include "harness/worker.h"

#define FLEET_MESH_LEN 60
#define FLEET_KEYS_LEN 100
#define FLEET_GUESTS_LEN 300
#define FLEET_BUSY_LEN 40
#define FLEET_BUSY_LOOPS 2
#define FLEET_SMALL_LEN 3
#define FLEET_SETTLE_NS (6 * BENCH_NS_PER_S) /* For gossip to come to rest. */
#define FLEET_IDLE_NS (30 * BENCH_NS_PER_S)  /* The longest period of any idle traffic. */
#define FLEET_DETECTIONS 15

typedef struct fleet {
    size_t len;
    bench_worker_t workers[BENCH_CLUSTER_NODES_MAX];
    bench_cluster_status_t statuses[BENCH_CLUSTER_NODES_MAX];
    bench_cluster_order_t order;
    char secret_keys[BENCH_CLUSTER_NODES_MAX][TROUPE_KEY_SIZE];
} fleet_t;

/* Gives the order to the nodes from `first` up to `end`, so that they carry it out at the same time. */
static bool fleet_order(fleet_t *fleet, uint32_t tag, size_t first, size_t end)
{
    bool ok = true;
    for (size_t i = first; ok && i < end; i++) {
        fleet->order.index = i;
        memcpy(fleet->order.secret_key, fleet->secret_keys[i], TROUPE_KEY_SIZE);
        ok = bench_worker_send(fleet->workers[i].fd, tag, &fleet->order, sizeof(fleet->order));
    }
    for (size_t i = first; ok && i < end; i++) {
        ok = bench_worker_await(&fleet->workers[i], tag, &fleet->statuses[i], sizeof(fleet->statuses[i]));
    }
    return ok;
}

/* Starts all processes, and the first node, which founds the cluster. Call fleet_kill, also on failure. */
static bool fleet_found(fleet_t *fleet, const bench_context_t *context, size_t len, bool has_keys)
{
    memset(fleet, 0, sizeof(*fleet));
    fleet->order.nodes = len;
    fleet->order.keys = len;
    fleet->order.dispatchers = context->options->dispatchers;
    for (; fleet->len < len; fleet->len++) {
        if (!bench_worker_start(BENCH_CLUSTER_KIND, &fleet->workers[fleet->len])) {
            return false;
        }
        fleet->workers[fleet->len].patience_ms = BENCH_CLUSTER_PATIENCE_MS;
    }
    /* A newcomer tries the allowed keys on its seed in turn. The seed's is in the middle, which is the mean case. */
    for (size_t i = 0; i < len && has_keys; i++) {
        bench_must(troupe_key_generate(fleet->order.public_keys[(i + len / 2) % len], fleet->secret_keys[i]), "key");
    }
    return fleet_order(fleet, BENCH_CLUSTER_START, 0, 1);
}

/* All other nodes join at once. */
static bool fleet_join(fleet_t *fleet)
{
    memcpy(fleet->order.seed, fleet->statuses[0].address, sizeof(fleet->order.seed));
    return fleet_order(fleet, BENCH_CLUSTER_START, 1, fleet->len) &&
           fleet_order(fleet, BENCH_CLUSTER_READY, 0, fleet->len);
}

static bool fleet_start(fleet_t *fleet, const bench_context_t *context, size_t len)
{
    return fleet_found(fleet, context, len, false) && fleet_join(fleet);
}

static size_t fleet_len(const bench_context_t *context, size_t by_default)
{
    return context->options->mesh_nodes > 0 ? (size_t)context->options->mesh_nodes : by_default;
}

static void fleet_kill(fleet_t *fleet)
{
    for (size_t i = 0; i < fleet->len; i++) {
        bench_worker_kill(&fleet->workers[i]);
    }
}

/* Adds a row with one run for each sample. */
static bool fleet_report(bench_context_t *context, const char *name, const char *unit, size_t nodes,
                         const bench_sample_t *samples, size_t len)
{
    bench_row_t *row = bench_report_add(context->report, "cluster", name, unit);
    if (row == NULL) {
        return false;
    }
    bench_params_count(&row->params, "nodes", nodes);
    for (size_t i = 0; i < len; i++) {
        bench_runs_add(&row->runs, &samples[i]);
    }
    bench_report_show(context->report, row);
    return true;
}

/* ---- mesh ------------------------------------------------------------------------------------- */

bool bench_cluster_mesh(bench_context_t *context)
{
    const size_t len = fleet_len(context, FLEET_MESH_LEN);
    bench_sample_t delivered = {.has_value = true};
    bench_sample_t unreachable = {.has_value = true};
    bench_sample_t lines = {.has_value = true};
    fleet_t fleet;
    bool ok = fleet_start(&fleet, context, len) && fleet_order(&fleet, BENCH_CLUSTER_PUBLISH, 0, len) &&
              fleet_order(&fleet, BENCH_CLUSTER_STOP, 0, len);
    for (size_t i = 0; i < len; i++) {
        const bench_cluster_status_t *status = &fleet.statuses[i];
        delivered.value += (double)status->received;
        delivered.lost += (len - 1) * BENCH_CLUSTER_MESSAGES - status->received;
        unreachable.value += (double)status->unreachable;
        lines.value += (double)status->log_lines;
    }
    fleet_kill(&fleet);
    return ok && fleet_report(context, "mesh-delivered", "messages", len, &delivered, 1) &&
           fleet_report(context, "mesh-unreachable", "events", len, &unreachable, 1) &&
           fleet_report(context, "mesh-log-lines", "lines", len, &lines, 1);
}

/* ---- keys ------------------------------------------------------------------------------------- */

static bool fleet_report_one(bench_context_t *context, const char *name, const char *unit, size_t nodes, double value)
{
    const bench_sample_t sample = {.has_value = true, .value = value};
    return fleet_report(context, name, unit, nodes, &sample, 1);
}

static double fleet_seconds_since(uint64_t begin_ns)
{
    return (double)(bench_clock_now() - begin_ns) / (double)BENCH_NS_PER_S;
}

/* The counters of the whole host, and the descriptors of the first node. */
typedef struct fleet_usage {
    double opened;
    double established; /* On loopback, both ends count. */
    double packets;
    double descriptors;
} fleet_usage_t;

static bool fleet_read_usage(const fleet_t *fleet, uint64_t after_ns, fleet_usage_t *ret_usage)
{
    char line[1024];
    double tcp[11] = {0}; /* The first columns of the second line that begins with "Tcp:". */
    bench_clock_sleep_until(bench_clock_now() + after_ns);
    FILE *file = fopen("/proc/net/snmp", "re");
    while (file != NULL && fgets(line, sizeof(line), file) != NULL) {
        char *at = line + strlen("Tcp:");
        for (size_t i = 0; i < sizeof(tcp) / sizeof(tcp[0]) && strncmp(line, "Tcp:", 4) == 0; i++) {
            tcp[i] = strtod(at, &at);
        }
    }
    (void)snprintf(line, sizeof(line), "/proc/%d/fd", (int)fleet->workers[0].pid);
    DIR *fds = file != NULL && fclose(file) == 0 ? opendir(line) : NULL;
    if (fds == NULL) {
        bench_complain("/proc can't be read");
        return false;
    }
    *ret_usage = (fleet_usage_t){tcp[4], tcp[8], tcp[10], 0};
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread reads this directory stream. */
    while (readdir(fds) != NULL) {
        ret_usage->descriptors++;
    }
    (void)closedir(fds);
    return true;
}

/* The mean processor time that a process from `first` on has used so far. */
static bool fleet_read_processor_time(const fleet_t *fleet, size_t first, double *ret_seconds)
{
    double seconds = 0;
    for (size_t i = first; i < fleet->len; i++) {
        clockid_t clock;
        struct timespec used;
        if (clock_getcpuclockid(fleet->workers[i].pid, &clock) != 0 || clock_gettime(clock, &used) != 0) {
            bench_complain("a node's processor time can't be read");
            return false;
        }
        seconds += (double)used.tv_sec + (double)used.tv_nsec / (double)BENCH_NS_PER_S;
    }
    *ret_seconds = seconds / (double)(fleet->len - first);
    return true;
}

bool bench_cluster_keys(bench_context_t *context)
{
    const size_t len = fleet_len(context, FLEET_KEYS_LEN);
    const double peers = (double)len - 1;
    fleet_usage_t alone = {0};
    fleet_usage_t calm = {0};
    fleet_usage_t later = {0};
    double seconds = 0;
    fleet_t fleet;
    bool ok = fleet_found(&fleet, context, len, true) && fleet_read_usage(&fleet, 0, &alone);
    const uint64_t begin = bench_clock_now();
    ok = ok && fleet_join(&fleet) && fleet_report_one(context, "keys-start", "s", len, fleet_seconds_since(begin)) &&
         fleet_read_processor_time(&fleet, 0, &seconds) &&
         fleet_report_one(context, "keys-start-cpu", "s", len, seconds) &&
         fleet_read_usage(&fleet, FLEET_IDLE_NS, &calm);
    const uint64_t calm_ns = bench_clock_now();
    ok = ok && fleet_read_usage(&fleet, FLEET_IDLE_NS, &later);
    const double packets = (later.packets - calm.packets) / fleet_seconds_since(calm_ns);
    fleet_kill(&fleet);
    return ok &&
           fleet_report_one(context, "keys-connections", "x kept", len,
                            2 * (later.opened - alone.opened) / (later.established - alone.established)) &&
           fleet_report_one(context, "keys-descriptors", "per peer", len,
                            (later.descriptors - alone.descriptors) / peers) &&
           fleet_report_one(context, "keys-packets", "per s", len, packets / peers / (double)len);
}

/* ---- guests ----------------------------------------------------------------------------------- */

/* The other nodes get the first one's key, and only that is allowed. */
static void fleet_share_key(fleet_t *fleet)
{
    memmove(fleet->order.public_keys[0], fleet->order.public_keys[fleet->len / 2], TROUPE_KEY_SIZE);
    fleet->order.keys = 1;
    for (size_t i = 1; i < fleet->len; i++) {
        memcpy(fleet->secret_keys[i], fleet->secret_keys[0], TROUPE_KEY_SIZE);
    }
}

bool bench_cluster_guests(bench_context_t *context)
{
    const size_t len = fleet_len(context, FLEET_SMALL_LEN + FLEET_GUESTS_LEN);
    fleet_usage_t alone = {0};
    fleet_usage_t calm = {0};
    double before_s = 0;
    double after_s = 0;
    double downed = 0;
    fleet_t fleet;
    if (len <= FLEET_SMALL_LEN) {
        bench_complain("the first %d nodes are servers, so there is no guest", FLEET_SMALL_LEN);
        return false;
    }
    bool ok = fleet_found(&fleet, context, len, true) && fleet_read_usage(&fleet, 0, &alone);
    fleet_share_key(&fleet);
    fleet.order.guests = len - FLEET_SMALL_LEN;
    const uint64_t begin = bench_clock_now();
    ok = ok && fleet_join(&fleet) && fleet_report_one(context, "guests-start", "s", len, fleet_seconds_since(begin)) &&
         fleet_read_usage(&fleet, FLEET_SETTLE_NS, &calm) &&
         fleet_read_processor_time(&fleet, FLEET_SMALL_LEN, &before_s);
    const uint64_t calm_ns = bench_clock_now();
    ok = ok && fleet_read_usage(&fleet, FLEET_IDLE_NS, &calm) &&
         fleet_read_processor_time(&fleet, FLEET_SMALL_LEN, &after_s);
    const double idle_ms = 1000 * (after_s - before_s) / fleet_seconds_since(calm_ns);
    ok = ok && fleet_order(&fleet, BENCH_CLUSTER_READY, 0, len);
    for (size_t i = 0; i < len; i++) {
        downed += (double)fleet.statuses[i].downed;
    }
    fleet_kill(&fleet);
    return ok && fleet_report_one(context, "guests-downed", "nodes", len, downed) &&
           fleet_report_one(context, "guests-connections", "per guest", len,
                            (calm.established - alone.established) / 2 / (double)fleet.order.guests) &&
           fleet_report_one(context, "guests-idle-cpu", "ms per s", len, idle_ms);
}

/* ---- busy ------------------------------------------------------------------------------------- */

static void *fleet_spin(void *is_over)
{
    while (!atomic_load_explicit((_Atomic bool *)is_over, memory_order_relaxed)) {
    }
    return NULL;
}

bool bench_cluster_busy(bench_context_t *context)
{
    const size_t len = fleet_len(context, FLEET_BUSY_LEN);
    pthread_t loops[FLEET_BUSY_LOOPS];
    size_t loops_len = 0;
    _Atomic bool is_over = false; /* Relaxed: it orders nothing. */
    double downed = 0;
    fleet_t fleet;
    bool ok = fleet_found(&fleet, context, len, true);
    while (ok && loops_len < FLEET_BUSY_LOOPS) {
        ok = pthread_create(&loops[loops_len], NULL, fleet_spin, &is_over) == 0;
        loops_len += ok ? 1 : 0;
    }
    const uint64_t begin = bench_clock_now();
    ok = ok && fleet_join(&fleet) && fleet_report_one(context, "busy-start", "s", len, fleet_seconds_since(begin));
    bench_clock_sleep_until(bench_clock_now() + (ok ? FLEET_SETTLE_NS : 0));
    ok = ok && fleet_order(&fleet, BENCH_CLUSTER_READY, 0, len);
    atomic_store_explicit(&is_over, true, memory_order_relaxed);
    for (size_t i = 0; i < loops_len; i++) {
        (void)pthread_join(loops[i], NULL);
    }
    for (size_t i = 0; i < len; i++) {
        downed += (double)fleet.statuses[i].downed;
    }
    fleet_kill(&fleet);
    return ok && fleet_report_one(context, "busy-downed", "nodes", len, downed);
}

/* ---- idle ------------------------------------------------------------------------------------- */

typedef struct fleet_switches {
    uint64_t voluntary; /* A thread went to sleep, so it wakes up again. */
    uint64_t forced;
} fleet_switches_t;

static void fleet_add_number(const char *line, const char *key, uint64_t *sum)
{
    if (strncmp(line, key, strlen(key)) == 0) {
        *sum += strtoull(line + strlen(key), NULL, 10);
    }
}

/* Adds up the context switches of all threads of a process. */
static bool fleet_count_switches(pid_t pid, fleet_switches_t *ret_switches)
{
    char path[512];
    char line[256];
    fleet_switches_t sum = {0, 0};
    (void)snprintf(path, sizeof(path), "/proc/%d/task", (int)pid);
    DIR *tasks = opendir(path);
    if (tasks == NULL) {
        bench_complain("%s can't be read", path);
        return false;
    }
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread reads this directory stream. */
    for (const struct dirent *task = readdir(tasks); task != NULL; task = readdir(tasks)) {
        (void)snprintf(path, sizeof(path), "/proc/%d/task/%s/status", (int)pid, task->d_name);
        FILE *status = task->d_name[0] == '.' ? NULL : fopen(path, "re");
        if (status == NULL) {
            continue;
        }
        while (fgets(line, sizeof(line), status) != NULL) {
            fleet_add_number(line, "voluntary_ctxt_switches:", &sum.voluntary);
            fleet_add_number(line, "nonvoluntary_ctxt_switches:", &sum.forced);
        }
        (void)fclose(status);
    }
    (void)closedir(tasks);
    *ret_switches = sum;
    return true;
}

static bool fleet_count_all(const fleet_t *fleet, uint64_t after_ns, fleet_switches_t *ret_switches)
{
    bool ok = true;
    bench_clock_sleep_until(bench_clock_now() + after_ns);
    for (size_t i = 0; ok && i < fleet->len; i++) {
        ok = fleet_count_switches(fleet->workers[i].pid, &ret_switches[i]);
    }
    return ok;
}

bool bench_cluster_idle(bench_context_t *context)
{
    const double seconds = (double)FLEET_IDLE_NS / (double)BENCH_NS_PER_S;
    fleet_switches_t before[FLEET_SMALL_LEN] = {{0, 0}};
    fleet_switches_t after[FLEET_SMALL_LEN] = {{0, 0}};
    bench_sample_t wakeups[FLEET_SMALL_LEN] = {{0}};
    bench_sample_t switches[FLEET_SMALL_LEN] = {{0}};
    fleet_t fleet;
    bool ok = fleet_start(&fleet, context, FLEET_SMALL_LEN) && fleet_count_all(&fleet, FLEET_SETTLE_NS, before) &&
              fleet_count_all(&fleet, FLEET_IDLE_NS, after);
    fleet_kill(&fleet);
    for (size_t i = 0; i < FLEET_SMALL_LEN; i++) {
        const uint64_t voluntary = after[i].voluntary - before[i].voluntary;
        bench_sample_set(&wakeups[i], (double)voluntary / seconds);
        bench_sample_set(&switches[i], (double)(voluntary + after[i].forced - before[i].forced) / seconds);
    }
    return ok && fleet_report(context, "idle-wakeups", "per s", fleet.len, wakeups, FLEET_SMALL_LEN) &&
           fleet_report(context, "idle-switches", "per s", fleet.len, switches, FLEET_SMALL_LEN);
}

/* ---- detection -------------------------------------------------------------------------------- */

/* A frozen process keeps its connections, so only probes can find it. */
static bool fleet_detect(fleet_t *fleet, bench_sample_t *ret_sample)
{
    const uint64_t start = bench_clock_now();
    if (kill(fleet->workers[2].pid, SIGSTOP) != 0 || !fleet_order(fleet, BENCH_CLUSTER_DETECT, 0, 2)) {
        return false;
    }
    const uint64_t first = fleet->statuses[0].unreachable_ns;
    const uint64_t second = fleet->statuses[1].unreachable_ns;
    if (first < start || second < start) {
        bench_complain("a node was unreachable before it was frozen");
        return false;
    }
    bench_sample_set(ret_sample, (double)((first > second ? first : second) - start) / (double)BENCH_NS_PER_S);
    return true;
}

/* Each run has a cluster of its own. All start together, so that they share the time to come to rest. */
bool bench_cluster_detection(bench_context_t *context)
{
    bench_sample_t samples[FLEET_DETECTIONS] = {{0}};
    fleet_t *fleets = calloc(FLEET_DETECTIONS, sizeof(*fleets));
    if (fleets == NULL) {
        bench_complain("no memory");
        return false;
    }
    bool ok = true;
    for (size_t i = 0; ok && i < FLEET_DETECTIONS; i++) {
        ok = fleet_start(&fleets[i], context, FLEET_SMALL_LEN);
    }
    bench_clock_sleep_until(bench_clock_now() + (ok ? FLEET_SETTLE_NS : 0));
    for (size_t i = 0; i < FLEET_DETECTIONS; i++) {
        ok = ok && fleet_detect(&fleets[i], &samples[i]);
        fleet_kill(&fleets[i]);
    }
    free(fleets);
    return ok && fleet_report(context, "detection", "s", FLEET_SMALL_LEN, samples, FLEET_DETECTIONS);
}
