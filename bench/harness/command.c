/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Finding commands and cases by name. */

#include "command.h"

#include <stdio.h>
#include <string.h>

#include "say.h"

static const bench_command_t command_table[] = {
    {"stress", "Topics across a cluster of three processes, as a short table.",
     BENCH_COMMAND_PUBSUB, bench_stress_cases},
    {"pubsub", "The multi-client publish/subscribe stress, on one node and across a cluster.",
     BENCH_COMMAND_PUBSUB, bench_pubsub_cases},
    {"actor", "Actors on one node: messages, asks, spawning, memory.", BENCH_COMMAND_ACTOR,
     bench_actor_cases},
    {"link", "Messages between two processes, beside raw ZeroMQ in the same run.",
     BENCH_COMMAND_LINK, bench_link_cases},
    {"gateway", "Clients of a front door, beside a bare epoll server in the same run.",
     BENCH_COMMAND_GATEWAY, bench_gateway_cases},
    {"rpc", "Typed calls, beside gRPC, ZeroMQ and a bare socket in the same run.",
     BENCH_COMMAND_RPC, bench_rpc_cases},
    {"hub", "WebSocket requests and broadcasts, beside a bare epoll server and Node's ws.",
     BENCH_COMMAND_HUB, bench_hub_cases},
    {"cluster", "Membership: up to 1,000 simulated nodes, and 60 real ones.", BENCH_COMMAND_CLUSTER,
     bench_cluster_cases},
    {"entities", "Entities, beside plain actors and the bare engines in the same run.",
     BENCH_COMMAND_ENTITIES, bench_entity_cases},
    {"presence", "Presence and followed topics, on three servers and a guest.",
     BENCH_COMMAND_PRESENCE, bench_presence_cases},
    {"last", "Last values, between a feed and a guest.", BENCH_COMMAND_LAST, bench_last_cases},
    {"box", "What the bare machine costs at this moment.", BENCH_COMMAND_BOX, NULL},
};

#define COMMAND_LEN (sizeof(command_table) / sizeof(command_table[0]))

const bench_command_t *bench_command_find(const char *name)
{
    for (size_t i = 0; i < COMMAND_LEN; i++) {
        if (strcmp(command_table[i].name, name) == 0) {
            return &command_table[i];
        }
    }
    return NULL;
}

static bool command_has_case(const bench_command_t *command, const char *name, size_t size)
{
    const bench_case_t *known = command->cases;
    for (; known != NULL && known->name != NULL; known++) {
        if (strlen(known->name) == size && memcmp(known->name, name, size) == 0) {
            return true;
        }
    }
    return false;
}

bool bench_command_knows_cases(const char *command_name, const char *names)
{
    const bench_command_t *command = bench_command_find(command_name);
    for (;;) {
        const size_t size = strcspn(names, ",");
        if (command == NULL || !command_has_case(command, names, size)) {
            bench_complain("no case '%.*s' in %s; see 'troupe-bench %s --help'", (int)size, names,
                           command_name, command_name);
            return false;
        }
        if (names[size] == '\0') {
            return true;
        }
        names += size + 1;
    }
}

/* Whether a comma-separated list has the name. */
static bool command_list_has(const char *names, const char *name)
{
    const size_t wanted = strlen(name);
    for (;;) {
        const size_t size = strcspn(names, ",");
        if (size == wanted && memcmp(names, name, size) == 0) {
            return true;
        }
        if (names[size] == '\0') {
            return false;
        }
        names += size + 1;
    }
}

bool bench_command_is_wanted(const bench_case_t *bench_case, const char *names)
{
    return names == NULL || command_list_has(names, bench_case->name);
}

bool bench_command_knows_rows(const bench_case_t *bench_case, const bench_report_t *report,
                              size_t first)
{
    const char *rows = bench_case->rows != NULL ? bench_case->rows : bench_case->name;
    for (size_t i = first; i < report->len; i++) {
        if (!command_list_has(rows, report->rows[i]->name)) {
            bench_complain("the case %s does not name its row %s", bench_case->name,
                           report->rows[i]->name);
            return false;
        }
    }
    return true;
}

void bench_command_list(void)
{
    for (size_t i = 0; i < COMMAND_LEN; i++) {
        (void)printf("  %-8s %s\n", command_table[i].name, command_table[i].summary);
    }
}

void bench_command_list_cases(const bench_command_t *command)
{
    const bench_case_t *known = command->cases;
    if (known == NULL) {
        return;
    }
    (void)printf("\nCases:\n");
    for (; known->name != NULL; known++) {
        (void)printf("  %-20s %s\n", known->name, known->summary);
        if (known->rows != NULL) {
            (void)printf("  %-20s rows: %s\n", "", known->rows);
        }
    }
}
