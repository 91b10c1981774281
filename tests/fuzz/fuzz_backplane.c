/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Envelopes of backplanes: what is taken is a cast that the hub can unpack, and is the same when it
 * is written and read again. */

/* Must reach: trp_bridge_envelope_read read_groups read_except trp_hub_broadcast_unpack trp_bridge_envelope_write */

#include "base/assert.h"
#include "hub/backplane/bridge_envelope.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static bool read_packed(trp_view_t envelope, trp_buf_t *packed)
{
    static trp_bridge_names_t names;
    trp_hub_broadcast_t cast;
    return trp_bridge_envelope_read(trp_hub_text(envelope), &names, &cast) == NULL &&
           trp_hub_broadcast_pack(&cast, packed) == TROUPE_OK;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    TRP_CLEANUP(trp_buf_fini) trp_buf_t first = {.limit = SIZE_MAX};
    TRP_CLEANUP(trp_buf_fini) trp_buf_t written = {.limit = SIZE_MAX};
    TRP_CLEANUP(trp_buf_fini) trp_buf_t second = {.limit = SIZE_MAX};
    if (!read_packed(trp_view_make(data, size), &first)) {
        return 0;
    }
    const trp_bridge_head_t head = trp_bridge_head_of(size);
    trp_hub_names_t names;
    trp_hub_broadcast_t cast;
    const bool is_back = trp_hub_broadcast_unpack(trp_buf_view(&first), &names, &cast) &&
                         trp_bridge_envelope_write(&head, &cast, false, &written) == TROUPE_OK &&
                         read_packed(trp_buf_view(&written), &second);
    TRP_ASSERT(is_back);
    TRP_ASSERT(trp_bridge_envelope_has_head(trp_hub_text(trp_buf_view(&written)), &head));
    TRP_ASSERT(trp_view_equal(trp_buf_view(&first), trp_buf_view(&second)));
    return 0;
}
