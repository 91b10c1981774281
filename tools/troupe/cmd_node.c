/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The command `troupe node`. */

#include <stdio.h>

#include "node/program/program.h"
#include "settings.h"
#include "tool.h"

tool_exit_t tool_run_node(const tool_args_t *args)
{
    troupe_config_t *config = nullptr;
    tool_exit_t code = tool_load_config(args, &config);
    if (code != TOOL_OK) {
        return code;
    }

#ifndef TRP_CORE_ONLY
    if (troupe_config_serve(config, nullptr, nullptr, 0) != TROUPE_OK) { /* It has no servants. */
        fputs(troupe_config_errors(config), stderr);
        troupe_config_destroy(&config);
        return TOOL_USAGE;
    }
#endif

    if (tool_flag(args, "check") != nullptr) {
        code = (tool_exit_t)trp_program_check("troupe", config, args->is_json);
    } else {
        code = (tool_exit_t)trp_program_run("troupe", config, &(troupe_main_options_t)TROUPE_MAIN_OPTIONS_INIT);
    }

    troupe_config_destroy(&config);
    return code;
}
