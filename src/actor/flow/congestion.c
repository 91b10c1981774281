/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Congested mailboxes and their senders. All notices leave from one deferred task, so that none is
 * handled in the middle of an append. */

#include "actor/flow/congestion.h"

#include <string.h>

#include "actor/delivery/mailbox.h"
#include "actor/events.h"
#include "actor/flow/pause.h"
#include "base/memory.h"
#include "base/number.h"
#include "base/table.h"
#include "base/text.h"

/* Weights. The congested mailboxes of a dispatcher share the high watermark, down to the minimum. */
#define CONGESTION_HIGH TRP_BACKLOG_HIGH
#define CONGESTION_MIN (TRP_BACKLOG_HIGH / 16)
/* A dispatcher is slow if its backlog would take so long, by so many laps in a row. One lap is not
 * enough, because the thread may only have lost its processor. */
#define CONGESTION_DELAY_NS (5 * TRP_NS_PER_MS)
#define CONGESTION_SLOW_LAPS 3u
#define CONGESTION_SLOW_LAP_NS (50 * TRP_NS_PER_MS) /* One lap of this length is enough. */
#define CONGESTION_RENEWALS 4u                      /* In the time of one lease. */
#define CONGESTION_SENDERS_MAX (1u << 20)

typedef struct congestion_sender {
    trp_table_entry_t entry; /* By ref. */
    troupe_ref_t ref;        /* The id is 0 for all messages of that node without a sender. */
    struct congestion_sender *next_new;
    size_t topic_size;
    uint8_t topic[];
} congestion_sender_t;

typedef enum congestion_news {
    CONGESTION_NEW_SENDERS,
    CONGESTION_RENEW,
    CONGESTION_RESUME,
    CONGESTION_STALL,
} congestion_news_t;

typedef struct trp_congestion {
    trp_node_link_t link;       /* In the dispatcher's congestions. */
    trp_node_link_t dirty_link; /* In its dirty ones, if it has news. */
    trp_alarm_t alarm;          /* Renews the pauses. */
    troupe_actor_t *cell;       /* NULL: only the last notices are left to send. */
    uint64_t id;
    size_t excluded; /* Its part of the dispatcher's `excluded`. */
    uint64_t progress_at;
    trp_table_t senders;
    congestion_sender_t *first_new; /* Those that have had no notice yet. */
    congestion_news_t news;
    bool is_counted; /* Pausing did not suffice, so its mail counts in the backlog. */
    bool is_stalled;
    bool is_inbox;
    uint32_t taken;   /* By an inbox's readers, at the last look. */
    trp_alarm_t look; /* They tell nobody what they take. */
} trp_congestion_t;

/* The weight of what an inbox has beyond its marks. */
static size_t congestion_excess(const troupe_actor_t *cell)
{
    const trp_backlog_t backlog = trp_mailbox_backlog(cell);
    return (backlog.len - trp_min(backlog.len, TRP_INBOX_MARK_LEN)) * TRP_MESSAGE_WEIGHT +
           backlog.size - trp_min(backlog.size, TRP_INBOX_MARK_SIZE);
}

static size_t congestion_weight(const troupe_actor_t *cell)
{
    if ((cell->flags & TRP_CELL_CONGESTED) != 0 && cell->extra->congestion->is_inbox) {
        return congestion_excess(cell);
    }
    return cell->mail_len * (size_t)TRP_MESSAGE_WEIGHT + cell->mail_size;
}

/* A mailbox with a small bound of its own has asked for drops, and must not reach the watermark. */
static size_t congestion_high(const trp_dispatcher_t *d, const troupe_actor_t *cell)
{
    if ((cell->flags & TRP_CELL_BOUNDED) != 0) {
        return CONGESTION_HIGH;
    }
    size_t share = CONGESTION_HIGH / trp_core(d)->flow.congestions_len;
    return share > CONGESTION_MIN ? share : CONGESTION_MIN;
}

static void congestion_exclude(trp_dispatcher_t *d, trp_congestion_t *congestion, size_t weight)
{
    weight = congestion->is_inbox ? 0 : weight;
    trp_core(d)->flow.excluded += weight - congestion->excluded;
    congestion->excluded = weight;
}

/* ---- notices --------------------------------------------------------------------------------- */

static void congestion_forget_senders(trp_congestion_t *congestion)
{
    TRP_TABLE_FOREACH (entry, &congestion->senders) {
        trp_table_remove(&congestion->senders, entry);
        trp_free(TRP_CONTAINER_OF(entry, congestion_sender_t, entry));
    }
    congestion->first_new = NULL;
}

