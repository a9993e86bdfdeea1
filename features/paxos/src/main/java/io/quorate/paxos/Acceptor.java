package io.quorate.paxos;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.MemoryHold;
import io.quorate.coordinator.replica.RegisterStore;
import io.quorate.coordinator.replica.WriteCopies;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.coordinator.request.StatementOutcome;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.Environment;
import io.quorate.environment.Invariant;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.paxos.PaxosRequest.Evidence;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.paxos.lock.HeldIntent;
import io.quorate.paxos.lock.Intent;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.StorageEngine;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.row.ApplyCallback;
import io.quorate.sstable.row.ApplyOutcome;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This node as a Paxos acceptor. Answers the requests of proposers from the partition's {@link
 * PaxosRegister}, and stores what has changed before it answers.
 *
 * <ul>
 *   <li><b>prepare</b>: follows the new ballot, unless it follows a later one.
 *   <li><b>read</b>: returns rows, if it follows the ballot and has the predecessor.
 *   <li><b>check</b>: compares rows, if it follows the ballot and has the predecessor.
 *   <li><b>accept</b>: stores the proposal, if it follows the ballot, has the predecessor, and has
 *       the rows that the proposer has used.
 *   <li><b>commit</b>: applies the proposal to the rows, then notes it in the register.
 *   <li><b>peek</b>: compares rows, and reports its ballot, if no update is under way.
 *   <li><b>forget</b>: deletes the register, after all replicas have applied the last proposal.
 * </ul>
 *
 * <p>A replica that has accepted the predecessor, but does not know yet that it was chosen, applies
 * it first: a proposer names only chosen proposals as predecessors. If a commit ends an open
 * proposal whose outcome stays unknown, the replica records this ({@link SkippedProposals}).
 *
 * <p>A commit from before the purge horizon changes only the register, unless it ends the open
 * proposal (rule R18 in docs/internals/paxos.md).
 *
 * <p>Requests arrive on any shard. The shard that owns the partition answers them one after the
 * other, from the registers in memory ({@link HeldRegisters}).
 */
public final class Acceptor implements RegisterStore {

  private final Clock clock;
  private final Shards shards;
  private final MetadataRing ring;
  private final AtomicBoolean hasAppliedLate = new AtomicBoolean();
  private final LocalReplica local;
  private final StorageEngine engine;
  private final Replicas replicas;
  private final List<OfShard> parts = new ArrayList<>();
  private final RegisterFloor floor;
  private final Proposing proposing;
  private final Backoff backoff;

  /** This node as a proposer. Called on the shard that owns the partition. */
  interface Proposing extends OpenProposals.Settler {
    /** Returns null if this node has not proposed in a partition lately. */
    @Nullable PaxosQueue queueOf(Partition partition);

    /** Begins the recovery of an old intent or commit record. */
    void recover(Partition partition, HeldIntent old);
  }

  Acceptor(Environment environment, Replicas replicas, PaxosBarrier barrier, Proposing proposing) {
    this.replicas = replicas;
    this.clock = replicas.clock();
    this.shards = environment.shards();
    this.ring = replicas.ring();
    this.local = replicas.local();
    this.engine = local.engine();
    this.proposing = proposing;
    this.floor = new RegisterFloor(clock, shards, local);
    this.backoff = Backoff.afterFailure(environment.random());
    shards.all().forEach(shard -> parts.add(new OfShard(shard, barrier)));
  }

