/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/presence/notify.h"

#include "hub/broadcast/publish.h"
#include "hub/codec/broadcast_message.h"
#include "hub/codec/json.h"

typedef struct watcher {
    trp_table_entry_t entry;
    troupe_ref_t ref;
    uint64_t last_sent; /* The number of the last change that it was sent. */
    troupe_hub_name_t prefix;
} watcher_t;

static troupe_hub_name_t presence_name(troupe_text_t text);
static troupe_err_t presence_write_event(trp_buf_t *out, bool is_join,
                                         const trp_presence_record_t *record);

static watcher_t *watcher_of(trp_table_entry_t *entry)
{
    return TRP_CONTAINER_OF(entry, watcher_t, entry);
}

static troupe_err_t event_tell(const trp_presence_notify_t *notify, troupe_ref_t ref,
                               const troupe_hub_presence_event_t *event)
{
    return troupe_tell(notify->self, ref, notify->hub->types[TRP_HUB_MAIL_PRESENCE], event,
                       sizeof(*event));
}

void trp_presence_notify_init(trp_presence_notify_t *notify, troupe_actor_t *self,
                              troupe_hub_t *hub)
{
    *notify = (trp_presence_notify_t){.self = self, .hub = hub, .number = 1};
    trp_table_init(&notify->watchers, hub->runtime->uid, TROUPE_HUB_WATCHERS_MAX);
}

void trp_presence_notify_fini(trp_presence_notify_t *notify)
{
    TRP_TABLE_FOREACH (entry, &notify->watchers) {
        trp_presence_notify_unwatch(notify, watcher_of(entry)->ref);
    }
}

/* ---- watchers -------------------------------------------------------------------------------- */

