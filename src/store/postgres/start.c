/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "store/postgres/start.h"

#include <stdatomic.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/memory.h"
#include "base/thread.h"
#include "base/tsan.h"

struct trp_pg_start {
    _Atomic uint32_t refs; /* The engine and the thread each hold one. */
    PGconn *_Atomic conn;
    int fd;
    size_t len;          /* The length of each list, with its NULL. */
    const char *lists[]; /* The keywords, the values, and then their bytes. */
};

void trp_pg_start_destroy(trp_pg_start_t **start_p)
{
    trp_pg_start_t *start = *start_p;
    *start_p = NULL;
    if (start != NULL && trp_refs_drop(&start->refs)) {
        PQfinish(trp_pg_start_take(start));
        if (start->fd >= 0) {
            (void)close(start->fd);
        }
        trp_free(start);
    }
}

static void *start_run(void *context)
{
    trp_pg_start_t *start = context;
    atomic_store(&start->conn, PQconnectStartParams(start->lists, start->lists + start->len, 0));
    (void)eventfd_write(start->fd, 1);
    trp_pg_start_destroy(&start);
    return NULL;
}

trp_pg_start_t *trp_pg_start_create(const char *const *keywords, const char *const *values)
{
    size_t len = 0;
    size_t size = 0;
    for (; keywords[len] != NULL; len++) {
        size += strlen(keywords[len]) + 1 + (values[len] != NULL ? strlen(values[len]) + 1 : 0);
    }
    trp_pg_start_t *start = trp_calloc(1, sizeof(*start) + 2 * (len + 1) * sizeof(char *) + size);
    if (start == NULL) {
        return NULL;
    }
    start->len = len + 1;
    char *at = (char *)(start->lists + 2 * start->len);
    for (size_t i = 0; i < 2 * start->len; i++) {
        const char *text = i < start->len ? keywords[i] : values[i - start->len];
        if (text != NULL) {
            start->lists[i] = memcpy(at, text, strlen(text) + 1);
            at += strlen(text) + 1;
        }
    }
    pthread_t thread;
    atomic_init(&start->refs, 2);
    start->fd = eventfd(0, EFD_CLOEXEC);
    if (start->fd >= 0 &&
        trp_thread_start("troupe-lookup", start_run, start, &thread) == TROUPE_OK) {
        (void)pthread_detach(thread);
        return start;
    }
    atomic_store(&start->refs, 1);
    trp_pg_start_destroy(&start);
    return NULL;
}

int trp_pg_start_fd(const trp_pg_start_t *start)
{
    return start->fd;
}

PGconn *trp_pg_start_take(trp_pg_start_t *start)
{
    return atomic_exchange(&start->conn, NULL);
}
