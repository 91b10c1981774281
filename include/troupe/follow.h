/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Following a durable topic: its last entries, and then each new one.
 *
 *     err = troupe_durable_follow(self, TROUPE_WITH(follow, .topic = "flags", .last = 1), NULL);      in init
 *     return troupe_follower_receive(troupe_actor_node(self), message, on_flags, state);              in receive
 *
 * With the last entry, that is a stored setting that every node follows. With more, it is a history that survives a
 * crash. Unlike a consumer's workers, all followers get all entries, and the topic stores nothing about them. So they
 * hold back no retention. */

#ifndef TROUPE_FOLLOW_H
#define TROUPE_FOLLOW_H

#include <troupe/caught_up.h>
#include <troupe/durable.h>

TROUPE_BEGIN_DECLS

typedef struct troupe_follow_options {
    size_t size; /* sizeof(troupe_follow_options_t) */
    const char *topic;
    uint64_t last;      /* Begins with up to so many of the stored entries. */
    uint64_t first_seq; /* Not 0: begins with this number instead. To resume, add 1 to a saved `seq`. */
} troupe_follow_options_t;

#define TROUPE_FOLLOW_OPTIONS_INIT                                                                                     \
    {                                                                                                                  \
        sizeof(troupe_follow_options_t), 0, 0, 0                                                                       \
    }

/* Sends the caller the stored entries that the options ask for, then the marker of <troupe/caught_up.h>, and then each
 * new entry. The entries come once and in order, through any outage, and only as fast as the caller takes them. The
 * field `missed` of an entry or of the marker counts those before it that have expired.
 *
 * A child of the caller, the *follower*, sends the messages. It ends when the caller ends or restarts, or by
 * troupe_kill, and takes its unread messages along. While no member has a working store, it waits, and the node logs
 * `consumer.no_store`. If the topic lacks an entry that the follower has had, as after a restore of the database, the
 * follower logs `follower.went_back`, and goes on with the `last` entries that the topic has.
 *
 * `ret_follower` may be NULL. EINVAL, also for an empty name; ETOOBIG; the errors of troupe_spawn. */
TROUPE_API troupe_err_t troupe_durable_follow(troupe_actor_t *self, const troupe_follow_options_t *options,
                                              troupe_ref_t *ret_follower);
/* The same for an inbox, from a thread. Close the inbox, or pass the follower to troupe_port_kill. ETHREAD, ESTOPPED. */
TROUPE_API troupe_err_t troupe_inbox_durable_follow(troupe_inbox_t *inbox, const troupe_follow_options_t *options,
                                                    troupe_ref_t *ret_follower);

/* If the message is an entry from a follower, calls `fn`, and returns its result. Otherwise returns OK. The result is no
 * verdict: an entry never comes again. ENOMEM: `fn` was not called. Any thread. */
TROUPE_API troupe_err_t troupe_follower_receive(troupe_node_t *node, const troupe_message_t *message,
                                                troupe_entry_fn fn, void *context);

TROUPE_END_DECLS

#endif
