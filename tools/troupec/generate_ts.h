/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The generator of TypeScript: declarations of what a hub sends and accepts, or a client for the NATS listener.
 *
 * Thread rule: works on its session. */

#ifndef TROUPEC_GENERATE_TS_H
#define TROUPEC_GENERATE_TS_H

#include "generate.h"

/* An exposed service or topic, as the command line names it. Options that are not given are NULL. */
typedef struct trc_exposed {
    const char *service; /* Either this or `topic` is set. */
    const char *topic;   /* A pattern. */
    const char *name;
    const char *methods;
    const char *key_member;
    const char *message;
    const char *reply;
} trc_exposed_t;

/* Names that the contracts do not have go to the session's report. */
void trc_generate_ts(trc_generator_t *generator, const trc_exposed_t *exposed, size_t len);
void trc_generate_ts_nats(trc_generator_t *generator, const trc_exposed_t *exposed, size_t len);

#endif
