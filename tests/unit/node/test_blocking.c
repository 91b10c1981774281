/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Bystanders of a blocked actor, with real threads and sockets. The block lasts until they are served, so no case measures
 * a time. simulator.blocking has the other cases. */

#include <arpa/inet.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "actor/api/flow.h"
#include "base/attr.h"
#include "support/check.h"

#define WAIT_MS 30000u
#define DAY_MS 86400000u

static struct blocking_scene {
    troupe_node_t *here; /* It has the blocked actor. */
    troupe_node_t *peer;
    troupe_port_t *port;   /* The peer's. */
    troupe_inbox_t *inbox; /* Here. */
    _Atomic bool is_blocked;
    _Atomic bool may_return;
    _Atomic uint64_t archived;
} scene;

static const troupe_subscribe_options_t everywhere = {sizeof(everywhere), .cluster = true, .timeout_ms = WAIT_MS};

static troupe_err_t blocker_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    troupe_topic_t topic;
    CHECK_OK(troupe_topic_open(scene.here, "archive", strlen("archive"), NULL, &topic));
    CHECK_OK(troupe_publish_name(self, "orders", strlen("orders"), TROUPE_TYPE_BLOB, "", 0));
    return troupe_subscribe(self, topic, &everywhere);
}

/* It blocks in the acknowledgement of its subscription. */
static troupe_err_t blocker_receive(troupe_actor_t *self, void *state TRP_UNUSED, const troupe_message_t *message)
{
    if (message->type.id == TROUPE_TYPE_BLOB.id) {
        scene.archived++;
        return TROUPE_OK;
    }
    scene.is_blocked = true;
    CHECK_EVENTUALLY(scene.may_return, 4 * WAIT_MS);
    return troupe_publish_name(self, "orders", strlen("orders"), TROUPE_TYPE_BLOB, "", 0);
}

static troupe_node_t *start(const troupe_node_options_t *options)
{
    troupe_node_t *node = NULL;
    REQUIRE_OK(troupe_node_create(options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, WAIT_MS));
    return node;
}

static void check_mail(void)
{
    troupe_letter_t *letter = NULL;
    CHECK_OK(troupe_inbox_receive(scene.inbox, WAIT_MS, &letter));
    troupe_letter_free(&letter);
}

static void begin(troupe_node_options_t options)
{
    static const troupe_behavior_t blocker = {sizeof(blocker), .init = blocker_init, .receive = blocker_receive};
    static const char *const group = "blocking=1";
    const troupe_spawn_options_t place = {.size = sizeof(place), .group = "blocking"};
    memset(&scene, 0, sizeof(scene));
    options.size = sizeof(options);
    options.bind = "127.0.0.1:0";
    options.dispatchers = 2;
    options.groups = (troupe_string_list_t){&group, 1};
    options.memory_size_max = UINT64_C(128) << 20;
    options.log_level = TROUPE_LOG_ERROR;
    scene.here = start(&options);
    const char *seed = troupe_node_address(scene.here);
    options.seeds = (troupe_string_list_t){&seed, 1};
    options.nats_address = NULL;
    scene.peer = start(&options);
    REQUIRE_OK(troupe_node_spawn(scene.here, &blocker, &place, NULL));
    CHECK_EVENTUALLY(scene.is_blocked, WAIT_MS);
    REQUIRE_OK(troupe_port_open(scene.peer, &scene.port));
    REQUIRE_OK(troupe_inbox_open(scene.here, NULL, &scene.inbox));
    CHECK_OK(troupe_inbox_subscribe(scene.inbox, "orders", &everywhere));
}

static void end(void)
{
    scene.may_return = true;
    check_mail();
    troupe_port_close(&scene.port);
    troupe_inbox_close(&scene.inbox);
    troupe_node_destroy(&scene.peer);
    troupe_node_destroy(&scene.here);
}

/* ---- links ----------------------------------------------------------------------------------- */

/* Follows each message for the blocked actor with one for the bystander, until the feed is refused. Returns its length. */
static uint64_t feed(size_t size, uint64_t len_max, uint32_t timeout_ms)
{
    static const uint8_t zeros[500000];
    uint64_t len = 0;
    for (bool is_fed = true; is_fed && len < len_max; len += is_fed) {
        is_fed = troupe_port_publish(scene.port, "archive", TROUPE_TYPE_BLOB, zeros, size, timeout_ms) == TROUPE_OK;
        CHECK_OK(troupe_port_publish(scene.port, "orders", TROUPE_TYPE_BLOB, zeros, size / 4, WAIT_MS));
        check_mail();
    }
    return len;
}

