/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A process that links a contract and uses no macro of <troupe/messages.h>, as a C++ program does. */

#include <troupe/troupe.h>

#include "actor/api/runtime.h"
#include "calc.h"
#include "support/check.h"

troupe_err_t calc_pair_type(troupe_node_t *node, troupe_type_t *ret_type);
TROUPE_MESSAGE_DEFINE(calc_pair);

static troupe_node_t *create_node(void)
{
    troupe_node_t *node = NULL;
    REQUIRE_OK(troupe_node_create(TROUPE_WITH(node, .dispatchers = 1), &node));
    return node;
}

/* As a link does for the first message. */
static troupe_type_t arrive(troupe_node_t *node)
{
    troupe_type_t type = {0};
    CHECK_OK(trp_types_find(&node->runtime->types, "calc.pair", strlen("calc.pair"), &type));
    return type;
}

static void a_packed_message_stays_packed(void)
{
    troupe_node_t *node = create_node();
    troupe_type_t packed = {0};
    CHECK_OK(troupe_type_register_packed(node, &calc_pair_layout, &packed));
    CHECK_EQ_U64(arrive(node).id, packed.id);
    CHECK_EQ_U64(troupe_type_forms(node, packed).object.id, 0);
    troupe_node_destroy(&node);
}

static void a_message_that_has_arrived_first_stays_readable(void)
{
    troupe_node_t *node = create_node();
    troupe_type_t type = {0};
    const troupe_type_t arrived = arrive(node);
    CHECK_OK(troupe_type_register_packed(node, &calc_pair_layout, &type));
    CHECK_EQ_U64(troupe_type_forms(node, arrived).bytes.id, type.id);
    CHECK_ERR(troupe_type_register(node, TROUPE_WITH(type, .name = "calc.pair"), &type),
              TROUPE_EEXIST);
    troupe_node_destroy(&node);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_packed_message_stays_packed),
    CHECK_CASE(a_message_that_has_arrived_first_stays_readable),
};

CHECK_MAIN("rpc.linked_contract", cases)