static void congestion_free(trp_congestion_t *congestion)
{
    congestion_forget_senders(congestion);
    trp_table_fini(&congestion->senders);
    trp_list_remove(&congestion->link);
    trp_free(congestion);
}

static void congestion_notify(trp_dispatcher_t *d, const trp_congestion_t *congestion,
                              const congestion_sender_t *sender, const trp_notice_t *notice)
{
    size_t size = notice->kind == TRP_NOTICE_PAUSE ? sender->topic_size : 0;
    trp_pause_send(d, sender->ref, congestion->id, notice, trp_view_make(sender->topic, size));
}

/* The receiver's path, a space and the topic, escaped. */
static trp_view_t congestion_describe(const trp_congestion_t *congestion,
                                      const congestion_sender_t *sender, troupe_event_t *event)
{
    trp_event_set_path(event, congestion->cell);
    size_t size =
        event->text_size < sizeof(event->text) / 2 ? event->text_size : sizeof(event->text) / 2;
    if (sender->topic_size > 0) {
        event->text[size++] = ' ';
        (void)trp_text_escape(event->text + size, sizeof(event->text) - size, sender->topic,
                              sender->topic_size);
    }
    return trp_view_from_string(event->text);
}

/* This node, and each node with a paused sender, gets one event. */
static void congestion_report_stall(trp_dispatcher_t *d, const trp_congestion_t *congestion)
{
    const trp_notice_t notice = {.kind = TRP_NOTICE_STALLED};
    troupe_event_t event;
    trp_map_t told = {0};
    TRP_TABLE_FOREACH (entry, &congestion->senders) {
        const congestion_sender_t *sender = TRP_CONTAINER_OF(entry, congestion_sender_t, entry);
        trp_view_t text = congestion_describe(congestion, sender, &event);
        if (entry == trp_table_first(&congestion->senders)) {
            trp_events_stalled(d, trp_dispatcher_ref(d, congestion->id), text);
        }
        bool is_told = trp_map_find(&told, sender->ref.node) != NULL;
        (void)!trp_map_put(&told, sender->ref.node, 1);
        trp_pause_send(d, sender->ref, congestion->id, &notice,
                       is_told ? trp_view_make(NULL, 0) : text);
    }
    trp_map_fini(&told);
}

static void congestion_send_news(trp_dispatcher_t *d, trp_congestion_t *congestion)
{
    congestion_news_t news = congestion->news;
    bool is_over = news >= CONGESTION_RESUME;
    trp_notice_t notice = {.kind = is_over ? TRP_NOTICE_RESUME : TRP_NOTICE_PAUSE,
                           .lease_ms = d->runtime->options.stall_ms};
    (void)trp_pause_root(d, congestion->id, &notice);
    if (news == CONGESTION_STALL && congestion->cell != NULL) {
        congestion_report_stall(d, congestion);
    } else if (news != CONGESTION_NEW_SENDERS) {
        TRP_TABLE_FOREACH (entry, &congestion->senders) {
            congestion_notify(d, congestion, TRP_CONTAINER_OF(entry, congestion_sender_t, entry),
                              &notice);
        }
    } else {
        for (const congestion_sender_t *sender = congestion->first_new; sender != NULL;
             sender = sender->next_new) {
            congestion_notify(d, congestion, sender, &notice);
        }
    }
    congestion->first_new = NULL;
    congestion->news = CONGESTION_NEW_SENDERS;
    if (is_over) {
        congestion_forget_senders(congestion);
        trp_alarm_cancel(d, &congestion->alarm);
    }
}

static void congestion_flush(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_dispatcher_core_t *core = trp_core(d);
    (void)payload;
    (void)size;
    while (!trp_list_is_empty(&core->flow.dirty)) {
        trp_congestion_t *congestion =
            TRP_CONTAINER_OF(trp_list_pop_front(&core->flow.dirty), trp_congestion_t, dirty_link);
        congestion_send_news(d, congestion);
        if (congestion->cell == NULL) {
            congestion_free(congestion);
        }
    }
    core->flow.is_flush_deferred = false;
}

/* If the task cannot be made, the next news tries again, at the latest with the next renewal. */
static void congestion_post(trp_dispatcher_t *d, trp_congestion_t *congestion,
                            congestion_news_t news)
{
    trp_dispatcher_core_t *core = trp_core(d);
    congestion->news = news > congestion->news ? news : congestion->news;
    if (!trp_list_is_linked(&congestion->dirty_link)) {
        trp_list_push_back(&core->flow.dirty, &congestion->dirty_link);
    }
    core->flow.is_flush_deferred =
        core->flow.is_flush_deferred || trp_dispatcher_defer(d, congestion_flush) == TROUPE_OK;
}

