/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Changes the keys of a running link.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_KEYS_RELOAD_H
#define TROUPE_LINK_KEYS_RELOAD_H

#include "net/link/state.h"

/* Implements trp_link_set_keys, and takes ownership of the keys on success. ESTOPPED. */
troupe_err_t trp_keys_reload(trp_link_t *link, trp_key_set_t **keys_p);

#endif
