package io.quorate.lab.drill;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.lab.cluster.SteadyLoad;
import io.quorate.tools.cluster.NodeDirectory;
import java.util.List;
import java.util.Locale;

/** Drains, stops and starts each node in turn. No request may fail (F9). */
final class RollingRestart extends Drill {
  RollingRestart() {
    super("rolling-restart", "drain, stop and start of each node in turn");
  }

  @Override
  void run(Stage stage) {
    Report report = stage.report();
    SteadyLoad load = stage.load();
    stage.warmUp();
    NodeDirectory leader = stage.leader();
    long begin = System.nanoTime();
    for (NodeDirectory node : stage.nodes()) {
      report.progress(
          "%s%s: drain, stop, start",
          node.name(),
          node.number() == leader.number() ? ", the metadata leader at the beginning" : "");
      long drained = System.nanoTime();
      Stage.admin(node).send(NodeAnswers.DRAIN);
      long stopped = System.nanoTime();
      stage.cluster().stop(List.of(node));
      long started = System.nanoTime();
      stage.start(List.of(node));
      long done = System.nanoTime();
      report.step(
          node.name(),
          (done - drained) / 1e9,
          String.format(
              Locale.ROOT,
              "drained in %.2f s, stopped in %.2f s, healthy %.2f s after its start",
              (stopped - drained) / 1e9,
              (started - stopped) / 1e9,
              (done - started) / 1e9));
    }
    long end = System.nanoTime();
    report.step("restarted", (end - begin) / 1e9, "all three, one at a time");
    report.fact("terms", stage.eventLog().terms(begin, end));
    stage.hold();
    stage.stepRoute(load, begin);
    stage.stepHints(end, "the last start");
    stage.verifyWrites(end);
    stage.promiseNoFailure();
  }
}
