/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/admin/admin_json.h"

#include <troupe/object.h>

#include "base/text.h"
#include "contract/value.h"
#include "node/node_private.h"

#define ADMIN_JSON_MEMORY_MAX (16u << 20)

bool trp_admin_write_json(trp_admin_session_t *session, troupe_text_t type_name,
                          troupe_text_t packed, size_t size_max)
{
    troupe_node_t *node = &session->node->base;
    char name[TROUPE_TYPE_NAME_SIZE_MAX + 1];
    troupe_type_t type;
    void *message = NULL;
    (void)trp_text_escape(name, sizeof(name), type_name.data, type_name.size);
    const troupe_layout_t *layout =
        troupe_type_find(node, name, &type) == TROUPE_OK ? troupe_type_layout(node, type) : NULL;
    if (layout == NULL || packed.size > size_max ||
        troupe_layout_unpack_copy(layout, packed.data, packed.size, ADMIN_JSON_MEMORY_MAX, &message,
                                  NULL) != TROUPE_OK) {
        return false;
    }
    TRP_CLEANUP(trp_buf_fini) trp_buf_t json = {.limit = size_max};
    const bool is_written = trp_layout_write_json(layout, message, &json) == TROUPE_OK;
    if (is_written) {
        trp_json_bytes(&session->json, "json", json.data, json.size);
    }
    troupe_layout_free(message);
    return is_written;
}
