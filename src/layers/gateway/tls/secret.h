/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Compares what a client shows with a secret.
 *
 * Thread rule: pure. */

#ifndef TROUPE_GATEWAY_TLS_SECRET_H
#define TROUPE_GATEWAY_TLS_SECRET_H

#include "base/view.h"

/* The time depends only on the size of the guess. So it tells neither how much of the guess is right, nor how long
 * the secret is. */
bool trp_secret_matches(trp_view_t secret, trp_view_t guess);

#endif
