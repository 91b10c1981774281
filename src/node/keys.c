/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Reloads the keys of a running node. */

#include <string.h>

#include "base/cancel.h"
#include "node/module.h"
#include "node/node_private.h"

static troupe_err_t keys_apply(trp_node_t *node, trp_settings_t *fresh, char *ret_problem)
{
    TROUPE_TRY(trp_settings_reload_keys(&node->settings, fresh, ret_problem));
    return trp_link_set_keys(node->link, &fresh->public_key, &fresh->secret_key, fresh->allowed, fresh->allowed_len);
}

troupe_err_t troupe_node_reload_keys(troupe_node_t *node)
{
    TRP_DEFER_CANCEL();
    TRP_REFUSE_UNUSABLE(node);

    trp_node_t *own = trp_node_of(node);
    troupe_node_state_t state = troupe_node_state(node);
    if (state == TROUPE_NODE_CREATED || state == TROUPE_NODE_STOPPING || state == TROUPE_NODE_STOPPED) {
        return TROUPE_ESTOPPED;
    }

    troupe_err_t modules_err = TROUPE_OK;
    TRP_MODULES_FOREACH (module, own->settings.modules, reload) {
        const troupe_err_t err = module->reload(own);
        if (modules_err == TROUPE_OK) {
            modules_err = err;
        }
    }

    if (own->link == nullptr || !own->settings.has_keys) {
        return modules_err;
    }

    char problem[TRP_OPTION_PROBLEM_SIZE];
    trp_settings_t fresh;
    troupe_err_t err = keys_apply(own, &fresh, problem);
    if (err == TROUPE_OK) {
        TRP_LOG(&own->log, TROUPE_LOG_NODE, TROUPE_LOG_INFO, "node.keys_reloaded", "public_key=%s allowed=%zu",
                fresh.public_key.text, fresh.allowed_len);
    } else {
        const char *text = problem;
        if (problem[0] == '\0') {
            text = troupe_err_text(err);
        }
        TRP_LOG(&own->log, TROUPE_LOG_NODE, TROUPE_LOG_ERROR, "node.keys_not_reloaded", "error=%s problem=%s",
                troupe_err_name(err), text);
    }

    explicit_bzero(&fresh.secret_key, sizeof(fresh.secret_key));
    trp_settings_fini(&fresh);
    TROUPE_TRY(err);
    return modules_err;
}
