package io.quorate.sstable.table;

import io.quorate.environment.CheckedFile;
import io.quorate.environment.CorruptFileException;
import io.quorate.environment.FileSystem;
import io.quorate.environment.OtherVersionException;
import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.file.SSTableSettings;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.strategy.CompactionCandidate;
import io.quorate.sstable.strategy.CompactionSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The settings and SSTables of a table, in a {@link CheckedFile}.
 *
 * <pre>
 * body     := tableId 16 bytes
 *           | bloomChance f64 bits i64 | compression u8 (0 none, 1 LZ4, 2 Zstandard; 128 strong)
 *           | blockBytes u32 | gcGraceSeconds i64 | durability u8 (0: no commit log, else 1 + SyncMode.code)
 *           | optionCount u32 | (length uvarint | name | length uvarint | value)* of compaction
 *           | generation u32
 *           | fileCount u32 | (number i64 | minToken i64 | maxToken i64 | level u8 | quarantined u8)*
 * </pre>
 *
 * @param generation number of truncations; replay skips writes of earlier generations
 */
public record TableManifest(
    UUID tableId, TableSettings settings, int generation, List<Listed> files) {
  public static final String FILE_NAME = "MANIFEST";
  private static final CheckedFile FORMAT =
      new CheckedFile("the manifest of a table", 0x514D_414E, 3);

  /** For a table that allows strong compression. Version 0.1.0 then knows that it is too old. */
  private static final CheckedFile STRONG_FORMAT =
      new CheckedFile(FORMAT.content(), FORMAT.magic(), 4);

  /**
   * An SSTable of the table.
   *
   * @param level see {@link CompactionCandidate}
   * @param quarantined whether it is damaged, so that reads of its tokens are refused
   */
  public record Listed(long number, long minToken, long maxToken, int level, boolean quarantined) {
    /** No SSTable has this level. */
    private static final int LEVEL_OF_LOG = 127;

    /** Returns an entry without a file, for the writes that a damaged commit log has lost. */
    static Listed ofDamagedLog(long number) {
      return new Listed(number, Long.MIN_VALUE, Long.MAX_VALUE, LEVEL_OF_LOG, true);
    }

    public boolean isOfDamagedLog() {
      return level == LEVEL_OF_LOG;
    }

    public Listed asQuarantined() {
      return new Listed(number, minToken, maxToken, level, true);
    }
  }

  public void store(FileSystem fileSystem, Path directory) throws IOException {
    ByteWriter out = new ByteWriter(256);
    out.putUuid(tableId);
    out.putLong(Double.doubleToLongBits(settings.bloomFalsePositiveChance()));
    out.putByte(
        settings.compression().code()
            | (settings.allowsStrongCompression() ? SSTableSettings.STRONG : 0));
    out.putInt(settings.blockBytes());
    out.putLong(settings.gcGraceSeconds());
    out.putByte(settings.durableWrites() ? 1 + settings.syncMode().code() : 0);
    out.putInt(settings.compaction().options().size());
    settings
        .compaction()
        .options()
        .forEach((name, value) -> {
          out.putText(name);
          out.putText(value);
        });
    out.putInt(generation);
    out.putInt(files.size());
    for (Listed file : files) {
      out.putLong(file.number());
      out.putLong(file.minToken());
      out.putLong(file.maxToken());
      out.putByte(file.level());
      out.putByte(file.quarantined() ? 1 : 0);
    }
    (settings.allowsStrongCompression() ? STRONG_FORMAT : FORMAT)
        .write(fileSystem, directory.resolve(FILE_NAME), out.buffer());
  }

  private static CompactionSettings compaction(ByteReader in) {
    Map<String, String> options = new TreeMap<>();
    for (int i = in.readInt(); i > 0; i--) {
      options.put(in.readText(), in.readText());
    }
    return new CompactionSettings(options);
  }

  public static TableManifest load(FileSystem fileSystem, Path directory) throws IOException {
    Path path = directory.resolve(FILE_NAME);
    byte[] bytes = fileSystem.readAll(path);
    ByteBuffer body;
    try {
      body = FORMAT.decode(bytes, path);
    } catch (OtherVersionException e) {
      body = STRONG_FORMAT.decode(bytes, path);
    }
    try {
      return decode(ByteReader.of(body), path);
    } catch (IllegalArgumentException e) {
      throw new CorruptFileException(path, e);
    }
  }

  private static TableManifest decode(ByteReader in, Path path) throws CorruptFileException {
    UUID tableId = in.readUuid();
    double bloomChance = Double.longBitsToDouble(in.readLong());
    int code = in.readByte();
    BlockCompression compression = BlockCompression.ofCode(code & ~SSTableSettings.STRONG);
    if (compression == null) {
      throw new CorruptFileException(path, "its compression is unknown");
    }
    int blockBytes = in.readInt();
    long gcGraceSeconds = in.readLong();
    int durability = in.readByte();
    SyncMode syncMode = durability == 0 ? SyncMode.DEFAULT : SyncMode.ofCode(durability - 1);
    if (syncMode == null) {
      throw new CorruptFileException(path, "its durability is unknown");
    }
    TableSettings settings =
        new TableSettings(
            bloomChance,
            compression,
            code >= SSTableSettings.STRONG,
            blockBytes,
            gcGraceSeconds,
            durability != 0,
            syncMode,
            compaction(in));
    int generation = in.readInt();
    List<Listed> files =
        in.readList(() ->
            new Listed(
                in.readLong(), in.readLong(), in.readLong(), in.readByte(), in.readByte() == 1));
    return new TableManifest(tableId, settings, generation, files);
  }
}
