/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Stores batches, and remembers each producer's last one. */

#include "durable/owner/publish.h"

#include "base/bytes.h"
#include "base/clock.h"
#include "base/memory.h"
#include "durable/owner/append.h"
#include "durable/owner/cell.h"
#include "durable/owner/ids/ids.h"
#include "durable/owner/watch.h"
#include "entity/state/journal.h"

constexpr size_t PUBLISH_LAST_BATCHES_MAX = 65536;
constexpr size_t PUBLISH_LAST_BATCHES_SWEEP_LEN = 16; /* So many are checked for each new producer. */
constexpr uint64_t PUBLISH_GRACE_NS = 60 * TRP_NS_PER_S;

typedef struct publish_last_batch {
    trp_list_link_t link;
    uint64_t producer;
    uint64_t batch;
    uint64_t last;
    uint64_t time_ms;
    uint64_t before;        /* The topic's last entry before the batch, */
    uint64_t serial_before; /* and the serial of its last delayed one. */
} publish_last_batch_t;

static const trp_durable_field_t publish_last_batch_fields[] = {
    TRP_DURABLE_FIELD(publish_last_batch_t, batch),         TRP_DURABLE_FIELD(publish_last_batch_t, last),
    TRP_DURABLE_FIELD(publish_last_batch_t, time_ms),       TRP_DURABLE_FIELD(publish_last_batch_t, before),
    TRP_DURABLE_FIELD(publish_last_batch_t, serial_before),
};

/* Stores of 0.2 lack the others, and those of 0.9 the last. */
constexpr size_t PUBLISH_LAST_BATCH_FIELDS_MIN = 3;

#define LAST_BATCH_OF(at) TRP_CONTAINER_OF(at, publish_last_batch_t, link)

/* ---- last batches ---------------------------------------------------------------------------- */

static publish_last_batch_t *publish_find_last_batch(const trp_durable_topic_t *topic, uint64_t producer)
{
    return trp_map_get(&topic->last_batches_by_id, producer);
}

/* NULL: no memory. */
static publish_last_batch_t *publish_add_last_batch(trp_durable_topic_t *topic, uint64_t producer)
{
    publish_last_batch_t *last_batch = trp_calloc(1, sizeof(*last_batch));
    if (last_batch == nullptr ||
        trp_map_put(&topic->last_batches_by_id, producer, (uintptr_t)last_batch) != TROUPE_OK) {
        trp_free(last_batch);
        return nullptr;
    }

    last_batch->producer = producer;
    trp_list_push_back(&topic->last_batches, &last_batch->link);
    return last_batch;
}

static troupe_err_t publish_write_last_batch(trp_durable_topic_t *topic, const publish_last_batch_t *last_batch,
                                             bool is_kept)
{
    uint8_t bytes[sizeof(uint64_t)];
    trp_store_be64(bytes, last_batch->producer);
    const trp_view_t name = trp_view_make(bytes, sizeof(bytes));

    if (!is_kept) {
        return trp_durable_cell_delete(topic, TRP_DURABLE_CELL_LAST_BATCH, name);
    }
    return trp_durable_cell_save(topic, TRP_DURABLE_CELL_LAST_BATCH, name,
                                 TRP_DURABLE_LAYOUT(publish_last_batch_fields), last_batch);
}

static troupe_err_t publish_forget(trp_durable_topic_t *topic, publish_last_batch_t *last_batch)
{
    if (last_batch == nullptr) {
        return TROUPE_OK;
    }

    troupe_err_t err = publish_write_last_batch(topic, last_batch, false);
    trp_map_remove(&topic->last_batches_by_id, last_batch->producer, nullptr);
    trp_list_remove(&last_batch->link);
    trp_free(last_batch);
    return err;
}

/* After a load or a long gap, such as an outage of the store, old retries may still wait in the mailbox. The last
 * batches of their producers must stay until those retries are handled. */
