/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Requests that go on after some time. Thread rule: in the callbacks of their connection. */

#ifndef TROUPE_TESTS_HUBGATE_LATER_H
#define TROUPE_TESTS_HUBGATE_LATER_H

#include <troupe/hub.h>

/* Defers the request, and has `finish` answer it then. */
troupe_err_t later_start(troupe_hub_request_t *request, uint32_t delay_ms,
                         troupe_hub_action_fn finish);

/* Takes the message of such a timer. */
troupe_err_t later_receive(troupe_actor_t *self, const troupe_message_t *message);

#endif
