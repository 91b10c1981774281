# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# For `promtool test rules`. Node "bad" has every fault, and node "good" has what only looks like one.
rule_files: [../../deploy/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="troupe",instance="bad"}', values: 0x20}
      - {series: 'up{job="other",instance="good"}', values: 0x20}
      - {series: 'troupe_node_up{instance="bad"}', values: 0x20}
      - {series: 'troupe_node_up{instance="good"}', values: 1x17 0 0 0}
      - {series: 'troupe_members_unreachable{instance="bad"}', values: 1x20}
      - {series: 'troupe_members_unreachable{instance="good"}', values: 0x19 1}
      - {series: 'troupe_start_time_seconds{instance="bad"}', values: 1+1x20}
      - {series: 'troupe_start_time_seconds{instance="good"}', values: 1x15 2x4}
      - {series: 'troupe_dispatcher_stuck{instance="bad",dispatcher="default-1"}', values: 1x20}
      - {series: 'troupe_dispatcher_stuck{instance="good",dispatcher="blocking-0"}', values: 1x20}
      - {series: 'troupe_dispatcher_busy_seconds_total{instance="bad",dispatcher="default-1"}', values: 0+59x20}
      - {series: 'troupe_dispatcher_busy_seconds_total{instance="good",dispatcher="default-1"}', values: 0+45x20}
      - {series: 'troupe_slow_receivers{instance="bad",behavior="billing"}', values: 1x20}
      - {series: 'troupe_slow_receivers{instance="good",behavior="billing"}', values: 0x18 1 1}
      - {series: 'troupe_messages_dropped_total{instance="bad",reason="link lost"}', values: 0x18 1 1}
      - {series: 'troupe_messages_dropped_total{instance="good",reason="link lost"}', values: 7x20}
      - {series: 'troupe_messages_dropped_total{instance="good",reason="no subscriber"}', values: 0+9x20}
      - {series: 'troupe_messages_dropped_total{instance="good",reason="subscriber too slow"}', values: 0+9x20}
      - {series: 'troupe_link_stalled{instance="bad",peer="b:7000"}', values: 1x20}
      - {series: 'troupe_link_stalled{instance="good",peer="b:7000"}', values: 0x19 1}
      - {series: 'troupe_message_memory_bytes{instance="bad"}', values: 90x20}
      - {series: 'troupe_message_memory_limit_bytes{instance="bad"}', values: 100x20}
      - {series: 'troupe_message_memory_bytes{instance="good"}', values: 90x20}
      - {series: 'troupe_message_memory_limit_bytes{instance="good"}', values: 200x20}
      - {series: 'troupe_hub_backplane_disconnected{instance="bad",hub="chat"}', values: 1x20}
      - {series: 'troupe_hub_backplane_disconnected{instance="good",hub="chat"}', values: 0x19 1}
      - {series: 'troupe_store_available{instance="bad"}', values: 0x20}
      - {series: 'troupe_store_available{instance="good"}', values: 1x19 0}
      - {series: 'troupe_store_commit_seconds_total{instance="bad"}', values: 0+30x20}
      - {series: 'troupe_store_commits_total{instance="bad"}', values: 0+60x20}
      - {series: 'troupe_store_commit_seconds_total{instance="good"}', values: 0+59x20}
      - {series: 'troupe_store_commits_total{instance="good"}', values: 0+6000x20}
      - {series: 'troupe_shards_owned{instance="bad",kind="cart"}', values: 300x20}
      - {series: 'troupe_shards_wanted{instance="bad",kind="cart"}', values: 512x20}
      - {series: 'troupe_shards_owned{instance="good",kind="cart"}', values: 300x20}
      - {series: 'troupe_shards_wanted{instance="good",kind="cart"}', values: 300x19 512}
      - {series: 'troupe_entities_failed_total{instance="bad",kind="cart"}', values: 0+1x20}
      - {series: 'troupe_entities_failed_total{instance="good",kind="cart"}', values: 0x18 1 1}
      - {series: 'troupe_durable_consumer_lag{instance="bad",topic="orders",consumer="billing"}', values: 5000x20}
      - {series: 'troupe_durable_consumer_lag{instance="good",topic="orders",consumer="mail"}', values: 9x15 5000x4}
      - {series: 'troupe_durable_dead_letters{instance="bad",topic="orders"}', values: 3x20}
      - {series: 'troupe_durable_dead_letters{instance="good",topic="orders"}', values: 3x15 0x4}
      - {series: 'troupe_members_lost_total{instance="bad"}', values: 0x15 1x4}
      - {series: 'troupe_members_lost_total{instance="good"}', values: 0x5 1x14}
      - {series: 'troupe_actors_stopped_by_failure_total{instance="bad"}', values: 0x15 1x4}
      - {series: 'troupe_actors_stopped_by_failure_total{instance="good"}', values: 0x5 1x14}
      - {series: 'troupe_actor_failures_total{instance="bad"}', values: 0x15 1x4}
      - {series: 'troupe_actor_failures_total{instance="good"}', values: 0x5 1x14}
      - {series: 'troupe_client_call_seconds_bucket{instance="bad",le="4"}', values: 0+9x20}
      - {series: 'troupe_client_call_seconds_bucket{instance="bad",le="+Inf"}', values: 0+9x20}
      - {series: 'troupe_client_call_seconds_bucket{instance="good",le="0.5"}', values: 0+9x20}
      - {series: 'troupe_client_call_seconds_bucket{instance="good",le="+Inf"}', values: 0+9x20}
      - {series: 'troupe_request_seconds_bucket{instance="bad",le="4"}', values: 0+9x20}
      - {series: 'troupe_request_seconds_bucket{instance="bad",le="+Inf"}', values: 0+9x20}
      - {series: 'troupe_request_seconds_bucket{instance="good",le="0.5"}', values: 0+9x20}
      - {series: 'troupe_request_seconds_bucket{instance="good",le="+Inf"}', values: 0+9x20}
      - {series: 'troupe_mailbox_wait_seconds_bucket{instance="bad",le="4"}', values: 0+9x20}
      - {series: 'troupe_mailbox_wait_seconds_bucket{instance="bad",le="+Inf"}', values: 0+9x20}
      - {series: 'troupe_mailbox_wait_seconds_bucket{instance="good",le="0.5"}', values: 0+9x20}
      - {series: 'troupe_mailbox_wait_seconds_bucket{instance="good",le="+Inf"}', values: 0+9x20}
      - {series: 'troupe_members_unlinked{instance="bad"}', values: 1x20}
      - {series: 'troupe_store_full{instance="bad"}', values: 1x20}
    promql_expr_test:
      - expr: count by (instance) (count by (instance, alertname) (ALERTS{alertstate="firing"}))
        eval_time: 20m
        exp_samples: [{labels: '{instance="bad"}', value: 25}]
    alert_rule_test:
      - alertname: TroupeMessagesDropped
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, reason: link lost}
            exp_annotations: {summary: "bad drops messages: link lost."}
  - interval: 1m
    input_series:
      - {series: 'troupe_cluster_lease_age_seconds{instance="bad"}', values: 0+60x5}
      - {series: 'troupe_cluster_lease_age_seconds{instance="good"}', values: 1x4 40}
    promql_expr_test:
      - expr: count by (instance, alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{instance="bad",alertname="TroupeLeaseNotRenewed"}', value: 1}]
  - interval: 1m
    input_series:
      - {series: 'troupe_node_reconnects_total{instance="bad"}', values: 0x2 1x4 2x4 3x2}
      - {series: 'troupe_node_reconnects_total{instance="good"}', values: 7x10 8x4}
    promql_expr_test:
      - expr: count by (instance, alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{labels: '{instance="bad",alertname="TroupeNodeRestarting"}', value: 1}]
  # The workers of "mail" are away only for a deploy.
  - interval: 1m
    input_series:
      - {series: 'troupe_durable_jobs_without_worker{instance="bad",topic="orders",consumer="billing"}', values: 1x10}
      - {series: 'troupe_durable_jobs_without_worker{instance="good",topic="orders",consumer="mail"}', values: _x7 900x3}
      - {series: 'troupe_durable_jobs_without_worker{instance="good"}', values: 0x10}
    alert_rule_test:
      - alertname: TroupeJobsWithoutWorker
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: bad, topic: orders, consumer: billing}
            exp_annotations: {summary: "Jobs of the durable topic orders wait, and have no worker."}
