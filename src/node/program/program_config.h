/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A program's configuration, from flags, the environment and a file.
 *
 * Thread rule: the main thread, before there are others. */

#ifndef TROUPE_NODE_PROGRAM_PROGRAM_CONFIG_H
#define TROUPE_NODE_PROGRAM_PROGRAM_CONFIG_H

#include <stdarg.h>

#include <troupe/main.h>

#include "base/attr.h"

/* Writes a line to standard error, after "name: ", with control characters escaped. */
void trp_program_complain(const char *name, const char *format, ...) TRP_PRINTF(2, 3);
void trp_program_complain_va(const char *name, const char *format, va_list args) TRP_PRINTF(2, 0);

/* Creates a configuration with the program's settings and version. Writes what is wrong to standard error. */
troupe_err_t trp_program_config_create(const char *name, const troupe_main_options_t *program,
                                       troupe_config_t **ret_config);

/* Loads and checks all sources, and writes what is wrong to standard error. A flag is "key=value", or "key" and then
 * its value. `path` may be NULL. ECONFIG. */
troupe_err_t trp_program_config_load(const char *name, const char *path, const char *const *flags, size_t flags_len,
                                     troupe_config_t *config);
/* The same without the check. Returns whether all sources are good. */
bool trp_program_config_read(const char *name, const char *path, const char *const *flags, size_t flags_len,
                             troupe_config_t *config);

/* Whether the option or setting is true or false, so that its flag needs no value. `program` may be NULL. */
bool trp_program_is_switch(const troupe_main_options_t *program, const char *key);

/* Lists the program's settings and the node's options on standard output. `config` may be NULL. */
void trp_program_config_help(const troupe_config_t *config);

/* The value of an option as text, "" when there is none; into the caller's memory. */
const char *trp_program_config_text(const troupe_config_t *config, const char *key, char *out, size_t capacity);
uint32_t trp_program_config_number(const troupe_config_t *config, const char *key);
bool trp_program_config_is_on(const troupe_config_t *config, const char *key);

/* Writes the path of the admin socket that is used when none is given; `make_folder` makes its folder, for this user
 * alone. False when it does not fit, or the folder is somebody else's. */
bool trp_program_socket_default(char *ret_path, size_t capacity, bool make_folder);

#endif
