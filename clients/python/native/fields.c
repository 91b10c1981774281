/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Converts between dictionaries and the structs of <troupe/contract.h>. The library packs and validates the structs.
 * Its JSON would not do, because that has bytes, large integers and the keys of maps as strings. */

#include "native.h"

#include <float.h>
#include <math.h>

/* TROUPE_LAYOUT_DEPTH_MAX bounds the recursion in both directions. */

/* ---- to Python ------------------------------------------------------------------------------- */

/* In these functions, `make` is that of py_fields_unpack. */
static PyObject *read_message(const troupe_layout_t *layout, const char *message, PyObject *make);

static PyObject *read_enum(const troupe_layout_enum_t *choices, uint32_t number, PyObject *make)
{
    for (uint32_t i = 0; i < choices->choice_len; i++) {
        if (choices->choices[i].number == number) {
            return PyUnicode_FromString(choices->choices[i].name);
        }
    }

    /* In a dataclass, None would pass for an absent field, and be sent on as the default. JSON has this text too. */
    return make != NULL ? PyUnicode_FromString("?0") : py_none();
}

static PyObject *read_value(const troupe_layout_type_t *type, const void *at, PyObject *make)
{
    char text[TROUPE_REF_TEXT_SIZE];
    switch (type->value) {
    case TROUPE_VALUE_BOOL:
        return PyBool_FromLong(*(const bool *)at);
    case TROUPE_VALUE_U8:
        return PyLong_FromLong(*(const uint8_t *)at);
    case TROUPE_VALUE_U16:
        return PyLong_FromLong(*(const uint16_t *)at);
    case TROUPE_VALUE_U32:
        return PyLong_FromUnsignedLong(*(const uint32_t *)at);
    case TROUPE_VALUE_U64:
        return PyLong_FromUnsignedLongLong(*(const uint64_t *)at);
    case TROUPE_VALUE_I8:
        return PyLong_FromLong(*(const int8_t *)at);
    case TROUPE_VALUE_I16:
        return PyLong_FromLong(*(const int16_t *)at);
    case TROUPE_VALUE_I32:
        return PyLong_FromLong(*(const int32_t *)at);
    case TROUPE_VALUE_I64:
        return PyLong_FromLongLong(*(const int64_t *)at);
    case TROUPE_VALUE_F32:
        return PyFloat_FromDouble((double)*(const float *)at);
    case TROUPE_VALUE_F64:
        return PyFloat_FromDouble(*(const double *)at);
    case TROUPE_VALUE_TEXT:
        return py_text(*(const troupe_text_t *)at);
    case TROUPE_VALUE_BYTES:
        return PyBytes_FromStringAndSize(((const troupe_bytes_t *)at)->data,
                                         (Py_ssize_t)((const troupe_bytes_t *)at)->size);
    case TROUPE_VALUE_REF:
        return PyUnicode_FromString(troupe_ref_format(*(const troupe_ref_t *)at, text));
    case TROUPE_VALUE_ENUM:
        return read_enum(type->choices, *(const uint32_t *)at, make);
    default:
        return read_message(type->message, at, make);
    }
}

static PyObject *read_elements(const troupe_layout_field_t *field, const char *message, PyObject *make)
{
    const char *at = NULL;
    uint32_t len = 0;
    memcpy(&at, message + field->offset, sizeof(at));
    memcpy(&len, message + field->side_offset, sizeof(len));
    const bool is_map = field->form == TROUPE_FORM_MAP;
    PyObject *all = is_map ? PyDict_New() : PyList_New(len);
    for (uint32_t i = 0; i < len && all != NULL; i++, at += field->element_size) {
        PyObject *value = read_value(&field->type, is_map ? at + field->value_offset : at, make);
        if (value == NULL || (is_map ? !py_dict_put(all, read_value(field->key, at, make), value)
                                     : PyList_SetItem(all, i, value) != 0)) {
            Py_CLEAR(all);
        }
    }
    return all;
}

/* NULL: the field is optional and absent. */
static const char *read_place(const troupe_layout_field_t *field, const char *message)
{
    const char *at = message + field->offset; /* NOLINT(clang-analyzer-core.NullPointerArithm) */
    if (field->form != TROUPE_FORM_OPTIONAL) {
        return at;
    }
    if (field->type.value == TROUPE_VALUE_MESSAGE) {
        return *(const char *const *)(const void *)at;
    }
    return message[field->side_offset] != 0 ? at : NULL;
}

