/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Tests programs' additions to the monitor, and the table of the busiest keys. tests/monitor has the HTTP side. */

#include <stdio.h>
#include <string.h>

#include <troupe/troupe.h>

#include "base/top_keys.h"
#include "node/monitor/prometheus.h"
#include "support/check.h"

static double read_one(void *user)
{
    (void)user;
    return 1;
}

static const char *check_nothing(void *user)
{
    return user;
}

static troupe_err_t add(troupe_node_t *node, const char *name, const char *label, const char *value)
{
    const troupe_metric_t metric = {sizeof(metric), name, "Help.", read_one, NULL, label, value};
    return troupe_monitor_add_metric(node, &metric);
}

static void what_would_spoil_a_scrape_is_refused(void)
{
    static const char *const wrong[] = {NULL, "", "1st", "a b", "a{b}", "__own", "troupe_actors", "\xc3\xa4"};
    const troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *node = NULL;
    CHECK_OK(troupe_node_create(&options, &node));
    CHECK_EQ_STR(troupe_monitor_address(node), "");
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        CHECK_ERR(add(node, wrong[i], NULL, NULL), TROUPE_EINVAL);
    }
    CHECK_ERR(add(node, "orders", "a-b", "x"), TROUPE_EINVAL);
    CHECK_ERR(add(node, "orders", "state", NULL), TROUPE_EINVAL);
    CHECK_ERR(add(node, "orders", "state", "\xff"), TROUPE_EINVAL);
    CHECK_OK(troupe_monitor_add_check(node, "orders", check_nothing, NULL));
    CHECK_ERR(troupe_monitor_add_check(node, "orders", check_nothing, NULL), TROUPE_EEXIST);
    for (int i = 1; i <= TROUPE_MONITOR_ADDITIONS_MAX; i++) {
        char value[16];
        (void)snprintf(value, sizeof(value), "%d", i);
        CHECK_ERR(add(node, "orders", "shop", value), i < TROUPE_MONITOR_ADDITIONS_MAX ? TROUPE_OK : TROUPE_EFULL);
    }
    CHECK_ERR(add(node, "orders", "shop", "7"), TROUPE_EEXIST);
    troupe_node_destroy(&node);
}

static void a_meter_is_found_by_its_name_and_labels(void)
{
    const troupe_label_t labels[] = {{"a", "1"}, {"b", "22"}, {"a", "1"}};
    const double bounds[] = {1, 2, 2};
    const troupe_meter_options_t good = {sizeof(good), "size", "Help.", labels, 2, NULL, 0};
    const troupe_node_options_t node_options = TROUPE_NODE_OPTIONS_INIT;
    troupe_meter_options_t options = good;
    troupe_node_t *node = NULL;
    troupe_meter_t *first = NULL;
    troupe_meter_t *second = NULL;
    CHECK_OK(troupe_node_create(&node_options, &node));
    CHECK_OK(troupe_meter_open(node, &options, &first));
    options.labels++;
    CHECK_OK(troupe_meter_open(node, &options, &second));
    troupe_meter_set(first, 5);
    troupe_meter_add(second, 2);
    CHECK_EQ_U64((uint64_t)troupe_meter_value(first), 7);
    options.label_len = 1;
    CHECK_OK(troupe_meter_open(node, &options, &second));
    CHECK(first != second);
    CHECK_ERR(add(node, "size", "c", "3"), TROUPE_EEXIST);
    options.bound_len = 2;
    CHECK_ERR(troupe_meter_open(node, &options, &second), TROUPE_EINVAL);
    options.bounds = bounds;
    CHECK_ERR(troupe_meter_open(node, &options, &second), TROUPE_EEXIST);
    options.bound_len = 3;
    CHECK_ERR(troupe_meter_open(node, &options, &second), TROUPE_EINVAL);
    options = good;
    options.label_len = 3;
    CHECK_ERR(troupe_meter_open(node, &options, &second), TROUPE_EINVAL);
    CHECK_ERR(troupe_meter_open(node, NULL, &second), TROUPE_EINVAL);
    troupe_node_destroy(&node);
}

static void a_taken_port_fails_the_start(void)
{
    troupe_node_options_t options = TROUPE_NODE_OPTIONS_INIT;
    troupe_node_t *first = NULL;
    troupe_node_t *second = NULL;
    options.monitor_address = "127.0.0.1:0";
    CHECK_OK(troupe_node_create(&options, &first));
    CHECK_OK(troupe_node_start(first));
    options.monitor_address = troupe_monitor_address(first);
    CHECK_OK(troupe_node_create(&options, &second));
    CHECK_ERR(troupe_node_start(second), TROUPE_EADDRINUSE);
    troupe_node_destroy(&second);
    troupe_node_destroy(&first);
}

static void a_table_has_a_bounded_number_of_series(void)
{
    static const trp_field_t fields[2] = {{TRP_FIELD_SUM, NULL, "calls_total", "Calls.", .size = 8}};
    trp_buf_t out;
    trp_prometheus_t writer = {.out = &out};
    trp_buf_init(&out, 1u << 20);
    for (uint32_t i = 0; i < TRP_PROMETHEUS_ROWS_MAX + 9; i++) {
        char key[16];
        (void)snprintf(key, sizeof(key), "%u", i);
        trp_prometheus_add(&writer, fields, "method", key, &(uint64_t){1});
    }
    trp_prometheus_add(&writer, fields, "method", "0", &(uint64_t){4});
    trp_prometheus_finish(&writer);
    CHECK_OK(writer.error);
    CHECK_OK(trp_buf_append_u8(&out, 0));
    CHECK_NOT_NULL(strstr((const char *)out.data, "counter\ntroupe_calls_total{method=\"0\"} 5\n"));
    CHECK_NOT_NULL(strstr((const char *)out.data, "\"1022\"} 1\ntroupe_calls_total{method=\"other\"} 10\n"));
    trp_buf_fini(&out);
}

static void a_heavy_key_is_found_among_many_light_ones(void)
{
    trp_top_keys_t top = {0};
    for (uint64_t i = 1; i <= 100000; i++) {
        trp_top_keys_add(&top, i > 50000 && i % 10 == 0 ? 0 : i, 1);
    }
    trp_top_keys_sort(&top);
    CHECK_EQ_U64(top.items[0].key, 0);
    CHECK_EQ_U64(top.items[0].weight, 5000);
    CHECK_EQ_U64(top.items[1].weight, 1);
}

static const check_case_t cases[] = {
    CHECK_CASE(what_would_spoil_a_scrape_is_refused),
    CHECK_CASE(a_meter_is_found_by_its_name_and_labels),
    CHECK_CASE(a_taken_port_fails_the_start),
    CHECK_CASE(a_table_has_a_bounded_number_of_series),
    CHECK_CASE(a_heavy_key_is_found_among_many_light_ones),
};

CHECK_MAIN("node.monitor", cases)
