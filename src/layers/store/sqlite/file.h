/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The engine's own work on the database's files: it locks them, and reserves space.
 *
 * SQLite's POSIX locks end when the process closes any descriptor of the file. Another program would then take itself
 * for the last user, and delete the WAL. So the engine repeats those locks on open file descriptions of its own.
 *
 * Thread rule: the engine's thread. Functions that can fail return an errno, or 0. */

#ifndef TROUPE_STORE_SQLITE_FILE_H
#define TROUPE_STORE_SQLITE_FILE_H

#include <stdint.h>
#include <time.h>

constexpr uint64_t TRP_SQLITE_RESERVE_SIZE = UINT64_C(2) * 1024 * 1024;

typedef struct trp_sqlite_file {
    int fd; /* These three are -1 if they are not open. */
    int shm_fd;
    int reserve_fd;     /* The file PATH-reserve, which holds space for when the disk is full. */
    uint64_t allocated; /* The database can grow to this size. */
    struct timespec modified;
} trp_sqlite_file_t;

#define TRP_SQLITE_FILE_INIT ((trp_sqlite_file_t){.fd = -1, .shm_fd = -1, .reserve_fd = -1})

/* Creates a missing file for its owner alone, because SQLite would let all users read it. The WAL and its index take
 * that mode. A failure is left for SQLite to report. */
void trp_sqlite_file_create(const char *path);
/* Keeps other nodes out. EAGAIN: one has the file. */
int trp_sqlite_file_open(trp_sqlite_file_t *file, const char *path);
/* The same for a file that is only read. */
int trp_sqlite_file_open_to_read(trp_sqlite_file_t *file, const char *path);
/* Repeats SQLite's shared locks, once the WAL is open. */
int trp_sqlite_file_share(trp_sqlite_file_t *file, const char *path);
/* Call it before SQLite closes the database, so that SQLite can remove the WAL. */
void trp_sqlite_file_unshare(trp_sqlite_file_t *file);
void trp_sqlite_file_close(trp_sqlite_file_t *file);

/* Makes sure that a checkpoint can write a database of that size. */
int trp_sqlite_file_allocate(trp_sqlite_file_t *file, uint64_t size);
/* Takes the reserve, unless it is held. False: the disk has no room for it. */
bool trp_sqlite_file_reserve(trp_sqlite_file_t *file, const char *path);
/* Leaves as much of the reserve as fits for the next start, which needs room for a WAL. */
void trp_sqlite_file_leave_reserve(trp_sqlite_file_t *file, const char *path);
/* Also removes a reserve that an earlier process has left. False: it was not held. */
bool trp_sqlite_file_release(trp_sqlite_file_t *file, const char *path);

/* Whether the database was written to since the last call. */
bool trp_sqlite_file_has_changed(trp_sqlite_file_t *file);

/* Reads the writer's row from the file alone. The WAL and the cache would hide a backup that was copied over it. */
bool trp_sqlite_file_lacks_turn(const trp_sqlite_file_t *file, uint64_t writer, uint64_t turn);

/* Syncs the file `from`, and gives it the name `to` for good. EEXIST. */
int trp_sqlite_file_publish(const char *from, const char *to);

#endif
