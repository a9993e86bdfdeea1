package io.quorate.simulation;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.internode.Verb;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.cluster.CqlClient;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a replica that has missed writes makes reads slow, or a read returns a row that a
 * later one misses.
 */
class UnequalReplicasTest {
  private static final int ROWS = 600;
  private static final List<String> FIRST_ROW =
      List.of(
          "WHERE k = 1 LIMIT 1",
          "WHERE k = 1 ORDER BY c DESC LIMIT 1",
          "WHERE token(k) = token(1) LIMIT 1",
          "WHERE token(k) = token(1) PER PARTITION LIMIT 1");

  private final LostMessages lost = new LostMessages();
  private final StoryCluster story =
      new StoryCluster(3, cluster -> cluster.filterMessaging(lost::filter));
  private boolean losesWrites;
  private int reads;
  private int writes;

  UnequalReplicasTest() {
    story.run("CREATE KEYSPACE k" + StoryCluster.replication(3));
    story.run("CREATE TABLE k.t (k int, c int, v int, PRIMARY KEY (k, c))");
    for (SimulatedHost host : story.cluster.hosts()) {
      story.cluster.node(host).parts().data().hints().setPaused(true, () -> {});
    }
    story.runFor(1);
    lost.lose((from, to, message) -> {
      boolean isWrite = LostMessages.asks(message, Verb.MUTATION);
      writes += isWrite ? 1 : 0;
      reads += LostMessages.asks(message, Verb.READ, Verb.READ_RANGE) ? 1 : 0;
      return (losesWrites && isWrite) || LostMessages.asks(message, Verb.SUM_RANGE);
    });
  }

  static List<PlantedMistake> mistakes() {
    return List.of(
        mistake("ANSWERS_BEFORE_THE_REPAIR", "!steps.repair(replica)", "$ || ON"),
        mistake(
            "TRUSTS_AN_ANSWER_AFTER_THE_MERGE",
            "move(replica, State.ASKED, State.ANSWERED);",
            "move(replica, State.ASKED, isMerged ? State.HAS_RESULT : State.ANSWERED);"));
  }

  private static PlantedMistake mistake(String name, String right, String wrong) {
    return new PlantedMistake(
        "reads." + name,
        PlantedMistake.Trial.ofTest(
            () -> new UnequalReplicasTest().noReadReturnsARowThatOnlyOneReplicaHas()),
        new Edit("coordinator.read.ReadProgress", right, wrong));
  }

  @Test
  void noReadReturnsARowThatOnlyOneReplicaHas() {
    losesWrites = true;
    story.run(story.first, ONE, "INSERT INTO k.t (k, c) VALUES (1, 1)");
    for (String rows : FIRST_ROW) {
      assertThat(story.failure(QUORUM, "SELECT c FROM k.t " + rows).code())
          .isEqualTo(ErrorCode.READ_TIMEOUT);
    }
  }

  @Test
  void aDeletedRangeIsRepairedOnce() {
    for (String rows : FIRST_ROW) {
      readAfterMissed(rows, "c < 0", "c > 0");
      assertThat(writes).as(rows).isBetween(1, 2); // the second read may meet the other range
      assertThat(reads).as(rows).isBetween(1, 3);
    }
  }

  @Test
  @Tag("ci")
  void aShortReadAsksForMoreAtEachStep() {
    for (String rows : FIRST_ROW) {
      readAfterMissed(rows, "c IN (" + otherRows() + ")");
      assertThat(reads).as(rows).isBetween(2, 16);
    }
  }

  /** Deletes all rows but the middle one, only on the coordinator. Then reads the first row. */
  private void readAfterMissed(String rows, String... deletions) {
    story.run(
        story.first, ALL, "UPDATE k.t SET v = 1 WHERE k = 1 AND c IN (0, " + otherRows() + ")");
    losesWrites = true;
    for (String deleted : deletions) {
      story.run(story.first, ONE, "DELETE FROM k.t WHERE k = 1 AND " + deleted);
    }
    losesWrites = false;
    reads = 0;
    writes = 0;
    assertThat(CqlClient.lines((Response.Rows) story.run("SELECT c FROM k.t " + rows)))
        .containsExactly("0");
  }

  private static String otherRows() {
    return IntStream.rangeClosed(1, ROWS)
        .mapToObj(c -> c + ", " + -c)
        .collect(Collectors.joining(", "));
  }
}
