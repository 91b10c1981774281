/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Two versions of a contract, side by side. What is on the wire counts: numbers, kinds, forms and
 * limits. Names don't, but for messages that are nobody's part, and for JSON, which is said.
 *
 * Messages are compared in pairs, as fields and methods refer to them; each pair once, for they may
 * refer to themselves. A queue holds those that are still to come, so that nothing here recurs.
 *
 * Of each pair the one with the higher revision is the new one. Where that says nothing, it is as with what refers
 * to them, and in the end as the caller has it. */

#include "contract/compare.h"

#include <string.h>

#include "contract/value.h"

/* ---- fields ---------------------------------------------------------------------------------- */

/* A field that one version alone has. Whoever does not have it writes none. */
static void compare_only(trp_comparison_t *comparison, const trp_compare_place_t *place,
                         const troupe_layout_field_t *field, bool is_new)
{
    bool is_needed = field->form == TROUPE_FORM_PLAIN && !field->has_default;
    if (is_needed) {
        trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, place,
                        is_new ? "is new and must be there, which old peers don't know"
                               : "is gone, and old peers need it");
    } else {
        trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, place,
                        is_new ? "is new; old peers pass it over"
                               : "is gone; its number should be reserved");
    }
}

static void compare_form(trp_comparison_t *comparison, const trp_compare_place_t *place,
                         const troupe_layout_field_t *before, const troupe_layout_field_t *after)
{
    static const char *const names[] = {"none", "a value", "an optional", "a list", "a map"};
    bool was_needed = before->form == TROUPE_FORM_PLAIN && !before->has_default;
    bool is_needed = after->form == TROUPE_FORM_PLAIN && !after->has_default;
    bool is_many = before->form >= TROUPE_FORM_LIST || after->form >= TROUPE_FORM_LIST;
    if (before->form != after->form && is_many) {
        trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, place, "%s became %s",
                        names[before->form], names[after->form]);
        return;
    }
    /* A plain field is always written, with or without a default: only optional ones can be missing. */
    if (was_needed && after->form == TROUPE_FORM_OPTIONAL) {
        trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, place,
                        "became optional, and old peers need it");
    } else if (is_needed && before->form == TROUPE_FORM_OPTIONAL) {
        trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, place,
                        "was optional and must be there, which old peers don't know");
    } else if (before->form != after->form || before->has_default != after->has_default) {
        trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, place, "became %s",
                        is_needed            ? "needed"
                        : after->has_default ? "a value with a default"
                                             : "optional");
    }
    if (before->form >= TROUPE_FORM_LIST) {
        trp_compare_limit(comparison, place, "elements", before->len_max, after->len_max);
    }
}

static void compare_name(trp_comparison_t *comparison, const trp_compare_place_t *place,
                         const char *before)
{
    if (strcmp(before, place->name) != 0) {
        trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, place,
                        "was called %s; JSON of old peers is not understood", before);
    }
}

static void compare_field(trp_comparison_t *comparison, const trp_compare_place_t *place,
                          const troupe_layout_field_t *before, const troupe_layout_field_t *after)
{
    compare_name(comparison, place, before->name);
    compare_form(comparison, place, before, after);
    trp_compare_type(comparison, place, &before->type, &after->type);
    if (before->key != NULL && after->key != NULL) {
        trp_compare_type(comparison, place, before->key, after->key);
    }
}

static void compare_layouts(trp_comparison_t *comparison, const troupe_layout_t *before,
                            const troupe_layout_t *after)
{
    uint32_t old = 0;
    uint32_t new = 0;
    while (old < before->field_len || new < after->field_len) {
        const troupe_layout_field_t *was = old < before->field_len ? &before->fields[old] : NULL;
        const troupe_layout_field_t *is = new < after->field_len ? &after->fields[new] : NULL;
        bool has_old = was != NULL && (is == NULL || was->number <= is->number);
        bool has_new = is != NULL && (was == NULL || is->number <= was->number);
        const troupe_layout_field_t *shown = has_new ? is : was;
        trp_compare_place_t place = {after->name, "field", shown->number, shown->name};
        if (has_old && has_new) {
            compare_field(comparison, &place, was, is);
        } else {
            compare_only(comparison, &place, shown, has_new);
        }
        if (has_new && !has_old) {
            trp_compare_reserved(comparison, &place, before->reserved, before->reserved_len);
        }
        old += has_old ? 1 : 0;
        new += has_new ? 1 : 0;
    }
    trp_compare_place_t place = {after->name, NULL, 0, NULL};
    trp_compare_limit(comparison, &place, "packed bytes", before->size_max, after->size_max);
    if (before->error_number != after->error_number) {
        trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, &place, "error %u became error %u",
                        before->error_number, after->error_number);
    }
}

/* ---- enums ----------------------------------------------------------------------------------- */

