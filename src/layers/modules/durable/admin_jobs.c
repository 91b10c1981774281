/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads a job's result, and sets, lists and cancels schedules, for a client of the admin socket. */

#include "modules/durable/admin_jobs.h"

#include <troupe/durable.h>

#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"
#include "durable/entry.h"
#include "node/admin/admin_json.h"
#include "node/module.h"

constexpr uint32_t JOBS_LOOK_MS = 250; /* How often a wait checks that its client is still there. */
/* A reply has one body, which leaves room for this much JSON beside its bytes. */
constexpr uint32_t JOBS_JSON_SIZE_MAX = TRP_ADMIN_REPLY_SIZE_MAX / 4;

static troupe_err_t jobs_explain(troupe_problem_t *problem, troupe_err_t err, const char *text)
{
    (void)trp_text_copy(problem->text, sizeof(problem->text), text);
    return err;
}

static void jobs_write_body(trp_admin_session_t *session, const troupe_entry_t *entry)
{
    trp_json_bytes(&session->json, "type", entry->type_name.data, entry->type_name.size);
    trp_json_bytes(&session->json, "body", entry->bytes.data, entry->bytes.size);
    trp_admin_write_entry_json(session, entry->type_name, entry->bytes, JOBS_JSON_SIZE_MAX);
}

/* ---- results --------------------------------------------------------------------------------- */

typedef struct jobs_wait {
    trp_admin_session_t *session;
    bool is_answered;
} jobs_wait_t;

static void jobs_write_result(const troupe_job_result_t *result, void *context)
{
    jobs_wait_t *wait = context;
    trp_json_t *json = &wait->session->json;
    wait->is_answered = true;

    trp_admin_reply_begin(wait->session);
    trp_json_text(json, "state", troupe_job_state_name(result->state));
    if (result->value != nullptr) {
        jobs_write_body(wait->session, result->value);
    }
    if (result->state == TROUPE_JOB_DEAD || result->error.size > 0) {
        trp_json_bytes(json, "last_error", result->error.data, result->error.size);
    }
}

static troupe_err_t jobs_result(trp_admin_session_t *session, const trp_admin_request_t *request, const char *topic)
{
    const troupe_job_t job = {.topic = topic, .consumer = request->consumer, .seq = request->seq};
    const uint64_t until_ns = trp_clock_now() + trp_clock_from_ms(request->wait_ms);
    jobs_wait_t wait = {.session = session};
    troupe_err_t err = TROUPE_OK;

    do {
        if (trp_admin_is_deserted(session)) {
            return TROUPE_ECANCELED;
        }

        wait.is_answered = false;
        const uint32_t wait_ms = (uint32_t)trp_min(JOBS_LOOK_MS, trp_clock_left_ms(until_ns));
        err = troupe_job_wait(&session->node->base, &job, wait_ms, jobs_write_result, &wait);
    } while (err == TROUPE_ETIMEOUT && trp_clock_now() < until_ns);

    if (!wait.is_answered) {
        return err;
    }
    return trp_admin_reply_send(session, false);
}

/* ---- schedules ------------------------------------------------------------------------------- */