static PyObject *read_message(const troupe_layout_t *layout, const char *message, PyObject *make)
{
    PyObject *fields = PyDict_New();
    for (uint32_t i = 0; i < layout->field_len && fields != NULL; i++) {
        const troupe_layout_field_t *field = &layout->fields[i];
        const char *at = read_place(field, message);
        if (at == NULL) {
            continue;
        }
        PyObject *value =
            field->form >= TROUPE_FORM_LIST ? read_elements(field, message, make) : read_value(&field->type, at, make);
        if (value == NULL || !py_dict_put(fields, PyUnicode_FromString(field->name), value)) {
            Py_CLEAR(fields);
        }
    }

    return fields != NULL && make != NULL ? PyObject_CallFunction(make, "sN", layout->name, fields) : fields;
}

PyObject *py_fields_unpack(const troupe_layout_t *layout, troupe_bytes_t packed, bool is_json, PyObject *make)
{
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, (size_t)TROUPE_MESSAGE_MEMORY_MAX);
    troupe_problem_t problem = {"out of memory"};
    void *message = NULL;
    troupe_err_t err = troupe_memory_take(&memory, layout->size, &message);
    if (err == TROUPE_OK && is_json) {
        memory.size_max += packed.size; /* For unescaped texts and decoded bytes. */
        err = troupe_layout_unpack_json(layout, packed.data, packed.size, &memory, message, &problem);
    } else if (err == TROUPE_OK) {
        err = troupe_layout_unpack(layout, packed.data, packed.size, &memory, message, &problem);
    }

    /* The library skips an unknown member of JSON, and names it. It may be a misspelt field that has a default. */
    const bool is_read = err == TROUPE_OK && (!is_json || problem.text[0] == '\0');
    PyObject *fields = is_read ? read_message(layout, message, make) : py_text(troupe_text_from(problem.text));
    troupe_memory_free(&memory);
    return fields;
}

/* ---- from Python ----------------------------------------------------------------------------- */

/* The field that is being written. */
typedef struct py_place {
    troupe_memory_t *memory;
    const char *message;
    const char *field;
    uint32_t depth;
} py_place_t;

static bool write_message(py_place_t place, const troupe_layout_t *layout, PyObject *fields, char *message);

/* Raises Invalid in place of a conversion's error. Returns false. */
static bool write_refuse(const py_place_t *place, const char *problem, PyObject *value)
{
    if (PyErr_Occurred() != NULL && !PyErr_ExceptionMatches(PyExc_Exception)) {
        return false;
    }
    PyErr_Clear();
    PyObject *text = PyUnicode_FromFormat("%s%s%s %s %.60A", place->message, place->field[0] != '\0' ? "." : "",
                                          place->field, problem, value);
    if (text != NULL) {
        (void)py_fail(TROUPE_EBODY, PyUnicode_AsUTF8AndSize(text, NULL));
        Py_DECREF(text);
    }
    return false;
}

static void *write_allocate(const py_place_t *place, size_t size)
{
    void *data = NULL;
    const troupe_err_t err = troupe_memory_take(place->memory, size + 1, &data);
    return err == TROUPE_OK ? memset(data, 0, size) : py_fail(err, place->message);
}

static bool write_integer(const py_place_t *place, troupe_value_t kind, PyObject *value, void *at)
{
    const bool is_signed = kind >= TROUPE_VALUE_I8;
    const unsigned bits = 8u << (kind - (is_signed ? TROUPE_VALUE_I8 : TROUPE_VALUE_U8));
    PyObject *integer = PyBool_Check(value) ? NULL : PyNumber_Index(value);
    if (integer == NULL) {
        return write_refuse(place, "must be an int, not", value);
    }
    const uint64_t number = is_signed ? (uint64_t)PyLong_AsLongLong(integer) : PyLong_AsUnsignedLongLong(integer);
    Py_DECREF(integer);
    const uint64_t above_min = is_signed ? number + (UINT64_C(1) << (bits - 1)) : number;
    if (PyErr_Occurred() != NULL || (bits < 64 && above_min >> bits != 0)) {
        return write_refuse(place, "is out of range:", value);
    }
    if (bits == 8) {
        *(uint8_t *)at = (uint8_t)number;
    } else if (bits == 16) {
        *(uint16_t *)at = (uint16_t)number;
    } else if (bits == 32) {
        *(uint32_t *)at = (uint32_t)number;
    } else {
        *(uint64_t *)at = number;
    }
    return true;
}

