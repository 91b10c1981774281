/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The command line of troupe_main. */

#include <troupe/main.h>

#include <stdio.h>
#include <string.h>

#include <troupe/version.h>

#include "base/memory.h"
#include "base/sized.h"
#include "node/config/option.h"
#include "node/program/program.h"
#include "node/program/program_config.h"

typedef struct main_args {
    const char *name;
    const char *path;
    const char **flags;
    size_t flags_len;
    bool is_check;
    bool is_help;
    bool is_version;
} main_args_t;

static bool main_parse(int argc, char **argv, const troupe_main_options_t *options,
                       main_args_t *args)
{
    static const char config[] = "--config=";
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++) {
        const char *word = argv[i];
        size_t key_size = strcspn(word, "=");
        char shown[128];
        if (strcmp(word, "--help") == 0 || strcmp(word, "-h") == 0) {
            args->is_help = true;
        } else if (strcmp(word, "--version") == 0) {
            args->is_version = true;
        } else if (strcmp(word, "--check") == 0) {
            args->is_check = true;
        } else if (strcmp(word, "--config") == 0 && i + 1 < argc) {
            args->path = argv[++i];
        } else if (strncmp(word, config, sizeof(config) - 1) == 0) {
            args->path = word + sizeof(config) - 1;
        } else if (strncmp(word, "--", 2) == 0 && word[key_size] == '=') {
            args->flags[args->flags_len++] = word + 2;
        } else if (strncmp(word, "--", 2) == 0 && strchr(word, '.') != NULL && i + 1 < argc &&
                   strncmp(argv[i + 1], "--", 2) != 0) {
            args->flags[args->flags_len++] = word + 2;
            args->flags[args->flags_len++] = argv[++i];
        } else if (strncmp(word, "--", 2) == 0 && trp_program_is_switch(options, word + 2)) {
            args->flags[args->flags_len++] = word + 2;
            args->flags[args->flags_len++] = "true";
        } else {
            /* A word that is no flag may be a secret that has lost its flag. */
            (void)snprintf(shown, sizeof(shown), "argument %d", i);
            trp_program_complain(
                args->name, "%s: expected --KEY=VALUE, --config FILE, --check or --help",
                strncmp(word, "--", 2) == 0 ? trp_option_show_key(shown, sizeof(shown), word)
                                            : shown);
            return false;
        }
    }
    return true;
}

static trp_exit_t main_run(const main_args_t *args, const troupe_main_options_t *options)
{
    TRP_CLEANUP(troupe_config_destroy) troupe_config_t *config = NULL;
    if (trp_program_config_create(args->name, options, &config) != TROUPE_OK) {
        return TRP_EXIT_FAILED;
    }
    if (args->is_version) {
        (void)fprintf(stdout, "%s%s%s (Troupe %s)\n", args->name,
                      options->version != NULL ? " " : "",
                      options->version != NULL ? options->version : "", troupe_version_text());
        return TRP_EXIT_OK;
    }
    if (args->is_help) {
        (void)fprintf(stdout,
                      "%s [flags]\n\nRuns a node of a Troupe cluster.\n\nFlags:\n"
                      "  --config FILE          read options from this YAML file\n"
                      "  --check                check the configuration, and exit\n"
                      "  --version              the versions of the program and of Troupe\n"
                      "  --help                 this text\n",
                      args->name);
        trp_program_config_help(config);
        return TRP_EXIT_OK;
    }
    if (trp_program_config_load(args->name, args->path, args->flags, args->flags_len, config) !=
        TROUPE_OK) {
        return TRP_EXIT_USAGE;
    }
    return args->is_check ? trp_program_check(args->name, config, false)
                          : trp_program_run(args->name, config, options);
}

int troupe_main(int argc, char **argv, troupe_setup_fn setup, void *user)
{
    const troupe_main_options_t options = {.size = sizeof(options), .setup = setup, .user = user};
    return troupe_main_with(argc, argv, &options);
}

int troupe_main_with(int argc, char **argv, const troupe_main_options_t *options)
{
    options = TRP_SIZED_READ_OPTIONAL(options);
    if (options == NULL) {
        return TRP_EXIT_USAGE;
    }
    const char *path = argc > 0 && argv != NULL ? argv[0] : "troupe";
    const char *slash = strrchr(path, '/');
    main_args_t args = {.name = slash != NULL ? slash + 1 : path};
    args.flags = trp_calloc(argc > 0 ? 2 * (size_t)argc : 1, sizeof(*args.flags));
    trp_exit_t code = TRP_EXIT_FAILED;
    if (args.flags != NULL) {
        code = main_parse(argv != NULL ? argc : 0, argv, options, &args) ? main_run(&args, options)
                                                                         : TRP_EXIT_USAGE;
    }
    trp_free((void *)args.flags);
    return (int)code;
}
