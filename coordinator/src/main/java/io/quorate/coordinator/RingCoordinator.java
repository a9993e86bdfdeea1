package io.quorate.coordinator;

import io.quorate.coordinator.counter.CounterCoordination;
import io.quorate.coordinator.counter.CounterLeader;
import io.quorate.coordinator.counter.CounterUpdate;
import io.quorate.coordinator.counter.ForwardedIncrement;
import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.coordinator.index.IndexCondition;
import io.quorate.coordinator.internode.ClusterClock;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.paxos.SerialService;
import io.quorate.coordinator.quorum.CausalRequest;
import io.quorate.coordinator.quorum.CoordinationTrace;
import io.quorate.coordinator.quorum.Hints;
import io.quorate.coordinator.quorum.Replanning;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.read.IndexLookup;
import io.quorate.coordinator.read.IndexedRead;
import io.quorate.coordinator.read.LocalRead;
import io.quorate.coordinator.read.RangeCoordination;
import io.quorate.coordinator.read.ReadCoordination;
import io.quorate.coordinator.repair.RepairService;
import io.quorate.coordinator.repair.TableRepair;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.PurgeHorizon;
import io.quorate.coordinator.replica.ReplicaService;
import io.quorate.coordinator.request.Coordinator;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.coordinator.request.RequestFailure;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.coordinator.tracing.Trace;
import io.quorate.coordinator.tracing.TraceRecord;
import io.quorate.coordinator.tracing.Tracing;
import io.quorate.coordinator.write.BatchLog;
import io.quorate.coordinator.write.WriteCoordination;
import io.quorate.environment.Answer;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.MemoryBudget;
import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.NodeInfo;
import io.quorate.metadata.TableMetadata;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.WriteType;
import io.quorate.sstable.IndexCommand;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadResult;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the requests that arrive at this node: finds the replicas, checks that enough are
 * alive, and starts a coordination for each request.
 *
 * <p>Safe for use from every shard. All requests share one object, except those that are traced or
 * have a causal context: each of these has an object of its own ({@link #traced}, {@link #causal}).
 */
public final class RingCoordinator implements Coordinator {
  private final UUID hostId;
  private final String datacenter;
  private final ClusterClock timestamps;
  private final MetadataRing ring;
  private final Internode internode;
  private final LocalReplica local;
  private final BatchLog batchLog;
  private final Predicate<UUID> liveness;
  private final Replicas replicas;
  private final SerialService serial;
  private final CounterLeader counterLeader;
  private final AtomicLong counterGeneration;
  private final long generation;
  private final AtomicLong increments;
  private final Tracing tracing;
  private final TraceLookup traces;
  private final Environment environment;
  private final RepairService repairs;

  /** The request of a client with a causal context; null in the shared object. */
  private final @Nullable CausalRequest causality;

  /**
   * Registers message handlers, so it must be created before the messaging starts.
   *
   * @param generation grows with each start of this node
   * @param requests checks that this node owns what other nodes ask for
   * @param liveness returns whether a node is considered alive; called for each replica of each
   *     request
   * @param memory accounts for the rows that reads hold
   * @param tracing has the traces of this node's requests
   */
  public RingCoordinator(
      UUID hostId,
      long generation,
      String datacenter,
      Environment environment,
      ClusterClock timestamps,
      MetadataRing ring,
      Internode internode,
      LocalReplica local,
      ReplicaService requests,
      BatchLog batchLog,
      Hints hints,
      Predicate<UUID> liveness,
      MemoryBudget.Account memory,
      Tracing tracing) {
    this.hostId = hostId;
    this.datacenter = datacenter;
    this.timestamps = timestamps;
    this.ring = ring;
    this.internode = internode;
    this.local = local;
    this.batchLog = batchLog;
    this.liveness = liveness;
    this.replicas =
        new Replicas(
            hostId,
            datacenter,
            environment.clock(),
            ring,
            internode,
            local,
            hints,
            liveness,
            memory);
    this.serial =
        new SerialService(hostId, environment, timestamps, ring, local, replicas, requests);
    this.generation = generation;
    this.counterGeneration = new AtomicLong(generation);
    this.counterLeader =
        new CounterLeader(
            environment.shards(),
            new CounterLeader.Writer(hostId, counterGeneration::get, timestamps, ring, replicas));
    this.increments = new AtomicLong();
    this.tracing = tracing;
    this.traces = new TraceLookup(hostId, ring, internode, liveness, tracing);
    this.causality = null;
    requests.handleIncrements(counterLeader);
    this.environment = environment;
    this.repairs =
        new RepairService(environment.clock(), environment.shards(), replicas, local, requests);
  }

  private RingCoordinator(
      RingCoordinator shared, Replicas replicas, @Nullable CausalRequest causality) {
    this.hostId = shared.hostId;
    this.datacenter = shared.datacenter;
    this.timestamps = shared.timestamps;
    this.ring = shared.ring;
    this.internode = shared.internode;
    this.local = shared.local;
    this.batchLog = shared.batchLog;
    this.liveness = shared.liveness;
    this.replicas = replicas;
    this.serial = shared.serial;
    this.counterLeader = shared.counterLeader;
    this.counterGeneration = shared.counterGeneration;
    this.generation = shared.generation;
    this.increments = shared.increments;
    this.tracing = shared.tracing;
    this.traces = shared.traces;
    this.environment = shared.environment;
    this.repairs = shared.repairs;
    this.causality = causality;
  }

  @Override
  public Coordinator traced(Trace trace) {
    return new RingCoordinator(this, replicas.traced(new CoordinationTrace(trace)), causality);
  }

  @Override
  public Coordinator causal(CausalContext context, Consumer<CausalContext> changed) {
    return new RingCoordinator(
        this, replicas, new CausalRequest(datacenter, replicas::isAlive, context, changed));
  }

  @Override
  public List<TraceRecord> latestTraces() {
    return tracing.latest();
  }

  @Override
  public void findTrace(
      UUID id, long deadlineNanos, Answer<Optional<TraceRecord>, RequestFailure> answer) {
    traces.find(id, deadlineNanos, answer);
  }

  /** Returns the traces of this node, and the share of requests that are traced. */
  public Tracing tracing() {
    return tracing;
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
  public String clockRefusal() {
    return timestamps.refusal();
  }

  @Override
  public void write(
      TableMetadata table,
      byte[] mutation,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer) {
    write(table, mutation, level, WriteType.SIMPLE, deadlineNanos, answer);
  }

  private void write(
      TableMetadata table,
      byte[] bytes,
      ConsistencyLevel level,
      WriteType kind,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer) {
    if (bytes.length > local.maxMutationBytes()) {
      answer.failed(tooLarge(bytes));
      return;
    }
    Mutation mutation = Mutation.of(bytes);
    Replanning.start(
        ring,
        internode,
        deadlineNanos,
        answer,
        (metadata, planned) ->
            start(metadata, table, mutation, level, kind, deadlineNanos, planned));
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

  private void start(
      ClusterMetadata metadata,
      TableMetadata table,
      Mutation mutation,
      ConsistencyLevel level,
      WriteType kind,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer) {
    RequestQuorum quorum = ofWrite(metadata, table, mutation.token(), level);
    WriteCoordination.start(
        replicas,
        mutation,
        quorum,
        kind,
        deadlineNanos,
        causality == null ? answer : causality.noting(table, mutation.token(), quorum, answer));
  }

  private RequestQuorum ofWrite(
      ClusterMetadata metadata, TableMetadata table, long token, ConsistencyLevel level) {
    return causality == null
        ? RequestQuorum.ofWrite(metadata, table.keyspace(), token, level, datacenter)
        : causality.ofWrite(metadata, table, token, level);
  }

  @Override
  public void writeBatch(
      List<TableMutation> mutations,
      boolean logged,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer) {
    if (mutations.isEmpty()) {
      answer.succeeded(Done.DONE);
      return;
    }
    if (mutations.size() == 1) {
      // The mutation of one partition is atomic anyway.
      TableMutation only = mutations.getFirst();
      write(only.table(), only.mutation(), level, WriteType.BATCH, deadlineNanos, answer);
      return;
    }
    if (causality != null) {
      causality.reserve(mutations.size());
    }
    // Check all parts before sending the first, since "unavailable" means that nothing was done.
    for (TableMutation mutation : mutations) {
      if (mutation.mutation().length > local.maxMutationBytes()) {
        answer.failed(tooLarge(mutation.mutation()));
        return;
      }
      Optional<RequestFailure> unavailable = unavailable(mutation, level);
      if (unavailable.isPresent()) {
        answer.failed(unavailable.get());
        return;
      }
    }
    if (logged) {
      replicas.trace().logsBatch();
      batchLog.write(
          mutations.stream().map(TableMutation::mutation).toList(),
          ring.metadata().epoch(),
          level,
          deadlineNanos,
          answer,
          logAnswer -> {
            replicas.trace().loggedBatch(mutations.size());
            writeAll(mutations, level, WriteType.BATCH, deadlineNanos, logAnswer);
          });
    } else {
      writeAll(mutations, level, WriteType.UNLOGGED_BATCH, deadlineNanos, answer);
    }
  }

  @Override
  public void writeCounters(
      List<TableMutation> mutations,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer) {
    for (TableMutation mutation : mutations) {
      Optional<RequestFailure> unavailable = unavailable(mutation, level);
      if (unavailable.isPresent()) {
        answer.failed(unavailable.get());
        return;
      }
    }
    AllOf all = new AllOf(mutations.size(), WriteType.COUNTER, answer);
    for (TableMutation mutation : mutations) {
      if (mutation.isIncrement()) {
        increment(mutation, level, deadlineNanos, all);
      } else {
        write(mutation.table(), mutation.mutation(), level, WriteType.COUNTER, deadlineNanos, all);
      }
    }
  }

  private void increment(
      TableMutation mutation,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer) {
    Mutation increment = Mutation.of(mutation.mutation());
    Replanning.startOnce(
        ring,
        internode,
        deadlineNanos,
        answer,
        (metadata, planned) ->
            CounterCoordination.start(
                replicas,
                counterLeader,
                new ForwardedIncrement(
                    level, generation, increments.incrementAndGet(), new CounterUpdate(increment)),
                RequestQuorum.ofWrite(
                    metadata, mutation.table().keyspace(), increment.token(), level, datacenter),
                deadlineNanos,
                planned));
  }

  private Optional<RequestFailure> unavailable(TableMutation mutation, ConsistencyLevel level) {
    long token = Mutation.of(mutation.mutation()).token();
    return WriteCoordination.unavailable(
        replicas, ofWrite(ring.metadata(), mutation.table(), token, level));
  }

  private void writeAll(
      List<TableMutation> mutations,
      ConsistencyLevel level,
      WriteType kind,
      long deadlineNanos,
      Answer<Done, RequestFailure> answer) {
    AllOf all = new AllOf(mutations.size(), kind, answer);
    for (TableMutation mutation : mutations) {
      write(mutation.table(), mutation.mutation(), level, kind, deadlineNanos, all);
    }
  }

  /** Answers when all parts of a request have succeeded or the first has failed. */
  private static final class AllOf implements Answer<Done, RequestFailure> {
    private final Answer<Done, RequestFailure> answer;
    private final WriteType kind;
    private final boolean isSingle;
    private int open;

    AllOf(int count, WriteType kind, Answer<Done, RequestFailure> answer) {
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

  /**
   * Sends a mutation of an incomplete batch again. Replicas that are down get hints.
   *
   * @param epoch epoch of the metadata with which the batch was planned
   */
  public void replay(
      byte[] bytes, long epoch, long deadlineNanos, Answer<Done, RequestFailure> answer) {
    if (ring.metadata().epoch() < epoch) {
      // This node has restarted, or keeps the batch for another one. It may not know the table yet.
      answer.failed(RequestFailure.metadataUnavailable("this node does not know epoch " + epoch));
      return;
    }
    Mutation mutation = Mutation.of(bytes);
    Replanning.start(
        ring,
        internode,
        deadlineNanos,
        answer,
        (metadata, planned) -> {
          TableMetadata table = metadata.table(mutation.tableId());
          if (table == null || epoch < metadata.truncatedAt(table)) {
            planned.succeeded(Done.DONE); // the table was dropped or truncated meanwhile
            return;
          }
          WriteCoordination.start(
              replicas,
              mutation,
              RequestQuorum.ofReplay(
                  metadata,
                  table.keyspace(),
                  mutation.token(),
                  PurgeHorizon.epochOfReplay(metadata, epoch),
                  datacenter),
              WriteType.BATCH,
              deadlineNanos,
              planned);
        });
  }

  @Override
  public boolean answersAlone(TableMetadata table, long token, ConsistencyLevel level) {
    return RequestQuorum.isOfReader(
        ring.metadata(), table.keyspace(), token, level, hostId, datacenter);
  }

  @Override
  public void decide(
      UUID id,
      boolean isRepeatable,
      SerialStatement statement,
      ConsistencyLevel serialLevel,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<SerialStatement.Outcome, RequestFailure> answer) {
    serial.decide(
        replicas,
        id,
        isRepeatable,
        statement,
        token(statement.key()),
        serialLevel,
        level,
        deadlineNanos,
        answer);
  }

  public SerialService serial() {
    return serial;
  }

  /** Sets what plans the statements that other nodes forward. */
  public void decodeWith(SerialStatement.Decoder statements) {
    serial.decodeWith(statements);
  }

  @Override
  public void read(
      PartitionRead read,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<ReadResult, RequestFailure> answer) {
    if (level.isSerial()) {
      serial.read(replicas, read, level, deadlineNanos, new SerialRows(answer));
      return;
    }
    if (causality != null) {
      readCausally(causality, read, level, deadlineNanos, answer);
      return;
    }
    LocalRead own = answersAlone(read.table(), read.token(), level) ? new LocalRead() : null;
    if (own != null) {
      replicas.trace().readsAlone();
      replicas.readLocally(
          read,
          RequestQuorum.awaitedUpdates(
              ring.metadata(), read.table().keyspace(), read.token(), level),
          own);
      ReadResult result = own.result();
      if (result != null) {
        answer.succeeded(result);
        return;
      }
    }
    Replanning.start(
        ring,
        internode,
        deadlineNanos,
        answer,
        (metadata, planned) ->
            ReadCoordination.start(
                replicas,
                read,
                RequestQuorum.ofRead(
                    metadata, read.table().keyspace(), read.token(), level, datacenter),
                own,
                deadlineNanos,
                planned));
  }

  private void readCausally(
      CausalRequest client,
      PartitionRead read,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<ReadResult, RequestFailure> answer) {
    Replanning.start(
        ring,
        internode,
        deadlineNanos,
        answer,
        (metadata, planned) -> {
          RequestQuorum quorum = client.ofRead(metadata, read.table(), read.token(), level);
          ReadCoordination.start(
              replicas,
              read,
              quorum,
              null,
              deadlineNanos,
              client.noting(read.table(), read.token(), quorum, planned));
        });
  }

  /** Returns the rows of a SERIAL read. After a time-out the client may simply read again. */
  private record SerialRows(Answer<ReadResult, RequestFailure> answer)
      implements Answer<SerialStatement.Outcome, RequestFailure> {
    @Override
    public void succeeded(SerialStatement.Outcome outcome) {
      answer.succeeded(outcome.rows());
    }

    @Override
    public void failed(RequestFailure failure) {
      answer.failed(
          failure.details() instanceof ErrorDetails.WriteTimeout it
              ? RequestFailure.readTimeout(it.consistency(), it.received(), it.required(), false)
              : failure);
    }
  }

  @Override
  public void readRange(
      RangeRead read,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<RangeRows, RequestFailure> answer) {
    Replanning.start(
        ring,
        internode,
        deadlineNanos,
        answer,
        (metadata, planned) ->
            RangeCoordination.start(replicas, metadata, read, level, deadlineNanos, planned));
  }

  @Override
  public void readIndexed(
      RangeRead range,
      List<IndexCondition> conditions,
      ConsistencyLevel level,
      long deadlineNanos,
      Answer<RangeRows, RequestFailure> answer) {
    String keyspace = range.table().keyspace();
    IndexedRead.Requests requests =
        new IndexedRead.Requests() {
          @Override
          public void lookUp(IndexCommand command, Answer<Candidates, RequestFailure> found) {
            Replanning.start(
                ring,
                internode,
                deadlineNanos,
                found,
                (metadata, planned) ->
                    IndexLookup.start(
                        replicas, metadata, keyspace, command, level, deadlineNanos, planned));
          }

          @Override
          public void read(PartitionRead read, Answer<ReadResult, RequestFailure> rows) {
            RingCoordinator.this.read(read, level, deadlineNanos, rows);
          }
        };
    new IndexedRead(requests, replicas.memory(), range, conditions, answer).start();
  }

  @Override
  public boolean isBuilt(TableMetadata table, ColumnIndex index) {
    return local.engine().isIndexBuilt(table.id(), index.signature());
  }

  /**
   * Reads rows from all their replicas, which repairs the replicas.
   *
   * @param without replicas that are left out because they are down
   */
  public void repairRange(
      RangeRead read,
      Set<UUID> without,
      long deadlineNanos,
      Answer<RangeRows, RequestFailure> answer) {
    Replanning.start(
        ring,
        internode,
        deadlineNanos,
        answer,
        (metadata, planned) ->
            RangeCoordination.startRepair(
                replicas, metadata, read, without, deadlineNanos, planned));
  }

  @Override
  public void truncate(
      TableMetadata table, long deadlineNanos, Answer<Done, RequestFailure> answer) {
    new Truncation(environment.shards().currentOrFirst(), replicas, deadlineNanos, answer)
        .start(table);
  }

  @Override
  public void change(
      MetadataChange change, long deadlineNanos, Answer<ChangeOutcome, RequestFailure> answer) {
    ring.change(change, deadlineNanos, answer);
  }

  @Override
  public void awaitAdoption(long deadlineNanos, Answer<List<NodeInfo>, RequestFailure> answer) {
    Consumer<Adoption.Missing> ended =
        missing -> {
          if (missing.silent().isEmpty()) {
            answer.succeeded(missing.down());
          } else {
            answer.failed(
                RequestFailure.metadataUnknown(
                    "The change was made, but these nodes have not confirmed it in time: "
                        + Adoption.Missing.addresses(missing.silent())));
          }
        };
    new Adoption(environment.shards().currentOrFirst(), replicas, ended)
        .start(List.copyOf(ring.metadata().members()), deadlineNanos);
  }

  @Override
  public boolean isAlive(UUID node) {
    return node.equals(hostId) || liveness.test(node);
  }

  @Override
  public UUID localHostId() {
    return hostId;
  }

  @Override
  public void onMetadata(Consumer<ClusterMetadata> onNewer) {
    ring.onMetadata(onNewer);
  }

  /** Starts the repair of a table. Called on the shard that runs it. */
  public void repair(TableRepair.Scope scope, TableRepair.Listener listener) {
    new TableRepair(
            environment.clock(),
            environment.random(),
            environment.shards().currentOrFirst(),
            ring,
            repairs,
            this,
            scope,
            listener)
        .start();
  }

  /** Returns the number of reads whose replicas differed since the start. */
  public long digestMismatches() {
    return replicas.mismatches();
  }

  /** Returns the number of repairs that were sent to replicas since the start. */
  public long readRepairs() {
    return replicas.repairs();
  }

  /**
   * Begins new parts of all counters. Called when this node may have lost totals that others have.
   */
  public void beginCounterParts() {
    long wallSeconds = environment.clock().wallSeconds(); // generations are seconds, too
    counterGeneration.updateAndGet(last -> Math.max(last + 1, wallSeconds));
  }
}
