/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Producers and consumers of durable topics. A consumer's callback runs on the Python thread that consumes.
 *
 * The thread leaves the node while the handler runs, so that a rejoin need not wait for a job. If the node has stopped
 * meanwhile, the library keeps its memory until troupe_consumer_run returns. */

#include "native.h"

#include <poll.h>

/* An idle consumer returns this often, so that it can end. */
#define DURABLE_IDLE_MS 500u
#define DURABLE_SETTLE_MS 10000u /* For one try, */
#define DURABLE_PAUSE_MS 20      /* and between two. */
#define DURABLE_RENEW_MS 60000u  /* The topic may have to wait for its database. */

PyObject *py_producer_open(PyObject *node, PyObject *args)
{
    const char *topic = NULL;
    py_handle_t *self = PyArg_ParseTuple(args, "s", &topic) ? py_handle_begin(node) : NULL;
    if (self == NULL) {
        return NULL;
    }
    return py_handle_end(self, troupe_producer_open(self->node->node, topic, 0, &self->producer),
                         topic);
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
    PyObject *handler;
    PyThreadState *thread;
    bool is_working; /* From the first entry on, a stop waits for the acknowledgements. */
    bool is_late;    /* The incarnation has ended during a handler, and the thread stays outside. */
    py_job_t job;
    struct py_consumer *next_busy;
} py_consumer_t;

static PyObject *durable_call(py_consumer_t *consumer, const troupe_entry_t *entry)
{
    py_node_t *node = consumer->node;
    PyObject *args =
        Py_BuildValue("NKIN", py_entry_new(node, entry), (unsigned long long)entry->seq,
                      entry->failures, py_text(troupe_entry_id(entry)));
    if (args == NULL || !node->is_running) {
        Py_XDECREF(args);
        return NULL;
    }
    node->jobs++;
    consumer->job = (py_job_t){.told_in = node->stops};
    (void)!troupe_entry_lease(entry, &consumer->job.lease);
    consumer->next_busy = node->busy;
    node->busy = consumer;
    py_node_leave(node);
    PyObject *verdict = PyObject_CallObject(consumer->handler, args);
    Py_DECREF(args);
    py_consumer_t **link = &node->busy;
    while (*link != consumer) {
        link = &(*link)->next_busy;
    }
    *link = consumer->next_busy;
    consumer->is_late =
        node->stops != consumer->stops || py_node_is_lost(node) || !py_node_enter(node);
    if (!consumer->is_late) {
        node->jobs--;
    }
    return verdict;
}

static troupe_err_t durable_on_entry(const troupe_entry_t *entry, void *context)
{
    py_consumer_t *consumer = context;
    if (!consumer->is_working && troupe_node_work_begin(consumer->incarnation) != TROUPE_OK) {
        return TROUPE_ECANCELED;
    }
    consumer->is_working = true;
    PyEval_RestoreThread(consumer->thread);
    PyObject *verdict = durable_call(consumer, entry);
    troupe_err_t err = TROUPE_ECANCELED;
    if (verdict != NULL && verdict != Py_None) {
        err = verdict == Py_True ? TROUPE_OK : TROUPE_EFAILED;
    }
    Py_XDECREF(verdict);
    consumer->job.verdict = err == TROUPE_OK ? TROUPE_LEASE_DONE : TROUPE_LEASE_RETRY;
    if (err == TROUPE_ECANCELED) {
        consumer->job.lease.id = 0;
    }
    if (consumer->is_late && consumer->node->stops == consumer->stops) {
        troupe_node_work_end(consumer->incarnation);
    }
    consumer->thread = PyEval_SaveThread();
    return consumer->is_late ? TROUPE_ECANCELED : err;
}

