/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The entity that the tests of entities drive, and the cluster around it. Each test program includes it once. */

#ifndef TROUPE_SIMULATOR_COUNTER_H
#define TROUPE_SIMULATOR_COUNTER_H

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "entity/shards.h"
#include "support/check.h"

#define NODES_MAX 5u
#define KIND "counter"
#define PATIENCE_MS 25000u

/* The reply to every command. */
typedef struct answer {
    uint64_t count;
    uint64_t epoch;
    uint64_t seq;
    uint64_t node;
} answer_t;

typedef struct scene {
    troupe_sim_options_t options;
    troupe_kind_options_t kind;
    troupe_sim_t *sim;
    troupe_split_policy_t policy;
    bool resumes_after_loss;
    uint32_t apart;                  /* This node and later ones each found a cluster of their own; 0: none. */
    const char *clusters[NODES_MAX]; /* Their names; NULL: the default. */
    troupe_kind_t *kinds[NODES_MAX];
    troupe_inbox_t *inboxes[NODES_MAX];
    /* One record for each incarnation, because a crashed one stops only after its successor has started. */
    struct {
        troupe_node_t *node;
        troupe_inbox_t *inbox;
    } opened[256];
    size_t opened_len;
    /* The facts that the entities and the logs have shown. */
    uint64_t alive;
    uint64_t alive_max;
    uint64_t starts;
    uint64_t taken;
    uint64_t ticks[3];
    char takeover[512]; /* The last record of one. */
    char errors[4096];
} scene_t;

static scene_t scene;

static inline bool is_command(const troupe_message_t *message, const char *command)
{
    return message->size >= strlen(command) && memcmp(message->body, command, strlen(command)) == 0;
}

static inline troupe_err_t counter_init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state;
    CHECK_NULL(args);
    CHECK_GT_U64(troupe_entity_epoch(self), 0);
    scene.starts++;
    scene.alive_max = ++scene.alive > scene.alive_max ? scene.alive : scene.alive_max;
    return TROUPE_OK;
}

static inline void counter_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)self;
    (void)state;
    (void)reason;
    scene.alive--;
}

static inline troupe_err_t counter_restore(troupe_actor_t *self, void *state, const troupe_message_t *saved)
{
    (void)self;
    if (saved->size != sizeof(uint64_t)) {
        return TROUPE_EBODY;
    }
    memcpy(state, saved->body, saved->size);
    return TROUPE_OK;
}

static inline troupe_err_t counter_apply(troupe_actor_t *self, void *state, const troupe_message_t *event)
{
    (void)self;
    (void)event;
    ++*(uint64_t *)state;
    return TROUPE_OK;
}

/* A kind with `apply` stores an event for each addition, and any other saves its state. */
static inline troupe_err_t counter_add(troupe_actor_t *self, uint64_t *count)
{
    if (scene.kind.apply != NULL) {
        return troupe_entity_append(self, TROUPE_TYPE_TEXT, "+", 1);
    }
    ++*count;
    return scene.kind.restore != NULL ? troupe_entity_save(self, TROUPE_TYPE_BYTES, count, sizeof(*count)) : TROUPE_OK;
}

static inline troupe_err_t counter_obey(troupe_actor_t *self, uint64_t *count, const troupe_message_t *message)
{
    static char large[TROUPE_ENTITY_BODY_SIZE_MAX + 1];
    if (is_command(message, "add") || is_command(message, "fail")) {
        troupe_err_t err = counter_add(self, count);
        return is_command(message, "fail") ? TROUPE_EPERM : err;
    }
    if (is_command(message, "stop")) {
        troupe_stop(self);
    } else if (is_command(message, "compact")) {
        return troupe_entity_compact(self, TROUPE_TYPE_BYTES, count, sizeof(*count));
    } else if (is_command(message, "delete")) {
        return troupe_entity_delete(self);
    } else if (is_command(message, "corrupt")) {
        return troupe_entity_save(self, TROUPE_TYPE_BYTES, "?", 1);
    } else if (is_command(message, "bloat")) {
        return troupe_entity_save(self, TROUPE_TYPE_BLOB, large, sizeof(large) / 4);
    } else if (is_command(message, "alarm")) {
        return troupe_entity_timer_once(self, 0, 60000, TROUPE_TYPE_TEXT, "tick0", 5);
    } else if (is_command(message, "oversize")) {
        CHECK_ERR(troupe_entity_save(self, TROUPE_TYPE_BYTES, large, sizeof(large)), TROUPE_ETOOBIG);
    } else if (is_command(message, "timers")) {
        CHECK_OK(troupe_entity_timer_once(self, 0, 1000, TROUPE_TYPE_TEXT, "tick0", 5));
        CHECK_OK(troupe_entity_timer_every(self, 1, 1000, TROUPE_TYPE_TEXT, "tick1", 5));
        CHECK_OK(troupe_entity_timer_once(self, 2, 1000, TROUPE_TYPE_TEXT, "tick2", 5));
        CHECK(troupe_entity_timer_is_active(self, 2));
        CHECK_OK(troupe_entity_timer_cancel(self, 2));
        CHECK_FALSE(troupe_entity_timer_is_active(self, 2));
        return TROUPE_OK;
    } else if (is_command(message, "tick")) {
        scene.ticks[((const char *)message->body)[4] - '0']++;
    }
    return TROUPE_OK;
}

