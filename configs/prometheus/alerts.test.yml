# For `promtool test rules`: each alert fires after its time, and not before.
rule_files:
  - alerts.yml

evaluation_interval: 1m

tests:
  - name: a healthy network is silent
    interval: 1m
    input_series:
      - { series: 'up{job="dbcluster", instance="db1"}', values: "1x30" }
      - { series: 'dbcluster_node_databases_unavailable{job="dbcluster", instance="db1"}', values: "0x30" }
      - { series: 'dbcluster_node_replicas_missing{job="dbcluster", instance="db1"}', values: "0x30" }
      - { series: 'dbcluster_node_members{job="dbcluster", instance="db1"}', values: "3x30" }
      - { series: 'dbcluster_node_connected_nodes{job="dbcluster", instance="db1"}', values: "2x30" }
      - { series: 'dbcluster_node_admitted{job="dbcluster", instance="db1"}', values: "1x30" }
      - { series: 'dbcluster_node_disk_free_bytes{job="dbcluster", instance="db1"}', values: "50x30" }
      - { series: 'dbcluster_node_disk_size_bytes{job="dbcluster", instance="db1"}', values: "100x30" }
      - { series: 'dbcluster_node_backup_late_seconds{job="dbcluster", instance="db1"}', values: "600x30" }
      - { series: 'dbcluster_node_history_lag_seconds{job="dbcluster", instance="db1"}', values: "60x30" }
      - { series: 'dbcluster_node_history_gaps_total{job="dbcluster", instance="db1"}', values: "2x30" }
      - {
          series: 'dbcluster_node_client_requests_total{job="dbcluster", instance="db1", code="ok"}',
          values: "0+600x30",
        }
      - {
          series: 'dbcluster_node_client_requests_total{job="dbcluster", instance="db1", code="TIMEOUT"}',
          values: "0+1x30",
        }
    alert_rule_test:
      - { eval_time: 30m, alertname: DbclusterMajorityLost }
      - { eval_time: 30m, alertname: DbclusterDatabasesUnavailable }
      - { eval_time: 30m, alertname: DbclusterReplicasMissing }
      - { eval_time: 30m, alertname: DbclusterNodeDown }
      - { eval_time: 30m, alertname: DbclusterNodesDisconnected }
      - { eval_time: 30m, alertname: DbclusterNodeNotAdmitted }
      - { eval_time: 30m, alertname: DbclusterDiskAlmostFull }
      - { eval_time: 30m, alertname: DbclusterBackupsLate }
      - { eval_time: 30m, alertname: DbclusterHistoryLags }
      - { eval_time: 30m, alertname: DbclusterHistoryGap }
      - { eval_time: 30m, alertname: DbclusterRequestsFail }

  - name: two of three nodes are down
    interval: 1m
    input_series:
      - { series: 'up{job="dbcluster", instance="db1"}', values: "1x30" }
      - { series: 'up{job="dbcluster", instance="db2"}', values: "0x30" }
      - { series: 'dbcluster_node_databases_unavailable{job="dbcluster", instance="db1"}', values: "4x30" }
      - { series: 'dbcluster_node_replicas_missing{job="dbcluster", instance="db1"}', values: "8x30" }
      - { series: 'dbcluster_node_members{job="dbcluster", instance="db1"}', values: "3x30" }
      - { series: 'dbcluster_node_connected_nodes{job="dbcluster", instance="db1"}', values: "0x30" }
      - { series: 'dbcluster_node_admitted{job="dbcluster", instance="db1"}', values: "1x30" }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 0m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="DbclusterDatabasesUnavailable"}', value: 1 }
          - { labels: '{alertname="DbclusterMajorityLost"}', value: 1 }
          - { labels: '{alertname="DbclusterNodeDown"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="DbclusterDatabasesUnavailable"}', value: 1 }
          - { labels: '{alertname="DbclusterMajorityLost"}', value: 1 }
          - { labels: '{alertname="DbclusterNodeDown"}', value: 1 }
          - { labels: '{alertname="DbclusterNodesDisconnected"}', value: 1 }
          - { labels: '{alertname="DbclusterReplicasMissing"}', value: 1 }

  - name: a new node is not admitted and has a small disk, and requests fail
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_admitted{job="dbcluster", instance="db4"}', values: "0x30" }
      - { series: 'dbcluster_node_disk_free_bytes{job="dbcluster", instance="db4"}', values: "9x30" }
      - { series: 'dbcluster_node_disk_size_bytes{job="dbcluster", instance="db4"}', values: "100x30" }
      - {
          series: 'dbcluster_node_client_requests_total{job="dbcluster", instance="db4", code="ok"}',
          values: "0+90x30",
        }
      - {
          series: 'dbcluster_node_client_requests_total{job="dbcluster", instance="db4", code="NO_LEADER"}',
          values: "0+10x30",
        }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="DbclusterDiskAlmostFull", instance="db4"}', value: 1 }
          - { labels: '{alertname="DbclusterNodeNotAdmitted", instance="db4"}', value: 1 }
          - { labels: '{alertname="DbclusterRequestsFail"}', value: 1 }

  - name: too many databases wake on one node
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_wake_wait_seconds{job="dbcluster", instance="db1"}', values: "12x10" }
      - { series: 'dbcluster_node_wake_wait_seconds{job="dbcluster", instance="db2"}', values: "0 0 0 0 0 12 0x5" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="DbclusterWakesWait", instance="db1"}', value: 1 }

  - name: a write does not end
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_writes_stuck{job="dbcluster", instance="db1"}', values: "1x10" }
      - { series: 'dbcluster_node_writes_stuck{job="dbcluster", instance="db2"}', values: "1x10" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="DbclusterWritesStuck"}', value: 1 }

  - name: the share of a node is not mounted
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_backup_store_wrong{job="dbcluster", instance="db1"}', values: "0x10" }
      - { series: 'dbcluster_node_backup_store_wrong{job="dbcluster", instance="db2"}', values: "1x10" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="DbclusterBackupStoreWrong", instance="db2"}', value: 1 }

  - name: disks were set back, and a clone runs
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_old_disks{job="dbcluster", instance="db1"}', values: "0 0 2x8" }
      - { series: 'dbcluster_node_clones{job="dbcluster", instance="db1"}', values: "0 0 1x8" }
      - { series: 'dbcluster_node_databases_set_back{job="dbcluster", instance="db2"}', values: "0 0 7x8" }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="DbclusterDisksSetBack"}', value: 1 }
          - { labels: '{alertname="DbclusterNodeCloned"}', value: 1 }
          - { labels: '{alertname="DbclusterDatabasesSetBack"}', value: 1 }

  - name: the clock of a node is behind
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_clock_skew_seconds{job="dbcluster", instance="db1"}', values: "0x10" }
      - { series: 'dbcluster_node_clock_skew_seconds{job="dbcluster", instance="db2"}', values: "0 0 -3600x8" }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="DbclusterClockWrong", instance="db2"}', value: 1 }

  - name: a node cannot reach its backup store
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_backup_late_seconds{job="dbcluster", instance="db2"}', values: "0+60x90" }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 60m
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="DbclusterBackupsLate", instance="db2"}', value: 1 }

  - name: a test of a restore fails on one node, and another node finishes none
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_restore_tests_failing{job="dbcluster", instance="db1"}', values: "0x10 1x20" }
      - { series: 'dbcluster_node_restore_test_late_seconds{job="dbcluster", instance="db2"}', values: "85800+60x30" }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="DbclusterRestoreTestFailed", instance="db1"}', value: 1 }
          - { labels: '{alertname="DbclusterRestoreTestLate", instance="db2"}', value: 1 }

  - name: a node cannot store the history for 20 minutes, and then finds a gap
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_history_lag_seconds{job="dbcluster", instance="db2"}', values: "0+60x20 0x80" }
      - { series: 'dbcluster_node_history_gaps_total{job="dbcluster", instance="db2"}', values: "0x20 1x80" }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="DbclusterHistoryLags", instance="db2"}', value: 1 }
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="DbclusterHistoryGap", instance="db2"}', value: 1 }
      - expr: ALERTS{alertstate="firing"}
        eval_time: 90m

  - name: the network fills up
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_database_room_ratio{job="dbcluster", instance="db1"}', values: "0.11x9 0.1x9 0x9" }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 14m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - { labels: '{alertname="DbclusterNetworkAlmostFull"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples:
          - { labels: '{alertname="DbclusterNetworkFull"}', value: 1 }

  - name: a migration ends in time, and a restored database stays behind
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_databases_behind{job="dbcluster", instance="db1"}', values: "500-10x50 1x70" }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 100m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 115m
        exp_samples:
          - { labels: '{alertname="DbclusterDatabasesBehind"}', value: 1 }

  - name: damage is repaired, and later stops a database
    interval: 1m
    input_series:
      - {
          series: 'dbcluster_node_damage_found_total{job="dbcluster", instance="db1", kind="damaged"}',
          values: "0x4 1x100",
        }
      - {
          series: 'dbcluster_node_databases_damaged{job="dbcluster", instance="db1", state="repairing"}',
          values: "1x100",
        }
      - {
          series: 'dbcluster_node_databases_damaged{job="dbcluster", instance="db1", state="no_majority"}',
          values: "0x79 1x20",
        }
      - {
          series: 'dbcluster_node_databases_damaged{job="dbcluster", instance="db1", state="differing"}',
          values: "0x79 1x20",
        }
      - {
          series: 'dbcluster_node_databases_damaged{job="dbcluster", instance="db1", state="uncompared"}',
          values: "0x79 1x20",
        }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="DbclusterDamageFound"}', value: 1 }
      - expr: ALERTS{alertstate="firing"}
        eval_time: 75m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 85m
        exp_samples:
          - { labels: '{alertname="DbclusterComparisonFails"}', value: 1 }
          - { labels: '{alertname="DbclusterDatabasesDamaged"}', value: 1 }
          - { labels: '{alertname="DbclusterReplicasDiffer"}', value: 1 }

  - name: a scrub is overdue, unless it is off
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_scrub_age_seconds{job="dbcluster", instance="db1"}', values: "0+60x100" }
      - { series: 'dbcluster_node_scrub_interval_seconds{job="dbcluster", instance="db1"}', values: "600x100" }
      - { series: 'dbcluster_node_scrub_age_seconds{job="dbcluster", instance="db2"}', values: "0+60x100" }
      - { series: 'dbcluster_node_scrub_interval_seconds{job="dbcluster", instance="db2"}', values: "0x100" }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 65m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 75m
        exp_samples:
          - { labels: '{alertname="DbclusterScrubOverdue"}', value: 1 }

  - name: databases stay in one zone for longer than the balancer should need
    interval: 1m
    input_series:
      - {
          series: 'dbcluster_node_databases_in_one_zone{job="dbcluster", instance="db1"}',
          values: "500-10x49 2x20 0x10",
        }
      - {
          series: 'dbcluster_node_databases_in_one_zone{job="dbcluster", instance="db2"}',
          values: "500-10x49 2x20 0x10",
        }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 55m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="DbclusterMajorityInOneZone"}', value: 1 }
      - expr: ALERTS{alertstate="firing"}
        eval_time: 75m

  - name: the name of a node does not resolve for longer than its start takes
    interval: 1m
    input_series:
      - { series: 'dbcluster_node_name_unresolved{job="dbcluster", instance="db1"}', values: "0x3 1 0x5" }
      - { series: 'dbcluster_node_name_unresolved{job="dbcluster", instance="db2"}', values: "1x10" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="DbclusterNameUnresolved", instance="db2"}', value: 1 }
