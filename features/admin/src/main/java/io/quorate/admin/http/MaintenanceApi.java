package io.quorate.admin.http;

import io.quorate.admin.api.TaskAnswers;
import io.quorate.admin.api.TaskAnswers.Compactions;
import io.quorate.admin.api.TaskAnswers.EndedCompaction;
import io.quorate.admin.api.TaskAnswers.StartedTasks;
import io.quorate.admin.api.TaskAnswers.Task;
import io.quorate.admin.api.TaskAnswers.Work;
import io.quorate.admin.http.AdminServer.Reply;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.admin.http.AdminServer.Responder;
import io.quorate.admin.monitor.OwnMetrics;
import io.quorate.coordinator.repair.TableRepair;
import io.quorate.environment.Callback;
import io.quorate.environment.Countdown;
import io.quorate.environment.FileFailure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.NodeLookup;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.node.ownership.Cleanup;
import io.quorate.node.ownership.Rebuild;
import io.quorate.node.repair.RepairParts;
import io.quorate.node.state.Tasks;
import io.quorate.sstable.compaction.CompactionOptions;
import io.quorate.sstable.compaction.Maintenance;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.table.StorageTask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/** Compaction and other tasks on SSTables. */
record MaintenanceApi(NodeCore node, Rebuild rebuild, RepairParts repair) {

  void addTo(AdminServer server, ClusterRoutes cluster) {
    server.add(TaskAnswers.TASKS, AdminServer.json(request -> tasks()));
    server.answer(TaskAnswers.TASK, request -> describe(task(request)));
    server.answer(TaskAnswers.CANCEL_TASK, this::cancel);
    server.answer(TaskAnswers.COMPACTIONS, request -> stats());
    cluster.get(
        TaskAnswers.COMPACTION_HISTORY,
        AdminServer.json(this::history),
        TopRows.<EndedCompaction[], EndedCompaction>by(List::of, EndedCompaction::endedMillis));

    server.add(
        TaskAnswers.COMPACT,
        each((table, ended) -> maintenance().compact(table.id(), Callback.ended(ended))));
    server.add(
        TaskAnswers.SCRUB,
        each((table, ended) -> maintenance().scrub(table.id(), Callback.ended(ended))));
    server.add(
        TaskAnswers.VERIFY,
        each((table, ended) -> maintenance().verify(table.id(), Callback.ended(ended))));
    server.add(
        TaskAnswers.UPGRADE_SSTABLES,
        each((table, ended) -> maintenance().upgrade(table.id(), Callback.ended(ended))));
    server.add(TaskAnswers.ACCEPT_LOSS, each(repair.damage()::acceptLoss));
    server.add(TaskAnswers.CLEANUP, this::cleanup);
    server.add(
        TaskAnswers.UPGRADE_ALL_SSTABLES,
        each((table, ended) -> maintenance().upgradeAll(table.id(), Callback.ended(ended))));
    server.add(TaskAnswers.REPAIR, this::repair);
    server.add(TaskAnswers.REPAIR_PART, this::repair);
  }

  /** Needs current and durable metadata, for the reasons that {@link Cleanup} gives. */
  private void cleanup(Request request, Responder reply) {
    LaterSteps.caughtUp(
        node,
        reply,
        () -> {
          ClusterMetadata settled = node.metadata();
          AdminServer.Route route =
              each((table, ended) ->
                  maintenance().cleanup(table.id(), kept(settled, table), Callback.ended(ended)));
          Runnable begin =
              () -> LaterSteps.durable(node, reply, () -> route.handle(request, reply));
          if (settled.backups().running() == null) {
            begin.run();
          } else { // a flush ends after an earlier cut has retained its rows
            node.engine().flushAll(Callback.ended(() -> node.shard().execute(begin)));
          }
        });
  }

