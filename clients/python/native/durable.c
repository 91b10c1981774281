/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Producers and consumers of durable topics. A consumer's callback runs on the Python thread that consumes. */

#include "native.h"

/* An idle consumer returns this often, so that it can end. */
#define DURABLE_IDLE_MS 500u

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

typedef struct py_consumer {
    py_node_t *node;
    PyObject *handler;
    PyThreadState *thread;
    bool is_working; /* From the first entry on, a stop waits for the acknowledgements. */
} py_consumer_t;

static troupe_err_t durable_on_entry(const troupe_entry_t *entry, void *context)
{
    py_consumer_t *consumer = context;
    if (!consumer->is_working && troupe_node_work_begin(consumer->node->node) != TROUPE_OK) {
        return TROUPE_ECANCELED;
    }
    consumer->is_working = true;
    PyEval_RestoreThread(consumer->thread);
    PyObject *verdict = PyObject_CallFunction(
        consumer->handler, "NKIN", py_entry_new(consumer->node, entry),
        (unsigned long long)entry->seq, entry->failures, py_text(troupe_entry_id(entry)));
    troupe_err_t err = TROUPE_ECANCELED;
    if (verdict != NULL && verdict != Py_None) {
        err = verdict == Py_True ? TROUPE_OK : TROUPE_EFAILED;
    }
    Py_XDECREF(verdict);
    consumer->thread = PyEval_SaveThread();
    return err;
}

PyObject *py_consume(PyObject *node, PyObject *args)
{
    troupe_consumer_options_t options = TROUPE_CONSUMER_OPTIONS_INIT;
    py_consumer_t consumer = {.node = (py_node_t *)node};
    if (!PyArg_ParseTuple(args, "ssIIO", &options.topic, &options.name, &options.batch_len,
                          &options.tries_max, &consumer.handler) ||
        !py_node_enter(consumer.node)) {
        return NULL;
    }
    consumer.thread = PyEval_SaveThread();
    const troupe_err_t err = troupe_consumer_run(consumer.node->node, &options, DURABLE_IDLE_MS,
                                                 durable_on_entry, &consumer);
    if (consumer.is_working) {
        troupe_node_work_end(consumer.node->node);
    }
    PyEval_RestoreThread(consumer.thread);
    py_node_leave(consumer.node);
    if (PyErr_Occurred() != NULL) {
        return NULL;
    }
    return err == TROUPE_ETIMEOUT ? py_none() : py_result(err, options.topic);
}
