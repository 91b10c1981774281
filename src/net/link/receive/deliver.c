/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Giving frames and bulk bodies to dispatchers, and delivering what is in them. */

#include "net/link/receive/deliver.h"

#include <string.h>

#include "actor/api/mailbox.h"
#include "base/assert.h"
#include "base/clock.h"
#include "base/copy.h"
#include "base/memory.h"
#include "base/tsan.h"
#include "net/link/peer/credit.h"
#include "net/link/receive/envelope_in.h"
#include "net/link/receive/frame_scan.h"
#include "net/link/socket/zmq_calls.h"

/* Envelopes delivered between two runs of their receivers, and how long these may take a frame. */
#define DELIVER_GROUP 32u
#define DELIVER_SLICE_NS (UINT64_C(100) * TRP_NS_PER_US)

static void deliver_bulk_fini(trp_deliver_bulk_t *bulk);
static bool received_done(trp_received_t *received);
static void received_give_back(trp_received_t *received);

/* ---- what needs a closer look ---------------------------------------------------------------- */

/* A publish that is for this dispatcher alone: whether it is taken shows here and now. */
static void deliver_placed_slowly(trp_outbox_t *outbox, trp_envelope_in_t *incoming,
                                  trp_envelope_t *envelope)
{
    const trp_link_topic_hooks_t *hooks = &outbox->link->topics;
    envelope->kind = TRP_ENVELOPE_TOPIC;
    envelope->target = trp_frame_scan_placed_topic(envelope->target);
    incoming->is_first = true;
    if (!trp_envelope_in_deliver(outbox, incoming) && hooks->unwanted != NULL) {
        const trp_link_topic_in_t in = trp_envelope_in_topic(incoming);
        hooks->unwanted(hooks->context, outbox->d, &in);
    }
}

/* An envelope that does not go straight into one mailbox. */
static TRP_NOINLINE void deliver_other(trp_outbox_t *outbox, trp_received_t *received,
                                       trp_publish_count_t *tally, trp_view_t bytes)
{
    trp_envelope_t envelope;
    trp_view_t body;
    /* The link thread has checked it, and gives answers for callers itself. */
    if (trp_wire_take_envelope(&bytes, &envelope, &body) != TROUPE_OK ||
        trp_frame_scan_is_answer(envelope.kind, envelope.flags, envelope.type, envelope.target)) {
        return;
    }
    trp_dispatcher_t *d = outbox->d;
    bool is_first = received->first == d->index;
    trp_envelope_in_t incoming = {.uid = received->peer->uid,
                                  .peer = received->peer,
                                  .envelope = &envelope,
                                  .body = body,
                                  .is_first = is_first};
    if (envelope.kind == TRP_ENVELOPE_PLACED) {
        deliver_placed_slowly(outbox, &incoming, &envelope);
    } else if (envelope.kind == TRP_ENVELOPE_TOPIC) {
        incoming.is_alone = tally->len >= TRP_SEEN_LEN_MAX;
        incoming.frame = incoming.is_alone ? NULL : received;
        incoming.number = tally->len;
        trp_publish_count_add(tally, trp_envelope_in_deliver(outbox, &incoming));
    } else if (((envelope.kind == TRP_ENVELOPE_USER || envelope.kind == TRP_ENVELOPE_SYSTEM) &&
                trp_frame_scan_index(envelope.target, d->runtime->len) == d->index)) {
        (void)trp_envelope_in_deliver(outbox, &incoming);
    } else if (envelope.kind == TRP_ENVELOPE_VOID && is_first) {
        trp_drop_new(d, TRP_RECEIVED, (troupe_drop_t)envelope.type, troupe_ref_none(),
                     trp_envelope_in_sender(&incoming), 0);
    }
}

/* ---- what goes straight into one mailbox ----------------------------------------------------- */

/* A cell for a message of another node, as trp_deliver_user makes it, without its choices: most of a
 * link's messages go this way. NULL without memory. */
static inline trp_message_t *deliver_cell(trp_dispatcher_t *d, uint64_t uid, const uint8_t *at,
                                          uint64_t target)
{
    size_t size = trp_load_le32(at);
    trp_message_t *message = trp_message_take(&d->pool, 1, size, false);
    if (TRP_UNLIKELY(message == NULL)) {
        return NULL;
    }
    message->flags = TRP_MESSAGE_FOREIGN;
    message->type = trp_load_le16(at + 6);
    message->target = target;
    message->sender = trp_load_le64(at + 16);
    trp_message_extension(message)[0] = uid;
    trp_copy(trp_message_extension(message) + 1, at + TRP_WIRE_ENVELOPE_SIZE, size);
    return message;
}

