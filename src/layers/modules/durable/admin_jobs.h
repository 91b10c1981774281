/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The actions of the admin operation `durable` that concern results and schedules.
 *
 * Thread rule: the session's thread. */

#ifndef TROUPE_MODULES_DURABLE_ADMIN_JOBS_H
#define TROUPE_MODULES_DURABLE_ADMIN_JOBS_H

#include <troupe/contract.h>

#include "node/admin/admin_session.h"

/* `action` may be NULL. */
bool trp_admin_jobs_has_action(const char *action);
/* Runs the action, and answers. After an error, the caller refuses the request, with the problem if that has a text. */
troupe_err_t trp_admin_jobs_run(trp_admin_session_t *session, const trp_admin_request_t *request, const char *topic,
                                troupe_problem_t *problem);

#endif
