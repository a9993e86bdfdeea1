package io.quorate.lab.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.admin.api.Json;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.lab.AllCommands;
import io.quorate.simulation.Scenario;
import io.quorate.simulation.cluster.ReachedSteps;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * If this breaks, nobody can search for faults, measure a large cluster, or read the figures in a
 * script.
 */
class SimCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int sim(String options) {
    Logger log = (Logger) LoggerFactory.getLogger("io.quorate");
    Level level = log.getLevel();
    try {
      return AllCommands.commandLine()
          .setOut(new PrintWriter(out))
          .setErr(new PrintWriter(err))
          .execute(("sim --seed 2 " + options).split(" "));
    } finally {
      log.setLevel(level);
    }
  }

  @Test
  @Tag("soak")
  void theCostsOfANodeArePrintedAsJsonAndTheProgressApart() throws IOException {
    assertThat(sim("--nodes 5 -o JSON")).isZero();

    assertThat(JSON.std.mapFrom(out.toString()))
        .containsEntry("ok", true)
        .containsEntry("nodes", 5)
        .containsKeys("heap_bytes", "idle", "add_ten_nodes");
    assertThat(err.toString()).contains("add ten nodes");
  }

  @Test
  void tooFewNodesAndAScenarioAreRefused() {
    assertThat(sim("--nodes 4")).isEqualTo(1);
    assertThat(sim("--nodes 5 --scenario STEADY")).isEqualTo(1);

    assertThat(err.toString()).contains("--nodes must be at least 5", "cannot be combined");
  }

  @Test
  @Tag("soak")
  void aSearchEndsWithItsTable() throws IOException {
    assertThat(sim("--scenario STEADY --seconds 1 --faults CUTS:1 -o JSON")).isZero();

    SimSearch.Summary summary = Json.read(out.toString(), SimSearch.Summary.class);
    assertThat(summary.total().seeds()).isPositive();
    assertThat(summary.table()).contains("seeds a minute", "STEADY");
    assertThat(summary.steps())
        .anyMatch(each -> each.step() == IrreversibleStep.DELIVERED_HINT && each.seeds() > 0);
  }

  @Test
  void aSearchNamesTheStepsThatNoSeedHasReached() throws InterruptedException {
    SimSearch search = new SimSearch(List.of(Scenario.STEADY, Scenario.UNDO), 1, 1, Long.MAX_VALUE);
    search.count(Map.of(IrreversibleStep.PURGE, new ReachedSteps.Count(1, 1, 0)));
    search.count(Map.of(IrreversibleStep.PURGE, new ReachedSteps.Count(1, 0, 0)));

    assertThat(search.run(1, SimSearch.HANG, (_, _) -> true).table())
        .containsPattern("\npurge +2 +1 +0\n")
        .contains("never reached: cleanup\n", "never reached: oldest audit file; see AuditLogTest")
        .doesNotContain("never reached: purge\n");
  }

  @Test
  void aSearchGoesOnAfterAFailure() throws InterruptedException {
    SimSearch search = new SimSearch(List.of(Scenario.values()), 7, 3, Long.MAX_VALUE);

    SimSearch.Summary summary = search.run(2, SimSearch.HANG, (scenario, seed) -> seed != 7);

    assertThat(summary.scenarios())
        .hasSize(Scenario.values().length)
        .allMatch(line -> line.seeds() == 3 && line.failures() == 1);
  }

  @Test
  void aSeedThatHangsIsNamed() {
    SimSearch search = new SimSearch(List.of(Scenario.STEADY), 7, 1, Long.MAX_VALUE);
    CompletableFuture<Boolean> end = new CompletableFuture<>();

    assertThatThrownBy(() -> search.run(1, Duration.ZERO, (scenario, seed) -> end.join()))
        .hasMessageContainingAll("does not end; repeat:", "sim --seed 7 --scenario STEADY");
    end.complete(true);
  }

  @Test
  void aSeedThatFillsTheHeapIsNamed() {
    SimSearch search = new SimSearch(List.of(Scenario.STEADY), 7, 1, Long.MAX_VALUE);
    SimSearch.Trial fills =
        (scenario, seed) -> {
          throw new OutOfMemoryError();
        };

    assertThatThrownBy(() -> search.run(1, SimSearch.HANG, fills))
        .hasMessageContainingAll("filled the heap", "sim --seed 7 --scenario STEADY");
  }

  @Test
  void unknownNamesAndAnEmptySearchAreRefused() {
    assertThat(sim("--scenario CALM")).isEqualTo(1);
    assertThat(sim("--faults CUTS,RAIN")).isEqualTo(1);
    assertThat(sim("--runs 0")).isEqualTo(1);

    assertThat(err.toString()).contains("SWARM, ALL", "'RAIN' is no fault", "at least 1");
  }
}
