/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Fuzzes the compiler of contracts: whatever the text is, it is taken or refused with a reason. What is taken can be
 * formatted, and means the same then; and all that is made of it can be written. */

/* Must reach: trc_format trc_generate_source trc_generate_cpp trc_generate_ts trc_report_print yyreport_syntax_error
 * types_complain trc_generate_py */

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "format.h"
#include "generate_py.h"
#include "generate_ts.h"
#include "json.h"
#include "session.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void fuzz_require(bool held)
{
    if (!held) {
        abort();
    }
}

static void fuzz_load(trc_session_t *session, const trc_out_t *text, trc_out_t *ret_json)
{
    trc_session_init(session);
    session->is_alone = true;
    const trc_contract_t *contract =
        trc_load_text(session, "fuzz.troupe", (const char *)text->buf.data, text->buf.size);
    fuzz_require((contract == NULL) == (session->report.len > 0));
    if (contract != NULL) {
        trc_json(contract, ret_json);
    }
}

/* Formatted it has the same meaning, and is as it should be. */
static void fuzz_format(trc_session_t *session, const trc_contract_t *contract,
                        const trc_out_t *json)
{
    trc_session_t again;
    trc_out_t text;
    trc_out_t second;
    trc_out_t second_json;
    trc_out_init(&text);
    trc_out_init(&second);
    trc_out_init(&second_json);
    trc_format(session, contract->source, &text);
    fuzz_load(&again, &text, &second_json);
    fuzz_require(trp_view_equal(trp_buf_view(&json->buf), trp_buf_view(&second_json.buf)));
    trc_format(&again, again.contracts->source, &second);
    fuzz_require(trp_view_equal(trp_buf_view(&text.buf), trp_buf_view(&second.buf)));
    trc_session_fini(&again);
    trc_out_fini(&text);
    trc_out_fini(&second);
    trc_out_fini(&second_json);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    trc_session_t session;
    trc_out_t text;
    trc_out_t json;
    trc_out_t code;
    if (size > TRC_SOURCE_SIZE_MAX) {
        return 0;
    }
    trc_out_init(&text);
    trc_out_init(&json);
    trc_out_init(&code);
    trc_out_put_bytes(&text, size > 0 ? (const char *)data : "", size);
    fuzz_load(&session, &text, &json);
    if (session.report.len == 0) {
        fuzz_format(&session, session.contracts, &json);
        trc_generate_header(&session, session.contracts, &code);
        trc_generate_source(&session, session.contracts, &code);
        trc_generate_cpp(&session, session.contracts, &code);
        trc_generate_py(&(trc_generator_t){&session, session.contracts, &code}, false);
        trc_generate_ts(&(trc_generator_t){&session, session.contracts, &code}, NULL, 0);
        trc_generate_ts_nats(&(trc_generator_t){&session, session.contracts, &code}, NULL, 0);
    } else {
        FILE *nowhere = fopen("/dev/null", "we");
        fuzz_require(nowhere != NULL);
        trc_report_print(&session.report, nowhere);
        (void)fclose(nowhere);
    }
    trc_session_fini(&session);
    trc_out_fini(&text);
    trc_out_fini(&json);
    trc_out_fini(&code);
    return 0;
}
