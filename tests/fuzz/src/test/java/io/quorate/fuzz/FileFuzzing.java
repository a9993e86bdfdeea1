package io.quorate.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.ZstdCompressCtx;
import io.quorate.admin.api.Json;
import io.quorate.backup.BackupFolder;
import io.quorate.environment.DirectoryStore;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.node.core.SavedSchema;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.block.BlockBuffers;
import io.quorate.sstable.block.BlockCache;
import io.quorate.sstable.block.BlockUnpacker;
import io.quorate.sstable.block.DictionaryTrainer;
import io.quorate.sstable.block.StoredBlock;
import io.quorate.sstable.commitlog.ArchivePart;
import io.quorate.sstable.commitlog.CommitLogEvents;
import io.quorate.sstable.commitlog.CommitLogReplay;
import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.EntryCursor;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.snapshot.Exports;
import io.quorate.sstable.table.TableManifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Files of a node, and objects of a backup. */
public final class FileFuzzing {
  static final String BACKUP = "monday";

  private static final Path DIRECTORY = Path.of("/files");

  private FileFuzzing() {}

  /** Returns the recorded files whose names match a pattern. */
  static List<byte[]> seeds(String pattern) throws IOException {
    return recorded(pattern)
        .map(FileFuzzing::withoutPadding)
        .filter(bytes -> bytes.length > 0)
        .map(Checksums::mark)
        .toList();
  }

  private static Stream<byte[]> recorded(String pattern) throws IOException {
    return Specimens.get().files.entrySet().stream()
        .filter(file -> file.getKey().matches(pattern))
        .map(Map.Entry::getValue);
  }

  /** Cuts off the zeros with which a segment of the commit log is allocated. */
  private static byte[] withoutPadding(byte[] file) {
    int end = Math.min(file.length, Trial.MAX_INPUT_BYTES * 7 / 8);
    while (end > 0 && file[end - 1] == 0) {
      end--;
    }
    return file.length < Trial.MAX_INPUT_BYTES ? file : Arrays.copyOf(file, end + Long.BYTES);
  }

  /** Returns a disk with one file. */
  public static FileSystem diskWith(Path path, byte[] bytes) throws IOException {
    FileSystem disk = new SimulatedFileSystem(new Random(1)::nextLong, "host");
    disk.createDirectories(path.getParent());
    disk.replace(path, bytes);
    return disk;
  }

  private static ObjectStore storeWith(String key, byte[] bytes) throws IOException {
    return new DirectoryStore(
        diskWith(DIRECTORY.resolve(key), bytes), new Random(1)::nextLong, DIRECTORY);
  }

  /** Verifies an SSTable, scans it as a compaction does, and then as a read does. */
  static void sstable(byte[] input) throws IOException {
    Path path = DIRECTORY.resolve("1.sst");
    BlockCache cache = new BlockCache(0);
    try {
      SSTable table =
          SSTable.open(diskWith(path, Checksums.repair(input)), path, 1, 0, cache, Murmur3::token);
      try {
        table.verifySections();
        scan(table.scanCursor(_ -> {}));
        scan(table.cursor(new BlockBuffers()));
      } finally {
        table.release();
      }
    } finally {
      cache.close();
    }
  }

