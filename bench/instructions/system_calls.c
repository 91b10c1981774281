/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishes single messages from a port to an inbox on another node, for system_calls.py. The nodes are real, because
 * most of the calls are libzmq's.
 *
 *     troupe-bench-system-calls libzmq|direct
 *
 * It sends one series on an ordinary topic, and one on a priority topic. A call of getpgrp begins each series, and one
 * of getppid each of its messages. */

#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <troupe/troupe.h>

#define SERIES_LEN 100u
#define PAUSE_US 2000u
#define WAIT_MS 60000u

#define MUST(call) must(call, #call)

static _Atomic uint32_t received;

static void must(troupe_err_t err, const char *call)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "%s: %s\n", call, troupe_err_text(err));
        _exit(EXIT_FAILURE);
    }
}

static troupe_node_t *start_node(const char *seed, bool is_direct)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.bind = "127.0.0.1:0";
    options.seeds = (troupe_string_list_t){&seed, seed != NULL ? 1 : 0};
    options.dispatchers = 2;
    options.link_direct = is_direct;
    options.log_level = TROUPE_LOG_ERROR;
    MUST(troupe_node_create(&options, &node));
    MUST(troupe_node_start(node));
    MUST(troupe_node_wait_up(node, WAIT_MS));
    return node;
}

static void *read_letters(void *inbox)
{
    for (;;) {
        troupe_letter_t *letter = NULL;
        MUST(troupe_inbox_receive(inbox, WAIT_MS, &letter));
        troupe_letter_free(&letter);
        atomic_fetch_add(&received, 1);
    }
    return NULL;
}

/* Each message follows a pause, in which all threads have fallen asleep. */
static void publish_series(troupe_port_t *port, const char *topic)
{
    static const uint8_t body[100];
    (void)getpgrp();
    for (uint32_t i = 0; i < SERIES_LEN; i++) {
        const uint32_t before = atomic_load(&received);
        (void)getppid();
        MUST(troupe_port_publish(port, topic, TROUPE_TYPE_BYTES, body, sizeof(body), WAIT_MS));
        while (atomic_load(&received) == before) {
            (void)usleep(PAUSE_US / 4);
        }
        (void)usleep(PAUSE_US);
    }
}

int main(int argc, char **argv)
{
    const bool is_direct = argc == 2 && strcmp(argv[1], "direct") == 0;
    if (!is_direct && (argc != 2 || strcmp(argv[1], "libzmq") != 0)) {
        (void)fprintf(stderr, "usage: %s libzmq|direct\n", argv[0]);
        return EXIT_FAILURE;
    }
    troupe_node_t *receiver = start_node(NULL, is_direct);
    troupe_inbox_t *inbox = NULL;
    MUST(troupe_inbox_open(receiver, NULL, &inbox));
    MUST(troupe_inbox_subscribe(inbox, "alarms", NULL));
    MUST(troupe_inbox_subscribe(inbox, "ticks", NULL));
    troupe_node_t *sender = start_node(troupe_node_address(receiver), is_direct);
    troupe_topic_options_t options = TROUPE_TOPIC_OPTIONS_INIT;
    options.priority = true;
    troupe_topic_t topic;
    troupe_port_t *port = NULL;
    pthread_t reader;
    MUST(troupe_topic_open(sender, "alarms", strlen("alarms"), &options, &topic));
    MUST(troupe_port_open(sender, &port));
    MUST(pthread_create(&reader, NULL, read_letters, inbox) == 0 ? TROUPE_OK : TROUPE_ESYSTEM);
    while (atomic_load(&received) == 0) { /* On a busy machine, a node may be up before it knows the subscribers. */
        MUST(troupe_port_publish(port, "ticks", TROUPE_TYPE_BYTES, "", 0, WAIT_MS));
        (void)usleep(10 * PAUSE_US);
    }
    publish_series(port, "ticks");
    publish_series(port, "alarms");
    _exit(EXIT_SUCCESS); /* An orderly stop would only take time. */
}
