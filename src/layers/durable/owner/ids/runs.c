/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Writes, searches and deletes the runs of spilled ids. */

#include "durable/owner/ids/runs.h"

#include "base/bytes.h"
#include "base/clock.h"
#include "base/memory.h"
#include "durable/owner/cell.h"

constexpr size_t RUNS_PAGES_LEN = 256;
constexpr uint8_t RUNS_PAGE_MARK = UINT8_MAX; /* Sorts the pages behind the single records of 0.10. */
constexpr size_t RUNS_PAGE_NAME_SIZE = 1 + sizeof(uint64_t) + 1;
constexpr size_t RUNS_RECORD_SIZE = 5 * sizeof(uint64_t);

/* An id sets one bit in each word of one line of the filter. About one in a thousand other ids then finds its bits
 * set. */
constexpr size_t RUNS_LINE_WORDS = 8;
constexpr size_t RUNS_LINE_SIZE = RUNS_LINE_WORDS * sizeof(uint64_t);
constexpr size_t RUNS_IDS_PER_LINE = 32;

/* Each deletes all its pages. */
constexpr uint32_t RUNS_EXPIRE_LEN = 16;

typedef struct runs_head {
    uint64_t hour; /* That of `last_ms`. */
    uint64_t last_ms;
} runs_head_t;

typedef struct runs_run {
    trp_list_link_t link;
    uint64_t position;
    runs_head_t head;
    size_t lines_len;
    uint8_t filter[];
} runs_run_t;

static const trp_durable_field_t runs_head_fields[] = {
    TRP_DURABLE_FIELD(runs_head_t, hour),
    TRP_DURABLE_FIELD(runs_head_t, last_ms),
};

static runs_run_t *runs_of(trp_list_link_t *link)
{
    return TRP_CONTAINER_OF(link, runs_run_t, link);
}

/* ---- the filter ------------------------------------------------------------------------------ */

static uint8_t *runs_line(runs_run_t *run, const trp_ids_record_t *id)
{
    const uint64_t fraction = (uint32_t)(id->key >> 8);
    return run->filter + (fraction * run->lines_len >> 32) * RUNS_LINE_SIZE;
}

static uint64_t runs_bit(const trp_ids_record_t *id, size_t word)
{
    return UINT64_C(1) << (id->check >> 6 * word & 63);
}

static void runs_note(runs_run_t *run, const trp_ids_record_t *id)
{
    uint8_t *word = runs_line(run, id);
    for (size_t i = 0; i < RUNS_LINE_WORDS; i++) {
        trp_store_le64(word, trp_load_le64(word) | runs_bit(id, i));
        word += sizeof(uint64_t);
    }
}

static bool runs_may_have(runs_run_t *run, const trp_ids_record_t *id)
{
    const uint8_t *word = runs_line(run, id);
    uint64_t missing = 0;
    for (size_t i = 0; i < RUNS_LINE_WORDS; i++) {
        missing |= runs_bit(id, i) & ~trp_load_le64(word);
        word += sizeof(uint64_t);
    }
    return missing == 0;
}

/* ---- pages ----------------------------------------------------------------------------------- */

static uint8_t runs_page_of(const trp_ids_record_t *id)
{
    return (uint8_t)(id->key >> 56);
}

/* The row's name points into `name`. */
static troupe_store_row_t runs_page_row(const trp_durable_topic_t *topic, const runs_run_t *run, size_t page,
                                        uint8_t name[RUNS_PAGE_NAME_SIZE])
{
    name[0] = RUNS_PAGE_MARK;
    trp_store_be64(name + 1, run->position);
    name[RUNS_PAGE_NAME_SIZE - 1] = (uint8_t)page;
    return (troupe_store_row_t){.shard = TRP_STORE_IDS_SHARD,
                                .key = trp_durable_text(topic->gauge.topic),
                                .name = {.data = (const char *)name, .size = RUNS_PAGE_NAME_SIZE}};
}

bool trp_runs_is_page(const troupe_store_row_t *cell)
{
    return cell->name.size == RUNS_PAGE_NAME_SIZE && (uint8_t)cell->name.data[0] == RUNS_PAGE_MARK;
}

