package io.quorate.sstable.table;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.FileSystem;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.sstable.block.BlockCache;
import io.quorate.sstable.commitlog.CommitLogReplay;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SalvagedTable;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;

/**
 * The directory with damaged files. They are kept until their readable parts were recovered.
 *
 * <pre>
 * quarantine/&lt;table id&gt;-&lt;n&gt;.sst            an SSTable that was put aside
 * quarantine/&lt;table id&gt;-&lt;n&gt;.sst.scrubbed   the same, with nothing left to be read
 * quarantine/&lt;table id&gt;-&lt;n&gt;.sst.writes     writes that could not be flushed
 * quarantine/&lt;segment&gt;…                    records of the commit log, see {@link CommitLogReplay}
 * </pre>
 *
 * <p>Safe for concurrent use.
 */
public final class Quarantine {
  private static final CheckedFile WRITES = new CheckedFile("a list of writes", 0x5157_5254, 1);

  private final FileSystem files;
  private final Path directory;
  private final BlockCache cache;
  private final Partitioner partitioner;

  /** The numbers in manifests that stand for files of writes, and not for damaged SSTables. */
  private final Set<Long> writes = ConcurrentHashMap.newKeySet();

  public Quarantine(FileSystem files, Path directory, BlockCache cache, Partitioner partitioner) {
    this.files = files;
    this.directory = directory;
    this.cache = cache;
    this.partitioner = partitioner;
  }

  public Path directory() {
    return directory;
  }

  /** The path of an SSTable in the quarantine. */
  public Path pathOf(Path damaged) {
    Path table = Objects.requireNonNull(damaged.getParent(), "a table has a directory");
    return directory.resolve(table.getFileName() + "-" + damaged.getFileName());
  }

  public boolean has(Path damaged) {
    return files.exists(pathOf(damaged));
  }

  /** Links a damaged file into the quarantine. */
  public void link(Path damaged) throws IOException {
    Path aside = pathOf(damaged);
    if (!files.exists(aside)) {
      files.createDirectories(directory); // an operator may have removed it with the old files
      files.link(damaged, aside);
      files.syncDirectory(directory);
    }
  }

  /** Opens a quarantined SSTable to recover its rows. */
  public SSTable open(Path aside, long number) throws IOException {
    return SSTable.open(files, aside, number, 0, cache, partitioner);
  }

  /** Opens a quarantined SSTable whose index, filter, statistics or footer is damaged. */
  public SalvagedTable openDamaged(Path aside, TokenRange tokens, IntConsumer bytesRead)
      throws IOException {
    return SalvagedTable.open(files, aside, partitioner, cache.dictionaries(), tokens, bytesRead);
  }

  /** Renames a file whose readable rows were recovered. */
  public void markScrubbed(Path aside) throws IOException {
    files.rename(aside, aside.resolveSibling(aside.getFileName() + ".scrubbed"));
    files.syncDirectory(directory);
  }

  // ---- writes that were set aside ----

  /** The path of the writes that have the number of an SSTable. */
  public Path pathOfWrites(Table table, long number) {
    return directory.resolve(pathOf(table.pathOf(number)).getFileName() + ".writes");
  }

  /**
   * Stores writes durably. The caller then lists their tokens in the manifest as quarantined.
   *
   * <pre>
   * body of a {@link CheckedFile} := (length uvarint | mutation)*
   * </pre>
   */
  public void addWrites(Table table, long number, List<Mutation> mutations) throws IOException {
    ByteWriter out = new ByteWriter(4 << 10);
    mutations.forEach(each -> out.putLengthPrefixed(each.bytes(), 0, each.bytes().length));
    WRITES.write(files, pathOfWrites(table, number), out.buffer());
    writes.add(number);
  }

  /** Reads and validates the writes of a file. */
  public List<Mutation> readWrites(Table table, long number) throws IOException {
    ByteReader in = ByteReader.of(WRITES.read(files, pathOfWrites(table, number)));
    List<Mutation> mutations = new ArrayList<>();
    while (in.hasRemaining()) {
      mutations.add(Mutation.parse(in.readBytes(in.readUvarint())));
    }
    return mutations;
  }

  /**
   * Looks for a file of writes, which an operator may have removed, and returns whether it exists.
   */
  public boolean findWrites(Table table, long number) {
    if (files.exists(pathOfWrites(table, number))) {
      writes.add(number);
    } else {
      writes.remove(number);
    }
    return hasWrites(number);
  }

  /** Returns whether a number stands for a file of writes. Does not block. */
  public boolean hasWrites(long number) {
    return writes.contains(number);
  }

  /** Returns the entries of a manifest that stand for files of writes. Does not block. */
  public List<TableManifest.Listed> writesOf(Table table) {
    return table.version().quarantined().stream()
        .filter(listed -> hasWrites(listed.number()))
        .toList();
  }

  /** Returns a version without the entries that stand for files of writes. Does not block. */
  public Version withoutWrites(Version version) {
    return version.quarantined().isEmpty() ? version : version.without(writes);
  }

  /** Deletes a file of writes that no manifest lists. */
  public void deleteWrites(Table table, long number) throws IOException {
    IrreversibleStep.QUARANTINED_WRITES.reached();
    writes.remove(number);
    files.delete(pathOfWrites(table, number));
    files.syncDirectory(directory); // otherwise a power loss leaves a file that nothing deletes
  }
}
