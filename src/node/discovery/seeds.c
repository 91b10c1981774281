/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Gathers seeds, again and again. */

#include "node/discovery/seeds.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include <troupe/offload.h>
#include <troupe/timer.h>

#include "actor/runtime.h"
#include "actor/threads/offload.h"
#include "base/assert.h"
#include "base/memory.h"
#include "base/text.h"
#include "node/discovery/address.h"
#include "node/discovery/file.h"
#include "node/node_cluster.h"
#include "node/node_private.h"

#define SEEDS_LOOK_MS 500u
#define SEEDS_LOOK_UP_MS 30000u /* Of a node that is up. */
#define SEEDS_TIMER_KEY 1u
#define SEEDS_SLOW_TICKS 6u /* A look that takes longer, 3 s, is told. */

typedef struct seeds_list {
    trp_arena_t *arena;
    const char *items[TRP_SEEDS_MAX];
    size_t len;
} seeds_list_t;

/* ---- gathering ----------------------------------------------------------------------------------- */

static troupe_err_t seeds_add(seeds_list_t *list, const char *text)
{
    trp_node_address_t address;
    if (list->len == TRP_SEEDS_MAX || trp_node_address_parse(text, &address) != TROUPE_OK) {
        return TROUPE_OK;
    }
    for (size_t i = 0; i < list->len; i++) {
        if (strcmp(list->items[i], text) == 0) {
            return TROUPE_OK;
        }
    }
    const char *kept = trp_arena_keep(list->arena, text, strlen(text));
    if (kept == NULL) {
        return TROUPE_ENOMEM;
    }
    list->items[list->len] = kept;
    list->len += 1;
    return TROUPE_OK;
}

static troupe_err_t seeds_add_file(seeds_list_t *list, const char *path)
{
    char *text = NULL;
    size_t size = 0;
    troupe_err_t err = trp_file_read(path, TRP_SETTINGS_FILE_SIZE_MAX, &text, &size);
    if (err != TROUPE_OK) {
        return err == TROUPE_ENOMEM ? err : TROUPE_OK; /* It isn't there yet. */
    }
    char *rest = text;
    for (const char *line = trp_file_next_line(&rest); line != NULL && err == TROUPE_OK;
         line = trp_file_next_line(&rest)) {
        err = seeds_add(list, line);
    }
    trp_free(text);
    return err;
}

troupe_err_t trp_seeds_gather(const trp_settings_t *settings, const trp_seeds_found_t *found,
                              trp_arena_t *arena, troupe_string_list_t *ret_seeds)
{
    const troupe_node_options_t *options = &settings->values.node;
    seeds_list_t list = {.arena = arena, .len = 0};
    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0; i < options->seeds.len && err == TROUPE_OK; i++) {
        err = seeds_add(&list, options->seeds.items[i]);
    }
    if (err == TROUPE_OK && options->seeds_file != NULL) {
        err = seeds_add_file(&list, options->seeds_file);
    }
    for (size_t i = 0; found != NULL && i < found->len && err == TROUPE_OK; i++) {
        err = seeds_add(&list, found->texts[i]);
    }
    if (err != TROUPE_OK || list.len == 0) {
        *ret_seeds = (troupe_string_list_t){NULL, 0};
        return err;
    }
    const char **items = trp_arena_take(arena, list.len, sizeof(*items));
    if (items == NULL) {
        return TROUPE_ENOMEM;
    }
    memcpy(items, list.items, list.len * sizeof(*items));
    *ret_seeds = (troupe_string_list_t){items, list.len};
    return TROUPE_OK;
}

bool trp_seeds_may_change(const trp_settings_t *settings)
{
    return settings->values.node.seeds_file != NULL || settings->values.node.seeds_dns != NULL;
}

/* ---- asking the name service ----------------------------------------------------------------------- */

/* One question: a detached job, for its thread may outlive the node. */
typedef struct seeds_question {
    trp_node_address_t address;
    trp_seeds_found_t found;
    const char *problem; /* Why there is no answer. Static. */
} seeds_question_t;

