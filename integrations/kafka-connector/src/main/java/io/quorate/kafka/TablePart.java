package io.quorate.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A part of a table's tokens, with an offset of its own. The parts form a binary tree. A part can
 * take over the cursor of a larger one, but two cursors cannot be joined. So a table is divided
 * further when {@code tasks.max} rises, and keeps its parts when it falls:
 *
 * <pre>
 * tasks.max   task 0      task 1
 * 1           0/1
 * 2           0/2         1/2       both begin with the cursor of 0/1
 * 1           0/2, 1/2
 * </pre>
 *
 * @param table as {@code keyspace.table}
 * @param count a power of two
 */
record TablePart(String table, int index, int count) {
  static final int MAX_COUNT = 64;

  /** Returns the share of one task. The shares of all tasks have each token once. */
  static List<TablePart> ofTask(List<String> tables, int task, int tasks) {
    int count = Integer.highestOneBit(2 * tasks - 1);
    List<TablePart> parts = new ArrayList<>();
    for (int number = task; number < tables.size() * count; number += tasks) {
      parts.add(new TablePart(tables.get(number / count), number % count, count));
    }
    return parts;
  }

  /** Returns each part that a table can have. Connect cannot list the stored offsets. */
  static List<TablePart> all(String table) {
    List<TablePart> parts = new ArrayList<>();
    for (int count = 1; count <= MAX_COUNT; count *= 2) {
      for (int index = 0; index < count; index++) {
        parts.add(new TablePart(table, index, count));
      }
    }
    return parts;
  }

  /** Divides this part as far as it was divided before. */
  Stream<TablePart> divided(Set<TablePart> stored) {
    if (stored.stream().noneMatch(this::hasInside)) {
      return Stream.of(this);
    }
    return Stream.of(2 * index, 2 * index + 1)
        .flatMap(half -> new TablePart(table, half, 2 * count).divided(stored));
  }

  private boolean hasInside(TablePart other) {
    return other.count > count && other.index / (other.count / count) == index;
  }

  /** Returns the offset of this part, or else that of the smallest part that contains it. */
  <T> @Nullable T offset(Map<TablePart, T> stored) {
    T own = stored.get(this);
    return own != null || count == 1
        ? own
        : new TablePart(table, index / 2, count / 2).offset(stored);
  }

  boolean hasToken(long token) {
    int bits = Integer.numberOfTrailingZeros(count);
    return count == 1 || (token - Long.MIN_VALUE) >>> (Long.SIZE - bits) == index;
  }

  /**
   * Connect compares the bytes of this map, so it must not have several entries in any order.
   *
   * @param suffix empty for the first copy of the table
   */
  Map<String, String> sourcePartition(String suffix) {
    return Map.of("part", this + suffix);
  }

  @Override
  public String toString() {
    return table + " " + index + "/" + count;
  }
}
