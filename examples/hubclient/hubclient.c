/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Two clients of a hub: Bob talks, Ann listens, and after a break she gets what she has missed. The
 * hub is in this program only so that it runs by itself; the clients know only its URL. */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include <troupe/troupe.h>

#include "talk.troupe.h"

#define ROOM "lobby"
#define URL_SIZE 160

static void must(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s: %s\n", what, troupe_err_text(err));
        exit(EXIT_FAILURE);
    }
}

/* ---- the hub --------------------------------------------------------------------------------- */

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

static void serve(troupe_node_t *node, char ret_url[URL_SIZE])
{
    static const troupe_hub_action_t say = {
        .name = "say", .run = on_say, .layout = &talk_line_layout};
    static const troupe_hub_handler_t talk = {.name = "talk", .actions = &say, .action_len = 1};
    static const troupe_hub_group_rule_t rule = {.prefix = ROOM, .history_len = 100};
    const troupe_hub_options_t *options =
        TROUPE_WITH(hub, .handlers = &talk, .handler_len = 1, .group_rules = &rule,
                    .group_rule_len = 1, .authenticate = authenticate, .hooks.may_join = may_join);
    troupe_hub_t *hub = NULL;
    must(troupe_hub_open(node, options, &hub), "hub");

    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t ref = troupe_ref_none();
    must(troupe_hub_listen(hub, TROUPE_WITH(listener, .address = "127.0.0.1:0"), &ref), "listen");
    must(troupe_listener_get(node, ref, &info), "address");
    snprintf(ret_url, URL_SIZE, "ws://%s/", info.address);
}

/* ---- its clients ----------------------------------------------------------------------------- */

static troupe_hub_client_t *open_client(troupe_node_t *node, const char *url, const char *token)
{
    const troupe_hub_client_options_t *options =
        TROUPE_WITH(hub_client, .url = url, .token = token);
    troupe_hub_client_t *client = NULL;
    must(troupe_hub_client_open(node, options, &client), "client");
    return client;
}

static void call(troupe_hub_client_t *client, troupe_hub_call_t what)
{
    troupe_hub_reply_t reply;
    troupe_err_t err = troupe_hub_client_call(client, &what, &reply);
    must(err, reply.problem.text);
    troupe_hub_reply_fini(&reply);
}

static void say(troupe_hub_client_t *client, const char *text)
{
    const talk_line_t line = {.text = troupe_text_from(text)};
    call(client, (troupe_hub_call_t){.action = "talk:say",
                                     .data = troupe_hub_message(&talk_line_layout, &line)});
}

static void print_line(const troupe_hub_event_t *event)
{
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, 4096);
    talk_line_t line;
    must(troupe_layout_unpack_json(&talk_line_layout, event->data.data, event->data.size, &memory,
                                   &line, NULL),
         event->action);
    printf("%" PRIu64 " %.*s: %.*s\n", event->position.seq, (int)line.user.size, line.user.data,
           (int)line.text.size, line.text.data);
    troupe_memory_free(&memory);
}

/* Takes events until one is a broadcast. */
static void hear(troupe_hub_client_t *client)
{
    troupe_hub_event_t *event = NULL;
    do {
        troupe_hub_event_free(&event);
        must(troupe_hub_client_next(client, 30000, &event), "next");
    } while (event->kind != TROUPE_HUB_EVENT_BROADCAST);
    print_line(event);
    troupe_hub_event_free(&event);
}

int main(void)
{
    troupe_joined_t *member = NULL;
    char url[URL_SIZE];
    must(troupe_join(NULL, &member), "join");
    serve(member->node, url);

    /* Each connects and authenticates at its first call. */
    troupe_hub_client_t *ann = open_client(member->node, url, "ann");
    troupe_hub_client_t *bob = open_client(member->node, url, "bob");
    call(ann, (troupe_hub_call_t){.kind = TROUPE_HUB_CALL_JOIN, .group = ROOM});
    say(bob, "hello");
    hear(ann);

    /* After a break that she has not asked for, she would come back by herself. */
    call(ann, (troupe_hub_call_t){.kind = TROUPE_HUB_CALL_DISCONNECT});
    say(bob, "are you there?");
    call(ann, (troupe_hub_call_t){.kind = TROUPE_HUB_CALL_CONNECT});
    hear(ann);

    troupe_hub_client_close(&ann);
    troupe_hub_client_close(&bob);
    must(troupe_leave(&member), "leave");
    return EXIT_SUCCESS;
}
