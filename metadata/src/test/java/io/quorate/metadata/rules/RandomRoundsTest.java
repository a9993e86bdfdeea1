package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.environment.simulated.Seeds;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.AcknowledgeStep;
import io.quorate.metadata.MetadataChange.BeginRound;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.MetadataChange.CancelTransition;
import io.quorate.metadata.MetadataChange.CloseRound;
import io.quorate.metadata.MetadataChange.CreateKeyspace;
import io.quorate.metadata.MetadataChange.CreateTable;
import io.quorate.metadata.MetadataChange.EndComparison;
import io.quorate.metadata.MetadataChange.FinishStreaming;
import io.quorate.metadata.MetadataChange.LeaveOutOfRound;
import io.quorate.metadata.MetadataChange.LeaveOutOfTransition;
import io.quorate.metadata.MetadataChange.MarkTables;
import io.quorate.metadata.MetadataChange.RegisterNode;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If this breaks, some order of the steps of rounds and of changes of ownership purges tombstones
 * too early, or never. The steps come in a random order, and a simple model follows some tokens.
 */
class RandomRoundsTest {
  private static final int TOKENS = 1_000;
  private static final List<TableMetadata> TABLES =
      List.of(RepairRoundsTest.MARKED, RepairRoundsTest.PLAIN);

  /** The proof that all holders of a token are equal. */
  private static final class Proof {
    /** True if the token has had the same holders, all of them replicas, since the round began. */
    boolean isSteady;

    /** The start of the last round that has compared all holders. */
    long comparedSeconds;

    /** The same, when the next round was closed. */
    long provenSeconds;

    long lastHorizonSeconds;
  }

  private final SortedMap<Long, Proof> proofs = new TreeMap<>();
  private Random random = new Random(0);
  private ClusterMetadata metadata = ClusterMetadata.EMPTY;
  private int nodeCount;
  private boolean waitsForHints;

