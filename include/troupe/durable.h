/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Durable topics: logs in the cluster's store, with producers and named consumers.
 *
 *     err = troupe_producer_open(node, "orders", 0, &producer);
 *     err = troupe_producer_publish(producer, TROUPE_TYPE_TEXT, "tea", 3, 5000, &seq);
 *
 *     troupe_consumer_options_t options = TROUPE_CONSUMER_OPTIONS_INIT;
 *     options.topic = "orders";
 *     options.name = "billing";
 *     err = troupe_consumer_run(node, &options, 60000, bill, NULL);
 *
 * At least one node needs the option `store.url`. Any node can publish and consume. A durable topic has nothing to do
 * with a plain topic of the same name. docs/durable-topics.md has the guarantees and the limits.
 *
 * A function that takes `self` is for that actor's callbacks. The others block, and return ETHREAD on a dispatcher.
 * They retry while the topic moves or its store is away, until `timeout_ms` has passed. Errors of all functions: EINVAL,
 * also for an empty name; ETOOBIG: a name has more than 255 bytes; ETIMEOUT; ESTOPPED; ENOMEM. Since 0.2. */

#ifndef TROUPE_DURABLE_H
#define TROUPE_DURABLE_H

#include <troupe/ask.h>
#include <troupe/layout.h>

TROUPE_BEGIN_DECLS

#define TROUPE_DURABLE_NAME_SIZE_MAX 255u /* Of a topic, and of a consumer. */
#define TROUPE_DURABLE_BODY_SIZE_MAX (1024u * 1024u)
#define TROUPE_DURABLE_END UINT64_MAX /* As a position: after the last entry. */
#define TROUPE_PRODUCER_WINDOW_MAX 65536u
#define TROUPE_CONSUMER_WINDOW_MAX 1024u

/* ---- publishing ------------------------------------------------------------------------------ */

/* A producer stores each entry once, in the order in which it was given. After ETIMEOUT, an entry that was queued may
 * still be stored. If the type is an object type, `body` points to the object, which stays the caller's. Publishing
 * can also fail with ETYPE, EBODY, or ETOOBIG for the body. */

/* One thread at a time may use it. Close it before the node is destroyed. */
typedef struct troupe_producer troupe_producer_t;

/* `window` is how many entries may be in flight; 0: 1,000. */
TROUPE_API troupe_err_t troupe_producer_open(troupe_node_t *node, const char *topic,
                                             uint32_t window, troupe_producer_t **ret_producer);
/* Does not wait: entries that were not flushed may be lost. Nulls the pointer. NULL is allowed. */
TROUPE_API void troupe_producer_close(troupe_producer_t **producer);
/* Queues an entry, and waits only while the window is full. After an error, the entry is not queued. */
TROUPE_API troupe_err_t troupe_producer_send(troupe_producer_t *producer, troupe_type_t type,
                                             const void *body, size_t size, uint32_t timeout_ms);
/* Waits until all queued entries are committed. `ret_seq` gets the number of the last, and may be NULL. After ETIMEOUT,
 * call it again. ESTOPPED: the producer has given up after 30 minutes without an answer, or for lack of memory.
 * EBODY: the stored topic is corrupt; EPROTOCOL. After these three errors, the producer takes no more entries. */
TROUPE_API troupe_err_t troupe_producer_flush(troupe_producer_t *producer, uint32_t timeout_ms,
                                              uint64_t *ret_seq);
/* Sends and flushes. */
TROUPE_API troupe_err_t troupe_producer_publish(troupe_producer_t *producer, troupe_type_t type,
                                                const void *body, size_t size, uint32_t timeout_ms,
                                                uint64_t *ret_seq);

/* Spawns a producer as a child of `self`. Any actor may use it. The errors of troupe_spawn. */
TROUPE_API troupe_err_t troupe_producer_spawn(troupe_actor_t *self, const char *topic,
                                              troupe_ref_t *ret_producer);
/* Publishes an entry, as troupe_ask sends a message. The reply comes after the commit. EFULL in the reply: 64 MiB wait
 * in the producer, and the entry is not stored. */
TROUPE_API troupe_err_t troupe_producer_ask(troupe_actor_t *self, troupe_ref_t producer,
                                            troupe_type_t type, const void *body, size_t size,
                                            uint32_t timeout_ms, troupe_reply_fn on_reply,
                                            void *context);
/* The entry's number in such a reply; 0 if the reply is an error. Any thread. */
TROUPE_API uint64_t troupe_producer_seq(const troupe_reply_t *reply);

/* ---- consuming ------------------------------------------------------------------------------- */

/* Valid until the callback returns. Append only. */
typedef struct troupe_entry {
    uint64_t seq;      /* The first entry of a topic has the number 1. */
    uint64_t time_ms;  /* Since 1970. Never less than that of the entry before. */
    uint64_t missed;   /* Entries just before this one that expired before they were read. */
    uint32_t failures; /* Earlier deliveries to this consumer that failed or timed out. */
    /* If this node lacks the type or cannot decode the body, `type.id` is 0 and the body is empty. */
    troupe_message_t message;
    troupe_text_t type_name;
    troupe_text_t bytes; /* The body as it is stored. */
    /* Of a dead letter: the consumer that gave up, and the entry's number in the topic. */
    troupe_text_t consumer;
    uint64_t origin_seq;
} troupe_entry_t;

