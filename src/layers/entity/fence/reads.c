/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/fence/reads.h"

#include "base/number.h"
#include "entity/fence/rows.h"
#include "store/load.h"

#define READS_MAX 256u /* The most reads in one call of the store. */
/* Commits wait while a call reads, and the size of a page is not known beforehand. So the first call reads few
 * pages. Their number doubles as long as a call brings fewer bytes than this. */
#define READS_SIZE ((size_t)2 * 1024 * 1024)
/* If pages are larger than expected, the engine stops here. */
#define READS_SIZE_MAX (4 * READS_SIZE)
#define READS_FIRST_LEN 8u

typedef struct reads_group {
    trp_writer_t *writer;
    trp_read_t *reads[READS_MAX];
    uint32_t len;
    uint32_t pages[TROUPE_STORE_LOG + 1]; /* The number of pages with bodies, by range. */
    trp_map_t nodes;                      /* For a look: each writer's node. */
} reads_group_t;

/* Locked. */
static trp_read_t *reads_first_ready(trp_writer_t *writer)
{
    trp_node_link_t *link = trp_list_first(&writer->reads);
    trp_read_t *read = TRP_CONTAINER_OR_NULL(link, trp_read_t, link);
    const uint64_t confirmed = trp_writer_confirmed(writer->options.status);
    return read != NULL && (read->after <= confirmed || trp_read_is_eager(read)) ? read : NULL;
}

bool trp_reads_are_ready(trp_writer_t *writer)
{
    pthread_mutex_lock(&writer->mutex);
    bool are_ready = reads_first_ready(writer) != NULL;
    pthread_mutex_unlock(&writer->mutex);
    return are_ready;
}

static bool reads_is_look(const trp_read_t *read)
{
    return (int)read->query.range == 0;
}

/* False: the group has enough pages of this range. */
static bool reads_count_page(reads_group_t *group, troupe_store_range_t range)
{
    if (range != TROUPE_STORE_CELLS && range != TROUPE_STORE_LOG) {
        return true;
    }
    const bool fits =
        group->pages[range] < trp_or(group->writer->pages_max[range], READS_FIRST_LEN);
    group->pages[range] += fits;
    return fits;
}

/* A call that has not used its limit lowers it slowly, because loads alternate between the ranges. */
static void reads_adapt(const reads_group_t *group, troupe_store_range_t range)
{
    uint32_t *pages_max = &group->writer->pages_max[range];
    uint64_t len = 0;
    size_t size = 1;
    for (uint32_t i = 0; i < group->len; i++) {
        len += group->reads[i]->query.range == range;
        size += group->reads[i]->query.range == range ? group->reads[i]->size : 0;
    }
    if (len > 0) {
        const uint64_t by_len =
            trp_max(trp_max(2 * len, *pages_max - *pages_max / 4), READS_FIRST_LEN);
        *pages_max = (uint32_t)trp_min(by_len, 1 + len * READS_SIZE / size);
    }
}

/* Reads of rows are batched. A query for the owners of shards or for a writer runs alone. */
static void reads_take(reads_group_t *group)
{
    trp_writer_t *writer = group->writer;
    uint32_t len_max = writer->single_reads > 0 ? 1 : READS_MAX;
    trp_read_t *read = NULL;
    pthread_mutex_lock(&writer->mutex);
    while (group->len < len_max && (read = reads_first_ready(writer)) != NULL &&
           (group->len == 0 || (!reads_is_look(read) && !reads_is_look(group->reads[0]))) &&
           reads_count_page(group, read->query.range)) {
        trp_list_remove(&read->link);
        trp_buf_clear(&read->rows);
        read->len = 0;
        read->size = 0;
        read->error = TROUPE_OK;
        group->reads[group->len++] = read;
    }
    pthread_mutex_unlock(&writer->mutex);
}

/* Keeps the first `len` reads. */
static void reads_put_back(reads_group_t *group, size_t len)
{
    pthread_mutex_lock(&group->writer->mutex);
    while (group->len > len) {
        trp_list_push_front(&group->writer->reads, &group->reads[--group->len]->link);
    }
    pthread_mutex_unlock(&group->writer->mutex);
}

/* ---- asking the store ------------------------------------------------------------------------ */

static void reads_on_row(void *context, size_t index, const troupe_store_row_t *row)
{
    trp_read_t *read = ((reads_group_t *)context)->reads[index];
    troupe_err_t err = read->error == TROUPE_OK ? trp_rows_add(&read->rows, row) : read->error;
    read->error = err == TROUPE_ETOOBIG ? TROUPE_EBODY : err;
    read->len++;
    read->size += row->body.size;
}

static void reads_on_writer(void *context, uint64_t id, uint64_t node, uint64_t turn)
{
    reads_group_t *group = context;
    if (id != 0 && id == group->reads[0]->query.from.version) {
        reads_on_row(group, 0, &(troupe_store_row_t){.seq = turn});
    } else if (id != 0 && trp_map_put(&group->nodes, id, node) != TROUPE_OK) {
        group->reads[0]->error = TROUPE_ENOMEM;
    }
}

static void reads_on_shard(void *context, uint64_t id, uint64_t writer, uint64_t epoch)
{
    reads_group_t *group = context;
    const uint64_t *node = writer != 0 ? trp_map_find(&group->nodes, writer) : NULL;
    troupe_store_row_t row = {.shard = id, .seq = epoch, .version = node != NULL ? *node : 0};
    if (node == NULL) {
        row.op = TROUPE_STORE_FREE;
    } else if (writer == group->writer->id) {
        row.op = TROUPE_STORE_CLAIM;
    }
    reads_on_row(group, 0, &row);
}

