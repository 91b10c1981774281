/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Rounds: frames that leave together, and their way to the members of all parts. */

#include <string.h>

#include "actor/delivery/deliver.h"
#include "base/assert.h"
#include "base/clock.h"
#include "net/gateway/limits.h"
#include "net/gateway/output/audience.h"
#include "net/gateway/output/writer.h"

/* A round's bytes, with what is before them in the block: the pool's largest block is a round. */
#define BATCH_SIZE ((size_t)TRP_POOL_BLOCK_MAX - sizeof(trp_body_t))

/* A round on its way to another dispatcher. */
typedef struct batch_task {
    troupe_audience_t *audience; /* Reference. */
    trp_batch_t round;           /* With a reference of the body. */
} batch_task_t;

/* ---- to members ------------------------------------------------------------------------------ */

/* Frames wait aside, each with its key. Returns how many it took. */
static uint32_t member_put_aside(trp_gateway_session_t *session, const trp_batch_t *round)
{
    const uint8_t *bytes = trp_body_bytes(round->body);
    size_t begin = 0;
    uint32_t taken = 0;
    for (uint32_t i = 0; i < round->frames; i++) {
        const trp_batch_key_t *key = trp_batch_key(round, i);
        trp_view_t frame = trp_view_make(bytes + begin, key->end - begin);
        taken += trp_writer_put_framed(session, key->key, frame) == TROUPE_OK ? 1 : 0;
        begin = key->end;
    }
    return taken;
}

static uint32_t member_put(trp_gateway_session_t *session, const trp_batch_t *round)
{
    if (session->transport->put_round != NULL) {
        return session->transport->put_round(session, round);
    }
    if (round->notes == TRP_BATCH_KEYS && trp_gateway_session_lags(session)) {
        return member_put_aside(session, round);
    }
    troupe_err_t err = trp_writer_put_frames(session, round->body, round->frames);
    return err == TROUPE_OK ? round->frames : 0;
}

/* Datagrams leave with all others of their acceptor; nobody but its socket can say that a client is behind. */
static void member_leave(trp_membership_t *member, bool is_last)
{
    trp_gateway_session_t *session = member->session;
    if (session->transport->put_round != NULL) {
        trp_audience_measure(member);
    } else if (is_last && session->shard->current != session) {
        trp_writer_flush(session);
    } else { /* Whose input is being handled sends at the end of that. */
        (void)trp_writer_leave(session, TROUPE_OK);
    }
}

static void member_give(trp_membership_t *member, const trp_batch_t *round, bool is_last)
{
    trp_audience_part_t *part = member->part;
    uint32_t taken = member_put(member->session, round);
    trp_audience_count(&part->deliveries, taken);
    if (taken < round->frames) {
        trp_audience_count(&part->dropped, round->frames - taken);
    }
    if (taken > 0) {
        member_leave(member, is_last);
    }
}

static void part_deliver(trp_audience_part_t *part, const trp_batch_t *round, bool is_last)
{
    /* Here, so that it is not counted anew for each member. */
    if (trp_body_enter_output(round->body)) {
        trp_output_memory_look(&part->shard->memory);
    }
    TRP_LIST_FOREACH_SAFE (at, &part->members) {
        member_give(TRP_CONTAINER_OF(at, trp_membership_t, link), round, is_last);
    }
    trp_body_leave_output(round->body);
}

/* ---- to other dispatchers -------------------------------------------------------------------- */

static void batch_release(batch_task_t *task)
{
    trp_body_unref(task->round.body);
    trp_audience_unref(task->audience);
}

static void batch_arrive(trp_dispatcher_t *d, void *payload, size_t size)
{
    batch_task_t *task = payload;
    TRP_ASSERT(size == sizeof(*task));
    if (trp_gateway_shard_of(d) != NULL) {
        uint64_t began = trp_clock_now();
        part_deliver(trp_audience_part(task->audience, d), &task->round, true);
        atomic_store_explicit(&task->audience->write_ns, trp_clock_now() - began,
                              memory_order_relaxed);
        trp_audience_arrived(task->audience, d, task->round.body->size);
    }
    batch_release(task);
}

/* The node ends. */
static void batch_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    (void)size;
    batch_release(payload);
}

static void batch_post(trp_audience_part_t *from, const trp_batch_t *round)
{
    size_t size = round->body->size;
    trp_dispatcher_t *d = from->shard->d;
    troupe_audience_t *audience = from->audience;
    for (uint32_t i = 0; i < audience->parts_len; i++) {
        uint32_t members =
            atomic_load_explicit(&audience->parts[i].members_len, memory_order_relaxed);
        if (i == d->index || members == 0) {
            continue;
        }
        batch_task_t task = {trp_audience_ref(audience), *round};
        (void)trp_body_ref(round->body);
        const trp_task_t post = {batch_arrive, batch_abandon, &task, sizeof(task)};
        atomic_fetch_add(&audience->underway_size, size);
        if (trp_dispatcher_post_task(d, i, &post) != TROUPE_OK) {
            trp_audience_count(&from->dropped, (uint64_t)round->frames * members);
            trp_audience_arrived(audience, d, size); /* It is no longer under way. */
            batch_release(&task);
        }
    }
}

