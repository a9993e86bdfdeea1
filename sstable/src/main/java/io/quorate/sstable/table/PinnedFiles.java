package io.quorate.sstable.table;

import io.quorate.sstable.file.SSTable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The SSTables to which snapshots have links. Their space stays in use when a compaction replaces
 * them. Safe for concurrent use.
 */
public final class PinnedFiles {
  /** The names of the files, by the name of their snapshot. They are unique on a node. */
  private final Map<String, Set<String>> snapshots = new ConcurrentHashMap<>();

  PinnedFiles() {}

  public void pin(String snapshot, Collection<String> fileNames) {
    snapshots.computeIfAbsent(snapshot, name -> ConcurrentHashMap.newKeySet()).addAll(fileNames);
  }

  /** Forgets a snapshot. Returns whether it was known. */
  public boolean unpin(String snapshot) {
    return snapshots.remove(snapshot) != null;
  }

  public boolean contains(SSTable sstable) {
    return snapshots.values().stream().anyMatch(names -> names.contains(sstable.fileName()));
  }

  /** Returns the size of the pinned ones among some SSTables. */
  public long bytesOf(List<SSTable> sstables) {
    return sstables.stream().filter(this::contains).mapToLong(SSTable::fileBytes).sum();
  }
}
