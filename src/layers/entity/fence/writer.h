/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The writer: the one thread of a node that uses the store. It commits what entities write, keeps the lease, and runs
 * their reads. src/layers/entity/README.md has the rules of the fence.
 *
 *     dispatchers --append--> queue --one batch at a time--> store
 *                 <--task---- confirmed position
 *
 * Each append gets a *position*. Its upper bits are the *generation*, which rises when another node has ended this
 * writer. What was appended in an earlier generation may or may not be stored.
 *
 * Thread rule: any thread, unless a function says otherwise. */

#ifndef TROUPE_ENTITY_FENCE_WRITER_H
#define TROUPE_ENTITY_FENCE_WRITER_H

#include <troupe/entity.h>

#include "base/map.h"
#include "entity/fence/read.h"
#include "entity/fence/status.h"

/* Loads the engine, tries to open the store, and starts the thread. An unreachable server is not an error. After any
 * other failure, the log and `problem` give the reason. */
troupe_err_t trp_writer_start(const trp_writer_options_t *options, trp_writer_t **ret_writer,
                              char problem[TROUPE_STORE_PROBLEM_SIZE]);
/* Commits what is queued, until the deadline, frees all shards and joins the thread. NULL is allowed. */
void trp_writer_stop(trp_writer_t *writer, uint64_t deadline_ns);
/* After the stop, and after the dispatchers have ended. */
void trp_writer_destroy(trp_writer_t **writer_p);

/* Queues rows (rows.h) that must be stored together, unless the generation has ended. `owner` is the id of the
 * entity's actor, or 0. ENOMEM, ETOOBIG. */
troupe_err_t trp_writer_append(trp_writer_t *writer, uint32_t dispatcher, uint64_t owner, uint64_t generation,
                               trp_view_t rows, uint64_t *ret_position);
/* Gives the dispatcher the rejections (status.h) of its entities, by owner. It must fail those entities at once, and
 * before it acts on a position that was confirmed earlier. */
trp_map_t trp_writer_take_rejections(trp_writer_t *writer, uint32_t dispatcher);
/* The turn that the writer's row has reached. `ret_id` gets 0 if no batch of this generation has landed. */
uint64_t trp_writer_turn(trp_writer_t *writer, uint64_t *ret_id);
/* The last write that this node may have confirmed. */
trp_last_write_t trp_writer_last_write(trp_writer_t *writer);
/* Takes the buffer over, which holds the members' trp_last_write_t for that value of `asked_round`. */
void trp_writer_take_last_writes(trp_writer_t *writer, uint64_t round, trp_buf_t writes);
/* Takes the read over. */
void trp_writer_read(trp_writer_t *writer, uint32_t dispatcher, trp_read_t *read);
/* For a thread that waits for a read no longer. The read is destroyed, now or later. */
void trp_writer_abandon(trp_writer_t *writer, trp_read_t *read);

/* Lifts the stored stop, and lets a writer that has failed begin again. */
void trp_writer_resume(trp_writer_t *writer);

/* Names the nodes whose writers must not be ended. No writer is ended before the first call. ENOMEM. */
troupe_err_t trp_writer_spare(trp_writer_t *writer, const uint64_t *nodes, size_t len);

/* Blocks the caller, which gets an engine of its own. The errors of troupe_store_backup, whose reason is in `problem`;
 * ECANCELED. `writer` may be NULL. */
troupe_err_t trp_writer_backup(const trp_writer_t *writer, const char *path, troupe_store_cancel_fn is_cancelled,
                               void *context, char problem[TROUPE_STORE_PROBLEM_SIZE]);

/* Makes another engine follow the writer's choice of server, if both can. On that engine's thread, and before the
 * writer's stop. */
void trp_writer_lead(const trp_writer_t *writer, troupe_store_t *follower);

void trp_writer_info(trp_writer_t *writer, troupe_store_info_t *ret_info);

/* Looks at the other writers at once. The wait for a takeover counts from the first look that shows a writer's last turn. */
void trp_writer_look_now(trp_writer_t *writer);

/* The first call begins the check of loss/recheck.h. False until it has ended, and while a stop stands. */
bool trp_writer_has_members_writes(trp_writer_t *writer);

#endif
