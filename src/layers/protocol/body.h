/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Decodes and checks a frame's body by its handler's codec and shape. Thread rule: the dispatching thread. */

#ifndef TROUPE_PROTOCOL_BODY_H
#define TROUPE_PROTOCOL_BODY_H

#include "protocol/context.h"

/* EPROTOCOL: the run's trouble says what is wrong; ENOMEM. */
troupe_err_t trp_body_decode(trp_run_t *run);
/* Frees what was decoded. */
void trp_body_release(trp_run_t *run);

#endif
