package io.quorate.cql.read;

import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.cql.request.Errors;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Work;
import io.quorate.environment.Shard;
import io.quorate.metadata.Feature;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Response;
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
  private final Shard shard;
  private final @Nullable Md5 knownMetadata;
  private final Consumer<Response> answer;
  private SelectCursor cursor;
  private boolean running;
  private boolean again;
  private boolean done;

  /**
   * Reads a page and answers exactly once, also in case of an error.
   *
   * @param shard the calling shard
   * @param keys the result of {@link PartitionKey#all}; empty if the plan is not by key
   * @param knownMetadata the metadata id that the client knows, or null if it needs the metadata
   */
  static void start(
      Shard shard,
      SelectPlan plan,
      List<PartitionKey> keys,
      ExecutionContext context,
      long deadlineNanos,
      @Nullable Md5 knownMetadata,
      Consumer<Response> answer) {
    SelectExecution execution;
    try {
      context.work().resetTimeSlice();
      execution =
          new SelectExecution(shard, plan, keys, context, deadlineNanos, knownMetadata, answer);
    } catch (RuntimeException e) {
      Errors.answer(answer, e);
      return;
    }
    execution.advance();
  }

  private SelectExecution(
      Shard shard,
      SelectPlan plan,
      List<PartitionKey> keys,
      ExecutionContext context,
      long deadlineNanos,
      @Nullable Md5 knownMetadata,
      Consumer<Response> answer) {
    this.shard = shard;
    this.plan = plan;
    this.context = context;
    this.deadlineNanos = deadlineNanos;
    this.knownMetadata = knownMetadata;
    this.answer = answer;
    boolean isSorted = plan.orderedColumns() > 0 && keys.size() > 1;
    this.rows = new SelectedRows(plan, context, isSorted);
    byte[] state = context.parameters().pagingState();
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
            && context.parameters().causalContext() == null
            // A restored schema can bring an index before all nodes can search it.
            && context.coordinator().metadata().features().contains(Feature.VECTOR_SEARCH);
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
    if (running) {
      again = true;
      return;
    }
    running = true;
    do {
      again = false;
      try {
        // The time slice goes on during a read, because the read may run on this shard.
        context.work().examined(SLICE_BYTES * cursor.slices.size());
        if (context.work().isTimeSliceOver()) {
          pause(0, this::advance);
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

  /**
   * Lets the shard serve other requests, and then continues unless the request has timed out.
   *
   * @param heldBytes the size of the rows that were read, but not yet added to the page
   */
  void pause(long heldBytes, Runnable rest) {
    rows.hold(heldBytes);
    // The shard reads its sockets before it runs a timer, but not before it runs a task.
    shard.schedule(
        0,
        () -> {
          if (context.clock().nanos() - deadlineNanos > 0) {
            failed(RequestFailure.readTimeout(context.parameters().consistency(), 0, 1, false));
          } else {
            rows.hold(-heldBytes);
            context.work().resetTimeSlice();
            rest.run();
          }
        });
  }

  /**
   * Answers with the rows.
   *
   * @param nextPage the state with which the next page begins; null if there are no more rows
   */
  void finish(@Nullable PagingState nextPage) {
    PagingState next = nearest == null ? nextPage : nearest.fillPage();
    answer(rows.response(knownMetadata, next));
  }

  boolean isDone() {
    return done;
  }

  void failed(RequestFailure failure) {
    answer(failure.response());
  }

  void failed(RuntimeException e) {
    Errors.answer(this::answer, e);
  }

  private void answer(Response response) {
    if (done) {
      return; // a bug after the answer
    }
    done = true;
    rows.release();
    int deletedRows = cursor.source.deletedRows();
    context.receiver().examined(cursor.examinedRows, cursor.filteredRows, deletedRows);
    if (deletedRows > 0) {
      context.guardrails().reportTombstones(deletedRows, plan.table(), context);
    }
    answer.accept(response);
  }
}
