package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.index.IndexCondition;
import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.NearestRead;
import io.quorate.coordinator.request.Neighbours;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.ScanReducer;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.Traces;
import io.quorate.coordinator.request.Transaction;
import io.quorate.coordinator.tracing.TraceRecord;
import io.quorate.cql.read.ReplicaReducer;
import io.quorate.cql.where.ClusteringSlices;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.rules.SealRules;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.FragmentMerger;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A cluster of one node in memory. Requests are answered before the call returns. */
final class FakeCoordinator implements Coordinator, Traces {
  private static final ScanReducer.Factory REDUCERS =
      ReplicaReducer.factory(new SimulatedWorld(1).addHost("replica", 1).boot().clock());

  /** The time of the clock of {@link Cql}. */
  private static final long NOW_SECONDS = 1_000_000;

  static final UUID HOST = new UUID(7, 7);

  @SuppressWarnings("ArrayRecordComponent") // compared by its own comparator
  private record Key(long token, byte[] key) {
    static final Comparator<Key> ORDER =
        (left, right) ->
            RangePosition.comparePartitions(left.token(), left.key(), right.token(), right.key());
  }

  ClusterMetadata metadata = ClusterMetadata.EMPTY;
  @Nullable RequestFailure failNext;

  /** Makes all reads of single partitions time out. */
  boolean failsReads;

  boolean lastBatchLogged;

  /** Nodes that are down. */
  final Set<UUID> dead = new HashSet<>();

  int writes;

  /** The reason why this node gives no timestamps; empty when it does. */
  String clockRefusal = "";

  LongSupplier clockMicros = () -> NOW_SECONDS * 1_000_000;

  /** The number of rows of a partition that a range read returns at a time. */
  int rowsPerPiece = Integer.MAX_VALUE;

  /** The number of rows of a partition, deleted ones included, that a read examines. */
  int rowsPerRead = Integer.MAX_VALUE;

  /** False if scans get whole rows, as from replicas that differ. */
  boolean reduces = true;

  /** Change the messages of a scan on their way. */
  UnaryOperator<byte[]> changesReduction = UnaryOperator.identity();

  UnaryOperator<byte[]> changesSummary = UnaryOperator.identity();

  /** Gets the answers to reads of ranges, and may keep them for later. */
  Consumer<Runnable> deliversRanges = Runnable::run;

  boolean wasLastWriteBatch;
  int reads;
  Runnable onRead = () -> {};
  Runnable onWrite = () -> {};
  boolean answersAlone = true;

  /** The last conditional statement, as another node would get it. */
  byte[] forwarded = {};

  /** The parts of the last transaction; empty if it had one partition. */
  List<Transaction.Part> parts = List.of();

  private final Map<UUID, Transaction.Outcome> outcomes = new HashMap<>();

  /** Decodes conditional statements; set with the query processor. */
  SerialStatement.Decoder decoder =
      (statement, answer) -> {
        throw new AssertionError("nobody decodes conditional statements");
      };

  private final Map<UUID, Map<Key, byte[]>> tables = new HashMap<>();
  private final FragmentMerger merger = new FragmentMerger();
  private long timestampMicros = 1_000_000_000L;

  private Map<Key, byte[]> table(UUID id) {
    return tables.computeIfAbsent(id, unknown -> new TreeMap<>(Key.ORDER));
  }

  /** Copies the rows of a table into another one, as a damaged message between nodes could. */
  void copyRows(String from, String to) {
    table(id(to)).putAll(table(id(from)));
  }

  private UUID id(String table) {
    return Objects.requireNonNull(metadata.table("ks", table)).id();
  }

  private boolean fails(Callback<?, RequestFailure> answer) {
    RequestFailure failure = failNext;
    failNext = null;
    if (failure != null) {
      answer.failed(failure);
    }
    return failure != null;
  }

  @Override
  public ClusterMetadata metadata() {
    return metadata;
  }

  @Override
  public long nextTimestampMicros() {
    return clockRefusal.isEmpty() ? timestampMicros++ : QueryParameters.NO_TIMESTAMP;
  }

  @Override
  public long nowMicros() {
    return clockMicros.getAsLong();
  }

