/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Protocols: what the frames of a gateway's clients mean. A protocol is a table of handlers by
 * number or by name, each with the codec and the shape of its bodies and the states of a session in
 * which it may be called, and a row of middleware around them. It is made once, built, and from
 * then on immutable and shared by any number of sessions, listeners and nodes.
 *
 *     frame -> key -> handler -> early middleware -> state -> body decoded and checked
 *           -> middleware -> handler -> the ends of the middleware, last one first -> counted
 *
 * All of it runs within the session actor's receive, which calls troupe_protocol_dispatch; no code
 * of the program but early middleware sees a body that was not checked. What can't be handled has a
 * defined answer (`troupe_policy_t`) and a counter. Nothing is allocated for a message but by
 * cJSON, and for a contract's message that is larger than 16 KiB as a struct.
 *
 * What handlers, middleware and options point to is borrowed and outlives the protocol: they are
 * static tables as a rule. Thread rule: until it is built a protocol belongs to one thread; then
 * any thread may use it. The functions that take `self` belong into its callbacks. Since 0.1. */

#ifndef TROUPE_PROTOCOL_H
#define TROUPE_PROTOCOL_H

#include <troupe/handler.h>
#include <troupe/log.h>

TROUPE_BEGIN_DECLS

#define TROUPE_HANDLERS_MAX 4096u
#define TROUPE_BODY_DEPTH_MAX 32u     /* The most levels of a body that may be allowed. */
#define TROUPE_BODY_VALUES_MAX 65536u /* The most values in a body that may be allowed. */
#define TROUPE_ERROR_TEXT_SIZE_MAX 255u

/* ---- making ---------------------------------------------------------------------------------- */

/* TROUPE_POLICY_CALL. What it returns is what troupe_protocol_dispatch returns. */
typedef troupe_err_t (*troupe_refuse_fn)(troupe_incoming_t *in, void *context,
                                         troupe_outcome_t outcome);

typedef struct troupe_protocol_options {
    size_t size; /* sizeof(troupe_protocol_options_t) */
    troupe_key_kind_t key_kind;
    uint32_t key_size;      /* NUMBER: 1, 2 or 4; 0: 2. */
    bool is_big_endian;     /* NUMBER, and the codes in error frames. */
    const char *key_member; /* MEMBER, MEMBER_NUMBER; NULL: "type". */
    uint32_t depth_max;     /* Levels of arrays and maps in a body; 0: 16. */
    uint32_t values_max;    /* Values in a body; 0: 1,024. */
    bool has_error_key;     /* There are error frames, with this key: */
    troupe_key_t error_key;
    /* By default ANSWER with an error key, else CLOSE: the client must not wait for nothing. */
    troupe_policy_t on_unknown;
    troupe_policy_t on_malformed; /* By default CLOSE: what follows can't be trusted either. */
    troupe_policy_t on_forbidden;
    troupe_policy_t on_limited;
    troupe_policy_t on_failed; /* By default FAIL: the supervisor decides. */
    troupe_refuse_fn refuse;
    void *refuse_context;
} troupe_protocol_options_t;

#define TROUPE_PROTOCOL_OPTIONS_INIT                                                               \
    {                                                                                              \
        sizeof(troupe_protocol_options_t), TROUPE_KEY_NUMBER, 0, false, 0, 0, 0, false, {0, 0},    \
            TROUPE_POLICY_DEFAULT, TROUPE_POLICY_DEFAULT, TROUPE_POLICY_DEFAULT,                   \
            TROUPE_POLICY_DEFAULT, TROUPE_POLICY_DEFAULT, 0, 0                                     \
    }

/* A protocol without handlers. EINVAL: an option is not valid; ENOMEM. */
TROUPE_API troupe_err_t troupe_protocol_create(const troupe_protocol_options_t *options,
                                               troupe_protocol_t **ret_protocol);
/* Frees it and nulls the pointer, when no session uses it any more. NULL is allowed. */
TROUPE_API void troupe_protocol_destroy(troupe_protocol_t **protocol);

/* All that follow copy the struct itself. The first error of any of them is kept, and returned by
 * all later ones and by troupe_protocol_build: a table may be added first and looked at once.
 * EINVAL; EFULL (TROUPE_HANDLERS_MAX, TROUPE_MIDDLEWARE_MAX); EBUSY (it is built already; kept by
 * none); ENOMEM. */
TROUPE_API troupe_err_t troupe_protocol_add(troupe_protocol_t *protocol,
                                            const troupe_handler_t *handler);
/* Middleware around all handlers, in the order of these calls; `is_early` ones before the
 * others. */
TROUPE_API troupe_err_t troupe_protocol_use(troupe_protocol_t *protocol,
                                            const troupe_middleware_t *middleware);
/* Authentication: a handler that names no states itself may be called in these only. */
TROUPE_API troupe_err_t troupe_protocol_use_states(troupe_protocol_t *protocol, uint32_t states);
/* Rate: each session may send `rate` messages a second, and `burst` at once; 1 to 1,000,000. Early,
 * once. */
TROUPE_API troupe_err_t troupe_protocol_use_rate(troupe_protocol_t *protocol, uint32_t rate,
                                                 uint32_t burst);