static void compare_choice(trp_comparison_t *comparison, const troupe_layout_enum_t *after,
                           const troupe_layout_choice_t *was, const troupe_layout_choice_t *is)
{
    const troupe_layout_choice_t *shown = is != NULL ? is : was;
    trp_compare_place_t place = {after->name, "value", shown->number, shown->name};
    if (was == NULL) {
        trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, &place,
                        "is new; old peers read it as none");
    } else if (is == NULL) {
        trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, &place,
                        "is gone, and old peers send it");
    } else if (strcmp(was->name, is->name) != 0) {
        trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, &place,
                        "was called %s; JSON of old peers is not understood", was->name);
    }
}

static void compare_enums(trp_comparison_t *comparison, const troupe_layout_enum_t *before,
                          const troupe_layout_enum_t *after)
{
    for (uint32_t i = 0; i < before->choice_len; i++) {
        const troupe_layout_choice_t *was = &before->choices[i];
        compare_choice(comparison, after, was, trp_enum_find(after, was->number));
    }
    for (uint32_t i = 0; i < after->choice_len; i++) {
        const troupe_layout_choice_t *is = &after->choices[i];
        trp_compare_place_t place = {after->name, "value", is->number, is->name};
        if (trp_enum_find(before, is->number) == NULL) {
            compare_choice(comparison, after, NULL, is);
            trp_compare_reserved(comparison, &place, before->reserved, before->reserved_len);
        }
    }
}

/* ---- methods --------------------------------------------------------------------------------- */

static const char *compare_flow(const troupe_method_t *method)
{
    return (method->flags & TROUPE_METHOD_ONEWAY) != 0   ? "one-way"
           : (method->flags & TROUPE_METHOD_STREAM) != 0 ? "a stream"
                                                         : "two-way";
}

/* What a method takes or gives, either of which may be nothing. */
static void compare_body(trp_comparison_t *comparison, const trp_compare_place_t *place,
                         const char *what, const troupe_layout_t *before,
                         const troupe_layout_t *after)
{
    if (before != NULL && after != NULL) {
        trp_compare_layouts(comparison, before, after);
    } else if (before != after) {
        trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, place, "%s %s",
                        before == NULL ? "has a new" : "has no more", what);
    }
}

static const troupe_layout_t *compare_find_error(const troupe_method_t *method, uint32_t number)
{
    for (uint32_t i = 0; i < method->error_len; i++) {
        if (method->errors[i]->error_number == number) {
            return method->errors[i];
        }
    }
    return NULL;
}

static void compare_errors(trp_comparison_t *comparison, const trp_compare_place_t *place,
                           const troupe_method_t *before, const troupe_method_t *after)
{
    for (uint32_t i = 0; i < after->error_len; i++) {
        const troupe_layout_t *error = after->errors[i];
        const troupe_layout_t *was = compare_find_error(before, error->error_number);
        if (was != NULL) {
            trp_compare_layouts(comparison, was, error);
        } else {
            trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, place,
                            "raises %s; old callers see a failure without its data", error->name);
        }
    }
    for (uint32_t i = 0; i < before->error_len; i++) {
        if (compare_find_error(after, before->errors[i]->error_number) == NULL) {
            trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, place, "raises no more %s",
                            before->errors[i]->name);
        }
    }
}

static void compare_method(trp_comparison_t *comparison, const trp_compare_place_t *place,
                           const troupe_method_t *before, const troupe_method_t *after)
{
    const uint32_t flow = TROUPE_METHOD_ONEWAY | TROUPE_METHOD_STREAM;
    const char *was = before->permission != NULL ? before->permission : "none";
    const char *is = after->permission != NULL ? after->permission : "none";
    compare_name(comparison, place, before->name);
    if ((before->flags & flow) != (after->flags & flow)) {
        trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, place, "was %s and is %s",
                        compare_flow(before), compare_flow(after));
    }
    if ((before->flags & TROUPE_METHOD_IDEMPOTENT) != (after->flags & TROUPE_METHOD_IDEMPOTENT)) {
        bool is_idempotent = (after->flags & TROUPE_METHOD_IDEMPOTENT) != 0;
        trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, place,
                        "%s; calls between old and new are not repeated",
                        is_idempotent ? "became idempotent" : "is idempotent no more");
    }
    if (before->deadline_ms != after->deadline_ms) {
        trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, place,
                        "had a deadline of %u ms, and has %u ms", before->deadline_ms,
                        after->deadline_ms);
    }
    if (strcmp(was, is) != 0) {
        trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, place,
                        "needed the permission %s, and needs %s", was, is);
    }
    compare_body(comparison, place, "request", before->request, after->request);
    compare_body(comparison, place, "reply", before->reply, after->reply);
    compare_errors(comparison, place, before, after);
}