  private void repair(Request request, Responder reply) {
    boolean onlyFirstReplica = request.isTrue("primary");
    List<TokenRange> tokens = repairedTokens(request);
    Set<UUID> excluded = excludedReplicas(request);
    if (!excluded.isEmpty()) {
      for (String keyspace : keyspaces(request)) {
        tokens.forEach(range -> requirePartners(keyspace, range, excluded));
      }
    }
    Action action =
        (table, ended) ->
            repair
                .tables()
                .add(
                    new TableRepair.Scope(
                        table.id(), tokens, onlyFirstReplica, TableRepair.Kind.COMPLETE, excluded),
                    ended);
    each(action).handle(request, reply);
  }

  /** Returns the range (start, end], which may wrap around. This node must replicate all of it. */
  private List<TokenRange> repairedTokens(Request request) {
    if (request.parameter("start_token") == null && request.parameter("end_token") == null) {
      return List.of(TokenRange.ALL);
    }
    long start = Long.parseLong(request.required("start_token"));
    long end = Long.parseLong(request.required("end_token"));
    if (start == end) {
      throw new IllegalArgumentException("the start and end tokens must differ");
    }
    List<TokenRange> tokens =
        start < end
            ? List.of(new TokenRange(start + 1, end))
            : TokenRange.complement(List.of(new TokenRange(end + 1, start)));
    ClusterMetadata metadata = node.metadata();
    for (String keyspace : keyspaces(request)) {
      List<TokenRange> owned =
          TokenRange.union(metadata.placement().readTokens(node.hostId(), keyspace));
      if (!tokens.stream().allMatch(it -> TokenRange.allContain(owned, it.first(), it.last()))) {
        throw new IllegalArgumentException(
            "this node does not replicate that whole range; see 'describering " + keyspace + "'");
      }
    }
    return tokens;
  }

  private List<String> keyspaces(Request request) {
    return TablesApi.wanted(node.metadata(), request).stream()
        .map(TableMetadata::keyspace)
        .distinct()
        .toList();
  }

  /** Otherwise the repair would report no differences for rows that it has not compared. */
  private void requirePartners(String keyspace, TokenRange tokens, Set<UUID> excluded) {
    ClusterMetadata metadata = node.metadata();
    for (TokenRange range : metadata.placement().ranges(tokens)) {
      Set<UUID> others = new TreeSet<>();
      metadata.replicas(keyspace, range.first()).forEach(each -> others.add(each.hostId()));
      if (others.remove(node.hostId()) && !others.isEmpty() && excluded.containsAll(others)) {
        throw new IllegalArgumentException(
            "some rows of "
                + keyspace
                + " have no other replica to compare with: include more nodes, or narrow the tokens");
      }
    }
  }

  private Set<UUID> excludedReplicas(Request request) {
    ClusterMetadata metadata = node.metadata();
    List<String> datacenters = request.list("datacenters");
    for (String name : datacenters) {
      if (metadata.members().stream().noneMatch(member -> member.datacenter().equals(name))) {
        throw new IllegalArgumentException(
            "there is no data centre '" + name + "'; see 'nodetool status'");
      }
    }
    List<UUID> named =
        request.list("nodes").stream()
            .map(name -> NodeLookup.find(metadata, name).hostId())
            .toList();
    Set<UUID> excluded = new TreeSet<>();
    for (NodeInfo member : metadata.members()) {
      if ((!datacenters.isEmpty() && !datacenters.contains(member.datacenter()))
          || (!named.isEmpty() && !named.contains(member.hostId()))
          || (request.isTrue("skip_down") && !node.storesRows(member.hostId()))) {
        excluded.add(member.hostId());
      }
    }
    if (excluded.contains(node.hostId())) {
      throw new IllegalArgumentException(
          "the repair must include the contacted node: name it or its data centre too,"
              + " or contact another node with -h");
    }
    return excluded;
  }

  private Maintenance maintenance() {
    return node.engine().maintenance();
  }

  private List<Task> tasks() {
    return node.tasks().all().stream().map(this::describe).toList();
  }

