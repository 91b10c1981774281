/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Services that the configuration says are to be served:
 *
 *     services.serve: {bank.teller: key, bank.teller.idle_ms: 60000}
 *                      `- service   `- how             `- setting
 *     services.permits: {ann: teller audit} */

#include <string.h>

#include "actor/api/runtime.h"
#include "base/ascii.h"
#include "base/memory.h"
#include "base/sized.h"
#include "base/text.h"
#include "modules/rpc/module.h"
#include "node/config/config_private.h"

#define RPC_SERVERS_KEY "services.serve"
constexpr size_t RPC_SERVERS_NAME_SIZE = 320; /* The size of "service.setting". Longer names are unknown. */

/* The configuration of one of the program's servants. */
typedef struct rpc_servers {
    bool is_wanted;
    bool has_settings;
    troupe_serve_options_t options;
} rpc_servers_t;

typedef struct rpc_servers_job {
    troupe_config_t *config;
    trp_config_place_t place;
    const troupe_servant_t *servants;
    size_t len;
    rpc_servers_t *servings; /* One for each servant. */
} rpc_servers_job_t;

/* ---- settings -------------------------------------------------------------------------------- */

static const trp_service_setting_t rpc_servers_settings[] = {
    {.name = "idle_ms", .offset = offsetof(troupe_serve_options_t, idle_ms)},
    {.name = "instances_max", .offset = offsetof(troupe_serve_options_t, instances_max)},
    {.name = "queue_len_max", .offset = offsetof(troupe_serve_options_t, queue_len_max)},
    {.name = "due_max", .offset = offsetof(troupe_serve_options_t, due_max)},
    {.name = nullptr},
};

static troupe_err_t rpc_servers_set_instances(rpc_servers_job_t *job, const char *name, const char *value,
                                              rpc_servers_t *rpc_servers)
{
    static const char *const words[] = {"single", "call", "caller", "key"};
    for (size_t i = 0; i < TRP_ARRAY_LEN(words); i++) {
        if (trp_ascii_casecmp(value, words[i]) == 0) {
            rpc_servers->is_wanted = true;
            rpc_servers->options.instances = (troupe_instances_t)i;
            return TROUPE_OK;
        }
    }

    return trp_config_complain(job->config, &job->place,
                               RPC_SERVERS_KEY ": %s: \"%s\" is no way to have instances; give single, "
                                               "call, caller or key",
                               name, value);
}

static troupe_err_t rpc_servers_set(rpc_servers_job_t *job, const char *service, const char *name, const char *value,
                                    rpc_servers_t *rpc_servers)
{
    char problem[TRP_OPTION_PROBLEM_SIZE];
    if (trp_service_setting_apply(rpc_servers_settings, name, value, &rpc_servers->options, problem) == nullptr) {
        return trp_config_complain(job->config, &job->place, RPC_SERVERS_KEY ": %s.%s: %s", service, name, problem);
    }
    rpc_servers->has_settings = true;
    return TROUPE_OK;
}

/* ---- services -------------------------------------------------------------------------------- */

/* Finds a servant's configuration by its service's name. NULL: the program has no such servant. */
static rpc_servers_t *rpc_servers_find(const rpc_servers_job_t *job, const char *service)
{
    for (size_t i = 0; i < job->len; i++) {
        if (strcmp(job->servants[i].service->name, service) == 0) {
            return &job->servings[i];
        }
    }
    return nullptr;
}

static troupe_err_t rpc_servers_complain_name(const rpc_servers_job_t *job, const char *service)
{
    const char *near = nullptr;
    size_t nearest = 3; /* A name that needs more edits is not suggested. */
    for (size_t i = 0; i < job->len; i++) {
        size_t distance = trp_text_distance(service, job->servants[i].service->name);
        if (distance <= nearest) {
            nearest = distance;
            near = job->servants[i].service->name;
        }
    }

    if (near == nullptr) {
        return trp_config_complain(job->config, &job->place, RPC_SERVERS_KEY ": this program has no service %s",
                                   service);
    }
    return trp_config_complain(job->config, &job->place,
                               RPC_SERVERS_KEY ": this program has no service %s; did you mean %s?", service, near);
}

/* One "service=instances" or "service.setting=value". */
static troupe_err_t rpc_servers_take(rpc_servers_job_t *job, const char *pair)
{
    char name[RPC_SERVERS_NAME_SIZE];
    const char *value = trp_option_split(pair, name, sizeof(name));

    rpc_servers_t *rpc_servers = rpc_servers_find(job, name);
    if (rpc_servers != nullptr) {
        return rpc_servers_set_instances(job, name, value, rpc_servers);
    }

    char *setting = strrchr(name, '.');
    if (setting != nullptr) {
        *setting = '\0';
        rpc_servers = rpc_servers_find(job, name);
        if (rpc_servers != nullptr) {
            return rpc_servers_set(job, name, setting + 1, value, rpc_servers);
        }
        *setting = '.';
    }

    return rpc_servers_complain_name(job, name);
}

/* Reports settings for a service that is not served. */
static void rpc_servers_check_wanted(rpc_servers_job_t *job)
{
    for (size_t i = 0; i < job->len; i++) {
        if (job->servings[i].has_settings && !job->servings[i].is_wanted) {
            const char *name = job->servants[i].service->name;
            (void)trp_config_complain(job->config, &job->place,
                                      RPC_SERVERS_KEY ": %s has settings, but isn't to be served; add "
                                                      "%s: single",
                                      name, name);
        }
    }
}

/* ---- permissions ----------------------------------------------------------------------------- */

/* Whether a word stands in a text, between spaces. */
static bool rpc_servers_has_word(const char *text, const char *word)
{
    size_t size = strlen(word);
    while (*text != '\0') {
        size_t here = strcspn(text, " ");
        if (here == size && memcmp(text, word, size) == 0) {
            return true;
        }
        text += here;
        text += strspn(text, " ");
    }

    return false;
}

/* `context` is the list of "principal=permissions". */
static bool rpc_servers_permits(void *context, troupe_text_t principal, const char *permission)
{
    const troupe_string_list_t *permits = context;
    for (size_t i = 0; i < permits->len; i++) {
        const char *pair = permits->items[i];
        size_t size = strcspn(pair, "=");
        bool is_principal = size == principal.size && memcmp(pair, principal.data, size) == 0;
        if (is_principal && rpc_servers_has_word(pair + size + 1, permission)) {
            return true;
        }
    }

    return false;
}

/* ---- all ------------------------------------------------------------------------------------- */

/* Goes on after an error, so that all errors are reported at once. */
static troupe_err_t rpc_servers_read(rpc_servers_job_t *job)
{
    troupe_config_t *config = job->config;
    const troupe_string_list_t *wanted = &config->values.serve;

    const troupe_serve_options_t defaults = TROUPE_SERVE_OPTIONS_INIT;
    for (size_t i = 0; i < job->len; i++) {
        job->servings[i].options = defaults;
    }
    for (size_t i = 0; i < wanted->len; i++) {
        (void)rpc_servers_take(job, wanted->items[i]);
    }

    rpc_servers_check_wanted(job);
    return trp_config_verdict(config);
}

static troupe_err_t rpc_servers_begin(const rpc_servers_job_t *job, troupe_node_t *node)
{
    troupe_string_list_t *permits = &job->config->values.permits;
    for (size_t i = 0; i < job->len; i++) {
        if (!job->servings[i].is_wanted) {
            continue;
        }

        troupe_serve_options_t *options = &job->servings[i].options;
        options->permit = permits->len > 0 ? rpc_servers_permits : nullptr;
        options->permit_context = permits;

        troupe_ref_t ref;
        TROUPE_TRY(troupe_serve(node, &job->servants[i], options, &ref));
    }

    return TROUPE_OK;
}

troupe_err_t troupe_config_serve(troupe_config_t *config, troupe_node_t *node, const troupe_servant_t *servants,
                                 size_t len)
{
    TRP_REFUSE_NULL(node, config);
    TRP_REFUSE_IF(node, servants == nullptr && len > 0, "servants is NULL");

    for (size_t i = 0; i < len; i++) {
        TRP_REFUSE_IF(node, !TRP_SIZED_IS_VALID(&servants[i]) || servants[i].service == nullptr,
                      "a servant has a wrong `size`, or no service");
    }

    trp_config_begin(config);
    rpc_servers_job_t job = {
        .config = config,
        .place = trp_config_place_of(config, trp_option_find(RPC_SERVERS_KEY)),
        .servants = servants,
        .len = len,
        .servings = trp_calloc(len + 1, sizeof(rpc_servers_t)),
    };
    if (job.servings == nullptr) {
        return TROUPE_ENOMEM;
    }

    troupe_err_t err = rpc_servers_read(&job);
    if (err == TROUPE_OK && node != nullptr) {
        err = rpc_servers_begin(&job, node);
    }

    trp_free(job.servings);
    return err;
}
