/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The operation `entities`: all kinds and the store, or the place of one key. And `backup`. */

#include <string.h>

#include "entity/kind.h"
#include "node/admin/ops/admin_ops.h"
#include "node/monitor/entity_report.h"

/* A query adds no kind to the node's table, as troupe_kind_open would. NULL: there is none. */
static troupe_kind_t *entities_find(trp_node_t *node, const char *name)
{
    troupe_kind_t *kind = trp_kind_find(node->entities, trp_shard_first_id(name, strlen(name)));
    return kind != NULL && strcmp(kind->name, name) == 0 ? kind : NULL;
}

static void entities_write_node(trp_json_t *json, const trp_node_t *node, uint64_t uid)
{
    trp_link_peer_info_t peer;
    const char *address = "";
    if (node->link != NULL && uid == node->uid) {
        address = trp_link_address(node->link);
    } else if (node->link != NULL && trp_link_peer(node->link, uid, &peer) == TROUPE_OK) {
        address = peer.address;
    }
    trp_json_text(json, "address", address);
    trp_json_uid(json, "uid", uid);
    trp_json_bool(json, "here", uid == node->uid);
}

static troupe_err_t entities_locate(trp_admin_session_t *session, const char *name, trp_view_t key)
{
    troupe_kind_t *kind = entities_find(session->node, name);
    if (kind == NULL) {
        return trp_admin_refuse(session, TROUPE_ENOENT, "no such kind; see `troupe entities`");
    }
    if (key.size > TROUPE_ENTITY_KEY_SIZE_MAX) {
        return trp_admin_refuse(session, TROUPE_ETOOBIG, "a key has at most 255 bytes");
    }
    const uint32_t shard = trp_shard_of_key((troupe_text_t){(const char *)key.data, key.size});
    const uint64_t uid = trp_kind_locate(kind, shard).node;
    if (uid == 0) {
        return trp_admin_refuse(session, TROUPE_ENODE,
                                "no node offers the kind, or it is a singleton, which has no key");
    }
    trp_admin_reply_begin(session);
    trp_json_u64(&session->json, "shard", shard);
    entities_write_node(&session->json, session->node, uid);
    return trp_admin_reply_send(session, false);
}

static bool entities_is_deserted(void *session)
{
    return trp_admin_is_deserted(session);
}

troupe_err_t trp_admin_backup(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    char problem[TROUPE_STORE_PROBLEM_SIZE];
    const troupe_err_t err =
        trp_writer_backup(atomic_load(&session->node->entities->writer), request->target,
                          entities_is_deserted, session, problem);
    if (err != TROUPE_OK) {
        return trp_admin_refuse(session, err, problem);
    }
    trp_admin_reply_begin(session);
    return trp_admin_reply_send(session, false);
}

troupe_err_t trp_admin_entities(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    if (request->target != NULL) {
        return entities_locate(session, request->target, request->key);
    }
    trp_admin_reply_begin(session);
    trp_entity_report_write(&session->json, &session->node->base, SIZE_MAX);
    return trp_admin_reply_send(session, false);
}
