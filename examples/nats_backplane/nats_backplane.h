/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A backplane on one subject of a NATS server, written against <troupe/backplane.h> alone. */

#ifndef NATS_BACKPLANE_H
#define NATS_BACKPLANE_H

#include <troupe/backplane.h>

/* `url` is such as "nats://user:password@host:4222". Both strings must outlive the backplane.
 * EINVAL, ENOMEM. */
troupe_err_t nats_backplane_create(const char *url, const char *subject,
                                   troupe_backplane_t **ret_backplane);

#endif
