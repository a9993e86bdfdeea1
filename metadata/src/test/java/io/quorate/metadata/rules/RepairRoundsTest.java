package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.AcknowledgeStep;
import io.quorate.metadata.MetadataChange.BeginRound;
import io.quorate.metadata.MetadataChange.BeginTransition;
import io.quorate.metadata.MetadataChange.CloseRound;
import io.quorate.metadata.MetadataChange.CreateKeyspace;
import io.quorate.metadata.MetadataChange.CreateTable;
import io.quorate.metadata.MetadataChange.EndComparison;
import io.quorate.metadata.MetadataChange.FinishStreaming;
import io.quorate.metadata.MetadataChange.LeaveOutOfRound;
import io.quorate.metadata.MetadataChange.MarkTables;
import io.quorate.metadata.MetadataChange.RaiseVersion;
import io.quorate.metadata.MetadataChange.RegisterNode;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.repair.BackdatedTables;
import io.quorate.metadata.repair.RepairRound.Step;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, deleted rows come back, or tombstones stay on disk for ever. */
class RepairRoundsTest {
  private static final UUID A = new UUID(0, 1);
  private static final UUID B = new UUID(0, 2);
  private static final UUID C = new UUID(0, 3);
  private static final long HOUR = 3_600;
  private static final long MARGIN = 600;

  static final TableMetadata MARKED = table(1);
  static final TableMetadata PLAIN = table(2);

  private ClusterMetadata metadata = ClusterMetadata.EMPTY;
  private boolean waitsForHints;

  RepairRoundsTest() {
    for (UUID host : List.of(A, B, C)) {
      change(new RegisterNode(node(host)));
    }
  }

