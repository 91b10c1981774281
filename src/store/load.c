/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Loads an engine by its soname. The build gives libtroupe.so and the tools a run path to the folder of the engines. */

#include "store/load.h"

#include <dlfcn.h>
#include <string.h>

#include "base/text.h"

/* The engine's name, or NULL. */
static const char *load_choose(const char *url)
{
    if (strstr(url, "postgresql://") == url || strstr(url, "postgres://") == url) {
        return "postgres";
    }
    return strstr(url, "://") == NULL ? "sqlite" : NULL;
}

/* dlopen follows the run path of its caller. If a sanitizer wraps it, that is not us, so this also tries libc's own. */
static void *load_open(const char *file)
{
    void *library = dlopen(file, RTLD_NOW | RTLD_LOCAL);
    void *libc = library == NULL ? dlopen("libc.so.6", RTLD_NOW | RTLD_NOLOAD) : NULL;
    void *found = libc != NULL ? dlsym(libc, "dlopen") : NULL;
    void *(*unwrapped)(const char *, int) = NULL;
    memcpy(&unwrapped, &found, sizeof(found));
    return unwrapped != NULL ? unwrapped(file, RTLD_NOW | RTLD_LOCAL) : library;
}

static troupe_err_t load_library(const char *url, troupe_store_create_fn *ret_create, char *problem)
{
    const char *engine = load_choose(url);
    if (engine == NULL) {
        trp_text_copy(problem, TROUPE_STORE_PROBLEM_SIZE,
                      "the URL has an unknown scheme; give postgresql://... or the path of a file");
        return TROUPE_EINVAL;
    }
    char file[64];
    char symbol[64];
    trp_text_format(file, sizeof(file), "libtroupe-%s.so.0.1", engine);
    trp_text_format(symbol, sizeof(symbol), "troupe_%s_create", engine);
    void *library = load_open(file);
    void *function = library != NULL ? dlsym(library, symbol) : NULL;
    if (function == NULL) {
        trp_text_format(problem, TROUPE_STORE_PROBLEM_SIZE,
                        "the engine cannot be loaded; install the package libtroupe-%s0.1 (%s)",
                        engine, dlerror()); /* NOLINT(concurrency-mt-unsafe): it is per thread. */
        return TROUPE_ENOENT;
    }
    memcpy(ret_create, &function, sizeof(function)); /* ISO C has no cast for this. */
    return TROUPE_OK;
}

troupe_err_t trp_store_load(const char *url, troupe_store_create_fn create,
                            troupe_store_t **ret_store, char problem[TROUPE_STORE_PROBLEM_SIZE])
{
    troupe_err_t err = create == NULL ? load_library(url, &create, problem) : TROUPE_OK;
    if (err != TROUPE_OK) {
        return err;
    }
    err = create(url, ret_store);
    if (err != TROUPE_OK) {
        trp_text_copy(problem, TROUPE_STORE_PROBLEM_SIZE,
                      err == TROUPE_EINVAL
                          ? "the URL is malformed; special characters in it need percent-encoding"
                          : troupe_err_text(err));
    }
    return err;
}
