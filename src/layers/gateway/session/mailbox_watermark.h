/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The mailbox level at which a session stops reading. Other senders fill the mailbox too:
 *
 *     mail:  0 ............... the mark ............... the bound
 *            frames go in      they wait outside        all messages are dropped
 *
 * A stream must not lose frames, so the level is checked before each one.
 * Thread rule: the actor's dispatcher. */

#ifndef TROUPE_GATEWAY_SESSION_MAILBOX_WATERMARK_H
#define TROUPE_GATEWAY_SESSION_MAILBOX_WATERMARK_H

#include <stddef.h>
#include <stdint.h>

#include "actor/api/mailbox.h"

typedef struct trp_mail_mark {
    uint32_t len;
    size_t size;
} trp_mail_mark_t;

/* Stashed frames count. Stashed messages of others do not, because they may be waiting for the client's next frame. */
static inline bool trp_mail_mark_is_reached(const trp_mail_mark_t *mark, const troupe_actor_t *cell)
{
    const trp_mailbox_bounds_t *bounds = (const void *)cell->extra;
    if (bounds == nullptr) {
        return cell->mail_len >= mark->len || cell->mail_size >= mark->size;
    }
    return cell->mail_len + bounds->stashed_frames >= mark->len ||
           cell->mail_size + bounds->stashed_frames_size >= mark->size;
}

/* Whether another frame fits. The stash can fill the mailbox below the mark; only actors with `extra` have one. */
static inline bool trp_mail_mark_has_space(const trp_mail_mark_t *mark, const troupe_actor_t *cell)
{
    return !trp_mail_mark_is_reached(mark, cell) && (cell->extra == nullptr || !trp_mailbox_is_full(cell));
}

/* Whether reading may resume. An empty mailbox is best, because frames are then handled inline. Other senders may
 * keep it from emptying, so reading also resumes when the next message is not a frame. */
static inline bool trp_mail_mark_has_eased(const trp_mail_mark_t *mark, const troupe_actor_t *cell)
{
    return (cell->head == nullptr || (cell->head->flags & TRP_MESSAGE_FRAME) == 0) &&
           !trp_mail_mark_is_reached(mark, cell);
}

#endif
