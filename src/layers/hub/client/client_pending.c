/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "hub/client/client_pending.h"

#include <inttypes.h>
#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "hub/client/client_events.h"
#include "hub/client/client_wire.h"

static trp_hub_client_call_t *pending_of_link(trp_list_link_t *link)
{
    return TRP_CONTAINER_OF(link, trp_hub_client_call_t, link);
}

static trp_hub_client_call_t *pending_of_entry(trp_table_entry_t *entry)
{
    return TRP_CONTAINER_OF(entry, trp_hub_client_call_t, entry);
}

static bool pending_changes_group(const trp_hub_client_call_t *call)
{
    return call->kind == TROUPE_HUB_CALL_JOIN || call->kind == TROUPE_HUB_CALL_LEAVE;
}

/* The group that the call joins or leaves. NULL for another kind of call, or an unknown group. */
static trp_hub_client_group_t *pending_group(const trp_hub_client_call_t *call)
{
    if (!pending_changes_group(call)) {
        return nullptr;
    }
    return trp_hub_client_groups_find(&call->client->groups, call->subject);
}

trp_hub_client_call_t *trp_hub_client_pending_first(troupe_hub_client_t *client)
{
    trp_list_link_t *link = trp_list_first(&client->waiting);
    if (link == nullptr) {
        return nullptr;
    }
    return pending_of_link(link);
}

trp_hub_client_call_t *trp_hub_client_pending_find(const troupe_hub_client_t *client, const char *id)
{
    trp_table_entry_t *entry = trp_table_find(&client->sent, id, strlen(id));
    if (entry == nullptr) {
        return nullptr;
    }

    trp_hub_client_call_t *call = pending_of_entry(entry);
    if (call == client->socket.command) { /* A command's id is never sent. */
        return nullptr;
    }
    return call;
}

bool trp_hub_client_pending_is_blocked(const trp_hub_client_call_t *call)
{
    const trp_hub_client_group_t *group = pending_group(call);
    return group != nullptr && group->call != nullptr;
}

/* ---- phases ---------------------------------------------------------------------------------- */

static void pending_enter(trp_hub_client_call_t *call, troupe_hub_phase_t phase, uint32_t timeout_ms)
{
    call->phase = phase;
    trp_alarm_set(call->client->d, &call->alarm, trp_clock_now() + trp_clock_from_ms(timeout_ms));
}

static void pending_leave(trp_hub_client_call_t *call)
{
    troupe_hub_client_t *client = call->client;
    trp_alarm_cancel(client->d, &call->alarm);
    if (call->phase == TROUPE_HUB_PHASE_ANSWER) {
        trp_table_remove(&client->sent, &call->entry);
    } else if (trp_list_is_linked(&call->link)) {
        trp_list_remove(&call->link);
    }

    if (client->socket.command == call) {
        client->socket.command = nullptr;
    }
}

void trp_hub_client_pending_wait(trp_hub_client_call_t *call)
{
    trp_list_link_t *end = &call->client->waiting.head;
    trp_list_link_t *place = end;
    while (place->prev != end && pending_of_link(place->prev)->turn > call->turn) {
        place = place->prev;
    }

    trp_list_insert_before(place, &call->link);
    pending_enter(call, TROUPE_HUB_PHASE_WAIT, call->wait_ms);
}

static troupe_err_t pending_write(trp_hub_client_call_t *call)
{
    troupe_hub_client_t *client = call->client;
    client->ids++;
    const size_t size = trp_text_format(call->id, sizeof(call->id), "%" PRIu64, client->ids);
    TROUPE_TRY(trp_table_add(&client->sent, &call->entry, call->id, size));

    troupe_err_t err = trp_hub_client_wire_send(call);
    if (err != TROUPE_OK) {
        trp_table_remove(&client->sent, &call->entry);
    }
    return err;
}

