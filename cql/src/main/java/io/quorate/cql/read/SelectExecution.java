package io.quorate.cql.read;

import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.cql.request.Errors;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Work;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes one page of a SELECT. A {@link SelectCursor} reads partitions until the page is full,
 * the limit is reached, or no rows are left.
 *
 * <p>Owned by the shard that runs it. The coordinator may answer a read before the call returns.
 * {@link #advance} time slices this recursion into a loop, so that a million partitions do not need
 * a million stack frames. The execution {@linkplain #pause pauses} when its time slice is over
 * ({@link Work}).
 *
 * <p>An execution is <em>heavy</em> if single rows are too much work for a shard. It still reads on
 * its shard, but another thread adds the rows to the page. That thread owns the execution until it
 * advances, pauses or answers. If this shows only within a row, the page begins again.
 */
final class SelectExecution {
  /** Each slice of a read counts as this number of bytes of {@link Work}. */
  private static final long SLICE_BYTES = 16;

  final SelectPlan plan;
  final ExecutionContext context;
  final long deadlineNanos;
  final SelectedRows rows;

  /** Gets the rows instead of the page in a vector search; otherwise null. */
  final @Nullable NearestRows nearest;

  private final List<PartitionKey> keys;
  private final @Nullable Md5 knownMetadata;
  private final Consumer<Response> answer;

  /** The memory of the keys. */
  private final long keyBytes;

  private SelectCursor cursor;
  private boolean running;
  private boolean again;
  private boolean done;
  private boolean isHeavy;

  /** The task with which the shard continues. Set by the other thread. */
  private @Nullable Runnable onReturn;

  /** The answers that arrive while the other thread works; otherwise null. Owned by the shard. */
  private @Nullable List<Runnable> postponed;

  /**
   * Reads a page and answers exactly once, also in case of an error.
   *
   * @param keys the result of {@link PartitionKey#all}; empty if the plan is not by key
   * @param knownMetadata the metadata id that the client knows, or null if it needs the metadata
   */
  static void start(
      SelectPlan plan,
      List<PartitionKey> keys,
      ExecutionContext context,
      long deadlineNanos,
      @Nullable Md5 knownMetadata,
      Consumer<Response> answer) {
    SelectExecution execution;
    try {
      context.work().resetTimeSlice();
      context.work().setMovable(true);
      execution = new SelectExecution(plan, keys, context, deadlineNanos, knownMetadata, answer);
    } catch (Work.TooLong e) {
      startHeavy(plan, keys, context, deadlineNanos, knownMetadata, answer);
      return;
    } catch (RuntimeException e) {
      Errors.answer(answer, e);
      return;
    }
    execution.advance();
  }

  private static void startHeavy(
      SelectPlan plan,
      List<PartitionKey> keys,
      ExecutionContext context,
      long deadlineNanos,
      @Nullable Md5 knownMetadata,
      Consumer<Response> answer) {
    context.offShard(
        () -> {
          SelectExecution execution =
              new SelectExecution(plan, keys, context, deadlineNanos, knownMetadata, answer);
          execution.isHeavy = true;
          return execution::advance;
        },
        e -> Errors.answer(answer, e));
  }

  private SelectExecution(
      SelectPlan plan,
      List<PartitionKey> keys,
      ExecutionContext context,
      long deadlineNanos,
      @Nullable Md5 knownMetadata,
      Consumer<Response> answer) {
    this.plan = plan;
    this.context = context;
    this.deadlineNanos = deadlineNanos;
    this.knownMetadata = knownMetadata;
    this.answer = answer;
    this.keyBytes = context.work().computedBytes();
    boolean isSorted = plan.orderedColumns() > 0 && keys.size() > 1;
    this.rows = new SelectedRows(plan, context, isSorted);
    byte[] state = SealedPositions.openPagingState(plan, keys, context);
    PagingState last =
        state == null
            ? null
            : plan.pagesCells() ? PagingState.decodeWithAnyKey(state) : PagingState.decode(state);
    this.keys = keys;
    this.nearest = plan.nearest() == null ? null : new NearestRows(plan.nearest(), this, last);
    this.cursor =
        plan.pagesCells()
            ? new CellCursor(this, keys, last)
            : nearest == null ? cursor(last) : cursorOfSearch(nearest);
    if (isSorted && context.parameters().pageSize() > 0) {
      throw RequestException.invalid(
          "Cannot page queries with both ORDER BY and a IN restriction on the partition key; you"
              + " must either remove the ORDER BY or the IN and sort client side, or disable paging"
              + " for this query");
    }
    // The keys, slices and filters stay in memory while the execution waits for replicas.
    rows.hold(context.work().computedBytes());
  }

  private SelectCursor cursor(@Nullable PagingState last) {
    return plan.isByKey() ? new KeyCursor(this, keys, last) : new RangeCursor(this, last);
  }

  /** An index supports neither the serial levels nor a causal context. */
  private SelectCursor cursorOfSearch(NearestRows found) {
    boolean usesCodes =
        found.order.usesCodes()
            && (!plan.isByKey() || keys.size() == 1)
            && !context.parameters().consistency().isSerial()
            && context.parameters().causalContext() == null;
    return usesCodes
        ? new NearestCursor(this, found, plan.isByKey() ? keys.getFirst() : null)
        : cursor(null);
  }

  /** Begins a vector search again, as an exact one. */
  void readAllRows() {
    Objects.requireNonNull(nearest).clear();
    cursor = cursor(null);
    advance();
  }

  /** Starts the execution, or continues it after a read. */
  void advance() {
    if (context.work().isOffShard()) {
      onReturn = this::advance;
      return;
    }
    if (running) {
      again = true;
      return;
    }
    running = true;
    do {
      again = false;
      try {
        context.work().requireWanted();
        // The time slice goes on during a read, because the read may run on this shard.
        context.work().examined(SLICE_BYTES * cursor.slices.size());
        if (context.work().pauses()) {
          pauseOnShard(0, this::advance);
        } else {
          cursor.read();
        }
      } catch (RuntimeException e) {
        failed(e);
      }
    } while (again && !done);
    running = false;
  }

  /** Returns the context for a read of this execution. */
  RequestContext request() {
    return context.request(context.parameters().consistency(), deadlineNanos);
  }

  /** Lets another thread add all further rows. */
  void becomeHeavy() {
    isHeavy = true;
  }

  /** Returns whether the execution has to {@link #pause} before it computes anything. */
  boolean mustLeaveShard() {
    return isHeavy && !context.work().isOffShard();
  }

  /**
   * Lets the shard serve other requests, and then continues unless the request has ended.
   *
   * @param heldBytes the size of the rows that were read, but not yet added to the page
   * @param rest runs on another thread if the execution is heavy, so it must not read
   */
  void pause(long heldBytes, Runnable rest) {
    rows.hold(heldBytes);
    Runnable resume = () -> resume(heldBytes, rest);
    if (context.work().isOffShard()) {
      onReturn = () -> leaveShard(resume);
    } else {
      context.later(isHeavy ? () -> leaveShard(resume) : resume);
    }
  }

  /** Like {@link #pause}, for a step that reads. */
  void pauseOnShard(long heldBytes, Runnable rest) {
    rows.hold(heldBytes);
    context.later(() -> resume(heldBytes, rest));
  }

  private void resume(long heldBytes, Runnable rest) {
    if (context.clock().nanos() - deadlineNanos > 0) {
      failed(RequestFailure.readTimeout(context.parameters().consistency(), 0, 1, false));
      return;
    }
    try {
      context.work().requireWanted();
      rows.hold(-heldBytes);
      context.work().resetTimeSlice();
      rest.run();
    } catch (RuntimeException e) {
      failed(e);
    }
  }

  private void leaveShard(Runnable step) {
    postponed = new ArrayList<>();
    onReturn = null;
    context.offShard(
        () -> {
          step.run();
          Runnable next = Objects.requireNonNull(onReturn);
          return () -> returnToShard(next);
        },
        e -> returnToShard(() -> failed(e)));
  }

  private void returnToShard(Runnable next) {
    List<Runnable> answers = Objects.requireNonNull(postponed);
    postponed = null;
    answers.forEach(Runnable::run);
    next.run();
  }

  /** Takes the answer to an early read, as soon as the shard owns the execution. */
  void whenOnShard(Runnable take) {
    if (postponed == null) {
      take.run();
    } else {
      postponed.add(take);
    }
  }

  /**
   * Answers with the rows.
   *
   * @param nextPage the state with which the next page begins; null if there are no more rows
   */
  void finish(@Nullable PagingState nextPage) {
    isHeavy |= rows.hasMuchToSort();
    if (mustLeaveShard()) {
      pause(0, () -> finish(nextPage));
      return;
    }
    PagingState next = nearest == null ? nextPage : nearest.fillPage();
    answer(
        rows.response(knownMetadata, SealedPositions.closePagingState(next, plan, keys, context)));
  }

  boolean isDone() {
    return done;
  }

  void failed(RequestFailure failure) {
    answer(failure.response());
  }

  void failed(RuntimeException e) {
    if (context.work().isOffShard()) {
      onReturn = () -> failed(e);
    } else if (!(e instanceof Work.TooLong)) {
      Errors.answer(this::answer, e);
    } else if (!done) {
      done = true;
      rows.release();
      context.work().beginAgain(keyBytes);
      // In a later task, because the callers of this method still use the context.
      context.later(() -> startHeavy(plan, keys, context, deadlineNanos, knownMetadata, answer));
    }
  }

  private void answer(Response response) {
    if (done) {
      return; // a bug after the answer
    }
    if (context.work().isOffShard()) {
      onReturn = () -> answer(response);
      return;
    }
    done = true;
    rows.release();
    int skipped = cursor.source.tombstones();
    context.receiver().examined(cursor.examinedRows, cursor.filteredRows, skipped);
    PageTombstones tombstones = cursor.tombstones;
    if (tombstones != null) {
      tombstones.warn();
      if (keys.size() != 1) {
        tombstones.blame(cursor.examinedRows);
      }
    }
    answer.accept(response);
  }
}
