/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A forked child keeps none of a node's sockets or locks, and all of the program's own descriptors. */

#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "support/check.h"

constexpr uint32_t WAIT_MS = 20000;
constexpr int DESCRIPTORS_MAX = 512;

static struct {
    char folder[32];
    char socket_path[64];
    char lock_path[64];
    troupe_node_t *server;
    troupe_node_t *guest;
    bool is_own[DESCRIPTORS_MAX];
} scene;

static int own(int fd)
{
    REQUIRE(fd >= 0 && fd < DESCRIPTORS_MAX);
    scene.is_own[fd] = true;
    return fd;
}

/* Whether the descriptor is a socket or the admin socket's lock. */
static bool is_of_interest(int fd)
{
    struct stat about;
    struct stat lock;
    if (fstat(fd, &about) != 0) {
        return false;
    }
    return S_ISSOCK(about.st_mode) ||
           (stat(scene.lock_path, &lock) == 0 && lock.st_dev == about.st_dev && lock.st_ino == about.st_ino);
}

/* Returns how many descriptors a child wrongly has or lacks. */
static int wrong_in_child(void)
{
    const pid_t child = fork();
    if (child == 0) {
        int wrong = 0;
        for (int fd = 0; fd < DESCRIPTORS_MAX && wrong < 100; fd++) {
            wrong += scene.is_own[fd] ? fcntl(fd, F_GETFD) < 0 : is_of_interest(fd);
        }
        _exit(wrong);
    }

    int status = 0;
    REQUIRE(waitpid(child, &status, 0) == child && WIFEXITED(status));
    return WEXITSTATUS(status);
}

static troupe_node_t *start(const troupe_node_options_t *options)
{
    troupe_node_t *node = nullptr;
    REQUIRE_OK(troupe_node_create(options, &node));
    REQUIRE_OK(troupe_node_start(node));
    REQUIRE_OK(troupe_node_wait_up(node, WAIT_MS));
    return node;
}

static void begin(void)
{
    scene = (typeof(scene)){.folder = "/tmp/troupe-fork-XXXXXX"};
    for (int fd = 0; fd < DESCRIPTORS_MAX; fd++) {
        scene.is_own[fd] = fcntl(fd, F_GETFD) >= 0;
    }
    REQUIRE(mkdtemp(scene.folder) != nullptr);
    (void)snprintf(scene.socket_path, sizeof(scene.socket_path), "%s/socket", scene.folder);
    (void)snprintf(scene.lock_path, sizeof(scene.lock_path), "%s/socket.lock", scene.folder);

    scene.server = start(TROUPE_WITH(node, .bind = "127.0.0.1:0", .admin_socket = scene.socket_path,
                                     .monitor_address = "127.0.0.1:0", .link_direct = true));
    const char *seed = troupe_node_address(scene.server);
    scene.guest =
        start(TROUPE_WITH(node, .bind = "127.0.0.1:0", .seeds = {&seed, 1}, .guest = true, .link_direct = true));
}

static void end_nodes(void)
{
    troupe_node_destroy(&scene.guest);
    troupe_node_destroy(&scene.server);
}

static void end(void)
{
    end_nodes();
    CHECK(unlink(scene.lock_path) == 0 && rmdir(scene.folder) == 0);
}

static int connect_to(const char *address)
{
    const uint16_t port = (uint16_t)strtoul(strchr(address, ':') + 1, nullptr, 10);
    const struct sockaddr_in at = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const int fd = own(socket(AF_INET, SOCK_STREAM, 0));
    REQUIRE(connect(fd, (const struct sockaddr *)&at, sizeof(at)) == 0);
    return fd;
}

static troupe_err_t echo(troupe_actor_t *self, void *, const troupe_message_t *message)
{
    return troupe_ref_is_ask(message->sender) ? troupe_reply(self, TROUPE_TYPE_TEXT, "", 0) : TROUPE_OK;
}

static void check_link(void)
{
    static const troupe_behavior_t behavior = {.receive = echo};
    troupe_ref_t ref;
    troupe_inbox_t *inbox = nullptr;
    troupe_letter_t *letter = nullptr;
    REQUIRE_OK(troupe_node_spawn(scene.server, &behavior, nullptr, &ref));
    REQUIRE_OK(troupe_inbox_open(scene.guest, nullptr, &inbox));
    CHECK_OK(troupe_inbox_ask(inbox, ref, TROUPE_TYPE_TEXT, "", 0, WAIT_MS, &letter));
    troupe_letter_free(&letter);
    troupe_inbox_close(&inbox);
}

static void a_child_keeps_no_link_listener_or_client_and_the_parent_goes_on(void)
{
    static const troupe_behavior_t session = {.receive = echo};
    begin();
    check_link();

    troupe_ref_t listener;
    troupe_listener_info_t info = {.size = sizeof(info)};
    REQUIRE_OK(troupe_node_listen(
        scene.server, TROUPE_WITH(listener, .address = "127.0.0.1:0", .session.behavior = &session), &listener));
    REQUIRE_OK(troupe_listener_get(scene.server, listener, &info));

    struct sockaddr_un admin = {.sun_family = AF_UNIX};
    (void)snprintf(admin.sun_path, sizeof(admin.sun_path), "%s", scene.socket_path);
    const int clients[] = {connect_to(info.address), connect_to(troupe_node_address(scene.server)),
                           own(socket(AF_UNIX, SOCK_STREAM, 0))};
    REQUIRE(connect(clients[2], (const struct sockaddr *)&admin, sizeof(admin)) == 0);
    check_link();

    /* A connection that is being made at the fork may stay open. */
    CHECK_EVENTUALLY(wrong_in_child() == 0, 3000);
    check_link();

    for (size_t i = 0; i < TRP_ARRAY_LEN(clients); i++) {
        (void)close(clients[i]);
    }
    end();
}

/* Fills the numbers that the nodes have had. */
static void check_reused_numbers(bool are_sockets)
{
    int fds[DESCRIPTORS_MAX / 2];
    for (size_t i = 0; i < TRP_ARRAY_LEN(fds); i++) {
        fds[i] = own(are_sockets ? socket(AF_INET, SOCK_STREAM, 0) : open(scene.lock_path, O_RDONLY));
    }
    CHECK_EQ_I64(wrong_in_child(), 0);

    for (size_t i = 0; i < TRP_ARRAY_LEN(fds); i++) {
        (void)close(fds[i]);
    }
}

static void a_child_keeps_the_programs_descriptors_whose_numbers_a_node_has_had(void)
{
    begin();
    check_link();
    end_nodes();
    check_reused_numbers(true);
    check_reused_numbers(false);
    end();
}

static const check_case_t cases[] = {
    CHECK_CASE(a_child_keeps_no_link_listener_or_client_and_the_parent_goes_on),
    CHECK_CASE(a_child_keeps_the_programs_descriptors_whose_numbers_a_node_has_had),
};

CHECK_MAIN("process.fork_sockets", cases)
