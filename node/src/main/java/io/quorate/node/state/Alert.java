package io.quorate.node.state;

/**
 * The problems that a node finds by itself. {@code AlertFileTest} generates the severities and the
 * advice in {@code docs/monitoring/alerts.yml} from them.
 */
public enum Alert {
  REQUESTS_FAIL(
      "QuorateRequestsFail",
      true,
      "Run 'nodetool status' and start any nodes that are down. If all are up, check"
          + " 'nodetool top' for other problems."),
  OVERLOADED(
      "QuorateOverloaded",
      false,
      "Run 'nodetool statements' to find the source of the load. Reduce its concurrency or"
          + " request size, or add nodes."),
  HOT_PARTITION(
      "QuorateHotPartition",
      false,
      "Run 'nodetool statements' to find the client. Split the partition, or cache its"
          + " rows in the application. Adding nodes does not help."),
  TRANSACTION_BLOCKED(
      "QuorateTransactionBlocked",
      true,
      "Start the replicas that are down, or remove them if they are lost. The transaction"
          + " then finishes automatically. 'nodetool transactions' lists the blocked rows."),
  TOMBSTONES(
      "QuorateTombstones",
      false,
      "Run 'nodetool statements' to find the query and its client. Start reads at the"
          + " first live row, or use a new partition every hour or day."),
  CURSOR_EXPIRES(
      "QuorateCursorExpires",
      false,
      "Start the consumer, or add consumers. To buy time, raise change_feed_retention with"
          + " 'nodetool settings set'."),
  LARGE_DATA(
      "QuorateLargeData",
      false,
      "Run 'nodetool largest' to see the keys. Add a column such as the day to the"
          + " partition key, and store large collections as rows."),
  FUTURE_TIMESTAMPS(
      "QuorateFutureTimestamps",
      false,
      "Fix the client that sends these timestamps. Then copy the rows to a new table, or"
          + " restore the table to an earlier time; see docs/clocks.md."),
  NODE_NOT_READY(
      "QuorateNodeNotReady",
      true,
      "Start the node if it is down. Otherwise check 'nodetool info' and the end of its log."),
  NODE_DOWN(
      "QuorateNodeDown",
      true,
      "Run 'nodetool status' to see which nodes are down, and start them."),
  SECOND_CLUSTER(
      "QuorateSecondCluster",
      true,
      "Run 'nodetool status' on both nodes. If one cluster was formed by nodes that have lost their"
          + " disks, stop it at once, and replace its nodes. Otherwise correct the seeds."),
  OLD_DISK(
      "QuorateOldDisk",
      true,
      "Stop the named node if it still runs, and replace it as a dead node. Until then, reads may"
          + " miss writes that it has acknowledged."),
  QUORUM_AT_RISK(
      "QuorateQuorumAtRisk",
      false,
      "Start or replace the nodes that are down. Do not restart any other node until then."),
  CHANGE_STALLED(
      "QuorateChangeStalled",
      false,
      "Run 'nodetool cluster status' to see what the change is waiting for. Start that"
          + " node, or cancel the change."),
  CPU_STARVED(
      "QuorateCpuStarved",
      false,
      "Move other processes off the machine, raise the container's CPU limit, or use"
          + " dedicated cores. 'nodetool top' shows the waits."),
  NODE_SICK(
      "QuorateNodeSick",
      false,
      "Run 'nodetool status' to identify the node. Check its disk, network and CPU, or"
          + " stop it. Requests already avoid it where possible."),
  LINK_SLOW(
      "QuorateLinkSlow",
      false,
      "Run 'nodetool status' to identify the two nodes, and check the network between them."),
  LINK_BROKEN(
      "QuorateLinkBroken",
      false,
      "Run 'nodetool status' to identify the two nodes, and check the firewalls and routes"
          + " between them."),
  CLOCK_WRONG(
      "QuorateClockWrong", false, "Synchronise the machine's clock, for example with chrony."),
  CERTIFICATE_EXPIRES(
      "QuorateCertificateExpires",
      false,
      "Replace the certificate and key files. The node reloads them without a restart."),
  CERTIFICATE_NOT_LOADED(
      "QuorateCertificateNotLoaded",
      false,
      "Fix the file that 'nodetool info' names, or the node's next start will fail."),
  REPLICA_LAGS(
      "QuorateReplicaLags",
      false,
      "Reads at ONE may return old rows. Check the disk and the compaction of the named node, or run bulk loads as batch work."),
  HINTS_WAITING(
      "QuorateHintsWaiting",
      false,
      "Run 'nodetool status' and start any nodes that are down. If all are up, check this"
          + " node's log for hint delivery errors."),
  HINTS_REFUSED(
      "QuorateHintsRefused",
      false,
      "Start the node. It will fetch the missed writes from the other replicas."),
  WRITES_GIVEN_UP(
      "QuorateWritesGivenUp",
      true,
      "Let the application repeat its writes at ANY and its logged batches from before the outage."
          + " If purge_waits_for_hints is off, switch it on."),
  REPAIR_LATE(
      "QuorateRepairLate",
      false,
      "Run 'nodetool repair status' to see which node is holding up the round, and why."),
  PURGE_WAITS(
      "QuoratePurgeWaits",
      false,
      "Start, replace or remove the nodes that are down. If all nodes are up, look for hints that"
          + " they cannot deliver; see docs/guide/nodes.md."),
  HORIZON_AHEAD(
      "QuorateHorizonAhead",
      false,
      "Correct the clocks, start the voters that are down, and finalize any upgrade. The horizon"
          + " then falls by itself; see docs/clocks.md."),
  CANARY_LOST(
      "QuorateCanaryLost",
      true,
      "Run 'nodetool status' to see the row's replicas. Replace the node whose disk lost"
          + " writes, or whose data directory was restored from an old copy."),
  CANARY_LATE(
      "QuorateCanaryLate",
      false,
      "Run 'nodetool status' and start any nodes that are down. If all are up, look for a"
          + " slow disk or network, starting with nodes that report other problems."),
  NO_METADATA_LEADER(
      "QuorateNoMetadataLeader",
      true,
      "Run 'nodetool metadata status' to see which voters are unreachable, and start them."),
  FREQUENT_ELECTIONS(
      "QuorateFrequentElections",
      false,
      "Run 'nodetool events' to see the elections. Unless restarts explain them, check the"
          + " voters for network faults, slow disks and long pauses."),
  METADATA_LAG(
      "QuorateMetadataLag",
      false,
      "Run 'nodetool raft status' on the leader. Check the lagging node's disk and its"
          + " link to the leader."),
  METADATA_MEMBER_FAILED(
      "QuorateMetadataMemberFailed",
      true,
      "Check the node's log for the cause. Free up space or repair the disk, then restart"
          + " the node."),
  SCHEMA_DISAGREEMENT(
      "QuorateSchemaDisagreement",
      false,
      "Run 'nodetool describecluster' to compare the versions, and restart any nodes that"
          + " stay behind."),
  WRITES_REFUSED(
      "QuorateWritesRefused",
      true,
      "Free up space on the data disk; writes resume automatically. 'nodetool info' shows"
          + " any other cause."),
  COMMIT_LOG_FAILED(
      "QuorateCommitLogFailed",
      true,
      "Restart the node, and replace its disk if this happens again."),
  DISK_HANGING(
      "QuorateDiskHanging",
      true,
      "Check the data disk and the kernel's log. If the disk does not recover, replace the node."),
  DISK_SLOW(
      "QuorateDiskSlow",
      false,
      "Check for other processes using the data disk. If there are none, replace the disk:"
          + " every write waits for it."),
  DISK_ERRORS(
      "QuorateDiskErrors",
      true,
      "Check the node's log for the errors, and replace the disk if they continue."),
  DISK_SPACE_LOW(
      "QuorateDiskSpaceLow",
      false,
      "Delete unneeded files, enlarge the disk, or add nodes. Compaction needs free space."),
  FILES_DAMAGED(
      "QuorateFilesDamaged",
      true,
      "Check the disk. The node refetches the damaged rows from other replicas; follow its"
          + " progress with 'nodetool tasks list'. If no replica has them, restore a backup, or run"
          + " 'nodetool acceptloss'."),
  WORK_SET_ASIDE(
      "QuorateWorkSetAside",
      true,
      "Report the exception in the node's log as a bug. If the node ran out of memory,"
          + " increase its heap. Then run 'nodetool scrub' to retry."),
  WRITES_SLOWED(
      "QuorateWritesSlowed",
      false,
      "Reduce the write rate, or add nodes. If the disk has spare capacity, unset"
          + " compaction_throughput or raise concurrent_compactors. If only one node is behind,"
          + " check its disk."),
  COMPACTION_BEHIND(
      "QuorateCompactionBehind",
      false,
      "Check that the disk has free space and that auto_compaction is on. Unset"
          + " compaction_throughput, or add nodes."),
  ARCHIVE_LATE(
      "QuorateArchiveLate",
      false,
      "See 'nodetool info' for the cause, and check the store's credentials, free space"
          + " and speed. The node keeps the log locally for a while."),
  ARCHIVE_GAP(
      "QuorateArchiveGap",
      false,
      "Take a backup, so that later points in time can be restored. 'nodetool restore"
          + " --times' shows whether other nodes' logs cover the gap."),
  BACKUP_OLD(
      "QuorateBackupOld",
      false,
      "Run 'nodetool backup status' to see why backups are failing, or which node they are"
          + " waiting for."),
  BACKUP_FAILED(
      "QuorateBackupFailed",
      false,
      "Fix the cause that 'nodetool backup status' shows. The next complete backup clears"
          + " this alert."),
  BACKUP_DAMAGED(
      "QuorateBackupDamaged",
      false,
      "Take a new backup, which uploads the files again. Then remove the damaged ones with"
          + " 'nodetool backup delete'."),
  BACKUP_STORE_FAILS(
      "QuorateBackupStoreFails",
      false,
      "Check this node's credentials, its connection to the store, and the store's free"
          + " space. 'nodetool info' shows the error.");

  private final String alert;
  private final boolean critical;
  private final String next;

  Alert(String alert, boolean critical, String next) {
    this.alert = alert;
    this.critical = critical;
    this.next = next;
  }

  /** Returns the name of the alert. */
  public String alert() {
    return alert;
  }

  /** Returns whether requests fail or data is in danger now. Other problems may lead to this. */
  public boolean isCritical() {
    return critical;
  }

  /** Returns the advice to the operator. */
  public String next() {
    return next;
  }

  /**
   * Returns a problem of this kind.
   *
   * @param what one sentence that says what is wrong
   */
  public Problem because(String what) {
    return new Problem(alert, critical, what, next);
  }
}
