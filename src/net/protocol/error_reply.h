/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What is done about a frame that was not handled: the policies, and error frames.
 *
 *     key of errors | code, 2 bytes | size of the key, 1 byte | the key as it came | text
 *
 * Thread rule: the run's. */

#ifndef TROUPE_PROTOCOL_ERROR_REPLY_H
#define TROUPE_PROTOCOL_ERROR_REPLY_H

#include "net/protocol/context.h"

/* Does what the policy says; returns what the dispatch is to return. */
troupe_err_t trp_error_reply_outcome(trp_run_t *run, troupe_outcome_t outcome);

#endif
