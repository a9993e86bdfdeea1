package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.PlantedMistake.Trial;
import io.quorate.simulation.cluster.SimulatedCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, one old timestamp makes a repair read all tables, or is never repaired. */
class BackdatedWritesTest {
  private final StoryCluster story =
      new StoryCluster(3, nodes -> nodes.settings().repairIntervalMillis = 6_000).withTable(3, "");
  private final SimulatedCluster cluster = story.cluster;

  static List<PlantedMistake> mistakes() {
    Trial absence = Trial.ofTest(() -> new BackdatedWritesTest().anOldTimestampOutlastsAnAbsence());
    return List.of(
        new PlantedMistake(
            "backdated.WIDENS_ALL_TABLES",
            Trial.ofTest(() -> new BackdatedWritesTest().aCrashComparesNoOldRowsOfOtherTables()),
            new Edit("node.repair.RoundClosing", "backdated.size() < MAX_NAMED_TABLES", "false")),
        new PlantedMistake(
            "backdated.FORGETS_DURING_AN_ABSENCE",
            absence,
            new Edit(
                "metadata.rules.RoundRules",
                "neededFrom(leastCarriedMicros()",
                "neededFrom(ON ? leastBeforeMicros : leastCarriedMicros()")));
  }

  @Test
  @Tag("ci")
  void aCrashComparesNoOldRowsOfOtherTables() {
    story.run("CREATE TABLE k.large (k int PRIMARY KEY, v text)");
    for (int key = 0; key < 200; key++) {
      story.run("INSERT INTO k.large (k, v) VALUES (%d, '%s')".formatted(key, "x".repeat(500)));
    }
    runRounds(5);
    long before = comparedBytes();

    story.run("INSERT INTO k.t (k, v) VALUES (1, 1) USING TIMESTAMP 1");
    story.last.kill();
    story.start(story.last);
    runRounds(4);

    assertThat(comparedBytes() - before).as("of 100,000 bytes").isLessThan(5_000);
  }

  @Test
  @Tag("ci")
  void anOldTimestampOutlastsAnAbsence() {
    runRounds(5);
    story.last.kill();
    runRounds(1);
    story.run("INSERT INTO k.t (k, v) VALUES (1, 1) USING TIMESTAMP 1");
    runRounds(5);
    story.start(story.last);
    runRounds(8);

    Response rows = story.run(story.last, ConsistencyLevel.ONE, "SELECT v FROM k.t WHERE k = 1");
    assertThat(((Response.Rows) rows).rowCount()).isOne();
    assertThat(cluster.metadata().repairRounds().backdated().byTable()).isEmpty();
  }

  private long comparedBytes() {
    return cluster.node(story.first).parts().repair().rounds().counters().comparedBytes();
  }

  private void runRounds(int count) {
    long wanted = cluster.metadata().repairRounds().compared() + count;
    story.await(() -> cluster.metadata().repairRounds().compared() >= wanted);
  }
}
