/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node for footprint.py. It reads lines "COMMAND COUNT SIZE", repeats the command COUNT times, and prints "ok". */

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "files.troupe.h"

#define WAIT_MS 60000
#define NAME_SIZE 48
#define BODY_SIZE_MAX (32u << 20)
#define MUST(call) must(call, #call)

static troupe_node_t *node;
static troupe_port_t *port;
static troupe_inbox_t *inbox;
static troupe_proxy_t *proxy;
static troupe_type_t blob;
static uint8_t zeros[BODY_SIZE_MAX]; /* Never written, so never resident. */
static troupe_letter_t *held[1 << 21];
static size_t held_len;

static void must(troupe_err_t err, const char *call)
{
    if (err != TROUPE_OK) {
        (void)dprintf(STDOUT_FILENO, "%s: %s\n", call, troupe_err_name(err));
        _exit(1);
    }
}

static const char *fresh_name(char name[NAME_SIZE])
{
    static unsigned next;
    (void)snprintf(name, NAME_SIZE, "n%d-%u", getpid(), next++);
    return name;
}

static troupe_letter_t *receive(troupe_inbox_t *from)
{
    troupe_letter_t *letter = NULL;
    MUST(troupe_inbox_receive(from, WAIT_MS, &letter));
    return letter;
}

/* ---- churn ----------------------------------------------------------------------------------- */

static troupe_err_t worker_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    MUST(troupe_watch(self, troupe_inbox_ref(inbox)));
    MUST(troupe_timer_once(self, 1, WAIT_MS, blob, "", 0));
    troupe_stop(self);
    return troupe_reply(self, blob, message->body, message->size);
}

static void use_worker(troupe_inbox_t *asker, const char *name, size_t size)
{
    static const troupe_behavior_t worker = {sizeof(worker), "worker", .receive = worker_receive};
    const troupe_spawn_options_t options = {.size = sizeof(options), .name = name};
    troupe_letter_t *reply = NULL;
    troupe_ref_t ref;
    MUST(troupe_node_spawn(node, &worker, &options, &ref));
    MUST(troupe_inbox_ask(asker, ref, blob, zeros, size, WAIT_MS, &reply));
    troupe_letter_free(&reply);
}

static void use_actor(size_t size)
{
    use_worker(inbox, NULL, size);
}

static void use_name(size_t size)
{
    char name[NAME_SIZE];
    use_worker(inbox, fresh_name(name), size);
}

static void use_topic(size_t size)
{
    char name[NAME_SIZE];
    troupe_inbox_t *reader = NULL;
    MUST(troupe_inbox_open(node, NULL, &reader));
    MUST(troupe_inbox_subscribe(reader, fresh_name(name), NULL));
    MUST(troupe_port_publish(port, name, blob, zeros, size, WAIT_MS));
    troupe_letter_t *letter = receive(reader);
    troupe_letter_free(&letter);
    troupe_inbox_close(&reader);
}

static void call(size_t size)
{
    MUST(troupe_proxy_wait(proxy, WAIT_MS));
    MUST(files_mirror_reflect(proxy, &(files_file_t){{zeros, size}}, NULL, NULL));
}

static void *thread_main(void *size)
{
    troupe_port_t *own_port = NULL;
    troupe_inbox_t *own_inbox = NULL;
    MUST(troupe_port_open(node, &own_port));
    MUST(troupe_inbox_open(node, NULL, &own_inbox));
    MUST(troupe_port_publish(own_port, "unheard", blob, zeros, *(size_t *)size, WAIT_MS));
    use_worker(own_inbox, NULL, *(size_t *)size);
    call(*(size_t *)size);
    troupe_inbox_close(&own_inbox);
    troupe_port_close(&own_port);
    return NULL;
}

static void use_thread(size_t size)
{
    pthread_t thread;
    MUST(pthread_create(&thread, NULL, thread_main, &size) == 0 ? TROUPE_OK : TROUPE_ESYSTEM);
    (void)pthread_join(thread, NULL);
}

