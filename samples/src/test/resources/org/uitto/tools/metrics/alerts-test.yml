# Unit tests of the alerting rules:   promtool test rules samples/src/test/resources/org/uitto/tools/metrics/alerts-test.yml

rule_files: [../../../../../../../../config/prometheus-alerts.yml]
evaluation_interval: 15s

tests:
  - name: Of two clusters with groups of the same name one has lost its leader
    interval: 15s
    input_series:
      - { series: 'uitto_group_has_leader{cluster="one",group="g",node="a"}', values: '1x40' }
      - { series: 'uitto_group_has_leader{cluster="two",group="g",node="a"}', values: '1x10 0x30' }
      - { series: 'uitto_group_has_leader{cluster="two",group="g",node="b"}', values: '1x10 0x30' }
    alert_rule_test:
      - { eval_time: 2m, alertname: UittoNoLeader, exp_alerts: [] }
      - eval_time: 4m
        alertname: UittoNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, cluster: two, group: g }
            exp_annotations: { summary: 'Group g has no leader. Its commands time out after 10 s.' }

  - name: A leader that nobody scrapes is none that is lost
    interval: 15s
    input_series:
      - { series: 'uitto_group_has_leader{cluster="one",group="g",node="a"}', values: '1x40' }
      - { series: 'uitto_group_role{cluster="one",group="g",node="a"}', values: '3x40' }
    alert_rule_test:
      - { eval_time: 9m, alertname: UittoNoLeader, exp_alerts: [] }

  - name: All nodes are lost, and gone from the targets
    interval: 15s
    input_series:
      - { series: 'uitto_node_live{cluster="one",node="a",instance="1:1"}', values: '1x10 stale' }
      - { series: 'uitto_node_live{cluster="one",node="b",instance="2:1"}', values: '1x10 stale' }
    alert_rule_test:
      - { eval_time: 2m, alertname: UittoClusterDown, exp_alerts: [] }
      - eval_time: 30m
        alertname: UittoClusterDown
        exp_alerts:
          - exp_labels: { severity: critical, cluster: one }
            exp_annotations: { summary: All nodes of cluster one are down or unreachable. }

  - name: One node is lost, and misses its target; another has come back at a new address
    interval: 15s
    input_series:
      - { series: 'up{job="uitto",instance="1:1"}', values: '1x10 0x200' }
      - { series: 'uitto_node_live{cluster="one",node="a",instance="1:1"}', values: '1x10 stale' }
      - { series: 'uitto_node_live{cluster="one",node="b",instance="2:1"}', values: '1x10 stale' }
      - { series: 'uitto_node_live{cluster="one",node="b",instance="3:1"}', values: '_x10 1x200' }
      - { series: 'uitto_node_live{cluster="one",node="c",instance="4:1"}', values: '1x10 stale' }
    alert_rule_test:
      - eval_time: 30m
        alertname: UittoNodeDown
        exp_alerts:
          - exp_labels: { severity: warning, job: uitto, instance: '1:1' }
            exp_annotations: { summary: 'The node at 1:1 is down or unreachable.' }
          - exp_labels: { severity: warning, cluster: one, node: c, instance: '4:1' }
            exp_annotations: { summary: 'The node at 4:1 is down or unreachable.' }
      - { eval_time: 30m, alertname: UittoClusterDown, exp_alerts: [] }

  - name: The lag of a node that is down is not known
    interval: 15s
    input_series:
      - { series: 'uitto_group_lag_entries{cluster="one",group="g",node="a",peer="b"}', values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN' }
      - { series: 'uitto_group_lag_entries{cluster="one",group="g",node="a",peer="c"}', values: '1234567x40' }
    alert_rule_test:
      - eval_time: 5m
        alertname: UittoFollowerBehind
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, group: g, node: a, peer: c }
            exp_annotations: { summary: Follower c is 1.235M entries behind in group g. }

  - name: A log grows to its normal size
    interval: 1m
    input_series:
      - { series: 'uitto_journal_free_bytes{cluster="one",node="a"}', values: '10e9x300 10e9-120e6x20 7.6e9x300' }
      - { series: 'uitto_journal_free_bytes{cluster="one",node="b"}', values: '9e9-20e6x400' }
    alert_rule_test:
      - { eval_time: 2h, alertname: UittoJournalFillsUp, exp_alerts: [] }
      - eval_time: 5h30m
        alertname: UittoJournalFillsUp
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, node: b }
            exp_annotations: { summary: 'The journal disk of node b is predicted to be full within 4 hours.' }
      - { eval_time: 5h30m, alertname: UittoJournalFull, exp_alerts: [] }

  - name: The disk store runs out of space
    interval: 1m
    input_series:
      - { series: 'uitto_store_full{cluster="one",node="a"}', values: '0x10 1x10' }
    alert_rule_test:
      - { eval_time: 9m, alertname: UittoStoreDiskFull, exp_alerts: [] }
      - eval_time: 15m
        alertname: UittoStoreDiskFull
        exp_alerts:
          - exp_labels: { severity: critical, cluster: one, node: a }
            exp_annotations: { summary: 'The disk store of node a is nearly out of space. Its groups reject writes that would grow their state.' }

  - name: The heap has a brief peak, then stays nearly full, and then reaches the limit
    interval: 1m
    input_series:
      - { series: 'uitto_node_memory_live_bytes{cluster="one",node="a"}', values: '50x20 95x5 50x10 90x60' }
      - { series: 'uitto_node_memory_limit_bytes{cluster="one",node="a"}', values: '100x100' }
      - { series: 'uitto_node_memory_full{cluster="one",node="a"}', values: '0x80 1x20' }
    alert_rule_test:
      - { eval_time: 27m, alertname: UittoMemoryFillsUp, exp_alerts: [] }
      - eval_time: 70m
        alertname: UittoMemoryFillsUp
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, node: a }
            exp_annotations: { summary: 'The live heap of node a is above 85 % of its memory limit.' }
      - { eval_time: 70m, alertname: UittoMemoryLimit, exp_alerts: [] }
      - eval_time: 90m
        alertname: UittoMemoryLimit
        exp_alerts:
          - exp_labels: { severity: critical, cluster: one, node: a }
            exp_annotations: { summary: 'Node a has reached its memory limit. Its groups reject writes that would grow their state.' }

  - name: Backups stall
    interval: 1m
    input_series:
      - { series: 'uitto_backup_age_seconds{cluster="one",node="a"}', values: '0+60x20' }
      - { series: 'uitto_backup_interval_seconds{cluster="one",node="a"}', values: '60x20' }
    alert_rule_test:
      - { eval_time: 10m, alertname: UittoBackupStale, exp_alerts: [] }
      - eval_time: 15m
        alertname: UittoBackupStale
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one }
            exp_annotations: { summary: 'The newest restore point is 15m 0s old.' }

  - name: A share is not mounted
    interval: 1m
    input_series:
      - { series: 'uitto_backup_location_problems{cluster="one",node="a"}', values: '0x20' }
      - { series: 'uitto_backup_location_problems{cluster="one",node="b"}', values: '1x20' }
    alert_rule_test:
      - { eval_time: 1m, alertname: UittoBackupLocation, exp_alerts: [] }
      - eval_time: 5m
        alertname: UittoBackupLocation
        exp_alerts:
          - exp_labels: { severity: critical, cluster: one, node: b }
            exp_annotations: { summary: "Node b does not see the cluster's backups in its location." }

  - name: Restore points are partial
    interval: 1m
    input_series:
      - { series: 'uitto_backup_omitted_groups{cluster="one",node="a"}', values: '2x20' }
    alert_rule_test:
      - { eval_time: 5m, alertname: UittoBackupPartial, exp_alerts: [] }
      - eval_time: 15m
        alertname: UittoBackupPartial
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one }
            exp_annotations: { summary: 'The restore points lack a current copy of 2 groups.' }

  - name: Automatic repair stops
    interval: 1m
    input_series:
      - { series: 'uitto_node_repair_stopped{cluster="one",node="a"}', values: '0x5 1x10' }
    alert_rule_test:
      - { eval_time: 7m, alertname: UittoRepairStopped, exp_alerts: [] }
      - eval_time: 10m
        alertname: UittoRepairStopped
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one }
            exp_annotations: { summary: 'Automatic repair has stopped and needs an operator.' }

  - name: One command is refused, and then all the time
    interval: 15s
    input_series:
      - { series: 'uitto_group_overloads_total{cluster="one",group="g",node="a",instance="1:1"}', values: '0x10 1x40 2+5x40' }
    alert_rule_test:
      - { eval_time: 4m, alertname: UittoOverload, exp_alerts: [] }
      - { eval_time: 6m, alertname: UittoOverload, exp_alerts: [] }
      - eval_time: 20m
        alertname: UittoOverload
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, group: g, node: a, instance: '1:1' }
            exp_annotations: { summary: 'Group g is overloaded. Commands are being rejected at 1:1.' }

  - name: A busy leader, a leader with spare time, and a follower that catches up
    interval: 15s
    input_series:
      - { series: 'uitto_group_busy_seconds_total{cluster="one",group="g",node="a"}', values: '0+12x100' }
      - { series: 'uitto_group_role{cluster="one",group="g",node="a"}', values: '6x100' }
      - { series: 'uitto_group_busy_seconds_total{cluster="one",group="h",node="a"}', values: '0+9x100' }
      - { series: 'uitto_group_role{cluster="one",group="h",node="a"}', values: '6x100' }
      - { series: 'uitto_group_busy_seconds_total{cluster="one",group="g",node="b"}', values: '0+15x100' }
      - { series: 'uitto_group_role{cluster="one",group="g",node="b"}', values: '3x100' }
    alert_rule_test:
      - { eval_time: 10m, alertname: UittoGroupBusy, exp_alerts: [] }
      - eval_time: 22m
        alertname: UittoGroupBusy
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, group: g, node: a }
            exp_annotations: { summary: The leader of group g is busy for more than 70 % of the time. }

  - name: Three commits in five minutes, one of them slow; and a disk that is slow
    interval: 15s
    input_series:
      - { series: 'uitto_node_commit_seconds_bucket{cluster="one",node="a",le="0.1"}', values: '0x4 2x100' }
      - { series: 'uitto_node_commit_seconds_bucket{cluster="one",node="a",le="+Inf"}', values: '0x4 3x100' }
      - { series: 'uitto_node_commit_seconds_count{cluster="one",node="a"}', values: '0x4 3x100' }
      - { series: 'uitto_journal_fsync_seconds_bucket{cluster="one",node="a",le="0.1"}', values: '0+50x100' }
      - { series: 'uitto_journal_fsync_seconds_bucket{cluster="one",node="a",le="0.25"}', values: '0+100x100' }
      - { series: 'uitto_journal_fsync_seconds_bucket{cluster="one",node="a",le="+Inf"}', values: '0+100x100' }
      - { series: 'uitto_journal_fsync_seconds_count{cluster="one",node="a"}', values: '0+100x100' }
    alert_rule_test:
      - { eval_time: 4m, alertname: UittoSlowCommits, exp_alerts: [] }
      - eval_time: 20m
        alertname: UittoSlowDisk
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, node: a }
            exp_annotations: { summary: The p99 fsync latency on node a is above 100 ms. }

  - name: Durable messages are delayed and have a gap
    interval: 15s
    input_series:
      - { series: 'uitto_messages_oldest_seconds{cluster="one",node="a"}', values: '301x40' }
      - { series: 'uitto_messages_gaps{cluster="one",node="a"}', values: '1x40' }
    alert_rule_test:
      - eval_time: 2m
        alertname: UittoMessagesDelayed
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, node: a }
            exp_annotations: { summary: A durable message or a due call on node a has been pending for more than 5 minutes. }
      - eval_time: 2m
        alertname: UittoMessageGap
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, node: a }
            exp_annotations: { summary: A group that node a leads has a gap in its durable messages. }

  - name: A view is disabled
    interval: 15s
    input_series:
      - { series: 'uitto_view_problems{cluster="one",node="a",entity_type="Order",view="open",version="1"}', values: '1x40' }
    alert_rule_test:
      - eval_time: 2m
        alertname: UittoViewFailed
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, node: a, entity_type: Order, view: open, version: "1" }
            exp_annotations: { summary: View open of Order has a problem on node a. Run status for the reason. }

  - name: Types of a shared log do not run
    interval: 15s
    input_series:
      - { series: 'uitto_shared_type{cluster="one",node="a",entity_type="Cart",group="shared-main",state="running"}', values: '1x80' }
      - { series: 'uitto_shared_type{cluster="one",node="a",entity_type="Order",group="shared-main",state="failed"}', values: '1x80' }
      - { series: 'uitto_shared_type{cluster="one",node="a",entity_type="Stock",group="shared-main",state="suspended"}', values: '1x80' }
    alert_rule_test:
      - eval_time: 2m
        alertname: UittoTypeFailed
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, node: a, entity_type: Order, group: shared-main, state: failed }
            exp_annotations: { summary: "Node a cannot load entity type Order, whose data is kept. Run status for the reason." }
      - eval_time: 10m
        alertname: UittoTypeNotRunning
        exp_alerts: []
      - eval_time: 16m
        alertname: UittoTypeNotRunning
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, node: a, entity_type: Stock, group: shared-main, state: suspended }
            exp_annotations: { summary: Entity type Stock is suspended on node a. Run status for the reason. }

  - name: An entity has failed
    interval: 15s
    input_series:
      - { series: 'uitto_entity_failed{cluster="one",node="a",group="g",entity="e",event="Paid"}', values: '1x40' }
    alert_rule_test:
      - eval_time: 2m
        alertname: UittoEntityFailed
        exp_alerts:
          - exp_labels: { severity: warning, cluster: one, node: a, group: g, entity: e, event: Paid }
            exp_annotations: { summary: Entity e of g has failed on node a. Its events are retained. }
