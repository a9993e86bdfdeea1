package io.quorate.node.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.stream.FileFetch;
import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.ownership.Streaming.Subrange;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a new owner lacks rows: those of a conditional update that it takes for applied,
 * or those that it had fetched before it crashed.
 */
class StreamingTest {
  private static final Endpoint SOURCE = new Endpoint("10.0.0.9", 7000);
  private static final Path DATA = Path.of("/data");

  /** The tables from this number on have been dropped. */
  private static final int FIRST_DROPPED = 100;

  /** Tables of which only the first has durable writes. */
  private static final class FirstIsDurable implements Streaming.Tables {
    private final List<UUID> flushed = new ArrayList<>();

    private boolean isFull;

    @Override
    public boolean exists(UUID table) {
      return table.getLeastSignificantBits() < FIRST_DROPPED;
    }

    @Override
    public boolean isDurable(UUID table) {
      return table.equals(new UUID(0, 1));
    }

    @Override
    public void flush(UUID table, Runnable then) {
      flushed.add(table);
      then.run();
    }

    @Override
    public void finish(Callback<Done, IOException> answer) {
      if (isFull) {
        answer.failed(new IOException("No space left on device"));
      } else {
        answer.succeeded(Done.DONE);
      }
    }
  }

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final Environment environment = world.addHost("10.0.0.1", 1).boot();
  private final FirstIsDurable tables = new FirstIsDurable();

  /** The subranges that are being fetched. */
  private final Map<Subrange, RangeFetch.Listener> running = new LinkedHashMap<>();

  private List<Subrange> ofFiles = List.of();
  private final List<FileFetch.Listener> fileListeners = new ArrayList<>();
  private final List<String> ended = new ArrayList<>();

  private boolean takesFiles;

  private Subrange subrange(int table, boolean ofRegisters) {
    NodeInfo source =
        new NodeInfo(new UUID(0, 9), SOURCE, SOURCE, "dc", "rack", "version", List.of(9L));
    return new Subrange(
        source, "ks" + table, List.of(new UUID(0, table)), ofRegisters, 0, 100, !takesFiles);
  }

  private final class Recorded implements Streaming.Fetches {
    @Override
    public Runnable rows(Subrange subrange, RangePosition from, RangeFetch.Listener listener) {
      running.put(subrange, listener);
      return () -> running.remove(subrange);
    }

    @Override
    public Runnable files(List<Subrange> subranges, int failures, FileFetch.Listener listener) {
      ofFiles = subranges;
      fileListeners.add(listener);
      return () -> {};
    }
  }

  /** Returns the subranges that a restarted node would not fetch again. */
  private List<Subrange> recorded(Subrange... subranges) {
    StreamingLog log = log();
    return Stream.of(subranges)
        .filter(subrange ->
            log.tokens(subrange.content(), subrange.source().hostId()).contains(subrange.tokens()))
        .toList();
  }

  private void complete(Subrange subrange) {
    Objects.requireNonNull(running.remove(subrange)).done();
  }

  private StreamingLog log() {
    return StreamingLog.open(environment.files(), Runnable::run, DATA.resolve("streaming-1"), 1);
  }

  private Streaming start(Subrange... subranges) throws IOException {
    environment.files().createDirectories(DATA);
    Streaming streaming =
        new Streaming(
            environment.clock(),
            environment.shards().get(0),
            environment.random(),
            List.of(subranges),
            tables,
            new Recorded(),
            log(),
            () -> ended.add("all"),
            new StorageTask(StorageTask.Kind.STREAM, "join"));
    streaming.start();
    return streaming;
  }

  @Test
  void rowsAreFetchedAfterTheRegistersOfConditionalUpdates() throws IOException {
    start(subrange(1, false), subrange(1, true), subrange(2, false), subrange(2, true));
    assertThat(running.keySet()).containsExactly(subrange(1, true), subrange(2, true));
    complete(subrange(1, true));
    assertThat(running.keySet()).containsExactly(subrange(2, true));
    complete(subrange(2, true));
    assertThat(running.keySet()).containsExactly(subrange(1, false), subrange(2, false));
    complete(subrange(2, false));
    assertThat(ended).isEmpty();
    complete(subrange(1, false));
    assertThat(ended).containsExactly("all");
  }

