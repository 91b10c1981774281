/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A chat for browsers, whose page the node serves itself. Rooms are groups of a hub: all see who is
 * there, on whichever node, and who was away is sent what was said meanwhile.
 *
 *     webchat                               two nodes in this process, a short talk, the end
 *     webchat LISTEN [NODE_ADDRESS [SEED]]  one node, until SIGINT or SIGTERM
 *
 * In two terminals, and then at http://127.0.0.1:8001 and http://127.0.0.1:8002:
 *     $ webchat 127.0.0.1:8001 127.0.0.1:7001
 *     $ webchat 127.0.0.1:8002 127.0.0.1:7002 127.0.0.1:7001 */

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <troupe/troupe.h>

#include "chat.troupe.h"
#include "page.h"

#define PATIENCE_MS 30000
#define USER_SIZE_MAX 64 /* As the contract has it. */

static void must(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        fprintf(stderr, "%s: %s\n", what, troupe_err_text(err));
        exit(EXIT_FAILURE);
    }
}

/* ---- the chat -------------------------------------------------------------------------------- */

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

/* The hub has seen to it that there is a session, and that the body is what the contract says. */
static troupe_err_t on_say(troupe_hub_request_t *request)
{
    const chat_say_t *say = request->message;
    if (!troupe_hub_is_member(request->self, say->room)) {
        return troupe_hub_reject(request, "chat:error:not-in-room", troupe_hub_no_data());
    }
    const chat_said_t said = {
        .user = request->session->user,
        .text = say->text,
        .at_s = time(NULL),
    };
    const troupe_hub_broadcast_t broadcast = {
        .to = {.kind = TROUPE_HUB_GROUP, .id = say->room},
        .action = "chat:said",
        .data = troupe_hub_message(&chat_said_layout, &said),
    };
    return troupe_hub_broadcast(request->self, request->hub, &broadcast);
}

static troupe_hub_t *open_hub(troupe_node_t *node)
{
    static const troupe_hub_action_t say = {
        .name = "say", .run = on_say, .layout = &chat_say_layout};
    static const troupe_hub_handler_t chat = {.name = "chat", .actions = &say, .action_len = 1};
    static const troupe_hub_group_rule_t rooms = {
        .prefix = "", .has_presence = true, .history_len = 100};
    troupe_hub_t *hub = NULL;
    const troupe_hub_options_t *options =
        TROUPE_WITH(hub, .handlers = &chat, .handler_len = 1, .group_rules = &rooms,
                    .group_rule_len = 1, .authenticate = authenticate, .hooks.may_join = may_join);
    must(troupe_hub_open(node, options, &hub), "hub");
    return hub;
}

/* ---- nodes ----------------------------------------------------------------------------------- */

/* A node that is down has stopped its actors. This program then exits, to be started again by
 * whoever runs it. The example rejoin makes a new node instead. */
static void on_state(troupe_node_t *node, troupe_node_state_t state, troupe_err_t reason,
                     void *user)
{
    (void)node;
    (void)user;
    if (state == TROUPE_NODE_DOWN) {
        fprintf(stderr, "the node is down: %s\n", troupe_err_text(reason));
        _Exit(EXIT_FAILURE);
    }
}

/* Each node is a server with a vote. It needs on_state, which troupe_join does not take. */
static troupe_node_t *start_node(const char *address, const char *seed)
{
    troupe_node_t *node = NULL;
    const troupe_node_options_t *options =
        TROUPE_WITH(node, .cluster_name = "webchat", .bind = address, .on_state = on_state,
                    .seeds = {&seed, seed != NULL ? 1 : 0});
    must(troupe_node_create(options, &node), "create");
    must(troupe_node_start(node), "start");
    must(troupe_node_wait_up(node, PATIENCE_MS), "join");
    return node;
}

static void stop_node(troupe_node_t *node)
{
    must(troupe_node_stop(node, PATIENCE_MS), "stop");
    troupe_node_destroy(&node);
}

