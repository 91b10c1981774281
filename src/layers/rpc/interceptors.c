/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/interceptors.h"

#include <string.h>

#include "actor/api/runtime.h"
#include "base/assert.h"
#include "base/attr.h"
#include "base/memory.h"

troupe_text_t troupe_exchange_header(const troupe_exchange_t *exchange, const char *name)
{
    const troupe_text_t none = {.data = "", .size = 0};
    if (exchange == nullptr || name == nullptr) {
        return none;
    }

    const trp_exchange_t *own = (const trp_exchange_t *)exchange; /* Its first member. */
    if (own->added != nullptr) {
        const troupe_text_t value = trp_headers_find(trp_view_make(own->added->data, own->added->size), name);
        if (value.size > 0) {
            return value;
        }
    }

    return trp_headers_find(own->headers, name);
}

static troupe_err_t interceptors_add_header(trp_headers_t *headers, const char *name, troupe_text_t value)
{
    const troupe_err_t err = trp_headers_add(headers, troupe_text_from(name), value);
    TRP_REFUSE_IF(TRP_CALLER_AS("troupe_*_header", nullptr), err == TROUPE_EINVAL, TRP_HEADER_RULE);
    return err;
}

troupe_err_t troupe_exchange_set_header(troupe_exchange_t *exchange, const char *name, troupe_text_t value)
{
    TRP_REFUSE_NULL(nullptr, exchange);
    TRP_REFUSE_NULL(nullptr, name);
    TRP_REFUSE_IF(nullptr, value.data == nullptr && value.size > 0, "value.data is NULL");

    trp_exchange_t *own = (trp_exchange_t *)exchange;
    if (own->added == nullptr) {
        return TROUPE_EBUSY;
    }
    return interceptors_add_header(own->added, name, value);
}

troupe_err_t troupe_exchange_set_attempts_max(troupe_exchange_t *exchange, uint32_t attempts_max)
{
    TRP_REFUSE_NULL(nullptr, exchange);
    TRP_REFUSE_IF(nullptr, attempts_max == 0 || attempts_max > TROUPE_ATTEMPTS_MAX, "attempts_max must be 1 to 9");
    if (exchange->is_servant) {
        return TROUPE_EBUSY;
    }

    const char digit = (char)('0' + attempts_max);
    return troupe_exchange_set_header(exchange, TRP_HEADER_ATTEMPTS_MAX, (troupe_text_t){.data = &digit, .size = 1});
}

troupe_text_t troupe_exchange_answer_header(const troupe_exchange_t *exchange, const char *name)
{
    const troupe_text_t none = {.data = "", .size = 0};
    const trp_exchange_t *own = (const trp_exchange_t *)exchange;
    if (own == nullptr || name == nullptr) {
        return none;
    }
    return trp_headers_find(own->answer, name);
}

troupe_err_t troupe_exchange_set_answer_header(troupe_exchange_t *exchange, const char *name, troupe_text_t value)
{
    TRP_REFUSE_NULL(nullptr, exchange);
    TRP_REFUSE_NULL(nullptr, name);
    TRP_REFUSE_IF(nullptr, value.data == nullptr && value.size > 0, "value.data is NULL");

    trp_headers_t *out = ((trp_exchange_t *)exchange)->out;
    if (out == nullptr) {
        return TROUPE_EBUSY;
    }
    return trp_answer_headers_add(out, name, value);
}

troupe_err_t trp_answer_headers_add(trp_headers_t *out, const char *name, troupe_text_t value)
{
    if (out->data == nullptr) {
        out->data = trp_alloc(TROUPE_HEADERS_SIZE_MAX);
        if (out->data == nullptr) {
            return TROUPE_ENOMEM;
        }
        out->capacity = TROUPE_HEADERS_SIZE_MAX;
    }

    return interceptors_add_header(out, name, value);
}

TRP_NOINLINE troupe_err_t trp_interceptors_begin(const troupe_interceptor_t *chain, uint32_t len,
                                                 trp_exchange_t *exchange, trp_memos_t *memos)
{
    memos->len = 0;
    for (uint32_t i = 0; i < len; i++) {
        memos->items[i] = 0;
        troupe_err_t err = TROUPE_OK;
        if (chain[i].begin != nullptr) {
            err = chain[i].begin(chain[i].context, &exchange->seen, &memos->items[i]);
        }
        if (err != TROUPE_OK) {
            exchange->seen.error = err;
            trp_interceptors_end(chain, memos, exchange);
            return err;
        }

        memos->len++;
    }

    return TROUPE_OK;
}

void trp_interceptors_end(const troupe_interceptor_t *chain, trp_memos_t *memos, const trp_exchange_t *exchange)
{
    while (memos->len > 0) {
        memos->len--;
        const uint32_t i = memos->len;
        if (chain[i].end != nullptr) {
            chain[i].end(chain[i].context, &exchange->seen, memos->items[i]);
        }
    }
}

troupe_err_t trp_interceptors_copy(trp_caller_t caller, const troupe_interceptor_t *chain, size_t len,
                                   troupe_interceptor_t ret_chain[TROUPE_INTERCEPTORS_MAX])
{
    TRP_REFUSE_IF(caller, len > TROUPE_INTERCEPTORS_MAX, "options.interceptor_len exceeds 8");
    TRP_REFUSE_IF(caller, chain == nullptr && len > 0, "options.interceptors is NULL");

    if (len > 0) {
        memcpy(ret_chain, chain, len * sizeof(*chain));
    }
    return TROUPE_OK;
}
