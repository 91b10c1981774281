/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A follower: the actor that gives its parent a history's entries once and in order.
 *
 *     subscribe --ack--> ask --replay--> pass on each entry that is the next
 *                         ^--------------- one is not, or can't be passed on
 *
 * It holds no entries: the keeper has those that come while it asks. Its cursor moves only with
 * what the parent was sent, so asking again is the cure for every error. */

#include <troupe/pubsub.h>
#include <troupe/timer.h>

#include "pubsub/history.h"
#include "pubsub/history_cursor.h"

#define FOLLOWER_TIMER_KEY 1u
#define FOLLOWER_RETRY_MS 1000u
#define FOLLOWER_RETRY_MS_MAX 8000u

typedef struct follower_args {
    troupe_history_options_t options;
    size_t topic_size;
    uint8_t topic[TROUPE_HISTORY_NAME_SIZE_MAX];
} follower_args_t;

typedef struct follower {
    troupe_actor_t *self;
    troupe_history_options_t options;
    uint8_t *topic;
    size_t topic_size;
    troupe_history_position_t cursor;
    troupe_history_position_t skipped; /* The last entry that came while it asked, or none. */
    uint64_t round;                    /* Tags what it asks; the first answer ends a round. */
    uint32_t retry_ms;                 /* Doubles: each question may cost a whole replay. */
    bool is_asking;
    bool is_caught_up;
} follower_t;

static trp_view_t follower_topic(const follower_t *follower)
{
    return trp_view_make(follower->topic, follower->topic_size);
}

/* ---- telling the parent ---------------------------------------------------------------------- */

static bool follower_tell(follower_t *follower, trp_note_t *event)
{
    event->topic = follower_topic(follower);
    event->tag = follower->options.tag;
    if (trp_history_tell(follower->self, troupe_parent(follower->self), event, NULL) != TROUPE_OK) {
        return false;
    }
    follower->cursor = event->position;
    return true;
}

static bool follower_tell_gap(follower_t *follower, troupe_history_position_t start)
{
    trp_note_t gap = {.kind = TRP_NOTE_GAP, .position = start};
    gap.count = trp_cursor_missed(follower->cursor, start);
    if (gap.count > 0) {
        return follower_tell(follower, &gap);
    }
    follower->cursor = start;
    return true;
}

static bool follower_tell_entries(follower_t *follower, trp_view_t entries)
{
    trp_history_entry_t entry;
    for (const uint8_t *at = entries.data; trp_history_entry_take(&entries, &entry);
         at = entries.data) {
        trp_note_t event = {
            .kind = TRP_NOTE_ENTRY,
            .position = {follower->cursor.epoch, follower->cursor.seq + 1},
            .entries = {at, trp_history_entry_size(&entry)},
        };
        if (!follower_tell(follower, &event)) {
            return false;
        }
    }
    return true;
}

static bool follower_tell_caught_up(follower_t *follower)
{
    trp_note_t event = {.kind = TRP_NOTE_CAUGHT_UP, .position = follower->cursor};
    follower->is_caught_up = follower->is_caught_up || follower_tell(follower, &event);
    return follower->is_caught_up;
}

/* ---- following ------------------------------------------------------------------------------- */

/* Without memory for the timer the next entry that comes does its work. */
static void follower_ask(follower_t *follower)
{
    troupe_history_options_t wish = follower->options;
    wish.tag = follower->round;
    wish.after = follower->cursor;
    follower->skipped.epoch = 0;
    if (!follower->is_asking) {
        follower->retry_ms = FOLLOWER_RETRY_MS;
    } else if (follower->retry_ms < FOLLOWER_RETRY_MS_MAX) {
        follower->retry_ms *= 2;
    }
    follower->is_asking = true;
    (void)!troupe_timer_every(follower->self, FOLLOWER_TIMER_KEY, follower->retry_ms,
                              TROUPE_TYPE_BYTES, NULL, 0);
    (void)!trp_history_ask(follower->self, follower_topic(follower), &wish);
}

static void follower_on_replay(follower_t *follower, const trp_note_t *replay)
{
    follower->round++;
    if (!follower_tell_gap(follower, replay->position) ||
        !follower_tell_entries(follower, replay->entries) || !follower_tell_caught_up(follower)) {
        return;
    }
    follower->is_asking = false;
    (void)troupe_timer_cancel(follower->self, FOLLOWER_TIMER_KEY);
    if (follower->options.is_replay_only) {
        troupe_stop(follower->self);
    } else if (follower->skipped.epoch != 0 &&
               !trp_cursor_has_seen(follower->cursor, follower->skipped)) {
        follower_ask(follower); /* An entry of a new keeper has overtaken the old one's answer. */
    }
}

