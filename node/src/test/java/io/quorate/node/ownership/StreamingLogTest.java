package io.quorate.node.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.FileSystem;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.sstable.row.TokenRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a restarted node fetches rows again, or keeps files of transitions that ended
 * while it was down.
 */
class StreamingLogTest {
  private static final Path DATA = Path.of("/data");
  private static final Path FILE = DATA.resolve("rebuild");

  /** Returns entries for single tokens. */
  private static List<StreamingLog.Entry> subranges(long... tokens) {
    return LongStream.of(tokens)
        .mapToObj(token ->
            new StreamingLog.Entry(new UUID(0, 9), new TokenRange(token, token), "a table"))
        .toList();
  }

  private static List<Long> done(StreamingLog log) {
    return log.tokens("a table", new UUID(0, 9)).stream().map(TokenRange::first).toList();
  }

  @Test
  void onlyFilesOfEndedTransitionsAreDeleted() throws IOException {
    SimulatedHost host = new SimulatedWorld(1).addHost("10.0.0.1", 1);
    FileSystem files = host.boot().files();
    files.createDirectories(DATA);
    for (long change : List.of(5L, 7L, 12L)) {
      files.replace(DATA.resolve(StreamingLog.name(change)), new byte[] {1});
    }
    files.replace(DATA.resolve("streaming-1.voting"), new byte[0]);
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
    for (int subrange = 0; subrange < 1_000; subrange++) {
      log.add(subranges(subrange));
    }
    assertThat(waiting.size()).isOne();
    waiting.getFirst().run();
    assertThat(done(open(files, 5))).hasSize(1_000);
  }

  @Test
  void onlyTheLinesBeforeDamageOrAFailedWriteCount() throws IOException {
    SimulatedFileSystem files = new SimulatedWorld(1).addHost("10.0.0.1", 1).disk();
    files.createDirectories(DATA);
    open(files, 5).add(subranges(1, 2, 3));
    files.flipBit(FILE, 8 * (files.size(FILE) / 2));
    assertThat(done(open(files, 5))).containsExactly(1L);

    StreamingLog continued = open(files, 5);
    continued.add(subranges(4));
    continued.add(subranges(5));
    files.readOnly(true);
    continued.add(subranges(6));
    files.readOnly(false);
    continued.add(subranges(7));
    files.losePower();
    assertThat(done(open(files, 5))).containsExactly(1L, 4L, 5L);
    assertThat(done(open(files, 6))).isEmpty();
  }

  private static StreamingLog open(FileSystem files, long transition) {
    return StreamingLog.open(files, Runnable::run, FILE, transition);
  }
}
