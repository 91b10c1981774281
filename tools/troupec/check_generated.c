/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The generated code has each name once: names of contracts, declarations and members are put together with `_`, and
 * so two of them may become one. Such a name may also be one that a system header defines. */

#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "c_text.h"
#include "check.h"
#include "system_names.h"

typedef struct generated_name {
    const char *text;
    trc_place_t place; /* The place of the item that the name is made for. */
} generated_name_t;

typedef struct generated {
    trp_arena_t *arena;
    generated_name_t *names;
    size_t len;
    size_t capacity;
} generated_t;

/* The suffixes of "bank_account", by the kind of the declaration; ended by NULL. generate_*.c and <troupe/typed.h>
 * write them. Tags of structs and enums are not among them: they may be called as a function is. */
static const char *const generated_enum[] = {"_t", "_choices", "_name", "_numbers", "_reserved", nullptr};
static const char *const generated_message[] = {
    "_t",    "_layout", "_pack", "_pack_json", "_unpack", "_unpack_json", "_check",    "_print",    "_copy", "_free",
    "_type", "_tell",   "_body", "_encode",    "_decode", "_fields",      "_defaults", "_reserved", nullptr};
static const char *const generated_error[] = {"_raise", "_result", nullptr};
static const char *const generated_service[] = {"_service",   "_methods_t",   "_servant",  "_table",
                                                "_functions", "_description", "_reserved", nullptr};
static const char *const generated_method[] = {"", "_begin", "_ask", "_result", "_reply", "_errors", nullptr};
static const char *const generated_map[] = {"_entry_t", "_key", nullptr};

/* ---- gathering --------------------------------------------------------------------------------- */

static void generated_add(generated_t *generated, trc_place_t place, const char *text)
{
    if (generated->len == generated->capacity) {
        size_t capacity = 2 * generated->capacity + 64;
        generated_name_t *larger = trc_arena_take(generated->arena, capacity * sizeof(*larger));
        if (generated->len > 0) {
            memcpy(larger, generated->names, generated->len * sizeof(*larger));
        }
        generated->names = larger;
        generated->capacity = capacity;
    }

    generated->names[generated->len++] = (generated_name_t){.text = text, .place = place};
}

static void generated_add_all(generated_t *generated, trc_place_t place, const char *prefix,
                              const char *const *suffixes)
{
    for (; *suffixes != nullptr; suffixes++) {
        generated_add(generated, place, trc_arena_format(generated->arena, "%s%s", prefix, *suffixes));
    }
}

static void generated_add_members(generated_t *generated, const char *prefix, const trc_declaration_t *declaration)
{
    trp_arena_t *arena = generated->arena;
    const trc_member_t *member = declaration->members;
    for (; member != nullptr; member = member->next) {
        const char *name = trc_arena_format(arena, "%s_%s", prefix, member->name.text);
        if (declaration->kind == TRC_ENUM) {
            generated_add(generated, member->name.place, trc_c_upper(arena, name));
        } else if (declaration->kind == TRC_SERVICE) {
            generated_add_all(generated, member->name.place, name, generated_method);
            generated_add(generated, member->name.place,
                          trc_arena_format(arena, "%s_serve_%s", prefix, member->name.text));
        } else if (member->type->form == TRC_FORM_MAP) {
            generated_add_all(generated, member->name.place, name, generated_map);
        }
    }
}

static void generated_add_contract(generated_t *generated, const trc_contract_t *contract)
{
    static const char *const *const suffixes[] = {generated_enum, generated_message, generated_message,
                                                  generated_service};

    const trc_declaration_t *at = contract->declarations;
    for (; at != nullptr; at = at->next) {
        const char *prefix = trc_c_name(generated->arena, at);
        const char *upper = trc_c_upper(generated->arena, prefix);
        generated_add_all(generated, at->name.place, prefix, suffixes[at->kind]);
        generated_add_members(generated, prefix, at);

        if (at->kind == TRC_ENUM) {
            generated_add(generated, at->name.place, trc_arena_format(generated->arena, "%s_NONE", upper));
        } else if (at->kind != TRC_SERVICE) {
            generated_add(generated, at->name.place, trc_arena_format(generated->arena, "%s_INIT", upper));
        }

        if (at->kind == TRC_ERROR) {
            generated_add_all(generated, at->name.place, prefix, generated_error);
            generated_add(generated, at->name.place, upper);
        }
    }
}

/* ---- comparing --------------------------------------------------------------------------------- */

static int generated_compare(const void *a, const void *b)
{
    const generated_name_t *x = a;
    const generated_name_t *y = b;
    int order = strcmp(x->text, y->text);
    if (order != 0) {
        return order;
    }
    if (x->place.source != y->place.source) {
        return strcmp(x->place.source->path, y->place.source->path);
    }
    return trc_compare(x->place.begin, y->place.begin);
}

