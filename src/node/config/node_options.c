/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Hands a configuration's node options to the program, and takes the program's copy back.
 *
 * Programs of releases 0.1 and 0.2 call one symbol without a size, and copy as much as their headers declare. So the
 * struct claims only the size of 0.1, and has a mark in padding that only the longer copy of 0.2 includes:
 *
 *     | size | fields of 0.1 | fields of 0.2, with the mark | later fields |
 */

#include <errno.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#include "base/sized.h"
#include "node/config/config_private.h"
#include "node/config/settings.h"

#define SIZE_0_1 offsetof(troupe_node_options_t, remove_after_ms)
#define SIZE_0_2 (offsetof(troupe_node_options_t, store_create) + sizeof(troupe_store_create_fn))
#define MARK "\xd3\x9e\x51\xc7\x8b\xf4\xa6"
#define MARK_OFFSET (offsetof(troupe_node_options_t, endpoint_proxy_protocol) + 1)
#define MARK_SIZE (offsetof(troupe_node_options_t, monitor_address) - MARK_OFFSET)

static char *node_options_mark(const troupe_node_options_t *options)
{
    return (char *)(uintptr_t)options + MARK_OFFSET;
}

const troupe_node_options_t *troupe_config_node_options_sized(const troupe_config_t *config,
                                                              size_t size)
{
    if (config == NULL) {
        return NULL;
    }
    troupe_node_options_t *options = (void *)(uintptr_t)&config->values.node;
    options->size = size < sizeof(*options) ? size : sizeof(*options);
    return options;
}

#undef troupe_config_node_options
const troupe_node_options_t *troupe_config_node_options(const troupe_config_t *config)
{
    if (config != NULL) {
        memcpy(node_options_mark(&config->values.node), MARK, MARK_SIZE);
    }
    return troupe_config_node_options_sized(config, SIZE_0_1);
}

/* A struct of 0.1 ends before the mark, so the kernel does the reading, which cannot fault. */
static bool node_options_are_marked(const troupe_node_options_t *given)
{
    char found[MARK_SIZE] = {0};
    const struct iovec to = {found, MARK_SIZE};
    const struct iovec from = {node_options_mark(given), MARK_SIZE};
    if (process_vm_readv(gettid(), &to, 1, &from, 1, 0) < 0 && errno != EFAULT) {
        memcpy(found, from.iov_base, MARK_SIZE); /* A sandbox or an emulator refuses the call. */
    }
    bool is_marked = memcmp(found, MARK, MARK_SIZE) == 0;
    explicit_bzero(found, MARK_SIZE);
    return is_marked;
}

bool trp_node_options_read(const troupe_node_options_t *given, troupe_node_options_t *options)
{
    if (trp_sized_read(given, options, sizeof(*options)) == NULL) {
        return false;
    }
    if (given->size == SIZE_0_1 && node_options_are_marked(given)) {
        memcpy((char *)options + SIZE_0_1, (const char *)given + SIZE_0_1, SIZE_0_2 - SIZE_0_1);
    }
    /* A stale mark could later lie behind a struct of 0.1. */
    explicit_bzero(node_options_mark(options), MARK_SIZE);
    return true;
}

bool trp_node_options_have_topics(const troupe_node_options_t *options)
{
    bool has_role = options->pubsub_role == NULL;
    for (size_t i = 0; i < options->roles.len && !has_role; i++) {
        has_role = strcmp(options->roles.items[i], options->pubsub_role) == 0;
    }
    return has_role;
}
