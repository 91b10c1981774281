/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The rules of the delivery table.
 *
 * 1. Each accepted message arrives, or the stop of its sender or receiver returns an error. A message with an answer is
 *    accepted if that answer is OK. Publishes are exempt as far as their own node counts them as `no subscriber`.
 *    A receiver that the servers have removed learns that from its state, and its senders must count what it misses.
 *    A signal ends troupe_main, so there the log's count of an earlier outage's losses stands for the error.
 * 2. Without a fault, no call and no stop fails, and no drop is counted.
 * 3. A bystander's calls and its stop do not fail.
 * 4. If both sides still run at the end, messages arrive again.
 * 5. A guest loses its cluster only if the event leaves no choice. Its node never ends. */

#include <stdio.h>

#include "cell.h"

#define VERDICT_FLIGHT_MS 100u  /* The longest way of a message, with the rest of its sender's callback. */
#define VERDICT_BACKLOG_MS 400u /* The same, with its wait in the receiver's mailbox. */
#define VERDICT_DIAL_MS 250u    /* A dial to a hidden guest delays the first messages, and so the rest. */

static char problem[160];

static bool subject_leaves(void)
{
    const cell_when_t when = cell_run.cell.when;
    return when == WHEN_LEAVES || when == WHEN_CLOSES_FIRST || when == WHEN_LEAVES_WITHOUT_DATABASE;
}

static bool has_fault(void)
{
    const cell_t *cell = &cell_run.cell;
    const bool needs_database = cell_is_for_entities(cell) || cell->what == WHAT_ENTRY;
    const bool lacks_database = cell->when == WHEN_DATABASE_IS_AWAY || cell->when == WHEN_LEAVES_WITHOUT_DATABASE;
    return cell->when == WHEN_ONLY_SERVER_RESTARTS || cell->when >= WHEN_RELAY_RESTARTS ||
           (lacks_database && needs_database);
}

/* Whether there is a time in which nobody could take a message. */
static bool lacks_receiver(void)
{
    const cell_t *cell = &cell_run.cell;
    const bool has_second = cell->what == WHAT_JOB || cell->what == WHAT_ENTRY || cell_is_for_entities(cell);
    return !cell->subject_sends && !has_second && (cell->when == WHEN_JOINS || subject_leaves());
}

/* The losses that are inherent in the design. */
static const char *verdict_excuse(const cell_message_t *message)
{
    const cell_life_t *receiver = message->receiver;
    const cell_what_t what = cell_run.cell.what;
    if (receiver == NULL) {
        return NULL;
    }
    if (what == WHAT_TELL && message->sent_ms + VERDICT_FLIGHT_MS >= receiver->ended_ms) {
        return "a tell has no answer, so only a watch tells its sender that the receiver has ended";
    }
    /* Another worker takes a job or an entry. If none does, the stop says so. */
    const cell_process_t *process = receiver->process;
    const bool is_only_for_it =
        what == WHAT_PUBLISH || what == WHAT_CONFIRMED || what == WHAT_TELL || what == WHAT_ONE_WAY_CALL;
    const uint64_t backlog_ms = VERDICT_BACKLOG_MS + (cell_run.cell.reach != REACH_OPEN ? VERDICT_DIAL_MS : 0);
    if (process->closes_first && is_only_for_it && message->sent_ms + backlog_ms >= receiver->ended_ms) {
        return "a program that closes its inbox, or ends its actor, declines the mail that only it "
               "could take";
    }
    return NULL;
}

static bool is_receiver_removed(void)
{
    const cell_t *cell = &cell_run.cell;
    /* After a restart of the only server, a sender can be back before the actor to which it holds a reference. */
    const bool may_miss_mail = cell->when >= WHEN_PAUSES_10_S || cell->what == WHAT_TELL;
    for (uint32_t i = 0; i < cell_run.lives_len && may_miss_mail; i++) {
        if (cell_run.lives[i].process->receives && cell_run.lives[i].has_lost_cluster) {
            return true;
        }
    }
    return false;
}

static const char *verdict_on_losses(const cell_life_t *sender, const char **ret_excuse)
{
    const cell_what_t what = cell_run.cell.what;
    const bool is_publish = what == WHAT_PUBLISH || what == WHAT_JOB || what == WHAT_SOLE_JOB;
    uint64_t exempt = is_publish ? sender->dropped[TROUPE_DROP_NO_SUBSCRIBER] : 0;
    if (sender->process->uses_main) {
        exempt += sender->logged_losses;
    }
    if (is_receiver_removed() && (is_publish || what == WHAT_TELL || what == WHAT_ONE_WAY_CALL)) {
        exempt += sender->dropped[TROUPE_DROP_LINK_LOST] + sender->dropped[TROUPE_DROP_NODE_UNREACHABLE] +
                  sender->dropped[TROUPE_DROP_STALE] + sender->dropped[TROUPE_DROP_UNKNOWN_NODE];
    }
    uint64_t lost = 0;
    uint64_t first_ms = 0;
    for (uint32_t i = 0; i < cell_run.messages_len; i++) {
        const cell_message_t *message = &cell_run.messages[i];
        if (message->arrivals > 1 && what != WHAT_ENTRY) {
            return "a message arrives twice";
        }
        if (message->sender != sender || !message->has_result || message->result != TROUPE_OK ||
            message->arrivals > 0 || sender->stop_error != TROUPE_OK ||
            (message->receiver != NULL && message->receiver->stop_error != TROUPE_OK)) {
            continue;
        }
        if (verdict_excuse(message) != NULL) {
            *ret_excuse = verdict_excuse(message);
        } else if (lost++ == 0) {
            first_ms = message->sent_ms;
        }
    }
    (void)snprintf(problem, sizeof(problem), "lost silently: %llu, from %llu ms on",
                   (unsigned long long)(lost - exempt), (unsigned long long)first_ms);
    return lost > exempt ? problem : NULL;
}