static troupe_err_t reads_ask(reads_group_t *group)
{
    troupe_store_t *store = group->writer->store;
    if (reads_is_look(group->reads[0])) {
        const troupe_store_visitor_t visitor = {reads_on_writer, reads_on_shard, group};
        const troupe_store_row_t *from = &group->reads[0]->query.from;
        troupe_err_t err =
            store->look(store, from->shard, from->version != 0 ? 0 : TROUPE_KIND_SHARDS, &visitor);
        trp_map_fini(&group->nodes);
        return err;
    }
    troupe_store_query_t queries[READS_MAX];
    for (uint32_t i = 0; i < group->len; i++) {
        queries[i] = group->reads[i]->query;
        queries[i].from.op = 0;
        if (queries[i].range > TROUPE_STORE_DUE &&
            queries[i].range > TRP_STORE_OPTIONAL(store, range_max)) {
            group->reads[i]->error = TROUPE_EVERSION;
            queries[i] = (troupe_store_query_t){TROUPE_STORE_DUE, {.shard = INT64_MAX}, 1, 1};
        }
    }
    size_t len = group->len;
    if (TRP_STORE_OPTIONAL(store, read_some) == NULL) {
        return store->read(store, queries, len, reads_on_row, group);
    }
    const troupe_err_t err =
        store->read_some(store, queries, &len, READS_SIZE_MAX, reads_on_row, group);
    if (err == TROUPE_OK && len < group->len) {
        reads_put_back(group, len);
    }
    return err;
}

/* ---- answering ------------------------------------------------------------------------------- */

static void reads_on_done(trp_dispatcher_t *d, void *payload, size_t size)
{
    trp_read_t *read = TRP_PAYLOAD(trp_read_t *, payload, size);
    read->done(d, read);
}

static void reads_on_abandon(trp_dispatcher_t *d, void *payload, size_t size)
{
    (void)d;
    trp_read_t *read = TRP_PAYLOAD(trp_read_t *, payload, size);
    trp_read_destroy(read);
}

static void reads_wake(trp_writer_t *writer, trp_read_t *read)
{
    const trp_latch_t *answered = &read->answered;
    pthread_mutex_lock(&writer->mutex);
    const bool is_abandoned = read->is_abandoned;
    const bool is_asleep = trp_latch_set(&read->answered);
    pthread_mutex_unlock(&writer->mutex);
    if (is_abandoned) {
        trp_read_destroy(read);
    } else if (is_asleep) {
        trp_latch_wake(answered);
    }
}

/* Posts the results. Reads whose result could not be posted stay in the group. */
static troupe_err_t reads_answer(reads_group_t *group, troupe_err_t error)
{
    trp_writer_t *writer = group->writer;
    uint32_t left = 0;
    for (uint32_t i = 0; i < group->len; i++) {
        trp_read_t *read = group->reads[i];
        const trp_task_t task = {reads_on_done, reads_on_abandon, &read, sizeof(trp_read_t *)};
        if (error != TROUPE_OK) {
            read->error = error;
        }
        read->is_full = read->len >= read->query.len_max || read->size >= read->query.size_max;
        read->generation = trp_writer_generation(writer->options.status);
        if (!read->is_full && read->after > trp_writer_confirmed(writer->options.status)) {
            read->query.from.op = 0; /* An eager read that did not fill must wait for its turn. */
            pthread_mutex_lock(&writer->mutex);
            trp_list_push_back(&writer->reads, &read->link);
            pthread_mutex_unlock(&writer->mutex);
        } else if (read->done == NULL) {
            reads_wake(writer, read);
        } else if (trp_runtime_post_task(writer->options.runtime, read->dispatcher, &task) !=
                   TROUPE_OK) {
            group->reads[left++] = read;
        }
    }
    pthread_mutex_lock(&writer->mutex);
    writer->info.reads += group->len - left;
    pthread_mutex_unlock(&writer->mutex);
    group->len = left;
    return left == 0 ? TROUPE_OK : TROUPE_ENOMEM;
}

troupe_err_t trp_reads_run(trp_writer_t *writer)
{
    reads_group_t group = {.writer = writer};
    reads_take(&group);
    troupe_err_t err = group.len > 0 ? reads_ask(&group) : TROUPE_OK;
    const bool is_bad = err == TROUPE_EBODY || err == TROUPE_ESYSTEM;
    if (is_bad && group.len > 1) { /* One bad page must fail only its own read. */
        writer->single_reads = group.len;
        err = TROUPE_OK;
    } else if (is_bad && !group.reads[0]->has_failed) {
        /* The next try follows a commit. If the whole store is out of order, that fails, and the read waits. */
        group.reads[0]->has_failed = true;
        writer->single_reads += writer->single_reads == 0;
        writer->commit_at = 0;
        err = TROUPE_OK;
    } else if (err == TROUPE_OK || is_bad) {
        writer->single_reads -= writer->single_reads > 0;
        reads_adapt(&group, TROUPE_STORE_CELLS);
        reads_adapt(&group, TROUPE_STORE_LOG);
        err = reads_answer(&group, err);
    }
    reads_put_back(&group, 0);
    return err;
}
