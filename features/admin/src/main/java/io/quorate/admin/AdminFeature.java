package io.quorate.admin;

import io.quorate.admin.canary.Canaries;
import io.quorate.admin.history.NodeHistory;
import io.quorate.admin.http.AdminPort;
import io.quorate.admin.monitor.HistoryRecorder;
import io.quorate.admin.monitor.MachineCheck.Inspection;
import io.quorate.admin.monitor.Metrics;
import io.quorate.admin.monitor.MonitoredFeature;
import io.quorate.admin.monitor.ProblemWatch;
import io.quorate.admin.monitor.RequestCounts;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Procedure;
import io.quorate.node.NodeParts;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.Problem;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects the admin port, the monitoring, the history and the canaries to a node. */
public final class AdminFeature implements MonitoredFeature {
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private record Built(
      NodeParts core,
      Canaries canaries,
      ProblemWatch problems,
      RequestCounts requests,
      HistoryRecorder recorder) {}

  private final @Nullable Inspection machine;
  private volatile @Nullable NodeHistory history;
  private volatile @Nullable Built built;

  /** Owned by the first shard. */
  private @Nullable AdminPort port;

  /**
   * @param machine checks the machine for {@code nodetool doctor}, and may block; null if the node
   *     has no process of its own
   */
  public AdminFeature(@Nullable Inspection machine) {
    this.machine = machine;
  }

  /** Returns the feature of a node, for checkers and tests. */
  public static AdminFeature of(NodeParts node) {
    return node.features(AdminFeature.class).getFirst();
  }

  /** Returns the present problems of a node, one line each, for checkers and tests. */
  public static List<String> problemsOf(NodeParts node) {
    return of(node).problems().ofThisMoment().stream().map(Problem::what).toList();
  }

  @Override
  public void open(Disk disk) {
    NodeConfig config = disk.config();
    history = new NodeHistory(disk.encrypted(), config.dataDirectory(), config.internode());
  }

  @Override
  public void build(NodeParts core) {
    Canaries canaries = new Canaries(core.core(), core.data().coordinator());
    ProblemWatch problems = new ProblemWatch(core, canaries);
    RequestCounts requests = new RequestCounts(core, problems.thread());
    core.clients().cql().observe(requests);
    HistoryRecorder recorder =
        new HistoryRecorder(core, problems, requests.consistency(), history());
    built = new Built(core, canaries, problems, requests, recorder);
  }

  @Override
  public void addMetrics(Metrics metrics) {
    built().requests().addMetrics(metrics);
  }

  private NodeHistory history() {
    return Objects.requireNonNull(history, "a feature is opened before it is built");
  }

  private Built built() {
    return Objects.requireNonNull(built, "a feature is built before it is used");
  }

  public ProblemWatch problems() {
    return built().problems();
  }

  /** Returns the routes of the admin port, for the tests that must try each of them. */
  public SortedSet<String> routes() {
    return Objects.requireNonNull(port, "the port opens when the node starts").routes();
  }

  /** The port is created here, because the other features add routes when they are built. */
  @Override
  public void start() throws IOException {
    NodeCore node = built().core().core();
    NodeConfig config = node.config();
    port = new AdminPort(built().core(), problems(), built().requests(), history(), machine);
    port.listen(
        new Endpoint(config.addresses().listen(), config.addresses().adminPort()),
        config.security().tls().admin());
    built().recorder().start();
    node.shard().execute(this::checkProblems);
  }

  private void checkProblems() {
    problems().check();
    built().core().core().shard().schedule(CHECK_INTERVAL_NANOS, this::checkProblems);
  }

  @Override
  public List<NodeService> dataServices() {
    return built().canaries().dataServices();
  }

  @Override
  public Procedure stop() {
    if (port != null) {
      port.close();
    }
    return Procedure.steps().await(built().recorder()::stop);
  }
}