/* Gives a late verdict through the next incarnation. Otherwise a finished job would time out, and run again. */
static void durable_settle(const py_consumer_t *consumer)
{
    py_node_t *node = consumer->node;
    troupe_err_t err = consumer->job.lease.id != 0 ? TROUPE_ESTOPPED : TROUPE_OK;
    while ((err == TROUPE_ESTOPPED || err == TROUPE_ETIMEOUT) && node->node != NULL &&
           !node->closes_without_cluster) {
        const bool has_joined =
            node->is_running && troupe_node_state(node->node) > TROUPE_NODE_JOINING;
        troupe_node_t *next = has_joined && py_node_enter(node) ? node->node : NULL;
        PyThreadState *thread = PyEval_SaveThread();
        if (next != NULL) {
            err = troupe_consumer_settle(next, &consumer->options, consumer->job.lease,
                                         consumer->job.verdict, DURABLE_SETTLE_MS);
        }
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
}

/* The consumer may end while this waits, so its names are copied. */
static void durable_renew(py_node_t *node, py_consumer_t *consumer)
{
    char topic[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
    char name[TROUPE_DURABLE_NAME_SIZE_MAX + 1];
    const troupe_consumer_options_t options = {
        .size = sizeof(options), .topic = topic, .name = name};
    const troupe_lease_t lease = consumer->job.lease;
    (void)snprintf(topic, sizeof(topic), "%s", consumer->options.topic);
    (void)snprintf(name, sizeof(name), "%s", consumer->options.name);
    consumer->job.told_in = node->stops;
    if (py_node_enter(node)) {
        troupe_node_t *incarnation = node->node;
        PyThreadState *thread = PyEval_SaveThread();
        (void)!troupe_consumer_settle(incarnation, &options, lease, TROUPE_LEASE_WORKING,
                                      DURABLE_RENEW_MS);
        PyEval_RestoreThread(thread);
        py_node_leave(node);
    }
}

PyObject *py_renew_leases(PyObject *object, PyObject *Py_UNUSED(args))
{
    py_node_t *node = (py_node_t *)object;
    const uint64_t stops = node->stops;
    py_consumer_t *consumer = node->busy;
    while (consumer != NULL && node->is_running && node->stops == stops) {
        if (consumer->job.told_in == stops) {
            consumer = consumer->next_busy;
        } else {
            durable_renew(node, consumer);
            consumer = node->busy;
        }
    }
    return py_none();
}

/* The verdict on the last entry may have been lost with an earlier incarnation. A repeated one changes nothing. */
static troupe_err_t durable_run(py_consumer_t *consumer)
{
    py_job_t *job = &consumer->job;
    if (job->lease.id != 0 && job->told_in != consumer->stops) {
        const troupe_err_t err = troupe_consumer_settle(
            consumer->incarnation, &consumer->options, job->lease, job->verdict, DURABLE_SETTLE_MS);
        if (err == TROUPE_ETIMEOUT || err == TROUPE_ESTOPPED) {
            return err;
        }
        job->lease.id = 0;
    }
    return troupe_consumer_run(consumer->incarnation, &consumer->options, DURABLE_IDLE_MS,
                               durable_on_entry, consumer);
}

PyObject *py_consume(PyObject *node, PyObject *args)
{
    py_consumer_t consumer = {.node = (py_node_t *)node, .options = TROUPE_CONSUMER_OPTIONS_INIT};
    troupe_consumer_options_t *options = &consumer.options;
    PyObject *last_job = NULL;
    if (!PyArg_ParseTuple(args, "ssIIIIOY", &options->topic, &options->name, &options->batch_len,
                          &options->tries_max, &options->ack_timeout_ms, &options->window,
                          &consumer.handler, &last_job) ||
        !py_node_enter(consumer.node)) {
        return NULL;
    }
    if (PyByteArray_Size(last_job) == sizeof(consumer.job)) {
        memcpy(&consumer.job, PyByteArray_AsString(last_job), sizeof(consumer.job));
    }
    consumer.incarnation = consumer.node->node;
    consumer.stops = consumer.node->stops;
    consumer.thread = PyEval_SaveThread();
    const troupe_err_t err = durable_run(&consumer);
    if (consumer.is_working && !consumer.is_late) {
        troupe_node_work_end(consumer.incarnation);
    }
    PyEval_RestoreThread(consumer.thread);
    if (consumer.is_late) {
        durable_settle(&consumer);
    } else {
        py_node_leave(consumer.node);
    }
    if (PyErr_Occurred() != NULL || PyByteArray_Resize(last_job, sizeof(consumer.job)) != 0) {
        return NULL;
    }
    memcpy(PyByteArray_AsString(last_job), &consumer.job, sizeof(consumer.job));
    return err == TROUPE_ETIMEOUT ? py_none() : py_node_result(consumer.node, err, options->topic);
}
