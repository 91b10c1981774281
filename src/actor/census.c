/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/census.h"

#include <errno.h>
#include <string.h>
#include <time.h>

#include "actor/dispatcher.h"
#include "base/clock.h"
#include "base/memory.h"

void *trp_census_new(size_t size, void (*visit)(trp_census_t *census, trp_dispatcher_t *d),
                     void (*fini)(trp_census_t *census))
{
    trp_census_t *census = trp_calloc(1, size);
    pthread_condattr_t attributes;
    if (census == NULL) {
        return NULL;
    }
    (void)pthread_condattr_init(&attributes);
    (void)pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    (void)pthread_mutex_init(&census->mutex, NULL);
    (void)pthread_cond_init(&census->answered, &attributes);
    (void)pthread_condattr_destroy(&attributes);
    census->refs = 1;
    census->visit = visit;
    census->fini = fini;
    return census;
}

void trp_census_unref(trp_census_t *census)
{
    pthread_mutex_lock(&census->mutex);
    bool is_last = --census->refs == 0;
    pthread_mutex_unlock(&census->mutex);
    if (!is_last) {
        return;
    }
    if (census->fini != NULL) {
        census->fini(census);
    }
    (void)pthread_cond_destroy(&census->answered);
    (void)pthread_mutex_destroy(&census->mutex);
    trp_free(census);
}

/* ---- on the dispatchers ---------------------------------------------------------------------- */

static trp_census_t *census_of(const void *payload)
{
    trp_census_t *census = NULL;
    memcpy(&census, payload, sizeof(census));
    return census;
}

static void census_arrive(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)size;
    trp_census_t *census = census_of(payload);
    pthread_mutex_lock(&census->mutex);
    census->visit(census, d);
    census->waiting--;
    pthread_cond_signal(&census->answered);
    pthread_mutex_unlock(&census->mutex);
    trp_census_unref(census);
}

static void census_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    (void)size;
    trp_census_t *census = census_of(payload);
    pthread_mutex_lock(&census->mutex);
    census->is_abandoned = true;
    pthread_cond_signal(&census->answered);
    pthread_mutex_unlock(&census->mutex);
    trp_census_unref(census);
}

/* ---- who asks -------------------------------------------------------------------------------- */

static troupe_err_t census_post(trp_census_t *census, trp_runtime_t *runtime, uint32_t index)
{
    const trp_task_t task = {census_arrive, census_abandon, &census, sizeof(census)};
    pthread_mutex_lock(&census->mutex);
    census->refs++;
    census->waiting++;
    pthread_mutex_unlock(&census->mutex);
    troupe_err_t err = trp_runtime_post_task(runtime, index, &task);
    if (err != TROUPE_OK) {
        trp_census_unref(census);
    }
    return err;
}

static troupe_err_t census_wait(trp_census_t *census, uint64_t deadline_ns)
{
    struct timespec deadline = {(time_t)(deadline_ns / TRP_NS_PER_S),
                                (long)(deadline_ns % TRP_NS_PER_S)};
    int result = 0;
    pthread_mutex_lock(&census->mutex);
    while (census->waiting > 0 && !census->is_abandoned && result != ETIMEDOUT) {
        result = pthread_cond_timedwait(&census->answered, &census->mutex, &deadline);
    }
    troupe_err_t err = census->waiting > 0 ? TROUPE_ETIMEOUT : TROUPE_OK;
    err = census->is_abandoned ? TROUPE_ESTOPPED : err;
    pthread_mutex_unlock(&census->mutex);
    return err;
}

troupe_err_t trp_census_take(trp_census_t *census, trp_runtime_t *runtime, uint64_t deadline_ns)
{
    troupe_err_t err = TROUPE_OK;
    for (uint32_t i = 0; i < runtime->len && err == TROUPE_OK; i++) {
        err = census_post(census, runtime, i);
    }
    return err == TROUPE_OK ? census_wait(census, deadline_ns) : err;
}
