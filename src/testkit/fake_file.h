/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The files of simulated hosts, in memory. A host has no files but those that were written to it, and
 * no folders. The test itself reads real files, so that it can load a configuration.
 *
 * Thread rule: the simulation's thread. */

#ifndef TROUPE_TESTKIT_FAKE_FILE_H
#define TROUPE_TESTKIT_FAKE_FILE_H

#include "testkit/world.h"

/* Replaces the file; NULL removes it. */
void trp_files_put(trp_world_host_t *host, const char *path, const char *text);
void trp_files_close(trp_world_host_t *host);

#endif
