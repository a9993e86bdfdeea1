package io.quorate.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.Shard;
import io.quorate.environment.simulated.PowerLoss;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.file.SSTableParts;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.snapshot.SnapshotManifest;
import io.quorate.sstable.table.PurgeRule;
import io.quorate.sstable.table.ReadFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An engine on a simulated machine that can lose power at any operation of the disk. Each call
 * waits for the answer or for the power loss, and checks that the answer is allowed.
 */
final class CrashingEngine {
  private static final Path DIRECTORY = Path.of("/data");

  /**
   * Gives the right token for one partition in twelve. The tokens of the others are stored in the
   * files.
   */
  private static final Partitioner PARTITIONER =
      (bytes, offset, length) -> bytes[offset] * 0x1555_5555_5555_5555L + Long.MIN_VALUE;

  private static final long TIMEOUT_NANOS = 120_000_000_000L;

  /** With so many shards and a tiny disk, several threads write each stage of a merge. */
  private static final int DIVIDING_SHARDS = 16;

  final String name;
  final SimulatedWorld world;
  final SimulatedHost host;
  private final Random random;
  private final RandomOptions randomOptions;
  private final EngineOptions options;
  private final UnaryOperator<FileSystem> disk;
  private final Consumer<StorageEngine> prepare;

  /**
   * True if bits of SSTables are flipped. Then reads and background work may fail, but never return
   * wrong data.
   */
  private final boolean damaging;

  /** True if the disk seems tiny, and 80 % full or worse. Merges then work in stages, and stop. */
  private final boolean isNearlyFull;

  int failedReads;
  int damagedDictionaries;
  CountedEvents events = new CountedEvents();
  Environment environment;
  StorageEngine engine;

  /**
   * @param disk wraps the disk of the machine
   * @param prepare changes each engine after its start
   */
  CrashingEngine(
      long seed,
      Random random,
      RandomOptions randomOptions,
      boolean damaging,
      UnaryOperator<FileSystem> disk,
      Consumer<StorageEngine> prepare)
      throws IOException {
    this.name = "seed " + seed;
    this.random = random;
    this.randomOptions = randomOptions;
    this.damaging = damaging;
    this.disk = disk;
    this.prepare = prepare;
    this.world = new SimulatedWorld(seed);
    int shards = List.of(1, 2, 7).get(random.nextInt(3));
    this.host = world.addHost("node", seed % 8 == 3 ? DIVIDING_SHARDS : shards);
    this.isNearlyFull = seed % 4 == 3;
    if (isNearlyFull) {
      long bytes = (256L << 10) << random.nextInt(4);
      host.disk().pretendSpace("/tables/", bytes, () -> bytes / (random.nextInt(16) > 0 ? 5 : 999));
    }
    this.options = randomOptions.engine(false);
    this.environment = bootedEnvironment();
    this.engine = opened();
  }

  private Environment bootedEnvironment() {
    Environment real = host.boot();
    return new Environment(
        real.clock(),
        real.shards(),
        real.background(),
        real.messaging(),
        real.network(),
        disk.apply(real.files()),
        real.random());
  }

  private StorageEngine opened() throws IOException {
    events = new CountedEvents();
    StorageEngine opened =
        StorageEngine.open(
            environment, DIRECTORY, PARTITIONER, options, PurgeRule.AFTER_GRACE, events);
    CompactionOptions drawn = randomOptions.compactions();
    opened
        .maintenance()
        .configure(host.shardCount() == DIVIDING_SHARDS ? drawn.withThreads(8) : drawn);
    prepare.accept(opened);
    return opened;
  }

  boolean isUp() {
    return host.isUp();
  }

  long nowSeconds() {
    return environment.clock().wallSeconds();
  }

  /** Restarts the machine and the engine, and again after a power loss during the start. */
  void restart() {
    while (true) {
      try {
        environment = bootedEnvironment();
        if (random.nextInt(3) == 0) {
          host.disk().losePowerAt(1 + random.nextInt(20));
        } else {
          host.disk().cancelPowerLoss();
        }
        engine = opened();
        host.disk().cancelPowerLoss();
        assertThat(events.damaged).as(name + ": what a power loss leaves is no damage").isEmpty();
        assertThat(events.missing).as(name + ": what was given up is not missed").isEmpty();
        return;
      } catch (PowerLoss e) {
        // An interrupted recovery must be repeatable.
      } catch (IOException e) {
        throw new AssertionError(name + ": the engine does not open", e);
      }
    }
  }

  void flipABit() throws IOException {
    List<Path> tables =
        host.disk().files().stream().filter(file -> file.toString().endsWith(".sst")).toList();
    List<Path> withDictionary =
        tables.stream().filter(file -> !dictionaryCopies(file).isEmpty()).toList();
    if (!withDictionary.isEmpty() && random.nextInt(4) > 0) {
      damageDictionary(withDictionary.get(random.nextInt(withDictionary.size())));
    } else if (!tables.isEmpty()) {
      host.disk().flipBit(tables.get(random.nextInt(tables.size())));
    }
  }

  /** Flips a bit in one copy of a dictionary, or in both. */
  private void damageDictionary(Path file) throws IOException {
    damagedDictionaries++;
    for (long position : dictionaryCopies(file).subList(0, 1 + random.nextInt(2))) {
      host.disk().flipBit(file, 8 * position + random.nextInt(100));
    }
  }

