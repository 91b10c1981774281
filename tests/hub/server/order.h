/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Members of the JSON objects in which scripts say what they want. Thread rule: any thread. */

#ifndef TROUPE_TESTS_HUBGATE_ORDER_H
#define TROUPE_TESTS_HUBGATE_ORDER_H

#include <cjson/cJSON.h>

#include <troupe/hub.h>

/* Lies in the order, with a zero behind it; `data` is NULL if there is none. */
static inline troupe_text_t order_text(const cJSON *order, const char *name)
{
    return troupe_text_from(cJSON_GetStringValue(cJSON_GetObjectItem(order, name)));
}

static inline uint32_t order_number(const cJSON *order, const char *name, uint32_t otherwise)
{
    const cJSON *item = cJSON_GetObjectItem(order, name);
    return cJSON_IsNumber(item) ? (uint32_t)item->valueint : otherwise;
}

/* Returns how many there are. */
static inline size_t order_groups(const cJSON *order,
                                  troupe_text_t ret_groups[TROUPE_HUB_GROUPS_MAX])
{
    const cJSON *item = cJSON_GetArrayItem(cJSON_GetObjectItem(order, "groups"), 0);
    size_t len = 0;
    for (; item != NULL && len < TROUPE_HUB_GROUPS_MAX; item = item->next) {
        ret_groups[len++] = troupe_text_from(item->valuestring);
    }
    return len;
}

#endif