static inline bool deliver_message(trp_dispatcher_t *d, uint64_t uid, const uint8_t *at)
{
    trp_message_t *message = deliver_cell(d, uid, at, trp_load_le64(at + 8));
    if (TRP_UNLIKELY(message == NULL)) {
        return false;
    }
    trp_balance_enter(d, TRP_USER, TRP_RECEIVED);
    trp_deliver_set_source(d, uid);
    trp_deliver(d, message);
    trp_deliver_set_source(d, 0);
    return true;
}

/* Whether an actor's mailbox would drop a message or limit its sender. The pub/sub module then delivers it,
 * so that the dead letter or the notice names the topic. */
static inline bool deliver_is_refused(const troupe_actor_t *cell)
{
    return TRP_UNLIKELY(!trp_mailbox_is_plain(cell)) &&
           ((cell->flags & (TRP_CELL_STOPPING | TRP_CELL_CONGESTED)) != 0 ||
            trp_mailbox_is_full(cell));
}

/* A publish whose only subscriber here takes it as it is. */
static inline bool deliver_publish(trp_outbox_t *outbox, uint64_t uid, const uint8_t *at)
{
    const trp_link_topic_hooks_t *hooks = &outbox->link->topics;
    trp_dispatcher_t *d = outbox->d;
    uint32_t topic = trp_frame_scan_placed_topic(trp_load_le64(at + 8));
    uint64_t target = hooks->direct != NULL ? hooks->direct(hooks->context, d, topic) : 0;
    troupe_actor_t *cell = target != 0 ? trp_cell_find(d, target) : NULL;
    if (TRP_UNLIKELY(cell == NULL) || deliver_is_refused(cell)) {
        return false;
    }
    trp_message_t *message = deliver_cell(d, uid, at, target);
    if (TRP_UNLIKELY(message == NULL)) {
        return false;
    }
    trp_balance_enter(d, TRP_USER, TRP_RECEIVED);
    trp_balance_take(d, TRP_USER);
    trp_balance_enter(d, TRP_USER, TRP_MADE);
    trp_mailbox_append(d, cell, message);
    return true;
}

/* The kinds that name one dispatcher in the highest byte of their target, when they have no flags. */
static inline bool deliver_is_addressed(uint32_t kind_word)
{
    uint32_t kind = kind_word & 0xffffu;
    return kind == trp_wire_kind_word(TRP_ENVELOPE_USER, 0, 0) ||
           kind == trp_wire_kind_word(TRP_ENVELOPE_PLACED, 0, 0);
}

/* An addressed envelope of this dispatcher, from somebody, whose bytes go into a cell as they are. False:
 * nothing was done. */
static inline bool deliver_quickly(trp_outbox_t *outbox, uint64_t uid, const uint8_t *at)
{
    size_t size = trp_load_le32(at);
    troupe_type_t type = {trp_load_le16(at + 6)};
    if (TRP_UNLIKELY(outbox->holds.len > 0 || size > TRP_ENVELOPE_IN_INLINE_MAX ||
                     trp_load_le64(at + 16) == 0 ||
                     !trp_types_fits(outbox->d->types, type, size))) {
        return false;
    }
    return at[4] == TRP_ENVELOPE_PLACED ? deliver_publish(outbox, uid, at)
                                        : deliver_message(outbox->d, uid, at);
}

/* ---- frames on a dispatcher ------------------------------------------------------------------ */

/* When receivers run while a frame is delivered. */
typedef struct deliver_pace {
    uint32_t len; /* Envelopes delivered. */
    bool is_over; /* The slice: the rest of the frame waits in mailboxes. */
    uint64_t end_ns;
} deliver_pace_t;

