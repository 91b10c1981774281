/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Sends messages along one hot path, for callgrind to count. The nodes run in the simulator, so that every run takes
 * the same steps. count.py counts between the calls of count_begin and count_end. */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <troupe/testkit.h>
#include <troupe/troupe.h>

#define PATHS_BURST 1000u /* Messages in each millisecond. */
#define PATHS_WARM_BURSTS 40u
#define PATHS_BURSTS 40u
#define PATHS_RECEIVERS_MAX 16u
#define PATHS_ENTITIES 1000u
#define PATHS_PATIENCE_MS 10000u
#define MUST(call) paths_must((call), #call)

typedef enum path_way { WAY_TELL, WAY_ASK, WAY_PUBLISH, WAY_PORT, WAY_ENTITY } path_way_t;

typedef struct path {
    const char *name;
    path_way_t way;
    uint32_t node;        /* Of the receivers. The sender is on dispatcher 0 of node 0. */
    uint32_t dispatcher;  /* Of the first receiver. */
    uint32_t receivers;   /* Each has its own topic. They are sent to in turn. */
    uint32_t dispatchers; /* That the receivers are spread over. */
} path_t;

static const path_t paths[] = {
    {"tell", WAY_TELL, 0, 0, 1, 1},
    {"tell-across", WAY_TELL, 0, 1, 1, 1},
    {"ask", WAY_ASK, 0, 0, 1, 1},
    {"publish", WAY_PUBLISH, 0, 1, 1, 1},
    {"remote-publish", WAY_PUBLISH, 1, 0, 1, 1},
    {"remote-publish-16-topics", WAY_PUBLISH, 1, 0, 16, 1},
    {"remote-tell", WAY_TELL, 1, 0, 1, 1},
    {"remote-tell-16-actors", WAY_TELL, 1, 0, 16, 1},
    {"remote-tell-16-dispatchers", WAY_TELL, 1, 0, 16, 16},
    {"port-to-inbox", WAY_PORT, 1, 0, 1, 1},
    {"entity", WAY_ENTITY, 0, 0, 0, 1},
};

static struct {
    const path_t *path;
    troupe_sim_t *sim;
    troupe_ref_t sender;
    troupe_ref_t receivers[PATHS_RECEIVERS_MAX];
    troupe_topic_t topics[PATHS_RECEIVERS_MAX]; /* The sender's handles. */
    troupe_kind_t *kind;
    char keys[PATHS_ENTITIES][8];
    troupe_port_t *port;
    troupe_inbox_t *inbox;
    uint64_t received;
} run;

static const uint64_t body[4];

static void paths_must(troupe_err_t err, const char *call)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "%s: %s\n", call, troupe_err_name(err));
        _Exit(1);
    }
}

static troupe_topic_t paths_topic(uint32_t node, uint32_t index)
{
    const char name[] = {'t', (char)('a' + index)};
    troupe_topic_t topic;
    MUST(troupe_topic_open(troupe_sim_node(run.sim, node), name, sizeof(name), NULL, &topic));
    return topic;
}

/* ---- actors ---------------------------------------------------------------------------------- */

static troupe_err_t receiver_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    return run.path->way == WAY_PUBLISH
               ? troupe_subscribe(self, *(const troupe_topic_t *)args, NULL)
               : TROUPE_OK;
}

static troupe_err_t receiver_receive(troupe_actor_t *self, void *state,
                                     const troupe_message_t *message)
{
    (void)state;
    if (run.path->way == WAY_ASK) {
        return troupe_reply(self, TROUPE_TYPE_BYTES, body, sizeof(body));
    }
    run.received += message->type.id == TROUPE_TYPE_BYTES.id;
    return TROUPE_OK;
}

static troupe_err_t sender_on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply,
                                    void *context)
{
    (void)state;
    (void)context;
    MUST(reply->error);
    return ++run.received % PATHS_BURST == 0
               ? TROUPE_OK
               : troupe_ask(self, run.receivers[0], TROUPE_TYPE_BYTES, body, sizeof(body),
                            PATHS_PATIENCE_MS, sender_on_reply, NULL);
}

/* Each message makes it send a burst. Asks follow one another. */
static troupe_err_t sender_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    const path_t *path = run.path;
    (void)state;
    (void)message;
    if (path->way == WAY_ASK) {
        return troupe_ask(self, run.receivers[0], TROUPE_TYPE_BYTES, body, sizeof(body),
                          PATHS_PATIENCE_MS, sender_on_reply, NULL);
    }
    for (uint32_t i = 0; i < PATHS_BURST; i++) {
        if (path->way == WAY_ENTITY) {
            MUST(troupe_entity_tell(self, troupe_entity(run.kind, run.keys[i % PATHS_ENTITIES]),
                                    TROUPE_TYPE_BYTES, body, sizeof(body)));
        } else if (path->way == WAY_TELL) {
            MUST(troupe_tell(self, run.receivers[i % path->receivers], TROUPE_TYPE_BYTES, body,
                             sizeof(body)));
        } else {
            MUST(troupe_publish(self, run.topics[i % path->receivers], TROUPE_TYPE_BYTES, body,
                                sizeof(body)));
        }
    }
    return TROUPE_OK;
}

