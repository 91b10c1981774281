/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "durable/owner/window.h"

#include "base/copy.h"
#include "base/memory.h"
#include "entity/state/journal.h"

#define WINDOW_SPAN TROUPE_CONSUMER_WINDOW_MAX /* The numbers that the first cell covers. */
#define WINDOW_DONE 255u                       /* Marks a finished entry in the first cell. */
#define WINDOW_SLOTS_SIZE_MAX (sizeof(trp_window_slot_t) * 4 * WINDOW_SPAN)

void trp_window_init(trp_window_t *window, uint64_t finished)
{
    *window =
        (trp_window_t){.high = finished,
                       .options = {TROUPE_CONSUMER_WINDOW_MAX, TRP_DURABLE_ACK_TIMEOUT_MS,
                                   TRP_DURABLE_TRIES, TRP_DURABLE_BACKOFF_MS, 0, 0, 0, 0, ""}};
    trp_buf_init(&window->slots, WINDOW_SLOTS_SIZE_MAX);
}

void trp_window_fini(trp_window_t *window)
{
    TRP_WINDOW_FOREACH (slot, window) {
        trp_window_unload(window, slot);
    }
    TRP_ASSERT(window->loaded_size == 0);
    trp_buf_fini(&window->slots);
}

/* A worker of release 0.2 sends the default for an option that it was not given. */
void trp_window_take_options(trp_window_t *window, const trp_durable_frame_t *frame)
{
    const bool is_unlimited = (frame->flags & TRP_DURABLE_UNLIMITED) != 0;
    const struct {
        uint64_t *stored;
        uint64_t given;
        uint64_t flag;
        uint64_t fallback;
    } options[] = {
        {&window->options.len, frame->window, TRP_DURABLE_HAS_WINDOW, TROUPE_CONSUMER_WINDOW_MAX},
        {&window->options.ack_timeout_ms, frame->ack_timeout_ms, TRP_DURABLE_HAS_ACK_TIMEOUT,
         TRP_DURABLE_ACK_TIMEOUT_MS},
        {&window->options.tries_max,
         is_unlimited ? TROUPE_CONSUMER_TRIES_UNLIMITED : frame->tries_max, TRP_DURABLE_HAS_TRIES,
         TRP_DURABLE_TRIES},
        {&window->options.backoff_ms, frame->backoff_ms, TRP_DURABLE_HAS_BACKOFF,
         TRP_DURABLE_BACKOFF_MS}};
    for (size_t i = 0; i < TRP_ARRAY_LEN(options); i++) {
        if (((frame->flags & options[i].flag) != 0 || options[i].given != options[i].fallback) &&
            options[i].given != *options[i].stored) {
            *options[i].stored = options[i].given;
            window->is_changed = true;
            window->has_second_cell = true;
        }
    }
}

/* ---- slots ----------------------------------------------------------------------------------- */

trp_window_slot_t *trp_window_find(const trp_window_t *window, uint64_t seq)
{
    trp_window_slot_t *slots = trp_window_slots(window);
    size_t low = 0;
    size_t high = trp_window_len(window);
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (slots[middle].seq == seq) {
            return slots[middle].is_done ? NULL : &slots[middle];
        }
        *(slots[middle].seq < seq ? &low : &high) = middle + (slots[middle].seq < seq);
    }
    return NULL;
}

trp_window_slot_t *trp_window_extend(trp_window_t *window)
{
    const trp_window_slot_t slot = {.seq = window->high + 1};
    if (trp_buf_append(&window->slots, &slot, sizeof(slot)) != TROUPE_OK) {
        return NULL;
    }
    window->high++;
    return &trp_window_slots(window)[trp_window_len(window) - 1];
}

troupe_err_t trp_window_reach(trp_window_t *window, uint64_t seq)
{
    while (window->high < seq &&
           seq - window->high + trp_window_len(window) <= TROUPE_CONSUMER_WINDOW_MAX) {
        if (trp_window_extend(window) == NULL) {
            return TROUPE_ENOMEM;
        }
    }
    return TROUPE_OK;
}