  @Test
  void rowsFollowTheirRegistersAgainAfterTheDropOfTheirKeyspace() throws IOException {
    start(subrange(1, true), subrange(1, false));
    complete(subrange(1, true));
    complete(subrange(1, false));
    Subrange old = subrange(1, true);
    Subrange registers = new Subrange(old.source(), "ks1@7", old.tables(), true, 0, 100, true);
    Subrange rows = new Subrange(old.source(), "ks1@7", old.tables(), false, 0, 100, true);

    start(registers, rows);
    complete(registers);

    assertThat(running.keySet()).containsExactly(rows);
  }

  /** A crash loses the memtables of a table that does not use the commit log. */
  @Test
  void aSubrangeIsRecordedWhenItsRowsAreDurable() throws IOException {
    Subrange[] all = {
      subrange(2, true), subrange(2, false), subrange(1, false), subrange(3, false)
    };
    start(all);
    complete(subrange(2, true));
    complete(subrange(2, false));
    complete(subrange(1, false));
    assertThat(recorded(all)).containsExactlyInAnyOrder(subrange(2, true), subrange(1, false));

    world.runFor(2 * Streaming.FLUSH_EVERY_NANOS);
    assertThat(tables.flushed).containsExactly(new UUID(0, 2));
    assertThat(recorded(all))
        .containsExactlyInAnyOrder(subrange(2, true), subrange(1, false), subrange(2, false));
  }

  @Test
  void aRestartContinuesAfterTheLastPartOfFiles() throws IOException {
    takesFiles = true;
    Subrange low = subrange(2, false);
    Subrange high = low.within(200, 300);
    start(high, low);
    assertThat(ofFiles).containsExactly(low, high);
    fileListeners.getLast().installed(250);

    // Other subranges than before, as after a change of the sources.
    Subrange longer = low.within(200, 400);
    assertThat(start(low, longer).progress().donePieces()).isEqualTo(1);
    assertThat(ofFiles).containsExactly(low.within(251, 400));
  }

  @Test
  void filesFollowAPartThatWasFetchedAsRows() throws IOException {
    takesFiles = true;
    Subrange subrange = subrange(1, false);
    start(subrange);
    fileListeners.getLast().needsRows(40);
    complete(subrange.within(0, 40));
    assertThat(ofFiles).containsExactly(subrange.within(41, 100));
    fileListeners.getLast().installed(100);
    assertThat(ended).containsExactly("all");
  }

  /**
   * Starts the fetch of a table with many ranges, and completes the first one with a small page.
   */
  private void startSmallTable() throws IOException {
    start(
        IntStream.range(0, 100)
            .mapToObj(range -> subrange(1, false).within(10 * range, 10 * range + 5))
            .toArray(Subrange[]::new));
    assertThat(running).hasSize(Streaming.CONCURRENCY);
    Subrange first = running.keySet().iterator().next();
    running.get(first).reached(RangePosition.startOf(5), Streaming.SMALL_PAGE_BYTES);
    complete(first);
    assertThat(running).hasSize(Streaming.MAX_CONCURRENCY);
  }

  @Test
  void aTableThatSeemedSmallReturnsToFewFetches() throws IOException {
    startSmallTable();
    new LinkedHashMap<>(running)
        .forEach((subrange, fetch) ->
            fetch.reached(
                RangePosition.startOf(subrange.firstToken() + 1), Streaming.SMALL_PAGE_BYTES + 1));

    while (!running.isEmpty()) {
      assertThat(running).hasSizeLessThanOrEqualTo(Streaming.CONCURRENCY);
      Subrange subrange = running.keySet().iterator().next();
      running.get(subrange).reached(RangePosition.startOf(subrange.lastToken()), 1);
      complete(subrange);
    }
    assertThat(ended).containsExactly("all");
  }

