package io.quorate.raft;

import io.quorate.environment.FileSystem;
import io.quorate.fuzz.Checksums;
import io.quorate.fuzz.FileFuzzing;
import io.quorate.fuzz.Inputs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The messages and files of Raft. */
public final class RaftFuzzing {
  private static final Path DIRECTORY = Path.of("/raft");
  private static final List<PeerId> VOTERS = List.of(new PeerId("a"));

  private RaftFuzzing() {}

  public static void message(byte[] input) throws MalformedRaftMessage {
    MessageCodec.decode(Checksums.repair(input));
  }

  /** Reads a segment or a snapshot, according to the magic number. */
  public static void log(byte[] input) throws IOException {
    byte[] file = Checksums.repair(input);
    boolean isSnapshot = Inputs.longAt(file, 0) >>> Integer.SIZE == DurableLog.SNAPSHOT.magic();
    Path path =
        isSnapshot ? DurableLog.snapshotPath(DIRECTORY) : DurableLog.segmentPath(DIRECTORY, 1);
    try {
      LogRecovery.read(FileFuzzing.diskWith(path, file), DIRECTORY, VOTERS);
    } catch (LogCorruption refused) {
      if (isSnapshot) {
        throw refused;
      }
      LogRecovery.read(withLateSnapshot(path, file), DIRECTORY, VOTERS);
    }
  }

  /** Only the very first segment of a log can be read without a snapshot. */
  private static FileSystem withLateSnapshot(Path path, byte[] segment) throws IOException {
    FileSystem disk = FileFuzzing.diskWith(path, new byte[0]);
    DurableLog log =
        new DurableLog(disk, DIRECTORY, 4096, LogRecovery.read(disk, DIRECTORY, VOTERS));
    log.append(new Snapshot(1 << 20, 1, Configuration.of(VOTERS), new byte[0]), null, List.of());
    log.close();
    disk.replace(path, segment);
    return disk;
  }
}
