/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The replays that a shard actor fetches for its connections.
 *
 *     waiting --a free slot----> asked --REPLAY--> sent to the client
 *        ^   '--its client is behind--> paused
 *        '---------each tick: these, and those that have no answer
 *
 * A short request gets a long answer, and after a restart all clients ask at once. So only a few are requested at a
 * time, as many as the shard actor's mailbox can hold, and each client is paced. A replay is retried while its
 * request is open, because a history's owner is replaced if it dies.
 *
 * Thread rule: in the shard actor's callbacks. */

#ifndef TROUPE_HUB_HISTORY_REPLAYS_H
#define TROUPE_HUB_HISTORY_REPLAYS_H

#include <troupe/topics.h>

#include "hub/connection/connection.h"
#include "pubsub/history/history_wire.h"

/* ---- resume ---------------------------------------------------------------------------------- */

/* `@join` of a group that has a history: the connection's part. It defers the request, and has its shard actor fetch
 * and send the replay, which keeps it in order with the group's live entries.
 *
 *     connection --resume--> shard actor --resume, with the history's position--> connection
 *
 * Thread rule: _begin and _end in the connection's callbacks; the rest is pure. */

/* The body of TRP_HUB_MAIL_RESUME, which never leaves its dispatcher. */
typedef struct trp_hub_resume {
    troupe_hub_ticket_t ticket;
    troupe_history_position_t position; /* The client's; in the reply, the history's. */
    uint32_t last;
    uint8_t group_size;
    char group[TROUPE_HUB_NAME_SIZE_MAX];
} trp_hub_resume_t;

static inline troupe_text_t trp_hub_resume_group(const trp_hub_resume_t *resume)
{
    return (troupe_text_t){.data = resume->group, .size = resume->group_size};
}

static inline bool trp_hub_is_resume(const troupe_hub_t *hub, const troupe_message_t *message)
{
    return trp_hub_is_mail(hub, message, TRP_HUB_MAIL_RESUME) && message->size == sizeof(trp_hub_resume_t);
}

/* Reads the `data` of a `@join` of that group. False: it is invalid. */
bool trp_hub_resume_parse(troupe_text_t data, troupe_text_t group, trp_hub_resume_t *ret_resume);

/* Does nothing for a group without a history. Errors of troupe_hub_defer and troupe_tell. */
troupe_err_t trp_hub_resume_begin(troupe_hub_request_t *request, trp_hub_resume_t *resume);

/* Answers the request. */
void trp_hub_resume_end(trp_hub_connection_t *connection, const trp_hub_resume_t *resume);

/* ---- replays --------------------------------------------------------------------------------- */

typedef struct trp_hub_replays {
    troupe_actor_t *self;
    troupe_hub_t *hub;
    trp_table_t by_tag; /* All replays. */
    trp_list_t waiting;
    trp_list_t asked;
    trp_list_t paused;
    uint32_t asked_len;
    uint64_t last_tag;
} trp_hub_replays_t;

void trp_hub_replays_init(trp_hub_replays_t *replays, troupe_actor_t *self, troupe_hub_t *hub);
void trp_hub_replays_fini(trp_hub_replays_t *replays);

/* Queues a connection's replay. Without memory, the client is disconnected. */
void trp_hub_replays_add(trp_hub_replays_t *replays, troupe_ref_t connection, const trp_hub_resume_t *resume);

/* Handles a history owner's answer. */
void trp_hub_replays_take(trp_hub_replays_t *replays, const trp_history_note_t *answer);

/* Handles TRP_HUB_MAIL_WAKE, which a timer sends while there are replays. */
void trp_hub_replays_tick(trp_hub_replays_t *replays);

#endif
