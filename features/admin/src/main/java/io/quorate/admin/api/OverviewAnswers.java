package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;

import io.quorate.admin.api.Json.Inline;
import io.quorate.environment.Endpoint;
import io.quorate.node.clients.ClientIdentity;
import io.quorate.node.state.Problem;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.raft.PeerId;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The metrics and problems of all nodes, for the console and {@code nodetool top}. */
public interface OverviewAnswers {
  AdminRoute<ClusterOverview> OVERVIEW = get("/v1/overview", ClusterOverview.class);
  AdminRoute<StatementList> STATEMENTS = get("/v1/statements", StatementList.class);

  /** The problems that this node sees, and what to do. */
  AdminRoute<SeenProblem[]> PROBLEMS = get("/v1/problems", SeenProblem[].class);

  /**
   * @param works null if the answering node was drained
   * @param problems each cause is followed by its symptoms
   */
  record ClusterOverview(
      String cluster,
      Endpoint answeredBy,
      @Nullable WhatWorks works,
      List<SeenProblem> problems,
      List<NodeOverview> nodes,
      List<TableLoad> tables,
      int moreTables,
      List<NodeWork> tasks,
      List<WaitingHints> hints,
      RingOverview metadata,
      @Nullable List<FeedLag> feeds) {}

  /**
   * The change feed of one table.
   *
   * @param consumers includes those that have stopped, and may come back
   * @param lagSeconds of the consumer that is furthest behind. Its cursor expires when this exceeds
   *     the retention
   */
  record FeedLag(
      String keyspace, String table, int consumers, long lagSeconds, long retentionSeconds) {}

  /**
   * The requests that have enough replicas, if the answering node coordinates them.
   *
   * @param datacenter the data centre that LOCAL_QUORUM refers to
   * @param keyspaces the least available ones first
   * @param moreKeyspaces the number of keyspaces that are not listed
   * @param schemaObstacle the reason why the schema cannot change; null if it can
   */
  record WhatWorks(
      String datacenter,
      List<KeyspaceAvailability> keyspaces,
      int moreKeyspaces,
      boolean schemaChanges,
      @Nullable String schemaObstacle) {}

  /** The replication factor is the sum over all data centres. */
  record KeyspaceAvailability(String keyspace, int replicationFactor, List<LevelShares> levels) {}

  /**
   * The shares of the tokens, from 0 to 1, whose rows can be read and written at a consistency
   * level. Statements with {@code IF} are the writes at {@code SERIAL}.
   */
  record LevelShares(String level, double reads, double writes) {}

  /**
   * @param seenBy in the overview: the hosts that report it
   * @param symptomOf in the overview: the name of another problem that is its likely cause
   */
  record SeenProblem(
      String problem,
      String severity,
      String what,
      String next,
      @Nullable List<String> seenBy,
      @Nullable String symptomOf) {
    public static SeenProblem of(
        Problem problem, @Nullable List<String> seenBy, @Nullable String symptomOf) {
      return new SeenProblem(
          problem.name(),
          Problem.severity(problem.isCritical()),
          problem.what(),
          problem.next(),
          seenBy,
          symptomOf);
    }
  }

  /**
   * If the node has refused to send metrics, the note has the reason. A sick node has a trouble.
   */
  record NodeOverview(
      UUID hostId,
      Endpoint address,
      String datacenter,
      String rack,
      String role,
      String state,
      @Nullable String note,
      @Inline @Nullable Reported reported,
      double owns,
      @Nullable String trouble) {}

  record Reported(@Inline NodeLoad load, int problems, int tasks, long metadataLag) {}

  /**
   * The load is the size of the SSTables. The connections are those of CQL clients.
   *
   * @param diskFullInSeconds null if the use of the disk does not grow
   * @param pressure null in the first seconds, and on other systems than Linux
   * @param cacheHitRatio of the block cache; null if no block was read in the last seconds
   */
  record NodeLoad(
      String version,
      double requestsPerSecond,
      double errorsPerSecond,
      Latency reads,
      Latency writes,
      long loadBytes,
      long memtableBytes,
      int connections,
      long diskUsableBytes,
      long diskTotalBytes,
      @Nullable Long diskFullInSeconds,
      @Nullable Pressure pressure,
      @Nullable Double cacheHitRatio) {}

  /**
   * The CPU usage of a node and its waits, as shares of about ten seconds from 0 to 1. A wait is
   * null if the system does not report it.
   *
   * @param cpuWait tasks were ready to run, and had no core
   * @param steal the hypervisor ran other machines
   * @param throttled the container had used up its CPU limit
   */
  record Pressure(
      double cpuUsed,
      @Nullable Double cpuWait,
      @Nullable Double steal,
      @Nullable Double throttled,
      @Nullable Double diskWait) {}

  /** The percentiles are 0 if there were no requests. */
  record Latency(double perSecond, long p50Micros, long p99Micros) {}

  /**
   * The sums over all nodes. They are incomplete if a node has sent no metrics, or only those of
   * busier tables.
   */
  record TableLoad(
      String keyspace,
      String table,
      long diskBytes,
      long memtableBytes,
      double readsPerSecond,
      double writesPerSecond,
      @Nullable Boolean incomplete,
      @Nullable List<String> views) {}

  record NodeWork(Endpoint address, @Inline TaskAnswers.Work work) {}

  /** The hints that the nodes which have sent metrics keep for one node. */
  record WaitingHints(Endpoint target, long hints, long bytes, long oldestSeconds) {}

  /**
   * The indexes are the highest ones that a node has reported. The replicas of a row change only
   * with the ownership epoch or the schema version.
   */
  record RingOverview(
      @Nullable PeerId leader,
      long term,
      long epoch,
      long ownershipEpoch,
      UUID schemaVersion,
      long appliedIndex,
      long commitIndex,
      List<PeerId> voters,
      List<VoterLog> logs) {}

  /**
   * The Raft log of a voter.
   *
   * @param lastIndex its last entry, as the voter or else the leader reports it; null if neither
   *     knows it
   */
  record VoterLog(PeerId voter, @Nullable Long lastIndex) {}

  /**
   * The requests to all nodes in the last five to ten minutes.
   *
   * @param statements those that have taken most time first
   * @param missingNodes the nodes that have not answered. The sums lack their requests
   */
  record StatementList(List<StatementLoad> statements, int nodes, List<Endpoint> missingNodes) {}

  /**
   * The requests with one fingerprint. Each page of a result is a call.
   *
   * @param fingerprint null for the sum of the statements that are not listed
   * @param keyspace of the names in the text that have none
   * @param perSecond the calls in the last five to ten seconds
   * @param rowsRead the live rows that the coordinators have examined
   * @param levels the consistency levels of the calls; of a conditional update, its serial level
   */
  record StatementLoad(
      @Nullable String fingerprint,
      String text,
      @Nullable String keyspace,
      double perSecond,
      long calls,
      long unpreparedCalls,
      long errors,
      long totalMicros,
      long p50Micros,
      long p99Micros,
      long rowsReturned,
      long rowsRead,
      long tombstones,
      List<Advice> advice,
      @Nullable List<ClientShare> topClients,
      @Nullable List<PartitionShare> topPartitions,
      @Nullable List<ConsistencyLevel> levels) {}

  /** A client's estimated share of the time of a statement, from 0 to 1. */
  record ClientShare(ClientIdentity client, double share) {}

  /** The same for a partition. The key is written as in a WHERE clause. */
  record PartitionShare(String key, double share) {}

  /** An avoidable cost of a statement, such as {@code not prepared}, and what to do about it. */
  record Advice(String name, String next) {}
}
