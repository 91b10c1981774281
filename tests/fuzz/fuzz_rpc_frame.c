/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Requests and answers, with their headers and bodies, as the service `bank.teller` has them: whatever comes is refused, or
 * is the same when it is written again. An answer is read as a caller reads it, for the method that its call id says, and
 * as a stream's. Likewise the offers in which nodes tell what they serve. */

/* Must reach: trp_request_put trp_headers_add troupe_layout_unpack trp_result_read trp_reply_stream_next
 * trp_announcement_write */

#include <stdlib.h>
#include <string.h>

#include "bank.troupe.h"
#include "base/memory.h"
#include "rpc/client/proxy.h"
#include "rpc/client/stream.h"
#include "rpc/discovery/announce.h"
#include "rpc/frame.h"

#define MEMORY_MAX (1024u * 1024u)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void must(bool held)
{
    if (!held) {
        abort();
    }
}

static void fuzz_headers(trp_view_t headers)
{
    uint8_t copy[8192];
    trp_headers_t out = {copy, 0, sizeof(copy)};
    trp_view_t rest = headers;
    troupe_text_t name;
    troupe_text_t value;
    must(trp_headers_find(headers, "principal").size <= headers.size);
    while (trp_headers_take(&rest, &name, &value)) {
        must(name.size > 0 && name.data + name.size <= value.data);
        must(trp_headers_add(&out, name, value) == TROUPE_OK);
    }
    must(out.size + rest.size <= headers.size);
}

/* ---- bodies ------------------------------------------------------------------------------------ */

/* A message that was read is written, read again, and the same; but one with an enum's value that is none, which can't be
 * written. */
static void fuzz_message(const troupe_layout_t *layout, const void *message)
{
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, 16 * MEMORY_MAX);
    void *again = NULL;
    size_t size = 0;
    if (troupe_layout_pack(layout, message, NULL, 0, &size, NULL) != TROUPE_OK) {
        return;
    }
    uint8_t *packed = malloc(2 * size);
    must(packed != NULL);
    must(troupe_layout_pack(layout, message, packed, size, &size, NULL) == TROUPE_OK);
    must(troupe_memory_take(&memory, layout->size, &again) == TROUPE_OK);
    must(troupe_layout_unpack(layout, packed, size, &memory, again, NULL) == TROUPE_OK);
    must(troupe_layout_pack(layout, again, packed + size, size, &size, NULL) == TROUPE_OK);
    must(memcmp(packed, packed + size, size) == 0);
    troupe_memory_free(&memory);
    free(packed);
}

static const troupe_method_t *fuzz_find_method(uint16_t number)
{
    const troupe_service_t *service = &bank_teller_service;
    for (uint32_t i = 0; i < service->method_len; i++) {
        if (service->methods[i].number == number) {
            return &service->methods[i];
        }
    }
    return NULL;
}

static void fuzz_request_body(uint16_t number, trp_view_t body)
{
    const troupe_method_t *method = fuzz_find_method(number);
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, MEMORY_MAX);
    troupe_problem_t problem;
    void *message = NULL;
    if (method == NULL || method->request == NULL) {
        return;
    }
    must(troupe_memory_take(&memory, method->request->size, &message) == TROUPE_OK);
    troupe_err_t err =
        troupe_layout_unpack(method->request, body.data, body.size, &memory, message, &problem);
    must((err == TROUPE_OK) == (problem.text[0] == '\0'));
    if (err == TROUPE_OK) {
        fuzz_message(method->request, message);
    }
    troupe_memory_free(&memory);
}

/* What a caller of the method is given. */
static void fuzz_result(const troupe_method_t *method, const troupe_result_t *result)
{
    const troupe_layout_t *layout = result->error == TROUPE_OK ? method->reply : NULL;
    for (uint32_t i = 0; i < method->error_len && result->error == TROUPE_ERAISED; i++) {
        layout = method->errors[i]->error_number == result->raised ? method->errors[i] : layout;
    }
    must(result->reply == NULL || layout != NULL);
    must(result->error != TROUPE_OK || (result->reply != NULL) == (method->reply != NULL));
    must(result->text != NULL && strlen(result->text) < MEMORY_MAX);
    if (result->reply != NULL) {
        fuzz_message(layout, result->reply);
    }
}

static void fuzz_answer(const trp_answer_t *answer, trp_view_t frame)
{
    static troupe_proxy_t proxy = {.service = &bank_teller_service};
    const troupe_service_t *service = proxy.service;
    const troupe_method_t *method = &service->methods[answer->id % service->method_len];
    trp_inflight_t underway = {.proxy = &proxy, .method = method};
    const trp_outcome_t outcome = {.error = TROUPE_OK, .frame = frame};
    troupe_result_t result = TROUPE_RESULT_INIT;
    must(trp_result_read(&result, &underway, &outcome) == result.error);
    fuzz_result(method, &result);
    troupe_result_free(&result);
}

/* Of an answer that is taken no byte is passed over. */
static void fuzz_stream(trp_view_t frame, trp_view_t body)
{
    trp_reply_stream_in_t stream = {.at = 0};
    trp_outcome_t outcome = {.error = TROUPE_OK, .frame = frame};
    trp_answer_body_t item;
    size_t size = 0;
    if (trp_reply_stream_take(&stream, &outcome) == TROUPE_OK) {
        while (trp_reply_stream_next(&stream, &item)) {
            must(!item.is_object);
            size += TRP_REPLY_STREAM_ITEM_HEAD + item.bytes.size;
        }
        must(size == body.size);
    }
    trp_free(stream.items.data);
}

static void fuzz_offer(trp_view_t data)
{
    trp_announcement_t offer;
    trp_announcement_t again;
    size_t size = 0;
    if (trp_announcement_read(data, 1, &offer) != TROUPE_OK) {
        return;
    }
    uint8_t *written = trp_announcement_write(&offer, &size);
    must(written != NULL && size <= data.size);
    must(trp_announcement_read(trp_view_make(written, size), 1, &again) == TROUPE_OK);
    must(again.len == offer.len && again.flags == offer.flags);
    for (uint32_t i = 0; i < offer.len; i++) {
        const trp_servant_info_t *was = &offer.servants[i];
        const trp_servant_info_t *is = &again.servants[i];
        must(troupe_ref_equal(was->servant, is->servant) && was->contract == is->contract);
        must(was->instances == is->instances && strcmp(was->name, is->name) == 0);
    }
    trp_free(again.servants);
    trp_free(written);
    trp_free(offer.servants);
}

/* ---- frames ------------------------------------------------------------------------------------ */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    trp_view_t frame = trp_view_make(data, size);
    trp_view_t headers;
    trp_view_t body;
    trp_request_t request;
    trp_answer_t answer;
    uint8_t head[TRP_REQUEST_SIZE];
    if (trp_request_get(frame, &request, &headers, &body) == TROUPE_OK) {
        trp_request_put(head, &request);
        must(memcmp(head, data, TRP_REQUEST_SIZE) == 0);
        must(TRP_REQUEST_SIZE + headers.size + body.size == size);
        fuzz_headers(headers);
        fuzz_request_body(request.method, body);
    }
    if (trp_answer_get(frame, &answer, &headers, &body) == TROUPE_OK) {
        trp_answer_put(head, &answer);
        must(memcmp(head, data, TRP_ANSWER_SIZE) == 0);
        must(TRP_ANSWER_SIZE + headers.size + body.size == size);
        fuzz_headers(headers);
        fuzz_answer(&answer, frame);
        fuzz_stream(frame, body);
    }
    fuzz_offer(frame);
    return 0;
}
