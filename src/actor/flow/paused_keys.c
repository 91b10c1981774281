/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A set behind a mutex, and a wait for a key to leave it. */

#include "actor/flow/paused_keys.h"

typedef struct paused_keys_waiter {
    trp_paused_keys_t *paused;
    uint64_t key;
} paused_keys_waiter_t;

troupe_err_t trp_paused_keys_init(trp_paused_keys_t *paused)
{
    if (pthread_mutex_init(&paused->mutex, NULL) != 0) {
        return TROUPE_ESYSTEM;
    }
    troupe_err_t err = trp_space_wait_init(&paused->resumed);
    if (err != TROUPE_OK) {
        (void)pthread_mutex_destroy(&paused->mutex);
    }
    paused->is_ready = err == TROUPE_OK;
    return err;
}

void trp_paused_keys_fini(trp_paused_keys_t *paused)
{
    if (paused->is_ready) {
        trp_map_fini(&paused->keys);
        trp_space_wait_fini(&paused->resumed);
        (void)pthread_mutex_destroy(&paused->mutex);
    }
}

void trp_paused_keys_set(trp_paused_keys_t *paused, uint64_t key, bool is_paused)
{
    pthread_mutex_lock(&paused->mutex);
    if (!is_paused) {
        atomic_fetch_sub(&paused->len, trp_map_remove(&paused->keys, key, NULL) ? 1u : 0u);
    } else if (trp_map_find(&paused->keys, key) == NULL &&
               trp_map_put(&paused->keys, key, 1) == TROUPE_OK) {
        atomic_fetch_add(&paused->len, 1);
    }
    pthread_mutex_unlock(&paused->mutex);
    if (!is_paused) {
        trp_space_wait_tell(&paused->resumed);
    }
}

void trp_paused_keys_close(trp_paused_keys_t *paused)
{
    if (paused->is_ready) {
        pthread_mutex_lock(&paused->mutex);
        paused->is_closed = true;
        pthread_mutex_unlock(&paused->mutex);
        trp_space_wait_tell(&paused->resumed);
    }
}

bool trp_paused_keys_find(trp_paused_keys_t *paused, uint64_t key)
{
    pthread_mutex_lock(&paused->mutex);
    bool is_paused = !paused->is_closed && trp_map_find(&paused->keys, key) != NULL;
    pthread_mutex_unlock(&paused->mutex);
    return is_paused;
}

static bool paused_keys_holds(void *context)
{
    const paused_keys_waiter_t *waiter = context;
    return trp_paused_keys_find(waiter->paused, waiter->key);
}

troupe_err_t trp_paused_keys_wait(trp_paused_keys_t *paused, uint64_t key, uint64_t deadline_ns)
{
    paused_keys_waiter_t waiter = {paused, key};
    return trp_space_wait_block(&paused->resumed, paused_keys_holds, &waiter, deadline_ns);
}
