/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

#include "modules/http/metrics.h"

#include <string.h>

#include <troupe/version.h>

#include "base/memory.h"
#include "base/tsan.h"
#include "node/module.h"
#include "node/monitor/meter.h"
#include "node/monitor/prometheus.h"
#include "node/monitor/report.h"
#include "node/monitor/snapshot.h"
#include "node/node_cluster.h"

static troupe_err_t metrics_members(trp_prometheus_t *writer, trp_node_t *node)
{
    troupe_member_t *members = NULL;
    size_t len = 0;
    enum { GUEST = 0 }; /* No state has this number. */
    uint64_t states[TROUPE_MEMBER_REMOVED + 1] = {0};
    uint64_t unreachable = 0;
    uint64_t unlinked = 0;
    troupe_err_t err = trp_node_cluster_members(node->cluster, &members, &len);
    for (size_t i = 0; i < len; i++) {
        states[trp_node_is_working_guest(&members[i]) ? GUEST : members[i].state]++;
        unreachable += members[i].is_unreachable && members[i].state < TROUPE_MEMBER_DOWN ? 1 : 0;
        unlinked += members[i].is_unlinked && !members[i].is_unreachable ? 1 : 0;
    }
    for (uint32_t i = GUEST; i <= TROUPE_MEMBER_DOWN; i++) {
        TRP_METRIC(SUM, "members", "state",
                   i == GUEST ? "guest" : troupe_member_state_name((troupe_member_state_t)i),
                   states[i], "Members, as this node sees them.");
    }
    TRP_METRIC(SUM, "members_unreachable", "", "", unreachable, "Members that do not answer.");
    TRP_METRIC(SUM, "members_unlinked", "", "", unlinked,
               "Members that answer others, but have no link to this node.");
    trp_free(members);
    return err;
}

static troupe_err_t metrics_links(trp_prometheus_t *writer, trp_node_t *node)
{
    trp_link_peer_info_t *links = NULL;
    size_t len = 0;
    troupe_err_t err = trp_report_links(node, &links, &len);
    for (size_t i = 0; i < len; i++) {
        TRP_METRIC(MAXIMUM, "link_up", "peer", links[i].address, links[i].state == TRP_LINK_UP,
                   "1 if a session with the peer stands.");
        trp_prometheus_add(writer, trp_link_counters, "peer", links[i].address, &links[i]);
    }
    trp_free(links);
    return err;
}

static void metrics_dispatcher(trp_prometheus_t *writer, const trp_monitor_t *monitor,
                               uint32_t index, bool is_late)
{
    static const trp_field_t waits[2] = {
        {TRP_FIELD_TIMES, .metric = "mailbox_wait_seconds",
         .help = "Time that sampled messages waited in a mailbox."}};
    const trp_snapshot_part_t *part = monitor->parts[index];
    char name[TRP_SNAPSHOT_TEXT_SIZE];
    (void)trp_snapshot_dispatcher_name(monitor->node->base.runtime, index, name);
    TRP_METRIC(SUM, "dispatcher_busy_seconds_total", "dispatcher", name, monitor->busy_ns[index],
               "Time in which the dispatcher was not idle.");
    TRP_METRIC(SUM, "dispatcher_stuck", "dispatcher", name, is_late,
               "1 if the dispatcher did not answer this scrape. Its counts are then older.");
    for (uint32_t i = 0; part != NULL && i < part->behaviors_len; i++) {
        trp_prometheus_add(writer, trp_behavior_counters, "behavior", part->behaviors[i].name,
                           &part->behaviors[i]);
    }
    for (uint32_t i = 0; part != NULL && i < part->waits_len; i++) {
        const trp_histogram_t *times = &part->waits[i].times;
        trp_prometheus_add(writer, waits, "behavior", part->waits[i].behavior, &times);
    }
}

static void metrics_program(trp_prometheus_t *writer, const trp_monitor_t *monitor)
{
    const char *family = "";
    for (const trp_monitor_addition_t *metric = monitor->additions; metric != NULL;
         metric = metric->next) {
        trp_tsan_take(metric);
        if (metric->meter != NULL) {
            trp_prometheus_meter(writer, metric->name,
                                 strcmp(family, metric->name) != 0 ? metric->help : NULL,
                                 metric->meter);
            family = metric->name;
        }
        if (metric->read == NULL) {
            continue;
        }
        if (strcmp(family, metric->name) != 0) {
            family = metric->name;
            trp_prometheus_family(writer, family, metric->help);
        }
        trp_prometheus_series(writer, family, metric->label, metric->label_value,
                              metric->read(metric->user));
    }
}

troupe_err_t trp_metrics_write(trp_monitor_t *monitor, trp_buf_t *out)
{
    trp_node_t *node = monitor->node;
    trp_prometheus_t *writer = &(trp_prometheus_t){.out = out};
    trp_node_record_t record;
    char program[TRP_LINK_PROGRAM_SIZE];
    TRP_METRIC(SUM, "build_info", "version", troupe_version_text(), 1,
               "The version of the library.");
    TRP_METRIC(SUM, "program_info", "version", trp_node_program(node, node->uid, program), 1,
               "The version of the program.");
    pthread_mutex_lock(&monitor->collecting);
    trp_report_collect(monitor, NULL, &record);
    trp_prometheus_add(writer, trp_node_counters, "", "", &record);
    trp_prometheus_add(writer, trp_message_counters, "kind", "user", &record.totals.user);
    trp_prometheus_add(writer, trp_message_counters, "kind", "system", &record.totals.system);
    for (uint32_t i = 0; i < node->base.runtime->len; i++) {
        metrics_dispatcher(writer, monitor, i, record.totals.is_late[i]);
    }
    pthread_mutex_unlock(&monitor->collecting);
    troupe_err_t err = node->cluster != NULL ? metrics_members(writer, node) : TROUPE_OK;
    if (err == TROUPE_OK) {
        err = metrics_links(writer, node);
    }
    writer->is_dispatcher_late = record.totals.late > 0;
    TRP_MODULES_FOREACH (module, node->settings.modules, write_metrics) {
        module->write_metrics(node, writer);
    }
    trp_prometheus_finish(writer);
    metrics_program(writer, monitor);
    TROUPE_TRY(err);
    return writer->error;
}
