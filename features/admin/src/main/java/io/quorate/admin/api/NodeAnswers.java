package io.quorate.admin.api;

import io.quorate.admin.api.Json.Inline;
import io.quorate.cql.system.SettingsTable.Setting;
import io.quorate.environment.Background;
import io.quorate.environment.Endpoint;
import io.quorate.node.clients.ClientBlocks.BlockedClients;
import io.quorate.node.clients.ClientIdentity;
import io.quorate.node.clients.ConnectedClient;
import io.quorate.node.clients.RunningRequest;
import io.quorate.node.keys.Encryption;
import io.quorate.node.keys.TlsStatus;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The answers about one node. */
public interface NodeAnswers {

  /** {@code /v1/info}. */
  record InfoAnswer(
      UUID hostId,
      String state,
      String version,
      String releaseVersion,
      String datacenter,
      String rack,
      String dataDirectory,
      long generation,
      long uptimeSeconds,
      long heapUsedBytes,
      long heapMaxBytes,
      int shards,
      int connections,
      long epoch,
      long blockCacheBytes,
      long indexBytes,
      long replayedMutations,
      long digestMismatches,
      long readRepairs,
      double clockOffsetSeconds,
      TlsStatus tls,
      HintCounts hints,
      long diskUsableBytes,
      long diskTotalBytes,
      @Nullable Long diskFullInSeconds,
      List<String> problems) {}

  record HintCounts(long stored, long delivered, long refused, long expired, long pending) {}

  /** {@code /v1/version}: the version of Cassandra that drivers see, and Quorate's own. */
  record Versions(String releaseVersion, String version) {}

  /** {@code /v1/hints/truncate}. */
  record DeletedHints(long deleted) {}

  /**
   * The hints that a node stores for one other node.
   *
   * @param address null if that node has left the cluster
   * @param oldestMillis the wall time of the oldest hint
   */
  record PendingHints(
      UUID hostId, @Nullable Endpoint address, long hints, long bytes, long oldestMillis) {}

  /** {@code /v1/clients}. */
  record ClientList(
      boolean acceptsClients,
      List<ConnectedClient> connections,
      @Nullable List<BlockedClients> blocked) {}

  /**
   * An element of {@code /v1/queries}; see {@link RunningRequest}.
   *
   * @param partition its key, as in a WHERE clause
   */
  record RunningQuery(
      String id,
      long runningMicros,
      ClientIdentity client,
      int port,
      String kind,
      String statement,
      @Nullable String partition,
      boolean cancellable) {}

  /** The number of connections that a command has closed, or of blocks that it has lifted. */
  record Affected(int count) {}

  /** {@code /v1/threads}. */
  record Threads(List<ShardLoad> shards, List<Background.Load> threads, long droppedMessages) {}

  /** The values are null if the shards have not answered within a second. */
  record ShardLoad(
      int shard, @Nullable Long delayMicros, @Inline @Nullable ShardRequests requests) {}

  record ShardRequests(int connections, int runningRequests, int waitingRequests) {}

  /**
   * {@code /v1/settings/set} and {@code /v1/settings/reset}.
   *
   * @param setting its state on the answering node; null for a setting of another release
   * @param warning names the nodes that have not confirmed a change for the cluster
   */
  record ChangedSetting(@Nullable Setting setting, @Nullable String warning) {}

  /** {@code /v1/encryption}. */
  record EncryptionStatus(boolean enabled, @Inline @Nullable KeyUse use) {}

  record KeyUse(List<KeyState> keys, Map<String, Encryption.Amount> unencrypted) {}

  /** A key is {@code current}, {@code needed}, {@code unused} or {@code missing}. */
  record KeyState(String id, String state, Map<String, Encryption.Amount> areas) {}
}
