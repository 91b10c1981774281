/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Loads configurations. */

#include "settings.h"

#include "node/program/program_config.h"

tool_exit_t tool_load_config(const tool_args_t *args, troupe_config_t **ret_config)
{
    troupe_config_t *config = NULL;
    if (trp_program_config_create("troupe", &(troupe_main_options_t)TROUPE_MAIN_OPTIONS_INIT,
                                  &config) != TROUPE_OK) {
        return TOOL_FAILED;
    }
    if (trp_program_config_load("troupe", tool_flag(args, "config"), args->options,
                                args->options_len, config) != TROUPE_OK) {
        troupe_config_destroy(&config);
        return TOOL_USAGE;
    }
    *ret_config = config;
    return TOOL_OK;
}
