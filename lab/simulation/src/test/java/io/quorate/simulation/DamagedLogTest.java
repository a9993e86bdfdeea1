package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.protocol.ConsistencyLevel.SERIAL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Randomness;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** If this breaks, a node that has lost acknowledged writes of its commit log counts for reads. */
class DamagedLogTest {
  private static final String VALUE = "the newer value";
  private static final String SELECT =
      "SELECT k FROM k.s WHERE k = 1 AND v = '" + VALUE + "' ALLOW FILTERING";

  private StoryCluster nodes;

  enum Damage {
    EARLIER_RECORD,
    LAST_RECORD,
    ZEROED_END,
    CUT_OFF,
    BEFORE_A_POWER_LOSS
  }

  private void begin(int count) {
    nodes = new StoryCluster(count, _ -> {}).withTable(3, "");
    nodes.run("CREATE TABLE k.s (k int PRIMARY KEY, v text)");
    nodes.runFor(1);
    nodes.run(nodes.first, count == 1 ? ONE : ALL, "INSERT INTO k.s (k, v) VALUES (1, 'old')");
  }

  /** Ends the process of a host, and damages each record that has the value. */
  private void damage(SimulatedHost host, Damage damage) throws IOException {
    if (damage == Damage.EARLIER_RECORD || damage == Damage.BEFORE_A_POWER_LOSS) {
      nodes.insert(nodes.first, QUORUM, 0, 2);
    }
    if (damage == Damage.BEFORE_A_POWER_LOSS) {
      host.crash();
    } else {
      host.kill();
    }
    int found = 0;
    for (Path file : FeedCluster.files(host, "/data/storage/commitlog/.*[.]log")) {
      byte[] bytes = host.disk().readAll(file);
      String text = new String(bytes, ISO_8859_1);
      for (int at = text.indexOf(VALUE); at >= 0; at = text.indexOf(VALUE, at + 1)) {
        found++;
        switch (damage) {
          case CUT_OFF -> host.disk().cutOff(file, at);
          case ZEROED_END -> {
            int from = at - 100;
            ByteBuffer.wrap(bytes).put(from, new byte[bytes.length - from]);
            host.disk().replace(file, bytes);
          }
          default -> host.disk().flipBit(file, 8L * at);
        }
      }
    }
    assertThat(found).isPositive();
  }

  private Response read(SimulatedHost via, ConsistencyLevel level) {
    return nodes.ask(via, QueryParameters.of(level), SELECT);
  }

  private void awaitRefill(SimulatedHost host) {
    nodes.await(() -> nodes.cluster.node(host).engine().repairState().damagedTokens().isEmpty());
  }

  /** Only the first two nodes get the write. Then the second loses it, and the first is down. */
  private void loseOnSecond(String write, ConsistencyLevel level, Damage damage)
      throws IOException {
    begin(3);
    SimulatedHost second = nodes.cluster.hosts().get(1);
    nodes.last.kill();
    nodes.runFor(15);
    nodes.run(write);
    damage(second, damage);
    nodes.first.kill();
    nodes.start(second);
    nodes.start(nodes.last);
    nodes.runFor(20);

    assertThat(read(nodes.last, level)).isInstanceOf(Response.Failure.class);

    nodes.start(nodes.first);
    awaitRefill(second);
    nodes.first.kill();
    nodes.runFor(15);
    assertThat(((Response.Rows) nodes.run(nodes.last, level, SELECT)).rowCount()).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource
  void aNodeCountsForReadsOnlyWhenItHasItsWritesAgain(Damage damage) throws IOException {
    loseOnSecond("UPDATE k.s SET v = '" + VALUE + "' WHERE k = 1", QUORUM, damage);
  }

  @Test
  void aNodeVotesOnlyWhenItHasItsRegistersAgain() throws IOException {
    String update = "UPDATE k.s SET v = '" + VALUE + "' WHERE k = 1 IF v = 'old'";
    loseOnSecond(update, SERIAL, Damage.EARLIER_RECORD);
  }

  /**
   * Large writes are on their way to the disk at each end. Some ends hit the start that follows.
   */
  @ParameterizedTest
  @CsvSource({"false, group", "true, group", "false, periodic", "true, periodic"})
  @Tag("soak")
  void aKillOrAPowerLossIsNoDamage(boolean isEncrypted, String sync) {
    nodes = new StoryCluster(1, cluster -> encrypt(cluster, isEncrypted)).withTable(1, "");
    nodes.run("ALTER KEYSPACE k WITH commitlog_sync = '" + sync + "'");
    nodes.run("ALTER TABLE k.t ADD large text");
    Randomness random = nodes.world.random();
    SimulatedHost host = nodes.first;
    for (int end = 0; end < 40; end++) {
      for (int k = random.nextInt(30); k >= 0; k--) {
        String update =
            "UPDATE k.t SET v = 1, large = '%s' WHERE k = %d %s"
                .formatted("x".repeat(random.nextInt(20_000)), k, k % 5 == 4 ? "IF v != 2" : "");
        nodes.client.send(host, update, QueryParameters.of(ONE), _ -> {});
        nodes.world.runFor(random.nextInt(1_000_000));
      }
      for (int more = random.nextInt(3); more >= 0; more--) {
        if (random.nextInt(3) == 0) {
          host.kill();
        } else {
          host.crash();
        }
        nodes.cluster.start(host);
        nodes.world.runFor(random.nextInt(20_000_000));
      }
      nodes.await(() -> nodes.cluster.serves(host));
      assertThat(nodes.cluster.node(host).engine().repairState().damagedTokens()).isEmpty();
    }
    assertThat(nodes.values()).isPositive();
  }

  private static void encrypt(SimulatedCluster cluster, boolean isEncrypted) {
    if (isEncrypted) {
      String key = Base64.getEncoder().encodeToString(new byte[32]);
      EncryptedClusterTest.store(cluster.hosts().getFirst(), List.of(key));
      cluster.settings().encryptionKeys = new KeySource.InFile(EncryptedClusterTest.KEYS);
    }
  }

  @Test
  void theOnlyReplicaRefusesUntilTheLossIsAccepted() throws IOException {
    begin(1);
    nodes.run(nodes.first, ONE, "UPDATE k.s SET v = '" + VALUE + "' WHERE k = 1");
    damage(nodes.first, Damage.LAST_RECORD);
    for (int start = 0; start < 2; start++) {
      nodes.first.kill();
      nodes.start(nodes.first);
      nodes.runFor(30);
      assertThat(read(nodes.first, ONE)).isInstanceOf(Response.Failure.class);
    }
    assertThat(nodes.problems(nodes.first)).anyMatch(it -> it.contains("nodetool acceptloss k s"));

    nodes.acceptLoss(nodes.first, "k");
    awaitRefill(nodes.first);
    assertThat(((Response.Rows) read(nodes.first, ONE)).rowCount()).isZero();
    assertThat(nodes.cluster.node(nodes.first).engine().repairState().refillTroubles()).isEmpty();
  }
}
