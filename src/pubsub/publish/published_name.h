/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The topic's name and the subscription's id in a published message.
 *
 * Thread rule: the thread that owns the message. */

#ifndef TROUPE_PUBSUB_PUBLISH_PUBLISHED_NAME_H
#define TROUPE_PUBSUB_PUBLISH_PUBLISHED_NAME_H

#include <string.h>

#include "base/bytes.h"
#include "pubsub/shard.h"

/* A message with TRP_MESSAGE_PUBLISHED carries its topic's name behind its body, because the name may be evicted
 * while the message waits:
 *
 *     | size u16 | space u8 | name | 0 | subscription id u32 |                                                    */
#define TRP_PUBLISHED_NAME_EXTRA 8u

static inline uint8_t *trp_published_name_at(trp_message_t *message)
{
    bool is_shared = (message->flags & TRP_MESSAGE_SHARED) != 0;
    return (uint8_t *)trp_message_payload(message) + (is_shared ? sizeof(void *) : message->size);
}

/* `topic` is generation << 32 | id, or 0 for a name that has no id. It goes into the last extension word. */
static inline void trp_published_mark(trp_message_t *message, uint64_t topic, uint8_t space,
                                      trp_view_t name, uint32_t id)
{
    uint8_t *at = trp_published_name_at(message);
    message->flags |= TRP_MESSAGE_PUBLISHED;
    ((uint64_t *)trp_message_payload(message))[-1] = topic;
    trp_store_le16(at, (uint16_t)name.size);
    at[2] = space;
    memcpy(at + 3, name.data, name.size);
    at[3 + name.size] = 0;
    trp_store_le32(at + 4 + name.size, id);
}

static inline trp_view_t trp_published_name(trp_message_t *message, trp_space_t *ret_space)
{
    const uint8_t *at = trp_published_name_at(message);
    *ret_space = (trp_space_t)at[2];
    return trp_view_make(at + 3, trp_load_le16(at));
}

/* The id behind such a name. */
static inline uint32_t trp_published_id(trp_view_t name)
{
    return trp_load_le32(name.data + name.size + 1);
}

#endif
