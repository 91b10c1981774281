/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* libnats can reconnect by itself, but then says neither when the subscription stands again nor
 * what was lost; and its publish waits when the socket is full. So a thread of ours connects and
 * publishes:
 *
 *     hub --> outbox --> our thread: publish a batch, flush --> server --> libnats's thread --> hub
 *
 * A flush is a round trip. It confirms the subscription, a batch, or just that the server lives. */

#include "nats_backplane.h"

#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <nats/nats.h>

#define TIMEOUT_MS 2000 /* For the server to answer. */
#define IDLE_MS 500     /* Between two flushes when there is nothing to send. */
#define BACKOFF_MIN_MS 50
#define BACKOFF_MAX_MS 3200
#define OUTBOX_SIZE_MAX (8u << 20)

typedef struct parcel {
    struct parcel *next;
    size_t size;
    char envelope[];
} parcel_t;

typedef struct nats {
    troupe_backplane_t backplane; /* First, so that a pointer to it is one to all this. */
    troupe_backplane_host_t *host;
    natsOptions *options;
    const char *subject;
    pthread_t thread;
    sem_t unsubscribed; /* Posted when libnats has made its last call for a subscription. */

    pthread_mutex_t mutex; /* Guards the rest. */
    pthread_cond_t changed;
    bool is_open;
    bool is_stopping;
    parcel_t *first;
    parcel_t **end;
    size_t outbox_size;
} nats_t;

/* ---- the outbox ------------------------------------------------------------------------------ */

static void nats_set(nats_t *nats, bool *flag, bool value)
{
    pthread_mutex_lock(&nats->mutex);
    *flag = value;
    pthread_cond_signal(&nats->changed);
    pthread_mutex_unlock(&nats->mutex);
}

static troupe_err_t outbox_append(nats_t *nats, const void *envelope, size_t size)
{
    if (!nats->is_open || nats->outbox_size >= OUTBOX_SIZE_MAX) {
        return nats->is_open ? TROUPE_EFULL : TROUPE_EUNREACHABLE;
    }
    parcel_t *parcel = calloc(1, sizeof(*parcel) + size);
    if (parcel == NULL) {
        return TROUPE_ENOMEM;
    }
    parcel->size = size;
    memcpy(parcel->envelope, envelope, size);
    *nats->end = parcel;
    nats->end = &parcel->next;
    nats->outbox_size += size;
    return TROUPE_OK;
}

static parcel_t *outbox_take(nats_t *nats)
{
    pthread_mutex_lock(&nats->mutex);
    parcel_t *batch = nats->first;
    nats->first = NULL;
    nats->end = &nats->first;
    nats->outbox_size = 0;
    pthread_mutex_unlock(&nats->mutex);
    return batch;
}

/* Until there is something to send, for `ms` at most. False: the backplane stops. */
static bool outbox_wait(nats_t *nats, int ms)
{
    struct timespec end;
    clock_gettime(CLOCK_MONOTONIC, &end);
    int64_t ns = end.tv_nsec + ms * INT64_C(1000000);
    end.tv_sec += ns / 1000000000;
    end.tv_nsec = ns % 1000000000;
    pthread_mutex_lock(&nats->mutex);
    while (nats->first == NULL && !nats->is_stopping &&
           pthread_cond_clockwait(&nats->changed, &nats->mutex, CLOCK_MONOTONIC, &end) == 0) {
    }
    bool goes_on = !nats->is_stopping;
    pthread_mutex_unlock(&nats->mutex);
    return goes_on;
}

/* Returns how many they were. */
static uint64_t batch_free(parcel_t *batch)
{
    uint64_t len = 0;
    for (parcel_t *next = NULL; batch != NULL; batch = next, len++) {
        next = batch->next;
        free(batch);
    }
    return len;
}

/* ---- one connection -------------------------------------------------------------------------- */

typedef struct visit {
    natsConnection *connection;
    natsSubscription *subscription; /* NULL: the hub only sends. */
    bool awaits_last_call;
    uint64_t lost;
} visit_t;

static void on_message(natsConnection *connection, natsSubscription *subscription, natsMsg *message,
                       void *context)
{
    (void)connection;
    (void)subscription;
    troupe_backplane_host_t *host = ((nats_t *)context)->host;
    host->received(host, natsMsg_GetData(message), (size_t)natsMsg_GetDataLength(message));
    natsMsg_Destroy(message);
}

static void on_unsubscribed(void *context)
{
    sem_post(&((nats_t *)context)->unsubscribed);
}

/* That the server has refused something, or libnats has dropped messages, is only kept as the last
 * error. Either ends the connection, so that the hub learns of a gap. */
static natsStatus visit_confirm(const visit_t *visit)
{
    const char *text = NULL;
    natsStatus status = natsConnection_FlushTimeout(visit->connection, TIMEOUT_MS);
    return status == NATS_OK ? natsConnection_GetLastError(visit->connection, &text) : status;
}

static natsStatus visit_subscribe(nats_t *nats, visit_t *visit)
{
    natsStatus status = natsConnection_Subscribe(&visit->subscription, visit->connection,
                                                 nats->subject, on_message, nats);
    if (status == NATS_OK) {
        status = natsSubscription_SetOnCompleteCB(visit->subscription, on_unsubscribed, nats);
    }
    visit->awaits_last_call = status == NATS_OK;
    return status == NATS_OK ? visit_confirm(visit) : status;
}

