package io.quorate.environment;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map in the natural order of its keys. {@link #with} and {@link #without} take
 * logarithmic time, because the new map shares all other entries with the old one. With a copy for
 * each change, the replay of 10,000 changes would take quadratic time.
 *
 * <p>It is a weight-balanced tree (Hirai and Yamamoto: Balancing weight-balanced trees, 2011).
 */
@SuppressWarnings("JdkObsolete") // nobody needs the further methods of a NavigableMap
public final class PersistentMap<K extends Comparable<K>, V> extends AbstractMap<K, V>
    implements SortedMap<K, V> {
  private final @Nullable Node<K, V> root;

  private static final class Node<K, V> extends SimpleImmutableEntry<K, V> {
    private static final long serialVersionUID = 1;

    final @Nullable Node<K, V> left;
    final @Nullable Node<K, V> right;
    final int size;

    Node(Entry<K, V> entry, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
      super(entry);
      this.left = left;
      this.right = right;
      this.size = size(left) + 1 + size(right);
    }
  }

  private PersistentMap(@Nullable Node<K, V> root) {
    this.root = root;
  }

  public static <K extends Comparable<K>, V> PersistentMap<K, V> empty() {
    return new PersistentMap<>(null);
  }

  /** Returns a map with the same entries; the argument itself if it is persistent. */
  public static <K extends Comparable<K>, V> PersistentMap<K, V> copyOf(Map<K, V> entries) {
    if (entries instanceof PersistentMap<K, V> persistent) {
      return persistent;
    }
    PersistentMap<K, V> copy = empty();
    for (Entry<K, V> entry : entries.entrySet()) {
      copy = copy.with(entry.getKey(), entry.getValue());
    }
    return copy;
  }

  /** Returns this map with a new or a replaced entry. */
  public PersistentMap<K, V> with(K key, V value) {
    return new PersistentMap<>(with(root, Map.entry(key, value)));
  }

  private Node<K, V> with(@Nullable Node<K, V> node, Entry<K, V> entry) {
    if (node == null) {
      return new Node<>(entry, null, null);
    }
    int order = entry.getKey().compareTo(node.getKey());
    if (order == 0) {
      return new Node<>(entry, node.left, node.right);
    }
    return order < 0
        ? balanced(node, with(node.left, entry), node.right)
        : balanced(node, node.left, with(node.right, entry));
  }

  public PersistentMap<K, V> without(K key) {
    return new PersistentMap<>(without(root, key));
  }

  private @Nullable Node<K, V> without(@Nullable Node<K, V> node, K key) {
    if (node == null) {
      return null;
    }
    int order = key.compareTo(node.getKey());
    if (order != 0) {
      return order < 0
          ? balanced(node, without(node.left, key), node.right)
          : balanced(node, node.left, without(node.right, key));
    }
    Node<K, V> next = node.right;
    if (next == null) {
      return node.left;
    }
    while (next.left != null) {
      next = next.left;
    }
    return balanced(next, node.left, without(node.right, next.getKey()));
  }

  /** Returns this map with other values. An entry whose new value is null is left out. */
  public PersistentMap<K, V> updated(BiFunction<K, V, @Nullable V> update) {
    PersistentMap<K, V> updated = empty();
    for (Entry<K, V> entry : entrySet()) {
      V value = update.apply(entry.getKey(), entry.getValue());
      if (value != null) {
        updated = updated.with(entry.getKey(), value);
      }
    }
    return updated;
  }

  /** Joins two subtrees that were in balance before one of them gained or lost an entry. */
  private Node<K, V> balanced(
      Entry<K, V> entry, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    if (right != null && weight(right) > 3 * weight(left)) {
      Node<K, V> inner = right.left;
      return inner == null || weight(inner) < 2 * weight(right.right)
          ? new Node<>(right, new Node<>(entry, left, inner), right.right)
          : new Node<>(
              inner,
              new Node<>(entry, left, inner.left),
              new Node<>(right, inner.right, right.right));
    }
    if (left != null && weight(left) > 3 * weight(right)) {
      Node<K, V> inner = left.right;
      return inner == null || weight(inner) < 2 * weight(left.left)
          ? new Node<>(left, left.left, new Node<>(entry, inner, right))
          : new Node<>(
              inner,
              new Node<>(left, left.left, inner.left),
              new Node<>(entry, inner.right, right));
    }
    return new Node<>(entry, left, right);
  }

  private static int weight(@Nullable Node<?, ?> node) {
    return size(node) + 1;
  }

  private static int size(@Nullable Node<?, ?> node) {
    return node == null ? 0 : node.size;
  }

  @Override
  public int size() {
    return size(root);
  }

  @Override
  @SuppressWarnings("unchecked") // as in TreeMap, another type causes a ClassCastException
  public @Nullable V get(Object key) {
    Node<K, V> node = root;
    while (node != null) {
      int order = ((K) key).compareTo(node.getKey());
      if (order == 0) {
        return node.getValue();
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return PersistentMap.this.size();
      }

      @Override
      public Iterator<Entry<K, V>> iterator() {
        return new InOrder();
      }
    };
  }

  private final class InOrder implements Iterator<Entry<K, V>> {
    /** The next entry, and its ancestors that come after it. */
    private final ArrayDeque<Node<K, V>> path = new ArrayDeque<>();

    InOrder() {
      descend(root);
    }

    private void descend(@Nullable Node<K, V> from) {
      for (Node<K, V> node = from; node != null; node = node.left) {
        path.push(node);
      }
    }

    @Override
    public boolean hasNext() {
      return !path.isEmpty();
    }

    @Override
    public Entry<K, V> next() {
      Node<K, V> next = path.pop();
      descend(next.right);
      return next;
    }
  }

  @Override
  public @Nullable Comparator<? super K> comparator() {
    return null;
  }

  // The other methods of a sorted map are rarely used, and take linear time.

  @Override
  public K firstKey() {
    return treeMap().firstKey();
  }

  @Override
  public K lastKey() {
    return treeMap().lastKey();
  }

  @Override
  public SortedMap<K, V> subMap(K from, K to) {
    return treeMap().subMap(from, to);
  }

  @Override
  public SortedMap<K, V> headMap(K to) {
    return treeMap().headMap(to);
  }

  @Override
  public SortedMap<K, V> tailMap(K from) {
    return treeMap().tailMap(from);
  }

  private SortedMap<K, V> treeMap() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(this));
  }
}
