package io.quorate.sstable.snapshot;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables and files of a snapshot, in a {@link CheckedFile} that is written last: a snapshot
 * without it is not complete.
 *
 * <pre>
 * body     := name text | series text | beganMillis i64 | createdMillis i64
 *           | expiresMillis i64 (0: never) | hostId 16 bytes | cluster text | epoch i64
 *           | tokenCount u32 | token i64 * | hostCount u32 | hostId 16 bytes *
 *           | schema bytes | script text
 *           | tableCount u32 | table * | [removed]          see {@link RemovedWrites}
 * table    := id 16 bytes | name text | fileCount u32 | file *
 *           | rangeCount u32 | (firstToken i64 | lastToken i64) *
 * file     := number i64 | bytes i64 | crc32c u32 over the whole file
 *           | minToken i64 | maxToken i64 | missing u8 | uploadedBy i64
 * bytes    := length uvarint | the bytes
 * text     := length uvarint | UTF-8
 * </pre>
 *
 * @param series snapshots of one series replace each other; empty for one that stands alone
 * @param beganMillis the snapshot has all writes that the node had logged before this time
 * @param createdMillis it has no write from after this time. Both count from the Unix epoch
 * @param expiresMillis since the Unix epoch, from when on it may be cleared; 0 for never
 */
