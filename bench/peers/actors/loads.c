/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Runs each load of loads.h twice, and prints the milliseconds of the second runs as JSON.
 *
 * A root actor spawns the workers, starts them, and adds up their results. The sum shows that all messages arrived. */

#include "loads.h"

#include <math.h>
#include <semaphore.h>

#include "peers/support.h"

/* loads.erl has the same numbers. */
#define RING_WORKERS 100u
#define RING_HOPS 100000u
#define COUNTING_MESSAGES 1000000u
#define FORK_WORKERS 60u
#define FORK_MESSAGES 10000u
#define FIBONACCI_INDEX 25u
#define FIBONACCI_NUMBER 75025u
#define BIG_WORKERS 120u
#define BIG_PINGS 2000u
#define CHAMENEOS_WORKERS 100u
#define CHAMENEOS_MEETINGS 100000u
#define BANKING_ACCOUNTS 1000u
#define BANKING_PAYERS 800u
#define BANKING_TRANSFERS 50000u
#define QUEENS_WORKERS 20u
#define QUEENS_ROW 0x1fffu /* 13 squares. */
#define QUEENS_SPLIT_ROWS 4u
#define QUEENS_SOLUTIONS 73712u

enum { KIND_START, KIND_WORK, KIND_REPLY, KIND_END, KIND_RESULT };

typedef struct load {
    const char *name;
    void (*start)(load_actor_t *root);
    load_receive_fn worker_receive;
    load_receive_fn root_receive; /* Takes the root's messages of KIND_WORK. */
    uint32_t workers_len;
    uint32_t results_len;
    uint32_t sum;
} load_t;

static const load_t *load;
static sem_t load_done;
static struct {
    alignas(128) uint32_t pending_len;
    uint32_t sum;
} load_results; /* Only the root uses these. */

static void load_tell(load_actor_t *self, uint32_t to, uint32_t kind, uint32_t value)
{
    runtime_tell(self, to, &(load_message_t){.kind = kind, .value = value, .worker = self->index});
}

static void load_report(load_actor_t *self, uint32_t result)
{
    load_tell(self, LOAD_PARENT, KIND_RESULT, result);
}

/* Returns a pseudo-random number below `bound`. The products fit Erlang's small integers. */
static uint32_t load_scatter(uint32_t number, uint32_t bound)
{
    return (number * 2654435761U >> 12) % bound;
}

static void load_start_first(load_actor_t *root)
{
    load_tell(root, 0, KIND_START, 0);
}

static void load_start_all(load_actor_t *root)
{
    for (uint32_t i = 0; i < load->workers_len; i++) {
        load_tell(root, i, KIND_START, i);
    }
}

/* ---- Ring: one token goes round ---- */

static void ring_receive(load_actor_t *self, const load_message_t *message)
{
    if (message->value == RING_HOPS) {
        load_report(self, message->value);
    } else {
        load_tell(self, (self->index + 1) % RING_WORKERS, KIND_WORK, message->value + 1);
    }
}

/* ---- Counting: one worker floods another ---- */

static void counting_receive(load_actor_t *self, const load_message_t *message)
{
    if (message->kind == KIND_START) {
        for (uint32_t i = 0; i < COUNTING_MESSAGES; i++) {
            load_tell(self, 1, KIND_WORK, 0);
        }
    } else if (++self->count == COUNTING_MESSAGES) {
        load_report(self, self->count);
    }
}

/* ---- Fork-join: the root deals out small computations ---- */

static void fork_start(load_actor_t *root)
{
    for (uint32_t i = 0; i < FORK_MESSAGES; i++) {
        load_start_all(root);
    }
}

static void fork_receive(load_actor_t *self, const load_message_t *message)
{
    peer_require(sin(message->value) < 1, "computing a sine");
    if (++self->count == FORK_MESSAGES) {
        load_report(self, self->count);
    }
}

/* ---- Fibonacci: each call of the recursion is an actor ---- */

static void fibonacci_receive(load_actor_t *self, const load_message_t *message)
{
    const bool is_call = message->kind == KIND_START;
    if (is_call && message->value > 2) {
        for (uint32_t i = 1; i <= 2; i++) {
            runtime_spawn_child(self, fibonacci_receive,
                                &(load_message_t){.kind = KIND_START, .value = message->value - i});
        }
    } else if (is_call || self->value != 0) {
        load_report(self, is_call ? 1 : self->value + message->value);
        runtime_stop(self);
    } else {
        self->value = message->value;
    }
}

static void fibonacci_start(load_actor_t *root)
{
    load_tell(root, 0, KIND_START, FIBONACCI_INDEX);
}

/* ---- Big: every worker pings others, one at a time ---- */

static void big_receive(load_actor_t *self, const load_message_t *message)
{
    if (message->kind == KIND_WORK) {
        load_tell(self, message->worker, KIND_REPLY, 0);
    } else if (self->count == BIG_PINGS) {
        load_report(self, self->count);
    } else {
        const uint32_t ping = self->index * BIG_PINGS + self->count++;
        load_tell(self, load_scatter(ping, BIG_WORKERS), KIND_WORK, 0);
    }
}

/* ---- Chameneos: the root pairs workers, and both take the third colour ---- */

static void chameneos_receive(load_actor_t *self, const load_message_t *message)
{
    if (message->kind == KIND_END) {
        load_report(self, self->count - 1); /* The start is no meeting. */
        return;
    }
    if (message->kind == KIND_WORK) {
        self->value = 2 * (self->value + message->value) % 3;
        load_tell(self, message->worker, KIND_REPLY, self->value);
    } else {
        self->value = message->value % 3;
    }
    self->count++;
    load_tell(self, LOAD_PARENT, KIND_WORK, self->value);
}

