/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "store/sqlite/file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/fork.h"
#include "base/text.h"

/* The bytes that SQLite locks are part of its file format. The node's byte follows them. */
constexpr int FILE_SHARED_AT = 0x40000002;
constexpr size_t FILE_SHARED_SIZE = 510;
constexpr int FILE_NODE_AT = FILE_SHARED_AT + FILE_SHARED_SIZE;
constexpr int FILE_SHM_IN_USE_AT = 128;
constexpr int FILE_MODE = 0600;
constexpr uint32_t FILE_READS_MAX = 3;
constexpr uint64_t FILE_GROWTH_SIZE = UINT64_C(128) * 1024;

static int file_lock(int fd, short type, off_t at, off_t size)
{
    struct flock lock = {.l_type = type, .l_whence = SEEK_SET, .l_start = at, .l_len = size};
    if (fcntl(fd, F_OFD_SETLK, &lock) != 0) {
        return errno;
    }
    return 0;
}

/* A new child may still share the description, so closing alone could leave its locks. */
static void file_close(int *fd)
{
    if (*fd >= 0) {
        (void)file_lock(*fd, F_UNLCK, 0, 0);
        trp_fork_release(*fd);
        (void)close(*fd);
        *fd = -1;
    }
}

/* An existing file is not opened, because closing it would end the locks of other connections in this process. */
void trp_sqlite_file_create(const char *path)
{
    if (access(path, F_OK) == 0) {
        return;
    }

    const int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, FILE_MODE);
    if (fd >= 0) {
        (void)close(fd);
    }
}

int trp_sqlite_file_open(trp_sqlite_file_t *file, const char *path)
{
    file->fd = trp_fork_claim(open(path, O_RDWR | O_CREAT | O_CLOEXEC, FILE_MODE));
    if (file->fd < 0) {
        return errno;
    }
    return file_lock(file->fd, F_WRLCK, FILE_NODE_AT, 1);
}

int trp_sqlite_file_open_to_read(trp_sqlite_file_t *file, const char *path)
{
    file->fd = trp_fork_claim(open(path, O_RDONLY | O_CLOEXEC));
    if (file->fd < 0) {
        return errno;
    }
    return file_lock(file->fd, F_RDLCK, FILE_NODE_AT, 1);
}

int trp_sqlite_file_share(trp_sqlite_file_t *file, const char *path)
{
    char shm[PATH_MAX];
    trp_text_format(shm, sizeof(shm), "%s-shm", path);
    file->shm_fd = trp_fork_claim(open(shm, O_RDONLY | O_CLOEXEC));
    if (file->shm_fd < 0 && errno != ENOENT) { /* A program's own VFS may have no such file. */
        return errno;
    }

    if (file->shm_fd >= 0) {
        const int error = file_lock(file->shm_fd, F_RDLCK, FILE_SHM_IN_USE_AT, 1);
        if (error != 0) {
            return error;
        }
    }
    return file_lock(file->fd, F_RDLCK, FILE_SHARED_AT, FILE_SHARED_SIZE);
}

/* Newer releases of SQLite make no checkpoint at their close while the WAL's index has another lock. */
void trp_sqlite_file_unshare(trp_sqlite_file_t *file)
{
    if (file->shm_fd >= 0) {
        (void)file_lock(file->shm_fd, F_UNLCK, FILE_SHM_IN_USE_AT, 1);
    }
    if (file->fd >= 0) {
        (void)file_lock(file->fd, F_UNLCK, FILE_SHARED_AT, FILE_SHARED_SIZE);
    }
}

void trp_sqlite_file_close(trp_sqlite_file_t *file)
{
    file_close(&file->reserve_fd);
    file_close(&file->shm_fd);
    file_close(&file->fd);
    *file = TRP_SQLITE_FILE_INIT;
}

/* A file system that cannot allocate ahead is left to fail in the write. */
static int file_allocate(int fd, uint64_t from, uint64_t to)
{
    const bool is_done = fallocate(fd, FALLOC_FL_KEEP_SIZE, (off_t)from, (off_t)(to - from)) == 0;
    if (!is_done && (errno == ENOSPC || errno == EDQUOT)) {
        return errno;
    }
    return 0;
}

int trp_sqlite_file_allocate(trp_sqlite_file_t *file, uint64_t size)
{
    struct stat status;
    if (size > file->allocated && fstat(file->fd, &status) == 0 && (uint64_t)status.st_size > file->allocated) {
        file->allocated = (uint64_t)status.st_size;
    }

    if (size <= file->allocated) {
        return 0;
    }

    const int error = file_allocate(file->fd, file->allocated, size + FILE_GROWTH_SIZE);
    (void)trp_sqlite_file_has_changed(file);
    file->allocated = error == 0 ? size + FILE_GROWTH_SIZE : 0;
    return error;
}

