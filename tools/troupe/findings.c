/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "findings.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "node/monitor/cluster_view.h"
#include "print.h"

static const char *findings_text(const cJSON *object, const char *key)
{
    const char *text = cJSON_GetStringValue(cJSON_GetObjectItem(object, key));
    return text != nullptr ? text : "";
}

static void findings_add_row(cJSON *rows, const cJSON *row, const cJSON *member)
{
    if (!cJSON_IsObject(row)) {
        return;
    }

    const char *name = findings_text(member, "name");
    const char *program = findings_text(member, "program_name");
    char label[2 * TROUPE_NODE_ADDRESS_SIZE];
    if (name[0] == '\0') {
        const char *address = findings_text(member, "address");
        /* A guest's port changes, so its address says little. */
        if (cJSON_IsTrue(cJSON_GetObjectItem(member, "guest")) && *program != '\0') {
            (void)trp_text_format(label, sizeof(label), "%s@%s", program, address);
        } else {
            (void)trp_text_copy(label, sizeof(label), address);
        }
        name = label;
    }

    cJSON *copy = cJSON_Duplicate(row, true);
    cJSON_AddStringToObject(copy, "node", name[0] != '\0' ? name : "this node");
    if (findings_text(row, "entity")[0] != '\0') { /* An entity's path tells a reader nothing. */
        cJSON_DeleteItemFromObject(copy, "path");
        cJSON_AddStringToObject(copy, "path", findings_text(row, "entity"));
    }

    cJSON *report = cJSON_DetachItemFromObject(copy, "report");
    while (cJSON_IsObject(report) && report->child != nullptr) {
        cJSON_AddItemToArray(copy, cJSON_DetachItemViaPointer(report, report->child));
    }
    cJSON_Delete(report);

    if (!cJSON_AddItemToArray(rows, copy)) {
        cJSON_Delete(copy);
    }
}

cJSON *findings_gather(const cJSON *members, const char *list)
{
    const bool lists_members = strcmp(list, "members") == 0;
    cJSON *rows = cJSON_CreateArray();
    const cJSON *member = nullptr;
    cJSON_ArrayForEach(member, members)
    {
        const cJSON *found = cJSON_GetObjectItem(cJSON_GetObjectItem(member, "report"), list);
        findings_add_row(rows, lists_members ? member : found, member);
        if (!cJSON_IsArray(found)) {
            continue;
        }

        for (const cJSON *row = found->child; row != nullptr; row = row->next) {
            findings_add_row(rows, row, member);
        }
    }

    return rows;
}

static double findings_number(const cJSON *row, const char *key)
{
    const cJSON *item = cJSON_GetObjectItem(row, key);
    if (!cJSON_IsNumber(item)) {
        return 0;
    }
    return item->valuedouble;
}

cJSON *findings_take_largest(cJSON *rows, const char *key)
{
    cJSON *largest = rows->child;
    for (cJSON *row = largest; key != nullptr && row != nullptr; row = row->next) {
        if (findings_number(row, key) > findings_number(largest, key)) {
            largest = row;
        }
    }
    return cJSON_DetachItemViaPointer(rows, largest);
}

static bool findings_has(const cJSON *texts, const char *text)
{
    const cJSON *item = nullptr;
    cJSON_ArrayForEach(item, texts)
    {
        if (strcmp(item->valuestring, text) == 0) {
            return true;
        }
    }
    return false;
}

static bool findings_match(const cJSON *rule, const cJSON *row)
{
    const char *state = findings_text(row, "state");
    const cJSON *states = cJSON_GetObjectItem(rule, "states");
    if (states != nullptr && !findings_has(states, state)) {
        return false;
    }
    if (findings_has(cJSON_GetObjectItem(rule, "unless"), state)) {
        return false;
    }

    return findings_number(row, findings_text(rule, "field")) >= findings_number(rule, "min");
}

/* The rows that match the rule. The caller deletes the array. */
static cJSON *findings_select(const cJSON *members, const cJSON *rule)
{
    cJSON *rows = findings_gather(members, findings_text(rule, "list"));
    for (cJSON *row = rows->child, *next = nullptr; row != nullptr; row = next) {
        next = row->next;
        if (!findings_match(rule, row)) {
            cJSON_Delete(cJSON_DetachItemViaPointer(rows, row));
        }
    }
    return rows;
}

/* Whether the rule lets the row have a line. `named` has the values of `unique` that have one. */
static bool findings_is_news(const cJSON *rule, const cJSON *row, cJSON *named)
{
    const char *key = findings_text(rule, "unique");
    if (key[0] == '\0') {
        return true;
    }
    if (findings_has(named, findings_text(row, key))) {
        return false;
    }

    cJSON_AddItemToArray(named, cJSON_CreateString(findings_text(row, key)));
    return true;
}

/* `text` is at the bracket that opens an optional part. Whether the part's first value is neither empty nor 0. */
static bool findings_has_part(const char *text, const cJSON *row)
{
    char key[64];
    const char *name = strchr(text, '{') + 1;
    (void)trp_text_format(key, sizeof(key), "%.*s", (int)strcspn(name, "|}"), name);
    return findings_text(row, key)[0] != '\0' || findings_number(row, key) > 0;
}

static cJSON *findings_fill(const char *text, const cJSON *row)
{
    char out[2048] = "";
    for (size_t size = 0; *text != '\0' && size + 1 < sizeof(out); text++) {
        if (*text == '[' && !findings_has_part(text, row)) {
            text = strchr(text, ']');
        }
        if (*text == '[' || *text == ']') {
            continue;
        }
        if (*text != '{') {
            out[size++] = *text;
            continue;
        }

        char key[64];
        text += 1 + trp_text_format(key, sizeof(key), "%.*s", (int)strcspn(text + 1, "}"), text + 1);
        char *fallback = key + strcspn(key, "|");
        if (*fallback != '\0') {
            *fallback++ = '\0';
        }

        char *value = print_cell(row, key);
        const bool has_value = value != nullptr && value[0] != '\0';
        const char *shown = has_value ? value : fallback;
        size += trp_text_copy(out + size, sizeof(out) - size, shown);
        free(value);
    }

    return cJSON_CreateString(out);
}

cJSON *findings_make(const cJSON *members, bool is_advice)
{
    const troupe_http_file_t *file = trp_dashboard_files;
    while (strcmp(file->path, "/findings.json") != 0) {
        file++;
    }

    cJSON *rules = cJSON_ParseWithLength(file->data, file->size);
    cJSON *findings = cJSON_CreateArray();
    cJSON *named = cJSON_CreateArray();

    const cJSON *rule = nullptr;
    cJSON_ArrayForEach(rule, rules)
    {
        const bool is_wanted = cJSON_IsTrue(cJSON_GetObjectItem(rule, "advice")) == is_advice;
        const char *order = cJSON_GetStringValue(cJSON_GetObjectItem(rule, "field"));
        cJSON *rows = findings_select(members, rule);

        while (rows->child != nullptr) {
            cJSON *row = findings_take_largest(rows, order);
            if (findings_is_news(rule, row, named) && is_wanted) {
                cJSON_AddItemToArray(findings, findings_fill(findings_text(rule, "text"), row));
            }
            cJSON_Delete(row);
        }
        cJSON_Delete(rows);
    }

    cJSON_Delete(named);
    cJSON_Delete(rules);
    return findings;
}
