package io.quorate.simulation.availability;

import io.quorate.coordinator.index.IndexCondition;
import io.quorate.coordinator.request.CausalSession;
import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.NearestRead;
import io.quorate.coordinator.request.Neighbours;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.Transaction;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.simulated.SimulatedHost;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.simulation.availability.WatchedRequest.Kind;
import io.quorate.simulation.availability.WatchedRequest.Rows;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import java.util.UUID;

/**
 * Passes requests on to the coordinator of a node, and reports those for rows. A new kind of
 * request does not compile until it states here which replicas it needs.
 */
final class WatchedCoordinator implements Coordinator {
  private final AvailabilityChecker checker;
  private final SimulatedHost host;
  private final Coordinator real;
  private boolean hasFailed;

  WatchedCoordinator(AvailabilityChecker checker, SimulatedHost host, Coordinator real) {
    this.checker = checker;
    this.host = host;
    this.real = real;
  }

  /** Returns whether a reported request has failed, or has left its statement no time. */
  boolean hasFailed() {
    return hasFailed;
  }

  private <T> Callback<T, RequestFailure> watch(
      Kind kind, List<Rows> rows, RequestContext context, Callback<T, RequestFailure> answer) {
    return watch(kind, rows, List.of(context.level()), context, answer);
  }

  private <T> Callback<T, RequestFailure> watch(
      Kind kind,
      List<Rows> rows,
      List<ConsistencyLevel> levels,
      RequestContext context,
      Callback<T, RequestFailure> answer) {
    WatchedRequest request = new WatchedRequest(host, kind, rows, levels);
    request.deadlineNanos = context.deadlineNanos();
    CausalSession session = context.session();
    request.seen = session == null ? CausalContext.EMPTY : session.context();
    request.isCausal = session != null;
    request.isBatchWork = context.isBatch();
    checker.begin(request);
    return Callback.of(
        result -> {
          checker.end(request, null);
          hasFailed |= request.endNanos + Allowance.SLACK_NANOS > request.deadlineNanos;
          answer.succeeded(result);
        },
        failure -> {
          hasFailed = true;
          checker.end(request, failure.response());
          answer.failed(failure);
        });
  }

  private static List<Rows> rows(List<TableMutation> mutations) {
    return mutations.stream()
        .map(each -> Rows.of(each.table(), Mutation.of(each.mutation()).token()))
        .toList();
  }

  private static List<Rows> rows(RangeRead read) {
    return List.of(Rows.of(read.table(), read.from().token(), read.lastToken()));
  }

  @Override
  public void write(
      TableMetadata table,
      byte[] mutation,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    List<Rows> rows = List.of(Rows.of(table, Mutation.of(mutation).token()));
    real.write(table, mutation, context, watch(Kind.WRITE, rows, context, answer));
  }

  @Override
  public void writeBatch(
      List<TableMutation> mutations,
      boolean logged,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    Kind kind = logged && mutations.size() > 1 ? Kind.LOGGED_BATCH : Kind.UNLOGGED_BATCH;
    real.writeBatch(mutations, logged, context, watch(kind, rows(mutations), context, answer));
  }

  @Override
  public void writeCounters(
      List<TableMutation> mutations,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    Kind kind =
        mutations.stream().anyMatch(TableMutation::isIncrement) ? Kind.INCREMENT : Kind.WRITE;
    real.writeCounters(mutations, context, watch(kind, rows(mutations), context, answer));
  }

  @Override
  public void decide(
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      ConsistencyLevel serialLevel,
      RequestContext context,
      Callback<SerialStatement.Outcome, RequestFailure> answer) {
    List<Rows> rows = List.of(Rows.of(statement.table(), token(statement.key())));
    List<ConsistencyLevel> levels = List.of(serialLevel, context.level());
    real.decide(
        id,
        isRepeatable,
        statement,
        serialLevel,
        context,
        watch(Kind.CONDITIONAL_UPDATE, rows, levels, context, answer));
  }

