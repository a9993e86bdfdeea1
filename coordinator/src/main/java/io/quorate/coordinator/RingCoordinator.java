package io.quorate.coordinator;

import io.quorate.coordinator.clock.ClusterClock;
import io.quorate.coordinator.counter.CounterService;
import io.quorate.coordinator.index.IndexCondition;
import io.quorate.coordinator.quorum.CausalRequest;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.ReplicaWaits.Written;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.read.CandidateLookup;
import io.quorate.coordinator.read.IndexedRead;
import io.quorate.coordinator.read.RangeCoordination;
import io.quorate.coordinator.read.ReadCoordination;
import io.quorate.coordinator.read.VectorLookup;
import io.quorate.coordinator.read.ViewRead;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.request.CausalSession;
import io.quorate.coordinator.request.ChangePage;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.FeedCoordinator;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.NearestRead;
import io.quorate.coordinator.request.Neighbours;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestContext;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialCoordinator;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.request.Transaction;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.coordinator.write.BatchProgress;
import io.quorate.coordinator.write.WriteCoordination;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the requests that arrive at this node: finds the replicas, checks that enough are
 * alive, and starts a coordination for each request.
 *
 * <p>Safe for use from every shard.
 */
public final class RingCoordinator implements Coordinator {
  private final Shards shards;
  private final ClusterClock timestamps;
  private final Replicas replicas;
  private final MetadataRing ring;
  private final LocalReplica local;
  private final BatchLog batchLog;
  private final CounterService counters;
  private final LongAdder requests = new LongAdder();
  private volatile @Nullable SerialCoordinator serial;
  private volatile @Nullable FeedCoordinator feeds;

  public RingCoordinator(
      Shards shards,
      ClusterClock timestamps,
      Replicas replicas,
      BatchLog batchLog,
      CounterService counters) {
    this.shards = shards;
    this.timestamps = timestamps;
    this.replicas = replicas;
    this.ring = replicas.ring();
    this.local = replicas.local();
    this.batchLog = batchLog;
    this.counters = counters;
  }

  /** Hands serial requests to Paxos. Called while the node is built. */
  public void use(SerialCoordinator feature) {
    serial = feature;
  }

  private SerialCoordinator serial() {
    return Objects.requireNonNull(serial, "each release has Paxos");
  }

  /** Hands the pages of change feeds to their feature. Called while the node is built. */
  public void use(FeedCoordinator feature) {
    feeds = feature;
  }

  @Override
  public ClusterMetadata metadata() {
    return ring.metadata();
  }

  @Override
  public long nextTimestampMicros() {
    return timestamps.nextMicros();
  }

  @Override
  public long nowMicros() {
    return timestamps.nowMicros();
  }

  @Override
  public String clockRefusal() {
    return timestamps.refusal();
  }

  @Override
  public boolean isTimeDisputed() {
    return replicas.clock().isDisputed();
  }

  @Override
  public void write(
      TableMetadata table,
      byte[] mutation,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    requests.increment();
    if (replicas.waits().isEmpty()) {
      write(table, mutation, WriteType.SIMPLE, context, answer);
    } else {
      List<Written> partition = List.of(new Written(table, Mutation.of(mutation).token()));
      replicas
          .waits()
          .pace(
              partition,
              context.level(),
              context,
              answer,
              paced -> write(table, mutation, WriteType.SIMPLE, context, paced));
    }
  }

  /** Starts a request at the pace of its replicas. */
  private <T> void pace(
      Supplier<List<Written>> partitions,
      ConsistencyLevel level,
      RequestContext context,
      Callback<T, RequestFailure> answer,
      Consumer<Callback<T, RequestFailure>> request) {
    requests.increment();
    if (replicas.waits().isEmpty()) {
      request.accept(answer);
    } else {
      replicas.waits().pace(partitions.get(), level, context, answer, request);
    }
  }

  private static List<Written> written(List<TableMutation> mutations) {
    return mutations.stream()
        .map(each -> new Written(each.table(), Mutation.of(each.mutation()).token()))
        .toList();
  }

  private static List<Written> written(Transaction transaction) {
    return transaction.parts().stream()
        .filter(part -> part.writesStatic() || !part.written().isEmpty())
        .map(part -> new Written(part.table(), Murmur3.token(part.key())))
        .toList();
  }

  private void write(
      TableMetadata table,
      byte[] bytes,
      WriteType kind,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    if (bytes.length > local.maxMutationBytes()) {
      answer.failed(tooLarge(bytes));
      return;
    }
    Mutation mutation = Mutation.of(bytes);
    Replanning.start(
        replicas,
        context.deadlineNanos(),
        answer,
        (metadata, planned) -> start(metadata, table, mutation, kind, context, planned, _ -> {}));
  }