  /**
   * Returns whether this node may decide on a partition. A new owner must wait until all nodes know
   * of it, because they could delete registers without asking it. It must also have removed the
   * registers of an earlier ownership. A node that a pause or a change of ownership has left out
   * does not decide either.
   */
  private boolean takesPart(Partition partition) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata table = metadata.table(partition.table());
    UUID hostId = replicas.localHostId();
    return (table == null
            || (metadata.placement().isKnownReplica(hostId, table.keyspace(), partition.token())
                && !metadata.isAbsentFromPause(hostId, table.id())))
        && !local.guard().mayHaveOutdatedRegisters(partition.table(), partition.token());
  }

  /**
   * Returns whether the intents and the open proposal of a register concern this node. A former
   * owner ignores them, and so does a replica outside the data centre that decides: they may never
   * learn of their end.
   */
  private boolean isConcerned(Partition partition, PaxosRegister register) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata table = metadata.table(partition.table());
    long token = partition.token();
    boolean isOwner =
        table != null
            && metadata.placement().ownsAll(replicas.localHostId(), table.keyspace(), token, token);
    return partition.isDecidedIn(replicas.localDatacenter())
        && (isOwner || metadata.epoch() < register.epoch());
  }

  private boolean hasOtherReplicas(Partition partition) {
    ClusterMetadata metadata = ring.metadata();
    TableMetadata table = metadata.table(partition.table());
    return table != null && metadata.replicas(table.keyspace(), partition.token()).size() > 1;
  }

  private boolean proposerIs(Partition partition, Predicate<PaxosQueue> state) {
    PaxosQueue queue = proposing.queueOf(partition);
    return queue != null && state.test(queue);
  }

  private OfShard ownerOf(long token) {
    return parts.get(shards.owner(token).index());
  }

  /**
   * {@inheritDoc}
   *
   * <p>The committed proposal of each register is applied to the rows first. The sender may be the
   * only replica that has applied it, and may die before it sends its rows. No proposer would then
   * send the proposal to this node, because the register says that it is applied. Earlier proposals
   * are in the rows of a majority.
   */
  @Override
  public void applyFetched(
      PartitionRows fetched, ClusterMetadata metadata, Callback<Done, ReplicaRefusal> answer) {
    Callback<Done, ReplicaRefusal> back = answer.on(shards.currentOrFirst());
    Mutation whole =
        Mutation.of(
            InternalTable.REGISTERS.id(), fetched.token(), fetched.key(), fetched.fragment());
    List<Write> writes = committedUpdates(fetched, metadata);
    // A register has up to two proposals, each of which can be nearly as large as a mutation.
    writes.addAll(split(whole, Long.MAX_VALUE));
    applyAll(
        writes.iterator(),
        answer.onSuccess(done -> shards.owner(fetched.token()).execute(() -> use(fetched, back))));
  }

  /** A mutation, and the epoch with which it was planned. */
  private record Write(Mutation mutation, long epoch) {}

  /**
   * Returns the updates of the committed proposals in some registers. An update is left out if it
   * is so old that a later deletion may have been purged.
   */
  private List<Write> committedUpdates(PartitionRows registers, ClusterMetadata metadata) {
    List<Write> updates = new ArrayList<>();
    for (PaxosRegister register : RegisterRows.registers(registers.fragment()).values()) {
      Proposal committed = register.committed();
      if (committed == null || committed.isEmpty()) {
        continue;
      }
      Mutation update = Mutation.of(committed.mutation());
      TableMetadata table = metadata.table(update.tableId());
      if (table != null
          && committed.epoch() >= metadata.truncatedAt(table)
          && WriteCopies.fate(
                  metadata, table, update, committed.epoch(), WriteCopies.Kind.REGISTER, clock)
              == WriteCopies.Fate.APPLY) {
        updates.addAll(split(update, committed.epoch()));
      }
    }
    return updates;
  }

  /** Returns whether the update of a chosen proposal has reached the replicas by repair. */
  private boolean isSpread(Proposal chosen) {
    ClusterMetadata metadata = ring.metadata();
    Mutation update = Mutation.of(chosen.mutation());
    TableMetadata table = metadata.table(update.tableId());
    return table != null && WriteCopies.isBelowHorizon(metadata, table, update, chosen.epoch());
  }

  private List<Write> split(Mutation mutation, long epoch) {
    return mutation.split(local.maxMutationBytes()).stream()
        .map(part -> new Write(part, epoch))
        .toList();
  }

  private void applyAll(Iterator<Write> left, Callback<Done, ReplicaRefusal> answer) {
    Write next = left.next();
    local.apply(
        next.mutation(),
        next.epoch(),
        left.hasNext() ? answer.onSuccess(done -> applyAll(left, answer)) : answer);
  }

  private void use(PartitionRows fetched, Callback<Done, ReplicaRefusal> answer) {
    long token = fetched.token();
    if (token == RegisterFloor.PARTITION.token()) {
      floor.reload(() -> parts.forEach(part -> part.shard.execute(part.registers::forgetAll)));
    }
    OfShard owner = ownerOf(token);
    owner.registers.forget(token);
    if (isDamaged(token) || isDamaged(RegisterFloor.PARTITION.token())) {
      answer.succeeded(Done.DONE); // the registers cannot be read before all are restored
    } else {
      Set<RegisterRows.Key> keys = RegisterRows.registers(fetched.fragment()).keySet();
      owner.inspect(keys.stream().map(key -> key.in(fetched)).toList(), answer);
    }
  }

  private boolean isDamaged(long token) {
    return engine.repairState().isDamaged(InternalTable.REGISTERS.id(), token);
  }

  @Override
  public List<Slice> slicesOf(List<UUID> tables) {
    return RegisterRows.ofTables(tables);
  }

  @Override
  public long floorToken() {
    return RegisterFloor.PARTITION.token();
  }

  @Override
  public List<Slice> floorSlices() {
    return List.of(RegisterRows.ofTable(RegisterRows.FLOOR_TABLE));
  }

  /** Acts as a restart does. Afterwards, requests for damaged registers are refused. */
  @Override
  public void forgetRegisters(Runnable done) {
    floor.forget(() -> shards.onEach(this::forgetOn, done));
  }

  private void forgetOn(Shard shard) {
    OfShard part = parts.get(shard.index());
    part.registers.forgetAll();
    part.open.abandonAll(each -> !takesPart(each));
  }

  /**
   * Reads rows of this node for its own proposer, as they are after the predecessor. The rows are
   * perhaps not synced yet, so they must be compared with those of other replicas before anybody
   * sees them. Called on the shard that owns the partition.
   *
   * @param predecessor the latest proposal that is known to be chosen; null if there is none
   */
  void readOwn(
      Partition partition,
      long epoch,
      @Nullable Proposal predecessor,
      ReadLimits rows,
      List<UUID> statements,
      Callback<PaxosReply, ReplicaRefusal> answer) {
    OfShard owner = ownerOf(partition.token());
    owner.new Call(partition, epoch, answer).readOwn(predecessor, rows, statements);
  }

  /**
   * Looks whether a partition has an open proposal. Called on any shard.
   *
   * @param answer told on the shard that owns the partition
   */
  void inspect(Partition partition, Callback<Done, ReplicaRefusal> answer) {
    OfShard owner = ownerOf(partition.token());
    owner.shard.execute(() -> owner.inspect(List.of(partition), answer));
  }

  /** Tells that a partition has skipped a proposal before the restart. Called on any shard. */
  void skippedBefore(Partition partition) {
    OfShard owner = ownerOf(partition.token());
    owner.shard.execute(() -> owner.open.skipped(partition));
  }

  /** Refuses reads that have to wait for {@link #allNoted}. Called on any shard. */
  void refuseEarlyReads(ReplicaRefusal refusal) {
    parts.forEach(part -> part.shard.execute(() -> part.open.refuseEarlyReads(refusal)));
  }

  /** Tells that all open proposals on the disk were looked at. Called on any shard. */
  void allNoted() {
    parts.forEach(part -> part.shard.execute(part.open::allNoted));
  }

  /** Lists the intents of a shard, once those on the disk are known. Called on that shard. */
  void intents(Shard shard, Callback<List<HeldIntent>, ReplicaRefusal> answer) {
    OfShard part = parts.get(shard.index());
    part.open.whenNoted(answer, () -> answer.succeeded(part.intents.all()));
  }

  /**
   * Returns whether this replica has applied an open proposal from before the last closed repair
   * round, since the last call. The next round does not wait for the hints of its commit.
   */
  boolean takeLateCommit() {
    return hasAppliedLate.getAndSet(false);
  }

  /** Like {@link #intents}, for the partitions with an open update from before an epoch. */
  void openBefore(long epoch, Shard shard, Callback<List<Partition>, ReplicaRefusal> answer) {
    OpenProposals open = parts.get(shard.index()).open;
    open.whenNoted(answer, () -> answer.succeeded(open.before(epoch)));
  }

  /**
   * Deletes a register that no proposer needs. Called on any shard.
   *
   * @param isUnused asked again just before the deletion, on the shard that owns the partition
   */
  void drop(Partition partition, BooleanSupplier isUnused) {
    OfShard owner = ownerOf(partition.token());
    // After a failure, the next sweep tries again.
    OfShard.Call call = owner.new Call(partition, Long.MAX_VALUE, Callback.ended(() -> {}));
    owner.shard.execute(
        () -> call.use(register -> call.delete(register, _ -> isUnused.getAsBoolean())));
  }

  /**
   * Returns the register of a partition if it is in memory, and has a promise above the floor;
   * otherwise null. Called on the shard that owns the partition.
   */
  @Nullable PaxosRegister recentRegister(Partition partition) {
    PaxosRegister held = ownerOf(partition.token()).registers.find(partition);
    return held == null || floor.covers(held.promised()) ? null : held;
  }

  /**
   * Answers a request on the calling shard.
   *
   * @param epoch of the metadata with which the request was planned
   */
  void handle(PaxosRequest request, long epoch, Callback<PaxosReply, ReplicaRefusal> answer) {
    if (!request.isOfChosen() && !takesPart(request.partition())) {
      answer.failed(
          new ReplicaRefusal(
              "this node cannot serve conditional updates of these rows until it has caught"
                  + " up; try again"));
      return;
    }
    OfShard owner = ownerOf(request.partition().token());
    if (owner.shard.isCurrent()) {
      owner.new Call(request.partition(), epoch, answer).handle(request);
      return;
    }
    Callback<PaxosReply, ReplicaRefusal> back = answer.on(shards.currentOrFirst());
    owner.shard.execute(() -> owner.new Call(request.partition(), epoch, back).handle(request));
  }

  /** The partitions of one shard, to which they belong. */
  private final class OfShard implements OpenProposals.Settler {
    private final Shard shard;
    private final HeldRegisters registers;
    private final OpenProposals open;
    private final UnsyncedRecords unsynced;
    private final HeldIntents intents;
    private boolean isInDoubt;

    OfShard(Shard shard, PaxosBarrier barrier) {
      this.shard = shard;
      this.registers = new HeldRegisters(shard::scaled, this::load);
      this.open = barrier.of(shard);
      this.unsynced = barrier.unsyncedOf(shard);
      this.intents = new HeldIntents(clock, shard, this::recover, this::isAwaited);
    }

    /** Returns whether a read, this proposer or a pause waits for the intents of a partition. */
    private boolean isAwaited(Partition partition) {
      return open.isAwaited(partition)
          || proposerIs(partition, PaxosQueue::hasWaiting)
          || ring.metadata().pausesTransactions(partition.table());
    }

    private void note(Partition partition, PaxosRegister register) {
      List<Intent> list = register.intents();
      if (!list.isEmpty() && !isConcerned(partition, register)) {
        list = List.of();
        open.abandon(partition);
      }
      intents.note(partition, list);
      // A fetch can bring an open proposal of another data centre. This node cannot settle it.
      boolean canSettle = partition.isDecidedIn(replicas.localDatacenter());
      open.note(partition, canSettle ? register : PaxosRegister.EMPTY, list, this);
    }

    private void recover(Partition partition) {
      // This node may have lost the partition since its intents were noted.
      Runnable recover =
          () -> intents.old(partition).forEach(old -> proposing.recover(partition, old));
      inspect(List.of(partition), Callback.ended(recover));
    }

    @Override
    public long roundNanos(Partition partition) {
      return proposing.roundNanos(partition);
    }

    @Override
    public void settle(Partition partition) {
      // The register may have been restored from other replicas since the proposal was noted.
      Callback<Done, ReplicaRefusal> settle = Callback.ended(() -> proposing.settle(partition));
      registers.use(
          partition,
          settle,
          register -> {
            if (isConcerned(partition, register)) {
              note(partition, register);
              settle.succeeded(Done.DONE);
            } else { // no proposer tells this node the outcome, so it would ask for ever
              open.abandon(partition);
              note(partition, PaxosRegister.EMPTY);
            }
          });
    }

    /**
     * Gives a register. An update that is undecided when its table is sealed never reaches the
     * rows, although a client may be told "applied". So the auto snapshot first notes the gap.
     */
    private void useRegister(
        Partition partition, Callback<?, ReplicaRefusal> answer, Consumer<PaxosRegister> then) {
      UUID table = partition.table();
      registers.use(
          partition,
          answer,
          register -> {
            long planned = register.isSettled() ? Long.MAX_VALUE : register.undecidedEpoch();
            if (engine.autoSnapshots().wouldLack(table, planned)
                && (planned < engine.sealedAt(table) || ring.metadata().table(table) == null)) {
              local.noteGap(
                  table, planned, answer.onSuccess(_ -> useRegister(partition, answer, then)));
            } else {
              then.accept(register);
            }
          });
    }

    /** Looks whether partitions have open proposals. */
    void inspect(List<Partition> partitions, Callback<Done, ReplicaRefusal> answer) {
      if (partitions.isEmpty()) {
        answer.succeeded(Done.DONE);
        return;
      }
      Partition next = partitions.getFirst();
      useRegister(
          next,
          answer,
          register -> {
            note(next, register);
            if (partitions.size() == 1) {
              answer.succeeded(Done.DONE);
            } else { // in a new task, because a key may have registers in thousands of tables
              shard.execute(() -> inspect(partitions.subList(1, partitions.size()), answer));
            }
          });
    }

    /** One request to the register of a partition. A step that fails answers the request. */
    private final class Call {
      private final Partition partition;
      private final long epoch;
      private final Callback<PaxosReply, ReplicaRefusal> answer;

      Call(Partition partition, long epoch, Callback<PaxosReply, ReplicaRefusal> answer) {
        this.partition = partition;
        this.epoch = epoch;
        this.answer = answer;
      }

      private void use(Consumer<PaxosRegister> then) {
        useRegister(partition, answer, then);
      }

      void handle(PaxosRequest request) {
        use(register -> {
          if (shedsLoad(request, register)) {
            answer.failed(LocalReplica.FAR_BEHIND);
            return;
          }
          switch (request) {
            case PaxosRequest.Prepare prepare -> prepare(register, prepare);
            case PaxosRequest.Read read -> read(register, read);
            case PaxosRequest.Check check -> check(register, check);
            case PaxosRequest.Accept accept -> accept(register, accept);
            case PaxosRequest.Commit commit -> commit(register, commit);
            case PaxosRequest.Chosen chosen -> chosen(register, chosen);
            case PaxosRequest.Peek peek -> peek(register, peek);
            case PaxosRequest.Forget forget -> forget(register, forget);
          }
        });
      }

      /** A replica that is far behind takes no new update, but ends those for which reads wait. */
      private boolean shedsLoad(PaxosRequest request, PaxosRegister register) {
        return (request instanceof PaxosRequest.Accept || request instanceof PaxosRequest.Commit)
            && (unsynced.isFull(partition)
                || engine
                    .writePacer()
                    .refusesEither(partition.table(), InternalTable.REGISTERS.id()))
            && register.isSettled();
      }

      /** See {@link Acceptor#readOwn}. */
      void readOwn(@Nullable Proposal predecessor, ReadLimits rows, List<UUID> statements) {
        use(register -> {
          if (predecessor == null || !register.isNew(predecessor) || apply(register, predecessor)) {
            rows(rows, statements, answer::succeeded);
          }
        });
      }

      // ---- the requests

      private void prepare(PaxosRegister register, PaxosRequest.Prepare prepare) {
        if (!register.mayPromise(prepare.ballot())
            || (prepare.isPolite() && proposerIs(partition, PaxosQueue::isAtWork))) {
          answer.succeeded(new PaxosReply.Higher(register.promised()));
          return;
        }
        PaxosReply.Promised promised =
            new PaxosReply.Promised(register.open(), register.committed());
        store(register, register.withPromised(prepare.ballot()), promised);
      }

      private void read(PaxosRegister register, PaxosRequest.Read read) {
        if (isReady(register, read.ballot(), read.predecessor())) {
          rows(read.rows(), read.statements(), found -> confirmRows(read, found));
        }
      }

      private void confirmRows(PaxosRequest.Read read, PaxosReply.Rows found) {
        MemoryHold held = new MemoryHold(local.memory());
        if (!held.takeUnlessFull(found.rowBytes())) {
          answer.failed(new ReplicaRefusal("there is no memory for the rows now"));
          return;
        }
        new Call(partition, epoch, answer.runningFirst(held::release))
            .confirm(read.ballot(), found);
      }

      private void check(PaxosRegister register, PaxosRequest.Check check) {
        if (isReady(register, check.ballot(), check.predecessor())) {
          compare(check.evidence(), () -> confirm(check.ballot(), new PaxosReply.Accepted()));
        }
      }

      /**
       * Sends a reply that rests on the rows of this replica, if it still follows the ballot: the
       * rows may have come from the disk, and another ballot may have begun meanwhile.
       */
      private void confirm(Ballot ballot, PaxosReply reply) {
        use(register -> {
          if (register.follows(ballot)) {
            // Nobody may see rows that a power loss would take back.
            replyWhenSynced(SyncStart.AT_ONCE, reply);
          } else {
            answer.succeeded(new PaxosReply.Higher(register.promised()));
          }
        });
      }

      private void accept(PaxosRegister register, PaxosRequest.Accept accept) {
        ProposalNumber number = accept.proposal().number();
        if (number.equals(register.acceptedNumber())) {
          note(partition, register); // the register may have been restored from another replica
          replyWhenSynced(SyncStart.AT_ONCE, new PaxosReply.Accepted());
        } else if (isReady(register, number.ballot(), accept.proposal().predecessor())) {
          compare(accept.evidence(), () -> use(now -> store(now, accept)));
        }
      }

      private void store(PaxosRegister register, PaxosRequest.Accept accept) {
        if (!open.hasRoomFor(partition)) {
          answer.failed(new ReplicaRefusal("too many conditional updates have no known outcome"));
        } else if (register.mayAccept(accept.proposal().number())) {
          long waitNanos =
              engine.writePacer().waitOfBothNanos(partition.table(), InternalTable.REGISTERS.id());
          PaxosReply reply = new PaxosReply.Accepted((int) (waitNanos / 1_000));
          store(register, register.withAccepted(accept.proposal()), reply);
        } else {
          answer.succeeded(new PaxosReply.Higher(register.promised()));
        }
      }

      private void commit(PaxosRegister register, PaxosRequest.Commit commit) {
        if (apply(register, commit.proposal())) {
          SyncStart start = commit.isAwaited() ? SyncStart.AT_ONCE : SyncStart.SHARED;
          replyWhenSynced(start, new PaxosReply.Accepted());
        }
      }

      private void chosen(PaxosRegister register, PaxosRequest.Chosen chosen) {
        Proposal known =
            register.committedNumber().equals(chosen.number())
                ? register.committed()
                : register.open();
        if (known != null && known.number().equals(chosen.number())) {
          commit(register, new PaxosRequest.Commit(partition, known, chosen.isAwaited()));
        } else {
          answer.succeeded(new PaxosReply.Missing());
        }
      }

      private void peek(PaxosRegister register, PaxosRequest.Peek peek) {
        Proposal last = register.committed();
        if (!register.isSettled()
            || (last != null
                && last.nowSeconds()
                    > peek.evidence().rows().nowSeconds() + QuietRead.SKEW_SECONDS)) {
          answer.succeeded(new PaxosReply.Differs());
          return;
        }
        // The stored register has the promise without the floor. It is read after the rows, which
        // may have got a part of a later proposal by a repair.
        byte[] registerKey = partition.registerKey();
        Consumer<ReadResult> report =
            rows -> {
              PaxosRegister stored = RegisterRows.register(rows.fragment(), registerKey);
              ProposalNumber number = stored.committedNumber();
              Ballot ballot = stored.latestBallot();
              if (stored.isSettled() && number.equals(register.committedNumber())) {
                boolean vouches = proposerIs(partition, it -> it.restsAfter(ballot, number));
                PaxosReply quiet = new PaxosReply.Quiet(ballot, number, vouches);
                replyWhenSynced(SyncStart.AT_ONCE, quiet);
              } else {
                answer.succeeded(new PaxosReply.Differs());
              }
            };
        compare(
            peek.evidence(),
            () -> readRows(RegisterRows.readRegister(partition, clock.wallSeconds()), report));
      }

      private void forget(PaxosRegister register, PaxosRequest.Forget forget) {
        boolean hasNewPromise =
            register.promised().compareTo(forget.promised()) > 0
                && !floor.covers(register.promised());
        if (hasNewPromise || !register.endsWith(forget.last())) {
          answer.succeeded(
              register.committedNumber().compareTo(forget.last()) < 0
                  ? new PaxosReply.Missing()
                  : new PaxosReply.Higher(register.promised()));
        } else if (forget.isFinal()) {
          Invariant.check(
              register.open() == null && register.intents().isEmpty(),
              "an owner keeps a register with an open proposal, an intent or a commit record");
          delete(register, now -> now.endsWith(forget.last()));
        } else {
          replyWhenSynced(SyncStart.AT_ONCE, new PaxosReply.Accepted());
        }
      }

      /**
       * Deletes a register. Its promise is replaced by the floor.
       *
       * @param isUnused tells whether the register may still be deleted when the floor is raised
       */
      private void delete(PaxosRegister register, Predicate<PaxosRegister> isUnused) {
        floor.raise(
            register.latestBallot(),
            shard,
            answer.onSuccess(done ->
                use(now -> {
                  if (isUnused.test(now) && floor.covers(now.latestBallot())) {
                    delete(now);
                  } else {
                    answer.succeeded(new PaxosReply.Higher(now.promised()));
                  }
                })));
      }

      private void delete(PaxosRegister register) {
        Mutation deletion =
            RegisterRows.deletion(partition, register.latestBallot().micros(), clock.wallSeconds());
        if (write(List.of(deletion), Long.MAX_VALUE)) {
          registers.forget(partition);
          note(partition, PaxosRegister.EMPTY);
          answer.succeeded(new PaxosReply.Accepted());
        }
      }

      // ---- their parts

      /**
       * Returns whether this replica follows a ballot and has the predecessor of its next proposal.
       * Otherwise refuses the request.
       */
      private boolean isReady(PaxosRegister register, Ballot ballot, ProposalNumber predecessor) {
        // The predecessor comes first. After a promise to a proposer that has failed, this replica
        // refuses all requests of the present ballot, and would never learn about its open
        // proposal.
        if (register.committedNumber().compareTo(predecessor) < 0) {
          Proposal accepted = register.accepted();
          if (accepted == null || !accepted.number().equals(predecessor)) {
            answer.succeeded(new PaxosReply.Missing());
            return false;
          }
          if (!apply(register, accepted)) {
            return false;
          }
        }
        if (!register.follows(ballot)) {
          answer.succeeded(new PaxosReply.Higher(register.promised()));
          return false;
        }
        return true;
      }

      /**
       * Applies a chosen proposal, after the open one if that was chosen before it. Returns false
       * after it has refused the request, because the rows could not be written.
       */
      private boolean apply(PaxosRegister register, Proposal chosen) {
        Proposal earlier = register.openUpTo(chosen.predecessor());
        PaxosRegister between = earlier == null ? register : register.withCommitted(earlier);
        if ((earlier != null && !write(register, earlier)) || !write(between, chosen)) {
          return false;
        }
        if (register.isNew(chosen)) {
          note(partition, between.withCommitted(chosen));
        }
        return true;
      }

      /**
       * Writes a chosen proposal to the rows, and notes it in the register, in one atomic record.
       */
      private boolean write(PaxosRegister register, Proposal chosen) {
        boolean changesRows =
            !chosen.isEmpty() && (!isSpread(chosen) || isOwnOpen(register, chosen));
        if (!register.isNew(chosen)) {
          return !changesRows || write(List.of(Mutation.of(chosen.mutation())), chosen.epoch());
        }
        if (changesRows
            && WriteCopies.predatesClosedRound(ring.metadata(), chosen.epoch())
            && isOwnOpen(register, chosen)) {
          hasAppliedLate.set(true);
        }
        PaxosRegister after = register.withCommitted(chosen);
        List<StatementOutcome> outcomes = chosen.outcomes();
        if (register.isSkippedBy(chosen)) {
          outcomes = new ArrayList<>(outcomes);
          outcomes.add(RegisterRows.SKIPPED);
          open.skipped(partition);
        }
        Mutation change =
            RegisterRows.change(partition, register, after, outcomes, clock.wallSeconds());
        boolean isWritten =
            changesRows
                ? write(List.of(Mutation.of(chosen.mutation()), change), chosen.epoch())
                : write(List.of(change), Long.MAX_VALUE);
        if (!isWritten) {
          return false;
        }
        registers.replace(partition, after);
        return true;
      }

      /**
       * Returns whether a proposal is open at this replica as one of its acceptors. Perhaps no
       * replica has applied it yet, so that repair could not spread it.
       */
      private boolean isOwnOpen(PaxosRegister register, Proposal chosen) {
        Proposal accepted = register.open();
        return accepted != null
            && accepted.number().equals(chosen.number())
            && partition.isDecidedIn(replicas.localDatacenter())
            && takesPart(partition);
      }

      /**
       * Writes to the storage engine. Returns false after it has refused the request, because
       * nothing was written. Whoever answers a request waits for the sync with {@link
       * StorageEngine#whenSynced}.
       */
      private boolean write(List<Mutation> mutations, long planned) {
        Written written = new Written();
        local.applyOnOwner(mutations, planned, SyncStart.SHARED, shard, written);
        if (!written.isAnswered) {
          written.logged =
              new UnsyncedRecords.Logged(
                  partition,
                  mutations,
                  hasOtherReplicas(partition),
                  partition.isDecidedIn(replicas.localDatacenter()));
          unsynced.add(written.logged);
        }
        if (written.isTruncated && mutations.size() > 1) {
          // The rows are obsolete, but the register must still note their commit.
          return write(List.of(mutations.getLast()), Long.MAX_VALUE);
        }
        if (written.refusal != null) {
          answer.failed(written.refusal);
        }
        return written.refusal == null;
      }

      private void store(PaxosRegister before, PaxosRegister after, PaxosReply reply) {
        Mutation change =
            RegisterRows.change(partition, before, after, List.of(), clock.wallSeconds());
        if (write(List.of(change), Long.MAX_VALUE)) {
          registers.replace(partition, after);
          note(partition, after);
          replyWhenSynced(SyncStart.AT_ONCE, reply);
        }
      }

      /** Sends a reply once all that it depends on is on disk. */
      private void replyWhenSynced(SyncStart start, PaxosReply reply) {
        engine.whenSynced(
            start,
            outcome -> {
              if (outcome instanceof ApplyOutcome.Unavailable unavailable) {
                answer.failed(new ReplicaRefusal(unavailable.reason()));
              } else {
                answer.succeeded(reply);
              }
            });
      }

      /** Compares the rows of this replica with those that a proposer has used. */
      private void compare(@Nullable Evidence evidence, Runnable equal) {
        if (evidence == null) {
          equal.run();
          return;
        }
        rows(
            evidence.rows(),
            evidence.statements(),
            found -> {
              if (evidence.digest().equals(found.digest())) {
                equal.run();
              } else {
                answer.succeeded(new PaxosReply.Differs());
              }
            });
      }

      /**
       * Reads rows, and the known outcomes of some statements. The rows of a sealed table prove
       * nothing to an earlier request: they lack its last updates, or are gone already.
       */
      private void rows(ReadLimits limits, List<UUID> statements, Consumer<PaxosReply.Rows> then) {
        ReadCommand rows =
            new ReadCommand(partition.table(), partition.token(), partition.key(), limits);
        ReadCommand outcomes =
            RegisterRows.readOutcomes(partition, statements, clock.wallSeconds());
        readRows(
            rows,
            found ->
                readRows(
                    outcomes,
                    known -> {
                      if (epoch < engine.sealedAt(partition.table())) {
                        answer.failed(
                            new ReplicaRefusal("the table is being truncated or dropped"));
                      } else {
                        then.accept(
                            new PaxosReply.Rows(RegisterRows.outcomes(known.fragment()), found));
                      }
                    }));
      }

      private void readRows(ReadCommand command, Consumer<ReadResult> then) {
        local.read(unsynced.ofAcceptor(command), answer.onSuccess(then));
      }
    }

    private void load(Partition partition, Callback<PaxosRegister, ReplicaRefusal> answer) {
      if (isDamaged(RegisterFloor.PARTITION.token())) {
        answer.failed(new ReplicaRefusal("the registers of conditional updates are damaged"));
        return;
      }
      local.read(
          unsynced.ofAcceptor(RegisterRows.readRegister(partition, clock.wallSeconds())),
          answer.onSuccess(rows -> {
            PaxosRegister found = RegisterRows.register(rows.fragment(), partition.registerKey());
            floor.read(shard, answer.from(found::above));
          }));
    }

    /**
     * Refuses all requests until everything in memory is on disk. Called after the commit log has
     * failed: the registers in memory may promise what a power loss would take back.
     */
    private void doubt() {
      if (!isInDoubt) {
        isInDoubt = true;
        registers.suspend(
            new ReplicaRefusal(
                "this node could not write to its disk, and is checking what it has"));
        flush();
      }
    }

    private void flush() {
      engine.flushAll(
          Callback.of(
              done -> shard.execute(this::resume),
              failure -> shard.execute(() -> shard.schedule(backoff.nextNanos(), this::flush))));
    }

    private void resume() {
      backoff.reset();
      isInDoubt = false;
      registers.resume();
    }

    /**
     * The outcome of a write as far as it is known when {@link LocalReplica#applyOnOwner} returns:
     * a write that is refused is refused by then. Later it may still fail to reach the disk.
     */
    private final class Written implements ApplyCallback {
      private boolean isAnswered;
      private boolean isTruncated;
      private @Nullable ReplicaRefusal refusal;

      /** Null unless the write has had to wait for the log. */
      private UnsyncedRecords.@Nullable Logged logged;

      @Override
      public void applied(ApplyOutcome outcome) {
        isTruncated = outcome instanceof ApplyOutcome.Truncated;
        // An update that was decided before a truncation came first, and is not refused.
        refusal = isTruncated ? null : LocalReplica.refusal(outcome);
        isAnswered = true;
        if (logged != null) {
          unsynced.remove(logged);
          if (refusal != null) {
            doubt();
          }
        }
      }
    }
  }
}
