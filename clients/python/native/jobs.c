/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The results of jobs, schedules and dead letters. A call that blocks leaves the GIL, and its callbacks take it again. */

#include "native.h"

typedef struct py_call {
    py_node_t *node;
    troupe_node_t *incarnation;
    PyThreadState *thread;
    PyObject *type; /* The class of the rows. */
    PyObject *rows;
    unsigned long long left; /* The rows that are still wanted. */
} py_call_t;

static bool jobs_begin(py_call_t *call, PyObject *node)
{
    call->node = (py_node_t *)node;
    if (!py_node_enter(call->node)) {
        return false;
    }
    call->incarnation = call->node->node;
    call->thread = PyEval_SaveThread();
    return true;
}

/* Returns the rows, or None if the call has none. */
static PyObject *jobs_end(py_call_t *call, troupe_err_t err, const char *detail)
{
    PyEval_RestoreThread(call->thread);
    py_node_leave(call->node);
    if (err == TROUPE_OK && call->rows != NULL) {
        return call->rows;
    }
    Py_XDECREF(call->rows);
    return py_node_result(call->node, err, detail);
}

/* Takes the row over, and leaves the GIL. After EFAILED, Python has an exception. */
static troupe_err_t jobs_add_row(py_call_t *call, PyObject *row)
{
    if (call->rows == NULL) {
        call->rows = PyList_New(0);
    }
    const bool is_added = row != NULL && call->rows != NULL && PyList_Append(call->rows, row) == 0;
    Py_XDECREF(row);
    call->thread = PyEval_SaveThread();
    return is_added ? TROUPE_OK : TROUPE_EFAILED;
}

/* ---- results --------------------------------------------------------------------------------- */

static void jobs_note_result(const troupe_job_result_t *result, void *context)
{
    py_call_t *call = context;
    PyObject *value =
        result->value != NULL ? py_content_new(call->node, py_module.message_type, result->value) : py_message_empty();
    call->rows = Py_BuildValue("sNN", troupe_job_state_name(result->state), value, py_text(result->error));
}

PyObject *py_read_job(PyObject *node, PyObject *args)
{
    py_call_t call = {.node = (py_node_t *)node};
    const char *type = NULL;
    Py_buffer bytes;
    if (!PyArg_ParseTuple(args, "sy*", &type, &bytes)) {
        return NULL;
    }
    troupe_message_t answer = {.body = bytes.buf, .size = (size_t)bytes.len};
    troupe_err_t err = TROUPE_ESTOPPED; /* Also if only an earlier incarnation has known the type. */
    if (py_node_enter(call.node)) {
        if (troupe_type_find(call.node->node, type, &answer.type) == TROUPE_OK) {
            err = troupe_job_read(call.node->node, &answer, jobs_note_result, &call);
        }
        py_node_leave(call.node);
    }
    PyBuffer_Release(&bytes);
    return call.rows != NULL ? call.rows : py_fail(err, "a job's result");
}

/* ---- schedules ------------------------------------------------------------------------------- */

PyObject *py_schedule(PyObject *object, PyObject *args)
{
    py_node_t *node = (py_node_t *)object;
    troupe_schedule_options_t options = TROUPE_SCHEDULE_OPTIONS_INIT;
    troupe_problem_t problem = {""};
    unsigned long long times_ms[3];
    unsigned timeout_ms = 0;
    uint64_t next_ms = 0;
    PyObject *given = NULL;
    py_body_t body;
    if (!PyArg_ParseTuple(args, "ssOKKKzzI", &options.topic, &options.name, &given, &times_ms[0], &times_ms[1],
                          &times_ms[2], &options.cron, &options.zone, &timeout_ms) ||
        !py_node_enter(node)) {
        return NULL;
    }
    troupe_node_t *incarnation = node->node;
    if (!py_body_open(node, given, &body)) {
        py_node_leave(node);
        return NULL;
    }
    options.at_ms = times_ms[0];
    options.delay_ms = times_ms[1];
    options.every_ms = times_ms[2];
    options.type = body.message.type;
    options.body = body.message.body;
    options.body_size = body.message.size;
    options.headers = body.headers;
    options.headers_len = body.headers_len;
    PyThreadState *thread = PyEval_SaveThread();
    const troupe_err_t err = troupe_schedule_set(incarnation, &options, timeout_ms, &next_ms, &problem);
    PyEval_RestoreThread(thread);
    py_body_close(&body);
    py_node_leave(node);
    return err == TROUPE_OK ? PyLong_FromUnsignedLongLong(next_ms)
                            : py_node_result(node, err, problem.text[0] != '\0' ? problem.text : options.topic);
}