  @Override
  public void transact(
      UUID id,
      boolean isRepeatable,
      Transaction transaction,
      ConsistencyLevel serialLevel,
      RequestContext context,
      Callback<Transaction.Outcome, RequestFailure> answer) {
    List<Rows> rows =
        transaction.parts().stream().map(part -> Rows.of(part.table(), token(part.key()))).toList();
    List<ConsistencyLevel> levels = List.of(serialLevel, context.level());
    real.transact(
        id,
        isRepeatable,
        transaction,
        serialLevel,
        context,
        watch(Kind.TRANSACTION, rows, levels, context, answer));
  }

  @Override
  public void read(
      PartitionRead read, RequestContext context, Callback<ReadResult, RequestFailure> answer) {
    Kind kind =
        read.table().isView()
            ? Kind.LOOKUP
            : context.level().isSerial() ? Kind.SERIAL_READ : Kind.READ;
    real.read(
        read, context, watch(kind, List.of(Rows.of(read.table(), read.token())), context, answer));
  }

  @Override
  public void readRange(
      RangeRead read, RequestContext context, Callback<RangeRows, RequestFailure> answer) {
    Kind kind = read.table().isView() ? Kind.LOOKUP : Kind.SCAN;
    real.readRange(read, context, watch(kind, rows(read), context, answer));
  }

  @Override
  public void readIndexed(
      RangeRead read,
      List<IndexCondition> conditions,
      RequestContext context,
      Callback<RangeRows, RequestFailure> answer) {
    real.readIndexed(read, conditions, context, watch(Kind.LOOKUP, rows(read), context, answer));
  }

  @Override
  public void findCandidates(
      RangeRead read,
      List<IndexCondition> conditions,
      RequestContext context,
      Callback<Candidates, RequestFailure> answer) {
    real.findCandidates(read, conditions, context, watch(Kind.LOOKUP, rows(read), context, answer));
  }

  @Override
  public void findNearest(
      NearestRead read, RequestContext context, Callback<Neighbours, RequestFailure> answer) {
    List<Rows> rows = List.of(new Rows(read.table(), read.tokens()));
    real.findNearest(read, context, watch(Kind.LOOKUP, rows, context, answer));
  }

  @Override
  public void readChanges(
      ChangeRead read, RequestContext context, Callback<ChangePage, RequestFailure> answer) {
    List<Rows> rows = List.of(new Rows(read.table(), read.tokens()));
    List<ConsistencyLevel> levels = List.of(ConsistencyLevel.LOCAL_QUORUM);
    real.readChanges(read, context, watch(Kind.FEED, rows, levels, context, answer));
  }

  // ---- no requests for rows ----

  @Override
  public boolean answersAlone(TableMetadata table, long token, ConsistencyLevel level) {
    return real.answersAlone(table, token, level);
  }

  @Override
  public int mostRowBytes() {
    return real.mostRowBytes();
  }

  @Override
  public void truncate(
      TableMetadata table,
      Requester by,
      long deadlineNanos,
      Callback<Done, RequestFailure> answer) {
    real.truncate(table, by, deadlineNanos, answer);
  }

  @Override
  public ClusterMetadata metadata() {
    return real.metadata();
  }

  @Override
  public UUID localHostId() {
    return real.localHostId();
  }

  @Override
  public boolean isLeftBehind() {
    return real.isLeftBehind();
  }

  @Override
  public boolean isAlive(UUID hostId) {
    return real.isAlive(hostId);
  }

  @Override
  public boolean isBuilt(TableMetadata table, SecondaryIndex index) {
    return real.isBuilt(table, index);
  }

  @Override
  public long nextTimestampMicros() {
    return real.nextTimestampMicros();
  }

  @Override
  public long nowMicros() {
    return real.nowMicros();
  }

  @Override
  public String clockRefusal() {
    return real.clockRefusal();
  }

  @Override
  public boolean isTimeDisputed() {
    return real.isTimeDisputed();
  }

  @Override
  public void change(
      MetadataChange change, long deadlineNanos, Callback<ChangeOutcome, RequestFailure> answer) {
    real.change(change, deadlineNanos, answer);
  }

  @Override
  public void catchUp(long deadlineNanos, Callback<ClusterMetadata, RequestFailure> answer) {
    real.catchUp(deadlineNanos, answer);
  }

  @Override
  public void awaitAdoption(long deadlineNanos, Callback<List<NodeInfo>, RequestFailure> answer) {
    real.awaitAdoption(deadlineNanos, answer);
  }
}
