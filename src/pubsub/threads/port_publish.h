/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Asking through a port.
 *
 * Thread rule: any thread but a dispatcher. */

#ifndef TROUPE_PUBSUB_THREADS_PORT_PUBLISH_H
#define TROUPE_PUBSUB_THREADS_PORT_PUBLISH_H

#include <troupe/inbox.h>

#include "actor/api/threads.h"

/* trp_thread_ask by the port's actor, behind the port's earlier publishes. */
troupe_err_t trp_port_ask(troupe_port_t *port, trp_thread_ask_t *ask);

#endif