void trp_durable_publish_note_mail(trp_durable_topic_t *topic)
{
    const uint64_t now_ns = trp_clock_boot();
    if (topic->sweep_ns == 0 || now_ns - topic->mail_ns > PUBLISH_GRACE_NS) {
        topic->sweep_ns = now_ns + PUBLISH_GRACE_NS;
    }
    topic->mail_ns = now_ns;
}

/* Checks the next few last batches in turn, and removes those that have expired. */
static troupe_err_t publish_sweep_last_batches(trp_durable_topic_t *topic, uint64_t now_ms)
{
    uint64_t left = trp_min(topic->last_batches_by_id.len, PUBLISH_LAST_BATCHES_SWEEP_LEN);
    for (; left > 0; left--) {
        publish_last_batch_t *last_batch = LAST_BATCH_OF(trp_list_pop_front(&topic->last_batches));
        trp_list_push_back(&topic->last_batches, &last_batch->link);
        if (last_batch->time_ms + TRP_DURABLE_LAST_BATCH_MS < now_ms) {
            TROUPE_TRY(publish_forget(topic, last_batch));
        }
    }
    return TROUPE_OK;
}

troupe_err_t trp_durable_publish_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row)
{
    const trp_view_t name = trp_durable_cell_name(row);
    if (name.size != sizeof(uint64_t) || trp_load_be64(name.data) == 0) {
        return TROUPE_EBODY;
    }

    publish_last_batch_t *last_batch = publish_add_last_batch(topic, trp_load_be64(name.data));
    if (last_batch == nullptr) {
        return TROUPE_ENOMEM;
    }

    trp_view_t body = trp_durable_view(row->body);
    const size_t len = trp_durable_cell_decode(&body, TRP_DURABLE_LAYOUT(publish_last_batch_fields), last_batch);
    if (len < PUBLISH_LAST_BATCH_FIELDS_MIN) {
        return TROUPE_EBODY;
    }
    return TROUPE_OK;
}

troupe_err_t trp_durable_publish_forget(trp_durable_topic_t *topic, uint64_t producer)
{
    return publish_forget(topic, publish_find_last_batch(topic, producer));
}

void trp_durable_publish_fini(trp_durable_topic_t *topic)
{
    TRP_LIST_FOREACH_SAFE (link, &topic->last_batches) {
        trp_free(LAST_BATCH_OF(link));
    }
    trp_map_fini(&topic->last_batches_by_id);
}

/* ---- publishing ------------------------------------------------------------------------------ */

/* The receipts are computed from the last batch and the ids, which gives a retried batch the same ones. `entries` is
 * empty if no entry needs one. */
static troupe_err_t publish_confirm(trp_durable_topic_t *topic, const publish_last_batch_t *last_batch,
                                    troupe_ref_t asker, trp_view_t entries)
{
    const trp_durable_frame_t answer = {.op = TRP_DURABLE_PUBLISHED, .published.last_seq = last_batch->last};
    TROUPE_TRY(trp_durable_answer_begin(topic, &answer));

    trp_durable_new_entry_t entry;
    trp_durable_next_t next = {.seq = last_batch->before + 1, .serial = last_batch->serial_before + 1};
    while (trp_durable_take_new_entry(&entries, &entry)) {
        const trp_durable_receipt_t receipt = trp_durable_append_recall(topic, &entry, &next);
        TROUPE_TRY(trp_durable_put_receipt(&topic->out, &receipt));
    }

    trp_durable_answer_send(topic, asker);
    return TROUPE_OK;
}

/* Stores a new batch, and answers it. */
static troupe_err_t publish_append(trp_durable_topic_t *topic, publish_last_batch_t *last_batch, troupe_ref_t asker,
                                   const trp_durable_publish_t *publish, uint64_t now_ms)
{
    last_batch->before = topic->entries.last;
    last_batch->serial_before = topic->queue.serial;

    trp_view_t entries = publish->new_entries;
    trp_durable_new_entry_t entry;
    trp_durable_receipt_t receipt;
    uint64_t len = 0;
    for (; trp_durable_take_new_entry(&entries, &entry); len++) {
        TROUPE_TRY(trp_durable_append(topic, &entry, now_ms, &receipt));
    }

    last_batch->batch = publish->batch;
    last_batch->last = topic->entries.last;
    last_batch->time_ms = now_ms;
    TROUPE_TRY(publish_write_last_batch(topic, last_batch, true));

    /* If each entry has got the next number, the producer needs no receipts. */
    const bool are_all_appended = last_batch->last - last_batch->before == len;
    const trp_view_t confirmed = are_all_appended ? (trp_view_t){} : publish->new_entries;
    TROUPE_TRY(publish_confirm(topic, last_batch, asker, confirmed));
    return trp_durable_append_finish(topic);
}

