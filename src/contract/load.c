/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Descriptions to tables, which work like generated ones. A description may come from a peer: the
 * codec has checked its limits, and all that the tables promise is checked here. */

#include "base/memory.h"
#include "contract/error_path.h"
#include "contract/loader.h"
#include "contract/value.h"

/* Memory for the tables, and for what is read meanwhile. */
#define LOAD_MEMORY_MAX (64u * 1024u * 1024u)

typedef struct load_contract {
    troupe_contract_t contract;
    troupe_memory_t memory; /* Holds all but this. */
} load_contract_t;

/* ---- enums ----------------------------------------------------------------------------------- */

static bool load_enum(trp_loader_t *loader, const trp_description_choices_t *from,
                      troupe_layout_enum_t *to)
{
    troupe_layout_choice_t *choices = trp_loader_take(loader, from->choices_len, sizeof(*choices));
    uint32_t last = 0;
    for (uint32_t i = 0; i < from->choices_len && choices != NULL; i++) {
        choices[i].number = from->choices[i].number;
        choices[i].name = trp_loader_name(loader, from->choices[i].name);
        if (choices[i].name == NULL || !trp_loader_ascends(loader, choices[i].number, &last)) {
            return false;
        }
    }
    to->choices = choices;
    to->choice_len = from->choices_len;
    to->revision = from->revision;
    return choices != NULL &&
           trp_loader_unique(loader, choices, from->choices_len, sizeof(*choices),
                             offsetof(troupe_layout_choice_t, name)) &&
           trp_loader_reserved(loader, from->reserved, from->reserved_len, &to->reserved,
                               &to->reserved_len);
}

/* Gives a row its names first, so that all can be found, and checks their order. */
static bool load_names(trp_loader_t *loader, const void *from, size_t from_size, uint32_t len,
                       void *to, size_t to_size)
{
    const char *last = "";
    for (uint32_t i = 0; i < len; i++) {
        const char *name =
            trp_loader_name(loader, trp_value_text((const char *)from + (size_t)i * from_size));
        if (name == NULL) {
            return false;
        }
        if (strcmp(last, name) >= 0) {
            return trp_problem_say(loader->problem, "%s behind %s", name, last);
        }
        memcpy((char *)to + (size_t)i * to_size, &name, sizeof(name));
        last = name;
    }
    return true;
}

static bool load_enums(trp_loader_t *loader)
{
    uint32_t len = loader->from->enums_len;
    loader->enums = trp_loader_take(loader, len, sizeof(*loader->enums));
    if (loader->enums == NULL ||
        !load_names(loader, loader->from->enums, sizeof(*loader->from->enums), len, loader->enums,
                    sizeof(*loader->enums))) {
        return false;
    }
    for (uint32_t i = 0; i < len; i++) {
        if (!load_enum(loader, &loader->from->enums[i], &loader->enums[i])) {
            trp_problem_in(loader->problem, loader->enums[i].name);
            return false;
        }
    }
    return true;
}

/* ---- messages -------------------------------------------------------------------------------- */

static bool load_messages(trp_loader_t *loader, troupe_contract_t *contract)
{
    uint32_t len = loader->from->messages_len;
    const troupe_layout_t **messages = trp_loader_take(loader, len, sizeof(*messages));
    loader->messages = trp_loader_take(loader, len, sizeof(*loader->messages));
    loader->states = trp_loader_take(loader, len, sizeof(*loader->states));
    loader->fields = trp_loader_take(loader, len, sizeof(*loader->fields));
    if (messages == NULL || loader->messages == NULL || loader->states == NULL ||
        loader->fields == NULL ||
        !load_names(loader, loader->from->messages, sizeof(*loader->from->messages), len,
                    loader->messages, sizeof(*loader->messages))) {
        return false;
    }
    for (uint32_t i = 0; i < len; i++) {
        messages[i] = &loader->messages[i];
    }
    contract->messages = messages;
    contract->message_len = len;
    return trp_loader_layouts(loader);
}

/* ---- services -------------------------------------------------------------------------------- */

/* A message that a method names; none when it has none. */
static bool load_named(trp_loader_t *loader, bool has_name, troupe_text_t name,
                       const troupe_layout_t **ret_message)
{
    *ret_message = has_name ? trp_loader_message(loader, name) : NULL;
    return !has_name || *ret_message != NULL ||
           trp_problem_say(loader->problem, "a message that is not described");
}

static bool load_errors(trp_loader_t *loader, const trp_description_method_t *from,
                        troupe_method_t *to)
{
    const troupe_layout_t **errors = trp_loader_take(loader, from->errors_len, sizeof(*errors));
    uint32_t last = 0;
    for (uint32_t i = 0; i < from->errors_len && errors != NULL; i++) {
        if (!load_named(loader, true, from->errors[i], &errors[i]) ||
            !trp_loader_ascends(loader, errors[i]->error_number, &last)) {
            return false;
        }
    }
    to->errors = errors;
    to->error_len = from->errors_len;
    return errors != NULL;
}

