/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads and writes small files, bounded. */

#include "base/file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/attr.h"
#include "base/cancel.h"
#include "base/file_path.h"
#include "base/memory.h"
#include "base/text.h"

constexpr int FILE_MODE = 0644;
#define FILE_BESIDE ".new"

/* Closes and keeps errno, so that it can stand before the caller's message. */
static void file_close(int *fd)
{
    int saved = errno;
    if (*fd >= 0) {
        close(*fd);
    }
    errno = saved;
}

static troupe_err_t file_read_all(int fd, size_t size_max, char *out, size_t *ret_size)
{
    size_t size = 0;
    while (size < size_max) {
        ssize_t got = read(fd, out + size, size_max - size);
        if (got < 0 && errno == EINTR) {
            continue;
        }
        if (got < 0) {
            return TROUPE_ESYSTEM;
        }
        if (got == 0) {
            break;
        }

        size += (size_t)got;
    }

    out[size] = '\0';
    *ret_size = size;
    return TROUPE_OK;
}

static troupe_err_t file_read(const char *path, size_t size_max, mode_t forbidden, char **ret_text, size_t *ret_size)
{
    TRP_DEFER_CANCEL();
    TRP_ASSERT(path != nullptr);

    TRP_CLEANUP(file_close)
    int fd = open(trp_file_path_usable(path), O_RDONLY | O_CLOEXEC | O_NOCTTY);
    struct stat about;
    if (fd < 0 || fstat(fd, &about) != 0) {
        return TROUPE_ESYSTEM;
    }
    if ((about.st_mode & forbidden) != 0) {
        return TROUPE_EPERM;
    }

    /* A file that says its size needs no more; pipes and those of /proc don't say it. */
    bool is_sized = S_ISREG(about.st_mode) && about.st_size > 0 && (size_t)about.st_size < size_max;
    size_t room = is_sized ? (size_t)about.st_size + 1 : size_max;
    char *text = trp_alloc(room + 1);
    if (text == nullptr) {
        return TROUPE_ENOMEM;
    }

    troupe_err_t err = file_read_all(fd, room, text, ret_size);
    if (err != TROUPE_OK) {
        int saved = errno;
        trp_free(text);
        errno = saved;
        return err;
    }

    *ret_text = text;
    return TROUPE_OK;
}

troupe_err_t trp_file_read(const char *path, size_t size_max, char **ret_text, size_t *ret_size)
{
    return file_read(path, size_max, 0, ret_text, ret_size);
}

troupe_err_t trp_file_read_secret(const char *path, size_t size_max, char **ret_text, size_t *ret_size)
{
    return file_read(path, size_max, S_IWGRP | S_IXGRP | S_IRWXO, ret_text, ret_size);
}

static bool file_write_all(int fd, const char *data, size_t size)
{
    while (size > 0) {
        ssize_t put = write(fd, data, size);
        if (put < 0 && errno != EINTR) {
            return false;
        }
        if (put > 0) {
            data += put;
            size -= (size_t)put;
        }
    }

    return true;
}

/* No link is followed, so someone who may write to the folder can't have another file overwritten. */
static bool file_write(const char *path, const void *data, size_t size)
{
    const int flags = O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW;
    TRP_CLEANUP(file_close) int fd = open(path, flags, FILE_MODE);
    return fd >= 0 && file_write_all(fd, data, size) && fsync(fd) == 0;
}

/* Makes a rename survive a power failure, if the folder can be opened and its file system can do that. Changes `path`. */
static bool file_sync_folder(char *path)
{
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): dirname keeps no state in glibc. */
    TRP_CLEANUP(file_close) int fd = open(dirname(path), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return fd < 0 || fsync(fd) == 0 || errno == EINVAL;
}

troupe_err_t trp_file_replace(const char *path, const void *data, size_t size)
{
    TRP_ASSERT(path != nullptr);

    path = trp_file_path_usable(path);
    size_t room = strlen(path) + sizeof(FILE_BESIDE);
    char *beside = trp_alloc(room);
    if (beside == nullptr) {
        return TROUPE_ENOMEM;
    }

    trp_text_format(beside, room, "%s" FILE_BESIDE, path);
    bool is_done = file_write(beside, data, size) && rename(beside, path) == 0;
    int saved = errno;
    if (is_done) {
        is_done = file_sync_folder(beside);
        saved = errno;
    } else {
        (void)unlink(beside);
    }

    trp_free(beside);
    errno = saved;

    if (!is_done) {
        return TROUPE_ESYSTEM;
    }
    return TROUPE_OK;
}
