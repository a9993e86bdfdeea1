# Alert rules for Prometheus. Add this file to rule_files in prometheus.yml, and give the job that
# scrapes the nodes the name "quorate". Each description says what to do. Set your own limits in
# QuorateRequestsSlow, QuorateSnapshotOld, QuorateBackupOld and QuorateRestoreDrillOld.
groups:
  # This alert fires for each problem that a node finds. If Prometheus scrapes every 5 to 10
  # seconds, it fires within 30 seconds of the fault. The alerts below have more details. They wait
  # longer, so that a short fault does not fire them.
  - name: quorate-problems
    interval: 5s
    rules:
      - alert: QuorateProblem
        expr: >-
          count by (problem, severity, next) (
            (quorate_problems > 0)
            * on (job, instance, problem) group_left (severity, next) quorate_problem_info)
        for: 5s
        annotations:
          summary: "{{ $labels.problem }}, reported by {{ $value }} nodes"
          description: "{{ $labels.next }} 'nodetool top' names the node."

  - name: quorate-requests
    rules:
      - alert: QuorateRequestsSlow
        expr: >-
          histogram_quantile(0.99, sum by (instance, kind, le) (
            rate(quorate_request_duration_seconds_bucket{kind!~"range|other"}[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            One of 100 {{ $labels.kind }} requests to {{ $labels.instance }} takes longer than
            {{ $value | humanizeDuration }}
          description: >-
            Open the dashboard, and follow "Find out why requests are slow" in the user guide.
      - alert: QuorateRequestsFail
        expr: >-
          sum by (instance) (
            rate(quorate_request_errors_total{error=~"timeout|unavailable|failure"}[5m]))
          / sum by (instance) (rate(quorate_request_duration_seconds_count[5m])) > 0.01
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} answers {{ $value | humanizePercentage }} with errors"
          description: >-
            Run 'nodetool status' and start the nodes that are down; if all are up, look for a node
            with problems in 'nodetool info'.
      - alert: QuorateOverloaded
        expr: >-
          sum by (instance) (rate(quorate_request_errors_total{error="overloaded"}[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses requests, because it has no time or memory, or a partition is hot"
          description: >-
            Send fewer or smaller requests at once, or add nodes; if only one node is overloaded,
            look for a table or partition that gets most of the requests.
      - alert: QuorateHotPartition
        expr: quorate_problems{problem="QuorateHotPartition"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            One partition gets more than a quarter of the requests to {{ $labels.instance }}
          description: >-
            Spread its rows over several partitions, or cache them in the application: more nodes do
            not help, because each replica has the whole partition.
      - alert: QuorateTransactionBlocked
        expr: quorate_problems{problem="QuorateTransactionBlocked"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "a transaction blocks rows on {{ $labels.instance }}"
          description: >-
            Start the replicas that are down, or remove them if they are lost. The transaction then
            ends by itself; 'nodetool transactions' shows the blocked rows.
      - alert: QuorateTombstones
        expr: quorate_problems{problem="QuorateTombstones"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Reads on {{ $labels.instance }} pass thousands of deleted rows, and return few"
          description: >-
            Read from the first row that still exists, or begin a new partition each hour or day, so
            that reads do not pass the rows that were deleted.
      - alert: QuorateCursorExpires
        expr: quorate_problems{problem="QuorateCursorExpires"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A consumer of a change feed is far behind on {{ $labels.instance }}"
          description: >-
            Start the consumer, or divide the table among more consumers. To give it more time,
            raise change_feed_retention with 'nodetool settings set'.
      - alert: QuorateLargeData
        expr: quorate_problems{problem="QuorateLargeData"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            A partition, row or collection on {{ $labels.instance }} is too large, or has too many
            tombstones
          description: >-
            Run 'nodetool largest' to see the keys. Add a column to the partition key, such as the
            day, and store the elements of a large collection as rows.

      - alert: QuorateFutureTimestamps
        expr: quorate_problems{problem="QuorateFutureTimestamps"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            A table on {{ $labels.instance }} has timestamps that are more than an hour in the future
          description: >-
            Correct the client that sends these timestamps. Then write the rows into a new table, or
            restore the table to a time before the mistake; docs/clocks.md has the steps.

  - name: quorate-nodes
    rules:
      - alert: QuorateNodeNotReady
        expr: quorate_ready == 0 or up{job="quorate"} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} serves no clients, or does not answer Prometheus"
          description: >-
            Start the node if it is down; if it runs, 'nodetool info' shows its state, and the end
            of its log the reason.
      - alert: QuorateNodeDown
        expr: max by (job) (quorate_nodes_known - quorate_nodes_alive) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} nodes are down, or cannot be reached"
          description: >-
            Run 'nodetool status' to see which nodes are down, and start them.
      - alert: QuorateNodeSick
        expr: quorate_problems{problem="QuorateNodeSick"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} reports a node that is much slower than the others
          description: >-
            Run 'nodetool status' to see the node and the reason. Check its disk, its network and
            its CPU, or stop it: requests avoid it where they can.
      - alert: QuorateLinkSlow
        expr: quorate_problems{problem="QuorateLinkSlow"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} has a slow link to another node
          description: >-
            Run 'nodetool status' to see the two nodes, and check the network between them.
      - alert: QuorateLinkBroken
        expr: quorate_problems{problem="QuorateLinkBroken"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Messages between {{ $labels.instance }} and another node that is up do not arrive
          description: >-
            Run 'nodetool status' to see the two nodes, and check the firewalls and the routes
            between them.
      - alert: QuorateClockWrong
        expr: abs(quorate_clock_offset_seconds) > 0.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the clocks of the other nodes"
          description: Synchronise the clock of the machine, for example with chrony.
      - alert: QuorateCertificateExpires
        expr: quorate_problems{problem="QuorateCertificateExpires"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires soon"
          description: >-
            Replace the files of the certificate and its key; the node reads them without a restart.
      - alert: QuorateCertificateNotLoaded
        expr: quorate_problems{problem="QuorateCertificateNotLoaded"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use its changed certificates"
          description: >-
            Correct the file that 'nodetool info' names: the node would not start with it.
      - alert: QuorateHintsWaiting
        expr: quorate_hints_oldest_seconds > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has had writes for another node for more than an hour"
          description: >-
            Run 'nodetool status' and start the node that is down; if all are up, look in the log of
            this node for the reason why it cannot deliver its hints.
      - alert: QuorateHintsRefused
        expr: quorate_problems{problem="QuorateHintsRefused"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not kept the writes that another node missed"
          description: >-
            Start the node. It then gets the writes from the other replicas.
      - alert: QuorateRepairLate
        expr: quorate_problems{problem="QuorateRepairLate"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports that replicas have not been compared for hours"
          description: >-
            Run 'nodetool repair status' to see which node the others wait for, and why.
      - alert: QuorateCanaryLost
        expr: quorate_problems{problem="QuorateCanaryLost"} > 0
        labels: {severity: critical}
        annotations:
          summary: "A write that a quorum had acknowledged to {{ $labels.instance }} is lost"
          description: >-
            Run 'nodetool status' to see the replicas of the row. Replace the node whose disk has
            lost writes, or whose data directory was restored from an older copy.
      - alert: QuorateCanaryLate
        expr: quorate_problems{problem="QuorateCanaryLate"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Writes or reads at QUORUM through {{ $labels.instance }} are slow, or fail"
          description: >-
            Run 'nodetool status' and start the nodes that are down. If all nodes are up, look for a
            slow disk or a slow network, first at the nodes that report other problems.

  - name: quorate-metadata
    rules:
      - alert: QuorateNoMetadataLeader
        expr: quorate_raft_has_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} sees no leader, so the schema and nodes cannot change"
          description: >-
            Run 'nodetool metadata status' to see which voting nodes do not answer, and start them.
      - alert: QuorateMetadataMemberFailed
        expr: quorate_raft_failed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} takes no part in the metadata ring"
          description: >-
            Read the reason in the log of the node, make room on its disk or repair the disk, and
            restart the node.
      - alert: QuorateSchemaDisagreement
        expr: quorate_problems{problem="QuorateSchemaDisagreement"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} and another node have different versions of the schema"
          description: >-
            Run 'nodetool describecluster' to see the versions, and restart the nodes that stay
            behind.

  - name: quorate-storage
    rules:
      - alert: QuorateWritesRefused
        expr: quorate_writes_refused == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses writes, because its disk is full or has failed"
          description: >-
            Make room on the disk of the data directory, and the node takes writes again by itself;
            'nodetool info' names any other reason.
      - alert: QuorateCommitLogFailed
        expr: quorate_commitlog_poisoned == 1
        labels: {severity: critical}
        annotations:
          summary: "A sync of the commit log of {{ $labels.instance }} has failed"
          description: Restart the node, and replace its disk if this happens again.
      - alert: QuorateDiskSlow
        expr: >-
          rate(quorate_commitlog_sync_seconds_sum[5m])
          / rate(quorate_commitlog_sync_seconds_count[5m]) > 0.05
          and rate(quorate_commitlog_sync_seconds_sum[5m]) > 0.05
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            A sync of the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }}
          description: >-
            Look for other programs that use the disk of the data directory, and replace the disk if
            there are none: each write waits for it.
      - alert: QuorateDiskErrors
        expr: sum by (instance) (increase(quorate_disk_errors_total[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: "Operations of the disk of {{ $labels.instance }} have failed"
          description: >-
            Read the errors in the log of the node, and replace the disk if they go on.
      - alert: QuorateDiskSpaceLow
        expr: quorate_disk_usable_share < 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} is free"
          description: >-
            Delete files that are not needed, use a larger disk, or add nodes: compaction needs free
            space.
      - alert: QuorateFilesDamaged
        expr: increase(quorate_corruptions_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found damaged files"
          description: >-
            Check the disk. The node fetches the damaged rows from the other replicas;
            'nodetool tasks list' shows whether it succeeds.
      - alert: QuorateWorkSetAside
        expr: quorate_problems{problem="QuorateWorkSetAside"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Background work on {{ $labels.instance }} fails on a partition or a file"
          description: >-
            Read the exception in the log of the node, and report it as a bug. If the node has run
            out of memory, give it a larger heap. Then run 'nodetool scrub' to try the work again.
      - alert: QuorateWritesSlowed
        expr: quorate_problems{problem="QuorateWritesSlowed"} > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} slows writes down, so that its disk can follow"
          description: >-
            Write less, or add nodes. If the disk has time left, remove the limit
            compaction_throughput, or raise concurrent_compactors. If only one node is behind, check
            its disk.
      - alert: QuorateCompactionBehind
        expr: quorate_compactions_pending > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Compaction on {{ $labels.instance }} does not keep up with writes"
          description: >-
            Check that the disk has free space, and that auto_compaction is on. Remove the limit
            compaction_throughput if it is set; otherwise add nodes.
      - alert: QuorateArchiveLate
        expr: quorate_archive_lag_seconds > 120
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot archive its commit log"
          description: >-
            Read the reason in 'nodetool info', and check the credentials, the space and the speed
            of the store. The node keeps the log on its own disk for a while.
      - alert: QuorateArchiveGap
        expr: increase(quorate_archive_gaps_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "the archived commit log of {{ $labels.instance }} has a gap"
          description: >-
            Make a backup, so that later times can be restored. 'nodetool restore --times' shows
            whether the logs of other nodes cover the gap.
      - alert: QuorateSnapshotOld
        expr: quorate_snapshot_age_seconds > 2 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no snapshot of the last two days"
          description: Find out why the job that takes snapshots has not run, and start it.
      - alert: QuorateBackupOld
        expr: >-
          (time() - max by (job) (quorate_backup_timestamp_seconds > 0) > 2 * 86400
            unless max by (job) (quorate_backup_interval_seconds) > 0)
          or max by (job) (quorate_problems{problem="QuorateBackupOld"}) > 0
        labels: {severity: warning}
        annotations:
          summary: The last complete backup of the cluster is too old
          description: >-
            Run 'nodetool backup status' to see why the backups fail, or which node they wait for.
      - alert: QuorateBackupFailed
        expr: max by (job) (quorate_problems{problem="QuorateBackupFailed"}) > 0
        labels: {severity: warning}
        annotations:
          summary: The last backup of the cluster has failed
          description: >-
            Remove the cause that 'nodetool backup status' shows. The next complete backup ends this
            alert.
      - alert: QuorateBackupDamaged
        expr: max by (job) (quorate_problems{problem="QuorateBackupDamaged"}) > 0
        labels: {severity: warning}
        annotations:
          summary: A backup has a damaged or missing object
          description: >-
            Make a new backup, which uploads the files again. Then remove the damaged ones with
            'nodetool backup delete'.
      - alert: QuorateBackupStoreFails
        expr: quorate_problems{problem="QuorateBackupStoreFails"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use the store of backups"
          description: >-
            Check the credentials of this node, its connection to the store, and the free space
            there; 'nodetool info' has the error.
      - alert: QuorateRestoreDrillOld
        expr: >-
          time() - max by (job) (quorate_restore_drill_timestamp_seconds) > 30 * 86400
          and max by (job) (quorate_backup_timestamp_seconds) > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "No backup was restored in the last 30 days, so nobody knows whether they work"
          description: Run 'quorate drill restore' on a machine that has the backups.
