/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "contract/compatible.h"

#include <string.h>

#include <troupe/contract.h>

#include "base/assert.h"
#include "base/text.h"
#include "contract/compare.h"
#include "contract/error_path.h"
#include "contract/load.h"

/* For the tables of a service. */
#define COMPATIBLE_MEMORY_MAX (64u * 1024u * 1024u)
/* For messages: a factor per byte of description, and a minimum. A field of 12 bytes needs about 300. */
#define COMPATIBLE_MEMORY_FACTOR 64u
#define COMPATIBLE_MEMORY_MIN (64u * 1024u)

typedef struct compatible_reason {
    char *text;
    size_t size;
} compatible_reason_t;

static void compatible_keep(void *context, troupe_change_t change, const char *place,
                            const char *text)
{
    const compatible_reason_t *reason = context;
    (void)change;
    (void)trp_text_format(reason->text, reason->size, "%s %s", place, text);
}

/* EVERSION: the change is breaking. `reason`, if not NULL, receives the first breaking difference. */
static troupe_err_t compatible_change(const troupe_contract_t *before,
                                      const troupe_contract_t *after, compatible_reason_t *reason)
{
    troupe_change_t change = TROUPE_CHANGE_BREAKING;
    trp_comparison_t comparison = {
        .on_change = reason != NULL ? compatible_keep : NULL, .context = reason, .is_brief = true};
    troupe_err_t err = trp_compare_run(&comparison, before, after, &change);
    if (err != TROUPE_OK && reason != NULL) {
        (void)trp_text_format(reason->text, reason->size, "they can't be compared: %s",
                              troupe_err_text(err));
    }
    return err == TROUPE_OK && change == TROUPE_CHANGE_BREAKING ? TROUPE_EVERSION : err;
}

static troupe_err_t compatible_load(trp_view_t description, size_t memory_max,
                                    const compatible_reason_t *reason,
                                    troupe_contract_t **ret_contract)
{
    troupe_problem_t problem;
    trp_problem_clear(&problem);
    troupe_err_t err = trp_contract_load(description, memory_max, ret_contract, &problem);
    if (err != TROUPE_OK) {
        (void)trp_text_format(reason->text, reason->size, "a description can't be read: %s",
                              problem.text[0] != '\0' ? problem.text : troupe_err_text(err));
    }
    return err;
}

static troupe_err_t compatible_match(trp_view_t ours, trp_view_t theirs, size_t memory_max,
                                     compatible_reason_t reason)
{
    troupe_contract_t *own = NULL;
    troupe_contract_t *other = NULL;
    TRP_ASSERT(reason.size > 0);
    troupe_err_t err = compatible_load(ours, memory_max, &reason, &own);
    if (err == TROUPE_OK) {
        err = compatible_load(theirs, memory_max, &reason, &other);
    }
    if (err == TROUPE_OK) {
        err = compatible_change(own, other, &reason);
        if (err == TROUPE_EVERSION) {
            err = compatible_change(other, own, NULL);
        }
    }
    troupe_contract_destroy(&own);
    troupe_contract_destroy(&other);
    if (err == TROUPE_OK) {
        reason.text[0] = '\0';
    }
    return err == TROUPE_OK || err == TROUPE_ENOMEM ? err : TROUPE_EVERSION;
}

troupe_err_t trp_compatible_service(trp_view_t ours, trp_view_t theirs, char *reason, size_t size)
{
    return compatible_match(ours, theirs, COMPATIBLE_MEMORY_MAX,
                            (compatible_reason_t){reason, size});
}

troupe_err_t trp_compatible_message(trp_view_t ours, trp_view_t theirs, char *reason, size_t size)
{
    const size_t memory_max =
        COMPATIBLE_MEMORY_MIN + COMPATIBLE_MEMORY_FACTOR * (ours.size + theirs.size);
    return compatible_match(ours, theirs, memory_max, (compatible_reason_t){reason, size});
}

/* ---- terms ----------------------------------------------------------------------------------- */

static bool compatible_is_idempotent(const troupe_method_t *method)
{
    return (method->flags & TROUPE_METHOD_IDEMPOTENT) != 0;
}

static void compatible_add_terms(const troupe_service_t *caller, const troupe_service_t *servant,
                                 trp_call_terms_t *terms)
{
    for (uint32_t i = 0; i < caller->method_len; i++) {
        const troupe_method_t *method = &caller->methods[i];
        uint32_t k = 0;
        while (k < servant->method_len && servant->methods[k].number != method->number) {
            k++;
        }
        if (k < servant->method_len) {
            terms->is_once |=
                compatible_is_idempotent(method) && !compatible_is_idempotent(&servant->methods[k]);
        } else if (terms->first_missing == 0 || method->number < terms->first_missing) {
            terms->first_missing = method->number;
        }
    }
}

trp_call_terms_t trp_compatible_terms(trp_view_t caller, trp_view_t servant)
{
    troupe_contract_t *ours = NULL;
    troupe_contract_t *theirs = NULL;
    troupe_problem_t problem;
    const bool is_loaded =
        trp_contract_load(caller, COMPATIBLE_MEMORY_MAX, &ours, &problem) == TROUPE_OK &&
        trp_contract_load(servant, COMPATIBLE_MEMORY_MAX, &theirs, &problem) == TROUPE_OK;
    trp_call_terms_t terms = {.is_once = !is_loaded};
    for (uint32_t i = 0; is_loaded && i < ours->service_len; i++) {
        for (uint32_t k = 0; k < theirs->service_len; k++) {
            if (strcmp(ours->services[i]->name, theirs->services[k]->name) == 0) {
                compatible_add_terms(ours->services[i], theirs->services[k], &terms);
            }
        }
    }
    troupe_contract_destroy(&ours);
    troupe_contract_destroy(&theirs);
    return terms;
}
