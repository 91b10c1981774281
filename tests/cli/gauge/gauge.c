/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actor /user/gauge answers each fleet.alert with itself, and publishes the others to "seen". It answers a blob
 * with a large one. */

#include <troupe/troupe.h>

#include "fleet.troupe.h"

static troupe_type_t alert;

static troupe_err_t init(troupe_actor_t *self, void *state, const void *args)
{
    (void)state, (void)args;
    return troupe_subscribe_pattern(self, "alerts", 6, NULL);
}

static troupe_err_t receive(troupe_actor_t *self, void *state, const troupe_message_t *message)
{
    (void)state;
    if (message->type.id == TROUPE_TYPE_BLOB.id) {
        static const char large[70000] = "";
        return troupe_reply(self, TROUPE_TYPE_BLOB, large, sizeof(large));
    }
    if (message->type.id != alert.id) {
        return TROUPE_OK;
    }
    return troupe_ref_is_ask(message->sender)
               ? troupe_reply(self, alert, message->body, TROUPE_SIZE_OBJECT)
               : troupe_publish_name(self, "seen", 4, alert, message->body, TROUPE_SIZE_OBJECT);
}

static troupe_err_t setup(troupe_node_t *node, troupe_config_t *config, void *user)
{
    static const troupe_behavior_t behavior = {sizeof(behavior), .init = init, .receive = receive};
    const troupe_spawn_options_t options = {sizeof(options), .name = "gauge"};
    (void)config, (void)user;
    const troupe_err_t err = fleet_alert_type(node, &alert);
    return err == TROUPE_OK ? troupe_node_spawn(node, &behavior, &options, NULL) : err;
}

int main(int argc, char **argv)
{
    return troupe_main(argc, argv, setup, NULL);
}
