package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.AcknowledgeStep;
import io.quorate.metadata.MetadataChange.BeginRound;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.MetadataChange.CloseRound;
import io.quorate.metadata.MetadataChange.CreateKeyspace;
import io.quorate.metadata.MetadataChange.DropKeyspace;
import io.quorate.metadata.MetadataChange.EndComparison;
import io.quorate.metadata.MetadataChange.FinishStreaming;
import io.quorate.metadata.MetadataChange.RegisterNode;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.repair.HeldRanges;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** If this breaks, a join stops the purge in the whole cluster, or brings deleted rows back. */
class HeldRangesTest {
  private static final long HOUR = 3_600;

  private final Random random = new Random(1);
  private ClusterMetadata metadata = ClusterMetadata.EMPTY;
  private long seconds = 10 * HOUR;
  private int nodeCount;

  private NodeInfo newNode(List<Long> tokens) {
    String host = "10.0." + ++nodeCount / 256 + "." + nodeCount % 256;
    return new NodeInfo(
        new UUID(0, nodeCount),
        new Endpoint(host, 7000),
        new Endpoint(host, 9042),
        "dc",
        "r",
        "5",
        tokens);
  }

  /** Nodes 1 to 6 have the tokens 1,000 to 6,000. */
  private void startSixNodes() {
    for (long token = 1_000; token <= 6_000; token += 1_000) {
      change(new RegisterNode(newNode(List.of(token))));
    }
    createKeyspace("ks");
    round();
    round();
  }

  private void startWithRandomTokens(int nodes) {
    for (int i = 0; i < nodes; i++) {
      change(new RegisterNode(newNode(randomTokens())));
    }
    createKeyspace("ks");
  }

  private List<Long> randomTokens() {
    return random.longs(16).sorted().boxed().toList();
  }

  private void createKeyspace(String name) {
    change(new CreateKeyspace(new KeyspaceMetadata(name, new Replication.Simple(3), true), false));
  }

  private void change(MetadataChange change) {
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    assertThat(outcome).as(change.toString()).isInstanceOf(ChangeOutcome.Applied.class);
    metadata = ((ChangeOutcome.Applied) outcome).metadata();
  }

  private RepairRounds rounds() {
    return metadata.repairRounds();
  }

  private void beginRound(int... absent) {
    SortedSet<UUID> hosts = new TreeSet<>();
    Arrays.stream(absent).forEach(number -> hosts.add(new UUID(0, number)));
    change(new BeginRound(rounds().newest().number(), seconds += HOUR, 0, hosts, false));
  }

  private void closeRound() {
    RepairRound round = rounds().newest();
    for (UUID host : round.awaited()) {
      change(
          new CloseRound(
              round.number(),
              host,
              seconds,
              Long.MAX_VALUE,
              new TreeSet<>(),
              false,
              new TreeMap<>(),
              false));
    }
  }

  private void endRound() {
    RepairRound round = rounds().newest();
    round.awaited().forEach(host -> change(new EndComparison(round.stepEpoch(), host)));
    assertThat(rounds().newest().step()).isEqualTo(RepairRound.Step.DONE);
    assertThat(MetadataCodec.decode(MetadataCodec.encode(metadata)).repairRounds())
        .isEqualTo(rounds());
  }

  private void round(int... absent) {
    beginRound(absent);
    closeRound();
    endRound();
  }

  private void beginJoin(List<Long> tokens) {
    change(BeginTransition.of(Transition.Kind.JOIN, newNode(tokens), false));
  }

  private void completeTransition() {
    while (metadata.isChanging()) {
      Transition now = metadata.transitions().getFirst();
      change(
          now.awaited().isEmpty()
              ? new FinishStreaming(now.number(), now.receivers().first(), 0)
              : new AcknowledgeStep(now.number(), now.step(), now.awaited().first()));
    }
  }

  private long horizonHours(long token) {
    return rounds().purgeableBeforeSeconds("ks", token, metadata.placement().holders("ks", token))
        / HOUR;
  }

  @Test
  void onlyTheRangesThatMoveWaitForTheEndOfAJoinAndForAComparison() {
    startSixNodes();
    beginJoin(List.of(3_500L));
    round();
    round();
    assertThat(rounds().held("ks").ranges())
        .extracting(HeldRanges.Range::tokens)
        .containsExactly(new TokenRange(1_001, 3_500));
    assertThat(horizonHours(3_200)).isEqualTo(11);
    assertThat(horizonHours(5_000)).isEqualTo(13);

    beginRound();
    completeTransition();
    closeRound();
    assertThat(rounds().skips("ks", 3_200)).as("the round began before the end").isTrue();
    endRound();
    assertThat(rounds().closedRound(new UUID(0, 7))).isZero();

    beginRound();
    closeRound();
    assertThat(rounds().compareSince("ks", 3_200, metadata.replicas("ks", 3_200)))
        .isEqualTo(TimeUnit.HOURS.toMicros(11));
    assertThat(rounds().compareSince("ks", 5_000, metadata.replicas("ks", 5_000)))
        .isEqualTo(Long.MAX_VALUE);
    endRound();
    assertThat(horizonHours(3_200)).as("an old write may still be on its way").isEqualTo(11);
    assertThat(rounds().closedRound(new UUID(0, 7))).isEqualTo(rounds().fence());

    round();
    assertThat(horizonHours(3_200)).isEqualTo(16);
    assertThat(rounds().held()).isEmpty();
  }

