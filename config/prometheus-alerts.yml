# When to look at a cluster. What to do then docs/operate/runbook.md says, under the name of each alert.
# Scrape the nodes by a job named "uitto", or write its name below. Whoever sets "for" shorter than two scrape intervals hears of what is over.

groups:
  - name: uitto
    rules:
      # One that is gone from the targets as well, as a lost pod is, is missed for six hours; so is one that was removed for good.
      - alert: UittoNodeDown
        expr: |
          up{job="uitto"} == 0
            or on (instance) (last_over_time(uitto_node_live[6h]) unless on (cluster, node) uitto_node_live)
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The node at {{ $labels.instance }} does not answer.

      - alert: UittoClusterDown
        expr: max by (cluster) (last_over_time(uitto_node_live[1d])) unless max by (cluster) (uitto_node_live)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No node of the cluster {{ $labels.cluster }} answers.

      # Followers know whether they have a leader: it need not be scraped itself.
      - alert: UittoNoLeader
        expr: max by (cluster, group) (uitto_group_has_leader) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: The group {{ $labels.group }} has no leader. Its commands wait, and fail after 10 s.

      - alert: UittoTrouble
        expr: uitto_node_troubles > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Something is wrong with {{ $value }} groups on node {{ $labels.node }}.

      - alert: UittoTwoGroupsOfOneName
        expr: uitto_node_conflicts > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: Node {{ $labels.node }} has {{ $value }} groups that conflict with another group of the same name. Writes may be lost.

      - alert: UittoEntityFailed
        expr: uitto_entity_failed > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Entity {{ $labels.entity }} of {{ $labels.group }} has failed on node {{ $labels.node }}. Its events are retained.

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
          summary: Node {{ $labels.node }} does nothing more until its process is restarted.

      - alert: UittoNotReady
        expr: uitto_node_ready == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} can't be relied on, for five minutes by now.

      - alert: UittoFollowerBehind
        expr: uitto_group_lag_entries > 10000
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.peer }} lacks {{ $value | humanize }} entries of the group {{ $labels.group }}.

      - alert: UittoManyElections
        expr: sum by (cluster, group) (increase(uitto_group_elections_total[10m])) > 5
        labels: { severity: warning }
        annotations:
          summary: The leaders of the group {{ $labels.group }} come and go.

      # Of a few commits in a quiet night one that is slow says nothing.
      - alert: UittoSlowCommits
        expr: |
          histogram_quantile(0.99, sum by (cluster, node, le) (rate(uitto_node_commit_seconds_bucket[5m]))) > 0.1
            and on (cluster, node) sum by (cluster, node) (rate(uitto_node_commit_seconds_count[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: One of a hundred commits on node {{ $labels.node }} takes longer than 100 ms.

      - alert: UittoSlowDisk
        expr: |
          histogram_quantile(0.99, sum by (cluster, node, le) (rate(uitto_journal_fsync_seconds_bucket[5m]))) > 0.1
            and on (cluster, node) sum by (cluster, node) (rate(uitto_journal_fsync_seconds_count[5m])) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: One of a hundred writes to the disk of node {{ $labels.node }} takes longer than 100 ms.

      - alert: UittoJournalFull
        expr: uitto_journal_free_bytes < 1e9
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The disk of node {{ $labels.node }} has {{ $value | humanize1024 }}B left for the journal. Writes are refused soon.

      # A log grows to its normal size within minutes: that is no slope. It takes three hours to tell.
      - alert: UittoJournalFillsUp
        expr: |
          predict_linear(uitto_journal_free_bytes[6h], 4 * 3600) < 0
            and on (cluster, node) uitto_journal_free_bytes offset 3h
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The disk of node {{ $labels.node }} is full within four hours, if that goes on.

      - alert: UittoOverload
        expr: rate(uitto_group_overloads_total[2m]) > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: Commands for the group {{ $labels.group }} are refused at {{ $labels.instance }}. There are too many.

      - alert: UittoClockSkew
        expr: abs(uitto_node_clock_skew_seconds) > 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The clock of node {{ $labels.node }} differs from the other nodes' by more than a second.

      - alert: UittoCertificateEnds
        expr: uitto_node_certificate_end_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate of node {{ $labels.node }} ends within two weeks.
