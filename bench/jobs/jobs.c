/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A guest that appends jobs to a durable topic, and works them off with threads. It uses only the public API, so that
 * measure.py can build it with an earlier release too. It prints its figures as one JSON object.
 *
 *     jobs SEED TOPIC [NAME=NUMBER...]      the names are the fields of `plan`
 */

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <troupe/troupe.h>

#define PATIENCE_MS 60000u
#define WORKERS_MAX 128u

static struct {
    long workers;
    long warm; /* With this number, the workers first get so many empty jobs, and then wait for the others. */
    long jobs;
    long slow_each; /* Each such job takes `slow_ms`, and the others no time. 0: none does. */
    long slow_ms;
    long size;
    long keys; /* The jobs have so many keys in turn; 0: none. */
    long delay_ms;
    long ids;  /* 1: each job has an id. */
    long busy; /* So many jobs come first, with one key whose first job keeps failing. */
} plan = {.size = 1};

static troupe_joined_t *member;
static const char *topic;
static troupe_type_t type;
static atomic_long begun, done, running, running_max;
static _Atomic double quick_end_s, end_s;

static double now_s(void)
{
    struct timespec time;
    (void)clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

static void must(troupe_err_t err)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "jobs: %s\n", troupe_err_text(err));
        _exit(1);
    }
}

static troupe_err_t handle(const troupe_entry_t *entry, void *context)
{
    (void)context;
    if (entry->seq <= (uint64_t)plan.busy) {
        return TROUPE_EFAILED;
    }
    begun++;
    if (entry->bytes.data[0] != 0) {
        const long len = ++running;
        long most = running_max;
        while (len > most && !atomic_compare_exchange_weak(&running_max, &most, len)) {
        }
        (void)usleep((useconds_t)plan.slow_ms * 1000);
        running--;
    } else if (plan.slow_each > 0) {
        quick_end_s = now_s();
    }
    if (++done == plan.warm + plan.jobs) {
        end_s = now_s();
    }
    return TROUPE_OK;
}

static void *work(void *unused)
{
    const troupe_consumer_options_t *options = TROUPE_WITH(consumer, .topic = topic, .name = "work");
    (void)!troupe_consumer_run(member->node, options, PATIENCE_MS, handle, NULL);
    return unused;
}

static void append(long len, long slow_each, bool is_busy)
{
    static char body[TROUPE_DURABLE_BODY_SIZE_MAX];
    troupe_producer_t *producer = NULL;
    must(troupe_producer_open(member->node, topic, 0, &producer));
    for (long i = 0; i < len; i++) {
        body[0] = (char)(slow_each > 0 && i % slow_each == slow_each / 2);
        troupe_entry_options_t options = TROUPE_ENTRY_OPTIONS_INIT;
        char key[32] = "";
        if (plan.keys > 0) {
            (void)snprintf(key, sizeof(key), "order-%ld", i % plan.keys);
        }
        if (is_busy) {
            (void)snprintf(key, sizeof(key), "busy");
        }
        if (plan.ids > 0) {
            options.id = (troupe_text_t){(const char *)&i, sizeof(i)};
        }
        options.key = troupe_text_from(key);
        options.delay_ms = (uint64_t)plan.delay_ms;
        must(troupe_producer_send_with(producer, &options, type, body, (size_t)plan.size, PATIENCE_MS));
    }
    must(troupe_producer_flush(producer, PATIENCE_MS, NULL));
    troupe_producer_close(&producer);
}

static void await_jobs(long len)
{
    while (done < len) {
        (void)usleep(10000);
    }
}

static void read_plan(char **words)
{
    const struct {
        const char *name;
        long *value;
    } fields[] = {
        {"workers=", &plan.workers}, {"warm=", &plan.warm}, {"jobs=", &plan.jobs}, {"slow_each=", &plan.slow_each},
        {"slow_ms=", &plan.slow_ms}, {"size=", &plan.size}, {"keys=", &plan.keys}, {"delay_ms=", &plan.delay_ms},
        {"ids=", &plan.ids},         {"busy=", &plan.busy}};
    for (; *words != NULL; words++) {
        troupe_err_t err = TROUPE_EINVAL;
        for (size_t i = 0; i < sizeof(fields) / sizeof(*fields); i++) {
            if (strncmp(*words, fields[i].name, strlen(fields[i].name)) == 0) {
                *fields[i].value = strtol(*words + strlen(fields[i].name), NULL, 10);
                err = TROUPE_OK;
            }
        }
        must(err);
    }
    must(plan.workers <= (long)WORKERS_MAX ? TROUPE_OK : TROUPE_ETOOBIG);
}

int main(int argc, char **argv)
{
    pthread_t threads[WORKERS_MAX];
    must(argc >= 3 ? TROUPE_OK : TROUPE_EINVAL);
    topic = argv[2];
    read_plan(argv + 3);
    must(troupe_join(TROUPE_WITH(join, .seeds = argv[1]), &member));
    must(troupe_type_register(
        member->node, TROUPE_WITH(type, .name = "job", .version = 1, .size_max = TROUPE_DURABLE_BODY_SIZE_MAX), &type));
    const double append_begin_s = now_s();
    append(plan.busy, 0, true);
    append(plan.warm > 0 ? plan.warm : plan.jobs, plan.warm > 0 ? 0 : plan.slow_each, false);
    double begin_s = now_s();
    const double append_s = begin_s - append_begin_s;
    const long workers = plan.workers;
    for (long i = 0; i < workers; i++) {
        must(pthread_create(&threads[i], NULL, work, NULL) == 0 ? TROUPE_OK : TROUPE_ENOMEM);
    }
    if (plan.warm > 0) {
        await_jobs(plan.warm);
        (void)usleep(200000);
        begin_s = now_s();
        append(plan.jobs, plan.slow_each, false);
    }
    await_jobs(workers > 0 ? plan.warm + plan.jobs : 0);
    must(troupe_node_stop(member->node, PATIENCE_MS));
    for (long i = 0; i < workers; i++) {
        (void)pthread_join(threads[i], NULL);
    }
    printf("{\"seconds\": %f, \"quick_seconds\": %f, \"at_once\": %ld, \"repeated\": %ld, "
           "\"append_seconds\": %f}\n",
           end_s - begin_s, quick_end_s - begin_s, (long)running_max, workers > 0 ? begun - plan.warm - plan.jobs : 0,
           append_s);
    return 0;
}
