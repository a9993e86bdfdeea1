package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.simulation.FlawedMessaging.Flaw;
import io.quorate.simulation.OwnershipRun.Moment;
import io.quorate.simulation.cluster.Registers;
import io.quorate.simulation.model.History.Outcome;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients write rows, counters and conditional updates while {@code ALTER KEYSPACE} changes the
 * number of replicas. If this breaks, acknowledged writes are lost.
 */
@Tag("soak")
class AlteredReplicationTest {

  private static OwnershipRun cluster(long seed, int factor, int nodes) {
    return new OwnershipRun(seed, factor, nodes, Flaw.NONE);
  }

  /** Clients write while one node misses everything. Its hints have not arrived at the end. */
  private static void writeWithoutTheFirstNode(OwnershipRun run) {
    run.world.runFor(TimeUnit.SECONDS.toNanos(2));
    List<String> names = run.cluster.hosts().stream().map(SimulatedHost::name).toList();
    run.world.links().partition(names.subList(0, 1), names.subList(1, names.size()));
    run.world.runFor(TimeUnit.SECONDS.toNanos(3));
    run.world.links().heal();
  }

  /** Returns the answer to a statement that changes the number of replicas. */
  private static Outcome alter(OwnershipRun run, int factor) {
    List<Outcome> heard = new ArrayList<>();
    run.registers.attempt(
        run.cluster.hosts().get(1),
        new MetadataChange.AlterKeyspace(
            Registers.KEYSPACE, new Replication.Simple(factor), true, SyncMode.DEFAULT),
        heard::add);
    run.await("an answer", () -> !heard.isEmpty());
    return heard.getFirst();
  }

  private static int factor(OwnershipRun run) {
    KeyspaceMetadata keyspace = run.metadata().keyspace(Registers.KEYSPACE);
    return Objects.requireNonNull(keyspace).replication().totalFactor();
  }

  private static void alterToTheEnd(OwnershipRun run, int factor) {
    while (alter(run, factor) != Outcome.OK) {
      run.world.runFor(TimeUnit.MILLISECONDS.toNanos(100)); // the metadata ring elects a leader
    }
    run.await("the statement has taken effect", () -> factor(run) == factor);
    run.await("all rows have moved", () -> run.transition() == null);
  }

  /** Clients work through a change, and nothing that they were told is wrong. */
  private static void check(long seed, int before, int after, int nodes) {
    OwnershipRun run = cluster(seed, before, nodes);
    Counters counters = new Counters(run.cluster, false);
    ConditionalRegisters conditional = new ConditionalRegisters(run.cluster);
    run.registers.change(ConditionalRegisters.creation());
    run.registers.change(Counters.creation());
    run.work(2);
    counters.work();
    conditional.begin(4);
    writeWithoutTheFirstNode(run);
    alterToTheEnd(run, after);
    run.world.runFor(TimeUnit.SECONDS.toNanos(1));
    counters.end();
    conditional.end();
    run.stopWork();
    assertThat(run.missing()).as("seed %d, %d to %d replicas", seed, before, after).isEmpty();
    run.rest();
    assertThat(counters.violations()).isEmpty();
    assertThat(conditional.anomaly()).isNull();
    assertThat(conditional.applied()).isPositive();
  }

  @Test
  void moreReplicas() {
    for (long seed : Seeds.of(1)) {
      check(seed, 1, 3, 3);
      check(seed, 2, 3, 4);
      check(seed, 3, 5, 5);
    }
  }

  @Test
  void fewerReplicas() {
    for (long seed : Seeds.of(1)) {
      check(seed, 3, 1, 3);
      check(seed, 3, 2, 4);
      check(seed, 5, 3, 5);
    }
  }

  /** Negative control: the replicas that stay fetch nothing from those that go. */
  @Test
  void withoutAFetchRowsAreMissing() {
    assertThat(LongStream.rangeClosed(1, 5).anyMatch(this::missesRowsWithoutAFetch)).isTrue();
  }

  private boolean missesRowsWithoutAFetch(long seed) {
    OwnershipRun run = new OwnershipRun(seed, 3, 3, Flaw.FETCHES_NOTHING);
    run.work(2);
    writeWithoutTheFirstNode(run);
    alterToTheEnd(run, 1);
    run.stopWork();
    return !run.missing().isEmpty();
  }

  @Test
  void anyNodeMayLosePowerMeanwhile() {
    for (Moment moment : Moment.values()) {
      for (int victim = 0; victim < 3; victim++) {
        OwnershipRun run = cluster(1 + victim, 1, 3);
        run.work(2);
        run.world.runFor(TimeUnit.SECONDS.toNanos(2));
        alter(run, 3);
        run.await(moment);
        SimulatedHost host = run.cluster.hosts().get(victim);
        host.crash();
        run.world.runFor(TimeUnit.SECONDS.toNanos(3));
        run.cluster.start(host);
        run.await("it ends", () -> run.cluster.serves(host) && run.transition() == null);
        run.rest();
        assertThat(factor(run)).isEqualTo(3);
        assertThat(run.missing()).as("%s, node %d", moment, victim).isEmpty();
      }
    }
  }

  /** The change waits for the node. The operator undoes it with a second statement. */
  @Test
  void aChangeThatWaitsForADeadNodeCanBeUndone() {
    OwnershipRun run = cluster(1, 1, 4);
    run.work(2);
    run.world.runFor(TimeUnit.SECONDS.toNanos(2));
    alter(run, 3);
    run.await(Moment.ANNOUNCED);
    run.cluster.hosts().get(3).crash();
    run.world.runFor(TimeUnit.SECONDS.toNanos(20));
    assertThat(run.transition()).isNotNull();
    assertThat(alter(run, 2)).as("it replaces the first change").isEqualTo(Outcome.OK);
    assertThat(run.transition().alteration().before().totalFactor()).isOne();
    alterToTheEnd(run, 1);
    run.cluster.start(run.cluster.hosts().get(3));
    run.await("it is back", () -> run.cluster.serves(run.cluster.hosts().get(3)));
    run.rest();
    assertThat(run.missing()).isEmpty();
  }

  @Test
  void aNodeJoinsMeanwhile() {
    OwnershipRun run = cluster(1, 1, 3);
    run.work(2);
    run.world.runFor(TimeUnit.SECONDS.toNanos(2));
    alter(run, 3);
    SimulatedHost host = run.cluster.addHost();
    run.cluster.start(host);
    run.await("both have ended", () -> run.cluster.serves(host) && run.transition() == null);
    UUID joined = run.cluster.node(host).coordinator().localHostId();
    assertThat(run.metadata().node(joined)).isNotNull();
    assertThat(factor(run)).isEqualTo(3);
    run.rest();
    assertThat(run.missing()).isEmpty();
  }

  @Test
  void theKeyspaceMayBeDroppedMeanwhile() {
    OwnershipRun run = cluster(1, 1, 3);
    alter(run, 3);
    run.registers.change(new MetadataChange.DropKeyspace(Registers.KEYSPACE, true));
    run.await("nothing is left to do", () -> run.transition() == null);
    assertThat(run.canChangeMetadata()).isTrue();
  }
}
