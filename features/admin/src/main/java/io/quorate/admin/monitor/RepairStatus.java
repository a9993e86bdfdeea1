package io.quorate.admin.monitor;

import io.quorate.admin.api.ClusterAnswers.AbsentNode;
import io.quorate.admin.api.ClusterAnswers.Held;
import io.quorate.admin.api.ClusterAnswers.PurgeHold;
import io.quorate.admin.api.ClusterAnswers.Repair;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.repair.HeldRanges;
import io.quorate.metadata.repair.HintWait;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.retired.Removal;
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
        holds(metadata),
        member.nextRoundMillis());
  }

  /** Lists the holds on the purge, the widest first. */
  public static List<PurgeHold> holds(ClusterMetadata metadata) {
    RepairRounds rounds = metadata.repairRounds();
    List<PurgeHold> holds = new ArrayList<>();
    String down = SomeNames.of(hosts(metadata, rounds.newest().absent()));
    String ends =
        down.isEmpty() ? "all are delivered" : "these nodes are back or replaced: " + down;
    if (rounds.hintWait().isWaiting()) {
      String why =
          rounds.marked().roundsUntilComplete() > 0
              ? "hints and batches from before the upgrade may be undelivered"
              : "a batch may be only in the logs of nodes that are absent or have left";
      holds.add(hold("all tables", rounds.hintWait().horizonSeconds(), why, ends));
    }
    List<String> marked = names(metadata, rounds.marked().marks().keySet());
    HintWait wait = rounds.marked().hintWait();
    if (wait.isWaiting() && !marked.isEmpty()) {
      long since =
          rounds.marked().marks().keySet().stream()
              .mapToLong(rounds::commonHorizonSeconds)
              .min()
              .orElse(0);
      String why = "writes at ANY or logged batches may be undelivered";
      holds.add(hold(SomeNames.of(marked), since, why, ends));
    }
    List<String> imported = names(metadata, rounds.imports().keySet());
    if (!imported.isEmpty()) {
      holds.add(hold(SomeNames.of(imported), 0, "rows were imported", "they are compared"));
    }
    List<String> undoable =
        metadata.retired().all().stream()
            .filter(Removal::keepsRows)
            .map(Removal::subject)
            .distinct()
            .toList();
    if (!undoable.isEmpty()) {
      holds.add(
          hold(
              SomeNames.of(undoable),
              0,
              "an undo may bring rows back",
              "their auto snapshots expire or are cleared"));
    }
    rounds
        .absences()
        .forEach((host, absence) -> {
          String node = String.join("", hosts(metadata, List.of(host)));
          boolean isAbsent = rounds.newest().absent().contains(host);
          holds.add(
              hold(
                  "the ranges of " + node,
                  absence.horizonSeconds(),
                  isAbsent
                      ? "the node is absent"
                      : "the node has missed writes, or has an import or an old transaction",
                  isAbsent ? "it is back or replaced" : "these have ended"));
        });
    Held held = held(rounds);
    if (held != null) {
      holds.add(
          new PurgeHold(
              "%.0f %% of the ranges".formatted(Math.ceil(100 * held.share())),
              held.purgedUntilMillis(),
              "they have moved, or have several replicas that were absent",
              "they stand still, and all their replicas are up"));
    }
    return holds;
  }

  private static PurgeHold hold(String scope, long seconds, String reason, String endsWhen) {
    return new PurgeHold(scope, millis(seconds), reason, endsWhen);
  }

  private static List<String> names(ClusterMetadata metadata, Collection<UUID> tables) {
    return tables.stream()
        .filter(metadata::isNamed)
        .map(metadata::table)
        .filter(Objects::nonNull)
        .map(String::valueOf)
        .sorted()
        .toList();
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
