/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The command line, as options of the library. */

#include "settings.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/attr.h"

#define HISTORY_LEN 16u
#define LARGE_FILE_SIZE (1u << 20)

static const char page[] = "<!doctype html><title>hubgate</title>\n";

/* One of the places is set. */
typedef struct setting {
    const char *key;
    uint32_t *number;
    size_t *size;
    bool *flag;
    const char **text;
} setting_t;

static void setting_take(const setting_t *setting, const char *value)
{
    if (setting->number != NULL) {
        *setting->number = (uint32_t)strtoul(value, NULL, 10);
    } else if (setting->size != NULL) {
        *setting->size = strtoul(value, NULL, 10);
    } else if (setting->flag != NULL) {
        *setting->flag = strcmp(value, "0") != 0;
    } else {
        *setting->text = value;
    }
}

static troupe_err_t settings_set(settings_t *settings, const char *key, const char *value)
{
    troupe_session_options_t *session = &settings->listener.session;
    troupe_hub_options_t *hub = &settings->hub;
    const setting_t table[] = {
        {"port", .number = &settings->port},
        {"echo_port", .number = &settings->echo_port},
        {"proxy_protocol", .flag = &settings->has_proxy_protocol},
        {"per_address", .number = &settings->listener.connections_per_address_max},
        {"banned", .text = &settings->banned},
        {"certificate", .text = &settings->identities[0].certificate_file},
        {"key", .text = &settings->identities[0].key_file},
        {"certificate2", .text = &settings->identities[1].certificate_file},
        {"key2", .text = &settings->identities[1].key_file},
        {"deflate", .flag = &settings->websocket.deflate.is_on},
        {"ratio_max", .number = &settings->websocket.deflate.ratio_max},
        {"origins", .text = &settings->websocket.origins},
        {"fragments_max", .number = &settings->websocket.fragments_max},
        {"handshake_ms", .number = &session->handshake_ms},
        {"frame_ms", .number = &session->frame_ms},
        {"ping_ms", .number = &session->heartbeat.after_ms},
        {"pong_ms", .number = &session->heartbeat.answer_ms},
        {"send_size_max", .size = &session->send_size_max},
        {"socket_buffer_size", .number = &session->socket_buffer_size},
        {"message_size_max", .number = &hub->limits.message_size_max},
        {"actions_max", .number = &hub->limits.actions_max},
        {"commands_max", .number = &hub->limits.commands_max},
        {"intake_max", .number = &hub->limits.intake_max},
        {"wait_ms", .number = &hub->limits.wait_ms},
        {"action_ms", .number = &hub->limits.action_ms},
        {"broadcast_ms", .number = &hub->limits.broadcast_ms},
        {"redis", .text = &settings->redis},
        {"error_prefix", .text = &hub->error_prefix},
        {"token_parameter", .text = &hub->token_parameter},
        {"keeps_session", .flag = &hub->keeps_session},
        {"admits_on_failure", .flag = &hub->admits_on_failure},
        {"history_len", .number = &settings->history_len},
        {"history_ms", .number = &settings->history_ms},
    };
    for (size_t i = 0; i < TRP_ARRAY_LEN(table); i++) {
        if (strcmp(key, table[i].key) == 0) {
            setting_take(&table[i], value);
            return TROUPE_OK;
        }
    }
    return TROUPE_ENOENT;
}

static troupe_err_t settings_take_word(settings_t *settings, char *word)
{
    char *value = strchr(word, '=');
    if (value == NULL) {
        return TROUPE_EINVAL;
    }
    *value++ = '\0';
    if (strncmp(word, "--", 2) == 0) {
        return troupe_config_set(settings->config, TROUPE_CONFIG_FLAG, word + 2, value);
    }
    return settings_set(settings, word, value);
}

static troupe_err_t settings_read(settings_t *settings, int argc, char **argv)
{
    troupe_err_t err = TROUPE_OK;
    for (int i = 1; i < argc && err == TROUPE_OK; i++) {
        err = settings_take_word(settings, argv[i]);
        if (err != TROUPE_OK) {
            (void)fprintf(stderr, "troupe-hubgate: the option %s is wrong\n", argv[i]);
        }
    }
    err = err == TROUPE_OK ? troupe_config_check(settings->config) : err;
    (void)fputs(troupe_config_errors(settings->config), stderr);
    return err;
}

static uint32_t settings_usher(const struct sockaddr *client, size_t size, void *context)
{
    const settings_t *settings = context;
    struct sockaddr_in in = {0};
    memcpy(&in, client, size < sizeof(in) ? size : sizeof(in));
    return in.sin_family == AF_INET && in.sin_addr.s_addr == inet_addr(settings->banned)
               ? TROUPE_PLACE_NOWHERE
               : TROUPE_PLACE_DEFAULT;
}

static void settings_complete_listener(settings_t *settings)
{
    settings->files[0] =
        (troupe_http_file_t){"/index.html", "text/html; charset=utf-8", page, sizeof(page) - 1};
    settings->files[1] = (troupe_http_file_t){"/large.bin", "application/octet-stream",
                                              settings->large_file, LARGE_FILE_SIZE};
    settings->files[2] =
        (troupe_http_file_t){"/caf\xc3\xa9 menu", "text/plain", page, sizeof(page) - 1};
    settings->websocket.files = settings->files;
    settings->websocket.file_len = TRP_ARRAY_LEN(settings->files);
    settings->listener.session.websocket = &settings->websocket;
    /* So that a few clients are on all dispatchers. */
    settings->listener.spread = TROUPE_SPREAD_IN_TURN;
    settings->listener.usher = settings->banned != NULL ? settings_usher : NULL;
    settings->listener.usher_context = settings;
    if (settings->identities[0].certificate_file != NULL) {
        settings->tls.identities = settings->identities;
        settings->tls.identities_len = settings->identities[1].certificate_file != NULL ? 2 : 1;
        settings->listener.tls = &settings->tls;
    }
}

static void settings_complete_hub(settings_t *settings)
{
    uint32_t len = settings->history_len;
    settings->rules[0] = (troupe_hub_group_rule_t){"history:", false, len, settings->history_ms};
    settings->rules[1] = (troupe_hub_group_rule_t){"presence:", true, 0, 0};
    settings->rules[2] = (troupe_hub_group_rule_t){"room:", true, len, settings->history_ms};
    settings->hub.group_rules = settings->rules;
    settings->hub.group_rule_len = TRP_ARRAY_LEN(settings->rules);
}

troupe_err_t settings_init(settings_t *settings, int argc, char **argv)
{
    *settings = (settings_t){
        .listener = TROUPE_LISTENER_OPTIONS_INIT,
        .websocket = TROUPE_WEBSOCKET_OPTIONS_INIT,
        .large_file = calloc(1, LARGE_FILE_SIZE),
        .tls = TROUPE_TLS_OPTIONS_INIT,
        .hub = TROUPE_HUB_OPTIONS_INIT,
        .history_len = HISTORY_LEN,
    };
    troupe_err_t err = troupe_config_create(&settings->config);
    err = err == TROUPE_OK ? settings_read(settings, argc, argv) : err;
    settings_complete_listener(settings);
    settings_complete_hub(settings);
    return err;
}

void settings_fini(settings_t *settings)
{
    troupe_config_destroy(&settings->config);
    free(settings->large_file);
}
