/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* References as text: "#", 16 hexadecimal digits of the node, ".", 16 of the id. */

#include <troupe/actor.h>

#include <inttypes.h>

#include "base/assert.h"
#include "base/text.h"

constexpr int REF_DIGITS = 16;
constexpr int REF_DOT = 1 + REF_DIGITS;
constexpr int REF_END = REF_DOT + 1 + REF_DIGITS;

static_assert(REF_END + 1 <= TROUPE_REF_TEXT_SIZE, "a reference's text must fit");

const char *troupe_ref_format(troupe_ref_t ref, char text[TROUPE_REF_TEXT_SIZE])
{
    TRP_ASSERT(text != nullptr);
    (void)trp_text_format(text, TROUPE_REF_TEXT_SIZE, "#%016" PRIx64 ".%016" PRIx64, ref.node, ref.id);
    return text;
}

troupe_err_t troupe_ref_parse(const char *text, troupe_ref_t *ret_ref)
{
    if (text == nullptr || ret_ref == nullptr || text[0] != '#') {
        return TROUPE_EINVAL;
    }

    troupe_ref_t ref = {.node = 0, .id = 0};
    if (!trp_text_parse_hex(text + 1, REF_DIGITS, &ref.node) || text[REF_DOT] != '.') {
        return TROUPE_EINVAL;
    }
    if (!trp_text_parse_hex(text + REF_DOT + 1, REF_DIGITS, &ref.id) || text[REF_END] != '\0') {
        return TROUPE_EINVAL;
    }
    if (ref.node == 0 && ref.id != 0) {
        return TROUPE_EINVAL;
    }

    *ret_ref = ref;
    return TROUPE_OK;
}
