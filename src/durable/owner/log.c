/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A topic's rows in the store. */

#include "durable/owner/log.h"

#include "base/clock.h"
#include "base/memory.h"
#include "entity/fence/rows.h"
#include "entity/state/journal.h"

#define LOG_DEAD_LEN_MAX 100000u
#define LOG_READS_MAX 1024u
#define LOG_TRIM_LEN_MIN 256u /* Doubles while whole pages expire. */
#define LOG_TRIM_LEN_MAX 32768u
#define LOG_TRIM_SIZE (4u * 1024u * 1024u)
#define LOG_TRIM_PAUSE_MS 1000u  /* Entries that expire within it are removed together. */
#define LOG_TRIM_RETRY_MS 10000u /* If the owner ends while it trims. */
#define LOG_TRIM_DELAY_MAX_MS UINT32_MAX
#define LOG_TRIM_TIMER 1u

typedef struct log_read {
    trp_node_link_t link;
    troupe_ref_t asker;
    uint64_t last;
    bool is_dead;
} log_read_t;

/* ---- answers --------------------------------------------------------------------------------- */

troupe_err_t trp_durable_answer_begin(trp_durable_topic_t *topic, uint64_t seq)
{
    trp_buf_clear(&topic->out);
    return trp_durable_put_frame(&topic->out,
                                 &(trp_durable_frame_t){.op = TRP_DURABLE_ANSWER, .seq = seq});
}

void trp_durable_answer_send(trp_durable_topic_t *topic, troupe_ref_t to)
{
    if (!troupe_ref_is_none(to)) {
        (void)!troupe_tell(topic->self, to, topic->type, topic->out.data, topic->out.size);
    }
}

troupe_err_t trp_durable_answer(trp_durable_topic_t *topic, troupe_ref_t to, uint64_t seq)
{
    troupe_err_t err = trp_durable_answer_begin(topic, seq);
    if (err == TROUPE_OK) {
        trp_durable_answer_send(topic, to);
    }
    return err;
}

/* ---- cells ----------------------------------------------------------------------------------- */

static troupe_text_t log_key(const trp_durable_topic_t *topic)
{
    return troupe_entity_self(topic->self).key;
}

/* Longer than any entity's key, so that no topic has it. */
static troupe_text_t log_dead_key(const trp_durable_topic_t *topic,
                                  char out[TROUPE_ENTITY_KEY_SIZE_MAX + 1])
{
    const troupe_text_t key = log_key(topic);
    memset(out, 0, TROUPE_ENTITY_KEY_SIZE_MAX + 1);
    memcpy(out, key.data, key.size);
    return (troupe_text_t){out, TROUPE_ENTITY_KEY_SIZE_MAX + 1};
}

troupe_err_t trp_durable_log_put(trp_durable_topic_t *topic, trp_view_t name,
                                 const uint64_t *numbers, size_t len, trp_view_t rest)
{
    trp_buf_clear(&topic->cell);
    troupe_err_t err = trp_durable_put_numbers(&topic->cell, numbers, len);
    err = err == TROUPE_OK ? trp_buf_append(&topic->cell, rest.data, rest.size) : err;
    troupe_store_row_t row = {.op = len > 0 ? TROUPE_STORE_PUT : TROUPE_STORE_DELETE,
                              .key = log_key(topic),
                              .name = trp_durable_text(name),
                              .version = troupe_entity_epoch(topic->self),
                              .body = trp_durable_text(trp_buf_view(&topic->cell))};
    return err == TROUPE_OK ? trp_journal_write(topic->self, &row) : err;
}

static troupe_err_t log_put_state(trp_durable_topic_t *topic)
{
    const uint8_t name = TRP_DURABLE_CELL_STATE;
    const uint64_t numbers[] = {topic->expired,   topic->last,       topic->last_ms, topic->size,
                                topic->dead_last, topic->age_max_ms, topic->size_max};
    return trp_durable_log_put(topic, trp_view_make(&name, 1), numbers, TRP_ARRAY_LEN(numbers),
                               trp_view_make(NULL, 0));
}

troupe_err_t trp_durable_log_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row)
{
    trp_view_t body = trp_durable_view(row->body);
    uint64_t *const numbers[] = {&topic->expired, &topic->last,      &topic->last_ms,
                                 &topic->size,    &topic->dead_last, &topic->age_max_ms,
                                 &topic->size_max};
    bool is_good = trp_durable_take_numbers(&body, numbers, TRP_ARRAY_LEN(numbers)) &&
                   topic->expired <= topic->last && topic->last < INT64_MAX;
    topic->loaded_last = topic->last;
    topic->loaded_epoch = row->version;
    return is_good ? TROUPE_OK : TROUPE_EBODY;
}

/* ---- retention ------------------------------------------------------------------------------- */

