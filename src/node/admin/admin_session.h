/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* One client of the admin socket, and how operations answer it.
 *
 * Thread rule: a session belongs to its own thread. */

#ifndef TROUPE_NODE_ADMIN_ADMIN_SESSION_H
#define TROUPE_NODE_ADMIN_ADMIN_SESSION_H

#include <stddef.h>
#include <stdint.h>

#include <troupe/error.h>
#include <troupe/inbox.h>

#include "base/buf.h"
#include "base/json_writer.h"
#include "base/map.h"
#include "node/admin/admin_request.h"
#include "node/node_private.h"

constexpr uint32_t TRP_ADMIN_IDLE_MS = 60000;             /* A client that is idle for this long is disconnected. */
constexpr uint32_t TRP_ADMIN_WRITE_MS = 5000;             /* So is a client that reads nothing for this long. */
constexpr uint32_t TRP_ADMIN_BODY_SIZE_MAX = 64u * 1024u; /* Bytes of a body that a client sends or is shown. */
constexpr uint32_t TRP_ADMIN_PAGE_SIZE = 65536;           /* A page of rows is sent when it reaches this size. */

#define TRP_ADMIN_NO_TYPE_TEXT "no such message type is registered on the node, or the body doesn't fit it"

typedef struct trp_admin_session {
    trp_node_t *node;
    int fd;
    int stop_fd; /* Readable when the node stops. */
    trp_buf_t in;
    trp_buf_t out;
    trp_buf_t held; /* Frames that wait to share a write. */
    trp_json_t json;
    troupe_ref_t sender;           /* The actor in whose name it tells and asks. Spawned when first needed. */
    troupe_port_t *port;           /* Made when first needed. */
    trp_buf_t parts;               /* The body that `pub` is receiving, or that `sub` has encoded. */
    const troupe_message_t *entry; /* While `pub`, `tell` or `ask` runs a module. `pub` leaves its body unread. */
    trp_map_t fetched;             /* Hashes of the types that the session has asked the members for. */
    const char *notice;            /* For the next answer. Static, or NULL. */
    bool has_sent_notice;
    bool nests_json; /* A message's `json` is written as a value, and not as a string. */
    bool is_patient; /* The client may take any time to read. */
} trp_admin_session_t;

/* Lets the module that has `op` answer. If this build has none, the refusal names `command`. */
troupe_err_t trp_admin_run_module(trp_admin_session_t *session, const trp_admin_request_t *request, trp_admin_op_t op,
                                  const char *command);

/* ---- answering: all return OK, or the error that ends the session ---------------------------- */

/* Begins {"ok":true,...; the operation adds members and ends with _send. */
void trp_admin_reply_begin(trp_admin_session_t *session);
/* Ends the object and sends it; `has_more`: further replies follow. */
troupe_err_t trp_admin_reply_send(trp_admin_session_t *session, bool has_more);
/* As trp_admin_reply_send with `has_more`, but the reply may wait to share a write with the next ones. Before the
 * operation waits for anything, it must send a reply or flush. */
troupe_err_t trp_admin_reply_hold(trp_admin_session_t *session);
troupe_err_t trp_admin_flush(trp_admin_session_t *session);
/* Sends an error. If `text` is NULL, the error's standard text is used. */
troupe_err_t trp_admin_refuse(trp_admin_session_t *session, troupe_err_t err, const char *text);

/* Ends a `tell` or an `ask`. `reply` is NULL for a tell. */
troupe_err_t trp_admin_reply_message(trp_admin_session_t *session, const troupe_letter_t *reply);
/* Tells a client that watches or follows of the marker. Further replies follow. */
troupe_err_t trp_admin_reply_caught_up(trp_admin_session_t *session, uint64_t missed);

/* Begins a reply with an array `key`, for rows. */
void trp_admin_rows_begin(trp_admin_session_t *session, const char *key);
/* Between two rows: sends a page when it is full. */
troupe_err_t trp_admin_rows_next(trp_admin_session_t *session, const char *key);
/* The same, however few rows the page has. */
troupe_err_t trp_admin_rows_send(trp_admin_session_t *session, const char *key);
troupe_err_t trp_admin_rows_end(trp_admin_session_t *session, bool is_cut);

