package io.quorate.admin.monitor;

import io.quorate.cql.system.OutlierText;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.clients.RequestedPartition;
import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import io.quorate.sstable.UsedPartitions;
import io.quorate.sstable.UsedPartitions.Partition;
import java.util.ArrayList;
import java.util.List;

/**
 * The problems that show in the requests of some seconds. Their texts have no changing numbers, so
 * that several nodes report the same text, and it does not change while somebody reads it.
 *
 * @param used the partitions with most requests
 * @param withTombstones some partitions in which reads of this coordinator met many tombstones
 */
record LoadProblems(
    Load load,
    UsedPartitions used,
    List<RequestedPartition> withTombstones,
    ClusterMetadata metadata) {
  private static final List<String> FAILURES = List.of("timeout", "unavailable", "failure");
  private static final double FAILED_SHARE = 0.01;

  /** Fewer failures or refusals are left to the client, which tries again. */
  private static final int SOME_REQUESTS = 10;

  /** A partition with this share of the reads and writes on a node is hot. */
  private static final double HOT_SHARE = 0.25;

  /** With fewer requests a second, a partition does no harm. */
  private static final double HOT_REQUESTS_A_SECOND = 500;

  /** With fewer requests in the sample, the share of a partition is chance. */
  private static final int LEAST_SAMPLES = 20;

  /** A sync takes up to 30 ms on a hard disk, and 1 ms on most others. */
  private static final double SLOW_SYNC_MILLIS = 50;

  /** A single slow sync is no problem: the disk has to be slow for a part of the time. */
  private static final double SLOW_SHARE_OF_TIME = 0.05;

  List<Problem> find() {
    List<Problem> problems = new ArrayList<>();
    addFailures(problems);
    addHotPartitions(problems);
    addTombstones(problems);
    addSlowDisk(problems);
    return problems;
  }

  private void addFailures(List<Problem> problems) {
    long failed = load.errors(FAILURES);
    if (failed >= SOME_REQUESTS && failed > FAILED_SHARE * load.requests()) {
      problems.add(
          Alert.REQUESTS_FAIL.because(
              "over 1% of requests to this node are timing out or failing"));
    }
    long refused = load.errors(List.of("overloaded"));
    if (refused >= SOME_REQUESTS) {
      problems.add(
          Alert.OVERLOADED.because(
              "this node is rejecting requests: it is short of CPU or memory, or a partition is hot"));
    }
  }

  private void addHotPartitions(List<Problem> problems) {
    // Without scans, which the sample does not have either.
    long requests = load.tables().stream().mapToLong(table -> table.reads() + table.writes()).sum();
    double sampled = Math.max(1, used.reads() + used.writes());
    for (Partition partition : used.partitions()) {
      long samples = partition.reads() + partition.writes();
      double share = samples / sampled;
      TableMetadata table = metadata.table(partition.tableId());
      if (table != null
          && samples >= LEAST_SAMPLES
          && share >= HOT_SHARE
          && share * load.perSecond(requests) >= HOT_REQUESTS_A_SECOND) {
        problems.add(
            Alert.HOT_PARTITION.because(
                "partition "
                    + KeyText.of(table, partition.key(), metadata.roles().ofAllViewers())
                    + " of "
                    + table
                    + " gets more than a quarter of the reads and writes on this node"));
      }
    }
  }

  private void addTombstones(List<Problem> problems) {
    for (Load.OfTable table : load.tables()) {
      TableMetadata known = metadata.table(table.id());
      if (known != null && table.tombstoneReads() >= SOME_REQUESTS) {
        String example =
            withTombstones.stream()
                .filter(each -> each.table().equals(table.id()))
                .map(each ->
                    ", for example in partition "
                        + OutlierText.partition(
                            known, each.keyBytes(), metadata.roles().ofAllViewers()))
                .findFirst()
                .orElse("");
        problems.add(
            Alert.TOMBSTONES.because(
                "reads of " + known + " scan thousands of tombstones" + example));
      }
    }
  }

  private void addSlowDisk(List<Problem> problems) {
    if (load.syncMillis() >= SLOW_SYNC_MILLIS && load.syncShare() >= SLOW_SHARE_OF_TIME) {
      problems.add(Alert.DISK_SLOW.because("the disk is slow: commit log syncs take over 50 ms"));
    }
  }
}
