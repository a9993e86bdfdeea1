package io.quorate.sstable.table;

import io.quorate.environment.FileSystem;
import io.quorate.sstable.commitlog.CommitLogReplay;
import io.quorate.sstable.file.BlockCache;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SalvagedTable;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.IntConsumer;

/**
 * The directory with damaged files. They are kept until their readable parts were recovered.
 *
 * <pre>
 * quarantine/&lt;table id&gt;-&lt;n&gt;.sst            an SSTable that was put aside
 * quarantine/&lt;table id&gt;-&lt;n&gt;.sst.scrubbed   the same, with nothing left to be read
 * quarantine/&lt;segment&gt;…                    records of the commit log, see {@link CommitLogReplay}
 * </pre>
 *
 * <p>Safe for concurrent use.
 */
public final class Quarantine {
  private final FileSystem files;
  private final Path directory;
  private final BlockCache cache;
  private final Partitioner partitioner;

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
    return SalvagedTable.open(files, aside, partitioner, tokens, bytesRead);
  }

  /** Renames a file whose readable rows were recovered. */
  public void markScrubbed(Path aside) throws IOException {
    files.rename(aside, aside.resolveSibling(aside.getFileName() + ".scrubbed"));
    files.syncDirectory(directory);
  }
}
