/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The marker between what was there and what comes later.
 *
 * A watch of <troupe/presence.h> and a follower of <troupe/follow.h> each send it once. A program can wait for it
 * before it calls itself ready, or ignore it. */

#ifndef TROUPE_CAUGHT_UP_H
#define TROUPE_CAUGHT_UP_H

#include <troupe/actor.h>
#include <troupe/layout.h>

TROUPE_BEGIN_DECLS

#define TROUPE_CAUGHT_UP_TYPE_NAME "troupe.caught_up"

typedef struct troupe_caught_up {
    troupe_text_t topic; /* The durable topic, or the pattern. Valid as long as the message. */
    uint64_t seq;        /* For a follower: the topic's last number when it began. */
    uint64_t missed;     /* For a follower: the entries up to `seq` that have expired unread. */
} troupe_caught_up_t;

/* Returns whether the message is the marker, and then decodes it. `ret_caught_up` may be NULL. Any thread. */
TROUPE_API bool troupe_caught_up_read(troupe_node_t *node, const troupe_message_t *message,
                                      troupe_caught_up_t *ret_caught_up);

TROUPE_END_DECLS

#endif