/* Logging: what was refused or failed at WARN, at most one record a second; all else at DEBUG.
 * Early, once. The sink may be the node's. */
TROUPE_API troupe_err_t troupe_protocol_use_log(troupe_protocol_t *protocol, troupe_log_fn sink,
                                                void *user, troupe_log_level_t level);
/* Metrics: times what comes behind it. Costs two looks at the clock a frame. Early, once. */
TROUPE_API troupe_err_t troupe_protocol_use_metrics(troupe_protocol_t *protocol);

/* Makes the flat tables; nothing can be added any more. EEXIST: two handlers have one key; EINVAL:
 * there is none; ENOMEM; the first error of the above. */
TROUPE_API troupe_err_t troupe_protocol_build(troupe_protocol_t *protocol);
/* What the first error was about; "" without one. The protocol's. */
TROUPE_API const char *troupe_protocol_problem(const troupe_protocol_t *protocol);

/* ---- using ----------------------------------------------------------------------------------- */

/* Whether it is what the session's own client sent, and not what an actor or a thread told the
 * session. Only gateways make frames: one that was forwarded is none for whoever gets it. */
static inline bool troupe_message_is_frame(const troupe_message_t *message)
{
    return message->is_frame;
}

/* Handles a frame. OK: handled, or refused as the policies say; or it is no frame: then nothing is
 * done but that it is counted (`not_frames`), and an actor that is told things looks at
 * troupe_message_is_frame first. EINVAL: a protocol that was not built. What the handler or
 * `refuse` returned; with TROUPE_POLICY_FAIL EPROTOCOL (unknown, malformed), EPERM (forbidden),
 * EFULL (limited). ENOMEM. */
TROUPE_API troupe_err_t troupe_protocol_dispatch(const troupe_protocol_t *protocol,
                                                 troupe_actor_t *self,
                                                 troupe_protocol_session_t *session, void *state,
                                                 const troupe_message_t *message);

/* Sends a message to the client of this session: raw bytes, what msgpack-c has packed, or JSON as
 * text. If keys are members the body is an object without that member, which is put in front of its
 * own. EINVAL: the key doesn't fit the protocol, or such a body is no object; ENOMEM; the errors of
 * troupe_session_send. */
TROUPE_API troupe_err_t troupe_protocol_send(troupe_actor_t *self,
                                             const troupe_protocol_t *protocol, troupe_key_t key,
                                             const void *body, size_t size);
/* The same with a JSON value. EINVAL also: an object that holds the key's member. */
TROUPE_API troupe_err_t troupe_protocol_send_json(troupe_actor_t *self,
                                                  const troupe_protocol_t *protocol,
                                                  troupe_key_t key, const struct cJSON *json);
/* The same as a body of the type TROUPE_TYPE_BYTES, made once for any number of sessions: told to
 * them (troupe_tell_shared), it is sent by each with troupe_session_send as it is. `self` may be
 * any actor. ENOMEM, and the errors of troupe_body_create. */
TROUPE_API troupe_err_t troupe_protocol_body(troupe_actor_t *self,
                                             const troupe_protocol_t *protocol, troupe_key_t key,
                                             const void *body, size_t size,
                                             troupe_body_t **ret_body);
/* Answers a frame with an error frame: the error key, then the code (2 bytes), the size of the key
 * that is answered (1 byte), this key as it came, and the text; or {"type": error key, "code",
 * "about", "text"}. Codes from TROUPE_ERROR_CODE_USER on are the program's. EINVAL: no error key,
 * or the text is too long; else as troupe_protocol_send. */
TROUPE_API troupe_err_t troupe_protocol_refuse(troupe_incoming_t *in, uint32_t code,
                                               const char *text);

/* ---- looking --------------------------------------------------------------------------------- */

typedef struct troupe_protocol_info {
    size_t size;                         /* sizeof(troupe_protocol_info_t), set by the caller */
    uint64_t counts[TROUPE_OUTCOME_LEN]; /* Of all frames. */
    uint64_t answers_lost; /* Error frames that could not be sent: the client does not read. */
    uint64_t not_frames;   /* Messages of others than the client, which no handler is for. */
} troupe_protocol_info_t;

typedef struct troupe_handler_info {
    size_t size; /* sizeof(troupe_handler_info_t), set by the caller */
    uint64_t counts[TROUPE_OUTCOME_LEN];
    uint64_t timed;    /* Frames that the metrics saw, */
    uint64_t ns_total; /* and how long they took. */
    uint64_t ns_max;
} troupe_handler_info_t;

/* Any thread. While frames move the numbers are of slightly different moments. EINVAL: it is not
 * built. */
TROUPE_API troupe_err_t troupe_protocol_get(const troupe_protocol_t *protocol,
                                            troupe_protocol_info_t *ret_info);
/* Of one handler. ENOENT: there is none of that key. */
TROUPE_API troupe_err_t troupe_handler_get(const troupe_protocol_t *protocol, troupe_key_t key,
                                           troupe_handler_info_t *ret_info);

TROUPE_END_DECLS

#endif
