/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Limits of control groups, read from copies of the files that Linux shows. */

#include "node/config/cgroup.h"

#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"
#include "support/check.h"

#define V2_MOUNT "30 24 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw\n"

typedef struct entry {
    const char *path;
    const char *text;
} entry_t;

static int remove_one(const char *path, const struct stat *about, int type, struct FTW *place)
{
    (void)about;
    (void)type;
    (void)place;
    return remove(path);
}

static void write_entry(const char *root, const entry_t *entry)
{
    char path[256];
    (void)snprintf(path, sizeof(path), "%s/%s", root, entry->path);
    for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(path, 0700);
        *slash = '/';
    }
    REQUIRE_OK(trp_file_replace(path, entry->text, strlen(entry->text)));
}

/* The entries end with one that has no path. */
static void check_limits(const entry_t *entries, uint64_t processors, uint64_t memory_size)
{
    char root[] = "/tmp/troupe-cgroup-XXXXXX";
    trp_cgroup_limits_t limits = {0};
    REQUIRE(mkdtemp(root) != NULL);
    for (const entry_t *entry = entries; entry->path != NULL; entry++) {
        write_entry(root, entry);
    }
    CHECK_OK(trp_cgroup_limits(root, &limits));
    CHECK_EQ_U64(limits.processors, processors);
    CHECK(processors == UINT64_MAX || (limits.millicores + 999) / 1000 == processors);
    CHECK_EQ_U64(limits.memory_size, memory_size);
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): there is one thread. */
    CHECK(nftw(root, remove_one, 8, FTW_DEPTH | FTW_PHYS) == 0);
}

static void a_container_of_version_2_has_its_limits_at_the_top(void)
{
    check_limits((const entry_t[]){{"proc/self/cgroup", "0::/\n"},
                                   {"proc/self/mountinfo", V2_MOUNT},
                                   {"sys/fs/cgroup/cpu.max", "150000 100000\n"},
                                   {"sys/fs/cgroup/memory.max", "268435456\n"},
                                   {NULL, NULL}},
                 2, 268435456);
}

static void the_lowest_limit_of_all_ancestors_counts(void)
{
    check_limits((const entry_t[]){{"proc/self/cgroup", "0::/a.slice/b.service\n"},
                                   {"proc/self/mountinfo", V2_MOUNT},
                                   {"sys/fs/cgroup/a.slice/cpu.max", "20000 100000\n"},
                                   {"sys/fs/cgroup/a.slice/memory.max", "9000000\n"},
                                   {"sys/fs/cgroup/a.slice/b.service/cpu.max", "max 100000\n"},
                                   {"sys/fs/cgroup/a.slice/b.service/memory.max", "5000000\n"},
                                   {NULL, NULL}},
                 1, 5000000);
}

static void a_container_of_version_1_sees_its_own_group_mounted(void)
{
    check_limits(
        (const entry_t[]){{"proc/self/cgroup", "5:cpuset:/x\n4:memory:/docker/c\n3:cpu,cpuacct:/docker/c\n0::/\n"},
                          {"proc/self/mountinfo",
                           "1 0 0:1 / / rw - overlay overlay rw\n"
                           "2 1 0:2 /docker/c /sys/fs/cgroup/cpu,cpuacct ro - cgroup cgroup rw,cpu,cpuacct\n"
                           "3 1 0:3 /docker/c /sys/fs/cgroup/memory ro master:9 - cgroup cgroup rw,memory\n"},
                          {"sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "300000\n"},
                          {"sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000\n"},
                          {"sys/fs/cgroup/memory/memory.limit_in_bytes", "536870912\n"},
                          {NULL, NULL}},
        3, 536870912);
}

static void missing_or_damaged_files_set_no_limit(void)
{
    check_limits((const entry_t[]){{NULL, NULL}}, UINT64_MAX, UINT64_MAX);
    check_limits((const entry_t[]){{"proc/self/cgroup", "\n:\nnonsense\n0::/"},
                                   {"proc/self/mountinfo", " - \n1 - cgroup\n\n" V2_MOUNT},
                                   {"sys/fs/cgroup/cpu.max", "-1 0"},
                                   {"sys/fs/cgroup/memory.max", ""},
                                   {NULL, NULL}},
                 UINT64_MAX, UINT64_MAX);
}

static void the_limit_at_which_the_kernel_throttles_counts(void)
{
    check_limits((const entry_t[]){{"proc/self/cgroup", "0::/\n"},
                                   {"proc/self/mountinfo", V2_MOUNT},
                                   {"sys/fs/cgroup/memory.max", "max\n"},
                                   {"sys/fs/cgroup/memory.high", "5000000\n"},
                                   {NULL, NULL}},
                 UINT64_MAX, 5000000);
}

static const check_case_t cases[] = {
    CHECK_CASE(the_limit_at_which_the_kernel_throttles_counts),
    CHECK_CASE(a_container_of_version_2_has_its_limits_at_the_top),
    CHECK_CASE(the_lowest_limit_of_all_ancestors_counts),
    CHECK_CASE(a_container_of_version_1_sees_its_own_group_mounted),
    CHECK_CASE(missing_or_damaged_files_set_no_limit),
};
CHECK_MAIN("node.cgroup", cases)
