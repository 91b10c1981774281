/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Types, and what methods take and give. */

#include "build.h"

/* ---- types ------------------------------------------------------------------------------------- */

static trc_type_t *type_make(trc_parser_t *parser, trc_form_t form, trc_place_t place)
{
    trc_type_t *type = trc_arena_take(&parser->session->arena, sizeof(*type));
    type->form = form;
    type->place = place;
    return type;
}

trc_type_t *trc_build_type(trc_parser_t *parser, trc_place_t place, trc_path_t path, trc_number_t limit)
{
    trc_type_t *type = type_make(parser, TRC_FORM_PLAIN, place);
    type->path = path;
    type->limit = limit;
    return type;
}

trc_type_t *trc_build_optional(trc_parser_t *parser, trc_place_t place, trc_type_t *inner)
{
    /* Refused here, as nothing else bounds how many there may be. */
    if (inner->form == TRC_FORM_OPTIONAL) {
        trc_report_error(&parser->session->report, place, "one `?` is enough");
        return inner;
    }

    trc_type_t *type = type_make(parser, TRC_FORM_OPTIONAL, place);
    type->inner = inner;
    return type;
}

trc_type_t *trc_build_list(trc_parser_t *parser, trc_place_t place, trc_type_t *inner, trc_number_t limit)
{
    trc_type_t *type = type_make(parser, TRC_FORM_LIST, place);
    type->inner = inner;
    type->limit = limit;
    return type;
}

trc_type_t *trc_build_map(trc_parser_t *parser, trc_place_t place, trc_type_t *key, trc_type_t *inner,
                          trc_number_t limit)
{
    trc_type_t *type = type_make(parser, TRC_FORM_MAP, place);
    type->key = key;
    type->inner = inner;
    type->limit = limit;
    return type;
}

/* ---- methods ----------------------------------------------------------------------------------- */

trc_method_t *trc_build_result(trc_parser_t *parser, const trc_path_t *output, bool is_stream)
{
    trc_method_t *method = trc_arena_take(&parser->session->arena, sizeof(*method));
    if (output != nullptr) {
        method->output = trc_build_path(parser, *output);
    }
    method->is_stream = is_stream;
    return method;
}

trc_method_t *trc_build_clauses(trc_parser_t *parser)
{
    return trc_build_result(parser, nullptr, false);
}

trc_method_t *trc_build_method(trc_method_t *clauses, const trc_method_t *result, trc_path_t *input)
{
    clauses->input = input;
    if (result != nullptr) {
        clauses->output = result->output;
        clauses->is_stream = result->is_stream;
    }
    return clauses;
}

trc_raised_t *trc_build_raised(trc_parser_t *parser, trc_raised_t *list, trc_path_t path)
{
    trc_raised_t *raised = trc_arena_take(&parser->session->arena, sizeof(*raised));
    raised->path = path;

    size_t len = 0;
    trc_raised_t *last = nullptr;
    for (trc_raised_t *item = list; item != nullptr; item = item->next) {
        last = item;
        len++;
    }

    if (len == TRC_RAISED_MAX) {
        trc_report_error(&parser->session->report, path.name.place, "a method raises at most %u errors",
                         TRC_RAISED_MAX);
        return list;
    }

    if (last == nullptr) {
        return raised;
    }
    last->next = raised;
    return list;
}
