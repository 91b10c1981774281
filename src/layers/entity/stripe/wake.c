/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "entity/stripe/wake.h"

#include "base/number.h"
#include "entity/state/guard.h"
#include "entity/state/timers.h"
#include "entity/stripe/instance.h"

#define WAKE_PAGE_LEN 128u
/* The first page is short, because all shards that open read theirs at the same time. */
#define WAKE_FIRST_PAGE_LEN 16u
/* Timers start about this many entities at a time, so that a request finds few loads ahead of its own. */
#define WAKE_LOADS_LEN 256u
#define WAKE_RETRY_MS 1000u
#define WAKE_RESCAN_NS (55 * TRP_NS_PER_S)

static void wake_at(trp_dispatcher_t *d, trp_shard_t *shard, uint64_t due_ms)
{
    if (shard->due_ms == 0 || shard->due_ms >= due_ms) {
        shard->due_ms = due_ms;
    }
    trp_shard_wake(d, shard, trp_wall_deadline(d, shard->due_ms));
}

static void wake_on_page(trp_dispatcher_t *d, trp_read_t *read);

static void wake_ask(trp_local_t *local, trp_shard_t *shard, const troupe_store_row_t *from)
{
    troupe_kind_t *kind = shard->stripe->config->kind;
    troupe_store_query_t query = {TROUPE_STORE_DUE, *from,
                                  from->name.size > 0 ? WAKE_PAGE_LEN : WAKE_FIRST_PAGE_LEN, 1};
    query.from.shard = kind->id + shard->number;
    trp_read_t *read = trp_read_create(&query);
    shard->is_scanning = read != NULL;
    if (read == NULL) {
        wake_at(local->d, shard, trp_clock_wall_ms() + WAKE_RETRY_MS);
        return;
    }
    read->done = wake_on_page;
    read->owner = shard->epoch;
    read->context = kind;
    trp_writer_read(atomic_load(&local->entities->writer), local->d->index, read);
}

/* The next page begins with this page's last row again, which does no harm. */
static void wake_take_page(trp_local_t *local, trp_shard_t *shard, const trp_read_t *read)
{
    trp_view_t rows = trp_buf_view(&read->rows);
    uint64_t now_ms = trp_clock_wall_ms();
    troupe_store_row_t row = {0};
    troupe_err_t err = read->error;
    shard->is_scanning = false;
    while (err == TROUPE_OK && trp_rows_take(&rows, &row)) {
        trp_entity_t *entity = NULL;
        if (row.time_ms > now_ms && !trp_timer_is_stranded(&row, now_ms)) {
            wake_at(local->d, shard, row.time_ms);
            if (shard->is_rescanning) {
                continue;
            }
            return;
        }
        if (row.key.size <= TROUPE_ENTITY_KEY_SIZE_MAX &&
            trp_instance_find(shard->stripe, row.key) == NULL) {
            err = trp_instance_start(local, shard, row.key, &entity);
            local->due_len += err == TROUPE_OK;
        }
        if (entity != NULL && row.time_ms <= shard->opened_ms) {
            trp_guard_want(entity);
        }
    }
    if (err != TROUPE_OK) {
        wake_at(local->d, shard, now_ms + WAKE_RETRY_MS);
    } else if (read->is_full) {
        wake_ask(local, shard, &row);
    }
}

static void wake_use_page(trp_local_t *local, trp_read_t *read)
{
    trp_kind_stripe_t *stripe = local->kinds[((troupe_kind_t *)read->context)->index].stripe;
    trp_shard_t *shard = stripe != NULL
                             ? trp_stripe_shard(stripe, read->query.from.shard % TROUPE_KIND_SHARDS)
                             : NULL;
    if (shard != NULL && shard->state == TRP_SHARD_OPEN && shard->epoch == read->owner) {
        wake_take_page(local, shard, read);
        trp_wake_due(local, shard);
    }
    trp_read_destroy(read);
}

static void wake_use_pages(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_local_t *local = trp_local_of(d);
    (void)alarm;
    while (local->loads_done >= local->due_after && !trp_list_is_empty(&local->due_pages)) {
        wake_use_page(local,
                      TRP_CONTAINER_OF(trp_list_pop_front(&local->due_pages), trp_read_t, link));
        if (local->due_len >= WAKE_LOADS_LEN) {
            local->due_len = 0;
            local->due_after = local->loads_begun - WAKE_LOADS_LEN;
        }
    }
}

static void wake_on_page(trp_dispatcher_t *d, trp_read_t *read)
{
    trp_local_t *local = trp_local_of(d);
    local->due_alarm.fn = wake_use_pages;
    trp_list_push_back(&local->due_pages, &read->link);
    wake_use_pages(d, &local->due_alarm);
}

void trp_wake_due(trp_local_t *local, trp_shard_t *shard)
{
    if (shard->due_ms == 0 || shard->is_scanning) {
        return;
    }
    /* After the clock was set back, stranded timers may lie behind any others. */
    shard->is_rescanning =
        local->d->now < local->rescan_until_ns && local->d->now >= shard->rescan_at_ns;
    if (shard->is_rescanning) {
        shard->rescan_at_ns = local->d->now + WAKE_RESCAN_NS;
        shard->opened_ms = trp_min(shard->opened_ms, trp_clock_wall_ms());
    } else if (shard->due_ms > trp_clock_wall_ms()) {
        wake_at(local->d, shard, shard->due_ms);
        return;
    }
    shard->due_ms = 0;
    wake_ask(local, shard, &(troupe_store_row_t){.time_ms = 1});
}
