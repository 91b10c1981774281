/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Error texts for failed calls whose answer carries none.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_RPC_CLIENT_RESULT_H
#define TROUPE_RPC_CLIENT_RESULT_H

#include "rpc/client/proxy.h"

/* The text for a call that ended without an answer; static and never empty. `proxy` may be NULL. */
const char *trp_error_text_of(const troupe_proxy_t *proxy, troupe_err_t error);
/* Explains why a request could not be encoded; "" if its message is valid. */
void trp_error_text_encode(const troupe_request_t *request, troupe_problem_t *ret_problem);
/* Explains why a reply, or the data of a declared error, could not be decoded. `layout` may be NULL. */
void trp_error_text_decode(const troupe_proxy_t *proxy, const troupe_layout_t *layout, trp_view_t body,
                           troupe_problem_t *ret_problem);
/* Explains that a valid reply exceeds the proxy's size limit. */
void trp_error_text_oversize(const troupe_proxy_t *proxy, const troupe_layout_t *layout, const void *message,
                             troupe_problem_t *ret_problem);

#endif
