/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The bare twin of a hub: epoll, one write for all answers to a read, and one write a member for
 * all broadcasts of a turn, which are framed once. It has no actors, sessions, limits or timers.
 *
 * It relies on its clients (hub_clients.h): only one asks for broadcasts, and no more than a window
 * ahead; members don't speak meanwhile. */

#ifndef TROUPE_BENCH_HUB_TWIN_H
#define TROUPE_BENCH_HUB_TWIN_H

#include <stdint.h>

/* Listens at a free port of this machine with so many threads, which stay until the process ends. */
bool bench_hub_twin_start(uint32_t threads, uint16_t *ret_port);

#endif
