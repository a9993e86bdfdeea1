package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** If this breaks, writes that one client awaits in turn are stored in the order of the clocks. */
class ListOrderTest {
  private static final List<Integer> TURNS = IntStream.range(0, 8).boxed().toList();

  private final StoryCluster story = new StoryCluster(3, _ -> {}).withTable(3, "");

  ListOrderTest() {
    story.run("ALTER TABLE k.t ADD l list<int>");
    story.run("CREATE TABLE k.events (k int, id timeuuid, v int, PRIMARY KEY (k, id))");
    story.last.jumpClock(200_000);
    story.runFor(5);
  }

  /** The even turns go to the node whose clock is ahead. */
  private void inTurn(IntFunction<String> statement) {
    for (int i : TURNS) {
      story.run(i % 2 == 0 ? story.last : story.first, ConsistencyLevel.ALL, statement.apply(i));
    }
  }

  private List<String> lines(String query) {
    return CqlClient.lines((Response.Rows) story.run(query));
  }

  @Test
  void elementsHaveTheOrderOfTheirStatements() {
    inTurn(i -> "UPDATE k.t SET l = l + [%d] WHERE k = 1".formatted(i));
    inTurn(i -> "UPDATE k.t SET l = [%d] + l WHERE k = 2".formatted(7 - i));
    inTurn(i ->
        "UPDATE k.t SET l = l + [%d] WHERE k = 3 %s".formatted(i, i % 2 == 0 ? "IF v = null" : ""));
    assertThat(lines("SELECT l FROM k.t")).hasSize(3).containsOnly(TURNS.toString());
  }

  @Test
  void timeUuidsHaveTheOrderOfTheirStatements() {
    inTurn(i -> "INSERT INTO k.events (k, id, v) VALUES (1, now(), %d)".formatted(i));
    assertThat(
            lines("SELECT v FROM k.events WHERE k = 1 AND id <= maxTimeuuid(currentTimestamp())"))
        .hasToString(TURNS.toString());
  }
}
