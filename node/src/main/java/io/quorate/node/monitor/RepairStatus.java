package io.quorate.node.monitor;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.RepairRound;
import io.quorate.metadata.RepairRounds;
import io.quorate.node.repair.RepairCounters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The field {@code repair} of {@code /v1/status}: which writes all replicas have, and which nodes
 * may lack some.
 */
public final class RepairStatus {
  private RepairStatus() {}

  public static Map<String, @Nullable Object> of(AdministeredNode node) {
    ClusterMetadata metadata = node.metadata();
    RepairRounds rounds = metadata.repairRounds();
    RepairRound newest = rounds.newest();
    Map<String, @Nullable Object> status = new LinkedHashMap<>();
    status.put("equal_until_millis", millis(rounds.equalSeconds()));
    status.put("lag_seconds", node.rounds().lagSeconds());
    status.put("purged_until_millis", millis(rounds.horizonSeconds()));
    status.put("round", newest.number());
    status.put("step", newest.step().name().toLowerCase(Locale.ROOT));
    status.put("waits_for", hosts(metadata, newest.awaited()));
    status.put("reason", node.rounds().waitsFor());
    List<Object> absences = new ArrayList<>();
    rounds
        .absences()
        .forEach((host, absence) -> {
          if (absence.isBack()) {
            return; // it has got all writes
          }
          Map<String, @Nullable Object> entry = new LinkedHashMap<>();
          entry.put("host_id", host.toString());
          entry.put("address", String.join("", hosts(metadata, List.of(host))));
          entry.put("complete_until_millis", millis(absence.horizonSeconds()));
          absences.add(entry);
        });
    status.put("absent", absences);
    RepairCounters counters = node.rounds().counters();
    status.put("differences", counters.differences());
    status.put("unexpected_differences", counters.unexpectedDifferences());
    status.put("compared_bytes", counters.comparedBytes());
    return status;
  }

  private static @Nullable Long millis(long seconds) {
    return seconds == 0 ? null : seconds * 1_000;
  }

  /** Returns the addresses of nodes, without ports. */
  static List<String> hosts(ClusterMetadata metadata, Collection<UUID> hostIds) {
    return hostIds.stream()
        .map(metadata::member)
        .filter(Objects::nonNull)
        .map(NodeInfo::internode)
        .map(endpoint -> endpoint.host())
        .toList();
  }
}