static void runs_store_record(uint8_t *bytes, const trp_ids_record_t *record)
{
    const uint64_t words[] = {record->key, record->check, record->seq, record->time_ms, record->content};
    for (size_t i = 0; i < TRP_ARRAY_LEN(words); i++) {
        trp_store_le64(bytes + i * sizeof(uint64_t), words[i]);
    }
}

bool trp_runs_take_record(trp_view_t *page, trp_ids_record_t *ret_record)
{
    if (page->size < RUNS_RECORD_SIZE) {
        return false;
    }

    uint64_t *const words[] = {&ret_record->key, &ret_record->check, &ret_record->seq, &ret_record->time_ms,
                               &ret_record->content};
    for (size_t i = 0; i < TRP_ARRAY_LEN(words); i++) {
        *words[i] = trp_load_le64(page->data + i * sizeof(uint64_t));
    }

    *page = trp_view_make(page->data + RUNS_RECORD_SIZE, page->size - RUNS_RECORD_SIZE);
    return true;
}

static troupe_err_t runs_write_pages(trp_durable_topic_t *topic, const runs_run_t *run, const trp_ids_record_t *records,
                                     size_t len)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t sorted = {.limit = SIZE_MAX};
    TROUPE_TRY(trp_buf_reserve(&sorted, len * RUNS_RECORD_SIZE));

    /* A counting sort by page. It moves each page's offset from the page's start to its end. */
    size_t offsets[RUNS_PAGES_LEN + 1] = {};
    for (size_t i = 0; i < len; i++) {
        offsets[runs_page_of(&records[i]) + 1] += RUNS_RECORD_SIZE;
    }
    for (size_t page = 1; page < RUNS_PAGES_LEN; page++) {
        offsets[page] += offsets[page - 1];
    }
    for (size_t i = 0; i < len; i++) {
        size_t *offset = &offsets[runs_page_of(&records[i])];
        runs_store_record(sorted.data + *offset, &records[i]);
        *offset += RUNS_RECORD_SIZE;
    }

    size_t start = 0;
    for (size_t page = 0; page < RUNS_PAGES_LEN; page++) {
        uint8_t name[RUNS_PAGE_NAME_SIZE];
        troupe_store_row_t row = runs_page_row(topic, run, page, name);
        row.op = TROUPE_STORE_PUT;
        row.body = trp_durable_text(trp_view_make(sorted.data + start, offsets[page] - start));
        TROUPE_TRY(trp_journal_write(topic->self, &row));
        start = offsets[page];
    }
    return TROUPE_OK;
}

troupe_err_t trp_runs_read(trp_durable_topic_t *topic, const trp_ids_record_t *id, trp_map_t *pages,
                           trp_journal_page_fn fn, void *context)
{
    TRP_LIST_FOREACH (link, &topic->ids.runs) {
        runs_run_t *run = runs_of(link);
        const uint64_t page_key = run->position * RUNS_PAGES_LEN + runs_page_of(id);
        if (!runs_may_have(run, id) || trp_map_find(pages, page_key) != nullptr) {
            continue;
        }

        uint8_t name[RUNS_PAGE_NAME_SIZE];
        const troupe_store_query_t query = {.range = TROUPE_STORE_CELLS,
                                            .from = runs_page_row(topic, run, runs_page_of(id), name),
                                            .len_max = 1,
                                            .size_max = 1};
        TROUPE_TRY(trp_map_put(pages, page_key, 1));
        TROUPE_TRY(trp_journal_read(topic->self, &query, fn, context));
    }
    return TROUPE_OK;
}

/* ---- life ------------------------------------------------------------------------------------ */

/* NULL: no memory. */
static runs_run_t *runs_create(trp_durable_topic_t *topic, uint64_t position, size_t lines_len)
{
    runs_run_t *run = trp_calloc(1, sizeof(*run) + lines_len * RUNS_LINE_SIZE);
    if (run != nullptr) {
        run->position = position;
        run->lines_len = lines_len;
        trp_list_push_back(&topic->ids.runs, &run->link);
        topic->ids.runs_position = position;
    }
    return run;
}

