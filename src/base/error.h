/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#ifndef TROUPE_BASE_ERROR_H
#define TROUPE_BASE_ERROR_H

#include <troupe/error.h>

/* The error of that name, which may lack its prefix. OK: there is none. */
troupe_err_t trp_error_find(const char *name);

#endif
