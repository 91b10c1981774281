/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/presence/presence_state.h"

#include "hub/backplane/bridge_state.h"
#include "hub/broadcast/publish.h"
#include "hub/options.h"
#include "hub/presence/notify.h"

#define SYNC_MESSAGE_ENVELOPE_SIZE 128u /* The most that a backplane's envelope adds. */

/* Rate limits for each client: 500 joins, or 4 MB of member lists, per second. */
#define PRESENCE_ENTRY_NS (2 * TRP_NS_PER_MS)
#define PRESENCE_BYTE_NS 250u

/* ---- life ------------------------------------------------------------------------------------ */

static bool presence_is_wanted(const troupe_hub_options_t *options)
{
    for (size_t i = 0; i < options->group_rule_len; i++) {
        if (options->group_rules[i].has_presence) {
            return !options->is_send_only;
        }
    }
    return false;
}

static size_t presence_sync_message_size_max(const trp_bridge_t *bridge)
{
    const size_t space =
        bridge != NULL ? bridge->policy.envelope_size_max - SYNC_MESSAGE_ENVELOPE_SIZE : SIZE_MAX;
    return space < TRP_SYNC_MESSAGE_SIZE_MAX ? space : TRP_SYNC_MESSAGE_SIZE_MAX;
}

troupe_err_t trp_presence_create(troupe_hub_t *hub)
{
    if (!presence_is_wanted(&hub->options)) {
        return TROUPE_OK;
    }
    const trp_replication_options_t options = {.uid = hub->runtime->uid,
                                               .seed = hub->shards[0].target_sets.seed,
                                               .members_max = TROUPE_HUB_MEMBERS_MAX,
                                               .sync_message_size_max =
                                                   presence_sync_message_size_max(hub->bridge)};
    hub->presence = trp_calloc(1, sizeof(*hub->presence));
    if (hub->presence == NULL) {
        return TROUPE_ENOMEM;
    }
    (void)pthread_mutex_init(&hub->presence->mutex, NULL);
    trp_replication_init(&hub->presence->replication, &options);
    return TROUPE_OK;
}

void trp_presence_destroy(troupe_hub_t *hub)
{
    if (hub->presence != NULL) {
        trp_replication_fini(&hub->presence->replication);
        (void)pthread_mutex_destroy(&hub->presence->mutex);
        trp_free_p(&hub->presence);
    }
}

/* ---- access ---------------------------------------------------------------------------------- */

bool trp_presence_covers(const troupe_hub_t *hub, troupe_text_t group)
{
    return hub->presence != NULL && trp_hub_options_rule(&hub->options, group)->has_presence;
}

trp_replication_t *trp_presence_lock(const troupe_hub_t *hub)
{
    (void)pthread_mutex_lock(&hub->presence->mutex);
    return &hub->presence->replication;
}

void trp_presence_unlock(const troupe_hub_t *hub)
{
    (void)pthread_mutex_unlock(&hub->presence->mutex);
}

/* If the message is dropped, the sync actor's next tick does the work. Relaxed: the sync actor clears the flag
 * before it locks, and a writer gets here after it unlocks. */
void trp_presence_wake(troupe_actor_t *self, const troupe_hub_t *hub)
{
    if (!atomic_exchange_explicit(&hub->presence->is_woken, true, memory_order_relaxed)) {
        (void)!troupe_tell(self, hub->presence->sync_actor, hub->types[TRP_HUB_MAIL_WAKE], NULL, 0);
    }
}

/* ---- connections ----------------------------------------------------------------------------- */

static trp_presence_record_t record_of(const trp_hub_connection_t *connection, troupe_text_t group)
{
    const troupe_hub_session_t *session = trp_hub_identity_session(connection->identity);
    return (trp_presence_record_t){troupe_self(connection->self), group,
                                   session != NULL ? session->user : TRP_HUB_TEXT("")};
}

troupe_err_t trp_presence_enter(trp_hub_connection_t *connection, troupe_text_t group)
{
    const troupe_hub_t *hub = connection->hub;
    if (!trp_presence_covers(hub, group)) {
        return TROUPE_OK;
    }
    const trp_presence_record_t record = record_of(connection, group);
    troupe_err_t err = trp_replication_enter(trp_presence_lock(hub), &record);
    trp_presence_unlock(hub);
    trp_hub_pace_client(connection, PRESENCE_ENTRY_NS);
    trp_presence_wake(connection->self, hub);
    return err;
}

void trp_presence_exit(const trp_hub_connection_t *connection, troupe_text_t group)
{
    const troupe_hub_t *hub = connection->hub;
    if (trp_presence_covers(hub, group)) {
        const trp_presence_record_t record = record_of(connection, group);
        trp_replication_exit(trp_presence_lock(hub), &record);
        trp_presence_unlock(hub);
        trp_presence_wake(connection->self, hub);
    }
}

troupe_err_t trp_presence_answer(trp_hub_call_t *call, troupe_text_t group)
{
    const troupe_hub_t *hub = call->connection->hub;
    const trp_presence_record_t record = record_of(call->connection, group);
    const size_t size_max = hub->options.limits.message_size_max;
    const size_t envelope_size = strlen("{'id':,'data':}") + call->id.size;
    const size_t space = size_max > envelope_size ? size_max - envelope_size : 0;
    /* Not a shard buffer, because filters may use those. The extra space is for the member that exceeds the limit. */
    TRP_CLEANUP(trp_buf_fini) trp_buf_t list = {.limit = space + (size_t)3 * TRP_HUB_QUOTED_SIZE};
    const trp_presence_entry_t *asker =
        trp_presence_table_find(&trp_presence_lock(hub)->table, &record);
    troupe_err_t err = asker != NULL ? trp_presence_write_list(&list, asker, space) : TROUPE_ENOENT;
    trp_presence_unlock(hub);
    trp_hub_pace_client(call->connection, list.size * PRESENCE_BYTE_NS);
    troupe_hub_result_t result = {.data = troupe_hub_json(trp_hub_text(trp_buf_view(&list)))};
    TROUPE_TRY(err);
    return trp_hub_call_end(call, &result);
}

/* ---- other nodes ----------------------------------------------------------------------------- */

/* Only the first shard actor applies the message. It does so at once, so a backplane's flow control covers this
 * work. */
void trp_presence_receive(troupe_actor_t *self, troupe_hub_t *hub, troupe_text_t text)
{
    if (hub->presence == NULL || self->dispatcher->index != hub->runtime->groups[0].first) {
        return;
    }
    trp_sync_message_t sync_message;
    if (!trp_sync_message_parse(text, &sync_message)) {
        trp_hub_drop(trp_hub_shard_of(hub, self), TROUPE_EBODY);
        return;
    }
    trp_replication_read(trp_presence_lock(hub), &sync_message);
    trp_presence_unlock(hub);
    trp_presence_wake(self, hub);
}
