/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Producers and consumers of durable topics. A consumer's callback runs on the Python thread that consumes.
 *
 * The thread leaves the node while the handler runs, so that a rejoin need not wait for a job. If the node has stopped
 * meanwhile, the library keeps its memory until troupe_consumer_run returns. */

#include "native.h"

#include <poll.h>

#define DURABLE_SETTLE_MS 10000u /* For one try, */
#define DURABLE_PAUSE_MS 20      /* and between two. */
#define DURABLE_RENEW_MS 60000u  /* The topic may have to wait for its database. */
#define DURABLE_PROGRESS_MS 100u /* A report of progress must not hold up an event loop. */

PyObject *py_producer_open(PyObject *node, PyObject *args)
{
    const char *topic = NULL;
    py_handle_t *self = PyArg_ParseTuple(args, "s", &topic) ? py_handle_begin(node) : NULL;
    if (self == NULL) {
        return NULL;
    }
    return py_handle_end(self, troupe_producer_open(self->node->node, topic, 0, &self->producer), topic);
}

#define DURABLE_CONSUMERS_MAX 256u

/* The callback runs without the GIL. */
typedef struct py_lags {
    size_t len;
    struct {
        char name[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
        uint64_t lag;
    } items[DURABLE_CONSUMERS_MAX];
} py_lags_t;

static void durable_note_lag(const troupe_consumer_info_t *info, void *context)
{
    py_lags_t *lags = context;
    if (lags->len < DURABLE_CONSUMERS_MAX) {
        (void)snprintf(lags->items[lags->len].name, sizeof(lags->items[0].name), "%s", info->name);
        lags->items[lags->len++].lag = info->lag;
    }
}

PyObject *py_lag(PyObject *object, PyObject *args)
{
    py_node_t *node = (py_node_t *)object;
    troupe_durable_info_t info = {0};
    py_lags_t lags;
    const char *topic = NULL;
    unsigned timeout_ms = 0;
    if (!PyArg_ParseTuple(args, "sI", &topic, &timeout_ms) || !py_node_enter(node)) {
        return NULL;
    }
    lags.len = 0;
    troupe_node_t *incarnation = node->node;
    PyThreadState *thread = PyEval_SaveThread();
    const troupe_err_t err = troupe_durable_info(incarnation, topic, timeout_ms, durable_note_lag, &lags, &info);
    PyEval_RestoreThread(thread);
    py_node_leave(node);
    if (err != TROUPE_OK && err != TROUPE_ENOENT) {
        return py_node_result(node, err, topic);
    }
    PyObject *found = PyDict_New();
    for (size_t i = 0; i < lags.len && found != NULL; i++) {
        if (!py_dict_put(found, py_text(troupe_text_from(lags.items[i].name)),
                         PyLong_FromUnsignedLongLong(lags.items[i].lag))) {
            Py_CLEAR(found);
        }
    }
    return found;
}

/* A worker's newest entry. It outlives the incarnation, in a bytearray of the worker. */
typedef struct py_job {
    troupe_lease_t lease; /* An id of 0: none. */
    troupe_lease_verdict_t verdict;
    uint64_t told_in; /* The node's count of stops when the topic was last told of it. */
} py_job_t;

typedef struct py_consumer {
    py_node_t *node;
    troupe_node_t *incarnation;
    uint64_t stops; /* The node's count in that incarnation. */
    troupe_consumer_options_t options;
    troupe_inbox_t *inbox;
    troupe_ref_t ref; /* The inbox's. */
    PyObject *handler;
    PyObject *on_start; /* Gets the reference of the worker's inbox, and says whether to go on. */
    PyThreadState *thread;
    bool is_late;     /* The incarnation has ended during a handler, and the thread stays outside. */
    uint64_t renewal; /* The last round of py_renew_leases that has seen it. */
    py_job_t job;
    PyObject *last_value; /* A list of the worker with the result of that job, or with None. */
    bool has_result;      /* py_next_job has ended the batch, and the callback must return `result`. */
    troupe_err_t result;
    const troupe_entry_t *entry; /* While the consumer is in the list of busy ones. */
    struct py_consumer *next_busy;
} py_consumer_t;

/* Makes the entry the consumer's job, and returns it as a tuple for the Python half. After NULL, it must be given back. */
static PyObject *durable_begin_job(py_consumer_t *consumer, const troupe_entry_t *entry)
{
    py_node_t *node = consumer->node;
    troupe_lease_t lease = {0};
    (void)!troupe_entry_lease(entry, &lease);
    PyObject *job = Py_BuildValue("NKINKKK", py_entry_new(node, entry), (unsigned long long)entry->seq, entry->failures,
                                  py_text(troupe_entry_id(entry)), (unsigned long long)entry->missed,
                                  (unsigned long long)entry->time_ms, (unsigned long long)lease.id);
    if (job == NULL || !node->is_running) {
        Py_XDECREF(job);
        return NULL;
    }
    consumer->job = (py_job_t){.lease = lease, .told_in = node->stops};
    return job;
}

/* The library's stop ends a moment before the count rises, and takes no verdict then. */
static bool durable_has_outlived_node(const py_consumer_t *consumer)
{
    const py_node_t *node = consumer->node;
    return node->stops != consumer->stops || py_node_is_lost(node) ||
           (node->is_running && troupe_node_state(node->node) == TROUPE_NODE_STOPPED);
}

static PyObject *durable_call(py_consumer_t *consumer, const troupe_entry_t *entry)
{
    py_node_t *node = consumer->node;
    PyObject *job = durable_begin_job(consumer, entry);
    if (job == NULL) {
        return NULL;
    }
    node->jobs++;
    consumer->entry = entry;
    consumer->next_busy = node->busy;
    node->busy = consumer;
    py_node_leave(node);
    PyObject *verdict = PyObject_CallFunctionObjArgs(consumer->handler, job, NULL);
    Py_DECREF(job);
    py_consumer_t **link = &node->busy;
    while (*link != consumer) {
        link = &(*link)->next_busy;
    }
    *link = consumer->next_busy;
    consumer->is_late = durable_has_outlived_node(consumer) || !py_node_enter(node);
    if (!consumer->is_late) {
        node->jobs--;
    }
    return verdict;
}

static troupe_job_value_t durable_job_value(const py_body_t *body)
{
    return (troupe_job_value_t){.headers = body->headers,
                                .headers_len = body->headers_len,
                                .type = body->message.type,
                                .body = body->message.body,
                                .size = body->message.size};
}

/* Inside the node. A value that cannot be encoded makes a dead letter, as one that the library refuses does. */
static troupe_err_t durable_set_result(py_consumer_t *consumer, const troupe_entry_t *entry, PyObject *value)
{
    py_body_t body;
    if (py_body_open(consumer->node, value, &body)) {
        const troupe_job_value_t result = durable_job_value(&body);
        const troupe_err_t err = troupe_entry_set_result_with(entry, &result);
        py_body_close(&body);
        return err;
    }
    PyObject *parts[3];
    PyErr_Fetch(&parts[0], &parts[1], &parts[2]);
    PyErr_NormalizeException(&parts[0], &parts[1], &parts[2]);
    PyObject *text = PyUnicode_FromFormat("the result cannot be stored: %S", parts[1]);
    (void)!troupe_entry_fail(entry, text != NULL ? PyUnicode_AsUTF8AndSize(text, NULL) : NULL);
    PyErr_Clear();
    Py_XDECREF(text);
    for (size_t i = 0; i < 3; i++) {
        Py_XDECREF(parts[i]);
    }
    return troupe_entry_give_up(entry);
}

/* Takes the handler's verdict, which is NULL after an exception. */
static troupe_err_t durable_take_verdict(py_consumer_t *consumer, const troupe_entry_t *entry, PyObject *verdict)
{
    py_job_t *job = &consumer->job;
    const char *text = NULL;
    unsigned delay_ms = 0;
    int gives_up = false;
    job->verdict = TROUPE_LEASE_DONE;
    if (verdict == Py_True) {
        return TROUPE_OK;
    }
    if (verdict != NULL && PyList_Check(verdict)) {
        PyObject *value = PyList_GetItem(verdict, 0);
        (void)PyList_SetItem(consumer->last_value, 0, Py_NewRef(value));
        return consumer->is_late ? TROUPE_OK : durable_set_result(consumer, entry, value);
    }
    if (verdict == NULL || verdict == Py_None || !PyArg_ParseTuple(verdict, "yIp", &text, &delay_ms, &gives_up)) {
        job->lease.id = 0;
        return TROUPE_ECANCELED;
    }
    job->verdict = gives_up ? TROUPE_LEASE_GIVE_UP : TROUPE_LEASE_RETRY;
    const troupe_err_t err = troupe_entry_fail(entry, text);
    if (gives_up) {
        return troupe_entry_give_up(entry);
    }
    return delay_ms > 0 ? troupe_entry_retry(entry, delay_ms) : err;
}

static troupe_err_t durable_on_entry(const troupe_entry_t *entry, void *context)
{
    py_consumer_t *consumer = context;
    PyEval_RestoreThread(consumer->thread);
    consumer->has_result = false;
    PyObject *verdict = durable_call(consumer, entry);
    const troupe_err_t err = consumer->has_result ? consumer->result : durable_take_verdict(consumer, entry, verdict);
    Py_XDECREF(verdict);
    consumer->thread = PyEval_SaveThread();
    return consumer->is_late ? TROUPE_ECANCELED : err;
}

/* Runs on an event loop, while the worker's thread waits in the handler. None: the handler must return the verdict. */
PyObject *py_next_job(PyObject *object, PyObject *args)
{
    py_node_t *node = (py_node_t *)object;
    troupe_ref_t inbox;
    PyObject *verdict = NULL;
    if (!PyArg_ParseTuple(args, "O&O", py_ref_read, &inbox, &verdict)) {
        return NULL;
    }
    py_consumer_t *consumer = node->busy;
    while (consumer != NULL && !troupe_ref_equal(consumer->ref, inbox)) {
        consumer = consumer->next_busy;
    }
    if (consumer == NULL || consumer->has_result || durable_has_outlived_node(consumer) || !py_node_enter(node)) {
        PyErr_Clear();
        return py_none();
    }
    PyObject *job = NULL;
    consumer->result = durable_take_verdict(consumer, consumer->entry, verdict);
    if (troupe_entry_next(consumer->entry, consumer->result) == TROUPE_OK) {
        job = durable_begin_job(consumer, consumer->entry);
        consumer->result = TROUPE_ECANCELED; /* Counts only if the job cannot begin. */
    }
    consumer->has_result = job == NULL;
    py_node_leave(node);
    return job != NULL || PyErr_Occurred() != NULL ? job : py_none();
}

/* With the GIL, and inside that incarnation: repeats the verdict on the newest job, with its result. */
static troupe_err_t durable_repeat_verdict(const py_consumer_t *consumer, troupe_node_t *incarnation)
{
    const py_job_t *job = &consumer->job;
    const bool has_value = consumer->options.results && job->verdict == TROUPE_LEASE_DONE;
    py_body_t body;
    const bool is_open = has_value && py_body_open(consumer->node, PyList_GetItem(consumer->last_value, 0), &body);
    if (has_value && !is_open) {
        PyErr_Clear();
    }
    const troupe_job_value_t result = is_open ? durable_job_value(&body) : (troupe_job_value_t){0};
    PyThreadState *thread = PyEval_SaveThread();
    const troupe_err_t err =
        is_open ? troupe_consumer_settle_with(incarnation, &consumer->options, job->lease, &result, DURABLE_SETTLE_MS)
                : troupe_consumer_settle(incarnation, &consumer->options, job->lease,
                                         has_value ? TROUPE_LEASE_GIVE_UP : job->verdict, DURABLE_SETTLE_MS);
    PyEval_RestoreThread(thread);
    if (is_open) {
        py_body_close(&body);
    }
    return err;
}

/* Gives a late verdict through the next incarnation. Otherwise a finished job would time out, and run again. False: the
 * node has closed first. */
static bool durable_settle(const py_consumer_t *consumer)
{
    py_node_t *node = consumer->node;
    troupe_err_t err = consumer->job.lease.id != 0 ? TROUPE_ESTOPPED : TROUPE_OK;
    while ((err == TROUPE_ESTOPPED || err == TROUPE_ETIMEOUT) && node->node != NULL && !node->closes_without_cluster) {
        const bool has_joined = node->is_running && troupe_node_state(node->node) > TROUPE_NODE_JOINING;
        troupe_node_t *next = has_joined && py_node_enter(node) ? node->node : NULL;
        if (next != NULL) {
            err = durable_repeat_verdict(consumer, next);
        }
        PyThreadState *thread = PyEval_SaveThread();
        if (err != TROUPE_OK) {
            (void)poll(NULL, 0, DURABLE_PAUSE_MS);
        }
        PyEval_RestoreThread(thread);
        if (next != NULL) {
            py_node_leave(node);
        }
    }
    node->jobs--;
    if (node->is_running && node->stops != consumer->stops) {
        troupe_node_work_end(node->node);
    }
    return err == TROUPE_OK;
}

/* The consumer may end while this waits, so its names are copied. */
static void durable_renew(py_node_t *node, const py_consumer_t *consumer, uint32_t timeout_ms)
{
    char topic[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
    char name[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
    const troupe_consumer_options_t options = {.topic = topic, .name = name};
    const troupe_lease_t lease = consumer->job.lease;
    (void)snprintf(topic, sizeof(topic), "%s", consumer->options.topic);
    (void)snprintf(name, sizeof(name), "%s", consumer->options.name);
    if (py_node_enter(node)) {
        troupe_node_t *incarnation = node->node;
        PyThreadState *thread = PyEval_SaveThread();
        (void)!troupe_consumer_settle(incarnation, &options, lease, TROUPE_LEASE_WORKING, timeout_ms);
        PyEval_RestoreThread(thread);
        py_node_leave(node);
    }
}

/* The library renews and awaits only the jobs that have begun in this incarnation. */
static bool durable_needs_renewals(const py_consumer_t *consumer)
{
    return consumer->stops != consumer->node->stops && consumer->options.ack_timeout_ms == 0;
}

PyObject *py_renew_leases(PyObject *object, PyObject *Py_UNUSED(args))
{
    py_node_t *node = (py_node_t *)object;
    const uint64_t stops = node->stops;
    const uint64_t renewal = ++node->renewals;
    py_consumer_t *consumer = node->busy;
    while (consumer != NULL && node->is_running && node->stops == stops) {
        if (consumer->job.told_in != stops || (durable_needs_renewals(consumer) && consumer->renewal < renewal)) {
            consumer->job.told_in = stops;
            consumer->renewal = renewal;
            durable_renew(node, consumer, DURABLE_RENEW_MS);
            consumer = node->busy;
        } else {
            consumer = consumer->next_busy;
        }
    }
    return py_none();
}

PyObject *py_has_jobs(PyObject *object, PyObject *Py_UNUSED(args))
{
    return PyBool_FromLong(((py_node_t *)object)->jobs > 0);
}

PyObject *py_has_earlier_jobs(PyObject *object, PyObject *Py_UNUSED(args))
{
    const py_consumer_t *consumer = ((py_node_t *)object)->busy;
    while (consumer != NULL && !durable_needs_renewals(consumer)) {
        consumer = consumer->next_busy;
    }
    return PyBool_FromLong(consumer != NULL);
}

/* Any thread may call it. While it has the GIL, the consumer cannot leave the list, and so its entry stays valid. */
PyObject *py_progress(PyObject *object, PyObject *args)
{
    py_node_t *node = (py_node_t *)object;
    unsigned long long lease_id = 0;
    unsigned long long seq = 0;
    if (!PyArg_ParseTuple(args, "KK", &lease_id, &seq)) {
        return NULL;
    }
    const py_consumer_t *consumer = node->busy;
    while (consumer != NULL && (consumer->job.lease.id != lease_id || consumer->entry->seq != seq)) {
        consumer = consumer->next_busy;
    }
    if (consumer == NULL || consumer->has_result || !node->is_running) {
        return py_none();
    }
    if (consumer->stops != node->stops) {
        durable_renew(node, consumer, DURABLE_PROGRESS_MS);
    } else if (py_node_enter(node)) {
        (void)!troupe_entry_progress(consumer->entry);
        py_node_leave(node);
    }
    return PyErr_Occurred() == NULL ? py_none() : NULL;
}

/* The verdict on the last entry may have been lost with an earlier incarnation. A repeated one changes nothing. */
static troupe_err_t durable_run(py_consumer_t *consumer)
{
    py_job_t *job = &consumer->job;
    if (job->lease.id != 0 && job->told_in != consumer->stops) {
        PyEval_RestoreThread(consumer->thread);
        const troupe_err_t err = durable_repeat_verdict(consumer, consumer->incarnation);
        consumer->thread = PyEval_SaveThread();
        if (err == TROUPE_ETIMEOUT || err == TROUPE_ESTOPPED) {
            return err;
        }
        job->lease.id = 0;
    }
    return troupe_inbox_consume(consumer->inbox, &consumer->options, UINT32_MAX, durable_on_entry, consumer);
}

/* The worker waits in an inbox whose reference the Python half knows, so that a close can wake it. */
static troupe_err_t durable_open_inbox(py_consumer_t *consumer)
{
    TROUPE_TRY(troupe_inbox_open(consumer->incarnation, NULL, &consumer->inbox));
    consumer->ref = troupe_inbox_ref(consumer->inbox);
    PyObject *goes_on = PyObject_CallFunction(consumer->on_start, "N", py_ref(consumer->ref));
    const troupe_err_t err = goes_on == Py_True ? TROUPE_OK : TROUPE_ESTOPPED;
    Py_XDECREF(goes_on);
    return err;
}

PyObject *py_wake_consumer(PyObject *object, PyObject *args)
{
    const py_node_t *node = (py_node_t *)object;
    troupe_ref_t inbox;
    if (!PyArg_ParseTuple(args, "O&", py_ref_read, &inbox)) {
        return NULL;
    }
    if (node->is_running) {
        troupe_port_kill(node->port, inbox);
    }
    return py_none();
}

PyObject *py_consume(PyObject *node, PyObject *args)
{
    py_consumer_t consumer = {.node = (py_node_t *)node, .options = TROUPE_CONSUMER_OPTIONS_INIT};
    troupe_consumer_options_t *options = &consumer.options;
    PyObject *last_job = NULL;
    unsigned long long start_seq = 0;
    if (!PyArg_ParseTuple(args, "ssIIIIIKIOOYO!", &options->topic, &options->name, &options->batch_len,
                          &options->tries_max, &options->ack_timeout_ms, &options->window, &options->backoff_ms,
                          &start_seq, &options->result_age_ms, &consumer.handler, &consumer.on_start, &last_job,
                          &PyList_Type, &consumer.last_value) ||
        !py_node_enter(consumer.node)) {
        return NULL;
    }
    if (PyByteArray_Size(last_job) == sizeof(consumer.job)) {
        memcpy(&consumer.job, PyByteArray_AsString(last_job), sizeof(consumer.job));
    }
    options->start_seq = start_seq;
    options->results = options->result_age_ms != 0;
    consumer.incarnation = consumer.node->node;
    consumer.stops = consumer.node->stops;
    troupe_err_t err = durable_open_inbox(&consumer);
    consumer.thread = PyEval_SaveThread();
    if (err == TROUPE_OK) {
        err = durable_run(&consumer);
    }
    troupe_inbox_close(&consumer.inbox);
    PyEval_RestoreThread(consumer.thread);
    const bool is_settled = !consumer.is_late || durable_settle(&consumer);
    if (!consumer.is_late) {
        py_node_leave(consumer.node);
    }
    if (PyErr_Occurred() != NULL || PyByteArray_Resize(last_job, sizeof(consumer.job)) != 0) {
        return NULL;
    }
    memcpy(PyByteArray_AsString(last_job), &consumer.job, sizeof(consumer.job));
    if (!is_settled) {
        return PyLong_FromUnsignedLongLong(consumer.job.lease.seq);
    }
    return err == TROUPE_ETIMEOUT ? py_none() : py_node_result(consumer.node, err, options->topic);
}
