package io.quorate.sstable.compaction;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.block.CompressionDictionary;
import io.quorate.sstable.block.StoredDictionary;
import io.quorate.sstable.file.LostTokens;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.file.SalvagedTable;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.PartitionCopy;
import io.quorate.sstable.table.SSTableSeries;
import io.quorate.sstable.table.StorageTask;
import io.quorate.sstable.table.Table;
import io.quorate.sstable.table.TableFiles;
import io.quorate.sstable.table.TableManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the readable rows of one SSTable. An SSTable without damage that was not quarantined
 * stays as it is. Otherwise its rows are written to a new one, and the tokens of the lost blocks
 * stay quarantined. Rows of these tokens are unsafe to read, because a lost block may have had a
 * deletion of their partition.
 */
final class ScrubJob extends CompactionJob {
  private final TableFiles files;
  private final long number;
  private final Path path;
  private final List<TokenRange> tokens;
  private final boolean quarantined;
  private final SSTableSeries out;
  private final LostTokens lost = new LostTokens();
  private @Nullable SSTable opened;

  /** Used instead of {@link #opened} when the damage is outside of the data blocks. */
  private @Nullable SalvagedTable salvaged;

  private @Nullable PartitionCopy copy;
  private @Nullable String finding;

  private ScrubJob(
      TableFiles files,
      Table table,
      List<SSTable> inputs,
      long number,
      Path path,
      List<TokenRange> tokens,
      StorageTask task) {
    super(table, inputs, task);
    this.files = files;
    this.number = number;
    this.path = path;
    this.tokens = tokens;
    this.quarantined = inputs.isEmpty();
    this.out = quarantined ? files.newTables(table) : files.newTables(table, inputs.getFirst());
  }

  static ScrubJob of(TableFiles files, Table table, SSTable sstable, StorageTask task) {
    return new ScrubJob(
        files,
        table,
        List.of(sstable),
        sstable.number(),
        sstable.path(),
        List.of(TokenRange.ALL),
        task);
  }

  /**
   * @param tokens the tokens of the SSTable that are missing, according to the manifest. Others
   *     were recovered before, and may have been deleted since
   */
  static ScrubJob ofQuarantined(
      TableFiles files,
      Table table,
      long number,
      Path aside,
      List<TokenRange> tokens,
      StorageTask task) {
    return new ScrubJob(files, table, List.of(), number, aside, tokens, task);
  }

  @Override
  List<Long> fileNumbers() {
    return List.of(number);
  }

  @Override
  boolean step(BooleanSupplier pause) throws IOException {
    PartitionCopy begun = copy;
    if (begun == null) {
      open();
      if (salvaged != null && !salvaged.findBlocks(pause)) {
        return false;
      }
      EntryCursor source = source();
      if (source == null) {
        if (!quarantined) {
          throw new CorruptFileException(path, "nothing can be read");
        }
        finding = path.getFileName() + ": nothing can be read";
        return true;
      }
      begun =
          new PartitionCopy(List.of(source), out, token -> TokenRange.anyContains(tokens, token));
      copy = begun;
    }
    return begun.copy(pause);
  }

  private void open() throws IOException {
    if (opened != null || salvaged != null) {
      return;
    }
    try {
      opened = quarantined ? files.quarantined().open(path, number) : inputs.getFirst();
      opened.verifySections();
      out.compressLike(opened);
    } catch (CorruptFileException e) {
      releaseOpened();
      salvaged = files.quarantined().openDamaged(path, span(), this::read);
      StoredDictionary dictionary = salvaged.dictionary();
      if (dictionary != null) {
        out.compressStrongly(() -> intact(dictionary));
      }
    }
  }

  /** Returns null if both copies are damaged. Blocks without a dictionary may still be read. */
  private static @Nullable CompressionDictionary intact(StoredDictionary dictionary)
      throws IOException {
    try {
      return dictionary.read();
    } catch (CorruptFileException e) {
      return null;
    }
  }

  /** Returns the tokens from the first to the last one that the SSTable may have. */
  private TokenRange span() {
    if (!quarantined) {
      SSTableStatistics statistics = inputs.getFirst().statistics();
      return new TokenRange(statistics.minToken(), statistics.maxToken());
    }
    long first = tokens.stream().mapToLong(TokenRange::first).min().orElse(Long.MIN_VALUE);
    long last = tokens.stream().mapToLong(TokenRange::last).max().orElse(Long.MAX_VALUE);
    return new TokenRange(first, last);
  }

  private @Nullable EntryCursor source() throws IOException {
    if (opened != null) {
      return opened.salvageCursor(this::read, lost);
    }
    return salvaged == null ? null : salvaged.cursor(lost);
  }

  @Override
  void complete() throws IOException {
    if (copy == null) {
      return;
    }
    if (!quarantined && salvaged == null && lost.blocks() == 0) {
      out.abandon();
      return;
    }
    List<SSTable> added = out.finish();
    List<TableManifest.Listed> aside = new ArrayList<>();
    for (TokenRange range : lost.ranges()) {
      aside.add(new TableManifest.Listed(number, range.first(), range.last(), 0, true));
    }
    if (!quarantined) {
      files.quarantined().link(path);
    }
    if (table.salvage(generation, quarantined ? null : inputs.getFirst(), number, added, aside)) {
      writtenBytes = added.stream().mapToLong(SSTable::fileBytes).sum();
      finding =
          path.getFileName()
              + ": "
              + (lost.blocks() == 0
                  ? "all was read"
                  : (lost.blocks() == 1 ? "1 block is" : lost.blocks() + " blocks are")
                      + " lost, with tokens in "
                      + lost.ranges());
      files.retire(inputs);
      files.quarantined().markScrubbed(files.quarantined().pathOf(table.pathOf(number)));
    } else {
      files.discard(added);
    }
  }

  @Override
  void abandon() throws IOException {
    out.abandon();
    releaseOpened();
    if (salvaged != null) {
      salvaged.close();
    }
  }

  private void releaseOpened() throws IOException {
    SSTable open = opened;
    opened = null;
    if (quarantined && open != null) {
      open.release();
    }
  }

  @Override
  @Nullable String finding() {
    return finding;
  }

  @Override
  boolean isUrgent() {
    return quarantined;
  }
}
