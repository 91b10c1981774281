/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The values of a session's attributes: a list of pool blocks, as most sessions have none to three.
 * Thread rule: the dispatcher of the pool. */

#ifndef TROUPE_GATEWAY_SESSION_ATTRIBUTES_H
#define TROUPE_GATEWAY_SESSION_ATTRIBUTES_H

#include <troupe/gateway.h>

#include "actor/api/memory.h"

typedef struct trp_attribute_value trp_attribute_value_t;

/* Finds or creates the attribute's value. An empty list is NULL. Errors as troupe_session_attribute. */
troupe_err_t trp_attributes_get(trp_attribute_value_t **values, trp_pool_t *pool, const troupe_attribute_t *attribute,
                                void **ret_value);
/* Calls each attribute's `end`, and frees the values. */
void trp_attributes_end(trp_attribute_value_t **values, trp_pool_t *pool);

#endif