  @Override
  public String clockRefusal() {
    return clockRefusal;
  }

  @Override
  public boolean isTimeDisputed() {
    return false;
  }

  /** Evaluates twice, as after a lost lock, and checks that each change is in its part. */
  @Override
  public void transact(
      UUID id,
      boolean isRepeatable,
      Transaction transaction,
      ConsistencyLevel serialLevel,
      RequestContext context,
      Callback<Transaction.Outcome, RequestFailure> answer) {
    if (fails(answer)) {
      return;
    }
    parts = transaction.parts();
    int least = parts.getFirst().scans().isEmpty() ? 2 : 1;
    assertThat(parts).hasSizeBetween(least, Transaction.MAX_PARTITIONS);
    if (outcomes.containsKey(id)) {
      answer.succeeded(outcomes.get(id));
      return;
    }
    List<byte[]> fragments = parts.stream().map(this::rows).toList();
    transaction.evaluate(fragments, nextTimestampMicros(), NOW_SECONDS);
    switch (transaction.evaluate(fragments, nextTimestampMicros(), NOW_SECONDS)) {
      case Transaction.Evaluated evaluated -> {
        assertThat(evaluated.mutations()).hasSameSizeAs(parts);
        for (int i = 0; i < parts.size(); i++) {
          checkClaimed(evaluated.mutations().get(i), parts.get(i));
        }
        answer.succeeded(commit(id, isRepeatable, evaluated.mutations(), evaluated.result()));
      }
      case Transaction.Refused refused -> answer.failed(refused.failure());
    }
  }

  /** Returns no more rows than a transaction has asked for. */
  private byte[] rows(Transaction.Part part) {
    FragmentMerger all = new FragmentMerger().begin();
    all.add(rows(part.table(), part.key(), part.rows()));
    part.scans().forEach(scan -> all.add(rows(part.table(), part.key(), scan)));
    return all.merge();
  }

  private static void checkClaimed(byte[] bytes, Transaction.Part part) {
    if (bytes.length == 0) {
      return;
    }
    Mutation mutation = Mutation.parse(bytes);
    assertThat(mutation.tableId()).isEqualTo(part.table().id());
    assertThat(
            Arrays.copyOfRange(
                bytes, mutation.keyOffset(), mutation.keyOffset() + mutation.keyLength()))
        .isEqualTo(part.key());
    FragmentReader rows =
        new FragmentReader().reset(bytes, mutation.fragmentOffset(), mutation.fragmentLength());
    for (var entry = rows.next(); entry != FragmentReader.Entry.END; entry = rows.next()) {
      if (entry == FragmentReader.Entry.ROW) {
        byte[] row = rows.rowKey();
        assertThat(
                rows.isStaticRow()
                    ? part.writesStatic()
                    : part.written().stream().anyMatch(slice -> slice.contains(row, 0, row.length)))
            .as("the row is claimed")
            .isTrue();
      }
    }
  }

  private Transaction.Outcome commit(
      UUID id, boolean isRepeatable, List<byte[]> mutations, byte[] result) {
    List<byte[]> changes = mutations.stream().filter(each -> each.length > 0).toList();
    changes.forEach(this::apply);
    if (isRepeatable) {
      byte[] kept = result.length > 8 << 10 ? new byte[0] : result;
      outcomes.put(id, new Transaction.Outcome(!changes.isEmpty(), kept));
    }
    return new Transaction.Outcome(!changes.isEmpty(), result);
  }

  private byte[] rows(TableMetadata table, byte[] key, ReadLimits limits) {
    return read(table(table.id()), token(key), key, limits.at(NOW_SECONDS)).fragment();
  }

  private static SerialStatement.Outcome serial(Transaction.Outcome outcome) {
    return new SerialStatement.Outcome(
        outcome.applied(), new ReadResult(outcome.result(), 0, null));
  }