/* It replies before it writes, which must make no difference. */
static inline troupe_err_t counter_receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    uint64_t *count = state;
    uint64_t more = is_command(message, "add");
    const answer_t answer = {*count + more, troupe_entity_epoch(self),
                             troupe_entity_seq(self) + (scene.kind.apply != NULL ? more : 0), troupe_self(self).node};
    scene.taken++;
    if (is_command(message, "refuse")) {
        CHECK_OK(counter_add(self, count));
        return troupe_reply_error(self, TROUPE_EEXIST);
    }
    if (message->size > 0 && ((const char *)message->body)[message->size - 1] == '?') {
        CHECK_OK(troupe_reply(self, TROUPE_TYPE_BYTES, &answer, sizeof(answer)));
    }
    return counter_obey(self, count, message);
}

static const troupe_behavior_t counter_behavior = {.size = sizeof(troupe_behavior_t),
                                                   .name = KIND,
                                                   .state_size = sizeof(uint64_t),
                                                   .init = counter_init,
                                                   .receive = counter_receive,
                                                   .stop = counter_stop};

/* ---- the cluster ----------------------------------------------------------------------------- */

static inline void scene_log(const troupe_log_record_t *record, void *user)
{
    size_t size = strlen(scene.errors);
    (void)user;
    if (strcmp(record->event, "store.taken_over") == 0) {
        (void)troupe_log_format_text(record, scene.takeover, sizeof(scene.takeover));
    }
    if (record->level >= TROUPE_LOG_ERROR && size < sizeof(scene.errors) - 1) {
        (void)troupe_log_format_text(record, scene.errors + size, sizeof(scene.errors) - size);
    }
}

static inline void scene_configure(uint32_t index, troupe_node_options_t *options, void *user)
{
    (void)user;
    options->dispatchers = 2;
    options->split_policy = scene.policy;
    options->log = scene_log;
    options->store_resume_after_loss = scene.resumes_after_loss;
    options->cluster_name = scene.clusters[index];
    options->seeds.len = scene.apart == 0 ? options->seeds.len : index < scene.apart;
}

/* scene_on_stop closes it. */
static inline troupe_err_t scene_open_inbox(uint32_t index, troupe_node_t *node)
{
    troupe_err_t err = troupe_inbox_open(node, NULL, &scene.inboxes[index]);
    REQUIRE(scene.opened_len < TRP_ARRAY_LEN(scene.opened));
    scene.opened[scene.opened_len].node = node;
    scene.opened[scene.opened_len++].inbox = scene.inboxes[index];
    return err;
}

static inline troupe_err_t scene_on_start(uint32_t index, troupe_node_t *node, void *user)
{
    (void)user;
    troupe_err_t err = scene_open_inbox(index, node);
    return err == TROUPE_OK ? troupe_kind_offer(node, &scene.kind, &scene.kinds[index]) : err;
}

static inline void scene_on_stop(uint32_t index, troupe_node_t *node, void *user)
{
    (void)user;
    for (size_t i = 0; i < scene.opened_len; i++) {
        if (scene.opened[i].node == node) {
            if (scene.inboxes[index] == scene.opened[i].inbox) {
                scene.inboxes[index] = NULL;
            }
            troupe_inbox_close(&scene.opened[i].inbox);
        }
    }
}

