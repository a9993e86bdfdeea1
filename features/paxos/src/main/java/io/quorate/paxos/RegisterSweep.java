package io.quorate.paxos;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.quorum.RequestQuorum;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Shard;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.paxos.PaxosRequest.Forget;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Goes through the registers of this node. At the start it only looks for open proposals and
 * intents, because reads have to wait for them ({@link OpenProposals}). Soon after, and then every
 * few minutes:
 *
 * <ul>
 *   <li>A proposal that is still open is settled.
 *   <li>A register that nobody has used for ten minutes is deleted at all replicas. First they have
 *       to confirm that they have applied its last proposal, and that none is open.
 *   <li>The registers of dropped tables are deleted when these have expired. So are the unused ones
 *       of partitions that this node has lost.
 * </ul>
 *
 * <p>Owned by one shard.
 */
final class RegisterSweep {
  private static final Logger log = LoggerFactory.getLogger(RegisterSweep.class);

  private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** Limits the work to 1,000 registers a second. */
  private static final int PAGE_ROWS = 100;

  private static final int MAX_PAGE_ROWS = 1_000;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The outcomes of the last statements have expired by then. */
  static final long IDLE_MICROS = TimeUnit.SECONDS.toMicros(RegisterRows.OUTCOME_SECONDS);

  private final Proposer.Services node;
  private final Shard shard;
  private final LocalReplica local;
  private final Replicas replicas;
  private final Backoff backoff;

  RegisterSweep(Proposer.Services node, Shard shard) {
    this.node = node;
    this.shard = shard;
    this.local = node.replicas().local();
    this.replicas = node.replicas();
    this.backoff = Backoff.afterFailure(node.random());
  }

  void start() {
    noteAtStart();
    shard.schedule(FIRST_NANOS, this::repeat);
  }

  private void noteAtStart() {
    noteOpen(Callback.of(_ -> node.acceptor().allNoted(), this::noteLater));
  }

  /** Shows the acceptor all proposals on the disk that are open, or were just skipped. */
  void noteOpen(Callback<Done, ReplicaRefusal> answer) {
    noteOpen(RangePosition.startOf(Long.MIN_VALUE), answer);
  }

  private void noteOpen(RangePosition from, Callback<Done, ReplicaRefusal> answer) {
    local.readInternal(
        InternalTable.REGISTERS,
        from,
        MAX_PAGE_ROWS,
        answer.onSuccess(page -> {
          List<Partition> open = new ArrayList<>();
          for (PartitionRows rows : page.partitions()) {
            RegisterRows.registers(rows.fragment())
                .forEach((key, register) -> {
                  if (!register.isSettled()) {
                    open.add(key.in(rows));
                  }
                });
            RegisterRows.skipped(rows.fragment())
                .forEach(key -> node.acceptor().skippedBefore(key.in(rows)));
          }
          noteOpen(open, page.next(), answer);
        }));
  }

  private void noteOpen(
      List<Partition> open, @Nullable RangePosition next, Callback<Done, ReplicaRefusal> answer) {
    if (!open.isEmpty()) {
      Callback<Done, ReplicaRefusal> noted =
          answer.onSuccess(_ -> noteOpen(open.subList(1, open.size()), next, answer));
      node.acceptor().inspect(open.getFirst(), noted.on(shard));
    } else if (next != null) {
      noteOpen(next, answer);
    } else {
      answer.succeeded(Done.DONE);
    }
  }

  private void noteLater(ReplicaRefusal refusal) {
    log.warn(
        "cannot read the open conditional updates: {}. The node tries again by itself. If this repeats, check the disk",
        refusal.why());
    node.acceptor().refuseEarlyReads(refusal);
    shard.schedule(backoff.nextNanos(), this::noteAtStart);
  }

  private void repeat() {
    sweep(IDLE_MICROS, () -> shard.schedule(PERIOD_NANOS, this::repeat));
  }

  /**
   * Goes through all registers once.
   *
   * @param idleMicros the age from which an unused register is deleted
   * @param done called at the end, also if the registers cannot be read
   */
  void sweep(long idleMicros, Runnable done) {
    read(RangePosition.startOf(Long.MIN_VALUE), idleMicros, done);
  }

  private void read(RangePosition from, long idleMicros, Runnable done) {
    local.readInternal(
        InternalTable.REGISTERS,
        from,
        PAGE_ROWS,
        Callback.of(page -> visit(page, idleMicros, done), refusal -> done.run()));
  }

