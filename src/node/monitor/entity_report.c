/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "node/monitor/entity_report.h"

#include "base/clock.h"
#include "durable/durable.h"
#include "node/monitor/counters.h"

typedef struct entity_report {
    trp_json_t *json;
    size_t rows_left;
} entity_report_t;

static const char *entity_report_mode(const troupe_kind_info_t *kind)
{
    if (kind->is_singleton) {
        return kind->is_durable ? "durable singleton" : "singleton";
    }
    return kind->is_durable ? "durable" : "in memory";
}

static void entity_report_kind(void *user, const troupe_kind_info_t *kind)
{
    entity_report_t *report = user;
    trp_json_t *json = report->json;
    if (report->rows_left == 0) {
        return;
    }
    report->rows_left--;
    trp_json_object_begin(json, NULL);
    trp_json_text(json, "kind", kind->name);
    trp_json_text(json, "mode", entity_report_mode(kind));
    trp_counters_write(json, trp_kind_counters, kind);
    trp_json_object_end(json);
}

static void entity_report_store(trp_json_t *json, const troupe_store_info_t *store)
{
    trp_json_object_begin(json, "store");
    trp_json_text(json, "state",
                  !store->is_available ? "unavailable"
                  : store->is_full     ? "full"
                                       : "available");
    trp_counters_write(json, trp_store_counters, store);
    trp_json_u64(json, "commit_mean_us",
                 store->commits > 0 ? store->commit_ns / store->commits / TRP_NS_PER_US : 0);
    trp_json_text(json, "problem", store->problem);
    trp_json_object_end(json);
}

static void entity_report_highest(trp_json_t *json, const char *key, const char *value_key,
                                  const trp_durable_top_t *top)
{
    trp_json_array_begin(json, key);
    for (const trp_durable_reading_t *at = top->readings; at < top->readings + top->len; at++) {
        trp_json_object_begin(json, NULL);
        trp_json_text(json, "topic", at->topic);
        if (at->consumer[0] != '\0') {
            trp_json_text(json, "consumer", at->consumer);
        }
        trp_json_u64(json, value_key, at->value);
        trp_json_object_end(json);
    }
    trp_json_array_end(json);
}

void trp_entity_report_write(trp_json_t *json, troupe_node_t *node, size_t kinds_max)
{
    troupe_store_info_t store = {.size = sizeof(store)};
    trp_json_array_begin(json, "kinds");
    troupe_kinds(node, entity_report_kind, &(entity_report_t){json, kinds_max});
    trp_json_array_end(json);
    if (troupe_store_info(node, &store) == TROUPE_OK) {
        trp_durable_report_t durable;
        trp_durable_report(node, &durable);
        entity_report_store(json, &store);
        entity_report_highest(json, "consumers", "lag", &durable.lag);
        entity_report_highest(json, "durable_topics", "dead_letters", &durable.dead);
    }
}