static int seeds_compare(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* Every node gets the addresses in another order: sorted they give one first seed. */
static troupe_err_t seeds_question_run(void *context)
{
    seeds_question_t *question = context;
    trp_seeds_found_t *found = &question->found;
    const struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
    struct addrinfo *first = NULL;
    int error = getaddrinfo(question->address.host, NULL, &hints, &first);
    if (error != 0) {
        question->problem = gai_strerror(error); /* Not known yet, or no name server answers. */
        return TROUPE_ENOENT;
    }
    for (const struct addrinfo *info = first; info != NULL && found->len < TRP_SEEDS_MAX;
         info = info->ai_next) {
        char host[INET6_ADDRSTRLEN];
        if (getnameinfo(info->ai_addr, info->ai_addrlen, host, sizeof(host), NULL, 0,
                        NI_NUMERICHOST) == 0) {
            trp_text_format(found->texts[found->len], sizeof(found->texts[0]),
                            info->ai_family == AF_INET6 ? "[%s]:%u" : "%s:%u", host,
                            question->address.port);
            found->len += 1;
        }
    }
    freeaddrinfo(first);
    qsort(found->texts, found->len, sizeof(found->texts[0]), seeds_compare);
    return TROUPE_OK;
}

/* ---- looking again --------------------------------------------------------------------------------- */

typedef struct seeker {
    trp_node_t *node;
    bool is_looking;
    uint32_t ticks;          /* Since the look was begun. */
    bool is_told;            /* That seeds_dns can't be resolved. */
    bool is_up;              /* The node was at the last look. */
    trp_seeds_found_t found; /* By the last question that was answered. */
} seeker_t;

/* The second half of a look, on a thread of the offload pool. */
typedef struct seeds_look {
    trp_node_t *node;
    trp_arena_t arena;
    trp_seeds_found_t found;
} seeds_look_t;

static void seeds_look_free(seeds_look_t *look)
{
    trp_arena_fini(&look->arena);
    trp_free(look);
}

static troupe_err_t seeds_look_run(void *context)
{
    seeds_look_t *look = context;
    troupe_string_list_t seeds = {NULL, 0};
    troupe_err_t err = trp_seeds_gather(&look->node->settings, &look->found, &look->arena, &seeds);
    if (err == TROUPE_OK && seeds.len > 0) {
        err = trp_node_cluster_seek(look->node->cluster, &seeds);
    }
    return err;
}

static troupe_err_t seeds_look_done(troupe_actor_t *self, void *state, troupe_err_t result,
                                    void *context)
{
    seeker_t *seeker = state;
    (void)result; /* An error now is another try at the next look. */
    if (self != NULL) {
        seeker->is_looking = false;
    }
    seeds_look_free(context);
    return TROUPE_OK;
}

/* Goes through all lists. False: not now. */
static bool seeker_gather(troupe_actor_t *self, const seeker_t *seeker)
{
    seeds_look_t *look = trp_calloc(1, sizeof(*look));
    if (look == NULL) {
        return false;
    }
    look->node = seeker->node;
    look->found = seeker->found;
    trp_arena_init(&look->arena);
    if (troupe_offload(self, seeds_look_run, seeds_look_done, look) != TROUPE_OK) {
        seeds_look_free(look);
        return false;
    }
    return true;
}

/* Once, until the name is known. */
static void seeker_tell_problem(seeker_t *seeker, const char *problem)
{
    TRP_LOG(problem == NULL || seeker->is_told ? NULL : &seeker->node->log, TROUPE_LOG_NODE,
            TROUPE_LOG_WARN, "node.name_unknown", "address=%s reason=%s",
            seeker->node->settings.values.node.seeds_dns, problem);
    seeker->is_told = problem != NULL;
}

/* Without an answer the last one holds: a name service that is away must not strike anybody off. */
static troupe_err_t seeds_question_done(troupe_actor_t *self, void *state, troupe_err_t result,
                                        void *context)
{
    seeds_question_t *question = context;
    seeker_t *seeker = state;
    if (self != NULL) {
        bool is_over = result == TROUPE_OK || result == TROUPE_ENOENT;
        if (result == TROUPE_OK) {
            seeker->found = question->found;
        }
        if (is_over) {
            seeker_tell_problem(seeker, question->problem);
        }
        seeker->is_looking = is_over && seeker_gather(self, seeker);
    }
    trp_free(question);
    return TROUPE_OK;
}

/* Asks for the name, and then goes through all lists. False: not now. */
static bool seeker_ask(troupe_actor_t *self, const char *name)
{
    seeds_question_t *question = trp_calloc(1, sizeof(*question));
    if (question == NULL) {
        return false;
    }
    troupe_err_t err = trp_node_address_parse(name, &question->address);
    TRP_ASSERT(err == TROUPE_OK); /* The settings were looked over. */
    err =
        trp_offload_job(self, seeds_question_run, seeds_question_done, question, sizeof(*question));
    if (err != TROUPE_OK) {
        trp_free(question);
    }
    return err == TROUPE_OK;
}

/* One look at a time: a name server that takes long must not make them pile up. */
static void seeker_look(troupe_actor_t *self, seeker_t *seeker)
{
    const char *name = seeker->node->settings.values.node.seeds_dns;
    seeker->ticks = seeker->is_looking ? seeker->ticks + 1 : 0;
    if (seeker->ticks == SEEDS_SLOW_TICKS && name != NULL) {
        seeker_tell_problem(seeker, "the name service does not answer");
    }
    if (!seeker->is_looking) {
        seeker->is_looking = name != NULL ? seeker_ask(self, name) : seeker_gather(self, seeker);
    }
}

static troupe_err_t seeker_set_timer(troupe_actor_t *self, const seeker_t *seeker)
{
    return troupe_timer_every(self, SEEDS_TIMER_KEY,
                              seeker->is_up ? SEEDS_LOOK_UP_MS : SEEDS_LOOK_MS, TROUPE_TYPE_BYTES,
                              NULL, 0);
}

static troupe_err_t seeker_init(troupe_actor_t *self, void *state, const void *args)
{
    seeker_t *seeker = state;
    memcpy(&seeker->node, args, sizeof(seeker->node));
    seeker_look(self, seeker);
    return seeker_set_timer(self, seeker);
}

static troupe_err_t seeker_receive(troupe_actor_t *self, void *state,
                                   const troupe_message_t *message)
{
    seeker_t *seeker = state;
    troupe_node_state_t now = troupe_node_state(&seeker->node->base);
    (void)message; /* Only the timer sends. */
    if (now == TROUPE_NODE_UP && !seeker->is_up) {
        seeker->is_up = true;
        return seeker_set_timer(self, seeker);
    }
    if (now == TROUPE_NODE_JOINING || now == TROUPE_NODE_REFUSED || now == TROUPE_NODE_UP) {
        seeker_look(self, seeker);
    } else {
        troupe_stop(self);
    }
    return TROUPE_OK;
}

static const troupe_behavior_t seeker_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.seeker",
    .state_size = sizeof(seeker_t),
    .init = seeker_init,
    .receive = seeker_receive,
};

troupe_err_t trp_seeds_seek(trp_node_t *node)
{
    troupe_ref_t ref = troupe_ref_none();
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.name = "seeker";
    options.args = &node;
    options.args_size = sizeof(node);
    return trp_runtime_spawn_system(node->base.runtime, &seeker_behavior, &options, &ref);
}
