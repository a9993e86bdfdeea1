package io.quorate.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** If this breaks, `up` starts a cluster with wrong members, voters or ports. */
class ClusterLayoutTest {
  private static ClusterLayout layout(List<Integer> datacenters, Map<String, String> overrides) {
    return new ClusterLayout(datacenters, NodeAddresses.DEFAULT, overrides);
  }

  private static NodeConfig config(ClusterLayout layout, int node) {
    return ConfigFile.parse(
        "test", layout.yaml(node), Path.of("/x"), new Machine(1 << 29, 4L << 30, 2));
  }

  @Test
  void theServerAcceptsTheWrittenConfiguration() {
    NodeConfig third = config(layout(List.of(3), Map.of()), 3);
    assertThat(third.addresses().listen()).isEqualTo("127.0.0.3");
    assertThat(third.addresses().nativeTransportPort()).isEqualTo(9042);
    assertThat(third.datacenter()).isEqualTo("datacenter1");
    assertThat(third.seeds()).hasSize(3);
    assertThat(third.metadataRing().voters()).isEqualTo(third.seeds());
    assertThat(third.dataDirectory()).isEqualTo(Path.of("/x/data"));
  }

  @Test
  void thereAreAtMostFiveVotersAndAnOddNumber() {
    assertThat(List.of(1, 2, 3, 4, 5, 6, 9).stream().map(ClusterLayout::voterCount))
        .containsExactly(1, 1, 3, 3, 5, 5, 5);
  }

  @Test
  void nodesAreAssignedToDatacentersInOrder() {
    ClusterLayout layout = layout(List.of(2, 3), Map.of());
    assertThat(layout.nodeCount()).isEqualTo(5);
    assertThat(layout.datacenter(2)).isEqualTo("datacenter1");
    assertThat(layout.datacenter(3)).isEqualTo("datacenter2");
    assertThat(config(layout, 5).addresses().listen()).isEqualTo("127.0.0.5");
  }

  @Test
  void anOverrideReplacesAKeyOrAddsOne() {
    NodeConfig config =
        config(layout(List.of(1), Map.of("rack", "r9", "max_hint_window_ms", "0")), 1);
    assertThat(config.rack()).isEqualTo("r9");
    assertThat(config.hints().windowMillis()).isZero();
    assertThat(ClusterLayout.withOverrides("# note: x\nrack: a\n", Map.of("rack", "b")))
        .isEqualTo("# note: x\nrack: b\n");
  }

  @Test
  void invalidAddressesAreRefused() {
    assertThatThrownBy(() ->
            new ClusterLayout(
                List.of(9), new NodeAddresses("127.0.0.250", 1, 2, 3, false), Map.of()))
        .hasMessageContaining("not enough addresses");
    assertThatThrownBy(() -> NodeAddresses.DEFAULT.choose("localhost", 1))
        .hasMessageContaining("not an IPv4 address");
  }

  @Test
  void theExitReasonIsTheLastLineThatIsNotALogRecord() {
    assertThat(
            NodeDirectory.exitReason(
                """
                2026-11-20 18:50:02.478 INFO  [main] Node: starting
                cannot listen on 127.0.0.1:9042: Address already in use
                2026-11-20 18:50:02.480 ERROR [main] Node: a task failed
                java.lang.IllegalStateException: x
                \tat io.quorate.Node.start(Node.java:1)
                """
                    .replace("java.lang.IllegalStateException: x\n", "")))
        .isEqualTo("cannot listen on 127.0.0.1:9042: Address already in use");
    assertThat(NodeDirectory.exitReason("")).isEqualTo("no output");
  }

  @Test
  void nodesThatShareAnAddressCountUpTheirPorts() {
    NodeAddresses shared = new NodeAddresses("127.0.0.1", 9042, 7080, 7100, true);
    NodeConfig third = config(new ClusterLayout(List.of(3), shared, Map.of()), 3);
    assertThat(third.nativeTransport()).hasToString("127.0.0.1:9044");
    assertThat(third.addresses().adminPort()).isEqualTo(7082);
    assertThat(third.seeds()).hasToString("[127.0.0.1:7100, 127.0.0.1:7101, 127.0.0.1:7102]");
    assertThatThrownBy(() -> new ClusterLayout(List.of(21), shared, Map.of()))
        .hasMessageContaining("at most 20 nodes");
  }
}