static bool load_method(trp_loader_t *loader, const trp_description_method_t *from,
                        troupe_method_t *to)
{
    to->number = from->number;
    to->name = trp_loader_name(loader, from->name);
    to->flags = (from->oneway ? TROUPE_METHOD_ONEWAY : 0) |
                (from->idempotent ? TROUPE_METHOD_IDEMPOTENT : 0) |
                (from->stream ? TROUPE_METHOD_STREAM : 0);
    to->deadline_ms = from->deadline_ms;
    to->permission = from->has_permission ? trp_loader_text(loader, from->permission) : NULL;
    return to->name != NULL && (to->permission != NULL || !from->has_permission) &&
           load_named(loader, from->has_request, from->request, &to->request) &&
           load_named(loader, from->has_reply, from->reply, &to->reply) &&
           load_errors(loader, from, to);
}

static bool load_service(trp_loader_t *loader, const trp_description_service_t *from,
                         troupe_service_t *to)
{
    troupe_method_t *methods = trp_loader_take(loader, from->methods_len, sizeof(*methods));
    uint32_t last = 0;
    for (uint32_t i = 0; i < from->methods_len && methods != NULL; i++) {
        if (!load_method(loader, &from->methods[i], &methods[i]) ||
            !trp_loader_ascends(loader, methods[i].number, &last)) {
            return false;
        }
    }
    to->methods = methods;
    to->method_len = from->methods_len;
    to->revision = from->revision;
    return methods != NULL &&
           trp_loader_unique(loader, methods, from->methods_len, sizeof(*methods),
                             offsetof(troupe_method_t, name)) &&
           trp_loader_reserved(loader, from->reserved, from->reserved_len, &to->reserved,
                               &to->reserved_len);
}

static bool load_services(trp_loader_t *loader, troupe_contract_t *contract)
{
    const trp_description_t *from = loader->from;
    troupe_service_t *services = trp_loader_take(loader, from->services_len, sizeof(*services));
    const troupe_service_t **pointers =
        trp_loader_take(loader, from->services_len, sizeof(*pointers));
    if (services == NULL || pointers == NULL ||
        !load_names(loader, from->services, sizeof(*from->services), from->services_len, services,
                    sizeof(*services))) {
        return false;
    }
    for (uint32_t i = 0; i < from->services_len; i++) {
        pointers[i] = &services[i];
        if (!load_service(loader, &from->services[i], &services[i])) {
            trp_problem_in(loader->problem, services[i].name);
            return false;
        }
    }
    contract->services = pointers;
    contract->service_len = from->services_len;
    return true;
}

/* ---- the whole ------------------------------------------------------------------------------- */

/* Unpacks into memory of its own, which ends with the call. */
static troupe_err_t load_from(const void *description, size_t size, load_contract_t *loaded,
                              troupe_problem_t *problem)
{
    trp_description_t from;
    troupe_memory_t memory = TROUPE_MEMORY_INIT(NULL, 0, loaded->memory.size_max);
    troupe_err_t err =
        troupe_layout_unpack(&trp_description_message, description, size, &memory, &from, problem);
    if (err == TROUPE_OK) {
        trp_loader_t loader = {
            .memory = &loaded->memory, .from = &from, .err = TROUPE_EBODY, .problem = problem};
        loaded->contract.name = trp_loader_name(&loader, from.name);
        bool is_good = loaded->contract.name != NULL && load_enums(&loader) &&
                       load_messages(&loader, &loaded->contract) &&
                       load_services(&loader, &loaded->contract);
        err = is_good ? TROUPE_OK : loader.err;
        trp_problem_end(problem);
    }
    troupe_memory_free(&memory);
    return err;
}

troupe_err_t trp_contract_load(trp_view_t description, size_t memory_max,
                               troupe_contract_t **ret_contract, troupe_problem_t *problem)
{
    load_contract_t *loaded = trp_calloc(1, sizeof(*loaded));
    if (loaded == NULL) {
        return TROUPE_ENOMEM;
    }
    loaded->memory = (troupe_memory_t)TROUPE_MEMORY_INIT(NULL, 0, memory_max);
    troupe_contract_t *contract = &loaded->contract;
    troupe_err_t err = load_from(description.data, description.size, loaded, problem);
    if (err != TROUPE_OK) {
        troupe_contract_destroy(&contract);
        return err;
    }
    *ret_contract = contract;
    return TROUPE_OK;
}

troupe_err_t troupe_contract_load(const void *description, size_t size,
                                  troupe_contract_t **ret_contract, troupe_problem_t *problem)
{
    trp_problem_clear(problem);
    if ((description == NULL && size > 0) || ret_contract == NULL) {
        return TROUPE_EINVAL;
    }
    return trp_contract_load(trp_view_make(description, size), LOAD_MEMORY_MAX, ret_contract,
                             problem);
}

void troupe_contract_destroy(troupe_contract_t **contract)
{
    if (contract == NULL || *contract == NULL) {
        return;
    }
    load_contract_t *loaded = (load_contract_t *)*contract;
    troupe_memory_free(&loaded->memory);
    trp_free(loaded);
    *contract = NULL;
}