static void congestion_arm(trp_dispatcher_t *d, trp_congestion_t *congestion)
{
    uint64_t stall_ns = trp_clock_from_ms(d->runtime->options.stall_ms);
    trp_alarm_set(d, &congestion->alarm, d->now + stall_ns / CONGESTION_RENEWALS);
}

/* An actor that waits for another has not stalled. What it waits for has its own deadline. */
static void congestion_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_congestion_t *congestion = TRP_CONTAINER_OF(alarm, trp_congestion_t, alarm);
    const troupe_actor_t *cell = congestion->cell;
    if (cell != NULL && (cell->flags & (TRP_CELL_PARKED | TRP_CELL_PAUSED)) != 0) {
        congestion->progress_at = d->now;
    }
    congestion->is_stalled =
        d->now >= congestion->progress_at + trp_clock_from_ms(d->runtime->options.stall_ms);
    congestion_post(d, congestion, congestion->is_stalled ? CONGESTION_STALL : CONGESTION_RENEW);
    congestion_arm(d, congestion);
}

/* ---- beginning and end ----------------------------------------------------------------------- */

static trp_congestion_t *congestion_of(const troupe_actor_t *cell)
{
    return (cell->flags & TRP_CELL_CONGESTED) != 0 ? cell->extra->congestion : NULL;
}

/* NULL without memory: the mail then goes on counting in the backlog. */
static trp_congestion_t *congestion_begin(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_congestion_t *congestion =
        trp_extra_get(cell) != NULL ? trp_calloc(1, sizeof(*congestion)) : NULL;
    if (congestion == NULL) {
        return NULL;
    }
    congestion->alarm.fn = congestion_on_alarm;
    congestion->cell = cell;
    congestion->id = cell->id;
    trp_list_push_back(&trp_core(d)->flow.congestions, &congestion->link);
    trp_table_init(&congestion->senders, d->uid, CONGESTION_SENDERS_MAX);
    trp_core(d)->flow.congestions_len++;
    cell->extra->congestion = congestion;
    cell->flags |= TRP_CELL_CONGESTED;
    congestion_exclude(d, congestion, congestion_weight(cell));
    return congestion;
}

void trp_congestion_end(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_congestion_t *congestion = congestion_of(cell);
    if (congestion != NULL) {
        congestion_exclude(d, congestion, 0);
        cell->flags &= ~(uint32_t)TRP_CELL_CONGESTED;
        trp_core(d)->flow.congestions_len--;
        congestion->cell = NULL;
        trp_alarm_cancel(d, &congestion->look);
        congestion_post(d, congestion, CONGESTION_RESUME);
    }
}

void trp_congestion_fini(trp_dispatcher_t *d)
{
    while (!trp_list_is_empty(&trp_core(d)->flow.congestions)) {
        congestion_free(TRP_CONTAINER_OF(trp_list_first(&trp_core(d)->flow.congestions),
                                         trp_congestion_t, link));
    }
}

void trp_congestion_lap(trp_dispatcher_t *d, size_t done)
{
    trp_flow_control_t *flow = &trp_core(d)->flow;
    uint64_t lap_ns = d->now - flow->lap_at;
    flow->lap_at = d->now;
    /* A lap that only added mail, as with a sender on this dispatcher, is judged by one turn. */
    size_t step = done > 0 ? done : d->throughput * (size_t)TRP_MESSAGE_WEIGHT;
    bool is_slow = lap_ns >= CONGESTION_DELAY_NS / (trp_dispatcher_backlog(d) / step + 1);
    flow->slow_laps = is_slow ? flow->slow_laps + 1 : 0;
    if (!is_slow) {
        return;
    }
    for (troupe_actor_t *cell = d->run_first; cell != NULL; cell = cell->run_next) {
        if ((cell->flags & TRP_CELL_CONGESTED) == 0 && congestion_weight(cell) >= CONGESTION_MIN &&
            (flow->slow_laps >= CONGESTION_SLOW_LAPS || lap_ns >= CONGESTION_SLOW_LAP_NS)) {
            (void)congestion_begin(d, cell);
        }
    }
}

/* ---- watermarks ------------------------------------------------------------------------------ */

