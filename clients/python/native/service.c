/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Contracts and service calls, without generated code. A call's result reaches its inbox as an answer with this body:
 *
 *     OK, ERAISED:  | the number of the raised error, or 0 | the reply or the error as JSON |
 *     other errors: | the text |
 *
 * MessagePack would not do, because it cannot carry an enum's value that only a newer servant knows. */

#include "native.h"

#define SERVICE_DESCRIPTION_SIZE_MAX ((size_t)1024 * 1024)

/* ---- contracts ------------------------------------------------------------------------------- */

static void contract_free(PyObject *capsule)
{
    troupe_contract_t *contract = PyCapsule_GetPointer(capsule, NULL);
    troupe_contract_destroy(&contract);
}

/* The node owns the result. */
static const troupe_contract_t *contract_load(const py_node_t *node, PyObject *description)
{
    troupe_contract_t *contract = NULL;
    troupe_problem_t problem;
    const char *data = PyBytes_AsString(description);
    if (data == NULL) {
        return NULL;
    }
    PyObject *capsule = PyDict_GetItem(node->contracts, description);
    if (capsule != NULL) {
        return PyCapsule_GetPointer(capsule, NULL);
    }
    const troupe_err_t err = troupe_contract_load(data, (size_t)PyBytes_Size(description), &contract, &problem);
    capsule = err == TROUPE_OK ? PyCapsule_New(contract, NULL, contract_free) : py_fail(err, problem.text);
    if (capsule == NULL) {
        troupe_contract_destroy(&contract);
        return NULL;
    }
    return py_dict_put(node->contracts, Py_NewRef(description), capsule) ? contract : NULL;
}

/* If the node has another version of a message, that one stays. Calls do not need the types. */
static troupe_err_t contract_register(const py_node_t *node, const troupe_contract_t *contract)
{
    for (uint32_t i = 0; i < contract->message_len; i++) {
        troupe_type_t type;
        const troupe_err_t err = troupe_type_register_packed(node->node, contract->messages[i], &type);
        if (err != TROUPE_OK && err != TROUPE_EEXIST) {
            return err;
        }
    }
    return TROUPE_OK;
}

PyObject *py_contract_register(PyObject *node, PyObject *description)
{
    const troupe_contract_t *contract = contract_load((py_node_t *)node, description);
    return contract != NULL ? py_result(contract_register((py_node_t *)node, contract), contract->name) : NULL;
}

/* ---- proxies --------------------------------------------------------------------------------- */

static void service_find(void *user, const troupe_service_info_t *info)
{
    troupe_service_info_t *wanted = user;
    if (info->is_reachable && strcmp(info->name, wanted->name) == 0) {
        wanted->servant = info->servant;
    }
}

PyObject *py_service_describe(PyObject *node, PyObject *args)
{
    py_node_t *self = (py_node_t *)node;
    troupe_service_info_t wanted = {0};
    size_t size = 0;
    if (!PyArg_ParseTuple(args, "s", &wanted.name) || !py_node_enter(self)) {
        return NULL;
    }
    PyThreadState *thread = PyEval_SaveThread();
    char *data = malloc(SERVICE_DESCRIPTION_SIZE_MAX);
    troupe_err_t err = data != NULL ? TROUPE_ENOENT : TROUPE_ENOMEM;
    troupe_services(self->node, service_find, &wanted);
    if (data != NULL && !troupe_ref_is_none(wanted.servant)) {
        err = troupe_service_describe(self->node, wanted.servant, data, SERVICE_DESCRIPTION_SIZE_MAX, &size);
    }
    PyEval_RestoreThread(thread);
    py_node_leave(self);
    PyObject *description =
        err == TROUPE_OK ? PyBytes_FromStringAndSize(data, (Py_ssize_t)size) : py_node_result(self, err, wanted.name);
    free(data);
    return description;
}

PyObject *py_service_open(PyObject *node, PyObject *description)
{
    const troupe_contract_t *contract = contract_load((py_node_t *)node, description);
    if (contract == NULL || contract->service_len != 1) {
        return py_fail(TROUPE_EPROTOCOL, "the servant has not described one service");
    }
    py_handle_t *self = py_handle_begin(node);
    if (self == NULL) {
        return NULL;
    }
    self->service = contract->services[0];
    /* The Python half does the waiting, so that it sees Ctrl-C and blocks no event loop. */
    const troupe_proxy_options_t options = {.service = self->service, .dispatch_timeout_ms = 1};
    troupe_err_t err = contract_register(self->node, contract);
    if (err == TROUPE_OK) {
        err = troupe_proxy_open(self->node->node, &options, &self->proxy);
    }
    return py_handle_end(self, err, self->service->name);
}

/* ---- calls ----------------------------------------------------------------------------------- */

typedef struct py_call {
    troupe_inbox_t *sender;
    troupe_ref_t answers;
    uint64_t tag;
    const troupe_method_t *method;
} py_call_t;

static const troupe_method_t *service_method(const troupe_service_t *service, const char *name)
{
    for (uint32_t i = 0; service != NULL && i < service->method_len; i++) {
        if (strcmp(service->methods[i].name, name) == 0) {
            return &service->methods[i];
        }
    }
    return NULL;
}

