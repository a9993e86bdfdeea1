package io.quorate.metadata.schema;

import java.util.Collection;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Immutable sorted collections whose next version shares all unchanged entries. With a copy for
 * each change of the metadata, the replay of 10,000 changes would take quadratic time.
 */
public final class Persistent {
  private Persistent() {}

  /** Returns a map with the same entries; the argument itself if it is persistent. */
  public static <K extends Comparable<K>, V> TreePMap<K, V> map(Map<K, V> entries) {
    return entries instanceof TreePMap<K, V> same ? same : TreePMap.from(entries);
  }

  /** Returns a set with the same elements; the argument itself if it is persistent. */
  public static <E extends Comparable<E>> TreePSet<E> set(Collection<E> elements) {
    return elements instanceof TreePSet<E> same ? same : TreePSet.from(elements);
  }

  /** Returns a map with other values. An entry whose new value is null is left out. */
  public static <K extends Comparable<K>, V, W> TreePMap<K, W> updated(
      Map<K, V> entries, BiFunction<K, V, @Nullable W> update) {
    TreePMap<K, W> updated = TreePMap.empty();
    for (Map.Entry<K, V> entry : entries.entrySet()) {
      W value = update.apply(entry.getKey(), entry.getValue());
      updated = value == null ? updated : updated.plus(entry.getKey(), value);
    }
    return updated;
  }
}
