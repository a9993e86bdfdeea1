package io.quorate.node.repair;

import io.quorate.coordinator.repair.RepairService;
import io.quorate.coordinator.replica.FutureHorizon;
import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.node.core.Downtime;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.ServiceGroup;
import java.util.List;

/** The parts with which a node compares its rows with other replicas, and refills damaged ones. */
public record RepairParts(
    RoundServices services,
    TableRepairs tables,
    RoundMember rounds,
    DamagedRows damage,
    List<NodeService> dataServices)
    implements ServiceGroup {

  /**
   * @param lastRound the last round that this node closed before its start
   */
  public static RepairParts of(
      NodeCore node,
      DataParts data,
      Downtime downtime,
      RangeFetch.Services fetches,
      ClosedRound lastRound,
      FutureHorizon future,
      List<? extends RoundCheck> checks) {
    RepairService service =
        new RepairService(node.environment(), data.replicas(), data.requests(), fetches.throttle());
    TableRepairs tables = new TableRepairs(node.shard(), service, node.tasks()::add);
    RoundServices services = new RoundServices(node, data, checks);
    RoundMember rounds = new RoundMember(services, downtime, tables, lastRound, future);
    DamagedRows damage = new DamagedRows(node, fetches, data.counters()::beginTerm);
    return new RepairParts(services, tables, rounds, damage, List.of(rounds, damage));
  }
}
