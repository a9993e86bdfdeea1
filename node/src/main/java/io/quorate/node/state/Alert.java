package io.quorate.node.state;

import java.util.List;

/**
 * The problems that a node finds by itself. Each has the name, the severity and the advice of an
 * alert in {@code docs/monitoring/alerts.yml}, so that an operator reads the same text everywhere.
 */
public enum Alert {
  REQUESTS_FAIL(
      "QuorateRequestsFail",
      true,
      "Run 'nodetool status' and start the nodes that are down; if all are up, look for a node with"
          + " problems in 'nodetool info'."),
  OVERLOADED(
      "QuorateOverloaded",
      false,
      "Send fewer or smaller requests at once, or add nodes; if only one node is overloaded, look"
          + " for a table or partition that gets most of the requests."),
  HOT_PARTITION(
      "QuorateHotPartition",
      false,
      "Spread its rows over several partitions, or cache them in the application: more nodes do not"
          + " help, because each replica has the whole partition."),
  TRANSACTION_BLOCKED(
      "QuorateTransactionBlocked",
      true,
      "Start the replicas that are down, or remove them if they are lost. The transaction then ends"
          + " by itself; 'nodetool transactions' shows the blocked rows."),
  TOMBSTONES(
      "QuorateTombstones",
      false,
      "Read from the first row that still exists, or begin a new partition each hour or day, so"
          + " that reads do not pass the rows that were deleted."),
  LARGE_DATA(
      "QuorateLargeData",
      false,
      "Run 'nodetool largest' to see the keys. Add a column to the partition key, such as the day, and store the elements of a large collection as rows."),
  FUTURE_TIMESTAMPS(
      "QuorateFutureTimestamps",
      false,
      "Correct the client that sends these timestamps. Then write the rows into a new table, or restore the table to a time before the mistake; docs/clocks.md has the steps."),
  CURSOR_EXPIRES(
      "QuorateCursorExpires",
      false,
      "Start the consumer, or divide the table among more consumers. To give it more time, raise change_feed_retention with 'nodetool settings set'."),
  NODE_NOT_READY(
      "QuorateNodeNotReady",
      true,
      "Start the node if it is down; if it runs, 'nodetool info' shows its state, and the end of"
          + " its log the reason."),
  NODE_DOWN(
      "QuorateNodeDown",
      true,
      "Run 'nodetool status' to see which nodes are down, and start them."),
  NODE_SICK(
      "QuorateNodeSick",
      false,
      "Run 'nodetool status' to see the node and the reason."
          + " Check its disk, its network and its CPU, or stop it: requests avoid it where they can."),
  LINK_SLOW(
      "QuorateLinkSlow",
      false,
      "Run 'nodetool status' to see the two nodes, and check the network between them."),
  LINK_BROKEN(
      "QuorateLinkBroken",
      false,
      "Run 'nodetool status' to see the two nodes, and check the firewalls and the routes between them."),
  CLOCK_WRONG(
      "QuorateClockWrong", false, "Synchronise the clock of the machine, for example with chrony."),
  CERTIFICATE_EXPIRES(
      "QuorateCertificateExpires",
      false,
      "Replace the files of the certificate and its key; the node reads them without a restart."),
  CERTIFICATE_NOT_LOADED(
      "QuorateCertificateNotLoaded",
      false,
      "Correct the file that 'nodetool info' names: the node would not start with it."),
  HINTS_WAITING(
      "QuorateHintsWaiting",
      false,
      "Run 'nodetool status' and start the node that is down; if all are up, look in the log of"
          + " this node for the reason why it cannot deliver its hints."),
  HINTS_REFUSED(
      "QuorateHintsRefused",
      false,
      "Start the node. It then gets the writes from the other replicas."),
  REPAIR_LATE(
      "QuorateRepairLate",
      false,
      "Run 'nodetool repair status' to see which node the others wait for, and why."),
  CANARY_LOST(
      "QuorateCanaryLost",
      true,
      "Run 'nodetool status' to see the replicas of the row. Replace the node whose disk has lost"
          + " writes, or whose data directory was restored from an older copy."),
  CANARY_LATE(
      "QuorateCanaryLate",
      false,
      "Run 'nodetool status' and start the nodes that are down. If all nodes are up, look for a"
          + " slow disk or a slow network, first at the nodes that report other problems."),
  NO_METADATA_LEADER(
      "QuorateNoMetadataLeader",
      true,
      "Run 'nodetool metadata status' to see which voting nodes do not answer, and start them."),
  METADATA_MEMBER_FAILED(
      "QuorateMetadataMemberFailed",
      true,
      "Read the reason in the log of the node, make room on its disk or repair the disk, and"
          + " restart the node."),
  SCHEMA_DISAGREEMENT(
      "QuorateSchemaDisagreement",
      false,
      "Run 'nodetool describecluster' to see the versions, and restart the nodes that stay"
          + " behind."),
  WRITES_REFUSED(
      "QuorateWritesRefused",
      true,
      "Make room on the disk of the data directory, and the node takes writes again by itself;"
          + " 'nodetool info' names any other reason."),
  COMMIT_LOG_FAILED(
      "QuorateCommitLogFailed",
      true,
      "Restart the node, and replace its disk if this happens again."),
  DISK_SLOW(
      "QuorateDiskSlow",
      false,
      "Look for other programs that use the disk of the data directory, and replace the disk if"
          + " there are none: each write waits for it."),
  DISK_ERRORS(
      "QuorateDiskErrors",
      true,
      "Read the errors in the log of the node, and replace the disk if they go on."),
  DISK_SPACE_LOW(
      "QuorateDiskSpaceLow",
      false,
      "Delete files that are not needed, use a larger disk, or add nodes: compaction needs free"
          + " space."),
  FILES_DAMAGED(
      "QuorateFilesDamaged",
      true,
      "Check the disk. The node fetches the damaged rows from the other replicas;"
          + " 'nodetool tasks list' shows whether it succeeds."),
  WORK_SET_ASIDE(
      "QuorateWorkSetAside",
      true,
      "Read the exception in the log of the node, and report it as a bug. If the node has run out of"
          + " memory, give it a larger heap. Then run 'nodetool scrub' to try the work again."),
  WRITES_SLOWED(
      "QuorateWritesSlowed",
      false,
      "Write less, or add nodes. If the disk has time left, remove the limit compaction_throughput, or raise concurrent_compactors. If only one node is behind, check its disk."),
  COMPACTION_BEHIND(
      "QuorateCompactionBehind",
      false,
      "Check that the disk has free space, and that auto_compaction is on. Remove the limit compaction_throughput if it is set; otherwise add nodes."),
  BACKUP_FAILED(
      "QuorateBackupFailed",
      false,
      "Remove the cause that 'nodetool backup status' shows. The next complete backup ends this alert."),
  BACKUP_OLD(
      "QuorateBackupOld",
      false,
      "Run 'nodetool backup status' to see why the backups fail, or which node they wait for."),
  BACKUP_DAMAGED(
      "QuorateBackupDamaged",
      false,
      "Make a new backup, which uploads the files again. Then remove the damaged ones with 'nodetool backup delete'."),
  BACKUP_STORE_FAILS(
      "QuorateBackupStoreFails",
      false,
      "Check the credentials of this node, its connection to the store, and the free space there; 'nodetool info' has the error."),
  ARCHIVE_LATE(
      "QuorateArchiveLate",
      false,
      "Read the reason in 'nodetool info', and check the credentials, the space and the speed of the store. The node keeps the log on its own disk for a while."),
  ARCHIVE_GAP(
      "QuorateArchiveGap",
      false,
      "Make a backup, so that later times can be restored. 'nodetool restore --times' shows whether the logs of other nodes cover the gap.");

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

  /** Returns the problems that this one causes, and that usually end with it. */
  public List<Alert> symptoms() {
    return switch (this) {
      case NODE_DOWN ->
          List.of(
              NO_METADATA_LEADER,
              REQUESTS_FAIL,
              TRANSACTION_BLOCKED,
              CANARY_LATE,
              HINTS_WAITING,
              HINTS_REFUSED,
              REPAIR_LATE);
      case NODE_SICK -> List.of(CANARY_LATE, DISK_SLOW);
      case WRITES_REFUSED, COMMIT_LOG_FAILED -> List.of(REQUESTS_FAIL, CANARY_LATE);
      default -> List.of();
    };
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
