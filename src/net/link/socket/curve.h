/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* CURVE: whose keys are let in (ZAP), and which key a dialled address has.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_SOCKET_CURVE_H
#define TROUPE_LINK_SOCKET_CURVE_H

#include "net/link/state.h"

/* Copies the keys. ENOMEM. Any thread. */
troupe_err_t trp_key_set_create(const trp_link_key_t *public_key, const trp_link_key_t *secret_key,
                                const trp_link_allow_t *allow, size_t allow_len,
                                trp_key_set_t **ret_keys);
void trp_key_set_destroy(trp_key_set_t **keys_p);

/* Puts other keys in force, as trp_link_set_keys describes, and takes them on success. ESYSTEM; ESTOPPED. */
troupe_err_t trp_curve_reload(trp_link_t *link, trp_key_set_t **keys_p);

/* Only for a link with keys. */
bool trp_curve_is_allowed(const trp_link_t *link, const char *key);

/* All do nothing when the link has no keys. */
troupe_err_t trp_curve_server(trp_link_t *link, void *router);
/* Gives a DEALER this node's keys and the server's key. ECONFIG: nobody is allowed. */
troupe_err_t trp_curve_client(trp_link_t *link, void *dealer, trp_outbound_t *conn);
troupe_err_t trp_curve_open_zap(trp_link_t *link);
/* Answers what ZeroMQ asks about keys. */
void trp_curve_answer_zap(trp_link_t *link);

/* The number of attempts needed to try every candidate key for the address. */
uint32_t trp_curve_turns(const trp_link_t *link, const char *address);

/* The dial's address does not have that key. Any other failure leaves the turn where it is. */
void trp_curve_skip(const trp_link_t *link, trp_dial_t *dial, const char *key);

/* The peer with that key listens there. */
void trp_curve_learn(trp_link_t *link, const char *key, const char *address);

#endif
