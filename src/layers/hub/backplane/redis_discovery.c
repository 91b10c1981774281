/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/backplane/redis_discovery.h"

#include <string.h>

#include "actor/api/threads.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"

#define DISCOVERY_REDIS_PORT 6379u
#define DISCOVERY_SENTINEL_PORT 26379u
#define DISCOVERY_REPLY_SIZE_MAX 65536u
#define DISCOVERY_SLICE_MS 50          /* How often a query checks `is_over`. */
#define DISCOVERY_TIMEOUT_MS_MAX 2000u /* A dead Sentinel must not delay the next one for long. */

/* ---- life ------------------------------------------------------------------------------------ */

static troupe_err_t discovery_parse_sentinels(trp_redis_discovery_t *discovery, char *list)
{
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && list != NULL) {
        if (discovery->sentinels_len == TRP_REDIS_SENTINELS_MAX) {
            return TROUPE_EINVAL;
        }
        trp_redis_server_t *sentinel = &discovery->sentinels[discovery->sentinels_len++];
        err = trp_redis_server_parse(sentinel, strsep(&list, ","), DISCOVERY_SENTINEL_PORT);
        if (err == TROUPE_OK) {
            err = trp_redis_server_set_login(sentinel, NULL, NULL);
        }
        discovery->server.wants_tls = discovery->server.wants_tls || sentinel->wants_tls;
    }
    return err;
}

/* TLS is for all servers or for none. */
static troupe_err_t discovery_init_tls(trp_redis_discovery_t *discovery,
                                       const troupe_tls_client_options_t *options)
{
    static const troupe_tls_client_options_t defaults = TROUPE_TLS_CLIENT_OPTIONS_INIT;
    char text[TRP_TLS_TEXT_SIZE];
    const char *problem = NULL;
    discovery->server.wants_tls = discovery->server.wants_tls || options != NULL;
    if (!discovery->server.wants_tls) {
        return TROUPE_OK;
    }
    troupe_err_t err =
        trp_tls_client_configure(options != NULL ? options : &defaults, &discovery->tls, &problem);
    for (uint32_t i = 0; err == TROUPE_OK && i < discovery->sentinels_len; i++) {
        err = trp_redis_server_set_tls(&discovery->sentinels[i], &discovery->tls, text);
    }
    return err == TROUPE_OK && discovery->master == NULL
               ? trp_redis_server_set_tls(&discovery->server, &discovery->tls, text)
               : err;
}

troupe_err_t trp_redis_discovery_init(trp_redis_discovery_t *discovery,
                                      const troupe_redis_options_t *options)
{
    char *address = trp_strdup(options->address);
    troupe_err_t err = TROUPE_ENOMEM;
    discovery->timeout_ms = options->timeout_ms < DISCOVERY_TIMEOUT_MS_MAX
                                ? options->timeout_ms
                                : DISCOVERY_TIMEOUT_MS_MAX;
    if (address != NULL && options->sentinel_master == NULL) {
        err = trp_redis_server_parse(&discovery->server, address, DISCOVERY_REDIS_PORT);
    } else if (address != NULL) {
        discovery->master = trp_strdup(options->sentinel_master);
        if (discovery->master != NULL) {
            err = discovery_parse_sentinels(discovery, address);
        }
    }
    trp_free(address);
    TROUPE_TRY(err);
    TROUPE_TRY(trp_redis_server_set_login(&discovery->server, options->user, options->password));
    return discovery_init_tls(discovery, options->tls);
}

void trp_redis_discovery_fini(trp_redis_discovery_t *discovery)
{
    for (uint32_t i = 0; i < discovery->sentinels_len; i++) {
        trp_redis_server_fini(&discovery->sentinels[i]);
    }
    trp_redis_server_fini(&discovery->server);
    trp_free_p(&discovery->master);
}

/* ---- queries --------------------------------------------------------------------------------- */

/* One command on a connection of its own. */
typedef struct query {
    const char *words[TRP_REDIS_WORDS_MAX];
    trp_redis_reply_kind_t wanted;
    uint32_t timeout_ms;
    const _Atomic bool *is_over;

    trp_redis_connection_t connection;
    uint32_t replies_due;
    bool is_answered;                       /* By a reply of the wanted kind. */
    char text[TROUPE_CONNECT_ADDRESS_SIZE]; /* That reply's text, or the error. */
} query_t;

static bool discovery_resolve(const trp_redis_server_t *server, const _Atomic bool *is_over,
                              trp_resolve_t *ret_target, char ret_why[TRP_REDIS_WHY_SIZE])
{
    *ret_target = server->target;
    troupe_err_t err = ret_target->is_literal ? TROUPE_OK
                                              : trp_detached_job_run(trp_resolve_lookup, ret_target,
                                                                     sizeof(*ret_target), is_over);
    if (err != TROUPE_OK) {
        (void)trp_text_copy(ret_why, TRP_REDIS_WHY_SIZE,
                            err == TROUPE_ENOENT ? ret_target->text : troupe_err_text(err));
    }
    return err == TROUPE_OK;
}

