/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Shared bodies for the objects that are sent with TROUPE_SIZE_OBJECT. Thread rule: any. */

#ifndef TROUPE_ACTOR_API_OBJECT_H
#define TROUPE_ACTOR_API_OBJECT_H

#include <troupe/object.h>

#include "actor/api/send.h"

/* A body with a copy of the object, and with the encoded headers. ETYPE, EINVAL, ETOOBIG, EOVERLOAD, and the errors of
 * the type's codec. */
troupe_err_t trp_object_copy(trp_runtime_t *runtime, troupe_type_t type, const void *object,
                             trp_view_t headers, trp_body_t **ret_body);

/* The same on the sender's dispatcher. After an error, the message counts as made and dropped. */
troupe_err_t trp_send_copy_object(trp_dispatcher_t *d, const trp_letter_spec_t *spec,
                                  trp_view_t headers, trp_body_t **ret_body);

/* Decodes the bytes of an object type, and keeps their headers. Replaces `*body` by the result, or by NULL after an
 * error. */
troupe_err_t trp_object_from_bytes(trp_runtime_t *runtime, trp_body_t **body);

#endif