static bool file_reserve(trp_sqlite_file_t *file, const char *path, uint64_t size)
{
    if (file->reserve_fd >= 0) {
        return true;
    }

    char name[PATH_MAX];
    trp_text_format(name, sizeof(name), "%s-reserve", path);
    file->reserve_fd = open(name, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, FILE_MODE);
    if (file->reserve_fd < 0) {
        return errno != ENOSPC && errno != EDQUOT;
    }

    if (file_allocate(file->reserve_fd, 0, size) != 0) {
        (void)trp_sqlite_file_release(file, path);
    }

    return file->reserve_fd >= 0;
}

bool trp_sqlite_file_reserve(trp_sqlite_file_t *file, const char *path)
{
    return file_reserve(file, path, TRP_SQLITE_RESERVE_SIZE);
}

void trp_sqlite_file_leave_reserve(trp_sqlite_file_t *file, const char *path)
{
    uint64_t size = TRP_SQLITE_RESERVE_SIZE;
    while (size > 0 && !file_reserve(file, path, size)) {
        size -= FILE_GROWTH_SIZE;
    }
}

/* The reserve's space lies beyond its end, so a file of that name with content is somebody else's. */
bool trp_sqlite_file_release(trp_sqlite_file_t *file, const char *path)
{
    char name[PATH_MAX];
    struct stat status;
    trp_text_format(name, sizeof(name), "%s-reserve", path);
    if (stat(name, &status) == 0 && status.st_size == 0) {
        (void)unlink(name);
    }

    const bool is_held = file->reserve_fd >= 0;
    if (is_held) {
        (void)!ftruncate(file->reserve_fd, 0);
        file_close(&file->reserve_fd);
    }
    return is_held;
}

bool trp_sqlite_file_has_changed(trp_sqlite_file_t *file)
{
    struct stat status;
    if (fstat(file->fd, &status) != 0 ||
        (status.st_mtim.tv_sec == file->modified.tv_sec && status.st_mtim.tv_nsec == file->modified.tv_nsec)) {
        return false;
    }

    file->modified = status.st_mtim;
    file->allocated = 0; /* A checkpoint cuts off what was allocated ahead. */
    return true;
}

static bool file_lacks_turn(const trp_sqlite_file_t *file, uint64_t writer, uint64_t turn)
{
    char text[128];
    sqlite3 *db = nullptr;
    sqlite3_stmt *statement = nullptr;
    trp_text_format(text, sizeof(text), "file:/proc/self/fd/%d?immutable=1", file->fd);

    int code = sqlite3_open_v2(text, &db, SQLITE_OPEN_READONLY | SQLITE_OPEN_URI, nullptr);
    if (code == SQLITE_OK) {
        /* In another program's checkpoint, the header can count pages that the file does not have yet. With this
         * setting, SQLite reads such a file. The schema and the one page of the writers are always there. */
        code = sqlite3_db_config(db, SQLITE_DBCONFIG_WRITABLE_SCHEMA, 1, nullptr);
    }

    trp_text_format(text, sizeof(text), "SELECT 1 FROM troupe_writers WHERE id = %llu AND turn >= %llu",
                    (unsigned long long)writer, (unsigned long long)turn);
    if (code == SQLITE_OK) {
        code = sqlite3_prepare_v2(db, text, -1, &statement, nullptr);
    }
    if (code == SQLITE_OK) {
        code = sqlite3_step(statement);
    }

    (void)sqlite3_finalize(statement);
    (void)sqlite3_close(db);

    const bool is_damaged = code == SQLITE_ERROR || code == SQLITE_CORRUPT || code == SQLITE_NOTADB;
    return code == SQLITE_DONE || is_damaged;
}

/* No lock protects the read, so it can meet a page that a checkpoint has half written. */
bool trp_sqlite_file_lacks_turn(const trp_sqlite_file_t *file, uint64_t writer, uint64_t turn)
{
    for (unsigned i = 0; i < FILE_READS_MAX; i++) {
        if (!file_lacks_turn(file, writer, turn)) {
            return false;
        }
    }
    return true;
}

static int file_sync(const char *path)
{
    const int fd = trp_fork_claim(open(path, O_RDONLY | O_CLOEXEC));
    if (fd < 0) {
        return errno;
    }

    int error = 0;
    if (fsync(fd) != 0) {
        error = errno;
    }
    (void)close(fd);
    return error;
}

int trp_sqlite_file_publish(const char *from, const char *to)
{
    const int error = file_sync(from);
    if (error != 0) {
        return error;
    }

    if (renameat2(AT_FDCWD, from, AT_FDCWD, to, RENAME_NOREPLACE) != 0) {
        if (errno != EINVAL || link(from, to) != 0) { /* NFS has no such rename. */
            return errno;
        }
    }

    char folder[PATH_MAX];
    trp_text_copy(folder, sizeof(folder), to);
    (void)file_sync(dirname(folder)); /* NOLINT(concurrency-mt-unsafe): glibc's is. */
    return 0;
}
