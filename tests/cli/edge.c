/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A program on troupe_main with two hubs. The first exposes shop.orders, which another node must serve. The second
 * exposes nothing. Its setup returns once standard input has a byte, and its check fails while the file exists.
 *
 *     edge OPTION... -- ADDRESS ADDRESS FILE */

#include <unistd.h>

#include <troupe/troupe.h>

#include "shop.troupe.h"

static const char *check_file(void *path)
{
    return access(path, F_OK) == 0 ? "the file exists" : NULL;
}

static troupe_err_t open_hub(troupe_node_t *node, const char *address, const troupe_service_t *service)
{
    troupe_hub_options_t options = TROUPE_HUB_OPTIONS_INIT;
    troupe_listener_options_t listener = TROUPE_LISTENER_OPTIONS_INIT;
    troupe_hub_t *hub = NULL;
    troupe_ref_t ref;
    options.name = service != NULL ? "shop" : "plain";
    listener.address = address;
    troupe_err_t err = troupe_hub_open(node, &options, &hub);
    if (err == TROUPE_OK && service != NULL) {
        err = troupe_hub_expose_service(hub, service, NULL);
    }
    return err == TROUPE_OK ? troupe_hub_listen(hub, &listener, &ref) : err;
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    char **words = user;
    char byte = 0;
    (void)config;
    troupe_err_t err = troupe_monitor_add_check(node, "file", check_file, words[2]);
    err = err == TROUPE_OK ? open_hub(node, words[0], &shop_orders_service) : err;
    err = err == TROUPE_OK ? open_hub(node, words[1], NULL) : err;
    return read(STDIN_FILENO, &byte, 1) == 1 ? err : TROUPE_ESYSTEM;
}

int main(int argc, char **argv)
{
    return argc > 4 ? troupe_main(argc, argv, setup, (void *)&argv[argc - 3]) : 2;
}