  private Task describe(Tasks.Task task) {
    StorageTask work = task.work();
    Work progress =
        OwnMetrics.describe(node, work); // first, so that a task that is over has its result
    IOException failure = work.failure();
    Object result = work.result();
    return new Task(
        task.id(),
        progress,
        (node.clock().wallMicros() - task.startedMicros()) / 1_000_000,
        failure == null ? work.outcome() : FileFailure.describe(failure),
        result == null ? null : SnapshotResults.describe(result));
  }

  private Tasks.Task task(Request request) {
    String text = request.parameter("id");
    if (text == null || !text.matches("[0-9]{1,18}")) {
      throw new IllegalArgumentException("'id' must be the number of a task");
    }
    Tasks.Task task = node.tasks().find(Long.parseLong(text));
    if (task == null) {
      throw new IllegalArgumentException(
          "there is no task " + text + "; see 'nodetool tasks list'");
    }
    return task;
  }

  private Task cancel(Request request) {
    Tasks.Task task = task(request);
    boolean isStream = task.work().kind() == StorageTask.Kind.STREAM;
    if (isStream && !task.isOver() && !rebuild.cancel(task.work())) {
      throw new IllegalArgumentException("to cancel this task, use 'nodetool cluster cancel'");
    }
    task.work().cancel();
    return describe(task);
  }

  private Compactions stats() {
    CompactionOptions options = node.config().compaction();
    return new Compactions(
        maintenance().stats(),
        options.bytesPerSecond(),
        options.isAutomatic(),
        tasks().stream().filter(task -> !task.isOver()).toList());
  }

  private List<EndedCompaction> history(Request request) {
    return maintenance().history().entries().stream()
        .limit(request.count(Integer.MAX_VALUE))
        .map(entry ->
            new EndedCompaction(
                node.tableName(entry.tableId()),
                entry.kind().name().toLowerCase(Locale.ROOT),
                entry.endedMicros() / 1_000,
                entry.tookNanos() / 1_000_000,
                entry.inputs(),
                entry.inputBytes(),
                entry.writtenBytes()))
        .toList();
  }

  /** Returns the source of the tokens whose rows this node keeps. */
  private Supplier<List<TokenRange>> kept(ClusterMetadata settled, TableMetadata table) {
    UUID self = node.hostId();
    if (settled.node(self) == null || !node.life().isNormal()) {
      throw new IllegalArgumentException(
          "this node has not joined the ring: wait until 'nodetool status' shows it as UN");
    }
    return Cleanup.orOwned(node, table, Cleanup.keptTokens(settled, self, table.keyspace()));
  }

  private interface Action {
    /**
     * @param ended called when the task is over; its state says whether it has failed
     */
    StorageTask begin(TableMetadata table, Runnable ended);
  }

  private AdminServer.Route each(Action action) {
    return (request, reply) -> {
      List<TableMetadata> tables = TablesApi.wanted(node.metadata(), request);
      boolean waits = !"false".equals(request.parameter("wait"));
      List<Long> ids = new ArrayList<>();
      List<StorageTask> begun = new ArrayList<>();
      Runnable answer = waits ? () -> reply.accept(outcome(begun, ids)) : () -> {};
      Countdown oneEnded = new Countdown(tables.size() + 1, answer);
      for (TableMetadata table : tables) {
        StorageTask work = action.begin(table, oneEnded);
        begun.add(work);
        ids.addAll(node.tasks().ids(List.of(work)));
      }
      if (!waits) {
        reply.json(new StartedTasks(tables.size(), ids));
      }
      oneEnded.run();
    };
  }

  private Reply outcome(List<StorageTask> ended, List<Long> ids) {
    List<String> failures = new ArrayList<>();
    for (StorageTask task : ended) {
      if (task.state() != StorageTask.State.DONE) {
        String why = Objects.requireNonNullElse(task.outcome(), "it was cancelled");
        failures.add(node.tableName(task.tableId()) + ": " + why);
      }
    }
    return failures.isEmpty()
        ? Reply.json(new StartedTasks(ended.size(), ids))
        : Reply.error(500, String.join("; ", failures));
  }
}
