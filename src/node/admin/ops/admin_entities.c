/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The operation `entities`: all kinds and the store, or the place of one key. Also `backup`, and the
 * operations on stored entities. */

#include <string.h>

#include "entity/kind.h"
#include "entity/state/timers.h"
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

/* ---- stored entities ------------------------------------------------------------------------- */

typedef struct entities_walk {
    trp_admin_session_t *session;
    uint32_t left;      /* Rows, until the limit. */
    troupe_err_t error; /* Of the connection. */
} entities_walk_t;

static const char *entities_name_row(const troupe_store_row_t *row)
{
    if (row->op == TROUPE_STORE_APPEND) {
        return "event";
    }
    if (row->name.size == 0) {
        return row->type.size > 0 ? "state" : "deleted";
    }
    return trp_cell_is_timer(row) ? "timer" : "cell";
}

static troupe_err_t entities_on_row(void *user, const troupe_store_row_t *row)
{
    entities_walk_t *walk = user;
    trp_json_t *json = &walk->session->json;
    if (walk->left-- == 0) {
        return TROUPE_EEND;
    }
    trp_json_object_begin(json, NULL);
    if (row->op == 0) {
        trp_json_bytes(json, "key", row->key.data, row->key.size);
    } else {
        trp_json_text(json, "row", entities_name_row(row));
        trp_json_bytes(json, "name", row->name.data, row->name.size);
        trp_json_u64(json, "seq", row->seq);
        trp_json_u64(json, "time_ms", row->time_ms);
        trp_json_bytes(json, "type", row->type.data, row->type.size);
        trp_json_u64(json, "version", row->version);
        trp_json_u64(json, "size", row->body.size);
        trp_json_bytes(json, "body", row->body.data,
                       trp_min(row->body.size, TROUPE_ENTITY_BODY_SIZE_MAX));
    }
    trp_json_object_end(json);
    walk->error = trp_admin_rows_next(walk->session, "rows");
    return walk->error;
}

static const char *entities_explain(troupe_err_t err)
{
    switch (err) {
    case TROUPE_ENOENT:
        return "this node has no store; ask one that has store.url";
    case TROUPE_ETOOBIG:
        return "a key has at most 255 bytes";
    case TROUPE_EPERM:
        return "the kind is not durable, or it holds durable topics";
    case TROUPE_ETYPE:
        return "the key's owner has release 0.2, which cannot delete an entity on request";
    case TROUPE_EBUSY:
        return "the entity is just ending or moving; try again";
    case TROUPE_EUNREACHABLE:
    case TROUPE_ETIMEOUT:
        return "the store or the key's owner does not answer; see `troupe entities`";
    default:
        return NULL;
    }
}

troupe_err_t trp_admin_stored(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    /* The store may have a kind that no running node offers. Reading it needs only the id. */
    troupe_kind_t unknown = {.entities = session->node->entities,
                             .id = trp_shard_first_id(request->target, strlen(request->target))};
    troupe_kind_t *kind = entities_find(session->node, request->target);
    const troupe_entity_t entity = {kind != NULL ? kind : &unknown,
                                    {(const char *)request->key.data, request->key.size}};
    entities_walk_t walk = {session, request->limit != 0 ? request->limit : UINT32_MAX, TROUPE_OK};
    troupe_inbox_t *inbox = NULL;
    troupe_err_t err = TROUPE_OK;
    if (kind == NULL &&
        troupe_entity_list(troupe_entity(&unknown, NULL), request->timeout_ms, entities_on_row,
                           &(entities_walk_t){.session = session}) == TROUPE_OK) {
        return trp_admin_refuse(session, TROUPE_ENOENT, "no such kind; see `troupe entities`");
    }
    if (kind == NULL && request->op == TRP_ADMIN_ENTITY_DELETE) {
        return trp_admin_refuse(session, TROUPE_ENOENT,
                                "deleting needs a node that offers the kind");
    }
    if (request->op == TRP_ADMIN_ENTITY_DELETE) {
        err = troupe_inbox_open(&session->node->base, NULL, &inbox);
        err =
            err == TROUPE_OK ? troupe_inbox_entity_delete(inbox, entity, request->timeout_ms) : err;
        troupe_inbox_close(&inbox);
        trp_admin_reply_begin(session);
        return err == TROUPE_OK ? trp_admin_reply_send(session, false)
                                : trp_admin_refuse(session, err, entities_explain(err));
    }
    trp_admin_rows_begin(session, "rows");
    err = (request->op == TRP_ADMIN_ENTITY_KEYS ? troupe_entity_list : troupe_entity_show)(
        entity, request->timeout_ms, entities_on_row, &walk);
    if (err == TROUPE_OK || err == TROUPE_EEND) {
        return trp_admin_rows_end(session, err == TROUPE_EEND);
    }
    return walk.error != TROUPE_OK ? err : trp_admin_refuse(session, err, entities_explain(err));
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
