/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "model.h"

#include <stdlib.h>
#include <string.h>

const char *trc_kind_name(trc_declaration_kind_t kind)
{
    static const char *const names[] = {"enum", "message", "error", "service"};
    return names[kind];
}

trc_declaration_t *trc_contract_find(const trc_contract_t *contract, const char *name)
{
    trc_declaration_t *declaration = contract->declarations;
    while (declaration != nullptr && strcmp(declaration->name.text, name) != 0) {
        declaration = declaration->next;
    }
    return declaration;
}

trc_member_t *trc_declaration_find(const trc_declaration_t *declaration, const char *name)
{
    trc_member_t *member = declaration->members;
    while (member != nullptr && strcmp(member->name.text, name) != 0) {
        member = member->next;
    }
    return member;
}

static int member_compare(const void *a, const void *b)
{
    const trc_member_t *x = *(const trc_member_t *const *)a;
    const trc_member_t *y = *(const trc_member_t *const *)b;
    return trc_compare(x->number.value, y->number.value);
}

const trc_member_t **trc_members_sorted(trp_arena_t *arena, const trc_member_t *members, size_t *ret_len)
{
    size_t len = 0;
    for (const trc_member_t *member = members; member != nullptr; member = member->next) {
        len += 1;
    }

    const trc_member_t **sorted = trc_arena_take(arena, (len + 1) * sizeof(const trc_member_t *));
    for (size_t i = 0; i < len; i++) {
        sorted[i] = members;
        members = members->next;
    }

    qsort(sorted, len, sizeof(const trc_member_t *), member_compare);
    *ret_len = len;
    return sorted;
}
