/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The monitor's life, and what programs add to it. */

#include "node/monitor/monitor.h"

#include <math.h>
#include <string.h>

#include "base/memory.h"
#include "base/sized.h"
#include "base/text.h"
#include "base/tsan.h"
#include "node/monitor/cluster_view.h"
#include "node/monitor/report.h"
#include "node/monitor/snapshot.h"
#include "node/monitor/state.h"

/* ---- life ------------------------------------------------------------------------------------ */

troupe_err_t trp_monitor_create(trp_node_t *node, trp_monitor_t **ret_monitor)
{
    trp_monitor_t *monitor = trp_calloc(1, sizeof(*monitor));
    if (monitor == nullptr) {
        return TROUPE_ENOMEM;
    }

    monitor->node = node;
    (void)pthread_mutex_init(&monitor->mutex, nullptr);
    (void)pthread_mutex_init(&monitor->collecting, nullptr);
    trp_buf_init(&monitor->report, TRP_REPORT_SIZE_MAX);

    troupe_err_t err = trp_snapshot_init(monitor);
    if (err == TROUPE_OK) {
        err = trp_cluster_view_init(monitor);
    }
    if (err != TROUPE_OK) {
        trp_monitor_destroy(&monitor);
        return err;
    }

    *ret_monitor = monitor;
    return TROUPE_OK;
}

void trp_monitor_stop(trp_monitor_t *monitor)
{
    pthread_mutex_lock(&monitor->mutex);
    bool has_worker = monitor->has_worker;
    monitor->is_stopped = true;
    monitor->has_worker = false;
    pthread_mutex_unlock(&monitor->mutex);

    if (has_worker) {
        trp_latch_open(&monitor->work);
        (void)pthread_join(monitor->worker, nullptr);
    }
}

void trp_monitor_destroy(trp_monitor_t **monitor_p)
{
    trp_monitor_t *monitor = *monitor_p;
    *monitor_p = nullptr;
    if (monitor == nullptr) {
        return;
    }

    for (trp_monitor_addition_t *next = monitor->additions; next != nullptr;) {
        trp_monitor_addition_t *addition = next;
        next = addition->next;
        trp_free(addition->meter);
        trp_free(addition);
    }

    for (size_t i = 0; i < TRP_DISPATCHERS_MAX; i++) {
        trp_free(monitor->parts[i]);
    }
    trp_scatter_gather_unref(monitor->gather);

    for (size_t i = 0; i < TRP_MONITOR_PEERS_MAX; i++) {
        trp_buf_fini(&monitor->peers[i].report);
    }

    trp_buf_fini(&monitor->report);
    (void)pthread_mutex_destroy(&monitor->collecting);
    (void)pthread_mutex_destroy(&monitor->mutex);
    trp_free(monitor);
}

const char *troupe_monitor_address(const troupe_node_t *node)
{
    if (!trp_node_is_usable(node)) {
        return "";
    }
    return trp_node_of_const(node)->monitor->address;
}

/* ---- the program's checks and metrics -------------------------------------------------------- */

static bool text_is_good(const char *text, size_t size_max)
{
    if (text == nullptr) {
        return false;
    }

    const size_t size = strlen(text);
    return size > 0 && size <= size_max && trp_text_is_utf8(text, size);
}

/* Prometheus reserves the names that begin with two underscores. */
static bool name_is_good(const char *name)
{
    static const char letters[] = "0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    if (!text_is_good(name, TROUPE_MONITOR_NAME_SIZE_MAX) || name[strspn(name, letters)] != '\0') {
        return false;
    }

    const bool begins_with_digit = name[0] <= '9';
    return !begins_with_digit && strncmp(name, "__", 2) != 0;
}

static bool meter_is_alike(const troupe_meter_t *a, const troupe_meter_t *b)
{
    if (a == nullptr || b == nullptr) {
        return a == b;
    }
    return a->bound_len == b->bound_len && memcmp(a->bounds, b->bounds, a->bound_len * sizeof(double)) == 0;
}

/* The link at which the addition belongs: behind its family, or at the end. If its meter exists already, the result is
 * EEXIST, and that meter replaces `*meter`. */
