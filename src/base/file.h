/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads and replaces small files as a whole. See text_file.h for the files that people write.
 *
 * Thread rule: any thread. Blocks on the disk. */

#ifndef TROUPE_BASE_FILE_H
#define TROUPE_BASE_FILE_H

#include <stddef.h>

#include <troupe/error.h>

/* Reads at most `size_max` bytes of a file into new memory, for trp_free; a zero follows them.
 * ESYSTEM: errno says why; ENOMEM. */
troupe_err_t trp_file_read(const char *path, size_t size_max, char **ret_text, size_t *ret_size);

/* EPERM if other users have access, or the group may do more than read. Kubernetes mounts Secrets with mode 0440. */
troupe_err_t trp_file_read_secret(const char *path, size_t size_max, char **ret_text, size_t *ret_size);

/* Makes the bytes the whole of the file: written beside it, brought to the disk, and put in its place at
 * once, so that a crash leaves the old file or the new one. ESYSTEM: errno says why; ENOMEM. */
troupe_err_t trp_file_replace(const char *path, const void *data, size_t size);

#endif
