/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The heap of alarms. */

#include "testkit/alarm.h"

#include "base/clock.h"
#include "base/memory.h"
#include "testkit/world.h"

typedef struct alarm_heap {
    trp_sim_alarm_t **items; /* From 1 to `len`. */
    size_t len;
    size_t capacity;
    uint64_t next_order;
} alarm_heap_t;

static alarm_heap_t alarm_heap;

static bool alarm_is_before(const trp_sim_alarm_t *a, const trp_sim_alarm_t *b)
{
    return a->at != b->at ? a->at < b->at : a->order < b->order;
}

static void alarm_put(trp_sim_alarm_t *alarm, size_t place)
{
    alarm_heap.items[place] = alarm;
    alarm->place = place;
}

/* Fills the hole at `place` with the alarm, and moves it up or down to where it belongs. */
static void alarm_sift(trp_sim_alarm_t *alarm, size_t place)
{
    trp_sim_alarm_t **items = alarm_heap.items;
    while (place > 1 && alarm_is_before(alarm, items[place / 2])) {
        alarm_put(items[place / 2], place);
        place /= 2;
    }
    for (size_t child = 2 * place; child <= alarm_heap.len; child = 2 * place) {
        if (child < alarm_heap.len && alarm_is_before(items[child + 1], items[child])) {
            child++;
        }
        if (!alarm_is_before(items[child], alarm)) {
            break;
        }
        alarm_put(items[child], place);
        place = child;
    }
    alarm_put(alarm, place);
}

void trp_sim_alarm_set(trp_sim_alarm_t *alarm, uint64_t at, trp_sim_alarm_fn fire)
{
    alarm->at = at;
    alarm->order = alarm_heap.next_order++;
    alarm->fire = fire;
    if (alarm->place == 0) {
        alarm->place = ++alarm_heap.len;
        alarm_heap.items = trp_world_grow(alarm_heap.items, alarm_heap.len, &alarm_heap.capacity);
    }
    alarm_sift(alarm, alarm->place);
}

void trp_sim_alarm_cancel(trp_sim_alarm_t *alarm)
{
    if (alarm->place == 0) {
        return;
    }
    trp_sim_alarm_t *last = alarm_heap.items[alarm_heap.len--];
    if (last != alarm) {
        alarm_sift(last, alarm->place);
    }
    alarm->place = 0;
}

uint64_t trp_sim_alarms_fire(void)
{
    while (alarm_heap.len > 0) {
        trp_sim_alarm_t *alarm = alarm_heap.items[1];
        if (alarm->at > trp_world.now) {
            return alarm->at;
        }
        trp_sim_alarm_cancel(alarm);
        alarm->fire(alarm);
    }
    return TRP_CLOCK_NEVER;
}

void trp_sim_alarms_close(void)
{
    trp_free(alarm_heap.items);
    alarm_heap = (alarm_heap_t){0};
}
