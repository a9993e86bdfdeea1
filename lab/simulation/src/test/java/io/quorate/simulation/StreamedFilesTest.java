package io.quorate.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Messaging;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Shards;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.transfer.TransferSizes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * If this breaks, a node that joins lacks rows or gets deleted ones, or the old owners keep the
 * rows that they gave away. The new node's own rows are checked, because a quorum would hide a gap.
 */
class StreamedFilesTest {
  private static final int ROWS = 240;

  /** The faults that hit the stream. */
  private enum Fault {
    RECEIVER_LOSES_POWER,
    SOURCE_LOSES_POWER,
    SOURCE_FILE_DAMAGED,
    SOURCE_COMPACTS,
    CHUNK_DAMAGED,
    CHUNK_LOST,
    /** The negative control: the source ends a part after its first file. */
    PART_ENDS_EARLY
  }

  @Test
  @Tag("seeded")
  @Tag("soak")
  void aNewNodeGetsExactlyItsRowsUnderFaultsAndTheOldOwnersFreeTheSpace() {
    Set<Fault> injected = EnumSet.noneOf(Fault.class);
    for (long seed : Seeds.of(8)) {
      Run run = new Run(seed);
      List<Fault> faults = List.copyOf(EnumSet.complementOf(EnumSet.of(Fault.PART_ENDS_EARLY)));
      for (int i = 0; i < 3; i++) {
        run.faults.put(
            1 + run.world.random().nextInt(30),
            faults.get(Math.floorMod(seed + 2 * i, faults.size())));
      }
      SimulatedHost joined = run.join();
      injected.addAll(run.injected);

      assertThat(run.wrongRows(joined)).as("seed %d, %s", seed, run.faults).isEmpty();
      run.awaitCleanup();
      for (SimulatedHost host : run.cluster.hosts()) {
        assertThat(run.wrongRows(host)).as("seed %d, %s", seed, run.faults).isEmpty();
      }
    }
    assertThat(injected).hasSize(Fault.values().length - 1);
  }

  @Test
  @Tag("ci")
  void theCheckDetectsAPartWithoutSomeOfItsFiles() {
    Run run = new Run(1);
    IntStream.range(0, 1_000).forEach(chunk -> run.faults.put(chunk, Fault.PART_ENDS_EARLY));

    assertThat(run.wrongRows(run.join())).anyMatch(wrong -> wrong.endsWith("is missing"));
  }

  @ParameterizedTest
  @EnumSource(names = {"RECEIVER_LOSES_POWER", "SOURCE_LOSES_POWER"})
  @Tag("ci")
  void aCrashRepeatsOnlyThePartsThatWereOnTheirWay(Fault crash) {
    Run undisturbed = new Run(2);
    undisturbed.join();
    Run run = new Run(2);
    run.faults.put(undisturbed.chunks * 3 / 4, crash);
    run.join();

    assertThat(run.injected).containsExactly(crash);
    // Four parts of six chunks are in flight, and no server keeps what it has not synced.
    int inFlight = 4 * 6;
    assertThat(inFlight).as("less than a restart repeats").isLessThan(undisturbed.chunks / 2);
    assertThat(run.chunks).isBetween(undisturbed.chunks, undisturbed.chunks + inFlight);
  }

  /** Three nodes with two replicas of each row, and a fourth one that joins. */
  private static final class Run {
    private static final int REQUEST = 1;
    private static final int RESPONSE = 2;
    private static final int READ_FILES = 33;
    private static final int ID_AT = 2;

    // Offsets in an answer with a chunk; see Internode and FileCodec.
    private static final int ENDS_FILE_AT = 31;
    private static final int ENDS_PART_AT = 32;

    final SimulatedWorld world;
    final SimulatedCluster cluster;

    /** The faults by the number of the chunk at which they strike. */
    final Map<Integer, Fault> faults = new TreeMap<>();

    final Set<Fault> injected = EnumSet.noneOf(Fault.class);
    int chunks;

    private final boolean isEncrypted;
    private final Set<Long> chunkRequests = new HashSet<>();
    private final UUID table;

