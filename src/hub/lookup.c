/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* This node's connections, as any thread finds them. */

#include <troupe/hub_broadcast.h>

#include "hub/broadcast/target_index.h"
#include "hub/codec/broadcast_message.h"

#define REFRESH_MS 5000u /* How long a plain thread waits for a dispatcher that is behind. */

typedef struct found {
    troupe_ref_t *refs;
    size_t capacity;
    size_t len;
} found_t;

static void found_add(trp_hub_connection_t *connection, void *context)
{
    found_t *found = context;
    if (found->len < found->capacity) {
        found->refs[found->len] = troupe_self(connection->self);
    }
    found->len++;
}

static void hub_search(troupe_hub_t *hub, const troupe_hub_target_t *target, found_t *found)
{
    found->len = 0;
    for (uint32_t i = 0; i < hub->shards_len; i++) {
        trp_hub_shard_t *shard = &hub->shards[i];
        (void)pthread_mutex_lock(&shard->mutex);
        trp_hub_target_sets_walk(shard, TRP_HUB_VISITOR, target, found_add, found);
        (void)pthread_mutex_unlock(&shard->mutex);
    }
}

troupe_err_t troupe_hub_find(troupe_hub_t *hub, const troupe_hub_target_t *target,
                             troupe_ref_t *ret_connections, size_t capacity, size_t *ret_len)
{
    if (hub == NULL || target == NULL || ret_len == NULL ||
        (ret_connections == NULL && capacity > 0) || !trp_hub_target_check(target)) {
        return TROUPE_EINVAL;
    }
    found_t found = {ret_connections, capacity, 0};
    hub_search(hub, target, &found);
    *ret_len = found.len;
    return TROUPE_OK;
}

/* With room for all, which is the caller's to free. */
static troupe_err_t hub_search_all(troupe_hub_t *hub, const troupe_hub_target_t *target,
                                   found_t *found)
{
    for (hub_search(hub, target, found); found->len > found->capacity;
         hub_search(hub, target, found)) {
        trp_free(found->refs);
        found->capacity = 2 * found->len;
        found->refs = trp_calloc(found->capacity, sizeof(*found->refs));
        if (found->refs == NULL) {
            return TROUPE_ENOMEM;
        }
    }
    return found->len > 0 ? TROUPE_OK : TROUPE_ENOENT;
}

troupe_err_t troupe_hub_refresh(troupe_hub_t *hub, troupe_text_t session,
                                const troupe_text_t *groups, size_t group_len)
{
    if (hub == NULL || !trp_hub_is_name(session) || !trp_hub_groups_check(groups, group_len)) {
        return TROUPE_EINVAL;
    }
    const trp_hub_cast_t wish = {
        .to = {.kind = TROUPE_HUB_GROUPS, .groups = groups, .group_len = group_len},
        .action = session};
    TRP_CLEANUP(trp_buf_fini) trp_buf_t packed = {.limit = TRP_HUB_CAST_OVERHEAD};
    found_t found = {NULL, 0, 0};
    troupe_err_t err = trp_hub_cast_pack(&wish, &packed);
    if (err == TROUPE_OK) {
        err = hub_search_all(hub, &(troupe_hub_target_t){.kind = TROUPE_HUB_SESSION, .id = session},
                             &found);
    }
    /* One that can't be told must not leave the others in groups that were taken from them. */
    for (size_t i = 0; found.refs != NULL && i < found.len; i++) {
        troupe_err_t told = troupe_port_tell(hub->port, found.refs[i], troupe_ref_none(),
                                             hub->types[TRP_HUB_MAIL_REFRESH], packed.data,
                                             packed.size, REFRESH_MS);
        err = err != TROUPE_OK ? err : told;
    }
    trp_free(found.refs);
    return err;
}
