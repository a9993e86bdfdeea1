package io.quorate.node.config;

import java.util.concurrent.TimeUnit;

/**
 * The number of voters in the metadata ring, and when a silent one is replaced. Only the leader of
 * the ring uses it, so it has to be the same on all nodes.
 *
 * @param count number of voters; 0 to derive it from the size of the cluster ({@link #votersOf})
 * @param graceMillis time after which a silent voter is replaced
 */
public record VoterPolicy(int count, long graceMillis) {
  /** The default policy. */
  public static final VoterPolicy DEFAULT = new VoterPolicy(0, TimeUnit.MINUTES.toMillis(5));

  /**
   * Returns the number of voters for a cluster size. Of 3 voters one may fail, of 5 two, of 7
   * three; a change waits for 2, 3 or 4 disks. The number tolerates the concurrent failures that a
   * cluster of this size has to expect, without more latency than necessary. From 9 nodes on there
   * are always two nodes that can replace a voter.
   */
  public int votersOf(int nodes) {
    if (count > 0) {
      return count;
    }
    return nodes >= 9 ? 7 : nodes >= 5 ? 5 : 3;
  }
}
