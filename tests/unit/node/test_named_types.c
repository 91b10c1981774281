/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The list of named types, with a fork and without memory. simulator.named_types has the ordinary uses. */

#include <sys/wait.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "actor/api/runtime.h"
#include "base/memory.h"
#include "support/check.h"

#define NAME "test.sample"

static bool must_fork;
static int child_status = -1;

/* A search calls this under the list's mutex. */
static const char *sample_name(void)
{
    if (must_fork) {
        const pid_t child = fork();
        if (child == 0) {
            alarm(20);
            troupe_detail_on_unload();
            _exit(0);
        }
        CHECK(waitpid(child, &child_status, 0) == child);
    }
    return NAME;
}

typedef uint64_t sample_t;
TROUPE_STRUCT(sample, sample_name());

static troupe_err_t find(troupe_node_t *node, const char *name)
{
    return trp_types_find(&node->runtime->types, name, strlen(name), &(troupe_type_t){0});
}

static troupe_node_t *create_node(void)
{
    const troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    REQUIRE_OK(troupe_node_create(&options, &node));
    return node;
}

static void a_child_that_is_forked_during_a_search_can_exit(void)
{
    troupe_node_t *node = create_node();
    must_fork = true;
    CHECK_ERR(find(node, "test.other"), TROUPE_ENOENT);
    must_fork = false;
    CHECK(child_status == 0);
    troupe_node_destroy(&node);
}

static void the_list_has_a_type_that_no_node_has_registered(void)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t names = {.limit = 1024};
    CHECK_OK(trp_named_types_list(&names));
    CHECK_EQ_BYTES(names.data, names.size, NAME "\n", sizeof(NAME));
}

/* A durable topic's worker acknowledges an entry of an unknown type, but not one that lacks memory. */
static void a_lack_of_memory_is_no_unknown_type(void)
{
    troupe_node_t *node = create_node();
    trp_memory_fail_once(0);
    CHECK_ERR(find(node, NAME), TROUPE_ENOMEM);
    (void)trp_memory_fail_off();
    CHECK_OK(find(node, NAME));
    CHECK(TROUPE_TYPE_OF(node, sample).id != 0);
    troupe_node_destroy(&node);
}

static void a_node_without_a_program_names_no_type(void)
{
    troupe_node_t *node = create_node();
    node->runtime->types.adopts = true;
    CHECK_ERR(find(node, NAME), TROUPE_ENOENT);
    troupe_node_destroy(&node);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_child_that_is_forked_during_a_search_can_exit),
    CHECK_CASE(the_list_has_a_type_that_no_node_has_registered),
    CHECK_CASE(a_lack_of_memory_is_no_unknown_type),
    CHECK_CASE(a_node_without_a_program_names_no_type),
};

CHECK_MAIN("node.named_types", cases)
