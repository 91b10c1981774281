/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A chat for browsers, whose page the node serves itself. Rooms are groups of a hub: all see who is
 * there, on whichever node, and who was away is sent what was said meanwhile.
 *
 * In two terminals, and then at http://127.0.0.1:8001 and http://127.0.0.1:8002:
 *     $ webchat --node.bind=127.0.0.1:7001
 *     $ webchat --node.bind=127.0.0.1:7002 --cluster.seeds=127.0.0.1:7001 --webchat.listen=127.0.0.1:8002 */

#include <ctype.h>
#include <time.h>

#include <troupe/troupe.h>

#include "chat.troupe.h"
#include "page.h"

#define USER_SIZE_MAX 64 /* As the contract has it. */

static const char *listen_address = "127.0.0.1:8001";
static const troupe_setting_t listen_setting = {
    .key = "webchat.listen",
    .kind = TROUPE_SETTING_ADDRESS,
    .value = &listen_address,
    .help = "Where browsers connect.",
};

/* Anybody is who they say: the token is the name. A real program checks a signature here. */
static troupe_err_t authenticate(troupe_hub_request_t *request)
{
    const troupe_hub_session_t session = {.id = request->data, .user = request->data};
    if (request->data.size == 0 || request->data.size > USER_SIZE_MAX) {
        return TROUPE_OK; /* Not admitted. */
    }
    return troupe_hub_admit(request, &session);
}

/* Each room costs a history, so clients can't make up their own. */
static bool may_join(troupe_actor_t *self, troupe_text_t group, void *context)
{
    static const char *const rooms[] = {"lobby", "stage", "backstage"};
    (void)context;
    for (size_t i = 0; i < sizeof(rooms) / sizeof(rooms[0]); i++) {
        if (troupe_text_equal(group, troupe_text_from(rooms[i]))) {
            return troupe_hub_session(self) != NULL;
        }
    }
    return false;
}

static bool is_blank(troupe_text_t text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (!isspace((unsigned char)text.data[i])) {
            return false;
        }
    }
    return true;
}

/* The hub has seen to it that there is a session, and that the body is what the contract says.
 * The answer says only that the broadcast was sent. One node keeps the room's history, and if that
 * node has just died, nobody gets the broadcast. So the page waits until its message comes back. */
static troupe_err_t on_say(troupe_hub_request_t *request)
{
    const chat_say_t *say = request->message;
    if (!troupe_hub_is_member(request->self, say->room)) {
        return troupe_hub_reject(request, "chat:error:not-in-room", troupe_hub_no_data());
    }
    if (is_blank(say->text)) {
        return troupe_hub_reject(request, "chat:error:blank", troupe_hub_no_data());
    }
    const chat_said_t said = {
        .user = request->session->user,
        .text = say->text,
        .at_s = time(NULL),
        .id = say->id,
    };
    const troupe_hub_broadcast_t broadcast = {
        .to = {.kind = TROUPE_HUB_GROUP, .id = say->room},
        .action = "chat:said",
        .data = troupe_hub_message(&chat_said_layout, &said),
    };
    return troupe_hub_broadcast(request->self, request->hub, &broadcast);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_hub_action_t say = {
        .name = "say", .run = on_say, .layout = &chat_say_layout};
    static const troupe_hub_handler_t chat = {.name = "chat", .actions = &say, .action_len = 1};
    static const troupe_hub_group_rule_t rooms = {
        .prefix = "", .has_presence = true, .history_len = 100};
    (void)config;
    (void)user;
    troupe_hub_t *hub = NULL;
    const troupe_hub_options_t *options =
        TROUPE_WITH(hub, .handlers = &chat, .handler_len = 1, .group_rules = &rooms,
                    .group_rule_len = 1, .authenticate = authenticate, .hooks.may_join = may_join);
    TROUPE_TRY(troupe_hub_open(node, options, &hub));

    const troupe_websocket_options_t *websocket =
        TROUPE_WITH(websocket, .files = page_files, .file_len = PAGE_FILE_LEN);
    const troupe_listener_options_t *listener =
        TROUPE_WITH(listener, .address = listen_address, .session.websocket = websocket);
    return troupe_hub_listen(hub, listener, NULL);
}

int main(int argc, char **argv)
{
    const troupe_main_options_t *options =
        TROUPE_WITH(main, .setup = setup, .settings = &listen_setting, .setting_len = 1);
    return troupe_main_with(argc, argv, options);
}