static troupe_err_t pending_write_for_group(trp_hub_client_call_t *call)
{
    trp_hub_client_group_t *group = nullptr;
    TROUPE_TRY(trp_hub_client_groups_enter(&call->client->groups, call->subject, &group));
    if (trp_hub_client_is_position(&group->position)) {
        call->after = group->position;
    }

    TROUPE_TRY(pending_write(call));
    group->position = call->after;
    trp_hub_client_group_begin(group, call);
    return TROUPE_OK;
}

troupe_err_t trp_hub_client_pending_send(trp_hub_client_call_t *call)
{
    TRP_ASSERT(call->phase == TROUPE_HUB_PHASE_WAIT);

    if (pending_changes_group(call)) {
        TROUPE_TRY(pending_write_for_group(call));
    } else {
        TROUPE_TRY(pending_write(call));
    }

    pending_leave(call);
    pending_enter(call, TROUPE_HUB_PHASE_ANSWER, call->answer_ms);
    call->number = call->client->socket.sent_len;
    call->was_sent_before = call->was_sent;
    call->was_sent = true;

    if (trp_hub_client_call_is_command(call)) {
        call->client->socket.command = call;
    }
    return TROUPE_OK;
}

/* ---- effects of results ---------------------------------------------------------------------- */

/* If the client's automatic `auth:` is refused, the token is kept, so that it never becomes anonymous by itself. */
static void pending_settle_token(const trp_hub_client_call_t *call, troupe_err_t error)
{
    troupe_hub_client_t *client = call->client;
    bool is_refused = error == TROUPE_EAUTH && call->phase == TROUPE_HUB_PHASE_ANSWER;
    if (call->kind == TROUPE_HUB_CALL_LOGOUT || (is_refused && !trp_hub_client_call_is_own(call))) {
        client->token[0] = '\0';
        client->is_logged_out = true;
    } else if (error == TROUPE_OK && !call->is_overruled) {
        (void)trp_text_copy(client->token, sizeof(client->token), call->subject);
        client->is_logged_out = false;
    }
}

/* Reports a refused `@join`. If the program has not joined the group, it was only a catch-up, so the event is a gap. */
static void pending_tell_refusal(const trp_hub_client_call_t *call, const trp_hub_client_group_t *group,
                                 const char *code)
{
    if (group->is_joined || trp_hub_client_call_is_own(call) || trp_hub_client_is_position(&group->early)) {
        const troupe_hub_event_kind_t kind = group->is_joined ? TROUPE_HUB_EVENT_LEFT : TROUPE_HUB_EVENT_GAP;
        troupe_hub_event_t event = trp_hub_client_event_make(kind);
        event.group = group->name;
        event.reason = TROUPE_ERAISED;
        event.text = code;
        trp_hub_client_emit(call->client, &event);
    }
}

static void pending_settle_join(const trp_hub_client_call_t *call, trp_hub_client_group_t *group,
                                const trp_hub_client_outcome_t *outcome)
{
    trp_hub_client_groups_t *groups = &call->client->groups;
    if (outcome->error == TROUPE_OK) {
        troupe_hub_position_t answer = trp_hub_client_wire_position(outcome->data);
        if (!trp_hub_client_call_is_own(call) && !call->is_overruled) {
            group->is_joined = true;
        }
        trp_hub_client_group_end(groups, group, &answer);
    } else if (outcome->error == TROUPE_ERAISED) {
        pending_tell_refusal(call, group, outcome->text);
        trp_hub_client_groups_remove(groups, group);
    } else {
        trp_hub_client_group_end(groups, group, nullptr);
    }
}

/* Whether `other` would undo `call`, which is a LOGOUT or a LEAVE. */
static bool pending_is_opposite(const trp_hub_client_call_t *call, const trp_hub_client_call_t *other)
{
    if (call->kind == TROUPE_HUB_CALL_LOGOUT) {
        return other->kind == TROUPE_HUB_CALL_AUTHENTICATE;
    }
    return other->kind == TROUPE_HUB_CALL_JOIN && strcmp(other->subject, call->subject) == 0;
}

