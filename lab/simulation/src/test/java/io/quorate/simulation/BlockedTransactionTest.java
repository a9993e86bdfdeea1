package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.quorate.admin.AdminFeature;
import io.quorate.admin.api.TransactionAnswers.TransactionLoad;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.roles.Access;
import io.quorate.paxos.feature.PaxosFeature;
import io.quorate.paxos.feature.TransactionStatus;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.simulation.cluster.Accounts;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.MessageTap;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A transaction changes a row with three replicas and a row with one, whose node dies during the
 * commit. If this breaks, a DROP takes half of the transaction back, its late end brings a deleted
 * row back, or no operator learns why a row is blocked.
 */
@Tag("soak")
class BlockedTransactionTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final RoundsCluster rounds = new RoundsCluster(4, 4, 2);
  private final SimulatedCluster cluster = rounds.cluster;
  private final SimulatedHost lonely = cluster.hosts().getLast();
  private final Accounts client = new Accounts(cluster, "none", 0);
  private final int key =
      rounds.key(k -> rounds.holds(rounds.first, k) && !rounds.holds(lonely, k));
  private final int lonelyKey;
  private int stepsToLonely;

  BlockedTransactionTest() {
    execute(
        "CREATE KEYSPACE solo WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    execute("CREATE TABLE solo.t (k int PRIMARY KEY, v bigint)");
    lonelyKey =
        rounds.key(k ->
            rounds
                .metadata()
                .placement()
                .holders("solo", KeyedTables.token(k))
                .contains(cluster.node(lonely).core().hostId()));
    execute(transaction(1));
    rounds.world.runFor(SECOND / 5);
  }

  private List<String> execute(String cql) {
    return client.execute(rounds.first, cql);
  }

  private String transaction(int value) {
    return ("BEGIN TRANSACTION UPDATE ks.t SET v = %1$d WHERE k = %2$d;"
            + " UPDATE solo.t SET v = %1$d WHERE k = %3$d; COMMIT TRANSACTION")
        .formatted(value, key, lonelyKey);
  }

  private TransactionLoad load(SimulatedHost host) {
    List<TransactionLoad> answers = new ArrayList<>();
    cluster
        .shard(host, 0)
        .execute(() ->
            TransactionStatus.ask(
                cluster.node(host).core(),
                PaxosFeature.of(cluster.node(host).parts()).serial(),
                Callback.of(status -> answers.add(status.describe(Access.ANONYMOUS)), why -> {})));
    rounds.await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  /** Counts the steps that the lonely node gets. The first locks, and the second stages. */
  private boolean isStepToLonely(String to, ByteBuf message) {
    boolean is = to.equals(lonely.name()) && MessageTap.isToProposer(message);
    stepsToLonely += is ? 1 : 0;
    return is;
  }

  /** Stops the lonely node before a recovery begins. */
  private void crashLonely() {
    rounds.world.runFor(SECOND / 5);
    lonely.crash();
    rounds.messages.heal();
  }

  private void assertEndsAfterRestart() {
    rounds.restart(lonely);
    rounds.world.runFor(10 * SECOND);
    assertThat(execute("SELECT v FROM solo.t WHERE k = " + lonelyKey)).containsExactly("2");
  }

  @Test
  void aRetiredTableKeepsTheOnlyCommitRecord() {
    rounds.messages.lose((from, to, message) -> isStepToLonely(to, message) && stepsToLonely > 2);
    execute(transaction(2));
    crashLonely(); // it has not learnt of the commit
    rounds.world.runFor(10 * SECOND);

    execute("DROP TABLE ks.t");
    assertThatThrownBy(() -> SimulatedRestore.clear(cluster, _ -> true))
        .hasMessageContaining("have not ended");

    assertEndsAfterRestart();
    SimulatedRestore.clear(cluster, _ -> true);
  }

  @Test
  void aDropKeepsTheOnlyCommitRecord() {
    execute("ALTER TABLE solo.t WITH allow_auto_snapshot = false");
    execute("ALTER TABLE ks.t WITH allow_auto_snapshot = false");
    rounds.messages.lose((from, to, message) -> isStepToLonely(to, message) && stepsToLonely > 2);
    execute(transaction(2));
    crashLonely(); // it has not learnt of the commit
    rounds.world.runFor(10 * SECOND);

    assertThatThrownBy(() -> execute("DROP TABLE solo.t")).hasMessageContaining("that are down");
    assertThatThrownBy(() -> execute("DROP TABLE ks.t")).hasMessageContaining("have not ended");
    assertThat(load(rounds.first).partitions()).as("as the error says").hasSize(1);
    execute("CREATE TABLE solo.other (k int PRIMARY KEY)");
    execute("DROP TABLE solo.other");

    assertEndsAfterRestart();
    execute("DROP TABLE ks.t");
  }

  @Test
  void anIntentIsReportedAndKeepsNewerTombstones() {
    rounds.messages.lose((from, to, message) ->
        !isStepToLonely(to, message) && stepsToLonely >= 2 && from.equals(lonely.name()));
    new CqlClient(cluster)
        .send(rounds.first, transaction(2), QueryParameters.of(ConsistencyLevel.QUORUM), any -> {});
    crashLonely(); // it has its intent, but no other node knows that
    rounds.world.runFor(25 * SECOND);
    assertThat(AdminFeature.problemsOf(cluster.node(rounds.first).parts()))
        .anyMatch(problem -> problem.contains("partition " + key + " of ks.t"));
    assertThat(load(rounds.first).partitions())
        .singleElement()
        .matches(row -> row.key().equals("" + key) && row.oldestIntentMicros() > 20_000_000);

    execute("DELETE FROM ks.t WHERE k = " + key);
    rounds.runRounds(6);
    rounds.compact();

    assertEndsAfterRestart();
    assertThat(execute("SELECT v FROM ks.t WHERE k = " + key)).isEmpty();
    rounds.runRounds(6);
    rounds.compact();
    assertThat(rounds.table.hasTombstone(key)).as("the purge goes on").isFalse();
  }
}
