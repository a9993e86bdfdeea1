package io.quorate.admin.monitor;

import io.quorate.admin.api.ClusterAnswers.AbsentNode;
import io.quorate.admin.api.ClusterAnswers.Held;
import io.quorate.admin.api.ClusterAnswers.Repair;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.repair.HeldRanges;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.node.core.NodeCore;
import io.quorate.node.repair.RepairCounters;
import io.quorate.node.repair.RoundMember;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The field {@code repair} of {@code /v1/status}: which writes all replicas have, and which nodes
 * may lack some.
 */
public final class RepairStatus {
  private RepairStatus() {}

  public static Repair of(NodeCore node, RoundMember member) {
    ClusterMetadata metadata = node.metadata();
    RepairRounds rounds = metadata.repairRounds();
    RepairRound newest = rounds.newest();
    List<AbsentNode> absent = new ArrayList<>();
    rounds
        .absences()
        .forEach((host, absence) -> {
          if (!absence.isBack()) {
            String address = String.join("", hosts(metadata, List.of(host)));
            absent.add(new AbsentNode(host, address, millis(absence.horizonSeconds())));
          }
        });
    RepairCounters counters = member.counters();
    return new Repair(
        millis(rounds.equalSeconds()),
        member.lagSeconds(),
        millis(rounds.commonHorizonSeconds()),
        newest.number(),
        newest.step().name().toLowerCase(Locale.ROOT),
        hosts(metadata, newest.awaited()),
        member.waitsFor(),
        absent,
        held(rounds),
        counters.differences(),
        counters.unexpectedDifferences(),
        counters.comparedBytes(),
        rounds.waitsForHints(),
        member.nextRoundMillis());
  }

  private static @Nullable Held held(RepairRounds rounds) {
    double most = 0;
    long horizon = Long.MAX_VALUE;
    for (HeldRanges ofKeyspace : rounds.held().values()) {
      double share = 0;
      for (HeldRanges.Range range : ofKeyspace.ranges()) {
        share += ((double) range.tokens().last() - range.tokens().first()) / 0x1p64;
        horizon = Math.min(horizon, range.hold().horizonSeconds());
      }
      most = Math.max(most, share);
    }
    return rounds.held().isEmpty() ? null : new Held(most, millis(horizon));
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
        .map(Endpoint::brief)
        .toList();
  }
}
