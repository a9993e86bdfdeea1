package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;

import io.quorate.admin.api.OverviewAnswers.ClientShare;
import io.quorate.protocol.ConsistencyLevel;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The answers about the consistency levels that clients use. */
public interface ConsistencyAnswers {
  /**
   * The counts of one node. For the cluster, the result is a {@link ConsistencyReport}. A table,
   * such as {@code shop.carts}, comes with its clients and statements.
   */
  AdminRoute<Object> CONSISTENCY = get("/v1/consistency", Object.class, "table");

  /**
   * The requests to all nodes in the last 30 to 60 minutes.
   *
   * @param sampleProbability the setting of the asked node; 0 if it samples no reads
   * @param omittedRequests requests that the nodes had no room to count. The verdicts lack them
   * @param tables those with the worst verdict first
   */
  record ConsistencyReport(
      double sampleProbability, long omittedRequests, List<TableConsistency> tables) {}

  /**
   * @param replicas their number in each data centre
   * @param replicationChanging if true, the verdict is the worse one of before and after the change
   * @param writes the weakest level first, like {@code reads}
   * @param summary the verdict in a few words, such as {@code not always: 2 + 1 = 3}
   * @param weakest null unless there were both reads and writes
   * @param change null if the reads always see the writes
   * @param staleNow the part of {@code stale} that is from the last 15 to 30 seconds
   */
  record TableConsistency(
      String keyspace,
      String table,
      Map<String, Integer> replicas,
      boolean replicationChanging,
      List<LevelUse> writes,
      List<LevelUse> reads,
      Guarantee verdict,
      String summary,
      @Nullable WeakestPair weakest,
      @Nullable LevelChange change,
      StaleShare stale,
      StaleShare staleNow) {}

  /** The answer to "does a read see each write that was acknowledged before it?", worst first. */
  enum Guarantee {
    NOT_ALWAYS,
    /** The weak reads have a causal context, so each client sees at least its own writes. */
    OWN_WRITES,
    /** Only if the read and the write are coordinated in the same data centre. */
    IN_DATACENTER,
    ALWAYS,
    NO_WRITES,
    NO_READS
  }

  /**
   * The requests to one table at one level. The clients, the statements and the percentile are only
   * in the report on a single table.
   *
   * @param serialLevel null unless the requests are conditional updates or transactions
   * @param causal whether the requests have a causal context
   * @param datacenter the data centre of their coordinators
   * @param idleSeconds the time since the last request
   * @param clients each with its share of the requests
   */
  record LevelUse(
      ConsistencyLevel level,
      @Nullable ConsistencyLevel serialLevel,
      boolean causal,
      String datacenter,
      long requests,
      long failures,
      long idleSeconds,
      long p99Micros,
      List<ClientShare> clients,
      List<String> statements) {}

  /**
   * The write and the read that decide the verdict, as indexes into the lists of their table.
   *
   * @param replicas the worst case: the two requests share as few replicas as their levels allow
   */
  record WeakestPair(int write, int read, List<ReplicaRole> replicas) {}

  record ReplicaRole(String datacenter, boolean written, boolean read) {}

  /**
   * The cheapest levels with which the reads always see the writes.
   *
   * @param writes null if the writes can stay as they are, like {@code reads}. Both are null if the
   *     clients have changed their levels already
   * @param replicasDown the changed requests work while so many replicas of a row are down
   */
  record LevelChange(
      @Nullable ConsistencyLevel writes,
      @Nullable ConsistencyLevel reads,
      int replicasDown,
      String advice) {}

  /**
   * The stale reads among the reads by key whose level does not overlap that of the writes.
   *
   * @param stale the samples that were stale
   * @param share the estimate, from 0 to 1. The true share is from {@code low} to {@code high},
   *     with a confidence of 95 %
   * @param meanAgeMillis the age of the missed writes when they were missed
   */
  record StaleShare(
      long samples,
      long stale,
      double share,
      double low,
      double high,
      long meanAgeMillis,
      long maxAgeMillis) {}
}
