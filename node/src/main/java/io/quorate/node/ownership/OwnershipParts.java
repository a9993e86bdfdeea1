package io.quorate.node.ownership;

import io.quorate.coordinator.stream.FileService;
import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Environment;
import io.quorate.environment.Throttle;
import io.quorate.node.core.Downtime;
import io.quorate.node.core.NodeCore;
import io.quorate.node.data.DataParts;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.ServiceGroup;
import java.util.List;

/**
 * The parts with which a node gains and loses rows.
 *
 * @param fetches the means to stream rows, within the rate limit that repairs share
 */
public record OwnershipParts(
    RangeFetch.Services fetches,
    Transitions transitions,
    Rebuild rebuild,
    List<NodeService> metadataServices,
    List<NodeService> dataServices)
    implements ServiceGroup {

  public static OwnershipParts of(
      NodeCore node,
      DataParts data,
      Downtime downtime,
      OutdatedRows outdatedRows,
      Transitions.Owner owner) {
    Environment environment = node.environment();
    Throttle throttle = new Throttle(node.clock(), node.config().repair().streamBytesPerSecond());
    node.settings().follow(changed -> changed.repair().streamBytesPerSecond(), throttle::limitTo);
    RangeFetch.Services fetches =
        new RangeFetch.Services(
            node.checkedClock(),
            environment.random(),
            node.shard(),
            node.ring(),
            node.internode(),
            data.replicas().local(),
            throttle);
    FileService.serve(environment.shards(), fetches, data.requests());
    StreamingFactory streamings =
        new StreamingFactory(node, fetches, environment.background().serial("streaming"));
    Transitions transitions = new Transitions(node, streamings, outdatedRows, owner);
    return new OwnershipParts(
        fetches,
        transitions,
        new Rebuild(node, streamings),
        List.of(transitions, new OwnershipLeader(node, downtime)),
        List.of(new Cleanup(node)));
  }
}
