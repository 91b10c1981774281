/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "base/label.h"

#include <string.h>

#include "base/hash.h"
#include "base/text.h"

constexpr size_t LABEL_HEAD_SIZE = 84;
constexpr size_t LABEL_TAIL_SIZE = 60;
constexpr size_t LABEL_PIECE_SIZE = 5; /* One character or one escape, with a zero. */

static_assert(LABEL_HEAD_SIZE + LABEL_TAIL_SIZE + sizeof("... #01234567") <= TRP_LABEL_SIZE, "a shortened label fits");

/* Decodes one percent-encoded character. Returns its size, or 0 if the text begins with none that may be decoded. */
static size_t label_decode(trp_view_t text, char piece[LABEL_PIECE_SIZE])
{
    size_t len = 0;
    while (len < LABEL_PIECE_SIZE - 1 && text.size >= 3 * (len + 1)) {
        const char *encoded = (const char *)text.data + 3 * len;
        size_t decoded_size = 0;
        if (encoded[0] != '%' || trp_text_percent_decode(encoded, 3, piece + len, 1, &decoded_size) != TROUPE_OK) {
            break;
        }
        len++;
    }

    /* These characters have a meaning in a path, a selection or a label, or would split a table's cell. */
    const size_t size = trp_text_printable_size(piece, len);
    if (size == 1 && strchr("/%*?\\ ", piece[0]) != nullptr) {
        return 0;
    }
    return size;
}

/* Takes the next character off `rest`, and writes how it is shown. Returns the size of that. */
static size_t label_take(trp_view_t *rest, bool is_path, char piece[LABEL_PIECE_SIZE])
{
    size_t size = 0;
    size_t taken = 0;
    if (is_path) {
        size = label_decode(*rest, piece);
        taken = 3 * size;
    }

    if (size == 0) {
        size = trp_text_printable_size((const char *)rest->data, rest->size);
        taken = size;
        memcpy(piece, rest->data, size);
    }

    if (size == 0) {
        size = trp_text_format(piece, LABEL_PIECE_SIZE, "\\x%02x", rest->data[0]);
        taken = 1;
    }

    *rest = trp_view_make(rest->data + taken, rest->size - taken);
    return size;
}

static const char *label_write(char out[TRP_LABEL_SIZE], trp_view_t name, bool is_path)
{
    char piece[LABEL_PIECE_SIZE] = "";
    size_t whole_size = 0;
    for (trp_view_t rest = name; rest.size > 0;) {
        whole_size += label_take(&rest, is_path, piece);
    }

    const bool fits = whole_size < TRP_LABEL_SIZE;
    bool has_mark = false;
    size_t used = 0;
    size_t at = 0;
    for (trp_view_t rest = name; rest.size > 0;) {
        const size_t size = label_take(&rest, is_path, piece);
        if (fits || at + size <= LABEL_HEAD_SIZE || whole_size - at <= LABEL_TAIL_SIZE) {
            memcpy(out + used, piece, size);
            used += size;
        } else if (!has_mark) {
            used += trp_text_copy(out + used, TRP_LABEL_SIZE - used, "...");
            has_mark = true;
        }
        at += size;
    }

    out[used] = '\0';
    if (!fits) {
        (void)trp_text_format(out + used, TRP_LABEL_SIZE - used, " #%08x",
                              (uint32_t)trp_hash_bytes(name.data, name.size, 0));
    }
    return out;
}

const char *trp_label_of_name(char out[TRP_LABEL_SIZE], trp_view_t name)
{
    return label_write(out, name, false);
}

const char *trp_label_of_path(char out[TRP_LABEL_SIZE], const char *path)
{
    return label_write(out, trp_view_from_string(path), true);
}
