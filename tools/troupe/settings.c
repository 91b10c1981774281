/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Loads configurations. */

#include "settings.h"

#include "node/program/program_config.h"

tool_exit_t tool_load_config(const tool_args_t *args, troupe_config_t **ret_config)
{
    troupe_err_t err = trp_program_config_load("troupe", tool_flag(args, "config"), args->options,
                                               args->options_len, ret_config);
    if (err == TROUPE_OK) {
        return TOOL_OK;
    }
    return err == TROUPE_ECONFIG ? TOOL_USAGE : TOOL_FAILED;
}
