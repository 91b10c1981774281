/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Contracts that are read at run time. */

#include <string.h>

#include <troupe/contract.h>
#include <troupe/services.h>

#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "contract/description.h"
#include "contract/print_idl.h"
#include "node/dynamic.h"
#include "rpc/connection/connection.h"
#include "rpc/discovery/version_check.h"

#define DYNAMIC_MEMORY_MAX ((size_t)16 * 1024 * 1024) /* Of a description as a tree. */

troupe_err_t trp_dynamic_service_init(trp_dynamic_service_t *service, trp_view_t description,
                                      char ret_text[TRP_DYNAMIC_TEXT_SIZE])
{
    troupe_problem_t problem = {""};
    trp_dynamic_service_t fresh = {.contract = NULL};
    troupe_err_t err =
        troupe_contract_load(description.data, description.size, &fresh.contract, &problem);
    if (err == TROUPE_OK && fresh.contract->service_len != 1) {
        trp_text_copy(problem.text, sizeof(problem.text), "it describes no service");
        err = TROUPE_EBODY;
    }
    if (err == TROUPE_OK) {
        fresh.description = trp_memdup(description.data, description.size);
        err = fresh.description != NULL ? TROUPE_OK : TROUPE_ENOMEM;
    }
    if (err != TROUPE_OK) {
        trp_text_format(ret_text, TRP_DYNAMIC_TEXT_SIZE, "the contract can't be read: %s",
                        problem.text[0] != '\0' ? problem.text : troupe_err_text(err));
        troupe_contract_destroy(&fresh.contract);
        return err;
    }
    fresh.service = *fresh.contract->services[0];
    fresh.service.description = fresh.description;
    fresh.service.description_size = description.size;
    fresh.service.hash = troupe_description_hash(description.data, description.size);
    *service = fresh;
    return TROUPE_OK;
}

void trp_dynamic_service_fini(trp_dynamic_service_t *service)
{
    troupe_contract_destroy(&service->contract);
    trp_free(service->description);
    service->description = NULL;
}

troupe_err_t trp_dynamic_service_ask(trp_dynamic_service_t *service, troupe_node_t *node,
                                     troupe_ref_t servant, uint64_t deadline_ns,
                                     char ret_text[TRP_DYNAMIC_TEXT_SIZE])
{
    trp_buf_t buf;
    size_t size = 0;
    trp_buf_init(&buf, TRP_DESCRIPTION_SIZE_MAX);
    troupe_err_t err = trp_describe(node, servant, deadline_ns, NULL, 0, &size);
    while (err == TROUPE_ETOOBIG && size > buf.capacity) { /* Again, if it has grown meanwhile. */
        err = trp_buf_reserve(&buf, size);
        if (err == TROUPE_OK) {
            err = trp_describe(node, servant, deadline_ns, buf.data, buf.capacity, &size);
        }
    }
    if (err == TROUPE_OK) {
        err = trp_dynamic_service_init(service, trp_view_make(buf.data, size), ret_text);
    } else {
        trp_text_format(ret_text, TRP_DYNAMIC_TEXT_SIZE, "the servant doesn't say what it does: %s",
                        troupe_err_text(err));
    }
    trp_buf_fini(&buf);
    return err;
}

troupe_err_t trp_dynamic_service_write(const trp_dynamic_service_t *service, trp_buf_t *out)
{
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, DYNAMIC_MEMORY_MAX);
    trp_description_t description;
    troupe_err_t err =
        troupe_layout_unpack(&trp_description_message, service->service.description,
                             service->service.description_size, &memory, &description, NULL);
    if (err == TROUPE_OK) {
        err = trp_description_write(&description, out);
    }
    troupe_memory_free(&memory);
    return err;
}

/* ---- by an endpoint -------------------------------------------------------------------------- */

/* What an endpoint answers to the question for that service; "": for all that there are. */
static troupe_err_t dynamic_ask(const troupe_proxy_options_t *where, const char *name,
                                uint32_t timeout_ms, trp_buf_t *ret_answer,
                                char ret_text[TRP_DYNAMIC_TEXT_SIZE])
{
    _Static_assert(TRP_DYNAMIC_TEXT_SIZE >= TRP_RPC_CONNECTION_TEXT_SIZE,
                   "a carrier explains in it");
    const troupe_service_t wanted = {.name = name};
    trp_rpc_connection_t *carrier = NULL;
    const trp_rpc_connection_options_t options = {.address = where->address,
                                                  .service = &wanted,
                                                  .tls = where->tls,
                                                  .description = ret_answer};
    ret_text[0] = '\0';
    troupe_err_t err = trp_rpc_connection_open(&options, &carrier);
    if (err == TROUPE_OK) {
        err = trp_rpc_connection_reach(carrier, trp_clock_now() + trp_clock_from_ms(timeout_ms));
        trp_rpc_connection_explain(carrier, ret_text);
        trp_rpc_connection_close(carrier);
    }
    trp_rpc_connection_destroy(&carrier);
    return err;
}

troupe_err_t trp_dynamic_service_fetch(trp_dynamic_service_t *service,
                                       const troupe_proxy_options_t *where, const char *name,
                                       uint32_t timeout_ms, char ret_text[TRP_DYNAMIC_TEXT_SIZE])
{
    trp_buf_t buf;
    trp_buf_init(&buf, TRP_DESCRIPTION_SIZE_MAX);
    troupe_err_t err = dynamic_ask(where, name, timeout_ms, &buf, ret_text);
    if (err == TROUPE_OK) {
        err = trp_dynamic_service_init(service, trp_buf_view(&buf), ret_text);
    }
    trp_buf_fini(&buf);
    return err;
}

/* Gives out one row of the list. EPROTOCOL. */
static troupe_err_t dynamic_give_offer(trp_view_t *rows, troupe_service_fn fn, void *user)
{
    char name[TRP_DYNAMIC_NAME_SIZE];
    troupe_service_info_t info = {.name = name, .is_reachable = true, .refused = ""};
    trp_view_t text;
    uint8_t instances = 0;
    uint8_t size = 0;
    if (trp_view_take_u64(rows, &info.hash) != TROUPE_OK ||
        trp_view_take_u8(rows, &instances) != TROUPE_OK ||
        trp_view_take_u8(rows, &size) != TROUPE_OK ||
        trp_view_take_view(rows, size, &text) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }
    memcpy(name, text.data, size);
    name[size] = '\0';
    info.instances = instances;
    fn(user, &info);
    return TROUPE_OK;
}

troupe_err_t trp_dynamic_list(const troupe_proxy_options_t *where, uint32_t timeout_ms,
                              troupe_service_fn fn, void *user,
                              char ret_text[TRP_DYNAMIC_TEXT_SIZE])
{
    trp_buf_t buf;
    trp_buf_init(&buf, TRP_DESCRIPTION_SIZE_MAX);
    troupe_err_t err = dynamic_ask(where, "", timeout_ms, &buf, ret_text);
    trp_view_t rows = trp_buf_view(&buf);
    while (err == TROUPE_OK && rows.size > 0) {
        err = dynamic_give_offer(&rows, fn, user);
    }
    trp_buf_fini(&buf);
    return err;
}
