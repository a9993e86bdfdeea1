package io.quorate.node.data;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.environment.Procedure;
import io.quorate.environment.Shard;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableMetadata.DroppedColumn;
import io.quorate.node.core.NodeCore;
import io.quorate.node.core.Worker;
import io.quorate.node.state.NodeService;
import io.quorate.sstable.row.ErasedCells;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this node erases the values of a dropped column. The auto snapshot of a column has
 * only the schema, so its undo takes the snapshot of any one node, and the values of all nodes.
 * They are erased when two things are known, in this order:
 *
 * <ol>
 *   <li>Each node has applied the drop, and has no such snapshot of the table. It will take none
 *       later. A node that is down may have one, so it delays the erasure.
 *   <li>The latest metadata still have the drop. So no undo has come first.
 * </ol>
 *
 * <pre>
 *   UNDOABLE_COLUMNS := nothing
 *   response         := lines, each with the name of a table that has such a snapshot, or with a
 *                       drop that is final: table id, column id and timestamp
 * </pre>
 *
 * <p>Nothing is stored. After its start, and after a check that has failed, a node first takes over
 * the final drops of the others. Otherwise it would return cells that they leave out, and each read
 * would find a difference for as long as any node is down. Owned by the first shard.
 */
public final class ColumnErasure implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(ColumnErasure.class);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final NodeCore node;
  private final Worker worker;

  /** By the id of the table. Read on any thread. */
  private final Map<UUID, Permit> permits = new ConcurrentHashMap<>();

  /** The nodes whose final drops this process has taken over since its last failed check. */
  private final Set<UUID> answered = new HashSet<>();

  /**
   * The drops of a table that are final.
   *
   * @param table a version of the table that has all these drops
   */
  private record Permit(TableMetadata table, List<DroppedColumn> drops, ErasedCells cells) {
    /** Keeps those of some drops that a table still has. A restore may have undone the others. */
    static Permit of(TableMetadata table, List<DroppedColumn> drops) {
      List<DroppedColumn> kept = drops.stream().filter(table.dropped()::contains).toList();
      Map<Integer, Long> upToMicros = new HashMap<>();
      kept.forEach(drop -> upToMicros.put(drop.column().id(), drop.droppedAtMicros()));
      return new Permit(table, kept, new ErasedCells(upToMicros));
    }

    @SuppressWarnings("ReferenceEquality") // an unchanged table keeps its identity
    Permit within(TableMetadata present) {
      return present == table ? this : of(present, drops);
    }
  }

  /** Registers a message handler, so it must be created before the messaging starts. */
  ColumnErasure(NodeCore node, ReplicaService requests) {
    this.node = node;
    this.worker = node.worker();
    node.engine().eraseCells(this::erasedCells);
    node.internode()
        .onRequest(
            Verb.UNDOABLE_COLUMNS,
            Internode.EMPTY,
            (from, epoch, deadline, nothing, reply) ->
                requests.whenApplied(epoch, deadline, 0, reply, () -> answer(reply)));
  }

  @Override
  public void start() {
    node.onMetadata(this::reconcile);
    reconcile();
  }

  /** Any thread. */
  private ErasedCells erasedCells(UUID tableId) {
    Permit permit = permits.get(tableId);
    TableMetadata table = permit == null ? null : node.metadata().table(tableId);
    return permit == null || table == null ? ErasedCells.NONE : permit.within(table).cells();
  }

  private void answer(Internode.Reply reply) {
    Shard here = node.environment().shards().currentOrFirst();
    node.engine()
        .autoSnapshots()
        .listUndoableColumns(tables ->
            here.execute(() -> {
              List<String> all = new ArrayList<>(tables);
              new TreeMap<>(permits)
                  .forEach((id, permit) -> permit.drops().forEach(drop -> all.add(line(id, drop))));
              byte[] lines = String.join("\n", all).getBytes(StandardCharsets.UTF_8);
              ByteBuf response = reply.begin(lines.length);
              reply.send(response.writeBytes(lines));
            }));
  }

  private static String line(UUID table, DroppedColumn drop) {
    return table + " " + drop.column().id() + " " + drop.droppedAtMicros();
  }

  private void reconcile() {
    ClusterMetadata metadata = node.metadata();
    for (Permit permit : List.copyOf(permits.values())) {
      TableMetadata table = metadata.table(permit.table().id());
      if (table == null) {
        permits.remove(permit.table().id());
      } else {
        permits.put(table.id(), permit.within(table));
      }
    }
    if (worker.isIdle() && !waiting(metadata).isEmpty()) {
      worker.start(check().sleep(PAUSE_NANOS).run(() -> node.shard().execute(this::reconcile)));
    }
  }

  /** Returns the tables with drops that are not known to be final. */
  private List<TableMetadata> waiting(ClusterMetadata metadata) {
    List<TableMetadata> tables = new ArrayList<>();
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      for (TableMetadata table : keyspace.tables().values()) {
        if (!table.dropped().isEmpty() && !isFinal(table)) {
          tables.add(table);
        }
      }
    }
    return tables;
  }

  private boolean isFinal(TableMetadata table) {
    Permit permit = permits.get(table.id());
    return permit != null && permit.within(table).drops().size() == table.dropped().size();
  }

  /** Checks at once, because an operator wants to compact, and then runs a task. Any thread. */
  public void afterCheck(Runnable task) {
    node.shard().execute(() -> check().run(task).start(node.shard()));
  }

  private Procedure check() {
    ClusterMetadata asked = node.metadata();
    List<TableMetadata> tables = waiting(asked);
    Consumer<Set<String>> keep = names -> tables.removeIf(each -> names.contains(each.toString()));
    return steps()
        .forEach(
            asked.members(),
            member ->
                answered.contains(member.hostId()) ? NOTHING : takeOver(member, asked.epoch()))
        .<Set<String>>receive(
            node.engine().autoSnapshots()::listUndoableColumns,
            own -> steps().run(() -> keep.accept(own)))
        .await(Runnable::run) // ends here if no table is left
        .forEach(asked.members(), member -> ask(member, asked.epoch(), keep))
        .then(node.catchUp())
        .run(() -> tables.forEach(this::permit))
        .onlyWhile(() -> !tables.isEmpty())
        .ifFailed(why -> {
          log.debug("the values of dropped columns are not erased yet: {}", why);
          answered.clear(); // the check of another node may have succeeded just before
        });
  }

  /** A node that does not answer is asked again in the next check. */
  private Procedure takeOver(NodeInfo member, long epoch) {
    Consumer<Set<String>> adopt =
        lines -> {
          answered.add(member.hostId());
          waiting(node.metadata()).forEach(table -> takeOver(table, lines));
        };
    return ask(member, epoch, adopt)
        .ifFailed(why -> log.debug("the final drops of a node are not known yet: {}", why));
  }

  private void takeOver(TableMetadata table, Set<String> lines) {
    Permit known = permits.get(table.id());
    List<DroppedColumn> drops =
        table.dropped().stream()
            .filter(drop ->
                lines.contains(line(table.id(), drop))
                    || (known != null && known.drops().contains(drop)))
            .toList();
    if (!drops.isEmpty()) {
      permits.put(table.id(), Permit.of(table, drops));
    }
  }

  private Procedure ask(NodeInfo member, long epoch, Consumer<Set<String>> names) {
    if (member.isWitness() || member.hostId().equals(node.hostId())) {
      return NOTHING;
    }
    if (!node.isAlive(member.hostId())) {
      return fail(member.internode() + " is down");
    }
    return steps()
        .<String, ReplicaRefusal>ask(
            answer ->
                node.internode()
                    .ask(
                        member.address(),
                        Verb.UNDOABLE_COLUMNS,
                        _ -> {},
                        epoch,
                        node.ringDeadlineNanos(),
                        Internode::text,
                        answer),
            refusal -> member.internode() + ": " + refusal.why(),
            lines -> steps().run(() -> names.accept(Set.copyOf(lines.lines().toList()))));
  }

  private void permit(TableMetadata asked) {
    TableMetadata table = node.metadata().table(asked.id());
    if (table != null && !isFinal(table)) {
      permits.put(table.id(), Permit.of(table, asked.dropped()));
      log.info("compaction now erases the values of the dropped columns of {}", table);
    }
  }
}
