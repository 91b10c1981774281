/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Services that are called as the configuration says:
 *
 *     services.addresses: {bank.teller: "troupe+tls://host:7100", bank.teller.ca_file: ca.pem}
 *                          `- service   `- where                  `- setting
 *
 * A name is a setting if what stands before its last dot is in the map, too. */

#include "modules/rpc/module.h"

#include <string.h>

#include "base/assert.h"
#include "base/attr.h"
#include "base/text.h"

#define CLIENTS_KEY "services.addresses"
#define CLIENTS_CLUSTER "cluster" /* In place of an address. */
#define CLIENTS_NO_SERVICE                                                                                             \
    "is a setting of a service that isn't in the map; add it with its address, or with the word "                      \
    "cluster"
constexpr size_t CLIENTS_TOKEN_SIZE_MAX = 3072; /* With other headers beside it. */

/* The kinds of address to which a setting applies. */
typedef enum client_reach {
    CLIENT_ANY,
    CLIENT_ENDPOINT,
    CLIENT_TLS,
    CLIENT_CLUSTER,
} client_reach_t;

static const trp_service_setting_t client_settings[] = {
    {"ca_file", offsetof(trp_client_t, tls.ca_file), true, CLIENT_TLS},
    {"certificate_file", offsetof(trp_client_t, tls.certificate_file), true, CLIENT_TLS},
    {"key_file", offsetof(trp_client_t, tls.key_file), true, CLIENT_TLS},
    {"crl_file", offsetof(trp_client_t, tls.crl_file), true, CLIENT_TLS},
    {"server_name", offsetof(trp_client_t, tls.server_name), true, CLIENT_TLS},
    {"token_file", offsetof(trp_client_t, token), true, CLIENT_ENDPOINT},
    {"connect_timeout_ms", offsetof(trp_client_t, connect_timeout_ms), false, CLIENT_ENDPOINT},
    {"idle_ms", offsetof(trp_client_t, idle_ms), false, CLIENT_ENDPOINT},
    {"principal", offsetof(trp_client_t, principal), true, CLIENT_CLUSTER},
    {"timeout_ms", offsetof(trp_client_t, timeout_ms), false, CLIENT_ANY},
    {"dispatch_timeout_ms", offsetof(trp_client_t, dispatch_timeout_ms), false, CLIENT_ANY},
    {"calls_max", offsetof(trp_client_t, calls_max), false, CLIENT_ANY},
    {.name = nullptr},
};

static const trp_service_setting_t *setting_find(const trp_service_setting_t *table, const char *name)
{
    while (table->name != nullptr && strcmp(table->name, name) != 0) {
        table++;
    }
    return table->name != nullptr ? table : nullptr;
}

/* The state of reading the map. */
typedef struct clients_job {
    const troupe_string_list_t *pairs;
    trp_arena_t *arena;
    trp_clients_t clients;
    char *problem;
} clients_job_t;

static troupe_err_t clients_complain(const clients_job_t *job, const char *name, const char *text)
{
    char shown[TRP_OPTION_PROBLEM_SIZE];
    trp_text_format(job->problem, TRP_OPTION_PROBLEM_SIZE, CLIENTS_KEY ": %s: %s",
                    trp_option_show_key(shown, sizeof(shown), name), text);
    return TROUPE_ECONFIG;
}

/* ---- settings -------------------------------------------------------------------------------- */

static bool setting_reaches(const trp_service_setting_t *setting, const trp_client_t *client)
{
    switch ((client_reach_t)setting->reach) {
    case CLIENT_ENDPOINT:
        return client->address != nullptr;
    case CLIENT_TLS:
        return client->has_tls;
    case CLIENT_CLUSTER:
        return client->address == nullptr;
    case CLIENT_ANY:
        break;
    }

    return true;
}

static const char *setting_reach_text(client_reach_t reach)
{
    if (reach == CLIENT_TLS) {
        return "is of use with an address troupe+tls://host:port only";
    }
    if (reach == CLIENT_ENDPOINT) {
        return "is of use with an endpoint's address only";
    }
    return "is of no use with an endpoint, which finds out itself who calls; give certificate_file or token_file";
}

static bool client_token_is_good(const char *token)
{
    return strlen(token) <= CLIENTS_TOKEN_SIZE_MAX;
}

static void setting_explain_unknown(const trp_service_setting_t *table, const char *name,
                                    char ret_problem[TRP_OPTION_PROBLEM_SIZE])
{
    const char *names[TRP_ARRAY_LEN(client_settings)]; /* The longest table. */
    size_t len = 0;
    for (; len < TRP_ARRAY_LEN(names) && table[len].name != nullptr; len++) {
        names[len] = table[len].name;
    }

    const char *near = trp_text_suggest(name, names, len);
    if (near != nullptr) {
        trp_text_format(ret_problem, TRP_OPTION_PROBLEM_SIZE, "there is no such setting; did you mean %s?", near);
    } else {
        trp_text_format(ret_problem, TRP_OPTION_PROBLEM_SIZE, "there is no such setting; see %s",
                        "docs/reference/options.md, Services");
    }
}

const trp_service_setting_t *trp_service_setting_apply(const trp_service_setting_t *table, const char *name,
                                                       const char *value, void *target,
                                                       char ret_problem[TRP_OPTION_PROBLEM_SIZE])
{
    const trp_service_setting_t *setting = setting_find(table, name);
    if (setting == nullptr) {
        setting_explain_unknown(table, name, ret_problem);
        return nullptr;
    }

    uint64_t number = 0;
    if (setting->is_text) {
        memcpy((char *)target + setting->offset, &value, sizeof(value));
    } else if (trp_text_parse_setting(name, value, UINT32_MAX, &number) == TROUPE_OK && number > 0) {
        memcpy((char *)target + setting->offset, &(uint32_t){(uint32_t)number}, sizeof(uint32_t));
    } else {
        trp_text_copy(ret_problem, TRP_OPTION_PROBLEM_SIZE, "is no whole number above 0");
        return nullptr;
    }

    return setting;
}

/* ---- services -------------------------------------------------------------------------------- */

/* Returns a copy of the name in "name=value", or NULL without memory. */
static char *clients_name(trp_arena_t *arena, const char *pair, const char **ret_value)
{
    const char *equals = strchr(pair, '=');
    TRP_ASSERT(equals != nullptr); /* Adopted as a pair. */
    *ret_value = equals + 1;
    return trp_arena_keep(arena, pair, (size_t)(equals - pair));
}

/* Whether the map has that name, of `size` bytes. */
static bool clients_has(const troupe_string_list_t *pairs, const char *name, size_t size)
{
    for (size_t i = 0; i < pairs->len; i++) {
        if (strncmp(pairs->items[i], name, size) == 0 && pairs->items[i][size] == '=') {
            return true;
        }
    }
    return false;
}

static bool clients_is_address(const char *value)
{
    return strncmp(value, "troupe+", 7) == 0 || strcmp(value, CLIENTS_CLUSTER) == 0;
}

/* A service's name may begin with another's. */
static bool clients_is_setting(const troupe_string_list_t *pairs, const char *name, const char *value)
{
    const char *dot = strrchr(name, '.');
    if (dot == nullptr || !clients_has(pairs, name, (size_t)(dot - name))) {
        return false;
    }
    return setting_find(client_settings, dot + 1) != nullptr || !clients_is_address(value);
}

static troupe_err_t clients_add(clients_job_t *job, const char *name, const char *address)
{
    trp_client_t client = {.service = name};
    if (strncmp(address, "troupe+tls://", 13) == 0) {
        client.has_tls = true;
        client.address = address;
    } else if (strncmp(address, "troupe+tcp://", 13) == 0) {
        client.address = address;
    } else if (strcmp(address, CLIENTS_CLUSTER) != 0) {
        const char *dot = strrchr(name, '.');
        if (dot != nullptr && setting_find(client_settings, dot + 1) != nullptr) {
            return clients_complain(job, name, CLIENTS_NO_SERVICE);
        }
        return clients_complain(job, name,
                                "an address is troupe+tcp://host:port, troupe+tls://host:port or the word cluster");
    }

    if (trp_client_find(job->clients.items, job->clients.len, name) != nullptr) {
        return clients_complain(job, name, "is given twice; remove one");
    }

    job->clients.items[job->clients.len++] = client;
    return TROUPE_OK;
}

static troupe_err_t clients_apply(clients_job_t *job, char *name, const char *value)
{
    char *dot = strrchr(name, '.');
    *dot = '\0';
    const trp_client_t *found = trp_client_find(job->clients.items, job->clients.len, name);
    *dot = '.';
    if (found == nullptr) { /* The name's prefix is a setting, and not a service. */
        return clients_complain(job, name, CLIENTS_NO_SERVICE);
    }

    char problem[TRP_OPTION_PROBLEM_SIZE];
    trp_client_t *client = &job->clients.items[found - job->clients.items];
    const trp_service_setting_t *setting = trp_service_setting_apply(client_settings, dot + 1, value, client, problem);
    if (setting == nullptr) {
        return clients_complain(job, name, problem);
    }
    if (!setting_reaches(setting, client)) {
        return clients_complain(job, name, setting_reach_text(setting->reach));
    }
    if (setting->offset != offsetof(trp_client_t, token)) {
        return TROUPE_OK;
    }

    /* The value is the name of a file, whose token takes its place. */
    static const trp_option_secret_t token = {.is_good = client_token_is_good,
                                              .is_alone = false,
                                              .rule = "there is no token in the file, or one beyond 3,072 bytes"};
    const troupe_err_t err = trp_option_read_secret(&token, value, job->arena, &client->token, problem);
    if (err == TROUPE_ECONFIG) {
        return clients_complain(job, name, problem);
    }
    return err;
}

/* Reads the services first and their settings second, because the map has no order. */
static troupe_err_t clients_go(clients_job_t *job, bool wants_settings)
{
    const troupe_string_list_t *pairs = job->pairs;
    for (size_t i = 0; i < pairs->len; i++) {
        const char *value = nullptr;
        char *name = clients_name(job->arena, pairs->items[i], &value);
        if (name == nullptr) {
            return TROUPE_ENOMEM;
        }
        if (clients_is_setting(pairs, name, value) != wants_settings) {
            continue;
        }

        if (wants_settings) {
            TROUPE_TRY(clients_apply(job, name, value));
        } else {
            TROUPE_TRY(clients_add(job, name, value));
        }
    }

    return TROUPE_OK;
}

static troupe_err_t clients_check(const clients_job_t *job)
{
    for (size_t i = 0; i < job->clients.len; i++) {
        const trp_client_t *client = &job->clients.items[i];
        if ((client->tls.certificate_file != nullptr) != (client->tls.key_file != nullptr)) {
            return clients_complain(job, client->service, "certificate_file and key_file need each other");
        }
    }
    return TROUPE_OK;
}

troupe_err_t trp_clients_read(const troupe_string_list_t *pairs, trp_arena_t *arena, trp_clients_t *ret_clients,
                              char ret_problem[TRP_OPTION_PROBLEM_SIZE])
{
    trp_client_t *items = trp_arena_take(arena, pairs->len + 1, sizeof(*items));
    if (items == nullptr) {
        return TROUPE_ENOMEM;
    }

    clients_job_t job = {.pairs = pairs, .arena = arena, .clients.items = items, .problem = ret_problem};
    TROUPE_TRY(clients_go(&job, false));
    TROUPE_TRY(clients_go(&job, true));
    TROUPE_TRY(clients_check(&job));

    *ret_clients = job.clients;
    return TROUPE_OK;
}