/* One complaint for two things, however many of their names meet. */
static void generated_check_names(trc_session_t *session, const trc_contract_t *contract, const generated_t *generated)
{
    trc_place_t last = {};
    for (size_t i = 1; i < generated->len; i++) {
        const generated_name_t *a = &generated->names[i - 1];
        const generated_name_t *b = &generated->names[i];
        const generated_name_t *own = b->place.source == contract->source ? b : a;
        const generated_name_t *other = own == a ? b : a;

        const bool is_told = own->place.source == last.source && own->place.begin == last.begin;
        if (strcmp(a->text, b->text) != 0 || own->place.source != contract->source || is_told) {
            continue;
        }

        last = own->place;
        trc_report_error(&session->report, own->place, "this would be called `%s` in C, as another thing is",
                         own->text);
        trc_report_other(&session->report, other->place, "the other one is here");
        trc_report_hint(&session->report, "give one of them another name");
    }
}

/* A struct has `has_note` beside an optional `note`, and `list_len` beside a list. */
static void generated_check_struct(trc_session_t *session, const trc_declaration_t *message)
{
    for (const trc_member_t *field = message->members; field != nullptr; field = field->next) {
        trc_form_t form = field->type->form;
        if (form == TRC_FORM_PLAIN) {
            continue;
        }

        const char *side = nullptr;
        if (form == TRC_FORM_OPTIONAL) {
            side = trc_arena_format(&session->arena, "has_%s", field->name.text);
        } else {
            side = trc_arena_format(&session->arena, "%s_len", field->name.text);
        }

        const trc_member_t *other = trc_declaration_find(message, side);
        if (other != nullptr) {
            trc_report_error(&session->report, other->name.place, "the struct in C has a member `%s` already", side);
            trc_report_other(&session->report, field->name.place, "it belongs to this field");
        }
    }
}

/* ---- system headers ---------------------------------------------------------------------------- */

/* Whether the name is the include guard of one of the session's contracts. */
static bool generated_is_guard(trc_session_t *session, const char *name)
{
    if (strstr(name, "_TROUPE_H") == nullptr) {
        return false;
    }

    for (const trc_contract_t *at = session->contracts; at != nullptr; at = at->next) {
        if (at->name.text != nullptr && strcmp(name, trc_c_guard(&session->arena, at)) == 0) {
            return true;
        }
    }
    return false;
}

/* Refuses a type or an enum value that a header defines which the generated code itself includes. */
static void generated_check_included(trc_session_t *session, trc_place_t place, const char *name)
{
    if (trc_system_is_standard(name) || generated_is_guard(session, name)) {
        trc_report_error(&session->report, place, "the C name `%s` is taken by a header that the generated code needs",
                         name);
        trc_report_hint(&session->report, "choose another name");
    }
}

static void generated_check_declaration(trc_session_t *session, const trc_declaration_t *declaration)
{
    trp_arena_t *arena = &session->arena;
    const char *prefix = trc_c_name(arena, declaration);
    if (declaration->kind != TRC_SERVICE) {
        generated_check_included(session, declaration->name.place, trc_arena_format(arena, "%s_t", prefix));
    }

    for (const trc_member_t *at = declaration->members; at != nullptr; at = at->next) {
        const char *name = at->name.text;
        if (declaration->kind == TRC_ENUM) {
            generated_check_included(session, at->name.place,
                                     trc_c_upper(arena, trc_arena_format(arena, "%s_%s", prefix, name)));
        } else if (declaration->contract->importer == nullptr && trc_system_breaks_member(name)) {
            trc_report_error(&session->warnings, at->name.place, "a system header defines `%s` as a macro", name);
            trc_report_hint(&session->warnings, "a file that includes that header needs `#undef %s` to use this member",
                            name);
        }
    }
}

/* These names compile without the system header, so programs may rely on them. Hiding a macro would not help: after
 * the generated header, the name would silently have the system's value. */
static void generated_warn_system(trc_session_t *session, const trc_contract_t *contract, trp_arena_t *scratch)
{
    generated_t own = {.arena = scratch};
    generated_add_contract(&own, contract);
    for (const trc_declaration_t *at = contract->declarations; at != nullptr; at = at->next) {
        if (at->kind != TRC_SERVICE) {
            generated_add(&own, at->name.place, trc_c_name(scratch, at)); /* The tag. */
        }
    }

    for (size_t i = 0; i < own.len; i++) {
        if (trc_system_has_name(own.names[i].text)) {
            trc_report_error(&session->warnings, own.names[i].place, "a system header also defines the C name `%s`",
                             own.names[i].text);
            trc_report_hint(&session->warnings, "choose another name, or include that header and "
                                                "the generated one in separate files");
        }
    }
}

void trc_check_generated(trc_session_t *session, const trc_contract_t *contract)
{
    /* The gathered names are not needed afterwards. */
    trp_arena_t scratch = TRP_ARENA_INIT;
    generated_t generated = {.arena = &scratch};
    for (const trc_contract_t *at = session->contracts; at != nullptr; at = at->next) {
        if (at->is_whole || at == contract) {
            generated_add_contract(&generated, at);
        }
    }

    if (generated.len > 0) {
        qsort(generated.names, generated.len, sizeof(generated_name_t), generated_compare);
    }
    generated_check_names(session, contract, &generated);
    if (contract->importer == nullptr) { /* An import gets its warnings when it is compiled itself. */
        generated_warn_system(session, contract, &scratch);
    }
    trp_arena_fini(&scratch);

    for (const trc_declaration_t *at = contract->declarations; at != nullptr; at = at->next) {
        generated_check_declaration(session, at);
        if (trc_declaration_has_fields(at)) {
            generated_check_struct(session, at);
        }
    }
}
