package io.quorate.sstable.snapshot;

import io.quorate.environment.ObjectStore;
import io.quorate.sstable.block.CompressionDictionary;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.row.ColumnMapping;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.strategy.CompactionSettings;
import io.quorate.sstable.strategy.DiskSpace;
import io.quorate.sstable.table.PartitionCopy;
import io.quorate.sstable.table.SSTableSeries;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Merges exported files into one sorted run. The replicas of a range have nearly the same rows, so
 * an import needs room for one copy, however many replicas the backup has.
 *
 * <p>The merge goes through the tokens in stages. A stage reads only the files of the nodes that
 * owned its tokens, because other nodes may have outdated rows there. Example with two replicas:
 *
 * <pre>
 * tokens    0        30        60       99
 * owners    |- A, B -| |- B, C -| |- C, A -|
 *
 * stage 1 merges the files of A and B up to 29, stage 2 those of B and C, and so on
 * </pre>
 *
 * <p>Consecutive stages form a {@link Share}. Several threads can write one share each.
 */
final class ImportMerge {
  /** The most files that a stage reads on average. Each needs a descriptor and a buffer. */
  private static final int MAX_WIDTH = 128;

  /** A stage with so few tokens is not cut further. One large partition may have all its rows. */
  private static final double LEAST_TOKENS = 0x1p48;

  /** The memory for reading one file. */
  private static final long SOURCE_BYTES = 512 << 10;

  private final TableFiles tableFiles;
  private final ObjectStore store;
  private final List<ImportedFile> files;
  private final Table table;

  /** Files are merged only if they agree in all of this. */
  private record Kind(UUID table, @Nullable ColumnMapping columns, long window) {}

  /**
   * @param copyBytes the estimated size of the largest replica within the tokens
   */
  private record Stage(TokenRange tokens, List<ImportedFile> files, long copyBytes) {}

  /** Reads the statistics of an exported file. */
  interface Statistics {
    SSTableStatistics of(ImportedFile file) throws IOException;
  }

  private ImportMerge(TableFiles tableFiles, ObjectStore store, List<ImportedFile> files) {
    this.tableFiles = tableFiles;
    this.store = store;
    this.files = files;
    this.table = files.getFirst().table();
  }

  /** Divides files into merges. A file stays alone if no other node has exported its rows. */
  static List<ImportMerge> plan(
      TableFiles tableFiles, ObjectStore store, List<ImportedFile> files, Statistics statistics)
      throws IOException {
    Map<Kind, List<ImportedFile>> byKind = new LinkedHashMap<>();
    for (ImportedFile file : files) {
      // A time window expires as a whole, so it must not get the rows of another one.
      CompactionSettings compaction = file.table().settings().compaction();
      long window =
          CompactionSettings.hasTimeWindows(compaction.options())
              ? compaction.strategy().windowOf(statistics.of(file).maxTimestampMicros())
              : 0;
      Kind kind = new Kind(file.table().id(), file.columns(), window);
      byKind.computeIfAbsent(kind, _ -> new ArrayList<>()).add(file);
    }
    return byKind.values().stream()
        .flatMap(ofKind -> divide(ofKind).stream())
        .map(some -> new ImportMerge(tableFiles, store, some))
        .toList();
  }

  /** If there are too many files, the largest ones are merged with each other. */
  private static List<List<ImportedFile>> divide(List<ImportedFile> files) {
    List<TokenRange> owned = ownedByEachHost(files);
    owned.sort(Comparator.comparingLong(TokenRange::first));
    boolean hasReplicas = false;
    for (int i = 1; i < owned.size(); i++) {
      hasReplicas |= owned.get(i).first() <= owned.get(i - 1).last();
    }
    double most = hasReplicas ? MAX_WIDTH * tokenCount(TokenRange.union(owned)) : 0;
    files.sort(Comparator.comparingLong(each -> -each.file().bytes()));
    List<List<ImportedFile>> merges = new ArrayList<>();
    double tokens = most;
    for (ImportedFile file : files) {
      if (tokens >= most) {
        merges.add(new ArrayList<>());
        tokens = 0;
      }
      merges.getLast().add(file);
      tokens += tokenCount(file.wanted());
    }
    return merges;
  }

