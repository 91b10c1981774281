/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Names, numbers and room for the loader of descriptions. */

#include "contract/loader.h"

#include "base/hash.h"
#include "base/hash_table.h"
#include "contract/error_path.h"
#include "contract/value.h"

void *trp_loader_take(trp_loader_t *loader, size_t len, size_t size)
{
    void *data = NULL;
    troupe_err_t err = troupe_memory_take(loader->memory, len * size, &data);
    if (err != TROUPE_OK) {
        loader->err = err;
        (void)trp_problem_say(loader->problem, "no memory for %zu bytes", len * size);
        return NULL;
    }
    memset(data, 0, len * size);
    return data;
}

/* ---- names and numbers ----------------------------------------------------------------------- */

const char *trp_loader_name(trp_loader_t *loader, troupe_text_t name)
{
    static const char allowed[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.";
    char *copy = trp_loader_take(loader, name.size + 1, 1);
    if (copy == NULL) {
        return NULL;
    }
    if (name.size > 0) {
        memcpy(copy, name.data, name.size);
    }
    if (name.size == 0 || strspn(copy, allowed) != name.size) {
        (void)trp_problem_say(loader->problem, "a name that is none");
        return NULL;
    }
    return copy;
}

const char *trp_loader_text(trp_loader_t *loader, troupe_text_t text)
{
    char *copy = trp_loader_take(loader, text.size + 1, 1);
    if (copy != NULL && text.size > 0) {
        memcpy(copy, text.data, text.size);
    }
    return copy;
}

static bool loader_is_named(const void *slot, const void *name)
{
    return strcmp(*(const char *const *)slot, name) == 0;
}

/* The table's seed is an address, which peers don't know: they can't choose names that collide. */
bool trp_loader_unique(trp_loader_t *loader, const void *items, uint32_t len, size_t size,
                       size_t name_at)
{
    static const trp_hash_kind_t kind = {sizeof(char *), sizeof(char *), NULL, false};
    const size_t slot_len = trp_hash_table_slots_for(&kind, len);
    const trp_hash_table_t names = {trp_loader_take(loader, slot_len, kind.slot_size), slot_len - 1,
                                    0};
    for (uint32_t i = 0; i < len && names.slots != NULL; i++) {
        const char *name = trp_value_pointer((const char *)items + i * size + name_at);
        uint64_t hash = trp_hash_bytes(name, strlen(name), (uintptr_t)names.slots);
        const char **slot = trp_hash_table_probe(&names, &kind, hash, loader_is_named, name);
        if (*slot != NULL) {
            return trp_problem_say(loader->problem, "two are called %s", name);
        }
        *slot = name;
    }
    return names.slots != NULL;
}

bool trp_loader_ascends(const trp_loader_t *loader, uint32_t number, uint32_t *last)
{
    if (number <= *last) {
        return trp_problem_say(loader->problem, "number %" PRIu32 " behind %" PRIu32, number,
                               *last);
    }
    *last = number;
    return true;
}

bool trp_loader_reserved(trp_loader_t *loader, const uint16_t *from, uint32_t len,
                         const uint16_t **ret_reserved, uint32_t *ret_len)
{
    uint16_t *reserved = trp_loader_take(loader, len, sizeof(*reserved));
    uint32_t last = 0;
    for (uint32_t i = 0; i < len && reserved != NULL; i++) {
        reserved[i] = from[i];
        if (!trp_loader_ascends(loader, from[i], &last)) {
            return false;
        }
    }
    *ret_reserved = reserved;
    *ret_len = len;
    return reserved != NULL;
}

/* Compares a text with a name. */
static int loader_compare(troupe_text_t text, const char *name)
{
    size_t size = strlen(name);
    int order = memcmp(text.data, name, text.size < size ? text.size : size);
    return order != 0 ? order : (text.size > size) - (text.size < size);
}

/* The place of a name in a row of structs that begin with theirs, in order; UINT32_MAX: none. */
static uint32_t loader_find(const void *items, uint32_t len, size_t size, troupe_text_t name)
{
    uint32_t low = 0;
    uint32_t high = len;
    while (low < high && name.size > 0) {
        uint32_t middle = low + (high - low) / 2;
        int order = loader_compare(name, trp_value_pointer((const char *)items + middle * size));
        if (order == 0) {
            return middle;
        }
        low = order > 0 ? middle + 1 : low;
        high = order > 0 ? high : middle;
    }
    return UINT32_MAX;
}

const troupe_layout_t *trp_loader_message(const trp_loader_t *loader, troupe_text_t name)
{
    uint32_t index =
        loader_find(loader->messages, loader->from->messages_len, sizeof(*loader->messages), name);
    return index != UINT32_MAX ? &loader->messages[index] : NULL;
}

const troupe_layout_enum_t *trp_loader_enum(const trp_loader_t *loader, troupe_text_t name)
{
    uint32_t index =
        loader_find(loader->enums, loader->from->enums_len, sizeof(*loader->enums), name);
    return index != UINT32_MAX ? &loader->enums[index] : NULL;
}
