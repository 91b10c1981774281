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
    trp_text_format(path, sizeof(path), "%s%s/%s", reader->root, folder, name);

    char *text = nullptr;
    size_t size = 0;
    const troupe_err_t err = trp_file_read(path, size_max, &text, &size);
    if (err == TROUPE_ENOMEM) {
        reader->is_out_of_memory = true;
    }
    return err == TROUPE_OK ? text : nullptr;
}

/* The first or second number of a file. 0 if there is none, as for "max" and "-1". */
static uint64_t cgroup_number(cgroup_reader_t *reader, const char *folder, const char *name, bool is_second)
{
    char *text = cgroup_read(reader, folder, name, CGROUP_VALUE_SIZE_MAX);
    const char *at = text;
    if (text != nullptr && is_second) {
        at = strchr(text, ' ');
    }

    long long number = 0;
    if (at != nullptr) {
        number = strtoll(at, nullptr, 10);
    }
    trp_free(text);
    return number > 0 ? (uint64_t)number : 0;
}

static void cgroup_lower(uint64_t *limit, uint64_t value)
{
    if (value != 0 && value < *limit) {
        *limit = value;
    }
}

static void cgroup_lower_cpu(trp_cgroup_limits_t *limits, uint64_t quota, uint64_t period)
{
    if (period != 0) {
        cgroup_lower(&limits->processors, (quota + period - 1) / period);
        cgroup_lower(&limits->millicores, quota * 1000 / period);
    }
}

static void cgroup_apply_v1(cgroup_reader_t *reader, const char *folder)
{
    const uint64_t quota = cgroup_number(reader, folder, "cpu.cfs_quota_us", false);
    const uint64_t period = cgroup_number(reader, folder, "cpu.cfs_period_us", false);
    cgroup_lower_cpu(&reader->limits, quota, period);

    cgroup_lower(&reader->limits.memory_size, cgroup_number(reader, folder, "memory.limit_in_bytes", false));
}

static void cgroup_apply_v2(cgroup_reader_t *reader, const char *folder)
{
    const uint64_t quota = cgroup_number(reader, folder, "cpu.max", false);
    const uint64_t period = cgroup_number(reader, folder, "cpu.max", true);
    cgroup_lower_cpu(&reader->limits, quota, period);

    cgroup_lower(&reader->limits.memory_size, cgroup_number(reader, folder, "memory.max", false));
    /* Above this limit, the kernel all but stops the process. */
    cgroup_lower(&reader->limits.memory_size, cgroup_number(reader, folder, "memory.high", false));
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

/* The path of a line "id:controllers:path", or NULL if the line is for other controllers. Version 2 has none. */
static const char *cgroup_path_in(const char *line, const char *end, const char *controller)
{
    const char *list = memchr(line, ':', (size_t)(end - line));
    if (list == nullptr) {
        return nullptr;
    }

    list++;
    const char *list_end = memchr(list, ':', (size_t)(end - list));
    if (list_end == nullptr) {
        return nullptr;
    }

    const size_t size = (size_t)(list_end - list);
    const bool matches = controller == nullptr ? size == 0 : cgroup_has(list, size, controller);
    return matches ? list_end + 1 : nullptr;
}

/* Finds the process's group for a controller, which is NULL for version 2. */
static bool cgroup_find(const char *groups, const char *controller, char ret_path[PATH_MAX])
{
    for (const char *line = groups; *line != '\0'; line += strspn(line, "\n")) {
        const char *end = line + strcspn(line, "\n");
        const char *path = cgroup_path_in(line, end, controller);
        if (path != nullptr) {
            trp_text_format(ret_path, PATH_MAX, "%.*s", (int)(end - path), path);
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
    if (!cgroup_find(reader->groups, controller, group)) {
        return;
    }

    size_t size = 0;
    if (strcmp(mount->group, "/") != 0) {
        size = strlen(mount->group);
    }
    if (strncmp(group, mount->group, size) != 0 || (group[size] != '/' && group[size] != '\0')) {
        return;
    }

    char *below = group + size;
    for (char *end = below + strlen(below); end != nullptr; end = strrchr(below, '/')) {
        char folder[PATH_MAX];
        *end = '\0';
        trp_text_format(folder, sizeof(folder), "%s%s", mount->point, below);
        if (controller == nullptr) {
            cgroup_apply_v2(reader, folder);
        } else {
            cgroup_apply_v1(reader, folder);
        }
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
    cgroup_reader_t reader = {
        .root = root, .limits = {.processors = UINT64_MAX, .memory_size = UINT64_MAX, .millicores = UINT64_MAX}};
    reader.groups = cgroup_read(&reader, "/proc/self", "cgroup", CGROUP_TABLE_SIZE_MAX);
    char *mounts = nullptr;
    if (reader.groups != nullptr) {
        mounts = cgroup_read(&reader, "/proc/self", "mountinfo", CGROUP_TABLE_SIZE_MAX);
    }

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
