/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A chat for browsers, whose page the node serves itself. Each room is a durable topic, so all
 * read the same messages in the same order, also after a restart. It is a group of the hub too, so
 * all see who is there, on whichever node.
 *
 * In two terminals, and then at http://127.0.0.1:8001 and http://127.0.0.1:8002:
 *     $ webchat --node.bind=127.0.0.1:7001 --store.url=./chat.db
 *     $ webchat --node.bind=127.0.0.1:7002 --cluster.seeds=127.0.0.1:7001 \
 *           --webchat.listen=127.0.0.1:8002
 *
 * While the first server is away, messages wait for it. If the servers share a PostgreSQL database,
 * either goes on alone. A room keeps all messages, unless `troupe durable` sets a limit. */

#include <ctype.h>
#include <stdio.h>

#include <troupe/troupe.h>

#include "chat.troupe.h"
#include "page.h"

constexpr size_t USER_SIZE_MAX = 64; /* As the contract has it. */
constexpr uint64_t HISTORY_LEN = 50;
constexpr uint32_t STORE_TIMEOUT_MS = 15000;
constexpr size_t ROOM_LEN = 3;

/* Each room costs a topic, so clients can't make up their own. */
static const struct {
    const char *name;
    const char *topic;
} rooms[ROOM_LEN] = {
    {.name = "lobby", .topic = "chat.lobby"},
    {.name = "stage", .topic = "chat.stage"},
    {.name = "backstage", .topic = "chat.backstage"},
};

/* A connection's children, which end with it. */
typedef struct visitor {
    troupe_ref_t follower;
    troupe_ref_t producers[ROOM_LEN];
} visitor_t;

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

/* Returns ROOM_LEN if there is no such room. */
static size_t find_room(troupe_text_t name)
{
    size_t room = 0;
    while (room < ROOM_LEN && !troupe_text_equal(name, troupe_text_from(rooms[room].name))) {
        room++;
    }
    return room;
}

static bool may_join(troupe_actor_t *self, troupe_text_t group, void *)
{
    return find_room(group) < ROOM_LEN && troupe_hub_session(self) != nullptr;
}

/* ---- saying ---------------------------------------------------------------------------------- */

static bool is_blank(troupe_text_t text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (!isspace((unsigned char)text.data[i])) {
            return false;
        }
    }
    return true;
}

static troupe_err_t on_stored(troupe_actor_t *self, void *, const troupe_reply_t *reply, void *ticket)
{
    troupe_hub_request_t *request = troupe_hub_resume(self, (troupe_hub_ticket_t)ticket);
    if (request == nullptr) {
        return TROUPE_OK; /* The page has cancelled it. */
    }

    if (reply->error != TROUPE_OK) {
        return troupe_hub_reject(request, "chat:error:unconfirmed", troupe_hub_no_data());
    }
    return troupe_hub_answer(request, troupe_hub_no_data());
}

/* The hub has seen to it that there is a session, and that the body is what the contract says. */
static troupe_err_t on_say(troupe_hub_request_t *request)
{
    const chat_say_t *say = request->message;
    const size_t room = find_room(say->room);
    if (room == ROOM_LEN) {
        return troupe_hub_reject(request, "chat:error:no-such-room", troupe_hub_no_data());
    }
    if (is_blank(say->text)) {
        return troupe_hub_reject(request, "chat:error:blank", troupe_hub_no_data());
    }

    visitor_t *visitor = troupe_hub_state(request->self);
    troupe_ref_t *producer = &visitor->producers[room];
    if (troupe_ref_is_none(*producer)) {
        TROUPE_TRY(troupe_producer_spawn(request->self, rooms[room].topic, producer));
    }

    /* With an id, the topic stores the message once, however often the page sends it. */
    const troupe_text_t user = request->session->user;
    char id[TROUPE_ENTRY_ID_SIZE_MAX] = "";
    if (say->id.size > 0) {
        (void)snprintf(id, sizeof(id), "%zu:%.*s%.*s", user.size, (int)user.size, user.data, (int)say->id.size,
                       say->id.data);
    }

    const chat_said_t said = {.user = user, .text = say->text, .id = say->id, .room = say->room};
    troupe_hub_ticket_t ticket = 0;
    TROUPE_TRY(troupe_hub_defer(request, &ticket));
    return troupe_producer_ask_with(request->self, *producer, TROUPE_WITH(entry, .id = troupe_text_from(id)),
                                    TROUPE_BODY(request->self, chat_said, &said), STORE_TIMEOUT_MS, on_stored,
                                    (void *)ticket);
}

/* ---- reading --------------------------------------------------------------------------------- */

/* A connection follows one room at a time. */
static troupe_err_t on_follow(troupe_hub_request_t *request)
{
    const chat_follow_t *follow = request->message;
    const size_t room = find_room(follow->room);
    if (room == ROOM_LEN) {
        return troupe_hub_reject(request, "chat:error:no-such-room", troupe_hub_no_data());
    }

    visitor_t *visitor = troupe_hub_state(request->self);
    if (!troupe_ref_is_none(visitor->follower)) {
        troupe_kill(request->self, visitor->follower);
    }

    const troupe_follow_options_t *options =
        TROUPE_WITH(follow, .topic = rooms[room].topic, .last = HISTORY_LEN,
                    .first_seq = follow->after > 0 ? (uint64_t)follow->after + 1 : 0);
    return troupe_durable_follow(request->self, options, &visitor->follower);
}

static troupe_err_t on_entry(const troupe_entry_t *entry, void *context)
{
    troupe_actor_t *self = context;
    const chat_said_t *stored = TROUPE_BODY_OF(self, chat_said, &entry->message);
    if (stored == nullptr) {
        return TROUPE_OK; /* Another program has appended something else. */
    }

    chat_said_t said = *stored;
    said.seq = (uint32_t)entry->seq;
    said.at_s = (int64_t)(entry->time_ms / 1000);
    return troupe_hub_notify(self, "chat:said", troupe_hub_message(&chat_said_layout, &said));
}

static troupe_err_t on_message(troupe_actor_t *self, const troupe_message_t *message, void *)
{
    if (troupe_caught_up_read(troupe_actor_node(self), message, nullptr)) {
        return troupe_hub_notify(self, "chat:caught-up", troupe_hub_no_data());
    }
    return troupe_follower_receive(troupe_actor_node(self), message, on_entry, self);
}

/* ---- the server ------------------------------------------------------------------------------ */

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *, void *)
{
    static const troupe_hub_action_t actions[] = {
        {.name = "say", .run = on_say, .layout = &chat_say_layout},
        {.name = "follow", .run = on_follow, .layout = &chat_follow_layout},
    };
    static const troupe_hub_handler_t chat = {.name = "chat", .actions = actions, .action_len = 2};
    static const troupe_hub_group_rule_t presence = {.prefix = "", .has_presence = true};
    troupe_hub_t *hub = nullptr;
    const troupe_hub_options_t *options =
        TROUPE_WITH(hub, .handlers = &chat, .handler_len = 1, .group_rules = &presence, .group_rule_len = 1,
                    .authenticate = authenticate, .hooks = {.may_join = may_join, .message = on_message},
                    .state_size = sizeof(visitor_t));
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
