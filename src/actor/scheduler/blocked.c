/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads the state of a dispatcher that is in a long callback, from another thread. */

#include "actor/api/flow.h"
#include "actor/scheduler/dispatcher.h"
#include "actor/scheduler/watchdog.h"
#include "base/number.h"

/* Another thread may only read it. */
static const trp_dispatcher_core_t *blocked_core(const trp_dispatcher_t *other)
{
    return (const trp_dispatcher_core_t *)(const void *)other;
}

uint64_t trp_watchdog_identify(const trp_dispatcher_t *stuck, uint64_t turn,
                               char ret_path[TROUPE_PATH_SIZE_MAX])
{
    uint64_t id = atomic_load_explicit(
        &blocked_core(stuck)->slices.ids[turn / 2 % TRP_TIME_SLICES_KEPT], memory_order_relaxed);
    const trp_name_t *name =
        atomic_load_explicit(&blocked_core(stuck)->slices.name, memory_order_relaxed);
    /* Fence and recheck, as in a seqlock: the name must belong to this activation, and not be under construction. */
    atomic_thread_fence(memory_order_acquire);
    if (atomic_load_explicit(&blocked_core(stuck)->slices.turn, memory_order_relaxed) != turn) {
        return 0;
    }
    uint64_t child_id = name != NULL && name->id == id ? 0 : id;
    if (trp_names_format(name, child_id, ret_path, TROUPE_PATH_SIZE_MAX) != TROUPE_OK) {
        ret_path[0] = '\0';
    }
    return id;
}

uint64_t trp_watchdog_held_ns(const trp_runtime_t *runtime, uint32_t index, char *ret_path)
{
    const trp_dispatcher_t *other = runtime->dispatchers[index];
    const uint64_t turn = trp_runtime_core(runtime)->watchdog->seen[index];
    const uint64_t since_ns = trp_runtime_core(runtime)->watchdog->since_ns[index];
    const bool is_held = turn % 2 == 1 && atomic_load(&blocked_core(other)->slices.turn) == turn &&
                         (ret_path == NULL || trp_watchdog_identify(other, turn, ret_path) != 0);
    return is_held ? trp_max(trp_clock_now(), since_ns + 1) - since_ns : 0;
}

#define BLOCKED_TOKENS 16u
#define BLOCKED_TOKEN_NS TRP_NS_PER_MS

bool trp_blocked_take_token(uint64_t *full_ns)
{
    const uint64_t now = trp_clock_now();
    const uint64_t next_ns = trp_max(*full_ns, now) + BLOCKED_TOKEN_NS;
    if (next_ns > now + BLOCKED_TOKENS * BLOCKED_TOKEN_NS) {
        return false;
    }
    *full_ns = next_ns;
    return true;
}

/* Acquire: the owner clears both fields with a release, after it has passed the messages on. */
bool trp_blocked_has_sent_all(const trp_runtime_t *runtime, uint32_t index)
{
    trp_dispatcher_t *other = runtime->dispatchers[index];
    return trp_is_blocked(runtime, index) &&
           __atomic_load_n(&blocked_core(other)->channel_set.dirty_len, __ATOMIC_ACQUIRE) == 0 &&
           !atomic_load_explicit(&other->has_open_frames, memory_order_acquire);
}

bool trp_blocked_has_reached(const trp_runtime_t *runtime, uint32_t index, uint32_t to)
{
    trp_channel_t *channel = blocked_core(runtime->dispatchers[index])->channel_set.out[to];
    return index != to && trp_channel_has_passed(channel, atomic_load(&channel->tail_shared) - 1);
}

bool trp_blocked_has_asks(const trp_runtime_t *runtime, uint32_t index)
{
    return __atomic_load_n(&blocked_core(runtime->dispatchers[index])->asks.len, __ATOMIC_RELAXED) >
           0;
}

const trp_channel_set_t *trp_dispatcher_channel_set(const trp_dispatcher_t *d)
{
    return &blocked_core(d)->channel_set;
}
