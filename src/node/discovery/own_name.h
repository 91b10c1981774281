/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Debian and Ubuntu map a machine's own name to 127.0.1.1 in /etc/hosts. A server that uses that name then listens where
 * no other host reaches it, or fails to find itself among the seeds. Only that file is read, so no check waits for DNS.
 *
 * Thread rule: any thread; blocks on the disk. */

#ifndef TROUPE_NODE_DISCOVERY_OWN_NAME_H
#define TROUPE_NODE_DISCOVERY_OWN_NAME_H

#include "base/address.h"
#include "node/config/settings.h"

/* If the hosts file lists the name only for loopback, gives that address, and otherwise "". ENOMEM. */
troupe_err_t trp_own_name_find_loopback(const char *name, char ret_address[TRP_ADDRESS_NUMERIC_SIZE]);

/* ECONFIG with a problem: such a name keeps this server from its cluster. ENOMEM. */
troupe_err_t trp_own_name_check(trp_settings_t *settings, char *ret_problem);

#endif
