package io.quorate.lab.drill;

import static io.quorate.protocol.ConsistencyLevel.LOCAL_QUORUM;

import io.quorate.admin.api.OverviewAnswers;
import io.quorate.client.Session;
import io.quorate.lab.cluster.Bottleneck;
import io.quorate.lab.cluster.FaultProxy;
import io.quorate.lab.cluster.FaultProxy.Link;
import io.quorate.lab.cluster.SteadyLoad;
import io.quorate.lab.cluster.SteadyLoad.Write;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.state.Alert;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cluster.Latency;
import io.quorate.tools.cluster.NodeDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The clients in each of two data centres write more than the link between them carries. Both data
 * centres must go on by themselves, and must get each other's writes afterwards (K6).
 */
final class CongestedLink extends Drill {
  private static final int NODES_EACH = 3;
  private static final int ROUND_TRIP_MILLIS = 200;
  private static final int LINK_BYTES_PER_SECOND = 200_000;
  private static final int RELIEVED_BYTES_PER_SECOND = 50 * LINK_BYTES_PER_SECOND;
  private static final int WRITTEN_BYTES_PER_SECOND = 300_000;
  private static final int CONDITIONAL_PER_SECOND = 10;

  /** Six new JVMs on few cores compile for seconds, and may miss time limits meanwhile. */
  private static final long WARM_UP_MILLIS = 20_000;

  /** The queues need this time to hold more than the five seconds by which a clock may differ. */
  private static final long MIN_CONGESTION_NANOS = 30_000_000_000L;

  /** The direction of the link that leads to each side. */
  private final List<Bottleneck> towards = List.of(new Bottleneck(), new Bottleneck());

  CongestedLink() {
    super("congested-link", "clients write more than the link between two data centres carries");
  }

  @Override
  List<Map<String, String>> nodes() {
    return IntStream.range(0, 2 * NODES_EACH)
        .mapToObj(i -> Map.of("datacenter", "datacenter" + (1 + i / NODES_EACH)))
        .toList();
  }

  private static List<NodeDirectory> side(List<NodeDirectory> nodes, int side) {
    return nodes.subList(side * NODES_EACH, (side + 1) * NODES_EACH);
  }

  @Override
  void prepare(List<NodeDirectory> nodes) {
    nodes.forEach(NodeDirectory::leavePortToProxy);
    new Latency(ROUND_TRIP_MILLIS).applyTo(nodes);
    for (int side = 0; side < 2; side++) {
      Bottleneck link = towards.get(side);
      List<NodeConfig> near = side(nodes, side).stream().map(NodeDirectory::config).toList();
      List<String> names = near.stream().map(node -> node.internode().brief()).toList();
      for (NodeConfig node : near) {
        proxies.add(
            new FaultProxy(node, _ -> Link.HEALTHY, name -> names.contains(name) ? null : link));
      }
    }
  }

  @Override
  void run(Stage stage) {
    Report report = stage.report();
    List<SteadyLoad> loads = new ArrayList<>();
    List<Session> readers = new ArrayList<>();
    // Half of the requests of a load are reads.
    int perSecond = 2 * WRITTEN_BYTES_PER_SECOND / SteadyLoad.FILLER_BYTES;
    for (int side = 0; side < 2; side++) {
      List<Session> by = side(stage.nodes(), side).stream().map(stage::only).toList();
      String name = "dc" + (side + 1);
      loads.add(stage.load(name, by, Write.LARGE, LOCAL_QUORUM, perSecond));
      loads.add(stage.load(name + " IF", by, Write.IF, LOCAL_QUORUM, CONDITIONAL_PER_SECOND));
      readers.add(by.getFirst());
    }
    report.progress(
        "load at LOCAL_QUORUM and LOCAL_SERIAL: each side writes %d kB/s"
            .formatted(WRITTEN_BYTES_PER_SECOND / 1_000));
    Pause.millis(WARM_UP_MILLIS);
    loads.forEach(SteadyLoad::measure);
    long failedBefore = stage.failures();
    congest(stage);
    long failed = stage.failures() - failedBefore;
    report.promise(failed == 0, failed + " requests at LOCAL_ levels failed in the congestion");
    towards.forEach(link -> link.limit(RELIEVED_BYTES_PER_SECOND));
    long relieved = System.nanoTime();
    report.progress("the load has ended, and the link is fast again");
    stage.stepHints(relieved, "the congestion");
    // Before the reads at QUORUM, which would repair the rows.
    List<Long> keys = loads.stream().flatMap(load -> load.acknowledged().stream()).toList();
    int lacking =
        readers.stream().mapToInt(by -> Stage.awaitRows(by, LOCAL_QUORUM, keys).size()).sum();
    report.promise(lacking == 0, "afterwards %,d writes were missing on one side", lacking);
    stage.verifyWrites(relieved);
  }

  /** Limits the link for the duration of the drill, and then ends the loads. */
  private void congest(Stage stage) {
    Report report = stage.report();
    report.progress(
        "the link has a round trip of %d ms, and carries %d kB/s each way"
            .formatted(ROUND_TRIP_MILLIS, LINK_BYTES_PER_SECOND / 1_000));
    long term = stage.term();
    Set<String> wrongClocks = new TreeSet<>();
    long begin = System.nanoTime();
    towards.forEach(link -> link.limit(LINK_BYTES_PER_SECOND));
    while (System.nanoTime() - begin < Math.max(MIN_CONGESTION_NANOS, stage.holdNanos())) {
      Pause.millis(1_000);
      stage.nodes().stream()
          .filter(CongestedLink::doubtsItsClock)
          .forEach(node -> wrongClocks.add(node.name()));
    }
    stage.endLoads();
    long end = System.nanoTime();
    long carried = towards.stream().mapToLong(Bottleneck::carriedBytes).sum();
    long rate = Math.round(carried / 2.0 / ((end - begin) / 1e9));
    report.fact("link_bytes_per_second", rate);
    report.step(
        "congested", (end - begin) / 1e9, "the link carried " + rate / 1_000 + " kB/s each way");
    report.timeLimit(
        rate >= LINK_BYTES_PER_SECOND * 3 / 4, "the clients fill at least 75 % of the link");
    int downs = stage.eventLog().downs(begin, end);
    report.promise(downs == 0, "a node was reported DOWN " + downs + " times");
    report.promise(wrongClocks.isEmpty(), wrongClocks.size() + " nodes reported a wrong clock");
    long elections = stage.term() - term;
    report.promise(elections == 0, "the metadata ring had " + elections + " elections");
  }

  private static boolean doubtsItsClock(NodeDirectory node) {
    return Stream.of(Stage.admin(node).send(OverviewAnswers.PROBLEMS))
        .anyMatch(seen -> seen.problem().equals(Alert.CLOCK_WRONG.alert()));
  }
}