  /**
   * Returns the error for a mutation that all replicas would refuse. It must not be sent, since its
   * hints could never be delivered and would block all later ones.
   */
  private RequestFailure tooLarge(byte[] mutation) {
    return RequestFailure.invalid(
        "The update of one partition has "
            + mutation.length
            + " bytes; the limit is "
            + local.maxMutationBytes());
  }

  /**
   * @param follower sees the write before it is sent
   */
  private void start(
      ClusterMetadata metadata,
      TableMetadata table,
      Mutation mutation,
      WriteType kind,
      RequestContext context,
      Callback<Done, RequestFailure> answer,
      Consumer<WriteCoordination> follower) {
    if (metadata.hasLost(table)) {
      TableMutation moved = new TableMutation(table, mutation.bytes()).following(metadata);
      if (moved == null) {
        answer.failed(RequestFailure.invalid("table " + table.name() + " does not exist"));
      } else {
        start(
            metadata,
            moved.table(),
            Mutation.of(moved.mutation()),
            kind,
            context,
            answer,
            follower);
      }
      return;
    }
    RequestQuorum quorum = quorum(metadata, table, mutation.token(), context);
    CausalSession session = context.session();
    WriteCoordination write =
        new WriteCoordination(
            replicas,
            mutation,
            quorum,
            kind,
            context,
            session == null
                ? answer
                : new CausalRequest(replicas, session)
                    .noting(table, mutation.token(), quorum, answer));
    follower.accept(write);
    write.start();
  }

  private RequestQuorum quorum(
      ClusterMetadata metadata, TableMetadata table, long token, RequestContext context) {
    CausalSession session = context.session();
    return session == null
        ? replicas.quorumOfWrite(metadata, table, token, context.level())
        : new CausalRequest(replicas, session).ofWrite(metadata, table, token, context.level());
  }

  @Override
  public void writeBatch(
      List<TableMutation> mutations,
      boolean logged,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    if (mutations.isEmpty()) {
      answer.succeeded(Done.DONE);
      return;
    }
    pace(
        () -> written(mutations),
        context.level(),
        context,
        answer,
        paced -> startBatch(mutations, logged, context, paced));
  }

  private void startBatch(
      List<TableMutation> mutations,
      boolean logged,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    if (mutations.size() == 1) {
      // The mutation of one partition is atomic anyway.
      TableMutation only = mutations.getFirst();
      write(only.table(), only.mutation(), WriteType.BATCH, context, answer);
      return;
    }
    if (context.session() != null) {
      context.session().reserve(mutations.size());
    }
    // Check all parts before sending the first, since "unavailable" means that nothing was done.
    for (TableMutation mutation : mutations) {
      if (mutation.mutation().length > local.maxMutationBytes()) {
        answer.failed(tooLarge(mutation.mutation()));
        return;
      }
      Optional<RequestFailure> unavailable = unavailable(mutation, context);
      if (unavailable.isPresent()) {
        answer.failed(unavailable.get());
        return;
      }
    }
    if (logged) {
      writeLogged(mutations, context, answer);
    } else {
      writeAll(mutations, WriteType.UNLOGGED_BATCH, Long.MAX_VALUE, null, context, answer);
    }
  }

  /**
   * A truncation does not split a logged batch. The batch fails, so that its entry is replayed into
   * the retired table, and then begins again as a whole. So does a batch that a repair round has
   * overtaken.
   */
  private void writeLogged(
      List<TableMutation> planned, RequestContext context, Callback<Done, RequestFailure> answer) {
    ClusterMetadata metadata = ring.metadata();
    long epoch = metadata.epoch();
    List<TableMutation> mutations =
        planned.stream().map(each -> each.following(metadata)).filter(Objects::nonNull).toList();
    if (mutations.size() < planned.size()) {
      answer.failed(RequestFailure.RETIRED);
      return;
    }
    Consumer<RequestFailure> failed =
        failure -> {
          boolean isCut =
              mutations.stream().anyMatch(each -> isCut(ring.metadata(), each.table(), epoch));
          boolean isOvertaken = epoch < ring.metadata().repairRounds().newest().number();
          if ((isCut || isOvertaken) && replicas.nowNanos() - context.deadlineNanos() < 0) {
            writeLogged(
                mutations,
                context,
                Callback.of(
                    answer::succeeded,
                    again -> answer.failed(again.hasNoEffect() ? failure : again)));
          } else {
            answer.failed(failure);
          }
        };
    CoordinationTrace trace = CoordinationTrace.of(context);
    trace.add("storing the batch in the batch logs of two nodes");
    batchLog.write(
        mutations.stream().map(TableMutation::mutation).toList(),
        epoch,
        context.level(),
        context.deadlineNanos(),
        Callback.of(answer::succeeded, failed),
        (progress, logAnswer) -> {
          trace.loggedBatch(mutations.size());
          writeAll(mutations, WriteType.BATCH, epoch, progress, context, logAnswer);
        });
  }