  @Test
  void fewFetchesOfASmallTableAreRepeatedAfterAFailure() throws IOException {
    startSmallTable();
    List<RangeFetch.Listener> failing = List.copyOf(running.values());
    running.clear();
    failing.forEach(fetch -> fetch.failed("the source is down"));
    world.runFor(TimeUnit.SECONDS.toNanos(10));

    assertThat(running).hasSize(Streaming.CONCURRENCY);
  }

  /** A receiver with a full disk once made its source write an SSTable each second. */
  @Test
  void aFetchThatKeepsFailingIsRepeatedRarely() throws IOException {
    takesFiles = true;
    start(subrange(1, false));
    long endNanos = world.nowNanos() + TimeUnit.MINUTES.toNanos(10);

    while (world.nowNanos() < endNanos) {
      int before = fileListeners.size();
      fileListeners.getLast().failed("No space left on device");
      assertThat(world.runUntil(() -> fileListeners.size() > before, TimeUnit.SECONDS.toNanos(11)))
          .isTrue();
    }

    assertThat(fileListeners).hasSizeLessThan(120);
  }

  @Test
  void aFailureIsShownUntilItsOwnFetchMakesProgress() throws IOException {
    takesFiles = true;
    Streaming streaming = start(subrange(2, false), subrange(1, false));
    FileFetch.Listener failing = fileListeners.getFirst();

    failing.failed("No space left on device");
    fileListeners.getLast().installed(100);
    failing.received(1);
    assertThat(streaming.progress().trouble()).isEqualTo("No space left on device");

    failing.installed(50);
    assertThat(streaming.progress().trouble()).isNull();
  }

  @Test
  void aLastFlushThatFailsIsShownAndRepeated() throws IOException {
    tables.isFull = true;
    Streaming streaming = start(subrange(2, false));
    complete(subrange(2, false));
    assertThat(streaming.progress().trouble()).contains("No space left");
    assertThat(ended).isEmpty();

    tables.isFull = false;
    world.runFor(TimeUnit.SECONDS.toNanos(5));
    assertThat(ended).containsExactly("all");
  }

  /** The next fetch reads the log, which must not claim more than that fetch has seen. */
  @Test
  void aStoppedFetchRecordsNothing() throws IOException {
    Streaming streaming = start(subrange(2, false), subrange(3, false));
    complete(subrange(2, false));
    streaming.stop("cancelled");
    world.runFor(2 * Streaming.FLUSH_EVERY_NANOS);
    assertThat(recorded(subrange(2, false))).isEmpty();
  }

  /** Each of these subranges once took three frames of the stack, whose overflow stops the node. */
  @Test
  void theSubrangesOfADroppedKeyspaceAreSkipped() throws IOException {
    start(
        IntStream.range(FIRST_DROPPED, 20_000)
            .mapToObj(table -> subrange(table, true))
            .toArray(Subrange[]::new));
    assertThat(running).isEmpty();
    assertThat(ended).containsExactly("all");
  }

  @Test
  void partsEndInAnyOrderAndARestartFetchesTheGaps() throws IOException {
    takesFiles = true;
    Subrange subrange = subrange(1, false);
    start(subrange);
    fileListeners.get(0).offered(30);
    fileListeners.get(1).offered(60);
    assertThat(fileListeners).hasSize(Streaming.CONCURRENCY);
    fileListeners.get(1).installed(60);
    assertThat(ofFiles).containsExactly(subrange.within(61, 100));

    start(subrange);
    assertThat(ofFiles).containsExactly(subrange.within(0, 30), subrange.within(61, 100));
    fileListeners.get(3).offered(30);
    fileListeners.get(4).installed(100);
    assertThat(ended).isEmpty();
    fileListeners.get(3).installed(30);
    assertThat(ended).containsExactly("all");
  }
}
