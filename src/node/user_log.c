/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* A program's own records in the node's log. */

#include <stdarg.h>
#include <stdio.h>

#include "node/node_private.h"

/* NULL: the record is not wanted. */
static trp_log_t *user_log(troupe_node_t *node, troupe_log_level_t level)
{
    if (!trp_node_is_usable(node) || level >= TROUPE_LOG_OFF) {
        return nullptr;
    }

    trp_log_t *log = &trp_node_of(node)->log;
    if (!trp_log_is_on(log, TROUPE_LOG_USER, level)) {
        return nullptr;
    }
    return log;
}

void troupe_log(troupe_node_t *node, troupe_log_level_t level, const char *event, const troupe_log_field_t *fields,
                size_t field_count)
{
    trp_log_t *log = user_log(node, level);
    if (log == nullptr) {
        return;
    }

    troupe_log_record_t record = {.level = level, .room = TROUPE_LOG_USER, .event = event, .fields = fields};
    if (fields != nullptr) {
        record.field_count = field_count;
    }
    trp_log_write_record(log, &record);
}

void troupe_logf(troupe_node_t *node, troupe_log_level_t level, const char *event, const char *format, ...)
{
    if (user_log(node, level) == nullptr || format == nullptr) {
        return;
    }

    char text[TRP_LOG_TEXT_SIZE_MAX] = "";
    va_list args;
    va_start(args, format);
    (void)vsnprintf(text, sizeof(text), format, args);
    va_end(args);

    const troupe_log_field_t field = {.key = "text", .value = text};
    troupe_log(node, level, event, &field, 1);
}
