/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The names that system headers define. The build reads them from the headers in system_headers.txt
 * (cmake/TroupeSystemNames.cmake).
 *
 * Thread rule: pure functions. */

#ifndef TROUPEC_SYSTEM_NAMES_H
#define TROUPEC_SYSTEM_NAMES_H

/* Whether a declaration of this name at file scope would collide with a system header. */
bool trc_system_has_name(const char *name);

/* The same for a C++ namespace, whose name may be one word, such as `time`. */
bool trc_system_breaks_namespace(const char *name);

/* Whether a system macro would break a struct member of this name, as `st_mtime` does. A macro that only renames,
 * such as `basename`, does not count: it renames the member and the program's uses of the member alike. */
bool trc_system_breaks_member(const char *name);

/* Whether <stddef.h> or <stdint.h> of C11 defines this type or macro. Generated code always includes both. */
bool trc_system_is_standard(const char *name);

#endif
