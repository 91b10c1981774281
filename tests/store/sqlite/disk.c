/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Each file has two images: what the system has cached, and what was synced. */

#include "store/sqlite/disk.h"

#include <sqlite3.h>
#include <string.h>

#include "base/attr.h"
#include "base/hash.h"

#define DISK_FILE_SIZE_MAX (2 * 1024 * 1024)
#define DISK_SECTOR_SIZE 4096

typedef struct disk_image {
    sqlite3_int64 size;
    char bytes[DISK_FILE_SIZE_MAX]; /* Zero beyond the size. */
} disk_image_t;

typedef struct disk_file {
    disk_image_t cached;
    disk_image_t synced;
} disk_file_t;

typedef struct disk_handle {
    sqlite3_file base;
    disk_file_t *file;
} disk_handle_t;

disk_faults_t disk_faults;
static disk_file_t disk_files[3]; /* The database, its WAL and its journal. */
static sqlite3_vfs disk_vfs;

static disk_file_t *disk_find(const char *name)
{
    return &disk_files[strstr(name, "-wal") != NULL ? 1 : strstr(name, "-journal") != NULL ? 2 : 0];
}

static disk_image_t *disk_cached(sqlite3_file *handle)
{
    return &((disk_handle_t *)handle)->file->cached;
}

static bool disk_has_power(void)
{
    return disk_faults.changes_left > 0 && disk_faults.changes_left-- > 0;
}

static void disk_resize(disk_image_t *image, sqlite3_int64 size)
{
    if (size < image->size) {
        memset(image->bytes + size, 0, (size_t)(image->size - size));
    }
    image->size = size;
}

static void disk_copy(disk_image_t *to, const disk_image_t *from)
{
    disk_resize(to, from->size);
    memcpy(to->bytes, from->bytes, (size_t)from->size);
}

static int disk_read(sqlite3_file *handle, void *out, int size, sqlite3_int64 offset)
{
    if (offset + size > DISK_FILE_SIZE_MAX) {
        return SQLITE_IOERR_READ;
    }
    memcpy(out, disk_cached(handle)->bytes + offset, (size_t)size);
    return offset + size <= disk_cached(handle)->size ? SQLITE_OK : SQLITE_IOERR_SHORT_READ;
}

static int disk_write(sqlite3_file *handle, const void *data, int size, sqlite3_int64 offset)
{
    disk_image_t *image = disk_cached(handle);
    if (offset + size > (disk_faults.is_full ? image->size : DISK_FILE_SIZE_MAX)) {
        return SQLITE_FULL;
    }
    if (!disk_has_power()) {
        return SQLITE_IOERR_WRITE;
    }
    memcpy(image->bytes + offset, data, (size_t)size);
    image->size = offset + size > image->size ? offset + size : image->size;
    return SQLITE_OK;
}

static int disk_truncate(sqlite3_file *handle, sqlite3_int64 size)
{
    if (!disk_has_power()) {
        return SQLITE_IOERR_TRUNCATE;
    }
    disk_resize(disk_cached(handle), size);
    return SQLITE_OK;
}

static int disk_sync(sqlite3_file *handle, int flags TRP_UNUSED)
{
    if (!disk_has_power()) {
        return SQLITE_IOERR_FSYNC;
    }
    disk_copy(&((disk_handle_t *)handle)->file->synced, disk_cached(handle));
    return SQLITE_OK;
}

static int disk_size(sqlite3_file *handle, sqlite3_int64 *ret_size)
{
    *ret_size = disk_cached(handle)->size;
    return SQLITE_OK;
}

static int disk_zero(sqlite3_file *handle TRP_UNUSED)
{
    return 0;
}

static int disk_lock(sqlite3_file *handle TRP_UNUSED, int level TRP_UNUSED)
{
    return SQLITE_OK;
}

static int disk_is_reserved(sqlite3_file *handle TRP_UNUSED, int *ret_is_reserved)
{
    *ret_is_reserved = 0;
    return SQLITE_OK;
}

static int disk_control(sqlite3_file *handle TRP_UNUSED, int op TRP_UNUSED, void *data TRP_UNUSED)
{
    return SQLITE_NOTFOUND;
}

static int disk_sector_size(sqlite3_file *handle TRP_UNUSED)
{
    return DISK_SECTOR_SIZE;
}

/* The WAL's index is never synced, and one region is enough for these files. */
static char disk_shm[32768];