    Run(long seed) {
      world = new SimulatedWorld(seed);
      cluster = new SimulatedCluster(world, 3);
      cluster.settings().transferSizes = new TransferSizes(0, 6 << 10, 100, 1 << 10);
      cluster.filterMessaging(Tap::new);
      isEncrypted = seed % 3 == 1;
      if (isEncrypted) {
        cluster.settings().encryptionKeys = new KeySource.InFile(EncryptedClusterTest.KEYS);
        cluster.hosts().forEach(this::giveOwnKey);
      }
      cluster.startAll();
      execute(
          "CREATE KEYSPACE ks WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 2}");
      execute("CREATE TABLE ks.t (k text PRIMARY KEY, v text, m map<int, text>)");
      execute("CREATE INDEX ON ks.t (v)");
      table = metadata().table("ks", "t").id();
      for (int row = 0; row < ROWS; row++) {
        String noise = Base64.getEncoder().encodeToString(world.random().secretBytes(60));
        execute(
            "INSERT INTO ks.t (k, v, m) VALUES ('%d', 'value %d.', {1: '%s', 2: 'b'})"
                .formatted(row, row, noise));
        if (row % 100 == 99) {
          cluster
              .hosts()
              .forEach(host -> cluster.node(host).engine().flush(table, Callback.ended(() -> {})));
        }
      }
      // The tombstones are in memtables, and most of their rows in SSTables.
      IntStream.range(0, ROWS)
          .filter(Run::isDeleted)
          .forEach(row -> execute("DELETE FROM ks.t WHERE k = '" + row + "'"));
    }

    private static boolean isDeleted(int row) {
      return row % 7 == 0;
    }

    private void giveOwnKey(SimulatedHost host) {
      EncryptedClusterTest.store(host, List.of(EncryptedClusterTest.newKey(world)));
    }

    private ClusterMetadata metadata() {
      SimulatedHost host =
          cluster.hosts().stream().filter(cluster::serves).findFirst().orElseThrow();
      return cluster.node(host).coordinator().metadata();
    }

    private void execute(String cql) {
      List<Response> answer = new ArrayList<>();
      new CqlClient(cluster)
          .send(
              cluster.hosts().getFirst(),
              cql,
              QueryParameters.of(ConsistencyLevel.ALL),
              answer::add);
      await(cql, () -> !answer.isEmpty());
      assertThat(answer.getFirst()).isNotInstanceOf(Response.Failure.class);
    }

    private void await(String what, BooleanSupplier condition) {
      assertThat(world.runUntil(condition, SECONDS.toNanos(300)))
          .as("seed %d, %s: %s", world.seed(), faults, what)
          .isTrue();
    }

    SimulatedHost join() {
      SimulatedHost host = cluster.addHost();
      if (isEncrypted) {
        giveOwnKey(host);
      }
      cluster.start(host);

      await("the node has joined", () -> cluster.serves(host) && !metadata().isChanging());
      return host;
    }

    /** Waits until no node has rows of other tokens than its own, and no damage is left. */
    void awaitCleanup() {
      for (SimulatedHost host : cluster.hosts()) {
        for (int seconds = 0; !isClean(host); seconds++) {
          assertThat(seconds)
              .as("seed %d, %s: cleanup of %s", world.seed(), faults, host.name())
              .isLessThan(200);
          world.runFor(SECONDS.toNanos(1));
        }
      }
    }

    private boolean isClean(SimulatedHost host) {
      if (!cluster.serves(host)) {
        return false;
      }
      StorageEngine engine = cluster.node(host).engine();
      RecordingCallback<Done, IOException> verified = new RecordingCallback<>();
      engine.maintenance().verify(table, verified);
      List<Boolean> hasOthers = new ArrayList<>();
      engine.hasEntriesIn(table, TokenRange.complement(owned(host)), hasOthers::add);
      await("the engine answers", () -> !hasOthers.isEmpty() && !verified.isOpen());
      world.runFor(SECONDS.toNanos(1) / 10); // a damaged file is put aside
      return !hasOthers.getFirst() && engine.repairState().damagedTokens().isEmpty();
    }

    private List<TokenRange> owned(SimulatedHost host) {
      return metadata()
          .placement()
          .ownedTokens(cluster.node(host).coordinator().localHostId(), "ks");
    }

