package io.quorate.cql.read;

import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.sstable.row.RangePosition;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The reads of a scan that examines many rows and returns few. The ring is divided into
 * <em>segments</em> of about one answer each, and the next few are read while the scan waits for
 * the current one. So several threads and nodes work for it at once.
 *
 * <p>The reads grow with the rows that the scan has passed, so a scan that ends early wastes
 * little. Nothing is kept for the next page, which has to see the writes that were acknowledged
 * before it began. Owned by its execution.
 */
final class ReadAhead {
  private static final int MAX_ROWS = 8 * SelectCursor.CHUNK_ROWS;
  private static final int MAX_SEGMENTS_AHEAD = 3;

  /** After a larger answer, nothing is read ahead, and reads get smaller. */
  private static final int SMALL_ANSWER_BYTES = 128 << 10;

  /** Early answers leave this much memory to the answer that the scan works on. */
  private static final int RESERVE_BYTES = 2 * SMALL_ANSWER_BYTES;

  /** The part of a full answer that a segment should have, so that most need only one read. */
  private static final double FILL = 0.8;

  private static final double MAX_GROWTH = 4;

  private final SelectExecution execution;

  /** The segments that were begun early, in the order of the ring and without gaps. */
  private final ArrayDeque<Segment> ahead = new ArrayDeque<>();

  private int reads;
  private int rowLimit = SelectCursor.CHUNK_ROWS;

  /** The number of tokens of the next segment; 0 while nothing is read ahead. */
  private double segmentTokens;

  ReadAhead(SelectExecution execution) {
    this.execution = execution;
  }

  /**
   * Reads the first rows of a range. Each call continues where the last answer has ended.
   *
   * @param rest its limit of rows is ignored
   */
  void read(RangeRead rest, Callback<RangeRows, RequestFailure> answer) {
    long first = rest.from().token();
    Segment current;
    if (ahead.isEmpty()) {
      current = begin(rest, rest.from(), lastOfSegment(first, rest));
    } else if (first < ahead.getFirst().read.from().token()) {
      current = begin(rest, rest.from(), ahead.getFirst().read.from().token() - 1);
    } else {
      current = ahead.removeFirst();
    }
    int wanted = segmentTokens == 0 ? 0 : Math.min(reads / 2, MAX_SEGMENTS_AHEAD);
    long last = (ahead.isEmpty() ? current : ahead.getLast()).read.lastToken();
    while (ahead.size() < wanted && last < rest.lastToken()) {
      ahead.add(begin(rest, RangePosition.startOf(last + 1), lastOfSegment(last + 1, rest)));
      last = ahead.getLast().read.lastToken();
    }
    current.passTo(
        Callback.of(rows -> answer.succeeded(received(current.read, rows, rest)), answer::failed));
  }

  private long lastOfSegment(long first, RangeRead rest) {
    long last = first + (long) segmentTokens;
    return segmentTokens == 0 || last < first ? rest.lastToken() : Math.min(last, rest.lastToken());
  }

  private Segment begin(RangeRead rest, RangePosition from, long lastToken) {
    Segment segment = new Segment(rest.within(from, lastToken, rowLimit));
    segment.start();
    return segment;
  }

  /** Sizes the next segments, and returns the rows with the position at which the scan goes on. */
  private RangeRows received(RangeRead read, RangeRows rows, RangeRead rest) {
    reads++;
    long bytes = rows.sizeBytes();
    long rowsThatFit = read.rowLimit() * (SMALL_ANSWER_BYTES / 2L) / Math.max(1, bytes);
    rowLimit = Math.clamp(Math.min(2L * rowLimit, rowsThatFit), SelectCursor.CHUNK_ROWS, MAX_ROWS);
    RangePosition next = rows.next();
    double tokens = (double) (next == null ? read.lastToken() : next.token()) - read.from().token();
    boolean endedEarly = next != null && rows.countedRows() < read.rowLimit();
    double growth = endedEarly ? FILL : FILL * rowLimit / Math.max(1, rows.countedRows());
    segmentTokens = bytes > SMALL_ANSWER_BYTES ? 0 : tokens * Math.min(growth, MAX_GROWTH);
    return next != null || read.lastToken() == rest.lastToken()
        ? rows
        : rows.withNext(RangePosition.startOf(read.lastToken() + 1));
  }

  /** One read, whose answer may arrive before the scan needs it. */
  private final class Segment implements Callback<RangeRows, RequestFailure> {
    final RangeRead read;
    private @Nullable Callback<RangeRows, RequestFailure> taker;
    private @Nullable RangeRows rows;
    private @Nullable RequestFailure failure;

    /** True if there was no memory to keep the answer. It is read again when it is needed. */
    private boolean isDropped;

    Segment(RangeRead read) {
      this.read = read;
    }

    void start() {
      execution.context.coordinator().readRange(read, execution.request(), this);
    }

    void passTo(Callback<RangeRows, RequestFailure> answer) {
      if (rows != null) {
        execution.rows.hold(-rows.sizeBytes());
        answer.succeeded(rows);
      } else if (failure != null) {
        answer.failed(failure);
      } else {
        taker = answer;
        if (isDropped) {
          start();
        }
      }
    }

    @Override
    public void succeeded(RangeRows result) {
      execution.whenOnShard(() -> take(result));
    }

    private void take(RangeRows result) {
      if (execution.isDone()) {
        return;
      }
      if (taker != null) {
        taker.succeeded(result);
      } else if (execution.rows.tryToHold(result.sizeBytes() + RESERVE_BYTES)) {
        execution.rows.hold(-RESERVE_BYTES);
        rows = result;
      } else {
        isDropped = true;
      }
    }

    @Override
    public void failed(RequestFailure result) {
      if (taker != null) {
        taker.failed(result);
      } else {
        failure = result;
      }
    }
  }
}