bool trp_durable_log_take(trp_view_t *rows, trp_durable_entry_t *ret_entry)
{
    troupe_store_row_t row;
    if (!trp_rows_take(rows, &row)) {
        return false;
    }
    *ret_entry = (trp_durable_entry_t){.seq = row.seq,
                                       .time_ms = row.time_ms,
                                       .version = row.version,
                                       .type = trp_durable_view(row.type),
                                       .body = trp_durable_view(row.body)};
    return true;
}

static troupe_err_t log_trim_later(trp_durable_topic_t *topic, uint64_t delay_ms)
{
    trp_buf_clear(&topic->cell);
    troupe_err_t err =
        trp_durable_put_frame(&topic->cell, &(trp_durable_frame_t){.op = TRP_DURABLE_TRIM});
    delay_ms = trp_min(delay_ms, LOG_TRIM_DELAY_MAX_MS) + LOG_TRIM_PAUSE_MS;
    return err == TROUPE_OK
               ? troupe_entity_timer_once(topic->self, LOG_TRIM_TIMER, delay_ms, topic->type,
                                          topic->cell.data, topic->cell.size)
               : err;
}

static bool log_is_too_big(const trp_durable_topic_t *topic)
{
    return topic->size_max > 0 && topic->size > topic->size_max;
}

static troupe_err_t log_trim_read(trp_durable_topic_t *topic, uint32_t len);

static troupe_err_t log_trim_page(troupe_actor_t *self, void *state, trp_view_t rows, bool is_full,
                                  void *context)
{
    trp_durable_topic_t *topic = state;
    trp_durable_entry_t entry;
    const uint64_t now_ms = trp_clock_wall_ms();
    const uint32_t len = topic->trim_len;
    uint64_t age_ms = 0;
    bool is_kept = false;
    (void)context;
    if (rows.size == 0) { /* The state counts entries that the log lacks. */
        return TROUPE_EBODY;
    }
    while (!is_kept && trp_durable_log_take(&rows, &entry)) {
        age_ms = now_ms - trp_min(now_ms, entry.time_ms);
        is_kept = !log_is_too_big(topic) && (topic->age_max_ms == 0 || age_ms < topic->age_max_ms);
        if (!is_kept) {
            topic->expired = entry.seq;
            topic->size -= trp_min(topic->size, entry.body.size);
        }
    }
    topic->trim_len = 0;
    troupe_store_row_t row = {
        .op = TROUPE_STORE_TRIM, .key = log_key(topic), .seq = topic->expired};
    troupe_err_t err = trp_journal_write(self, &row);
    err = err == TROUPE_OK ? log_put_state(topic) : err;
    if (err != TROUPE_OK) {
        return err;
    }
    if (!is_kept && topic->expired < topic->last) {
        return log_trim_read(topic, is_full && len < LOG_TRIM_LEN_MAX ? 2 * len : len);
    }
    return is_kept && topic->age_max_ms > 0 ? log_trim_later(topic, topic->age_max_ms - age_ms)
                                            : troupe_entity_timer_cancel(self, LOG_TRIM_TIMER);
}

static troupe_err_t log_trim_read(trp_durable_topic_t *topic, uint32_t len)
{
    const troupe_store_query_t query = {
        TROUPE_STORE_LOG,
        {.op = TROUPE_STORE_TRIM, .key = log_key(topic), .seq = topic->expired + 1},
        len,
        LOG_TRIM_SIZE};
    topic->trim_len = len;
    troupe_err_t err = log_trim_later(topic, LOG_TRIM_RETRY_MS);
    return err == TROUPE_OK ? trp_journal_read(topic->self, &query, log_trim_page, NULL) : err;
}

troupe_err_t trp_durable_log_trim(trp_durable_topic_t *topic)
{
    topic->is_trim_due = false;
    if (topic->trim_len > 0) {
        return log_trim_later(topic, LOG_TRIM_RETRY_MS);
    }
    if (topic->expired < topic->last) {
        return log_trim_read(topic, LOG_TRIM_LEN_MIN);
    }
    troupe_err_t err = troupe_entity_timer_cancel(topic->self, LOG_TRIM_TIMER);
    return err == TROUPE_ENOENT ? TROUPE_OK : err;
}

/* ---- appending ------------------------------------------------------------------------------- */

troupe_err_t trp_durable_log_append(trp_durable_topic_t *topic, uint64_t now_ms,
                                    trp_durable_entry_t *entry)
{
    topic->last_ms = now_ms > topic->last_ms ? now_ms : topic->last_ms;
    topic->size += entry->body.size;
    *entry = (trp_durable_entry_t){.seq = ++topic->last,
                                   .time_ms = topic->last_ms,
                                   .version = entry->version,
                                   .type = entry->type,
                                   .body = entry->body};
    troupe_store_row_t row = {.op = TROUPE_STORE_APPEND,
                              .key = log_key(topic),
                              .seq = entry->seq,
                              .time_ms = entry->time_ms,
                              .type = trp_durable_text(entry->type),
                              .version = entry->version,
                              .body = trp_durable_text(entry->body)};
    return trp_journal_write(topic->self, &row);
}

