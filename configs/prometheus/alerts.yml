# Alert rules for the nodes of a dbcluster network. prometheus.yml beside this file loads them and shows how the nodes
# are scraped. Every node reports on all databases as it sees them, so one alert is enough for the whole network.
# `dbcluster status` and the webhook have the same conditions, in packages/monitor/src/health/conditions.ts.
groups:
  - name: dbcluster
    rules:
      - alert: DbclusterMajorityLost
        expr: ((dbcluster_node_connected_nodes + 1) / dbcluster_node_members and dbcluster_node_admitted == 1) <= 0.5
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The node {{ $labels.instance }} cannot reach a majority of the nodes"
          description: >-
            It cannot create databases or replace replicas. Start the nodes that are down, or repair the connection to them.
            Use `dbcluster network recover` only if their data is lost.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#the-majority-is-lost

      - alert: DbclusterDatabasesUnavailable
        expr: max by (job) (dbcluster_node_databases_unavailable) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} databases have lost the majority of their replicas"
          description: >-
            They accept no writes. Run `dbcluster db list --unhealthy` on a node to see them, and start the nodes that are
            down. Use `dbcluster db recover` only if the data of those nodes is lost.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#databases-are-unavailable

      - alert: DbclusterDatabasesDamaged
        expr: sum by (job) (max by (job, state) (dbcluster_node_databases_damaged{state=~"no_majority|no_sound_copy"})) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Damage has left {{ $value }} databases without a sound majority"
          description: >-
            `dbcluster status` names them, and says which to recover and which to restore.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#replicas-are-damaged

      - alert: DbclusterReplicasDiffer
        expr: max by (job) (dbcluster_node_databases_damaged{state="differing"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The replicas of {{ $value }} databases differ, and no majority agrees"
          description: >-
            Reads may give different rows. `dbcluster status` names the databases. You must decide which replica is right.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#replicas-are-damaged

      - alert: DbclusterWritesStuck
        expr: max by (job) (dbcluster_node_writes_stuck) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The writes of a database are stuck"
          description: >-
            A replica has not finished one write, and all later ones wait. Run `dbcluster status` to see the database.
            Wait if the write will end: a restart only begins it again. Otherwise restore the database.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#writes-are-stuck

      - alert: DbclusterReplicasMissing
        expr: max by (job) (dbcluster_node_replicas_missing) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} replicas of databases are missing"
          description: >-
            The databases work, but the loss of another node can stop them. dbcluster has not replaced the replicas within
            10 minutes: start the nodes that are down, or add a node.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#replicas-are-missing

      - alert: DbclusterNodeDown
        expr: up{job="dbcluster"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The node {{ $labels.instance }} does not answer"
          description: >-
            Start it again. If it will not come back, remove it with `dbcluster node forget` and add another node.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#a-node-is-down

      - alert: DbclusterNodesDisconnected
        expr: max by (job) (dbcluster_node_members - 1 - dbcluster_node_connected_nodes) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} members of the network cannot be reached from another node"
          description: >-
            Every member counts for the majority, even one that was switched off long ago. Run `dbcluster node list` to see
            which node it is. Start it, repair the connection, or remove it with `dbcluster node forget`.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#a-node-is-down

      - alert: DbclusterNodeNotAdmitted
        expr: dbcluster_node_admitted == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The node {{ $labels.instance }} waits to be admitted to the network"
          description: >-
            It holds no databases until then. Its log and `dbcluster node list` on that machine say why, and what to do.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#a-node-waits-to-be-admitted

      - alert: DbclusterDiskAlmostFull
        expr: dbcluster_node_disk_free_bytes / dbcluster_node_disk_size_bytes < 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The disk of the node {{ $labels.instance }} has {{ $value | humanizePercentage }} free space left"
          description: >-
            With less than 16 MiB the node stops its replicas. Free some space, use a larger disk, or move replicas away with
            `dbcluster node drain`.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#a-disk-is-almost-full

      - alert: DbclusterDisksSetBack
        expr: max by (job) (dbcluster_node_old_disks) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Nodes run on older copies of their disks"
          description: >-
            Start all nodes, and run `dbcluster network recover` on one of them.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#disks-were-set-back

      - alert: DbclusterNodeCloned
        expr: max by (job) (dbcluster_node_clones) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Two machines run as the same node"
          description: >-
            `dbcluster status` names the node. Stop the copy, and wipe its data directory.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#a-node-runs-twice

      - alert: DbclusterDatabasesSetBack
        expr: max by (job) (dbcluster_node_databases_set_back) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Databases were set back to an earlier state"
          description: >-
            Only the backup store has their later writes. The logs name the databases: "The disks of a database were set back".
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#disks-were-set-back

      - alert: DbclusterNameUnresolved
        expr: max by (job, instance) (dbcluster_node_name_unresolved) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The advertised name of {{ $labels.instance }} does not resolve"
          description: >-
            Its replicas cannot be reached. Add the name to DNS, or correct `node.advertise_address`.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#a-name-does-not-resolve

      - alert: DbclusterClockWrong
        expr: max by (job, instance) (abs(dbcluster_node_clock_skew_seconds)) > 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The clock of the node {{ $labels.instance }} differs from the other nodes"
          description: >-
            Run a time service such as chrony on all machines. `dbcluster status` shows the difference.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#a-clock-is-wrong

      - alert: DbclusterBackupStoreWrong
        expr: max by (job, instance) (dbcluster_node_backup_store_wrong) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The node {{ $labels.instance }} does not find the backup store that it has used"
          description: >-
            The node stores nothing. Mount the store. If it was replaced on purpose, run `dbcluster backup accept-store`.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#a-node-has-another-backup-store

      - alert: DbclusterNetworkFull
        expr: min by (job) (dbcluster_node_database_room_ratio) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "There is no room for new databases"
          description: >-
            Existing databases keep working. Raise `database.max_databases`, add nodes, or delete databases.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#the-network-is-full

      - alert: DbclusterMajorityInOneZone
        expr: max by (job) (dbcluster_node_databases_in_one_zone) > 0
        for: 60m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} databases have the majority of their replicas in one zone"
          description: >-
            They would stop without that zone. `dbcluster status` names them.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#a-majority-is-in-one-zone

      - alert: DbclusterDatabasesBehind
        expr: max by (job) (dbcluster_node_databases_behind) > 0
        for: 60m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} databases lack a migration of their template"
          description: >-
            A migration has stopped, or a database was restored to an earlier schema. Run `dbcluster db behind` to see
            them, and `dbcluster migrate` to bring them up to date.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#databases-are-behind

      - alert: DbclusterNetworkAlmostFull
        expr: (min by (job) (dbcluster_node_database_room_ratio) > 0) <= 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the room for databases is left"
          description: >-
            Creations fail when it is used up. Raise `database.max_databases`, add nodes, or delete databases.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#the-network-is-full

      - alert: DbclusterBackupsLate
        expr: max by (job, instance) (dbcluster_node_backup_late_seconds) > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The node {{ $labels.instance }} has not made a backup for {{ $value | humanizeDuration }}"
          description: >-
            The backup store lacks changes of at least one database. The log of the node says why: "A backup failed". Check
            that the node reaches the store, and that the store has room.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#backups-are-late

      - alert: DbclusterRestoreTestFailed
        expr: max by (job, instance) (dbcluster_node_restore_tests_failing) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A test of a restore has failed on the node {{ $labels.instance }}"
          description: >-
            A backup is damaged or missing. `dbcluster status` names the database and the reason.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#a-test-of-a-restore-fails

      - alert: DbclusterRestoreTestLate
        expr: max by (job, instance) (dbcluster_node_restore_test_late_seconds) > 86400
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The node {{ $labels.instance }} has not finished a test of a restore for {{ $value | humanizeDuration }}"
          description: >-
            The log of the node says why: "A test of a restore could not be finished". Check that the node may read from
            the backup store.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#a-test-of-a-restore-fails

      - alert: DbclusterHistoryLags
        expr: max by (job, instance) (dbcluster_node_history_lag_seconds) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The node {{ $labels.instance }} has not stored the writes of {{ $value | humanizeDuration }}"
          description: >-
            The loss of all replicas would lose these writes. The log of the node says why: "The history could not be
            stored". Check that the node reaches the backup store, and that the store has room.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#the-history-lags

      - alert: DbclusterHistoryGap
        expr: max by (job, instance) (increase(dbcluster_node_history_gaps_total[1h])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The node {{ $labels.instance }} has found a gap in the history of a database"
          description: >-
            Moments in a gap cannot be restored; later ones can. The log of the node names the database: "The history has a
            gap". `dbcluster db history` shows the borders.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#the-history-has-a-gap

      - alert: DbclusterDamageFound
        expr: sum by (job, instance) (increase(dbcluster_node_damage_found_total[1h])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The node {{ $labels.instance }} has found a damaged file"
          description: >-
            `dbcluster scrub --status` lists the repairs, and `dbcluster scrub` looks for more damage. Check the disk and
            memory of that machine.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#replicas-are-damaged

      - alert: DbclusterComparisonFails
        expr: max by (job) (dbcluster_node_databases_damaged{state="uncompared"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The replicas of {{ $value }} databases cannot be compared"
          description: >-
            A damaged replica may stay in service. `dbcluster scrub --status` names the nodes, and their logs have the cause.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#scrub

      - alert: DbclusterScrubOverdue
        expr: dbcluster_node_scrub_age_seconds / (dbcluster_node_scrub_interval_seconds > 0) > 1
        for: 60m
        labels:
          severity: warning
        annotations:
          summary: "The node {{ $labels.instance }} has not verified all its replicas within database.scrub_interval"
          description: >-
            Run `dbcluster scrub`, which works at full speed and names what it cannot verify.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#scrub

      - alert: DbclusterWakesWait
        expr: dbcluster_node_wake_wait_seconds > 3
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Sleeping databases wait {{ $value | humanizeDuration }} to wake on {{ $labels.instance }}"
          description: >-
            More databases want to wake than the node manages. dbcluster_node_wakes_refused_total counts the refused requests.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#wakes-wait

      - alert: DbclusterRequestsFail
        expr: >-
          sum by (job) (rate(dbcluster_node_client_requests_total{code=~"DATABASE_UNAVAILABLE|DATABASE_WAKING|INTERNAL|NO_LEADER|OUTCOME_UNKNOWN|OVERLOADED|TIMEOUT"}[5m]))
          / sum by (job) (rate(dbcluster_node_client_requests_total[5m])) > 0.01
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests fail inside dbcluster"
          description: >-
            These are not errors of the applications. The label `code` of dbcluster_node_client_requests_total says what fails.
          runbook_url: https://github.com/dbcluster/dbcluster/blob/main/docs/operations.md#requests-fail
