package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** If this breaks, a smaller StatefulSet loses the wrong nodes. */
class KubernetesCommandsTest {
  @Test
  void onlyTheNodesOfRemovedPodsAreDecommissionedAndTheLastOneFirst() {
    List<Endpoint> members =
        Stream.of("db-2.db-nodes", "db-3.db-nodes", "db-10.db-nodes", "db-west-4.db-west-nodes")
            .map(host -> new Endpoint(host, 7000))
            .toList();
    assertThat(KubernetesCommands.surplus("db", 3, members))
        .containsExactly("db-10.db-nodes", "db-3.db-nodes");
  }
}