    /** Returns the rows that a node owns, and that it lacks or has although they were deleted. */
    List<String> wrongRows(SimulatedHost host) {
      List<TokenRange> owned = owned(host);
      List<String> wrong = new ArrayList<>();
      for (int row = 0; row < ROWS; row++) {
        byte[] key = String.valueOf(row).getBytes(UTF_8);
        long token = Murmur3.token(key, 0, key.length);
        if (TokenRange.anyContains(owned, token)
            && read(host, token, key).contains("value " + row + ".") == isDeleted(row)) {
          wrong.add(host.name() + ": row " + row + (isDeleted(row) ? " is back" : " is missing"));
        }
      }
      return wrong;
    }

    private String read(SimulatedHost host, long token, byte[] key) {
      RecordingCallback<ReadResult, ReadFailure> answer = new RecordingCallback<>();
      ReadCommand command =
          new ReadCommand(table, token, key, ReadLimits.all(cluster.wallSeconds(host)));
      cluster
          .shard(host, Shards.ownerIndex(token, 2))
          .execute(() -> cluster.node(host).engine().read(command, answer));
      await("a read", () -> !answer.isOpen());
      return new String(answer.value().fragment(), ISO_8859_1);
    }

    /** Injects the fault of a chunk that a source is about to send. Returns whether it is sent. */
    private boolean strike(Fault fault, SimulatedHost source, ByteBuf chunk) {
      switch (fault) {
        case RECEIVER_LOSES_POWER -> losePower(cluster.hosts().getLast());
        case SOURCE_LOSES_POWER -> losePower(source);
        case SOURCE_FILE_DAMAGED -> damageFile(source);
        case SOURCE_COMPACTS ->
            cluster.process(source).engine().maintenance().compact(table, Callback.ended(() -> {}));
        case CHUNK_DAMAGED -> {
          int last = chunk.writerIndex() - 1;
          if (last > ENDS_PART_AT) {
            chunk.setByte(last, chunk.getByte(last) ^ 1);
          }
        }
        case CHUNK_LOST -> {}
        case PART_ENDS_EARLY -> chunk.setByte(ENDS_PART_AT, chunk.getByte(ENDS_FILE_AT));
      }
      injected.add(fault);
      return fault != Fault.CHUNK_LOST;
    }

    private void losePower(SimulatedHost host) {
      host.disk().losePowerAt(1 + world.random().nextInt(8));
      world.after(MILLISECONDS.toNanos(20), host::crash);
      world.after(
          SECONDS.toNanos(2),
          () -> {
            host.disk().cancelPowerLoss();
            if (!host.isUp()) {
              cluster.start(host);
            }
          });
    }

    /** Only one node is damaged, so each row keeps a copy. */
    private void damageFile(SimulatedHost host) {
      if (injected.contains(Fault.SOURCE_FILE_DAMAGED)) {
        return;
      }
      List<Path> files =
          host.disk().files().stream()
              .filter(file -> file.toString().matches(".*/tables/" + table + "/.*[.]sst"))
              .toList();
      try {
        host.disk().flipBit(files.get(world.random().nextInt(files.size())));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Counts the chunks that a node sends, and injects their faults. */
    private final class Tap implements Messaging {
      private final SimulatedHost host;
      private final Messaging real;

      Tap(SimulatedHost host, Messaging real) {
        this.host = host;
        this.real = real;
      }

      @Override
      public void start(Identity identity, Receiver receiver) throws IOException {
        real.start(identity, receiver);
      }

      @Override
      public void send(NodeAddress to, Traffic traffic, ByteBuf message) {
        if (message.getByte(0) == REQUEST && message.getByte(1) == READ_FILES) {
          chunkRequests.add(message.getLong(ID_AT));
        }
        boolean isChunk =
            message.getByte(0) == RESPONSE
                && message.getByte(1) == 0
                && chunkRequests.remove(message.getLong(ID_AT));
        Fault fault = isChunk ? faults.get(chunks++) : null;
        if (fault == null || strike(fault, host, message)) {
          real.send(to, traffic, message);
        } else {
          message.release();
        }
      }

      @Override
      public long dropped() {
        return real.dropped();
      }

      @Override
      public void stop() {
        real.stop();
      }
    }
  }
}