  /** Decides at once, and sends the statement through its encoding before, as nodes do. */
  @Override
  public void decide(
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      ConsistencyLevel serialLevel,
      RequestContext context,
      Callback<SerialStatement.Outcome, RequestFailure> answer) {
    if (fails(answer)) {
      return;
    }
    if (outcomes.containsKey(id)) {
      answer.succeeded(serial(outcomes.get(id)));
      return;
    }
    parts = List.of();
    forwarded = statement.encoded();
    decoder.decode(
        forwarded,
        new Callback<>() {
          @Override
          public void succeeded(SerialStatement decoded) {
            answer(id, isRepeatable, decoded, answer);
          }

          @Override
          public void failed(RequestFailure failure) {
            answer.failed(failure);
          }
        });
  }

  private void answer(
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      Callback<SerialStatement.Outcome, RequestFailure> answer) {
    byte[] wanted = rows(statement.table(), statement.key(), statement.rows(NOW_SECONDS));
    switch (statement.evaluate(wanted, nextTimestampMicros(), NOW_SECONDS)) {
      case SerialStatement.Answered answered ->
          answer.succeeded(
              serial(commit(id, isRepeatable, List.of(answered.mutation()), answered.result())));
      case SerialStatement.Applied applied -> {
        if (applied.mutation().length > 0) {
          apply(applied.mutation());
        }
        answer.succeeded(
            new SerialStatement.Outcome(true, new ReadResult(new byte[] {0}, 0, null)));
      }
      case SerialStatement.NotApplied notApplied ->
          answer.succeeded(new SerialStatement.Outcome(false, new ReadResult(wanted, 0, null)));
      case SerialStatement.Refused refused -> answer.failed(refused.failure());
    }
  }

  private void apply(byte[] bytes) {
    onWrite.run();
    writes++;
    Mutation mutation = Mutation.parse(bytes);
    byte[] key =
        Arrays.copyOfRange(
            bytes, mutation.keyOffset(), mutation.keyOffset() + mutation.keyLength());
    byte[] fragment =
        Arrays.copyOfRange(
            bytes,
            mutation.fragmentOffset(),
            mutation.fragmentOffset() + mutation.fragmentLength());
    table(mutation.tableId())
        .merge(
            new Key(mutation.token(), key),
            merger.begin().add(fragment).merge(),
            (old, added) -> merger.begin().add(old).add(added).merge());
  }

  @Override
  public void write(
      TableMetadata table,
      byte[] mutation,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    if (!fails(answer)) {
      wasLastWriteBatch = context.isBatch();
      apply(mutation);
      answer.succeeded(Done.DONE);
    }
  }

  @Override
  public void writeBatch(
      List<TableMutation> mutations,
      boolean logged,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    if (!fails(answer)) {
      lastBatchLogged = logged;
      mutations.forEach(mutation -> apply(mutation.mutation()));
      answer.succeeded(Done.DONE);
    }
  }

  /** Stores each increment as a part of its own. */
  @Override
  public void writeCounters(
      List<TableMutation> mutations,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    if (!fails(answer)) {
      mutations.forEach(mutation ->
          apply(mutation.isIncrement() ? part(mutation.mutation()) : mutation.mutation()));
      answer.succeeded(Done.DONE);
    }
  }

  private byte[] part(byte[] increment) {
    long micros = timestampMicros++;
    byte[] path = ByteBuffer.allocate(Long.BYTES).putLong(micros).array();
    Mutation mutation = Mutation.parse(increment);
    int keyEnd = mutation.keyOffset() + mutation.keyLength();
    FragmentWriter writer =
        new FragmentWriter()
            .begin(
                mutation.tableId(),
                mutation.token(),
                Arrays.copyOfRange(increment, mutation.keyOffset(), keyEnd));
    FragmentReader fragment =
        new FragmentReader().reset(increment, mutation.fragmentOffset(), mutation.fragmentLength());
    RowReader row = new RowReader();
    while (fragment.next() == FragmentReader.Entry.ROW) {
      writer.beginRow(increment, fragment.keyOffset(), fragment.keyLength());
      fragment.row(row);
      while (row.nextCell()) {
        byte[] amount =
            Arrays.copyOfRange(increment, row.valueOffset(), row.valueOffset() + row.valueLength());
        writer.cell(row.columnId(), path, micros, amount);
      }
      writer.endRow();
    }
    return writer.finish();
  }

  @Override
  public boolean answersAlone(TableMetadata table, long token, ConsistencyLevel level) {
    return answersAlone;
  }

