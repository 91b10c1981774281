/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The public functions of presence. */

#include <troupe/hub_presence.h>

#include "base/sized.h"
#include "hub/presence/notify.h"
#include "hub/presence/presence_state.h"

#define WATCH_WAIT_MS 5000u

static size_t presence_group_copy(trp_presence_group_t *presence_group,
                                  troupe_hub_member_t *members, size_t capacity)
{
    trp_node_link_t *link = trp_list_first(&presence_group->entries);
    for (size_t i = 0; link != NULL && i < capacity && i < presence_group->len;
         i++, link = link->next) {
        members[i] = trp_presence_member(
            trp_presence_entry_record(TRP_CONTAINER_OF(link, trp_presence_entry_t, in_group)));
    }
    return presence_group->len;
}

troupe_err_t troupe_hub_presence_list(troupe_hub_t *hub, troupe_text_t group,
                                      troupe_hub_member_t *ret_members, size_t capacity,
                                      size_t *ret_len)
{
    TRP_HUB_ENTER(hub);
    TRP_REFUSE_IF(hub->runtime, !trp_hub_is_name(group), "group must be 1 to 255 bytes of UTF-8");
    TRP_REFUSE_IF(hub->runtime, ret_members == NULL && capacity > 0, "ret_members is NULL");
    TRP_REFUSE_NULL(hub->runtime, ret_len);
    if (!trp_presence_covers(hub, group)) {
        return TROUPE_ENOENT;
    }
    trp_presence_group_t *presence_group =
        trp_presence_table_group(&trp_presence_lock(hub)->table, group);
    *ret_len =
        presence_group != NULL ? presence_group_copy(presence_group, ret_members, capacity) : 0;
    trp_presence_unlock(hub);
    return TROUPE_OK;
}

static troupe_err_t sync_actor_tell(troupe_hub_t *hub, troupe_ref_t watcher, trp_hub_mail_t mail,
                                    troupe_text_t prefix)
{
    TRP_HUB_ENTER(hub);
    const trp_caller_t caller = {"troupe_hub_presence_*watch", hub->runtime};
    TRP_REFUSE_IF(caller, watcher.node != hub->runtime->uid, "watcher is no actor of this node");
    TRP_REFUSE_IF(caller, prefix.size > 0 && !trp_hub_is_name(prefix),
                  "prefix must be empty, or 1 to 255 bytes of UTF-8");
    if (hub->presence == NULL) {
        return TROUPE_ENOENT;
    }
    return troupe_port_tell(hub->port, hub->presence->sync_actor, watcher, hub->types[mail],
                            prefix.data, prefix.size, WATCH_WAIT_MS);
}

troupe_err_t troupe_hub_presence_watch(troupe_hub_t *hub, troupe_ref_t watcher,
                                       troupe_text_t prefix)
{
    return sync_actor_tell(hub, watcher, TRP_HUB_MAIL_WATCH, prefix);
}

troupe_err_t troupe_hub_presence_unwatch(troupe_hub_t *hub, troupe_ref_t watcher)
{
    return sync_actor_tell(hub, watcher, TRP_HUB_MAIL_UNWATCH, TRP_HUB_TEXT(""));
}

const troupe_hub_presence_event_t *troupe_hub_presence_event(const troupe_hub_t *hub,
                                                             const troupe_message_t *message)
{
    const bool is_one = hub != NULL && hub->presence != NULL && message != NULL &&
                        trp_hub_is_mail(hub, message, TRP_HUB_MAIL_PRESENCE) &&
                        troupe_ref_equal(message->sender, hub->presence->sync_actor);
    return is_one ? message->body : NULL;
}

troupe_err_t troupe_hub_presence_get(troupe_hub_t *hub, troupe_hub_presence_info_t *ret_info)
{
    TRP_HUB_ENTER(hub);
    TRP_REFUSE_IF(hub->runtime, !trp_sized_is_valid(ret_info), TRP_RULE_SIZED(ret_info));
    if (hub->presence == NULL) {
        return TROUPE_ENOENT;
    }
    troupe_hub_presence_info_t info = trp_presence_lock(hub)->info;
    trp_presence_unlock(hub);
    return TRP_SIZED_WRITE(ret_info, &info);
}
