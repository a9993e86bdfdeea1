package io.quorate.environment;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An immutable set in the natural order of its elements: the keys of a {@link PersistentMap}. */
@SuppressWarnings("JdkObsolete") // nobody needs the further methods of a NavigableSet
public final class PersistentSet<E extends Comparable<E>> extends AbstractSet<E>
    implements SortedSet<E> {
  private final PersistentMap<E, Boolean> map;

  private PersistentSet(PersistentMap<E, Boolean> map) {
    this.map = map;
  }

  /** Returns a set with the same elements; the argument itself if it is persistent. */
  public static <E extends Comparable<E>> PersistentSet<E> copyOf(Collection<E> elements) {
    return elements instanceof PersistentSet<E> persistent
        ? persistent
        : new PersistentSet<E>(PersistentMap.empty()).with(elements);
  }

  public PersistentSet<E> with(Collection<E> added) {
    PersistentMap<E, Boolean> more = map;
    for (E element : added) {
      more = more.with(element, true);
    }
    return new PersistentSet<>(more);
  }

  public PersistentSet<E> without(Collection<E> removed) {
    PersistentMap<E, Boolean> fewer = map;
    for (E element : removed) {
      fewer = fewer.without(element);
    }
    return new PersistentSet<>(fewer);
  }

  @Override
  public int size() {
    return map.size();
  }

  @Override
  public boolean contains(Object element) {
    return map.containsKey(element);
  }

  @Override
  public Iterator<E> iterator() {
    return map.keySet().iterator();
  }

  @Override
  public @Nullable Comparator<? super E> comparator() {
    return null;
  }

  @Override
  public E first() {
    return iterator().next();
  }

  // The other methods of a sorted set are rarely used, and take linear time.

  @Override
  public E last() {
    return treeSet().last();
  }

  @Override
  public SortedSet<E> subSet(E from, E to) {
    return treeSet().subSet(from, to);
  }

  @Override
  public SortedSet<E> headSet(E to) {
    return treeSet().headSet(to);
  }

  @Override
  public SortedSet<E> tailSet(E from) {
    return treeSet().tailSet(from);
  }

  private SortedSet<E> treeSet() {
    return Collections.unmodifiableSortedSet(new TreeSet<>(this));
  }
}
