/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reads a collector's HTTP answers with llhttp, from pieces of any size. Interim answers (1xx) are skipped.
 *
 * Thread rule: a reader belongs to its session. */

#ifndef TROUPE_MODULES_TRACE_ANSWER_H
#define TROUPE_MODULES_TRACE_ANSWER_H

#include <troupe/error.h>

#include "base/view.h"

/* For an answer as it is sent, together with the interim answers before it. */
constexpr size_t TRP_ANSWER_SIZE_MAX = (size_t)4 << 20;

/* The pointers are valid until the next call with the reader. */
typedef struct trp_collector_answer {
    uint32_t status;
    bool keeps_alive;        /* The connection may carry another request. */
    const char *retry_after; /* The header's value, which is cut off if it is long; or "". */
    trp_view_t body;         /* Without the framing of chunks. */
} trp_collector_answer_t;

typedef struct trp_answer_reader trp_answer_reader_t;

/* NULL without memory. */
trp_answer_reader_t *trp_answer_reader_create(void);
void trp_answer_reader_destroy(trp_answer_reader_t **reader_p);

/* Takes the connection's next bytes. OK: they complete an answer. The bytes behind it are dropped, because only one
 * request is in flight. EAGAIN: more are needed. After EPROTOCOL, ETOOBIG or ENOMEM, the connection must be closed. */
troupe_err_t trp_answer_read(trp_answer_reader_t *reader, trp_view_t bytes, trp_collector_answer_t *ret_answer);

/* Says that no more bytes will come. True if that completes an answer, whose body has no stated length. */
bool trp_answer_finish(trp_answer_reader_t *reader, trp_collector_answer_t *ret_answer);

#endif
