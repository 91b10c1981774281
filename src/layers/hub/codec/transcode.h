/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Converts between MessagePack and JSON at the socket. The hub uses only JSON internally, so handlers, histories and
 * backplanes need not know a client's encoding.
 *
 * Thread rule: pure. */

#ifndef TROUPE_HUB_CODEC_TRANSCODE_H
#define TROUPE_HUB_CODEC_TRANSCODE_H

#include "hub/codec/json.h"

/* Both append one envelope to `out`, and leave the partial output there after an error. The JSON is UTF-8. EBODY:
 * the input is not one value that both formats can represent; ETOOBIG, ENOMEM. */
troupe_err_t trp_hub_json_from_msgpack(trp_view_t packed, trp_buf_t *out);
troupe_err_t trp_hub_msgpack_from_json(troupe_text_t json, trp_buf_t *out);

#endif
