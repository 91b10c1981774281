/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Services that are called as the configuration says:
 *
 *     services.addresses: {bank.teller: "troupe+tls://host:7100", bank.teller.ca_file: ca.pem}
 *                          `- service   `- where                  `- setting
 *
 * A name is a setting if what stands before its last dot is in the map, too. */

#include "node/config/rpc_clients.h"

#include <errno.h>
#include <string.h>

#include "base/assert.h"
#include "base/attr.h"
#include "base/memory.h"
#include "base/text.h"
#include "base/text_file.h"

#define CLIENTS_KEY "services.addresses"
#define CLIENTS_CLUSTER "cluster" /* In place of an address. */
#define CLIENTS_NO_SERVICE                                                                         \
    "is a setting of a service that isn't in the map; add it with its address, or with the word "  \
    "cluster"
#define CLIENTS_TOKEN_SIZE_MAX 3072u /* With other headers beside it. */
#define CLIENTS_TOKEN_FILE_SIZE_MAX 65536u

typedef enum client_kind {
    CLIENT_TEXT,
    CLIENT_NUMBER,
    CLIENT_TOKEN_FILE,
} client_kind_t;

/* To which services a setting means something. */
typedef enum client_reach {
    CLIENT_ANY,
    CLIENT_ENDPOINT,
    CLIENT_TLS,
    CLIENT_CLUSTER,
} client_reach_t;

typedef struct client_setting {
    const char *name;
    client_kind_t kind;
    client_reach_t reach;
    size_t offset; /* In trp_client_t. */
} client_setting_t;

static const client_setting_t client_settings[] = {
    {"ca_file", CLIENT_TEXT, CLIENT_TLS, offsetof(trp_client_t, tls.ca_file)},
    {"certificate_file", CLIENT_TEXT, CLIENT_TLS, offsetof(trp_client_t, tls.certificate_file)},
    {"key_file", CLIENT_TEXT, CLIENT_TLS, offsetof(trp_client_t, tls.key_file)},
    {"crl_file", CLIENT_TEXT, CLIENT_TLS, offsetof(trp_client_t, tls.crl_file)},
    {"server_name", CLIENT_TEXT, CLIENT_TLS, offsetof(trp_client_t, tls.server_name)},
    {"token_file", CLIENT_TOKEN_FILE, CLIENT_ENDPOINT, offsetof(trp_client_t, token)},
    {"connect_timeout_ms", CLIENT_NUMBER, CLIENT_ENDPOINT,
     offsetof(trp_client_t, connect_timeout_ms)},
    {"idle_ms", CLIENT_NUMBER, CLIENT_ENDPOINT, offsetof(trp_client_t, idle_ms)},
    {"principal", CLIENT_TEXT, CLIENT_CLUSTER, offsetof(trp_client_t, principal)},
    {"timeout_ms", CLIENT_NUMBER, CLIENT_ANY, offsetof(trp_client_t, timeout_ms)},
    {"dispatch_timeout_ms", CLIENT_NUMBER, CLIENT_ANY, offsetof(trp_client_t, dispatch_timeout_ms)},
    {"calls_max", CLIENT_NUMBER, CLIENT_ANY, offsetof(trp_client_t, calls_max)},
};

static const client_setting_t *setting_find(const char *name)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(client_settings); i++) {
        if (strcmp(client_settings[i].name, name) == 0) {
            return &client_settings[i];
        }
    }
    return NULL;
}

/* What the file's functions work at. */
typedef struct clients_job {
    const troupe_string_list_t *pairs;
    trp_arena_t *arena;
    trp_clients_t clients;
    char *problem;
} clients_job_t;

static troupe_err_t clients_complain(const clients_job_t *job, const char *name, const char *text)
{
    trp_text_format(job->problem, TRP_OPTION_PROBLEM_SIZE, CLIENTS_KEY ": %s: %s", name, text);
    return TROUPE_ECONFIG;
}

static troupe_err_t setting_complain(const clients_job_t *job, const char *name,
                                     const char *setting)
{
    const char *names[TRP_ARRAY_LEN(client_settings)];
    char text[96];
    for (size_t i = 0; i < TRP_ARRAY_LEN(client_settings); i++) {
        names[i] = client_settings[i].name;
    }
    const char *near = trp_text_suggest(setting, names, TRP_ARRAY_LEN(names));
    trp_text_format(text, sizeof(text), "there is no such setting%s%s%s",
                    near != NULL ? "; did you mean " : "", near != NULL ? near : "",
                    near != NULL ? "?" : "; see docs/configuration.md, Services");
    return clients_complain(job, name, text);
}

/* ---- settings ---------------------------------------------------------------------------------- */

static bool setting_reaches(const client_setting_t *setting, const trp_client_t *client)
{
    switch (setting->reach) {
    case CLIENT_ENDPOINT:
        return client->address != NULL;
    case CLIENT_TLS:
        return client->tls.size != 0;
    case CLIENT_CLUSTER:
        return client->address == NULL;
    case CLIENT_ANY:
        break;
    }
    return true;
}

static const char *setting_reach_text(client_reach_t reach)
{
    return reach == CLIENT_TLS        ? "is of use with an address troupe+tls://host:port only"
           : reach == CLIENT_ENDPOINT ? "is of use with an endpoint's address only"
                                      : "is of no use with an endpoint, which finds out itself who "
                                        "calls; give certificate_file or token_file";
}

/* The first line of a secret file. The problem is kept in the arena. */
static troupe_err_t client_read_token(trp_arena_t *arena, const char *path, const char **ret_token,
                                      const char **ret_problem)
{
    char text[TRP_OPTION_PROBLEM_SIZE];
    const char *problem = NULL;
    TRP_CLEANUP(trp_text_file_fini) trp_text_file_t file;
    troupe_err_t err = trp_text_file_read_secret(&file, path, CLIENTS_TOKEN_FILE_SIZE_MAX);
    const char *line = trp_text_file_next_line(&file);
    if (line != NULL && strlen(line) <= CLIENTS_TOKEN_SIZE_MAX) {
        *ret_token = trp_arena_keep(arena, line, strlen(line));
        return *ret_token != NULL ? TROUPE_OK : TROUPE_ENOMEM;
    }
    if (err == TROUPE_OK) {
        problem = "there is no token in the file, or one beyond 3,072 bytes";
    }
    trp_text_file_explain(&file, path, problem, text, sizeof(text));
    *ret_problem = trp_arena_keep(arena, text, strlen(text));
    return err != TROUPE_ENOMEM && *ret_problem != NULL ? TROUPE_ECONFIG : TROUPE_ENOMEM;
}

static troupe_err_t client_set(trp_arena_t *arena, const client_setting_t *setting,
                               const char *value, trp_client_t *client, const char **ret_problem)
{
    char *field = (char *)client + setting->offset;
    const char *text = value;
    uint64_t number = 0;
    if (setting->kind == CLIENT_NUMBER) {
        if (trp_text_parse_setting(setting->name, value, UINT32_MAX, &number) != TROUPE_OK ||
            number == 0) {
            *ret_problem = "is no whole number above 0";
            return TROUPE_ECONFIG;
        }
        memcpy(field, &(uint32_t){(uint32_t)number}, sizeof(uint32_t));
        return TROUPE_OK;
    }
    if (setting->kind == CLIENT_TOKEN_FILE) {
        troupe_err_t err = client_read_token(arena, value, &text, ret_problem);
        if (err != TROUPE_OK) {
            return err;
        }
    }
    memcpy(field, &text, sizeof(text));
    return TROUPE_OK;
}

/* ---- services ---------------------------------------------------------------------------------- */

/* Cuts "name=value"; the name is kept. NULL without memory. */
static char *clients_name(trp_arena_t *arena, const char *pair, const char **ret_value)
{
    const char *equals = strchr(pair, '=');
    TRP_ASSERT(equals != NULL); /* Adopted as a pair. */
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
static bool clients_is_setting(const troupe_string_list_t *pairs, const char *name,
                               const char *value)
{
    const char *dot = strrchr(name, '.');
    return dot != NULL && clients_has(pairs, name, (size_t)(dot - name)) &&
           (setting_find(dot + 1) != NULL || !clients_is_address(value));
}

static troupe_err_t clients_add(clients_job_t *job, const char *name, const char *address)
{
    static const troupe_tls_client_options_t defaults = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    trp_client_t client = {.service = name};
    const char *dot = strrchr(name, '.');
    if (strncmp(address, "troupe+tls://", 13) == 0) {
        client.tls = defaults;
        client.address = address;
    } else if (strncmp(address, "troupe+tcp://", 13) == 0) {
        client.address = address;
    } else if (strcmp(address, CLIENTS_CLUSTER) != 0) {
        return clients_complain(job, name,
                                dot != NULL && setting_find(dot + 1) != NULL
                                    ? CLIENTS_NO_SERVICE
                                    : "an address is troupe+tcp://host:port, "
                                      "troupe+tls://host:port or the word cluster");
    }
    if (trp_client_find(job->clients.items, job->clients.len, name) != NULL) {
        return clients_complain(job, name, "is there twice");
    }
    job->clients.items[job->clients.len++] = client;
    return TROUPE_OK;
}

static troupe_err_t clients_apply(clients_job_t *job, char *name, const char *value)
{
    char *dot = strrchr(name, '.');
    const char *problem = NULL;
    const client_setting_t *setting = setting_find(dot + 1);
    if (setting == NULL) {
        return setting_complain(job, name, dot + 1);
    }
    *dot = '\0';
    const trp_client_t *found = trp_client_find(job->clients.items, job->clients.len, name);
    *dot = '.';
    if (found == NULL) { /* What it belongs to is a setting itself. */
        return clients_complain(job, name, CLIENTS_NO_SERVICE);
    }
    trp_client_t *client = &job->clients.items[found - job->clients.items];
    if (!setting_reaches(setting, client)) {
        return clients_complain(job, name, setting_reach_text(setting->reach));
    }
    troupe_err_t err = client_set(job->arena, setting, value, client, &problem);
    return err == TROUPE_ECONFIG ? clients_complain(job, name, problem) : err;
}

/* First the services, then what is said of them: the map has no order. */
static troupe_err_t clients_go(clients_job_t *job, bool wants_settings)
{
    const troupe_string_list_t *pairs = job->pairs;
    troupe_err_t err = TROUPE_OK;
    for (size_t i = 0; i < pairs->len && err == TROUPE_OK; i++) {
        const char *value = NULL;
        char *name = clients_name(job->arena, pairs->items[i], &value);
        if (name == NULL) {
            return TROUPE_ENOMEM;
        }
        if (clients_is_setting(pairs, name, value) != wants_settings) {
            continue;
        }
        err = wants_settings ? clients_apply(job, name, value) : clients_add(job, name, value);
    }
    return err;
}

static troupe_err_t clients_check(const clients_job_t *job)
{
    for (size_t i = 0; i < job->clients.len; i++) {
        const trp_client_t *client = &job->clients.items[i];
        if ((client->tls.certificate_file != NULL) != (client->tls.key_file != NULL)) {
            return clients_complain(job, client->service,
                                    "certificate_file and key_file need each other");
        }
    }
    return TROUPE_OK;
}

troupe_err_t trp_clients_read(const troupe_string_list_t *pairs, trp_arena_t *arena,
                              trp_clients_t *ret_clients, char ret_problem[TRP_OPTION_PROBLEM_SIZE])
{
    trp_client_t *items = trp_arena_take(arena, pairs->len + 1, sizeof(*items));
    clients_job_t job = {pairs, arena, {items, 0}, ret_problem};
    if (items == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_err_t err = clients_go(&job, false);
    if (err == TROUPE_OK) {
        err = clients_go(&job, true);
    }
    if (err == TROUPE_OK) {
        err = clients_check(&job);
    }
    if (err == TROUPE_OK) {
        *ret_clients = job.clients;
    }
    return err;
}