static void follower_on_entry(follower_t *follower, const trp_note_t *entry)
{
    if (troupe_timer_is_active(follower->self, FOLLOWER_TIMER_KEY)) {
        follower->skipped = entry->position;
        return;
    }
    if (trp_cursor_has_seen(follower->cursor, entry->position)) {
        return;
    }
    if (follower->is_asking || !trp_cursor_is_next(follower->cursor, entry->position) ||
        !follower_tell_entries(follower, entry->entries)) {
        follower_ask(follower);
    }
}

static troupe_err_t follower_receive(troupe_actor_t *self, void *state,
                                     const troupe_message_t *message)
{
    follower_t *follower = state;
    trp_note_t note;
    troupe_topic_t topic;
    if (trp_history_unpack(self, message, &note) != TROUPE_OK) {
        /* What is no plain publish is the timer, or the subscription's acknowledgement. */
        if (troupe_message_topic(self, &topic) != TROUPE_OK) {
            follower_ask(follower);
        }
    } else if (note.kind == TRP_NOTE_ENTRY) {
        follower_on_entry(follower, &note);
    } else if (note.kind == TRP_NOTE_REPLAY && note.tag == follower->round) {
        follower_on_replay(follower, &note);
    }
    return TROUPE_OK;
}

/* ---- life ------------------------------------------------------------------------------------ */

static troupe_err_t follower_subscribe(const follower_t *follower)
{
    troupe_node_t *node = troupe_actor_node(follower->self);
    troupe_subscribe_options_t options = TROUPE_SUBSCRIBE_OPTIONS_INIT;
    troupe_topic_t topic;
    options.cluster = true;
    options.with_topic = true;
    troupe_err_t err = troupe_topic_open(node, follower->topic, follower->topic_size, NULL, &topic);
    if (err == TROUPE_OK) {
        err = troupe_subscribe(follower->self, topic, &options);
        troupe_topic_close(node, &topic);
    }
    return err;
}

static void follower_stop(troupe_actor_t *self, void *state, troupe_err_t reason)
{
    follower_t *follower = state;
    (void)self;
    (void)reason;
    trp_free_p(&follower->topic);
}

static troupe_err_t follower_init(troupe_actor_t *self, void *state, const void *args)
{
    follower_t *follower = state;
    const follower_args_t *given = args;
    follower->self = self;
    follower->options = given->options;
    follower->cursor = given->options.after;
    follower->topic_size = given->topic_size;
    follower->topic = trp_memdup(given->topic, given->topic_size);
    if (follower->topic == NULL) {
        return TROUPE_ENOMEM;
    }
    troupe_err_t err = follower->options.is_replay_only
                           ? troupe_tell(self, troupe_self(self), TROUPE_TYPE_BYTES, NULL, 0)
                           : follower_subscribe(follower);
    if (err != TROUPE_OK) {
        follower_stop(self, follower, err);
    }
    return err;
}

static const troupe_behavior_t follower_behavior = {
    .size = sizeof(troupe_behavior_t),
    .name = "troupe.follower",
    .state_size = sizeof(follower_t),
    .init = follower_init,
    .receive = follower_receive,
    .stop = follower_stop,
};

troupe_err_t troupe_history_subscribe(troupe_actor_t *self, troupe_text_t topic,
                                      const troupe_history_options_t *options,
                                      troupe_ref_t *ret_follower)
{
    troupe_spawn_options_t spawn = TROUPE_SPAWN_OPTIONS_INIT;
    follower_args_t args = {.options = TROUPE_HISTORY_OPTIONS_INIT, .topic_size = topic.size};
    bool is_valid = options == NULL || options->size == sizeof(*options);
    troupe_err_t err = is_valid ? trp_history_check(self, topic) : TROUPE_EINVAL;
    if (err != TROUPE_OK) {
        return err;
    }
    if (options != NULL) {
        args.options = *options;
    }
    memcpy(args.topic, topic.data, topic.size);
    spawn.args = &args;
    spawn.args_size = offsetof(follower_args_t, topic) + topic.size;
    spawn.place = TROUPE_PLACE_SAME;
    return troupe_spawn(self, &follower_behavior, &spawn, ret_follower);
}
