/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/file_path.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/text.h"

#define FILE_PATH_JOINT "/.//" /* Means the same as a slash, and marks where the given path begins. */

void trp_file_path_absolute(char *out, size_t capacity, const char *folder, const char *path)
{
    char working[PATH_MAX];
    (void)trp_text_copy(out, capacity, path);
    if (path[0] == '/' || path[0] == '\0') {
        return;
    }
    if (folder == nullptr) {
        folder = getcwd(working, sizeof(working));
    }
    if (folder != nullptr && strlen(folder) + strlen(path) + sizeof(FILE_PATH_JOINT) <= capacity &&
        access(folder, X_OK) == 0) {
        (void)trp_text_format(out, capacity, "%s" FILE_PATH_JOINT "%s", folder, path);
    }
}

bool trp_file_path_existing(char *out, size_t capacity, const char *folder, const char *path)
{
    trp_file_path_absolute(out, capacity, folder, path);
    if (strcmp(out, path) != 0 && access(out, F_OK) != 0) {
        (void)trp_text_copy(out, capacity, path);
    }
    return strlen(path) < capacity;
}

const char *trp_file_path_given(const char *path)
{
    const char *joint = strstr(path, FILE_PATH_JOINT);
    return joint != nullptr ? joint + strlen(FILE_PATH_JOINT) : path;
}

const char *trp_file_path_usable(const char *path)
{
    char folder[PATH_MAX];
    const char *given = trp_file_path_given(path);
    if (given == path) {
        return path;
    }
    (void)trp_text_format(folder, sizeof(folder), "%.*s", (int)(given - path), path);
    return access(folder, X_OK) == 0 ? path : given;
}

int trp_file_path_check_folder(const char *path)
{
    char folder[PATH_MAX + sizeof(".")];
    const char *slash = strrchr(path, '/');
    (void)trp_text_format(folder, sizeof(folder), "%.*s.", slash != nullptr ? (int)(slash - path) + 1 : 0, path);
    return access(folder, W_OK | X_OK) == 0 ? 0 : errno;
}

int trp_file_path_check_writable(const char *path)
{
    struct stat about;
    if (stat(path, &about) != 0) {
        return errno == ENOENT ? trp_file_path_check_folder(path) : errno;
    }

    if (S_ISDIR(about.st_mode)) {
        return EISDIR;
    }
    return access(path, W_OK) == 0 ? 0 : errno;
}