static troupe_err_t jobs_add_schedule(const troupe_schedule_t *schedule, void *context)
{
    py_call_t *call = context;
    PyEval_RestoreThread(call->thread);
    return jobs_add_row(
        call, Py_BuildValue("NNKKKNNKKK", py_content_new(call->node, call->type, schedule->entry),
                            py_text(schedule->name), (unsigned long long)schedule->at_ms,
                            (unsigned long long)schedule->delay_ms, (unsigned long long)schedule->every_ms,
                            py_text(schedule->cron), py_text(schedule->zone), (unsigned long long)schedule->next_ms,
                            (unsigned long long)schedule->last_ms, (unsigned long long)schedule->skipped));
}

PyObject *py_schedules(PyObject *node, PyObject *args)
{
    py_call_t call = {0};
    const char *topic = NULL;
    unsigned timeout_ms = 0;
    if (!PyArg_ParseTuple(args, "sOI", &topic, &call.type, &timeout_ms) || !jobs_begin(&call, node)) {
        return NULL;
    }
    return jobs_end(&call, troupe_schedule_list(call.incarnation, topic, timeout_ms, jobs_add_schedule, &call), topic);
}

/* ---- dead letters and operating -------------------------------------------------------------- */

static troupe_err_t jobs_add_letter(const troupe_entry_t *entry, void *context)
{
    py_call_t *call = context;
    PyEval_RestoreThread(call->thread);
    TROUPE_TRY(
        jobs_add_row(call, Py_BuildValue("NKKNINNK", py_content_new(call->node, call->type, entry),
                                         (unsigned long long)entry->seq, (unsigned long long)entry->origin_seq,
                                         py_text(entry->consumer), entry->failures, py_text(troupe_entry_error(entry)),
                                         py_text(troupe_entry_id(entry)), (unsigned long long)entry->time_ms)));
    return --call->left == 0 ? TROUPE_EEND : TROUPE_OK;
}

PyObject *py_dead_letters(PyObject *node, PyObject *args)
{
    py_call_t call = {0};
    const char *topic = NULL;
    unsigned long long seq = 0;
    unsigned timeout_ms = 0;
    if (!PyArg_ParseTuple(args, "sOKKI", &topic, &call.type, &seq, &call.left, &timeout_ms) ||
        !jobs_begin(&call, node)) {
        return NULL;
    }
    return jobs_end(&call, troupe_durable_read_dead(call.incarnation, topic, seq, timeout_ms, jobs_add_letter, &call),
                    topic);
}

PyObject *py_operate(PyObject *node, PyObject *args)
{
    py_call_t call = {0};
    const char *topic = NULL;
    const char *action = NULL;
    const char *name = NULL;
    unsigned long long number = 0;
    unsigned timeout_ms = 0;
    if (!PyArg_ParseTuple(args, "sszKI", &topic, &action, &name, &number, &timeout_ms) || !jobs_begin(&call, node)) {
        return NULL;
    }
    troupe_err_t err = TROUPE_EINVAL;
    if (strcmp(action, "cancel") == 0) {
        err = troupe_schedule_cancel(call.incarnation, topic, name, timeout_ms);
    } else if (strcmp(action, "resend") == 0) {
        err = troupe_durable_resend(call.incarnation, topic, name, timeout_ms);
    } else if (strcmp(action, "purge-dead") == 0) {
        err = troupe_durable_purge_dead(call.incarnation, topic, number, timeout_ms);
    } else if (strcmp(action, "remove-finished") == 0) {
        err = troupe_durable_remove_finished(call.incarnation, topic, number != 0, timeout_ms);
    }
    return jobs_end(&call, err, topic);
}