static const char *verdict_on_calls(void)
{
    for (uint32_t i = 0; i < cell_run.messages_len; i++) {
        const cell_message_t *message = &cell_run.messages[i];
        const bool is_own_stop = message->result == TROUPE_ESTOPPED && cell_run.cell.subject_sends && subject_leaves();
        if (message->result != TROUPE_OK && !is_own_stop) {
            (void)snprintf(problem, sizeof(problem), "a call fails: %s, at %llu ms", troupe_err_name(message->result),
                           (unsigned long long)message->sent_ms);
            return problem;
        }
    }
    return NULL;
}

/* A receiver that has ended, or an asker, leaves only drops that raise no alert (deploy/alerts.yml). */
static bool verdict_allows_drop(troupe_drop_t reason)
{
    if (reason == TROUPE_DROP_NO_SUBSCRIBER) {
        return lacks_receiver();
    }
    return reason == TROUPE_DROP_NO_ACTOR || reason == TROUPE_DROP_STALE || reason == TROUPE_DROP_STOPPED ||
           reason == TROUPE_DROP_LATE_REPLY || reason == TROUPE_DROP_TIMER_CANCELLED;
}

static bool has_lost_messages(const cell_life_t *sender)
{
    for (uint32_t i = 0; i < cell_run.messages_len; i++) {
        const cell_message_t *message = &cell_run.messages[i];
        if (message->sender == sender && message->result == TROUPE_OK && message->arrivals == 0) {
            return true;
        }
    }
    return false;
}

static const char *verdict_on_life(const cell_life_t *life)
{
    const cell_t *cell = &cell_run.cell;
    const uint32_t host = life->process->host;
    const bool is_last_worker = cell->what == WHAT_SOLE_JOB && life->process->receives && life->process->closes_first;
    /* Jobs that were on their way to the last worker are lost on their sender's node, whose stop must say so. */
    const bool has_lost_jobs =
        cell->what == WHAT_SOLE_JOB && subject_leaves() && lacks_receiver() && has_lost_messages(life);
    const bool lacks_database = cell->when == WHEN_LEAVES_WITHOUT_DATABASE && host == 1;
    if (life->stop_error != TROUPE_OK && !is_last_worker && !has_lost_jobs && !lacks_database) {
        (void)snprintf(problem, sizeof(problem), "a stop fails: %s, on host %u", troupe_err_name(life->stop_error),
                       host);
        return problem;
    }
    /* Such a sender goes on using a reference to a node that has left. */
    if (lacks_receiver() && life->process->sends && (cell->what == WHAT_TELL || cell->what == WHAT_ASK)) {
        return NULL;
    }
    for (troupe_drop_t reason = 0; reason < TROUPE_DROP_LEN; reason++) {
        if (life->dropped[reason] > 0 && !verdict_allows_drop(reason)) {
            (void)snprintf(problem, sizeof(problem), "a drop is counted: %s, %llu times on host %u",
                           troupe_drop_text(reason), (unsigned long long)life->dropped[reason], host);
            return problem;
        }
    }
    return NULL;
}

static const char *verdict_on_flow(void)
{
    const uint32_t len = cell_run.messages_len;
    if (len == 0 || cell_run.messages[subject_leaves() ? 0 : len - 1].arrivals == 0) {
        return "the messages do not flow";
    }
    if (cell_run.setup_error != TROUPE_OK || cell_run.bystander_error != TROUPE_OK) {
        (void)snprintf(problem, sizeof(problem), "other calls fail: setup %s, bystander %s",
                       troupe_err_name(cell_run.setup_error), troupe_err_name(cell_run.bystander_error));
        return problem;
    }
    return NULL;
}

static const char *verdict_on_guests(void)
{
    const cell_when_t when = cell_run.cell.when;
    for (uint32_t i = 0; i < cell_run.lives_len; i++) {
        const cell_life_t *life = &cell_run.lives[i];
        const uint32_t host = life->process->host;
        if (life->has_lost_cluster && when != WHEN_ONLY_SERVER_RESTARTS &&
            !(when >= WHEN_PAUSES_10_S && host == CELL_SERVERS)) {
            return "a node loses its cluster without need";
        }
        if (host >= CELL_SERVERS && life->process->lives_len > 1) {
            return "a guest's actors start again";
        }
    }
    return NULL;
}

const char *cell_judge(const char **ret_excuse)
{
    const char *found = verdict_on_guests();
    for (uint32_t i = 0; i < cell_run.lives_len && found == NULL; i++) {
        found = verdict_on_losses(&cell_run.lives[i], ret_excuse);
    }
    if (found == NULL) {
        found = verdict_on_flow();
    }
    if (found == NULL && !has_fault() && !lacks_receiver()) {
        found = verdict_on_calls();
    }
    for (uint32_t i = 0; i < cell_run.lives_len && found == NULL; i++) {
        const cell_process_t *process = cell_run.lives[i].process;
        if (!has_fault() || (process->is_bystander && !process->receives)) {
            found = verdict_on_life(&cell_run.lives[i]);
        }
    }
    return found;
}
