/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The result of a job, which is an entry of a durable topic as one consumer handles it.
 *
 *     return troupe_entry_set_result(entry, TROUPE_TYPE_TEXT, "paid", 4);      in a worker with `.results = true`
 *     err = troupe_job_wait(node, &(troupe_job_t){"jobs", "shop", seq}, 10000, print_result, NULL);
 *
 * The topic stores the result in the transaction of the acknowledgement, or a dead letter's error in that of the letter.
 * It stays for the consumer's `result_age_ms`, even if the entry is removed, and goes with its consumer or topic. While
 * the store is full, a worker with a result waits for room.
 *
 * Thread rule and errors: as <troupe/durable.h>. */

#ifndef TROUPE_JOB_H
#define TROUPE_JOB_H

#include <troupe/async.h>
#include <troupe/lease.h>

TROUPE_BEGIN_DECLS

#define TROUPE_JOB_RESULT_SIZE_MAX TROUPE_DURABLE_BODY_SIZE_MAX

/* ---- giving a result ------------------------------------------------------------------------- */

/* In a consumer's callback: copies the value, which is the job's result if the callback acknowledges the entry. EPERM:
 * the consumer lacks the option `results`.
 *
 * After ETOOBIG, ETYPE, EBODY or EINVAL for the value, the job becomes a dead letter that says so, whatever the callback
 * returns. Another try would only repeat its work. After ENOMEM, the try fails. */
TROUPE_API troupe_err_t troupe_entry_set_result(const troupe_entry_t *entry, troupe_type_t type, const void *body,
                                                size_t size);
/* The same with headers. */
TROUPE_API troupe_err_t troupe_entry_set_result_with(const troupe_entry_t *entry, troupe_header_list_t headers,
                                                     const troupe_message_t *value);
/* The same in any callback of the handler of an entry, so also after a hold. EPERM also if `self` handles no entry of its
 * own worker. */
TROUPE_API troupe_err_t troupe_consumer_set_result(troupe_actor_t *self, troupe_type_t type, const void *body,
                                                   size_t size);

/* These acknowledge a kept entry with a result, as troupe_consumer_settle and troupe_consumer_tell do without one. If
 * the value is refused, they make the job a dead letter, as above, and succeed. */
TROUPE_API troupe_err_t troupe_consumer_settle_with(troupe_node_t *node, const troupe_consumer_options_t *options,
                                                    troupe_lease_t lease, troupe_header_list_t headers,
                                                    const troupe_message_t *value, uint32_t timeout_ms);
TROUPE_API troupe_err_t troupe_consumer_tell_with(troupe_actor_t *self, const troupe_consumer_options_t *options,
                                                  troupe_lease_t lease, troupe_type_t type, const void *body,
                                                  size_t size);

/* ---- getting it ------------------------------------------------------------------------------ */

typedef struct troupe_job {
    const char *topic;
    const char *consumer;
    uint64_t seq; /* The number that the publish has got. It also holds after a resend. */
} troupe_job_t;

typedef enum troupe_job_state {
    /* There is no such entry, it was skipped or purged, its result has expired, or its consumer stores no results. */
    TROUPE_JOB_UNKNOWN,
    TROUPE_JOB_DONE,
    TROUPE_JOB_DEAD,
    /* In the other states, the job may still end. */
    TROUPE_JOB_NO_CONSUMER, /* No worker with that name has run yet. */
    TROUPE_JOB_WAITING,
    TROUPE_JOB_RUNNING,  /* A worker holds it. */
    TROUPE_JOB_RETRYING, /* It has failed, and waits for its next try. */
} troupe_job_state_t;

/* Such as "retrying". Any thread. */
TROUPE_API const char *troupe_job_state_name(troupe_job_state_t state);

/* Valid until the callback returns. */
typedef struct troupe_job_result {
    troupe_job_state_t state;
    /* The message and the headers that the handler has given, and the time of the acknowledgement. NULL: none. */
    const troupe_entry_t *value;
    troupe_text_t error; /* A dead letter's. */
} troupe_job_result_t;

typedef void (*troupe_job_result_fn)(const troupe_job_result_t *result, void *context);

/* Waits up to `timeout_ms` for the job's end, through any move or crash of the topic, and then calls `fn`, which may be
 * NULL. With 0, it only reads. OK: the job is done; EFAILED: it is dead; ENOENT: it is unknown; ETIMEOUT: it has another
 * state. If the topic does not answer, ETIMEOUT comes 5 s later, without a call. EBODY: the stored result is corrupt. */
TROUPE_API troupe_err_t troupe_job_wait(troupe_node_t *node, const troupe_job_t *job, uint32_t timeout_ms,
                                        troupe_job_result_fn fn, void *context);
/* The same for an actor, through a child that ends with the reply. It waits for at most a day. Pass the reply's message
 * to troupe_job_read. The errors of troupe_spawn and troupe_ask. */
TROUPE_API troupe_err_t troupe_job_ask(troupe_actor_t *self, const troupe_job_t *job, uint32_t timeout_ms,
                                       troupe_reply_fn on_reply, void *context);
/* For an event loop: asks the topic once, as troupe_inbox_entity_ask_begin does, but without headers. The topic waits
 * up to `wait_ms`, and at most 2 s, so give the ask more time than that. If the job has not ended or the ask fails, ask
 * again. */
TROUPE_API troupe_err_t troupe_inbox_job_ask_begin(troupe_inbox_t *inbox, const troupe_job_t *job, uint32_t wait_ms,
                                                   const troupe_ask_options_t *ask);
/* Calls `fn` for the answer to either, and returns as troupe_job_wait does. EPROTOCOL: it is another message. Any
 * thread. */
TROUPE_API troupe_err_t troupe_job_read(troupe_node_t *node, const troupe_message_t *answer, troupe_job_result_fn fn,
                                        void *context);

TROUPE_END_DECLS

#endif