static void serve(troupe_node_t *node, troupe_hub_t *hub, const char *address)
{
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_ref_t listener = troupe_ref_none();
    const troupe_websocket_options_t *websocket =
        TROUPE_WITH(websocket, .files = page_files, .file_len = PAGE_FILE_LEN);
    const troupe_listener_options_t *options =
        TROUPE_WITH(listener, .address = address, .session.websocket = websocket);
    must(troupe_hub_listen(hub, options, &listener), address);
    must(troupe_listener_get(node, listener, &info), "listener");
    printf("open http://%s/\n", info.address);
    fflush(stdout);
}

static void run(const char *address, const char *node_address, const char *seed)
{
    sigset_t ends;
    int signal_number = 0;
    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &ends, NULL); /* For the node's threads as well. */
    troupe_node_t *node = start_node(node_address, seed);
    serve(node, open_hub(node), address);
    sigwait(&ends, &signal_number);
    stop_node(node);
}

/* ---- a short talk, by the kit for tests of handlers ------------------------------------------- */

static void call(troupe_hub_probe_t *guest, const char *action, const char *data, const char *error)
{
    troupe_hub_heard_t answer;
    must(troupe_hub_probe_call(guest, action, data, PATIENCE_MS, &answer), action);
    if (strcmp(answer.error, error) != 0) {
        fprintf(stderr, "%s is answered with %s\n", action, answer.text);
        exit(EXIT_FAILURE);
    }
}

static troupe_hub_probe_t *enter(troupe_hub_t *hub, const char *name)
{
    const troupe_text_t user = troupe_text_from(name);
    const troupe_hub_session_t session = {.id = user, .user = user};
    troupe_hub_probe_t *guest = NULL;
    must(troupe_hub_probe_open(hub, &session, &guest), name);
    call(guest, "@join", "{\"group\":\"lobby\",\"last\":10}", "");
    return guest;
}

static void hear(troupe_hub_probe_t *guest, const char *name, const char *words)
{
    troupe_hub_heard_t heard;
    do {
        must(troupe_hub_probe_next(guest, PATIENCE_MS, &heard), words);
    } while (strstr(heard.data, words) == NULL);
    printf("%s hears %s %s\n", name, heard.action, heard.data);
}

static void talk(void)
{
    troupe_node_t *one = start_node("127.0.0.1:0", NULL);
    troupe_node_t *two = start_node("127.0.0.1:0", troupe_node_address(one));
    troupe_hub_t *hubs[] = {open_hub(one), open_hub(two)};
    troupe_hub_probe_t *ada = enter(hubs[0], "ada");
    call(ada, "chat:say", "{\"room\":\"stage\",\"text\":\"Hello?\"}", "chat:error:not-in-room");
    call(ada, "chat:say", "{\"room\":\"lobby\",\"text\":7}", "troupe:error:invalid-request");
    call(ada, "chat:say", "{\"room\":\"lobby\",\"text\":\"Good evening.\"}", "");
    hear(ada, "ada", "Good evening.");
    troupe_hub_probe_t *ben = enter(hubs[1], "ben");
    hear(ben, "ben", "Good evening."); /* From the history. */
    hear(ada, "ada", "ben");           /* That he is there. */
    troupe_hub_probe_close(&ben);
    troupe_hub_probe_close(&ada);
    stop_node(two);
    stop_node(one);
}

int main(int argc, char **argv)
{
    if (argc == 1) {
        talk();
    } else if (argc <= 4 && argv[1][0] != '-') {
        run(argv[1], argc > 2 ? argv[2] : "127.0.0.1:0", argc > 3 ? argv[3] : NULL);
    } else {
        fprintf(stderr, "usage: %s [LISTEN [NODE_ADDRESS [SEED]]]\n", argv[0]);
        return 2;
    }
    return EXIT_SUCCESS;
}
