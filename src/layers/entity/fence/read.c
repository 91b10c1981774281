/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/fence/read.h"

#include "base/memory.h"

constexpr size_t READ_PAGE_SIZE_MAX = (size_t)64 * 1024 * 1024;

trp_read_t *trp_read_create(const troupe_store_query_t *query)
{
    const troupe_store_row_t *from = &query->from;
    trp_read_t *read = trp_calloc(1, sizeof(*read) + from->key.size + from->name.size);
    if (read == nullptr) {
        return nullptr;
    }

    read->query = *query;
    read->query.from.key.data = read->texts;
    read->query.from.name.data = read->texts + from->key.size;
    if (from->key.size > 0) {
        memcpy(read->texts, from->key.data, from->key.size);
    }
    if (from->name.size > 0) {
        memcpy(read->texts + from->key.size, from->name.data, from->name.size);
    }

    trp_buf_init(&read->rows, READ_PAGE_SIZE_MAX);
    return read;
}

void trp_read_destroy(trp_read_t *read)
{
    if (read != nullptr) {
        trp_buf_fini(&read->call);
        trp_buf_fini(&read->rows);
        trp_free(read);
    }
}
