package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.Restore.Step;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreRequest.Wish;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.node.state.Tasks;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.cluster.KeyedTables;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.table.StorageTask;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * If this breaks, a restore ends or loses rows because a node has crashed. Each row has one
 * replica, so each import counts.
 */
class RestoreCrashTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  /** The rows from the backup have the keys below 20, and those from the logs the next ones. */
  private static final int RESTORED_ROWS = 40;

  /** The further rows were written after the restored time. */
  private static final int ALL_ROWS = 60;

  private final BackupCluster backups;
  private final SimulatedCluster cluster;
  private final SimulatedHost asked;
  private final SimulatedHost other;
  private final String time;
  private final List<String> violations = new ArrayList<>();

  RestoreCrashTest() {
    backups =
        new BackupCluster(
            1,
            3,
            1,
            prepared -> {
              prepared.settings().archiveIntervalMillis = 1_000;
              prepared.settings().repairIntervalMillis = 5_000;
            });
    cluster = backups.cluster;
    asked = cluster.hosts().getFirst();
    other = cluster.hosts().getLast();
    backups.writeFile(0, 20);
    backups.backUp(asked, "one");
    backups.writeFile(20, 20);
    time = Instant.ofEpochMilli(cluster.clock(asked).wallMillis()).toString();
    backups.world.runFor(SECOND);
    backups.writeFile(RESTORED_ROWS, 20);
  }

  static List<PlantedMistake> mistakes() {
    return List.of(
        new PlantedMistake(
            "backups.PURGES_DURING_A_RESTORE",
            PlantedMistake.Trial.ofTest(
                () -> new RestoreCrashTest().noTombstoneIsPurgedBeforeTheLastImport()),
            new Edit(
                "backup.restore.ImportAdmission", "restore.isRunning()) {\n      keep", "!ON && $"),
            // The absent node would stop the horizon too.
            new Edit("metadata.rules.RoundRules", "if (!newest.absent().isEmpty()", "$ && !ON")),
        mistake(
            "ENDS_A_STEP_AT_THE_FIRST_REPORT",
            "wrong rows",
            test -> test.crash(test.other, Step.IMPORTING),
            new Edit("metadata.rules.RestoreRules", "awaited.remove(host);", "awaited.clear();")),
        mistake(
            "WAITS_FOR_A_DEAD_DRIVER",
            "no successor",
            test -> test.crash(test.asked, Step.ALTERING),
            new Edit("backup.restore.RestoreLeader", "millis >= COORDINATOR_MILLIS", "false")),
        mistake(
            "REFUSES_TO_REPEAT_AN_IMPORT",
            "could come back",
            RestoreCrashTest::crashBeforeTheReportOfAnImport,
            new Edit(
                "backup.restore.ImportTargets",
                "isEmpty || emptied.contains(table.id())",
                "isEmpty")));
  }

  private static PlantedMistake mistake(
      String name, String symptom, Consumer<RestoreCrashTest> story, Edit edit) {
    Supplier<List<String>> run =
        () -> {
          RestoreCrashTest test = new RestoreCrashTest();
          story.accept(test);
          return test.violations;
        };
    return new PlantedMistake(
        "backups." + name, PlantedMistake.Trial.of(run).withSymptom(symptom), edit);
  }

  private Restore restore() {
    return SimulatedRestore.last(cluster);
  }

  private void begin(boolean isPartial) {
    SimulatedRestore.begin(
        cluster,
        asked,
        new RestoreRequest(
            "",
            time,
            "",
            RestoreScope.ALL,
            PresentRows.REPLACE,
            false,
            isPartial,
            Wish.NO,
            Wish.NO,
            ""));
  }

  private void awaitStep(Step step) {
    backups.await(() -> restore().step().compareTo(step) >= 0 || !restore().isRunning());
  }

  /**
   * Crashes a node when a step begins. The asked node is the coordinator, and needs a successor.
   */
  private void crash(SimulatedHost victim, Step step) {
    begin(false);
    awaitStep(step);
    long fencingEpoch = restore().fencingEpoch(); // perhaps only the victim knows it yet
    victim.crash();
    BooleanSupplier goesOn =
        () -> restore().fencingEpoch() > fencingEpoch || !restore().isRunning();
    if (!backups.world.runUntil(goesOn, 15 * SECOND) && step.isOfCoordinator()) {
      violations.add("no successor for " + step);
    }
    restartAndCheck(victim, "a crash of " + victim.name() + " while " + step);
  }

  /** The table then has rows that are older than tombstones which may be purged. */
  private void crashBeforeTheReportOfAnImport() {
    backups.await(() ->
        cluster.metadata().repairRounds().horizonSeconds() > Instant.parse(time).getEpochSecond());
    begin(false);
    awaitStep(Step.IMPORTING);
    int known = cluster.node(other).core().tasks().all().size();
    backups.await(() ->
        cluster.node(other).core().tasks().all().stream()
            .skip(known)
            .anyMatch(task -> task.work().kind() == StorageTask.Kind.IMPORT && task.isOver()));
    other.crash();
    restartAndCheck(other, "a crash after an import");
  }

  private void restartAndCheck(SimulatedHost victim, String story) {
    cluster.start(victim);
    backups.await(() -> cluster.serves(victim) && !restore().isRunning());
    backups.world.runFor(3 * SECOND);
    restore().failures().forEach(why -> violations.add(story + ": " + why));
    List<Integer> wrong =
        IntStream.range(0, ALL_ROWS)
            .filter(key -> backups.table.stored(key).containsValue(1L) != key < RESTORED_ROWS)
            .boxed()
            .toList();
    if (!wrong.isEmpty()) {
      violations.add(story + ": wrong rows " + wrong);
    }
  }

  /** Otherwise an import could bring back a row that a client has deleted meanwhile. */
  @Test
  @Tag("ci")
  void noTombstoneIsPurgedBeforeTheLastImport() {
    begin(false);
    long begunSeconds = cluster.wallSeconds(asked);
    awaitStep(Step.IMPORTING);
    other.crash();
    long rounds = cluster.metadata().repairRounds().compared();
    backups.await(() -> cluster.metadata().repairRounds().compared() > rounds + 4);
    assertThat(restore().isRunning()).isTrue();
    assertThat(horizonSeconds()).isLessThanOrEqualTo(begunSeconds);

    restartAndCheck(other, "a long restore");
    backups.await(() -> horizonSeconds() > begunSeconds);
    assertThat(violations).isEmpty();
  }

  /** Returns the latest time before which the tombstones of a row may be purged. */
  private long horizonSeconds() {
    ClusterMetadata metadata = cluster.metadata();
    String keyspace = backups.table.table().keyspace();
    return IntStream.range(0, ALL_ROWS)
        .mapToLong(KeyedTables::token)
        .map(token ->
            metadata
                .repairRounds()
                .purgeableBeforeSeconds(
                    keyspace, token, metadata.placement().holders(keyspace, token)))
        .max()
        .orElseThrow();
  }

  @Test
  @Tag("soak")
  void aRestoreGoesOnAfterACrashAtEachStep() {
    for (Step step : EnumSet.complementOf(EnumSet.of(Step.REPAIRING))) {
      crash(asked, step);
      crash(other, step);
    }
    crashBeforeTheReportOfAnImport();
    assertThat(violations).isEmpty();
  }

  @Test
  void aRestoreKeepsItsBackupAndIsCancelledAsATask() {
    begin(false);
    awaitStep(Step.VERIFYING);
    other.crash();
    backups.world.runFor(10 * SECOND);
    assertThat(backups.command(asked, (control, answer) -> control.delete("one", false, answer)))
        .contains("is reading one");
    StorageTask task =
        cluster.node(asked).core().tasks().all().stream()
            .map(Tasks.Task::work)
            .filter(work -> work.kind() == StorageTask.Kind.RESTORE)
            .findAny()
            .orElseThrow();
    task.cancel();
    backups.await(() -> task.state() == StorageTask.State.CANCELLED);

    cluster.start(other);
    backups.world.runFor(10 * SECOND);
    assertThat(restore().step()).isEqualTo(Step.VERIFYING);
    assertThat(IntStream.range(0, ALL_ROWS))
        .allMatch(key -> backups.table.stored(key).containsValue(1L));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("soak")
  void aRestoreDoesNotWaitForEverForADeadNode(boolean isPartial) {
    begin(isPartial);
    awaitStep(Step.VERIFYING);
    other.crash();
    backups.await(() -> !restore().isRunning());

    assertThat(restore().step()).isEqualTo(isPartial ? Step.FINISHING : Step.VERIFYING);
    assertThat(restore().leftOut()).hasSize(isPartial ? 1 : 0);
    assertThat(restore().failures()).hasSize(isPartial ? 0 : 1);
  }
}
