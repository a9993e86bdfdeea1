package io.quorate.lab.drill;

import static io.quorate.protocol.ConsistencyLevel.QUORUM;

import io.quorate.admin.api.TransactionAnswers;
import io.quorate.client.Session;
import io.quorate.environment.real.Impairment;
import io.quorate.lab.cluster.SteadyLoad;
import io.quorate.lab.cluster.SteadyLoad.Write;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cluster.NodeDirectory;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Slows the syncs of all nodes down. With a time limit that allows it, conditional updates and
 * transactions must succeed, and no row may stay blocked. Then only one node has a slow disk:
 * requests through the other nodes must stay fast.
 */
final class SlowDisk extends Drill {
  private static final int SLOW_MILLIS = 600;
  private static final int VERY_SLOW_MILLIS = 2_000;
  private static final Duration TIME_LIMIT = Duration.ofSeconds(60);
  private static final int P99_LIMIT_MILLIS = 400;

  /** The time in which the other nodes must have learnt to avoid a slow one. */
  private static final long LEARNING_MILLIS = 10_000;

  /** The loads have a lower rate than in other drills, because each request takes seconds. */
  private static final int RATE_DIVISOR = 10;

  SlowDisk() {
    super("slow-disk", "each sync takes 0.6 s, then 2 s; then only one node has a slow disk");
  }

  @Override
  List<Map<String, String>> nodes() {
    String millis = Long.toString(TIME_LIMIT.toMillis());
    return Collections.nCopies(
        3, Map.of("write_request_timeout_ms", millis, "read_request_timeout_ms", millis));
  }

  @Override
  void prepare(List<NodeDirectory> nodes) {
    delaySyncs(nodes, 0); // a node follows the file only if it exists at its start
  }

  private static void delaySyncs(List<NodeDirectory> nodes, int millis) {
    nodes.forEach(node -> node.impair(new Impairment(0, Set.of(), millis)));
  }

  @Override
  void run(Stage stage) {
    List<Session> sessions =
        stage.nodes().stream().map(node -> stage.only(node, TIME_LIMIT.plusSeconds(5))).toList();
    warmUp(stage, sessions);
    long failedBefore = stage.failures();
    slowAll(stage, sessions, SLOW_MILLIS);
    slowAll(stage, sessions, VERY_SLOW_MILLIS);
    slowFirst(stage, sessions.subList(1, sessions.size()));
    delaySyncs(stage.nodes(), 0);
    stage.verifyWrites(System.nanoTime());
    long failed = stage.failures() - failedBefore;
    stage.report().promise(failed == 0, failed + " requests failed with slow disks");
  }

  private static SteadyLoad load(Stage stage, String name, List<Session> by, Write write) {
    return stage.load(name, by, write, QUORUM, Math.ceilDiv(stage.perSecond(), RATE_DIVISOR));
  }

  /** New JVMs on few cores lack CPU time while they compile, and then refuse some requests. */
  private static void warmUp(Stage stage, List<Session> sessions) {
    stage.report().progress("load with fast disks");
    load(stage, "fast: IF", sessions, Write.IF);
    load(stage, "fast: transactions", sessions, Write.TRANSACTION);
    stage.hold();
    stage.endLoads();
  }

  private static void slowAll(Stage stage, List<Session> sessions, int syncMillis) {
    Report report = stage.report();
    String time = String.format(Locale.ROOT, "%.1f s", syncMillis / 1e3);
    report.progress("each sync takes " + time + " on all nodes");
    delaySyncs(stage.nodes(), syncMillis);
    Pause.millis(500); // until the nodes have read their files
    load(stage, time + ": IF", sessions, Write.IF);
    load(stage, time + ": transactions", sessions, Write.TRANSACTION);
    stage.hold();
    stage.endLoads();
    long ended = System.nanoTime();
    boolean isFree = Stage.await(() -> stage.nodes().stream().noneMatch(SlowDisk::blocksARow));
    report.stepUntilNow(
        "free at " + time, ended, isFree, "after the last answer: no node has an intent");
    report.promise(
        isFree, "with syncs of " + time + (isFree ? ", no row" : ", rows") + " stayed blocked");
  }

  private static boolean blocksARow(NodeDirectory node) {
    return !Stage.admin(node).send(TransactionAnswers.TRANSACTIONS).partitions().isEmpty();
  }

  private static void slowFirst(Stage stage, List<Session> others) {
    Report report = stage.report();
    NodeDirectory slow = stage.nodes().getFirst();
    delaySyncs(stage.others(slow), 0);
    delaySyncs(List.of(slow), SLOW_MILLIS);
    report.progress("only " + slow.name() + " has a slow disk; the clients use the other nodes");
    List<SteadyLoad> loads =
        List.of(
            load(stage, "one: plain", others, Write.PLAIN),
            load(stage, "one: IF", others, Write.IF),
            load(stage, "one: transactions", others, Write.TRANSACTION));
    Pause.millis(Math.min(LEARNING_MILLIS, 2 * stage.holdNanos() / 1_000_000));
    loads.forEach(SteadyLoad::measure);
    stage.hold();
    stage.endLoads();
    double p99 = loads.stream().mapToDouble(load -> load.totals().p99Millis()).max().orElseThrow();
    report.fact("others_p99_ms", p99);
    report.timeLimit(
        p99 < P99_LIMIT_MILLIS,
        "p99 through the other nodes was %.0f ms; the limit is %d ms",
        p99,
        P99_LIMIT_MILLIS);
  }
}