  @Override
  public void read(
      PartitionRead read, RequestContext context, Callback<ReadResult, RequestFailure> answer) {
    if (failsReads) {
      answer.failed(RequestFailure.readTimeout(context.level(), 0, 1, false));
    } else if (!fails(answer)) {
      reads++;
      onRead.run();
      answer.succeeded(
          tiring(read(table(read.table().id()), read.token(), read.key(), read.limits())));
    }
  }

  /**
   * Ends an answer after a number of rows, as a replica does that has examined enough. Forward
   * only.
   */
  private ReadResult tiring(ReadResult result) {
    FragmentReader reader = new FragmentReader().reset(result.fragment());
    int rows = 0;
    for (FragmentReader.Entry entry = reader.next();
        entry != FragmentReader.Entry.END;
        entry = reader.next()) {
      if (entry == FragmentReader.Entry.ROW && !reader.isStaticRow() && ++rows == rowsPerRead) {
        byte[] reached =
            Arrays.copyOfRange(
                reader.bytes(), reader.keyOffset(), reader.keyOffset() + reader.keyLength());
        Slice until = new Slice(RowKeys.LOWEST, Arrays.copyOf(reached, reached.length + 1));
        ReadLimits looked = new ReadLimits(List.of(until), true, false, Integer.MAX_VALUE, 0);
        ReadResult cut = merger.begin().add(result.fragment()).merge(looked);
        return new ReadResult(cut.fragment(), cut.liveRows(), reached);
      }
    }
    return result;
  }

  private ReadResult read(Map<Key, byte[]> table, long token, byte[] key, ReadLimits limits) {
    byte[] fragment = table.get(new Key(token, key));
    return merger.begin().add(fragment == null ? new byte[] {0} : fragment).merge(limits);
  }

  @Override
  public void readRange(
      RangeRead read, RequestContext context, Callback<RangeRows, RequestFailure> answer) {
    deliversRanges.accept(() -> readRange(read, answer));
  }

  private void readRange(RangeRead read, Callback<RangeRows, RequestFailure> answer) {
    if (fails(answer)) {
      return;
    }
    reads++;
    onRead.run();
    Map<Key, byte[]> table = table(read.table().id());
    List<PartitionRows> partitions = new ArrayList<>();
    int remaining = read.rowLimit();
    for (Key key : table.keySet()) {
      RangePosition from = read.from();
      if (key.token() > read.lastToken()) {
        continue;
      }
      int order = RangePosition.comparePartitions(key.token(), key.key(), from.token(), from.key());
      boolean isDone = Arrays.equals(from.afterRow(), RowKeys.highest());
      if (order < 0 || (order == 0 && isDone)) {
        continue;
      }
      ReadLimits limits = read.limits();
      if (order == 0 && from.afterRow().length > 0) {
        limits = behind(limits, from.afterRow());
      }
      int limit = Math.min(remaining, limits.liveRows());
      while (rowsPerPiece < limit) {
        ReadResult piece =
            read(
                table,
                key.token(),
                key.key(),
                new ReadLimits(
                    limits.slices(),
                    limits.includeStatic(),
                    false,
                    rowsPerPiece,
                    limits.nowSeconds()));
        byte[] last = piece.reached();
        if (last == null) {
          break;
        }
        partitions.add(new PartitionRows(key.token(), key.key(), piece.fragment()));
        limits = behind(limits, last);
        limit -= piece.liveRows();
        remaining -= piece.liveRows();
      }
      ReadResult result =
          read(
              table,
              key.token(),
              key.key(),
              new ReadLimits(
                  limits.slices(), limits.includeStatic(), false, limit, limits.nowSeconds()));
      if (result.liveRows() == 0 && result.fragment().length == 1) {
        continue;
      }
      partitions.add(new PartitionRows(key.token(), key.key(), result.fragment()));
      remaining -= Math.max(1, result.liveRows());
      if (remaining <= 0) {
        byte[] rowKey = limit < limits.liveRows() ? result.reached() : null;
        answer.succeeded(
            reduced(
                read,
                partitions,
                rowKey == null
                    ? RangePosition.afterPartition(key.token(), key.key())
                    : new RangePosition(key.token(), key.key(), rowKey)));
        return;
      }
    }
    answer.succeeded(reduced(read, partitions, null));
  }

