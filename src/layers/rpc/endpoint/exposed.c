/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/endpoint/exposed.h"

#include "base/memory.h"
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

const trp_exposure_t *trp_exposed_find(const trp_exposed_t *exposed, trp_view_t name)
{
    for (size_t i = 0; i < exposed->len; i++) {
        if (trp_view_equal_string(name, exposed->items[i].name)) {
            return &exposed->items[i].rules;
        }
    }
    return NULL;
}

static troupe_err_t exposed_add(trp_exposed_t *exposed, const troupe_endpoint_service_t *given,
                                trp_log_t *log)
{
    const troupe_service_t *service = given->service;
    const trp_exposure_t rules = {service, given->methods, given->user_is_key,
                                  given->client_names_key, given->is_anonymous};
    const char *problem = "service: is NULL, or is listed twice";
    if (service != NULL && trp_exposed_find(exposed, trp_view_from_string(service->name)) == NULL) {
        problem = trp_exposure_validate(&rules);
    }
    if (problem != NULL) {
        TRP_LOG(log, TROUPE_LOG_RPC, TROUPE_LOG_ERROR, "endpoint.options", "service=%s text=%s",
                service != NULL ? service->name : "", problem);
        return TROUPE_EINVAL;
    }
    exposed_item_t *item = &exposed->items[exposed->len++];
    item->name = trp_strdup(service->name);
    item->methods = given->methods != NULL ? trp_strdup(given->methods) : NULL;
    item->service = (troupe_service_t){
        .name = item->name, .methods = service->methods, .method_len = service->method_len};
    item->rules = rules;
    item->rules.service = &item->service;
    item->rules.methods = item->methods;
    return item->name != NULL && (item->methods != NULL || given->methods == NULL) ? TROUPE_OK
                                                                                   : TROUPE_ENOMEM;
}

troupe_err_t trp_exposed_create(trp_runtime_t *runtime, const troupe_endpoint_service_t *services,
                                size_t len, const trp_exposed_t **ret_exposed)
{
    trp_exposed_t *exposed = trp_calloc(1, sizeof(*exposed) + len * sizeof(exposed->items[0]));
    if (exposed == NULL) {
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
static const trp_exposure_t *exposed_find_version(const troupe_actor_t *self,
                                                  const trp_exposed_t *exposed, uint64_t contract)
{
    trp_service_directory_t *directory = &trp_rpc_shard_of(self->dispatcher)->rpc->directory;
    const trp_seek_t seek = {.purpose = TRP_SEEK_PLACE, .contract = contract};
    trp_balancer_choice_t choice;
    const bool is_served = trp_service_directory_find(directory, &seek, &choice);
    for (size_t i = 0; is_served && i < exposed->len; i++) {
        if (trp_service_directory_look_up(directory, exposed->items[i].name, &choice)) {
            return &exposed->items[i].rules;
        }
    }
    return NULL;
}

troupe_err_t trp_exposed_admit(const troupe_actor_t *self, trp_endpoint_client_t *client,
                               const trp_request_t *head, trp_view_t body, troupe_text_t *key)
{
    if (head->method == TRP_METHOD_DESCRIBE) {
        return trp_exposed_find(client->exposed, body) != NULL ? TROUPE_OK : TROUPE_ENOENT;
    }
    if (client->exposure == NULL || client->exposure_contract != head->contract) {
        client->exposure = exposed_find_version(self, client->exposed, head->contract);
        client->exposure_contract = head->contract;
    }
    const trp_exposure_t *rules = client->exposure;
    if (rules == NULL) {
        return TROUPE_EVERSION;
    }
    if (!trp_exposure_has_method(rules, trp_service_method(rules->service, head->method))) {
        return TROUPE_EMETHOD;
    }
    return (client->principal.size > 0 || rules->is_anonymous) &&
                   trp_exposure_bind_key(rules, client->principal, key)
               ? TROUPE_OK
               : TROUPE_EPERM;
}
