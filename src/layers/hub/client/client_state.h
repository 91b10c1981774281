/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state of a hub client.
 *
 *     any thread --- a call, as a task ---> the client's dispatcher: waiting -> sent -> reply
 *                <-- events, by the queue --      supervisor -> connector -> session
 *
 * The three are actors, parent and child. They and the tasks run on one dispatcher, so all but a few fields need no
 * lock, and a call reaches the socket without passing a mailbox. The program's callbacks can only post further
 * tasks: nothing changes under the code that calls them.
 *
 * Thread rule: see the fields; the functions, any thread. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_STATE_H
#define TROUPE_HUB_CLIENT_CLIENT_STATE_H

#include <troupe/hub.h>

#include "base/list.h"
#include "base/space_wait.h"
#include "gateway/connector/connector.h"
#include "hub/client/client_groups.h"
#include "hub/client/client_url.h"

typedef struct trp_hub_client_call trp_hub_client_call_t;

/* The current socket; zeroed when there is none. */
typedef struct trp_hub_client_socket {
    troupe_actor_t *session;
    trp_hub_client_call_t *command; /* In flight. Its answer has no id, so nothing else is sent. */
    uint64_t sent_len;              /* Messages sent so far. */
    bool is_draining;               /* The hub reads nothing more. */
    bool is_msgpack;
    bool is_renewing; /* `renew_token` is running. */
    bool is_expiring; /* The hub has announced an expiry, so the client's own logins are renewals. */
    bool is_greeted;  /* A command was answered, and no renewal is due. */
} trp_hub_client_socket_t;

typedef struct trp_hub_client_queue {
    trp_list_t events;
    uint32_t len;
    size_t size;
    uint64_t lost; /* Events dropped since the last one queued. */
} trp_hub_client_queue_t;

struct troupe_hub_client {
    /* Immutable once the client is open. */
    trp_runtime_t *runtime;
    troupe_ref_t ref;                    /* The supervisor. */
    troupe_hub_client_options_t options; /* With defaults. Its strings are not kept. */
    trp_connector_args_t connect;
    char *headers;

    /* Under `wait.mutex`. Only the dispatcher writes `info.state`, so it may read that without the lock. */
    trp_space_wait_t wait;
    uint32_t refs; /* The program's, and one for each possible callback. */
    bool is_disposed;
    troupe_hub_client_info_t info;
    trp_hub_client_queue_t queue;

    /* Only the dispatcher uses these fields. */
    trp_dispatcher_t *d;
    troupe_actor_t *supervisor;
    troupe_ref_t connector; /* None: it does not connect. */
    trp_hub_client_socket_t socket;
    trp_hub_client_url_t url;
    char token[TROUPE_HUB_TOKEN_SIZE];
    bool is_logged_out; /* Repeated on each socket: an upgrade may bring a session. */
    trp_list_t waiting; /* Calls, by their `turn`. */
    trp_table_t sent;   /* Calls, by their `id`. */
    uint64_t turns;
    uint64_t ids;
    trp_hub_client_groups_t groups;
    troupe_err_t reason; /* Why it is not connected. */
    troupe_problem_t problem;
};

static inline void trp_hub_client_lock(troupe_hub_client_t *client)
{
    (void)pthread_mutex_lock(&client->wait.mutex);
}

static inline void trp_hub_client_unlock(troupe_hub_client_t *client)
{
    (void)pthread_mutex_unlock(&client->wait.mutex);
}

/* A queued event, followed by its strings. */
typedef struct trp_hub_client_queued {
    troupe_hub_event_t event; /* Must be first: the program frees this pointer. */
    trp_list_link_t link;
    uint64_t lost; /* Events dropped just before this one. */
    char strings[];
} trp_hub_client_queued_t;

/* With one reference. ENOMEM, ESYSTEM. */
troupe_err_t trp_hub_client_create(trp_runtime_t *runtime, troupe_hub_client_t **ret_client);
troupe_hub_client_t *trp_hub_client_ref(troupe_hub_client_t *client);
void trp_hub_client_unref(troupe_hub_client_t *client);

#endif
