package io.quorate.cql.request;

import io.quorate.cql.functions.TimeUuids;
import io.quorate.environment.TimeUuid;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.types.ByteSink;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the identifiers of the elements that one request writes to lists. Their order is that of
 * the elements.
 *
 * <p>Elements that a request adds share one time, and differ by a number. So their order among the
 * elements of other requests does not depend on how many there are. An ordinary statement takes
 * that time from the cluster clock, whatever timestamp the client has given. A conditional update
 * does the same, unless its lists have later elements ({@code ElementTime}).
 *
 * <p>The identifiers of a new list depend only on its value and its timestamp. Example: a driver
 * sends {@code l = [1, 2]} to node A, gets no answer, and sends it to node B with the same
 * timestamp. With the identifiers of two clocks, the list would be {@code [1, 2, 1, 2]}. But two
 * different writes never share an identifier: the removal of an element of the old list would hit
 * the new list too.
 *
 * <pre>
 *   time       the timestamp, counted in steps of 100 ns: between 1970 and 1984
 *   low half   earlier assignments to it in the request u16 | (hash of the write + index) u48
 * </pre>
 */
public final class ElementIds {
  private static final long LAST_NEW_LIST_STEPS = 1L << 52;
  private static final int HASH_BITS = 48;
  private static final long LAST_LIST_NUMBER = 0xFFFF;

  /** A timeuuid compares the bytes of its low half as signed numbers. */
  private static final long SIGN_BITS = 0x8080808080808080L;

  private final Supplier<UUID> clock;

  /** The time of the added elements; null before the first one. */
  private @Nullable UUID time;

  private int addedCount;
  private boolean appendsNewLists;

  /** The number of assignments to each list; null before the first one. */
  private @Nullable Map<Object, Integer> assignments;

  private ElementIds(Supplier<UUID> clock) {
    this.clock = clock;
  }

  /** Returns an identifier above all earlier ones, for an element at the end. */
  public UUID next() {
    return TimeUuids.numbered(time(), addedCount++);
  }

  /** Returns an identifier below all earlier ones, for an element at the beginning. */
  public UUID nextDescending() {
    return TimeUuids.numbered(TimeUuids.mirrored(time()), Integer.MAX_VALUE - addedCount++);
  }

  private UUID time() {
    if (time == null) {
      time = clock.get();
    }
    return time;
  }

  /**
   * Returns the identifiers for a list that replaces the old one. They are between those of all
   * elements that are added at the beginning and at the end.
   *
   * @param place equal for the assignments to one column of one row
   */
  public Supplier<UUID> ofNewList(Object place, ValueSlot list, long timestampMicros) {
    if (appendsNewLists) {
      return this::next;
    }
    int number = countAssignment(place);
    ByteSink write = new ByteSink(20);
    write.writeLong(Murmur3.token(list.bytes, list.offset, list.length));
    write.writeLong(timestampMicros);
    write.writeInt(number);
    // The hash leaves one bit free, so that no index overflows.
    long hash = Murmur3.token(write.array(), 0, write.length()) >>> (Long.SIZE - HASH_BITS + 1);
    long steps = TimeUuid.EPOCH_STEPS + Math.clamp(timestampMicros, 1, LAST_NEW_LIST_STEPS);
    return new Supplier<>() {
      private long low = (Math.min(number, LAST_LIST_NUMBER) << HASH_BITS) | hash;

      @Override
      public UUID get() {
        return TimeUuid.of(steps, low++ ^ SIGN_BITS);
      }
    };
  }

  /** Returns the number of earlier assignments to a list. */
  private int countAssignment(Object place) {
    if (assignments == null) {
      assignments = new HashMap<>();
    }
    return assignments.merge(place, 1, Integer::sum) - 1;
  }

  /**
   * Gives the elements of new lists the identifiers of appended ones, as Cassandra does. This is
   * for a batch that also changes single elements. Its deletion of the old list spares these, so
   * all elements must be in the order of the statements. Such a batch cannot be repeated safely
   * anyway.
   */
  public void appendNewLists() {
    appendsNewLists = true;
  }

  /** Numbers the new lists from the start, because the request is computed again. */
  void restart() {
    assignments = null;
  }

  /** Returns the identifiers for a request that is not conditional. */
  static ElementIds of(TimeUuids clock) {
    return new ElementIds(clock::next);
  }

  /**
   * Returns the identifiers for one conditional update.
   *
   * @param micros above the times of the elements of the lists that it writes. At {@code
   *     LOCAL_SERIAL}, another data centre may use the same one
   */
  public static ElementIds of(long micros, TimeUuids node) {
    return new ElementIds(() -> node.ownAt(micros));
  }
}
