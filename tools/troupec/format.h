/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The formatter: one way to write a contract. Words, their order and all remarks stay; spaces, line ends and
 * indentation are its own. What it wrote it leaves as it is.
 *
 * Thread rule: works on its session. */

#ifndef TROUPEC_FORMAT_H
#define TROUPEC_FORMAT_H

#include "out.h"
#include "session.h"

constexpr uint32_t TRC_LINE_SIZE_MAX = 100; /* Characters; what can't be broken may be longer. */

/* Writes the source, which was parsed without an error, as it should be. */
void trc_format(trc_session_t *session, const trc_source_t *source, trc_out_t *out);

#endif
