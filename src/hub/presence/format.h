/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The forms in which presence is told: JSON for clients (docs/hub-protocol.md), structs for the
 * program. Thread rule: pure. */

#ifndef TROUPE_HUB_PRESENCE_FORMAT_H
#define TROUPE_HUB_PRESENCE_FORMAT_H

#include "base/buf.h"
#include "hub/presence/table.h"

#define TRP_PRESENCE_ACTION "@presence"

/* Appends the data of an event. Errors of trp_buf_append. */
troupe_err_t trp_presence_write_event(trp_buf_t *out, bool is_join, const trp_stay_t *stay);

/* Appends that of an answer, with as many members as keep `out` within `size_max`; the asker, who
 * is one, comes first in any case. Errors of trp_buf_append. */
troupe_err_t trp_presence_write_list(trp_buf_t *out, const trp_presence_entry_t *asker,
                                     size_t size_max);

troupe_hub_name_t trp_presence_name(troupe_text_t text);
troupe_hub_member_t trp_presence_member(trp_stay_t stay);

#endif
