package io.quorate.sstable.strategy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A group of SSTables whose token ranges overlap, directly or through others. They are in the order
 * of their first token.
 *
 * @param deepest the largest set of them that overlaps at one token
 */
record Overlap(List<CompactionCandidate> tables, List<CompactionCandidate> deepest) {

  /** Divides SSTables into groups. No two groups overlap. */
  static List<Overlap> find(List<CompactionCandidate> tables) {
    List<CompactionCandidate> sorted = new ArrayList<>(tables);
    sorted.sort(
        Comparator.comparingLong(CompactionCandidate::minToken)
            .thenComparingLong(CompactionCandidate::number));
    List<Overlap> found = new ArrayList<>();
    List<CompactionCandidate> group = new ArrayList<>();
    long lastToken = Long.MIN_VALUE;
    for (CompactionCandidate table : sorted) {
      if (!group.isEmpty() && table.minToken() > lastToken) {
        found.add(new Overlap(group, deepest(group)));
        group = new ArrayList<>();
        lastToken = Long.MIN_VALUE;
      }
      group.add(table);
      lastToken = Math.max(lastToken, table.maxToken());
    }
    if (!group.isEmpty()) {
      found.add(new Overlap(group, deepest(group)));
    }
    return found;
  }

  /** Returns the greatest number of SSTables that overlap at one token. */
  static int depth(List<CompactionCandidate> tables) {
    return find(tables).stream().mapToInt(group -> group.deepest().size()).max().orElse(0);
  }

  /** Returns the depth beyond a number of SSTables, or 0. */
  static int depthAbove(int allowed, List<CompactionCandidate> tables) {
    return Math.max(0, depth(tables) - allowed);
  }

  /** The SSTables that overlap one of {@link #deepest}, these included. */
  List<CompactionCandidate> nextToDeepest() {
    // All of them have a token in common, so their ranges together have no gap.
    long first = deepest.stream().mapToLong(CompactionCandidate::minToken).min().orElseThrow();
    long last = deepest.stream().mapToLong(CompactionCandidate::maxToken).max().orElseThrow();
    return tables.stream().filter(table -> table.overlaps(first, last)).toList();
  }

  /** The largest set that overlaps at one token. It is found at the first token of some SSTable. */
  private static List<CompactionCandidate> deepest(List<CompactionCandidate> sorted) {
    List<CompactionCandidate> deepest = List.of();
    List<CompactionCandidate> open = new ArrayList<>();
    for (CompactionCandidate table : sorted) {
      open.removeIf(before -> before.maxToken() < table.minToken());
      open.add(table);
      if (open.size() > deepest.size()) {
        deepest = List.copyOf(open);
      }
    }
    return deepest;
  }
}