static troupe_err_t watcher_add(trp_presence_notify_t *notify, troupe_ref_t ref,
                                const troupe_hub_name_t *prefix)
{
    const watcher_t fresh = {.ref = ref, .prefix = *prefix};
    watcher_t *watcher = trp_memdup(&fresh, sizeof(fresh));
    if (watcher == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_err_t err =
        trp_table_add(&notify->watchers, &watcher->entry, &watcher->ref, sizeof(ref));
    if (err != TROUPE_OK) {
        trp_free(watcher);
        return err;
    }
    return troupe_watch(notify->self, ref);
}

void trp_presence_notify_watch(trp_presence_notify_t *notify, troupe_ref_t ref,
                               troupe_text_t prefix)
{
    troupe_hub_presence_event_t answer = {.kind = TROUPE_HUB_PRESENCE_WATCHING,
                                          .group = presence_name(prefix)};
    trp_presence_notify_unwatch(notify, ref);
    troupe_err_t err = watcher_add(notify, ref, &answer.group);
    if (err == TROUPE_OK) {
        err = event_tell(notify, ref, &answer);
    }
    if (err != TROUPE_OK) {
        trp_presence_notify_unwatch(notify, ref);
        TRP_HUB_LOG(trp_hub_shard_of(notify->hub, notify->self), TROUPE_LOG_WARN,
                    "presence.watch_refused", "error=%s", troupe_err_name(err));
        answer.kind = TROUPE_HUB_PRESENCE_REFUSED;
        (void)!event_tell(notify, ref, &answer);
    }
}

void trp_presence_notify_unwatch(trp_presence_notify_t *notify, troupe_ref_t ref)
{
    trp_table_entry_t *entry = trp_table_find(&notify->watchers, &ref, sizeof(ref));
    if (entry != NULL) {
        troupe_unwatch(notify->self, ref);
        trp_table_remove(&notify->watchers, entry);
        trp_free(watcher_of(entry));
    }
}

/* ---- reporting --------------------------------------------------------------------------- */

static bool watcher_wants(const watcher_t *watcher, troupe_text_t group)
{
    const troupe_hub_name_t *prefix = &watcher->prefix;
    return prefix->size <= group.size && memcmp(prefix->text, group.data, prefix->size) == 0;
}

static troupe_err_t notify_tell_watchers(const trp_presence_notify_t *notify, bool is_join,
                                         const trp_presence_record_t *record)
{
    const troupe_hub_presence_event_t event = {
        .kind = is_join ? TROUPE_HUB_PRESENCE_JOIN : TROUPE_HUB_PRESENCE_LEAVE,
        .group = presence_name(record->group),
        .member = trp_presence_member(*record),
    };
    TRP_TABLE_FOREACH (entry, &notify->watchers) {
        watcher_t *watcher = watcher_of(entry);
        const bool is_due =
            watcher->last_sent != notify->number && watcher_wants(watcher, record->group);
        if (is_due) {
            TROUPE_TRY(event_tell(notify, watcher->ref, &event));
        }
        watcher->last_sent = notify->number;
    }
    return TROUPE_OK;
}

static troupe_err_t event_pack(trp_hub_shard_t *shard, bool is_join,
                               const trp_presence_record_t *record, trp_buf_t *packed)
{
    trp_buf_t *data = trp_hub_buffer(shard, TRP_HUB_BUFFER_DATA);
    troupe_err_t err = presence_write_event(data, is_join, record);
    const trp_hub_cast_t cast = {.to = {.kind = TROUPE_HUB_GROUP, .id = record->group},
                                 .action = TROUPE_TEXT(TRP_PRESENCE_ACTION),
                                 .data = trp_hub_text(trp_buf_view(data))};
    TROUPE_TRY(err);
    return trp_hub_cast_pack(&cast, packed);
}

/* Sends to each shard actor directly, because the hub's topic would also reach other nodes. */
static troupe_err_t notify_tell_shard_actors(trp_presence_notify_t *notify, bool is_join,
                                             const trp_presence_record_t *record)
{
    troupe_hub_t *hub = notify->hub;
    trp_hub_shard_t *here = trp_hub_shard_of(hub, notify->self);
    const trp_hub_shard_t *shards = &hub->shards[hub->runtime->groups[0].first];
    trp_buf_t *packed = trp_hub_buffer(here, TRP_HUB_BUFFER_CAST);
    troupe_err_t err = event_pack(here, is_join, record, packed);
    trp_hub_pace_sender(here);
    while (err == TROUPE_OK && notify->shard_actors_told < hub->shard_actors_len) {
        err = troupe_tell(notify->self, shards[notify->shard_actors_told].shard_actor,
                          hub->types[TRP_HUB_MAIL_CAST], packed->data, packed->size);
        notify->shard_actors_told += err == TROUPE_OK ? 1 : 0;
    }
    return err;
}

troupe_err_t trp_presence_notify_tell(trp_presence_notify_t *notify, trp_presence_change_t *change)
{
    const trp_presence_record_t record = trp_presence_change_record(change);
    TROUPE_TRY(notify_tell_shard_actors(notify, change->is_join, &record));
    TROUPE_TRY(notify_tell_watchers(notify, change->is_join, &record));
    notify->number++;
    notify->shard_actors_told = 0;
    return TROUPE_OK;
}

/* ---- formatting ------------------------------------------------------------------------------ */

/* Appends `head`, the member's fields and the closing brace. */
static troupe_err_t member_write(trp_buf_t *out, const char *head, trp_presence_record_t record)
{
    char id[TROUPE_REF_TEXT_SIZE];
    char user[TRP_HUB_QUOTED_SIZE];
    const trp_view_t views[] = {
        trp_view_from_string(head),
        TRP_HUB_VIEW("\"connection\":\""),
        trp_view_from_string(troupe_ref_format(record.connection, id)),
        TRP_HUB_VIEW("\",\"user\":"),
        trp_hub_json_quote_name(record.user, user),
        TRP_HUB_VIEW("}"),
    };
    return trp_hub_json_append(out, views, TRP_ARRAY_LEN(views));
}

/* Appends the data of an event. Errors of trp_buf_append. */
static troupe_err_t presence_write_event(trp_buf_t *out, bool is_join,
                                         const trp_presence_record_t *record)
{
    char group[TRP_HUB_QUOTED_SIZE];
    const trp_view_t views[] = {TRP_HUB_VIEW("{\"group\":"),
                                trp_hub_json_quote_name(record->group, group)};
    const char *event = is_join ? ",\"event\":\"join\"," : ",\"event\":\"leave\",";
    TROUPE_TRY(trp_hub_json_append(out, views, TRP_ARRAY_LEN(views)));
    return member_write(out, event, *record);
}

static troupe_err_t others_write(trp_buf_t *out, const trp_presence_entry_t *asker, size_t size_max)
{
    TRP_LIST_FOREACH (link, &asker->key.presence_group->entries) {
        const trp_presence_entry_t *other = TRP_CONTAINER_OF(link, trp_presence_entry_t, in_group);
        const size_t before = out->size;
        troupe_err_t err =
            other != asker ? member_write(out, ",{", trp_presence_entry_record(other)) : TROUPE_OK;
        if (err != TROUPE_OK || out->size + strlen("]}") > size_max) {
            out->size = before;
            return err;
        }
    }
    return TROUPE_OK;
}

troupe_err_t trp_presence_write_list(trp_buf_t *out, const trp_presence_entry_t *asker,
                                     size_t size_max)
{
    TROUPE_TRY(trp_buf_append_format(out, "{\"count\":%zu", asker->key.presence_group->len));
    TROUPE_TRY(member_write(out, ",\"members\":[{", trp_presence_entry_record(asker)));
    TROUPE_TRY(others_write(out, asker, size_max));
    return trp_buf_append_string(out, "]}");
}

static troupe_hub_name_t presence_name(troupe_text_t text)
{
    troupe_hub_name_t name = {.size = (uint32_t)text.size};
    char *cursor = name.text;
    TRP_ASSERT(text.size < sizeof(name.text));
    (void)trp_hub_text_keep(text, &cursor);
    return name;
}

troupe_hub_member_t trp_presence_member(trp_presence_record_t record)
{
    return (troupe_hub_member_t){record.connection, presence_name(record.user)};
}
