/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node that exposes mirror.troupe through a hub, and prints "ready" when it listens. The second form calls
 * mirror.echo.where on several connections until standard input ends, and retries nothing. It prints a connection's
 * number with each new answer, and exits at the first failure.
 *
 *     mirror OPTION... -- HUB_ADDRESS
 *     mirror ws://ADDRESS | troupe+tcp://ADDRESS */

#include <poll.h>
#include <string.h>

#include "../../compat/programs/expect.h"
#include "mirror.troupe.h"

#define CONNECTION_LEN 6
#define PAUSE_MS 5

static const char *hub_address;

/* ---- the node -------------------------------------------------------------------------------- */

static troupe_err_t echo(troupe_actor_t *self, troupe_call_t *call, const char *name, troupe_type_t type,
                         const void *message)
{
    troupe_topic_t topic;
    EXPECT_OK(troupe_topic_open(troupe_actor_node(self), name, strlen(name), NULL, &topic));
    const troupe_err_t err = troupe_publish(self, topic, type, message, TROUPE_SIZE_OBJECT);
    return err == TROUPE_OK ? troupe_call_reply(call, message) : err;
}

#define ECHO(contract, name)                                                                                           \
    static troupe_err_t on_##name(troupe_actor_t *self, void *state, troupe_call_t *call,                              \
                                  const contract##_##name##_t *message)                                                \
    {                                                                                                                  \
        troupe_type_t type;                                                                                            \
        (void)state;                                                                                                   \
        EXPECT_OK(contract##_##name##_type(troupe_actor_node(self), &type));                                           \
        return echo(self, call, "echo." #name, type, message);                                                         \
    }

ECHO(kinds, scalars)
ECHO(kinds, defaults)
ECHO(kinds, optionals)
ECHO(kinds, lists)
ECHO(kinds, maps)
ECHO(kinds, tree)
ECHO(kinds, nothing)
ECHO(mirror, omit)
ECHO(mirror, a1)

static troupe_err_t on_refuse(troupe_actor_t *self, void *state, troupe_call_t *call, const kinds_point_t *point)
{
    (void)self, (void)state;
    return mirror_refused_raise(call, &(mirror_refused_t){*point});
}

static troupe_err_t on_note(troupe_actor_t *self, void *state, troupe_call_t *call, const kinds_point_t *point)
{
    (void)self, (void)state, (void)call, (void)point;
    return TROUPE_OK;
}

static troupe_err_t on_where(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self, (void)state;
    return troupe_call_reply(call, &(mirror_name_t){troupe_text_from(hub_address)});
}

static troupe_err_t on_touch(troupe_actor_t *self, void *state, troupe_call_t *call)
{
    (void)self, (void)state, (void)call;
    return TROUPE_OK;
}

static void serve(troupe_node_t *node)
{
    static const troupe_behavior_t behavior = {.size = sizeof(behavior), .name = "mirror"};
    static const mirror_echo_methods_t methods = {on_scalars, on_defaults, on_optionals, on_lists, on_maps, on_tree,
                                                  on_nothing, on_omit,     on_refuse,    on_note,  on_where};
    static const mirror_keyed_methods_t keyed_methods = {on_a1, on_touch};
    const troupe_servant_t single = mirror_echo_servant(&methods, &behavior);
    const troupe_servant_t keyed = mirror_keyed_servant(&keyed_methods, &behavior);
    const troupe_serve_options_t by_key = {.size = sizeof(by_key), .instances = TROUPE_INSTANCE_KEY};
    troupe_ref_t ref;
    EXPECT_OK(troupe_serve(node, &single, NULL, &ref));
    EXPECT_OK(troupe_serve(node, &keyed, &by_key, &ref));
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    (void)config, (void)user;
    const troupe_hub_options_t options = TROUPE_HUB_OPTIONS_INIT;
    troupe_hub_service_options_t service = {.size = sizeof(service), .is_anonymous = true};
    troupe_hub_topic_options_t topic = {.size = sizeof(topic), .is_public = true};
    troupe_listener_options_t listener = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_hub_t *hub = NULL;
    troupe_ref_t ref;
    serve(node);
    EXPECT_OK(troupe_hub_open(node, &options, &hub));
    EXPECT_OK(troupe_hub_expose_service(hub, &mirror_echo_service, &service));
    service.name = "any";
    service.key_member = "id";
    EXPECT_OK(troupe_hub_expose_service(hub, &mirror_keyed_service, &service));
    EXPECT_OK(troupe_hub_expose_topic(hub, "echo.*", &topic));
    listener.address = hub_address;
    EXPECT_OK(troupe_hub_listen(hub, &listener, &ref));
    (void)dprintf(STDOUT_FILENO, "ready\n");
    return TROUPE_OK;
}

/* ---- the clients ----------------------------------------------------------------------------- */

typedef struct connection {
    troupe_hub_client_t *hub_client; /* Either this or `proxy` is set. */
    troupe_proxy_t *proxy;
    char place[72];
} connection_t;

static void connection_note(connection_t *connection, size_t number, const mirror_name_t *name)
{
    if (!troupe_text_equal(name->text, troupe_text_from(connection->place))) {
        (void)snprintf(connection->place, sizeof(connection->place), "%.*s", (int)name->text.size, name->text.data);
        (void)dprintf(STDOUT_FILENO, "%zu %s\n", number, connection->place);
    }
}

static void connection_call(connection_t *connection, size_t number)
{
    if (connection->proxy != NULL) {
        troupe_result_t result = TROUPE_RESULT_INIT;
        EXPECT_OK(mirror_echo_where(connection->proxy, NULL, &result));
        connection_note(connection, number, result.reply);
        troupe_result_free(&result);
        return;
    }
    const troupe_hub_call_t call = {.action = "mirror.echo:where", .reply_layout = &mirror_name_layout};
    troupe_hub_reply_t reply;
    EXPECT_OK(troupe_hub_client_call(connection->hub_client, &call, &reply));
    connection_note(connection, number, reply.message);
    troupe_hub_reply_fini(&reply);
}

static int keep_calling(const char *url)
{
    const troupe_node_options_t small = {.size = sizeof(small), .dispatchers = 1};
    const troupe_hub_client_options_t hub = {.size = sizeof(hub), .url = url};
    const troupe_proxy_options_t endpoint = {.size = sizeof(endpoint), .service = &mirror_echo_service, .address = url};
    static connection_t connections[CONNECTION_LEN];
    troupe_node_t *node = NULL;
    EXPECT_OK(troupe_node_create(&small, &node));
    EXPECT_OK(troupe_node_start(node));
    for (size_t i = 0; i < CONNECTION_LEN; i++) {
        EXPECT_OK(url[0] == 'w' ? troupe_hub_client_open(node, &hub, &connections[i].hub_client)
                                : troupe_proxy_open(NULL, &endpoint, &connections[i].proxy));
    }
    do {
        for (size_t i = 0; i < CONNECTION_LEN; i++) {
            connection_call(&connections[i], i);
        }
    } while (poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, PAUSE_MS) == 0);
    for (size_t i = 0; i < CONNECTION_LEN; i++) {
        troupe_hub_client_close(&connections[i].hub_client);
        troupe_proxy_close(&connections[i].proxy);
    }
    EXPECT_OK(troupe_node_stop(node, WAIT_MS));
    troupe_node_destroy(&node);
    return 0;
}

int main(int argc, char **argv)
{
    hub_address = argv[argc - 1];
    return argc == 2 ? keep_calling(argv[1]) : troupe_main(argc, argv, setup, NULL);
}
