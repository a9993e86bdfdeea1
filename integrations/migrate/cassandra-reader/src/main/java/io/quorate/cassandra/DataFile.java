package io.quorate.cassandra;

import java.io.IOError;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.cassandra.db.SerializationHeader;
import org.apache.cassandra.dht.Murmur3Partitioner;
import org.apache.cassandra.io.sstable.Component;
import org.apache.cassandra.io.sstable.Descriptor;
import org.apache.cassandra.io.sstable.format.SSTableFormat;
import org.apache.cassandra.io.sstable.format.SSTableReader;
import org.apache.cassandra.io.sstable.format.StatsComponent;
import org.apache.cassandra.io.sstable.format.big.BigFormat;
import org.apache.cassandra.io.sstable.format.big.IndexSummaryComponent;
import org.apache.cassandra.io.sstable.metadata.MetadataType;
import org.apache.cassandra.io.util.File;
import org.apache.cassandra.io.util.FileInputStreamPlus;
import org.apache.cassandra.schema.TableMetadata;
import org.apache.cassandra.schema.TableMetadataRef;

/** One SSTable. The parent process has checked that it is complete. Immutable. */
final class DataFile {
  private final Header header;
  private final TableMetadataRef schema;
  private final boolean isNew;

  /** The part of the file's statistics that is needed to choose its schema, and its origin. */
  record Header(
      String path,
      Descriptor descriptor,
      SerializationHeader.Component columns,
      long oldestMicros,
      Optional<String> writer) {
    boolean isBefore4() {
      return descriptor.version.version.startsWith("m");
    }
  }

  /**
   * @param isNew false if an earlier run has copied the file
   */
  DataFile(Header header, TableMetadata.Builder schema, boolean isNew) {
    this.header = header;
    this.isNew = isNew;
    // Cassandra deletes a summary that it cannot load, for example with another index interval.
    // The source must stay as it is, so the summary is tried first.
    File summary = header.descriptor().fileFor(BigFormat.Components.SUMMARY);
    try {
      if (summary.exists()) {
        try (FileInputStreamPlus in = summary.newInputStream()) {
          schema.minIndexInterval(in.readInt()).maxIndexInterval(Integer.MAX_VALUE);
        }
        IndexSummaryComponent.load(summary, schema.build()).indexSummary.close();
      }
    } catch (IOException | RuntimeException | AssertionError | OutOfMemoryError e) {
      throw Unreadable.damaged(summary, e);
    }
    this.schema = TableMetadataRef.forOfflineTools(schema.build());
  }

  static Header readHeader(String path) {
    Descriptor descriptor;
    try {
      descriptor = Descriptor.fromFileWithComponent(new File(path), "source", "source").left;
    } catch (IllegalArgumentException _) {
      throw new Unreadable(
          path
              + " has an unknown format. Files of Cassandra 3.0 to 5.0 can be read; for others, use --from without --files");
    }
    try {
      StatsComponent stats =
          StatsComponent.load(
              descriptor, MetadataType.VALIDATION, MetadataType.STATS, MetadataType.HEADER);
      String partitioner = stats.validationMetadata().partitioner;
      if (!partitioner.equals(Murmur3Partitioner.class.getName())) {
        throw new Unreadable(
            "%s was written with %s. Only files of Murmur3Partitioner can be read"
                .formatted(path, partitioner));
      }
      if (stats.statsMetadata().isTransient) {
        throw new Unreadable(path + " belongs to a transient replica. Repair the source first");
      }
      return new Header(
          path,
          descriptor,
          Objects.requireNonNull(stats.serializationHeader()),
          stats.statsMetadata().minTimestamp,
          Optional.ofNullable(stats.statsMetadata().originatingHostId).map(String::valueOf));
    } catch (IOException | RuntimeException | IOError | AssertionError | OutOfMemoryError e) {
      throw Unreadable.damaged(descriptor.fileFor(SSTableFormat.Components.STATS), e);
    }
  }

  boolean isNew() {
    return isNew;
  }

  /** Opens the data and the index. The bloom filter is not needed. */
  SSTableReader open() {
    Set<Component> components = header.descriptor().discoverComponents();
    return SSTableReader.open(null, header.descriptor(), components, schema, false, true);
  }

  @Override
  public String toString() {
    return header.path();
  }
}
