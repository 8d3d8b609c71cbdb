# Alerting rules for Uitto. docs/operate/runbook.md has a section for each alert. The rules assume a scrape job named
# "uitto". Keep each "for" at two scrape intervals or more, or alerts fire for problems that are already over.

groups:
  - name: uitto
    rules:
      # Also fires for 6 hours for a node that has disappeared from the targets, such as a lost pod or a node that was
      # removed.
      - alert: UittoNodeDown
        expr: |
          up{job="uitto"} == 0
            or on (instance) (last_over_time(uitto_node_live[6h]) unless on (cluster, node) uitto_node_live)
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The node at {{ $labels.instance }} is down or unreachable.

      - alert: UittoClusterDown
        expr: max by (cluster) (last_over_time(uitto_node_live[1d])) unless max by (cluster) (uitto_node_live)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: All nodes of cluster {{ $labels.cluster }} are down or unreachable.

      # Followers report whether they have a leader, so the leader itself does not have to be scraped.
      - alert: UittoNoLeader
        expr: max by (cluster, group) (uitto_group_has_leader) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Group {{ $labels.group }} has no leader. Its commands time out after 10 s.

      - alert: UittoTrouble
        expr: uitto_node_troubles > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} has {{ $value }} unhealthy replicas. Run "config/uitto status" for details.

      - alert: UittoTwoGroupsOfOneName
        expr: uitto_node_conflicts > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Node {{ $labels.node }} has {{ $value }} groups that conflict with another group of the same name. Writes may be lost.

      - alert: UittoMessagesDelayed
        expr: uitto_messages_oldest_seconds > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A durable message or a due call on node {{ $labels.node }} has been pending for more than 5 minutes.

      - alert: UittoMessageGap
        expr: uitto_messages_gaps > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A group that node {{ $labels.node }} leads has a gap in its durable messages.

      - alert: UittoEntityFailed
        expr: uitto_entity_failed > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Entity {{ $labels.entity }} of {{ $labels.group }} has failed on node {{ $labels.node }}. Its events are retained.

      - alert: UittoViewFailed
        expr: uitto_view_problems > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: View {{ $labels.view }} of {{ $labels.entity_type }} has a problem on node {{ $labels.node }}. Run status for the reason.

      - alert: UittoTypeFailed
        expr: uitto_shared_type{state="failed"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} cannot load entity type {{ $labels.entity_type }}, whose data is kept. Run status for the reason.

      - alert: UittoTypeNotRunning
        expr: uitto_shared_type{state=~"waiting|suspended"} > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Entity type {{ $labels.entity_type }} is {{ $labels.state }} on node {{ $labels.node }}. Run status for the reason.

      - alert: UittoTooFewVoters
        expr: sum by (cluster) (uitto_node_missing_voters) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: In cluster {{ $labels.cluster }}, {{ $value }} groups have fewer voters than expected.

      - alert: UittoRestartNeeded
        expr: uitto_node_live == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Node {{ $labels.node }} is failing its liveness check and must be restarted.

      - alert: UittoNotReady
        expr: uitto_node_ready == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} has not been ready for 5 minutes.

      - alert: UittoFollowerBehind
        expr: uitto_group_lag_entries > 10000
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Follower {{ $labels.peer }} is {{ $value | humanize }} entries behind in group {{ $labels.group }}.

      - alert: UittoManyElections
        expr: sum by (cluster, group) (increase(uitto_group_elections_total[10m])) > 5
        labels: { severity: warning }
        annotations:
          summary: Group {{ $labels.group }} has had more than 5 elections in 10 minutes.

      # Requires more than one commit per second, because the p99 of a few commits is not meaningful.
      - alert: UittoSlowCommits
        expr: |
          histogram_quantile(0.99, sum by (cluster, node, le) (rate(uitto_node_commit_seconds_bucket[5m]))) > 0.1
            and on (cluster, node) sum by (cluster, node) (rate(uitto_node_commit_seconds_count[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The p99 commit latency on node {{ $labels.node }} is above 100 ms.

      - alert: UittoSlowDisk
        expr: |
          histogram_quantile(0.99, sum by (cluster, node, le) (rate(uitto_journal_fsync_seconds_bucket[5m]))) > 0.1
            and on (cluster, node) sum by (cluster, node) (rate(uitto_journal_fsync_seconds_count[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The p99 fsync latency on node {{ $labels.node }} is above 100 ms.

      - alert: UittoStoreDiskFull
        expr: uitto_store_full > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The disk store of node {{ $labels.node }} is nearly out of space. Its groups reject writes that would grow their state.

      - alert: UittoBackupStale
        expr: min by (cluster) (uitto_backup_age_seconds) > 2 * max by (cluster) (uitto_backup_interval_seconds) + 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The newest restore point is {{ $value | humanizeDuration }} old.

      - alert: UittoBackupLocation
        expr: uitto_backup_location_problems > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Node {{ $labels.node }} does not see the cluster's backups in its location.

      - alert: UittoBackupPartial
        expr: max by (cluster) (uitto_backup_omitted_groups) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The restore points lack a current copy of {{ $value }} groups.

      - alert: UittoRepairStopped
        expr: max by (cluster) (uitto_node_repair_stopped) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Automatic repair has stopped and needs an operator.

      - alert: UittoMemoryLimit
        expr: uitto_node_memory_full > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Node {{ $labels.node }} has reached its memory limit. Its groups reject writes that would grow their state.

      # The minimum, because the estimate includes garbage until a collection has found it.
      - alert: UittoMemoryFillsUp
        expr: min_over_time(uitto_node_memory_live_bytes[15m]) > 0.85 * uitto_node_memory_limit_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The live heap of node {{ $labels.node }} is above 85 % of its memory limit.

      - alert: UittoJournalFull
        expr: uitto_journal_free_bytes < 1e9
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The journal disk of node {{ $labels.node }} is almost full ({{ $value | humanize1024 }}B free). Writes will soon be rejected.

      # Requires 3 hours of data, so that the initial growth of a log to its normal size is not extrapolated.
      - alert: UittoJournalFillsUp
        expr: |
          predict_linear(uitto_journal_free_bytes[6h], 4 * 3600) < 0
            and on (cluster, node) uitto_journal_free_bytes offset 3h
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The journal disk of node {{ $labels.node }} is predicted to be full within 4 hours.

      - alert: UittoOverload
        expr: rate(uitto_group_overloads_total[2m]) > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: Group {{ $labels.group }} is overloaded. Commands are being rejected at {{ $labels.instance }}.

      # A group runs its handlers one at a time, so more cores or nodes do not raise this limit.
      - alert: UittoGroupBusy
        expr: rate(uitto_group_busy_seconds_total[5m]) > 0.7 and on (cluster, node, group) uitto_group_role == 6
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The leader of group {{ $labels.group }} is busy for more than 70 % of the time.

      - alert: UittoClockSkew
        expr: abs(uitto_node_clock_skew_seconds) > 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The clock of node {{ $labels.node }} differs from its peers' clocks by more than 1 s.

      - alert: UittoCertificateEnds
        expr: uitto_node_certificate_end_seconds - time() < 14 * 86400 or uitto_service_certificate_end_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The {{ with $labels.service }}{{ . }} {{ end }}certificate of node {{ $labels.node }} expires within 14 days.
