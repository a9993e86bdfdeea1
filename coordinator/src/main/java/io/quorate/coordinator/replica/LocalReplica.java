package io.quorate.coordinator.replica;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.Neighbours;
import io.quorate.coordinator.request.ScanReducer;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Shard;
import io.quorate.environment.ShardTurns;
import io.quorate.environment.Shards;
import io.quorate.environment.WorkloadId;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.ViewKeys;
import io.quorate.sstable.IndexCommand;
import io.quorate.sstable.RangeCommand;
import io.quorate.sstable.RangePage;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.WritePacer;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.index.Candidates;
import io.quorate.sstable.row.ApplyCallback;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.Purge;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.table.ReadFailure;
import io.quorate.sstable.table.WriteThrottle;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Access to the data of this node from any shard. A request for a partition is forwarded to the
 * shard that owns its token, and the answer returns to the calling shard. {@link #read} answers
 * before it returns if the calling shard owns the token and the rows are available at once, even if
 * earlier writes are still queued.
 */
public final class LocalReplica {
  /** Smaller answers are not counted against the memory budget, to save atomic operations. */
  public static final int LARGE_BYTES = 8 << 10;

  private static final int PAGE_BYTES = 1 << 20;
  private static final long RETRY_NANOS = 1_000_000;
  private static final ReplicaRefusal OUTDATED =
      new ReplicaRefusal("a new replica is still removing outdated rows; try again soon");

  private static final ReplicaRefusal NOT_CAUGHT_UP =
      new ReplicaRefusal("a new replica refuses old timestamps until it has caught up; retry");

  public static final ReplicaRefusal FAR_BEHIND =
      ReplicaRefusal.overloaded("its disk is far behind the writes to this table");

  private static final ReplicaRefusal TOO_MANY_LARGE_READS =
      ReplicaRefusal.overloaded("this partition gets too many large reads at once");

  private final Clock clock;
  private final Shards shards;
  private final MetadataRing ring;
  private final StorageEngine engine;
  private final MemoryBudget.Account memory;

  private final GainGuard guard;
  private final ReplicaHooks hooks = new ReplicaHooks();
  private final ScanReducer.Factory reducers;

  /** One for each shard, by index. */
  private final List<ReadTurns> turns;

  /**
   * @param memory accounts for rows that are in transit from the owning shard to the calling one
   */
  public LocalReplica(
      Clock clock,
      Shards shards,
      MetadataRing ring,
      StorageEngine engine,
      GainGuard guard,
      ScanReducer.Factory reducers,
      MemoryBudget.Account memory) {
    this.clock = clock;
    this.reducers = reducers;
    this.guard = guard;
    this.shards = shards;
    this.ring = ring;
    this.engine = engine;
    this.memory = memory;
    this.turns = shards.all().stream().map(ReadTurns::new).toList();
  }

  /** Must succeed before a write is discarded whose table was truncated or dropped. */
  public void noteGap(UUID table, long plannedEpoch, Callback<Done, ReplicaRefusal> answer) {
    Consumer<IOException> refuse =
        why -> answer.failed(new ReplicaRefusal("cannot write to an auto snapshot: " + why));
    engine.autoSnapshots().noteGap(table, plannedEpoch, Callback.of(answer::succeeded, refuse));
  }

  public StorageEngine engine() {
    return engine;
  }

  @Nullable TableMetadata table(UUID id) {
    return ring.metadata().table(id);
  }

  /** Returns whether this node refuses requests that were planned with the metadata of an epoch. */
  public boolean isFenced(UUID table, long epoch) {
    return epoch < ring.metadata().fence(table);
  }

  public Shards shards() {
    return shards;
  }

  public ReplicaHooks hooks() {
    return hooks;
  }

  public GainGuard guard() {
    return guard;
  }

  /** The memory for rows that this node has read and not yet sent. */
  public MemoryBudget.Account memory() {
    return memory;
  }

  /** Returns the size limit of a mutation on this node, in bytes. */
  public int maxMutationBytes() {
    return engine.maxMutationBytes();
  }

  /** Like {@link #apply}, for a mutation whose acknowledgement counts for a consistency level. */
  public void write(WriteRequest request, Callback<Long, ReplicaRefusal> answer) {
    write(request, shards.currentOrFirst(), answer);
  }

  /** The same, with the answer on a given shard. */
  void write(WriteRequest request, Shard caller, Callback<Long, ReplicaRefusal> answer) {
    if (guard.wouldLose(request.mutation())) {
      caller.execute(() -> answer.failed(NOT_CAUGHT_UP));
    } else if (isFarBehind(request.table(), request.writer())) {
      caller.execute(() -> answer.failed(FAR_BEHIND));
    } else {
      apply(
          request.mutation(),
          request.epoch(),
          request.writer(),
          caller,
          new Stored(this, request, answer));
    }
  }

  private record Stored(
      LocalReplica local, WriteRequest request, Callback<Long, ReplicaRefusal> answer)
      implements Callback<Done, ReplicaRefusal> {
    @Override
    public void succeeded(Done done) {
      answer.succeeded(local.waitNanos(request.table(), request.writer()));
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      answer.failed(refusal);
    }
  }

  private boolean isFarBehind(UUID table, WriteClass writer) {
    return switch (writer) {
      case URGENT -> false;
      case INTERACTIVE, BATCH -> engine.writePacer().refusesClient(table, writer.getsLeftovers());
      case BACKGROUND -> engine.writePacer().refusesBackground(table);
    };
  }

  /** See {@link WritePacer#waitNanos}. */
  public long waitNanos(UUID table, WriteClass writer) {
    return engine.writePacer().waitNanos(table, writer.getsLeftovers());
  }

  /** Applies a mutation to a table that only this node has. */
  public void apply(Mutation mutation, Callback<Done, ReplicaRefusal> answer) {
    apply(mutation, Long.MAX_VALUE, answer);
  }

  /**
   * @param epoch of the metadata with which the mutation was planned; if the table was truncated
   *     since, the mutation is refused
   */
  public void apply(Mutation mutation, long epoch, Callback<Done, ReplicaRefusal> answer) {
    apply(mutation, epoch, WriteClass.INTERACTIVE, answer);
  }

  /** Like the method above. The answer is late if the table is behind, but no error is. */
  public void apply(
      Mutation mutation, long epoch, WriteClass writer, Callback<Done, ReplicaRefusal> answer) {
    apply(mutation, epoch, writer, shards.currentOrFirst(), answer);
  }

  private void apply(
      Mutation mutation,
      long epoch,
      WriteClass writer,
      Shard caller,
      Callback<Done, ReplicaRefusal> last) {
    Callback<Done, ReplicaRefusal> answer =
        writer == WriteClass.BACKGROUND || engine.writePacer().isPacing()
            ? paced(mutation, writer, caller, last)
            : last;
    // Queued even if this is the calling shard: requests to other nodes are sent first.
    Shard owner = shards.owner(mutation.token());
    owner.execute(() ->
        applyOnOwner(
            mutation, epoch, SyncStart.AT_ONCE, caller, outcome -> applied(outcome, answer)));
  }

  private Callback<Done, ReplicaRefusal> paced(
      Mutation mutation, WriteClass writer, Shard caller, Callback<Done, ReplicaRefusal> answer) {
    long beganNanos = clock.nanos();
    long waitNanos =
        writer == WriteClass.BACKGROUND
            ? engine.writePacer().payBackground(mutation.tableId(), mutation.sizeBytes())
            : engine
                .writePacer()
                .pay(mutation.tableId(), mutation.sizeBytes(), writer == WriteClass.BATCH);
    if (writer == WriteClass.URGENT) {
      return answer;
    }
    return answer.onSuccess(done -> {
      long tookNanos = clock.nanos() - beganNanos;
      long leftNanos =
          writer == WriteClass.BACKGROUND
              ? Math.max(waitNanos - tookNanos, engine.pacer().afterOverlapping(beganNanos))
              : Math.min(waitNanos, WriteThrottle.LONGEST_NANOS) - tookNanos;
      // Coordinators must learn at once that they have to refuse. They hold their clients back.
      boolean isNews =
          writer.isOfClient()
              && waitNanos(mutation.tableId(), writer) > WriteThrottle.LONGEST_NANOS;
      if (leftNanos > 0 && !isNews) {
        caller.schedule(leftNanos, () -> answer.succeeded(done));
      } else {
        answer.succeeded(done);
      }
    });
  }

  /**
   * Passes a mutation to the storage engine. All mutations of this replica go through this method:
   * those of clients, hints, repairs, fetched rows and Paxos. So here they get their entries in the
   * change feed. Called on the shard that owns the token.
   *
   * @param epoch as for {@link #apply}; {@link Long#MAX_VALUE} for an internal table
   * @param caller the shard on which the callback runs, possibly before this method returns
   */
  public void applyOnOwner(
      Mutation mutation, long epoch, SyncStart start, Shard caller, ApplyCallback callback) {
    Mutation entries = hooks.recorder().entriesOf(mutation, maxMutationBytes() / 2);
    if (entries == null) {
      engine.apply(mutation, epoch, start, caller, callback);
    } else {
      engine.applyAtomically(List.of(mutation, entries), epoch, start, caller, callback);
    }
  }

  /**
   * Like the method above, for several mutations of which all or none are applied. They count for
   * the pace of their tables, but do not wait: Paxos holds locks. Its coordinator delays the
   * client.
   */
  public void applyOnOwner(
      List<Mutation> mutations, long epoch, SyncStart start, Shard caller, ApplyCallback callback) {
    // A record holds two of the largest mutations. The entries share half of what is left of it.
    int roomBytes = maxMutationBytes();
    for (Mutation mutation : mutations) {
      roomBytes -= mutation.sizeBytes() / 2;
      engine.writePacer().pay(mutation.tableId(), mutation.sizeBytes(), false);
    }
    List<Mutation> record = mutations;
    for (Mutation mutation : mutations) {
      Mutation entries = hooks.recorder().entriesOf(mutation, roomBytes / mutations.size());
      if (entries != null) {
        record = new ArrayList<>(record);
        record.add(entries);
      }
    }
    engine.applyAtomically(record, epoch, start, caller, callback);
  }

  private static void applied(ApplyOutcome outcome, Callback<Done, ReplicaRefusal> answer) {
    ReplicaRefusal refusal = refusal(outcome);
    if (refusal == null) {
      answer.succeeded(Done.DONE);
    } else {
      answer.failed(refusal);
    }
  }

  /** Returns null if the mutation was applied. */
  public static @Nullable ReplicaRefusal refusal(ApplyOutcome outcome) {
    return switch (outcome) {
      case ApplyOutcome.Applied _ -> null;
      case ApplyOutcome.UnknownTable(UUID id) -> new ReplicaRefusal("table " + id + " is unknown");
      case ApplyOutcome.Truncated it ->
          new ReplicaRefusal(
              ReplicaRefusal.Kind.STALE,
              "the table was truncated at epoch " + it.truncatedAt(),
              it.truncatedAt());
      case ApplyOutcome.TooLarge it ->
          new ReplicaRefusal(
              "a mutation of " + it.sizeBytes() + " bytes is larger than " + it.limitBytes());
      case ApplyOutcome.Overloaded it -> ReplicaRefusal.overloaded(it.reason());
      case ApplyOutcome.Unavailable it -> new ReplicaRefusal(it.reason());
    };
  }

  /** Reads the rows that the storage engine shows now. */
  public void read(ReadCommand command, Callback<ReadResult, ReplicaRefusal> answer) {
    read(command, AwaitedUpdates.SYNC, answer);
  }

  /** Reads the rows once they have the conditional updates that this node has accepted. */
  public void read(
      ReadCommand command, AwaitedUpdates updates, Callback<ReadResult, ReplicaRefusal> answer) {
    Shard owner = shards.owner(command.token());
    if (owner.isCurrent()) {
      readHere(command, updates, answer);
      return;
    }
    Shard caller = shards.currentOrFirst();
    Callback<ReadResult, ReplicaRefusal> back = new Back<>(caller, answer, ReadResult::sizeBytes);
    shards
        .turns(owner)
        .submit(
            shards.workload(),
            () -> runWithinBudget(owner, () -> readHere(command, updates, back)));
  }

  private void readHere(
      ReadCommand command, AwaitedUpdates updates, Callback<ReadResult, ReplicaRefusal> answer) {
    ReadBarrier barrier = hooks.barrier();
    if (updates.isNone() || barrier.isClear(command.token())) {
      readEngine(command, updates, answer);
      return;
    }
    long token = command.token();
    AwaitedRange range =
        new AwaitedRange(
            updates, command.tableId(), token, token, ChangeFilters.ofRows(command.limits()));
    Runnable read = () -> readEngine(command, updates, answer);
    if (updates.isSynced()) {
      barrier.await(range, answer, read);
    } else {
      barrier.awaitOutcomes(range, answer, read);
    }
  }

  private void readEngine(
      ReadCommand command, AwaitedUpdates updates, Callback<ReadResult, ReplicaRefusal> answer) {
    ReadTurns ofShard = turns.get(shards.owner(command.token()).index());
    if (ofShard.mustWait(command.token())) {
      ShardTurns here = shards.turns(shards.owner(command.token()));
      WorkloadId workload = here.current();
      Runnable again = () -> readEngine(command, updates, answer);
      if (!ofShard.await(command.token(), () -> here.execute(workload, again))) {
        answer.failed(TOO_MANY_LARGE_READS);
      }
      return;
    }
    Predicate<PartitionRows> isOutdated = guard.outdatedIn(command.tableId());
    Callback<ReadResult, ReplicaRefusal> guarded =
        isOutdated == null
            ? answer
            : refusingIf(
                rows ->
                    isOutdated.test(
                        new PartitionRows(command.token(), command.key(), rows.fragment())),
                answer);
    engine.read(
        hooks.barrier().withUnsynced(command, updates),
        new EngineAnswer(ofShard, command.token(), guarded));
  }

  private static <T> Callback<T, ReplicaRefusal> refusingIf(
      Predicate<T> isOutdated, Callback<T, ReplicaRefusal> answer) {
    return answer.onSuccess(rows -> {
      if (isOutdated.test(rows)) {
        answer.failed(OUTDATED);
      } else {
        answer.succeeded(rows);
      }
    });
  }

  private record EngineAnswer(
      ReadTurns turns, long token, Callback<ReadResult, ReplicaRefusal> answer)
      implements Callback<ReadResult, ReadFailure> {
    @Override
    public void succeeded(ReadResult result) {
      turns.served(token, result.sizeBytes());
      answer.succeeded(result);
    }

    @Override
    public void failed(ReadFailure failure) {
      answer.failed(refusal(failure));
    }
  }

  static ReplicaRefusal refusal(ReadFailure failure) {
    boolean isOverload = failure.reason() == ReadFailure.Reason.OVERLOADED;
    return new ReplicaRefusal(
        isOverload ? ReplicaRefusal.Kind.OVERLOADED : ReplicaRefusal.Kind.FAILED,
        failure.message());
  }

  /**
   * Runs a read on the current shard, {@code owner}. A shard may execute hundreds of reads before
   * the calling shards process their results, so reads are delayed while too many bytes are in
   * transit.
   */
  void runWithinBudget(Shard owner, Runnable read) {
    if (memory.isFull()) {
      WorkloadId workload = shards.workload();
      owner.schedule(
          RETRY_NANOS,
          () -> shards.turns(owner).execute(workload, () -> runWithinBudget(owner, read)));
    } else {
      read.run();
    }
  }

  /** Returns rows to the calling shard, and accounts for large ones while they are in transit. */
  private final class Back<T> implements Callback<T, ReplicaRefusal> {
    private final WorkloadId workload = shards.workload();
    private final Shard caller;
    private final Callback<T, ReplicaRefusal> answer;
    private final ToLongFunction<T> sizeBytes;

    Back(Shard caller, Callback<T, ReplicaRefusal> answer, ToLongFunction<T> sizeBytes) {
      this.caller = caller;
      this.answer = answer;
      this.sizeBytes = sizeBytes;
    }

    @Override
    public void succeeded(T rows) {
      long bytes = sizeBytes.applyAsLong(rows);
      if (bytes < LARGE_BYTES) {
        caller.execute(() -> take(rows));
        return;
      }
      memory.change(bytes);
      caller.execute(() -> {
        memory.change(-bytes);
        take(rows);
      });
    }

    /** Does not wait for a turn, because all workloads share the memory of rows in transit. */
    private void take(T rows) {
      shards.turns(caller).run(workload, () -> answer.succeeded(rows));
    }

    @Override
    public void failed(ReplicaRefusal refusal) {
      caller.execute(() -> answer.failed(refusal));
    }
  }

  /**
   * Creates the command for a range read.
   *
   * @param limits for each partition
   * @param rowLimit for all partitions together
   */
  public static RangeCommand rangeCommand(
      UUID table, RangePosition from, long lastToken, ReadLimits limits, int rowLimit) {
    return rangeCommand(table, from, lastToken, limits, rowLimit, Long.MIN_VALUE);
  }

  /**
   * @param sinceMicros least timestamp of the wanted data
   */
  static RangeCommand rangeCommand(
      UUID table,
      RangePosition from,
      long lastToken,
      ReadLimits limits,
      int rowLimit,
      long sinceMicros) {
    return new RangeCommand(
        table,
        from,
        lastToken,
        Reconciliation.withLiveRows(limits, rowLimit),
        limits.liveRows(),
        PAGE_BYTES,
        Purge.olderThan(sinceMicros));
  }

  /** Reads the next page of a table that only this node has, with all earlier writes. */
  public void readInternal(
      InternalTable table,
      RangePosition from,
      int rows,
      Callback<RangeRows, ReplicaRefusal> answer) {
    ReadLimits all = ReadLimits.all(clock.wallSeconds());
    RangeCommand page = rangeCommand(table.id(), from, Long.MAX_VALUE, all, rows);
    Shard caller = shards.currentOrFirst();
    engine.afterEarlierWrites(() -> caller.execute(() -> readRange(page, answer)));
  }

  /** Reads partitions of any part of the ring as they are now. */
  public void readRange(RangeCommand command, Callback<RangeRows, ReplicaRefusal> answer) {
    readRange(command, AwaitedUpdates.NONE, answer);
  }

  /**
   * Reads partitions of any part of the ring, once they have the conditional updates that this node
   * has accepted.
   */
  public void readRange(
      RangeCommand command, AwaitedUpdates updates, Callback<RangeRows, ReplicaRefusal> answer) {
    Callback<RangeRows, ReplicaRefusal> back =
        new Back<>(shards.currentOrFirst(), answer, RangeRows::sizeBytes);
    Predicate<PartitionRows> isOutdated = guard.outdatedIn(command.tableId());
    if (isOutdated != null) {
      back = refusingIf(rows -> rows.partitions().stream().anyMatch(isOutdated), back);
    }
    new RangeWalk(command, updates, back).read();
  }

  /** Like {@link #readRange}, but the rows are reduced and digested while they are read. */
  void scan(ScanRequest request, Callback<ScanAnswer, ReplicaRefusal> answer) {
    TableMetadata table = table(request.table());
    if (table == null) {
      answer.failed(new ReplicaRefusal("table " + request.table() + " is unknown"));
      return;
    }
    RangeCommand command = request.range().command();
    byte[] reduction = request.reduction();
    ScanReducer reducer =
        reduction == null ? null : reducers.open(table, reduction, command.limits().nowSeconds());
    ReplicaScan scan = new ReplicaScan(request, reducer, guard.outdatedIn(table.id()));
    Callback<ScanAnswer, ReplicaRefusal> back =
        refusingIf(
            rows -> scan.hasOutdatedRows(),
            new Back<>(shards.currentOrFirst(), answer, ScanAnswer::sizeBytes));
    new RangeWalk(
            command.mappedBy(scan), request.range().updates(), back.from(rows -> scan.answer(rows)))
        .read();
  }

  /**
   * Searches a secondary index in any part of the ring, once the rows have the conditional updates
   * that this node has accepted.
   */
  void search(IndexRequest request, Callback<Candidates, ReplicaRefusal> answer) {
    Callback<Candidates, ReplicaRefusal> back =
        new Back<>(shards.currentOrFirst(), answer, found -> 0);
    IndexCommand command = request.command();
    TableMetadata table = table(command.tableId());
    awaitUpdates(
        new AwaitedRange(
            request.updates(),
            command.tableId(),
            command.from().token(),
            command.lastToken(),
            change -> table == null || mayAddCandidate(table, command, change)),
        back,
        () ->
            engine.search(
                command, Callback.of(back::succeeded, failure -> back.failed(refusal(failure)))));
  }

  /** Searches a vector index in any part of the ring. */
  void search(
      VectorRequest request, long deadlineNanos, Callback<Neighbours, ReplicaRefusal> answer) {
    new ReplicaSearch(this, clock, shards.currentOrFirst(), request, deadlineNanos, answer).start();
  }

  private static boolean mayAddCandidate(
      TableMetadata table, IndexCommand search, Mutation change) {
    Predicate<byte[]> isWanted = term -> search.terms().contains(term, 0, term.length);
    return ColumnIndex.of(table).stream()
        .filter(index -> index.signature().equals(search.signature()))
        .findFirst()
        .map(index -> ChangeFilters.ofTerms(index, isWanted).test(change))
        .orElse(true);
  }

  /**
   * Runs a read in a task of the calling shard, once all shards have applied the conditional
   * updates that they have accepted in a range.
   *
   * @param answer gets a refusal on the calling shard if that takes too long
   */
  void awaitUpdates(AwaitedRange range, Callback<?, ReplicaRefusal> answer, Runnable read) {
    Shard caller = shards.currentOrFirst();
    WorkloadId workload = shards.workload();
    shards.<Done, ReplicaRefusal>askEach(
        unclearShards(range),
        (_, passed) -> hooks.barrier().await(range, passed, () -> passed.succeeded(Done.DONE)),
        answer.onSuccess(_ -> shards.turns(caller).submit(workload, read)));
  }

  private List<Shard> unclearShards(AwaitedRange range) {
    return range.updates().isNone()
        ? List.of()
        : hooks.barrier().unclearShards(range.firstToken(), range.lastToken());
  }

  /**
   * Reads the first rows of a range of a view, once they have the conditional updates that this
   * node has accepted.
   */
  public void readView(
      ViewKeys keys,
      ViewRequest request,
      long deadlineNanos,
      Callback<ViewAnswer, ReplicaRefusal> answer) {
    // All shards take part anyway. Another one leads, so that one connection can use two cores.
    Shard caller = shards.currentOrFirst();
    Shard walker = shards.get((caller.index() + 1) % shards.count());
    Callback<ViewAnswer, ReplicaRefusal> back = new Back<>(caller, answer, ViewAnswer::sizeBytes);
    shards
        .turns(walker)
        .submit(
            shards.workload(),
            new ViewWalk(this, walker, keys, request, deadlineNanos, back)::start);
  }

  /** One range read. It has two steps if a row is blocked. Owned by the calling shard. */
  private final class RangeWalk implements Callback<RangePage, ReadFailure> {
    private final WorkloadId workload = shards.workload();
    private final RangeCommand whole;
    private final AwaitedUpdates updates;
    private final Callback<RangeRows, ReplicaRefusal> answer;
    private final List<PartitionRows> found = new ArrayList<>();
    private int rowsLeft;
    private RangePosition from;

    /** The last token of the present step. */
    private long end;

    RangeWalk(
        RangeCommand whole, AwaitedUpdates updates, Callback<RangeRows, ReplicaRefusal> answer) {
      this.whole = whole;
      this.updates = updates;
      this.rowsLeft = whole.limits().liveRows();
      this.answer = answer;
      this.from = whole.from();
    }

    /** The rows before a blocked one are read first, because they may fill the page. */
    void read() {
      AwaitedRange all = awaited(whole.endToken());
      shards.<Long, ReplicaRefusal>askEach(
          unclearShards(all),
          (_, last) -> last.succeeded(hooks.barrier().endBeforeBlocked(all)),
          answer.onSuccess(ends -> readUpTo(ends.stream().reduce(whole.endToken(), Math::min))));
    }

    private void readUpTo(long lastToken) {
      end = lastToken;
      Shard here = shards.currentOrFirst();
      awaitUpdates(
          awaited(end),
          answer,
          () -> shards.turns(here).run(workload, () -> runWithinBudget(here, this::readPage)));
    }

    private AwaitedRange awaited(long lastToken) {
      return new AwaitedRange(
          updates, whole.tableId(), from.token(), lastToken, ChangeFilters.ofRows(whole.limits()));
    }

    private void readPage() {
      ReadLimits limits = Reconciliation.withLiveRows(whole.limits(), rowsLeft);
      engine.readRange(whole.within(from, end, limits), this);
    }

    @Override
    public void failed(ReadFailure failure) {
      answer.failed(refusal(failure));
    }

    @Override
    public void succeeded(RangePage page) {
      found.addAll(page.partitions());
      rowsLeft -= page.liveRows();
      RangePosition resume = page.resume();
      if (resume != null || end >= whole.endToken()) {
        answer.succeeded(new RangeRows(found, resume));
      } else if (rowsLeft <= 0) {
        answer.succeeded(new RangeRows(found, RangePosition.startOf(end + 1)));
      } else {
        from = RangePosition.startOf(end + 1);
        readUpTo(whole.endToken());
      }
    }
  }
}
