/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Presence: which topics have subscribers, on any node.
 *
 *     err = troupe_topic_subscribe(self, "online.ann", NULL);              in Ann's session
 *     err = troupe_presence_watch(self, "online.*", NULL);                 in any actor, on any node
 *     if (troupe_presence_read(node, message, &presence)) ...              in that actor's receive
 *
 * A topic is *present* while it has a subscriber of its own name. Groups and patterns do not count. So a topic leaves
 * when its last subscriber unsubscribes or ends, or when that subscriber's node is down. Each node answers from its own
 * memory, and a guest that is away sees only its own subscribers. A pattern is as for troupe_subscribe_pattern, and needs
 * no wildcard.
 *
 * Errors of the first three functions: EINVAL: the pattern is malformed; ENOTREADY: the node runs no pub/sub. */

#ifndef TROUPE_PRESENCE_H
#define TROUPE_PRESENCE_H

#include <troupe/caught_up.h>
#include <troupe/inbox.h>

TROUPE_BEGIN_DECLS

#define TROUPE_PRESENCE_TYPE_NAME "troupe.presence"

typedef struct troupe_presence {
    troupe_text_t topic;  /* Valid as long as the message, or until the callback returns. */
    uint64_t subscribers; /* On all nodes. 0: the topic has left. */
} troupe_presence_t;

typedef void (*troupe_presence_fn)(const troupe_presence_t *presence, void *context);

/* Calls `fn` once for each present topic that matches, in no order, and without a lock. A topic that comes or leaves
 * during the call may be left out. No C++ exception may leave `fn`. Any thread. */
TROUPE_API troupe_err_t troupe_presence_list(troupe_node_t *node, const char *pattern, troupe_presence_fn fn,
                                             void *context);

/* Sends the caller a message for each present topic that matches, then the marker of <troupe/caught_up.h>, and then a
 * message whenever the count of such a topic changes. A slow caller gets only each topic's latest count, so its view
 * always comes to equal the list. If the node has yet to join, or is away, the messages begin once it is up.
 *
 * A child of the caller, the *watcher*, sends the messages. It ends when the caller ends or restarts, or by troupe_kill,
 * and takes its unread messages along. `ret_watcher` may be NULL. Also the errors of troupe_spawn. */
TROUPE_API troupe_err_t troupe_presence_watch(troupe_actor_t *self, const char *pattern, troupe_ref_t *ret_watcher);
/* The same for an inbox, from a thread. Close the inbox, or pass the watcher to troupe_port_kill. ETHREAD, ESTOPPED. */
TROUPE_API troupe_err_t troupe_inbox_presence_watch(troupe_inbox_t *inbox, const char *pattern,
                                                    troupe_ref_t *ret_watcher);

/* Returns whether the message is a watcher's news of a topic, and then decodes it. Any thread. */
TROUPE_API bool troupe_presence_read(troupe_node_t *node, const troupe_message_t *message,
                                     troupe_presence_t *ret_presence);

/* ---- names from clients ---------------------------------------------------------------------- */

/* Writes the zero-terminated topic of `prefix` and one more word, such as a client's name. The word's `.`, `*`, `>`, `%`,
 * blanks and control characters become %HH, so it can neither overhear other topics nor escape a pattern.
 *
 *     "online.", "a.b*"   ->   "online.a%2Eb%2A"
 *
 * ETOOBIG; EINVAL: the word has a zero byte. After an error, the topic is empty. Any thread. */
TROUPE_API troupe_err_t troupe_topic_escape(const char *prefix, troupe_text_t word, char *ret_topic, size_t capacity);
/* Writes the topic's last word as it was before troupe_topic_escape. The same errors; EINVAL also for a stray `%`. */
TROUPE_API troupe_err_t troupe_topic_unescape(troupe_text_t topic, char *ret_word, size_t capacity);

TROUPE_END_DECLS

#endif
