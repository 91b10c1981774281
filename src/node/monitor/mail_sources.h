/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Estimates which subscriptions have filled an actor's mailbox.
 *
 * Messages do not carry their topic, but a dispatcher samples its deliveries by topic. A mailbox is a queue, so its
 * backlog consists of the deliveries since the last snapshot, and of what is left of the backlog before:
 *
 *     taken meanwhile | the rest of the last estimate | delivered since      <- the newest mail
 *
 * Thread rule: one dispatcher. */

#ifndef TROUPE_NODE_MONITOR_MAIL_SOURCES_H
#define TROUPE_NODE_MONITOR_MAIL_SOURCES_H

#include "actor/api/mailbox.h"
#include "base/label.h"

#define TRP_MAIL_SOURCES_LEN 8u
#define TRP_MAIL_TOPICS_SIZE (TRP_LABEL_SIZE + 32u) /* One label, and " and 12 more". */

typedef struct trp_mail_source {
    uint32_t subscription; /* Its number. */
    uint32_t len;          /* Its messages in the backlog; 0: the entry is free. */
} trp_mail_source_t;

/* The estimate for one actor. */
typedef struct trp_mail_sources {
    uint64_t actor; /* 0: none. */
    trp_backlog_t backlog;
    trp_mail_source_t items[TRP_MAIL_SOURCES_LEN]; /* The largest first. */
} trp_mail_sources_t;

/* Call before the dispatcher's samples are reset. `last` is the estimate of the last snapshot, or NULL. `is_recent` says
 * that this snapshot was a moment ago. */
trp_mail_sources_t trp_mail_sources_estimate(const troupe_actor_t *cell, const trp_mail_sources_t *last,
                                             bool is_recent);

/* Lists the subscriptions that have brought a tenth of the backlog or more, and those that drop messages. */
void trp_mail_sources_write(const troupe_actor_t *cell, const trp_mail_sources_t *sources,
                            char out[TRP_MAIL_TOPICS_SIZE]);

/* Lists all subscriptions of the actor. */
void trp_mail_sources_write_all(const troupe_actor_t *cell, char out[TRP_MAIL_TOPICS_SIZE]);

/* Whether the actor is behind only as its program has chosen: a policy drops its messages, and no sender waits. */
bool trp_mail_sources_are_skipped(const troupe_actor_t *cell);

#endif
