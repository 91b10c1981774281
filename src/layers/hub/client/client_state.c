/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/client/client_state.h"

#include "base/memory.h"

troupe_err_t trp_hub_client_create(trp_runtime_t *runtime, troupe_hub_client_t **ret_client)
{
    troupe_hub_client_t *client = trp_calloc(1, sizeof(*client));
    if (client == nullptr) {
        return TROUPE_ENOMEM;
    }

    const troupe_err_t err = trp_space_wait_init(&client->wait);
    if (err != TROUPE_OK) {
        trp_free(client);
        return err;
    }

    client->runtime = runtime;
    client->refs = 1;
    trp_list_init(&client->queue.events);
    trp_list_init(&client->waiting);

    /* Bounded by the limits of calls and groups. */
    trp_table_init(&client->sent, runtime->uid, SIZE_MAX);
    trp_hub_client_groups_init(&client->groups, runtime->uid);

    *ret_client = client;
    return TROUPE_OK;
}

static void client_free(troupe_hub_client_t *client)
{
    TRP_ASSERT(client->info.pending == 0);

    TRP_LIST_FOREACH_SAFE (at, &client->queue.events) {
        trp_free(TRP_CONTAINER_OF(at, trp_hub_client_queued_t, link));
    }

    trp_hub_client_groups_fini(&client->groups);
    trp_table_fini(&client->sent);
    trp_space_wait_fini(&client->wait);
    trp_free(client->headers);
    trp_free(client);
}

troupe_hub_client_t *trp_hub_client_ref(troupe_hub_client_t *client)
{
    trp_hub_client_lock(client);
    client->refs++;
    trp_hub_client_unlock(client);
    return client;
}

void trp_hub_client_unref(troupe_hub_client_t *client)
{
    trp_hub_client_lock(client);
    client->refs--;
    const uint32_t refs = client->refs;
    /* Under the lock, because the woken troupe_hub_client_close frees the client. */
    if (refs == 1) {
        (void)pthread_cond_broadcast(&client->wait.changed);
    }
    trp_hub_client_unlock(client);

    if (refs == 0) {
        client_free(client);
    }
}
