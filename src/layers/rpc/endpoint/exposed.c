/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/endpoint/exposed.h"

#include <string.h>

#include "actor/api/actor.h"
#include "base/buf.h"
#include "base/memory.h"
#include "rpc/internal.h"
#include "rpc/server/servant.h"

typedef struct exposed_item {
    trp_exposure_t rules;
    troupe_service_t service; /* A copy, because the node's options have only a name. */
    char *name;
    char *methods;
} exposed_item_t;

struct trp_exposed {
    trp_node_cleanup_t cleanup;
    size_t len;
    exposed_item_t items[];
};

static void exposed_destroy(trp_node_cleanup_t *cleanup)
{
    trp_exposed_t *exposed = TRP_CONTAINER_OF(cleanup, trp_exposed_t, cleanup);
    for (size_t i = 0; i < exposed->len; i++) {
        trp_free(exposed->items[i].name);
        trp_free(exposed->items[i].methods);
    }
    trp_free(exposed);
}

/* NULL: the service is not listed. */
static const trp_exposure_t *exposed_find(const trp_exposed_t *exposed, trp_view_t name)
{
    for (size_t i = 0; i < exposed->len; i++) {
        if (trp_view_equal_string(name, exposed->items[i].name)) {
            return &exposed->items[i].rules;
        }
    }
    return nullptr;
}

static troupe_err_t exposed_add(trp_exposed_t *exposed, const troupe_endpoint_service_t *given, trp_log_t *log)
{
    const troupe_service_t *service = given->service;
    const trp_exposure_t rules = {.service = service,
                                  .methods = given->methods,
                                  .user_is_key = given->user_is_key,
                                  .client_names_key = given->client_names_key,
                                  .is_anonymous = given->is_anonymous};

    const char *problem = "service: is NULL, or is listed twice";
    if (service != nullptr && exposed_find(exposed, trp_view_from_string(service->name)) == nullptr) {
        problem = trp_exposure_validate(&rules);
    }
    if (problem != nullptr) {
        const char *name = service != nullptr ? service->name : "";
        TRP_LOG(log, TROUPE_LOG_RPC, TROUPE_LOG_ERROR, "endpoint.options", "service=%s text=%s", name, problem);
        return TROUPE_EINVAL;
    }

    exposed_item_t *item = &exposed->items[exposed->len];
    exposed->len++;
    item->name = trp_strdup(service->name);
    if (given->methods != nullptr) {
        item->methods = trp_strdup(given->methods);
    }
    item->service =
        (troupe_service_t){.name = item->name, .methods = service->methods, .method_len = service->method_len};
    item->rules = rules;
    item->rules.service = &item->service;
    item->rules.methods = item->methods;

    if (item->name == nullptr || (given->methods != nullptr && item->methods == nullptr)) {
        return TROUPE_ENOMEM;
    }
    return TROUPE_OK;
}

troupe_err_t trp_exposed_create(trp_runtime_t *runtime, const troupe_endpoint_service_t *services, size_t len,
                                const trp_exposed_t **ret_exposed)
{
    trp_exposed_t *exposed = trp_calloc(1, sizeof(*exposed) + len * sizeof(exposed->items[0]));
    if (exposed == nullptr) {
        return TROUPE_ENOMEM;
    }

    exposed->cleanup.destroy = exposed_destroy;
    for (size_t i = 0; i < len; i++) {
        const troupe_err_t err = exposed_add(exposed, &services[i], runtime->log);
        if (err != TROUPE_OK) {
            exposed_destroy(&exposed->cleanup);
            return err;
        }
    }

    trp_runtime_add_cleanup(runtime, &exposed->cleanup);
    *ret_exposed = exposed;
    return TROUPE_OK;
}