static troupe_err_t jobs_schedule(trp_admin_session_t *session, const trp_admin_request_t *request, const char *topic,
                                  troupe_problem_t *problem)
{
    troupe_type_t type;
    if (trp_admin_find_type(session, request->type, &type) != TROUPE_OK) {
        return trp_admin_refuse_type(session, request->type);
    }

    TRP_CLEANUP(trp_admin_body_fini) trp_admin_body_t given = {};
    if (trp_admin_body_read(session, type, request->body, &given) != TROUPE_OK) {
        return jobs_explain(problem, TROUPE_EINVAL, given.problem);
    }
    if (request->order_key.size > TROUPE_ENTRY_KEY_SIZE_MAX) {
        return jobs_explain(problem, TROUPE_EINVAL, "a key has at most 255 bytes");
    }

    const troupe_schedule_options_t options = {.topic = topic,
                                               .name = request->schedule,
                                               .at_ms = request->at_ms,
                                               .delay_ms = request->delay_ms,
                                               .every_ms = request->every_ms,
                                               .cron = request->cron,
                                               .zone = request->zone,
                                               .type = given.message.type,
                                               .body = given.message.body,
                                               .body_size = given.message.size,
                                               .key = trp_durable_text(request->order_key)};
    uint64_t next_ms = 0;
    const troupe_err_t err =
        troupe_schedule_set(&session->node->base, &options, request->timeout_ms, &next_ms, problem);
    if (err == TROUPE_EFULL) {
        return jobs_explain(problem, err,
                            "the store is full, or the topic has 10,000 schedules, 64 MiB of them, or 100,000 that "
                            "have run once in the last hour");
    }
    TROUPE_TRY(err);

    trp_admin_reply_begin(session);
    trp_json_u64(&session->json, "next_ms", next_ms);
    return trp_admin_reply_send(session, false);
}

static troupe_err_t jobs_send_schedule(const troupe_schedule_t *schedule, void *context)
{
    trp_admin_session_t *session = context;
    trp_json_t *json = &session->json;
    trp_admin_reply_begin(session);
    trp_json_array_begin(json, "schedules");
    trp_json_object_begin(json, nullptr);

    trp_json_bytes(json, "name", schedule->name.data, schedule->name.size);
    trp_json_u64(json, "at_ms", schedule->at_ms);
    trp_json_u64(json, "delay_ms", schedule->delay_ms);
    trp_json_u64(json, "every_ms", schedule->every_ms);
    trp_json_bytes(json, "cron", schedule->cron.data, schedule->cron.size);
    trp_json_bytes(json, "zone", schedule->zone.data, schedule->zone.size);
    trp_json_u64(json, "next_ms", schedule->next_ms);
    trp_json_u64(json, "last_ms", schedule->last_ms);
    trp_json_u64(json, "skipped", schedule->skipped);
    jobs_write_body(session, schedule->entry);

    trp_json_object_end(json);
    trp_json_array_end(json);
    return trp_admin_reply_send(session, true);
}

static troupe_err_t jobs_list(trp_admin_session_t *session, const trp_admin_request_t *request, const char *topic)
{
    session->is_patient = true;
    TROUPE_TRY(troupe_schedule_list(&session->node->base, topic, request->timeout_ms, jobs_send_schedule, session));

    trp_admin_reply_begin(session);
    trp_json_array_begin(&session->json, "schedules");
    trp_json_array_end(&session->json);
    return trp_admin_reply_send(session, false);
}

static troupe_err_t jobs_cancel(trp_admin_session_t *session, const trp_admin_request_t *request, const char *topic,
                                troupe_problem_t *problem)
{
    const troupe_err_t err =
        troupe_schedule_cancel(&session->node->base, topic, request->schedule, request->timeout_ms);
    if (err == TROUPE_ENOENT) {
        return jobs_explain(problem, err, "no such schedule; see `troupe durable TOPIC schedules`");
    }
    TROUPE_TRY(err);

    trp_admin_reply_begin(session);
    return trp_admin_reply_send(session, false);
}

bool trp_admin_jobs_has_action(const char *action)
{
    static const char *const actions[] = {"result", "schedule", "schedules", "cancel"};
    for (size_t i = 0; action != nullptr && i < TRP_ARRAY_LEN(actions); i++) {
        if (strcmp(action, actions[i]) == 0) {
            return true;
        }
    }
    return false;
}

troupe_err_t trp_admin_jobs_run(trp_admin_session_t *session, const trp_admin_request_t *request, const char *topic,
                                troupe_problem_t *problem)
{
    if (strcmp(request->action, "result") == 0) {
        return jobs_result(session, request, topic);
    }
    if (strcmp(request->action, "schedule") == 0) {
        return jobs_schedule(session, request, topic, problem);
    }
    if (strcmp(request->action, "cancel") == 0) {
        return jobs_cancel(session, request, topic, problem);
    }
    return jobs_list(session, request, topic);
}
