/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Giving frames to dispatchers, and delivering what is in them. */

#include "net/link/receive/deliver.h"

#include <string.h>

#include "actor/delivery/deliver.h"
#include "actor/delivery/mailbox.h"
#include "actor/scheduler/activation.h"
#include "base/clock.h"
#include "base/copy.h"
#include "net/link/receive/envelope_in.h"
#include "net/link/receive/frame_scan.h"
#include "net/link/receive/publish_count.h"

/* Envelopes delivered between two runs of their receivers, and how long these may take a frame. */
#define DELIVER_GROUP 32u
#define DELIVER_SLICE_NS (UINT64_C(100) * TRP_NS_PER_US)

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
                trp_frame_scan_index(envelope.target, d->channel_set.runtime->len) == d->index)) {
        (void)trp_envelope_in_deliver(outbox, &incoming);
    } else if (envelope.kind == TRP_ENVELOPE_VOID && is_first) {
        d->user.received++;
        trp_dispatcher_drop(d, (troupe_drop_t)envelope.type, troupe_ref_none(),
                            trp_envelope_in_sender(&incoming), 0, NULL);
    }
}

/* ---- what goes straight into one mailbox ----------------------------------------------------- */

/* A cell for a message of another node, as trp_deliver_user makes it, without its choices: most of a
 * link's messages go this way. NULL without memory. */
static inline trp_message_t *deliver_cell(trp_dispatcher_t *d, uint64_t uid, const uint8_t *at,
                                          uint64_t target)
{
    size_t size = trp_load_le32(at);
    trp_message_t *message = trp_message_take(&d->channel_set.pool, 1, size, false);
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
    d->user.received++;
    trp_deliver(d, message);
    return true;
}

/* Whether an actor's mailbox would drop a message: then the room that knows topics is to see to it, so that
 * the dead letter names the topic. */
static inline bool deliver_is_refused(const troupe_actor_t *cell)
{
    return TRP_UNLIKELY(!trp_mailbox_is_plain(cell)) &&
           ((cell->flags & TRP_CELL_STOPPING) != 0 || trp_mailbox_is_full(cell));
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
    d->user.received++;
    d->user.taken++;
    d->user.made++;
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

/* Lets the receivers of the last few messages run before the next few are delivered, so that their
 * cells are used again while they are in the nearest cache. Not for longer than a slice a frame, and a round's
 * time in all, and not those who are known to be slow: timers and other channels wait meanwhile, and what the
 * receivers send. */
static void deliver_run(trp_dispatcher_t *d, deliver_pace_t *pace)
{
    if (pace->end_ns == 0) {
        trp_time_slice_look(&d->slices);
        pace->end_ns = d->slices.looked + DELIVER_SLICE_NS;
        pace->is_over = d->slices.looked >= d->now + TRP_ROUND_NS;
    }
    for (uint32_t ran = 0; d->run_first != NULL && ran < DELIVER_GROUP && !pace->is_over; ran++) {
        pace->is_over = (d->run_first->flags & TRP_CELL_TIMED) != 0;
        if (TRP_LIKELY(!pace->is_over)) {
            trp_activation_run(d);
        }
    }
    trp_time_slice_look(&d->slices);
    pace->is_over = pace->is_over || d->slices.looked >= pace->end_ns;
}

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
            deliver_run(d, &pace);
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

void trp_deliver_on_frame(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)size;
    trp_received_t *received = NULL;
    memcpy(&received, payload, sizeof(received));
    trp_outbox_t *outbox = trp_outbox_of(d);
    if (TRP_LIKELY(outbox != NULL)) {
        deliver_frame(outbox, received);
    }
    if (trp_received_done(received)) {
        if (outbox != NULL) {
            deliver_unseen(outbox, received);
        }
        trp_received_give_back(received);
    }
}

/* ---- bulk bodies on a dispatcher ------------------------------------------------------------- */

void trp_deliver_on_bulk(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)size;
    trp_deliver_bulk_t bulk;
    memcpy(&bulk, payload, sizeof(bulk));
    trp_outbox_t *outbox = trp_outbox_of(d);
    if (outbox != NULL) {
        trp_reorder_entry_t *hold = trp_reorder_end(&outbox->holds, bulk.peer->uid, bulk.bulk_id);
        if (hold != NULL) {
            trp_envelope_in_end_hold(outbox, hold, bulk.body);
        } else {
            trp_reorder_arrive(&outbox->holds, bulk.peer->uid, bulk.bulk_id, bulk.body);
        }
    }
    trp_deliver_bulk_fini(&bulk);
}