static void deliver_frame(trp_outbox_t *outbox, trp_received_t *received)
{
    trp_dispatcher_t *d = outbox->d;
    trp_publish_count_t tally = {&received->seen, 0, 0};
    deliver_pace_t pace = {0, false, 0};
    const uint8_t *at = received->data + TRP_WIRE_FRAME_SIZE;
    const uint8_t *end = received->data + received->size;
    const uint64_t uid = received->peer->uid;
    while (at < end) {
        uint32_t size = trp_load_le32(at);
        uint32_t word = trp_load_le32(at + 4);
        size_t whole = trp_wire_envelope_size((uint8_t)(word >> 8), size);
        bool is_addressed = deliver_is_addressed(word);
        if (is_addressed && trp_id_dispatcher(trp_load_le64(at + 8)) != d->index) {
            at += whole;
            continue;
        }
        if (TRP_UNLIKELY(!is_addressed || !deliver_quickly(outbox, uid, at))) {
            deliver_other(outbox, received, &tally, trp_view_make(at, whole));
        }
        if (++pace.len % DELIVER_GROUP == 0 && !pace.is_over) {
            /* The receivers run now, so that their messages are reused while they are in the cache. */
            pace.is_over = !trp_dispatcher_yield(d, DELIVER_GROUP, DELIVER_SLICE_NS, &pace.end_ns);
        }
        at += whole;
    }
    trp_publish_count_end(&tally);
}

/* ---- what nobody has taken ------------------------------------------------------------------- */

/* All dispatchers are done with the frame: publishes that came to none of them are counted. Such a
 * dispatcher's subscriber has left since the frame was given to it. */
static void deliver_unseen(trp_outbox_t *outbox, const trp_received_t *received)
{
    const trp_link_topic_hooks_t *hooks = &outbox->link->topics;
    if (TRP_LIKELY(trp_seen_has_all(&received->seen)) || hooks->unwanted == NULL) {
        return;
    }
    trp_view_t rest =
        trp_view_make(received->data + TRP_WIRE_FRAME_SIZE, received->size - TRP_WIRE_FRAME_SIZE);
    trp_envelope_t envelope;
    trp_view_t body;
    uint32_t at = 0;
    while (at < received->seen.len &&
           trp_wire_take_envelope(&rest, &envelope, &body) == TROUPE_OK) {
        if (envelope.kind == TRP_ENVELOPE_TOPIC && !trp_seen_has(&received->seen, at++)) {
            const trp_envelope_in_t incoming = {
                .uid = received->peer->uid, .envelope = &envelope, .body = body};
            const trp_link_topic_in_t in = trp_envelope_in_topic(&incoming);
            hooks->unwanted(hooks->context, outbox->d, &in);
        }
    }
}

/* Tasks. The payloads: a pointer to a trp_received_t; a trp_deliver_bulk_t. */
static void deliver_on_frame(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_received_t *received = TRP_PAYLOAD(trp_received_t *, payload, size);
    trp_outbox_t *outbox = trp_outbox_of(d);
    if (TRP_LIKELY(outbox != NULL)) {
        deliver_frame(outbox, received);
    }
    if (received_done(received)) {
        if (outbox != NULL) {
            deliver_unseen(outbox, received);
        }
        received_give_back(received);
    }
}

/* ---- bulk bodies on a dispatcher ------------------------------------------------------------- */

static void deliver_on_bulk(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_deliver_bulk_t bulk = TRP_PAYLOAD(trp_deliver_bulk_t, payload, size);
    trp_outbox_t *outbox = trp_outbox_of(d);
    if (outbox != NULL) {
        trp_reorder_entry_t *hold = trp_reorder_end(&outbox->holds, bulk.peer->uid, bulk.bulk_id);
        if (hold != NULL) {
            trp_envelope_in_end_hold(outbox, hold, bulk.body);
        } else {
            trp_reorder_arrive(&outbox->holds, bulk.peer->uid, bulk.bulk_id, bulk.body);
        }
    }
    deliver_bulk_fini(&bulk);
}

/* ---- from the link thread to dispatchers ----------------------------------------------------- */

/* The link thread's side of delivery: giving frames to dispatchers and taking them back. */

/* Of the window: so many released bytes are worth waking the link thread. */
#define DISPATCH_WAKE_SHARE 4u
/* Messages up to this size may share a block with others: ZeroMQ reads as much of a connection at once. */
#define DISPATCH_COPY_MAX 8192u

/* ---- received frames ------------------------------------------------------------------------- */

/* A dispatcher is done with a frame. True: all are, and the caller gives it back. Any thread. */
static bool received_done(trp_received_t *received)
{
    return trp_refs_drop(&received->refs);
}