static troupe_err_t addition_place(trp_monitor_t *monitor, const trp_monitor_addition_t *addition,
                                   trp_monitor_addition_t *_Atomic **ret_link, troupe_meter_t **meter)
{
    trp_monitor_addition_t *_Atomic *end = &monitor->additions;
    trp_monitor_addition_t *_Atomic *family_end = nullptr;

    size_t len = 0;
    for (trp_monitor_addition_t *other = *end; other != nullptr; other = *end) {
        end = &other->next;
        len++;

        if ((other->check == nullptr) != (addition->check == nullptr) || strcmp(other->name, addition->name) != 0) {
            continue;
        }

        if (!meter_is_alike(other->meter, *meter)) {
            return TROUPE_EEXIST;
        }
        if (*meter != nullptr && memcmp(other->meter->labels, (*meter)->labels, sizeof((*meter)->labels)) == 0) {
            *meter = other->meter;
            return TROUPE_EEXIST;
        }
        if (*meter == nullptr && strcmp(other->label, addition->label) == 0 &&
            strcmp(other->label_value, addition->label_value) == 0) {
            return TROUPE_EEXIST;
        }

        family_end = end;
    }

    *ret_link = family_end != nullptr ? family_end : end;
    if (len >= TROUPE_MONITOR_ADDITIONS_MAX) {
        return TROUPE_EFULL;
    }
    return TROUPE_OK;
}

static troupe_err_t addition_add(troupe_node_t *node, const troupe_metric_t *metric, troupe_ready_fn check,
                                 troupe_meter_t **meter)
{
    const size_t help_size = strlen(metric->help) + 1;
    trp_monitor_addition_t *addition = trp_calloc(1, sizeof(*addition) + help_size);
    if (addition == nullptr) {
        return TROUPE_ENOMEM;
    }

    addition->check = check;
    addition->meter = *meter;
    addition->read = metric->read;
    addition->user = metric->user;
    memcpy(addition->help, metric->help, help_size);
    (void)trp_text_copy(addition->name, sizeof(addition->name), metric->name);
    if (metric->label != nullptr) {
        (void)trp_text_copy(addition->label, sizeof(addition->label), metric->label);
        (void)trp_text_copy(addition->label_value, sizeof(addition->label_value), metric->label_value);
    }

    trp_monitor_t *monitor = trp_node_of(node)->monitor;
    trp_monitor_addition_t *_Atomic *link = nullptr;
    pthread_mutex_lock(&monitor->mutex);
    troupe_err_t err = addition_place(monitor, addition, &link, meter);
    if (err == TROUPE_OK) {
        addition->next = *link;
        trp_tsan_give(addition);
        *link = addition;
    }
    pthread_mutex_unlock(&monitor->mutex);

    if (err != TROUPE_OK) {
        trp_free(addition);
    }
    return err;
}

troupe_err_t troupe_monitor_add_check(troupe_node_t *node, const char *name, troupe_ready_fn check, void *user)
{
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_NULL(node, check);
    TRP_REFUSE_IF(node, !text_is_good(name, TROUPE_MONITOR_NAME_SIZE_MAX), "name must be 1 to 127 bytes of UTF-8");

    return addition_add(node, &(troupe_metric_t){.name = name, .help = "", .user = user}, check,
                        &(troupe_meter_t *){nullptr});
}

#define MONITOR_FAMILY_RULE                                                                                            \
    "name must be a Prometheus name that does not begin with troupe_, and help must be UTF-8 and "                     \
    "not empty"

static bool family_is_good(const char *name, const char *help)
{
    return name_is_good(name) && strncmp(name, "troupe_", strlen("troupe_")) != 0 && text_is_good(help, SIZE_MAX);
}

troupe_err_t troupe_monitor_add_metric(troupe_node_t *node, const troupe_metric_t *metric)
{
    metric = TRP_SIZED_READ(metric);
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_IF(node, metric == nullptr, TRP_RULE_SIZED(metric));
    TRP_REFUSE_IF(node, metric->read == nullptr, "metric.read is NULL");
    TRP_REFUSE_IF(node, !family_is_good(metric->name, metric->help), MONITOR_FAMILY_RULE);
    TRP_REFUSE_IF(node,
                  metric->label != nullptr && (!name_is_good(metric->label) ||
                                               !text_is_good(metric->label_value, TROUPE_MONITOR_NAME_SIZE_MAX)),
                  "label must be a Prometheus name, and label_value 1 to "
                  "127 bytes of UTF-8");

    return addition_add(node, metric, nullptr, &(troupe_meter_t *){nullptr});
}

