/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Eight loads within one process, of the kinds in the Savina suite. loads.c has the actors' logic, and a runtime runs
 * them: Troupe or CAF. loads.erl repeats the logic in Erlang. */

#ifndef TROUPE_BENCH_PEERS_LOADS_H
#define TROUPE_BENCH_PEERS_LOADS_H

#include <stdint.h>

#define LOAD_WORKERS_MAX 1000u
#define LOAD_PARENT UINT32_MAX /* An address. Every other address is the index of a worker. */

typedef struct load_message {
    uint32_t kind;
    uint32_t value;
    union {
        uint32_t worker;
        struct {
            uint32_t columns, rising, falling; /* The attacked squares of the next row. */
        } board;
    };
} load_message_t;

typedef struct load_actor load_actor_t;
typedef void (*load_receive_fn)(load_actor_t *self, const load_message_t *message);

struct load_actor {
    void *handle; /* The runtime's own actor. */
    load_receive_fn receive;
    uint32_t index;
    uint32_t count;
    uint32_t value;
};

/* ---- The runtime ---- */

void runtime_open(void);
/* Spawns an actor without a parent, and sends it a message. Called by the main thread. */
void runtime_spawn_root(load_receive_fn receive, const load_message_t *first);
/* Spawns a child that has the address `index`. */
void runtime_spawn_worker(load_actor_t *self, load_receive_fn receive, uint32_t index);
/* Spawns a child without an address, and sends it a message. */
void runtime_spawn_child(load_actor_t *self, load_receive_fn receive, const load_message_t *first);
void runtime_tell(load_actor_t *self, uint32_t to, const load_message_t *message);
/* Asks a worker, which receives the message and then sends it back. The caller takes no other message meanwhile. */
void runtime_await(load_actor_t *self, uint32_t to, const load_message_t *message);
void runtime_stop(load_actor_t *self);

/* Takes the reply of runtime_await. */
void load_take_reply(load_actor_t *self, const load_message_t *reply);

#endif
