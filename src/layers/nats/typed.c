/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Typed messages from clients. A client gives only a type's name. The description always comes from a member. */

#include "nats/typed.h"

#include <troupe/typed.h>

#include "base/lock.h"
#include "base/memory.h"
#include "base/text.h"
#include "contract/from_json.h"

/* After a fetch, the members are not asked for that name for this long. */
constexpr uint64_t TYPED_FETCH_PAUSE_NS = 10 * TRP_NS_PER_S;
/* The most fetches at a time, so that clients cannot fill the offload pool. */
constexpr uint32_t TYPED_RUNNING_MAX = 2;
/* One byte more than a name may have, so that a name that was cut is no name. */
constexpr size_t TYPED_NAME_SIZE = TROUPE_TYPE_NAME_SIZE_MAX + 2;

/* ---- fetching -------------------------------------------------------------------------------- */

typedef struct typed_job {
    trp_nats_t *nats;
    trp_nats_fetch_t *fetch;
    char name[TYPED_NAME_SIZE];
} typed_job_t;

/* EEXIST: the name was fetched lately, or too many others were. EBUSY: another fetch must end first. */
static troupe_err_t typed_begin_fetch(trp_nats_t *nats, const char *name, uint64_t now, trp_nats_fetch_t **ret_fetch)
{
    const uint64_t key = trp_hash_bytes(name, strlen(name), nats->seed);
    trp_nats_fetch_t *unused = nullptr;
    uint32_t running = 0;

    TRP_LOCK(&nats->mutex);
    for (trp_nats_fetch_t *fetch = nats->fetches; fetch < nats->fetches + TRP_NATS_FETCHES_MAX; fetch++) {
        const bool is_running = fetch->until_ns == UINT64_MAX;
        if (fetch->until_ns <= now) {
            unused = fetch;
        } else if (fetch->key == key && is_running) {
            return TROUPE_EBUSY;
        } else if (fetch->key == key) {
            return TROUPE_EEXIST;
        }

        if (is_running) {
            running++;
        }
    }

    if (unused == nullptr) {
        return TROUPE_EEXIST;
    }
    if (running == TYPED_RUNNING_MAX) {
        return TROUPE_EBUSY;
    }

    *unused = (trp_nats_fetch_t){.key = key, .until_ns = UINT64_MAX};
    *ret_fetch = unused;
    return TROUPE_OK;
}

static void typed_end_fetch(trp_nats_t *nats, trp_nats_fetch_t *fetch, uint64_t until_ns)
{
    TRP_LOCK(&nats->mutex);
    fetch->until_ns = until_ns;
}

/* On the offload pool. */
static troupe_err_t typed_run_fetch(void *context)
{
    const typed_job_t *job = context;
    job->nats->options.fetch_type(job->nats->options.node, job->name);
    return TROUPE_OK;
}

static troupe_err_t typed_on_fetched(troupe_actor_t *self, void *state, troupe_err_t result, void *context)
{
    typed_job_t *job = context;
    uint64_t until_ns = 0;
    if (result == TROUPE_OK) {
        until_ns = trp_clock_now() + TYPED_FETCH_PAUSE_NS;
    }
    typed_end_fetch(job->nats, job->fetch, until_ns);
    trp_free(job);

    if (self != nullptr) {
        troupe_release(self);
        trp_nats_resume(state);
    }
    return TROUPE_OK;
}

/* Returns whether the message must wait. The actor is held, so a client that closes at once loses nothing. */
static bool typed_fetch(trp_nats_client_t *client, const char *name)
{
    trp_nats_t *nats = client->nats;
    if (!nats->runtime->types.adopts || nats->options.link == nullptr || client->is_stopping) {
        return false;
    }

    typed_job_t initial = {.nats = nats};
    const troupe_err_t err = typed_begin_fetch(nats, name, client->self->dispatcher->now, &initial.fetch);
    if (err == TROUPE_EEXIST) {
        return false;
    }
    if (err == TROUPE_EBUSY) {
        (void)troupe_hold(client->self, TRP_NATS_RETRY_MS);
        return true;
    }

    (void)trp_text_copy(initial.name, sizeof(initial.name), name);
    typed_job_t *job = trp_memdup(&initial, sizeof(initial));
    if (job == nullptr || troupe_offload(client->self, typed_run_fetch, typed_on_fetched, job) != TROUPE_OK) {
        typed_end_fetch(nats, initial.fetch, 0);
        trp_free(job);
        return false;
    }

    trp_nats_count(client, TRP_NATS_TYPE_FETCHES, 1);
    (void)troupe_hold(client->self, 0);
    return true;
}

/* ---- converting ------------------------------------------------------------------------------ */

static troupe_err_t typed_pack(const trp_type_t *type, trp_view_t json, trp_nats_typed_t *typed,
                               troupe_problem_t *problem)
{
    typed->type.id = type->id;
    TROUPE_TRY(trp_from_json_pack(type->layout, json, &typed->memory, problem, &typed->body));
    if (typed->body.size > type->size_max) {
        return TROUPE_ETOOBIG;
    }
    return TROUPE_OK;
}

