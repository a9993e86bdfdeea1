package io.quorate.paxos.feature;

import io.quorate.admin.http.AdminServer;
import io.quorate.admin.http.ClusterRoutes;
import io.quorate.admin.http.FeatureWithRoutes;
import io.quorate.admin.monitor.Metrics;
import io.quorate.admin.monitor.MonitoredFeature;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.environment.Environment;
import io.quorate.environment.Procedure;
import io.quorate.node.NodeParts;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.Problem;
import io.quorate.paxos.ForwardedStatements;
import io.quorate.paxos.PaxosBarrier;
import io.quorate.paxos.SerialService;
import io.quorate.paxos.transaction.TransactionService;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connects Paxos to a node: its coordinator, its replica, the repair rounds and the monitoring. */
public final class PaxosFeature implements FeatureWithRoutes, MonitoredFeature {
  private record Built(
      NodeCore node,
      SerialService serial,
      PauseMember pauses,
      DamagedRegisters damage,
      TransactionWatch watch) {}

  private volatile @Nullable Built built;

  /** Returns the feature of a node. */
  public static PaxosFeature of(NodeParts node) {
    return node.features(PaxosFeature.class).getFirst();
  }

  @Override
  public void build(NodeParts core) {
    NodeCore node = core.core();
    Environment environment = node.environment();
    DataParts data = core.data();
    Replicas replicas = data.replicas();
    PaxosBarrier barrier = new PaxosBarrier(node.clock(), environment.shards(), node.engine());
    SerialService serial =
        new SerialService(environment, data.clock(), replicas, barrier, data.requests());
    replicas.local().hooks().use(barrier);
    replicas.local().hooks().use(serial.acceptor());
    data.coordinator().use(new TransactionService(environment, data.clock(), replicas, serial));
    ForwardedStatements.serve(
        replicas, data.requests(), serial, core.clients().queries().processor()::decode);
    built =
        new Built(
            node,
            serial,
            new PauseMember(node, serial),
            new DamagedRegisters(core.repair(), core.ownership().fetches(), serial.acceptor()),
            new TransactionWatch(node, serial));
  }

  private Built built() {
    return Objects.requireNonNull(built, "a feature is built before it is used");
  }

  public SerialService serial() {
    return built().serial();
  }

  public PauseMember pauses() {
    return built().pauses();
  }

  @Override
  public List<NodeService> metadataServices() {
    return List.of(pauses(), built().watch());
  }

  @Override
  public List<NodeService> dataServices() {
    return List.of(built().damage());
  }

  @Override
  public Procedure beforeClosingRound(Consumer<String> keepHorizon) {
    return new UndecidedUpdates(built().node(), serial()).check(keepHorizon);
  }

  @Override
  public void addRoutes(AdminServer server, ClusterRoutes cluster) {
    built().watch().addTo(cluster);
  }

  @Override
  public void addMetrics(Metrics metrics) {
    built().watch().addTo(metrics);
  }

  @Override
  public List<Problem> ownProblems() {
    return built().watch().problems();
  }
}