static void compare_services(trp_comparison_t *comparison, const troupe_service_t *before,
                             const troupe_service_t *after)
{
    uint32_t old = 0;
    uint32_t new = 0;
    while (old < before->method_len || new < after->method_len) {
        const troupe_method_t *was = old < before->method_len ? &before->methods[old] : NULL;
        const troupe_method_t *is = new < after->method_len ? &after->methods[new] : NULL;
        bool has_old = was != NULL && (is == NULL || was->number <= is->number);
        bool has_new = is != NULL && (was == NULL || is->number <= was->number);
        const troupe_method_t *shown = has_new ? is : was;
        trp_compare_place_t place = {after->name, "method", shown->number, shown->name};
        if (has_old && has_new) {
            compare_method(comparison, &place, was, is);
        } else if (has_new) {
            trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, &place,
                            "is new; old servants don't know it");
            trp_compare_reserved(comparison, &place, before->reserved, before->reserved_len);
        } else {
            trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, &place,
                            "is gone, and old callers call it; reserve its number");
        }
        old += has_old ? 1 : 0;
        new += has_new ? 1 : 0;
    }
}

/* ---- the whole ------------------------------------------------------------------------------- */

/* What both have is found by name: it is how services are looked up and messages are told apart
 * that are sent by themselves. */
static const troupe_service_t *compare_find_service(const troupe_contract_t *contract,
                                                    const char *name)
{
    for (uint32_t i = 0; i < contract->service_len; i++) {
        if (strcmp(contract->services[i]->name, name) == 0) {
            return contract->services[i];
        }
    }
    return NULL;
}

static const troupe_layout_t *compare_find_message(const troupe_contract_t *contract,
                                                   const char *name)
{
    for (uint32_t i = 0; i < contract->message_len; i++) {
        if (strcmp(contract->messages[i]->name, name) == 0) {
            return contract->messages[i];
        }
    }
    return NULL;
}

static void compare_all_services(trp_comparison_t *comparison, const troupe_contract_t *before,
                                 const troupe_contract_t *after)
{
    for (uint32_t i = 0; i < before->service_len; i++) {
        const troupe_service_t *was = before->services[i];
        const troupe_service_t *is = compare_find_service(after, was->name);
        trp_compare_place_t place = {was->name, NULL, 0, NULL};
        if (is != NULL && is->revision < was->revision) {
            compare_services(comparison, is, was);
        } else if (is != NULL) {
            compare_services(comparison, was, is);
        } else {
            trp_compare_say(comparison, TROUPE_CHANGE_BREAKING, &place,
                            "is gone, and old callers call it");
        }
    }
    for (uint32_t i = 0; i < after->service_len; i++) {
        trp_compare_place_t place = {after->services[i]->name, NULL, 0, NULL};
        if (compare_find_service(before, place.owner) == NULL) {
            trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, &place, "is new");
        }
    }
}

static void compare_all_messages(trp_comparison_t *comparison, const troupe_contract_t *before,
                                 const troupe_contract_t *after)
{
    for (uint32_t i = 0; i < before->message_len; i++) {
        const troupe_layout_t *was = before->messages[i];
        const troupe_layout_t *is = compare_find_message(after, was->name);
        trp_compare_place_t place = {was->name, NULL, 0, NULL};
        if (is != NULL) {
            trp_compare_layouts(comparison, was, is);
        } else {
            trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, &place,
                            "is gone; where old peers send it by itself nobody reads it");
        }
    }
    for (uint32_t i = 0; i < after->message_len; i++) {
        trp_compare_place_t place = {after->messages[i]->name, NULL, 0, NULL};
        if (compare_find_message(before, place.owner) == NULL) {
            trp_compare_say(comparison, TROUPE_CHANGE_COMPATIBLE, &place, "is new");
        }
    }
}

troupe_err_t trp_compare_run(trp_comparison_t *comparison, const troupe_contract_t *before,
                             const troupe_contract_t *after, troupe_change_t *ret_change)
{
    compare_all_services(comparison, before, after);
    compare_all_messages(comparison, before, after);
    for (size_t i = 0; i < comparison->pair_len; i++) {
        const trp_compare_pair_t pair = comparison->pairs[i];
        if (comparison->is_brief && comparison->change == TROUPE_CHANGE_BREAKING) {
            break;
        }
        if (pair.are_enums) {
            compare_enums(comparison, pair.before, pair.after);
        } else {
            compare_layouts(comparison, pair.before, pair.after);
        }
    }
    trp_compare_end(comparison);
    if (comparison->err == TROUPE_OK) {
        *ret_change = comparison->change;
    }
    return comparison->err;
}

troupe_err_t troupe_contract_compare(const troupe_contract_t *before,
                                     const troupe_contract_t *after, troupe_change_fn on_change,
                                     void *context, troupe_change_t *ret_change)
{
    if (before == NULL || after == NULL || ret_change == NULL) {
        return TROUPE_EINVAL;
    }
    trp_comparison_t comparison = {.on_change = on_change, .context = context};
    return trp_compare_run(&comparison, before, after, ret_change);
}
