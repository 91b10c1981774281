/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The policies. */

#include "net/protocol/error_reply.h"

#include <troupe/gateway.h>

#include "base/text.h"
#include "net/protocol/send.h"

/* What an error frame says; `text` is where it may be put together. */
static const char *error_reply_text(const trp_run_t *run, troupe_outcome_t outcome,
                                    char text[TROUPE_ERROR_TEXT_SIZE_MAX + 1])
{
    switch (outcome) {
    case TROUPE_OUTCOME_UNKNOWN:
        return "there is no such message";
    case TROUPE_OUTCOME_FORBIDDEN:
        return "not in the state of this session";
    case TROUPE_OUTCOME_LIMITED:
        return "too many messages";
    case TROUPE_OUTCOME_MALFORMED:
        break;
    default:
        return troupe_err_text(run->in.error);
    }
    if (run->trouble.field == NULL) {
        return run->trouble.text;
    }
    (void)trp_text_format(text, TROUPE_ERROR_TEXT_SIZE_MAX + 1, "field %s %s", run->trouble.field,
                          run->trouble.text);
    return text;
}

/* A client that does not read its errors gets no further ones: that is counted, and no failure. */
static void error_reply_error(trp_run_t *run, troupe_outcome_t outcome)
{
    char text[TROUPE_ERROR_TEXT_SIZE_MAX + 1];
    trp_view_t about = trp_view_make(run->in.key, run->in.key_size);
    troupe_err_t err = trp_send_error(run->in.self, run->in.protocol, outcome, about,
                                      trp_view_from_string(error_reply_text(run, outcome, text)));
    if (err != TROUPE_OK) {
        atomic_fetch_add_explicit(&trp_run_counts(run)->answers_lost, 1, memory_order_relaxed);
    }
}

static troupe_err_t error_reply_close(trp_run_t *run, troupe_outcome_t outcome)
{
    if (run->in.protocol->options.has_error_key) {
        error_reply_error(run, outcome);
    }
    return troupe_session_close(run->in.self);
}

static troupe_err_t error_reply_fail(const trp_run_t *run, troupe_outcome_t outcome)
{
    switch (outcome) {
    case TROUPE_OUTCOME_FORBIDDEN:
        return TROUPE_EPERM;
    case TROUPE_OUTCOME_LIMITED:
        return TROUPE_EFULL;
    case TROUPE_OUTCOME_FAILED:
        return run->in.error;
    default:
        return TROUPE_EPROTOCOL;
    }
}

troupe_err_t trp_error_reply_outcome(trp_run_t *run, troupe_outcome_t outcome)
{
    const troupe_protocol_t *protocol = run->in.protocol;
    switch (protocol->policies[outcome]) {
    case TROUPE_POLICY_ANSWER:
        error_reply_error(run, outcome);
        return TROUPE_OK;
    case TROUPE_POLICY_CLOSE:
        return error_reply_close(run, outcome);
    case TROUPE_POLICY_FAIL:
        return error_reply_fail(run, outcome);
    case TROUPE_POLICY_CALL:
        return protocol->options.refuse(&run->in, protocol->options.refuse_context, outcome);
    case TROUPE_POLICY_IGNORE:
    case TROUPE_POLICY_DEFAULT:
        break;
    }
    return TROUPE_OK;
}
