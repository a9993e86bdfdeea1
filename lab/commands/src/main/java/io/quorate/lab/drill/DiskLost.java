package io.quorate.lab.drill;

import io.quorate.tools.cluster.NodeDirectory;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A node loses its disk again and again, and each time comes back at another address, as a pod
 * does. It takes its place by its {@code node_name}, without any command (F8).
 */
final class DiskLost extends Drill {
  private static final int NODES = 3;

  private final int times;

  DiskLost(int times) {
    super("disk-lost", "a node returns with an empty disk and a new address, " + times + " times");
    this.times = times;
  }

  @Override
  List<Map<String, String>> nodes() {
    return IntStream.range(0, NODES).mapToObj(pod -> Map.of("node_name", "pod-" + pod)).toList();
  }

  @Override
  void run(Stage stage) {
    Report report = stage.report();
    stage.load();
    stage.warmUp();

    NodeDirectory node = stage.nodes().getLast();
    long killed = System.nanoTime();
    for (int time = 1; time <= times; time++) {
      killed = System.nanoTime();
      stage.cluster().kill(node);
      stage.renew(node);
      String address = node.config().internode().brief();
      report.progress("kill -9 of " + node.name() + "; it starts without data at " + address);
      stage.start(List.of(node));
      report.step("rebuilt " + time, (System.nanoTime() - killed) / 1e9, "it serves at " + address);
    }
    stage.stepHints(killed, "the last loss");
    stage.verifyWrites(killed);
    stage.promiseNoOtherMember();
    stage.promiseNoFailure();
  }
}
