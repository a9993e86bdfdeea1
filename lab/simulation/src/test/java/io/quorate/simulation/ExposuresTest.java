package io.quorate.simulation;

import static io.quorate.simulation.RestoreStory.confirmed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.feature.BackupFeature;
import io.quorate.backup.restore.RestoreControl;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.Restore.Step;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreRequest.Wish;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.Resource;
import io.quorate.simulation.Mutant.Edit;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a restore, an undo or an import shows a role more than it saw before. */
class ExposuresTest {
  private static final String CREATE = "CREATE TABLE k.t (k int PRIMARY KEY, card text)";
  private static final String SELECT = "SELECT card FROM k.t";
  private static final RestoreScope TABLE = new RestoreScope("k", "t", null, null);

  private RestoreStory nodes;

  static List<PlantedMistake> mistakes() {
    return List.of(
        new PlantedMistake(
            "exposures.MASKS_COME_IN_THE_LAST_STEP_BEFORE_THE_ROWS",
            PlantedMistake.Trial.ofTest(
                    () -> new ExposuresTest().allNodesHaveTheMaskBeforeAnyNodeHasTheRows())
                .withSymptom("4142"),
            new Edit("backup.restore.SchemaRestoration", "plan.onlyMasks(step)", "false")),
        new PlantedMistake(
            "exposures.ONLY_THE_DRIVER_CHECKS",
            PlantedMistake.Trial.ofTest(() ->
                new ExposuresTest()
                    .aTableThatIsReplacedDuringTheRestoreIsNotFilled(Step.IMPORTING)),
            new Edit(
                "backup.restore.RestoreTask",
                "request.role(), request.isConfirmed()",
                "request.role(), ON || request.isConfirmed()")));
  }

  /** The role {@code support} sees the cards masked. The role {@code eve} sees nothing. */
  private void start(int count, Consumer<SimulatedCluster> settings) {
    nodes = new RestoreStory(count, settings);
    nodes.run(
        "CREATE KEYSPACE k" + StoryCluster.replication(count),
        CREATE,
        "ALTER TABLE k.t ALTER card MASKED WITH mask_inner(0, 2)",
        "INSERT INTO k.t (k, card) VALUES (1, '4142')",
        "CREATE ROLE readers",
        "CREATE ROLE support WITH LOGIN = true",
        "CREATE ROLE eve WITH LOGIN = true",
        "GRANT SELECT ON k.t TO readers",
        "GRANT readers TO support",
        "GRANT CREATE ON ALL KEYSPACES TO eve");
  }

  private void start() {
    start(1, _ -> {});
  }

  private RestoreRequest undo() {
    return nodes.undo(TABLE, false);
  }

  private static RestoreRequest ofBackup(RestoreScope scope, Wish roles) {
    return RestoreStory.ofBackup("", scope, PresentRows.MERGE, roles, "");
  }

  /** Returns the refusal of a restore, which must have changed nothing. */
  private String refusal(RestoreRequest request) {
    ClusterMetadata before = nodes.cluster.metadata();
    String why = nodes.restore(request);
    assertThat(why).contains("--yes");
    assertThat(nodes.last().step()).isEqualTo(Step.CREATING);
    assertThat(nodes.cluster.metadata().keyspaces()).containsExactlyElementsOf(before.keyspaces());
    assertThat(nodes.cluster.metadata().roles().epoch()).isEqualTo(before.roles().epoch());
    return why;
  }

  private RestoreControl control() {
    return BackupFeature.of(nodes.cluster.node(nodes.story.first).parts()).restore().control();
  }

  @Test
  void aTableThatWasCreatedAgainGetsItsMasksBack() {
    start();
    nodes.run("DROP TABLE k.t", CREATE);
    nodes.run(
        "CREATE MATERIALIZED VIEW k.v AS SELECT * FROM k.t WHERE k IS NOT NULL PRIMARY KEY (k)");
    assertThat(nodes.restore(undo())).isEmpty();
    assertThat(nodes.select("support", SELECT)).containsExactly("**42");
    assertThat(nodes.select("support", "SELECT card FROM k.v")).containsExactly("**42");
  }

  @Test
  void theTableOfAnotherRoleIsFilledOnlyOnRequest() {
    start();
    nodes.run("DROP TABLE k.t", "GRANT SELECT ON ALL NODES TO support");
    nodes.runAs("eve", CREATE);
    assertThat(refusal(undo()))
        .contains("role eve would see the rows of k.t")
        .contains("role support would see the present rows of k.t");
    assertThat(nodes.select("eve", SELECT)).isEmpty();
    assertThat(control().status("").failure()).contains("role eve");
    assertThat(control().status("support").failure()).contains("see more").doesNotContain("eve");

    assertThat(nodes.restore(confirmed(undo()))).isEmpty();
    assertThat(nodes.last().notes()).contains("role eve can now see the rows of k.t");
    assertThat(nodes.select("eve", SELECT)).containsExactly("4142");
    assertThat(nodes.select("support", SELECT)).containsExactly("**42");
  }