troupe_err_t trp_window_load(trp_window_t *window, trp_window_slot_t *slot,
                             const trp_durable_entry_t *entry)
{
    TRP_ASSERT(slot->entry == NULL && !slot->is_done && slot->seq == entry->seq);
    trp_durable_entry_t *copy = trp_alloc(sizeof(*copy) + entry->type.size + entry->body.size);
    if (copy == NULL) {
        return TROUPE_ENOMEM;
    }
    uint8_t *bytes = (uint8_t *)(copy + 1);
    *copy = *entry;
    copy->type.data = bytes;
    copy->body.data = bytes + entry->type.size;
    trp_copy(bytes, entry->type.data, entry->type.size);
    trp_copy(bytes + entry->type.size, entry->body.data, entry->body.size);
    slot->entry = copy;
    window->loaded_size += entry->body.size;
    return TROUPE_OK;
}

void trp_window_unload(trp_window_t *window, trp_window_slot_t *slot)
{
    if (slot->entry != NULL) {
        TRP_ASSERT(window->loaded_size >= slot->entry->body.size);
        window->loaded_size -= slot->entry->body.size;
        trp_free(slot->entry);
        slot->entry = NULL;
    }
}

void trp_window_finish(trp_window_t *window, trp_window_slot_t *slot)
{
    trp_window_unload(window, slot);
    slot->is_done = true;
    window->is_changed = true;
}

void trp_window_compact(trp_window_t *window)
{
    size_t len = 0;
    uint64_t before = 0;
    TRP_WINDOW_FOREACH (slot, window) {
        TRP_ASSERT(slot->seq > before && slot->seq <= window->high);
        TRP_ASSERT(!slot->is_done || slot->entry == NULL);
        before = slot->seq;
        if (!slot->is_done) {
            trp_window_slots(window)[len++] = *slot;
        } else if (slot->seq == window->missed_at) {
            window->missed = 0;
        }
    }
    window->slots.size = len * sizeof(trp_window_slot_t);
}

void trp_window_skip(trp_window_t *window, uint64_t expired)
{
    uint64_t missed = window->missed;
    if (trp_window_finished(window) >= expired) {
        return;
    }
    uint64_t next = trp_max(window->high, expired) + 1;
    TRP_WINDOW_FOREACH (slot, window) {
        if (slot->seq > expired) {
            next = trp_min(next, slot->seq);
        } else if (slot->worker != 0 ? slot->entry == NULL && !slot->is_kept
                                     : slot->entry == NULL || !slot->is_doomed) {
            trp_window_finish(window, slot);
            missed++;
        }
    }
    missed += expired - trp_min(expired, window->high);
    if (missed != window->missed) {
        trp_window_compact(window);
        window->high = trp_max(window->high, expired);
        window->missed = missed;
        window->missed_at = next;
        window->is_changed = true;
    }
}

/* ---- the cells ------------------------------------------------------------------------------- */

/* A worker on this node may crash the node, and then nobody could count the failure. So the failure is stored in
 * advance. */
static uint64_t window_stored_failures(const trp_window_slot_t *slot, uint64_t node)
{
    return (uint64_t)slot->failures + (slot->worker != 0 && slot->node == node);
}

/* `ret_is_whole` is false if some slots or counts do not fit, and need the second cell. */
static troupe_err_t window_encode_first(const trp_window_t *window, uint64_t node, trp_buf_t *out,
                                        bool *ret_is_whole)
{
    const uint64_t finished = trp_window_finished(window);
    const uint64_t numbers[] = {finished, window->missed, window->generation};
    uint8_t failures[WINDOW_SPAN];
    size_t len = trp_min(window->high - finished, WINDOW_SPAN);
    *ret_is_whole = len == window->high - finished;
    memset(failures, WINDOW_DONE, len);
    TRP_WINDOW_FOREACH (slot, window) {
        const uint64_t count = window_stored_failures(slot, node);
        if (slot->seq - finished <= len) {
            failures[slot->seq - finished - 1] = (uint8_t)trp_min(count, WINDOW_DONE - 1);
        }
        *ret_is_whole &= count < WINDOW_DONE;
    }
    while (len > 0 && failures[len - 1] == 0) {
        len--;
    }
    troupe_err_t err = trp_durable_put_numbers(out, numbers, TRP_ARRAY_LEN(numbers));
    return err == TROUPE_OK ? trp_buf_append(out, failures, len) : err;
}

