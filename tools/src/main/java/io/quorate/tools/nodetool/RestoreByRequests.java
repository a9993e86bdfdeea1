package io.quorate.tools.nodetool;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.RestoreRequest.Wish;
import io.quorate.node.api.ClusterAnswers.Epochs;
import io.quorate.node.api.ClusterAnswers.NodeStatus;
import io.quorate.node.api.ClusterAnswers.Status;
import io.quorate.node.api.NodeAnswers.InfoAnswer;
import io.quorate.node.api.RestoreAnswers.RestorableTimes;
import io.quorate.node.api.RestoreAnswers.RestorePlan;
import io.quorate.node.api.RestoreAnswers.Restored;
import io.quorate.node.api.SnapshotAnswers.BackupManifest;
import io.quorate.node.api.SnapshotAnswers.BackupNode;
import io.quorate.node.api.SnapshotAnswers.FoundBackup;
import io.quorate.node.api.SnapshotAnswers.SchemaProgress;
import io.quorate.node.api.TaskAnswers.StartedTasks;
import io.quorate.node.api.TaskAnswers.Task;
import io.quorate.sstable.snapshot.SnapshotImport.Imported;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Drives a restore by requests to each node, as release 0.1.0 does. It is for clusters that lack
 * the feature {@code restores}, and so have no transactions either. All others use {@link
 * ClusterRestore}. It also lists the times that can be restored. The admin port must be the same on
 * all nodes.
 */
final class RestoreByRequests {
  private static final int ATTEMPTS = 10;
  private static final String IMPORT = "/v1/snapshots/import";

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
  RestoreByRequests(AdminClient asked, boolean onlyAsked, boolean partial, PrintWriter progress) {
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
      AdminClient admin =
          isAsked ? asked : asked.at(node.address(), status, NodeTool.ANSWER_MILLIS);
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
              + "; start them, or use --partial to continue without them");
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

  /** The results of the nodes at which an import is done, and the failures of the others. */
  private record Outcome(List<Imported> results, List<String> failures) {
    long sum(ToLongFunction<Imported> amount) {
      return results.stream().mapToLong(amount).sum();
    }
  }

  /** Starts an import at all nodes, and waits until all have ended. */
  private Outcome importEverywhere(Map<String, String> parameters) {
    Map<String, String> asTask = new LinkedHashMap<>(parameters);
    asTask.put("wait", "false");
    Outcome outcome = new Outcome(new ArrayList<>(), new ArrayList<>());
    List<Member> begun = new ArrayList<>();
    List<Supplier<Task>> tasks = new ArrayList<>();
    for (Member member : members) {
      try {
        long id = member.admin().post(IMPORT, asTask, StartedTasks.class).tasks().getFirst();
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
        outcome.results().add(TaskWatch.result(task, Imported.class));
      } else {
        outcome.failures().add(begun.get(i).address() + ": " + task.outcome());
      }
    }
    return outcome;
  }

  /** Returns the latest epochs of the metadata, even if the contacted node has older ones. */
  private Epochs epochs() {
    return asked.get("/v1/epoch", Epochs.class);
  }

  // ---- restore ----

  /**
   * The choices of the operator.
   *
   * @param state request parameters that name the backup, the time, the tables and their new names
   * @param merges true to keep present rows, although deleted rows can come back
   * @param replaces true to discard the existing rows of the restored tables
   */
  record Options(
      Map<String, String> state, boolean merges, boolean replaces, Wish roles, Wish settings) {}

  /** Returns the times that can be restored. */
  RestorableTimes times(Map<String, String> state) {
    uploadLogs();
    return asked.get("/v1/restore/times", state, RestorableTimes.class);
  }

  /** Has the nodes archive their last writes, so that a time of a moment ago can be restored. */
  private void uploadLogs() {
    for (Member member : members) {
      try {
        member.admin().post("/v1/archive", Map.of(), Map.class);
      } catch (CommandFailed failure) {
        report(member.address() + " has not archived its last writes: " + failure.getMessage());
      }
    }
  }

  /** Finds the backup that leads to a time, and adds both to the parameters. */
  private RestorePlan planTime(Map<String, String> parameters) {
    uploadLogs();
    RestorePlan plan = asked.get("/v1/restore", parameters, RestorePlan.class);
    if (!plan.problems().isEmpty() && !partial) {
      throw new CommandFailed(
          "nothing was restored: "
              + String.join("; ", plan.problems())
              + "; see 'nodetool restore --times', or accept missing writes with --partial");
    }
    report("restoring " + plan.time() + " from backup " + plan.backup() + " and the archived logs");
    parameters.put("name", plan.backup());
    parameters.put("to", String.valueOf(plan.time()));
    return plan;
  }

  /** Restores. Each node imports the rows that it owns now, which may be others than back then. */
  Restored restore(Options options) {
    Map<String, String> parameters = new LinkedHashMap<>(options.state());
    RestorePlan plan = parameters.containsKey("to") ? planTime(parameters) : null;
    String name = Objects.requireNonNull(parameters.get("name"));
    try (BackupLease _ =
        BackupLease.required(asked, name, parameters.getOrDefault("directory", ""), progress)) {
      return restore(name, plan, options, parameters);
    }
  }

