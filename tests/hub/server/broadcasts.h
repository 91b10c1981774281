/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Broadcasts as scripts describe them. Thread rule: in a callback of `self`, if there is one. */

#ifndef TROUPE_TESTS_HUBGATE_BROADCASTS_H
#define TROUPE_TESTS_HUBGATE_BROADCASTS_H

#include <cjson/cJSON.h>

#include <troupe/hub.h>

#define BROADCASTS_ACTION "test:event"

typedef struct broadcaster {
    troupe_hub_t *hub;
    troupe_actor_t *self; /* NULL: a thread of its own. */
    bool wants_receipt;
    troupe_hub_ticket_t ticket; /* The receipt's tag. */
} broadcaster_t;

troupe_err_t broadcasts_send(const broadcaster_t *from, const cJSON *order);

#endif
