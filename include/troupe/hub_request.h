/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the handlers of a hub (<troupe/hub.h>) get, and can do.
 *
 * A connection is an actor, and handlers, filters, hooks and the authenticator run in its
 * callbacks: they must not block, and may do with `self` what any actor may, but for troupe_become,
 * troupe_hold, troupe_stash, and timers with keys from TROUPE_HUB_TIMER_KEY on. All functions here
 * must be called there (ETHREAD), and return EINVAL if `self` is no connection of a hub. Since
 * 0.1. */

#ifndef TROUPE_HUB_REQUEST_H
#define TROUPE_HUB_REQUEST_H

#include <troupe/websocket.h>

TROUPE_BEGIN_DECLS

typedef struct troupe_hub troupe_hub_t;

/* Names are UTF-8 of 1 to so many bytes: of actions, groups, sessions and errors, and ids of
 * requests. Only the last may hold a zero byte. */
#define TROUPE_HUB_NAME_SIZE_MAX 255u
#define TROUPE_HUB_GROUPS_MAX 256u /* Of a connection, and of a broadcast. */
#define TROUPE_HUB_TIMER_KEY (UINT64_MAX - 15u)

/* The `data` of what is sent: one JSON value, or a message of a contract, or, zeroed, none. Clients
 * that speak MessagePack get the same value in that. Borrowed for the call. What is no JSON, or not
 * what the layout allows, is EBODY. */
typedef struct troupe_hub_data {
    troupe_text_t json;
    const troupe_layout_t *layout;
    const void *message;
} troupe_hub_data_t;

static inline troupe_hub_data_t troupe_hub_json(troupe_text_t json)
{
    troupe_hub_data_t data = {json, NULL, NULL};
    return data;
}

static inline troupe_hub_data_t troupe_hub_message(const troupe_layout_t *layout,
                                                   const void *message)
{
    troupe_hub_data_t data = {{NULL, 0}, layout, message};
    return data;
}

static inline troupe_hub_data_t troupe_hub_no_data(void)
{
    return troupe_hub_message(NULL, NULL);
}

/* Who a client is. Immutable: `auth:`, `logout` and new groups put another one in its place, and a
 * request keeps the one that it began with. Several connections may have the same id. */
typedef struct troupe_hub_session {
    troupe_text_t id;
    troupe_text_t user; /* A name, or empty. */
    const troupe_text_t *groups;
    size_t group_len;
} troupe_hub_session_t;

/* Valid, with all that it points to, until the handler returns; one that was taken up again until
 * that callback does. */
typedef struct troupe_hub_request {
    troupe_actor_t *self;
    troupe_hub_t *hub;
    const troupe_hub_session_t *session; /* NULL: anonymous. */
    troupe_text_t action;                /* "chat:say" */
    /* One JSON value, checked; empty: there is none. For the authenticator the token, as it
     * came. */
    troupe_text_t data;
    const void *message; /* `data` as the action's layout has it; NULL once it is deferred. */
    /* For the authenticator at the upgrade: headers, cookies and query, until it answers. NULL
     * else. */
    const troupe_http_request_t *http;
    void *context; /* The handler's; for the authenticator the hub's. */
} troupe_hub_request_t;

/* Answers, rejects or defers the request; if it does none of these, that is a success without data.
 * An error is logged, and the client is told `request-failed` and no more. */
typedef troupe_err_t (*troupe_hub_action_fn)(troupe_hub_request_t *request);

/* ---- answering ------------------------------------------------------------------------------- */

/* Each request has one answer: a second is EBUSY. If it can't be sent as it is (EBODY, ETOOBIG,
 * EINVAL, ENOMEM), the request has failed, and is answered so. That the client has gone is no
 * error. */
TROUPE_API troupe_err_t troupe_hub_answer(troupe_hub_request_t *request, troupe_hub_data_t data);

/* `error` is the program's own code, such as "chat:error:muted". For the authenticator: 401, or
 * `auth:failed`. */
TROUPE_API troupe_err_t troupe_hub_reject(troupe_hub_request_t *request, const char *error,
                                          troupe_hub_data_t details);

/* What a handler's error does, for a request that was deferred. */
TROUPE_API troupe_err_t troupe_hub_fail(troupe_hub_request_t *request, troupe_err_t failure);

/* The authenticator's answer: the client has this session from now on; copied. Any other success
 * leaves it anonymous at the upgrade, and is `auth:failed` later. */
TROUPE_API troupe_err_t troupe_hub_admit(troupe_hub_request_t *request,
                                         const troupe_hub_session_t *session);

/* ---- answering later ------------------------------------------------------------------------- */

/* Names a deferred request of one connection, and never dangles. It can be the context of
 * troupe_ask, the key of a timer, or a part of a message. */
typedef uintptr_t troupe_hub_ticket_t;

/* The answer will be given in a later callback, within `action_ms`; the connection goes on with
 * other requests meanwhile. Should the handler answer or fail after all, the ticket is void. EBUSY:
 * it was answered, or this is a filter; EOVERLOAD. */
TROUPE_API troupe_err_t troupe_hub_defer(troupe_hub_request_t *request,
                                         troupe_hub_ticket_t *ret_ticket);

/* Takes it up again. NULL: it was answered, or its time is over. */
TROUPE_API troupe_hub_request_t *troupe_hub_resume(troupe_actor_t *self,
                                                   troupe_hub_ticket_t ticket);

/* ---- the connection -------------------------------------------------------------------------- */

/* Its hub; NULL if it is no connection. */
TROUPE_API troupe_hub_t *troupe_hub_of(troupe_actor_t *self);

/* What broadcasts name it by: troupe_ref_format of its actor. Valid while that lives; empty if it
 * is no connection. */
TROUPE_API troupe_text_t troupe_hub_connection_id(troupe_actor_t *self);

/* Its session now, valid until that changes; NULL: none. */
TROUPE_API const troupe_hub_session_t *troupe_hub_session(troupe_actor_t *self);

/* The program's `state_size` bytes of this connection, zeroed at first; NULL if there are none. */
TROUPE_API void *troupe_hub_state(troupe_actor_t *self);

/* Puts it into a group besides those of its session, until it leaves, or its session gets another
 * id or is cleared. Twice is once. EFULL: of too many; ENOTREADY: before the hook `connected`, or
 * in `disconnected`; EPERM: the request that was resumed last began with a session that has ended
 * since, and its rights with it; ETOOBIG: the backplane takes too little to tell of it; ENOMEM. */
TROUPE_API troupe_err_t troupe_hub_join(troupe_actor_t *self, troupe_text_t group);

/* It stays in a group that its session has. ENOENT: it has not joined. */
TROUPE_API troupe_err_t troupe_hub_leave(troupe_actor_t *self, troupe_text_t group);

/* Whether it is in the group, by either way. */
TROUPE_API bool troupe_hub_is_member(troupe_actor_t *self, troupe_text_t group);

/* A broadcast to this connection alone, at once: in order with its answers. EBODY, ETOOBIG,
 * ENOTREADY, ENOMEM. */
TROUPE_API troupe_err_t troupe_hub_notify(troupe_actor_t *self, const char *action,
                                          troupe_hub_data_t data);

TROUPE_END_DECLS

#endif
