/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "out.h"

#include <errno.h>
#include <stdarg.h>
#include <string.h>

#include "base/memory.h"
#include "base/text.h"
#include "session.h"

void trc_out_init(trc_out_t *out)
{
    trp_buf_init(&out->buf, TRC_OUT_SIZE_MAX);
}

void trc_out_fini(trc_out_t *out)
{
    trp_buf_fini(&out->buf);
}

void trc_out_put_bytes(trc_out_t *out, const char *text, size_t size)
{
    if (trp_buf_append(&out->buf, text, size) != TROUPE_OK) {
        trc_session_die("out of memory");
    }
}

void trc_out_put(trc_out_t *out, const char *text)
{
    trc_out_put_bytes(out, text, strlen(text));
}

void trc_out_format(trc_out_t *out, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    va_list again;
    va_copy(again, args);

    int size = vsnprintf(nullptr, 0, format, args);
    if (size < 0 || trp_buf_reserve(&out->buf, (size_t)size + 1) != TROUPE_OK) {
        trc_session_die("out of memory");
    }

    (void)vsnprintf((char *)out->buf.data + out->buf.size, (size_t)size + 1, format, again);
    out->buf.size += (size_t)size;

    va_end(again);
    va_end(args);
}

/* ---- files ------------------------------------------------------------------------------------- */

static bool out_is_saved(const trc_out_t *out, const char *path)
{
    FILE *file = fopen(path, "re");
    if (file == nullptr) {
        return false;
    }

    char *old = trp_alloc(out->buf.size + 1);
    bool is_same = old != nullptr && fread(old, 1, out->buf.size + 1, file) == out->buf.size &&
                   memcmp(old, out->buf.data, out->buf.size) == 0;
    trp_free(old);
    (void)fclose(file);
    return is_same;
}

const char *trc_out_save(const trc_out_t *out, const char *path)
{
    if (out->buf.size > 0 && out_is_saved(out, path)) {
        return nullptr;
    }

    FILE *file = fopen(path, "we");
    if (file == nullptr) {
        return trp_text_of_errno(errno);
    }

    bool is_written = fwrite(out->buf.data, 1, out->buf.size, file) == out->buf.size;
    int number = errno;
    if (fclose(file) != 0 && is_written) {
        is_written = false;
        number = errno;
    }

    if (is_written) {
        return nullptr;
    }
    return trp_text_of_errno(number);
}
