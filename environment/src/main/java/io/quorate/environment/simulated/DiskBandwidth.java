package io.quorate.environment.simulated;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The bandwidth of a simulated disk. The threads that use it at the same time get equal shares.
 *
 * <p>A task runs in one event, so a transfer learns its end before the later ones are known. A
 * thread therefore pays with its next transfer for the time that these have taken from it.
 */
final class DiskBandwidth {
  /** A thread that has not used the disk for so long is forgotten, with its debt. */
  private static final long IDLE_NANOS = 50_000_000;

  private final long bytesPerSecond;
  private final Map<Object, User> users = new LinkedHashMap<>();

  private static final class User {
    /** The ends of the times in which the thread uses the disk, by their beginnings. */
    final TreeMap<Long, Long> busyNanos = new TreeMap<>();

    long lastEndNanos;
    long debtNanos;

    /** Returns the end of the transfer that runs at a time; at most that time if there is none. */
    long endAt(long nanos) {
      Map.Entry<Long, Long> begun = busyNanos.floorEntry(nanos);
      return begun == null ? nanos : begun.getValue();
    }

    void add(long nowNanos, long beginNanos, long endNanos) {
      if (lastEndNanos < nowNanos) {
        busyNanos.clear();
      }
      boolean continues = !busyNanos.isEmpty() && busyNanos.lastEntry().getValue() == beginNanos;
      busyNanos.put(continues ? busyNanos.lastKey() : beginNanos, endNanos);
      lastEndNanos = endNanos;
    }
  }

  DiskBandwidth(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * Returns the duration of a read or a write.
   *
   * @param beginNanos the time of its thread, which may have waited for the disk since now
   */
  long transferNanos(Object thread, int bytes, long nowNanos, long beginNanos) {
    users.values().removeIf(each -> nowNanos - each.lastEndNanos > IDLE_NANOS);
    User user = users.computeIfAbsent(thread, _ -> new User());
    List<User> rivals = new ArrayList<>(users.values());
    rivals.removeIf(each -> each.equals(user) || each.endAt(beginNanos) <= beginNanos);
    rivals.sort(Comparator.comparingLong(each -> each.endAt(beginNanos)));
    long leftNanos = user.debtNanos + bytes * 1_000_000_000L / bytesPerSecond;
    user.debtNanos = 0;
    long atNanos = beginNanos;
    for (; !rivals.isEmpty() && leftNanos > 0; rivals.removeFirst()) {
      int threads = rivals.size() + 1;
      long ownNanos =
          Math.min(leftNanos, (rivals.getFirst().endAt(beginNanos) - atNanos) / threads);
      rivals.forEach(each -> each.debtNanos += ownNanos / (threads - 1));
      leftNanos -= ownNanos;
      atNanos += ownNanos * threads;
    }
    user.add(nowNanos, beginNanos, atNanos + leftNanos);
    return atNanos + leftNanos - beginNanos;
  }
}