  static List<Long> seeds() {
    return Seeds.of(38);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("seeded")
  @Tag("ci")
  void noHorizonPassesItsProofAndAllHoldsEnd(long seed) {
    random = Seeds.random(seed);
    LongStream.range(0, 25).forEach(i -> proofs.put(i * TOKENS / 25, new Proof()));
    while (metadata.nodes().size() < 7) {
      attempt(new RegisterNode(newNode()));
    }
    attempt(new CreateKeyspace(new KeyspaceMetadata("ks", new Replication.Simple(3), true), false));
    TABLES.forEach(table -> attempt(new CreateTable(table, false)));
    waitsForHints = seed % 2 == 0;
    int faultPercent = 1 + random.nextInt(12);
    for (int step = 0; step < 600; step++) {
      if (random.nextInt(100) < faultPercent) {
        disturb();
      } else if (metadata.isChanging() && random.nextInt(3) == 0) {
        advanceTransition();
      } else {
        advanceRound(random.nextInt(3) == 0);
      }
    }
    while (metadata.isChanging() || !metadata.missed().isEmpty()) {
      if (metadata.isChanging()) {
        advanceTransition();
      } else {
        catchUp();
      }
    }
    long end = rounds().compared() + 3;
    while (rounds().compared() < end) {
      advanceRound(false);
    }
    assertThat(rounds().held()).isEmpty();
    assertThat(rounds().absences()).isEmpty();
    while (rounds().compared() <= end) {
      advanceRound(false);
    }
    assertThat(rounds().waitsForHints()).isFalse();
  }

  private RepairRounds rounds() {
    return metadata.repairRounds();
  }

  private <T> T any(Collection<T> some) {
    return List.copyOf(some).get(random.nextInt(some.size()));
  }

  private NodeInfo newNode() {
    Endpoint address = new Endpoint("n" + ++nodeCount, 7000);
    List<Long> tokens = List.of(random.nextLong(TOKENS));
    return new NodeInfo(new UUID(0, nodeCount), address, address, "dc", "r", "5", tokens);
  }

  private void advanceRound(boolean mayLeaveOut) {
    RepairRound round = rounds().newest();
    switch (round.step()) {
      case DONE -> {
        SortedSet<UUID> absent = new TreeSet<>(metadata.missed().nodes());
        if (mayLeaveOut) {
          absent.addAll(round.absent());
          absent.add(any(metadata.nodes()).hostId());
        }
        attempt(new BeginRound(round.number(), metadata.epoch(), 0, absent, waitsForHints));
      }
      case CLOSING ->
          attempt(
              new CloseRound(
                  round.number(),
                  any(round.awaited()),
                  Long.MAX_VALUE,
                  Long.MAX_VALUE,
                  new TreeSet<>(),
                  false,
                  new TreeMap<>(),
                  false));
      case COMPARING -> attempt(new EndComparison(round.stepEpoch(), any(round.awaited())));
    }
  }

  private void advanceTransition() {
    Transition now = any(metadata.transitions());
    attempt(
        now.awaited().isEmpty()
            ? new FinishStreaming(now.number(), any(now.receivers()), now.absent().size())
            : new AcknowledgeStep(now.number(), now.step(), any(now.awaited())));
  }

  private void catchUp() {
    NodeInfo behind = Objects.requireNonNull(metadata.node(any(metadata.missed().nodes())));
    attempt(BeginTransition.of(Transition.Kind.CATCH_UP, behind, false));
  }

  /** Tries a change that may be refused. */
  private void disturb() {
    NodeInfo node = any(metadata.nodes());
    long transition = metadata.isChanging() ? any(metadata.transitions()).number() : 0;
    switch (random.nextInt(10)) {
      case 8 -> attempt(new MarkTables(new TreeSet<>(Set.of(any(TABLES).id()))));
      case 9 -> waitsForHints = !waitsForHints;
      case 0, 1 -> attempt(BeginTransition.of(Transition.Kind.JOIN, newNode(), false));
      case 2 -> attempt(BeginTransition.of(Transition.Kind.LEAVE, node, false));
      case 3 -> attempt(BeginTransition.removal(List.of(node), false, true));
      case 4 -> attempt(new CancelTransition(transition, false));
      case 5 -> attempt(new LeaveOutOfTransition(transition, node.hostId()));
      case 6 ->
          attempt(
              new LeaveOutOfRound(
                  rounds().newest().number(), new TreeSet<>(Set.of(node.hostId()))));
      default -> {
        if (!metadata.missed().isEmpty()) {
          catchUp();
        }
      }
    }
  }

  private void attempt(MetadataChange change) {
    if (MetadataRules.apply(metadata, change) instanceof ChangeOutcome.Applied applied) {
      ClusterMetadata before = metadata;
      metadata = applied.metadata();
      proofs.forEach((token, proof) -> check(before, token, proof));
    }
  }

  private void check(ClusterMetadata before, long token, Proof proof) {
    RepairRounds old = before.repairRounds();
    RepairRound round = rounds().newest();
    Set<UUID> holders = metadata.placement().holders("ks", token);
    proof.isSteady |= round.number() != old.newest().number();
    proof.isSteady &=
        holders.equals(before.placement().holders("ks", token))
            && holders.size() == metadata.replicas("ks", token).size()
            && Collections.disjoint(holders, round.absent())
            && !rounds().skips("ks", token);
    if (rounds().compared() > old.compared() && proof.isSteady) {
      proof.comparedSeconds = round.startSeconds();
    }
    if (rounds().fence() > old.fence()) {
      proof.provenSeconds = proof.comparedSeconds;
    }
    long horizon = rounds().purgeableBeforeSeconds("ks", token, holders);
    assertThat(horizon).isBetween(proof.lastHorizonSeconds, proof.provenSeconds);
    proof.lastHorizonSeconds = horizon;
    for (TableMetadata table : TABLES) {
      long earlier =
          old.purgeableBeforeSeconds(table, token, before.placement().holders("ks", token));
      assertThat(rounds().purgeableBeforeSeconds(table, token, holders))
          .isBetween(earlier, horizon);
      assertThat(rounds().horizonFence(table.id()))
          .isGreaterThanOrEqualTo(old.horizonFence(table.id()));
    }
  }
}
