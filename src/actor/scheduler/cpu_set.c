/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/scheduler/cpu_set.h"

#include <errno.h>
#include <pthread.h>
#include <sched.h>

#include "base/text.h"

/* Empty when the system does not say. */
static int cpu_set_allowed(cpu_set_t *ret_set)
{
    CPU_ZERO(ret_set);
    return sched_getaffinity(0, sizeof(*ret_set), ret_set) == 0 ? CPU_COUNT(ret_set) : 0;
}

uint32_t trp_cpu_set_len(void)
{
    cpu_set_t allowed;
    int len = cpu_set_allowed(&allowed);
    return len < 1 ? 1 : (uint32_t)len;
}

static uint32_t cpu_set_at(const cpu_set_t *allowed, uint32_t at)
{
    uint32_t processor = 0;
    while (!CPU_ISSET(processor, allowed) || at-- > 0) {
        processor++;
    }
    return processor;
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
        TRP_LOG(log, TROUPE_LOG_ACTOR, TROUPE_LOG_WARN, "dispatcher.unpinned",
                "dispatcher=%u reason=%s", index, trp_text_of_errno(failed));
    }
}
