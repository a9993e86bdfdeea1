package io.quorate.simulation;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.simulation.cluster.Accounts;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.simulation.cluster.StalledFetches;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, one node with damaged registers holds up all transactions during a backup or a
 * DROP, until it has restored them.
 */
class PauseWithDamageTest {
  @Test
  void aDropEndsWithoutTheNode() throws IOException {
    RoundsCluster nodes = new RoundsCluster(3, 4, 6);
    Accounts client = new Accounts(nodes.cluster, "none", 0);
    SimulatedHost last = nodes.cluster.hosts().getLast();
    client.execute(nodes.first, "CREATE TABLE ks.other (k int PRIMARY KEY, v bigint)");
    client.execute(
        nodes.first,
        "BEGIN TRANSACTION UPDATE ks.t SET v = 7 WHERE k = 1;"
            + " UPDATE ks.other SET v = 7 WHERE k = 2; COMMIT TRANSACTION");
    nodes.compact();
    nodes.fetches.stall(Long.MAX_VALUE / 2);
    nodes.damage(last, InternalTable.REGISTERS.id());
    last.kill(); // a running node has its intents in memory
    nodes.restart(last);
    nodes.world.runFor(SECONDS.toNanos(3));

    client.execute(nodes.first, "DROP TABLE ks.other");
    SimulatedRestore.clear(nodes.cluster, _ -> true);

    assertThat(nodes.isDamaged(last)).isTrue();
    assertThat(nodes.metadata().transactions().pauses()).isEmpty();
    assertThat(client.execute(nodes.first, "SELECT v FROM ks.t WHERE k = 1")).containsExactly("7");
  }

  /** The node finds the damage when the pause has already lasted for two seconds. */
  @Test
  void aDropEndsWithoutARunningNodeThatCannotRemoveAnIntent() throws IOException {
    RoundsCluster nodes = new RoundsCluster(3, 4, 6);
    Accounts client = new Accounts(nodes.cluster, "bank", 2);
    SimulatedHost last = nodes.cluster.hosts().getLast();
    client.open(nodes.first);
    List<Boolean> transfers = new ArrayList<>();
    client.transfer(nodes.first, true, transfers::add);
    nodes.await(() -> transfers.size() == 1);
    nodes.compact();
    nodes.fetches.stall(Long.MAX_VALUE / 2);

    client.transfer(nodes.first, true, transfers::add);
    nodes.await(() -> transfers.size() == 2);
    nodes.messages.lose((from, to, message) ->
        (from.equals(last.name()) || to.equals(last.name())) && LostMessages.mayUpdate(message));
    UUID registers = InternalTable.REGISTERS.id();
    RoundsCluster.flipBits(last, registers);
    nodes.world.after(
        SECONDS.toNanos(2),
        () ->
            nodes
                .cluster
                .node(last)
                .engine()
                .maintenance()
                .verify(registers, Callback.ended(() -> {})));

    client.execute(nodes.first, "DROP KEYSPACE bank");
    SimulatedRestore.clear(nodes.cluster, _ -> true);

    assertThat(nodes.isDamaged(last)).isTrue();
    assertThat(nodes.metadata().transactions().pauses()).isEmpty();
  }

  @Test
  void aBackupEndsWithoutTheNode() throws IOException {
    BackupCluster backups =
        new BackupCluster(
            1,
            3,
            3,
            cluster -> {
              StalledFetches fetches = new StalledFetches(cluster.world());
              fetches.stall(Long.MAX_VALUE / 2);
              cluster.filterMessaging((_, messaging) -> fetches.filter(messaging));
            });
    SimulatedHost first = backups.cluster.hosts().getFirst();
    SimulatedHost last = backups.cluster.hosts().getLast();
    List<Boolean> transfers = new ArrayList<>();
    Accounts bank = new Accounts(backups.cluster, "bank", 4);
    bank.open(first);
    bank.transfer(first, true, transfers::add);
    backups.await(() -> !transfers.isEmpty());
    backups.writeFile(0, 1);
    last.kill();
    RoundsCluster.flipBits(last, InternalTable.REGISTERS.id());
    backups.cluster.start(last);
    backups.await(() -> backups.cluster.serves(last));
    backups.world.runFor(SECONDS.toNanos(5));

    assertThat(backups.backUp(first, "one")).isEmpty();
    assertThat(backups.cluster.node(last).engine().repairState().damagedTokens()).isNotEmpty();
  }
}
