/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The path of a frame through a protocol. Thread rule: the dispatcher of the session's actor. */

#ifndef TROUPE_PROTOCOL_PIPELINE_H
#define TROUPE_PROTOCOL_PIPELINE_H

#include "protocol/context.h"

/* As troupe_protocol_dispatch, for a protocol that was built. */
troupe_err_t trp_pipeline_run(const troupe_protocol_t *protocol, const trp_run_site_t *site,
                              troupe_protocol_session_t *session, void *state, const troupe_message_t *message);

#endif
