/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A hub with one room, for hubclient.c to talk to. */

#include <troupe/troupe.h>

#include "talk.troupe.h"

#define ROOM "lobby"

static const char *listen_address = "127.0.0.1:8080";
static const troupe_setting_t listen_setting = {
    .key = "talk.listen",
    .kind = TROUPE_SETTING_ADDRESS,
    .value = &listen_address,
    .help = "Where clients connect.",
};

/* It takes the token for a name, where a real one would check it. */
static troupe_err_t authenticate(troupe_hub_request_t *request)
{
    const troupe_hub_session_t session = {.id = request->data, .user = request->data};
    return request->data.size > 0 ? troupe_hub_admit(request, &session) : TROUPE_OK;
}

static bool may_join(troupe_actor_t *self, troupe_text_t group, void *context)
{
    (void)context;
    return troupe_hub_session(self) != NULL && troupe_text_equal(group, troupe_text_from(ROOM));
}

static troupe_err_t on_say(troupe_hub_request_t *request)
{
    talk_line_t line = *(const talk_line_t *)request->message;
    line.user = request->session->user;

    const troupe_hub_broadcast_t said = {
        .to = {.kind = TROUPE_HUB_GROUP, .id = TROUPE_TEXT(ROOM)},
        .action = "talk:said",
        .data = troupe_hub_message(&talk_line_layout, &line),
    };
    return troupe_hub_broadcast(request->self, request->hub, &said);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_hub_action_t say = {.name = "say", .run = on_say, .layout = &talk_line_layout};
    static const troupe_hub_handler_t talk = {.name = "talk", .actions = &say, .action_len = 1};
    static const troupe_hub_group_rule_t rule = {.prefix = ROOM, .history_len = 100};
    (void)config;
    (void)user;

    const troupe_hub_options_t *options =
        TROUPE_WITH(hub, .handlers = &talk, .handler_len = 1, .group_rules = &rule, .group_rule_len = 1,
                    .authenticate = authenticate, .hooks.may_join = may_join);

    troupe_hub_t *hub = NULL;
    TROUPE_TRY(troupe_hub_open(node, options, &hub));
    return troupe_hub_listen(hub, TROUPE_WITH(listener, .address = listen_address), NULL);
}

int main(int argc, char **argv)
{
    const troupe_main_options_t *options =
        TROUPE_WITH(main, .setup = setup, .settings = &listen_setting, .setting_len = 1);
    return troupe_main_with(argc, argv, options);
}
