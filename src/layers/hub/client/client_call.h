/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A client's call. The calling thread validates and copies it, and exactly one reply ends it.
 *
 * Thread rule: the calling thread until it is posted, then the client's dispatcher. */

#ifndef TROUPE_HUB_CLIENT_CLIENT_CALL_H
#define TROUPE_HUB_CLIENT_CLIENT_CALL_H

#include "base/buf.h"
#include "hub/client/client_state.h"

/* The receiver of the reply. If both functions are NULL, the client made the call itself. */
typedef struct trp_hub_client_receiver {
    troupe_hub_reply_fn borrow;
    /* Takes ownership of the reply's memory. `d` is NULL when the dispatchers have ended. */
    void (*keep)(trp_dispatcher_t *d, void *context, const troupe_hub_reply_t *reply);
    void *context;
} trp_hub_client_receiver_t;

struct trp_hub_client_call {
    troupe_hub_client_t *client;
    trp_hub_client_receiver_t receiver;
    troupe_hub_call_kind_t kind;
    char *subject;  /* The action, token, group or query; NULL: none. */
    trp_buf_t data; /* JSON. */
    const troupe_layout_t *reply_layout;
    troupe_hub_position_t after;
    uint32_t last;
    uint32_t wait_ms;
    uint32_t answer_ms;
    uint32_t retries; /* Remaining retries. */
    uint64_t due_ns;  /* When its first `wait_ms` ends. */
    uint64_t number;  /* Its place among the messages of its socket, from 1. */
    bool was_sent;
    bool was_sent_before;     /* By an earlier attempt. */
    bool is_overruled;        /* A later LOGOUT or LEAVE has ended first, and must not be undone. */
    troupe_hub_phase_t phase; /* WAIT: it is in the list `waiting`; ANSWER: in the table `sent`. */
    trp_alarm_t alarm;        /* The phase's timeout. */
    trp_list_link_t link;
    uint64_t turn;
    trp_table_entry_t entry;
    char id[sizeof("18446744073709551615")];
};

/* How a call has ended. Borrowed. */
typedef struct trp_hub_client_outcome {
    troupe_err_t error;
    const char *text; /* ERAISED: the code; otherwise the error text, or NULL. */
    troupe_text_t data;
} trp_hub_client_outcome_t;

static inline bool trp_hub_client_call_is_own(const trp_hub_client_call_t *call)
{
    return call->receiver.borrow == nullptr && call->receiver.keep == nullptr;
}

static inline bool trp_hub_client_call_is_command(const trp_hub_client_call_t *call)
{
    return call->kind == TROUPE_HUB_CALL_AUTHENTICATE || call->kind == TROUPE_HUB_CALL_LOGOUT;
}

/* Whether it is UTF-8 that fits TROUPE_HUB_TOKEN_SIZE. */
bool trp_hub_client_is_token(const char *token);

/* EINVAL, EBODY, ETOOBIG, ENOMEM. */
troupe_err_t trp_hub_client_call_create(troupe_hub_client_t *client, const troupe_hub_call_t *given,
                                        trp_hub_client_call_t **ret_call);
/* Counts a call of the program as pending, and takes a reference to the client. EFULL, ESTOPPED. */
troupe_err_t trp_hub_client_call_admit(trp_hub_client_call_t *call, const trp_hub_client_receiver_t *receiver);
/* Destroys the call without a reply. */
void trp_hub_client_call_destroy(trp_hub_client_call_t **call);
/* Passes the reply to the receiver, and destroys the call. */
void trp_hub_client_call_reply(trp_dispatcher_t *d, trp_hub_client_call_t *call,
                               const trp_hub_client_outcome_t *outcome);

/* A reply without data. `text` may be NULL. */
void trp_hub_client_reply_init(troupe_hub_reply_t *reply, troupe_err_t error, const char *text);

#endif