/* Change the scene's options, and then call scene_begin. */
static inline void scene_prepare(uint32_t nodes, bool is_durable)
{
    scene = (scene_t){.options = {.size = sizeof(troupe_sim_options_t),
                                  .seed = check_seed(),
                                  .nodes = nodes,
                                  .configure = scene_configure,
                                  .on_start = scene_on_start,
                                  .on_stop = scene_on_stop,
                                  .has_store = is_durable},
                      .kind = {.size = sizeof(troupe_kind_options_t),
                               .name = KIND,
                               .behavior = &counter_behavior,
                               .is_durable = is_durable,
                               .restore = counter_restore,
                               .apply = is_durable ? counter_apply : NULL}};
}

static inline void scene_begin(void)
{
    REQUIRE_OK(troupe_sim_create(&scene.options, &scene.sim));
    REQUIRE_OK(troupe_sim_start_all(scene.sim));
    troupe_sim_sleep(scene.sim, 2000);
}

static inline void scene_end(void)
{
    troupe_sim_destroy(&scene.sim);
    CHECK_EQ_U64(scene.alive, 0);
}

static inline troupe_err_t scene_ask(uint32_t node, const char *key, const char *command, uint32_t timeout_ms,
                                     answer_t *ret_answer)
{
    troupe_letter_t *letter = NULL;
    troupe_err_t err = troupe_inbox_entity_ask(scene.inboxes[node], troupe_entity(scene.kinds[node], key),
                                               TROUPE_TYPE_TEXT, command, strlen(command), timeout_ms, &letter);
    if (err == TROUPE_OK && ret_answer != NULL) {
        memcpy(ret_answer, troupe_letter_message(letter)->body, sizeof(*ret_answer));
    }
    troupe_letter_free(&letter);
    return err;
}

/* A command that ends with a question mark gets a reply. */
static inline answer_t scene_do(uint32_t node, const char *key, const char *command)
{
    answer_t answer = {0};
    CHECK_OK(scene_ask(node, key, command, PATIENCE_MS, &answer));
    return answer;
}

static inline void scene_tell(uint32_t node, const char *key, const char *command)
{
    CHECK_OK(troupe_inbox_entity_tell(scene.inboxes[node], troupe_entity(scene.kinds[node], key), TROUPE_TYPE_TEXT,
                                      command, strlen(command), PATIENCE_MS));
}

/* Finds a key that this node owns. */
static inline const char *scene_key_on(uint32_t node)
{
    static char key[16];
    for (uint32_t i = 0; i < 1000; i++) {
        (void)snprintf(key, sizeof(key), "key%u", i);
        if (scene_do(node, key, "get?").node == troupe_node_uid(troupe_sim_node(scene.sim, node))) {
            return key;
        }
    }
    CHECK_FAIL("node %u owns no key", node);
    return key;
}

static inline void scene_on_kind(void *user, const troupe_kind_info_t *info)
{
    if (strcmp(info->name, KIND) == 0) {
        *(troupe_kind_info_t *)user = *info;
    }
}

static inline troupe_kind_info_t scene_info(uint32_t node)
{
    troupe_kind_info_t info = {0};
    troupe_kinds(troupe_sim_node(scene.sim, node), scene_on_kind, &info);
    return info;
}

/* Stops a node in order, and waits until its process has ended. */
/* One of two seeds founds no cluster by itself. */
static inline void scene_start_first_alone(void)
{
    REQUIRE_OK(troupe_sim_start(scene.sim, 0));
    REQUIRE_OK(troupe_cluster_found(troupe_sim_node(scene.sim, 0)));
}

static inline void scene_stop(uint32_t node)
{
    REQUIRE_OK(troupe_sim_stop(scene.sim, node));
    while (troupe_sim_stop(scene.sim, node) == TROUPE_OK || scene.inboxes[node] != NULL) {
        troupe_sim_sleep(scene.sim, 20);
    }
    troupe_sim_sleep(scene.sim, 20);
}

static inline void scene_check_balance(uint32_t node)
{
    troupe_stats_t stats = {.size = sizeof(stats)};
    uint64_t out = 0;
    for (uint32_t tries = 0; tries == 0 || (tries < 20 && out != stats.user.made + stats.user.received); tries++) {
        REQUIRE_OK(troupe_node_stats(troupe_sim_node(scene.sim, node), 1000, &stats));
        out = stats.user.taken + stats.user.handed_over + stats.user.in_flight;
        for (size_t i = 0; i < TROUPE_DROP_LEN; i++) {
            out += stats.user.dropped[i];
        }
    }
    CHECK_EQ_U64(out, stats.user.made + stats.user.received);
}

#endif
