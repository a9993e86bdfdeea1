package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;

import java.util.List;

/** The answers about transactions over several partitions. */
public interface TransactionAnswers {
  AdminRoute<TransactionLoad> TRANSACTIONS = get("/v1/transactions", TransactionLoad.class);

  /**
   * The counters begin at the start of the node.
   *
   * @param applied the transactions of this coordinator that have changed rows
   * @param unchanged those that only read, or whose conditions were false
   * @param aborted the attempts that had lost a lock
   * @param waits the requests that have waited at this node for a lock or an intent
   * @param intents the intents of this replica now, with its commit records
   * @param pauses the reasons for which transactions are paused now
   * @param partitions the partitions with most waiting requests now, and those with the oldest
   *     intents
   */
  record TransactionLoad(
      long applied,
      long unchanged,
      long failed,
      long aborted,
      long recoveries,
      long waits,
      long waitMicros,
      long intents,
      long oldestIntentMicros,
      List<String> pauses,
      List<ContendedPartition> partitions) {}

  /**
   * @param oldestIntentMicros 0 if it has no intent on this node
   */
  record ContendedPartition(
      String keyspace,
      String table,
      String key,
      int waiting,
      long longestWaitMicros,
      long oldestIntentMicros) {}
}
