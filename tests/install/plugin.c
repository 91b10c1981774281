/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A plugin that runs a node. With -DHOST, the program that loads and unloads it, and then ends OpenSSL. */

#ifdef HOST
#include <dlfcn.h>

#include <openssl/crypto.h>

int main(int argc, char **argv)
{
    void *plugin = argc == 2 ? dlopen(argv[1], RTLD_NOW) : NULL;
    int (*const *run)(void) = plugin != NULL ? dlsym(plugin, "plugin_entry") : NULL;
    if (run == NULL || (*run)() != 0 || dlclose(plugin) != 0) {
        return 1;
    }
    OPENSSL_cleanup();
    return 0;
}
#else
#include <troupe/troupe.h>

static int plugin_run(void)
{
    const troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    const bool has_failed = troupe_node_create(&options, &node) != TROUPE_OK || troupe_node_start(node) != TROUPE_OK;
    troupe_node_destroy(&node);
    return has_failed;
}

int (*const plugin_entry)(void) = plugin_run;
#endif
