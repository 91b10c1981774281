/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Memory that one process writes and lends to others, which can only read it (memfd_create(2)).
 *
 * A loan is a read-only descriptor with a read lock of its own (F_OFD_SETLK). The kernel drops that lock when the
 * descriptor and all mappings of it are gone: in the reader, in its children, and in sockets on the way. So the
 * writer knows exactly when it may write again, even if a reader is paused or killed.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_BASE_SHARED_MEMORY_H
#define TROUPE_BASE_SHARED_MEMORY_H

#include <stddef.h>
#include <stdint.h>

#include "base/view.h"

/* The most bytes that a reader can append to its view of the memory. */
constexpr uint32_t TRP_SHARED_MEMORY_TAIL_MAX = 16384;

/* Memory is made only while so many descriptors are free. Connections need them more. */
constexpr uint32_t TRP_SHARED_MEMORY_SPARE_DESCRIPTORS = 128;

/* Returns how many descriptors the process may have, or 0 if that is unknown. */
size_t trp_shared_memory_descriptor_limit(void);
bool trp_shared_memory_has_spare_descriptors(void);

/* Returns the only mapping that can write to `size` new, resident bytes, or NULL. */
void *trp_shared_memory_create(size_t size, int *ret_fd);
/* The pages stay until the last loan ends. */
void trp_shared_memory_destroy(void *bytes, size_t size, int fd);

/* Returns a loan, or -1. The caller must close it. */
int trp_shared_memory_lend(int fd);
bool trp_shared_memory_is_lent(int fd);

/* Maps the first `size` bytes of a loan, followed by a copy of `tail`. The mapping is copy-on-write, so nobody else
 * sees a write to it. The loan may be closed afterwards. Returns NULL if the descriptor is not sealed memory of that
 * size, or if the system refuses. */
const uint8_t *trp_shared_memory_map(int loan, size_t size, trp_view_t tail);
/* The same with a new loan of this process's own memory. */
const uint8_t *trp_shared_memory_map_own(int fd, size_t size);
/* `size` includes the tail. */
void trp_shared_memory_unmap(const uint8_t *bytes, size_t size);

/* Whether loans work as described. They need Linux 5.1 and /proc, and a sandbox may lack parts of them. */
bool trp_shared_memory_works(void);

#endif