/* ---- bursts ---------------------------------------------------------------------------------- */

static void subscribe(size_t size)
{
    (void)size;
    const troupe_subscribe_options_t options = {.size = sizeof(options), .cluster = true};
    MUST(troupe_inbox_subscribe(inbox, "burst", &options));
}

static void publish(size_t size)
{
    MUST(troupe_port_publish(port, "burst", blob, zeros, size, WAIT_MS));
}

/* Letters that the program holds fill the node's memory, whatever the marks of back-pressure are. */
static void hold(size_t size)
{
    (void)size;
    held[held_len++] = receive(inbox);
}

static void tell_and_hold(size_t size)
{
    MUST(troupe_inbox_tell(inbox, troupe_inbox_ref(inbox), blob, zeros, size, WAIT_MS));
    hold(size);
}

/* One letter in `stride` stays for ever, as a long-lived block would amid a burst. 0: none. */
static void release(size_t stride)
{
    while (held_len > 0) {
        held_len--;
        if (stride == 0 || held_len % stride != 0) {
            troupe_letter_free(&held[held_len]);
        }
    }
}

static troupe_err_t reflect(troupe_actor_t *self, void *state, troupe_call_t *own, const files_file_t *file)
{
    (void)self;
    (void)state;
    return files_mirror_reflect_reply(own, file);
}

/* An instance for each call spreads the calls over all dispatchers. */
static void serve(size_t size)
{
    (void)size;
    static const files_mirror_methods_t methods = {.reflect = reflect};
    const troupe_servant_t servant = files_mirror_servant(&methods, NULL);
    const troupe_serve_options_t options = {.size = sizeof(options), .instances = TROUPE_INSTANCE_CALL};
    troupe_ref_t ref;
    MUST(troupe_serve(node, &servant, &options, &ref));
}

/* ---- the program ----------------------------------------------------------------------------- */

static troupe_err_t run(char *line)
{
    static const struct {
        const char *name;
        void (*run)(size_t size);
    } commands[] = {{"actors", use_actor},   {"names", use_name},      {"topics", use_topic}, {"threads", use_thread},
                    {"call", call},          {"subscribe", subscribe}, {"publish", publish},  {"hold", hold},
                    {"tell", tell_and_hold}, {"release", release},     {"serve", serve}};
    const char *name = strsep(&line, " ");
    for (size_t i = 0; line != NULL && i < sizeof(commands) / sizeof(commands[0]); i++) {
        if (strcmp(name, commands[i].name) == 0) {
            for (size_t left = strtoul(line, &line, 10); left > 0; left--) {
                commands[i].run(strtoul(line, NULL, 10));
            }
            return TROUPE_OK;
        }
    }
    return TROUPE_EINVAL;
}

static troupe_err_t setup(troupe_node_t *own_node, troupe_config_t *config, void *user)
{
    (void)config;
    (void)user;
    const troupe_type_options_t type = {.size = sizeof(type), .name = "blob", .size_max = BODY_SIZE_MAX};
    const troupe_proxy_options_t options = {.size = sizeof(options), .service = &files_mirror_service};
    char line[100];
    node = own_node;
    MUST(troupe_type_register(node, &type, &blob));
    MUST(troupe_node_wait_up(node, WAIT_MS));
    MUST(troupe_port_open(node, &port));
    MUST(troupe_inbox_open(node, NULL, &inbox));
    MUST(troupe_proxy_open(node, &options, &proxy));
    memset(held, 0, sizeof(held)); /* Resident from the start. */
    (void)dprintf(STDOUT_FILENO, "%s\n", troupe_node_address(node));
    while (fgets(line, sizeof(line), stdin) != NULL) {
        MUST(run(line));
        (void)dprintf(STDOUT_FILENO, "ok\n");
    }
    troupe_proxy_close(&proxy);
    troupe_inbox_close(&inbox);
    troupe_port_close(&port);
    return TROUPE_OK;
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
