package io.quorate.coordinator.read;

import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.MemoryBudget;
import io.quorate.protocol.ErrorCode;
import io.quorate.sstable.row.ReadResult;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * The reads that a search runs at once. If their rows are large, they can take each other's memory,
 * and each repetition of the search would fail in the same way. So after the first refusal for
 * overload, they run one at a time. Only the refusal of a single read fails the search.
 *
 * <p>Owned by the shard of the search.
 */
public final class SearchReads {
  private final RequestContext context;
  private final MemoryBudget.Account memory;
  private final LongSupplier heldBytes;
  private final LongPredicate tryToHold;
  private final Runnable relieve;
  private final ArrayDeque<Runnable> postponed = new ArrayDeque<>();
  private int running;
  private boolean isOneAtATime;

  /**
   * @param heldBytes returns the memory that the search holds
   * @param tryToHold keeps the memory of a result, or returns false
   * @param relieve gives up the reads and results that the search can do without
   */
  public SearchReads(
      RequestContext context,
      MemoryBudget.Account memory,
      LongSupplier heldBytes,
      LongPredicate tryToHold,
      Runnable relieve) {
    this.context = context;
    this.memory = memory;
    this.heldBytes = heldBytes;
    this.tryToHold = tryToHold;
    this.relieve = relieve;
  }

  /**
   * Runs a read. The search holds the memory of its result before it gets the answer.
   *
   * @param isWanted returns false once the read must not begin, or be answered
   */
  public void start(
      BiConsumer<RequestContext, Callback<ReadResult, RequestFailure>> read,
      BooleanSupplier isWanted,
      Callback<ReadResult, RequestFailure> answer) {
    if (!isWanted.getAsBoolean()) {
      return;
    }
    Runnable again = () -> start(read, isWanted, answer);
    if (isOneAtATime && running > 0) {
      postponed.add(again);
      return;
    }
    boolean isAlone = isOneAtATime;
    Consumer<RequestFailure> failed =
        failure -> {
          if (isAlone || failure.code() != ErrorCode.OVERLOADED) {
            answer.failed(failure);
          } else {
            postpone(again);
          }
        };
    Consumer<ReadResult> succeeded =
        result -> {
          if (tryToHold.test(result.sizeBytes())) {
            answer.succeeded(result);
          } else if (isAlone) {
            answer.failed(
                RequestFailure.noMemory(heldBytes.getAsLong() + result.sizeBytes(), memory));
          } else {
            postpone(again);
          }
        };
    running++;
    read.accept(
        isAlone ? context.holding(heldBytes.getAsLong()) : context,
        Callback.of(
            result -> ended(isWanted, () -> succeeded.accept(result)),
            failure -> ended(isWanted, () -> failed.accept(failure))));
  }

  private void postpone(Runnable read) {
    isOneAtATime = true;
    postponed.add(read);
    relieve.run();
  }

  private void ended(BooleanSupplier isWanted, Runnable answer) {
    running--;
    if (isWanted.getAsBoolean()) {
      answer.run();
    }
    while (running == 0 && !postponed.isEmpty()) {
      postponed.remove().run();
    }
  }
}
