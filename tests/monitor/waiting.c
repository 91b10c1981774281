/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The node of test_handlers.py. It serves load.mirror by key, and each call holds its entity for a minute:
 *
 *     a value N above 0    the key K calls the key K % N + 1, so that N keys wait for each other in a ring; only "1" answers
 *     0                    it sleeps briefly, and then asks itself as an actor
 *     -1                   it asks the entity "0" */

#include <stdio.h>
#include <stdlib.h>

#include <troupe/troupe.h>

#include "load.troupe.h"

#define WAIT_MS 60000u

static troupe_proxy_t *mirror;
static troupe_kind_t *mirrors;

static troupe_err_t on_result(troupe_actor_t *self, void *state, const troupe_result_t *result, void *context)
{
    (void)state, (void)result, (void)context;
    troupe_release(self);
    return TROUPE_OK;
}

static troupe_err_t on_reply(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)reply;
    return on_result(self, state, NULL, context);
}

static troupe_err_t ask_self(troupe_actor_t *self, void *state, const troupe_reply_t *reply, void *context)
{
    (void)state, (void)reply;
    return troupe_ask(self, troupe_self(self), TROUPE_TYPE_TEXT, "?", 1, WAIT_MS, on_reply, context);
}

static troupe_err_t call_next(troupe_actor_t *self, troupe_text_t own, const load_number_t *request)
{
    char key[32];
    (void)snprintf(key, sizeof(key), "%.*s", (int)own.size, own.data);
    (void)snprintf(key, sizeof(key), "%ld", strtol(key, NULL, 10) % (long)request->value + 1);
    const troupe_call_options_t options = {
        .size = sizeof(options), .timeout_ms = WAIT_MS, .key = troupe_text_from(key)};
    return load_mirror_echo_ask(self, mirror, request, &options, on_result, NULL);
}

static troupe_err_t echo(troupe_actor_t *self, void *state, troupe_call_t *call, const load_number_t *request)
{
    troupe_err_t err = troupe_hold(self, WAIT_MS);
    (void)state;
    if (err == TROUPE_OK && request->value < 0) {
        err = troupe_entity_ask(self, troupe_entity(mirrors, "0"), TROUPE_TYPE_TEXT, "?", 1, WAIT_MS, on_reply, NULL);
    } else if (err == TROUPE_OK && request->value == 0) {
        err = troupe_sleep(self, 1, ask_self, NULL);
    }
    if (err == TROUPE_OK && request->value > 0 && !troupe_text_equal(troupe_call_key(call), troupe_text_from("1"))) {
        err = troupe_call_defer(call, &(troupe_due_t){0});
    } else if (err == TROUPE_OK) {
        err = load_mirror_echo_reply(call, request);
    }
    return err == TROUPE_OK && request->value > 0 ? call_next(self, troupe_call_key(call), request) : err;
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const load_mirror_methods_t methods = {echo};
    const troupe_servant_t servant = load_mirror_servant(&methods, NULL);
    const troupe_serve_options_t options = {.size = sizeof(options), .instances = TROUPE_INSTANCE_KEY};
    const troupe_proxy_options_t proxy = {.size = sizeof(proxy), .service = &load_mirror_service};
    troupe_ref_t ref;
    (void)config, (void)user;
    troupe_err_t err = troupe_proxy_open(node, &proxy, &mirror);
    err = err == TROUPE_OK ? troupe_kind_open(node, load_mirror_service.name, &mirrors) : err;
    return err == TROUPE_OK ? troupe_serve(node, &servant, &options, &ref) : err;
}

int main(int argc, char **argv)
{
    const int code = troupe_main(argc, argv, setup, NULL);
    troupe_proxy_close(&mirror);
    return code;
}
