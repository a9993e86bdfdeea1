package io.quorate.cql.request;

import io.quorate.cql.functions.TimeUuids;
import java.util.UUID;

/**
 * Creates the identifiers of the elements that one request writes to lists. Their order is that of
 * the elements.
 *
 * <p>An ordinary statement uses the clock of its node. Conditional updates of a row are ordered, so
 * the elements that they add must have the same order, although nodes with different clocks may
 * decide them. So their identifiers are made of the timestamp of the update.
 *
 * <p>The elements of a new list have the same identifiers on each node. They are numbered for the
 * whole request. Example: a driver sends {@code l = [1, 2]} to node A, gets no answer, and sends it
 * to node B with the same timestamp. With the identifiers of two clocks, the list would be {@code
 * [1, 2, 1, 2]}.
 */
public abstract class ElementIds {
  private int newListCount;
  private boolean appendsNewLists;

  /** Returns an identifier above all earlier ones, for an element at the end. */
  public abstract UUID next();

  /** Returns an identifier below all earlier ones, for an element at the beginning. */
  public abstract UUID nextDescending();

  /**
   * Returns an identifier for the next element of a list that replaces the old one. It is between
   * those of all elements that are added later at the beginning and at the end.
   */
  public final UUID nextOfNewList() {
    return appendsNewLists ? next() : TimeUuids.at(0, newListCount++);
  }

  /**
   * Gives the elements of new lists the identifiers of appended ones, as Cassandra does. This is
   * for a batch that also changes single elements. Its deletion of the old list spares these, so
   * they must not get the identifier of a new element. Such a batch cannot be repeated safely
   * anyway.
   */
  public final void appendNewLists() {
    appendsNewLists = true;
  }

  /** Numbers the elements of new lists from the start, because the request is computed again. */
  final void restart() {
    newListCount = 0;
  }

  /** Returns the identifiers for a request that is not conditional. */
  static ElementIds of(TimeUuids clock) {
    return new ElementIds() {
      @Override
      public UUID next() {
        return clock.next();
      }

      @Override
      public UUID nextDescending() {
        return clock.nextDescending();
      }
    };
  }

  /**
   * Returns the identifiers for one conditional update.
   *
   * @param timestampMicros above those of all earlier updates of the lists that it writes
   */
  public static ElementIds of(long timestampMicros) {
    return new ElementIds() {
      private int count;

      @Override
      public UUID next() {
        return TimeUuids.at(timestampMicros, count++);
      }

      @Override
      public UUID nextDescending() {
        return TimeUuids.at(-timestampMicros, Integer.MAX_VALUE - count++);
      }
    };
  }
}
