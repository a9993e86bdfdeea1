package io.quorate.simulation;

import io.quorate.environment.Callback;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.Operation;
import io.quorate.environment.Randomness;
import io.quorate.environment.simulated.SimulatedBucket;
import io.quorate.environment.simulated.SimulatedFileSystem;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.feed.FeedState;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.RunningNode;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.Story;
import io.quorate.simulation.model.RandomQuery;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.commitlog.SyncedEnd;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.compaction.Maintenance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The faults of disks, files and the store of backups. {@link Fault} describes each of them. */
final class StorageFaults {
  /** A node distrusts its damaged feed for twice the margin. It needs seconds to notice it. */
  private static final long LOST_FEED_SECONDS =
      TimeUnit.NANOSECONDS.toSeconds(2 * FeedState.MARGIN_NANOS) + 15;

  /** The start of a segment, which has the key if it is encrypted. */
  private static final int LOG_HEADER_BYTES = 256;

  private final Simulation run;
  private final SimulatedCluster cluster;
  private final Story story;
  private final Map<SimulatedHost, List<Path>> flipped = new HashMap<>();
  private final List<FeedDamage> feedDamages = new ArrayList<>();
  private final LossOperator operator;
  private int usualSlowdown = 1;
  private int storeRefusals;
  private int storeLossPercent;
  private boolean isStoreSpared;

  /** A damage ends when its node has replaced the file, and has then served for four minutes. */
  private final class FeedDamage {
    final SimulatedHost host;
    final BooleanSupplier isReplaced;
    long servedSeconds;
    long endNanos = Long.MAX_VALUE;

    FeedDamage(SimulatedHost host, BooleanSupplier isReplaced) {
      this.host = host;
      this.isReplaced = isReplaced;
    }

    void count() {
      servedSeconds += cluster.serves(host) && isReplaced.getAsBoolean() ? 1 : 0;
      if (servedSeconds < LOST_FEED_SECONDS) {
        run.after(1_000, this::count);
      } else {
        endNanos = run.world.elapsedNanos();
        story.count("recovered_feeds");
      }
    }
  }

  StorageFaults(Simulation run) {
    this.run = run;
    this.cluster = run.cluster;
    this.story = run.story;
    this.operator = new LossOperator(run);
    cluster.beforeStart(host -> {
      host.disk().heal(); // a node does not start with hints that it cannot read
      host.slowDisk(usualSlowdown);
    });
  }

  /** Most nodes notice the loss, and refuse reads. The checkers see it when it is accepted. */
  void lieAboutSyncs() {
    cluster.hosts().forEach(host -> host.disk().lieAboutSyncs("commitlog"));
    operator.watch();
  }

  void slowAll() {
    usualSlowdown = 30;
    cluster.hosts().forEach(host -> host.slowDisk(usualSlowdown));
  }

  void stall(SimulatedHost victim, Randomness random) {
    int factor = 2 + random.nextInt(200);
    story.tell("the disk of " + victim.name() + " is " + factor + " times as slow");
    victim.slowDisk(factor);
    run.faults.endAfter(500 + random.nextInt(2_500), () -> victim.slowDisk(usualSlowdown));
  }

  /** Often chooses several nodes. Otherwise the rest of a quorum would hide an error of one. */
  void flushOrCompact(Randomness random) {
    List<TableMetadata> tables = run.schema.tables();
    if (tables.isEmpty()) {
      return;
    }
    UUID table = RandomQuery.any(tables, random).id();
    for (SimulatedHost host : cluster.serving()) {
      switch (random.nextInt(6)) {
        case 0 ->
            cluster.node(host).engine().maintenance().compact(table, Callback.ended(() -> {}));
        case 1, 2, 3 -> cluster.node(host).engine().flush(table, Callback.ended(() -> {}));
        default -> {}
      }
    }
  }

  /** Pauses the compaction of a node while it flushes often, and then resumes it slowly. */
  void pileUpFiles(SimulatedHost victim) {
    TableMetadata table = cluster.metadata().table(AllStatements.KEYSPACE, "large");
    if (table == null || !cluster.serves(victim)) {
      return;
    }
    RunningNode node = cluster.node(victim);
    Maintenance maintenance = node.engine().maintenance();
    CompactionOptions usual = maintenance.options();
    BiConsumer<Integer, Runnable> later =
        (millis, task) ->
            run.faults.endAfter(
                millis,
                () -> {
                  if (cluster.process(victim) == node) {
                    task.run();
                  }
                });
    story.tell(victim.name() + " pauses its compaction for 5 s");
    maintenance.configure(usual.withAutomatic(false));
    for (int millis = 0; millis < 5_000; millis += 150) {
      later.accept(millis, () -> node.engine().flush(table.id(), Callback.ended(() -> {})));
    }
    later.accept(5_000, () -> maintenance.configure(new CompactionOptions(1, 20_000, 0.8, 8)));
    later.accept(12_000, () -> maintenance.configure(usual));
  }