static void received_give_back(trp_received_t *received)
{
    trp_link_t *link = received->link;
    if (TRP_UNLIKELY(received->objects.items != NULL)) {
        trp_object_row_fini(&received->objects);
    }
    uint64_t mark = link->window / DISPATCH_WAKE_SHARE;
    uint64_t credit = received->credit;
    uint64_t before = atomic_fetch_add_explicit(&received->peer->due, credit, memory_order_relaxed);
    if (before + credit >= mark) {
        trp_work_queue_push(&link->work_queue, &received->item);
    } else {
        trp_work_queue_put(&link->work_queue, &received->item);
    }
}

/* What a frame without credit counts for. */
static size_t received_cost(const trp_received_t *received)
{
    return sizeof(*received) + received->size;
}

static trp_received_t *received_take(trp_link_t *link)
{
    trp_received_t *received = link->received_free;
    if (received != NULL) {
        link->received_free = received->next_free;
        return received;
    }
    return trp_alloc_aligned(TRP_CACHE_LINE, sizeof(*received));
}

static void received_put(trp_link_t *link, trp_received_t *received)
{
    received->next_free = link->received_free;
    link->received_free = received;
}

void trp_deliver_returned(trp_link_t *link, trp_received_t *received)
{
    trp_peer_t *peer = received->peer;
    atomic_fetch_sub_explicit(&peer->due, received->credit, memory_order_relaxed);
    if (received->credit > 0) {
        trp_credit_released(link, peer, received->session_id, received->credit);
    } else {
        trp_credit_let_go(peer, received_cost(received));
    }
    trp_ids_in_frame_returned(&peer->numbers, received->turn);
    (void)zmq_msg_close(&received->message);
    trp_peer_unref(&received->peer);
    TRP_ASSERT(link->received_out > 0);
    link->received_out--;
    received_put(link, received);
}

void trp_deliver_fini(trp_link_t *link)
{
    TRP_ASSERT(link->received_out == 0);
    while (link->received_free != NULL) {
        trp_received_t *received = link->received_free;
        link->received_free = received->next_free;
        trp_free(received);
    }
}

/* ---- giving --------------------------------------------------------------------------------- */

static uint32_t mask_len(const uint64_t mask[TRP_LINK_MASK_WORDS])
{
    uint32_t len = 0;
    for (uint32_t word = 0; word < TRP_LINK_MASK_WORDS; word++) {
        len += (uint32_t)__builtin_popcountll(mask[word]);
    }
    return len;
}

static void dispatch_free(trp_link_t *link, trp_message_t *first)
{
    while (first != NULL) {
        trp_message_t *next = first->next;
        trp_message_free(&link->pool, first);
        first = next;
    }
}

/* Makes the tasks for all dispatchers in the mask before any is sent: all or none. */
static trp_message_t *dispatch_make(trp_link_t *link, const uint64_t mask[TRP_LINK_MASK_WORDS],
                                    const trp_task_t *task)
{
    trp_message_t *first = NULL;
    for (uint32_t left = mask_len(mask); left > 0; left--) {
        trp_message_t *message = trp_task_make(&link->pool, task);
        if (message == NULL) {
            dispatch_free(link, first);
            return NULL;
        }
        message->next = first;
        first = message;
    }
    return first;
}

/* Priority publishes take the injector, which passes the frames that wait in the channel. */
static void dispatch_put(trp_link_t *link, const uint64_t mask[TRP_LINK_MASK_WORDS],
                         trp_message_t *first, bool is_priority)
{
    for (uint32_t word = 0; word < TRP_LINK_MASK_WORDS; word++) {
        for (uint64_t bits = mask[word]; bits != 0; bits &= bits - 1) {
            trp_message_t *message = first;
            first = message->next;
            uint32_t index = word * 64u + (uint32_t)__builtin_ctzll(bits);
            message->target = trp_id_make(index, TRP_SLOT_DISPATCHER, 0);
            if (TRP_UNLIKELY(is_priority)) {
                trp_runtime_inject(link->runtime, message);
            } else {
                (void)trp_channel_set_put(&link->channel_set, index, message);
            }
        }
    }
    TRP_ASSERT(first == NULL);
}

/* A dispatcher has ended before it came to the frame. */
static void dispatch_abandon_frame(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    trp_received_t *received = TRP_PAYLOAD(trp_received_t *, payload, size);
    if (received_done(received)) {
        received_give_back(received);
    }
}

/* Takes over a frame for which no credit is given back: what it takes of the memory is counted instead. A
 * small one is copied, as it would keep the whole block that ZeroMQ has read it into. */