static const troupe_behavior_t receiver_behavior = {
    .size = sizeof(troupe_behavior_t), .init = receiver_init, .receive = receiver_receive};
static const troupe_behavior_t sender_behavior = {.size = sizeof(troupe_behavior_t),
                                                  .receive = sender_receive};

/* ---- the run --------------------------------------------------------------------------------- */

static void paths_configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)user;
    options->dispatchers = index == 1 && run.path->dispatchers > 1 ? run.path->dispatchers : 2;
    options->log_level = TROUPE_LOG_ERROR;
}

static void paths_spawn_receiver(uint32_t index)
{
    const path_t *path = run.path;
    const troupe_topic_t topic = paths_topic(path->node, index);
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.args = &topic;
    options.args_size = sizeof(topic);
    options.place = TROUPE_PLACE(path->dispatcher + index % path->dispatchers);
    run.topics[index] = paths_topic(0, index);
    if (path->way == WAY_PORT) {
        MUST(troupe_inbox_open(troupe_sim_node(run.sim, path->node), NULL, &run.inbox));
        MUST(troupe_inbox_subscribe(run.inbox, "ta", NULL));
    } else {
        MUST(troupe_node_spawn(troupe_sim_node(run.sim, path->node), &receiver_behavior, &options,
                               &run.receivers[index]));
    }
}

static void paths_set_up(void)
{
    troupe_sim_options_t options = TROUPE_SIM_OPTIONS_INIT;
    options.seed = 1;
    options.nodes = run.path->node + 1;
    options.configure = paths_configure;
    MUST(troupe_sim_create(&options, &run.sim));
    MUST(troupe_sim_start_all(run.sim));
    troupe_node_t *node = troupe_sim_node(run.sim, 0);
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    spawn.place = TROUPE_PLACE(0);
    MUST(troupe_node_spawn(node, &sender_behavior, &spawn, &run.sender));
    MUST(troupe_port_open(node, &run.port));
    for (uint32_t i = 0; i < run.path->receivers; i++) {
        paths_spawn_receiver(i);
    }
    if (run.path->way == WAY_ENTITY) {
        troupe_kind_options_t kind = TROUPE_KIND_OPTIONS_INIT;
        kind.name = "kind";
        kind.behavior = &receiver_behavior;
        MUST(troupe_kind_offer(node, &kind, &run.kind));
        for (uint32_t i = 0; i < PATHS_ENTITIES; i++) {
            (void)snprintf(run.keys[i], sizeof(run.keys[i]), "k%u", i);
        }
    }
    troupe_sim_sleep(run.sim, 3000);
}

static void paths_read_inbox(void)
{
    troupe_letter_t *letters[64];
    size_t len = sizeof(letters) / sizeof(letters[0]);
    MUST(troupe_inbox_receive_many(run.inbox, PATHS_PATIENCE_MS, letters, &len));
    troupe_letters_free(letters, len);
    run.received += len;
}

static void paths_send(uint32_t bursts)
{
    for (uint32_t burst = 0; burst < bursts; burst++) {
        const uint64_t expected = run.received + PATHS_BURST;
        const uint64_t end_ms = troupe_sim_now_ms(run.sim) + PATHS_PATIENCE_MS;
        for (uint32_t i = 0; i < PATHS_BURST && run.inbox != NULL; i++) {
            MUST(troupe_port_publish(run.port, "ta", TROUPE_TYPE_BYTES, body, sizeof(body),
                                     PATHS_PATIENCE_MS));
        }
        if (run.inbox == NULL) {
            MUST(troupe_port_tell(run.port, run.sender, troupe_ref_none(), TROUPE_TYPE_TEXT, "", 0,
                                  PATHS_PATIENCE_MS));
        }
        while (run.received < expected) {
            MUST(troupe_sim_now_ms(run.sim) < end_ms ? TROUPE_OK : TROUPE_ETIMEOUT);
            if (run.inbox != NULL) {
                paths_read_inbox();
            } else {
                troupe_sim_sleep(run.sim, 1);
            }
        }
    }
}

void count_begin(void);
void count_end(void);

__attribute__((noinline)) void count_begin(void)
{
    run.received = 0;
}

__attribute__((noinline)) void count_end(void)
{
    (void)printf("%llu\n", (unsigned long long)run.received);
}

/* Prints the number of messages. Without an argument, prints the names of the paths. */
int main(int argc, char **argv)
{
    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        if (argc == 1) {
            (void)puts(paths[i].name);
        } else if (strcmp(argv[1], paths[i].name) == 0) {
            run.path = &paths[i];
        }
    }
    if (run.path == NULL) {
        return argc == 1 ? 0 : 2;
    }
    paths_set_up();
    paths_send(PATHS_WARM_BURSTS);
    count_begin();
    paths_send(PATHS_BURSTS);
    count_end();
    troupe_inbox_close(&run.inbox);
    troupe_port_close(&run.port);
    troupe_sim_destroy(&run.sim);
    return 0;
}
