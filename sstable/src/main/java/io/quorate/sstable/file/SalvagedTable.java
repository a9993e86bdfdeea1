package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.TokenRange;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The readable blocks of an SSTable whose filter, statistics, index or footer is damaged. If footer
 * and index are valid, they tell the positions of the blocks. Otherwise {@link BlockSearch} finds
 * them. Used by one background thread.
 */
public final class SalvagedTable implements Closeable {
  private final Path path;
  private final StoredFile file;
  private final Partitioner partitioner;
  private final TokenRange tokens;
  private final IntConsumer bytesRead;
  private final @Nullable BlockSearch search;
  private @Nullable SSTableIndex index;

  private SalvagedTable(
      Path path,
      StoredFile file,
      Partitioner partitioner,
      TokenRange tokens,
      IntConsumer bytesRead,
      @Nullable SSTableIndex index,
      @Nullable BlockSearch search) {
    this.path = path;
    this.file = file;
    this.partitioner = partitioner;
    this.tokens = tokens;
    this.bytesRead = bytesRead;
    this.index = index;
    this.search = search;
  }

  /**
   * @param tokens the tokens that the SSTable may have had
   */
  public static SalvagedTable open(
      FileSystem files,
      Path path,
      Partitioner partitioner,
      TokenRange tokens,
      IntConsumer bytesRead)
      throws IOException {
    StoredFile file = files.open(path, FileSystem.Mode.READ);
    try {
      long end = file.size();
      try {
        Sections sections = Sections.read(path, file);
        end = sections.extent(Sections.FILTER).position();
        byte[] index = sections.content(Sections.INDEX);
        return new SalvagedTable(
            path,
            file,
            partitioner,
            tokens,
            bytesRead,
            SSTableIndex.read(path, index, Arena.ofAuto()),
            null);
      } catch (CorruptFileException e) {
        BlockSearch search = new BlockSearch(path, file, end, partitioner, bytesRead);
        return new SalvagedTable(path, file, partitioner, tokens, bytesRead, null, search);
      }
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Searches for the blocks, if necessary; true when the search has ended. */
  public boolean findBlocks(BooleanSupplier pause) throws IOException {
    if (index != null || search == null) {
      return true;
    }
    if (!search.run(pause)) {
      return false;
    }
    index = search.blockCount() == 0 ? null : search.index();
    return true;
  }

  /**
   * A cursor over the readable blocks; null when there are none. Called after {@link #findBlocks}.
   *
   * @param lost collects the tokens of unreadable blocks
   */
  public @Nullable EntryCursor cursor(LostTokens lost) {
    SSTableIndex found = index;
    if (found == null) {
      lost.add(tokens);
      return null;
    }
    if (search != null && !search.isComplete()) {
      // The last partition found may have had rows in the next block.
      lost.add(new TokenRange(found.leastToken(found.blockCount() - 1), tokens.last()));
    }
    return new SSTableScan(
        found,
        new BlockStretch(path, file, found, bytesRead),
        partitioner,
        Long.MAX_VALUE,
        block ->
            lost.add(
                new TokenRange(
                    block == 0 ? tokens.first() : found.leastToken(block - 1),
                    found.leastToken(block))));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
