/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Gathers the seeds, and keeps their list up to date. */

#include "node/discovery/seeds.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include <troupe/offload.h>
#include <troupe/timer.h>

#include "actor/api/threads.h"
#include "base/address.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "base/text_file.h"
#include "node/discovery/address.h"
#include "node/node_private.h"

#define SEEDS_LOOK_MS 500u
#define SEEDS_LOOK_UP_MS 30000u /* Of a node that is up. */
#define SEEDS_TIMER_KEY 1u
#define SEEDS_WAIT_MS 50u   /* For all lookups of one refresh. Slower ones are taken by the next. */
#define SEEDS_SLOW_MS 3000u /* A lookup of seeds_dns that takes longer is logged. */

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

/* Takes the good addresses, and explains the first problem. The file may appear or be mended later. */
static troupe_err_t seeds_add_file(seeds_list_t *list, const char *path, char *ret_problem)
{
    TRP_CLEANUP(trp_text_file_fini) trp_text_file_t file;
    troupe_err_t err = trp_text_file_read(&file, path, TRP_SETTINGS_FILE_SIZE_MAX);
    if (err != TROUPE_OK) {
        trp_text_file_explain(&file, path, NULL, ret_problem, TRP_OPTION_PROBLEM_SIZE);
        return err == TROUPE_ENOMEM ? err : TROUPE_OK;
    }
    for (const char *word = NULL;
         err == TROUPE_OK && (word = trp_text_file_next_word(&file, 0)) != NULL;) {
        trp_node_address_t address;
        char shown[48];
        char text[128];
        bool is_address = trp_node_address_parse(word, &address) == TROUPE_OK;
        if (ret_problem[0] == '\0' && (!is_address || list->len == TRP_SEEDS_MAX)) {
            trp_text_format(text, sizeof(text), "\"%s\" is ignored: %s",
                            trp_text_escape(shown, sizeof(shown), word, strlen(word)),
                            is_address ? "there are too many seeds" : "it is not host:port");
            trp_text_file_explain(&file, path, text, ret_problem, TRP_OPTION_PROBLEM_SIZE);
        }
        err = seeds_add(list, word);
    }
    return err;
}

