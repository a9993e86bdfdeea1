package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ring.NodeInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** If this breaks, reads at QUORUM miss acknowledged writes after an altered replication. */
class ReceiversTest {
  private static NodeInfo node(int number, int datacenter) {
    Endpoint endpoint = new Endpoint("n" + number, 1);
    return new NodeInfo(
        new UUID(0, number), endpoint, endpoint, "dc" + datacenter, "r", "v", List.of(1L));
  }

  private static boolean isMajority(Set<UUID> some, List<NodeInfo> all) {
    long has = all.stream().filter(node -> some.contains(node.hostId())).count();
    return has > all.size() / 2;
  }

  private static List<NodeInfo> in(String datacenter, List<NodeInfo> nodes) {
    return nodes.stream().filter(node -> node.datacenter().equals(datacenter)).toList();
  }

  /** Tries each set of nodes that a write can be on. */
  @Test
  @Tag("soak")
  void aMajorityBeforeIsAMajorityAfterwards() {
    Random random = new Random(1);
    for (int run = 0; run < 3_000; run++) {
      int datacenters = 1 + random.nextInt(3);
      List<NodeInfo> old = new ArrayList<>();
      List<NodeInfo> next = new ArrayList<>();
      for (int i = 0; i < 4 * datacenters; i++) {
        NodeInfo node = node(i, i % datacenters);
        if (random.nextInt(2) == 0) {
          old.add(node);
        }
        if (random.nextInt(2) == 0) {
          next.add(node);
        }
      }
      Map<UUID, List<NodeInfo>> sources = new HashMap<>();
      next.forEach(replica -> sources.put(replica.hostId(), Receivers.sources(replica, old, next)));
      for (int write = 1; write < 1 << old.size(); write++) {
        Set<UUID> has = new TreeSet<>();
        for (int i = 0; i < old.size(); i++) {
          if ((write >>> i & 1) == 1) {
            has.add(old.get(i).hostId());
          }
        }
        Set<UUID> after = new TreeSet<>(has);
        for (NodeInfo replica : next) {
          if (sources.get(replica.hostId()).stream()
              .anyMatch(source -> has.contains(source.hostId()))) {
            after.add(replica.hostId());
          }
        }
        if (isMajority(has, old) && !next.isEmpty()) {
          assertThat(isMajority(after, next)).as("%s on %s, then %s", has, old, next).isTrue();
        }
        for (int datacenter = 0; datacenter < datacenters; datacenter++) {
          List<NodeInfo> here = in("dc" + datacenter, old);
          List<NodeInfo> remaining = in("dc" + datacenter, next);
          if (isMajority(has, here) && !remaining.isEmpty()) {
            assertThat(isMajority(after, remaining))
                .as("LOCAL_QUORUM: %s on %s, then %s", has, here, remaining)
                .isTrue();
          }
        }
      }
    }
  }

  @Test
  void nodesThatStayAskNobodyWhenReplicasAreAdded() {
    List<NodeInfo> old = List.of(node(1, 1), node(2, 1), node(3, 1));
    List<NodeInfo> next = List.of(node(1, 1), node(2, 1), node(3, 1), node(4, 2));
    assertThat(Receivers.sources(node(1, 1), old, next)).isEmpty();
    assertThat(Receivers.sources(node(4, 2), old, next)).hasSize(2);
  }
}
