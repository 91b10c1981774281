/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests a node that outlives main, as one in a static C++ object does. */

#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include <openssl/ssl.h>

#include <troupe/node.h>

#include "base/attr.h"
#include "support/check.h"

static troupe_node_t *node;

static bool has_tls(void)
{
    SSL_CTX *context = SSL_CTX_new(TLS_method());
    const bool is_made = context != NULL;
    SSL_CTX_free(context);
    return is_made;
}

static void destroy_node(void)
{
    const bool works = node != NULL && has_tls();
    troupe_node_destroy(&node);
    OPENSSL_cleanup();
    _exit(works ? EXIT_SUCCESS : EXIT_FAILURE);
}

static void openssl_outlives_a_node_that_ends_at_exit(void)
{
    int status = -1;
    const pid_t child = fork();
    if (child == 0) {
        const troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
        if (atexit(destroy_node) == 0 && troupe_node_create(&options, &node) == TROUPE_OK) {
            (void)has_tls();
        }
        exit(EXIT_FAILURE); /* NOLINT(concurrency-mt-unsafe): the node has no threads yet. */
    }
    REQUIRE(waitpid(child, &status, 0) == child);
    CHECK_EQ_I64(status, 0);
}

/* An allocator with a header, which therefore cannot free the blocks of another. */
static void *own_realloc(void *block, size_t size, const char *file TRP_UNUSED, int line TRP_UNUSED)
{
    max_align_t *header = realloc(block != NULL ? (max_align_t *)block - 1 : NULL, sizeof(*header) + size);
    return header != NULL ? header + 1 : NULL;
}

static void *own_alloc(size_t size, const char *file, int line)
{
    return own_realloc(NULL, size, file, line);
}

static void own_free(void *block, const char *file TRP_UNUSED, int line TRP_UNUSED)
{
    free(block != NULL ? (max_align_t *)block - 1 : NULL);
}

static void a_program_may_set_up_and_use_openssl_before_its_node(void)
{
    int status = -1;
    const pid_t child = fork();
    if (child == 0) {
        const troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
        if (atexit(destroy_node) == 0 && CRYPTO_set_mem_functions(own_alloc, own_realloc, own_free) == 1 && has_tls()) {
            (void)!troupe_node_create(&options, &node);
        }
        exit(EXIT_FAILURE); /* NOLINT(concurrency-mt-unsafe): the node has no threads yet. */
    }
    REQUIRE(waitpid(child, &status, 0) == child);
    CHECK_EQ_I64(status, 0);
}

static const check_case_t cases[] = {
    CHECK_CASE(a_program_may_set_up_and_use_openssl_before_its_node),
    CHECK_CASE(openssl_outlives_a_node_that_ends_at_exit),
};

CHECK_MAIN("node.exit", cases)
