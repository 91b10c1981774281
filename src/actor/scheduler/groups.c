/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/scheduler/groups.h"

#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <string.h>

#include "base/text.h"

/* The index of the group; `len` when there is none of that name. */
static uint32_t group_find(const trp_groups_t *groups, const char *name)
{
    uint32_t at = 0;
    while (at < groups->len && strcmp(groups->items[at].name, name) != 0) {
        at++;
    }
    return at;
}

troupe_err_t trp_groups_choose(trp_groups_t *groups, const troupe_spawn_options_t *options, uint32_t *ret_index)
{
    uint32_t place = options == nullptr ? TROUPE_PLACE_DEFAULT : options->place;
    if (place == TROUPE_PLACE_SAME) {
        *ret_index = groups->own;
        return TROUPE_OK;
    }

    uint32_t at = 0;
    if (options != nullptr && options->group != nullptr) {
        at = group_find(groups, options->group);
    }
    if (at == groups->len) {
        return TROUPE_ENOENT;
    }

    const trp_group_t *group = &groups->items[at];
    uint32_t wanted = place - TROUPE_PLACE(0);
    if (place == TROUPE_PLACE_DEFAULT) {
        /* Round robin within the group. Each dispatcher starts at another offset, so that many spawners with one
         * child each also spread their children. */
        wanted = (groups->own + groups->next[at]) % group->len;
        groups->next[at]++;
    }

    if (wanted >= group->len) {
        return TROUPE_ENOENT;
    }

    *ret_index = group->first + wanted;
    return TROUPE_OK;
}

/* ---- processors ------------------------------------------------------------------------------ */

/* Returns the number of allowed processors, or 0 on an error. */
static int cpu_set_allowed(cpu_set_t *ret_set)
{
    CPU_ZERO(ret_set);
    if (sched_getaffinity(0, sizeof(*ret_set), ret_set) != 0) {
        return 0;
    }
    return CPU_COUNT(ret_set);
}

uint32_t trp_cpu_set_len(void)
{
    cpu_set_t allowed[8]; /* One set holds 1,024 processors, and Linux supports 8,192. */
    CPU_ZERO_S(sizeof(allowed), allowed);
    if (sched_getaffinity(0, sizeof(allowed), allowed) != 0) {
        return 1;
    }

    const int len = CPU_COUNT_S(sizeof(allowed), allowed);
    return len < 1 ? 1 : (uint32_t)len;
}

static uint32_t cpu_set_at(const cpu_set_t *allowed, uint32_t at)
{
    for (uint32_t processor = 0;; processor++) {
        if (!CPU_ISSET(processor, allowed)) {
            continue;
        }
        if (at == 0) {
            return processor;
        }
        at--;
    }
}

void trp_cpu_set_pin(uint32_t index, trp_log_t *log)
{
    cpu_set_t allowed;
    cpu_set_t one;
    int len = cpu_set_allowed(&allowed);
    int failed = errno;
    CPU_ZERO(&one);

    if (len > 0) {
        CPU_SET(cpu_set_at(&allowed, index % (uint32_t)len), &one);
        failed = pthread_setaffinity_np(pthread_self(), sizeof(one), &one);
    }

    if (failed != 0) {
        TRP_LOG(log, TROUPE_LOG_ACTOR, TROUPE_LOG_WARN, "dispatcher.unpinned", "dispatcher=%u reason=%s", index,
                trp_text_of_errno(failed));
    }
}
