# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

# Alert rules for Prometheus. They expect the scrape job to be called "troupe".
# docs/operate/troubleshooting.md says what to do.
groups:
  - name: troupe
    rules:
      - alert: TroupeNodeDown
        expr: up{job="troupe"} == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} does not answer."}
      - alert: TroupeNodeNotUp
        expr: troupe_node_up == 0
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} runs, but is not a member of its cluster."}
      # The second term of these rules covers what happened before a node's first scrape.
      - alert: TroupeMemberLost
        expr: >-
          increase(troupe_members_lost_total[10m]) > 0
          or (troupe_members_lost_total > 0 and time() - troupe_start_time_seconds < 600)
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has lost a member that did not leave in order."}
      - alert: TroupeActorStopped
        expr: >-
          increase(troupe_actors_stopped_by_failure_total[10m]) > 0
          or (troupe_actors_stopped_by_failure_total > 0 and time() - troupe_start_time_seconds < 600)
        labels: {severity: critical}
        annotations: {summary: "An actor on {{ $labels.instance }} has failed, and was stopped for good."}
      - alert: TroupeActorsFailing
        expr: >-
          increase(troupe_actor_failures_total[10m]) > 0
          or (troupe_actor_failures_total > 0 and time() - troupe_start_time_seconds < 600)
        labels: {severity: warning}
        annotations: {summary: "Actors on {{ $labels.instance }} have failed."}
      - alert: TroupeCallsSlow
        expr: >-
          histogram_quantile(0.9, rate(troupe_client_call_seconds_bucket[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Calls of {{ $labels.method }} from {{ $labels.instance }} take over a second."}
      - alert: TroupeRequestsSlow
        expr: >-
          histogram_quantile(0.9, rate(troupe_request_seconds_bucket[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Requests from {{ $labels.instance }} take over a second."}
      - alert: TroupeMailboxSlow
        expr: >-
          histogram_quantile(0.9, rate(troupe_mailbox_wait_seconds_bucket[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Mail of a {{ $labels.behavior }} on {{ $labels.instance }} waits over a second."}
      - alert: TroupeMemberUnreachable
        expr: troupe_members_unreachable > 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} cannot reach some members."}
      - alert: TroupeMemberUnlinked
        expr: troupe_members_unlinked > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has no link to some members, so messages between them wait."}
      - alert: TroupeNodeRestarting
        expr: changes(troupe_start_time_seconds[15m]) > 2 or changes(troupe_node_reconnects_total[15m]) > 2
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} keeps restarting or rejoining."}
      - alert: TroupeDispatcherStuck
        expr: troupe_dispatcher_stuck{dispatcher=~"(default|system)-[0-9]+"} == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Dispatcher {{ $labels.dispatcher }} of {{ $labels.instance }} does not answer."}
      - alert: TroupeDispatcherSaturated
        expr: rate(troupe_dispatcher_busy_seconds_total[5m]) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Dispatcher {{ $labels.dispatcher }} of {{ $labels.instance }} is always busy."}
      # A subscriber that drops by a policy holds nobody up, and is not counted.
      - alert: TroupeSlowSubscriber
        expr: troupe_slow_receivers > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A {{ $labels.behavior }} on {{ $labels.instance }} holds up its senders."}
      # The reasons that are left out also occur in healthy programs.
      - alert: TroupeMessagesDropped
        expr: >-
          increase(troupe_messages_dropped_total{reason!~"no subscriber|subscriber too slow|no such actor|stale incarnation|late reply|timer cancelled|stopped with mail|nothing matches the path"}[5m]) > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} drops messages: {{ $labels.reason }}."}
      - alert: TroupeLinkStalled
        expr: troupe_link_stalled == 1
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.peer }} takes nothing from {{ $labels.instance }}."}
      - alert: TroupeMessageMemoryHigh
        expr: troupe_message_memory_bytes / troupe_message_memory_limit_bytes > 0.8
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} is close to limits.memory."}
      - alert: TroupeBackplaneDisconnected
        expr: troupe_hub_backplane_disconnected == 1
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "Hub {{ $labels.hub }} on {{ $labels.instance }} has lost its backplane."}
      - alert: TroupeStoreUnavailable
        expr: troupe_store_available == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} cannot commit, so its durable entities wait."}
      - alert: TroupeStoreFull
        expr: troupe_store_full == 1
        labels: {severity: critical}
        annotations: {summary: "The store of {{ $labels.instance }} is full, and takes no new data."}
      - alert: TroupeStoreLostCommits
        expr: increase(troupe_store_losses_total[1h]) > 0
        labels: {severity: critical}
        annotations: {summary: "The database has lost commits that {{ $labels.instance }} had confirmed."}
      - alert: TroupeStoreSlow
        expr: rate(troupe_store_commit_seconds_total[5m]) / rate(troupe_store_commits_total[5m]) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Commits of {{ $labels.instance }} take more than 250 ms on average."}
      - alert: TroupeLeaseNotRenewed
        expr: troupe_cluster_lease_age_seconds > 15
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} sees no renewal of the lease, so a crash can stop the cluster."}
      - alert: TroupeShardsUnclaimed
        expr: troupe_shards_owned < troupe_shards_wanted
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} cannot claim its shards of {{ $labels.kind }}."}
      - alert: TroupeEntitiesFailing
        expr: increase(troupe_entities_failed_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Entities of {{ $labels.kind }} keep failing on {{ $labels.instance }}."}
      - alert: TroupeConsumerBehind
        expr: troupe_durable_consumer_lag > 1000
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "Consumer {{ $labels.consumer }} of {{ $labels.topic }} stays far behind."}
      - alert: TroupeJobsWithoutWorker
        expr: troupe_durable_jobs_without_worker > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Jobs of the durable topic {{ $labels.topic }} wait, and have no worker."}
      - alert: TroupeDeadLetters
        expr: troupe_durable_dead_letters > 0
        labels: {severity: warning}
        annotations: {summary: "The durable topic {{ $labels.topic }} has dead letters."}
