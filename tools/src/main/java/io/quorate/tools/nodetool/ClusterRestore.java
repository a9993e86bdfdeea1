package io.quorate.tools.nodetool;

import io.quorate.environment.Endpoint;
import io.quorate.node.api.ClusterAnswers.Epochs;
import io.quorate.node.api.ClusterAnswers.NodeStatus;
import io.quorate.node.api.ClusterAnswers.Status;
import io.quorate.node.api.NodeAnswers.InfoAnswer;
import io.quorate.node.api.SnapshotAnswers.BackupManifest;
import io.quorate.node.api.SnapshotAnswers.BackupNode;
import io.quorate.node.api.SnapshotAnswers.FoundBackup;
import io.quorate.node.api.SnapshotAnswers.SchemaProgress;
import io.quorate.node.api.TaskAnswers.StartedTasks;
import io.quorate.node.api.TaskAnswers.Task;
import io.quorate.sstable.maintenance.SnapshotImport.Imported;
import io.quorate.tools.AdminClient;
import io.quorate.tools.CommandFailed;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup by requests to the admin interface of each node. The admin port must be the
 * same on all nodes.
 */
public final class ClusterRestore {
  private static final int ATTEMPTS = 10;

  private final AdminClient asked;
  private final boolean partial;
  private final PrintWriter progress;

  private final List<Member> members = new ArrayList<>();

  /** Descriptions of the nodes that are left out, by host ID. */
  private final Map<UUID, String> down = new LinkedHashMap<>();

  /** A node that takes part in the restore. */
  private record Member(UUID hostId, Endpoint address, AdminClient admin) {}

  /**
   * Finds the nodes of the cluster, and checks that they answer.
   *
   * @param asked the node that {@code nodetool} is connected to
   * @param onlyAsked true to restore only this node
   * @param partial true to go on without nodes that are down, and without missing or damaged files
   * @throws CommandFailed when a node does not answer and {@code partial} is false
   */
  public ClusterRestore(
      AdminClient asked, boolean onlyAsked, boolean partial, PrintWriter progress) {
    this.asked = asked;
    this.partial = partial;
    this.progress = progress;
    Status status = asked.get("/v1/status", Status.class);
    UUID own = status.hostId();

    for (NodeStatus node : status.nodes()) {
      UUID hostId = node.hostId();
      Endpoint address = node.address();
      boolean isAsked = hostId.equals(own);

      if (node.role().equals("witness") || (onlyAsked && !isAsked)) {
        continue;
      }
      AdminClient admin = isAsked ? asked : asked.at(address.host(), NodeTool.ANSWER_MILLIS);
      String problem = problem(admin, hostId);
      if (problem == null) {
        members.add(new Member(hostId, address, admin));
      } else {
        down.put(hostId, address + " (" + problem + ")");
      }
    }

    if (!down.isEmpty() && !partial) {
      throw new CommandFailed(
          "nothing was done: these nodes are down: "
              + String.join(", ", down.values())
              + "; start them, or use --partial to go on without them");
    }
  }

  private static @Nullable String problem(AdminClient admin, UUID hostId) {
    try {
      return admin.get("/v1/info", InfoAnswer.class).hostId().equals(hostId)
          ? null
          : "another node answers at this address";
    } catch (CommandFailed failure) {
      return String.valueOf(failure.getMessage());
    }
  }

  private void report(String line) {
    progress.println(line);
    progress.flush();
  }

  // ---- requests to all nodes ----

  /** The results of the nodes at which a task is done, and the failures of the others. */
  private record Outcome<T>(List<T> results, List<String> failures) {
    long sum(ToLongFunction<T> amount) {
      return results.stream().mapToLong(amount).sum();
    }
  }