/* An empty body removes the cell. */
static troupe_err_t runs_put_cell(trp_durable_topic_t *topic, const runs_run_t *run, trp_view_t body)
{
    uint8_t name[sizeof(uint64_t)];
    trp_store_be64(name, run->position);
    return trp_durable_cell_put(topic, TRP_DURABLE_CELL_SPILLED_IDS, trp_view_make(name, sizeof(name)), (trp_view_t){},
                                body);
}

troupe_err_t trp_runs_add(trp_durable_topic_t *topic, uint64_t position, const trp_ids_record_t *records, size_t len)
{
    TRP_ASSERT(position > topic->ids.runs_position);

    runs_run_t *run = runs_create(topic, position, len / RUNS_IDS_PER_LINE + 1);
    if (run == nullptr) {
        return TROUPE_ENOMEM;
    }

    for (size_t i = 0; i < len; i++) {
        runs_note(run, &records[i]);
        run->head.last_ms = trp_max(run->head.last_ms, records[i].time_ms);
    }
    run->head.hour = run->head.last_ms / TRP_DURABLE_ID_AGE_MS;

    trp_buf_clear(&topic->cell);
    TROUPE_TRY(trp_durable_cell_encode(&topic->cell, TRP_DURABLE_LAYOUT(runs_head_fields), &run->head));
    TROUPE_TRY(trp_buf_append(&topic->cell, run->filter, run->lines_len * RUNS_LINE_SIZE));
    TROUPE_TRY(runs_put_cell(topic, run, trp_buf_view(&topic->cell)));
    return runs_write_pages(topic, run, records, len);
}

troupe_err_t trp_runs_restore(trp_durable_topic_t *topic, const troupe_store_row_t *row)
{
    const trp_view_t name = trp_durable_cell_name(row);
    trp_view_t body = trp_durable_view(row->body);
    runs_head_t head = {};
    const size_t len = trp_durable_cell_decode(&body, TRP_DURABLE_LAYOUT(runs_head_fields), &head);
    const bool has_filter = body.size > 0 && body.size % RUNS_LINE_SIZE == 0;
    if (name.size != sizeof(uint64_t) || len != TRP_ARRAY_LEN(runs_head_fields) || !has_filter) {
        return TROUPE_EBODY;
    }

    runs_run_t *run = runs_create(topic, trp_load_be64(name.data), body.size / RUNS_LINE_SIZE);
    if (run == nullptr) {
        return TROUPE_ENOMEM;
    }

    run->head = head;
    memcpy(run->filter, body.data, body.size);
    return TROUPE_OK;
}

static troupe_err_t runs_delete(trp_durable_topic_t *topic, runs_run_t *run)
{
    for (size_t page = 0; page < RUNS_PAGES_LEN; page++) {
        uint8_t name[RUNS_PAGE_NAME_SIZE];
        troupe_store_row_t row = runs_page_row(topic, run, page, name);
        row.op = TROUPE_STORE_DELETE;
        TROUPE_TRY(trp_journal_write(topic->self, &row));
    }
    TROUPE_TRY(runs_put_cell(topic, run, (trp_view_t){}));

    trp_list_remove(&run->link);
    trp_free(run);
    return TROUPE_OK;
}

troupe_err_t trp_runs_expire(trp_durable_topic_t *topic)
{
    uint32_t deleted = 0;
    TRP_LIST_FOREACH_SAFE (link, &topic->ids.runs) {
        const uint64_t end_ms = runs_of(link)->head.last_ms + TRP_DURABLE_ID_AGE_MS;
        if (end_ms > trp_clock_wall_ms() || deleted == RUNS_EXPIRE_LEN) {
            return trp_durable_log_signal_at(topic, TRP_DURABLE_TIMER_IDS, TRP_DURABLE_WAKE, end_ms);
        }
        TROUPE_TRY(runs_delete(topic, runs_of(link)));
        deleted++;
    }

    return TROUPE_OK;
}

void trp_runs_fini(trp_durable_topic_t *topic)
{
    TRP_LIST_FOREACH_SAFE (link, &topic->ids.runs) {
        trp_free(runs_of(link));
    }
}
