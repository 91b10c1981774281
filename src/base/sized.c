/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Copies a sized struct between the program's size and the library's. */

#include "base/sized.h"

#include <string.h>

#define SIZED_SIZE_MAX 8192u /* A larger `size` was never set. */

bool trp_sized_is_valid(const void *given)
{
    size_t size = given != NULL ? *(const size_t *)given : 0;
    return size > sizeof(size) && size <= SIZED_SIZE_MAX && size % sizeof(size) == 0;
}

void *trp_sized_read(const void *given, void *copy, size_t size)
{
    if (!trp_sized_is_valid(given)) {
        return NULL;
    }
    size_t given_size = *(const size_t *)given;
    for (size_t i = size; i < given_size; i++) {
        if (((const char *)given)[i] != 0) {
            return NULL;
        }
    }
    memcpy(copy, given, given_size < size ? given_size : size);
    return memcpy(copy, &size, sizeof(size));
}

troupe_err_t trp_sized_write(void *to, const void *from, size_t size)
{
    size_t *head = to;
    if (!trp_sized_is_valid(to)) {
        return TROUPE_EINVAL;
    }
    memcpy(head + 1, (const size_t *)from + 1, (*head < size ? *head : size) - sizeof(*head));
    return TROUPE_OK;
}