/* Without a sender, all such messages of the node that it came from are paused for this receiver. */
static bool congestion_pause_sender(trp_dispatcher_t *d, trp_congestion_t *congestion,
                                    trp_message_t *message, bool is_high)
{
    troupe_ref_t ref = trp_message_sender(d, message);
    if (ref.id == 0) {
        ref.node = d->source_node != 0 ? d->source_node : d->uid;
    }
    if (trp_table_find(&congestion->senders, &ref, sizeof(ref)) != NULL) {
        return true;
    }
    if (!is_high || trp_id_is_ask(ref.id) || (message->flags & TRP_MESSAGE_TIMER) != 0 ||
        (ref.node == d->uid && ref.id == congestion->id) || !trp_pause_is_possible(d, ref.node)) {
        return false;
    }
    trp_view_t topic = trp_core(d)->flow.topic;
    congestion_sender_t *sender = trp_calloc(1, sizeof(*sender) + topic.size);
    if (sender == NULL) {
        return false;
    }
    sender->ref = ref;
    if (trp_table_add(&congestion->senders, &sender->entry, &sender->ref, sizeof(ref)) !=
        TROUPE_OK) {
        trp_free(sender);
        return false;
    }
    sender->topic_size = topic.size;
    if (topic.size > 0) {
        memcpy(sender->topic, topic.data, topic.size);
    }
    sender->next_new = congestion->first_new;
    congestion->first_new = sender;
    if (trp_table_len(&congestion->senders) == 1) {
        congestion->progress_at = d->now;
        congestion_arm(d, congestion);
    }
    congestion_post(d, congestion, CONGESTION_NEW_SENDERS);
    return false;
}

bool trp_congestion_offer(trp_dispatcher_t *d, troupe_actor_t *cell, trp_message_t *message)
{
    trp_congestion_t *congestion = congestion_of(cell);
    size_t weight = congestion_weight(cell) + trp_message_weight(message);
    if (congestion == NULL && weight >= CONGESTION_MIN &&
        ((cell->flags & TRP_CELL_BLOCKED) != 0 || trp_mailbox_is_full(cell))) {
        congestion = congestion_begin(d, cell);
    }
    if (congestion == NULL) {
        return false;
    }
    bool is_high = weight >= congestion_high(d, cell);
    /* The mail of an actor that cannot run is no reason to stop draining. */
    congestion->is_counted =
        (cell->flags & TRP_CELL_BLOCKED) == 0 && !trp_core(d)->flow.is_lossy &&
        (congestion->is_counted || (is_high && trp_mailbox_is_half_full(cell)));
    congestion_exclude(d, congestion, congestion->is_counted ? 0 : weight);
    return !congestion->is_stalled && !trp_core(d)->flow.is_lossy &&
           congestion_pause_sender(d, congestion, message, is_high);
}

void trp_congestion_ran(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_congestion_t *congestion = congestion_of(cell);
    size_t weight = congestion_weight(cell);
    if (weight == 0) {
        trp_congestion_end(d, cell);
        return;
    }
    const uint32_t waiting = TRP_CELL_SUSPENDED | TRP_CELL_RESTARTING;
    const uint32_t taken = trp_mailbox_backlog(cell).taken;
    if (congestion->is_inbox
            ? taken != congestion->taken
            : weight < congestion->excluded || (cell->flags & (waiting | TRP_CELL_HELD)) == 0) {
        congestion->taken = taken;
        congestion->progress_at = trp_dispatcher_now(d);
        congestion->is_stalled = false;
    }
    congestion->is_counted = congestion->is_counted && (cell->flags & TRP_CELL_BLOCKED) == 0 &&
                             trp_mailbox_is_half_full(cell);
    congestion_exclude(d, congestion, congestion->is_counted ? 0 : weight);
    if (trp_table_len(&congestion->senders) > 0 && weight <= congestion_high(d, cell) / 2) {
        congestion_post(d, congestion, CONGESTION_RESUME);
    }
}

static void congestion_on_look(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    const trp_congestion_t *congestion = TRP_CONTAINER_OF(alarm, trp_congestion_t, look);
    trp_alarm_set(d, alarm, d->now + CONGESTION_DELAY_NS);
    trp_congestion_ran(d, congestion->cell);
}

void trp_congestion_queued(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    trp_congestion_t *congestion = congestion_of(cell);
    if ((congestion != NULL && congestion->is_inbox) || congestion_excess(cell) == 0) {
        return;
    }
    congestion = congestion != NULL ? congestion : congestion_begin(d, cell);
    if (congestion != NULL) {
        congestion->is_inbox = true;
        congestion->look.fn = congestion_on_look;
        trp_alarm_set(d, &congestion->look, d->now + CONGESTION_DELAY_NS);
    }
}

void trp_congestion_renew(trp_dispatcher_t *d, troupe_actor_t *cell)
{
    if (trp_congestion_is_pausing(cell)) {
        congestion_of(cell)->progress_at = d->now;
        congestion_post(d, congestion_of(cell), CONGESTION_RENEW);
    }
}

bool trp_congestion_is_pausing(const troupe_actor_t *cell)
{
    const trp_congestion_t *congestion = congestion_of(cell);
    return congestion != NULL && trp_table_len(&congestion->senders) > 0;
}
