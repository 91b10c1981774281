/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Random contracts, and random messages of any layout, within all limits. The memory is the caller's to free. */

#ifndef TROUPE_TESTS_CONTRACT_BREED_H
#define TROUPE_TESTS_CONTRACT_BREED_H

#include <troupe/contract.h>

#include "base/random.h"
#include "contract/description.h"

#define BREED_MESSAGES 6

/* Messages refer to each other, and to themselves where they may. */
trp_description_t breed_contract(trp_random_t *random, troupe_memory_t *memory);

void *breed_message(trp_random_t *random, troupe_memory_t *memory, const troupe_layout_t *layout);

#endif
