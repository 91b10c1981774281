/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The state of a consumer's worker, and the steps that threads and actors share. A thread fetches for itself
 * (worker_thread.c). An actor (worker_parent.c) has a child that fetches for it (worker_child.c).
 *
 * Thread rule: the worker's thread or dispatcher. */

#ifndef TROUPE_DURABLE_WORKER_WORKER_H
#define TROUPE_DURABLE_WORKER_WORKER_H

#include "durable/client.h"
#include "durable/worker/batch_timer.h"

/* The wait of a FETCH. A crash of the owner can go unnoticed for this long. */
constexpr uint32_t TRP_WORKER_WAIT_MS = 2000;

/* Waits until the receiver has confirmed more of the entries that the callback has passed on, and gives their number. */
typedef troupe_err_t (*trp_worker_confirm_fn)(void *context, uint64_t *ret_len);

typedef struct trp_worker {
    trp_durable_client_t client;
    trp_durable_fetch_t fetch; /* Without its settlements. */
    char name[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
    trp_buf_t verdicts; /* Kept until a FETCH with them is answered. */
    trp_durable_try_t attempt;
    trp_job_t *job; /* NULL until trp_worker_start. */

    uint64_t rollback; /* The result of trp_worker_rollback before the last FETCH. */
    uint64_t busy_ns;  /* The handlers' time for this batch. A slow store must not shrink batches. */
    uint64_t busy_since_ns;
    uint64_t fetched_ns; /* When the last FETCH was sent, by trp_clock_boot. */
    uint64_t fetch_ns;   /* The shortest time of a FETCH with verdicts; 0: not known yet. */
    bool has_batch;      /* The last answer had entries. */
    bool is_ending;
    bool is_retired;               /* The node stops, or the parent moves. The child takes no more entries. */
    troupe_inbox_t *inbox;         /* Only a thread uses these five fields. */
    troupe_inbox_t *own_inbox;     /* The same, unless the program has lent it. */
    trp_worker_confirm_fn confirm; /* NULL: a verdict counts once the callback has returned. */
    uint64_t progress_ns;
    trp_durable_batch_timer_t *batch_timer;
    trp_buf_t batch;                  /* These three are a child's: the frame that its parent is handling, */
    size_t settled_size;              /* the verdicts from earlier parts of that batch, */
    uint64_t batch_until_ns;          /* and when it gives the rest back. */
    bool is_unread;                   /* The parent has not begun that batch. */
    bool is_checking;                 /* A timer will look whether that is still so. */
    uint64_t ask;                     /* The ask that has brought the batch to the parent, */
    uint64_t asked_ns;                /* and its time. */
    bool is_stuck;                    /* A handler of the parent has outlasted `timeout_ms`. */
    uint32_t timeout_ms;              /* The consumer's time for an entry; 0: not known yet. */
    struct trp_worker_commit *commit; /* NULL: no verdicts wait for the parent's commit. */
} trp_worker_t;

troupe_err_t trp_worker_init(trp_worker_t *worker, troupe_node_t *node, const troupe_consumer_options_t *options);
/* On the worker's thread or dispatcher, before its first FETCH. ENOMEM, ESTOPPED. */
troupe_err_t trp_worker_start(trp_worker_t *worker);
void trp_worker_fini(trp_worker_t *worker);

/* As troupe_consumer_run, but the worker leaves the consumer's stored options alone, and obeys the stored timeout.
 * With `confirm`, `fn` only passes the entries of a batch on, and their verdicts count once they are confirmed. If
 * `confirm` fails, the others are given back, and the worker ends. */
troupe_err_t trp_worker_run_as_stored(troupe_node_t *node, const troupe_consumer_options_t *options,
                                      uint32_t timeout_ms, troupe_entry_fn fn, trp_worker_confirm_fn confirm,
                                      void *context);

/* The worker's next FETCH, which points into the worker. If the worker is ending, it asks for no entries. */
trp_durable_frame_t trp_worker_frame(const trp_worker_t *worker, uint64_t wait_ms);
/* The same, for a FETCH that is sent now. The first one with verdicts waits for no entry, so its time is that of a round
 * trip. */
trp_durable_frame_t trp_worker_next_request(trp_worker_t *worker, uint64_t wait_ms);

/* The verdicts have arrived, so the next FETCH is a new one. May shorten the batch's timeout. */
void trp_worker_note_answer(trp_worker_t *worker, trp_durable_batch_t *batch);

/* A single entry may be a slow job, so the worker asks for a lease on it. The topic cannot make one by itself, because its
 * answer may never arrive. False: the answer does not have exactly one entry. */
bool trp_worker_make_receipt(const trp_worker_t *worker, trp_view_t entries, trp_durable_frame_t *ret_frame);

uint64_t trp_worker_batch_ns(const trp_worker_t *worker);
/* How much longer the handlers may take before the rest of the batch goes back. `worker` may be NULL. */
uint64_t trp_worker_time_left(const trp_worker_t *worker);
/* Slow entries go one by one, so that no worker holds a backlog while others are idle. A batch at most doubles,
 * because a few quick entries say little about the next ones. */
void trp_worker_size_next_batch(trp_worker_t *worker);

/* If this number rises, the database may have lost the entries that were fetched before. */
uint64_t trp_worker_rollback(troupe_node_t *node);

/* Whether a stop or a leave of the node has begun. */
bool trp_worker_is_node_stopping(const trp_worker_t *worker);

/* The verdict on the running entry, which has failed with `error`. The verdict points into `attempt`. */
trp_durable_settlement_t trp_worker_failure(const trp_durable_try_t *attempt, troupe_err_t error);

/* The same for a handler that has succeeded. A refused result still fails the job. */
trp_durable_settlement_t trp_worker_success(const trp_durable_try_t *attempt);

/* How the handling of a batch has ended. In each case, some entries may be left without a verdict. */
typedef enum trp_worker_outcome {
    TRP_WORKER_GOES_ON, /* The worker fetches its next batch. */
    TRP_WORKER_ENDS,    /* The callback has ended the worker. */
    TRP_WORKER_LACKS_MEMORY,
    TRP_WORKER_NODE_STOPS,
    TRP_WORKER_HELD, /* Only for an actor: an entry's handler has held it, and the rest of the batch may follow. */
} trp_worker_outcome_t;

/* Calls `fn` for the entries, and appends the verdicts. An entry without a verdict is delivered again. A slow worker
 * leaves the rest of its batch, so that its verdicts arrive in time. `worker` is NULL for a batch that was forwarded to
 * another dispatcher. */
trp_worker_outcome_t trp_worker_handle(troupe_node_t *node, const trp_durable_batch_t *batch, trp_worker_t *worker,
                                       trp_durable_delivery_t *delivery, trp_buf_t *verdicts);

#endif