  /** Starts a task at all nodes, and waits until all have ended. */
  private <T> Outcome<T> everywhere(String path, Map<String, String> parameters, Class<T> type) {
    Map<String, String> asTask = new LinkedHashMap<>(parameters);
    asTask.put("wait", "false");
    Outcome<T> outcome = new Outcome<>(new ArrayList<>(), new ArrayList<>());
    List<Member> begun = new ArrayList<>();
    List<Supplier<Task>> tasks = new ArrayList<>();
    for (Member member : members) {
      try {
        long id = member.admin().post(path, asTask, StartedTasks.class).tasks().getFirst();
        begun.add(member);
        tasks.add(TaskWatch.task(member.admin(), id));
      } catch (CommandFailed refused) {
        outcome.failures().add(String.valueOf(refused.getMessage()));
      }
    }
    List<Task> ended = new TaskWatch(asked, progress).awaitAll(tasks);
    for (int i = 0; i < ended.size(); i++) {
      Task task = ended.get(i);
      if (task.isDone()) {
        outcome.results().add(TaskWatch.result(task, type));
      } else {
        outcome.failures().add(begun.get(i).address() + ": " + task.outcome());
      }
    }
    return outcome;
  }

  private String count() {
    return members.size() + (members.size() == 1 ? " node" : " nodes");
  }

  /** Returns the latest epoch of the metadata, even if the contacted node has an older one. */
  private long epoch() {
    return asked.get("/v1/epoch", Epochs.class).epoch();
  }

  // ---- restore ----

  /** The result of a restore, with descriptions of the nodes that were down. */
  public record Restored(
      String backup,
      String created,
      int nodes,
      List<String> tables,
      long damagedFiles,
      long missingFiles,
      List<String> notes,
      List<String> down) {}

  /**
   * Restores a backup. Each node imports the rows that it owns now, which may be other rows than at
   * the time of the backup.
   *
   * @param tables request parameters with a keyspace and perhaps a table; empty for all
   * @param directory relative to the nodes' backup directories; empty for these
   * @param merges true to go on although deleted rows can come back
   */
  public Restored restore(
      String name, Map<String, String> tables, String directory, boolean merges) {
    Map<String, String> parameters = new LinkedHashMap<>(tables);
    parameters.put("name", name);
    parameters.put("directory", directory);
    Found backup = find(name, parameters);
    if (backup.answer().keyspaces().isEmpty() && !tables.isEmpty()) {
      throw new CommandFailed(
          "backup " + name + " does not contain " + String.join(".", tables.values()));
    }
    Epochs before = asked.get("/v1/epoch", Epochs.class);
    if (before.ownershipIsChanging()) {
      throw new CommandFailed(
          "nothing was restored: the owners of rows are changing; wait until 'nodetool cluster"
              + " status' shows no change");
    }

    Set<String> notes = new LinkedHashSet<>();
    boolean hasTables = backup.answer().tables() > 0;
    restoreSchema(backup.member(), parameters, false, notes);
    Outcome<Imported> imported = new Outcome<>(List.of(), List.of());
    if (hasTables) {
      parameters.put("epoch", Long.toString(epoch()));
      parameters.put("skip_damaged", Boolean.toString(partial));
      parameters.put("merge", Boolean.toString(merges));
      checkExports(backup.manifest(), parameters);
      verify(parameters);
      restoreSchema(backup.member(), parameters, true, notes);
      imported = importRows(parameters, before.ownershipEpoch());
    }
    imported.results().forEach(result -> notes.addAll(result.omissions()));
    return new Restored(
        name,
        backup.manifest() == null ? "" : backup.manifest().created(),
        members.size(),
        hasTables ? imported.results().getFirst().tables() : List.of(),
        imported.sum(Imported::damagedFiles),
        imported.sum(Imported::missingFiles),
        List.copyOf(notes),
        List.copyOf(down.values()));
  }

  /**
   * A backup in the nodes' backup directories.
   *
   * @param member a node that finds an export, and so can read the schema
   * @param answer its description of the backup
   */
  private record Found(@Nullable BackupManifest manifest, Member member, FoundBackup answer) {}

  private Found find(String name, Map<String, String> parameters) {
    BackupManifest manifest = null;
    Member reader = null;
    FoundBackup description = null;
    for (Member member : members) {
      FoundBackup answer = member.admin().get("/v1/backup", parameters, FoundBackup.class);
      manifest = manifest == null ? answer.manifest() : manifest;
      if (reader == null && !answer.exports().isEmpty()) {
        reader = member;
        description = answer;
      }
    }
    if (reader == null || description == null) {
      throw new CommandFailed(
          manifest == null
              ? "there is no backup " + name
              : "nothing was restored: no node finds an export of backup " + name);
    }
    if (manifest == null && !partial) {
      throw new CommandFailed(
          "backup " + name + " was not completed: run 'nodetool backup " + name + "' again");
    }
    return new Found(manifest, reader, description);
  }