public record SnapshotManifest(
    String name,
    String series,
    long beganMillis,
    long createdMillis,
    long expiresMillis,
    Origin origin,
    List<SavedTable> tables,
    RemovedWrites removed) {
  static final String FILE_NAME = "MANIFEST";
  private static final CheckedFile FORMAT =
      new CheckedFile("the manifest of a snapshot", 0x5153_4E50, 5);

  public SnapshotManifest {
    tables = List.copyOf(tables);
  }

  /**
   * The node and the cluster that made the snapshot. The engine stores this without using it.
   *
   * @param epoch epoch of the metadata
   * @param tokens tokens of the node
   * @param hosts all nodes of the cluster
   */
  public record Origin(
      UUID hostId, String cluster, long epoch, List<Long> tokens, List<UUID> hosts, Schema schema) {
    public Origin {
      tokens = List.copyOf(tokens);
      hosts = List.copyOf(hosts);
    }
  }

  /**
   * The definitions of the tables.
   *
   * @param data for a restore, in the encoding of the metadata
   * @param script the same as CQL statements, for people
   */
  public record Schema(byte[] data, String script) {
    /** For snapshots whose tables are described elsewhere. */
    public static final Schema NONE = new Schema(new byte[0], "");

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Schema that
          && Arrays.equals(data, that.data)
          && script.equals(that.script);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(data);
    }
  }

  /**
   * The files of one table. A second entry may follow with the writes that were added to a {@link
   * SnapshotCut}.
   *
   * @param name keyspace and table, separated by a dot
   * @param owned the tokens that the node owned. The files may also have outdated rows of other
   *     tokens, which an import leaves out
   */
  public record SavedTable(UUID id, String name, List<DataFile> files, List<TokenRange> owned) {
    public SavedTable {
      owned = List.copyOf(owned);
      files = List.copyOf(files);
    }
  }

  /**
   * An SSTable.
   *
   * @param crc CRC-32C of the whole file
   * @param missing whether it was damaged when the snapshot was made, and is not part of it
   * @param uploadedBy in the export of a backup, the number of the backup that has uploaded the
   *     file; in an auto snapshot, its epoch; otherwise 0
   */
  public record DataFile(
      long number,
      long bytes,
      int crc,
      long minToken,
      long maxToken,
      boolean missing,
      long uploadedBy) {

    /** Returns this file as the backup with a number has uploaded it. */
    public DataFile inBackup(long backup) {
      return new DataFile(number, bytes, crc, minToken, maxToken, missing, backup);
    }

    DataFile withCrc(int sum) {
      return new DataFile(number, bytes, sum, minToken, maxToken, missing, uploadedBy);
    }

    String fileName() {
      return number + ".sst";
    }

    /** A name that is unique for the content, unlike the number. */
    public String exportedName() {
      return String.format("%d-%08x%s.sst", number, crc, uploadedBy == 0 ? "" : "@" + uploadedBy);
    }
  }

  public List<String> tableNames() {
    return tables.stream().map(SavedTable::name).distinct().toList();
  }

  /** Number of files. */
  public int fileCount() {
    return (int) files().count();
  }

  /** Returns whether some rows were not saved, for example those of a damaged file. */
  public boolean hasGap() {
    return files().anyMatch(DataFile::missing);
  }

  SnapshotManifest withFile(UUID table, DataFile file) {
    List<SavedTable> all = new ArrayList<>(tables);
    all.replaceAll(it -> {
      List<DataFile> files = Stream.concat(it.files().stream(), Stream.of(file)).toList();
      return it.id().equals(table) ? new SavedTable(table, it.name(), files, it.owned()) : it;
    });
    return new SnapshotManifest(
        name, series, beganMillis, createdMillis, expiresMillis, origin, all, removed);
  }

  /** Size of all files. */
  public long bytes() {
    return files().mapToLong(DataFile::bytes).sum();
  }

  /** Size of the files that {@code earlier} does not have. */
  public long bytesNotIn(SnapshotManifest earlier) {
    Set<DataFile> known = earlier.files().collect(Collectors.toSet());
    return files().filter(file -> !known.contains(file)).mapToLong(DataFile::bytes).sum();
  }

  /** Returns the files of all tables. Their numbers are unique in a node. */
  Stream<DataFile> files() {
    return tables.stream().flatMap(table -> table.files().stream());
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter(1024);
    out.putText(name);
    out.putText(series);
    out.putLong(beganMillis);
    out.putLong(createdMillis);
    out.putLong(expiresMillis);
    out.putUuid(origin.hostId());
    out.putText(origin.cluster());
    out.putLong(origin.epoch());
    out.putInt(origin.tokens().size());
    origin.tokens().forEach(out::putLong);
    out.putInt(origin.hosts().size());
    origin.hosts().forEach(out::putUuid);
    out.putLengthPrefixed(origin.schema().data(), 0, origin.schema().data().length);
    out.putText(origin.schema().script());
    out.putInt(tables.size());
    for (SavedTable table : tables) {
      out.putUuid(table.id());
      out.putText(table.name());

      out.putInt(table.files().size());
      for (DataFile file : table.files()) {
        out.putLong(file.number());
        out.putLong(file.bytes());
        out.putInt(file.crc());
        out.putLong(file.minToken());
        out.putLong(file.maxToken());
        out.putByte(file.missing() ? 1 : 0);
        out.putLong(file.uploadedBy());
      }
      out.putInt(table.owned().size());
      for (TokenRange range : table.owned()) {
        out.putLong(range.first());
        out.putLong(range.last());
      }
    }
    if (!removed.tables().isEmpty()) {
      removed.write(out);
    }
    return FORMAT.encode(out.buffer());
  }

  /**
   * Reads the manifest in a directory.
   *
   * @throws CorruptFileException when it is damaged
   */
  static SnapshotManifest load(FileSystem files, Path directory) throws IOException {
    Path path = directory.resolve(FILE_NAME);
    return decode(files.readAll(path), path);
  }

  static SnapshotManifest decode(byte[] bytes, Path origin) throws IOException {
    try {
      return decode(ByteReader.of(FORMAT.decode(bytes, origin)));
    } catch (IllegalArgumentException e) {
      throw new CorruptFileException(origin, e);
    }
  }

  private static SnapshotManifest decode(ByteReader in) {
    String name = in.readText();
    String series = in.readText();
    long beganMillis = in.readLong();
    long createdMillis = in.readLong();
    long expiresMillis = in.readLong();
    UUID hostId = in.readUuid();
    String cluster = in.readText();
    long epoch = in.readLong();
    List<Long> tokens = in.readList(in::readLong);
    List<UUID> hosts = in.readList(in::readUuid);
    Schema schema = new Schema(in.readBytes(in.readLength()), in.readText());
    Origin origin = new Origin(hostId, cluster, epoch, tokens, hosts, schema);
    List<SavedTable> tables =
        in.readList(
            () -> new SavedTable(in.readUuid(), in.readText(), readFiles(in), readRanges(in)));
    return new SnapshotManifest(
        name,
        series,
        beganMillis,
        createdMillis,
        expiresMillis,
        origin,
        tables,
        in.hasRemaining() ? RemovedWrites.read(in) : RemovedWrites.NONE);
  }

  private static List<DataFile> readFiles(ByteReader in) {
    return in.readList(() ->
        new DataFile(
            in.readLong(),
            in.readLong(),
            in.readInt(),
            in.readLong(),
            in.readLong(),
            in.readByte() == 1,
            in.readLong()));
  }

  private static List<TokenRange> readRanges(ByteReader in) {
    return in.readList(() -> new TokenRange(in.readLong(), in.readLong()));
  }
}
