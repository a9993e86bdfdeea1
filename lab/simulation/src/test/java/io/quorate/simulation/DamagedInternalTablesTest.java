package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.environment.Callback;
import io.quorate.environment.Shards;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.paxos.PaxosRegister;
import io.quorate.paxos.RegisterRows;
import io.quorate.protocol.Murmur3;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.model.History;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.table.ReadFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a flipped bit in an internal table costs a node until it is replaced. */
class DamagedInternalTablesTest {
  private final SimulatedWorld world = new SimulatedWorld(1);
  private final SimulatedCluster cluster = new SimulatedCluster(world, 3);
  private final SimulatedHost victim = cluster.hosts().getFirst();

  @BeforeEach
  void start() {
    cluster.settings().canaryIntervalMillis = 1_000;
    cluster.startAll();
    Registers schema = new Registers(cluster, new History());
    schema.create(3);
    schema.change(ConditionalRegisters.creation());
    world.runFor(TimeUnit.SECONDS.toNanos(40));
  }

  private boolean swap(int register, long expected, long next) {
    RecordingCallback<SerialStatement.Outcome, RequestFailure> answer = new RecordingCallback<>();
    ConditionalRegisters.swap(
        cluster, victim, new ConditionalRegisters.Swap(register, expected, next), answer);
    world.runUntil(() -> !answer.isOpen(), TimeUnit.SECONDS.toNanos(5));
    return answer.value().applied();
  }

  /** Damages the first block of each SSTable of a table, and waits until the nodes have healed. */
  private void damageAndHeal(UUID table, List<SimulatedHost> victims) throws IOException {
    damageAndHeal(table, victims, () -> {});
  }

  private void damageAndHeal(UUID table, List<SimulatedHost> victims, Runnable meanwhile)
      throws IOException {
    victims.forEach(host -> cluster.node(host).engine().flushAll(Callback.ended(() -> {})));
    world.runFor(TimeUnit.SECONDS.toNanos(2));
    for (SimulatedHost host : victims) {
      host.kill();
      for (Path file : host.disk().files()) {
        if (file.toString().matches(".*/tables/" + table + "/.*[.]sst")) {
          host.disk().flipBit(file, 80);
        }
      }
      cluster.start(host);
    }
    world.runUntil(() -> victims.stream().allMatch(cluster::serves), TimeUnit.SECONDS.toNanos(20));
    List<StorageEngine> engines =
        victims.stream().map(host -> cluster.node(host).engine()).toList();
    engines.forEach(engine -> engine.maintenance().verify(table, Callback.ended(() -> {})));
    assertThat(
            world.runUntil(
                () ->
                    engines.stream()
                        .allMatch(each -> each.repairState().damagedTokens().containsKey(table)),
                TimeUnit.SECONDS.toNanos(5)))
        .as("the damage is found")
        .isTrue();
    meanwhile.run();
    world.runFor(TimeUnit.SECONDS.toNanos(55));
    assertThat(engines)
        .allSatisfy(engine -> assertThat(engine.repairState().damagedTokens()).isEmpty());
  }

  private Map<RegisterRows.Key, PaxosRegister> stored(int register) {
    byte[] key = new ConditionalRegisters.Swap(register, 0, 0).key();
    ReadCommand read =
        new ReadCommand(InternalTable.REGISTERS.id(), Murmur3.token(key), key, ReadLimits.all(0));
    RecordingCallback<ReadResult, ReadFailure> answer = new RecordingCallback<>();
    cluster
        .shard(victim, Shards.ownerIndex(read.token(), 2))
        .execute(() -> cluster.node(victim).engine().read(read, answer));
    world.runUntil(() -> !answer.isOpen(), TimeUnit.SECONDS.toNanos(5));
    return RegisterRows.registers(answer.value().fragment());
  }

  private List<String> promisesAndCommits() {
    return IntStream.range(0, 10)
        .boxed()
        .flatMap(register -> stored(register).values().stream())
        .map(register -> register.promised() + " " + register.committedNumber())
        .toList();
  }