  void failHints(SimulatedHost victim, Randomness random) {
    if (cluster.serves(victim)) {
      boolean areLost = random.nextInt(2) == 0;
      story.tell(victim.name() + (areLost ? " loses hints" : " cannot read its hints"));
      victim.disk().fail(areLost ? Operation.WRITE : Operation.READ, "hints");
      run.faults.endAfter(areLost ? 3_000 : 50_000, victim.disk()::heal);
      run.faults.network.breakLink(victim, 6_000, random);
    }
  }

  void damageRows(SimulatedHost victim, Randomness random) {
    List<UUID> tables =
        run.has(Setting.DOUBLE_DAMAGE)
            ? List.of(DeletedRows.TABLE_ID)
            : run.schema.tables().stream().map(TableMetadata::id).toList();
    damage(run.has(Setting.LAZY_NODE) ? cluster.dataHosts().getFirst() : victim, tables, random);
  }

  /** A row in the first block of the files has no copy left, unless the spared node has got it. */
  void loseRows(SimulatedHost spared, Randomness random) {
    List<TableMetadata> tables =
        run.schema.tables().stream()
            .filter(table -> !sstables(spared, List.of(table.id())).isEmpty())
            .toList();
    if (tables.isEmpty() || !areAllWhole()) {
      return;
    }
    UUID table = RandomQuery.any(tables, random).id();
    boolean sparesOne = random.nextInt(3) == 0;
    for (SimulatedHost host : cluster.serving()) {
      if (host != spared || !sparesOne) {
        for (Path file : sstables(host, List.of(table))) {
          // An encrypted file begins with its key.
          flip(host, file, run.has(Setting.ENCRYPTION) ? -1 : 80 + random.nextInt(80));
        }
        cluster.node(host).engine().maintenance().verify(table, Callback.ended(() -> {}));
      }
    }
  }

  /** Damages a commit log, unless other damage may have hit the other copies of its writes. */
  void damageLog(SimulatedHost victim, Randomness random) {
    if (!isAllDamageRepaired() || !cluster.metadata().repairRounds().absences().isEmpty()) {
      return;
    }
    SimulatedFileSystem disk = victim.disk();
    disk.cancelPowerLoss();
    victim.kill();
    story.tell(victim.name() + " is killed");
    Path directory = Path.of("/data/storage/commitlog");
    try (FileSystem.StoredFile end =
        disk.open(directory.resolve(SyncedEnd.FILE_NAME), FileSystem.Mode.READ)) {
      end.sync(); // a power loss that follows must not hide that the last round was synced
      ByteBuffer synced = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
      end.readFully(synced, 0);
      Path segment = directory.resolve("commitlog-%016x.log".formatted(synced.getLong(0)));
      int last = synced.getInt(Long.BYTES) - 1;
      int first = Math.max(LOG_HEADER_BYTES, last - (1 << random.nextInt(20)));
      if (disk.exists(segment) && first <= last) {
        for (int at = first; at <= last; at += 1 + random.nextInt(100)) {
          disk.flipBit(segment, 8L * at + random.nextInt(8));
        }
        flipped.putIfAbsent(victim, new ArrayList<>());
        feedDamages.add(new FeedDamage(victim, () -> true));
        feedDamages.getLast().count();
        operator.watch();
        story.count("damaged_logs");
        story.tell("bits flip from " + first + " to " + last + " in " + segment);
      }
    } catch (IOException e) {
      story.tell("the commit log of " + victim.name() + " is spared: " + e.getMessage());
    }
    run.faults.nodes.restart(victim);
  }

  /** Always the same node: registers cannot be restored if most of their replicas are damaged. */
  void damageRegisters(Randomness random) {
    damage(cluster.dataHosts().getFirst(), List.of(InternalTable.REGISTERS.id()), random);
  }

