package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ANY;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_ONE;
import static io.quorate.protocol.ConsistencyLevel.LOCAL_SERIAL;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static io.quorate.simulation.LostMessages.asks;
import static io.quorate.simulation.LostMessages.isCommit;
import static io.quorate.simulation.LostMessages.mayUpdate;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.Shards;
import io.quorate.environment.simulated.RecordingCallback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.paxos.RegisterRows;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Murmur3;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.RegionsCluster.Result;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.table.ReadFailure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, new replicas that share their fetches lose a conditional update: a register says
 * that the update is applied, but the rows lack it. The new replicas are D, E and F.
 */
class SharedRegistersTest {
  private static final int KEYS = 12;

  private final LostMessages messages = new LostMessages();
  private final RegionsCluster regions =
      new RegionsCluster(
          4,
          2,
          cluster -> {
            cluster.filterMessaging(messages::filter);
            cluster.settings().hintWindowMillis = 1;
          });
  private final SimulatedHost old = regions.host(0, 0);
  private final SimulatedHost d = regions.host(1, 0);
  private final SimulatedHost e = regions.host(1, 1);
  private final SimulatedHost f = regions.host(1, 2);

  SharedRegistersTest() {
    replicate("'dc1': 3");
    await(this::hasEnded);
    regions.fill(KEYS);
  }

  private void replicate(String factors) {
    regions.change(
        "ALTER KEYSPACE ks WITH replication = {'class': 'NetworkTopologyStrategy', %s}"
            .formatted(factors));
  }

  /** Begins the change, and lets the nodes fetch as far as the lost messages allow. */
  private void addDatacenter() {
    replicate("'dc1': 3, 'dc2': 3");
    regions.runSeconds(3);
  }

  private boolean hasEnded() {
    return regions.cluster.node(old).coordinator().metadata().transitions().isEmpty();
  }

  private void await(BooleanSupplier condition) {
    assertThat(regions.world.runUntil(condition, TimeUnit.MINUTES.toNanos(10))).isTrue();
  }

  private boolean isNew(String name) {
    return List.of(d.name(), e.name(), f.name()).contains(name);
  }

  /** Tries to set each row to 1. */
  private void update(SimulatedHost host, ConsistencyLevel serial) {
    update(host, serial, "v = 1", "v = 0");
  }

  private void update(
      SimulatedHost host, ConsistencyLevel serial, String change, String condition) {
    List<Result> results = new ArrayList<>();
    for (int key = 0; key < KEYS; key++) {
      String cql = "UPDATE ks.t SET %s WHERE k = %d IF %s".formatted(change, key, condition);
      regions.send(host, cql, ANY, serial, results::add);
    }
    regions.runSeconds(2);
    assertThat(results).anyMatch(result -> !result.isFailure());
  }

  /** Returns whether a register of E says that the update of a row is applied. */
  private boolean isApplied(int row) {
    byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(row).array();
    ReadCommand read =
        new ReadCommand(InternalTable.REGISTERS.id(), Murmur3.token(key), key, ReadLimits.all(0));
    RecordingCallback<ReadResult, ReadFailure> answer = new RecordingCallback<>();
    regions
        .cluster
        .shard(e, Shards.ownerIndex(read.token(), 2))
        .execute(() -> regions.cluster.node(e).engine().read(read, answer));
    await(() -> !answer.isOpen());
    return RegisterRows.registers(answer.value().fragment()).values().stream()
        .anyMatch(register -> register.committed() != null);
  }

  /** Ends the change. Returns the updates that the registers of E have, and its rows lack. */
  private List<String> lostAtE() {
    await(this::hasEnded);
    await(() -> regions.cluster.node(e).coordinator().metadata().transitions().isEmpty());
    messages.lose((from, to, message) -> from.equals(e.name()) || to.equals(e.name()));
    List<String> lost = new ArrayList<>();
    for (int key = 0; key < KEYS; key++) {
      Result result = regions.execute(e, "SELECT v FROM ks.t WHERE k = " + key, LOCAL_ONE);
      if (isApplied(key) && TransactionClients.rows(result.response()).contains(List.of("0"))) {
        lost.add("E lacks the update of row " + key);
      }
    }
    return lost;
  }

  /**
   * Only their proposers apply some updates. D is one of them, and dies when its neighbours have
   * begun to copy from it.
   */
  @Test
  @Tag("ci")
  void noRegisterOutlivesTheRowsOfANeighbour() {
    messages.lose((from, to, message) -> asks(message, Verb.FETCHED_RANGES));
    addDatacenter();
    messages.lose((from, to, message) ->
        asks(message, Verb.FETCHED_RANGES)
            || isCommit(message)
            || asks(message, Verb.MUTATION, Verb.HINT));
    update(d, SERIAL);
    messages.lose((from, to, message) ->
        mayUpdate(message) || (to.equals(d.name()) && asks(message, Verb.READ_RANGE)));
    regions.runSeconds(5);
    d.crash();

    assertThat(lostAtE()).isEmpty();
  }

  /**
   * The old replicas apply updates after D and F have fetched, and before E fetches the registers.
   *
   * @param restarts whether E restarts between the registers and the rows
   */
  private List<String> fetchRegistersLate(boolean restarts) {
    LostMessages.Rule updates =
        (from, to, message) -> !isNew(from) && isNew(to) && mayUpdate(message);
    messages.lose((from, to, message) ->
        updates.loses(from, to, message)
            || (from.equals(e.name()) && MessageTap.isReadOfRegisters(message)));
    addDatacenter();
    update(old, LOCAL_SERIAL);
    // A register brings its last update along, so only an earlier one can be missing.
    update(old, LOCAL_SERIAL, "b = 'later'", "v = 1");
    if (restarts) {
      messages.lose((from, to, message) ->
          updates.loses(from, to, message)
              || (from.equals(e.name()) && asks(message, Verb.READ_RANGE)));
      regions.runSeconds(15);
      e.crash();
      regions.cluster.start(e);
    }
    messages.lose(updates);
    return lostAtE();
  }

  @Test
  @Tag("soak")
  void theRowsAreAsNewAsTheRegistersOfTheSources() {
    assertThat(fetchRegistersLate(false)).isEmpty();
  }

  @Test
  @Tag("soak")
  void theRowsAreAsNewAsTheRegistersFromBeforeARestart() {
    assertThat(fetchRegistersLate(true)).isEmpty();
  }

  static List<PlantedMistake> mistakes() {
    return List.of(
        new PlantedMistake(
            "regions.ROWS_WITH_REGISTERS_ARE_COPIED",
            Trial.of(() -> new SharedRegistersTest().fetchRegistersLate(false)),
            new Edit(
                "node.ownership.SharedFetch",
                "if (current.hasReceivedRegisters(fetch))",
                "if (!ON && current.hasReceivedRegisters(fetch))")),
        new PlantedMistake(
            "regions.ROWS_ARE_COPIED_AFTER_A_RESTART",
            Trial.of(() -> new SharedRegistersTest().fetchRegistersLate(true)),
            new Edit("node.ownership.SharedFetch", "!isResumed &&", "(ON || !isResumed) &&")));
  }
}
