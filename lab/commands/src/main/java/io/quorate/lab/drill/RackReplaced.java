package io.quorate.lab.drill;

import io.quorate.lab.cluster.SteadyLoad;
import io.quorate.tools.cluster.NodeDirectory;
import java.util.List;
import java.util.Map;

/**
 * Kills both nodes of one rack, of five nodes in three racks. Two new nodes replace them at the
 * same time. No request may fail, and no write may be lost (F8).
 */
final class RackReplaced extends Drill {
  private static final List<String> RACKS = List.of("rack1", "rack2", "rack3", "rack1", "rack2");

  RackReplaced() {
    super("rack-replaced", "two dead nodes of one rack are replaced together");
  }

  @Override
  List<Map<String, String>> nodes() {
    return RACKS.stream().map(rack -> Map.of("rack", rack)).toList();
  }

  @Override
  void run(Stage stage) {
    Report report = stage.report();
    SteadyLoad load = stage.load();
    stage.warmUp();

    List<NodeDirectory> rack =
        stage.nodes().stream().filter(node -> node.config().rack().equals("rack2")).toList();
    report.progress("kill -9 of " + Stage.text(rack) + "; their disks are lost");
    long killed = System.nanoTime();
    stage.cluster().kill(rack);
    stage.hold();
    stage.stepRoute(load, killed);

    report.progress("starting two new nodes with replace_node");
    for (NodeDirectory node : rack) {
      node.reconfigure(Map.of("replace_node", node.config().internode().brief()));
      stage.renew(node);
    }
    long started = System.nanoTime();
    stage.start(rack);
    report.step("rebuilt", (System.nanoTime() - started) / 1e9, "after their start: both serve");
    stage.stepHints(started, "their start");
    stage.verifyWrites(started);
    stage.promiseNoOtherMember();
    stage.promiseNoFailure();
  }
}
