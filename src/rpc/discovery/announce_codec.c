/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "rpc/discovery/announce_codec.h"

#include <string.h>

#include <troupe/service.h>

#include "base/assert.h"
#include "base/memory.h"
#include "rpc/frame.h"

#define ANNOUNCEMENT_HEAD_SIZE 8u
#define ANNOUNCEMENT_ITEM_SIZE 20u /* Without the name. */

static uint8_t *announcement_put_item(uint8_t *out, const trp_servant_info_t *info)
{
    size_t size = strlen(info->name);
    trp_store_le64(out, info->contract);
    trp_store_le64(out + 8, info->servant.id);
    out[16] = info->instances;
    out[17] = 0;
    trp_store_le16(out + 18, (uint16_t)size);
    memcpy(out + ANNOUNCEMENT_ITEM_SIZE, info->name, size);
    return out + ANNOUNCEMENT_ITEM_SIZE + size;
}

uint8_t *trp_announcement_write(const trp_announcement_t *offer, size_t *ret_size)
{
    size_t size = ANNOUNCEMENT_HEAD_SIZE;
    for (uint32_t i = 0; i < offer->len; i++) {
        size += ANNOUNCEMENT_ITEM_SIZE + strlen(offer->servants[i].name);
    }
    uint8_t *data = trp_alloc(size);
    if (data == NULL) {
        return NULL;
    }
    memset(data, 0, ANNOUNCEMENT_HEAD_SIZE);
    data[0] = TRP_ANNOUNCE_SERVES;
    data[1] = offer->flags;
    trp_store_le32(data + 4, offer->len);
    uint8_t *at = data + ANNOUNCEMENT_HEAD_SIZE;
    for (uint32_t i = 0; i < offer->len; i++) {
        at = announcement_put_item(at, &offer->servants[i]);
    }
    TRP_ASSERT(at == data + size);
    *ret_size = size;
    return data;
}

static troupe_err_t announcement_read_item(trp_view_t *data, uint64_t uid,
                                           trp_servant_info_t *ret_info)
{
    const uint8_t *item = NULL;
    const uint8_t *name = NULL;
    troupe_err_t err = trp_view_take(data, ANNOUNCEMENT_ITEM_SIZE, &item);
    size_t size = err == TROUPE_OK ? trp_load_le16(item + 18) : 0;
    if (err != TROUPE_OK || size == 0 || size > TRP_SERVICE_DIRECTORY_NAME_SIZE_MAX ||
        trp_view_take(data, size, &name) != TROUPE_OK || memchr(name, '\0', size) != NULL ||
        item[16] > TROUPE_INSTANCE_KEY) {
        return TROUPE_EPROTOCOL;
    }
    memset(ret_info, 0, sizeof(*ret_info));
    ret_info->contract = trp_load_le64(item);
    ret_info->servant = (troupe_ref_t){uid, trp_load_le64(item + 8)};
    ret_info->instances = item[16];
    ret_info->is_reachable = true;
    memcpy(ret_info->name, name, size);
    return TROUPE_OK;
}

troupe_err_t trp_announcement_read(trp_view_t data, uint64_t uid, trp_announcement_t *ret_offer)
{
    const uint8_t *head = NULL;
    if (trp_view_take(&data, ANNOUNCEMENT_HEAD_SIZE, &head) != TROUPE_OK) {
        return TROUPE_EPROTOCOL;
    }
    const uint32_t len = trp_load_le32(head + 4);
    if (len > TRP_ANNOUNCEMENT_LEN_MAX || len > data.size / ANNOUNCEMENT_ITEM_SIZE) {
        return TROUPE_EPROTOCOL;
    }
    trp_servant_info_t *servants = trp_calloc(len + 1u, sizeof(*servants));
    troupe_err_t err = servants != NULL ? TROUPE_OK : TROUPE_ENOMEM;
    for (uint32_t i = 0; i < len && err == TROUPE_OK; i++) {
        err = announcement_read_item(&data, uid, &servants[i]);
    }
    if (err != TROUPE_OK) {
        trp_free(servants);
        return err;
    }
    *ret_offer = (trp_announcement_t){servants, len, head[1]};
    return TROUPE_OK;
}