static void chameneos_pair(load_actor_t *root, const load_message_t *message)
{
    if (root->count == 2 * CHAMENEOS_MEETINGS) {
        load_tell(root, message->worker, KIND_END, 0);
    } else if (root->count++ % 2 == 0) {
        root->value = message->worker;
    } else {
        runtime_tell(root, root->value, message);
    }
}

/* ---- Banking: an account waits until the payee has confirmed a transfer ---- */

/* The payee has the higher index, so no accounts wait in a cycle. */
static void banking_start(load_actor_t *root)
{
    for (uint32_t i = 0; i < BANKING_TRANSFERS; i++) {
        const uint32_t payer = load_scatter(i, BANKING_PAYERS);
        const uint32_t payee = payer + 1 + load_scatter(i + 1, BANKING_ACCOUNTS - payer - 1);
        runtime_tell(root, payer, &(load_message_t){.kind = KIND_START, .value = 1, .worker = payee});
    }
}

static void banking_receive(load_actor_t *self, const load_message_t *message)
{
    if (message->kind == KIND_START) {
        runtime_await(self, message->worker, &(load_message_t){.kind = KIND_WORK, .value = message->value});
    } else {
        self->value += message->value;
    }
}

void load_take_reply(load_actor_t *self, const load_message_t *reply)
{
    self->value -= reply->value;
    load_report(self, reply->value);
}

/* ---- Queens: workers split the first rows of a search into jobs, which the root deals out ---- */

/* NOLINTNEXTLINE(misc-no-recursion): the depth is the number of rows. */
static uint32_t queens_count(uint32_t columns, uint32_t rising, uint32_t falling)
{
    uint32_t solutions = columns == QUEENS_ROW ? 1 : 0;
    uint32_t safe = QUEENS_ROW & ~(columns | rising | falling);
    while (safe != 0) {
        const uint32_t square = safe & -safe;
        solutions += queens_count(columns | square, (rising | square) << 1, (falling | square) >> 1);
        safe ^= square;
    }
    return solutions;
}

static void queens_receive(load_actor_t *self, const load_message_t *job)
{
    if (job->value == QUEENS_SPLIT_ROWS) {
        load_report(self, queens_count(job->board.columns, job->board.rising, job->board.falling));
        return;
    }
    for (uint32_t square = 1; square < QUEENS_ROW; square <<= 1) {
        if ((square & (job->board.columns | job->board.rising | job->board.falling)) == 0) {
            const load_message_t next = {.kind = KIND_WORK,
                                         .value = job->value + 1,
                                         .board = {job->board.columns | square, (job->board.rising | square) << 1,
                                                   (job->board.falling | square) >> 1}};
            runtime_tell(self, LOAD_PARENT, &next);
        }
    }
    load_report(self, 0);
}

static void queens_deal(load_actor_t *root, const load_message_t *job)
{
    load_results.pending_len++;
    runtime_tell(root, root->count++ % QUEENS_WORKERS, job);
}

static void queens_start(load_actor_t *root)
{
    queens_deal(root, &(load_message_t){.kind = KIND_WORK, .board = {0, 0, 0}});
}

/* ---- The run ---- */

static const load_t loads[] = {
    {"ring", load_start_first, ring_receive, NULL, RING_WORKERS, 1, RING_HOPS},
    {"counting", load_start_first, counting_receive, NULL, 2, 1, COUNTING_MESSAGES},
    {"fork-join", fork_start, fork_receive, NULL, FORK_WORKERS, FORK_WORKERS, (FORK_WORKERS * FORK_MESSAGES)},
    {"fibonacci", fibonacci_start, fibonacci_receive, NULL, 1, 1, FIBONACCI_NUMBER},
    {"big", load_start_all, big_receive, NULL, BIG_WORKERS, BIG_WORKERS, (BIG_WORKERS * BIG_PINGS)},
    {"chameneos", load_start_all, chameneos_receive, chameneos_pair, CHAMENEOS_WORKERS, CHAMENEOS_WORKERS,
     2 * CHAMENEOS_MEETINGS},
    {"banking", banking_start, banking_receive, NULL, BANKING_ACCOUNTS, BANKING_TRANSFERS, BANKING_TRANSFERS},
    {"queens", queens_start, queens_receive, queens_deal, QUEENS_WORKERS, 0, QUEENS_SOLUTIONS},
};

static void load_root_receive(load_actor_t *root, const load_message_t *message)
{
    if (message->kind == KIND_START) {
        load_results.pending_len = load->results_len;
        load_results.sum = 0;
        for (uint32_t i = 0; i < load->workers_len; i++) {
            runtime_spawn_worker(root, load->worker_receive, i);
        }
        load->start(root);
    } else if (message->kind == KIND_WORK) {
        load->root_receive(root, message);
    } else {
        load_results.sum += message->value;
        if (--load_results.pending_len == 0) {
            peer_require(load_results.sum == load->sum, load->name);
            (void)sem_post(&load_done);
        }
    }
}

static double load_run_ms(void)
{
    const uint64_t began_ns = bench_clock_now();
    runtime_spawn_root(load_root_receive, &(load_message_t){.kind = KIND_START});
    while (sem_wait(&load_done) != 0) {
    }
    return (double)(bench_clock_now() - began_ns) / BENCH_NS_PER_MS;
}

int main(void)
{
    peer_require(sem_init(&load_done, 0, 0) == 0, "sem_init");
    runtime_open();
    for (size_t i = 0; i < sizeof(loads) / sizeof(loads[0]); i++) {
        load = &loads[i];
        (void)load_run_ms();
        (void)printf("%c\"%s-ms\":%.2f", i == 0 ? '{' : ',', load->name, load_run_ms());
    }
    (void)puts("}");
    (void)fflush(stdout);
    _exit(0); /* The runtime's threads still run. */
}
