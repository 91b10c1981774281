/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One cell of the delivery table: a sender and a receiver, one kind of message, and one event.
 *
 *     host 0   server: the partner, if that is a server; the bystander's subscriber
 *     host 1   server: the subject, if that is a server
 *     host 2   server: the one that restarts
 *     host 3   guest:  the subject, if that is a guest
 *     host 4   guest:  the partner, if that is a guest
 *     host 5   guest:  the bystander, and the second worker of a group or a consumer
 *
 * The event happens to the subject, or to the servers. An only server runs on host 0. Any server may relay for a hidden
 * guest, so if one of three restarts in such a cell, the seed rotates the servers' roles.
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTS_SIMULATOR_DELIVERY_CELL_H
#define TROUPE_TESTS_SIMULATOR_DELIVERY_CELL_H

#include <troupe/troupe.h>

#include "testkit/world.h"

#define CELL_SERVERS 3u
#define CELL_HOSTS 6u
#define CELL_MESSAGES_MAX 20000u
#define CELL_LIVES_MAX 64u

typedef enum cell_what {
    WHAT_PUBLISH,
    WHAT_CONFIRMED,
    WHAT_JOB,
    WHAT_SOLE_JOB, /* The group has no second worker. */
    WHAT_REQUEST,
    WHAT_TELL,
    WHAT_ASK,
    WHAT_ENTITY_TELL,
    WHAT_ENTITY_ASK,
    WHAT_CALL,
    WHAT_ONE_WAY_CALL,
    WHAT_ENTRY, /* The sender appends, and the receiver consumes. */
    WHAT_LEN,
} cell_what_t;

typedef enum cell_when {
    WHEN_NOTHING,
    WHEN_JOINS,
    WHEN_LEAVES,
    WHEN_CLOSES_FIRST, /* It closes its inbox or ends its actor, and then leaves. */
    WHEN_PAUSES,
    WHEN_SERVER_RESTARTS,
    WHEN_ONLY_SERVER_RESTARTS,
    WHEN_DATABASE_IS_AWAY,
    WHEN_LEAVES_WITHOUT_DATABASE,
    /* From here on, the subject is a guest. It stays a member in the next two events. */
    WHEN_STALLS_WHILE_SERVER_LEAVES,
    WHEN_RELAY_RESTARTS, /* It can dial only one server, and that server restarts. */
    /* From here on, the servers remove it. */
    WHEN_PAUSES_10_S,
    WHEN_CUT_OFF_8_S,
    WHEN_CUT_OFF_40_S,
    WHEN_CHANGES_ADDRESS,
    WHEN_LEN,
} cell_when_t;

/* No host can dial a hidden guest. */
typedef enum cell_reach {
    REACH_OPEN,
    REACH_HIDDEN,      /* The subject, or the partner if the subject is a server. */
    REACH_BOTH_HIDDEN, /* The subject, its partner and the bystander. */
    REACH_LEN,
} cell_reach_t;

/* One incarnation of a process's node. */
typedef struct cell_life {
    struct cell_process *process;
    troupe_node_t *node;
    troupe_port_t *port;
    troupe_inbox_t *inbox;
    troupe_proxy_t *proxy;
    troupe_producer_t *producer;
    troupe_kind_t *kind;
    troupe_topic_t topic;
    troupe_ref_t actor;
    uint32_t threads[2]; /* 0: none. */
    bool threads_must_end;
    uint64_t ended_ms; /* When its stop began, or it went down; 0: it runs. */
    troupe_err_t stop_error;
    bool has_lost_cluster; /* Its state has shown that to the program. */
    uint64_t dropped[TROUPE_DROP_LEN];
    uint64_t logged_losses; /* The sum of its records `node.back`. */
} cell_life_t;

typedef struct cell_process {
    trp_process_t process;
    uint32_t host;
    bool sends;
    bool receives;
    bool is_bystander;
    bool uses_thread; /* Otherwise an actor sends or receives. */
    bool uses_main;
    bool closes_first;
    bool must_stop;
    bool is_running;
    bool is_ready;
    uint32_t lives_len;
    cell_life_t *life;
} cell_process_t;

typedef struct cell_message {
    cell_life_t *sender;
    cell_life_t *receiver; /* At the time of the send; NULL: none had started. */
    uint64_t sent_ms;
    bool has_result;
    troupe_err_t result; /* The result of the send, or of its answer. */
    uint32_t arrivals;
} cell_message_t;

typedef struct cell {
    cell_what_t what;
    cell_when_t when;
    bool subject_is_guest;
    bool subject_is_thread;
    bool subject_sends;
    bool partner_is_guest;
    cell_reach_t reach;
} cell_t;

/* The state of the cell that runs. */
typedef struct cell_run {
    cell_t cell;
    bool is_verbose;
    troupe_sim_t *sim;
    uint32_t servers;
    uint32_t first_server; /* The host that has the role of host 0. */
    cell_process_t processes[CELL_HOSTS];
    cell_life_t lives[CELL_LIVES_MAX];
    uint32_t lives_len;
    cell_life_t *receiver; /* The newest. */
    troupe_ref_t receiver_ref;
    bool is_sending;
    cell_message_t messages[CELL_MESSAGES_MAX];
    uint32_t messages_len;
    troupe_err_t setup_error;     /* The first of a join, a subscription or a spawn. */
    troupe_err_t bystander_error; /* The first. */
} cell_run_t;

extern cell_run_t cell_run;

static inline uint64_t cell_now_ms(void)
{
    return troupe_sim_now_ms(cell_run.sim);
}

static inline void cell_sleep(uint64_t ms)
{
    troupe_sim_sleep(cell_run.sim, ms);
}

static inline void cell_note_error(troupe_err_t *first, troupe_err_t err)
{
    if (*first == TROUPE_OK) {
        *first = err;
    }
}

static inline bool cell_is_for_entities(const cell_t *cell)
{
    return cell->what == WHAT_ENTITY_TELL || cell->what == WHAT_ENTITY_ASK;
}

static inline bool cell_is_for_a_service(const cell_t *cell)
{
    return cell->what == WHAT_CALL || cell->what == WHAT_ONE_WAY_CALL;
}

/* process.c: starts the process, which runs until its `must_stop` is set. */
void cell_process_start(cell_process_t *process);

/* sender.c and receiver.c: start the actors and threads of a node that is up. */
troupe_err_t cell_sender_start(cell_life_t *life);
troupe_err_t cell_receiver_start(cell_life_t *life);
troupe_err_t cell_bystander_start(cell_life_t *life);
troupe_err_t cell_server_start(cell_life_t *life);

/* verdict.c: returns what the finished run has done wrong, or NULL. Sets `ret_excuse` if a loss is inherent. */
const char *cell_judge(const char **ret_excuse);

#endif
