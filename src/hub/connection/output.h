/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What one connection is sent, by its socket or its sink. A client gets all or is cut: there are no
 * holes that it would not know of.
 *
 * Thread rule: the connection's dispatcher. */

#ifndef TROUPE_HUB_CONNECTION_OUTPUT_H
#define TROUPE_HUB_CONNECTION_OUTPUT_H

#include "hub/codec/envelope.h"
#include "hub/connection/connection.h"

/* An envelope, in the client's form. False: the connection is ending, or was cut for it. */
bool trp_hub_output_send(trp_hub_connection_t *connection, trp_hub_pieces_t *pieces);

/* The same of what most answers are: a success with data, in plain JSON, behind another answer to
 * the same read. It is written where it will leave from. False: it isn't, and nothing is done. */
bool trp_hub_output_send_success(trp_hub_connection_t *connection, troupe_text_t id,
                                 troupe_text_t data);

/* The answer to a command, which is text in any form. */
void trp_hub_output_say(trp_hub_connection_t *connection, const char *text);

/* Says `pong`, unless the last one has not left yet. */
void trp_hub_output_pong(trp_hub_connection_t *connection);

/* Ends a connection that has missed something. If the client is slow, what waits for it is thrown away. */
void trp_hub_output_cut(trp_hub_connection_t *connection);

/* Ends it in order, after this callback, which is its own. */
void trp_hub_output_close(trp_hub_connection_t *connection, troupe_close_code_t code,
                          const char *reason);

/* Appends the pieces as a frame of text; nothing after an error. */
troupe_err_t trp_hub_frame_append(trp_buf_t *out, const trp_hub_pieces_t *pieces);

/* Takes the payload of the first of such frames. */
trp_view_t trp_hub_frame_take(trp_view_t *frames);

#endif