troupe_err_t trp_seeds_gather(const trp_settings_t *settings, trp_arena_t *arena,
                              troupe_string_list_t *ret_seeds,
                              char ret_problem[TRP_OPTION_PROBLEM_SIZE])
{
    ret_problem[0] = '\0';
    const troupe_node_options_t *options = &settings->values.node;
    seeds_list_t list = {.arena = arena, .len = 0};
    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0; i < options->seeds.len && err == TROUPE_OK; i++) {
        err = seeds_add(&list, options->seeds.items[i]);
    }
    if (err == TROUPE_OK && options->seeds_file != NULL) {
        err = seeds_add_file(&list, options->seeds_file, ret_problem);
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

static bool seeds_has_name(const char *text)
{
    trp_node_address_t address;
    struct in6_addr bytes;
    return trp_node_address_parse(text, &address) == TROUPE_OK &&
           inet_pton(AF_INET, address.host, &bytes) != 1 &&
           inet_pton(AF_INET6, address.host, &bytes) != 1;
}

bool trp_seeds_may_change(const trp_settings_t *settings)
{
    const troupe_node_options_t *options = &settings->values.node;
    bool may = options->seeds_file != NULL || options->seeds_dns != NULL;
    for (size_t i = 0; i < options->seeds.len && !may; i++) {
        may = seeds_has_name(options->seeds.items[i]);
    }
    return may;
}

/* ---- looking up names ---------------------------------------------------------------------------- */

/* The context of a detached job, whose thread may outlive the node. */
typedef struct seeds_lookup {
    trp_node_address_t address;
    int first_family; /* The family that this node listens on. */
    char found[TRP_SEEDS_MAX][INET6_ADDRSTRLEN + sizeof("[]:65535")];
    size_t len;
    bool is_many;        /* A family has several addresses. */
    const char *problem; /* Why there is no answer. Static. */
} seeds_lookup_t;

typedef struct seeds_name {
    char text[TROUPE_NODE_ADDRESS_SIZE];
    seeds_lookup_t answer; /* The last good one. */
    trp_detached_job_t job;
    uint64_t asked_at;
    const char *problem; /* Of the last lookup; static. */
    bool has_ended;      /* A lookup has, well or not. */
    bool is_listed;
} seeds_name_t;

typedef struct seeds_table {
    trp_node_t *node;
    trp_seeds_fn take;
    seeds_name_t *names[TRP_SEEDS_MAX + 1]; /* Owned; one more for seeds_dns. */
    size_t len;
    char file_problem
        [TRP_OPTION_PROBLEM_SIZE]; /* The last one of seeds_file; each is logged once. */
    bool is_warned;                /* That seeds_dns cannot be resolved. */
    _Atomic bool is_cancelled;     /* Never set, since every wait has a short deadline. */
} seeds_table_t;

static int seeds_compare(const void *a, const void *b)
{
    return strcmp(a, b);
}

/* Name servers rotate their answers. Sorted, they give every node the same first seed. */
static void seeds_lookup_take(seeds_lookup_t *lookup, const struct addrinfo *first, int family)
{
    size_t start = lookup->len;
    for (const struct addrinfo *info = first; info != NULL && lookup->len < TRP_SEEDS_MAX;
         info = info->ai_next) {
        char host[INET6_ADDRSTRLEN];
        if (info->ai_family == family && getnameinfo(info->ai_addr, info->ai_addrlen, host,
                                                     sizeof(host), NULL, 0, NI_NUMERICHOST) == 0) {
            char *text = lookup->found[lookup->len++];
            trp_address_format(text, sizeof(lookup->found[0]), host, lookup->address.port);
            lookup->is_many = lookup->is_many || strcmp(text, lookup->found[start]) != 0;
        }
    }
    qsort(lookup->found + start, lookup->len - start, sizeof(lookup->found[0]), seeds_compare);
}

static troupe_err_t seeds_lookup_run(void *context)
{
    seeds_lookup_t *lookup = context;
    const struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
    struct addrinfo *first = NULL;
    int error = getaddrinfo(lookup->address.host, NULL, &hints, &first);
    if (error != 0) {
        lookup->problem = gai_strerror(error);
        return TROUPE_ENOENT;
    }
    seeds_lookup_take(lookup, first, lookup->first_family);
    seeds_lookup_take(lookup, first, lookup->first_family == AF_INET ? AF_INET6 : AF_INET);
    freeaddrinfo(first);
    return TROUPE_OK;
}

/* Starts a lookup, or takes the result of the one that runs. A failure keeps the last answer. */
static void seeds_name_refresh(const seeds_table_t *table, seeds_name_t *name, uint64_t deadline_ns)
{
    bool is_v6 = strchr(table->node->settings.bind.host, ':') != NULL;
    seeds_lookup_t lookup = {.first_family = is_v6 ? AF_INET6 : AF_INET};
    if (trp_node_address_parse(name->text, &lookup.address) != TROUPE_OK) {
        return;
    }
    name->asked_at = name->job.work == NULL ? trp_clock_now() : name->asked_at;
    troupe_err_t err =
        trp_detached_job_ask(&name->job, seeds_lookup_run, &lookup, sizeof(lookup), deadline_ns);
    if (err == TROUPE_OK) {
        name->answer = lookup;
    }
    if (err == TROUPE_OK || err == TROUPE_ENOENT) {
        name->has_ended = true;
        name->problem = lookup.problem;
    } else if (trp_clock_now() - name->asked_at >= trp_clock_from_ms(SEEDS_SLOW_MS)) {
        name->problem = "the name service does not answer";
    }
}

/* Finds or adds the name, and refreshes it. NULL: there is no room or no memory. */
static const seeds_name_t *seeds_table_look_up(seeds_table_t *table, const char *text,
                                               uint64_t deadline_ns)
{
    size_t at = 0;
    while (at < table->len && strcmp(table->names[at]->text, text) != 0) {
        at++;
    }
    if (at == table->len) {
        seeds_name_t *added = at <= TRP_SEEDS_MAX ? trp_calloc(1, sizeof(*added)) : NULL;
        if (added == NULL) {
            return NULL;
        }
        (void)trp_text_copy(added->text, sizeof(added->text), text);
        added->job = (trp_detached_job_t){.is_over = &table->is_cancelled, .keep_ns = UINT64_MAX};
        table->names[table->len++] = added;
    }
    table->names[at]->is_listed = true;
    seeds_name_refresh(table, table->names[at], deadline_ns);
    return table->names[at];
}

/* Drops the names that were not looked up since the last sweep. */
static void seeds_table_sweep(seeds_table_t *table)
{
    for (size_t i = table->len; i > 0; i--) {
        seeds_name_t *name = table->names[i - 1];
        if (name->is_listed) {
            name->is_listed = false;
            continue;
        }
        trp_detached_job_fini(&name->job);
        trp_free(name);
        table->names[i - 1] = table->names[--table->len];
    }
}

static void seeds_table_destroy(seeds_table_t *table)
{
    if (table != NULL) {
        seeds_table_sweep(table);
        trp_free(table);
    }
}

/* ---- refreshing the list ------------------------------------------------------------------------- */

static troupe_err_t seeds_add_answer(seeds_list_t *list, const seeds_name_t *name)
{
    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0; i < name->answer.len && err == TROUPE_OK; i++) {
        err = seeds_add(list, name->answer.found[i]);
    }
    return err;
}

