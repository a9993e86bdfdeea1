package io.quorate.node.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a restarted node fetches rows again, or keeps files of transitions that ended
 * while it was down.
 */
class StreamingLogTest {
  private static final Path DATA = Path.of("/data");
  private static final Path FILE = DATA.resolve("rebuild");

  @Test
  void onlyFilesOfEndedTransitionsAreDeleted() throws IOException {
    SimulatedHost host = new SimulatedWorld(1).addHost("10.0.0.1", 1);
    FileSystem files = host.boot().files();
    files.createDirectories(DATA);
    for (long change : List.of(5L, 7L, 12L)) {
      files.replace(DATA.resolve(StreamingLog.name(change)), new byte[] {1});
    }
    files.replace(DATA.resolve("streaming-notes"), new byte[] {1});
    // Transition 12 is newer than the metadata of the node.
    StreamingLog.deleteObsolete(files, Runnable::run, DATA, 10, List.of(7L));
    assertThat(files.list(DATA))
        .containsExactlyInAnyOrder("streaming-7", "streaming-12", "streaming-notes");
  }

  /** A join with 50 tables once queued 4,800 copies of the whole log, and ran out of memory. */
  @Test
  void oneWriteWaitsForASlowDisk() throws IOException {
    FileSystem files = new SimulatedWorld(1).addHost("10.0.0.1", 1).disk();
    files.createDirectories(DATA);
    List<Runnable> waiting = new ArrayList<>();
    StreamingLog log = StreamingLog.open(files, waiting::add, FILE, 5);
    for (int piece = 0; piece < 1_000; piece++) {
      log.add(List.of("piece " + piece));
    }
    assertThat(waiting.size()).isOne();
    waiting.getFirst().run();
    assertThat(open(files, 5).done()).hasSize(1_000);
  }

  @Test
  void onlyTheLinesBeforeDamageOrAFailedWriteCount() throws IOException {
    SimulatedFileSystem files = new SimulatedWorld(1).addHost("10.0.0.1", 1).disk();
    files.createDirectories(DATA);
    open(files, 5).add(List.of("piece a", "piece b", "piece c"));
    files.flipBit(FILE, 8 * (files.size(FILE) / 2));
    assertThat(open(files, 5).done()).containsExactly("piece a");

    StreamingLog continued = open(files, 5);
    continued.add(List.of("piece d"));
    continued.add(List.of("piece e"));
    files.readOnly(true);
    continued.add(List.of("piece f"));
    files.readOnly(false);
    continued.add(List.of("piece g"));
    files.losePower();
    assertThat(open(files, 5).done()).containsExactly("piece a", "piece d", "piece e");
    assertThat(open(files, 6).done()).isEmpty();
  }

  private static StreamingLog open(FileSystem files, long transition) {
    return StreamingLog.open(files, Runnable::run, FILE, transition);
  }
}
