/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A hub and the other listeners in a program on troupe_main. */

#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "support/check.h"

static troupe_hub_t *_Atomic opened;

static size_t count_descriptors(void)
{
    size_t len = 0;
    for (int fd = 0; fd < 1024; fd++) {
        len += fcntl(fd, F_GETFD) >= 0;
    }
    return len;
}

/* Like most programs, it has no use for the references of its listeners. */
static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config TRP_UNUSED, void *user TRP_UNUSED)
{
    const troupe_hub_options_t options = TROUPE_HUB_OPTIONS_INIT;
    troupe_endpoint_options_t endpoint = TROUPE_ENDPOINT_OPTIONS_INIT;
    troupe_hub_t *hub = NULL;
    endpoint.listener.address = "127.0.0.1:0";
    CHECK_OK(troupe_hub_open(node, &options, &hub));
    CHECK_OK(troupe_hub_listen(hub, &endpoint.listener, NULL));
    CHECK_OK(troupe_endpoint_open(node, &endpoint, NULL));
    opened = hub;
    return kill(getpid(), SIGTERM) == 0 ? TROUPE_OK : TROUPE_ESYSTEM;
}

static void a_hub_does_not_keep_its_stopped_node(void)
{
    char name[] = "program";
    char quiet[] = "--log.level=error";
    char no_socket[] = "--admin.socket=none";
    char *arguments[] = {name, quiet, no_socket, NULL};
    const size_t before = count_descriptors();
    CHECK(troupe_main(3, arguments, setup, NULL) == 0);
    CHECK_EQ_U64(count_descriptors(), before);
}

static void *call_until_stopped(void *unused TRP_UNUSED)
{
    const troupe_text_t session = TROUPE_TEXT("ann");
    troupe_hub_info_t info = {.size = sizeof(info)};
    while (opened == NULL) {
        (void)sched_yield();
    }
    while (troupe_hub_get(opened, &info) == TROUPE_OK) {
        (void)!troupe_hub_disconnect(opened, session);
    }
    CHECK_ERR(troupe_hub_get(opened, &info), TROUPE_ESTOPPED);
    CHECK_ERR(troupe_hub_disconnect(opened, session), TROUPE_ESTOPPED);
    return NULL;
}

static void a_thread_may_call_a_hub_after_its_node_has_stopped(void)
{
    char name[] = "program";
    char quiet[] = "--log.level=error";
    char no_socket[] = "--admin.socket=none";
    char *arguments[] = {name, quiet, no_socket, NULL};
    const size_t before = count_descriptors();
    pthread_t thread;
    sigset_t all;
    sigset_t mask;
    opened = NULL;
    REQUIRE(sigfillset(&all) == 0 && pthread_sigmask(SIG_BLOCK, &all, &mask) == 0);
    REQUIRE(pthread_create(&thread, NULL, call_until_stopped, NULL) == 0);
    REQUIRE(pthread_sigmask(SIG_SETMASK, &mask, NULL) == 0);
    CHECK(troupe_main(3, arguments, setup, NULL) == 0);
    REQUIRE(pthread_join(thread, NULL) == 0);
    CHECK_EQ_U64(count_descriptors(), before);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_hub_does_not_keep_its_stopped_node),
    CHECK_CASE(a_thread_may_call_a_hub_after_its_node_has_stopped),
};

CHECK_MAIN("unit.hub.program", cases)