/* ---- a round --------------------------------------------------------------------------------- */

/* Takes the body over. */
static void batch_leave(trp_audience_part_t *part, const trp_batch_t *round, bool is_last)
{
    round->body->size = round->size;
    part_deliver(part, round, is_last);
    batch_post(part, round);
    trp_body_unref(round->body);
}

static void batch_seal(trp_audience_part_t *part, bool is_last)
{
    const trp_batch_t round = part->round;
    if (round.body != NULL) {
        part->round.body = NULL;
        batch_leave(part, &round, is_last);
    }
}

/* The end of a turn. */
static void batch_on_turn(trp_gateway_outbox_t *outbox)
{
    trp_audience_part_t *part = TRP_CONTAINER_OF(outbox, trp_audience_part_t, outbox);
    batch_seal(part, true);
    trp_audience_unref(part->audience);
}

/* The shard ends before the turn. */
static void batch_on_drop(trp_gateway_outbox_t *outbox)
{
    trp_audience_part_t *part = TRP_CONTAINER_OF(outbox, trp_audience_part_t, outbox);
    if (part->round.body != NULL) {
        trp_body_unref(part->round.body);
        part->round.body = NULL;
    }
    trp_audience_unref(part->audience);
}

void trp_audience_settle(trp_audience_part_t *part)
{
    batch_seal(part, false);
}

static void batch_send_soon(trp_audience_part_t *part)
{
    if (!trp_list_is_linked(&part->outbox.link)) {
        part->outbox.send = batch_on_turn;
        part->outbox.drop = batch_on_drop;
        (void)trp_audience_ref(part->audience);
        trp_gateway_shard_gather(
            part->shard, &part->outbox,
            atomic_load_explicit(&part->audience->write_ns, memory_order_relaxed));
    }
}

static trp_batch_t batch_new(const trp_audience_part_t *part, trp_batch_notes_t notes, size_t size)
{
    return (trp_batch_t){.body = trp_body_new(part->shard->d->channel_set.pool.depot, size, false),
                         .notes = notes};
}

static void batch_add(trp_batch_t *round, const uint64_t *key, const trp_parts_t *parts,
                      size_t size)
{
    uint8_t *to = trp_output_copy(round->body->data + round->size, parts->head);
    to = trp_output_copy(to, parts->body);
    (void)trp_output_copy(to, parts->tail);
    trp_batch_note(round, key, size);
}

/* A frame that is larger than a round leaves alone, behind what came before it. */
static troupe_err_t batch_put_large(trp_audience_part_t *part, const uint64_t *key,
                                    const trp_parts_t *parts, size_t size)
{
    size_t aligned = (size + sizeof(uint64_t) - 1) & ~(sizeof(uint64_t) - 1);
    trp_batch_t round = batch_new(part, part->round.notes, aligned + TRP_BATCH_NOTE_SIZE);
    if (round.body == NULL) {
        return TROUPE_EOVERLOAD;
    }
    batch_add(&round, key, parts, size);
    batch_seal(part, false);
    batch_leave(part, &round, false);
    return TROUPE_OK;
}

static troupe_err_t batch_put(trp_audience_part_t *part, const uint64_t *key,
                              const trp_parts_t *parts, size_t size)
{
    if (part->round.body != NULL && size + TRP_BATCH_NOTE_SIZE > trp_batch_room(&part->round)) {
        batch_seal(part, true);
    }
    if (part->round.body == NULL) {
        part->round = batch_new(part, part->round.notes, BATCH_SIZE);
    }
    if (part->round.body == NULL) {
        return TROUPE_EOVERLOAD;
    }
    batch_add(&part->round, key, parts, size);
    batch_send_soon(part);
    return TROUPE_OK;
}

/* A round has notes of one kind. */
static void batch_begin(trp_audience_part_t *part, const uint64_t *key)
{
    const trp_batch_notes_t notes = key != NULL                                  ? TRP_BATCH_KEYS
                                    : trp_audience_has_datagrams(part->audience) ? TRP_BATCH_CUTS
                                                                                 : TRP_BATCH_BARE;
    if (part->round.notes != notes) {
        batch_seal(part, false);
        part->round.notes = notes;
    }
}

troupe_err_t trp_audience_put(trp_audience_part_t *part, const uint64_t *key, trp_view_t body)
{
    uint8_t head[TRP_FRAMER_HEAD_MAX];
    size_t head_size = 0;
    trp_parts_t parts = {.body = body};
    troupe_err_t err =
        trp_framer_wrap(&part->audience->framer, body, head, &head_size, &parts.tail);
    if (err != TROUPE_OK) {
        return err;
    }
    parts.head = trp_view_make(head, head_size);
    size_t size = head_size + body.size + parts.tail.size;
    if (size == 0 && !trp_audience_has_datagrams(part->audience)) {
        return TROUPE_OK; /* In a stream without framing, nothing is nothing. */
    }
    batch_begin(part, key);
    err = size > BATCH_SIZE - TRP_BATCH_NOTE_SIZE ? batch_put_large(part, key, &parts, size)
                                                  : batch_put(part, key, &parts, size);
    if (err == TROUPE_OK) {
        trp_audience_count(&part->frames, 1);
    }
    return err;
}
