package io.quorate.cassandra;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import org.apache.cassandra.io.sstable.format.SSTableReader;

/**
 * Keeps each file open once for all scans, and a few idle files for the next scan. So thousands of
 * files with different token ranges need few descriptors. Safe for concurrent use.
 */
final class OpenFiles {
  private static final int MAX_IDLE = 128;

  private final Map<DataFile, SSTableReader> open = new HashMap<>();
  private final Map<DataFile, Integer> users = new HashMap<>();
  private final SequencedSet<DataFile> idle = new LinkedHashSet<>();

  synchronized SSTableReader acquire(DataFile file) {
    SSTableReader reader = open.computeIfAbsent(file, DataFile::open);
    users.merge(file, 1, Integer::sum);
    idle.remove(file);
    return reader;
  }

  synchronized void release(DataFile file) {
    if (users.merge(file, -1, Integer::sum) == 0) {
      users.remove(file);
      idle.add(file);
      if (idle.size() > MAX_IDLE) {
        Objects.requireNonNull(open.remove(idle.removeFirst())).selfRef().release();
      }
    }
  }
}
