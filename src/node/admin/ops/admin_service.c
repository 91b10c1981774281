/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Operations that look at services: who serves them, what they say, what passes, and how they fare. */

#include <stdlib.h>
#include <string.h>

#include <troupe/cluster.h>
#include <troupe/contract.h>
#include <troupe/services.h>

#include "base/clock.h"
#include "base/memory.h"
#include "base/text.h"
#include "node/admin/admin_frame.h"
#include "node/admin/ops/admin_ops.h"
#include "node/node_cluster.h"

#define SERVICE_ROWS_MAX ((size_t)64 * 1024 * 1024)

/* ---- who serves what ------------------------------------------------------------------------- */

/* Copied, as the visitor runs under a lock of the rpc room. */
typedef struct service_row {
    char name[256];
    char refused[256];
    uint64_t hash;
    troupe_ref_t servant;
    uint32_t instances;
    bool is_reachable;
} service_row_t;

typedef struct service_rows {
    trp_buf_t buf;
    const char *name; /* Only these; NULL: all. */
    troupe_err_t error;
} service_rows_t;

static void service_visit(void *user, const troupe_service_info_t *info)
{
    service_rows_t *rows = user;
    service_row_t row;
    if (rows->error != TROUPE_OK || (rows->name != NULL && strcmp(rows->name, info->name) != 0)) {
        return;
    }
    memset(&row, 0, sizeof(row));
    trp_text_copy(row.name, sizeof(row.name), info->name);
    trp_text_copy(row.refused, sizeof(row.refused), info->refused);
    row.hash = info->hash;
    row.servant = info->servant;
    row.instances = info->instances;
    row.is_reachable = info->is_reachable;
    rows->error = trp_buf_append(&rows->buf, &row, sizeof(row));
}

static int service_compare(const void *a, const void *b)
{
    const service_row_t *left = a;
    const service_row_t *right = b;
    int order = strcmp(left->name, right->name);
    if (order != 0) {
        return order;
    }
    order = memcmp(&left->servant.node, &right->servant.node, sizeof(left->servant.node));
    return order != 0 ? order : memcmp(&left->servant.id, &right->servant.id, sizeof(uint64_t));
}

/* Address of a node; its uid when it is no member. */
static void service_write_node(trp_json_t *json, const trp_node_t *node, uint64_t uid,
                               const troupe_member_t *members, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        if (members[i].uid == uid) {
            trp_json_text(json, "node", members[i].address);
            return;
        }
    }
    if (uid == node->uid) {
        trp_json_text(json, "node", "here");
    } else {
        trp_json_uid(json, "node", uid);
    }
}

static const char *service_instances(uint32_t instances)
{
    static const char *const names[] = {"single", "call", "caller", "key"};
    return instances < TRP_ARRAY_LEN(names) ? names[instances] : "?";
}

static troupe_err_t service_send_rows(trp_admin_session_t *session, const trp_buf_t *buf,
                                      const troupe_member_t *members, size_t len)
{
    char servant[TROUPE_REF_TEXT_SIZE];
    trp_json_t *json = &session->json;
    troupe_err_t err = TROUPE_OK;
    trp_admin_rows_begin(session, "services");
    for (size_t at = 0; at < buf->size && err == TROUPE_OK; at += sizeof(service_row_t)) {
        service_row_t row;
        memcpy(&row, buf->data + at, sizeof(row));
        trp_json_object_begin(json, NULL);
        trp_json_text(json, "service", row.name);
        trp_json_uid(json, "version", row.hash);
        service_write_node(json, session->node, row.servant.node, members, len);
        trp_json_text(json, "servant", troupe_ref_format(row.servant, servant));
        trp_json_text(json, "instances", service_instances(row.instances));
        trp_json_bool(json, "reachable", row.is_reachable);
        trp_json_text(json, "refused", row.refused);
        trp_json_object_end(json);
        err = trp_admin_rows_next(session, "services");
    }
    return err == TROUPE_OK ? trp_admin_rows_end(session, false) : err;
}

