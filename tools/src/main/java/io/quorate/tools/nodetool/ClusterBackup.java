package io.quorate.tools.nodetool;

import io.quorate.tools.AdminClient;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.Json;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Backs up and restores a whole cluster by requests to the admin interface of each node. The admin
 * port must be the same on all nodes.
 *
 * <p>A backup has three steps:
 *
 * <ol>
 *   <li>All nodes take a snapshot at the same epoch of the cluster's metadata. So all snapshots
 *       have the same schema and the same owners of each row. If the epoch changes meanwhile, all
 *       nodes take their snapshot again.
 *   <li>All nodes export their snapshot to the backup directory.
 *   <li>Each node checks that a restore can read its export, and writes the manifest, which lists
 *       the nodes of the backup. A backup without a manifest is not complete.
 * </ol>
 *
 * <p>To resume an interrupted backup, run it again with the same name.
 */
public final class ClusterBackup {
  /** The series of all snapshots of backups. Snapshots of other series are never deleted here. */
  private static final String SERIES = "backup";

  /** Time after which a node deletes the snapshot of a backup that was interrupted. */
  private static final long SNAPSHOT_SECONDS = Duration.ofDays(7).toSeconds();

  private static final int ATTEMPTS = 10;

  private final AdminClient asked;
  private final boolean partial;
  private final PrintWriter progress;

  private final List<Member> members = new ArrayList<>();

  /** Descriptions of the nodes that are left out, by host ID. */
  private final Map<String, String> down = new LinkedHashMap<>();

  /** A node that takes part in the backup. */
  private record Member(String hostId, String address, AdminClient admin) {}

