package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.SimulatedRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, rows of which no copy is left read as absent, or can never be used again. */
class LostRowsTest {
  private static final int ROWS = 400;

  private final StoryCluster nodes =
      new StoryCluster(3, _ -> {})
          .withTable(3, "WITH compression = {'class': 'LZ4Compressor', 'chunk_length_in_kb': 1}");
  private final List<SimulatedHost> hosts = List.copyOf(nodes.cluster.hosts());

  /** Damages the first block of the table on some nodes, and lets them try to restore it. */
  private void damage(List<SimulatedHost> victims) throws IOException {
    UUID table = nodes.cluster.metadata().table("k", "t").id();
    victims.forEach(nodes::compact);
    for (SimulatedHost victim : victims) {
      for (Path file : FeedCluster.files(victim, ".*/tables/" + table + "/.*[.]sst")) {
        victim.disk().flipBit(file, 80);
      }
      nodes.cluster.node(victim).engine().maintenance().verify(table, Callback.ended(() -> {}));
    }
    nodes.runFor(1);
  }

  /** Reads each row, and returns the number of refusals. No row may be absent. */
  private int refusedRows(ConsistencyLevel level) {
    int refused = 0;
    for (int k = 0; k < ROWS; k++) {
      String select = "SELECT v FROM k.t WHERE k = " + k;
      if (nodes.ask(nodes.first, QueryParameters.of(level), select) instanceof Response.Rows rows) {
        assertThat(rows.rowCount()).as(select).isEqualTo(1);
      } else {
        refused++;
      }
    }
    return refused;
  }

  private boolean areAllWhole() {
    return hosts.stream()
        .allMatch(
            host -> nodes.cluster.node(host).engine().repairState().damagedTokens().isEmpty());
  }

  private void loseRowsEverywhere() throws IOException {
    nodes.insert(nodes.first, ALL, 0, ROWS);
    damage(hosts);
    nodes.runFor(40);
  }

  @Test
  void onlyTheLostTokensAreRefusedUntilTheOperatorAcceptsTheLoss() throws IOException {
    loseRowsEverywhere();
    nodes.first.kill();
    nodes.start(nodes.first);
    nodes.runFor(20);

    int refused = refusedRows(ONE);
    assertThat(refused).isBetween(1, ROWS / 2);
    assertThat(nodes.failure(ALL, "SELECT count(*) FROM k.t").toString())
        .contains("nodetool acceptloss k t");
    assertThat(nodes.problems(nodes.first)).anyMatch(it -> it.contains("nodetool acceptloss k t"));

    hosts.forEach(host -> nodes.acceptLoss(host, "k"));
    assertThat(areAllWhole()).isTrue();
    assertThat(nodes.values()).isBetween(ROWS - refused, ROWS - 1);

    damage(hosts);
    nodes.runFor(40);
    nodes.failure(ALL, "SELECT count(*) FROM k.t"); // the consent was only for the first loss
  }

  /** A restore with {@code --replace} begins in this way. */
  @Test
  void aTruncationEndsTheRefusal() throws IOException {
    loseRowsEverywhere();

    nodes.run("TRUNCATE k.t");
    nodes.insert(nodes.first, ALL, 0, 10);

    assertThat(nodes.values()).isEqualTo(10);
    nodes.runFor(15);
    assertThat(nodes.problems(nodes.first))
        .anyMatch(problem -> problem.contains("nodetool autosnapshot clear truncated-"));

    SimulatedRestore.clear(nodes.cluster, _ -> true);
    nodes.runFor(15);
    assertThat(nodes.problems(nodes.first)).isEmpty();
  }

  @Test
  void anUndamagedMinorityMayHaveMissedTheWrites() throws IOException {
    nodes.last.kill();
    nodes.runFor(15);
    nodes.insert(nodes.first, QUORUM, 0, ROWS);
    damage(hosts.subList(0, 2));
    nodes.start(nodes.last);
    nodes.runFor(60);

    assertThat(refusedRows(QUORUM)).isBetween(1, ROWS / 2);

    nodes.acceptLoss(nodes.first, "k");
    nodes.await(this::areAllWhole); // the second node is a minority now
  }

  @Test
  void oneDamagedReplicaNeedsNoOperator() throws IOException {
    nodes.insert(nodes.first, ALL, 0, ROWS);
    damage(List.of(nodes.first));

    nodes.await(this::areAllWhole);

    assertThat(refusedRows(ALL)).isZero();
  }
}