  @Override
  public void writeCounters(
      List<TableMutation> mutations,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    for (TableMutation mutation : mutations) {
      Optional<RequestFailure> unavailable = unavailable(mutation, context);
      if (unavailable.isPresent()) {
        answer.failed(unavailable.get());
        return;
      }
    }
    pace(
        () -> written(mutations),
        context.level(),
        context,
        answer,
        paced -> startCounters(mutations, context, paced));
  }

  private void startCounters(
      List<TableMutation> mutations,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    AllOf all = new AllOf(mutations.size(), WriteType.COUNTER, answer);
    for (TableMutation mutation : mutations) {
      if (mutation.isIncrement()) {
        counters.increment(mutation.table(), Mutation.of(mutation.mutation()), context, all);
      } else {
        write(mutation.table(), mutation.mutation(), WriteType.COUNTER, context, all);
      }
    }
  }

  private Optional<RequestFailure> unavailable(TableMutation mutation, RequestContext context) {
    long token = Mutation.of(mutation.mutation()).token();
    return WriteCoordination.unavailable(
        replicas, quorum(ring.metadata(), mutation.table(), token, context));
  }

  /**
   * @param loggedEpoch a mutation fails if its table was truncated after this epoch
   * @param progress null for a batch that is not logged
   */
  private void writeAll(
      List<TableMutation> mutations,
      WriteType kind,
      long loggedEpoch,
      @Nullable BatchProgress progress,
      RequestContext context,
      Callback<Done, RequestFailure> answer) {
    AllOf all = new AllOf(mutations.size(), kind, answer);
    for (int i = 0; i < mutations.size(); i++) {
      int index = i;
      TableMutation mutation = mutations.get(index);
      Mutation part = Mutation.of(mutation.mutation());
      Replanning.start(
          replicas,
          context.deadlineNanos(),
          all,
          (metadata, planned) -> {
            if (progress == null
                ? mutation.following(metadata) == null
                : isCut(metadata, mutation.table(), loggedEpoch)) {
              // The other parts may have been written, so the outcome is unknown.

              planned.failed(
                  RequestFailure.writeTimeout(context.level(), 0, 1, kind)
                      .withMessage(
                          mutation.table() + " was truncated or dropped during the batch"));
            } else {
              Consumer<WriteCoordination> follower =
                  write -> {
                    if (progress != null) {
                      progress.follow(
                          index, write, metadata, mutation.table().keyspace(), part.token());
                    }
                  };
              start(metadata, mutation.table(), part, kind, context, planned, follower);
            }
          });
    }
  }

  private static boolean isCut(ClusterMetadata metadata, TableMetadata table, long loggedEpoch) {
    return metadata.hasLost(table) || loggedEpoch < metadata.truncatedAt(table);
  }

  /** Answers when all parts of a request have succeeded or the first has failed. */
  private static final class AllOf implements Callback<Done, RequestFailure> {
    private final Callback<Done, RequestFailure> answer;
    private final WriteType kind;
    private final boolean isSingle;
    private int open;

    AllOf(int count, WriteType kind, Callback<Done, RequestFailure> answer) {
      this.open = count;
      this.kind = kind;
      this.isSingle = count == 1;
      this.answer = answer;
    }

    @Override
    public void succeeded(Done done) {
      if (--open == 0) {
        answer.succeeded(Done.DONE);
      }
    }

    @Override
    public void failed(RequestFailure failure) {
      if (open > 0) {
        open = -1;
        answer.failed(isSingle ? failure : failure.ofOnePart(kind));
      }
    }
  }

  @Override
  public boolean answersAlone(TableMetadata table, long token, ConsistencyLevel level) {
    return !table.isView() && RequestQuorum.isOfReader(replicas, table, token, level);
  }

  @Override
  public void transact(
      UUID id,
      boolean isRepeatable,
      Transaction transaction,
      ConsistencyLevel serialLevel,
      RequestContext context,
      Callback<Transaction.Outcome, RequestFailure> answer) {
    pace(
        () -> written(transaction),
        serialLevel,
        context,
        answer,
        paced -> serial().transact(id, isRepeatable, transaction, serialLevel, context, paced));
  }

  @Override
  public void decide(
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      ConsistencyLevel serialLevel,
      RequestContext context,
      Callback<SerialStatement.Outcome, RequestFailure> answer) {
    pace(
        () -> List.of(new Written(statement.table(), Murmur3.token(statement.key()))),
        serialLevel,
        context,
        answer,
        paced -> serial().decide(id, isRepeatable, statement, serialLevel, context, paced));
  }

