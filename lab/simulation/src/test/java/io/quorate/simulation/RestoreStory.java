package io.quorate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.feature.BackupFeature;
import io.quorate.backup.restore.LocalImports;
import io.quorate.backup.restore.RestoreSource;
import io.quorate.environment.Callback;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreRequest.Wish;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.cluster.CqlClient;
import io.quorate.simulation.cluster.SimulatedBackups;
import io.quorate.simulation.cluster.SimulatedCluster;
import io.quorate.simulation.cluster.SimulatedRestore;
import io.quorate.sstable.snapshot.SnapshotImport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A cluster with roles and backups, for stories about the rows that a restore shows to them. */
final class RestoreStory {
  static final String BACKUP = "one";

  final StoryCluster story;
  final SimulatedCluster cluster;

  RestoreStory(int nodes, Consumer<SimulatedCluster> settings) {
    story =
        new StoryCluster(
            nodes, settings.andThen(it -> it.settings().backups = SimulatedBackups.config(0)));
    cluster = story.cluster;
  }

  /** Runs statements as a client that may do everything. */
  void run(String... statements) {
    for (String each : statements) {
      runAs(null, each);
    }
  }

  void runAs(@Nullable String role, String cql) {
    assertThat(ask(story.first, role, cql)).as(cql).isNotInstanceOf(Response.Failure.class);
  }

  private Response ask(SimulatedHost via, @Nullable String role, String cql) {
    List<Response> answers = new ArrayList<>();
    story.client.send(via, role, cql, QueryParameters.of(ConsistencyLevel.QUORUM), answers::add);
    story.await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  /** Returns the rows that a role gets; none if it lacks a permission. */
  List<String> select(String role, String cql) {
    return select(story.first, role, cql);
  }

  List<String> select(SimulatedHost via, String role, String cql) {
    Response response = ask(via, role, cql);
    if (response instanceof Response.Failure failure) {
      assertThat(failure.code()).as(cql + ": " + failure).isEqualTo(ErrorCode.UNAUTHORIZED);
      return List.of();
    }
    return CqlClient.lines((Response.Rows) response);
  }

  /**
   * @param keyspace empty for all keyspaces
   */
  void backUp(String keyspace) {
    SimulatedBackups backups = new SimulatedBackups(cluster);
    BackupRequest request = new BackupRequest(BACKUP, keyspace, "", false, false);
    assertThat(backups.command(story.first, (control, answer) -> control.begin(request, answer)))
        .isEmpty();
    backups.awaitIdle();
    assertThat(backups.state().failure()).isNull();
  }

  void clearAutoSnapshots() {
    SimulatedRestore.clear(cluster, _ -> true);
  }

  /** Returns the order to undo the first statement that has left an auto snapshot. */
  RestoreRequest undo(RestoreScope scope, boolean isPartial) {
    story.runFor(1);
    return new RestoreRequest(
        SimulatedRestore.autoSnapshots(cluster).getFirst(),
        "",
        RestoreRequest.AUTO_SNAPSHOTS,
        scope,
        scope.renames() ? PresentRows.MERGE : PresentRows.KEEP,
        false,
        isPartial,
        Wish.IF_CLUSTER_IS_NEW,
        Wish.NO,
        "");
  }

  /**
   * Returns the order to restore the backup.
   *
   * @param time empty for the state of the backup
   * @param operator empty for a client that may do everything
   */
  static RestoreRequest ofBackup(
      String time, RestoreScope scope, PresentRows rows, Wish roles, String operator) {
    return new RestoreRequest(
        BACKUP, time, "", scope, rows, false, false, roles, Wish.NO, operator);
  }

  /** Runs a restore. Returns the reasons of its failure; empty if it is complete. */
  String restore(RestoreRequest request) {
    SimulatedRestore.begin(cluster, story.first, request);
    return awaitEnd();
  }

  String awaitEnd() {
    story.await(() -> !last().isRunning() && cluster.hasOneEpoch());
    return String.join("; ", last().failures());
  }

  Restore last() {
    return SimulatedRestore.last(cluster);
  }

  /** Imports the backup at the first node. Returns the refusal; empty if there is none. */
  String importRows(RestoreScope scope, boolean isConfirmed) {
    LocalImports imports = BackupFeature.of(cluster.node(story.first).parts()).restore().imports();
    List<String> answers = new ArrayList<>();
    imports
        .reader()
        .execute(() -> {
          try {
            RestoreSource source = RestoreSource.of(imports.folder(""), BACKUP, null, scope);
            SnapshotImport.Request request =
                imports.targets(source, true, Set.of(), "", isConfirmed).request(false, false);
            Callback<SnapshotImport.Imported, IOException> answer =
                Callback.of(_ -> answers.add(""), why -> answers.add(why.getMessage()));
            cluster.shard(story.first, 0).execute(() -> imports.begin(request, answer));
          } catch (IOException refused) {
            answers.add(refused.getMessage());
          }
        });
    story.await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  static RestoreRequest confirmed(RestoreRequest request) {
    return new RestoreRequest(
        request.backup(),
        request.time(),
        request.directory(),
        request.scope(),
        request.presentRows(),
        request.isLocal(),
        request.isPartial(),
        request.roles(),
        request.settings(),
        request.role(),
        true);
  }
}
