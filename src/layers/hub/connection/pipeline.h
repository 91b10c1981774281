/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The stages of a request:
 *
 *     envelope -> route -> session -> body -> filters -> action -> filters -> answer
 *
 * Thread rule: in the connection's callbacks. */

#ifndef TROUPE_HUB_CONNECTION_PIPELINE_H
#define TROUPE_HUB_CONNECTION_PIPELINE_H

#include "hub/connection/connection.h"

#define TRP_HUB_CANCEL "@cancel" /* The action that cancels the request with the same id. */

/* `text` is the client's request, and must be UTF-8. */
void trp_hub_pipeline_run(trp_hub_connection_t *connection, troupe_text_t text);

/* Answers the request with `error`, without running it. */
void trp_hub_pipeline_refuse(trp_hub_connection_t *connection, troupe_text_t text, troupe_hub_error_t error);

#endif
