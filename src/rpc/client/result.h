/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Why a call has failed, for people, where nobody else has said it.
 *
 * Thread rule: any thread. */

#ifndef TROUPE_RPC_CLIENT_RESULT_H
#define TROUPE_RPC_CLIENT_RESULT_H

#include "rpc/client/proxy.h"

/* Of an error without an answer; `proxy` may be NULL. Static, and never empty. */
const char *trp_error_text_of(const troupe_proxy_t *proxy, troupe_err_t error);
/* What is wrong with a request that could not be written; "": nothing is with its message. */
void trp_error_text_unwritten(const troupe_request_t *request, troupe_problem_t *ret_problem);
/* What is wrong with a reply, or with the data of a declared error (`layout`; NULL: with neither), that could not be read. */
void trp_error_text_unread(const troupe_proxy_t *proxy, const troupe_layout_t *layout,
                           trp_view_t body, troupe_problem_t *ret_problem);
/* The same of a reply that could be read, and is larger than the proxy takes. */
void trp_error_text_untaken(const troupe_proxy_t *proxy, const troupe_layout_t *layout,
                            const void *message, troupe_problem_t *ret_problem);

#endif
