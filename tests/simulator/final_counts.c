/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fails a simulated test if a count has not returned to zero. Every program of this folder is linked with this file. */

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/assert.h"

void trp_expect_zero(const char *name, uint64_t count)
{
    if (count != 0) {
        (void)fprintf(stderr, "a count has not returned to zero: %s is %" PRId64 "\n", name, (int64_t)count);
        abort();
    }
}