static bool query_on_reply(trp_redis_connection_t *connection, const trp_redis_reply_t *reply)
{
    query_t *query = TRP_CONTAINER_OF(connection, query_t, connection);
    if (reply->kind == TRP_REDIS_ERROR) {
        return trp_redis_connection_fail(connection, reply->text);
    }
    if (--query->replies_due > 0) {
        return true;
    }
    query->is_answered = reply->kind == query->wanted;
    (void)trp_text_copy(query->text, sizeof(query->text), reply->text);
    return trp_redis_connection_fail(
        connection, "the Sentinel knows no primary of that name; check sentinel_master");
}

static void query_run_at(query_t *query, const trp_redis_server_t *server,
                         const trp_sockaddr_t *place)
{
    trp_redis_connection_t *connection = &query->connection;
    *connection = (trp_redis_connection_t){.on_reply = query_on_reply,
                                           .reply_size_max = DISCOVERY_REPLY_SIZE_MAX,
                                           .timeout_ms = query->timeout_ms};
    query->replies_due = server->password != NULL ? 2 : 1;
    bool goes_on =
        trp_redis_connection_open(connection, server, place, query->is_over) &&
        trp_redis_connection_ask(connection, query->words[0], query->words[1], query->words[2]);
    while (goes_on && !atomic_load(query->is_over)) {
        struct pollfd fd = trp_redis_connection_interest(connection);
        (void)poll(&fd, 1, DISCOVERY_SLICE_MS);
        goes_on = trp_redis_connection_serve(connection, fd.revents, trp_clock_now());
    }
    if (!query->is_answered) {
        (void)trp_text_copy(query->text, sizeof(query->text), connection->why);
    }
    trp_redis_connection_close(connection);
}

/* Tries the server's addresses until one gives the wanted reply. */
static bool query_run(query_t *query, const trp_redis_server_t *server)
{
    trp_resolve_t target;
    const bool is_known = discovery_resolve(server, query->is_over, &target, query->text);
    for (uint32_t i = 0; is_known && i < target.len && !query->is_answered; i++) {
        query_run_at(query, server, &target.endpoints[i]);
    }
    return query->is_answered;
}

/* `ret_text` is the primary's address, or what is wrong with the last Sentinel. */
static bool discovery_ask_sentinels(trp_redis_discovery_t *discovery, const _Atomic bool *is_over,
                                    char ret_text[TROUPE_CONNECT_ADDRESS_SIZE])
{
    query_t query = {.words = {"SENTINEL", "get-master-addr-by-name", discovery->master},
                     .wanted = TRP_REDIS_ADDRESS,
                     .timeout_ms = discovery->timeout_ms,
                     .is_over = is_over};
    for (uint32_t i = 0; i < discovery->sentinels_len; i++) {
        const trp_redis_server_t *sentinel = &discovery->sentinels[discovery->sentinel_first];
        if (query_run(&query, sentinel)) {
            (void)trp_text_copy(ret_text, TROUPE_CONNECT_ADDRESS_SIZE, query.text);
            return true;
        }
        (void)trp_text_format(ret_text, TROUPE_CONNECT_ADDRESS_SIZE, "Sentinel %s: %s",
                              sentinel->name, query.text);
        discovery->sentinel_first = (discovery->sentinel_first + 1) % discovery->sentinels_len;
    }
    return false;
}

/* ---- finding --------------------------------------------------------------------------------- */

static bool discovery_follow_sentinels(trp_redis_discovery_t *discovery,
                                       const _Atomic bool *is_over,
                                       char ret_why[TRP_REDIS_WHY_SIZE])
{
    trp_redis_server_t *server = &discovery->server;
    char text[TRP_TLS_TEXT_SIZE] = "";
    bool is_good = discovery_ask_sentinels(discovery, is_over, text);
    if (is_good && strcmp(text, server->name) == 0) {
        return true;
    }
    if (is_good) {
        (void)trp_text_copy(server->name, sizeof(server->name), text);
        (void)trp_text_copy(text, sizeof(text),
                            "a Sentinel has given an invalid address for the primary");
        is_good = trp_resolve_parse(server->name, &server->target) == TROUPE_OK &&
                  (!server->wants_tls ||
                   trp_redis_server_set_tls(server, &discovery->tls, text) == TROUPE_OK);
    }
    if (!is_good) {
        server->name[0] = '\0';
        (void)trp_text_copy(ret_why, TRP_REDIS_WHY_SIZE, text);
    }
    return is_good;
}

bool trp_redis_discovery_find(trp_redis_discovery_t *discovery, const _Atomic bool *is_over,
                              trp_resolve_t *ret_target, char ret_why[TRP_REDIS_WHY_SIZE])
{
    return (discovery->master == NULL || discovery_follow_sentinels(discovery, is_over, ret_why)) &&
           discovery_resolve(&discovery->server, is_over, ret_target, ret_why);
}

bool trp_redis_discovery_has_moved(trp_redis_discovery_t *discovery, const _Atomic bool *is_over)
{
    char address[TROUPE_CONNECT_ADDRESS_SIZE];
    if (discovery->master != NULL) {
        return discovery_ask_sentinels(discovery, is_over, address) &&
               strcmp(address, discovery->server.name) != 0;
    }
    query_t query = {.words = {"HELLO", "2"},
                     .wanted = TRP_REDIS_PRIMARY,
                     .timeout_ms = discovery->timeout_ms,
                     .is_over = is_over};
    return query_run(&query, &discovery->server);
}
