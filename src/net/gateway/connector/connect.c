/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* What a program calls to connect. */

#include <troupe/client.h>

#include "actor/scheduler/dispatcher.h"
#include "actor/scheduler/thread_check.h"
#include "base/log.h"
#include "net/gateway/connector/connector.h"
#include "net/gateway/connector/connector_actor.h"

/* What the connector's actor is spawned with; `args` is borrowed by ret_spawn. */
static troupe_err_t connect_prepare(const trp_runtime_t *runtime,
                                    const troupe_connect_options_t *options,
                                    trp_connector_args_t *args, troupe_spawn_options_t *ret_spawn)
{
    const char *text = NULL;
    if (options == NULL || trp_gateway_of(runtime) == NULL) {
        return TROUPE_EINVAL;
    }
    troupe_err_t err = trp_connector_configure(options, args, &text);
    if (err != TROUPE_OK) {
        TRP_LOG(runtime->log, TROUPE_LOG_GATEWAY, TROUPE_LOG_ERROR, "connector.options",
                "address=%s text=\"%s\"", options->address != NULL ? options->address : "", text);
        return err;
    }
    args->config.gateway = trp_gateway_of(runtime);
    *ret_spawn = (troupe_spawn_options_t)TROUPE_SPAWN_OPTIONS_INIT;
    ret_spawn->name = options->name;
    ret_spawn->args = args;
    ret_spawn->args_size = sizeof(*args);
    ret_spawn->supervision.directive = TROUPE_STOP; /* A session that fails is closed. */
    return TROUPE_OK;
}

troupe_err_t troupe_connect(troupe_actor_t *self, const troupe_connect_options_t *options,
                            troupe_ref_t *ret_connector)
{
    if (!trp_is_here(self)) {
        return trp_here_error(self);
    }
    trp_connector_args_t args;
    troupe_spawn_options_t spawn;
    if (self == NULL || ret_connector == NULL) {
        return TROUPE_EINVAL;
    }
    troupe_err_t err =
        connect_prepare(self->dispatcher->channel_set.runtime, options, &args, &spawn);
    return err == TROUPE_OK ? troupe_spawn(self, &trp_connector_behavior, &spawn, ret_connector)
                            : err;
}

troupe_err_t troupe_node_connect(troupe_node_t *node, const troupe_connect_options_t *options,
                                 troupe_ref_t *ret_connector)
{
    trp_connector_args_t args;
    troupe_spawn_options_t spawn;
    if (node == NULL || ret_connector == NULL) {
        return TROUPE_EINVAL;
    }
    trp_runtime_t *runtime = trp_node_runtime(node);
    troupe_err_t err = connect_prepare(runtime, options, &args, &spawn);
    return err == TROUPE_OK ? trp_runtime_spawn(runtime, runtime->guardian_user,
                                                &trp_connector_behavior, &spawn, ret_connector)
                            : err;
}

troupe_err_t troupe_connector_get(troupe_node_t *node, troupe_ref_t who,
                                  troupe_connector_info_t *ret_info)
{
    if (node == NULL || ret_info == NULL || ret_info->size != sizeof(*ret_info)) {
        return TROUPE_EINVAL;
    }
    trp_gateway_t *gateway = trp_gateway_of(trp_node_runtime(node));
    trp_connector_t *connector = gateway == NULL ? NULL : trp_connector_find(gateway, who.id);
    if (connector == NULL) {
        return TROUPE_ENOENT;
    }
    trp_connector_get(connector, ret_info);
    trp_session_origin_unref(&connector->source);
    return TROUPE_OK;
}