static void received_hold(trp_received_t *received, zmq_msg_t *message)
{
    size_t size = zmq_msg_size(message);
    if (size <= DISPATCH_COPY_MAX && zmq_msg_init_size(&received->message, size) == 0) {
        memcpy(zmq_msg_data(&received->message), zmq_msg_data(message), size);
    } else {
        (void)zmq_msg_init(&received->message);
        (void)zmq_msg_move(&received->message, message);
    }
    received->credit = 0;
    received->size = (uint32_t)size;
    trp_credit_hold(received->peer, received_cost(received));
}

/* Takes over a frame whose bytes are given back as credit. */
static void received_lend(trp_received_t *received, zmq_msg_t *message)
{
    (void)zmq_msg_init(&received->message);
    (void)zmq_msg_move(&received->message, message);
    received->size = (uint32_t)zmq_msg_size(&received->message);
    received->credit = received->size;
}

troupe_err_t trp_deliver_post_frame(trp_link_t *link, trp_peer_t *peer, trp_lane_t lane,
                                    zmq_msg_t *message, const trp_frame_scan_t *scan)
{
    const uint64_t *mask = scan->mask;
    TRP_ASSERT(mask_len(mask) > 0);
    trp_received_t *received = received_take(link);
    if (received == NULL) {
        return TROUPE_ENOMEM;
    }
    const trp_task_t task = {deliver_on_frame, dispatch_abandon_frame, &received, sizeof(received)};
    trp_message_t *tasks = dispatch_make(link, mask, &task);
    if (tasks == NULL) {
        received_put(link, received);
        return TROUPE_ENOMEM;
    }
    received->item = (trp_work_item_t){NULL, TRP_WORK_ITEM_RECEIVED};
    atomic_store_explicit(&received->refs, mask_len(mask), memory_order_relaxed);
    received->link = link;
    received->peer = trp_peer_ref(peer);
    received->session_id = peer->session.id;
    received->turn = trp_ids_in_frame_posted(&peer->numbers);
    received->first = trp_frame_scan_first(mask);
    trp_seen_init(&received->seen, scan->topics);
    received->objects = (trp_object_row_t){NULL, received->seen.len};
    if (TRP_LIKELY(lane == TRP_LANE_ORDINARY)) {
        received_lend(received, message);
    } else {
        received_hold(received, message);
    }
    trp_zmq_isolate(&received->message);
    received->data = zmq_msg_data(&received->message);
    link->received_out++;
    dispatch_put(link, mask, tasks, lane == TRP_LANE_CONTROL && scan->has_publishes);
    return TROUPE_OK;
}

/* ---- bulk bodies ----------------------------------------------------------------------------- */

/* A dispatcher has taken it, or never will. Any thread. */
static void deliver_bulk_fini(trp_deliver_bulk_t *bulk)
{
    trp_body_unref(bulk->body);
    trp_credit_bulk_taken(bulk->peer, bulk->share);
    trp_peer_unref(&bulk->peer);
}

static void dispatch_abandon_bulk(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    trp_deliver_bulk_t bulk = TRP_PAYLOAD(trp_deliver_bulk_t, payload, size);
    deliver_bulk_fini(&bulk);
}

void trp_deliver_post_bulk(trp_link_t *link, trp_peer_t *peer, uint64_t bulk_id, trp_body_t *body,
                           const uint64_t mask[TRP_LINK_MASK_WORDS])
{
    uint32_t len = mask_len(mask);
    uint64_t share = body != NULL && len > 0 ? body->size / len : 0;
    const trp_deliver_bulk_t bulk = {peer, bulk_id, body, share};
    const trp_task_t task = {deliver_on_bulk, dispatch_abandon_bulk, &bulk, sizeof(bulk)};
    for (uint32_t i = 0; i < len; i++) {
        (void)trp_peer_ref(peer);
        (void)(body != NULL ? trp_body_ref(body) : NULL);
    }
    trp_credit_bulk_waits(peer, share * len);
    if (trp_task_retry_post(&link->task_retry, mask, &task) == TROUPE_OK) {
        return;
    }
    TRP_LOG_LIMITED(link->log, &link->log_limit, link->now, TROUPE_LOG_LINK, TROUPE_LOG_ERROR,
                    "link.bulk.lost", "bulk=%llu", (unsigned long long)bulk_id);
    for (uint32_t i = 0; i < len; i++) {
        trp_deliver_bulk_t lost = bulk;
        deliver_bulk_fini(&lost);
    }
}
