/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Gives each record of a RELAY frame to the part that handles it.
 *
 * Thread rule: the link thread. */

#ifndef TROUPE_LINK_RELAY_RECORDS_H
#define TROUPE_LINK_RELAY_RECORDS_H

#include "net/link/state.h"

/* `from` has a session, on whose `lane` the frame has come. An error must end that session. */
troupe_err_t trp_records_receive(trp_link_t *link, trp_peer_t *from, trp_lane_t lane,
                                 trp_view_t frame);

#endif