troupe_err_t trp_admin_services(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    trp_node_t *node = session->node;
    service_rows_t rows = {.name = request->target, .error = TROUPE_OK};
    troupe_member_t *members = NULL;
    size_t len = 0;
    trp_buf_init(&rows.buf, SERVICE_ROWS_MAX);
    troupe_services(&node->base, service_visit, &rows);
    troupe_err_t err = rows.error;
    if (err == TROUPE_OK && node->cluster != NULL) {
        err = trp_node_cluster_members(node->cluster, &members, &len);
    }
    if (err == TROUPE_OK) {
        if (rows.buf.size > 0) {
            qsort(rows.buf.data, rows.buf.size / sizeof(service_row_t), sizeof(service_row_t),
                  service_compare);
        }
        err = service_send_rows(session, &rows.buf, members, len);
    } else {
        err = trp_admin_refuse(session, err, NULL);
    }
    trp_free(members);
    trp_buf_fini(&rows.buf);
    return err;
}

/* ---- contracts ------------------------------------------------------------------------------- */

troupe_err_t trp_admin_contract(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    trp_dynamic_service_t service;
    char text[TRP_DYNAMIC_TEXT_SIZE];
    trp_buf_t source;
    uint64_t deadline = trp_clock_add(trp_clock_now(), trp_clock_from_ms(request->timeout_ms));
    troupe_err_t err =
        trp_admin_read_service(session, request, deadline, request->target, &service, text);
    if (trp_admin_is_over(err)) {
        return err;
    }
    if (err != TROUPE_OK) {
        return trp_admin_refuse(session, err, text[0] != '\0' ? text : NULL);
    }
    trp_buf_init(&source, TRP_ADMIN_REPLY_SIZE_MAX);
    err = trp_dynamic_service_write(&service, &source);
    if (err == TROUPE_OK) {
        trp_admin_reply_begin(session);
        trp_json_text(&session->json, "service", service.service.name);
        trp_json_uid(&session->json, "version", service.service.hash);
        trp_json_bytes(&session->json, "contract", source.data, source.size);
        err = trp_admin_reply_send(session, false);
    } else {
        err = trp_admin_refuse(session, err, NULL);
    }
    trp_buf_fini(&source);
    trp_dynamic_service_fini(&service);
    return err;
}

/* ---- what passes ----------------------------------------------------------------------------- */

troupe_err_t trp_admin_dump(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    trp_node_t *node = session->node;
    troupe_err_t err = troupe_service_dump(&node->base, request->target, !request->is_off);
    if (err != TROUPE_OK) {
        return trp_admin_refuse(
            session, err, err == TROUPE_ENOENT ? "this node neither serves nor calls it" : NULL);
    }
    trp_admin_reply_begin(session);
    trp_json_bool(&session->json, "visible",
                  trp_log_is_on(&node->log, TROUPE_LOG_RPC, TROUPE_LOG_INFO));
    return trp_admin_reply_send(session, false);
}

/* ---- statistics ------------------------------------------------------------------------------ */

static void method_begin(trp_json_t *json, const char *service, const char *method)
{
    char name[512];
    trp_text_format(name, sizeof(name), "%s.%s", service, method);
    trp_json_object_begin(json, NULL);
    trp_json_text(json, "method", name);
}

/* With a lock of the rpc room held; it writes to memory only. */
static void method_write(void *user, const troupe_method_stats_t *stats)
{
    trp_json_t *json = user;
    method_begin(json, stats->service, stats->method);
    trp_counters_write(json, trp_server_counters, stats);
    trp_json_object_end(json);
}

/* The same of a method that was called from here. */
static void called_write(void *user, const troupe_proxy_stats_t *stats)
{
    trp_json_t *json = user;
    method_begin(json, stats->service, stats->method);
    trp_counters_write(json, trp_client_counters, stats);
    trp_json_object_begin(json, "failed");
    for (size_t i = 0; i < stats->failed_len; i++) {
        trp_json_u64(json, troupe_err_name(stats->failed[i].error), stats->failed[i].count);
    }
    trp_json_object_end(json);
    trp_json_object_end(json);
}

void trp_admin_methods_write(trp_json_t *json, trp_node_t *node)
{
    trp_json_array_begin(json, "methods");
    troupe_service_stats(&node->base, method_write, json);
    trp_json_array_end(json);
    trp_json_array_begin(json, "called");
    troupe_proxy_stats(&node->base, called_write, json);
    trp_json_array_end(json);
}
