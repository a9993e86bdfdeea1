package io.quorate.metadata.repair;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The tables that have received much older timestamps than the others (rule A8). The {@link
 * RepairRounds} carry only one <em>common</em> least timestamp, and each of their values is the
 * minimum of some reports. So a comparison may depend on a report only if it begins at or before
 * the common timestamp of that report. Then it begins earlier in the tables that the report has
 * named.
 *
 * <p>Example: a report has the common timestamp 900, and names table T with 1. A comparison from
 * 800 on compares T from 1 on. A comparison from 1,000 on compares T from 1,000 on too.
 *
 * @param byTable in each list, both timestamps ascend
 */
public record BackdatedTables(SortedMap<UUID, List<Backdating>> byTable) {
  public static final BackdatedTables NONE = new BackdatedTables(new TreeMap<>());

  /** Bounds the metadata during a long absence. Merged entries only widen a comparison. */
  private static final int MAX_PER_TABLE = 4;

  /** The least timestamp of a table, and the common timestamp of the same report. */
  public record Backdating(long leastMicros, long commonMicros) {
    boolean covers(Backdating other) {
      return leastMicros <= other.leastMicros && commonMicros >= other.commonMicros;
    }
  }

  public BackdatedTables {
    byTable = Collections.unmodifiableSortedMap(new TreeMap<>(byTable));
  }

  /** Returns where the comparison of a table begins, given where that of the others does. */
  public long sinceMicros(UUID table, long commonMicros) {
    long since = commonMicros;
    for (Backdating each : byTable.getOrDefault(table, List.of())) {
      since = commonMicros <= each.commonMicros ? Math.min(since, each.leastMicros) : since;
    }
    return since;
  }

  /** Adds the tables of a report. */
  public BackdatedTables with(Map<UUID, Long> leastMicros, long commonMicros) {
    SortedMap<UUID, List<Backdating>> next = new TreeMap<>(byTable);
    leastMicros.forEach((table, least) ->
        next.put(
            table, with(next.getOrDefault(table, List.of()), new Backdating(least, commonMicros))));
    return new BackdatedTables(next);
  }

  private static List<Backdating> with(List<Backdating> known, Backdating added) {
    if (known.stream().anyMatch(each -> each.covers(added))) {
      return known;
    }
    List<Backdating> all = new ArrayList<>(known);
    all.removeIf(added::covers);
    all.add(added);
    all.sort(Comparator.comparingLong(Backdating::commonMicros));
    if (all.size() > MAX_PER_TABLE) {
      Backdating oldest = all.removeFirst();
      all.set(0, new Backdating(oldest.leastMicros, all.getFirst().commonMicros));
    }
    return List.copyOf(all);
  }

  /** Keeps the entries that comparisons from some common timestamp on can need. */
  public BackdatedTables neededFrom(long commonMicros, Predicate<UUID> exists) {
    SortedMap<UUID, List<Backdating>> next = new TreeMap<>(byTable);
    next.replaceAll(
        (_, all) -> all.stream().filter(each -> commonMicros <= each.commonMicros).toList());
    next.entrySet().removeIf(each -> each.getValue().isEmpty() || !exists.test(each.getKey()));
    return new BackdatedTables(next);
  }
}