  /** An update that only these nodes had accepted may be lost, so they wait for the operator. */
  private void acceptLossOfMajority(List<SimulatedHost> victims) {
    world.runFor(TimeUnit.SECONDS.toNanos(55));
    for (SimulatedHost host : victims) {
      assertThat(cluster.node(host).engine().repairState().refillTroubles())
          .anyMatch(trouble -> trouble.contains("nodetool acceptloss " + Registers.KEYSPACE));
      cluster
          .metadata()
          .keyspace(Registers.KEYSPACE)
          .tables()
          .values()
          .forEach(
              table -> cluster.node(host).parts().repair().damage().acceptLoss(table, () -> {}));
    }
  }

  /** Nodes with damage in the same tokens must not wait for each other. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  @Tag("soak")
  void registersAreRestoredWithinAMinute(int damaged) throws IOException {
    for (int register = 0; register < 10; register++) {
      assertThat(swap(register, 0, 1)).isTrue();
    }
    world.runFor(TimeUnit.SECONDS.toNanos(2));
    List<String> before = promisesAndCommits();

    List<SimulatedHost> victims = cluster.hosts().subList(0, damaged);
    damageAndHeal(
        InternalTable.REGISTERS.id(),
        victims,
        () -> {
          if (damaged > 1) {
            acceptLossOfMajority(victims);
          }
        });
    if (damaged < 3) {
      assertThat(promisesAndCommits()).hasSize(10).isEqualTo(before);
    }

    cluster.hosts().getLast().kill(); // now each majority needs the healed node
    world.runFor(TimeUnit.SECONDS.toNanos(10));
    for (int register = 0; register < 10; register++) {
      assertThat(swap(register, 0, 2)).isFalse();
      assertThat(swap(register, 1, 2)).isTrue();
    }
  }

  /** No command can name a retired table. */
  @Test
  @Tag("ci")
  void theLossOfRegistersCanBeAcceptedAfterATruncation() throws IOException {
    UUID table = ((MetadataChange.CreateTable) ConditionalRegisters.creation()).table().id();
    assertThat(swap(0, 0, 1)).isTrue();
    new Registers(cluster, new History()).change(new MetadataChange.TruncateTable(table));

    List<SimulatedHost> victims = cluster.hosts().subList(0, 2);
    damageAndHeal(InternalTable.REGISTERS.id(), victims, () -> acceptLossOfMajority(victims));
  }

  /** A round asks for the intents in the registers, and the refill waits for a round. */
  @Test
  @Tag("ci")
  void registersAreRestoredInAClusterWithTransactions() throws IOException {
    UUID table = ((MetadataChange.CreateTable) ConditionalRegisters.creation()).table().id();
    new Registers(cluster, new History())
        .change(new MetadataChange.TransactionChange.Admit(new TreeSet<>(Set.of(table))));
    assertThat(swap(0, 0, 1)).isTrue();

    damageAndHeal(InternalTable.REGISTERS.id(), List.of(victim));
  }

  /** The join needs the registers, so they must not wait for its end. */
  @Test
  @Tag("ci")
  void registersAreRestoredWhileANodeJoins() throws IOException {
    for (int register = 0; register < 10; register++) {
      assertThat(swap(register, 0, 1)).isTrue();
    }
    SimulatedHost joining = cluster.addHost();

    damageAndHeal(InternalTable.REGISTERS.id(), List.of(victim), () -> cluster.start(joining));

    assertThat(world.runUntil(() -> cluster.serves(joining), TimeUnit.MINUTES.toNanos(2))).isTrue();
    for (int register = 0; register < 10; register++) {
      assertThat(swap(register, 0, 2)).isFalse();
      assertThat(swap(register, 1, 2)).isTrue();
    }
  }

  @Test
  @Tag("ci")
  void canariesAreReadableAgainWithinAMinute() throws IOException {
    damageAndHeal(InternalTable.CANARIES.id(), List.of(victim));
  }
}