static void check_link(troupe_node_options_t options, size_t size)
{
    options.flow_stall_ms = options.link_stall_ms = DAY_MS;
    begin(options);
    uint64_t len = feed(size, 12000000 / size, WAIT_MS);
    len += feed(size, 1000, 200);
    CHECK(len * size >= 12000000 && len * size < 48000000);
    scene.may_return = true;
    CHECK_EVENTUALLY(scene.archived == len, WAIT_MS);
    end();
}

static void write_key(char *path, const char *key)
{
    const int fd = mkstemp(path);
    REQUIRE(write(fd, key, TROUPE_KEY_SIZE - 1) == TROUPE_KEY_SIZE - 1 && close(fd) == 0);
}

static void a_link_with_keys_stays_open(void)
{
    char allowed[] = "/tmp/troupe-allowed-XXXXXX";
    char path[] = "/tmp/troupe-key-XXXXXX";
    char public_key[TROUPE_KEY_SIZE];
    char secret_key[TROUPE_KEY_SIZE];
    REQUIRE_OK(troupe_key_generate(public_key, secret_key));
    write_key(path, secret_key);
    write_key(allowed, public_key);
    check_link((troupe_node_options_t){.secret_key_file = path, .allowed_keys_file = allowed}, 50000);
    CHECK(unlink(path) == 0 && unlink(allowed) == 0);
}

static void a_direct_lane_stays_open(void)
{
    check_link((troupe_node_options_t){.link_direct = true}, 50000);
}

static void a_link_with_shared_memory_stays_open(void)
{
    check_link((troupe_node_options_t){0}, 500000);
}

static void after_the_stall_the_link_stays_open_and_its_peer_can_stop(void)
{
    troupe_inbox_t *inbox = NULL;
    begin((troupe_node_options_t){.flow_stall_ms = 1000, .link_stall_ms = 1000});
    CHECK_EQ_U64(feed(50000, 1500, WAIT_MS), 1500);
    REQUIRE_OK(troupe_inbox_open(scene.peer, NULL, &inbox));
    CHECK_OK(troupe_inbox_subscribe(inbox, "orders", &everywhere));
    CHECK_OK(troupe_node_stop(scene.peer, WAIT_MS));
    troupe_inbox_close(&inbox);
    end();
}

/* ---- outside clients ------------------------------------------------------------------------- */

static void talk(const char *address, const char *text, const char *wanted)
{
    const struct timeval timeout = {.tv_sec = WAIT_MS / 1000};
    const struct sockaddr_in to = {.sin_family = AF_INET,
                                   .sin_port = htons((uint16_t)strtoul(strchr(address, ':') + 1, NULL, 10)),
                                   .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    char answer[4096] = "";
    CHECK(setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout)) == 0);
    CHECK(connect(fd, (const struct sockaddr *)&to, sizeof(to)) == 0 && write(fd, text, strlen(text)) > 0);
    for (ssize_t size = 0, got = 1; got > 0 && strstr(answer, wanted) == NULL; size += got) {
        got = read(fd, answer + size, sizeof(answer) - 1 - (size_t)size);
    }
    CHECK_NOT_NULL(strstr(answer, wanted));
    CHECK(close(fd) == 0);
}

static unsigned free_port(void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof(address);
    const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    CHECK(bind(fd, (struct sockaddr *)&address, size) == 0 &&
          getsockname(fd, (struct sockaddr *)&address, &size) == 0 && close(fd) == 0);
    return ntohs(address.sin_port);
}

static void probes_and_a_nats_flush_are_answered(void)
{
    char nats[32];
    (void)snprintf(nats, sizeof(nats), "127.0.0.1:%u", free_port());
    begin((troupe_node_options_t){.nats_address = nats, .monitor_address = "127.0.0.1:0"});
    talk(nats, "CONNECT {}\r\nPUB archive 1\r\nx\r\nPING\r\n", "PONG");
    talk(troupe_monitor_address(scene.here), "GET /ready HTTP/1.1\r\nHost: localhost\r\n\r\n", " 200");
    end();
}

static troupe_err_t sleeper_init(troupe_actor_t *self, void *state TRP_UNUSED, const void *args TRP_UNUSED)
{
    return troupe_subscribe_pattern(self, "rows.*", strlen("rows.*"), &everywhere);
}

/* It blocks in the first row, which comes too late for the watchdog to know of it at the PING. */
static troupe_err_t sleeper_receive(troupe_actor_t *self TRP_UNUSED, void *state TRP_UNUSED,
                                    const troupe_message_t *message)
{
    scene.archived++;
    CHECK_EVENTUALLY(message->size != 1 || !scene.is_blocked, 4 * WAIT_MS);
    return TROUPE_OK;
}