  @Test
  void aComparisonDoesNotCountForARangeThatMovesMeanwhile() {
    startSixNodes();
    beginJoin(List.of(3_500L));
    completeTransition();
    beginRound();
    closeRound();
    beginJoin(List.of(1_500L));
    completeTransition();
    endRound();
    round();
    assertThat(horizonHours(1_200)).isEqualTo(11);
    assertThat(horizonHours(3_200)).isEqualTo(13);
  }

  @Test
  void theRangesOfARemovedNodeKeepItsHorizon() {
    startSixNodes();
    round(3);
    round(3);
    beginRound(3);
    change(BeginTransition.removal(List.of(metadata.node(new UUID(0, 3))), false, false));
    completeTransition();
    closeRound();
    endRound();
    assertThat(rounds().absences()).isEmpty();
    assertThat(horizonHours(2_500)).isEqualTo(11);
    assertThat(horizonHours(5_000)).isEqualTo(14);
    round();
    round();
    assertThat(horizonHours(2_500)).isEqualTo(16);
  }

  @Test
  void aRoundDoesNotWaitForANodeThatHasLeft() {
    startSixNodes();
    beginRound();
    change(BeginTransition.of(Transition.Kind.LEAVE, metadata.node(new UUID(0, 3)), false));
    completeTransition();
    assertThat(rounds().newest().awaited()).hasSize(5);
    assertThat(rounds().unreported()).isEqualTo(2);
  }

  /** The same change ended the move and the step, and the step brought back the earlier holds. */
  @Test
  void aRemovalThatEndsTheWaitOfARoundAlsoEndsTheMove() {
    startSixNodes();
    UUID dead = new UUID(0, 3);
    change(BeginTransition.removal(List.of(metadata.node(dead)), false, false));
    beginRound();
    RepairRound round = rounds().newest();
    round.awaited().stream()
        .filter(host -> !host.equals(dead))
        .forEach(host ->
            change(
                new CloseRound(
                    round.number(),
                    host,
                    seconds,
                    Long.MAX_VALUE,
                    new TreeSet<>(),
                    false,
                    new TreeMap<>(),
                    false)));
    completeTransition();
    endRound();
    round();
    round();
    assertThat(rounds().held()).isEmpty();
  }

  @Test
  void aNodeThatIsBackHoldsOnlyTheRangesThatItSharesWithAnAbsentNode() {
    startSixNodes();
    round(3);
    round(3);
    round(3, 4);
    round(4);
    round(4);
    assertThat(rounds().absences()).containsOnlyKeys(new UUID(0, 4));
    assertThat(horizonHours(500)).as("on nodes 1, 2 and 3").isEqualTo(16);
    assertThat(horizonHours(2_500)).as("on nodes 3, 4 and 5").isEqualTo(11);
    assertThat(horizonHours(3_500)).as("on nodes 4, 5 and 6").isEqualTo(13);
    round();
    round();
    assertThat(rounds().held()).isEmpty();
  }

  @Test
  void keyspacesComeAndGoDuringAJoin() {
    startSixNodes();
    beginJoin(List.of(3_500L));
    createKeyspace("later");
    assertThat(rounds().skips("later", 3_200)).isTrue();
    assertThat(rounds().skips("later", 5_000)).isFalse();
    change(new DropKeyspace("ks", false));
    assertThat(rounds().held()).containsOnlyKeys("later");
  }

  @Test
  void aJoinAddsLittleToTheMetadataOfManyNodesAndKeyspaces() {
    startWithRandomTokens(Integer.getInteger("rounds.nodes", 100));
    IntStream.range(0, 20).forEach(number -> createKeyspace("ks" + number));
    round();
    round();
    int before = MetadataCodec.encode(metadata).length;
    beginJoin(randomTokens());
    completeTransition();
    assertThat(rounds().held("ks").ranges()).hasSizeLessThanOrEqualTo(17);
    assertThat(MetadataCodec.encode(metadata).length - before).isLessThan(2_000);
  }

  @Test
  void eachNodeChecksItsShareAndAllTokensAreCheckedOnceIn512Rounds() {
    startWithRandomTokens(5);
    List<TokenRange> checked = new ArrayList<>();
    for (int round = 0; round < 512; round++) {
      for (NodeInfo node : metadata.nodes()) {
        List<TokenRange> own =
            metadata.placement().tokensOfFirstReplica(node.hostId(), "ks", Set.of());
        List<TokenRange> slice = rounds().completelyCompared(own);
        assertThat(size(slice)).isCloseTo(size(own) / 512, withinPercentage(0.01));
        checked.addAll(slice);
      }
      round();
    }
    assertThat(TokenRange.complement(checked)).isEmpty();
    assertThat(size(rounds().completelyCompared(List.of(TokenRange.ALL)))).isEqualTo(0x1p55);
    assertThat(rounds().completelyCompared(List.of())).isEmpty();
  }

  private static double size(List<TokenRange> ranges) {
    return ranges.stream().mapToDouble(range -> (double) range.last() - range.first()).sum();
  }
}
