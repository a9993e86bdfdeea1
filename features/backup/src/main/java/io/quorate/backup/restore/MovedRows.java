package io.quorate.backup.restore;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.core.NodeCore;
import io.quorate.sstable.RangePage;
import io.quorate.sstable.row.ColumnMapping;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowMerger;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Sends the rows of this node's auto snapshot that it no longer owns to their present replicas. No
 * other node can read the snapshot, and it may have the only copy that is left.
 *
 * <p>Example: A, B and C store {@code x}, and C misses a write at QUORUM. The keyspace is dropped,
 * and created again with C as the only replica of {@code x}. The undo imports the old value at C,
 * and A and B send the new one there.
 *
 * <p>Owned by the first shard.
 */
final class MovedRows {
  private static final int MAX_ATTEMPTS = 10;
  private static final int PARTITIONS_AT_ONCE = 256;
  private static final long LEAST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final NodeCore node;
  private final Replicas replicas;
  private final LocalImports imports;
  private final RestoreRequest request;
  private final Backoff backoff;

  /** The replicas that a partial restore has left out. */
  private final SortedSet<String> skipped = new TreeSet<>();

  /**
   * The rows of one table that have to be sent.
   *
   * @param files the readable ones
   */
  private record Table(
      SnapshotImport.Target target, List<DataFile> files, List<TokenRange> moved) {}

  private record Page(List<Mutation> partitions, @Nullable RangePosition next) {}

  MovedRows(NodeCore node, Replicas replicas, LocalImports imports, RestoreRequest request) {
    this.node = node;
    this.replicas = replicas;
    this.imports = imports;
    this.request = request;
    this.backoff = Backoff.ofBackgroundWork(node.environment().random());
  }

  /**
   * @param notes receives sentences about the replicas that were left out
   */
  Procedure send(RestoreSource source, ImportTargets targets, List<String> notes) {
    return steps()
        .forEach(
            source.savedTables(),
            saved ->
                read(
                    _ -> find(saved, targets.of(source.origin(), saved.name())),
                    table ->
                        steps()
                            .forEach(
                                table.moved(),
                                range ->
                                    send(
                                        table,
                                        RangePosition.startOf(range.first()),
                                        range.last()))))
        .run(() ->
            skipped.forEach(
                each -> notes.add(each + " lacks rows: restore again when it is back")));
  }

  private <T> Procedure read(LocalImports.Reading<T> reading, Function<T, Procedure> next) {
    return imports.read(request, reading, next);
  }

  /** Blocks. */
  private Table find(SavedTable saved, SnapshotImport.Target target) throws IOException {
    List<TokenRange> moved = saved.ownedExcept(target.owned());
    List<DataFile> files = new ArrayList<>();
    for (DataFile file : saved.files()) {
      if (TokenRange.anyMeets(moved, file.minToken(), file.maxToken())
          && (!request.isPartial() || node.engine().autoSnapshots().damageOf(file) == null)) {
        files.add(file);
      }
    }
    return new Table(target, files, files.isEmpty() ? List.of() : moved);
  }

  private Procedure send(Table table, @Nullable RangePosition from, long lastToken) {
    if (from == null) {
      return NOTHING;
    }
    return read(
        _ -> readPage(table, from, lastToken),
        page ->
            steps()
                .forEach(
                    page.partitions().stream()
                        .gather(Gatherers.windowFixed(PARTITIONS_AT_ONCE))
                        .toList(),
                    some ->
                        write(table.target().id(), some).attempt(MAX_ATTEMPTS, backoff::nextNanos))
                .run(backoff::reset)
                .then(() -> send(table, page.next(), lastToken)));
  }

  /** Blocks. */
  private Page readPage(Table table, RangePosition from, long lastToken) throws IOException {
    UUID id = table.target().id();
    ColumnMapping columns = table.target().columns();
    RangePage page = node.engine().autoSnapshotReader().read(id, table.files(), from, lastToken);
    return new Page(
        page.partitions().stream()
            .map(each -> Mutation.of(id, each.token(), each.key(), each.fragment()))
            .map(each -> each.into(id, columns))
            .toList(),
        page.resume());
  }

  /** Ends when all replicas have stored some partitions. */
  private Procedure write(UUID tableId, List<Mutation> partitions) {
    return steps()
        .then(() -> {
          ClusterMetadata metadata = node.metadata();
          TableMetadata table = metadata.table(tableId);
          return table == null
              ? fail("a table was dropped during the restore")
              : steps()
                  .<Done, String>ask(
                      answer -> new Writes(answer).start(metadata, table, partitions),
                      why -> "cannot send the rows of " + table + " to " + why,
                      _ -> NOTHING);
        });
  }

  /** The writes of some partitions to their replicas. */
  private final class Writes {
    private final Callback<Done, String> answer;

    /** The number of unanswered writes, plus one until all are sent. */
    private int open = 1;

    private @Nullable String failure;

    Writes(Callback<Done, String> answer) {
      this.answer = answer;
    }

    void start(ClusterMetadata metadata, TableMetadata table, List<Mutation> partitions) {
      ReadLimits all = ReadLimits.all(RowMerger.NEVER_SECONDS);
      long leastNanos = LEAST_TIMEOUT_NANOS;
      for (Mutation rows : partitions) { // all of them may share one link
        long copies = metadata.replicas(table.keyspace(), rows.token()).size();
        leastNanos += Internode.slowLinkNanos(copies * rows.bytes().length);
      }
      for (Mutation rows : partitions) {
        for (NodeInfo replica : metadata.replicas(table.keyspace(), rows.token())) {
          if (request.isPartial() && !node.storesRows(replica.hostId())) {
            skipped.add(replica.internode().toString());
            continue;
          }
          open++;
          replicas.repair(
              replica,
              new PartitionRead(table, rows.token(), rows.key(), all),
              rows.fragment(),
              metadata.epoch(),
              node.clock().nanos()
                  + replicas.internode().backgroundTimeoutNanos(replica, Verb.MUTATION, leastNanos),
              WriteClass.BACKGROUND,
              Callback.of(
                  _ -> answered(),
                  refusal -> {
                    failure = replica.internode() + ": " + refusal.why();
                    answered();
                  }));
        }
      }
      answered();
    }

    private void answered() {
      if (--open > 0) {
        return;
      }
      if (failure == null) {
        answer.succeeded(Done.DONE);
      } else {
        answer.failed(failure);
      }
    }
  }
}
