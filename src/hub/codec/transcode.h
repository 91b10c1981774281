/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Between MessagePack and JSON. The hub has one form of values within, so that handlers, histories
 * and backplanes need not know what each client speaks: who speaks MessagePack is translated at the
 * door.
 *
 * Thread rule: pure. */

#ifndef TROUPE_HUB_CODEC_TRANSCODE_H
#define TROUPE_HUB_CODEC_TRANSCODE_H

#include "hub/codec/json.h"

/* Both append one envelope to `out`. EBODY: it is not one value that both can say; ETOOBIG, ENOMEM.
 * What was before the fault is there all the same. The JSON that is read is UTF-8, and so is that
 * which is written. */
troupe_err_t trp_hub_json_from_msgpack(trp_view_t packed, trp_buf_t *out);
troupe_err_t trp_hub_msgpack_from_json(troupe_text_t json, trp_buf_t *out);

#endif
