/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Images that were copied: all their pointers are off by the same. */

#include <string.h>

#include "contract/flat_copy.h"
#include "contract/value.h"

static void relocate_message(const troupe_layout_t *layout, char *message, uint64_t by);

/* Returns where it points to now. */
static char *relocate_pointer(char *at, uint64_t by)
{
    uint64_t address = trp_value_u64(at) + by;
    memcpy(at, &address, sizeof(address));
    return (char *)(uintptr_t)address;
}

static void relocate_value(const troupe_layout_type_t *type, char *at, uint64_t by)
{
    if (type->value == TROUPE_VALUE_MESSAGE) {
        relocate_message(type->message, at, by);
    } else if ((type->value == TROUPE_VALUE_TEXT || type->value == TROUPE_VALUE_BYTES) &&
               trp_value_text(at).size > 0) {
        (void)relocate_pointer(at, by);
    }
}

static void relocate_elements(const troupe_layout_field_t *field, char *message, uint64_t by)
{
    uint32_t len = trp_field_len(field, message);
    char *element = relocate_pointer(message + field->offset, by);
    if (!trp_value_points(field->type.value) &&
        (field->key == NULL || !trp_value_points(field->key->value))) {
        return;
    }
    for (uint32_t i = 0; i < len; i++, element += field->element_size) {
        if (field->form == TROUPE_FORM_MAP) {
            relocate_value(field->key, element, by);
        }
        relocate_value(&field->type, element + field->value_offset, by);
    }
}

static void relocate_field(const troupe_layout_field_t *field, char *message, uint64_t by)
{
    if (!trp_field_is_there(field, message)) {
        return;
    }
    if (field->form == TROUPE_FORM_LIST || field->form == TROUPE_FORM_MAP) {
        relocate_elements(field, message, by);
    } else if (field->form == TROUPE_FORM_OPTIONAL && field->type.value == TROUPE_VALUE_MESSAGE) {
        relocate_message(field->type.message, relocate_pointer(message + field->offset, by), by);
    } else {
        relocate_value(&field->type, message + field->offset, by);
    }
}

/* As deep as the image was made: within TROUPE_LAYOUT_DEPTH_MAX. */
static void relocate_message(const troupe_layout_t *layout, char *message, uint64_t by)
{
    const troupe_layout_field_t *end = trp_layout_end(layout);
    for (const troupe_layout_field_t *field = layout->fields; field != end; field++) {
        if (field->form != TROUPE_FORM_PLAIN || trp_value_points(field->type.value)) {
            relocate_field(field, message, by);
        }
    }
}

void trp_layout_image_moved(const troupe_layout_t *layout, void *image, uint64_t from)
{
    uint64_t by = (uint64_t)(uintptr_t)image - from;
    if (by != 0) {
        relocate_message(layout, image, by);
    }
}
