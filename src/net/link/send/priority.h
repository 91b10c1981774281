/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Publishes to priority topics. They take the control lane, where they wait neither for credit nor behind the frames
 * of a flood. A dispatcher collects them in a frame of its own, which leaves as soon as the callback has returned.
 *
 * These frames overtake the ordinary lane's definitions. So each publish defines its names under two numbers that
 * the ordinary lane never uses, and types are defined once more.
 *
 * Thread rule: the owner dispatcher. */

#ifndef TROUPE_LINK_SEND_PRIORITY_H
#define TROUPE_LINK_SEND_PRIORITY_H

#include "net/link/send/batcher.h"

/* Writes a topic envelope with its definitions. Returns TROUPE_DROP_LEN on success. */
troupe_drop_t trp_priority_write(trp_batcher_t *batcher, trp_out_t *out, const trp_link_publish_t *publish,
                                 trp_envelope_t *envelope, trp_view_t body);

#endif
