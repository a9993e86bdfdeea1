package io.quorate.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Statement;
import io.quorate.lab.AllCommands;
import io.quorate.lab.cluster.SteadyLoad;
import io.quorate.node.TestTimeout;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.JsonValue;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.cluster.NodeDirectory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * If this breaks, requests at QUORUM fail when one node is killed or restarted. The test uses node
 * processes.
 */
@Tag("soak")
class DrillTest {
  @TempDir Path directory;

  private final StringWriter err = new StringWriter();

  @BeforeEach
  void launcher() throws Exception {
    TestLauncher.install(directory);
  }

  @AfterEach
  void noLauncher() {
    TestLauncher.uninstall();
  }

  /**
   * Runs a drill, and returns its report. Its guarantees must hold, except for those about time:
   * the machine may be busy.
   */
  private JsonValue drill(String name) throws Exception {
    return drill(name, 1);
  }

  private JsonValue drill(String name, int seconds) throws Exception {
    StringWriter out = new StringWriter();
    CommandLine line = AllCommands.commandLine();
    line.setOut(new PrintWriter(out));
    line.setErr(new PrintWriter(err));
    line.execute(
        "drill",
        name,
        "--duration=" + seconds,
        "--rate=100",
        "--times=2",
        "-o=json",
        "--address",
        Subnet.reserve().address(1));
    assertThat(out.toString()).as(err.toString()).isNotEmpty();
    JsonValue drill = JsonValue.parse(out.toString()).elements().getFirst();
    assertThat(drill.at("promises").elements())
        .as("%s%s", out, err)
        .isNotEmpty()
        .allMatch(promise -> promise.bool("kept") || promise.bool("time_limit"));
    long writes =
        drill.at("loads").elements().stream()
            .mapToLong(load -> load.number("acknowledged_writes"))
            .sum();
    System.out.println(name + ": " + writes + " acknowledged writes");
    assertThat(writes).as("%s", drill).isGreaterThan(20);
    return drill;
  }

  /** Returns the time of a step in the timeline. */
  private static double seconds(JsonValue drill, String step) {
    for (JsonValue one : drill.at("timeline").elements()) {
      if (one.text("step").equals(step)) {
        assertThat(one.at("seconds").isNull()).as("%s was not seen in %s", step, drill).isFalse();
        return one.real("seconds");
      }
    }
    throw new AssertionError("no step '" + step + "' in " + drill);
  }

  @Test
  void noRequestFailsWhenTheLeaderIsKilled() throws Exception {
    JsonValue drill = drill("leader-killed");
    assertThat(seconds(drill, "elect")).isPositive();
    assertThat(drill.at("timeline").elements())
        .anyMatch(step -> step.text("text").matches("node\\d leads in term \\d+, .*"));
    // Two nodes must report the failure, so that a single partitioned node has no effect.
    assertThat(seconds(drill, "validate")).isGreaterThanOrEqualTo(seconds(drill, "detect"));
    assertThat(seconds(drill, "driver told")).isPositive();
  }

  @Test
  void noRequestFailsInARollingRestart() throws Exception {
    JsonValue drill = drill("rolling-restart");
    assertThat(seconds(drill, "caught up")).isPositive();
  }

  @Test
  void twoDeadNodesOfOneRackAreReplacedTogether() throws Exception {
    assertThat(seconds(drill("rack-replaced"), "rebuilt")).isPositive();
  }

  @Test
  void aNodeWithAnEmptyDiskTakesItsPlaceAtAnotherAddress() throws Exception {
    assertThat(seconds(drill("disk-lost"), "rebuilt 2")).isPositive();
  }

  @Test
  void aBankKeepsItsTotalUnderFaultsAndInARestoredCluster() throws Exception {
    assertThat(seconds(drill("bank"), "restore")).isPositive();
  }

  @Test
  void bothDatacentersGoOnWhileTheirLinkIsCongested() throws Exception {
    JsonValue drill = drill("congested-link", 60);
    assertThat(drill.number("link_bytes_per_second")).isBetween(150_000L, 210_000L);
  }

  @Test
  void anAgingClusterIsMeasured() throws Exception {
    assertThat(drill("aging", 40).at("vitals").elements())
        .hasSize(3 * 6 + 2)
        .filteredOn(trend -> trend.text("kind").matches("(?i)heap|threads|open_files|metadata"))
        .hasSize(3 * 4)
        .allMatch(trend -> trend.real("last") > 1);
  }

  @Test
  void transactionsSucceedOnSlowDisks() throws Exception {
    assertThat(drill("slow-disk", 3).at("loads").elements())
        .filteredOn(load -> load.text("load").startsWith("2.0 s"))
        .hasSize(2)
        .allMatch(load -> load.real("max_ms") > 2_000, "has waited for a sync");
  }

  /** Negative control: the test deletes a row during the drill, and then kills a node. */
  @Test
  void theDrillDetectsALostWriteAndACrash() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    LocalCluster cluster = new LocalCluster(directory.resolve("nodes"), "256m", nowhere);
    Report report = new Report("lost write", nowhere);
    try (Stage stage =
        new Stage(
            cluster,
            new AllKilled(),
            Subnet.reserve().address(1),
            100,
            Duration.ofSeconds(1),
            report)) {
      SteadyLoad load = stage.load();
      stage.warmUp();
      TestTimeout.await().until(() -> !load.acknowledged().isEmpty());
      load.close();
      long key = load.acknowledged().getFirst();
      stage
          .driver()
          .execute(
              Statement.of("DELETE FROM " + Stage.TABLE + " WHERE id = " + key)
                  .withConsistency(ConsistencyLevel.ALL));
      stage.verifyWrites(System.nanoTime());

      cluster.kill(cluster.node(1));
      assertThatThrownBy(() -> new RandomFaults().strike(stage, List.of(cluster.node(3))))
          .hasMessage("node1 stopped unexpectedly");
    } finally {
      cluster.kill(cluster.nodes());
    }
    assertThat(report.broken()).singleElement().asString().endsWith("1 lost");
  }

  /**
   * A busy machine may stop the leader for so long that the others elect a new one. If a drill took
   * the old leader's word, it would cut off a follower, and wait in vain for an election.
   */
  @Test
  void aLeaderThatHangsIsNotTakenForTheLeader() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    LocalCluster cluster = new LocalCluster(directory.resolve("nodes"), "256m", nowhere);
    Report report = new Report("hanging leader", nowhere);
    try (Stage stage =
        new Stage(
            cluster,
            new AllKilled(),
            Subnet.reserve().address(1),
            100,
            Duration.ofSeconds(1),
            report)) {
      for (NodeDirectory node : stage.nodes()) {
        stage.makeLeader(node);
        long paused = System.nanoTime();
        node.pause(true);
        CompletableFuture<NodeDirectory> named = CompletableFuture.supplyAsync(stage::leader);
        try {
          assertThat(stage.stepElect(node, paused)).isNotNull();
          // An election that has ended before the fault is neither awaited nor measured.
          TestTimeout.await()
              .untilAsserted(() -> assertThat(stage.stepElect(node, System.nanoTime())).isZero());
        } finally {
          node.pause(false);
        }
        assertThat(named.join().name()).isNotEqualTo(node.name());
      }
    } finally {
      cluster.kill(cluster.nodes());
    }
  }

  /** If this breaks, the minority accepts requests or hangs, or the majority stops. */
  @Test
  void aPartitionAffectsOnlyTheMinority() throws Exception {
    JsonValue drill = drill("cut");
    assertThat(seconds(drill, "elect")).isPositive();
  }
}