/* For a consumer, OK acknowledges the entry, and an error has it delivered again later. TROUPE_EEND acknowledges the
 * entry and ends the worker. TROUPE_ECANCELED ends the worker, and gives the entry back without a failure. */
typedef troupe_err_t (*troupe_entry_fn)(const troupe_entry_t *entry, void *context);

/* Workers that give the same topic and name share the entries, and should give the same options. Zero means the
 * default. Append only. */
typedef struct troupe_consumer_options {
    size_t size; /* sizeof(troupe_consumer_options_t) */
    const char *topic;
    const char *name;
    uint64_t start_seq; /* Where the consumer begins if it is new; 0: at the oldest entry. */
    /* How far delivery may run ahead of the oldest unfinished entry. 1 keeps the order, also after failures. 0: 1,024. */
    uint32_t window;
    uint32_t batch_len;      /* Entries that a worker takes at a time; 0: 64. */
    uint32_t ack_timeout_ms; /* For a worker to handle one batch; 0: 30,000. */
    uint32_t tries_max;      /* Failures that make an entry a dead letter, at most 254; 0: 5. */
    uint32_t backoff_ms;     /* After the first failure. Doubles up to 64 times that. 0: 1,000. */
} troupe_consumer_options_t;

#define TROUPE_CONSUMER_OPTIONS_INIT                                                               \
    {                                                                                              \
        sizeof(troupe_consumer_options_t), 0, 0, 0, 0, 0, 0, 0, 0                                  \
    }

/* Makes the calling thread a worker, and calls `fn` for each entry. Returns OK when `fn` has ended the worker and
 * the acknowledgements are committed, or ETIMEOUT when no entry has come for `timeout_ms`. If the topic does not
 * answer, that can take 10 s longer. EFULL: the topic has 256 consumers, or the consumer has 1,024 waiting workers.
 * ENOMEM: an entry that could not be decoded is given back without a failure. */
TROUPE_API troupe_err_t troupe_consumer_run(troupe_node_t *node,
                                            const troupe_consumer_options_t *options,
                                            uint32_t timeout_ms, troupe_entry_fn fn, void *context);

/* Makes `self` a worker, through a child that fetches its entries. `ret_child` may be NULL. The errors of
 * troupe_spawn. */
TROUPE_API troupe_err_t troupe_consumer_spawn(troupe_actor_t *self,
                                              const troupe_consumer_options_t *options,
                                              troupe_ref_t *ret_child);
/* Call it in `receive`. If the message is from that child, calls `fn` for each of its entries and returns true. A
 * durable entity's acknowledgements leave after its writes are committed. */
TROUPE_API bool troupe_consumer_receive(troupe_actor_t *self, const troupe_message_t *message,
                                        troupe_entry_fn fn, void *context);

/* Makes `seq` the consumer's next entry; 0: the oldest. Creates the consumer if it is new. Acknowledgements
 * of entries that were delivered before the seek are ignored. EFULL. */
TROUPE_API troupe_err_t troupe_consumer_seek(troupe_node_t *node, const char *topic,
                                             const char *name, uint64_t seq, uint32_t timeout_ms);
/* Removes the consumer, if it exists. A worker that still runs creates it again. */
TROUPE_API troupe_err_t troupe_consumer_delete(troupe_node_t *node, const char *topic,
                                               const char *name, uint32_t timeout_ms);

/* ---- the log --------------------------------------------------------------------------------- */

/* Calls `fn` for the entries from `seq` (0: the oldest) to the present end, without a consumer. `timeout_ms` is for each
 * page. If `fn` returns TROUPE_EEND, the result is OK. Any other error of `fn` is returned. */
TROUPE_API troupe_err_t troupe_durable_read(troupe_node_t *node, const char *topic, uint64_t seq,
                                            uint32_t timeout_ms, troupe_entry_fn fn, void *context);
/* The same for the topic's dead letters, which have numbers and times of their own. */
TROUPE_API troupe_err_t troupe_durable_read_dead(troupe_node_t *node, const char *topic,
                                                 uint64_t seq, uint32_t timeout_ms,
                                                 troupe_entry_fn fn, void *context);
/* Gives the number of the first entry that is not older than `time_ms`, or else that of the next entry to come. */
TROUPE_API troupe_err_t troupe_durable_find(troupe_node_t *node, const char *topic,
                                            uint64_t time_ms, uint32_t timeout_ms,
                                            uint64_t *ret_seq);
/* From now on, removes entries that are older than `age_ms`, and the oldest entries while all bodies together exceed
 * `size` bytes. 0: no limit, as for a new topic. The limits are stored with the topic. */
TROUPE_API troupe_err_t troupe_durable_retain(troupe_node_t *node, const char *topic,
                                              uint64_t age_ms, uint64_t size, uint32_t timeout_ms);

TROUPE_END_DECLS

#endif
