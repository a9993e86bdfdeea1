package io.quorate.lab.drill;

import io.quorate.client.ConnectionException;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.lab.cluster.FaultProxy;
import io.quorate.lab.cluster.FaultProxy.Link;
import io.quorate.lab.cluster.SteadyLoad;
import io.quorate.lab.cluster.Tally;
import io.quorate.lab.drill.EventLog.EventType;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cluster.NodeDirectory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Cuts the leader of the metadata ring off from the other two nodes (C4b, F2). The majority must
 * elect a new leader and go on; the minority must refuse requests at once instead of hanging. Then
 * blocks traffic in one direction between two nodes: since the third node reaches both, no node may
 * be reported as down.
 */
final class Cut extends Drill {
  private static final int PROBES = 20;
  private static final long REFUSAL_LIMIT_MILLIS = 250;
  private static final double BACK_LIMIT_SECONDS = 5;

  /** The messages from one node to another. Both are named as a {@link FaultProxy} names them. */
  private record Route(String sender, String receiver) {}

  private final Set<Route> cutRoutes = ConcurrentHashMap.newKeySet();

  Cut() {
    super("cut", "the metadata leader is cut off from the other two nodes; then a one-way cut");
  }

  @Override
  void prepare(List<NodeDirectory> nodes) {
    for (NodeDirectory node : nodes) {
      node.leavePortToProxy();
      String receiver = nameOf(node);
      proxies.add(
          new FaultProxy(
              node.config(),
              sender -> cutRoutes.contains(new Route(sender, receiver)) ? Link.CUT : Link.HEALTHY));
    }
  }

  private static String nameOf(NodeDirectory node) {
    return node.config().internode().brief();
  }

  private void cut(NodeDirectory from, NodeDirectory to) {
    cutRoutes.add(new Route(nameOf(from), nameOf(to)));
  }

  @Override
  void run(Stage stage) {
    Report report = stage.report();
    NodeDirectory cut = stage.leader();
    List<NodeDirectory> majority = stage.others(cut);
    SteadyLoad inMajority = stage.load("majority", majority.stream().map(stage::only).toList());
    SteadyLoad driver = stage.load();
    Session minority = stage.only(cut);
    stage.warmUp();
    stage.makeLeader(cut);
    report.progress(
        "%s, the metadata leader, is cut off from %s", cut.name(), Stage.text(majority));
    long begin = System.nanoTime();
    for (NodeDirectory other : majority) {
      cut(cut, other);
      cut(other, cut);
    }
    stage.stepElect(cut, begin);
    stage.stepDetect(cut, begin);
    refusals(stage, minority, cut, awaitIsolation(stage, cut, majority, begin));
    stage.hold();
    stage.stepRoute(driver, begin);
    report.progress("the cut is healed");
    long healed = System.nanoTime();
    cutRoutes.clear();
    Double back = stage.stepBack(cut, healed, "the heal");
    stage.stepHints(healed, "the heal");

    NodeDirectory receiver = majority.getFirst();
    report.progress("one-way cut: traffic from %s to %s is lost", cut.name(), receiver.name());
    long oneWay = System.nanoTime();
    cut(cut, receiver);
    stage.hold();
    stage.hold();
    long downs = stage.eventLog().downs(oneWay, System.nanoTime());
    cutRoutes.clear();
    long healedAgain = System.nanoTime();
    report.progress("healed");
    Pause.millis(2_000);
    stage.stepHints(healedAgain, "the second heal");
    stage.verifyWrites(healedAgain);
    Tally.Totals totals = inMajority.totals();
    report.promise(
        totals.unsuccessful() == 0,
        "%,d of %,d requests to the majority failed",
        totals.unsuccessful(),
        totals.requests());
    if (back == null) {
      report.promise(false, "the other nodes did not report it UP after the heal");
    } else {
      report.timeLimit(
          back < BACK_LIMIT_SECONDS, "the other nodes reported it UP %.1f s after the heal", back);
    }
    report.promise(downs == 0, "during the one-way cut, a node was reported DOWN %d times", downs);
  }

  /** Waits until the isolated node reports both other nodes as DOWN. */
  private static boolean awaitIsolation(
      Stage stage, NodeDirectory cut, List<NodeDirectory> others, long begin) {
    EventLog log = stage.eventLog();
    return others.stream()
        .allMatch(other ->
            log.awaitAll(begin, List.of(cut.name()), other.name(), EventType.DOWN, 30).isPresent());
  }

  /** Sends requests at QUORUM to the isolated node; they must be refused at once. */
  private static void refusals(
      Stage stage, Session minority, NodeDirectory cut, boolean isIsolated) {
    Report report = stage.report();
    int refused = 0;
    double longestMillis = 0;
    String said = "";
    for (int i = 0; i < PROBES; i++) {
      long begin = System.nanoTime();
      try {
        minority.execute(
            Statement.of("SELECT v FROM " + Stage.TABLE + " WHERE id = " + i)
                .withConsistency(ConsistencyLevel.QUORUM));
        said = "an answer";
      } catch (ServerException | ConnectionException e) {
        refused +=
            e instanceof ServerException error && error.code() == ErrorCode.UNAVAILABLE ? 1 : 0;
        said = ErrorText.describe(e);
      }
      longestMillis = Math.max(longestMillis, (System.nanoTime() - begin) / 1e6);
    }
    report.progress("%s at QUORUM: %s", cut.name(), said);
    report.fact("minority_refused", refused);
    report.fact("minority_longest_refusal_ms", longestMillis);
    report.promise(
        isIsolated && refused == PROBES, "the minority refused %d of %d requests", refused, PROBES);
    report.timeLimit(
        longestMillis < REFUSAL_LIMIT_MILLIS, "each refusal took at most %.0f ms", longestMillis);
  }
}
