package io.quorate.node.state;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The problems that a node finds by itself. {@code AlertFileTest} generates the severities and the
 * advice in {@code docs/monitoring/alerts.yml} from them.
 */
public enum Alert {
  REQUESTS_FAIL(
      "requests are failing",
      true,
      "Run 'nodetool status' and start any nodes that are down. If all are up, check"
          + " 'nodetool top' for other problems."),
  OVERLOADED(
      "a node is overloaded",
      false,
      "Run 'nodetool statements' to find the source of the load. Reduce its concurrency or"
          + " request size, or add nodes."),
  HOT_PARTITION(
      "a partition is hot",
      false,
      "Run 'nodetool statements' to find the client. Split the partition, or cache its"
          + " rows in the application. Adding nodes does not help."),
  TRANSACTION_BLOCKED(
      "a transaction blocks rows",
      true,
      "Start the replicas that are down, or remove them if they are lost. The transaction"
          + " then finishes automatically. 'nodetool transactions' lists the blocked rows."),
  TOMBSTONES(
      "reads scan many tombstones",
      false,
      "Run 'nodetool statements' to find the query and its client. Start reads at the"
          + " first live row, or use a new partition every hour or day."),
  CURSOR_EXPIRES(
      "a consumer of a change feed is far behind",
      false,
      "Start the consumer, or add consumers. To buy time, raise change_feed_retention with"
          + " 'nodetool settings set'."),
  LARGE_DATA(
      "stored data exceeds a guardrail",
      false,
      "Run 'nodetool largest' to see the keys. Add a column such as the day to the"
          + " partition key, and store large collections as rows."),
  FUTURE_TIMESTAMPS(
      "a table has timestamps in the future",
      false,
      "Fix the client that sends these timestamps. Then copy the rows to a new table, or"
          + " restore the table to an earlier time; see docs/clocks.md."),
  NODE_NOT_READY(
      "a node is not serving clients",
      true,
      "Start the node if it is down. Otherwise check 'nodetool info' and the end of its log."),
  NODE_DOWN(
      "a node is down", true, "Run 'nodetool status' to see which nodes are down, and start them."),
  SECOND_CLUSTER(
      "a second cluster has the same name",
      true,
      "Run 'nodetool status' on both nodes. If one cluster was formed by nodes that have lost their"
          + " disks, stop it at once, and replace its nodes. Otherwise correct the seeds."),
  OLD_DISK(
      "a node has started on an old copy of its disk",
      true,
      "Stop the named node if it still runs, and replace it as a dead node. Until then, reads may"
          + " miss writes that it has acknowledged."),
  QUORUM_AT_RISK(
      "one more failure would lose a quorum",
      false,
      "Start or replace the nodes that are down. Do not restart any other node until then."),
  CHANGE_STALLED(
      "a topology or replication change is blocked",
      false,
      "Run 'nodetool cluster status' to see what the change is waiting for. Start that"
          + " node, or cancel the change."),
  CPU_STARVED(
      "a node is short of CPU time",
      false,
      "Move other processes off the machine, raise the container's CPU limit, or use"
          + " dedicated cores. 'nodetool top' shows the waits."),
  NODE_SICK(
      "a node is slow or cannot store",
      false,
      "Run 'nodetool status' to identify the node. Check its disk, network and CPU, or"
          + " stop it. Requests already avoid it where possible."),
  LINK_SLOW(
      "a link between two nodes is slow",
      false,
      "Run 'nodetool status' to identify the two nodes, and check the network between them."),
  LINK_BROKEN(
      "two live nodes cannot communicate",
      false,
      "Run 'nodetool status' to identify the two nodes, and check the firewalls and routes"
          + " between them."),
  CLOCK_WRONG(
      "a clock is out of sync", false, "Synchronise the machine's clock, for example with chrony."),
  CERTIFICATE_EXPIRES(
      "a certificate expires soon",
      false,
      "Replace the certificate and key files. The node reloads them without a restart."),
  CERTIFICATE_NOT_LOADED(
      "a new certificate, key or secret is invalid",
      false,
      "Fix the file that 'nodetool info' names, or the node's next start will fail."),
  REPLICA_LAGS(
      "a replica lags behind",
      false,
      "Reads at ONE may return old rows. Check the disk and the compaction of the named node, or run bulk loads as batch work."),
  HINTS_WAITING(
      "hints are over an hour old",
      false,
      "Run 'nodetool status' and start any nodes that are down. If all are up, check this"
          + " node's log for hint delivery errors."),
  HINTS_REFUSED(
      "a node has missed writes that no hints cover",
      false,
      "Start the node. It will fetch the missed writes from the other replicas."),
  WRITES_GIVEN_UP(
      "writes in hints or logged batches may be lost",
      true,
      "Let the application repeat its writes at ANY and its logged batches from before the outage."
          + " If purge_waits_for_hints is off, switch it on."),
  REPAIR_LATE(
      "repair is overdue",
      false,
      "Run 'nodetool repair status' to see which node is holding up the round, and why."),
  PURGE_WAITS(
      "tombstones accumulate",
      false,
      "Start, replace or remove the nodes that are down. If all nodes are up, look for hints that"
          + " they cannot deliver; see docs/guide/nodes.md."),
  HORIZON_AHEAD(
      "the purge horizon is in the future",
      false,
      "Correct the clocks, start the voters that are down, and finalize any upgrade. The horizon"
          + " then falls by itself; see docs/clocks.md."),
  CANARY_LOST(
      "an acknowledged test write was lost",
      true,
      "Run 'nodetool status' to see the row's replicas. Replace the node whose disk lost"
          + " writes, or whose data directory was restored from an old copy."),
  CANARY_LATE(
      "QUORUM requests are slow or failing",
      false,
      "Run 'nodetool status' and start any nodes that are down. If all are up, look for a"
          + " slow disk or network, starting with nodes that report other problems."),
  NO_METADATA_LEADER(
      "the metadata ring has no leader",
      true,
      "Run 'nodetool metadata status' to see which voters are unreachable, and start them."),
  FREQUENT_ELECTIONS(
      "the metadata ring often changes its leader",
      false,
      "Run 'nodetool events' to see the elections. Unless restarts explain them, check the"
          + " voters for network faults, slow disks and long pauses."),
  METADATA_LAG(
      "a node lags behind the Raft log",
      false,
      "Run 'nodetool raft status' on the leader. Check the lagging node's disk and its"
          + " link to the leader."),
  METADATA_MEMBER_FAILED(
      "a node has dropped out of the metadata ring",
      true,
      "Check the node's log for the cause. Free up space or repair the disk, then restart"
          + " the node."),
  SCHEMA_DISAGREEMENT(
      "schema versions differ",
      false,
      "Run 'nodetool describecluster' to compare the versions, and restart any nodes that"
          + " stay behind."),
  WRITES_REFUSED(
      "a node refuses writes",
      true,
      "Free up space on the data disk; writes resume automatically. 'nodetool info' shows"
          + " any other cause."),
  COMMIT_LOG_FAILED(
      "a commit log has failed",
      true,
      "Restart the node, and replace its disk if this happens again."),
  DISK_HANGING(
      "a disk hangs",
      true,
      "Check the data disk and the kernel's log. If the disk does not recover, replace the node."),
  DISK_SLOW(
      "a disk is slow",
      false,
      "Check for other processes using the data disk. If there are none, replace the disk:"
          + " every write waits for it."),
  DISK_ERRORS(
      "disk operations have failed",
      true,
      "Check the node's log for the errors, and replace the disk if they continue."),
  DISK_SPACE_LOW(
      "a disk is nearly full",
      false,
      "Delete unneeded files, enlarge the disk, or add nodes. Compaction needs free space."),
  FILES_DAMAGED(
      "files are damaged",
      true,
      "Check the disk. The node refetches the damaged rows from other replicas; follow its"
          + " progress with 'nodetool tasks list'. If no replica has them, restore a backup, or run"
          + " 'nodetool acceptloss'."),
  WORK_SET_ASIDE(
      "background work keeps failing",
      true,
      "Report the exception in the node's log as a bug. If the node ran out of memory,"
          + " increase its heap. Then run 'nodetool scrub' to retry."),
  WRITES_SLOWED(
      "writes are throttled",
      false,
      "Reduce the write rate, or add nodes. If the disk has spare capacity, unset"
          + " compaction_throughput or raise concurrent_compactors. If only one node is behind,"
          + " check its disk."),
  COMPACTION_BEHIND(
      "compaction is behind",
      false,
      "Check that the disk has free space and that auto_compaction is on. Unset"
          + " compaction_throughput, or add nodes."),
  ARCHIVE_LATE(
      "commit log archiving is behind",
      false,
      "See 'nodetool info' for the cause, and check the store's credentials, free space"
          + " and speed. The node keeps the log locally for a while."),
  ARCHIVE_GAP(
      "the commit log archive has a gap",
      false,
      "Take a backup, so that later points in time can be restored. 'nodetool restore"
          + " --times' shows whether other nodes' logs cover the gap."),
  BACKUP_OLD(
      "a backup is overdue",
      false,
      "Run 'nodetool backup status' to see why backups are failing, or which node they are"
          + " waiting for."),
  BACKUP_FAILED(
      "the last backup failed",
      false,
      "Fix the cause that 'nodetool backup status' shows. The next complete backup clears"
          + " this alert."),
  BACKUP_DAMAGED(
      "a backup is damaged",
      false,
      "Take a new backup, which uploads the files again. Then remove the damaged ones with"
          + " 'nodetool backup delete'."),
  BACKUP_STORE_FAILS(
      "a node cannot use the backup store",
      false,
      "Check this node's credentials, its connection to the store, and the store's free"
          + " space. 'nodetool info' shows the error.");

  private final String alert;
  private final String summary;
  private final boolean critical;
  private final String next;

  Alert(String summary, boolean critical, String next) {
    this.alert =
        Stream.of(name().split("_"))
            .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.joining("", "Quorate", ""));
    this.summary = summary;
    this.critical = critical;
    this.next = next;
  }

  /** Returns the name of the alert, such as {@code QuorateNodeDown} for {@link #NODE_DOWN}. */
  public String alert() {
    return alert;
  }

  /** Returns this kind of problem in a few plain words. */
  public String summary() {
    return summary;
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
