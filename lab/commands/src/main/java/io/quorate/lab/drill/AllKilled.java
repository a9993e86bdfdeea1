package io.quorate.lab.drill;

import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.Description;
import io.quorate.admin.api.ClusterAnswers.RingToken;
import io.quorate.lab.cluster.SteadyLoad;
import io.quorate.lab.drill.EventLog.Event;
import io.quorate.lab.drill.EventLog.EventType;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cluster.NodeDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Kills all nodes at once with SIGKILL. Checks that all acknowledged writes survive, and the schema
 * and the token ring with them (C3a, S4).
 */
final class AllKilled extends Drill {
  AllKilled() {
    super("all-killed", "kill -9 of all nodes at once");
  }

  @Override
  void run(Stage stage) {
    Report report = stage.report();
    SteadyLoad load = stage.load();
    stage.warmUp();
    stage.hold();
    String before = metadata(stage.nodes().getFirst());
    report.progress("kill -9 of all three nodes, under load");
    stage.cluster().kill(stage.nodes());
    Pause.millis(1_000);
    report.progress("starting them again");
    long started = System.nanoTime();
    stage.start(stage.nodes());
    report.step("healthy", (System.nanoTime() - started) / 1e9, "all are ready and see each other");
    Optional<Event> elected =
        stage
            .eventLog()
            .await(started, event -> event.type() == EventType.LEADS, Stage.TIMEOUT_SECONDS);
    report.step("elect", started, elected, "the metadata ring has a leader");
    boolean serves = Stage.await(() -> load.lastSuccessNanos() - started > 0);
    report.stepUntilNow("route", started, serves, "the existing driver session gets answers again");
    stage.hold();
    stage.stepHints(started, "the start");
    List<String> changed =
        Stage.names(stage.nodes().stream().filter(node -> !metadata(node).equals(before)).toList());
    stage.verifyWrites(started);
    report.promise(
        changed.isEmpty(),
        changed.isEmpty()
            ? "schema and ownership are as before at all nodes"
            : "schema or ownership are not as before at " + String.join(", ", changed));
  }

  /** Returns the schema and the token ring as a node knows them, without the status of nodes. */
  private static String metadata(NodeDirectory node) {
    AdminClient admin = Stage.admin(node);
    List<String> ring = new ArrayList<>();
    for (RingToken token : admin.send(ClusterAnswers.RING)) {
      ring.add(token.token() + " " + token.hostId());
    }
    Description cluster = admin.send(ClusterAnswers.DESCRIPTION);
    return cluster.keyspaces().toString() + cluster.schemaVersion() + ring;
  }
}