static int disk_shm_map(sqlite3_file *handle TRP_UNUSED, int region, int size, int extends TRP_UNUSED,
                        void volatile **ret_memory)
{
    *ret_memory = disk_shm;
    return region == 0 && size == sizeof(disk_shm) ? SQLITE_OK : SQLITE_IOERR_SHMMAP;
}

static int disk_shm_lock(sqlite3_file *handle TRP_UNUSED, int at TRP_UNUSED, int len TRP_UNUSED, int flags TRP_UNUSED)
{
    return SQLITE_OK;
}

static void disk_shm_barrier(sqlite3_file *handle TRP_UNUSED)
{
}

static int disk_shm_unmap(sqlite3_file *handle TRP_UNUSED, int deletes TRP_UNUSED)
{
    memset(disk_shm, 0, sizeof(disk_shm));
    return SQLITE_OK;
}

static int disk_open(sqlite3_vfs *vfs TRP_UNUSED, const char *name, sqlite3_file *handle, int flags, int *ret_flags)
{
    static const sqlite3_io_methods methods = {.iVersion = 2,
                                               .xShmMap = disk_shm_map,
                                               .xShmLock = disk_shm_lock,
                                               .xShmBarrier = disk_shm_barrier,
                                               .xShmUnmap = disk_shm_unmap,
                                               .xClose = disk_zero,
                                               .xRead = disk_read,
                                               .xWrite = disk_write,
                                               .xTruncate = disk_truncate,
                                               .xSync = disk_sync,
                                               .xFileSize = disk_size,
                                               .xLock = disk_lock,
                                               .xUnlock = disk_lock,
                                               .xCheckReservedLock = disk_is_reserved,
                                               .xFileControl = disk_control,
                                               .xSectorSize = disk_sector_size,
                                               .xDeviceCharacteristics = disk_zero};
    if (name == NULL) {
        return SQLITE_CANTOPEN;
    }
    *(disk_handle_t *)handle = (disk_handle_t){{&methods}, disk_find(name)};
    if (ret_flags != NULL) {
        *ret_flags = flags;
    }
    return SQLITE_OK;
}

static int disk_delete(sqlite3_vfs *vfs TRP_UNUSED, const char *name, int syncs_folder)
{
    if (!disk_has_power()) {
        return SQLITE_IOERR_DELETE;
    }
    disk_resize(&disk_find(name)->cached, 0);
    if (syncs_folder) {
        disk_resize(&disk_find(name)->synced, 0);
    }
    return SQLITE_OK;
}

static int disk_access(sqlite3_vfs *vfs TRP_UNUSED, const char *name, int flags TRP_UNUSED, int *ret_exists)
{
    *ret_exists = disk_find(name)->cached.size > 0;
    return SQLITE_OK;
}

void disk_mount(void)
{
    for (size_t i = 0; i < TRP_ARRAY_LEN(disk_files); i++) {
        disk_resize(&disk_files[i].synced, 0);
    }
    disk_reboot(0);
    disk_vfs = *sqlite3_vfs_find("unix");
    disk_vfs.zName = "disk";
    disk_vfs.szOsFile = sizeof(disk_handle_t);
    disk_vfs.xOpen = disk_open;
    disk_vfs.xDelete = disk_delete;
    disk_vfs.xAccess = disk_access;
    (void)sqlite3_vfs_register(&disk_vfs, 1);
}

void disk_unmount(void)
{
    (void)sqlite3_vfs_unregister(&disk_vfs);
    (void)sqlite3_vfs_register(sqlite3_vfs_find("unix"), 1);
}

void disk_reboot(uint64_t seed)
{
    for (disk_file_t *file = disk_files; file < disk_files + TRP_ARRAY_LEN(disk_files); file++) {
        for (sqlite3_int64 at = 0; seed != 0 && at < file->cached.size; at += DISK_SECTOR_SIZE) {
            const sqlite3_int64 end = at + DISK_SECTOR_SIZE;
            if (trp_hash_u64(seed + (uint64_t)at) % 4 != 0) {
                memcpy(file->synced.bytes + at, file->cached.bytes + at, DISK_SECTOR_SIZE);
                file->synced.size = end > file->synced.size ? end : file->synced.size;
            }
        }
        disk_copy(&file->cached, &file->synced);
    }
    disk_faults = (disk_faults_t){.changes_left = UINT64_MAX};
}
