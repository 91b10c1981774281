/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A connection to a running node's admin socket. */

#ifndef TROUPE_TOOL_CLIENT_H
#define TROUPE_TOOL_CLIENT_H

#include <stddef.h>
#include <stdint.h>

#include <cjson/cJSON.h>

#include "base/buf.h"
#include "tool.h"

/* So many bytes fit a request in hexadecimal, beside a topic and headers. */
constexpr uint32_t TOOL_REQUEST_BODY_SIZE_MAX = 96u * 1024u;

typedef struct tool_client {
    const tool_args_t *args;
    int fd;
    int pid;           /* The node's; 0 if it is outside our PID namespace. */
    trp_buf_t in;      /* The bytes that were read ahead, */
    size_t taken_size; /* of which so many have been given out. */
    trp_view_t frame;  /* The text of the last answer, until the next is taken. */
} tool_client_t;

/* Connects. UNREACHABLE; TIMEOUT: it takes no more clients for now. Says nothing: see tool_client_complain. */
tool_exit_t tool_client_open(tool_client_t *client, const tool_args_t *args);
void tool_client_close(tool_client_t *client);
/* Says why the last _open, _send or _take failed, by errno. */
void tool_client_complain(const tool_client_t *client);

/* Sends a request, which is deleted. Says nothing. */
tool_exit_t tool_client_send(tool_client_t *client, cJSON *request);

/* Opens and sends. Complains, and then the client is closed. */
tool_exit_t tool_client_begin(tool_client_t *client, const tool_args_t *args, cJSON *request);

/* The deadline of an answer that the node gives within `timeout_ms`. */
uint64_t tool_client_deadline(uint32_t timeout_ms);
/* Takes the node's next answer, for cJSON_Delete, be it a refusal. NULL unless TOOL_OK is returned. Says nothing. */
tool_exit_t tool_client_take(tool_client_t *client, uint64_t deadline_ns, cJSON **ret_answer);
/* As tool_client_take, but leaves the answer in `frame`. */
tool_exit_t tool_client_take_frame(tool_client_t *client, uint64_t deadline_ns);
/* Whether the next answer has been read ahead, so that taking it does not wait. */
bool tool_client_has_answer(const tool_client_t *client);
/* Puts a refusal into words on standard error, and returns the exit code for it. */
tool_exit_t tool_client_judge(const cJSON *answer);
/* The error of the last refusal that was judged, or OK. */
troupe_err_t tool_client_last_refusal(void);
/* Says so if the reply lacks a part of its message's body. */
void tool_complain_if_cut(const cJSON *reply);
/* Takes an answer that is no refusal, and complains of all else. */
tool_exit_t tool_client_receive(tool_client_t *client, uint32_t timeout_ms, cJSON **ret_reply);

/* A new request of that operation. */
cJSON *tool_request(const char *op);
/* Adds bytes as text, or in hexadecimal when they are none. */
void tool_request_add(cJSON *request, const char *key, const void *data, size_t size);

/* Appends the bytes of a member that is text or hexadecimal. ENOENT; EINVAL: it is neither; ETOOBIG. */
troupe_err_t tool_member_bytes(const cJSON *object, const char *key, trp_buf_t *out);

/* Takes the bytes of a body from an argument, or from standard input when that is NULL or "-". To free. False, with
 * words, when they can't be had or are more than `size_max`. */
bool tool_body(const char *given, size_t size_max, char **ret_data, size_t *ret_size);

/* Opens, sends, takes one reply and closes; complains. */
tool_exit_t tool_call(const tool_args_t *args, cJSON *request, cJSON **ret_reply);

/* Sends the request, and prints each reply that has a topic, until the last one or --count. It tells of a marker and of
 * expired entries on standard error. If the request follows, only --timeout bounds the wait for a reply. */
tool_exit_t tool_call_stream(const tool_args_t *args, cJSON *request, void (*print)(const cJSON *reply));

/* As tool_call, gathering the arrays under `key` of all replies into one (of the first reply). */
tool_exit_t tool_call_rows(const tool_args_t *args, cJSON *request, const char *key, cJSON **ret_reply);

#endif
