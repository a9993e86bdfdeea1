package io.quorate.raft;

import io.quorate.environment.Messaging;
import java.util.List;

/**
 * The settings of one member of the ring.
 *
 * @param self this member
 * @param initialVoters the voters of a ring that has no log yet; the same list on each of them.
 *     Afterwards the log defines the voters ({@link Configuration}). A member that is not in the
 *     list starts as a learner and asks the voters for the log
 * @param tickNanos length of a tick, the core's unit of time
 * @param heartbeatTicks ticks between a leader's heartbeats
 * @param electionTicks ticks without a leader before an election; the wait is random in [n, 2n)
 * @param maxInflightAppends largest number of unanswered appends to a peer
 * @param maxAppendBytes largest size of the entries in one message; a larger entry is sent alone
 * @param maxUncommittedBytes size of uncommitted commands at which a leader refuses new ones
 * @param snapshotChunkBytes size of the snapshot data in one message
 * @param maxSnapshotBytes largest snapshot that a member accepts
 * @param snapshotEveryEntries the most entries applied between two snapshots
 * @param trailingEntries the most entries kept before a snapshot, for peers that are slightly
 *     behind
 * @param segmentBytes size at which a log segment is closed and the next one started
 * @param maxPendingProposals proposals and reads that can wait at one member
 * @param maxAppliedProposals applied proposals that are remembered, to detect retries
 * @param stateHashEveryEntries entries between two comparisons of the members' states; the same at
 *     all members
 */
public record RaftConfig(
    PeerId self,
    List<PeerId> initialVoters,
    long tickNanos,
    int heartbeatTicks,
    int electionTicks,
    int maxInflightAppends,
    int maxAppendBytes,
    long maxUncommittedBytes,
    int snapshotChunkBytes,
    int maxSnapshotBytes,
    int snapshotEveryEntries,
    int trailingEntries,
    int segmentBytes,
    int maxPendingProposals,
    int maxAppliedProposals,
    int stateHashEveryEntries) {

  private static final long MAX_COMMAND_BYTES = Messaging.MAX_MESSAGE_BYTES / 2;

  public RaftConfig {
    initialVoters = Configuration.of(initialVoters).voters();
    require(tickNanos > 0, "the tick length must be positive");
    require(
        heartbeatTicks > 0 && electionTicks > 2 * heartbeatTicks,
        "the election timeout must be longer than two heartbeats");
    require(maxInflightAppends > 0 && maxAppendBytes > 0, "the send window must be positive");
    require(
        maxUncommittedBytes > 0 && maxPendingProposals > 0,
        "the limits of proposals must be positive");
    require(snapshotChunkBytes > 0 && maxSnapshotBytes > 0, "the snapshot sizes must be positive");
    require(
        snapshotEveryEntries > 0 && trailingEntries >= 0, "the snapshot interval must be positive");
    require(segmentBytes >= 1 << 12, "a log segment must have at least 4 KiB");
    require(maxAppliedProposals > 0, "at least one applied proposal must be remembered");
    require(stateHashEveryEntries > 0, "the interval of state comparisons must be positive");
  }

  /**
   * The defaults: ticks of 50 ms, heartbeats every 100 ms, elections after 0.5 to 1 s of silence.
   */
  public static RaftConfig of(PeerId self, List<PeerId> initialVoters) {
    return new RaftConfig(
        self,
        initialVoters,
        50_000_000L,
        2,
        10,
        64,
        256 << 10,
        32 << 20,
        256 << 10,
        1 << 30,
        10_000,
        1_000,
        8 << 20,
        4_096,
        8_192,
        100);
  }

  /** Returns a copy with another name of this member. */
  RaftConfig withSelf(PeerId name) {
    return new RaftConfig(
        name,
        initialVoters,
        tickNanos,
        heartbeatTicks,
        electionTicks,
        maxInflightAppends,
        maxAppendBytes,
        maxUncommittedBytes,
        snapshotChunkBytes,
        maxSnapshotBytes,
        snapshotEveryEntries,
        trailingEntries,
        segmentBytes,
        maxPendingProposals,
        maxAppliedProposals,
        stateHashEveryEntries);
  }

  /** Returns a copy with another snapshot interval. */
  public RaftConfig withSnapshots(int everyEntries, int trailing) {
    return new RaftConfig(
        self,
        initialVoters,
        tickNanos,
        heartbeatTicks,
        electionTicks,
        maxInflightAppends,
        maxAppendBytes,
        maxUncommittedBytes,
        snapshotChunkBytes,
        maxSnapshotBytes,
        everyEntries,
        trailing,
        segmentBytes,
        maxPendingProposals,
        maxAppliedProposals,
        stateHashEveryEntries);
  }

  /** Returns a copy with other message sizes. */
  public RaftConfig withMessages(int inflightAppends, int appendBytes, int chunkBytes) {
    return new RaftConfig(
        self,
        initialVoters,
        tickNanos,
        heartbeatTicks,
        electionTicks,
        inflightAppends,
        appendBytes,
        maxUncommittedBytes,
        chunkBytes,
        maxSnapshotBytes,
        snapshotEveryEntries,
        trailingEntries,
        segmentBytes,
        maxPendingProposals,
        maxAppliedProposals,
        stateHashEveryEntries);
  }

  /** Returns a copy with other limits. */
  public RaftConfig withBounds(
      long uncommittedBytes, int pendingProposals, int appliedProposals, int segment) {
    return new RaftConfig(
        self,
        initialVoters,
        tickNanos,
        heartbeatTicks,
        electionTicks,
        maxInflightAppends,
        maxAppendBytes,
        uncommittedBytes,
        snapshotChunkBytes,
        maxSnapshotBytes,
        snapshotEveryEntries,
        trailingEntries,
        segment,
        pendingProposals,
        appliedProposals,
        stateHashEveryEntries);
  }

  /** Returns a copy with another interval of state comparisons. */
  public RaftConfig withStateHashes(int everyEntries) {
    return new RaftConfig(
        self,
        initialVoters,
        tickNanos,
        heartbeatTicks,
        electionTicks,
        maxInflightAppends,
        maxAppendBytes,
        maxUncommittedBytes,
        snapshotChunkBytes,
        maxSnapshotBytes,
        snapshotEveryEntries,
        trailingEntries,
        segmentBytes,
        maxPendingProposals,
        maxAppliedProposals,
        everyEntries);
  }

  /** The largest command. It must fit into one message, or it would block the log for good. */
  public int maxCommandBytes() {
    return (int) Math.min(maxUncommittedBytes, MAX_COMMAND_BYTES);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
