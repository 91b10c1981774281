/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The client of a load test: reads lines "COUNT ONEWAY PARALLEL", makes so many calls, and prints how long they took.
 *
 *     $ ping-client [ADDRESS]
 *     100000 1 0                                            one-way, one after the other
 *     Executed: 100000, Total: 26 ms, Ops/s: 3846153 */

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "ping.troupe.h"

#define THREADS 8

typedef struct run {
    troupe_proxy_t *host; /* One for all threads. */
    bool is_oneway;
    unsigned long calls;
    unsigned long executed;
} run_t;

static void *run_calls(void *context)
{
    run_t *run = context;
    for (unsigned long i = 0; i < run->calls; i++) {
        troupe_err_t err = run->is_oneway ? ping_host_ping1(run->host, NULL)
                                          : ping_host_ping2(run->host, NULL, NULL);
        run->executed += err == TROUPE_OK;
    }
    return NULL;
}

static unsigned long run_threads(const run_t *all, unsigned long threads)
{
    pthread_t ids[THREADS];
    run_t runs[THREADS];
    unsigned long executed = 0;
    for (unsigned long i = 0; i < threads; i++) {
        runs[i] = *all;
        runs[i].calls = all->calls / threads + (i < all->calls % threads);
        if (pthread_create(&ids[i], NULL, run_calls, &runs[i]) != 0) {
            perror("pthread_create");
            exit(EXIT_FAILURE);
        }
    }
    for (unsigned long i = 0; i < threads; i++) {
        pthread_join(ids[i], NULL);
        executed += runs[i].executed;
    }
    return executed;
}

static double now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec * 1e3 + (double)now.tv_nsec / 1e6;
}

int main(int argc, char **argv)
{
    run_t run = {.host = NULL};
    char line[64];
    const troupe_proxy_options_t *options =
        TROUPE_WITH(proxy, .service = &ping_host_service,
                    .address = argc > 1 ? argv[1] : "troupe+tcp://127.0.0.1:7000");
    troupe_err_t err = troupe_proxy_open(NULL, options, &run.host);
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s: %s\n", options->address, troupe_err_text(err));
        return EXIT_FAILURE;
    }
    while (fgets(line, sizeof(line), stdin) != NULL) {
        char *rest = NULL;
        run.calls = strtoul(line, &rest, 10);
        run.is_oneway = strtoul(rest, &rest, 10) != 0;
        bool is_parallel = strtoul(rest, &rest, 10) != 0;
        double begin = now_ms();
        unsigned long executed = run_threads(&run, is_parallel ? THREADS : 1);
        /* It is answered after all that was sent before: only now has the server done them. */
        err = ping_host_ping2(run.host, NULL, NULL);
        double total = now_ms() - begin;
        printf("Executed: %lu, Total: %.0f ms, Ops/s: %.0f\n", executed, total,
               (double)executed / total * 1e3);
        fflush(stdout);
        if (err != TROUPE_OK || executed != run.calls) {
            fprintf(stderr, "%lu calls failed; the last one: %s\n", run.calls - executed,
                    troupe_err_text(err));
            return EXIT_FAILURE;
        }
    }
    troupe_proxy_close(&run.host);
    return EXIT_SUCCESS;
}
