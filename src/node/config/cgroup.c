/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* /proc/self/cgroup names the process's groups, and /proc/self/mountinfo says where their files are. */

#include "node/config/cgroup.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/memory.h"
#include "base/text.h"

constexpr size_t CGROUP_TABLE_SIZE_MAX = (size_t)1024 * 1024;
constexpr size_t CGROUP_VALUE_SIZE_MAX = 64;

typedef struct cgroup_reader {
    const char *root;
    char *groups; /* The text of /proc/self/cgroup. */
    trp_cgroup_limits_t limits;
    bool is_out_of_memory;
} cgroup_reader_t;

/* NULL if the file cannot be read. For trp_free. */
static char *cgroup_read(cgroup_reader_t *reader, const char *folder, const char *name, size_t size_max)
{
    char path[PATH_MAX];
    char *text = nullptr;
    size_t size = 0;
    trp_text_format(path, sizeof(path), "%s%s/%s", reader->root, folder, name);
    troupe_err_t err = trp_file_read(path, size_max, &text, &size);
    reader->is_out_of_memory = reader->is_out_of_memory || err == TROUPE_ENOMEM;
    return err == TROUPE_OK ? text : nullptr;
}

/* The first or second number of a file. 0 if there is none, as for "max" and "-1". */
static uint64_t cgroup_number(cgroup_reader_t *reader, const char *folder, const char *name, bool is_second)
{
    char *text = cgroup_read(reader, folder, name, CGROUP_VALUE_SIZE_MAX);
    const char *at = text != nullptr && is_second ? strchr(text, ' ') : text;
    long long number = at != nullptr ? strtoll(at, nullptr, 10) : 0;
    trp_free(text);
    return number > 0 ? (uint64_t)number : 0;
}

static void cgroup_lower(uint64_t *limit, uint64_t value)
{
    if (value != 0 && value < *limit) {
        *limit = value;
    }
}

static void cgroup_apply(cgroup_reader_t *reader, const char *folder, bool is_v2)
{
    uint64_t quota = cgroup_number(reader, folder, is_v2 ? "cpu.max" : "cpu.cfs_quota_us", false);
    uint64_t period = cgroup_number(reader, folder, is_v2 ? "cpu.max" : "cpu.cfs_period_us", is_v2);
    cgroup_lower(&reader->limits.processors, period != 0 ? (quota + period - 1) / period : 0);
    cgroup_lower(&reader->limits.millicores, period != 0 ? quota * 1000 / period : 0);
    cgroup_lower(&reader->limits.memory_size,
                 cgroup_number(reader, folder, is_v2 ? "memory.max" : "memory.limit_in_bytes", false));
    if (is_v2) { /* Above this limit, the kernel all but stops the process. */
        cgroup_lower(&reader->limits.memory_size, cgroup_number(reader, folder, "memory.high", false));
    }
}

/* True if the list, whose elements are separated by commas, has the word. */
static bool cgroup_has(const char *list, size_t size, const char *word)
{
    for (const char *at = list; at < list + size; at += strcspn(at, ",:\n") + 1) {
        if (strcspn(at, ",:\n") == strlen(word) && strncmp(at, word, strlen(word)) == 0) {
            return true;
        }
    }
    return false;
}

/* Finds the group in lines of the form "id:controllers:path". Version 2 has no controllers. */
static bool cgroup_find(const char *groups, const char *controller, char ret_path[PATH_MAX])
{
    for (const char *line = groups; *line != '\0'; line += strspn(line, "\n")) {
        const char *end = line + strcspn(line, "\n");
        const char *list = memchr(line, ':', (size_t)(end - line));
        const char *path = list != nullptr ? memchr(list + 1, ':', (size_t)(end - list - 1)) : nullptr;
        size_t size = path != nullptr ? (size_t)(path - list - 1) : 0;
        if (path != nullptr && (controller == nullptr ? size == 0 : cgroup_has(list + 1, size, controller))) {
            trp_text_format(ret_path, PATH_MAX, "%.*s", (int)(end - path - 1), path + 1);
            return true;
        }
        line = end;
    }

    return false;
}

/* One line of mountinfo. */
typedef struct cgroup_mount {
    const char *group; /* The group that is mounted. In a container it is the container's own. */
    const char *point;
    const char *type;
    const char *options;
} cgroup_mount_t;

/* "id parent device group point ... - type source options". Changes the line. */
static bool cgroup_parse_mount(char *line, cgroup_mount_t *ret_mount)
{
    char *tail = strstr(line, " - ");
    if (tail == nullptr) {
        return false;
    }

    *tail = '\0';
    tail += strlen(" - ");

    for (size_t i = 0; i < 3; i++) {
        (void)strsep(&line, " ");
    }

    ret_mount->group = strsep(&line, " ");
    ret_mount->point = strsep(&line, " ");
    ret_mount->type = strsep(&tail, " ");
    (void)strsep(&tail, " ");
    ret_mount->options = tail;
    return ret_mount->point != nullptr && ret_mount->options != nullptr;
}

/* Applies the limits of the process's group, and of its ancestors as far as they are mounted. */
static void cgroup_walk(cgroup_reader_t *reader, const cgroup_mount_t *mount, const char *controller)
{
    char group[PATH_MAX];
    char folder[PATH_MAX];
    if (!cgroup_find(reader->groups, controller, group)) {
        return;
    }
    size_t size = strcmp(mount->group, "/") == 0 ? 0 : strlen(mount->group);
    if (strncmp(group, mount->group, size) != 0 || (group[size] != '/' && group[size] != '\0')) {
        return;
    }

    char *below = group + size;
    for (char *end = below + strlen(below); end != nullptr; end = strrchr(below, '/')) {
        *end = '\0';
        trp_text_format(folder, sizeof(folder), "%s%s", mount->point, below);
        cgroup_apply(reader, folder, controller == nullptr);
    }
}

static void cgroup_visit(cgroup_reader_t *reader, const cgroup_mount_t *mount)
{
    static const char *const controllers[] = {"cpu", "memory"};
    if (strcmp(mount->type, "cgroup2") == 0) {
        cgroup_walk(reader, mount, nullptr);
    }

    for (size_t i = 0; i < 2 && strcmp(mount->type, "cgroup") == 0; i++) {
        if (cgroup_has(mount->options, strlen(mount->options), controllers[i])) {
            cgroup_walk(reader, mount, controllers[i]);
        }
    }
}

troupe_err_t trp_cgroup_limits(const char *root, trp_cgroup_limits_t *ret_limits)
{
    cgroup_reader_t reader = {.root = root, .limits = {UINT64_MAX, UINT64_MAX, UINT64_MAX}};
    reader.groups = cgroup_read(&reader, "/proc/self", "cgroup", CGROUP_TABLE_SIZE_MAX);
    char *mounts =
        reader.groups != nullptr ? cgroup_read(&reader, "/proc/self", "mountinfo", CGROUP_TABLE_SIZE_MAX) : nullptr;
    for (char *rest = mounts; rest != nullptr;) {
        cgroup_mount_t mount;
        if (cgroup_parse_mount(strsep(&rest, "\n"), &mount)) {
            cgroup_visit(&reader, &mount);
        }
    }

    trp_free(mounts);
    trp_free(reader.groups);
    if (reader.is_out_of_memory) {
        return TROUPE_ENOMEM;
    }

    *ret_limits = reader.limits;
    return TROUPE_OK;
}
