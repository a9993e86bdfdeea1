package io.quorate.lab.drill;

import io.quorate.lab.cluster.FaultProxy;
import io.quorate.lab.cluster.FaultProxy.Link;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cluster.NodeDirectory;
import java.util.List;
import java.util.SplittableRandom;

/** Kills, suspends and cuts off nodes, in turn. Owned by the thread of its drill. */
final class RandomFaults {
  private static final int KINDS = 3;
  private static final int LONGEST_MILLIS = 6_000;

  private final SplittableRandom random = new SplittableRandom();
  private volatile String cutNode = "";
  private int count;

  /** Puts a proxy in front of a node that has not started yet, so that it can be cut off. */
  FaultProxy proxyFor(NodeDirectory node) {
    node.leavePortToProxy();
    return new FaultProxy(node.config(), name -> name.equals(cutNode) ? Link.CUT : Link.HEALTHY);
  }

  int count() {
    return count;
  }

  /**
   * Causes the next fault, and returns when all nodes are up again.
   *
   * @param mortal the nodes that may be killed
   */
  void strike(Stage stage, List<NodeDirectory> mortal) {
    stage.requireRunning();
    int kind = count++ % KINDS;
    List<NodeDirectory> victims = kind == 0 ? mortal : stage.nodes();
    NodeDirectory victim = victims.get(random.nextInt(victims.size()));
    long millis = random.nextLong(Math.min(LONGEST_MILLIS, stage.holdNanos() / 1_000_000));
    String text = victim.name() + " is %s for " + millis + " ms";
    switch (kind) {
      case 0 -> {
        stage.report().progress(text.formatted("killed, and stays down"));
        stage.cluster().kill(victim);
        Pause.millis(millis);
      }
      case 1 -> {
        stage.report().progress(text.formatted("suspended"));
        victim.pause(true);
        Pause.millis(millis);
        victim.pause(false);
      }
      default -> {
        stage.report().progress(text.formatted("cut off"));
        cutNode = victim.config().internode().brief();
        Pause.millis(millis);
        cutNode = "";
      }
    }
    // A start of any other node would hide its crash.
    stage.start(kind == 0 ? List.of(victim) : List.of());
    stage.requireRunning();
    Pause.millis(random.nextInt(1_000));
  }
}
