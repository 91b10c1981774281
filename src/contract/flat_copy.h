/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Images: a message with all that it points to, in one piece of memory.
 *
 *     | struct | elements | text | text | struct | text | ...
 *
 * It may be copied elsewhere as bytes; whoever reads it there puts its pointers right. Texts without a byte lie
 * in no image.
 *
 * Thread rule: pure, on the caller's memory. */

#ifndef TROUPE_CONTRACT_FLAT_COPY_H
#define TROUPE_CONTRACT_FLAT_COPY_H

#include <stdbool.h>

#include <troupe/layout.h>

#define TRP_FLAT_ALIGN                                                                             \
    8u /* Of images, and of structs and elements in them: no member needs more. */

/* Bytes of the message's image; 0: it has more levels than TROUPE_LAYOUT_DEPTH_MAX. */
size_t trp_layout_image_size(const troupe_layout_t *layout, const void *message);

/* Makes the image in `room`, which is aligned and has that size. The message is then at its beginning. */
void trp_layout_image(const troupe_layout_t *layout, const void *message, void *room);

/* The same for a message that may be anything, in room that may be too small: false, if another node would refuse the
 * message, packed; else its size, and if that is within the capacity, the image. */
bool trp_layout_image_checked(const troupe_layout_t *layout, const void *message, void *room,
                              size_t capacity, size_t *ret_size);

/* Puts the pointers of an image right that has come to `image` from another place, where it began at that address. */
void trp_layout_image_moved(const troupe_layout_t *layout, void *image, uint64_t from);

#endif
