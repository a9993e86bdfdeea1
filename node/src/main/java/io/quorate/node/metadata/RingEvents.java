package io.quorate.node.metadata;

import io.quorate.raft.PeerId;
import io.quorate.raft.RaftListener;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The events of this node's member of the metadata ring. Logs them, and tells the node when the
 * member has started or failed. Owned by the first shard.
 */
public final class RingEvents implements RaftListener {
  private static final Logger log = LoggerFactory.getLogger(RingEvents.class);

  private final Runnable whenStarted;
  private final Consumer<Throwable> whenFailed;
  private ObjLongConsumer<PeerId> whenElected = (_, _) -> {};

  /**
   * @param whenStarted called once, when the metadata log has been read
   * @param whenFailed called when the member has stopped until the next start of the node
   */
  public RingEvents(Runnable whenStarted, Consumer<Throwable> whenFailed) {
    this.whenStarted = whenStarted;
    this.whenFailed = whenFailed;
  }

  /** Sets the receiver of each new leader and its term. */
  public void onElection(ObjLongConsumer<PeerId> receiver) {
    whenElected = receiver;
  }

  @Override
  public void started() {
    whenStarted.run();
  }

  @Override
  public void failed(Throwable cause) {
    whenFailed.accept(cause);
  }

  @Override
  public void leaderChanged(@Nullable PeerId leader, long term) {
    if (leader == null) {
      log.info("the metadata ring has no leader in term {}", term);
    } else {
      log.info("{} leads the metadata ring in term {}", leader, term);
      whenElected.accept(leader, term);
    }
  }

  @Override
  public void stateDiffers(PeerId other, long index, boolean isCertain) {
    log.error(
        "the metadata of {} differ from this node's after log entry {}, {}; one of them"
            + " leaves the metadata ring. Restart that one, and replace it if this happens"
            + " again",
        other,
        index,
        isCertain ? "and a majority agrees with this node" : "and it is unknown which are right");
  }
}
