/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The JSON of the contracts' messages that a dispatcher has lately sent to clients, so that one conversion serves all
 * subscribers of a publish. Busy sessions work off their mailboxes one after another, so one entry would not do.
 *
 *     index: hash of type and key -> offset        records: | head | key | JSON | head | key | JSON | ...
 *
 * The key of a packed message is its bytes, because each subscriber may have a copy of its own. The key of an object is
 * the address of its body, to which the record holds a reference. All records go at once, when they are many or old.
 *
 * Thread rule: its dispatcher, also outside callbacks. */

#ifndef TROUPE_NATS_JSON_CACHE_H
#define TROUPE_NATS_JSON_CACHE_H

#include "actor/api/send.h"
#include "base/buf.h"
#include "base/map.h"

typedef struct trp_nats_json_cache {
    trp_map_t index;
    trp_buf_t records;
    trp_buf_t json;      /* The output of the last conversion. */
    size_t objects_size; /* The weight of the bodies that the records hold. */
    uint64_t seed;
    trp_alarm_t alarm; /* Set while the cache has memory. */
} trp_nats_json_cache_t;

void trp_nats_json_cache_init(trp_nats_json_cache_t *cache, uint64_t seed);
/* Frees all that the cache holds. It stays usable. */
void trp_nats_json_cache_release(trp_nats_json_cache_t *cache, trp_dispatcher_t *d);

/* Gives the JSON of a message, which is valid until the next call. `body` is the shared body that holds the message,
 * or NULL. Without `may_repeat`, nothing is recorded. Empty: the type has no layout, or the message is invalid or too
 * large. */
trp_view_t trp_nats_json_cache_get(trp_nats_json_cache_t *cache, trp_dispatcher_t *d, const troupe_message_t *message,
                                   trp_body_t *body, bool may_repeat);

#endif
