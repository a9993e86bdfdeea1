package io.quorate.raft;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The contact with members of other rings. A member of a superseded ring is told about the new ring
 * in every answer, and moves there or stops. All other messages from other rings are ignored. Owned
 * by its member's shard.
 */
final class OtherRings {
  private static final Logger log = LoggerFactory.getLogger(OtherRings.class);
  private static final long LOG_TICKS = 1_200;

  private final PeerId self;
  private final Sender sender;

  /** The tick at which a message of another ring was last logged, by member. */
  private final Map<PeerId, Long> loggedAtTick = new TreeMap<>();

  OtherRings(PeerId self, Sender sender) {
    this.self = self;
    this.sender = sender;
  }

  /**
   * Handles a message of another ring.
   *
   * @return the ring to which this member has to move, or null if it stays
   * @throws RingSuperseded when this member's ring was superseded and it cannot move to the new one
   */
  @Nullable Ring hear(
      Ring own, RaftCore running, PeerId from, MessageCodec.Received received, long tick) {
    if (received.ringNumber() < own.number()) {
      if (isNews(from, tick)) {
        log.warn(
            "{} is in ring {}, which was superseded: it is told to move to this one. This follows a recovery of the metadata ring, and needs no action",
            from,
            received.ringNumber());
      }
      sender.send(from, new Message.Superseded(own.withVoters(running.configuration().voters())));
      return null;
    }
    if (received.ringNumber() == own.number()) {
      if (isNews(from, tick)) {
        log.error(
            "{} is in another ring {} than this member, because the ring was recovered twice;"
                + " remove the data of the nodes in one of the two",
            from,
            own.number());
      }
      return null;
    }
    if (!(received.message() instanceof Message.Superseded notice)) {
      return null;
    }
    Ring next = notice.next();
    boolean isLost = next.lost().contains(self);
    boolean knowsMore = running.commitIndex() > next.certainIndex();
    // With an empty log, this member is a new one at the same address, or its data was removed.
    if (running.lastIndex() > 0 && (isLost || knowsMore)) {
      throw new RingSuperseded(own, next, isLost);
    }
    return next;
  }

  private boolean isNews(PeerId stranger, long tick) {
    Long last = loggedAtTick.get(stranger);
    if (last != null && tick - last < LOG_TICKS) {
      return false;
    }
    loggedAtTick.put(stranger, tick);
    return true;
  }
}