  private void visit(RangeRows page, long idleMicros, Runnable done) {
    for (PartitionRows rows : page.partitions()) {
      RegisterRows.registers(rows.fragment())
          .forEach((key, register) -> visit(key.in(rows), register, idleMicros));
    }
    RangePosition next = page.next();
    if (next == null) {
      done.run();
    } else {
      shard.schedule(PAUSE_NANOS, () -> read(next, idleMicros, done));
    }
  }

  private void visit(Partition partition, PaxosRegister register, long idleMicros) {
    if (partition.equals(RegisterFloor.PARTITION)) {
      return;
    }
    ClusterMetadata metadata = node.ring().metadata();
    TableMetadata table = metadata.table(partition.table());
    if (table == null) {
      // This node may just not know the table yet, after a restart.
      if (register.epoch() <= metadata.epoch()) {
        IrreversibleStep.ABANDONED_REGISTER.reached();
        node.acceptor().drop(partition, () -> true);
      }
    } else if (register.epoch() <= metadata.epoch() && isAbandoned(partition, table)) {
      if (node.clock().wallMicros() - usedMicros(register) > idleMicros) {
        IrreversibleStep.ABANDONED_REGISTER.reached();
        node.acceptor().drop(partition, () -> isAbandoned(partition, table));
      }
    } else if (!register.isSettled()) {
      node.acceptor()
          .inspect(partition, Callback.ended(() -> {})); // if it fails, the next sweep looks again
    } else {
      long ageMicros = node.clock().wallMicros() - usedMicros(register);
      if (ageMicros > idleMicros) {
        // The first replica does it. The others help if it has no register any more.
        forget(metadata, table, partition, register, ageMicros > 2 * idleMicros);
      }
    }
  }

  /**
   * Returns whether this node has lost a partition. At LOCAL_SERIAL, also returns true if the
   * deciding data centre has lost it.
   */
  private boolean isAbandoned(Partition partition, TableMetadata table) {
    ClusterMetadata metadata = node.ring().metadata();
    String keyspace = Objects.requireNonNullElse(metadata.table(table.id()), table).keyspace();
    long token = partition.token();
    String scope = partition.scope();
    return !metadata.placement().holders(keyspace, token).contains(replicas.localHostId())
        || (!scope.isEmpty()
            && !metadata.isMoving(keyspace)
            && metadata.replicas(keyspace, token).stream()
                .noneMatch(replica -> replica.datacenter().equals(scope)));
  }

  private static long usedMicros(PaxosRegister register) {
    Proposal last = register.committed();
    long lastMicros = last == null ? 0 : TimeUnit.SECONDS.toMicros(last.nowSeconds());
    return Math.max(register.promised().micros(), lastMicros);
  }

  private void forget(
      ClusterMetadata metadata,
      TableMetadata table,
      Partition partition,
      PaxosRegister register,
      boolean isVeryOld) {
    RequestQuorum all =
        RequestQuorum.ofExisting(
            metadata,
            table.keyspace(),
            partition.token(),
            ConsistencyLevel.ALL,
            replicas.localDatacenter());
    List<NodeInfo> owners = all.targets();
    if (owners.isEmpty()
        || all.hasTwoSets()
        || !owners.stream().allMatch(owner -> replicas.canAnswer(owner, all))
        || !(replicas.isLocal(owners.getFirst()) || isVeryOld)) {
      return;
    }
    long timeoutNanos = replicas.roundTimeoutNanos(all, ROUND_NANOS);
    new PaxosRound(
            node,
            shard,
            all,
            new Forget(partition, register.committedNumber(), false, register.promised()),
            register.committed(),
            List.of(),
            timeoutNanos,
            new PaxosRound.Listener() {
              @Override
              public void granted(Map<NodeInfo, PaxosReply> replies) {
                Forget last =
                    new Forget(partition, register.committedNumber(), true, register.promised());
                IrreversibleStep.IDLE_REGISTER.reached();
                long endNanos = node.clock().nanos() + timeoutNanos;
                for (NodeInfo owner : owners) { // after a failure, the next sweep tries again
                  PaxosRound.send(
                      node, owner, last, all.epoch(), endNanos, Callback.ended(() -> {}));
                }
              }

              @Override
              public void failed(Ballot higher, boolean rowsDiffer) {
                // Somebody has used the partition, or a node is down. The next sweep tries again.
              }
            })
        .start();
  }
}
