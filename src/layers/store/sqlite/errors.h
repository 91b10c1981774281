/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Maps SQLite's result codes to Troupe's errors.
 *
 * Thread rule: a pure function. */

#ifndef TROUPE_STORE_SQLITE_ERRORS_H
#define TROUPE_STORE_SQLITE_ERRORS_H

#include <errno.h>
#include <sqlite3.h>

#include <troupe/error.h>

static inline troupe_err_t trp_sqlite_error_of(int code, int system_error)
{
    switch (code) {
    case SQLITE_FULL:
        return TROUPE_EFULL;
    case SQLITE_READONLY:
    case SQLITE_PERM:
        return TROUPE_EPERM;
    case SQLITE_BUSY:
        return TROUPE_EBUSY;
    case SQLITE_NOMEM:
        return TROUPE_ENOMEM;
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
    case SQLITE_CONSTRAINT:
    case SQLITE_ERROR: /* The SQL is fixed, so the tables are not what it expects. */
        return TROUPE_EBODY;
    default:
        break;
    }
    switch (system_error) {
    case ENOENT:
        return TROUPE_ENOENT;
    case EACCES:
    case EROFS:
        return TROUPE_EPERM;
    case ENOSPC:
    case EDQUOT:
        return TROUPE_EFULL;
    default:
        return TROUPE_ESYSTEM;
    }
}

#endif
