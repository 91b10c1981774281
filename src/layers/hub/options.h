/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Validates a hub's options, and fills in their defaults. Thread rule: pure. */

#ifndef TROUPE_HUB_OPTIONS_H
#define TROUPE_HUB_OPTIONS_H

#include <troupe/contract.h>
#include <troupe/hub.h>

#include "base/number.h"

/* EINVAL: `ret_problem` says what is wrong. */
troupe_err_t trp_hub_options_complete(const troupe_hub_options_t *given, troupe_hub_options_t *ret_options,
                                      troupe_problem_t *ret_problem);

/* The first rule that matches the group, or an empty rule. */
const troupe_hub_group_rule_t *trp_hub_options_rule(const troupe_hub_options_t *options, troupe_text_t group);

/* The default `send_size_max`. A running request cannot be told to wait, so the answers of all must fit. The two
 * further messages are for the backlog at which they began, and for broadcasts. */
size_t trp_hub_options_send_size(const troupe_hub_limits_t *limits);

#endif
