package io.quorate.sstable.strategy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A sorted run: SSTables that were written together, and whose tokens do not overlap. Strategies
 * count it as one SSTable. Otherwise they would merge its fragments with each other for ever.
 *
 * @param number the {@link CompactionCandidate#run} of the fragments
 */
record Run(long number, List<CompactionCandidate> fragments) {

  /** Returns the runs of the SSTables that are not busy, in the order of these SSTables. */
  static List<Run> of(List<CompactionCandidate> tables) {
    Map<Long, Run> runs = new LinkedHashMap<>();
    for (CompactionCandidate table : tables) {
      if (!table.busy()) {
        runs.computeIfAbsent(table.run(), run -> new Run(run, new ArrayList<>()))
            .fragments
            .add(table);
      }
    }
    return List.copyOf(runs.values());
  }

  /** Returns the SSTables of the first runs of a list. */
  static List<CompactionCandidate> first(int count, List<Run> runs) {
    return runs.stream().limit(count).flatMap(run -> run.fragments.stream()).toList();
  }

  /** Describes the run as one SSTable, with the size and the tokens of all fragments. */
  CompactionCandidate asOne() {
    long first = fragments.stream().mapToLong(CompactionCandidate::minToken).min().orElseThrow();
    long last = fragments.stream().mapToLong(CompactionCandidate::maxToken).max().orElseThrow();
    return new CompactionCandidate(number, number, bytes(), first, last, 0, 0, 0, false);
  }

  long bytes() {
    long bytes = 0;
    for (CompactionCandidate fragment : fragments) {
      bytes += fragment.bytes();
    }
    return bytes;
  }
}
