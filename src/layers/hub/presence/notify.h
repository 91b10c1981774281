/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reports joins and leaves on this node: to the group's members through the shard actors, and to watchers.
 *
 * Thread rule: in the callbacks of `self`, which is the sync actor. */

#ifndef TROUPE_HUB_PRESENCE_NOTIFY_H
#define TROUPE_HUB_PRESENCE_NOTIFY_H

#include "base/buf.h"
#include "hub/presence/table.h"
#include "hub/state.h"

typedef struct trp_presence_notify {
    troupe_actor_t *self;
    troupe_hub_t *hub;
    trp_table_t watchers;
    uint64_t number;            /* The current change's number, from 1. */
    uint32_t shard_actors_told; /* Progress within the current change. */
} trp_presence_notify_t;

void trp_presence_notify_init(trp_presence_notify_t *notify, troupe_actor_t *self,
                              troupe_hub_t *hub);
void trp_presence_notify_fini(trp_presence_notify_t *notify);

/* As troupe_hub_presence_watch and _unwatch. */
void trp_presence_notify_watch(trp_presence_notify_t *notify, troupe_ref_t ref,
                               troupe_text_t prefix);
void trp_presence_notify_unwatch(trp_presence_notify_t *notify, troupe_ref_t ref);

/* After an error of troupe_tell, call this again with the same change. It resumes where it stopped. */
troupe_err_t trp_presence_notify_tell(trp_presence_notify_t *notify, trp_presence_change_t *change);

/* ---- formatting ------------------------------------------------------------------------------ */

/* JSON for clients (docs/reference/wire/hub.md), and structs for the program. Thread rule: pure. */

#define TRP_PRESENCE_ACTION "@presence"

/* Appends the data of a `@presence` answer, with as many members as fit in `size_max`. The asker is always included,
 * and comes first. Errors of trp_buf_append. */
troupe_err_t trp_presence_write_list(trp_buf_t *out, const trp_presence_entry_t *asker,
                                     size_t size_max);

troupe_hub_member_t trp_presence_member(trp_presence_record_t record);

#endif
