/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The layouts of generated dataclasses. In Python, a layout is a capsule. It needs no node, and is never freed. */

#include "native.h"

PyObject *py_load_layouts(PyObject *Py_UNUSED(module), PyObject *args)
{
    const char *description = NULL;
    Py_ssize_t size = 0;
    if (!PyArg_ParseTuple(args, "y#", &description, &size)) {
        return NULL;
    }

    troupe_contract_t *contract = NULL;
    troupe_problem_t problem;
    const troupe_err_t err = troupe_contract_load(description, (size_t)size, &contract, &problem);
    if (err != TROUPE_OK) {
        return py_fail(err, problem.text);
    }

    PyObject *layouts = PyDict_New();
    for (uint32_t i = 0; i < contract->message_len && layouts != NULL; i++) {
        const troupe_layout_t *layout = contract->messages[i];
        PyObject *capsule = PyCapsule_New((void *)(uintptr_t)layout, NULL, NULL);
        PyObject *pair = Py_BuildValue("NK", capsule, (unsigned long long)layout->hash);
        if (pair == NULL || !py_dict_put(layouts, PyUnicode_FromString(layout->name), pair)) {
            Py_CLEAR(layouts);
        }
    }

    if (layouts == NULL || contract->message_len == 0) {
        troupe_contract_destroy(&contract);
    }
    return layouts;
}

PyObject *py_pack(PyObject *Py_UNUSED(module), PyObject *args)
{
    PyObject *capsule = NULL;
    PyObject *fields = NULL;
    if (!PyArg_ParseTuple(args, "OO", &capsule, &fields)) {
        return NULL;
    }

    const troupe_layout_t *layout = PyCapsule_GetPointer(capsule, NULL);
    return layout != NULL ? py_fields_pack(layout, fields) : NULL;
}

PyObject *py_unpack(PyObject *Py_UNUSED(module), PyObject *args)
{
    PyObject *capsule = NULL;
    PyObject *make = NULL;
    Py_buffer bytes;
    int is_json = 0;
    if (!PyArg_ParseTuple(args, "Oy*pO", &capsule, &bytes, &is_json, &make)) {
        return NULL;
    }

    const troupe_layout_t *layout = PyCapsule_GetPointer(capsule, NULL);
    const troupe_bytes_t packed = {.data = bytes.buf, .size = (size_t)bytes.len};
    PyObject *value = layout != NULL ? py_fields_unpack(layout, packed, is_json != 0, make) : NULL;
    PyBuffer_Release(&bytes);
    return value;
}

static bool typed_is_compatible(const troupe_layout_t *first, const troupe_layout_t *second)
{
    const troupe_contract_t before = {.name = "", .messages = &first, .message_len = 1};
    const troupe_contract_t after = {.name = "", .messages = &second, .message_len = 1};
    troupe_change_t change = TROUPE_CHANGE_BREAKING;
    return troupe_contract_compare(&before, &after, NULL, NULL, &change) == TROUPE_OK &&
           change != TROUPE_CHANGE_BREAKING;
}

bool py_typed_find(const py_node_t *node, PyObject *capsule, troupe_type_t *ret_type)
{
    const troupe_layout_t *layout = PyCapsule_GetPointer(capsule, NULL);
    if (layout == NULL) {
        return false;
    }

    /* The node lacks the type if the program has imported the class after the node's start. */
    troupe_err_t err = troupe_type_find(node->node, layout->name, ret_type);
    if (err == TROUPE_ENOENT) {
        err = troupe_type_register_packed(node->node, layout, ret_type);
    }
    if (err == TROUPE_EEXIST) { /* The node has just adopted it. */
        err = troupe_type_find(node->node, layout->name, ret_type);
    }
    if (err != TROUPE_OK) {
        (void)py_fail(err, layout->name);
        return false;
    }

    /* A node has one type for a name, which may come from a peer or from `contracts`. */
    const troupe_layout_t *present = troupe_type_layout(node->node, *ret_type);
    if (present == NULL || (present->hash != layout->hash && !typed_is_compatible(present, layout))) {
        char detail[TROUPE_PROBLEM_SIZE];
        (void)snprintf(detail, sizeof(detail), "the node has an incompatible version of %.100s", layout->name);
        (void)py_fail(TROUPE_ETYPE, detail);
        return false;
    }
    return true;
}
