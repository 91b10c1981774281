/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Output to one connection's socket or sink. A client receives everything or is disconnected, so it never misses a
 * message unknowingly.
 *
 * Thread rule: the connection's dispatcher. */

#ifndef TROUPE_HUB_CONNECTION_OUTPUT_H
#define TROUPE_HUB_CONNECTION_OUTPUT_H

#include "hub/codec/json.h"
#include "hub/connection/connection.h"

/* Sends an envelope in the client's encoding. False: the connection is ending, possibly because of this send. */
bool trp_hub_output_send(trp_hub_connection_t *connection, trp_hub_pieces_t *pieces);

/* The fast path for a success with data, in plain JSON, that follows another answer to the same read. It writes
 * directly into the output buffer. False: the fast path does not apply, and nothing was done. */
bool trp_hub_output_send_success(trp_hub_connection_t *connection, troupe_text_t id, troupe_text_t data);

/* Sends the answer to a command, which is text in every encoding. */
void trp_hub_output_send_text(trp_hub_connection_t *connection, const char *text);

/* Sends `pong`, unless the previous one is still buffered. */
void trp_hub_output_pong(trp_hub_connection_t *connection);

/* Disconnects a client that has missed a message. A slow client's buffered output is discarded. */
void trp_hub_output_cut(trp_hub_connection_t *connection);

/* Closes the connection gracefully after the current callback, which must be its own. */
void trp_hub_output_close(trp_hub_connection_t *connection, troupe_close_code_t code, const char *reason);

/* Appends the pieces as a text frame. After an error, `out` is unchanged. */
troupe_err_t trp_hub_frame_append(trp_buf_t *out, const trp_hub_pieces_t *pieces);

/* Takes the first such frame off `frames`, and returns its payload. */
trp_view_t trp_hub_frame_take(trp_view_t *frames);

/* If a drain has stopped reading, tells the client how many of its messages were read. */
void trp_hub_output_tell_drain(trp_hub_connection_t *connection);

/* Sends a broadcast of the hub's own, whose data is one number and the JSON members in `rest`. */
void trp_hub_output_notice(trp_hub_connection_t *connection, const char *action, const char *member, uint64_t value,
                           const char *rest);

/* Ends the connection with 1008, whatever mail waits for it. Also outside its callbacks. With
 * TROUPE_SESSION_REVOKED, its waiting one-way calls are dropped. */
void trp_hub_output_abort(trp_hub_connection_t *connection, troupe_session_end_t end, const char *reason);

#endif
