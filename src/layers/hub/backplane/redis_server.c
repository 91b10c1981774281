/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/backplane/redis_server.h"

#include <string.h>

#include "base/ascii.h"
#include "base/memory.h"
#include "base/text.h"
#include "base/text_file.h"

static troupe_err_t server_replace(char **field, const char *text)
{
    if (text == nullptr) {
        return TROUPE_OK;
    }

    trp_free(*field);
    *field = trp_strdup(text);
    if (*field == nullptr) {
        return TROUPE_ENOMEM;
    }
    return TROUPE_OK;
}

troupe_err_t trp_redis_server_set_login(trp_redis_server_t *server, const char *user, const char *password)
{
    TROUPE_TRY(server_replace(&server->user, user));
    TROUPE_TRY(server_replace(&server->password, password));

    if (server->user != nullptr && server->password == nullptr) {
        return TROUPE_EINVAL;
    }
    return TROUPE_OK;
}

/* ---- URLs ------------------------------------------------------------------------------------ */

/* An empty part is left unset. */
static troupe_err_t url_take_part(char **field, char *text)
{
    const size_t encoded = strlen(text);
    size_t size = 0;
    if (trp_text_percent_decode(text, encoded, text, encoded, &size) != TROUPE_OK ||
        memchr(text, '\0', size) != nullptr) {
        return TROUPE_EINVAL;
    }

    text[size] = '\0';
    if (size == 0) {
        return TROUPE_OK;
    }
    return server_replace(field, text);
}

/* As in redis-cli, a single word is the password. */
static troupe_err_t url_take_login(trp_redis_server_t *server, char *login)
{
    char *colon = strchr(login, ':');
    if (colon == nullptr) {
        return url_take_part(&server->password, login);
    }

    *colon = '\0';
    TROUPE_TRY(url_take_part(&server->user, login));
    return url_take_part(&server->password, colon + 1);
}

/* The database is ignored, because channels belong to the whole server. A query is refused, because the options that
 * other clients read from it would be dropped silently. */
static troupe_err_t url_parse(trp_redis_server_t *server, char *rest, uint16_t default_port)
{
    char *host = strrchr(rest, '@');
    troupe_err_t err = TROUPE_OK;
    if (host != nullptr) {
        *host++ = '\0';
        err = url_take_login(server, rest);
    } else {
        host = rest;
    }

    char *database = strchr(host, '/');
    if (database != nullptr) {
        *database++ = '\0';
        if (database[strspn(database, "0123456789")] != '\0') {
            err = TROUPE_EINVAL;
        }
    }

    const char *colon = strrchr(host, ':');
    if (colon != nullptr && strchr(colon, ']') == nullptr) {
        (void)trp_text_copy(server->name, sizeof(server->name), host);
    } else {
        (void)trp_text_format(server->name, sizeof(server->name), "%s:%u", host, (unsigned)default_port);
    }
    return err;
}

troupe_err_t trp_redis_server_parse(trp_redis_server_t *server, char *text, uint16_t default_port)
{
    static const char plain[] = "redis://";
    static const char secure[] = "rediss://";

    text = trp_text_trim(text);
    if (trp_ascii_ncasecmp(text, secure, strlen(secure)) == 0) {
        server->wants_tls = true;
        TROUPE_TRY(url_parse(server, text + strlen(secure), default_port));
    } else if (trp_ascii_ncasecmp(text, plain, strlen(plain)) == 0) {
        TROUPE_TRY(url_parse(server, text + strlen(plain), default_port));
    } else {
        (void)trp_text_copy(server->name, sizeof(server->name), text);
    }

    return trp_resolve_parse(server->name, &server->target);
}

/* ---- TLS ------------------------------------------------------------------------------------- */

troupe_err_t trp_redis_server_set_tls(trp_redis_server_t *server, const trp_tls_client_config_t *config,
                                      char ret_text[TRP_TLS_TEXT_SIZE])
{
    trp_tls_client_destroy(&server->tls);
    return trp_tls_client_create(config, server->target.host, ret_text, &server->tls);
}

void trp_redis_server_fini(trp_redis_server_t *server)
{
    trp_tls_client_destroy(&server->tls);
    trp_free_p(&server->user);
    trp_free_p(&server->password);
}
