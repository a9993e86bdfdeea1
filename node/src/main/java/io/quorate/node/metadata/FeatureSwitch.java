package io.quorate.node.metadata;

import io.quorate.environment.Answer;
import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.node.state.NodeService;
import io.quorate.raft.RaftNode;
import io.quorate.raft.RaftRole;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enables features that not all builds support, once all nodes of the cluster do. This allows
 * rolling upgrades. Each node registers the features that it supports; the leader of the metadata
 * ring enables a feature ({@link ClusterMetadata#features}) when every member supports it. From
 * then on, nodes that do not support it are refused.
 *
 * <p>Owned by the metadata ring's shard.
 */
public final class FeatureSwitch implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(FeatureSwitch.class);
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Environment environment;
  private final Shard shard;
  private final RaftMetadataRing ring;
  private final RaftNode raft;
  private final SortedSet<String> known;
  private boolean proposing;

  public FeatureSwitch(
      Environment environment,
      Shard shard,
      RaftMetadataRing ring,
      RaftNode raft,
      SortedSet<String> known) {
    this.environment = environment;
    this.shard = shard;
    this.ring = ring;
    this.raft = raft;
    this.known = known;
  }

  /** Starts to check the features. */
  @Override
  public void start() {
    ring.onMetadata(newer -> shard.execute(this::look)); // a node may have registered new features
    checkPeriodically();
  }

  private void checkPeriodically() {
    look();
    shard.schedule(CHECK_INTERVAL_NANOS, this::checkPeriodically);
  }

  private void look() {
    if (proposing || raft.status().role() != RaftRole.LEADER) {
      return;
    }
    // The next feature follows when this one is enabled.
    firstDue(ring.metadata(), known).ifPresent(this::enable);
  }

  /** Returns a feature of a build that all members support, and that is not enabled yet. */
  public static Optional<String> firstDue(ClusterMetadata metadata, SortedSet<String> known) {
    return known.stream()
        .filter(feature -> !metadata.features().contains(feature))
        .filter(feature ->
            metadata.members().stream().allMatch(node -> node.features().contains(feature)))
        .findFirst();
  }

  private void enable(String feature) {
    proposing = true;
    ring.change(
        new MetadataChange.EnableFeature(feature),
        environment.clock().nanos() + PATIENCE_NANOS,
        Answer.of(
            outcome -> {
              if (outcome instanceof ChangeOutcome.Applied) {
                log.info("all nodes support the feature '{}': enabled", feature);
              }
              shard.execute(() -> {
                proposing = false;
                look();
              });
            },
            failure -> {
              shard.execute(() -> proposing = false); // the next check retries it
            }));
  }

  /** Returns the enabled features that a build does not support. */
  public static SortedSet<String> missing(ClusterMetadata metadata, SortedSet<String> known) {
    SortedSet<String> missing = new TreeSet<>(metadata.features());
    missing.removeAll(known);
    return missing;
  }
}
