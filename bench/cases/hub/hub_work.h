/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What the hub's bare twin does with the bytes that it has read. Requests are unmasked, checked
 * for UTF-8 and read with the hub's own functions for that; `data` is checked once, and copied.
 *
 * Both functions return how many bytes they have used. They stop at what is not whole, and at what
 * is wrong, which is never answered. */

#ifndef TROUPE_BENCH_HUB_WORK_H
#define TROUPE_BENCH_HUB_WORK_H

#include <stddef.h>
#include <stdint.h>

#include "cases/gateway/echo/echo_twin.h"

/* What a read causes. */
typedef struct bench_hub_work {
    bench_twin_out_t answers;
    bench_twin_out_t news; /* For all members. */
} bench_hub_work_t;

size_t bench_hub_work_upgrade(bench_hub_work_t *work, const uint8_t *data, size_t size,
                              bool *ret_has_token);
size_t bench_hub_work_requests(bench_hub_work_t *work, uint8_t *data, size_t size);

#endif
