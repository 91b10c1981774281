/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The sessions and routes of the plain listener. Thread rule: installed before it listens. */

#ifndef TROUPE_TESTS_HUBGATE_ECHO_H
#define TROUPE_TESTS_HUBGATE_ECHO_H

#include <troupe/gateway.h>

void echo_install(troupe_session_options_t *session, troupe_websocket_options_t *websocket);

#endif
