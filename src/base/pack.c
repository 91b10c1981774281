/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* msgpack-c's packer, writing into a buffer. Its results repeat `err`, so they are dropped. */

#include "base/pack.h"

#include <msgpack/pack.h>

void trp_pack_raw(trp_pack_t *pack, const void *data, size_t size)
{
    if (pack->err == TROUPE_OK) {
        pack->err = trp_buf_append(pack->out, data, size);
    }
}

static int pack_write(void *context, const char *data, size_t size)
{
    trp_pack_t *pack = context;
    trp_pack_raw(pack, data, size);
    return pack->err == TROUPE_OK ? 0 : -1;
}

#define PACK_PACKER(pack) (&(msgpack_packer){.data = (pack), .callback = pack_write})

void trp_pack_array(trp_pack_t *pack, size_t len)
{
    (void)msgpack_pack_array(PACK_PACKER(pack), len);
}

void trp_pack_map(trp_pack_t *pack, size_t len)
{
    (void)msgpack_pack_map(PACK_PACKER(pack), len);
}

void trp_pack_nil(trp_pack_t *pack)
{
    (void)msgpack_pack_nil(PACK_PACKER(pack));
}

void trp_pack_bool(trp_pack_t *pack, bool value)
{
    if (value) {
        (void)msgpack_pack_true(PACK_PACKER(pack));
    } else {
        (void)msgpack_pack_false(PACK_PACKER(pack));
    }
}

void trp_pack_u64(trp_pack_t *pack, uint64_t value)
{
    (void)msgpack_pack_uint64(PACK_PACKER(pack), value);
}

void trp_pack_u64s(trp_pack_t *pack, const uint64_t *values, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        trp_pack_u64(pack, values[i]);
    }
}

void trp_pack_text(trp_pack_t *pack, trp_view_t text)
{
    (void)msgpack_pack_str(PACK_PACKER(pack), text.size);
    trp_pack_raw(pack, text.data, text.size);
}

void trp_pack_bytes(trp_pack_t *pack, trp_view_t bytes)
{
    (void)msgpack_pack_bin(PACK_PACKER(pack), bytes.size);
    trp_pack_raw(pack, bytes.data, bytes.size);
}