static void a_nats_flush_does_not_wait_for_a_block_that_has_just_begun(void)
{
    static const troupe_behavior_t sleeper = {sizeof(sleeper), .init = sleeper_init, .receive = sleeper_receive};
    const troupe_spawn_options_t place = {.size = sizeof(place), .group = "blocking"};
    char nats[32];
    (void)snprintf(nats, sizeof(nats), "127.0.0.1:%u", free_port());
    begin((troupe_node_options_t){.nats_address = nats});
    scene.may_return = true;
    REQUIRE_OK(troupe_node_spawn(scene.here, &sleeper, &place, NULL));
    CHECK_EVENTUALLY(scene.archived == 1 && !trp_is_any_blocked(trp_node_runtime(scene.here)), WAIT_MS);
    CHECK_OK(troupe_port_publish(scene.port, "rows.a", TROUPE_TYPE_BLOB, "x", 1, WAIT_MS));
    CHECK_EVENTUALLY(scene.archived == 2, WAIT_MS);
    talk(nats, "CONNECT {}\r\nPUB rows.a 0\r\n\r\nPING\r\n", "PONG");
    scene.is_blocked = false;
    end();
}

static bool count_session(troupe_ref_t session TRP_UNUSED, const troupe_session_info_t *info TRP_UNUSED, void *len)
{
    ++*(uint32_t *)len;
    return true;
}

static troupe_err_t on_say(troupe_hub_request_t *request)
{
    return troupe_hub_answer(request, troupe_hub_json(troupe_text_from("1")));
}

static void a_hub_opens_serves_counts_and_drains(void)
{
    static const troupe_hub_action_t actions[] = {{.name = "say", .run = on_say, .is_anonymous = true}};
    static const troupe_hub_handler_t chat = {"chat", actions, .action_len = 1};
    const troupe_hub_options_t options = {sizeof(options), .handlers = &chat, .handler_len = 1};
    troupe_listener_options_t where = TROUPE_LISTENER_OPTIONS_INIT;
    where.address = "127.0.0.1:0";
    char url[256];
    const troupe_hub_client_options_t to = {sizeof(to), .url = url};
    troupe_listener_info_t info = {.size = sizeof(info)};
    troupe_hub_t *hub = NULL;
    troupe_hub_client_t *client = NULL;
    troupe_ref_t listener;
    uint32_t sessions = 0;
    begin((troupe_node_options_t){0});
    REQUIRE_OK(troupe_hub_open(scene.here, &options, &hub));
    REQUIRE_OK(troupe_hub_listen(hub, &where, &listener));
    REQUIRE_OK(troupe_listener_get(scene.here, listener, &info));
    (void)snprintf(url, sizeof(url), "ws://%s/", info.address);
    REQUIRE_OK(troupe_hub_client_open(scene.peer, &to, &client));
    CHECK_OK(troupe_hub_client_call(client, &(troupe_hub_call_t){.action = "chat:say"}, NULL));
    CHECK_OK(troupe_hub_post(hub, &(troupe_hub_broadcast_t){.to.kind = TROUPE_HUB_ALL, .action = "news"}, WAIT_MS));
    for (bool has_news = false; !has_news;) {
        troupe_hub_event_t *event = NULL;
        REQUIRE_OK(troupe_hub_client_next(client, WAIT_MS, &event));
        has_news = event->action != NULL && strcmp(event->action, "news") == 0;
        troupe_hub_event_free(&event);
    }
    CHECK_OK(
        troupe_listener_count(scene.here, listener, WAIT_MS, &(troupe_traffic_t){.size = sizeof(troupe_traffic_t)}));
    CHECK_OK(troupe_sessions_visit(scene.here, listener, WAIT_MS, count_session, &sessions));
    CHECK_EQ_U64(sessions, 1);
    troupe_hub_client_close(&client);
    CHECK_OK(troupe_listener_drain(scene.here, listener, WAIT_MS, NULL));
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_link_with_keys_stays_open),
    CHECK_CASE(a_direct_lane_stays_open),
    CHECK_CASE(a_link_with_shared_memory_stays_open),
    CHECK_CASE(after_the_stall_the_link_stays_open_and_its_peer_can_stop),
    CHECK_CASE(probes_and_a_nats_flush_are_answered),
    CHECK_CASE(a_nats_flush_does_not_wait_for_a_block_that_has_just_begun),
    CHECK_CASE(a_hub_opens_serves_counts_and_drains),
};

CHECK_MAIN("node.blocking", cases)
