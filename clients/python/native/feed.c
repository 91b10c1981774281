/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Presence, and following a durable topic. */

#include "native.h"

/* ---- presence -------------------------------------------------------------------------------- */

static void feed_add_present(const troupe_presence_t *presence, void *topics)
{
    if (PyErr_Occurred() == NULL) {
        (void)py_dict_put(topics, py_text(presence->topic), PyLong_FromUnsignedLongLong(presence->subscribers));
    }
}

PyObject *py_presence(PyObject *object, PyObject *args)
{
    py_node_t *node = (py_node_t *)object;
    const char *pattern = NULL;
    if (!PyArg_ParseTuple(args, "s", &pattern) || !py_node_enter(node)) {
        return NULL;
    }
    PyObject *topics = PyDict_New();
    const troupe_err_t err = troupe_presence_list(node->node, pattern, feed_add_present, topics);
    py_node_leave(node);
    if (err == TROUPE_OK && PyErr_Occurred() == NULL) {
        return topics;
    }
    Py_XDECREF(topics);
    return py_fail(err, err == TROUPE_EINVAL ? PY_PATTERN_RULE : pattern);
}

PyObject *py_escape(PyObject *Py_UNUSED(module), PyObject *given)
{
    char escaped[TROUPE_TOPIC_SIZE_MAX + 1];
    troupe_text_t word;
    if (!py_text_read(given, &word)) {
        return NULL;
    }
    const troupe_err_t err = troupe_topic_escape("", word, escaped, sizeof(escaped));
    return err == TROUPE_OK ? PyUnicode_FromString(escaped)
                            : py_fail(err, "a word has at most 2,048 bytes, none of them zero");
}

PyObject *py_unescape(PyObject *Py_UNUSED(module), PyObject *given)
{
    char word[TROUPE_TOPIC_SIZE_MAX + 1];
    troupe_text_t topic;
    if (!py_text_read(given, &topic)) {
        return NULL;
    }
    const troupe_err_t err = troupe_topic_unescape(topic, word, sizeof(word));
    return err == TROUPE_OK ? py_text(troupe_text_from(word))
                            : py_fail(err, "the topic's last word is no result of escape()");
}

/* ---- messages -------------------------------------------------------------------------------- */

typedef struct feed_entry {
    py_node_t *node;
    PyObject *fields;
} feed_entry_t;

static troupe_err_t feed_read_entry(const troupe_entry_t *entry, void *context)
{
    feed_entry_t *read = context;
    read->fields = Py_BuildValue("NKNKK", py_entry_new(read->node, entry), (unsigned long long)entry->seq,
                                 py_text(troupe_entry_id(entry)), (unsigned long long)entry->missed,
                                 (unsigned long long)entry->time_ms);
    return TROUPE_EEND;
}

PyObject *py_feed_read(py_node_t *node, const troupe_message_t *message)
{
    troupe_presence_t presence;
    troupe_caught_up_t marker;
    feed_entry_t read = {node, NULL};
    if (troupe_presence_read(node->node, message, &presence)) {
        return Py_BuildValue("NK", py_text(presence.topic), (unsigned long long)presence.subscribers);
    }
    if (troupe_caught_up_read(node->node, message, &marker)) {
        return Py_BuildValue("KK", (unsigned long long)marker.seq, (unsigned long long)marker.missed);
    }
    const troupe_err_t err = troupe_follower_receive(node->node, message, feed_read_entry, &read);
    return err == TROUPE_EEND ? read.fields : py_result(err, NULL);
}