  private List<Long> dictionaryCopies(Path file) {
    try {
      return SSTableParts.dictionaries(host.disk(), file);
    } catch (IOException e) {
      return List.of(); // the file is damaged already, or encrypted
    }
  }

  /** Waits for an administrative action; false after a power loss. */
  boolean await(Consumer<Callback<Done, IOException>> action) {
    RecordingCallback<Done, IOException> answer = new RecordingCallback<>();
    action.accept(answer);
    world.runUntil(() -> !answer.isOpen() || !isUp(), TIMEOUT_NANOS);
    if (!isUp()) {
      return false;
    }
    assertThat(answer.isOpen()).as(name + ": it was answered").isFalse();
    if (!mayHaveFailed(answer)) {
      answer.value();
    }
    return true;
  }

  private boolean mayHaveFailed(RecordingCallback<?, IOException> answer) {
    String noRoom = ".*(bytes are needed|No space left).*";
    return answer.hasFailed()
        && (damaging || (isNearlyFull && answer.failure().getMessage().matches(noRoom)));
  }

  /** Waits for an action, or continues while it runs. */
  void awaitOrGoOn(Consumer<Callback<Done, IOException>> action) {
    if (random.nextBoolean()) {
      await(action);
    } else {
      action.accept(Callback.ended(() -> {}));
    }
  }

  /** Waits for an answer; false after a power loss, or when damage made the action fail. */
  <T> boolean succeeds(Consumer<Callback<T, IOException>> action) {
    RecordingCallback<T, IOException> answer = new RecordingCallback<>();
    action.accept(answer);
    world.runUntil(() -> !answer.isOpen() || !isUp(), TIMEOUT_NANOS);
    if (!isUp()) {
      return false;
    }
    if (mayHaveFailed(answer)) {
      return false;
    }
    // A snapshot does not have files that were quarantined before, and its manifest says so.
    return !(answer.value() instanceof SnapshotManifest made) || isWhole(made);
  }

  private static boolean isWhole(SnapshotManifest snapshot) {
    return snapshot.tables().stream()
        .flatMap(table -> table.files().stream())
        .noneMatch(SnapshotManifest.DataFile::missing);
  }

  /** A write to a partition of the model. */
  record Write(Mutation mutation, ModelTable.Partition partition) {}

  /**
   * Sends writes and waits for them. After a power loss their outcome is unknown.
   *
   * @return the writes that were refused because of overload
   */
  List<Write> apply(List<Write> writes) {
    List<Write> refused = new ArrayList<>();
    List<Write> pending = new ArrayList<>(writes);
    for (Write write : writes) {
      Mutation mutation = write.mutation;
      ModelTable.Partition partition = write.partition;
      Shard owner = environment.shards().owner(mutation.token());
      owner.execute(() ->
          engine.apply(
              mutation,
              Long.MAX_VALUE,
              SyncStart.AT_ONCE,
              owner,
              outcome -> {
                pending.remove(write);
                if (outcome instanceof ApplyOutcome.Applied) {
                  partition.acknowledge(mutation);
                } else if (outcome instanceof ApplyOutcome.Overloaded) {
                  partition.unknown.remove(mutation);
                  refused.add(write);
                } else {
                  throw new AssertionError(name + ": " + outcome);
                }
              }));
    }
    world.runUntil(() -> pending.isEmpty() || !isUp(), TIMEOUT_NANOS);
    assertThat(pending.isEmpty() || !isUp()).as(name + ": writes are answered").isTrue();
    return refused;
  }

  /** Reads; null after a power loss, or when the read failed because of damage. */
  private @Nullable ReadResult read(ReadCommand command) {
    RecordingCallback<ReadResult, ReadFailure> answer = new RecordingCallback<>();
    environment.shards().owner(command.token()).execute(() -> engine.read(command, answer));
    return resultOf(answer);
  }

  @Nullable RangePage readPage(int shard, RangeCommand command) {
    RecordingCallback<RangePage, ReadFailure> answer = new RecordingCallback<>();
    environment.shards().get(shard).execute(() -> engine.readRange(command, answer));
    return resultOf(answer);
  }

  private <T> @Nullable T resultOf(RecordingCallback<T, ReadFailure> answer) {
    world.runUntil(() -> !answer.isOpen() || !isUp(), TIMEOUT_NANOS);
    if (!isUp()) {
      return null;
    }
    if (damaging && answer.hasFailed()) {
      failedReads++;
      return null;
    }
    return answer.value();
  }

  /** Reads all rows, with several reads if necessary; null when a read failed. */
  @Nullable ReadResult readToEnd(UUID tableId, RangePosition at, ReadLimits limits) {
    FragmentMerger pieces = new FragmentMerger().begin();
    ReadLimits rest = limits;
    int liveRows = 0;
    while (true) {
      ReadResult piece = read(new ReadCommand(tableId, at.token(), at.key(), rest));
      if (piece == null) {
        return null;
      }
      pieces.add(piece.fragment());
      liveRows += piece.liveRows();
      byte[] reached = piece.reached();
      if (reached == null || liveRows == limits.liveRows()) {
        return new ReadResult(pieces.merge(), liveRows, reached);
      }
      boolean isLimited = limits.liveRows() < Integer.MAX_VALUE;
      rest =
          rest.after(reached)
              .withoutStatic()
              .withLiveRows(limits.liveRows() - (isLimited ? liveRows : 0));
      if (rest.slices().isEmpty()) {
        return new ReadResult(pieces.merge(), liveRows, null);
      }
    }
  }
}
