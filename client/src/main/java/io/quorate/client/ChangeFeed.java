package io.quorate.client;

import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of the change feed of a table, from {@link Session#changes}. It keeps a copy of the
 * table up to date:
 *
 * <pre>{@code
 * ChangeFeed feed = session.changes("SELECT * FROM shop.orders").after(storedCursor);
 * while (true) {
 *   FeedPage page = feed.next();
 *   page.changes().forEach(copy::apply);
 *   store(page.cursor());
 * }
 * }</pre>
 *
 * <p>Store the cursor of a page after its changes. Do so also for a page without changes: the first
 * page never has any, and a cursor expires if it is not replaced. Pages are requested only from the
 * local data centre of the session.
 *
 * <p>Not thread-safe. It needs no closing, because the server keeps nothing for a consumer.
 */
public final class ChangeFeed {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** An empty page is incomplete while the scan skips deleted rows, or too many nodes are late. */
  private static final long EMPTY_PAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The pause after errors doubles this often, to about a second. */
  private static final int MAX_DOUBLINGS = 7;

  /** A node may work on a page for its whole {@code range_request_timeout_ms}. */
  private static final Duration LEAST_TIMEOUT = Duration.ofSeconds(30);

  private static final Set<ErrorCode> TRANSIENT =
      EnumSet.of(
          ErrorCode.SERVER_ERROR,
          ErrorCode.UNAVAILABLE,
          ErrorCode.OVERLOADED,
          ErrorCode.IS_BOOTSTRAPPING,
          ErrorCode.READ_TIMEOUT,
          ErrorCode.READ_FAILURE,
          ErrorCode.WRITE_TIMEOUT,
          ErrorCode.WRITE_FAILURE);

  private final Session session;
  private final String select;
  private final @Nullable String keyspace;
  private byte @Nullable [] cursor;
  private boolean isFromNow;
  private int partIndex;
  private int partCount = 1;
  private int pageSize = 1_000;
  private Consumer<RuntimeException> onRetry = error -> {};

  private @Nullable FeedColumns columns;
  private long dueNanos = System.nanoTime();
  private int failures;

  ChangeFeed(Session session, String select) {
    this.session = session;
    this.keyspace = session.keyspace();
    this.select = select.replaceFirst(";\\s*$", "");
  }

  /**
   * Continues after a page.
   *
   * @param cursor that of {@link FeedPage#cursor}. Null begins a new copy, with all existing rows
   */
  public ChangeFeed after(byte @Nullable [] cursor) {
    if (cursor == null) {
      columns = null; // the table may have been created again, with another primary key
    }
    this.cursor = cursor == null ? null : cursor.clone();
    return this;
  }

  /** Leaves out the existing rows if there is no cursor. */
  public ChangeFeed fromNow() {
    isFromNow = true;
    return this;
  }

  /**
   * Follows one of several equal parts of the table's tokens. Each part has a cursor of its own. A
   * part can take over the cursor of a part that contains it: parts 2 and 3 of 4 that of part 1 of
   * 2. The statement must have no {@code WHERE}.
   *
   * @param index from 0 to {@code count - 1}
   */
  public ChangeFeed part(int index, int count) {
    if (index < 0 || index >= count) {
      throw new IllegalArgumentException(
          "there is no part " + index + " of " + count + ": parts are numbered from 0");
    }
    partIndex = index;
    partCount = count;
    return this;
  }

  /** Sets the number of changes after which a page ends. The default is 1,000. */
  public ChangeFeed pageSize(int changes) {
    if (changes < 1) {
      throw new IllegalArgumentException("the page size must be at least 1, not " + changes);
    }
    pageSize = changes;
    return this;
  }

  /** Sets the listener for errors after which a page is requested again. It may throw them. */
  public ChangeFeed onRetry(Consumer<RuntimeException> listener) {
    onRetry = listener;
    return this;
  }

  /**
   * Waits for the next page, which may have no changes. A consumer that has caught up gets a page
   * every 100 ms. After a {@linkplain #isTransient transient} error, the page is requested again
   * until it arrives.
   *
   * @throws InvalidCursorException if changes may be lost
   * @throws ServerException if the cluster refuses the statement
   * @throws ConnectionException if the session is closed
   */
  public FeedPage next() throws InterruptedException {
    while (true) {
      TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      FeedPage page = poll();
      if (page != null) {
        return page;
      }
    }
  }

  /**
   * Like {@link #next}, with at most one attempt and no backoff. So one thread can follow several
   * feeds.
   *
   * @return null if the next page is not due yet, or after a transient error
   */
  public @Nullable FeedPage poll() {
    long beginNanos = System.nanoTime();
    if (beginNanos - dueNanos < 0) {
      return null;
    }
    FeedPage page;
    try {
      page = read();
    } catch (ServerException | ConnectionException e) {
      failed(e);
      return null;
    }
    long emptyNanos = page.changes().isEmpty() ? EMPTY_PAGE_NANOS : 0;
    dueNanos = beginNanos + (page.isComplete() ? POLL_NANOS : emptyNanos);
    failures = 0;
    after(page.cursor());
    return page;
  }

  private void failed(RuntimeException error) {
    if (error instanceof ServerException refused
        && refused.details() == ErrorDetails.Reason.INVALID_CURSOR) {
      throw new InvalidCursorException(error);
    } else if (!isTransient(error) || session.cluster().isClosed()) {
      throw error;
    } else if (!Thread.currentThread().isInterrupted()) {
      onRetry.accept(error);
      dueNanos = System.nanoTime() + RetryBackoff.delayNanos(failures);
      failures = Math.min(failures + 1, MAX_DOUBLINGS);
    }
  }

  /** Returns whether an error says that nodes are down, late or overloaded. */
  public static boolean isTransient(Throwable error) {
    return error instanceof ConnectionException
        || (error instanceof ServerException refused && TRANSIENT.contains(refused.code()));
  }

  /**
   * Returns the key of a row, with which it is found in a copy.
   *
   * @param values of the partition key and then of the clustering columns. The partition key alone
   *     is the key of the static row
   */
  public PrimaryKey key(Object... values) {
    return columns().key(session.config().codecs(), values);
  }

  private FeedColumns columns() {
    if (columns == null) {
      columns = FeedColumns.read(session, session.prepare(select, keyspace).result().columns());
    }
    return columns;
  }

  private FeedPage read() {
    Duration usual = session.config().requestTimeout();
    ResultPage result =
        session.execute(
            statement()
                .withConsistency(ConsistencyLevel.LOCAL_QUORUM)
                .inLocalDatacenter()
                .inKeyspace(keyspace)
                .withTimeout(usual.compareTo(LEAST_TIMEOUT) > 0 ? usual : LEAST_TIMEOUT));
    List<ColumnSpec> selected = FeedColumns.selected(result.columns());
    if (columns == null || !columns.selected().equals(selected)) {
      columns = FeedColumns.read(session, selected);
    }
    List<Row> rows = result.rows();
    List<Change> changes = new ArrayList<>(rows.size());
    for (Row row : rows.subList(0, rows.size() - 1)) {
      changes.add(columns.change(row));
    }
    Row end = rows.get(rows.size() - 1);
    byte[] next = Objects.requireNonNull(end.bytes(1 + selected.size()));
    return new FeedPage(changes, next, end.getBoolean("[complete]"));
  }

  private Statement statement() {
    String tokens =
        partCount == 1
            ? ""
            : " WHERE %1$s >= %2$s AND %1$s <= %3$s"
                .formatted(columns().token(), firstToken(partIndex), firstToken(partIndex + 1) - 1);
    // The statement may end with a comment.
    String text = select + "\n" + tokens + " CHANGES AFTER ";
    return cursor == null
        ? Statement.of(text + (isFromNow ? "NOW" : "null") + " LIMIT " + pageSize)
        : Statement.of(text + "? LIMIT " + pageSize, (Object) cursor);
  }

  /** After the last part, the tokens wrap around. */
  private long firstToken(int index) {
    BigInteger before = BigInteger.valueOf(index).shiftLeft(Long.SIZE);
    return Long.MIN_VALUE + before.divide(BigInteger.valueOf(partCount)).longValue();
  }
}