/* A rejected write would fail the topic, and with it the retention that can make room. */
troupe_err_t trp_durable_publish_refuse_full(trp_durable_topic_t *topic, troupe_ref_t asker)
{
    trp_durable_log_t *log = &topic->entries;
    trp_durable_refuse(topic, asker, TROUPE_EFULL);
    if (!trp_durable_log_is_too_big(topic, log) || log->trim_len != 0) {
        return TROUPE_OK;
    }
    return trp_durable_log_trim(topic, log);
}

static troupe_err_t publish_take_batch(trp_durable_topic_t *topic, troupe_ref_t asker,
                                       const trp_durable_publish_t *publish)
{
    const uint64_t now_ms = trp_clock_wall_ms();
    publish_last_batch_t *last_batch = publish_find_last_batch(topic, publish->producer);
    if ((last_batch == nullptr || publish->batch > last_batch->batch) && trp_journal_is_full(topic->self)) {
        return trp_durable_publish_refuse_full(topic, asker);
    }

    bool must_sweep = last_batch == nullptr && topic->mail_ns >= topic->sweep_ns;
    if (must_sweep) {
        TROUPE_TRY(publish_sweep_last_batches(topic, now_ms));
    }

    if (last_batch == nullptr && topic->last_batches_by_id.len >= PUBLISH_LAST_BATCHES_MAX) {
        trp_durable_refuse(topic, asker, TROUPE_EBUSY);
        return TROUPE_OK;
    }

    if (last_batch == nullptr) {
        last_batch = publish_add_last_batch(topic, publish->producer);
    }
    if (last_batch == nullptr) {
        return TROUPE_ENOMEM;
    }

    /* A batch that is older than the last one is a stale retry, and nobody waits for its answer. */
    if (publish->batch > last_batch->batch) {
        return publish_append(topic, last_batch, asker, publish, now_ms);
    }
    return publish_confirm(topic, last_batch, asker, publish->new_entries);
}

static troupe_err_t publish_on_batch_ids(trp_durable_topic_t *topic, troupe_ref_t asker, trp_view_t request)
{
    trp_durable_frame_t frame;
    TROUPE_TRY(trp_durable_read_frame(request, &frame));
    TROUPE_TRY(publish_take_batch(topic, asker, &frame.publish));
    return trp_durable_watch(topic);
}

troupe_err_t trp_durable_publish_receive(trp_durable_topic_t *topic, const trp_durable_frame_t *frame)
{
    const troupe_ref_t asker = troupe_sender(topic->self);
    if (!trp_ids_need_lookup(topic)) {
        return publish_take_batch(topic, asker, &frame->publish);
    }
    if (trp_ids_are_busy(topic)) {
        trp_durable_refuse(topic, asker, TROUPE_EBUSY);
        return TROUPE_OK;
    }

    trp_ids_lookup_t *lookup = nullptr;
    trp_durable_new_entry_t entry;
    trp_buf_clear(&topic->out);
    TROUPE_TRY(trp_durable_put_frame(&topic->out, frame));
    TROUPE_TRY(trp_ids_lookup_begin(topic, asker, trp_buf_view(&topic->out), publish_on_batch_ids, &lookup));

    for (trp_view_t rest = frame->publish.new_entries; trp_durable_take_new_entry(&rest, &entry);) {
        TROUPE_TRY(trp_ids_lookup_add(topic, lookup, &entry));
    }
    return trp_ids_lookup_end(topic, lookup);
}
