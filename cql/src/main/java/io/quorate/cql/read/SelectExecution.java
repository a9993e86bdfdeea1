package io.quorate.cql.read;

import io.quorate.coordinator.RequestFailure;
import io.quorate.cql.request.Errors;
import io.quorate.cql.request.ExecutionContext;
import io.quorate.cql.request.RequestException;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Response;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes one page of a SELECT. A {@link SelectCursor} reads partitions until the page is full,
 * the limit is reached, or no rows are left.
 *
 * <p>Owned by the shard that runs it. The coordinator may answer a read before the call returns.
 * {@link #advance} turns this recursion into a loop, so that a million partitions do not need a
 * million stack frames.
 */
final class SelectExecution {
  final SelectPlan plan;
  final ExecutionContext context;
  final long deadlineNanos;
  final SelectedRows rows;
  private final @Nullable Md5 knownMetadata;
  private final Consumer<Response> answer;
  private final SelectCursor cursor;
  private boolean running;
  private boolean again;
  private boolean done;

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
      execution = new SelectExecution(plan, keys, context, deadlineNanos, knownMetadata, answer);
    } catch (RuntimeException e) {
      Errors.answer(answer, e);
      return;
    }
    execution.advance();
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
    boolean isSorted = plan.orderedColumns() > 0 && keys.size() > 1;
    if (isSorted && context.parameters().pageSize() > 0) {
      throw RequestException.invalid(
          "Cannot page queries with both ORDER BY and a IN restriction on the partition key; you"
              + " must either remove the ORDER BY or the IN and sort client side, or disable paging"
              + " for this query");
    }
    this.rows = new SelectedRows(plan, context, isSorted);
    byte[] state = context.parameters().pagingState();
    PagingState last = state == null ? null : PagingState.decode(state);
    this.cursor = plan.isByKey() ? new KeyCursor(this, keys, last) : new RangeCursor(this, last);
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
        cursor.read();
      } catch (RuntimeException e) {
        failed(e);
      }
    } while (again && !done);
    running = false;
  }

  /**
   * Answers with the rows.
   *
   * @param nextPage the state with which the next page begins; null if there are no more rows
   */
  void finish(@Nullable PagingState nextPage) {
    answer(rows.response(knownMetadata, nextPage));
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
    if (deletedRows > 0) {
      context.receiver().skipped(deletedRows);
      context.guardrails().reportTombstones(deletedRows, plan.table(), context);
    }
    answer.accept(response);
  }
}
