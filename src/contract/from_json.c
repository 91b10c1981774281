/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* From JSON to a packed message. */

#include "contract/from_json.h"

#include "contract/value.h"

bool trp_from_json_is_older(const troupe_layout_t *layout, const troupe_layout_t *other)
{
    if (layout->revision != other->revision) {
        return layout->revision < other->revision;
    }
    if (layout->field_len != other->field_len) {
        return layout->field_len < other->field_len;
    }
    return layout->hash < other->hash;
}

static troupe_err_t from_json_write(const troupe_layout_t *layout, const void *message, troupe_memory_t *memory,
                                    troupe_problem_t *problem, trp_view_t *ret_packed)
{
    size_t size = 0;
    void *packed = nullptr;
    TROUPE_TRY(troupe_layout_pack(layout, message, nullptr, 0, &size, problem));
    TROUPE_TRY(troupe_memory_take(memory, size, &packed));
    TROUPE_TRY(troupe_layout_pack(layout, message, packed, size, &size, problem));

    *ret_packed = trp_view_make(packed, size);
    return TROUPE_OK;
}

troupe_err_t trp_from_json_pack(const troupe_layout_t *layout, trp_view_t json, troupe_memory_t *memory,
                                troupe_problem_t *problem, trp_view_t *ret_packed)
{
    void *message = nullptr;
    problem->text[0] = '\0';
    troupe_memory_free(memory);
    TROUPE_TRY(troupe_memory_take(memory, layout->size, &message));
    TROUPE_TRY(trp_layout_read_json(layout, json, true, memory, message, problem));

    /* An unknown value of an enum cannot be packed, and the reader has the better text for it. */
    troupe_problem_t later;
    troupe_problem_t *target = problem->text[0] == '\0' ? problem : &later;
    return from_json_write(layout, message, memory, target, ret_packed);
}
