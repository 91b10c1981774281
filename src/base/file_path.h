/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Paths of files. A path that is used again later is made absolute, because a process may change its working directory.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_FILE_PATH_H
#define TROUPE_BASE_FILE_PATH_H

#include <stddef.h>

/* Copies `path`, and puts `folder` before it if it is relative. A NULL `folder` is the working directory. The path
 * stays as it is if the result does not fit, or the process may not enter the folder by its name. */
void trp_file_path_absolute(char *out, size_t capacity, const char *folder, const char *path);

/* The same, but only if the file exists. False: `path` itself does not fit. */
bool trp_file_path_existing(char *out, size_t capacity, const char *folder, const char *path);

/* The path as the user wrote it, for messages. */
const char *trp_file_path_given(const char *path);
/* The path to open. That is the given one if its folder is out of reach, as after a rename, chroot or setuid. */
const char *trp_file_path_usable(const char *path);

/* 0 if the file can be written or created, otherwise errno. Changes nothing. */
int trp_file_path_check_writable(const char *path);
/* 0 if a file can be created at the path, otherwise errno. */
int trp_file_path_check_folder(const char *path);

#endif
