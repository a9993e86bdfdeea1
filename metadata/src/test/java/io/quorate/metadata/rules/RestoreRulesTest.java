package io.quorate.metadata.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.RestoreChange;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.Restore.Step;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreRequest.Wish;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a restore truncates rows that it has imported, or never ends. Each change and
 * each state here is also encoded and decoded.
 */
class RestoreRulesTest {
  private static final UUID A = new UUID(0, 1);
  private static final UUID B = new UUID(0, 2);
  private static final UUID C = new UUID(0, 3);
  private static final UUID TABLE = new UUID(1, 1);
  private static final MetadataChange TRUNCATE = new MetadataChange.TruncateTable(TABLE);
  private static final ChangeOutcome CONFLICT = new ChangeOutcome.Conflict();

  private ClusterMetadata metadata = ClusterMetadata.EMPTY;

  RestoreRulesTest() {
    List.of(A, B, C).forEach(host -> apply(new MetadataChange.RegisterNode(node(host))));
    apply(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata("ks", new Replication.Simple(1), true), false));
    ColumnMetadata key =
        new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0);
    apply(
        new MetadataChange.CreateTable(
            new TableMetadata(TABLE, "ks", "t", List.of(key), List.of(), 1, TableOptions.DEFAULT),
            false));
  }

  private static NodeInfo node(UUID host) {
    long number = host.getLeastSignificantBits();
    Endpoint address = new Endpoint("10.0.0." + number, 7000);
    return new NodeInfo(host, address, address, "dc", "r", "5", List.of(number));
  }

  private static SortedSet<UUID> ids(UUID... ids) {
    return new TreeSet<>(List.of(ids));
  }

  private ChangeOutcome apply(MetadataChange change) {
    assertThat(MetadataCodec.decodeChange(MetadataCodec.encode(change))).isEqualTo(change);
    ChangeOutcome outcome = MetadataRules.apply(metadata, change);
    if (outcome instanceof ChangeOutcome.Applied applied) {
      assertThat(applied.metadata().epoch()).isEqualTo(metadata.epoch() + 1);
      metadata = MetadataCodec.decode(MetadataCodec.encode(applied.metadata()));
      assertThat(metadata.restore()).isEqualTo(applied.metadata().restore());
    }
    return outcome;
  }

  private Restore restore() {
    return Objects.requireNonNull(metadata.restore());
  }

  private static RestoreChange begin(boolean isPartial, UUID... down) {
    RestoreScope scope = new RestoreScope("ks", "t", null, null);
    return new RestoreChange.Begin(
        0,
        new RestoreRequest(
            "one", "", "", scope, PresentRows.REPLACE, false, isPartial, Wish.NO, Wish.YES, "olga"),
        A,
        ids(down));
  }

  /** Returns a report of a node. Only A and B find the backup. */
  private RestoreChange report(UUID host) {
    Restore.Finding finding =
        switch (restore().step()) {
          case SEARCHING ->
              new Restore.Found(
                  host.equals(C) ? ids() : ids(host),
                  ids(host),
                  "today",
                  new TreeMap<>(Map.of(A, "a")),
                  false);
          case CREATING -> new Restore.Plan(new TreeSet<>(List.of("ks.t")), false, true);
          case IMPORTING -> new Restore.Losses(1, 2);
          default -> null;
        };
    return new RestoreChange.Report(restore().fencingEpoch(), host, finding, List.of("a note"));
  }

  private void completeStep() {
    restore().awaited().forEach(host -> apply(report(host)));
  }

  private void goOnTo(Step step) {
    while (restore().step() != step) {
      assertThat(restore().isRunning()).isTrue();
      completeStep();
    }
  }

  private RestoreChange truncation(UUID host) {
    return new RestoreChange.Apply(restore().fencingEpoch(), host, TRUNCATE, List.of());
  }

  @Test
  void theFindingsOfAllNodesAreAddedUp() {
    apply(begin(false));
    goOnTo(Step.FINISHING);
    completeStep();

    assertThat(restore().isRunning()).isFalse();
    assertThat(restore().failures()).isEmpty();
    assertThat(restore().found().exports()).containsExactly(A, B, C);
    assertThat(restore().losses()).isEqualTo(new Restore.Losses(3, 6));
    assertThat(restore().notes()).containsExactly("a note");
    assertThat(apply(begin(false))).as("a late duplicate").isEqualTo(CONFLICT);
  }

  @Test
  void aTableIsTruncatedOnceBetweenVerificationAndImport() {
    apply(begin(false));
    goOnTo(Step.CREATING);
    assertThat(apply(truncation(A))).isEqualTo(CONFLICT);
    goOnTo(Step.ALTERING);
    RestoreChange truncation = truncation(A);
    assertThat(apply(truncation(B))).isEqualTo(CONFLICT);
    assertThat(apply(truncation)).isInstanceOf(ChangeOutcome.Applied.class);
    assertThat(restore().emptied()).containsExactly(TABLE);
    assertThat(apply(truncation)).isEqualTo(CONFLICT);
    goOnTo(Step.IMPORTING);
    assertThat(apply(truncation)).isEqualTo(CONFLICT);
  }

  @Test
  void aFormerCoordinatorHasNoEffectEvenIfItIsChosenAgain() {
    apply(begin(false));
    goOnTo(Step.ALTERING);
    List<RestoreChange> late = List.of(truncation(A), report(A));
    assertThat(apply(new RestoreChange.HandOver(restore().fencingEpoch(), A, C)))
        .isEqualTo(CONFLICT);
    apply(new RestoreChange.HandOver(restore().fencingEpoch(), A, B));
    assertThat(restore().awaited()).containsExactly(B);
    apply(new RestoreChange.HandOver(restore().fencingEpoch(), B, A));

    late.forEach(change -> assertThat(apply(change)).isEqualTo(CONFLICT));
  }

  @Test
  void aCancelledRestoreChangesNothingMore() {
    apply(begin(false));
    assertThat(apply(begin(true)).toString()).contains("a restore of one is running");
    goOnTo(Step.ALTERING);
    RestoreChange late = truncation(A);
    apply(new RestoreChange.Cancel(restore().number(), "enough"));

    assertThat(apply(late)).isEqualTo(CONFLICT);
    assertThat(restore().failures()).containsExactly("enough");
  }

  @Test
  void aFailureEndsTheRestoreWhenTheOtherNodesHaveReported() {
    apply(begin(false));
    goOnTo(Step.VERIFYING);
    apply(new RestoreChange.Fail(restore().fencingEpoch(), B, "damaged"));
    assertThat(restore().awaited()).containsExactly(A, C);
    completeStep();

    assertThat(restore().isRunning()).isFalse();
    assertThat(restore().step()).isEqualTo(Step.VERIFYING);
    assertThat(restore().failures()).containsExactly("10.0.0.2:7000: damaged");
  }

  @Test
  void onlyAPartialRestoreDoesWithoutNodes() {
    assertThat(apply(begin(false, C)).toString()).contains("down: 10.0.0.3:7000");
    ClusterMetadata before = metadata;
    apply(begin(false));
    assertThat(apply(new RestoreChange.LeaveOut(restore().fencingEpoch(), A))).isEqualTo(CONFLICT);

    metadata = before;
    apply(begin(true, C));
    apply(new RestoreChange.LeaveOut(restore().fencingEpoch(), A));
    goOnTo(Step.ALTERING);
    assertThat(restore().leftOut()).containsExactly(A, C);
    assertThat(restore().awaited()).containsExactly(B);
  }

  @Test
  void aChangeOfOwnershipEndsTheRestoreBeforeItTruncates() {
    apply(begin(false));
    goOnTo(Step.ALTERING);
    apply(MetadataChange.BeginTransition.of(Transition.Kind.LEAVE, node(C), false));
    apply(truncation(A));

    assertThat(restore().failures()).containsExactly(Restore.OWNERS_HAVE_CHANGED);
    assertThat(metadata.truncatedAt(Objects.requireNonNull(metadata.table(TABLE)))).isZero();
  }

  @Test
  void theNotesAreBounded() {
    apply(begin(false));
    List<String> notes = IntStream.range(0, 300).mapToObj(i -> i + "x".repeat(70_000)).toList();
    apply(new RestoreChange.Report(restore().fencingEpoch(), A, null, notes));
    apply(report(B));

    assertThat(restore().notes()).hasSize(201).endsWith("further notes are left out");
  }
}