  private Restored restore(
      String name, @Nullable RestorePlan ofTime, Options options, Map<String, String> parameters) {
    Found backup = find(name, parameters);
    RestorePlan plan =
        ofTime == null
            ? backup.member().admin().get("/v1/restore", parameters, RestorePlan.class)
            : ofTime;
    if (plan.keyspaces() == 0 && parameters.containsKey("keyspace")) {
      String wanted =
          parameters.get("keyspace")
              + (parameters.containsKey("table") ? "." + parameters.get("table") : "");
      throw new CommandFailed(
          plan.time() == null
              ? "backup " + name + " does not contain " + wanted
              : wanted + " did not exist at " + plan.time());
    }
    Epochs before = epochs();
    if (before.ownershipIsChanging()) {
      throw new CommandFailed(
          "nothing was restored: the owners of rows are changing; wait until 'nodetool cluster"
              + " status' shows no change");
    }

    Set<String> notes = new LinkedHashSet<>(plan.notes());
    plan.problems().forEach(problem -> notes.add("incomplete: " + problem));
    boolean hasTables = plan.tables() > 0;
    parameters.put("merge", Boolean.toString(options.merges()));
    parameters.put("roles", Boolean.toString(options.roles().holds(plan.restoresRoles())));
    parameters.put("settings", Boolean.toString(options.settings().holds(plan.restoresSettings())));
    if (options.replaces()) {
      parameters.put("replace", Long.toString(before.epoch()));
    }
    restoreSchema(backup.member(), parameters, "create", notes);
    Outcome imported = new Outcome(List.of(), List.of());
    if (hasTables) {
      parameters.put("epoch", Long.toString(epochs().epoch()));
      parameters.put("skip_damaged", Boolean.toString(partial));

      checkExports(backup.manifest(), parameters);
      verify(parameters);
      restoreSchema(backup.member(), parameters, "alter", notes);
      imported = importRows(parameters, before.ownershipEpoch());
    }
    imported.results().forEach(result -> notes.addAll(result.omissions()));
    restoreSchema(backup.member(), parameters, "finish", notes);
    return new Restored(
        name,
        backup.manifest() == null ? "" : backup.manifest().created(),
        plan.time(),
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
   */
  private record Found(@Nullable BackupManifest manifest, Member member) {}

  private Found find(String name, Map<String, String> parameters) {
    BackupManifest manifest = null;
    Member reader = null;

    for (Member member : members) {
      FoundBackup answer = member.admin().get("/v1/backup", parameters, FoundBackup.class);
      manifest = manifest == null ? answer.manifest() : manifest;
      if (reader == null && !answer.exports().isEmpty()) {
        reader = member;
      }
    }
    if (reader == null) {
      throw new CommandFailed(
          manifest == null
              ? "there is no backup " + name
              : "nothing was restored: no node finds an export of backup " + name);
    }
    if (manifest == null && !partial) {
      throw new CommandFailed(
          "backup " + name + " was not completed: run 'nodetool backup " + name + "' again");
    }
    return new Found(manifest, reader);
  }

  /**
   * Makes the changes of the metadata that belong to a stage of the restore.
   *
   * @param notes receives sentences about changed tables, and about the differences that remain
   */
  private void restoreSchema(
      Member member, Map<String, String> backup, String stage, Set<String> notes) {
    Map<String, String> parameters = new LinkedHashMap<>(backup);
    parameters.put("stage", stage);
    String failed =
        stage.equals("finish")
            ? "the rows were restored, but not all roles and settings: "
            : "no rows were restored: ";
    long fewest = Long.MAX_VALUE;
    for (int stalls = 0; stalls < ATTEMPTS; ) {
      SchemaProgress answer;
      try {
        answer = member.admin().post("/v1/restore/schema", parameters, SchemaProgress.class);
      } catch (CommandFailed refused) {
        throw new CommandFailed(failed + refused.getMessage(), refused);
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
        failed + "other statements keep changing the schema; run the command again later");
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
              + "; copy it there, or use --partial to continue without it");
    }
    lacking.forEach(this::report);
  }

  private void verify(Map<String, String> parameters) {
    report("verifying the files at " + SnapshotReports.count(members.size(), "node"));
    Map<String, String> onlyVerify = new LinkedHashMap<>(parameters);
    onlyVerify.put("only_verify", "true");
    if (parameters.containsKey("replace")) {
      onlyVerify.put("merge", "true"); // the tables are truncated afterwards
    }
    List<String> failures = importEverywhere(onlyVerify).failures();
    if (!failures.isEmpty()) {
      String why = String.join("; ", failures);
      String advice = why.contains("--merge") ? "" : "; use --partial to skip damaged files";
      throw new CommandFailed("no rows were restored: " + why + advice);
    }
  }

  private Outcome importRows(Map<String, String> parameters, long ownershipEpoch) {
    report("importing the rows at " + SnapshotReports.count(members.size(), "node"));
    Outcome imported = importEverywhere(parameters);
    List<String> failures = imported.failures();
    // A new owner may have fetched its rows from the old ones before these had imported theirs.
    if (epochs().ownershipEpoch() != ownershipEpoch) {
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