static troupe_err_t window_encode_second(const trp_window_t *window, uint64_t node, bool has_slots,
                                         trp_buf_t *out)
{
    const trp_window_options_t *options = &window->options;
    const uint64_t numbers[] = {options->len,       options->ack_timeout_ms,
                                options->tries_max, options->backoff_ms,
                                window->generation, has_slots ? window->high : 0};
    uint64_t seq = 0;
    troupe_err_t err = trp_durable_put_numbers(out, numbers, TRP_ARRAY_LEN(numbers));
    TRP_WINDOW_FOREACH (slot, window) {
        if (err == TROUPE_OK && has_slots) {
            err = trp_durable_put_numbers(
                out, (uint64_t[]){slot->seq - seq, window_stored_failures(slot, node)}, 2);
        }
        seq = slot->seq;
    }
    return err;
}

troupe_err_t trp_window_save(trp_durable_topic_t *topic, trp_window_t *window, trp_view_t name)
{
    const uint64_t node = troupe_self(topic->self).node;
    uint8_t bytes[1 + TROUPE_DURABLE_NAME_SIZE_MAX];
    const trp_view_t cell_name = trp_view_make(bytes, 1 + name.size);
    uint8_t room[4 * TRP_VARINT_SIZE_MAX + TRP_DURABLE_DESCRIPTION_SIZE];
    trp_buf_t stated = trp_buf_fixed(room, sizeof(room));
    bool is_whole = false;
    if (window != NULL && !window->is_changed) {
        return TROUPE_OK;
    }
    bytes[0] = TRP_DURABLE_CELL_CURSOR;
    trp_copy(bytes + 1, name.data, name.size);
    trp_buf_clear(&topic->cell);
    troupe_err_t err =
        window != NULL ? window_encode_first(window, node, &topic->cell, &is_whole) : TROUPE_OK;
    err = err == TROUPE_OK ? trp_durable_log_put_cell(topic, cell_name, topic->leases) : err;
    bytes[0] = TRP_DURABLE_CELL_CONSUMER;
    trp_buf_clear(&topic->cell);
    if (window != NULL) {
        const bool is_needless = is_whole && !window->has_second_cell;
        window->is_changed = false;
        window->has_second_cell = !is_whole;
        if (err != TROUPE_OK || is_needless) {
            return err;
        }
        const uint64_t numbers[] = {window->options.start_seq, window->options.stated_len,
                                    window->options.stated_timeout_ns,
                                    window->options.stated_waiting};
        const size_t text_size = strlen(window->options.description);
        if ((numbers[0] | numbers[1] | numbers[2] | numbers[3] | text_size) != 0) {
            (void)!trp_durable_put_numbers(&stated, numbers, TRP_ARRAY_LEN(numbers));
            (void)!trp_buf_append(&stated, window->options.description, text_size);
        }
        err = window_encode_second(window, node, !is_whole, &topic->cell);
    }
    return err == TROUPE_OK ? trp_durable_log_put_cell(topic, cell_name, trp_buf_view(&stated))
                            : err;
}

troupe_err_t trp_window_restore(trp_window_t *window, trp_view_t body)
{
    uint64_t *const numbers[] = {&window->high, &window->missed, &window->generation};
    if (!trp_durable_take_numbers(&body, numbers, TRP_ARRAY_LEN(numbers)) ||
        body.size > WINDOW_SPAN || window->high >= INT64_MAX) {
        return TROUPE_EBODY;
    }
    window->missed_at = window->high + 1;
    for (size_t i = 0; i < body.size; i++) {
        trp_window_slot_t *slot = trp_window_extend(window);
        if (slot == NULL) {
            return TROUPE_ENOMEM;
        }
        slot->failures = body.data[i];
        slot->is_done = body.data[i] == WINDOW_DONE;
    }
    trp_window_compact(window);
    return TROUPE_OK;
}