  /**
   * Brings back the missing parts of the schema.
   *
   * @param altersTables false to leave existing tables as they are, until the files are verified
   * @param notes receives sentences about changed tables, and about the differences that remain
   */
  private void restoreSchema(
      Member member, Map<String, String> backup, boolean altersTables, Set<String> notes) {
    Map<String, String> parameters = new LinkedHashMap<>(backup);
    parameters.put("alter", Boolean.toString(altersTables));
    long fewest = Long.MAX_VALUE;
    for (int stalls = 0; stalls < ATTEMPTS; ) {
      SchemaProgress answer;
      try {
        answer = member.admin().post("/v1/backup/schema", parameters, SchemaProgress.class);
      } catch (CommandFailed refused) {
        throw new CommandFailed("no rows were restored: " + refused.getMessage(), refused);
      }
      notes.addAll(answer.notes());
      long left = answer.left();
      if (left == 0) {
        notes.addAll(answer.differences());
        return;
      }
      report("restoring the schema: " + SnapshotReports.count(left, "change") + " left");
      stalls += left < fewest ? 0 : 1;
      fewest = Math.min(fewest, left);
    }
    throw new CommandFailed(
        "no rows were restored: other statements keep changing the schema; run the command again"
            + " later");
  }

  /**
   * Checks that each node can read the exports that it needs. A node that owns no more rows than at
   * the time of the backup needs only its own export. Any other node needs all of them.
   */
  private void checkExports(@Nullable BackupManifest manifest, Map<String, String> parameters) {
    Map<Member, Set<UUID>> exports = new LinkedHashMap<>();
    Set<Member> needingOwnExport = new HashSet<>();
    for (Member member : members) {
      FoundBackup found = member.admin().get("/v1/backup", parameters, FoundBackup.class);
      exports.put(member, Set.copyOf(found.exports()));
      if (found.ownExportSuffices()) {
        needingOwnExport.add(member);
      }
    }
    List<String> lacking = new ArrayList<>();
    for (BackupNode node : manifest == null ? List.<BackupNode>of() : manifest.nodes()) {
      UUID host = node.hostId();
      if (!node.backedUp()) {
        report("the backup does not include " + node.address());
        continue;
      }
      boolean isNowhere = exports.values().stream().noneMatch(hosts -> hosts.contains(host));
      for (Member member : members) {
        boolean needsIt = isNowhere || !needingOwnExport.contains(member);
        if (needsIt && !exports.getOrDefault(member, Set.of()).contains(host)) {
          lacking.add(member.address() + " cannot find the export of " + node.address());
        }
      }
    }
    if (!lacking.isEmpty() && !partial) {
      throw new CommandFailed(
          "no rows were restored: "
              + String.join("; ", lacking)
              + "; copy it there, or use --partial to go on without it");
    }
    lacking.forEach(this::report);
  }

  private void verify(Map<String, String> parameters) {
    report("verifying the files at " + count());
    Map<String, String> onlyVerify = new LinkedHashMap<>(parameters);
    onlyVerify.put("only_verify", "true");
    List<String> failures =
        everywhere("/v1/snapshots/import", onlyVerify, Imported.class).failures();
    if (!failures.isEmpty()) {
      String why = String.join("; ", failures);
      String advice =
          why.contains("--merge") ? "" : "; use --partial to go on without damaged files";
      throw new CommandFailed("no rows were restored: " + why + advice);
    }
  }

  private Outcome<Imported> importRows(Map<String, String> parameters, long ownershipEpoch) {
    report("importing the rows at " + count());
    Outcome<Imported> imported = everywhere("/v1/snapshots/import", parameters, Imported.class);
    List<String> failures = imported.failures();
    // A new owner may have fetched its rows from the old ones before these had imported theirs.
    if (asked.get("/v1/epoch", Epochs.class).ownershipEpoch() != ownershipEpoch) {
      failures.add("the owners of rows have changed meanwhile");
    }
    if (!failures.isEmpty()) {
      throw new CommandFailed(
          "the restore is not complete: "
              + String.join("; ", failures)
              + "; run the command again to resume it, with --merge if it asks for that");
    }
    return imported;
  }
}