  /** Returns the content of blocks with strong compression, after Zstandard. */
  static List<byte[]> deltaSeeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    for (byte[] file : recorded("/data/.*\\.sst").toList()) {
      Path path = DIRECTORY.resolve("1.sst");
      SSTable table =
          SSTable.open(diskWith(path, file), path, 1, 0, new BlockCache(0), Murmur3::token);
      DictionaryTrainer samples = new DictionaryTrainer(0);
      table.sampleBlocks(1, samples, _ -> {});
      table.release();
      seeds.addAll(samples.samples());
    }
    return seeds;
  }

  /** Zstandard would hide the decoder from the fuzzer. So the input is compressed first. */
  static void deltas(byte[] input) throws IOException {
    ByteWriter stored = new ByteWriter(input.length);
    try (ZstdCompressCtx zstd = new ZstdCompressCtx()) {
      stored.put(zstd.setMagicless(true).compress(input));
    }
    stored.putInt(input.length);
    stored.putByte(3);
    CRC32C crc = new CRC32C();
    crc.update(stored.buffer());
    stored.putInt((int) crc.getValue());
    ByteWriter packed = new ByteWriter(0);
    StoredBlock.content(DIRECTORY, 0, stored.bytes(), 0, stored.length(), null, true, packed);
    BlockUnpacker.unpacked(DIRECTORY, packed.bytes(), packed.length(), Murmur3::token);
  }

  private static void scan(EntryCursor entries) throws IOException {
    try {
      boolean hasEntry = entries.seekAtOrAfter(new byte[0], 0);
      while (hasEntry) {
        hasEntry = entries.next();
      }
    } catch (MalformedException | IndexOutOfBoundsException e) {
      // For speed, a cursor checks only array bounds behind a checksum. This fails one read.
      throw new Refused(e.toString());
    }
  }

  static void commitLog(byte[] input) throws IOException {
    byte[] segment = Checksums.repair(input);
    Path path = DIRECTORY.resolve("commitlog-%016x.log".formatted(Inputs.longAt(segment, 8)));
    Environment environment =
        new SimulatedWorld(1).addHost("host", 1).boot().withFiles(diskWith(path, segment));
    CommitLogReplay replay =
        new CommitLogReplay(environment, DIRECTORY, DIRECTORY, new CommitLogEvents() {});
    replay.begin();
    while (replay.next()) {
      replay.deliver(
          (_, _, mutation) -> Mutation.merge(List.of(mutation, mutation)).newestMicros());
      replay.settle();
    }
    if (replay.recordCount() == 0 && replay.setAsideCount() > 0) {
      throw new Refused("the segment is damaged");
    }
  }

  static void tableManifest(byte[] input) throws IOException {
    TableManifest.load(
        diskWith(DIRECTORY.resolve(TableManifest.FILE_NAME), Checksums.repair(input)), DIRECTORY);
  }

  static void snapshotManifest(byte[] input) throws IOException {
    UUID host = new UUID(1, 1);
    ObjectStore store =
        storeWith(host + "/snapshots/" + BACKUP + "/MANIFEST", Checksums.repair(input));
    SavedSchema.read(new Exports(store, "").manifest(host, BACKUP).origin(), null, null);
  }

  static List<byte[]> backupManifestSeeds() throws IOException {
    return recorded(".*@\\d+\\.json")
        .map(json ->
            new String(json, UTF_8).replaceFirst("(\"number\" ?: )\\d+", "$11").getBytes(UTF_8))
        .toList();
  }

  static void backupManifest(byte[] input) throws IOException {
    Json.write(new BackupFolder(storeWith(BACKUP + "@1.json", input), "").manifest(BACKUP));
  }

  static void archivedLog(byte[] input) throws IOException {
    archivedLog(input, new ArchivePart.Entries() {});
  }

  static void archivedLog(byte[] input, ArchivePart.Entries entries) throws IOException {
    byte[] part = Checksums.repair(input);
    long untilMicros = Inputs.longAt(part, 14);
    ArchivePart.read(part, DIRECTORY, untilMicros, Long.MIN_VALUE, Long.MAX_VALUE, entries);
  }

  /** Returns a whole file, and a line for each key. */
  static List<byte[]> yamlSeeds() throws IOException {
    Stream<String> lines =
        Specimens.get().nodes.first().settings().allKeys().stream()
            .map(setting -> setting.name() + ": " + setting.value());
    return Stream.concat(Stream.of(FuzzedNodes.yaml("127.0.0.1")), lines)
        .map(text -> text.getBytes(UTF_8))
        .toList();
  }

  static void yaml(byte[] input) {
    FuzzedNodes.config(new String(input, UTF_8));
  }
}