  /** Does the work of a replica, so that each test of a scan covers it. */
  private RangeRows reduced(RangeRead read, List<PartitionRows> partitions, RangePosition next) {
    RangeRows whole = new RangeRows(partitions, next, partitions.size(), List.of());
    if (read.reduction() == null || !reduces) {
      return whole;
    }
    byte[] reduction = changesReduction.apply(read.reduction());
    ScanReducer reducer = REDUCERS.open(read.table(), reduction, read.limits().nowSeconds());
    if (reducer == null) {
      return whole;
    }
    List<PartitionRows> reduced = new ArrayList<>();
    for (PartitionRows partition : partitions) {
      byte[] fragment = reducer.reduce(partition.token(), partition.key(), partition.fragment());
      if (fragment != null && fragment.length > 1) {
        reduced.add(new PartitionRows(partition.token(), partition.key(), fragment));
      }
    }
    byte[] summary = reducer.summary();
    return summary == null
        ? whole
        : new RangeRows(reduced, next, partitions.size(), List.of(changesSummary.apply(summary)));
  }

  private static ReadLimits behind(ReadLimits limits, byte[] rowKey) {
    return new ReadLimits(
        ClusteringSlices.intersection(
            limits.slices(),
            List.of(new Slice(Arrays.copyOf(rowKey, rowKey.length + 1), RowKeys.highest()))),
        limits.includeStatic(),
        false,
        limits.liveRows(),
        limits.nowSeconds());
  }

  /** Every row is a candidate. */
  @Override
  public void readIndexed(
      RangeRead read,
      List<IndexCondition> conditions,
      RequestContext context,
      Callback<RangeRows, RequestFailure> answer) {
    readRange(read, context, answer);
  }

  @Override
  public void findCandidates(
      RangeRead read,
      List<IndexCondition> conditions,
      RequestContext context,
      Callback<Candidates, RequestFailure> answer) {
    // Without indexes, nothing is known beyond the start.
    RangePosition next = new RangePosition(read.from().token(), new byte[1], new byte[] {0x40});
    answer.succeeded(new Candidates(List.of(next), next));
  }

  @Override
  public void findNearest(
      NearestRead read, RequestContext context, Callback<Neighbours, RequestFailure> answer) {
    answer.succeeded(Neighbours.ABANDONED);
  }

  @Override
  public boolean isBuilt(TableMetadata table, SecondaryIndex index) {
    return true;
  }

  @Override
  public void readChanges(
      ChangeRead read, RequestContext context, Callback<ChangePage, RequestFailure> answer) {
    answer.failed(RequestFailure.invalid("only real nodes have a change feed"));
  }

  @Override
  public void truncate(
      TableMetadata table,
      Requester by,
      long deadlineNanos,
      Callback<Done, RequestFailure> answer) {
    tables.remove(table.id());
    answer.succeeded(Done.DONE);
  }

  @Override
  public void change(
      MetadataChange change, long deadlineNanos, Callback<ChangeOutcome, RequestFailure> answer) {
    ChangeOutcome outcome = SealRules.apply(metadata, change, byte[]::new, 0);
    if (outcome instanceof ChangeOutcome.Applied applied) {
      metadata = applied.metadata();
    }
    answer.succeeded(outcome);
  }

  @Override
  public void catchUp(long deadlineNanos, Callback<ClusterMetadata, RequestFailure> answer) {
    answer.succeeded(metadata());
  }

  @Override
  public void awaitAdoption(long deadlineNanos, Callback<List<NodeInfo>, RequestFailure> answer) {
    answer.succeeded(List.of());
  }

  @Override
  public List<TraceRecord> latest() {
    return List.of();
  }

  @Override
  public void find(
      UUID id, long deadlineNanos, Callback<Optional<TraceRecord>, RequestFailure> answer) {
    answer.succeeded(Optional.empty());
  }

  @Override
  public boolean isLeftBehind() {
    return false;
  }

  @Override
  public boolean isAlive(UUID hostId) {
    return !dead.contains(hostId);
  }

  @Override
  public UUID localHostId() {
    return HOST;
  }
}