  /**
   * Finds the nodes of the cluster, and checks that they answer.
   *
   * @param asked the node that {@code nodetool} is connected to
   * @param onlyAsked true to back up or restore only this node
   * @param partial true to go on without nodes that are down, and without missing or damaged files
   * @throws CommandFailed when a node does not answer and {@code partial} is false
   */
  public ClusterBackup(
      AdminClient asked, boolean onlyAsked, boolean partial, PrintWriter progress) {
    this.asked = asked;
    this.partial = partial;
    this.progress = progress;
    Json status = asked.json("/v1/status");
    String own = status.text("host_id");

    for (Json node : status.at("nodes").elements()) {
      String hostId = node.text("host_id");
      String address = node.text("address");
      boolean isAsked = hostId.equals(own);

      if (node.text("role").equals("witness") || (onlyAsked && !isAsked)) {
        continue;
      }
      AdminClient admin = isAsked ? asked : asked.at(Reports.host(address), NodeTool.ANSWER_MILLIS);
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

  private static @Nullable String problem(AdminClient admin, String hostId) {
    try {
      return admin.json("/v1/info").text("host_id").equals(hostId)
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

  /** The result of a task at one node. */
  private record Outcome(Member member, @Nullable String failure, Json result) {}

  /** Starts a task at all nodes, and waits until all have ended. */
  private List<Outcome> everywhere(String path, Map<String, String> parameters) {
    Map<String, String> asTask = new LinkedHashMap<>(parameters);
    asTask.put("wait", "false");
    List<Outcome> outcomes = new ArrayList<>();
    List<Member> begun = new ArrayList<>();
    List<Supplier<Json>> tasks = new ArrayList<>();
    for (Member member : members) {
      try {
        Json answer = member.admin().parsed(member.admin().post(path, asTask));
        long id = Long.parseLong(answer.at("tasks").elements().getFirst().text());
        begun.add(member);
        tasks.add(TaskWatch.task(member.admin(), id));
      } catch (CommandFailed refused) {
        outcomes.add(new Outcome(member, refused.getMessage(), new Json(null)));
      }
    }
    List<Json> ended = new TaskWatch(asked, progress).awaitAll(tasks);
    for (int i = 0; i < ended.size(); i++) {
      Json task = ended.get(i);
      boolean isDone = task.text("state").equals("DONE");
      Member member = begun.get(i);
      String failure = isDone ? null : member.address() + ": " + task.text("outcome");
      outcomes.add(new Outcome(member, failure, task.at("result")));
    }
    return outcomes;
  }

  private static List<String> failures(List<Outcome> outcomes) {
    List<String> failures = new ArrayList<>();
    for (Outcome outcome : outcomes) {
      if (outcome.failure() != null) {
        failures.add(outcome.failure());
      }
    }
    return failures;
  }

  private static long sum(List<Outcome> outcomes, String field) {
    return outcomes.stream().mapToLong(outcome -> outcome.result().number(field)).sum();
  }

  private String count() {
    return members.size() + (members.size() == 1 ? " node" : " nodes");
  }

  // ---- backup ----

  /**
   * Makes a backup, or resumes an interrupted one.
   *
   * @param tables request parameters with a keyspace and perhaps a table; empty for all
   * @param directory relative to the nodes' backup directories; empty for these
   */
  Json backUp(String name, Map<String, String> tables, String directory) {
    Map<String, String> place = Map.of("name", name, "directory", directory);
    List<Json> found =
        members.stream().map(member -> member.admin().json("/v1/backup", place)).toList();
    Map<Member, Json> snapshots = snapshots(name);
    if (found.stream().noneMatch(one -> one.at("manifest").isNull())) {
      clear(name, snapshots); // left if it was interrupted just before this
      throw new CommandFailed(
          "backup " + name + " already exists in " + found.getFirst().text("directory"));
    }
    if (isWhole(snapshots)) {
      report("resuming the interrupted backup " + name);
    } else {
      clear(name, snapshots);
      takeSnapshots(name, tables);
    }
    report("exporting the snapshots of " + count());
    List<Outcome> exported = everywhere("/v1/snapshots/export", place);
    List<String> failures = failures(exported);
    if (!failures.isEmpty()) {
      throw new CommandFailed(
          "backup "
              + name
              + " is not complete: "
              + String.join("; ", failures)
              + "; run the command again to resume it");
    }
    Map<String, String> manifest = new LinkedHashMap<>(place);
    manifest.put("absent", String.join(",", down.keySet()));
    members.forEach(member -> member.admin().post("/v1/backup", manifest));
    clear(name, snapshots(name));
    Map<String, @Nullable Object> answer = new LinkedHashMap<>();
    answer.put("backup", name);
    answer.put("directory", found.getFirst().text("directory"));
    answer.put("nodes", members.size());
    answer.put("files", sum(exported, "files"));
    answer.put("bytes", sum(exported, "bytes"));
    answer.put("down", List.copyOf(down.values()));
    return new Json(answer);
  }

  /** Returns the snapshots of an interrupted backup, by node. */
  private Map<Member, Json> snapshots(String name) {
    Map<Member, Json> snapshots = new LinkedHashMap<>();
    for (Member member : members) {
      for (Json snapshot : member.admin().json("/v1/snapshots").elements()) {
        if (snapshot.text("snapshot").equals(name)) {
          if (!snapshot.text("series").equals(SERIES)) {
            throw new CommandFailed(
                member.address()
                    + " has a snapshot "
                    + name
                    + " that is not of a backup: choose another name");
          }
          snapshots.put(member, snapshot);
        }
      }
    }
    return snapshots;
  }

  /** Returns whether all nodes have a snapshot, all at the same epoch. */
  private boolean isWhole(Map<Member, Json> snapshots) {
    return snapshots.size() == members.size()
        && snapshots.values().stream().map(one -> one.number("epoch")).distinct().count() == 1;
  }

  private static void clear(String name, Map<Member, Json> snapshots) {
    snapshots
        .keySet()
        .forEach(member -> member.admin().post("/v1/snapshots/clear", Map.of("name", name)));
  }

  private void takeSnapshots(String name, Map<String, String> tables) {
    Map<String, String> parameters = new LinkedHashMap<>(tables);
    parameters.put("name", name);
    parameters.put("series", SERIES);
    parameters.put("ttl_seconds", Long.toString(SNAPSHOT_SECONDS));
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      long epoch = epoch();
      parameters.put("epoch", Long.toString(epoch));
      report("taking a snapshot of " + count() + " at metadata epoch " + epoch);
      List<String> failures = failures(everywhere("/v1/snapshot", parameters));
      if (failures.isEmpty()) {
        return;
      }
      clear(name, snapshots(name));
      if (epoch() == epoch) {
        throw new CommandFailed("nothing was backed up: " + String.join("; ", failures));
      }
    }
    throw new CommandFailed(
        "nothing was backed up: schema or ownership changed during each of "
            + ATTEMPTS
            + " attempts; run the command again later");
  }

  /** Returns the latest epoch of the metadata, even if the contacted node has an older one. */
  private long epoch() {
    return asked.json("/v1/epoch").number("epoch");
  }

  /**
   * Records at all nodes that a drill has restored a backup.
   *
   * @return the reasons of the nodes that could not record it
   */
  public List<String> recordDrill(String name) {
    List<String> failures = new ArrayList<>(down.values());
    for (Member member : members) {
      try {
        member.admin().post("/v1/backup/drilled", Map.of("name", name));
      } catch (CommandFailed failure) {
        failures.add(String.valueOf(failure.getMessage()));
      }
    }
    return failures;
  }

  // ---- restore ----

  /**
   * Restores a backup. Each node imports the rows that it owns now, which may be other rows than at
   * the time of the backup.
   *
   * @param tables request parameters with a keyspace and perhaps a table; empty for all
   * @param directory relative to the nodes' backup directories; empty for these
   * @param merges true to go on although deleted rows can come back
   */
  public Json restore(String name, Map<String, String> tables, String directory, boolean merges) {
    Map<String, String> parameters = new LinkedHashMap<>(tables);
    parameters.put("name", name);
    parameters.put("directory", directory);
    Found backup = find(name, parameters);
    if (backup.answer().at("keyspaces").elements().isEmpty() && !tables.isEmpty()) {
      throw new CommandFailed(
          "backup " + name + " does not contain " + String.join(".", tables.values()));
    }
    Json before = asked.json("/v1/epoch");
    if (before.bool("ownership_is_changing")) {
      throw new CommandFailed(
          "nothing was restored: the owners of rows are changing; wait until 'nodetool cluster"
              + " status' shows no change");
    }

    Set<String> notes = new LinkedHashSet<>();
    boolean hasTables = backup.answer().number("tables") > 0;
    restoreSchema(backup.member(), parameters, false, notes);
    List<Outcome> imported = List.of();
    if (hasTables) {
      parameters.put("epoch", Long.toString(epoch()));
      parameters.put("skip_damaged", Boolean.toString(partial));
      parameters.put("merge", Boolean.toString(merges));
      checkExports(backup.manifest(), parameters);
      verify(parameters);
      restoreSchema(backup.member(), parameters, true, notes);
      imported = importRows(parameters, before.number("ownership_epoch"));
    }
    for (Outcome outcome : imported) {
      outcome.result().at("omissions").elements().forEach(omission -> notes.add(omission.text()));
    }

    Map<String, @Nullable Object> answer = new LinkedHashMap<>();
    answer.put("backup", name);
    answer.put("created", backup.manifest().text("created"));
    answer.put("nodes", members.size());
    answer.put("tables", hasTables ? imported.getFirst().result().at("tables").value() : List.of());
    answer.put("damaged_files", sum(imported, "damaged_files"));
    answer.put("missing_files", sum(imported, "missing_files"));
    answer.put("notes", List.copyOf(notes));
    answer.put("down", List.copyOf(down.values()));
    return new Json(answer);
  }

  /**
   * A backup in the nodes' backup directories.
   *
   * @param member a node that finds an export, and so can read the schema
   * @param answer its description of the backup
   */
  private record Found(Json manifest, Member member, Json answer) {}

  private Found find(String name, Map<String, String> parameters) {
    Json manifest = new Json(null);
    Member reader = null;
    Json description = new Json(null);
    for (Member member : members) {
      Json answer = member.admin().json("/v1/backup", parameters);
      manifest = manifest.isNull() ? answer.at("manifest") : manifest;
      if (reader == null && !answer.at("exports").elements().isEmpty()) {
        reader = member;
        description = answer;
      }
    }
    if (reader == null) {
      throw new CommandFailed(
          manifest.isNull()
              ? "there is no backup " + name
              : "nothing was restored: no node finds an export of backup " + name);
    }
    if (manifest.isNull() && !partial) {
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
      Json answer;
      try {
        answer = member.admin().parsed(member.admin().post("/v1/backup/schema", parameters));
      } catch (CommandFailed refused) {
        throw new CommandFailed("no rows were restored: " + refused.getMessage(), refused);
      }
      answer.at("notes").elements().forEach(note -> notes.add(note.text()));
      long left = answer.number("left");
      if (left == 0) {
        answer.at("differences").elements().forEach(note -> notes.add(note.text()));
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
  private void checkExports(Json manifest, Map<String, String> parameters) {
    Map<Member, Set<String>> exports = new LinkedHashMap<>();
    Set<Member> needingOwnExport = new HashSet<>();
    for (Member member : members) {
      Json found = member.admin().json("/v1/backup", parameters);
      Set<String> hosts = new TreeSet<>();
      found.at("exports").elements().forEach(host -> hosts.add(host.text()));
      exports.put(member, hosts);
      if (found.bool("own_export_suffices")) {
        needingOwnExport.add(member);
      }
    }
    List<String> lacking = new ArrayList<>();
    for (Json node : manifest.at("nodes").elements()) {
      String host = node.text("host_id");
      if (!node.bool("backed_up")) {
        report("the backup does not include " + node.text("address"));
        continue;
      }
      boolean isNowhere = exports.values().stream().noneMatch(hosts -> hosts.contains(host));
      for (Member member : members) {
        boolean needsIt = isNowhere || !needingOwnExport.contains(member);
        if (needsIt && !exports.getOrDefault(member, Set.of()).contains(host)) {
          lacking.add(member.address() + " cannot find the export of " + node.text("address"));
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
    List<String> failures = failures(everywhere("/v1/snapshots/import", onlyVerify));
    if (!failures.isEmpty()) {
      String why = String.join("; ", failures);
      String advice =
          why.contains("--merge") ? "" : "; use --partial to go on without damaged files";
      throw new CommandFailed("no rows were restored: " + why + advice);
    }
  }

  private List<Outcome> importRows(Map<String, String> parameters, long ownershipEpoch) {
    report("importing the rows at " + count());
    List<Outcome> imported = everywhere("/v1/snapshots/import", parameters);
    List<String> failures = failures(imported);
    // A new owner may have fetched its rows from the old ones before these had imported theirs.
    if (asked.json("/v1/epoch").number("ownership_epoch") != ownershipEpoch) {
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
