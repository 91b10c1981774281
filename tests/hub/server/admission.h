/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Who may come in, and into which groups. Thread rule: in the callbacks of a connection. */

#ifndef TROUPE_TESTS_HUBGATE_ADMISSION_H
#define TROUPE_TESTS_HUBGATE_ADMISSION_H

#include <troupe/hub.h>

troupe_err_t admission_authenticate(troupe_hub_request_t *request);
bool admission_may_join(troupe_actor_t *self, troupe_text_t group, void *context);

#endif
