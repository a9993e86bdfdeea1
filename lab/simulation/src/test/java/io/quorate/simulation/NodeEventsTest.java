package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.environment.Endpoint;
import io.quorate.environment.simulated.SimulatedClient;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.node.clients.Clients;
import io.quorate.protocol.FrameDecoder;
import io.quorate.protocol.FrameEncoder;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResponseCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, drivers connect to a node whose port is closed, and then back off from it. The
 * events are those of Cassandra: NEW_NODE and UP, both after the port has opened.
 */
class NodeEventsTest {
  private final StoryCluster story = new StoryCluster(3, _ -> {}).withTable(3, "");
  private final List<String> events = new ArrayList<>();

  @Test
  void clientsHearOfANodeOnlyWhenItsPortIsOpen() {
    story.runFor(5);
    SimulatedHost added = story.cluster.addHost();
    listen(added);

    story.start(added);
    story.runFor(5);
    assertThat(events).containsExactly("NEW_NODE, open", "UP, open");

    events.clear();
    added.kill();
    story.runFor(20);
    story.start(added);
    story.runFor(5);
    assertThat(events).containsExactly("DOWN, closed", "UP, open");

    events.clear();
    story.cluster.shard(added, 0).execute(() -> clientsOf(added).drain(() -> {}));
    story.runFor(5);
    assertThat(events).as("after disablebinary").containsExactly("DOWN, closed");
  }

  private Clients clientsOf(SimulatedHost host) {
    return story.cluster.node(host).parts().clients().server();
  }

  /** Registers at the first node, and records each event with the state of a port at that time. */
  private void listen(SimulatedHost watched) {
    FrameDecoder decoder = new FrameDecoder(FrameDecoder.Receives.RESPONSES);
    SimulatedClient.Stream stream =
        SimulatedClient.connect(
            story.world,
            new Endpoint(story.first.name(), 9042),
            bytes -> {
              decoder.decode(
                  bytes, message -> record(ResponseCodec.decode(message, null), watched));
              bytes.release();
            },
            () -> {});
    FrameEncoder encoder = new FrameEncoder();
    encoder.add(ProtocolVersion.V4, 0, new Request.Startup(Map.of("CQL_VERSION", "3.0.0")), false);
    encoder.add(
        ProtocolVersion.V4,
        1,
        new Request.Register(
            List.of(Response.Event.Type.TOPOLOGY_CHANGE, Response.Event.Type.STATUS_CHANGE)),
        false);
    ByteBuf out = Unpooled.buffer();
    encoder.flush(out);
    stream.write(out);
  }

  private void record(Response response, SimulatedHost watched) {
    boolean isOpen = story.cluster.serves(watched) && clientsOf(watched).cql().isListening();
    String port = isOpen ? ", open" : ", closed";
    switch (response) {
      case Response.TopologyEvent event -> events.add(event.change() + port);
      case Response.StatusEvent event -> events.add(event.change() + port);
      default -> {}
    }
  }
}