  /** A node may have two sets of tokens; see {@link SnapshotCut}. */
  private static List<TokenRange> ownedByEachHost(List<ImportedFile> files) {
    return files.stream()
        .map(file -> Map.entry(file.host(), file.owned()))
        .distinct()
        .flatMap(ofHost -> ofHost.getValue().stream())
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static double tokenCount(List<TokenRange> ranges) {
    return ranges.stream().mapToDouble(range -> (double) range.last() - range.first() + 1).sum();
  }

  List<ImportedFile> files() {
    return files;
  }

  /** Divides the merge. A thread gets about four shares, so that all end at about the same time. */
  List<Share> shares() throws IOException {
    long fragmentBytes = tableFiles.space(table).fragmentBytes(0, false);
    List<Stage> stages = stages(fragmentBytes);
    int threads = tableFiles.parallelism().threads();
    long shareBytes = Long.MAX_VALUE;
    if (threads > 1) {
      long runBytes = copyBytesOf(stages);
      // A file that is merged with no other one has the other files beside it.
      shareBytes =
          Math.max(
              tableFiles.leastDividedBytes(runBytes),
              files.size() == 1 ? fragmentBytes / 4 : runBytes / threads / 4);
      stages = stages(Math.min(fragmentBytes, shareBytes));
    }
    SSTableSeries run = tableFiles.newRun(table, fragmentBytes);
    long fileBytes = files.stream().mapToLong(each -> each.file().bytes()).sum();
    List<Share> shares = new ArrayList<>();
    for (int next = 0; next < stages.size(); ) {
      int first = next;
      for (long bytes = 0; next < stages.size() && bytes <= shareBytes / 2; next++) {
        bytes += stages.get(next).copyBytes;
      }
      long progressBytes =
          fileBytes / stages.size() * (next - first) + (first == 0 ? fileBytes % stages.size() : 0);
      shares.add(new Share(stages.subList(first, next), run.another(), progressBytes));
    }
    return shares;
  }

  private static long copyBytesOf(List<Stage> stages) {
    return stages.stream().mapToLong(Stage::copyBytes).sum();
  }

  /** The stages for one thread. */
  final class Share {
    private final List<Stage> stages;
    private final SSTableSeries out;
    private final long progressBytes;

    private Share(List<Stage> stages, SSTableSeries out, long progressBytes) {
      this.stages = stages;
      this.out = out;
      this.progressBytes = progressBytes;
    }

    /** Estimates the size of the result. */
    long copyBytes() {
      return copyBytesOf(stages);
    }

    /** Returns how many such shares fit into memory. */
    int mostThreads() {
      int widest = stages.stream().mapToInt(stage -> stage.files.size()).max().orElseThrow();
      return tableFiles.parallelism().fitting(widest * SOURCE_BYTES);
    }

    /** Writes SSTables of the run. The caller adds them to the table. */
    List<SSTable> write(StorageTask task, CheckedCopy progress) throws IOException {
      try (Sources sources = new Sources()) {
        for (Stage stage : stages) {
          merge(stage, sources.of(stage), out, task);
          progress.advance(progressBytes / stages.size());
        }
        progress.advance(progressBytes % stages.size());
        return out.finish();
      } finally {
        out.abandon();
      }
    }

    private long measure(long fragmentBytes, StorageTask task) throws IOException {
      SSTableSeries trial = tableFiles.newRun(table, Long.MAX_VALUE);
      long bytes = 0;
      try (Sources sources = new Sources()) {
        for (Stage stage : stages) {
          merge(stage, sources.of(stage), trial, task);
          bytes += trial.openBytes() >= fragmentBytes ? discard(trial) : 0;
        }
        return bytes + discard(trial);
      } finally {
        trial.abandon();
      }
    }
  }

  /**
   * Returns the size of the run. Only a trial can tell how much the replicas differ, so each stage
   * is written and deleted again.
   */
  long measureBytes(StorageTask task) throws IOException {
    DiskSpace disk = tableFiles.space(table);
    long fragmentBytes = disk.fragmentBytes(0, false);
    List<Share> shares = shares();
    // A thread keeps up to two fragments, and half of the room stays free.
    long threads =
        shares.stream()
            .mapToLong(Share::mostThreads)
            .reduce(disk.freeBytes() / fragmentBytes / 4, Math::min);
    LongAdder written = new LongAdder();
    tableFiles
        .parallelism()
        .forEach(
            "imports", threads, shares, share -> written.add(share.measure(fragmentBytes, task)));
    // The trial lacks the dropped columns that a restore brings back later.
    boolean mayLackSome = files.getFirst().columns() != null;
    return Math.max(
        written.sum(), mayLackSome ? shares.stream().mapToLong(Share::copyBytes).sum() : 0);
  }

  private long discard(SSTableSeries out) throws IOException {
    List<SSTable> written = out.finish();
    long bytes = written.stream().mapToLong(SSTable::fileBytes).sum();
    tableFiles.discard(written);
    return bytes;
  }

  /** Cuts the tokens where their owners change, and so that a stage writes about one fragment. */
  private List<Stage> stages(long fragmentBytes) {
    NavigableSet<Long> ends = new TreeSet<>(List.of(Long.MAX_VALUE));
    for (TokenRange owned : ownedByEachHost(files)) {
      ends.add(owned.first() - 1); // the least token wraps round to the greatest
      ends.add(owned.last());
    }
    List<Stage> stages = new ArrayList<>();
    long first = Long.MIN_VALUE;
    for (long last : ends) {
      addStages(new TokenRange(first, last), files, fragmentBytes, stages);
      first = last + 1;
    }
    return stages;
  }

  private static void addStages(
      TokenRange tokens, List<ImportedFile> candidates, long fragmentBytes, List<Stage> stages) {
    List<ImportedFile> read = new ArrayList<>();
    Map<UUID, Long> bytesByHost = new HashMap<>();
    long copyBytes = 0;
    for (ImportedFile each : candidates) {
      List<TokenRange> span =
          List.of(new TokenRange(each.file().minToken(), each.file().maxToken()));
      List<TokenRange> common = TokenRange.intersection(span, List.of(tokens));
      if (!common.isEmpty() && TokenRange.anyContains(each.owned(), tokens.first())) {
        read.add(each);
        long bytes = (long) (each.file().bytes() * tokenCount(common) / tokenCount(span));
        copyBytes = Math.max(copyBytes, bytesByHost.merge(each.host(), bytes, Long::sum));
      }
    }
    if ((copyBytes > fragmentBytes || read.size() > 4 * MAX_WIDTH)
        && tokenCount(List.of(tokens)) > LEAST_TOKENS) {
      long middle = tokens.first() + ((tokens.last() - tokens.first()) >>> 1);
      addStages(new TokenRange(tokens.first(), middle), read, fragmentBytes, stages);
      addStages(new TokenRange(middle + 1, tokens.last()), read, fragmentBytes, stages);
    } else if (!read.isEmpty()) {
      stages.add(new Stage(tokens, read, copyBytes));
    }
  }

  private void merge(Stage stage, List<SSTable> sources, SSTableSeries out, StorageTask task)
      throws IOException {
    tableFiles.requireSpace(table, stage.copyBytes);
    for (SSTable source : sources) { // the largest comes first
      if (source.isStrong()) {
        CompressionDictionary dictionary = source.readDictionary();
        out.compressStrongly(() -> dictionary);
        break;
      }
    }
    Runnable pace = tableFiles.pacer().beginBlocking();
    List<EntryCursor> cursors =
        sources.stream().map(source -> source.scanCursor(_ -> pace.run())).toList();
    PartitionCopy copy = new PartitionCopy(cursors, out, _ -> true);
    copy.limitTo(stage.tokens);
    copy.convertRows(files.getFirst().columns());
    if (!copy.copy(task::isCancelled)) {
      task.failIfCancelled();
    }
  }

  /** The open files. A file stays open while one stage after the other reads it. */
  private final class Sources implements AutoCloseable {
    private final Map<String, SSTable> open = new LinkedHashMap<>();

    List<SSTable> of(Stage stage) throws IOException {
      Map<String, SSTable> earlier = new LinkedHashMap<>(open);
      open.clear();
      try {
        for (ImportedFile file : stage.files) {
          SSTable kept = earlier.remove(file.key());
          open.put(file.key(), kept != null ? kept : tableFiles.openElsewhere(store, file.key()));
        }
      } finally {
        tableFiles.release(List.copyOf(earlier.values()));
      }
      return List.copyOf(open.values());
    }

    @Override
    public void close() {
      tableFiles.release(List.copyOf(open.values()));
    }
  }
}