static bool write_real(const py_place_t *place, troupe_value_t kind, PyObject *value, void *at)
{
    const double real = PyFloat_AsDouble(value);
    if (PyErr_Occurred() != NULL) {
        return write_refuse(place, "must be a float, not", value);
    }
    if (kind == TROUPE_VALUE_F64) {
        *(double *)at = real;
    } else if (isfinite(real) && fabs(real) > (double)FLT_MAX) {
        return write_refuse(place, "is out of range:", value);
    } else {
        *(float *)at = (float)real;
    }
    return true;
}

/* Texts and bytes are copied, because another thread may change the dictionary. */
static bool write_bytes(const py_place_t *place, PyObject *value, troupe_bytes_t *at)
{
    Py_buffer buffer;
    if (PyObject_GetBuffer(value, &buffer, PyBUF_FULL_RO) != 0) {
        return write_refuse(place, "must be bytes, not", value);
    }
    void *copy = write_allocate(place, (size_t)buffer.len);
    const bool is_copied = copy != NULL && PyBuffer_ToContiguous(copy, &buffer, buffer.len, 'C') == 0;
    *at = (troupe_bytes_t){copy, (size_t)buffer.len};
    PyBuffer_Release(&buffer);
    return is_copied;
}

static bool write_string(const py_place_t *place, const troupe_layout_type_t *type, PyObject *value, void *at)
{
    troupe_text_t text;
    if (!py_text_read(value, &text)) {
        return write_refuse(place, "must be a valid str, not", value);
    }
    if (type->value == TROUPE_VALUE_REF) {
        return troupe_ref_parse(text.data, at) == TROUPE_OK || write_refuse(place, "must be a reference, not", value);
    }
    if (type->value == TROUPE_VALUE_TEXT) {
        char *copy = write_allocate(place, text.size);
        if (copy != NULL) {
            *(troupe_text_t *)at = (troupe_text_t){memcpy(copy, text.data, text.size), text.size};
        }
        return copy != NULL;
    }
    for (uint32_t i = 0; i < type->choices->choice_len; i++) {
        if (troupe_text_equal(text, troupe_text_from(type->choices->choices[i].name))) {
            *(uint32_t *)at = type->choices->choices[i].number;
            return true;
        }
    }
    return write_refuse(place, "has no value", value);
}

static bool write_value(const py_place_t *place, const troupe_layout_type_t *type, PyObject *value, void *at)
{
    switch (type->value) {
    case TROUPE_VALUE_BOOL:
        *(bool *)at = value == Py_True;
        return PyBool_Check(value) || write_refuse(place, "must be a bool, not", value);
    case TROUPE_VALUE_F32:
    case TROUPE_VALUE_F64:
        return write_real(place, type->value, value, at);
    case TROUPE_VALUE_BYTES:
        return write_bytes(place, value, at);
    case TROUPE_VALUE_TEXT:
    case TROUPE_VALUE_REF:
    case TROUPE_VALUE_ENUM:
        return write_string(place, type, value, at);
    case TROUPE_VALUE_MESSAGE:
        return write_message(*place, type->message, value, at);
    default:
        return write_integer(place, type->value, value, at);
    }
}

static bool write_elements(const py_place_t *place, const troupe_layout_field_t *field, PyObject *value, char *message)
{
    const bool is_map = field->form == TROUPE_FORM_MAP;
    if (is_map ? !PyDict_Check(value) : !PySequence_Check(value) || PyUnicode_Check(value)) {
        return write_refuse(place, is_map ? "must be a dict, not" : "must be a list, not", value);
    }
    PyObject *items = is_map ? PyDict_Items(value) : PySequence_List(value);
    if (items == NULL) {
        return false;
    }
    char *at = write_allocate(place, (size_t)PyList_Size(items) * field->element_size);
    const uint32_t len = (uint32_t)PyList_Size(items);
    memcpy(message + field->offset, &at, sizeof(at));
    memcpy(message + field->side_offset, &len, sizeof(len));
    bool is_valid = at != NULL;
    for (uint32_t i = 0; i < len && is_valid; i++, at += field->element_size) {
        PyObject *item = PyList_GetItem(items, i);
        if (is_map) {
            is_valid = write_value(place, field->key, PyTuple_GetItem(item, 0), at) &&
                       write_value(place, &field->type, PyTuple_GetItem(item, 1), at + field->value_offset);
        } else {
            is_valid = write_value(place, &field->type, item, at);
        }
    }
    Py_DECREF(items);
    return is_valid;
}

