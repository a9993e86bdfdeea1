package io.quorate.metadata.schema;

import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries in which two versions of a map differ. The key of a changed value is on both sides.
 *
 * @param before the entries that were changed or removed
 * @param after the entries that were changed or added
 */
public record MapDifference<K, V>(SortedMap<K, V> before, SortedMap<K, V> after) {
  /** Compares two maps that are sorted by their keys. One walk is faster than a lookup of each. */
  public static <K extends Comparable<K>, V> MapDifference<K, V> of(
      Map<K, V> before, Map<K, V> after) {
    return of(before, after, Objects::equals);
  }

  /** As {@link #of(Map, Map)}, with another test for a value that has not changed. */
  public static <K extends Comparable<K>, V> MapDifference<K, V> of(
      Map<K, V> before, Map<K, V> after, BiPredicate<V, V> isUnchanged) {
    MapDifference<K, V> found = new MapDifference<>(new TreeMap<>(), new TreeMap<>());
    Iterator<Map.Entry<K, V>> earlier = before.entrySet().iterator();
    Iterator<Map.Entry<K, V>> later = after.entrySet().iterator();
    Map.Entry<K, V> old = next(earlier);
    Map.Entry<K, V> now = next(later);
    while (old != null || now != null) {
      int order = old == null ? 1 : now == null ? -1 : compare(old.getKey(), now.getKey());
      boolean isSame =
          old != null
              && now != null
              && order == 0
              && isUnchanged.test(old.getValue(), now.getValue());
      if (old != null && order <= 0) {
        if (!isSame) {
          found.before.put(old.getKey(), old.getValue());
        }
        old = next(earlier);
      }
      if (now != null && order >= 0) {
        if (!isSame) {
          found.after.put(now.getKey(), now.getValue());
        }
        now = next(later);
      }
    }
    return found;
  }

  /** Most keys are the same object, for which {@code equals} is much faster. */
  private static <K extends Comparable<K>> int compare(K one, K other) {
    return one.equals(other) ? 0 : one.compareTo(other);
  }

  private static <T> @Nullable T next(Iterator<T> entries) {
    return entries.hasNext() ? entries.next() : null;
  }
}
