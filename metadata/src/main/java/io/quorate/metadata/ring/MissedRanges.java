package io.quorate.metadata.ring;

import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ranges that nodes have lost or gained while they were left out of a change of ownership. Such
 * a node is <em>behind</em>, until a change of the kind {@link Transition.Kind#CATCH_UP} has moved
 * these rows.
 *
 * <ul>
 *   <li>A node may have the only copy of writes at ONE in a range that it has <em>lost</em>. It may
 *       also answer reads at ONE there, as long as it is cut off. So requests that need all
 *       replicas of the range stay unavailable, as they were before the change.
 *   <li>A node lacks the rows of a range that it has <em>gained</em>. So it counts as down for this
 *       range.
 * </ul>
 *
 * <p>Immutable. Empty in a healthy cluster.
 */
public final class MissedRanges {
  public static final MissedRanges NONE = new MissedRanges(List.of());

  /**
   * One range of one node.
   *
   * @param isGained false if the node has lost the range
   */
  public record Missed(UUID hostId, String keyspace, TokenRange tokens, boolean isGained) {}

  private final List<Missed> all;

  // Requests look up the following.
  private final Map<String, List<Missed>> byKeyspace = new HashMap<>();
  private final SortedSet<UUID> nodes = new TreeSet<>();
  private final boolean hasGained;
  private final NavigableSet<Long> boundaries = new TreeSet<>();

  public MissedRanges(List<Missed> all) {
    this.all = List.copyOf(all);
    this.hasGained = all.stream().anyMatch(Missed::isGained);
    for (Missed missed : all) {
      byKeyspace.computeIfAbsent(missed.keyspace, name -> new ArrayList<>()).add(missed);
      nodes.add(missed.hostId);

      boundaries.add(missed.tokens.last());
      if (missed.tokens.first() != Long.MIN_VALUE) {
        boundaries.add(missed.tokens.first() - 1);
      }
    }
  }

  public List<Missed> all() {
    return all;
  }

  /** Returns whether no node is behind. */
  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** Returns the nodes that are behind. */
  public SortedSet<UUID> nodes() {
    return Collections.unmodifiableSortedSet(nodes);
  }

  /** Returns the nodes that have lost a token, and have not handed over its rows. */
  public List<UUID> lostBy(String keyspace, long token) {
    return nodesAt(keyspace, token, false);
  }

  /**
   * Returns the nodes that have gained a token, and have not fetched its rows. Each request asks.
   */
  public List<UUID> gainedBy(String keyspace, long token) {
    return hasGained ? nodesAt(keyspace, token, true) : List.of();
  }

  /** Returns the nodes that have gained some token in {@code ]after, last]}, which may wrap. */
  public Set<UUID> gainingIn(String keyspace, long after, long last) {
    Set<UUID> found = new TreeSet<>();
    for (Missed missed : byKeyspace.getOrDefault(keyspace, List.of())) {
      boolean endsLater = missed.tokens.last() > after;
      boolean beginsEarlier = missed.tokens.first() <= last;
      if (missed.isGained
          && (after < last ? endsLater && beginsEarlier : endsLater || beginsEarlier)) {
        found.add(missed.hostId);
      }
    }
    return found;
  }

  private List<UUID> nodesAt(String keyspace, long token, boolean isGained) {
    List<UUID> found = List.of();
    if (!all.isEmpty()) {
      for (Missed missed : byKeyspace.getOrDefault(keyspace, List.of())) {
        if (missed.isGained == isGained && missed.tokens.contains(token)) {
          found = Stream.concat(found.stream(), Stream.of(missed.hostId)).toList();
        }
      }
    }
    return found;
  }

  /** Returns whether the same nodes have missed the same ranges in two keyspaces. */
  boolean isSameIn(String keyspace, String other) {
    return byKeyspace.getOrDefault(keyspace, List.of()).stream()
        .map(each -> new Missed(each.hostId, other, each.tokens, each.isGained))
        .toList()
        .equals(byKeyspace.getOrDefault(other, List.of()));
  }

  /** Returns the last token, from {@code token} on, that the same nodes have lost and gained. */
  public long lastTokenOfRange(long token) {
    Long last = all.isEmpty() ? null : boundaries.ceiling(token);
    return last == null ? Long.MAX_VALUE : last;
  }

  /** Returns the remedy for a change that is refused because a node lacks rows. */
  public static String catchUpFirst(NodeInfo behind) {
    return behind.internode()
        + " has to catch up first, which it does when it is up and no other change runs";
  }

  MissedRanges withoutNodes(Set<UUID> hostIds) {
    return new MissedRanges(all.stream().filter(each -> !hostIds.contains(each.hostId)).toList());
  }

  /** Returns these ranges, and those of one keyspace once more under another name. */
  public MissedRanges withCopy(String from, String to) {
    Stream<Missed> copies =
        byKeyspace.getOrDefault(from, List.of()).stream()
            .map(each -> new Missed(each.hostId, to, each.tokens, each.isGained));
    return new MissedRanges(Stream.concat(all.stream(), copies).toList());
  }

  MissedRanges withoutKeyspace(String name) {
    return new MissedRanges(all.stream().filter(each -> !each.keyspace.equals(name)).toList());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof MissedRanges that && all.equals(that.all);
  }

  @Override
  public int hashCode() {
    return all.hashCode();
  }
}
