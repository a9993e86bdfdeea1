package io.quorate.raft;

import io.quorate.fuzz.Checksums;
import io.quorate.fuzz.FileFuzzing;
import io.quorate.fuzz.Inputs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The messages and files of Raft. */
public final class RaftFuzzing {
  private static final Path DIRECTORY = Path.of("/raft");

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
    LogRecovery.read(FileFuzzing.diskWith(path, file), DIRECTORY, List.of(new PeerId("a")));
  }
}
