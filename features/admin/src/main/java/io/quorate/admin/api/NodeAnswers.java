package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;
import static io.quorate.admin.api.AdminRoute.post;

import io.quorate.admin.api.Json.Inline;
import io.quorate.admin.api.TaskAnswers.StartedTasks;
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
  /** Has the status 200 if this node needs no restart, and otherwise 503. */
  AdminRoute<Object> LIVE = get("/health/live", Object.class);

  /**
   * Has the status 200 if a rolling restart may go on to the next node. With {@code for=clients},
   * it is enough that this node serves clients, if only at ONE.
   */
  AdminRoute<Object> READY = get("/health/ready", Object.class, "for");

  /** Answers in the text format of Prometheus. */
  AdminRoute<Object> METRICS = get("/metrics", Object.class);

  AdminRoute<InfoAnswer> INFO = get("/v1/info", InfoAnswer.class);
  AdminRoute<Versions> VERSION = get("/v1/version", Versions.class);
  AdminRoute<Threads> THREADS = get("/v1/threads", Threads.class);
  AdminRoute<Object> DRAIN = post("/v1/drain", Object.class);
  AdminRoute<Object> STOP = post("/v1/stop", Object.class);
  AdminRoute<PendingHints[]> HINTS = get("/v1/hints", PendingHints[].class);
  AdminRoute<Object> HINT_DELIVERY = post("/v1/hints/delivery", Object.class, "paused");

  /** Deletes the hints for a node, or for all nodes. */
  AdminRoute<DeletedHints> TRUNCATE_HINTS = post("/v1/hints/truncate", DeletedHints.class, "node");

  /** The busiest open connections, and whether the port is open. */
  AdminRoute<ClientList> CLIENTS = get("/v1/clients", ClientList.class, "count");

  /** Closes the port and all connections, until the node restarts. */
  AdminRoute<Object> REFUSE_CLIENTS = post("/v1/clients/refuse", Object.class);

  AdminRoute<Object> ACCEPT_CLIENTS = post("/v1/clients/accept", Object.class);

  /** The requests that have been running longest. */
  AdminRoute<RunningQuery[]> QUERIES = get("/v1/queries", RunningQuery[].class, "count");

  AdminRoute<BlockedClients[]> BLOCKED_CLIENTS =
      get("/v1/blocked-clients", BlockedClients[].class, "count");

  /** This command and the next two exist only {@linkplain AdminRoute#ofCluster for the cluster}. */
  AdminRoute<RunningQuery[]> CANCEL_QUERY = post("/v1/cancel-query", RunningQuery[].class, "id");

  AdminRoute<Affected[]> DISCONNECT =
      post(
          "/v1/disconnect",
          Affected[].class,
          "application",
          "role",
          "host",
          "port",
          "block_seconds");
  AdminRoute<Affected[]> UNBLOCK =
      post("/v1/unblock", Affected[].class, "application", "role", "host", "port");

  /** With {@code all=true}, also the settings that need a restart. */
  AdminRoute<Setting[]> SETTINGS = get("/v1/settings", Setting[].class, "all");

  /**
   * With {@code local=true}, only for this node. A change that deletes auto snapshots needs {@code
   * yes=true}.
   */
  AdminRoute<ChangedSetting> SET =
      post("/v1/settings/set", ChangedSetting.class, "name", "value", "local", "yes");

  AdminRoute<ChangedSetting> RESET =
      post("/v1/settings/reset", ChangedSetting.class, "name", "local", "yes");

  /** All loggers with a level, whatever its origin. */
  AdminRoute<Object> LOG_LEVELS = get("/v1/loglevels", Object.class);

  AdminRoute<EncryptionStatus> ENCRYPTION = get("/v1/encryption", EncryptionStatus.class);

  /** Reads the keys again, and puts all files under the last one. */
  AdminRoute<StartedTasks> ROTATE_KEY = post("/v1/encryption/rotate", StartedTasks.class);

  /** Rewrites the SSTables that are not encrypted. It never waits. */
  AdminRoute<StartedTasks> ENCRYPT = post("/v1/encryption/rewrite", StartedTasks.class, "wait");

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

  /** The version of Cassandra that drivers see, and Quorate's own. */
  record Versions(String releaseVersion, String version) {}

  record DeletedHints(long deleted) {}

  /**
   * The hints that a node stores for one other node.
   *
   * @param address null if that node has left the cluster
   * @param oldestMillis the wall time of the oldest hint
   */
  record PendingHints(
      UUID hostId, @Nullable Endpoint address, long hints, long bytes, long oldestMillis) {}

  record ClientList(
      boolean acceptsClients,
      List<ConnectedClient> connections,
      @Nullable List<BlockedClients> blocked) {}

  /**
   * See {@link RunningRequest}.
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

  record Threads(List<ShardLoad> shards, List<Background.Load> threads, long droppedMessages) {}

  /** The values are null if the shards have not answered within a second. */
  record ShardLoad(
      int shard, @Nullable Long delayMicros, @Inline @Nullable ShardRequests requests) {}

  record ShardRequests(int connections, int runningRequests, int waitingRequests) {}

  /**
   * @param setting its state on the answering node; null for a setting of another release
   * @param warning names the nodes that have not confirmed a change for the cluster
   */
  record ChangedSetting(@Nullable Setting setting, @Nullable String warning) {}

  record EncryptionStatus(boolean enabled, @Inline @Nullable KeyUse use) {}

  record KeyUse(List<KeyState> keys, Map<String, Encryption.Amount> unencrypted) {}

  /** A key is {@code current}, {@code needed}, {@code unused} or {@code missing}. */
  record KeyState(String id, String state, Map<String, Encryption.Amount> areas) {}
}
