/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* References to a runtime, which may outlive its node. */

#include "actor/runtime.h"

#include <unistd.h>

#include "base/cancel.h"
#include "base/memory.h"
#include "base/tsan.h"

void trp_runtime_ref_letters(trp_runtime_t *runtime, uint32_t len)
{
    /* Relaxed: a new reference is made from one that is held. */
    atomic_fetch_add_explicit(&trp_runtime_core(runtime)->refs, len, memory_order_relaxed);
}

trp_runtime_t *trp_runtime_ref(trp_runtime_t *runtime)
{
    atomic_fetch_add(&trp_runtime_core(runtime)->handles, 1);
    trp_runtime_ref_letters(runtime, 1);
    return runtime;
}

void trp_runtime_retire(trp_runtime_t *runtime, trp_node_cleanup_t *handle)
{
    trp_runtime_core_t *core = trp_runtime_core(runtime);
    trp_node_cleanup_t *_Atomic *place = &core->retired[atomic_fetch_add(&core->retired_next, 1) % TRP_RETIRED_LEN];
    trp_tsan_give(place);

    trp_node_cleanup_t *oldest = atomic_exchange(place, handle);
    if (oldest != nullptr) {
        trp_tsan_take(place);
        oldest->destroy(oldest);
    }
}

static void runtime_link_wait_fini(trp_link_wait_t *wait)
{
    TRP_DEFER_CANCEL();
    if (wait->epoll_fd >= 0) {
        (void)close(wait->epoll_fd);
    }
    trp_waker_fini(&wait->waker);
    (void)pthread_mutex_destroy(&wait->mutex);
}

void trp_runtime_unref_letters(trp_runtime_t *runtime, uint32_t len)
{
    if (len > 1) { /* Relaxed: the reference that is dropped last orders these too. */
        atomic_fetch_sub_explicit(&trp_runtime_core(runtime)->refs, len - 1, memory_order_relaxed);
    }

    if (trp_refs_drop(&trp_runtime_core(runtime)->refs)) {
        for (uint32_t i = 0; i < TRP_RETIRED_LEN; i++) {
            trp_runtime_retire(runtime, nullptr);
        }

        trp_throttles_fini(&trp_runtime_core(runtime)->throttles);
        runtime_link_wait_fini(&trp_runtime_core(runtime)->link_wait);
        trp_depot_fini(runtime->depot);
        trp_free(runtime);
    }
}

static void runtime_drop_handle(trp_runtime_t *runtime)
{
    if (trp_refs_drop(&trp_runtime_core(runtime)->handles)) {
        trp_runtime_core(runtime)->on_unused(runtime->node);
    }
}

void trp_runtime_when_unused(trp_runtime_t *runtime, void (*fn)(troupe_node_t *node))
{
    trp_runtime_core(runtime)->on_unused = fn;
    runtime_drop_handle(runtime);
}

void trp_runtime_unref(trp_runtime_t *runtime)
{
    runtime_drop_handle(runtime);
    trp_runtime_unref_letters(runtime, 1);
}