/* NULL: the reply is empty, or the error is newer than this contract. */
static const troupe_layout_t *service_result_layout(const troupe_method_t *method, uint32_t raised)
{
    for (uint32_t i = 0; i < method->error_len; i++) {
        if (method->errors[i]->error_number == raised) {
            return method->errors[i];
        }
    }
    return raised == 0 ? method->reply : NULL;
}

static troupe_err_t service_post_reply(const py_call_t *call, const troupe_result_t *result, troupe_problem_t *problem)
{
    const troupe_layout_t *layout = result->reply != NULL ? service_result_layout(call->method, result->raised) : NULL;
    const size_t head = sizeof(result->raised);
    size_t size = 0;
    troupe_err_t err =
        layout != NULL ? troupe_layout_pack_json(layout, result->reply, NULL, 0, &size, problem) : TROUPE_OK;
    if (err != TROUPE_OK) {
        return err;
    }
    char *body = malloc(head + size + 1);
    if (body == NULL) {
        return TROUPE_ENOMEM;
    }
    memcpy(body, &result->raised, head);
    if (layout != NULL) {
        (void)!troupe_layout_pack_json(layout, result->reply, body + head, size + 1, &size, NULL);
    }
    err = troupe_inbox_post_answer(call->sender, call->answers, call->tag, result->error, body, head + size);
    free(body);
    return err;
}

/* Runs on one of the node's threads, without the GIL. */
static void service_on_result(void *context, const troupe_result_t *result)
{
    py_call_t *call = context;
    troupe_problem_t problem = {""};
    const bool has_reply = result->error == TROUPE_OK || result->error == TROUPE_ERAISED;
    const troupe_err_t err = has_reply ? service_post_reply(call, result, &problem) : result->error;
    if (err != TROUPE_OK) {
        const char *text = has_reply ? problem.text : result->text;
        (void)!troupe_inbox_post_answer(call->sender, call->answers, call->tag, err, text, strlen(text));
    }
    free(call);
}

static troupe_err_t service_begin(const troupe_request_t *request, const py_call_t *call)
{
    troupe_slot_t *slot = NULL;
    if ((request->method->flags & TROUPE_METHOD_ONEWAY) != 0) {
        const troupe_err_t err = troupe_proxy_send(request);
        return err == TROUPE_OK ? service_post_reply(call, &(troupe_result_t)TROUPE_RESULT_INIT, NULL) : err;
    }
    py_call_t *kept = malloc(sizeof(*kept));
    const troupe_err_t err = kept != NULL ? troupe_proxy_begin(request, &slot) : TROUPE_ENOMEM;
    if (err != TROUPE_OK) {
        free(kept);
        return err;
    }
    *kept = *call;
    troupe_slot_then(&slot, service_on_result, kept);
    return TROUPE_OK;
}

troupe_err_t py_service_call(const py_handle_t *handle, const char *name, troupe_text_t key, PyObject *fields,
                             const troupe_ask_options_t *ask)
{
    const troupe_method_t *method = service_method(handle->service, name);
    if (method == NULL) {
        return TROUPE_EMETHOD;
    }
    if ((method->flags & TROUPE_METHOD_STREAM) != 0) {
        (void)py_fail(TROUPE_EINVAL, "the method is a stream, which Python cannot call");
        return TROUPE_EINVAL;
    }
    if (method->request == NULL && PyDict_Size(fields) != 0) {
        (void)py_fail(TROUPE_EINVAL, "the method takes no fields");
        return TROUPE_EINVAL;
    }
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, (size_t)TROUPE_BULK_SIZE_MAX);
    const troupe_call_options_t options = {
        .timeout_ms = ask->timeout_ms, .key = key, .headers = ask->headers, .header_len = ask->headers_len};
    troupe_request_t request = {handle->proxy, method, NULL, &options};
    troupe_err_t err = TROUPE_EBODY;
    if (method->request != NULL) {
        request.message = py_fields_to_struct(method->request, fields, &memory);
    }
    if (PyErr_Occurred() == NULL) {
        err = service_begin(&request, &(py_call_t){handle->node->sender, ask->answer_to, ask->tag, method});
    }
    troupe_memory_free(&memory);
    if (err == TROUPE_EINVAL && key.size == 0 && ask->headers_len == 0) {
        (void)py_fail(err, "the service needs a key"); /* No other argument can be wrong. */
    }
    return err == TROUPE_ENOTREADY ? TROUPE_EFULL : err;
}

PyObject *py_service_read(PyObject *handle, PyObject *args)
{
    const char *name = NULL;
    const char *body = NULL;
    Py_ssize_t size = 0;
    uint32_t raised = 0;
    if (!PyArg_ParseTuple(args, "sy#", &name, &body, &size)) {
        return NULL;
    }
    const troupe_method_t *method = service_method(((py_handle_t *)handle)->service, name);
    if (method == NULL || (size_t)size < sizeof(raised)) {
        return py_fail(TROUPE_EPROTOCOL, name);
    }
    memcpy(&raised, body, sizeof(raised));
    const troupe_layout_t *layout = service_result_layout(method, raised);
    const troupe_bytes_t json = {body + sizeof(raised), (size_t)size - sizeof(raised)};
    if (layout == NULL || json.size == 0) {
        return Py_BuildValue("sO", layout != NULL ? layout->name : "", Py_None);
    }
    return Py_BuildValue("sN", layout->name, py_fields_unpack(layout, json, true, NULL));
}
