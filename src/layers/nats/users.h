/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The users file: who may connect, and to which subjects each may publish and subscribe.
 *
 * Thread rule: immutable once read, except for the atomic digests. Any thread may take and drop references. */

#ifndef TROUPE_NATS_USERS_H
#define TROUPE_NATS_USERS_H

#include "base/text_file.h"
#include "nats/protocol.h"

typedef enum trp_nats_credential {
    TRP_NATS_PASSWORD,
    TRP_NATS_TOKEN,
    TRP_NATS_CERTIFICATE,
} trp_nats_credential_t;

typedef enum trp_nats_action {
    TRP_NATS_PUBLISH,
    TRP_NATS_SUBSCRIBE,
    TRP_NATS_JOIN,    /* The patterns match names of queue groups. */
    TRP_NATS_CONSUME, /* The patterns match TOPIC.CONSUMER. */
    TRP_NATS_DELETE,  /* The same. It has no denials, because a deletion also needs CONSUME. */
    TRP_NATS_TYPE,    /* The patterns are exact names of contracts' messages. It has no denials. */
    TRP_NATS_ACTION_LEN,
} trp_nats_action_t;

typedef struct trp_nats_rule {
    struct trp_nats_rule *next;
    trp_view_t pattern;
    uint32_t line;
    bool is_denial;
    bool looks_like_keyword;
} trp_nats_rule_t;

typedef struct trp_nats_user {
    struct trp_nats_user *next;
    const char *name;
    const char *credential; /* The password's hash, the token, or the certificate's subject. */
    trp_nats_credential_t kind;
    uint32_t line;
    trp_nats_rule_t *rules[TRP_NATS_ACTION_LEN];
} trp_nats_user_t;

typedef struct trp_nats_users trp_nats_users_t;

/* ECONFIG: the file's `line` and `ret_problem`, which is static, say why. ENOMEM. */
troupe_err_t trp_nats_users_parse(trp_text_file_t *file, bool has_authority, const char **ret_problem,
                                  trp_nats_users_t **ret_users);
/* The same from a path. Blocks on the disk. */
troupe_err_t trp_nats_users_read(const char *path, bool has_authority, char *ret_problem, size_t capacity,
                                 trp_nats_users_t **ret_users);
trp_nats_users_t *trp_nats_users_ref(trp_nats_users_t *users);
void trp_nats_users_unref(trp_nats_users_t **users_p);

/* Calls `warn` for each rule that is valid, but may not mean what its author wanted. */
void trp_nats_users_warn(const trp_nats_users_t *users, void (*warn)(void *context, uint32_t line, const char *text),
                         void *context);

/* Each of these four returns NULL if there is no such user. */

/* By a token or a certificate's subject. */
const trp_nats_user_t *trp_nats_users_find(const trp_nats_users_t *users, trp_nats_credential_t kind,
                                           const char *credential);
/* Computes a hash, which is slow by design, also for an unknown name. EAUTH; ENOMEM: it could not check. */
troupe_err_t trp_nats_users_log_in(trp_nats_users_t *users, const char *name, const char *password,
                                   const trp_nats_user_t **ret_user);
/* By a password that trp_nats_users_log_in has accepted before, without a hash. Another password erases that memory, so
 * a stranger gains at most one guess for each real login. */
const trp_nats_user_t *trp_nats_users_recall(trp_nats_users_t *users, const char *name, const char *password);
/* By the name and the credential of a user of an older file. */
const trp_nats_user_t *trp_nats_users_find_same(const trp_nats_users_t *users, const trp_nats_user_t *old);

/* Whether a rule allows all of `subject`, which may be a pattern, and no rule denies all of it. */
bool trp_nats_user_may(const trp_nats_user_t *user, trp_nats_action_t action, trp_view_t subject);
/* Whether a rule allows a part of `pattern`, and no rule denies all of it. */
bool trp_nats_user_may_some(const trp_nats_user_t *user, trp_nats_action_t action, trp_view_t pattern);
bool trp_nats_user_is_denied(const trp_nats_user_t *user, trp_nats_action_t action, trp_view_t subject);
/* If no rule allows a queue group, all are allowed that no rule denies. */
bool trp_nats_user_may_join(const trp_nats_user_t *user, trp_view_t queue);
/* Whether a subscription to `pattern` would have to skip some subjects. */
bool trp_nats_user_must_skip(const trp_nats_user_t *user, trp_view_t pattern);

#endif
