/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "contract/retry_safe.h"

#include <string.h>

#include <troupe/contract.h>

#include "contract/loader.h"

#define REPEAT_MEMORY_MAX (64u * 1024u * 1024u) /* For the tables of a contract. */

static bool method_is_idempotent(const troupe_method_t *method)
{
    return (method->flags & TROUPE_METHOD_IDEMPOTENT) != 0;
}

static bool services_may_repeat(const troupe_service_t *caller, const troupe_service_t *servant)
{
    for (uint32_t i = 0; i < caller->method_len; i++) {
        for (uint32_t k = 0; k < servant->method_len; k++) {
            if (caller->methods[i].number == servant->methods[k].number &&
                method_is_idempotent(&caller->methods[i]) &&
                !method_is_idempotent(&servant->methods[k])) {
                return false;
            }
        }
    }
    return true;
}

static bool contracts_may_repeat(const troupe_contract_t *caller, const troupe_contract_t *servant)
{
    for (uint32_t i = 0; i < caller->service_len; i++) {
        for (uint32_t k = 0; k < servant->service_len; k++) {
            if (strcmp(caller->services[i]->name, servant->services[k]->name) == 0 &&
                !services_may_repeat(caller->services[i], servant->services[k])) {
                return false;
            }
        }
    }
    return true;
}

bool trp_contract_may_repeat(trp_view_t caller, trp_view_t servant)
{
    troupe_contract_t *ours = NULL;
    troupe_contract_t *theirs = NULL;
    troupe_problem_t problem;
    bool may_repeat =
        trp_contract_load(caller, REPEAT_MEMORY_MAX, &ours, &problem) == TROUPE_OK &&
        trp_contract_load(servant, REPEAT_MEMORY_MAX, &theirs, &problem) == TROUPE_OK &&
        contracts_may_repeat(ours, theirs);
    troupe_contract_destroy(&ours);
    troupe_contract_destroy(&theirs);
    return may_repeat;
}
