/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "gateway/session/attributes.h"

#include <string.h>

#include "actor/api/runtime.h"

struct trp_attribute_value {
    trp_attribute_value_t *next;
    const troupe_attribute_t *attribute;
    unsigned char bytes[];
};

static_assert(offsetof(trp_attribute_value_t, bytes) % 16 == 0, "a value is 16-byte aligned");

static uint32_t value_class(const troupe_attribute_t *attribute)
{
    return trp_pool_class(sizeof(trp_attribute_value_t) + attribute->value_size);
}

static troupe_err_t value_create(trp_attribute_value_t **values, trp_pool_t *pool, const troupe_attribute_t *attribute,
                                 void **ret_value)
{
    trp_attribute_value_t *value = trp_pool_take(pool, value_class(attribute), false);
    if (value == nullptr) {
        return TROUPE_EOVERLOAD;
    }

    value->attribute = attribute;
    value->next = *values;
    memset(value->bytes, 0, attribute->value_size);
    *values = value;
    *ret_value = value->bytes;
    return TROUPE_OK;
}

troupe_err_t trp_attributes_get(trp_attribute_value_t **values, trp_pool_t *pool, const troupe_attribute_t *attribute,
                                void **ret_value)
{
    uint32_t len = 0;
    for (trp_attribute_value_t *value = *values; value != nullptr; value = value->next) {
        if (value->attribute == attribute) {
            *ret_value = value->bytes;
            return TROUPE_OK;
        }
        len++;
    }

    const trp_caller_t caller = {.call = "troupe_attribute_*", .runtime = nullptr};
    TRP_REFUSE_IF(caller, attribute->value_size == 0 || attribute->value_size > TROUPE_ATTRIBUTE_SIZE_MAX,
                  "attribute.value_size must be 1 to 4,096");

    if (len >= TROUPE_ATTRIBUTES_MAX) {
        return TROUPE_EFULL;
    }
    return value_create(values, pool, attribute, ret_value);
}

void trp_attributes_end(trp_attribute_value_t **values, trp_pool_t *pool)
{
    while (*values != nullptr) {
        trp_attribute_value_t *value = *values;
        *values = value->next;
        if (value->attribute->end != nullptr) {
            value->attribute->end(value->bytes);
        }
        trp_pool_put(pool, value_class(value->attribute), value);
    }
}
