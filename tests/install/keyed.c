/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A node with a keyed service, which core_mixed.sh drives.
 *
 *     keyed [SEED]
 *
 * Prints its address. For each line of input, it calls each key once, and prints how many calls each instance has had. */

#include <stdio.h>
#include <stdlib.h>

#include <troupe/troupe.h>

#include "load.troupe.h"

#define KEYS 200u
#define PATIENCE_MS 20000u

static void must(troupe_err_t err, const char *what)
{
    if (err != TROUPE_OK) {
        (void)fprintf(stderr, "keyed: %s: %s\n", what, troupe_err_name(err));
        _Exit(EXIT_FAILURE);
    }
}

static troupe_err_t count(troupe_actor_t *self, void *state, troupe_call_t *call, const load_number_t *request)
{
    load_number_t *calls = state;
    (void)self;
    calls->value += request->value;
    return load_mirror_echo_reply(call, calls);
}

static void call_all(troupe_proxy_t *proxy)
{
    for (uint32_t i = 0; i < KEYS; i++) {
        troupe_call_options_t options = TROUPE_CALL_OPTIONS_INIT;
        troupe_result_t result = TROUPE_RESULT_INIT;
        options.key = (troupe_text_t){(const char *)&i, sizeof(i)};
        must(load_mirror_echo(proxy, &(load_number_t){.value = 1}, &options, &result), "call");
        (void)printf("%lld ", (long long)load_mirror_echo_result(&result)->value);
        troupe_result_free(&result);
    }
    (void)puts("");
}

int main(int argc, char **argv)
{
    static const load_mirror_methods_t methods = {.echo = count};
    static const troupe_behavior_t behavior = {
        .size = sizeof(behavior), .name = "counter", .state_size = sizeof(load_number_t)};
    const troupe_servant_t servant = load_mirror_servant(&methods, &behavior);
    const troupe_serve_options_t serve = {.size = sizeof(serve), .instances = TROUPE_INSTANCE_KEY};
    const troupe_proxy_options_t calling = {
        .size = sizeof(calling), .service = &load_mirror_service, .timeout_ms = PATIENCE_MS};
    const char *seed = argv[argc - 1];
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    troupe_proxy_t *proxy = NULL;
    troupe_ref_t ref;
    options.cluster_name = "keyed";
    options.bind = "127.0.0.1:0";
    options.seeds = (troupe_string_list_t){&seed, argc > 1 ? 1 : 0};
    must(troupe_node_create(&options, &node), "create");
    must(troupe_node_start(node), "start");
    must(troupe_node_wait_up(node, PATIENCE_MS), "join");
    must(troupe_serve(node, &servant, &serve, &ref), "serve");
    must(troupe_proxy_open(node, &calling, &proxy), "open");
    (void)puts(troupe_node_address(node));
    while (fflush(stdout) == 0 && getchar() != EOF) {
        call_all(proxy);
    }
    troupe_proxy_close(&proxy);
    must(troupe_node_stop(node, PATIENCE_MS), "stop");
    troupe_node_destroy(&node);
    return EXIT_SUCCESS;
}
