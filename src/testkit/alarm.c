/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The heap of alarms. */

#include "testkit/alarm.h"

#include "base/array.h"
#include "base/clock.h"
#include "base/memory.h"
#include "testkit/world.h"

constexpr uint32_t ALARM_FAN_OUT = 4;

/* A place of the heap repeats its alarm's key, so that comparing touches no alarm: a large cluster has a million. */
typedef struct alarm_item {
    uint64_t at;
    uint64_t order;
    trp_sim_alarm_t *alarm;
} alarm_item_t;

typedef struct alarm_heap {
    alarm_item_t *items;
    size_t len;
    size_t capacity;
    uint64_t next_order;
} alarm_heap_t;

static alarm_heap_t alarm_heap;

static bool alarm_is_before(const alarm_item_t *a, const alarm_item_t *b)
{
    if (a->at != b->at) {
        return a->at < b->at;
    }
    return a->order < b->order;
}

static void alarm_put(const alarm_item_t *item, size_t index)
{
    alarm_heap.items[index] = *item;
    item->alarm->place = index + 1;
}

/* Fills the hole at `index` with the item, and moves it up or down to where it belongs. */
static void alarm_sift(alarm_item_t item, size_t index)
{
    const alarm_item_t *items = alarm_heap.items;
    while (index > 0 && alarm_is_before(&item, &items[(index - 1) / ALARM_FAN_OUT])) {
        alarm_put(&items[(index - 1) / ALARM_FAN_OUT], index);
        index = (index - 1) / ALARM_FAN_OUT;
    }

    while (ALARM_FAN_OUT * index + 1 < alarm_heap.len) {
        const size_t first = ALARM_FAN_OUT * index + 1;
        size_t child = first;
        for (size_t i = first + 1; i < first + ALARM_FAN_OUT && i < alarm_heap.len; i++) {
            if (alarm_is_before(&items[i], &items[child])) {
                child = i;
            }
        }

        if (!alarm_is_before(&items[child], &item)) {
            break;
        }

        alarm_put(&items[child], index);
        index = child;
    }

    alarm_put(&item, index);
}

void trp_sim_alarm_set(trp_sim_alarm_t *alarm, uint64_t at, trp_sim_alarm_fn fire)
{
    alarm->fire = fire;
    if (alarm->place == 0) {
        alarm_heap.len++;
        alarm->place = alarm_heap.len;
        if (TRP_ARRAY_RESERVE(alarm_heap.items, alarm_heap.capacity, alarm_heap.len, 64) != TROUPE_OK) {
            trp_world_abort("out of memory");
        }
    }

    const alarm_item_t item = {.at = at, .order = alarm_heap.next_order, .alarm = alarm};
    alarm_heap.next_order++;
    alarm_sift(item, alarm->place - 1);
}

void trp_sim_alarm_cancel(trp_sim_alarm_t *alarm)
{
    if (alarm->place == 0) {
        return;
    }

    alarm_heap.len--;
    const alarm_item_t last = alarm_heap.items[alarm_heap.len];
    if (last.alarm != alarm) {
        alarm_sift(last, alarm->place - 1);
    }

    alarm->place = 0;
}

uint64_t trp_sim_alarms_fire(void)
{
    while (alarm_heap.len > 0) {
        const alarm_item_t first = alarm_heap.items[0];
        if (first.at > trp_world.now) {
            return first.at;
        }

        trp_sim_alarm_cancel(first.alarm);
        first.alarm->fire(first.alarm);
    }

    return TRP_CLOCK_NEVER;
}

void trp_sim_alarms_close(void)
{
    trp_free(alarm_heap.items);
    alarm_heap = (alarm_heap_t){};
}
