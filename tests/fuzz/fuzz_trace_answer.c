/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A collector's HTTP answer: reading it byte by byte gives the same result as reading it at once. */

/* Must reach: trp_answer_read trp_answer_finish answer_on_value answer_on_body answer_on_end */

#include "base/assert.h"
#include "modules/trace/answer.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Whether the bytes begin with an answer, if the connection ends behind them. */
static bool read_in_steps(trp_answer_reader_t *reader, trp_view_t bytes, size_t step,
                          trp_collector_answer_t *ret_answer)
{
    troupe_err_t err = TROUPE_EAGAIN;
    for (size_t at = 0; at < bytes.size && err == TROUPE_EAGAIN; at += step) {
        err = trp_answer_read(reader, trp_view_make(bytes.data + at, step), ret_answer);
    }
    return err == TROUPE_OK || trp_answer_finish(reader, ret_answer);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    TRP_CLEANUP(trp_answer_reader_destroy) trp_answer_reader_t *first = trp_answer_reader_create();
    TRP_CLEANUP(trp_answer_reader_destroy) trp_answer_reader_t *second = trp_answer_reader_create();
    TRP_ASSERT(first != NULL && second != NULL);
    trp_collector_answer_t whole = {0};
    trp_collector_answer_t split = {0};
    const bool is_answer = read_in_steps(first, trp_view_make(data, size), size, &whole);
    TRP_ASSERT(read_in_steps(second, trp_view_make(data, size), 1, &split) == is_answer);
    if (is_answer) {
        TRP_ASSERT(whole.status >= 200 && whole.status == split.status);
        TRP_ASSERT(whole.keeps_alive == split.keeps_alive);
        TRP_ASSERT(strcmp(whole.retry_after, split.retry_after) == 0);
        TRP_ASSERT(whole.body.size < size && trp_view_equal(whole.body, split.body));
    }
    return 0;
}