troupe_err_t trp_durable_log_save(trp_durable_topic_t *topic)
{
    troupe_err_t err = log_put_state(topic);
    bool has_timer = troupe_entity_timer_is_active(topic->self, LOG_TRIM_TIMER);
    if (err != TROUPE_OK || topic->trim_len > 0) {
        return err;
    }
    if (log_is_too_big(topic) && !topic->is_trim_due) {
        topic->is_trim_due = true;
        return log_trim_later(topic, 0);
    }
    return topic->age_max_ms > 0 && !has_timer ? log_trim_later(topic, topic->age_max_ms)
                                               : TROUPE_OK;
}

troupe_err_t trp_durable_log_append_dead(trp_durable_topic_t *topic,
                                         const trp_durable_entry_t *entry)
{
    char key[TROUPE_ENTITY_KEY_SIZE_MAX + 1];
    trp_durable_entry_t letter = *entry;
    letter.origin_seq = entry->seq;
    letter.seq = ++topic->dead_last;
    letter.time_ms = trp_clock_wall_ms();
    trp_buf_clear(&topic->cell);
    troupe_err_t err = trp_durable_put_entry(&topic->cell, &letter);
    troupe_store_row_t row = {.op = TROUPE_STORE_APPEND,
                              .key = log_dead_key(topic, key),
                              .seq = letter.seq,
                              .time_ms = letter.time_ms,
                              .body = trp_durable_text(trp_buf_view(&topic->cell))};
    err = err == TROUPE_OK ? trp_journal_write(topic->self, &row) : err;
    if (err == TROUPE_OK && letter.seq > LOG_DEAD_LEN_MAX) {
        row = (troupe_store_row_t){
            .op = TROUPE_STORE_TRIM, .key = row.key, .seq = letter.seq - LOG_DEAD_LEN_MAX};
        err = trp_journal_write(topic->self, &row);
    }
    return err == TROUPE_OK ? log_put_state(topic) : err;
}

/* ---- reading without a consumer -------------------------------------------------------------- */

static troupe_err_t log_read_page(troupe_actor_t *self, void *state, trp_view_t rows, bool is_full,
                                  void *context)
{
    trp_durable_topic_t *topic = state;
    log_read_t *read = context;
    trp_durable_entry_t entry;
    (void)self;
    (void)is_full;
    troupe_err_t err = trp_durable_answer_begin(topic, read->last);
    while (err == TROUPE_OK && topic->out.size < TRP_DURABLE_BATCH_SIZE &&
           trp_durable_log_take(&rows, &entry)) {
        err = read->is_dead ? trp_buf_append(&topic->out, entry.body.data, entry.body.size)
                            : trp_durable_put_entry(&topic->out, &entry);
    }
    if (err == TROUPE_OK) {
        trp_durable_answer_send(topic, read->asker);
    }
    trp_list_remove(&read->link);
    topic->reads_len--;
    trp_free(read);
    return err;
}

/* The store may still have expired rows, so the read begins after them. */
troupe_err_t trp_durable_log_read(trp_durable_topic_t *topic, const trp_durable_frame_t *frame)
{
    char key[TROUPE_ENTITY_KEY_SIZE_MAX + 1];
    bool is_dead = frame->op == TRP_DURABLE_READ_DEAD;
    uint64_t last = is_dead ? topic->dead_last : topic->last;
    uint64_t expired = is_dead ? last - trp_min(last, LOG_DEAD_LEN_MAX) : topic->expired;
    uint64_t first = frame->seq > expired ? frame->seq : expired + 1;
    if (frame->len == 0 || first > last) {
        return trp_durable_answer(topic, troupe_sender(topic->self), last);
    }
    log_read_t *read = topic->reads_len < LOG_READS_MAX ? trp_alloc(sizeof(*read)) : NULL;
    if (read == NULL) {
        (void)!troupe_reply_error(topic->self, TROUPE_EBUSY);
        return TROUPE_OK;
    }
    *read = (log_read_t){.asker = troupe_sender(topic->self), .last = last, .is_dead = is_dead};
    trp_list_push_back(&topic->reads, &read->link);
    topic->reads_len++;
    const troupe_store_query_t query = {
        TROUPE_STORE_LOG,
        {.key = is_dead ? log_dead_key(topic, key) : log_key(topic), .seq = first},
        (uint32_t)frame->len,
        TRP_DURABLE_BATCH_SIZE};
    return trp_journal_read(topic->self, &query, log_read_page, read);
}

void trp_durable_log_fini(trp_durable_topic_t *topic)
{
    TRP_LIST_FOREACH_SAFE (link, &topic->reads) {
        trp_free(TRP_CONTAINER_OF(link, log_read_t, link));
    }
}
