/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Three nodes run in processes of their own. One subscribes to 100,000 topics, and then to 10,000 patterns that match
 * one topic each. The figure is the most processor time that a node spends until all have the patterns.
 *
 *     troupe-bench-patterns [--json] */

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#include <troupe/troupe.h>

#define NODES 3
#define TOPICS 100000u
#define PATTERNS 10000u
#define PATIENCE_MS 100000u
#define MUST(condition) must((condition), #condition)

static void must(bool is_true, const char *condition)
{
    if (!is_true) {
        (void)fprintf(stderr, "patterns: failed: %s\n", condition);
        _exit(1);
    }
}

/* The first node writes its address to the pipe, for each of the others. */
static troupe_node_t *start(bool is_first, const int seed_pipe[2])
{
    char seed[TROUPE_NODE_ADDRESS_SIZE] = "";
    const troupe_node_options_t options = {.size = sizeof(options),
                                           .bind = "127.0.0.1:0",
                                           .members_min = NODES,
                                           .log_level = TROUPE_LOG_ERROR,
                                           .seeds = {&(const char *){seed}, is_first ? 0 : 1}};
    troupe_node_t *node = NULL;
    MUST(is_first || read(seed_pipe[0], seed, sizeof(seed)) > 0);
    MUST(troupe_node_create(&options, &node) == TROUPE_OK && troupe_node_start(node) == TROUPE_OK);
    (void)snprintf(seed, sizeof(seed), "%s", troupe_node_address(node));
    for (int i = 1; is_first && i < NODES; i++) {
        MUST(write(seed_pipe[1], seed, sizeof(seed)) > 0);
    }
    MUST(troupe_node_wait_up(node, PATIENCE_MS) == TROUPE_OK);
    return node;
}

static troupe_err_t subscriber_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    troupe_ref_t *asker = state;
    if (message->type.id == TROUPE_TYPE_PUBSUB_ACK.id) {
        MUST(((const troupe_pubsub_ack_t *)message->body)->nodes == NODES);
        return troupe_tell(self, *asker, TROUPE_TYPE_BYTES, "", 0);
    }
    const uint32_t len = *(const uint32_t *)message->body;
    *asker = message->sender;
    for (uint32_t i = 1; i <= len; i++) {
        const troupe_subscribe_options_t options = {
            .size = sizeof(options), .no_ack = i < len, .cluster = true, .timeout_ms = PATIENCE_MS};
        char name[32];
        const size_t size = (size_t)snprintf(name, sizeof(name), "device.%u.%s", i, len == TOPICS ? "state" : "*");
        troupe_topic_t topic;
        if (len == TOPICS) {
            MUST(troupe_topic_open(troupe_actor_node(self), name, size, NULL, &topic) == TROUPE_OK);
            MUST(troupe_subscribe(self, topic, &options) == TROUPE_OK);
        } else {
            MUST(troupe_subscribe_pattern(self, name, size, &options) == TROUPE_OK);
        }
    }
    return TROUPE_OK;
}

static void subscribe(troupe_node_t *node, uint32_t len)
{
    static const troupe_behavior_t subscriber = {
        .size = sizeof(subscriber), .state_size = sizeof(troupe_ref_t), .receive = subscriber_receive};
    troupe_inbox_t *inbox = NULL;
    troupe_letter_t *done = NULL;
    troupe_ref_t ref;
    MUST(troupe_inbox_open(node, NULL, &inbox) == TROUPE_OK);
    MUST(troupe_node_spawn(node, &subscriber, NULL, &ref) == TROUPE_OK);
    MUST(troupe_inbox_ask(inbox, ref, TROUPE_TYPE_BYTES, &len, sizeof(len), PATIENCE_MS, &done) == TROUPE_OK);
    troupe_letter_free(&done);
    troupe_inbox_close(&inbox);
}

static double seconds_of(pid_t process)
{
    clockid_t clock = 0;
    struct timespec used;
    MUST(clock_getcpuclockid(process, &clock) == 0 && clock_gettime(clock, &used) == 0);
    return (double)used.tv_sec + (double)used.tv_nsec / 1e9;
}

int main(int argc, char **argv)
{
    pid_t processes[NODES] = {getpid()};
    double before[NODES];
    double most = 0;
    int seed_pipe[2];
    if (strcmp(argv[argc - 1], "--help") == 0) {
        return dprintf(STDOUT_FILENO, "Usage: troupe-bench-patterns [--json]\n\nCases:\n"
                                      "  patterns  processor time of pattern subscriptions beside many topics\n") < 0;
    }
    MUST(argc == 1 || strcmp(argv[1], "--json") == 0);
    MUST(pipe(seed_pipe) == 0);
    for (int i = 1; i < NODES; i++) {
        processes[i] = fork();
        MUST(processes[i] >= 0);
        if (processes[i] == 0) {
            MUST(prctl(PR_SET_PDEATHSIG, SIGKILL) == 0);
            (void)start(false, seed_pipe);
            return pause();
        }
    }
    troupe_node_t *node = start(true, seed_pipe);
    subscribe(node, TOPICS);
    for (int i = 0; i < NODES; i++) {
        before[i] = seconds_of(processes[i]);
    }
    subscribe(node, PATTERNS);
    for (int i = 0; i < NODES; i++) {
        const double used = seconds_of(processes[i]) - before[i];
        most = used > most ? used : most;
    }
    if (argc > 1) {
        (void)dprintf(STDOUT_FILENO,
                      "[{\"bench\":\"patterns\",\"case\":\"patterns\",\"params\":{},\"runs\":1,"
                      "\"median\":%f,\"min\":%f,\"max\":%f}]\n",
                      most, most, most);
    } else {
        (void)dprintf(STDOUT_FILENO, "%.3f s of processor time on the busiest node\n", most);
    }
    _exit(0);
}
