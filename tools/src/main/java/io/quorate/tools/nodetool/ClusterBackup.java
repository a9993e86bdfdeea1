package io.quorate.tools.nodetool;

import io.quorate.environment.Endpoint;
import io.quorate.node.api.ClusterAnswers.Epochs;
import io.quorate.node.api.ClusterAnswers.NodeStatus;
import io.quorate.node.api.ClusterAnswers.Status;
import io.quorate.node.api.NodeAnswers.InfoAnswer;
import io.quorate.node.api.SnapshotAnswers.Contents;
import io.quorate.node.api.SnapshotAnswers.Created;
import io.quorate.node.api.SnapshotAnswers.Exported;
import io.quorate.node.api.SnapshotAnswers.FoundBackup;
import io.quorate.node.api.SnapshotAnswers.ListedSnapshot;
import io.quorate.node.api.TaskAnswers.StartedTasks;
import io.quorate.node.api.TaskAnswers.Task;
import io.quorate.tools.AdminClient;
import io.quorate.tools.CommandFailed;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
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

  private final PrintWriter progress;

  private final List<Member> members = new ArrayList<>();

  /** Descriptions of the nodes that are left out, by host ID. */
  private final Map<UUID, String> down = new LinkedHashMap<>();

  /** A node that takes part in the backup. */
  private record Member(UUID hostId, Endpoint address, AdminClient admin) {}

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

  // ---- backup ----

  /** The result of a backup, with descriptions of the nodes that were down. */
  record BackedUp(
      String backup, String directory, int nodes, long files, long bytes, List<String> down) {}

  /**
   * Makes a backup, or resumes an interrupted one.
   *
   * @param tables request parameters with a keyspace and perhaps a table; empty for all
   * @param directory relative to the nodes' backup directories; empty for these
   */
  BackedUp backUp(String name, Map<String, String> tables, String directory) {
    Map<String, String> place = Map.of("name", name, "directory", directory);
    List<FoundBackup> found =
        members.stream()
            .map(member -> member.admin().get("/v1/backup", place, FoundBackup.class))
            .toList();
    Map<Member, Contents> snapshots = snapshots(name);
    if (found.stream().noneMatch(one -> one.manifest() == null)) {
      clear(name, snapshots); // left if it was interrupted just before this
      throw new CommandFailed(
          "backup " + name + " already exists in " + found.getFirst().directory());
    }
    if (isWhole(snapshots)) {
      report("resuming the interrupted backup " + name);
    } else {
      clear(name, snapshots);
      takeSnapshots(name, tables);
    }
    report("exporting the snapshots of " + count());
    Outcome<Exported> exported = everywhere("/v1/snapshots/export", place, Exported.class);
    List<String> failures = exported.failures();
    if (!failures.isEmpty()) {
      throw new CommandFailed(
          "backup "
              + name
              + " is not complete: "
              + String.join("; ", failures)
              + "; run the command again to resume it");
    }
    Map<String, String> manifest = new LinkedHashMap<>(place);
    manifest.put(
        "absent", down.keySet().stream().map(UUID::toString).collect(Collectors.joining(",")));
    members.forEach(member -> member.admin().post("/v1/backup", manifest));
    clear(name, snapshots(name));
    return new BackedUp(
        name,
        found.getFirst().directory(),
        members.size(),
        exported.sum(Exported::files),
        exported.sum(Exported::bytes),
        List.copyOf(down.values()));
  }

  /** Returns the snapshots of an interrupted backup, by node. */
  private Map<Member, Contents> snapshots(String name) {
    Map<Member, Contents> snapshots = new LinkedHashMap<>();
    for (Member member : members) {
      for (ListedSnapshot snapshot : member.admin().get("/v1/snapshots", ListedSnapshot[].class)) {
        if (snapshot.snapshot().equals(name)) {
          if (snapshot.intact() == null || !snapshot.intact().contents().series().equals(SERIES)) {
            throw new CommandFailed(
                member.address()
                    + " has a snapshot "
                    + name
                    + " that is not of a backup: choose another name");
          }
          snapshots.put(member, snapshot.intact().contents());
        }
      }
    }
    return snapshots;
  }

  /** Returns whether all nodes have a snapshot, all at the same epoch. */
  private boolean isWhole(Map<Member, Contents> snapshots) {
    return snapshots.size() == members.size()
        && snapshots.values().stream().map(Contents::epoch).distinct().count() == 1;
  }

  private static void clear(String name, Map<Member, Contents> snapshots) {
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
      List<String> failures = everywhere("/v1/snapshot", parameters, Created.class).failures();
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
    return asked.get("/v1/epoch", Epochs.class).epoch();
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
}
