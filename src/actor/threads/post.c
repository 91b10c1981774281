/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/threads/post.h"

#include <string.h>

#include "base/assert.h"

void trp_post_inject(trp_runtime_t *runtime, uint32_t index, trp_message_t *message)
{
    TRP_ASSERT(index < runtime->len);
    trp_dispatcher_t *d = runtime->dispatchers[index];
    trp_injector_push(&trp_core(d)->injector, message);
    trp_waker_wake(&trp_core(d)->channel_set.waker);
}

void trp_runtime_inject(trp_runtime_t *runtime, trp_message_t *message)
{
    trp_post_inject(runtime, trp_id_dispatcher(message->target), message);
}

trp_message_t *trp_post_block(trp_runtime_t *runtime, uint32_t words, size_t size, bool is_system)
{
    size_t need = sizeof(trp_message_t) + words * sizeof(uint64_t) + size;
    uint32_t class_index = trp_pool_class(need);
    trp_message_t *message = trp_depot_take(runtime->depot, class_index, is_system);
    if (message != nullptr) {
        memset(message, 0, sizeof(*message));
        message->size = (uint32_t)size;
        message->flags = is_system ? TRP_MESSAGE_SYSTEM : 0;
        message->shape = (uint8_t)(class_index | words << 4);
    }

    return message;
}

static troupe_err_t post_task(trp_runtime_t *runtime, uint32_t target_index, const trp_task_t *task)
{
    if (!atomic_load_explicit(&runtime->is_running, memory_order_seq_cst) || trp_runtime_is_inherited(runtime)) {
        return TROUPE_ESTOPPED;
    }

    trp_message_t *message = trp_post_block(runtime, TRP_TASK_WORDS, task->size, true);
    if (message == nullptr) {
        return TROUPE_ENOMEM;
    }

    trp_task_fill(message, task);
    message->target = trp_id_make(target_index, TRP_SLOT_DISPATCHER, 0);
    trp_runtime_inject(runtime, message);
    return TROUPE_OK;
}

/* trp_runtime_stop waits until `posting` is 0, so each accepted task is either run or abandoned. The accesses are
 * sequentially consistent, like its store of is_running: one of the two threads sees the other. */
troupe_err_t trp_runtime_post_task(trp_runtime_t *runtime, uint32_t target_index, const trp_task_t *task)
{
    TRP_ASSERT(task->size <= TRP_TASK_SIZE_MAX && target_index < runtime->len);
    atomic_fetch_add_explicit(&trp_runtime_core(runtime)->posting, 1, memory_order_seq_cst);
    troupe_err_t err = post_task(runtime, target_index, task);
    atomic_fetch_sub_explicit(&trp_runtime_core(runtime)->posting, 1, memory_order_seq_cst);
    return err;
}

troupe_err_t trp_runtime_post(trp_runtime_t *runtime, uint32_t target_index, trp_task_fn fn, const void *payload,
                              size_t size)
{
    trp_task_t task = {.fn = fn, .abandon = nullptr, .payload = payload, .size = size};
    return trp_runtime_post_task(runtime, target_index, &task);
}
