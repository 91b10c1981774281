/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A list reads the topics' keys from this node's store, and asks each topic, because a deleted one keeps its key. Both
 * steps block, so they run on the offload pool. A node runs one list at a time, which leaves the pool to other work. */

#include "nats/jetstream/js_list.h"

#include <troupe/offload.h>

#include "base/memory.h"
#include "durable/client.h"
#include "nats/jetstream/js_reply.h"
#include "nats/jetstream/js_rights.h"

#define LIST_PAGE_LEN 256u
#define LIST_NAMES_PAGE_LEN 1024u
#define LIST_TIMEOUT_MS 10000u

typedef struct list_job {
    trp_nats_t *nats;
    trp_nats_users_t *users; /* A reference, which keeps `user` alive. */
    const trp_nats_user_t *user;
    trp_js_request_t request;
    uint64_t page_len;
    uint64_t total;
    uint64_t deadline_ns;
    troupe_inbox_t *inbox;
    trp_buf_t out;
    trp_json_t json;
    trp_view_t reply;
    uint8_t bytes[];
} list_job_t;

static troupe_err_t list_describe(list_job_t *job, const char *topic, trp_js_stream_t *ret_stream)
{
    trp_durable_client_t client;
    trp_durable_answer_t answer = {0};
    troupe_err_t err = trp_durable_client_init(&client, job->nats->options.node, topic);
    if (err == TROUPE_OK) {
        err = trp_durable_client_call(&client, job->inbox,
                                      &(trp_durable_frame_t){.op = TRP_DURABLE_INFO},
                                      job->deadline_ns, &answer);
    }
    if (err == TROUPE_OK) {
        err = trp_js_read_stream(&answer.frame, ret_stream);
    }
    troupe_letter_free(&answer.letter);
    return err;
}

/* The topics behind the page are only counted, so `total` is exact only on the last page. */
static troupe_err_t list_on_key(void *context, const troupe_store_row_t *row)
{
    list_job_t *job = context;
    const trp_js_request_t *request = &job->request;
    char subject[TRP_JS_SUBJECT_SIZE];
    trp_js_names_t names = {0};
    trp_js_stream_t stream;
    if (trp_clock_now() >= job->deadline_ns) {
        return TROUPE_ETIMEOUT;
    }
    if (!trp_js_name_topic(trp_durable_view(row->key), &names) ||
        !trp_js_may_see(job->user, &names) ||
        (request->filter[0] != '\0' &&
         !trp_nats_subject_covers(trp_view_from_string(request->filter),
                                  trp_js_subject_of(names.topic, subject)))) {
        return TROUPE_OK;
    }
    if (job->total >= request->offset + job->page_len) {
        job->total++;
        return TROUPE_OK;
    }
    const troupe_err_t err = list_describe(job, names.topic, &stream);
    if (err != TROUPE_OK) { /* A deleted or corrupt topic is left out. */
        return err == TROUPE_ENOENT || err == TROUPE_EBODY ? TROUPE_OK : err;
    }
    if (job->total++ < request->offset) {
        return TROUPE_OK;
    }
    if (request->call == TRP_JS_STREAM_NAMES) {
        trp_json_text(&job->json, NULL, names.stream);
    } else {
        trp_json_object_begin(&job->json, NULL);
        trp_js_write_stream(&job->json, &names, &stream);
        trp_json_object_end(&job->json);
    }
    return TROUPE_OK;
}

/* On the offload pool. */
static troupe_err_t list_run(void *context)
{
    list_job_t *job = context;
    troupe_node_t *node = job->nats->options.node;
    trp_json_init(&job->json, &job->out);
    trp_js_write_begin(&job->json, job->request.call);
    trp_json_array_begin(&job->json, "streams");
    troupe_err_t err = troupe_inbox_open(node, NULL, &job->inbox);
    if (err == TROUPE_OK) {
        err = trp_durable_list(node, trp_clock_left_ms(job->deadline_ns), list_on_key, job);
    }
    troupe_inbox_close(&job->inbox);
    trp_json_array_end(&job->json);
    trp_js_write_page(&job->json, job->total, job->request.offset, job->page_len);
    trp_json_object_end(&job->json);
    TROUPE_TRY(err);
    return trp_json_finish(&job->json);
}

static troupe_err_t list_on_done(troupe_actor_t *self, void *state, troupe_err_t result,
                                 void *context)
{
    list_job_t *job = context;
    trp_nats_client_t *client = state;
    if (self != NULL &&
        client->users != job->users) { /* The page may show more than the new rights allow. */
        trp_js_reply_error(client, job->reply, job->request.call, TROUPE_EBUSY,
                           "the users file has changed; try again");
    } else if (self != NULL && result == TROUPE_OK) {
        trp_nats_answer(client, job->reply, TROUPE_OK, NULL, trp_buf_view(&job->out));
    } else if (self != NULL && result == TROUPE_ENOENT) {
        trp_js_reply_error(client, job->reply, job->request.call, TROUPE_ECONFIG,
                           "only a node with store.url can list the streams");
    } else if (self != NULL) {
        trp_js_reply_error(client, job->reply, job->request.call, result, NULL);
    }
    atomic_store(&job->nats->lister, 0);
    trp_nats_users_unref(&job->users);
    trp_buf_fini(&job->out);
    trp_free(job);
    if (self != NULL) {
        trp_nats_resume(client);
    }
    return TROUPE_OK;
}

bool trp_js_list(trp_nats_client_t *client, const trp_js_request_t *request, trp_view_t reply)
{
    trp_dispatcher_t *d = client->self->dispatcher;
    uint64_t none = 0;
    if (!atomic_compare_exchange_strong(&client->nats->lister, &none, client->number)) {
        trp_alarm_set(d, &client->control, d->now + trp_clock_from_ms(TRP_NATS_RETRY_MS));
        return false;
    }
    list_job_t *job = trp_alloc(sizeof(*job) + reply.size);
    if (job == NULL) {
        atomic_store(&client->nats->lister, 0);
        trp_nats_fail(client, TRP_NATS_ERROR_OVERLOAD);
        return true;
    }
    *job = (list_job_t){.nats = client->nats,
                        .users = client->users != NULL ? trp_nats_users_ref(client->users) : NULL,
                        .user = client->user,
                        .request = *request,
                        .page_len = request->call == TRP_JS_STREAM_NAMES ? LIST_NAMES_PAGE_LEN
                                                                         : LIST_PAGE_LEN,
                        .deadline_ns = trp_clock_now() + trp_clock_from_ms(LIST_TIMEOUT_MS),
                        .out.limit = TRP_NATS_PAYLOAD_SIZE_MAX,
                        .reply = {job->bytes, reply.size}};
    (void)trp_nats_put(job->bytes, reply);
    const troupe_err_t err = troupe_offload(client->self, list_run, list_on_done, job);
    if (err != TROUPE_OK) {
        (void)!list_on_done(client->self, client, err, job);
    }
    return true;
}

bool trp_js_list_is_running(const trp_nats_client_t *client)
{
    return atomic_load(&client->nats->lister) == client->number;
}
