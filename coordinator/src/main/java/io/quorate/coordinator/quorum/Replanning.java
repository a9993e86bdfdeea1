package io.quorate.coordinator.quorum;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.TimeoutWheel;
import io.quorate.coordinator.request.ClusterView;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Invariant;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ErrorCode;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A request that is planned again if replicas refuse it because of newer metadata. Waits until this
 * node has that metadata, then sends the request to the current replicas. Most requests can be
 * repeated, since mutations carry their timestamps. Increments of counters cannot.
 *
 * <p>Owned by the calling shard.
 */
public final class Replanning<T> extends TimeoutWheel.Entry implements Callback<T, RequestFailure> {
  private final MetadataRing ring;
  private final Internode internode;
  private final long deadlineNanos;
  private final Callback<T, RequestFailure> answer;
  private final BiConsumer<ClusterMetadata, Callback<T, RequestFailure>> request;
  private final boolean isRepeatable;
  private final @Nullable TableMetadata readTable;
  private long plannedEpoch;

  /** True until the request that was sent last is answered. */
  private boolean isOpen;

  /** The refusal, while this node catches up; otherwise null. */
  private @Nullable RequestFailure refusal;

  /** The failure of an earlier attempt that replicas may have applied; null if there is none. */
  private @Nullable RequestFailure unknownOutcome;

  private Replanning(
      Replicas replicas,
      long deadlineNanos,
      Callback<T, RequestFailure> answer,
      BiConsumer<ClusterMetadata, Callback<T, RequestFailure>> request,
      boolean isRepeatable,
      @Nullable TableMetadata readTable) {
    this.readTable = readTable;
    this.ring = replicas.ring();
    this.internode = replicas.internode();
    this.deadlineNanos = deadlineNanos;
    this.answer = answer;
    this.request = request;
    this.isRepeatable = isRepeatable;
  }

  /**
   * @param request finds the replicas in the metadata and sends them the request
   */
  public static <T> void start(
      Replicas replicas,
      long deadlineNanos,
      Callback<T, RequestFailure> answer,
      BiConsumer<ClusterMetadata, Callback<T, RequestFailure>> request) {
    new Replanning<>(replicas, deadlineNanos, answer, request, true, null).plan();
  }

  /** Starts a read. It fails if its table is truncated or dropped before it is planned. */
  public static <T> void startRead(
      Replicas replicas,
      TableMetadata table,
      long deadlineNanos,
      Callback<T, RequestFailure> answer,
      BiConsumer<ClusterMetadata, Callback<T, RequestFailure>> request) {
    new Replanning<>(replicas, deadlineNanos, answer, request, true, table).plan();
  }

  /**
   * Starts a request that must not take effect twice. It is sent again only if it had no effect.
   */
  public static <T> void startOnce(
      Replicas replicas,
      long deadlineNanos,
      Callback<T, RequestFailure> answer,
      BiConsumer<ClusterMetadata, Callback<T, RequestFailure>> request) {
    new Replanning<>(replicas, deadlineNanos, answer, request, false, null).plan();
  }

  private void plan() {
    ClusterMetadata metadata = ring.metadata();
    plannedEpoch = metadata.epoch();
    isOpen = true;
    if (readTable != null && metadata.hasLost(readTable)) {
      failed(RequestFailure.RETIRED);
    } else {
      request.accept(metadata, this);
    }
  }

  @Override
  public void succeeded(T value) {
    end();
    answer.succeeded(value);
  }

  @Override
  public void failed(RequestFailure failure) {
    end();
    long newer = Math.max(internode.newestRefusalEpoch(), ring.metadata().highestFence());
    boolean refused =
        failure.code() == ErrorCode.WRITE_FAILURE || failure.code() == ErrorCode.READ_FAILURE;
    if (!refused || newer <= plannedEpoch || !(isRepeatable || failure.hasNoEffect())) {
      // "Unavailable" would mean that nothing was done, and the client would write again.
      answer.failed(failure.hasNoEffect() && unknownOutcome != null ? unknownOutcome : failure);
      return;
    }
    if (failure.code() == ErrorCode.WRITE_FAILURE && !failure.hasNoEffect()) {
      unknownOutcome = failure;
    }
    if (newer > ring.metadata().epoch() && internode.peers().isSelfStalled()) {
      answer.failed(
          unknownOutcome != null
              ? unknownOutcome
              : RequestFailure.overloaded(ClusterView.LEFT_BEHIND));
      return;
    }
    refusal = failure;
    internode.timeouts().enter(this, deadlineNanos);
    ring.whenApplied(newer, deadlineNanos, this::caughtUp);
  }

  /** Checks that a request ends once: a second answer would be taken for that of another one. */
  private void end() {
    Invariant.check(isOpen, "a request is answered once");
    isOpen = false;
  }

  private void caughtUp() {
    if (refusal != null) {
      refusal = null;
      leaveWheel();
      plan();
    }
  }

  @Override
  public void timedOut() {
    RequestFailure failure = refusal;
    if (failure != null) {
      refusal = null;
      answer.failed(failure);
    }
  }
}
