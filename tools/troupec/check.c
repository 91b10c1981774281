/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "check.h"

bool trc_check(trc_session_t *session, trc_contract_t *contract)
{
    size_t errors = session->report.len;
    trc_check_names(session, contract);
    trc_check_types(session, contract);
    trc_check_methods(session, contract);

    if (session->report.len == errors) {
        trc_check_sizes(session, contract);
    }
    if (session->report.len == errors) {
        trc_check_generated(session, contract);
    }

    return session->report.len == errors;
}
