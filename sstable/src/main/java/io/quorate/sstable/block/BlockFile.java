package io.quorate.sstable.block;

import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.sstable.row.Partitioner;
import java.nio.file.Path;

/**
 * The open file of an SSTable, together with its part of the block cache. Safe for concurrent use.
 */
public record BlockFile(
    Path path, StoredFile file, BlockCache.OfTable cached, Partitioner partitioner) {}