/* A call names only a version's hash, and the directory knows whose that is. */
static const trp_exposure_t *exposed_find_version(const troupe_actor_t *self, const trp_exposed_t *exposed,
                                                  uint64_t contract)
{
    trp_service_directory_t *directory = &trp_rpc_shard_of(self->dispatcher)->rpc->directory;
    const trp_seek_t seek = {.purpose = TRP_SEEK_PLACE, .contract = contract};
    trp_balancer_choice_t choice;
    if (!trp_service_directory_find(directory, &seek, &choice)) {
        return nullptr;
    }

    for (size_t i = 0; i < exposed->len; i++) {
        if (trp_service_directory_look_up(directory, exposed->items[i].name, &choice)) {
            return &exposed->items[i].rules;
        }
    }

    return nullptr;
}

troupe_err_t trp_exposed_admit(const troupe_actor_t *self, trp_endpoint_client_t *client, const trp_request_t *head,
                               trp_view_t body, troupe_text_t *key)
{
    if (head->method == TRP_METHOD_DESCRIBE) {
        if (exposed_find(client->exposed, body) == nullptr) {
            return TROUPE_ENOENT;
        }
        return TROUPE_OK;
    }

    if (client->exposure == nullptr || client->exposure_contract != head->contract) {
        client->exposure = exposed_find_version(self, client->exposed, head->contract);
        client->exposure_contract = head->contract;
    }

    const trp_exposure_t *rules = client->exposure;
    if (rules == nullptr) {
        return TROUPE_EVERSION;
    }
    if (!trp_exposure_has_method(rules, trp_service_method(rules->service, head->method))) {
        return TROUPE_EMETHOD;
    }
    if (client->principal.size == 0 && !rules->is_anonymous) {
        return TROUPE_EPERM;
    }
    if (!trp_exposure_bind_key(rules, client->principal, key)) {
        return TROUPE_EPERM;
    }

    return TROUPE_OK;
}

/* ---- service list ---------------------------------------------------------------------------- */

constexpr size_t LIST_SIZE_MAX = 60000;

typedef struct list_writer {
    const trp_exposed_t *exposed; /* May be NULL. */
    trp_buf_t rows;
    troupe_err_t error;
} list_writer_t;

static troupe_err_t list_add(trp_buf_t *rows, const troupe_service_info_t *info, size_t name_size)
{
    uint8_t head[TRP_OFFER_SIZE];
    trp_store_le64(head, info->hash);
    head[8] = (uint8_t)info->instances;
    head[9] = (uint8_t)name_size;
    TROUPE_TRY(trp_buf_append(rows, head, sizeof(head)));
    return trp_buf_append(rows, info->name, name_size);
}

/* Several servants of one version are one row. */
static bool list_has(const trp_buf_t *rows, const troupe_service_info_t *info, size_t name_size)
{
    for (size_t at = 0; at < rows->size; at += TRP_OFFER_SIZE + rows->data[at + 9]) {
        if (trp_load_le64(rows->data + at) == info->hash && rows->data[at + 9] == name_size &&
            memcmp(rows->data + at + TRP_OFFER_SIZE, info->name, name_size) == 0) {
            return true;
        }
    }
    return false;
}

static void list_visit(void *context, const troupe_service_info_t *info)
{
    list_writer_t *writer = context;
    size_t size = strlen(info->name);
    if (writer->exposed != nullptr && exposed_find(writer->exposed, trp_view_make(info->name, size)) == nullptr) {
        return;
    }

    if (writer->error == TROUPE_OK && info->is_reachable && !list_has(&writer->rows, info, size)) {
        writer->error = list_add(&writer->rows, info, size);
    }
}

troupe_err_t trp_service_list_send(troupe_actor_t *self, void *state, const trp_endpoint_client_t *client, uint64_t id)
{
    list_writer_t writer = {.exposed = client->exposed};
    trp_buf_init(&writer.rows, LIST_SIZE_MAX);
    trp_service_directory_visit(&trp_rpc_shard_of(self->dispatcher)->rpc->directory, list_visit, &writer);

    trp_forward_answer_t answer = {};
    const trp_answer_t head = {.status = (uint16_t)writer.error, .id = id};
    trp_answer_put(answer.head, &head);
    if (writer.error == TROUPE_OK) {
        answer.rest = trp_buf_view(&writer.rows);
    }

    troupe_err_t err = client->on_answer(self, state, &answer);
    trp_buf_fini(&writer.rows);
    return err;
}
