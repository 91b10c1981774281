/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The operation `presence`: lists or watches the present topics of a pattern. */

#include <troupe/topics.h>

#include "base/attr.h"
#include "base/number.h"
#include "node/admin/ops/admin_ops.h"
#include "pubsub/subscribe/pattern.h"

typedef struct presence_rows {
    trp_admin_session_t *session;
    uint64_t left; /* Until the limit. */
    bool is_cut;
    troupe_err_t error; /* The result of writing to the client's connection. */
} presence_rows_t;

static void presence_write(trp_json_t *json, const troupe_presence_t *presence)
{
    trp_json_bytes(json, "topic", presence->topic.data, presence->topic.size);
    trp_json_u64(json, "subscribers", presence->subscribers);
}

static void presence_add_row(const troupe_presence_t *presence, void *context)
{
    presence_rows_t *rows = context;
    rows->is_cut = rows->left == 0;
    if (rows->is_cut || rows->error != TROUPE_OK) {
        return;
    }

    rows->left--;
    trp_json_object_begin(&rows->session->json, nullptr);
    presence_write(&rows->session->json, presence);
    trp_json_object_end(&rows->session->json);
    rows->error = trp_admin_rows_next(rows->session, "topics");
}

static troupe_err_t presence_list(trp_admin_session_t *session, const char *pattern, uint32_t limit)
{
    presence_rows_t rows = {.session = session, .left = limit};
    TRP_DEFAULT(rows.left, UINT64_MAX);

    trp_admin_rows_begin(session, "topics");
    const troupe_err_t err = troupe_presence_list(&session->node->base, pattern, presence_add_row, &rows);
    TROUPE_TRY(rows.error);
    if (err != TROUPE_OK) {
        return trp_admin_refuse(session, err, nullptr);
    }
    return trp_admin_rows_end(session, rows.is_cut);
}

static troupe_err_t presence_send(trp_admin_session_t *session, const troupe_message_t *message)
{
    troupe_presence_t presence;
    if (!troupe_presence_read(&session->node->base, message, &presence)) {
        return trp_admin_reply_caught_up(session, 0);
    }

    trp_admin_reply_begin(session);
    presence_write(&session->json, &presence);
    return trp_admin_reply_send(session, true);
}

/* Goes on until the client leaves, or the node stops. */
static troupe_err_t presence_watch(trp_admin_session_t *session, const char *pattern)
{
    TRP_CLEANUP(troupe_inbox_close) troupe_inbox_t *inbox = nullptr;
    troupe_err_t err = troupe_inbox_open(&session->node->base, nullptr, &inbox);
    if (err == TROUPE_OK) {
        err = troupe_inbox_presence_watch(inbox, pattern, nullptr);
    }
    if (err != TROUPE_OK) {
        troupe_inbox_close(&inbox);
        return trp_admin_refuse(session, err, nullptr);
    }

    session->is_patient = true;
    for (;;) {
        TRP_CLEANUP(troupe_letter_free) troupe_letter_t *letter = nullptr;
        TROUPE_TRY(trp_admin_receive(session, inbox, &letter));
        TROUPE_TRY(presence_send(session, troupe_letter_message(letter)));
    }
}

troupe_err_t trp_admin_presence(trp_admin_session_t *session, const trp_admin_request_t *request)
{
    char pattern[TROUPE_TOPIC_SIZE_MAX + 1];
    const troupe_text_t given = {.data = (const char *)request->topic.data, .size = request->topic.size};
    if (trp_pattern_check(request->topic) != TROUPE_OK ||
        troupe_text_copy(given, pattern, sizeof(pattern)) != TROUPE_OK) {
        return trp_admin_refuse(session, TROUPE_EINVAL, TRP_PATTERN_RULE);
    }

    if (request->follows) {
        return presence_watch(session, pattern);
    }
    return presence_list(session, pattern, request->limit);
}
