/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Creates and destroys dispatchers, on the thread that creates and destroys the node. */

#include "actor/scheduler/dispatcher.h"

#include <sys/epoll.h>
#include <unistd.h>

#include "actor/delivery/early_mail.h"
#include "actor/flow/receiver/congestion.h"
#include "actor/flow/sender/channel_stall.h"
#include "actor/flow/sender/pause.h"
#include "actor/lifecycle/watch.h"
#include "base/clock.h"
#include "base/memory.h"
#include "base/number.h"

void trp_dispatcher_fill_reserve(trp_dispatcher_t *d)
{
    trp_dispatcher_core_t *core = trp_core(d);
    while (core->reserve_len < TRP_SYSTEM_RESERVE) {
        trp_message_t *message = trp_pool_take(&d->pool, 0, true);
        if (message == nullptr) {
            return;
        }
        message->next = core->reserve;
        core->reserve = message;
        core->reserve_len++;
    }
}

static troupe_err_t dispatcher_open(trp_dispatcher_t *d)
{
    trp_dispatcher_core_t *core = trp_core(d);
    TROUPE_TRY(trp_pool_open(&d->pool, d->runtime->depot));
    TROUPE_TRY(trp_early_mail_init(d));
    TROUPE_TRY(trp_waker_init(&core->channel_set.waker));

    trp_dispatcher_fill_reserve(d);
    if (core->reserve_len < TRP_SYSTEM_RESERVE) {
        return TROUPE_ENOMEM;
    }

    /* Edge-triggered, so the eventfd never has to be read. Its 64-bit counter cannot overflow. */
    struct epoll_event event = {.events = EPOLLIN | EPOLLET, .data = {.ptr = nullptr}};
    core->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
    if (core->epoll_fd < 0 || epoll_ctl(core->epoll_fd, EPOLL_CTL_ADD, core->channel_set.waker.fd, &event) != 0) {
        return TROUPE_ESYSTEM;
    }
    return TROUPE_OK;
}

/* The steps that can fail. trp_dispatcher_destroy frees what they have built. */
static troupe_err_t dispatcher_init_parts(trp_dispatcher_t *d)
{
    trp_dispatcher_core_t *core = trp_core(d);
    TROUPE_TRY(trp_slot_table_init(&core->slot_table, &d->slots, d->index));

    uint64_t seed = 0;
    TROUPE_TRY(trp_random_system(&seed, sizeof(seed)));
    trp_random_seed(&d->random, seed);

    TROUPE_TRY(trp_injector_init(&core->injector));
    if (core->reserves == nullptr || core->lap == nullptr) {
        return TROUPE_ENOMEM;
    }
    return dispatcher_open(d);
}

troupe_err_t trp_dispatcher_create(trp_runtime_t *runtime, uint32_t index, trp_dispatcher_t **ret_dispatcher)
{
    trp_dispatcher_t *d = trp_calloc_aligned(sizeof(trp_dispatcher_core_t));
    trp_dispatcher_core_t *core = trp_core(d);
    if (d == nullptr) {
        return TROUPE_ENOMEM;
    }

    d->runtime = runtime;
    core->channel_set.runtime = runtime;
    core->channel_set.pool = &d->pool;
    core->channel_set.index = index;
    core->channel_set.waker.fd = -1;
    core->epoll_fd = -1;
    (void)pthread_mutex_init(&core->owner, nullptr);

    d->uid = runtime->uid;
    d->member_uid = runtime->uid;
    d->index = index;
    d->throughput = trp_or(runtime->options.throughput, TRP_TURN_LEN);
    trp_core(d)->prepared_flags = TRP_CELL_SLOW_BEGIN;
    d->types = &runtime->types;
    core->groups = (trp_groups_t){.items = runtime->groups, .len = runtime->groups_len, .own = index};

    d->now = trp_clock_now();
    trp_time_slices_init(&core->slices, &d->slots, runtime->options.slice_ns);
    trp_cell_slab_init(&core->cells);
    trp_ask_table_init(&core->asks, index);
    trp_wheel_init(&core->wheel, d->now);
    core->wheel_next = TRP_CLOCK_NEVER;
    core->reserves = trp_calloc(runtime->len, sizeof(*core->reserves));
    trp_list_init(&core->flow.congestions);
    core->flow.channel_check.fn = trp_channel_stall_check;
    core->lap = trp_calloc(1, sizeof(*core->lap));

    const troupe_err_t err = dispatcher_init_parts(d);
    if (err != TROUPE_OK) {
        trp_dispatcher_destroy(&d);
        return err;
    }

    *ret_dispatcher = d;
    return TROUPE_OK;
}

void trp_dispatcher_destroy(trp_dispatcher_t **d_p)
{
    trp_dispatcher_t *d = *d_p;
    trp_dispatcher_core_t *core = trp_core(d);
    if (d == nullptr) {
        return;
    }

    *d_p = nullptr;
    if (core->epoll_fd >= 0) {
        (void)close(core->epoll_fd);
    }

    (void)pthread_mutex_destroy(&core->owner);
    trp_early_mail_fini(d);
    trp_watch_fini(d);

    while (core->reserve != nullptr) {
        trp_message_t *message = core->reserve;
        core->reserve = message->next;
        trp_pool_put(&d->pool, 0, message);
    }

    trp_waker_fini(&core->channel_set.waker);
    trp_injector_fini(&core->injector);
    trp_ask_table_fini(&core->asks);
    trp_mailbox_depths_fini(&core->gauges);
    trp_slot_table_fini(&core->slot_table);
    trp_cell_slab_fini(&core->cells);
    trp_pool_close(&d->pool);
    trp_congestion_fini(d);
    trp_pause_fini(d);
    trp_free(core->lap);
    trp_free(core->reserves);
    trp_free(d);
}
