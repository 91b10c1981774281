/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Packing what a program answers.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_CONTRACT_PACK_H
#define TROUPE_CONTRACT_PACK_H

#include <troupe/contract.h>

/* As troupe_layout_pack, but an enum may be 0. An old program reads a new value as 0, and must be able to answer with
 * what it has read. */
troupe_err_t trp_pack_answer(const troupe_layout_t *layout, const void *message, void *out, size_t capacity,
                             size_t *ret_size, troupe_problem_t *problem);

#endif
