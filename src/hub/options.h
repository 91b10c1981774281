/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a program says of its hub is checked, all of it at the start, and gets its defaults. Thread
 * rule: pure. */

#ifndef TROUPE_HUB_OPTIONS_H
#define TROUPE_HUB_OPTIONS_H

#include <troupe/contract.h>
#include <troupe/hub.h>

#include "base/number.h"

/* EINVAL: `ret_problem` says what is wrong. */
troupe_err_t trp_hub_options_complete(const troupe_hub_options_t *wishes,
                                      troupe_hub_options_t *ret_options,
                                      troupe_problem_t *ret_problem);

/* The rule of that group; one that gives nothing if none matches. */
const troupe_hub_group_rule_t *trp_hub_options_rule(const troupe_hub_options_t *options,
                                                    troupe_text_t group);

#endif
