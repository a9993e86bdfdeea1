package io.quorate.admin.api;

import static io.quorate.admin.api.AdminRoute.get;
import static io.quorate.admin.api.AdminRoute.post;

import io.quorate.environment.Endpoint;
import io.quorate.raft.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The answers about the cluster, as one node sees it. A status is UP or DOWN. */
public interface ClusterAnswers {
  AdminRoute<Status> STATUS = get("/v1/status", Status.class, "keyspace");
  AdminRoute<RingToken[]> RING = get("/v1/ring", RingToken[].class, "keyspace");
  AdminRoute<Description> DESCRIPTION = get("/v1/describecluster", Description.class);
  AdminRoute<GossipState[]> GOSSIP = get("/v1/gossip", GossipState[].class);
  AdminRoute<Endpoint[]> SEEDS = get("/v1/seeds", Endpoint[].class);

  /** The current epoch, by a linearizable read. */
  AdminRoute<Epochs> EPOCHS = get("/v1/epoch", Epochs.class);

  AdminRoute<Upgrade> UPGRADE = get("/v1/upgrade", Upgrade.class);

  /** Enables the features of the new release, for good. */
  AdminRoute<Upgrade> FINALIZE = post("/v1/upgrade/finalize", Upgrade.class);

  AdminRoute<InitProgress> INIT_PROGRESS = get("/v1/init-scripts", InitProgress.class, "due");

  /** Answers with the status 409 for an old epoch. */
  AdminRoute<InitProgress> RECORD_INIT_STEP =
      post("/v1/init-scripts/record", InitProgress.class, "epoch", "state", "run", "place");

  /** Has the status 200 if no script is left to run, and 500 if the scripts have stopped. */
  AdminRoute<Object> INITIALIZED = get("/health/init", Object.class, "due");

  /** The cluster. The host ID, the state and the problems are of the answering node. */
  record Status(
      String cluster,
      UUID hostId,
      String nodeState,
      long epoch,
      @Nullable PeerId metadataLeader,
      List<NodeStatus> nodes,
      Repair repair,
      List<String> problems) {
    /** Returns the nodes that store rows. */
    public List<NodeStatus> dataNodes() {
      return nodes.stream().filter(node -> !node.role().equals("witness")).toList();
    }

    /** Returns the answering node, unless it is no member of the cluster. */
    public Optional<NodeStatus> self() {
      return nodes.stream().filter(node -> node.hostId().equals(hostId)).findFirst();
    }
  }

  /**
   * A sick node has a trouble: {@code SLOW_DISK}, {@code REFUSING_DISK}, {@code STALLED_DISK},
   * {@code STOPPED_RAFT}, {@code SLOW_NODE} or {@code WRONG_CLOCK}.
   */
  record NodeStatus(
      UUID hostId,
      Endpoint address,
      Endpoint nativeAddress,
      String datacenter,
      String rack,
      String status,
      String state,
      String role,
      long loadBytes,
      long metadataEpoch,
      int tokens,
      double owns,
      String releaseVersion,
      @Nullable String trouble) {
    public boolean isUp() {
      return status.equals("UP");
    }
  }

  /**
   * The state of the repair rounds.
   *
   * @param equalUntilMillis all replicas have the writes up to this time; null before the first
   *     round
   * @param waitsFor hosts that the round waits for
   * @param reason the event that the answering node waits for
   * @param held the token ranges that keep their tombstones for longer; null if there are none
   * @param waitsForHints whether the purge of some table waits for hints and logged batches
   * @param holds all that keeps tombstones beyond {@code purgedUntilMillis}; null before 0.6.0
   * @param nextRoundMillis an estimate; null during a round, and without tables
   */
  record Repair(
      @Nullable Long equalUntilMillis,
      long lagSeconds,
      @Nullable Long purgedUntilMillis,
      long round,
      String step,
      List<String> waitsFor,
      @Nullable String reason,
      List<AbsentNode> absent,
      @Nullable Held held,
      long differences,
      long unexpectedDifferences,
      long comparedBytes,
      @Nullable Boolean waitsForHints,
      @Nullable List<PurgeHold> holds,
      @Nullable Long nextRoundMillis) {}

  /**
   * The token ranges that wait for a comparison, mostly because they move or have moved.
   *
   * @param share their part of the tokens, from 0 to 1, in the keyspace that has most of them
   * @param purgedUntilMillis the least of their horizons; null if one keeps all tombstones
   */
  record Held(double share, @Nullable Long purgedUntilMillis) {}

  /**
   * A hold on the purge of tombstones. Its texts are for people.
   *
   * @param sinceMillis the tombstones since this time are kept; null if all are
   */
  record PurgeHold(String scope, @Nullable Long sinceMillis, String reason, String endsWhen) {}

  /** A node that was left out of the rounds, and may lack writes. */
  record AbsentNode(UUID hostId, String address, @Nullable Long completeUntilMillis) {}

  /** A token and its owner. The replicas are listed if the request names a keyspace. */
  record RingToken(
      String token,
      UUID hostId,
      Endpoint address,
      String datacenter,
      String rack,
      String status,
      String state,
      @Nullable List<Endpoint> replicas) {}

  record Description(
      String name,
      String partitioner,
      long epoch,
      List<String> transitions,
      UUID schemaVersion,
      Map<String, List<Endpoint>> schemaVersions,
      List<String> features,
      Map<String, Map<String, String>> keyspaces) {}

  /**
   * @param state {@code MIXED} while the nodes run different versions, {@code UPGRADED} when the
   *     upgrade can be finalized, and otherwise {@code FINAL}
   * @param versions the nodes by the version with which they have last started
   * @param features the features that are on
   * @param pendingFeatures the features that some nodes support, and that are still off
   */
  record Upgrade(
      String state,
      Map<String, List<Endpoint>> versions,
      List<String> features,
      List<String> pendingFeatures) {}

  /**
   * @param epoch of the last change; 0 if there was none
   * @param own whether the last change came through the answering node
   * @param place the file that runs, or the {@code FILE:LINE} at which the scripts have stopped
   */
  record InitProgress(InitState state, long epoch, boolean own, String place, String description) {}

  /** The states of the init scripts. They are skipped in a cluster that was in use before them. */
  enum InitState {
    DUE,
    RUNNING,
    STOPPED,
    DONE,
    SKIPPED;

    public boolean isFinal() {
      return this == DONE || this == SKIPPED;
    }
  }

  /** The state of a node in gossip. The address is empty while it is unknown. */
  record GossipState(
      UUID hostId,
      String address,
      boolean alive,
      boolean suspect,
      double phi,
      long generation,
      long heartbeat,
      List<String> attributes) {}

  record Epochs(long epoch, long ownershipEpoch, boolean ownershipIsChanging) {}

  /**
   * The answer of a route below {@code /v1/cluster}.
   *
   * @param nodes the number of nodes that the request is for
   * @param answered the number of nodes whose answers are in the result
   * @param missing some of the other nodes
   */
  record Combined(int nodes, int answered, List<MissingNode> missing, Object result) {}

  record MissingNode(Endpoint node, String why) {}

  /** A row in the answer of a node, such as one of its clients. */
  record OnNode(Endpoint node, @Json.Inline Record row) {}
}