static bool write_field(const py_place_t *place, const troupe_layout_field_t *field, PyObject *value, char *message)
{
    char *at = message + field->offset;
    if (value == NULL || value == Py_None) {
        return field->form != TROUPE_FORM_PLAIN || field->has_default ||
               write_refuse(place, "is required, but is missing or", Py_None);
    }
    if (field->form >= TROUPE_FORM_LIST) {
        return write_elements(place, field, value, message);
    }
    if (field->form == TROUPE_FORM_OPTIONAL && field->type.value == TROUPE_VALUE_MESSAGE) {
        at = write_allocate(place, field->type.message->size);
        memcpy(message + field->offset, &at, sizeof(at));
    } else if (field->form == TROUPE_FORM_OPTIONAL) {
        message[field->side_offset] = 1;
    }
    return at != NULL && write_value(place, &field->type, value, at);
}

static bool write_is_known(const troupe_layout_t *layout, PyObject *key)
{
    for (uint32_t i = 0; i < layout->field_len && PyUnicode_Check(key); i++) {
        if (PyUnicode_CompareWithASCIIString(key, layout->fields[i].name) == 0) {
            return true;
        }
    }
    return false;
}

/* Reads a copy of the dictionary, because converting a value can run any Python code. */
static bool write_message(py_place_t place, const troupe_layout_t *layout, PyObject *fields, char *message)
{
    if (!PyDict_Check(fields)) {
        return write_refuse(&place, "must be a dict, not", fields);
    }
    if (place.depth == TROUPE_LAYOUT_DEPTH_MAX) {
        return write_refuse(&place, "is nested too deeply:", fields);
    }
    place = (py_place_t){place.memory, layout->name, "", place.depth + 1};
    PyObject *copy = PyDict_Copy(fields);
    PyObject *key = NULL;
    bool is_valid = copy != NULL;
    for (Py_ssize_t at = 0; is_valid && PyDict_Next(copy, &at, &key, NULL);) {
        is_valid = write_is_known(layout, key) || write_refuse(&place, "has no field", key);
    }
    if (layout->defaults != NULL) {
        memcpy(message, layout->defaults, layout->size);
    }
    for (uint32_t i = 0; i < layout->field_len && is_valid; i++) {
        place.field = layout->fields[i].name;
        is_valid = write_field(&place, &layout->fields[i], PyDict_GetItemString(copy, place.field), message);
    }
    Py_XDECREF(copy);
    return is_valid;
}

const void *py_fields_to_struct(const troupe_layout_t *layout, PyObject *fields, troupe_memory_t *memory)
{
    const py_place_t place = {memory, layout->name, "", 0};
    troupe_problem_t problem;
    char *message = write_allocate(&place, layout->size);
    if (message == NULL || !write_message(place, layout, fields, message)) {
        return NULL;
    }
    const troupe_err_t err = troupe_layout_check(layout, message, &problem);
    return err == TROUPE_OK ? (void *)message : py_fail(err, problem.text);
}

PyObject *py_fields_pack(const troupe_layout_t *layout, PyObject *fields)
{
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, (size_t)TROUPE_BULK_SIZE_MAX);
    PyObject *packed = NULL;
    size_t size = 0;
    const void *message = py_fields_to_struct(layout, fields, &memory);
    if (message != NULL) {
        const troupe_err_t err = troupe_layout_pack(layout, message, NULL, 0, &size, NULL);
        packed = err == TROUPE_OK ? PyBytes_FromStringAndSize(NULL, (Py_ssize_t)size) : py_fail(err, layout->name);
    }
    if (packed != NULL) {
        (void)!troupe_layout_pack(layout, message, PyBytes_AsString(packed), size, &size, NULL);
    }
    troupe_memory_free(&memory);
    return packed;
}