static natsStatus visit_open(nats_t *nats, visit_t *visit)
{
    natsStatus status = natsConnection_Connect(&visit->connection, nats->options);
    return status == NATS_OK && !nats->host->is_send_only ? visit_subscribe(nats, visit) : status;
}

static natsStatus visit_send(nats_t *nats, visit_t *visit)
{
    natsStatus status = NATS_OK;
    parcel_t *batch = outbox_take(nats);
    for (const parcel_t *at = batch; at != NULL && status == NATS_OK; at = at->next) {
        status =
            natsConnection_Publish(visit->connection, nats->subject, at->envelope, (int)at->size);
    }
    status = status == NATS_OK ? visit_confirm(visit) : status;
    uint64_t len = batch_free(batch);
    visit->lost += status == NATS_OK ? 0 : len;
    return status;
}

/* Until the connection breaks, or the backplane stops: OK. */
static natsStatus visit_serve(nats_t *nats, visit_t *visit)
{
    natsStatus status = NATS_OK;
    nats_set(nats, &nats->is_open, true);
    nats->host->connected(nats->host);
    for (bool goes_on = true; goes_on && status == NATS_OK;) {
        goes_on = outbox_wait(nats, IDLE_MS);
        status = visit_send(nats, visit);
    }
    nats_set(nats, &nats->is_open, false);
    visit->lost += batch_free(outbox_take(nats));
    return status;
}

static void visit_close(nats_t *nats, visit_t *visit, natsStatus status)
{
    if (status != NATS_OK) {
        nats->host->disconnected(nats->host, natsStatus_GetText(status));
    }
    if (visit->lost > 0) {
        nats->host->lost(nats->host, visit->lost, natsStatus_GetText(status));
    }
    natsSubscription_Destroy(visit->subscription);
    natsConnection_Destroy(visit->connection);
    if (visit->awaits_last_call) {
        sem_wait(&nats->unsubscribed);
    }
}

static void *nats_run(void *context)
{
    nats_t *nats = context;
    int backoff_ms = BACKOFF_MIN_MS;
    sigset_t all; /* They are the program's; libnats's threads inherit that. */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, NULL);
    do {
        visit_t visit = {0};
        natsStatus status = visit_open(nats, &visit);
        if (status == NATS_OK) {
            status = visit_serve(nats, &visit);
            backoff_ms = BACKOFF_MIN_MS;
        } else if (backoff_ms < BACKOFF_MAX_MS) {
            backoff_ms *= 2;
        }
        visit_close(nats, &visit, status);
    } while (outbox_wait(nats, backoff_ms));
    return NULL;
}

/* ---- what the hub calls ---------------------------------------------------------------------- */

static troupe_err_t nats_start(troupe_backplane_t *backplane, troupe_backplane_host_t *host)
{
    nats_t *nats = (nats_t *)backplane;
    nats->host = host;
    return pthread_create(&nats->thread, NULL, nats_run, nats) == 0 ? TROUPE_OK : TROUPE_ESYSTEM;
}

static troupe_err_t nats_publish(troupe_backplane_t *backplane, const void *envelope, size_t size)
{
    nats_t *nats = (nats_t *)backplane;
    pthread_mutex_lock(&nats->mutex);
    troupe_err_t err = outbox_append(nats, envelope, size);
    pthread_cond_signal(&nats->changed);
    pthread_mutex_unlock(&nats->mutex);
    return err;
}

static void nats_stop(troupe_backplane_t *backplane)
{
    nats_t *nats = (nats_t *)backplane;
    nats_set(nats, &nats->is_stopping, true);
    pthread_join(nats->thread, NULL);
}

static void nats_destroy(troupe_backplane_t *backplane)
{
    nats_t *nats = (nats_t *)backplane;
    natsOptions_Destroy(nats->options);
    sem_destroy(&nats->unsubscribed);
    pthread_cond_destroy(&nats->changed);
    pthread_mutex_destroy(&nats->mutex);
    free(nats);
}

static bool nats_configure(nats_t *nats, const char *url)
{
    return natsOptions_Create(&nats->options) == NATS_OK &&
           natsOptions_SetURL(nats->options, url) == NATS_OK &&
           natsOptions_SetAllowReconnect(nats->options, false) == NATS_OK &&
           natsOptions_SetNoEcho(nats->options, true) == NATS_OK &&
           natsOptions_SetTimeout(nats->options, TIMEOUT_MS) == NATS_OK &&
           natsOptions_SetWriteDeadline(nats->options, TIMEOUT_MS) == NATS_OK;
}

troupe_err_t nats_backplane_create(const char *url, const char *subject,
                                   troupe_backplane_t **ret_backplane)
{
    nats_t *nats = malloc(sizeof(*nats));
    if (nats == NULL) {
        return TROUPE_ENOMEM;
    }
    *nats = (nats_t){
        .backplane = {.start = nats_start,
                      .publish = nats_publish,
                      .stop = nats_stop,
                      .destroy = nats_destroy},
        .subject = subject,
        .mutex = PTHREAD_MUTEX_INITIALIZER,
        .changed = PTHREAD_COND_INITIALIZER,
        .end = &nats->first,
    };
    sem_init(&nats->unsubscribed, 0, 0);
    if (!nats_configure(nats, url)) {
        nats_destroy(&nats->backplane);
        return TROUPE_EINVAL;
    }
    *ret_backplane = &nats->backplane;
    return TROUPE_OK;
}
