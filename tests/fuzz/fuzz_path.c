/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Paths and wildcards as peers, the command line and users write them. Input is a path or pattern, and
 * behind a line break the name that it may match. */

/* Must reach: trp_names_component trp_names_resolve trp_names_format trp_names_match */

#include <string.h>

#include "actor/lifecycle/names.h"
#include "base/assert.h"
#include "base/text.h"

#define TEXT_SIZE_MAX 1024u

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* A component is a name that an actor could have, and reading it gets on. */
static void check_components(const char *path)
{
    char name[TROUPE_NAME_SIZE_MAX + 1];
    size_t size = 0;
    const char *at = path;
    const char *end = path + strlen(path);
    while (trp_names_component(&at, name, &size) == TROUPE_OK) {
        TRP_ASSERT(at > path && at <= end);
        TRP_ASSERT(size > 0 && size <= TROUPE_NAME_SIZE_MAX && strlen(name) == size);
        path = at;
    }
}

/* The fifth has no name. */
static bool has_unnamed(void *context, uint64_t parent_id, uint64_t id)
{
    (void)context;
    return parent_id == 4 && id == 5;
}

/* Whoever is found by a path is found by the path that is written for him. */
static void check_resolve(const char *path)
{
    static const char *const texts[] = {"user", "chat", "room-7", "a/b %", NULL, "*"};
    enum { LEN = sizeof(texts) / sizeof(texts[0]) };
    trp_name_t *owners[LEN] = {0};
    trp_names_t names;
    uint64_t id = 0;
    if (trp_names_init(&names, 1) != TROUPE_OK) {
        return;
    }
    names.has_unnamed = has_unnamed;
    for (size_t i = 0; i < LEN; i++) {
        const trp_name_t *parent = i > 0 ? owners[i - 1] : NULL;
        TRP_ASSERT(trp_names_add(&names, parent, i + 1, texts[i], &owners[i]) == TROUPE_OK);
    }
    if (trp_names_resolve(&names, path, &id) == TROUPE_OK && id > 0 && id <= LEN) {
        char written[TROUPE_PATH_SIZE_MAX];
        uint64_t again = 0;
        TRP_ASSERT(trp_names_format(owners[id - 1], 0, written, sizeof(written)) == TROUPE_OK);
        TRP_ASSERT(trp_names_resolve(&names, written, &again) == TROUPE_OK && again == id);
    }
    for (size_t i = LEN; i > 0; i--) {
        trp_names_remove(&names, &owners[i - 1]);
    }
    trp_names_fini(&names);
}

/* By the definition of the wildcards, a row for each character of the pattern: row[i] tells whether the
 * pattern so far matches the first i bytes of the text. What is percent-encoded is no wildcard. */
static bool matches_by_definition(const char *pattern, const char *text)
{
    bool row[TEXT_SIZE_MAX + 1] = {true};
    size_t len = strlen(text);
    for (; *pattern != '\0' && *pattern != '/'; pattern++) {
        char wanted = *pattern;
        size_t size = 0;
        bool is_encoded = wanted == '%' && strlen(pattern) >= 3 &&
                          trp_text_percent_decode(pattern, 3, &wanted, 1, &size) == TROUPE_OK;
        bool is_run = !is_encoded && wanted == '*';
        bool is_any = !is_encoded && wanted == '?';
        bool before = row[0]; /* What the row above says of one byte less. */
        row[0] = row[0] && is_run;
        for (size_t i = 1; i <= len; i++) {
            bool above = row[i];
            row[i] = is_run ? above || row[i - 1] : before && (is_any || wanted == text[i - 1]);
            before = above;
        }
        pattern += is_encoded ? 2 : 0;
    }
    return row[len];
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char text[TEXT_SIZE_MAX + 1];
    size_t kept = size < TEXT_SIZE_MAX ? size : TEXT_SIZE_MAX;
    memcpy(text, data, kept);
    text[kept] = '\0';
    char *line_end = strchr(text, '\n');
    const char *name = "";
    if (line_end != NULL) {
        *line_end = '\0';
        name = line_end + 1;
    }
    check_components(text);
    check_resolve(text);
    TRP_ASSERT(trp_names_match(text, name) == matches_by_definition(text, name));
    return 0;
}
