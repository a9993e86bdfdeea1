package io.quorate.gossip;

/**
 * The intervals and thresholds of gossip and failure detection.
 *
 * @param intervalNanos the time between two gossip rounds of a node
 * @param tickNanos the time between two checks for silent members
 * @param fanout the number of live members that a node contacts in a round
 * @param phiThreshold the suspicion level at which a member is probed. At 8, the chance is one in
 *     10^8 that a live member is silent for so long, judged by its past heartbeats
 * @param minDeviationNanos the smallest standard deviation that is assumed for heartbeat intervals
 * @param probeTimeoutNanos the time that a near suspect and the helpers have to answer
 * @param probeHelpers the number of other members that are asked to probe a suspect
 * @param pauseNanos the time between two ticks that shows that this node itself was paused
 */
public record GossipConfig(
    long intervalNanos,
    long tickNanos,
    int fanout,
    double phiThreshold,
    long minDeviationNanos,
    long probeTimeoutNanos,
    int probeHelpers,
    long pauseNanos) {

  /** A round every 500 ms. A killed node nearby is marked down after 2 to 4 s. */
  public static final GossipConfig DEFAULT =
      new GossipConfig(
          500_000_000L, 100_000_000L, 2, 8.0, 250_000_000L, 700_000_000L, 3, 1_500_000_000L);

  public GossipConfig {
    if (tickNanos <= 0 || intervalNanos < tickNanos || pauseNanos < 2 * tickNanos) {
      throw new IllegalArgumentException(
          "the gossip tick must be shorter than the gossip interval and half of the pause");
    }
    if (fanout < 1 || phiThreshold <= 0 || minDeviationNanos <= 0 || probeHelpers < 0) {
      throw new IllegalArgumentException(
          "the fanout, the thresholds and the deviation of gossip must be positive");
    }
  }
}