/* ---- meters ---------------------------------------------------------------------------------- */

static bool meter_add_label(troupe_meter_t *meter, troupe_label_t label)
{
    if (!name_is_good(label.name) || strcmp(label.name, "le") == 0 ||
        !text_is_good(label.value, TROUPE_MONITOR_NAME_SIZE_MAX)) {
        return false;
    }

    /* The labels are kept sorted by name, so that two meters compare with memcmp. */
    size_t at = meter->label_len++;
    for (; at > 0 && strcmp(meter->labels[at - 1].name, label.name) > 0; at--) {
        meter->labels[at] = meter->labels[at - 1];
    }

    memset(&meter->labels[at], 0, sizeof(meter->labels[at]));
    (void)trp_text_copy(meter->labels[at].name, sizeof(meter->labels[at].name), label.name);
    (void)trp_text_copy(meter->labels[at].value, sizeof(meter->labels[at].value), label.value);

    return at == 0 || strcmp(meter->labels[at - 1].name, label.name) != 0;
}

static bool meter_init(troupe_meter_t *meter, const troupe_meter_options_t *options)
{
    const size_t labels_max = options->labels != nullptr ? TROUPE_METER_LABELS_MAX : 0;
    const size_t bounds_max = options->bounds != nullptr ? TROUPE_METER_BOUNDS_MAX : 0;
    if (options->label_len > labels_max || options->bound_len > bounds_max) {
        return false;
    }

    for (size_t i = 0; i < options->label_len; i++) {
        if (!meter_add_label(meter, options->labels[i])) {
            return false;
        }
    }

    for (size_t i = 0; i < options->bound_len; i++) {
        meter->bounds[meter->bound_len++] = options->bounds[i];
        const bool is_rising = i == 0 || meter->bounds[i] > meter->bounds[i - 1];
        if (!isfinite(meter->bounds[i]) || !is_rising) {
            return false;
        }
    }

    return true;
}

troupe_err_t troupe_meter_open(troupe_node_t *node, const troupe_meter_options_t *options, troupe_meter_t **ret_meter)
{
    options = TRP_SIZED_READ(options);
    TRP_REFUSE_UNUSABLE(node);
    TRP_REFUSE_IF(node, options == nullptr, TRP_RULE_SIZED(options));
    TRP_REFUSE_NULL(node, ret_meter);
    TRP_REFUSE_IF(node, !family_is_good(options->name, options->help), MONITOR_FAMILY_RULE);

    troupe_meter_t *made = trp_calloc(1, sizeof(*made));
    if (made == nullptr) {
        return TROUPE_ENOMEM;
    }

    if (!meter_init(made, options)) {
        trp_free(made);
        return TRP_REFUSAL(node, "labels must be at most 8 distinct Prometheus "
                                 "names, and bounds at most 64 rising numbers");
    }

    const troupe_metric_t family = {.name = options->name, .help = options->help};
    troupe_meter_t *found = made;
    const troupe_err_t err = addition_add(node, &family, nullptr, &found);
    const bool is_open_already = found != made;
    if (err != TROUPE_OK) {
        trp_free(made);
    }
    if (err != TROUPE_OK && !is_open_already) {
        return err;
    }

    *ret_meter = found;
    return TROUPE_OK;
}

void troupe_meter_add(troupe_meter_t *meter, double value)
{
    double sum = troupe_meter_value(meter);
    while (!atomic_compare_exchange_weak_explicit(&meter->value, &sum, sum + value, memory_order_relaxed,
                                                  memory_order_relaxed)) {
    }

    size_t at = meter->bound_len;
    if (at > 0) {
        while (at > 0 && value <= meter->bounds[at - 1]) {
            at--;
        }
        atomic_fetch_add_explicit(&meter->buckets[at], 1, memory_order_relaxed);
    }
}

void troupe_meter_set(troupe_meter_t *meter, double value)
{
    atomic_store_explicit(&meter->value, value, memory_order_relaxed);
}

double troupe_meter_value(const troupe_meter_t *meter)
{
    return atomic_load_explicit(&meter->value, memory_order_relaxed);
}
