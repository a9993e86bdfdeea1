package io.quorate.sstable.block;

import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.row.Partitioner;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The open file of an SSTable, together with its part of the block cache. Safe for concurrent use.
 *
 * @param dictionary null if the file has none
 */
public record BlockFile(
    Path path,
    StoredFile file,
    BlockCache.OfTable cached,
    Partitioner partitioner,
    @Nullable StoredDictionary dictionary) {

  /** See {@link StoredFile#forScans}. */
  public BlockFile forScans() {
    return new BlockFile(path, file.forScans(), cached, partitioner, dictionary);
  }
}