  @Override
  public void read(
      PartitionRead read, RequestContext context, Callback<ReadResult, RequestFailure> answer) {
    requests.increment();
    if (read.table().isView()) {
      ViewRead.start(replicas, read, context, answer);
    } else if (context.level().isSerial()) {
      serial().read(read, context, answer);
    } else {
      ReadCoordination.start(replicas, read, context, answer);
    }
  }

  @Override
  public int mostRowBytes() {
    return local.engine().rowSizes().mostBytes();
  }

  @Override
  public void readRange(
      RangeRead read, RequestContext context, Callback<RangeRows, RequestFailure> answer) {
    requests.increment();
    if (read.table().isView()) {
      ViewRead.start(replicas, read, context, answer);
    } else {
      RangeCoordination.start(replicas, read, context, answer);
    }
  }

  @Override
  public void readIndexed(
      RangeRead range,
      List<IndexCondition> conditions,
      RequestContext context,
      Callback<RangeRows, RequestFailure> answer) {
    requests.increment();
    new IndexedRead(replicas, range, conditions, context, answer).start();
  }

  @Override
  public void findCandidates(
      RangeRead read,
      List<IndexCondition> conditions,
      RequestContext context,
      Callback<Candidates, RequestFailure> answer) {
    new CandidateLookup(replicas, read, conditions, context).start(answer);
  }

  @Override
  public void findNearest(
      NearestRead read, RequestContext context, Callback<Neighbours, RequestFailure> answer) {
    requests.increment();
    VectorLookup.start(replicas, read, context, answer);
  }

  @Override
  public void readChanges(
      ChangeRead read, RequestContext context, Callback<ChangePage, RequestFailure> answer) {
    Objects.requireNonNull(feeds, "each release has the change feed")
        .readChanges(read, context, answer);
  }

  @Override
  public boolean isBuilt(TableMetadata table, SecondaryIndex index) {
    return local.engine().isIndexBuilt(table.id(), index.signature());
  }

  @Override
  public void truncate(
      TableMetadata table,
      Requester by,
      long deadlineNanos,
      Callback<Done, RequestFailure> answer) {
    new Truncation(shards.currentOrFirst(), replicas, deadlineNanos, answer).start(table, by);
  }

  @Override
  public void change(
      MetadataChange change, long deadlineNanos, Callback<ChangeOutcome, RequestFailure> answer) {
    if (change.content() instanceof MetadataChange.DropTable
        || change.content() instanceof MetadataChange.DropKeyspace
        || change.content() instanceof MetadataChange.RemovalChange.Expire
        || change.content() instanceof MetadataChange.AlterKeyspace) {
      new Drop(replicas, change, deadlineNanos, answer).proceed();
    } else {
      ring.change(change, deadlineNanos, answer);
    }
  }

  @Override
  public void catchUp(long deadlineNanos, Callback<ClusterMetadata, RequestFailure> answer) {
    Shard caller = shards.currentOrFirst();
    ring.catchUp(
        deadlineNanos,
        () -> caller.execute(() -> answer.succeeded(ring.metadata())),
        why ->
            caller.execute(() -> answer.failed(ring.unavailable("nothing was changed: " + why))));
  }

  @Override
  public void awaitAdoption(long deadlineNanos, Callback<List<NodeInfo>, RequestFailure> answer) {
    List<NodeInfo> members = List.copyOf(ring.metadata().members());
    Consumer<EpochBarrier.Missing> ended =
        missing -> {
          if (missing.silent().isEmpty()) {
            answer.succeeded(missing.down());
          } else {
            int up = members.size() - missing.down().size();
            answer.failed(
                RequestFailure.metadataTimeout(
                    "The change was made. Check these nodes, which have not confirmed it in time: "
                        + missing.addresses(),
                    ConsistencyLevel.ALL,
                    up - missing.silent().size(),
                    up));
          }
        };
    new EpochBarrier(shards.currentOrFirst(), replicas, ended).start(members, deadlineNanos);
  }

  @Override
  public boolean isLeftBehind() {
    return replicas.internode().isLeftBehind();
  }

  @Override
  public boolean isAlive(UUID node) {
    return replicas.isAlive(node);
  }

  @Override
  public UUID localHostId() {
    return replicas.localHostId();
  }

  /** Returns the number of reads and writes that this node has coordinated since the start. */
  public long requests() {
    return requests.sum();
  }

  /** Returns the number of reads whose replicas differed since the start. */
  public long digestMismatches() {
    return replicas.mismatches();
  }

  /** Returns the number of repairs that were sent to replicas since the start. */
  public long readRepairs() {
    return replicas.repairs();
  }
}