  /** The node reads its state only when it starts, and an SSTable only for some cursors. */
  void damageFeed(SimulatedHost victim, Randomness random) {
    // Damage can stop all consumers for longer than a run waits for their least work.
    if (!cluster.serves(victim)
        || run.faults.nodes.isOneAway()
        || !run.lackingWork(Workload.CHANGES).isEmpty()) {
      return;
    }
    UUID table = InternalTable.FEED.id();
    boolean isState = random.nextInt(3) == 0 && !run.has(Setting.NO_COMMIT_LOG);
    String pattern = isState ? "/data/FEED" : ".*/tables/" + table + "/.*[.]sst";
    List<Path> files =
        victim.disk().files().stream()
            .filter(file -> file.toString().matches(pattern))
            .sorted()
            .toList();
    StorageEngine engine = cluster.node(victim).engine();
    if (files.isEmpty()) {
      engine.flush(table, Callback.ended(() -> {}));
      return;
    }
    Path file = RandomQuery.any(files, random);
    try {
      victim.disk().flipBit(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    FeedDamage damage = new FeedDamage(victim, () -> isState || !victim.disk().exists(file));
    feedDamages.add(damage);
    damage.count();
    story.count("damaged_feeds");
    story.tell("a bit flips in " + file + " of " + victim.name());
    if (isState) {
      run.faults.nodes.goAway(victim, false, random);
    } else {
      engine.maintenance().verify(table, Callback.ended(() -> {}));
    }
  }

  boolean hasDamagedFeed(SimulatedHost host) {
    return hadDamagedFeed(host, run.world.elapsedNanos());
  }

  /**
   * Returns whether the feed of a host was damaged at any time after the given one.
   *
   * @param sinceNanos since the start of the world
   */
  boolean hadDamagedFeed(SimulatedHost host, long sinceNanos) {
    return feedDamages.stream().anyMatch(each -> each.host == host && each.endNanos > sinceNanos);
  }

  private static List<Path> sstables(SimulatedHost host, List<UUID> tables) {
    return host.disk().files().stream()
        .filter(file -> file.toString().endsWith(".sst"))
        .filter(file -> tables.stream().anyMatch(id -> file.toString().contains("/tables/" + id)))
        .sorted()
        .toList();
  }

  /** Flips a bit in an SSTable, while the earlier damage is not found yet or is repaired. */
  private void damage(SimulatedHost victim, List<UUID> tables, Randomness random) {
    List<Path> files = sstables(victim, tables);
    long others =
        cluster.hosts().stream().filter(host -> host != victim && isDamaged(host)).count();
    if (!files.isEmpty() && areAllWhole() && others <= (run.has(Setting.DOUBLE_DAMAGE) ? 1 : 0)) {
      flip(victim, RandomQuery.any(files, random), -1);
    }
  }

  /**
   * @param bit negative for a random one
   */
  private void flip(SimulatedHost victim, Path file, int bit) {
    try {
      operator.keepCopy(victim, file);
      if (bit < 0) {
        victim.disk().flipBit(file);
      } else if (!flipped.getOrDefault(victim, List.of()).contains(file)
          && victim.disk().size(file) > bit / 8) {
        victim.disk().flipBit(file, bit);
      } else {
        return;
      }
      flipped.computeIfAbsent(victim, host -> new ArrayList<>()).add(file);
      story.count("damaged_files");
      story.tell("a bit flips in " + file + " of " + victim.name());
    } catch (IOException e) {
      story.tell(file + " is gone");
    }
  }

  /** Returns whether a node still uses a file with a flipped bit. It may not know this yet. */
  private boolean isDamaged(SimulatedHost host) {
    return flipped.getOrDefault(host, List.of()).stream().anyMatch(host.disk()::exists);
  }

  boolean wasDamaged(String host) {
    return flipped.keySet().stream().anyMatch(each -> each.name().equals(host));
  }

  /** Returns whether a node has a damaged file, or has yet to restore the rows of one. */
  boolean lacksRows(SimulatedHost host) {
    return flipped.containsKey(host)
        && (isDamaged(host)
            || !cluster.serves(host)
            || !cluster.node(host).engine().repairState().damagedTokens().isEmpty());
  }

  /** Returns whether all nodes serve, and none knows of damage. */
  boolean areAllWhole() {
    return cluster.hosts().stream()
        .allMatch(host ->
            cluster.serves(host)
                && cluster.node(host).engine().repairState().damagedTokens().isEmpty());
  }

  boolean isAllDamageRepaired() {
    return areAllWhole() && cluster.hosts().stream().noneMatch(this::isDamaged);
  }

  /** Lets the nodes read their files. A flipped bit is found only when its block is read. */
  void findDamage() {
    for (SimulatedHost host : cluster.serving()) {
      Stream.concat(
              run.schema.tables().stream().map(TableMetadata::id),
              Stream.of(InternalTable.REGISTERS.id()))
          .forEach(
              id -> cluster.node(host).engine().maintenance().verify(id, Callback.ended(() -> {})));
    }
  }

  void failStore(Randomness random) {
    SimulatedBucket bucket = run.world.bucket(SimulatedBackups.ADDRESS.name());
    bucket.observe((request, key) -> {
      bucket.lose(isStoreSpared ? 0 : storeLossPercent / 100.0);
      if (storeRefusals > 0 && !isStoreSpared) {
        throw new IOException(key + ": access is denied");
      }
    });
    int millis = random.nextInt(20_000);
    if (random.nextInt(4) == 0) {
      story.tell("the store refuses all requests for " + millis + " ms");
      storeRefusals++;
      run.faults.endAfter(millis, () -> storeRefusals--);
    } else {
      storeLossPercent = random.nextInt(8);
      story.tell("the store loses " + storeLossPercent + " % of the requests");
      run.faults.endAfter(millis, () -> storeLossPercent = 0);
    }
  }

  /** Runs a check for which the store does not fail. */
  void spareStore(Runnable check) {
    isStoreSpared = true;
    check.run();
    isStoreSpared = false;
  }
}
