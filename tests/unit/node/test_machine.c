/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The default number of dispatchers on large hosts. This program's own sched_getaffinity reports them. */

#include <troupe/troupe.h>

#include <errno.h>
#include <sched.h>

#include "node/config/cgroup.h"
#include "node/node_private.h"
#include "support/check.h"

static size_t processors;

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): libc's names are reserved. */
int sched_getaffinity(pid_t pid, size_t size, cpu_set_t *set)
{
    (void)pid;
    if (size * 8 < processors) {
        errno = EINVAL;
        return -1;
    }
    CPU_ZERO_S(size, set);
    for (size_t i = 0; i < processors; i++) {
        CPU_SET_S(i, size, set);
    }
    return 0;
}

static void check_dispatchers(size_t host_len, const char *group, uint64_t group_len)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    trp_cgroup_limits_t limits;
    processors = host_len;
    options.groups = (troupe_string_list_t){&group, group != NULL ? 1 : 0};
    REQUIRE_OK(trp_cgroup_limits("", &limits));
    REQUIRE_OK(troupe_node_create(&options, &node));
    uint64_t room = TRP_SETTINGS_THREADS_MAX - group_len;
    CHECK_EQ_U64(node->runtime->len, (limits.processors < room ? limits.processors : room) + group_len + 1);
    troupe_node_destroy(&node);
}

static void a_large_host_gets_as_many_dispatchers_as_fit(void)
{
    check_dispatchers(128, NULL, 0);
    check_dispatchers(2048, "blocking=8", 8);
}

static void a_memory_ceiling_below_one_mebibyte_is_refused(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    options.memory_size_max = 5;
    CHECK_ERR(troupe_node_create(&options, &node), TROUPE_ECONFIG);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_large_host_gets_as_many_dispatchers_as_fit),
    CHECK_CASE(a_memory_ceiling_below_one_mebibyte_is_refused),
};
CHECK_MAIN("node.machine", cases)
