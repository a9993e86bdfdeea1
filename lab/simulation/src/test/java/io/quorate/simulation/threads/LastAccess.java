package io.quorate.simulation.threads;

import io.quorate.simulation.threads.WatchedThread.Moment;

/**
 * The history of a variable, as a list: the reads that no later read has followed, and then the
 * last write. Each plain field has a shadow field with its history. Immutable, so real threads can
 * replace a history without a lock. A lost update may hide a race, but cannot invent one.
 *
 * @param earlier null at the end of the list
 */
public record LastAccess(Moment moment, boolean isWrite, String place, LastAccess earlier) {

  /** Checks an access against a history, which may be null, and returns the new history. */
  static LastAccess add(LastAccess history, WatchedThread thread, boolean isWrite, String place) {
    if (history != null && history.moment == thread.now && (history.isWrite || !isWrite)) {
      return history;
    }
    LastAccess access =
        new LastAccess(thread.now, isWrite, place, isWrite ? null : keptBy(thread, history));
    for (LastAccess each = history; each != null; each = each.earlier) {
      if ((isWrite || each.isWrite) && !thread.isAfter(each.moment)) {
        thread.detector.suspect(each, access);
      }
    }
    return access;
  }

  /** Returns a history without the reads that happen before the present of a reader. */
  private static LastAccess keptBy(WatchedThread reader, LastAccess history) {
    if (history == null || history.isWrite) {
      return history;
    }
    LastAccess rest = keptBy(reader, history.earlier);
    if (reader.isAfter(history.moment)) {
      return rest;
    }
    return rest == history.earlier
        ? history
        : new LastAccess(history.moment, false, history.place, rest);
  }

  @Override
  public String toString() {
    return moment.thread().name() + (isWrite ? " writes " : " reads ") + place;
  }
}
