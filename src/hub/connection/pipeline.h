/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The way of a request:
 *
 *     envelope -> route -> session -> body -> filters -> action -> filters -> answer
 *
 * Thread rule: in the connection's callbacks. */

#ifndef TROUPE_HUB_CONNECTION_PIPELINE_H
#define TROUPE_HUB_CONNECTION_PIPELINE_H

#include "hub/connection/connection.h"

/* `text` is what a client has sent, as UTF-8. */
void trp_hub_pipeline_run(trp_hub_connection_t *connection, troupe_text_t text);

/* Answers it so, without running it. */
void trp_hub_pipeline_refuse(trp_hub_connection_t *connection, troupe_text_t text,
                             troupe_hub_error_t error);

#endif