  private static TableMetadata table(int number) {
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0);
    return new TableMetadata(
        new UUID(2, number), "ks", "t" + number, List.of(key), List.of(), 1, TableOptions.DEFAULT);
  }

  private void markATable() {
    waitsForHints = true;
    change(new CreateKeyspace(new KeyspaceMetadata("ks", new Replication.Simple(1), true), false));
    List.of(MARKED, PLAIN).forEach(table -> change(new CreateTable(table, false)));
    mark(MARKED);
  }

  private void mark(TableMetadata table) {
    change(new MarkTables(new TreeSet<>(List.of(table.id()))));
  }

  private void advanceTransition() {
    Transition leave = metadata.transitions().getFirst();
    change(
        leave.awaited().isEmpty()
            ? new FinishStreaming(leave.number(), leave.receivers().first(), 0)
            : new AcknowledgeStep(leave.number(), leave.step(), leave.awaited().first()));
  }

  private long plainHorizon() {
    return rounds().commonHorizonSeconds(PLAIN.id());
  }

  private static NodeInfo node(UUID host) {
    long number = host.getLeastSignificantBits();
    return new NodeInfo(
        host,
        new Endpoint("10.0.0." + number, 7000),
        new Endpoint("10.0.0." + number, 9042),
        "dc",
        "r",
        "5",
        List.of(number * 1_000));
  }

  private void change(MetadataChange change) {
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    assertThat(outcome).as(change.toString()).isInstanceOf(ChangeOutcome.Applied.class);
    metadata = ((ChangeOutcome.Applied) outcome).metadata();
    assertThat(MetadataCodec.decodeChange(MetadataCodec.encode(change))).isEqualTo(change);
    ClusterMetadata decoded = MetadataCodec.decode(MetadataCodec.encode(metadata));
    assertThat(decoded.repairRounds()).isEqualTo(metadata.repairRounds());
  }

  private RepairRounds rounds() {
    return metadata.repairRounds();
  }

  private void begin(long seconds, UUID... absent) {
    change(
        new BeginRound(
            rounds().newest().number(),
            seconds,
            MARGIN,
            new TreeSet<>(List.of(absent)),
            waitsForHints));
  }

  private void close(UUID host, long leastMicros, UUID... lacking) {
    change(
        new CloseRound(
            rounds().newest().number(),
            host,
            Long.MAX_VALUE,
            leastMicros,
            new TreeSet<>(List.of(lacking)),
            false,
            new TreeMap<>(),
            false));
  }

  private void end(UUID... hosts) {
    long step = rounds().newest().stepEpoch();
    for (UUID host : hosts) {
      change(new EndComparison(step, host));
    }
  }

  /** The late proposal would move the horizon back, behind tombstones that are purged already. */
  @Test
  void aProposalThatArrivesAfterAnotherRoundIsRefused() {
    completeRound(HOUR);
    BeginRound late =
        new BeginRound(rounds().newest().number(), 2 * HOUR, MARGIN, new TreeSet<>(), false);
    completeRound(3 * HOUR);

    assertThat(MetadataRules.apply(metadata, late)).isInstanceOf(ChangeOutcome.Conflict.class);
  }

  private void completeRound(long seconds) {
    begin(seconds);
    for (UUID host : List.of(A, B, C)) {
      close(host, Long.MAX_VALUE);
    }
    end(A, B, C);
  }

  private long purgeable(UUID... replicas) {
    return rounds().purgeableBeforeSeconds(MARKED, 0, List.of(replicas));
  }

  private long compared(UUID... replicas) {
    return rounds()
        .compareSince("ks", 0, List.of(replicas).stream().map(RepairRoundsTest::node).toList());
  }

  @Test
  void tombstonesArePurgedWhenTheNextRoundIsClosed() {
    completeRound(10 * HOUR);
    assertThat(purgeable(A, B, C)).as("a write that they delete may still be under way").isZero();
    begin(11 * HOUR);
    close(A, 500);
    close(B, 500);
    assertThat(purgeable(A, B, C)).isZero();
    assertThat(metadata.fence()).isLessThan(rounds().newest().number());
    close(C, 500);
    assertThat(purgeable(A, B, C)).isEqualTo(10 * HOUR - MARGIN);
    assertThat(metadata.fence()).isEqualTo(rounds().newest().number());
  }

  private void completeRoundWithoutC(long seconds) {
    begin(seconds, C);
    close(A, 500);
    close(B, 500);
    end(A, B);
  }

  @Test
  void aMarkedTableWaitsForTheHintsOfAnAbsentNodeUntilItIsBack() {
    markATable();
    completeRound(HOUR);
    completeRound(2 * HOUR);
    long lastRoundOfC = rounds().newest().number();
    for (int hour = 3; hour <= 300; hour++) {
      completeRoundWithoutC(hour * HOUR);
      assertThat(purgeable(A, B)).isEqualTo(HOUR - MARGIN);
      assertThat(rounds().horizonFence(MARKED.id())).isEqualTo(lastRoundOfC);
      assertThat(rounds().secondsOfHintWait()).isEqualTo((hour - 3) * HOUR);
    }
    completeRound(301 * HOUR);
    assertThat(purgeable(A, B)).isEqualTo(HOUR - MARGIN);
    completeRound(302 * HOUR);
    assertThat(purgeable(A, B, C)).isEqualTo(301 * HOUR - MARGIN);
    assertThat(rounds().secondsOfHintWait()).isZero();
  }

  @Test
  void aTableThatIsMarkedDuringAnAbsenceKeepsItsPresentHorizon() {
    markATable();
    completeRound(HOUR);
    completeRound(2 * HOUR);
    for (int hour = 3; hour <= 5; hour++) {
      completeRoundWithoutC(hour * HOUR);
      assertThat(plainHorizon()).isEqualTo((hour - 1) * HOUR - MARGIN);
    }
    long fence = rounds().fence();
    mark(PLAIN);
    completeRoundWithoutC(6 * HOUR);

    assertThat(plainHorizon()).isEqualTo(4 * HOUR - MARGIN);
    assertThat(rounds().horizonFence(PLAIN.id())).isEqualTo(fence);
  }

  @Test
  void allTablesWaitOnlyWhileASecondNodeIsAbsent() {
    markATable();
    completeRound(HOUR);
    completeRound(2 * HOUR);
    begin(3 * HOUR, B, C);
    close(A, 500);
    end(A);
    completeRoundWithoutC(4 * HOUR);
    assertThat(plainHorizon()).isEqualTo(HOUR - MARGIN);
    completeRoundWithoutC(5 * HOUR);

    assertThat(plainHorizon()).isEqualTo(4 * HOUR - MARGIN);
    assertThat(purgeable(A)).isEqualTo(HOUR - MARGIN);
  }

  /** C may have the last log of a batch whose other log was the node that has left. */
  @Test
  void allTablesWaitForANodeThatIsAbsentSinceAnotherOneLeft() {
    UUID fourth = new UUID(0, 4);
    change(new RegisterNode(node(fourth)));
    markATable();
    change(BeginTransition.of(Transition.Kind.LEAVE, node(fourth), false));
    while (metadata.isChanging()) {
      advanceTransition();
    }
    for (int hour = 1; hour <= 5; hour++) {
      completeRoundWithoutC(hour * HOUR);
    }

    assertThat(plainHorizon()).isZero();
  }

  /** Hints from before the upgrade have counted at ANY in tables without a mark. */
  @Test
  void afterAnUpgradeAllTablesWaitUntilAllNodesHaveReported() {
    metadata = metadata.next(draft -> draft.version = ClusterVersion.LAST_RELEASE);
    markATable();
    completeRound(HOUR);
    completeRound(2 * HOUR);
    change(new RaiseVersion(ClusterVersion.LATEST));
    for (int hour = 3; hour <= 6; hour++) {
      completeRoundWithoutC(hour * HOUR);
    }
    assertThat(plainHorizon()).isEqualTo(HOUR - MARGIN);
    for (int hour = 7; hour <= 9; hour++) {
      completeRound(hour * HOUR);
    }
    completeRoundWithoutC(10 * HOUR);

    assertThat(plainHorizon()).isEqualTo(9 * HOUR - MARGIN);
  }

  @Test
  void theOperatorEndsTheWaitWithTheNextFence() {
    markATable();
    completeRound(HOUR);
    completeRound(2 * HOUR);
    completeRoundWithoutC(3 * HOUR);
    waitsForHints = false;
    begin(4 * HOUR, C);
    close(A, 500);
    assertThat(purgeable(A, B)).isEqualTo(HOUR - MARGIN);
    close(B, 500);

    assertThat(purgeable(A, B)).isEqualTo(3 * HOUR - MARGIN);
    assertThat(purgeable(A, C)).isEqualTo(HOUR - MARGIN);
  }

  /** C may have handed its hints over to A, which had closed the round already. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMarkedTableWaitsForTheHintsThatALeavingNodeHandsOver(boolean hasLeft) {
    markATable();
    completeRound(HOUR);
    completeRound(2 * HOUR);
    long fence = rounds().fence();
    begin(3 * HOUR);
    close(A, 500);
    change(BeginTransition.of(Transition.Kind.LEAVE, node(C), false));
    while (hasLeft ? metadata.isChanging() : metadata.placement().readingNodes().contains(C)) {
      advanceTransition();
    }
    List.copyOf(rounds().newest().awaited()).forEach(host -> close(host, 500));

    assertThat(rounds().fence()).isGreaterThan(fence);
    assertThat(rounds().horizonFence(MARKED.id())).isEqualTo(fence);
  }

  @Test
  void aMarkedTableWaitsForANodeThatReportsUndeliveredHints() {
    markATable();
    completeRound(HOUR);
    completeRound(2 * HOUR);
    begin(3 * HOUR);
    long round = rounds().newest().number();
    change(
        new CloseRound(
            round, A, Long.MAX_VALUE, 500, new TreeSet<>(), false, new TreeMap<>(), true));
    close(B, 500);
    close(C, 500);
    end(A, B, C);
    completeRound(4 * HOUR);
    assertThat(purgeable(B, C)).isEqualTo(HOUR - MARGIN);
    completeRound(5 * HOUR);
    assertThat(purgeable(B, C)).isEqualTo(4 * HOUR - MARGIN);
  }

  /** The round in which the hints are delivered does not compare B. */
  @Test
  void aNodeThatIsLeftOutDuringTheWaitForHintsKeepsThatHorizon() {
    markATable();
    completeRound(HOUR);
    completeRound(2 * HOUR);
    for (int hour = 3; hour <= 5; hour++) {
      completeRoundWithoutC(hour * HOUR);
    }
    begin(6 * HOUR);
    List.of(A, B, C).forEach(host -> close(host, 500));
    change(new LeaveOutOfRound(rounds().newest().number(), new TreeSet<>(List.of(B))));
    end(A, C);
    completeRound(7 * HOUR);

    assertThat(purgeable(A, B)).isEqualTo(HOUR - MARGIN);
  }

  @Test
  void aReportCanSayThatAllNodesMayLackWrites() {
    for (int hour = 1; hour <= 3; hour++) {
      completeRound(hour * HOUR);
    }
    for (boolean mayAllLack : List.of(true, false)) {
      begin((mayAllLack ? 4 : 5) * HOUR);
      change(
          new CloseRound(
              rounds().newest().number(),
              A,
              Long.MAX_VALUE,
              400,
              new TreeSet<>(),
              mayAllLack,
              new TreeMap<>(),
              false));
      close(B, 500);
      close(C, 500);

      assertThat(compared(B)).isEqualTo(mayAllLack ? 400 : Long.MAX_VALUE);
      end(A, B, C);
    }
  }

  @Test
  void onlyReplicasThatMayLackWritesAreCompared() {
    begin(10 * HOUR);
    for (UUID host : List.of(A, B, C)) {
      close(host, 100);
    }
    assertThat(compared(A, B)).as("the first round compares everything").isEqualTo(Long.MIN_VALUE);
    end(A, B, C);

    begin(11 * HOUR);
    close(A, 400);
    close(B, 350, C);
    close(C, 380);
    assertThat(compared(A, B)).isEqualTo(Long.MAX_VALUE);
    assertThat(compared(A, C)).as("since the round before").isEqualTo(100);
    end(A, B, C);

    begin(12 * HOUR);
    close(A, 700);
    close(B, 700);
    close(C, 700);
    assertThat(compared(A, C)).as("they are equal now").isEqualTo(Long.MAX_VALUE);
  }

  /** A node that is down holds back the tombstones of its own rows only. */
  @Test
  void aNodeThatIsAwayGetsTheTombstonesBeforeTheyArePurged() {
    completeRound(10 * HOUR);
    completeRound(11 * HOUR);
    begin(12 * HOUR);
    close(A, 1_200);
    close(B, 1_200);
    change(new LeaveOutOfRound(rounds().newest().number(), new TreeSet<>(List.of(C))));
    assertThat(rounds().newest().step()).isEqualTo(Step.COMPARING);
    end(A, B);
    begin(13 * HOUR, C);
    close(A, 1_300);
    close(B, 1_300);
    end(A, B);
    assertThat(purgeable(A, B)).isEqualTo(12 * HOUR - MARGIN);
    assertThat(purgeable(A, C)).isEqualTo(10 * HOUR - MARGIN);

    begin(14 * HOUR);
    close(A, 1_400);
    close(B, 1_400);
    close(C, 1_400);
    assertThat(compared(A, C)).as("everything that it may have missed").isLessThanOrEqualTo(1_200);
    assertThat(purgeable(A, C)).isEqualTo(10 * HOUR - MARGIN);
    end(A, B, C);
    assertThat(purgeable(A, C)).isEqualTo(10 * HOUR - MARGIN);
    completeRound(15 * HOUR);
    assertThat(purgeable(A, C)).isEqualTo(14 * HOUR - MARGIN);
    assertThat(rounds().absences()).isEmpty();
  }

  /** A comparison that another node has not finished begins again when it is left out. */
  @Test
  void theOthersCompareTheRowsOfANodeThatHasFailedMeanwhile() {
    begin(10 * HOUR);
    for (UUID host : List.of(A, B, C)) {
      close(host, 100);
    }
    long before = rounds().newest().stepEpoch();
    end(A);
    change(new LeaveOutOfRound(rounds().newest().number(), new TreeSet<>(List.of(B))));
    assertThat(rounds().newest().awaited()).containsExactly(A, C);
    assertThat(MetadataRules.apply(metadata, new EndComparison(before, C)))
        .as("a result of the comparison before")
        .isInstanceOf(ChangeOutcome.Conflict.class);
    end(A, C);
    assertThat(rounds().newest().step()).isEqualTo(Step.DONE);
  }

  /** A table without durable writes loses its memtable, and with it tombstones, in a crash. */
  @Test
  void tombstonesThatANodeMayHaveLostAreKept() {
    completeRound(10 * HOUR);
    completeRound(11 * HOUR);
    begin(12 * HOUR);
    close(A, 100);
    close(B, 100, A, B, C);
    close(C, 100);
    assertThat(purgeable(A, B)).isEqualTo(10 * HOUR - MARGIN);
    assertThat(purgeable(A, C)).isEqualTo(11 * HOUR - MARGIN);
    end(A, B, C);
    completeRound(13 * HOUR);
    assertThat(purgeable(A, B)).isEqualTo(12 * HOUR - MARGIN);
  }

  @Test
  void aRoundCannotGoOnWithoutAllNodes() {
    begin(10 * HOUR);
    long round = rounds().newest().number();
    assertThat(
            MetadataRules.apply(
                metadata, new LeaveOutOfRound(round, new TreeSet<>(List.of(A, B, C)))))
        .isInstanceOf(ChangeOutcome.Conflict.class);
    assertThat(
            MetadataRules.apply(
                metadata,
                new BeginRound(
                    rounds().newest().number(), 11 * HOUR, MARGIN, new TreeSet<>(), false)))
        .as("one round at a time")
        .isInstanceOf(ChangeOutcome.Conflict.class);
  }

  @Test
  void aBackdatedTableIsComparedFromItsOwnTimestamp() {
    UUID table = new UUID(1, 1);
    completeRound(HOUR);
    begin(2 * HOUR);
    change(
        new CloseRound(
            rounds().newest().number(),
            A,
            Long.MAX_VALUE,
            400,
            new TreeSet<>(),
            false,
            new TreeMap<>(Map.of(table, 1L)),
            false));
    close(B, 500, C);
    close(C, 500);

    assertThat(compared(C)).isEqualTo(400);
    assertThat(rounds().backdated().sinceMicros(table, compared(C))).isOne();
    assertThat(rounds().backdated().sinceMicros(table, compared(A, B))).isEqualTo(Long.MAX_VALUE);
  }

  /** Otherwise a table whose timestamps always lag would need ever longer comparisons. */
  @Test
  void theEntriesOfATableAreBoundedAndTheNewestStayExact() {
    UUID table = new UUID(1, 1);
    BackdatedTables all = BackdatedTables.NONE;
    for (long common = 100; common < 120; common++) {
      all = all.with(Map.of(table, common - 50), common);
    }

    assertThat(all.byTable().get(table)).hasSize(4);
    for (long common = 100; common < 120; common++) {
      assertThat(all.sinceMicros(table, common)).isEqualTo(common < 117 ? 50 : common - 50);
    }
  }
}
