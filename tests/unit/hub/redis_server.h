/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A real redis-server that a test starts, commands and kills. It has a loopback address that is
 * made of the test's process id, so that nobody takes its port while it is away. */

#ifndef TROUPE_TESTS_HUB_REDIS_SERVER_H
#define TROUPE_TESTS_HUB_REDIS_SERVER_H

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <hiredis/hiredis.h>

#include "outpost.h"

#define REDIS_PORT 9379
#define REDIS_PORT_TEXT "9379"

typedef struct redis_server {
    char host[16];
    char address[32];
    const char *const *arguments; /* More of them, before the usual ones; ends with NULL. */
    pid_t pid;
    redisContext *admin;
} redis_server_t;

/* If so, it calls check_skip. */
static inline bool redis_server_is_missing(void)
{
    bool is_missing = system("command -v redis-server >/dev/null") != 0;
    if (is_missing) {
        check_skip("redis-server is not installed");
    }
    return is_missing;
}

/* A test may have three servers at a time, numbered from 0. */
static inline void redis_server_init_nth(redis_server_t *server, unsigned index)
{
    const unsigned id = (unsigned)getpid();
    (void)snprintf(server->host, sizeof(server->host), "127.%u.%u.%u",
                   64 * (index + 1) + (id >> 16 & 63), id >> 8 & 255, id & 255);
    (void)snprintf(server->address, sizeof(server->address), "%s:%d", server->host, REDIS_PORT);
}

static inline void redis_server_init(redis_server_t *server)
{
    redis_server_init_nth(server, 0);
}

static inline bool redis_server_answers(redis_server_t *server)
{
    check_pause(5);
    redisFree(server->admin);
    server->admin = redisConnect(server->host, REDIS_PORT);
    return server->admin->err == 0;
}

static inline void redis_server_start(redis_server_t *server)
{
    server->pid = fork();
    if (server->pid == 0) {
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
        const char *const usual[] = {"--bind",           server->host, "--port", REDIS_PORT_TEXT,
                                     "--protected-mode", "no",         "--save", "",
                                     "--logfile",        "/dev/null",  NULL};
        char *words[48] = {strdup("redis-server")};
        size_t len = 1;
        for (const char *const *at = server->arguments; at != NULL && *at != NULL; at++) {
            words[len++] = strdup(*at);
        }
        for (const char *const *at = usual; *at != NULL; at++) {
            words[len++] = strdup(*at);
        }
        (void)execvp(words[0], words);
        _exit(1);
    }
    REQUIRE(server->pid > 0 && SOON(redis_server_answers(server)));
}

static inline void redis_server_kill(redis_server_t *server)
{
    if (server->pid > 0) {
        (void)kill(server->pid, SIGKILL);
        (void)waitpid(server->pid, NULL, 0);
    }
    redisFree(server->admin);
    server->admin = NULL;
    server->pid = 0;
}

/* In the format of hiredis. Returns the reply if that is a number, or the number that ends it. */
static inline long long redis_server_do(redis_server_t *server, const char *command, ...)
{
    va_list arguments;
    va_start(arguments, command);
    redisReply *reply = redisvCommand(server->admin, command, arguments);
    va_end(arguments);
    REQUIRE(reply != NULL && reply->type != REDIS_REPLY_ERROR);
    long long number = (reply->elements > 0 ? reply->element[reply->elements - 1] : reply)->integer;
    freeReplyObject(reply);
    return number;
}

#endif