/* Takes the first version that has all fields, and otherwise the newest. If that skips a field, the result is OK, and
 * `problem` names the field. */
static troupe_err_t typed_pack_any(trp_types_t *types, const char *name, trp_view_t json, trp_nats_typed_t *typed,
                                   troupe_problem_t *problem)
{
    troupe_type_t versions[TRP_TYPES_ADOPTED_MAX];
    const size_t len = trp_types_find_versions(types, name, versions, TRP_ARRAY_LEN(versions));

    const trp_type_t *newest = nullptr;
    troupe_err_t err = TROUPE_ETYPE;
    for (size_t i = 0; i < len; i++) {
        const trp_type_t *type = trp_types_at(types, versions[i].id);
        if (type->layout == nullptr || type->fixed_size != 0) {
            continue;
        }

        err = typed_pack(type, json, typed, problem);
        if (err == TROUPE_OK && problem->text[0] == '\0') {
            return TROUPE_OK;
        }
        if (newest == nullptr || trp_from_json_is_older(newest->layout, type->layout)) {
            newest = type;
        }
    }

    const bool is_last = newest == nullptr || newest->id == typed->type.id;
    if (is_last) {
        return err;
    }
    return typed_pack(newest, json, typed, problem);
}

/* Writes "NAME: REASON", and returns `error`. */
static troupe_err_t typed_explain(trp_nats_typed_t *typed, troupe_err_t error, const char *name, const char *reason)
{
    char text[TRP_NATS_TYPED_TEXT_SIZE];
    (void)trp_text_format(text, sizeof(text), "%s: %s", name, reason);
    (void)trp_text_printable(typed->text, sizeof(typed->text), text);
    return error;
}

static troupe_err_t typed_convert(trp_nats_client_t *client, const trp_nats_message_t *message, const char *name,
                                  trp_nats_typed_t *typed)
{
    troupe_problem_t problem = {};
    typed->memory.size_max = (size_t)TROUPE_MESSAGE_MEMORY_MAX;
    const troupe_err_t err = typed_pack_any(&client->nats->runtime->types, name, message->body, typed, &problem);
    if (err == TROUPE_OK && problem.text[0] == '\0') {
        return TROUPE_OK;
    }

    /* A member may have the type, or a version that fits. */
    if (typed_fetch(client, name)) {
        return TROUPE_EAGAIN;
    }
    if (err == TROUPE_ETYPE) {
        return typed_explain(typed, err, name, "this node knows no contract with that message");
    }

    const char *reason = problem.text;
    if (reason[0] == '\0') {
        reason = troupe_err_text(err);
    }
    (void)typed_explain(typed, err, name, reason);
    if (err != TROUPE_OK) {
        return err;
    }

    /* A publisher may be newer than all of its subscribers. A request can fail, so a typo keeps no default there. */
    if (message->reply.size > 0) {
        return TROUPE_EBODY;
    }

    (void)trp_text_printable(problem.text, sizeof(problem.text), typed->text);
    client->nats->options.report_skipped_field(client->nats->options.node, &problem);
    return TROUPE_OK;
}

troupe_err_t trp_nats_typed_read(trp_nats_client_t *client, const trp_nats_message_t *message, trp_buf_t *headers,
                                 trp_nats_typed_t *typed)
{
    char name[TYPED_NAME_SIZE];
    const size_t len = trp_nats_headers_take(headers, TRP_NATS_TYPE_HEADER, name, sizeof(name));
    typed->body = message->body;
    if (len > 1) {
        return typed_explain(typed, TROUPE_EINVAL, TRP_NATS_TYPE_HEADER, "a message has only one type");
    }
    if (len == 0 || strcmp(name, "troupe.bytes") == 0) {
        return TROUPE_OK;
    }

    if (strcmp(name, "troupe.text") == 0) {
        if (!trp_text_is_utf8(message->body.data, message->body.size)) {
            return typed_explain(typed, TROUPE_EBODY, name, "not UTF-8");
        }
        typed->type = message->body.size <= TROUPE_BODY_SIZE_MAX ? TROUPE_TYPE_TEXT : TROUPE_TYPE_BLOB;
        return TROUPE_OK;
    }

    /* The right comes first, so that a user without it neither causes a fetch nor learns which types exist. */
    const trp_view_t view = trp_view_from_string(name);
    if (view.size == 0 || view.size > TROUPE_TYPE_NAME_SIZE_MAX || trp_types_is_library_name(view)) {
        return typed_explain(typed, TROUPE_EPERM, name, "no client may send this type");
    }
    if (client->user != nullptr && !trp_nats_user_may(client->user, TRP_NATS_TYPE, view)) {
        return typed_explain(typed, TROUPE_EPERM, name, "the user has no allow-type line for it");
    }
    return typed_convert(client, message, name, typed);
}

void trp_nats_typed_fini(trp_nats_typed_t *typed)
{
    troupe_memory_free(&typed->memory);
}