/* An entry is unfinished only if neither cell says that it is done. */
static troupe_err_t window_merge_slots(trp_window_t *window, uint64_t high, trp_view_t list)
{
    const uint64_t known = window->high;
    uint64_t seq = 0;
    uint64_t step = 0;
    uint64_t failures = 0;
    size_t at = 0;
    for (bool is_end = false; !is_end;) {
        is_end = list.size == 0;
        if (!is_end &&
            (!trp_durable_take_numbers(&list, (uint64_t *const[]){&step, &failures}, 2) ||
             step == 0 || step > high - seq)) {
            return TROUPE_EBODY;
        }
        seq = is_end ? high + 1 : seq + step;
        for (; at < trp_window_len(window) && trp_window_slots(window)[at].seq < seq; at++) {
            trp_window_slots(window)[at].is_done = true;
        }
        if (!is_end && seq > known) {
            window->high = seq - 1;
            if (trp_window_extend(window) == NULL) {
                return TROUPE_ENOMEM;
            }
        }
        if (!is_end && at < trp_window_len(window) && trp_window_slots(window)[at].seq == seq) {
            trp_window_slot_t *slot = &trp_window_slots(window)[at++];
            slot->failures = (uint32_t)trp_max(slot->failures, trp_min(failures, UINT32_MAX - 1));
        }
    }
    window->high = trp_max(known, high);
    trp_window_compact(window);
    return TROUPE_OK;
}

troupe_err_t trp_window_merge(trp_window_t *window, trp_view_t body)
{
    trp_window_options_t *options = &window->options;
    uint64_t generation = 0;
    uint64_t high = 0;
    uint64_t *const numbers[] = {&options->len,       &options->ack_timeout_ms,
                                 &options->tries_max, &options->backoff_ms,
                                 &generation,         &high};
    if (!trp_durable_take_numbers(&body, numbers, TRP_ARRAY_LEN(numbers)) || high >= INT64_MAX ||
        options->len == 0 || options->len > TROUPE_CONSUMER_WINDOW_MAX ||
        (options->ack_timeout_ms | options->tries_max | options->backoff_ms) > UINT32_MAX) {
        return TROUPE_EBODY;
    }
    window->has_second_cell = high > 0;
    return generation == window->generation ? window_merge_slots(window, high, body) : TROUPE_OK;
}

/* ---- leases ---------------------------------------------------------------------------------- */

troupe_err_t trp_window_hand_over(trp_durable_topic_t *topic, trp_window_t *window, trp_view_t name)
{
    troupe_err_t err = TROUPE_OK;
    trp_buf_clear(&topic->out);
    TRP_WINDOW_FOREACH (slot, window) {
        /* A NATS client's delay is stored as a lease without a holder. It may be hours, and runs on while the topic does
         * not, so its end takes the place of the serial. */
        const uint64_t left_ms = trp_clock_left_ms(slot->due_ns);
        if (slot->worker != 0 || (slot->node == 0 && slot->due_ns > troupe_now(topic->self))) {
            const uint64_t numbers[] = {
                slot->seq,  slot->worker,
                slot->node, slot->worker != 0 ? slot->serial : trp_clock_wall_ms() + left_ms,
                left_ms,    slot->is_alone};
            err = err == TROUPE_OK
                      ? trp_durable_put_numbers(&topic->out, numbers, TRP_ARRAY_LEN(numbers))
                      : err;
            slot->worker = 0;
            window->is_changed = true;
        }
    }
    /* Without memory, some leases are left out, and their entries are delivered again. */
    topic->leases = trp_buf_view(&topic->out);
    err = trp_window_save(topic, window, name);
    topic->leases.size = 0;
    return err;
}

troupe_err_t trp_window_restore_leases(const trp_durable_topic_t *topic, trp_window_t *window,
                                       trp_view_t leases)
{
    trp_window_slot_t held = {0};
    uint64_t left_ms = 0;
    uint64_t is_alone = 0;
    uint64_t *const numbers[] = {&held.seq,    &held.worker, &held.node,
                                 &held.serial, &left_ms,     &is_alone};
    troupe_err_t err = TROUPE_OK;
    while (err == TROUPE_OK && trp_durable_take_numbers(&leases, numbers, TRP_ARRAY_LEN(numbers)) &&
           held.seq <= topic->entries.last) {
        if (held.worker == 0) {
            left_ms = trp_min(left_ms, held.serial - trp_min(held.serial, trp_clock_wall_ms()));
        }
        err = trp_window_reach(window, held.seq);
        trp_window_slot_t *slot = trp_window_find(window, held.seq);
        if (slot != NULL && (held.node == 0 || trp_journal_is_alive(topic->self, held.node))) {
            held.failures = slot->failures;
            held.is_alone = is_alone != 0;
            held.due_ns = troupe_now(topic->self) + trp_clock_from_ms(trp_min(left_ms, UINT32_MAX));
            *slot = held;
        }
    }
    return err;
}
