/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/scatter_gather.h"

#include <errno.h>
#include <string.h>
#include <time.h>

#include "actor/scheduler/dispatcher.h"
#include "base/clock.h"
#include "base/memory.h"

void *trp_scatter_gather_new(size_t size,
                             void (*visit)(trp_scatter_gather_t *gather, trp_dispatcher_t *d),
                             void (*fini)(trp_scatter_gather_t *gather))
{
    trp_scatter_gather_t *gather = trp_calloc(1, size);
    pthread_condattr_t attributes;
    if (gather == NULL) {
        return NULL;
    }
    (void)pthread_condattr_init(&attributes);
    (void)pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    (void)pthread_mutex_init(&gather->mutex, NULL);
    (void)pthread_cond_init(&gather->answered, &attributes);
    (void)pthread_condattr_destroy(&attributes);
    gather->refs = 1;
    gather->visit = visit;
    gather->fini = fini;
    return gather;
}

void trp_scatter_gather_unref(trp_scatter_gather_t *gather)
{
    pthread_mutex_lock(&gather->mutex);
    bool is_last = --gather->refs == 0;
    pthread_mutex_unlock(&gather->mutex);
    if (!is_last) {
        return;
    }
    if (gather->fini != NULL) {
        gather->fini(gather);
    }
    (void)pthread_cond_destroy(&gather->answered);
    (void)pthread_mutex_destroy(&gather->mutex);
    trp_free(gather);
}

/* ---- on the dispatchers ---------------------------------------------------------------------- */

static trp_scatter_gather_t *gather_of(const void *payload)
{
    trp_scatter_gather_t *gather = NULL;
    memcpy(&gather, payload, sizeof(gather));
    return gather;
}

static void gather_arrive(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)size;
    trp_scatter_gather_t *gather = gather_of(payload);
    pthread_mutex_lock(&gather->mutex);
    gather->visit(gather, d);
    gather->waiting--;
    pthread_cond_signal(&gather->answered);
    pthread_mutex_unlock(&gather->mutex);
    trp_scatter_gather_unref(gather);
}

static void gather_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    (void)size;
    trp_scatter_gather_t *gather = gather_of(payload);
    pthread_mutex_lock(&gather->mutex);
    gather->is_abandoned = true;
    pthread_cond_signal(&gather->answered);
    pthread_mutex_unlock(&gather->mutex);
    trp_scatter_gather_unref(gather);
}

/* ---- who asks -------------------------------------------------------------------------------- */

static troupe_err_t gather_post(trp_scatter_gather_t *gather, trp_runtime_t *runtime,
                                uint32_t index)
{
    const trp_task_t task = {gather_arrive, gather_abandon, &gather, sizeof(gather)};
    pthread_mutex_lock(&gather->mutex);
    gather->refs++;
    gather->waiting++;
    pthread_mutex_unlock(&gather->mutex);
    troupe_err_t err = trp_runtime_post_task(runtime, index, &task);
    if (err != TROUPE_OK) {
        trp_scatter_gather_unref(gather);
    }
    return err;
}

static troupe_err_t gather_wait(trp_scatter_gather_t *gather, uint64_t deadline_ns)
{
    struct timespec deadline = {(time_t)(deadline_ns / TRP_NS_PER_S),
                                (long)(deadline_ns % TRP_NS_PER_S)};
    int result = 0;
    pthread_mutex_lock(&gather->mutex);
    while (gather->waiting > 0 && !gather->is_abandoned && result != ETIMEDOUT) {
        result = pthread_cond_timedwait(&gather->answered, &gather->mutex, &deadline);
    }
    troupe_err_t err = gather->waiting > 0 ? TROUPE_ETIMEOUT : TROUPE_OK;
    err = gather->is_abandoned ? TROUPE_ESTOPPED : err;
    pthread_mutex_unlock(&gather->mutex);
    return err;
}

troupe_err_t trp_scatter_gather_take(trp_scatter_gather_t *gather, trp_runtime_t *runtime,
                                     uint64_t deadline_ns)
{
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < runtime->len && err == TROUPE_OK; i++) {
        err = gather_post(gather, runtime, i);
    }
    return err == TROUPE_OK ? gather_wait(gather, deadline_ns) : err;
}
