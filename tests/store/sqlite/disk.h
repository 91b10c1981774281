/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A disk in memory for SQLite, which can be full or lose power. It has room for one database. */

#ifndef TROUPE_STORE_SQLITE_DISK_H
#define TROUPE_STORE_SQLITE_DISK_H

#include <stdint.h>

typedef struct disk_faults {
    uint64_t changes_left; /* The power fails after so many writes, truncations, syncs and deletions. */
    bool is_full;          /* No file can grow. */
} disk_faults_t;

extern disk_faults_t disk_faults;

/* Makes an empty disk without faults SQLite's default VFS. */
void disk_mount(void);
void disk_unmount(void);

/* The power comes back. Without a seed, all data that was not synced is lost. With a seed, some sectors of it are. */
void disk_reboot(uint64_t seed);

#endif
