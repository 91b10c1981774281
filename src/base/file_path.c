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
    (void)trp_text_copy(out, capacity, path);
    if (path[0] == '/' || path[0] == '\0') {
        return;
    }

    char working[PATH_MAX];
    if (folder == nullptr) {
        folder = getcwd(working, sizeof(working));
    }
    if (folder == nullptr) {
        return;
    }

    const size_t size = strlen(folder) + strlen(path) + sizeof(FILE_PATH_JOINT);
    if (size <= capacity && access(folder, X_OK) == 0) {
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
    if (joint == nullptr) {
        return path;
    }
    return joint + strlen(FILE_PATH_JOINT);
}

const char *trp_file_path_usable(const char *path)
{
    const char *given = trp_file_path_given(path);
    if (given == path) {
        return path;
    }

    char folder[PATH_MAX];
    (void)trp_text_format(folder, sizeof(folder), "%.*s", (int)(given - path), path);
    if (access(folder, X_OK) != 0) {
        return given;
    }
    return path;
}

int trp_file_path_check_folder(const char *path)
{
    const char *slash = strrchr(path, '/');
    const int folder_size = slash != nullptr ? (int)(slash - path) + 1 : 0;
    char folder[PATH_MAX + sizeof(".")];
    (void)trp_text_format(folder, sizeof(folder), "%.*s.", folder_size, path);

    if (access(folder, W_OK | X_OK) != 0) {
        return errno;
    }
    return 0;
}

int trp_file_path_check_writable(const char *path)
{
    struct stat about;
    if (stat(path, &about) != 0) {
        if (errno != ENOENT) {
            return errno;
        }
        return trp_file_path_check_folder(path);
    }

    if (S_ISDIR(about.st_mode)) {
        return EISDIR;
    }
    if (access(path, W_OK) != 0) {
        return errno;
    }
    return 0;
}