/* The name that this node advertises stands for this node alone, however many addresses it has. */
static troupe_err_t seeds_add_expanded(seeds_list_t *list, seeds_table_t *table, const char *text,
                                       uint64_t deadline_ns)
{
    bool may_be_many =
        seeds_has_name(text) && strcmp(text, trp_link_address(table->node->link)) != 0;
    const seeds_name_t *name = may_be_many ? seeds_table_look_up(table, text, deadline_ns) : NULL;
    return name != NULL && name->answer.is_many ? seeds_add_answer(list, name)
                                                : seeds_add(list, text);
}

/* ENOTREADY before the first lookup has ended: a list without it could found a cluster too soon. */
static troupe_err_t seeds_add_dns(seeds_list_t *list, seeds_table_t *table, const char *text,
                                  uint64_t deadline_ns)
{
    const seeds_name_t *name = seeds_table_look_up(table, text, deadline_ns);
    if (name == NULL) {
        return TROUPE_ENOMEM;
    }
    TRP_LOG(name->problem == NULL || table->is_warned ? NULL : &table->node->log, TROUPE_LOG_NODE,
            TROUPE_LOG_WARN, "node.name_unknown", "address=%s reason=%s", text, name->problem);
    table->is_warned = name->problem != NULL;
    return name->has_ended ? seeds_add_answer(list, name) : TROUPE_ENOTREADY;
}

/* On a thread of the offload pool. After an error, the next refresh tries again. */
static troupe_err_t seeds_refresh_run(void *context)
{
    seeds_table_t *table = context;
    const trp_settings_t *settings = &table->node->settings;
    trp_arena_t arena;
    troupe_string_list_t written = {NULL, 0};
    seeds_list_t list = {.arena = &arena};
    trp_arena_init(&arena);
    char problem[TRP_OPTION_PROBLEM_SIZE];
    troupe_err_t err = trp_seeds_gather(settings, &arena, &written, problem);
    if (problem[0] != '\0' && strcmp(problem, table->file_problem) != 0) {
        TRP_LOG(&table->node->log, TROUPE_LOG_NODE, TROUPE_LOG_WARN, "node.seeds_file",
                "problem=%s", problem);
    }
    (void)trp_text_copy(table->file_problem, sizeof(table->file_problem), problem);
    uint64_t deadline_ns = trp_clock_now() + trp_clock_from_ms(SEEDS_WAIT_MS);
    for (size_t i = 0; i < written.len && err == TROUPE_OK; i++) {
        err = seeds_add_expanded(&list, table, written.items[i], deadline_ns);
    }
    if (err == TROUPE_OK && settings->values.node.seeds_dns != NULL) {
        err = seeds_add_dns(&list, table, settings->values.node.seeds_dns, deadline_ns);
    }
    seeds_table_sweep(table);
    if (err == TROUPE_OK && list.len > 0) {
        err = table->take(table->node, &(troupe_string_list_t){list.items, list.len});
    }
    trp_arena_fini(&arena);
    return err;
}

/* ---- the actor ----------------------------------------------------------------------------------- */

typedef struct seeker {
    trp_node_t *node;
    trp_seeds_fn take;
    seeds_table_t *table; /* Owned. NULL while a refresh has it. */
    bool is_up;           /* The node was at the last refresh. */
} seeker_t;

static troupe_err_t seeker_refreshed(troupe_actor_t *self, void *state, troupe_err_t result,
                                     void *context)
{
    (void)result;
    if (self != NULL) {
        ((seeker_t *)state)->table = context;
    } else {
        seeds_table_destroy(context);
    }
    return TROUPE_OK;
}

static void seeker_refresh(troupe_actor_t *self, seeker_t *seeker)
{
    if (seeker->table != NULL &&
        troupe_offload(self, seeds_refresh_run, seeker_refreshed, seeker->table) == TROUPE_OK) {
        seeker->table = NULL;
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
    *seeker = *(const seeker_t *)args;
    troupe_err_t err = seeker_set_timer(self, seeker);
    seeker->table = err == TROUPE_OK ? trp_calloc(1, sizeof(*seeker->table)) : NULL;
    if (seeker->table == NULL) {
        return err != TROUPE_OK ? err : TROUPE_ENOMEM;
    }
    seeker->table->node = seeker->node;
    seeker->table->take = seeker->take;
    seeker_refresh(self, seeker);
    return TROUPE_OK;
}

static void seeker_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    (void)reason;
    (void)self;
    seeds_table_destroy(((seeker_t *)state)->table);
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
        seeker_refresh(self, seeker);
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
    .stop = seeker_stop,
};

troupe_err_t trp_seeds_seek(trp_node_t *node, trp_seeds_fn take)
{
    const seeker_t seeker = {.node = node, .take = take};
    troupe_ref_t ref = troupe_ref_none();
    troupe_spawn_options_t options = TROUPE_SPAWN_OPTIONS_INIT;
    options.name = "seeker";
    options.args = &seeker;
    options.args_size = sizeof(seeker);
    return trp_runtime_spawn_system(node->base.runtime, &seeker_behavior, &options, &ref);
}
