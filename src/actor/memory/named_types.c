/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "actor/memory/named_types.h"

#include <pthread.h>

#include "actor/api/types.h"
#include "base/attr.h"

static struct {
    pthread_mutex_t mutex; /* Guards the other fields, and the entries. */
    troupe_detail_section_t *sections;
    troupe_detail_entry_t *probed;
    troupe_type_t probe_output; /* Its address tells a probe from a real registration. */
} named_types = {.mutex = PTHREAD_MUTEX_INITIALIZER};

/* A child takes the mutex when it exits, and lacks the thread that may have held it at the fork. */
static void named_types_on_fork(void)
{
    (void)pthread_mutex_init(&named_types.mutex, NULL);
}

static TRP_AT_LOAD void named_types_watch_forks(void)
{
    (void)pthread_atfork(NULL, NULL, named_types_on_fork);
}

void troupe_detail_section_set(troupe_detail_section_t *section, bool is_loaded)
{
    pthread_mutex_lock(&named_types.mutex);
    troupe_detail_section_t **at = &named_types.sections;
    while (*at != NULL && (*at)->begin != section->begin) {
        at = &(*at)->next;
    }
    if (is_loaded && *at == NULL) {
        section->next = NULL;
        *at = section;
    } else if (!is_loaded && *at != NULL) {
        *at = (*at)->next;
    }
    pthread_mutex_unlock(&named_types.mutex);
}

bool trp_named_types_answer_probe(const troupe_type_t *output, const char *name)
{
    if (output != &named_types.probe_output) {
        return false;
    }
    named_types.probed->tag = trp_type_tag(trp_view_from_string(name), 0);
    return true;
}

static troupe_type_fn named_types_search(const troupe_detail_section_t *section,
                                         troupe_node_t *node, uint64_t tag)
{
    for (troupe_detail_entry_t *entry = section->begin; entry != section->end; entry++) {
        if (entry->tag == 0) {
            named_types.probed = entry;
            (void)entry->fn(node, &named_types.probe_output);
        }
        if (entry->tag == tag) {
            return entry->fn;
        }
    }
    return NULL;
}

troupe_type_fn trp_named_types_find(troupe_node_t *node, uint64_t tag)
{
    troupe_type_fn fn = NULL;
    pthread_mutex_lock(&named_types.mutex);
    for (const troupe_detail_section_t *section = named_types.sections;
         section != NULL && fn == NULL; section = section->next) {
        fn = named_types_search(section, node, tag);
    }
    pthread_mutex_unlock(&named_types.mutex);
    return fn;
}