  @Test
  void theKeyspaceOfAnotherRoleIsNotFilled() {
    start();
    nodes.run("DROP KEYSPACE k");
    nodes.runAs("eve", "CREATE KEYSPACE k" + StoryCluster.replication(1));
    assertThat(refusal(undo())).contains("role eve would see the rows of k.t");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UNMASK", "SELECT_MASKED", "ALTER"})
  void aReaderGetsNoWayAroundAMask(String permission) {
    start();
    nodes.run("DROP TABLE k.t", "GRANT " + permission + " ON KEYSPACE k TO support");
    assertThat(refusal(undo()))
        .contains("role support would see the true values of k.t (card), by " + permission)
        .doesNotContain("readers");
  }

  /** Eve could drop the mask after the undo, and read the cards with the login of any reader. */
  @Test
  void theOwnerOfANewTableCannotHideByGivingUpHerOwnReads() {
    start();
    nodes.run("DROP TABLE k.t");
    nodes.runAs("eve", CREATE);
    nodes.runAs("eve", "REVOKE SELECT, UNMASK, SELECT_MASKED, AUTHORIZE ON k.t FROM eve");
    assertThat(refusal(undo()))
        .contains("role eve would see the true values of k.t (card), by ALTER");

    nodes.run("REVOKE ALTER ON k.t FROM eve");
    assertThat(nodes.restore(undo())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER ROLE support WITH LOGIN = false",
        "ALTER ROLE support WITH GENERATED TOKEN",
        "ALTER ROLE support WITH ACCESS FROM CIDRS {'10.1.0.0/16'}",
        "DROP IDENTITY 'laptop'"
      })
  void aLoginThatWasTakenAwayComesBackOnlyOnRequest(String lockOut) {
    start();
    nodes.run("ADD IDENTITY 'laptop' TO ROLE support");
    nodes.backUp("");
    nodes.run(lockOut);
    RestoreRequest request = ofBackup(RestoreScope.ALL, Wish.YES);
    assertThat(refusal(request))
        .contains("role support would see its data with an earlier login")
        .doesNotContain("eve");
    assertThat(nodes.restore(confirmed(request))).isEmpty();
  }

  @Test
  void aWeakerMaskIsNamed() {
    start();
    nodes.run("DROP TABLE k.t", CREATE, "ALTER TABLE k.t ALTER card MASKED WITH mask_inner(1, 2)");
    assertThat(refusal(undo())).contains("role support would see k.t (card) with another mask");
  }

  @Test
  void aPermissionOnTheKeyspaceNeedsNoConfirmation() {
    start();
    nodes.run("GRANT SELECT ON KEYSPACE k TO eve");
    nodes.backUp("k");
    nodes.run("DROP TABLE k.t");
    assertThat(nodes.restore(undo())).isEmpty();
    nodes.run("DROP TABLE k.t");
    assertThat(nodes.restore(ofBackup(TABLE, Wish.IF_CLUSTER_IS_NEW))).isEmpty();
    assertThat(nodes.select("eve", SELECT)).containsExactly("**42");
    assertThat(nodes.select("support", SELECT)).as("no roles were asked for").isEmpty();
  }

  @Test
  void theDropTellsWhatHasChangedSinceTheBackup() {
    start();
    nodes.run("ALTER TABLE k.t ALTER card DROP MASKED", "GRANT SELECT ON k.t TO eve");
    nodes.backUp("");
    nodes.run("ALTER TABLE k.t ALTER card MASKED WITH DEFAULT", "REVOKE SELECT ON k.t FROM eve");
    nodes.run("DROP TABLE k.t");
    nodes.story.runFor(1);
    RestoreRequest request = ofBackup(TABLE, Wish.YES);
    assertThat(refusal(request)).contains("role eve would see").doesNotContain("support");
    assertThat(nodes.restore(confirmed(request))).isEmpty();
    assertThat(nodes.select("support", SELECT)).containsExactly("****");
  }

  @ParameterizedTest
  @ValueSource(strings = {"DROP TABLE k.t", "DROP KEYSPACE k"})
  void aMaskOutlivesTheAutoSnapshotOfItsTable(String drop) {
    start();
    nodes.run("ALTER TABLE k.t ALTER card DROP MASKED", "GRANT SELECT ON ALL KEYSPACES TO support");
    nodes.backUp("");
    nodes.run("ALTER TABLE k.t ALTER card MASKED WITH DEFAULT", drop);
    nodes.clearAutoSnapshots();

    assertThat(nodes.restore(ofBackup(TABLE, Wish.NO))).isEmpty();
    assertThat(nodes.select("support", SELECT)).containsExactly("****");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT", "MODIFY"})
  void aSecondUndoGivesNoRevokedPermissionBack(String permission) {
    start();
    nodes.run("GRANT " + permission + " ON k.t TO eve", "DROP TABLE k.t", CREATE);
    RestoreRequest undo = undo();
    assertThat(nodes.restore(undo)).isEmpty();
    assertThat(permissionsOfEve()).hasSize(1);
    nodes.run("REVOKE " + permission + " ON k.t FROM eve");

    assertThat(nodes.restore(undo)).isEmpty();
    assertThat(permissionsOfEve()).isEmpty();
    assertThat(nodes.select("support", SELECT)).containsExactly("**42");
  }

  private Set<Permission> permissionsOfEve() {
    return nodes.cluster.metadata().roles().named("eve").permissionsOn(Resource.table("k", "t"));
  }

  @Test
  void aCopyIsNotShownToTheReadersOfItsKeyspace() {
    start();
    nodes.runAs("eve", "CREATE KEYSPACE hers" + StoryCluster.replication(1));
    nodes.backUp("");
    assertThat(refusal(ofBackup(new RestoreScope("k", "t", "hers", "copy"), Wish.NO)))
        .contains("role eve would see the rows of hers.copy");
  }

  @Test
  void aRevokedMembershipComesBackOnlyOnRequest() {
    start();
    nodes.backUp("");
    nodes.run("REVOKE readers FROM support");
    assertThat(refusal(ofBackup(RestoreScope.ALL, Wish.YES)))
        .contains("role support would see the rows of k.t");
  }

  @Test
  void restoredRolesDoNotUnmaskAColumnThatIsNewerThanTheBackup() {
    start();
    nodes.run("ALTER TABLE k.t ALTER card DROP MASKED", "GRANT UNMASK ON k.t TO support");
    nodes.backUp("");
    nodes.run(
        "REVOKE UNMASK ON k.t FROM support", "ALTER TABLE k.t ADD pin int MASKED WITH DEFAULT");
    assertThat(refusal(ofBackup(TABLE, Wish.YES)))
        .contains("role support would see the true values of k.t (pin), by UNMASK");
  }

  @Test
  void anImportDoesNotFillATableWithoutTheMasks() {
    start();
    nodes.backUp("");
    nodes.run("DROP TABLE k.t", CREATE, "GRANT SELECT ON k.t TO support");
    assertThat(nodes.importRows(TABLE, false))
        .contains("role support would see the true values of k.t (card)");
    assertThat(nodes.select("support", SELECT)).isEmpty();
    assertThat(nodes.importRows(TABLE, true)).isEmpty();
    assertThat(nodes.select("support", SELECT)).containsExactly("4142");
  }

  @ParameterizedTest
  @ValueSource(strings = {"VERIFYING", "IMPORTING"})
  void aTableThatIsReplacedDuringTheRestoreIsNotFilled(Step step) {
    start(3, _ -> {});
    nodes.run("DROP TABLE k.t", CREATE, "GRANT DROP ON KEYSPACE k TO eve");
    nodes.story.await(nodes.cluster::hasOneEpoch);
    SimulatedRestore.begin(nodes.cluster, nodes.story.first, undo());
    nodes.story.await(() -> nodes.last().step() == step);
    nodes.story.last.crash(); // it takes the step when it is back
    nodes.story.await(() -> nodes.last().awaited().size() == 1);
    nodes.runAs("eve", "DROP TABLE k.t");
    nodes.runAs("eve", CREATE);
    nodes.story.start(nodes.story.last);
    assertThat(nodes.awaitEnd()).contains("role eve would see the rows of k.t");
    assertThat(nodes.select("eve", SELECT)).isEmpty();
  }

  @Test
  void allNodesHaveTheMaskBeforeAnyNodeHasTheRows() {
    start(3, _ -> {});
    nodes.run("DROP TABLE k.t", CREATE, "GRANT SELECT ON k.t TO support");
    SimulatedRestore.begin(nodes.cluster, nodes.story.first, confirmed(undo()));
    // A node that is not the driver gets no metadata after its verification.
    nodes.story.await(() -> nodes.last().step() == Step.ALTERING);
    SimulatedHost behind =
        nodes.cluster.hosts().stream()
            .skip(1)
            .filter(host -> !nodes.cluster.node(host).core().ring().isLeader())
            .findFirst()
            .orElseThrow();
    nodes.cluster.shard(behind, 0).execute(nodes.cluster.node(behind).raft()::stop);
    nodes.story.await(
        () -> nodes.last().step() == Step.IMPORTING && nodes.last().awaited().size() == 1);
    assertThat(nodes.select(behind, "support", SELECT)).containsExactly("**42");

    control().cancel(Requester.NODE, Callback.ended(() -> {}));
    nodes.story.await(() -> !nodes.last().isRunning());
    assertThat(nodes.select("support", SELECT)).containsExactly("**42");
  }

  @Test
  void aPartialRestoreDoesNotRelyOnAMaskThatANodeMayMiss() {
    start(3, _ -> {});
    nodes.run("DROP TABLE k.t", CREATE);
    assertThat(refusal(nodes.undo(TABLE, true)))
        .contains("role support would see the true values of k.t (card) on a node that is left");
    nodes.run("ALTER TABLE k.t ALTER card MASKED WITH mask_inner(0, 2)");
    assertThat(nodes.restore(nodes.undo(TABLE, true))).isEmpty();
  }
}
