/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The list of named types, with a fork and without memory. simulator.named_types has the ordinary uses. */

#include <sys/wait.h>
#include <unistd.h>

#include <troupe/troupe.h>

#include "actor/api/runtime.h"
#include "support/check.h"

#define NAME "test.sample"

static uint32_t calls;
static bool lacks_memory;
static int child_status = -1;

/* The first call is the probe, which holds the list's mutex. */
static troupe_err_t sample_type(troupe_node_t *node, troupe_type_t *ret_type)
{
    if (calls++ == 0) {
        const pid_t child = fork();
        if (child == 0) {
            alarm(20);
            troupe_detail_on_unload();
            _exit(0);
        }
        CHECK(waitpid(child, &child_status, 0) == child);
    }
    return lacks_memory ? TROUPE_ENOMEM
                        : troupe_type_register(node, TROUPE_WITH(type, .name = NAME), ret_type);
}

static troupe_err_t find(troupe_node_t *node, const char *name)
{
    return trp_types_find(&node->runtime->types, name, strlen(name), &(troupe_type_t){0});
}

static troupe_node_t *create_and_probe(void)
{
    const troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    REQUIRE_OK(troupe_node_create(&options, &node));
    CHECK_ERR(find(node, "test.other"), TROUPE_ENOENT);
    return node;
}

static void a_child_that_is_forked_during_a_search_can_exit(void)
{
    troupe_node_t *node = create_and_probe();
    CHECK(child_status == 0);
    troupe_node_destroy(&node);
}

static void a_further_miss_runs_no_code_of_the_program(void)
{
    troupe_node_t *node = create_and_probe();
    const uint32_t before = calls;
    CHECK_ERR(find(node, "test.third"), TROUPE_ENOENT);
    CHECK(calls == before);
    troupe_node_destroy(&node);
}

/* A durable topic's worker acknowledges an entry of an unknown type, but not one that lacks memory. */
static void a_lack_of_memory_is_no_unknown_type(void)
{
    troupe_node_t *node = create_and_probe();
    lacks_memory = true;
    CHECK_ERR(find(node, NAME), TROUPE_ENOMEM);
    lacks_memory = false;
    CHECK_OK(find(node, NAME));
    CHECK(TROUPE_TYPE_OF(node, sample).id != 0);
    troupe_node_destroy(&node);
}

static void a_node_without_a_program_names_no_type(void)
{
    troupe_node_t *node = create_and_probe();
    node->runtime->types.adopts = true;
    CHECK_ERR(find(node, NAME), TROUPE_ENOENT);
    troupe_node_destroy(&node);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_child_that_is_forked_during_a_search_can_exit),
    CHECK_CASE(a_further_miss_runs_no_code_of_the_program),
    CHECK_CASE(a_lack_of_memory_is_no_unknown_type),
    CHECK_CASE(a_node_without_a_program_names_no_type),
};

CHECK_MAIN("node.named_types", cases)