/* ---- messages -------------------------------------------------------------------------------- */

/* Passes on the error with which a receiver has failed a question. Its own text, if any, follows the standard one. */
troupe_err_t trp_admin_pass_refusal(trp_admin_session_t *session, troupe_err_t err, const troupe_refusal_t *refusal);

typedef struct trp_admin_mail {
    troupe_ref_t to;
    const char *pattern; /* Not NULL: a tell goes to all actors whose path matches. */
    troupe_type_t type;
    trp_view_t body;          /* Its size may be TROUPE_SIZE_OBJECT. */
    troupe_refusal_t refusal; /* Set by an ask. */
} trp_admin_mail_t;

/* Asks, or tells if `ret_reply` is NULL. Errors as troupe_ask; ECANCELED: the node stops, or the client has gone. */
troupe_err_t trp_admin_send(trp_admin_session_t *session, trp_admin_mail_t *mail, uint32_t timeout_ms,
                            troupe_letter_t **ret_reply);
void trp_admin_stop_sender(trp_admin_session_t *session);
/* The body as bytes. An object is encoded into the session's `parts`. False: that has failed. */
bool trp_admin_encode(trp_admin_session_t *session, const troupe_message_t *message, trp_view_t *ret_body);

/* Resolves a local path, a member's address with a path, or a reference as text ("#uid.id"). ENOENT; ENODE;
 * ETIMEOUT; EINVAL: the text is none of these; the errors of trp_admin_send. */
troupe_err_t trp_admin_resolve(trp_admin_session_t *session, const char *target, uint32_t timeout_ms,
                               troupe_ref_t *ret_ref);

/* Waits until the inbox has something. ETIMEOUT; ECANCELED: the node stops, or the client has gone. */
troupe_err_t trp_admin_poll(const trp_admin_session_t *session, const troupe_inbox_t *inbox, uint64_t deadline_ns);
/* Takes the inbox's next letter, however long that takes, and flushes before it waits. ECANCELED as above; ESTOPPED. */
troupe_err_t trp_admin_receive(trp_admin_session_t *session, troupe_inbox_t *inbox, troupe_letter_t **ret_letter);
/* Whether the client has gone, or the node stops. It has the signature of trp_wait_cancel_t. */
bool trp_admin_is_deserted(const void *session);
/* True when the error ends the session, rather than the operation. */
bool trp_admin_is_over(troupe_err_t err);

/* ---- admin frame ----------------------------------------------------------------------------- */

/* Frames of the admin socket: 32 bits of size, little-endian, and that many bytes of JSON.
 *
 * Thread rule: any thread, one at a time for a descriptor. */

constexpr uint32_t TRP_ADMIN_REQUEST_SIZE_MAX = 256u * 1024u;
constexpr uint32_t TRP_ADMIN_REPLY_SIZE_MAX = 8u * 1024u * 1024u;

/* Reads one whole frame to `out`, which is cleared first and whose limit bounds it, by the deadline
 * (trp_clock_now). `stop_fd`, unless -1, ends the wait when it becomes readable. ETIMEOUT; ECANCELED:
 * by the stop; ESTOPPED: the other side has closed; EPROTOCOL: too large; ESYSTEM; ENOMEM. */
troupe_err_t trp_admin_frame_read(int fd, int stop_fd, uint64_t deadline_ns, trp_buf_t *out);

/* Writes one frame. As above. Raises no SIGPIPE. */
troupe_err_t trp_admin_frame_write(int fd, int stop_fd, uint64_t deadline_ns, const void *data, size_t size);

/* Waits until `fd` is ready for `events` (of poll) or has hung up. ETIMEOUT, ECANCELED, ESYSTEM. */
troupe_err_t trp_admin_wait(int fd, short events, int stop_fd, uint64_t deadline_ns);

#endif
