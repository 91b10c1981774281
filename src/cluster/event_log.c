/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "cluster/event_log.h"

#include <stdio.h>
#include <string.h>

constexpr int EVENT_LOG_GATHER_MS = 250;
#define EVENT_LOG_UID_SIZE sizeof(",0123456789abcdef")

static_assert(TROUPE_MEMBER_ADDRESS_SIZE + EVENT_LOG_UID_SIZE < TRP_EVENT_LOG_LISTS_SIZE, "one event fits a line");

static troupe_log_level_t event_log_level(const troupe_member_event_t *event)
{
    switch (event->kind) {
    case TROUPE_MEMBER_EVENT_DOWN:
        return TROUPE_LOG_WARN;
    case TROUPE_MEMBER_EVENT_UNREACHABLE: /* A guest may have left before this node could connect. */
        if (troupe_member_has_role(&event->member, TROUPE_ROLE_GUEST)) {
            return TROUPE_LOG_DEBUG;
        }
        return TROUPE_LOG_WARN;
    case TROUPE_MEMBER_EVENT_JOINED: /* These are steps on the way to "up" and "removed". */
    case TROUPE_MEMBER_EVENT_LEAVING:
    case TROUPE_MEMBER_EVENT_EXITED:
        return event->member.is_self ? TROUPE_LOG_INFO : TROUPE_LOG_DEBUG;
    default:
        return TROUPE_LOG_INFO;
    }
}

static void event_log_write(trp_log_t *log, troupe_log_level_t level, uint32_t kind, const char *members,
                            const char *uids, uint32_t state)
{
    TRP_LOG(log, TROUPE_LOG_CLUSTER, level, "cluster.event", "event=%s member=%s uid=%s state=%s",
            troupe_member_event_name((troupe_member_event_kind_t)kind), members, uids,
            troupe_member_state_name((troupe_member_state_t)state));
}

void trp_event_log_flush(trp_event_log_t *line, trp_dispatcher_t *d)
{
    if (line->uids[0] == '\0') {
        return;
    }

    trp_alarm_cancel(d, &line->alarm);
    event_log_write(line->log, TROUPE_LOG_INFO, line->kind, line->members, line->uids, line->state);
    line->members[0] = '\0';
    line->uids[0] = '\0';
}

static void event_log_on_alarm(trp_dispatcher_t *d, trp_alarm_t *alarm)
{
    trp_event_log_flush(TRP_CONTAINER_OF(alarm, trp_event_log_t, alarm), d);
}

static void event_log_append(char list[TRP_EVENT_LOG_LISTS_SIZE], const char *text)
{
    size_t size = strlen(list);
    const char *separator = size > 0 ? "," : "";
    (void)snprintf(list + size, TRP_EVENT_LOG_LISTS_SIZE - size, "%s%s", separator, text);
}

void trp_event_log_add(trp_event_log_t *line, trp_dispatcher_t *d, trp_log_t *log, const troupe_member_event_t *event)
{
    const troupe_member_t *member = &event->member;
    troupe_log_level_t level = event_log_level(event);
    char uid[EVENT_LOG_UID_SIZE];
    (void)snprintf(uid, sizeof(uid), "%016llx", (unsigned long long)member->uid);

    /* The lines at info level and above keep the order of their events. */
    const size_t size = strlen(line->members) + strlen(line->uids) + strlen(member->address) + EVENT_LOG_UID_SIZE;
    if (level != TROUPE_LOG_DEBUG && (event->kind != line->kind || size >= TRP_EVENT_LOG_LISTS_SIZE)) {
        trp_event_log_flush(line, d);
    }

    const bool is_routine = event->kind == TROUPE_MEMBER_EVENT_UP || event->kind == TROUPE_MEMBER_EVENT_WEAKLY_UP ||
                            event->kind == TROUPE_MEMBER_EVENT_REMOVED;
    if (!is_routine) {
        event_log_write(log, level, event->kind, member->address, uid, member->state);
        return;
    }

    if (line->uids[0] == '\0') {
        line->log = log;
        line->kind = event->kind;
        line->state = member->state;
        line->alarm.fn = event_log_on_alarm;
        trp_alarm_set(d, &line->alarm, d->now + trp_clock_from_ms(EVENT_LOG_GATHER_MS));
    }

    event_log_append(line->members, member->address);
    event_log_append(line->uids, uid);
}
