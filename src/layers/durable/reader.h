/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A thread's requests to one topic.
 *
 * Thread rule: one thread, which is no dispatcher. */

#ifndef TROUPE_DURABLE_READER_H
#define TROUPE_DURABLE_READER_H

#include "durable/client.h"

typedef struct trp_reader {
    trp_durable_client_t client;
    troupe_inbox_t *inbox;
    uint32_t timeout_ms; /* For each request. */
    trp_durable_answer_t answer;
} trp_reader_t;

/* Call trp_reader_close even after an error. */
troupe_err_t trp_reader_open(trp_reader_t *reader, troupe_node_t *node, const char *topic, uint32_t timeout_ms);
void trp_reader_close(trp_reader_t *reader);
/* Asks until the topic answers, and replaces `answer`. */
troupe_err_t trp_reader_call(trp_reader_t *reader, const trp_durable_frame_t *frame);

#endif