static void pending_overrule(const trp_hub_client_call_t *call, trp_hub_client_call_t *other)
{
    if (pending_is_opposite(call, other) && other->turn < call->turn) {
        other->is_overruled = true;
    }
}

/* A LOGOUT or LEAVE takes effect whatever its result, even if it ends before earlier calls. */
static void pending_overrule_earlier(const trp_hub_client_call_t *call)
{
    TRP_TABLE_FOREACH (entry, &call->client->sent) {
        pending_overrule(call, pending_of_entry(entry));
    }
    TRP_LIST_FOREACH_SAFE (link, &call->client->waiting) {
        pending_overrule(call, pending_of_link(link));
    }
}

/* Ends an attempt, and applies its result to the token and the groups. */
static void pending_settle(trp_hub_client_call_t *call, const trp_hub_client_outcome_t *outcome)
{
    trp_hub_client_group_t *group = pending_group(call);
    pending_leave(call);
    if (call->kind == TROUPE_HUB_CALL_LOGOUT || call->kind == TROUPE_HUB_CALL_LEAVE) {
        pending_overrule_earlier(call);
    }

    if (trp_hub_client_call_is_command(call)) {
        pending_settle_token(call, outcome->error);
    } else if (group != nullptr && call->kind == TROUPE_HUB_CALL_LEAVE) {
        trp_hub_client_groups_remove(&call->client->groups, group);
    } else if (group != nullptr && group->call == call) {
        pending_settle_join(call, group, outcome);
    }
}

/* ---- ends ------------------------------------------------------------------------------------ */

void trp_hub_client_pending_retry(trp_hub_client_call_t *call, const trp_hub_client_outcome_t *outcome)
{
    TRP_ASSERT(call->phase == TROUPE_HUB_PHASE_ANSWER);

    if (call->retries == 0) {
        trp_hub_client_pending_end(call, outcome);
        return;
    }

    call->retries--;
    pending_settle(call, outcome);
    trp_hub_client_pending_wait(call);
}

void trp_hub_client_pending_retry_all(troupe_hub_client_t *client, const trp_hub_client_outcome_t *outcome)
{
    TRP_TABLE_FOREACH (entry, &client->sent) {
        trp_hub_client_pending_retry(pending_of_entry(entry), outcome);
    }
}

void trp_hub_client_pending_recall(troupe_hub_client_t *client, uint64_t read_len)
{
    TRP_TABLE_FOREACH (entry, &client->sent) {
        trp_hub_client_call_t *call = pending_of_entry(entry);
        if (call->number > read_len && !trp_hub_client_call_is_own(call)) {
            call->was_sent = call->was_sent_before;
            if (trp_hub_client_call_is_command(call)) {
                pending_leave(call); /* Earlier calls still need the token. */
            } else {
                pending_settle(call, &(trp_hub_client_outcome_t){.error = TROUPE_EUNREACHABLE});
            }
            trp_hub_client_pending_wait(call);
        }
    }
}

void trp_hub_client_pending_postpone(trp_hub_client_call_t *command)
{
    pending_leave(command);
    trp_hub_client_pending_wait(command);
    trp_alarm_set(command->client->d, &command->alarm, command->due_ns);
}

void trp_hub_client_pending_end(trp_hub_client_call_t *call, const trp_hub_client_outcome_t *outcome)
{
    pending_settle(call, outcome);
    trp_hub_client_call_reply(call->client->d, call, outcome);
}

void trp_hub_client_pending_end_all(troupe_hub_client_t *client, const trp_hub_client_outcome_t *outcome)
{
    TRP_TABLE_FOREACH (entry, &client->sent) {
        trp_hub_client_pending_end(pending_of_entry(entry), outcome);
    }
    TRP_LIST_FOREACH_SAFE (link, &client->waiting) {
        trp_hub_client_pending_end(pending_of_link(link), outcome);
    }
}
