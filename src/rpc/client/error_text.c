/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/client/error_text.h"

#include "base/memory.h"
#include "base/text.h"

static const char *error_text_of_stop(const troupe_proxy_t *proxy)
{
    if (proxy != NULL && atomic_load(&proxy->is_closed)) {
        return "the proxy was closed";
    }
    return proxy != NULL && proxy->rpc != NULL && atomic_load(&proxy->rpc->is_stopped)
               ? "this node stops"
               : "the servant has ended";
}

static const char *error_text_of_loss(const troupe_proxy_t *proxy)
{
    return proxy != NULL && proxy->connection != NULL
               ? "the connection was lost; nobody knows whether the call was done"
               : "the servant's node has gone; nobody knows whether the call was done";
}

const char *trp_error_text_of(const troupe_proxy_t *proxy, troupe_err_t error)
{
    switch (error) {
    case TROUPE_ENOENT:
        return "nobody serves it";
    case TROUPE_ENOACTOR:
        return "the servant has ended";
    case TROUPE_ENODE:
        return "the servant's node is no member of the cluster";
    case TROUPE_ESTOPPED:
        return error_text_of_stop(proxy);
    case TROUPE_EUNREACHABLE:
        return error_text_of_loss(proxy);
    case TROUPE_EFULL:
        return "too many calls wait for the servant, or are under way";
    case TROUPE_ETIMEOUT:
        return "the call's time was over before it was answered";
    case TROUPE_ETOOBIG:
        return "the request with its headers is larger than may be sent";
    default:
        return troupe_err_text(error);
    }
}

void trp_error_text_unwritten(const troupe_request_t *request, troupe_problem_t *ret_problem)
{
    const troupe_method_t *method = request->method;
    ret_problem->text[0] = '\0';
    if (method != NULL && method->request != NULL && request->message != NULL) {
        (void)!troupe_layout_check(method->request, request->message, ret_problem);
    }
}

/* Reads it once more, for the words. */
static void error_text_read(const troupe_layout_t *layout, trp_view_t body,
                            troupe_problem_t *ret_problem)
{
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, trp_rpc_memory_max(body.size));
    void *message = trp_alloc(layout->size);
    if (message != NULL) {
        (void)!troupe_layout_unpack(layout, body.data, body.size, &memory, message, ret_problem);
    }
    troupe_memory_free(&memory);
    trp_free(message);
}

static void error_text_of_size(size_t size, size_t size_max, troupe_problem_t *ret_problem)
{
    trp_text_format(ret_problem->text, sizeof(ret_problem->text),
                    "the reply has %zu bytes packed, and the proxy takes %zu at most", size,
                    size_max);
}

void trp_error_text_untaken(const troupe_proxy_t *proxy, const troupe_layout_t *layout,
                            const void *message, troupe_problem_t *ret_problem)
{
    size_t size = 0;
    if (troupe_layout_pack(layout, message, NULL, 0, &size, ret_problem) == TROUPE_OK) {
        error_text_of_size(size, proxy->reply_size_max, ret_problem);
    }
}

void trp_error_text_unread(const troupe_proxy_t *proxy, const troupe_layout_t *layout,
                           trp_view_t body, troupe_problem_t *ret_problem)
{
    size_t size_max = proxy->reply_size_max;
    ret_problem->text[0] = '\0';
    if (size_max != 0 && body.size > size_max) {
        error_text_of_size(body.size, size_max, ret_problem);
    } else if (layout != NULL) {
        error_text_read(layout, body, ret_problem);
    }
}
