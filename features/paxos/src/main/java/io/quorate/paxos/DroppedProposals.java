package io.quorate.paxos;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.quorum.Replicas;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.RangeRequest;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.environment.Callback;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.sstable.RangeCommand;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.Slice;
import io.quorate.sstable.snapshot.AutoSnapshots;
import io.quorate.sstable.snapshot.RemovedWrites;
import io.quorate.sstable.snapshot.SnapshotManifest.SavedTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides the proposals that were open at this replica when their table was dropped. A client may
 * have been told "applied", so the undo of the drop must complete them, as the next proposer would
 * have done. The registers cannot change any more, so no ballot is needed: an open proposal counts
 * unless another replica has a proposal that has replaced it.
 *
 * <p>Answers on the calling shard.
 */
public final class DroppedProposals {
  private static final int PAGE_ROWS = 1_000;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Replicas replicas;

  /** An open proposal that changes rows. */
  public record Open(Partition partition, Proposal proposal) {
    public Mutation update() {
      return Mutation.of(proposal.mutation());
    }

    private boolean isReplacedIn(PartitionRows rows) {
      PaxosRegister other = RegisterRows.register(rows.fragment(), partition.registerKey());
      return Arrays.equals(rows.key(), partition.key())
          && (isReplacedBy(other.accepted()) || isReplacedBy(other.committed()));
    }

    private boolean isReplacedBy(@Nullable Proposal other) {
      return other != null
          && other.number().compareTo(proposal.number()) > 0
          && !other.predecessor().equals(proposal.number());
    }
  }

  /**
   * Some open proposals.
   *
   * @param next the start of the next page; null after the last one
   */
  public record Page(List<Open> open, @Nullable RangePosition next) {}

  public DroppedProposals(Replicas replicas) {
    this.replicas = replicas;
  }

  /** Finds the open proposals of dropped tables that belong to an auto snapshot. */
  public void read(
      RemovedWrites removed, RangePosition from, Callback<Page, ReplicaRefusal> answer) {
    read(removed::includes, from, answer);
  }

  /**
   * Gives the ids of the dropped tables whose auto snapshot has no rows here, but whose undo would
   * complete a proposal. If the registers cannot be read, each such table may have one.
   */
  public void tablesForUndo(Consumer<Set<UUID>> answer) {
    Set<UUID> empty = new TreeSet<>();
    for (SavedTable saved : snapshots().savedTables()) {
      if (saved.files().isEmpty() && replicas.ring().metadata().table(saved.id()) == null) {
        empty.add(saved.id());
      }
    }
    addTables(
        empty.isEmpty() ? null : RangePosition.startOf(Long.MIN_VALUE),
        new TreeSet<>(),
        Callback.of(answer, _ -> answer.accept(empty)));
  }

  private void addTables(
      @Nullable RangePosition from, Set<UUID> tables, Callback<Set<UUID>, ReplicaRefusal> answer) {
    if (from == null) {
      answer.succeeded(tables);
      return;
    }
    read(
        snapshots()::includes,
        from,
        answer.onSuccess(page -> {
          page.open().forEach(open -> tables.add(open.partition().table()));
          addTables(page.next(), tables, answer);
        }));
  }

  private AutoSnapshots snapshots() {
    return replicas.local().engine().autoSnapshots();
  }

  /**
   * @param isWanted tests an update, with the epoch at which it was planned
   */
  private void read(
      BiPredicate<Mutation, Long> isWanted,
      RangePosition from,
      Callback<Page, ReplicaRefusal> answer) {
    Callback<RangeRows, ReplicaRefusal> found =
        answer.from(rows -> new Page(openIn(rows, isWanted), rows.next()));
    replicas.local().readInternal(InternalTable.REGISTERS, from, PAGE_ROWS, found);
  }

  private List<Open> openIn(RangeRows page, BiPredicate<Mutation, Long> isWanted) {
    List<Open> found = new ArrayList<>();
    for (PartitionRows rows : page.partitions()) {
      RegisterRows.registers(rows.fragment())
          .forEach((key, register) -> {
            Proposal open = register.open();
            if (open != null
                && !open.isEmpty()
                && replicas.ring().metadata().table(key.table()) == null
                && isWanted.test(Mutation.of(open.mutation()), open.epoch())) {
              found.add(new Open(key.in(rows), open));
            }
          });
    }
    return found;
  }

  /** Tells whether another replica has a later proposal that does not build on an open one. */
  public void isReplacedAt(NodeInfo replica, Open open, Callback<Boolean, ReplicaRefusal> answer) {
    isReplacedAt(replica, open, RangePosition.startOf(open.partition().token()), answer);
  }

  private void isReplacedAt(
      NodeInfo replica,
      Open open,
      @Nullable RangePosition from,
      Callback<Boolean, ReplicaRefusal> answer) {
    if (from == null) {
      answer.succeeded(false);
      return;
    }
    List<Slice> ofTable = List.of(RegisterRows.ofTable(open.partition().table()));
    ReadLimits limits =
        new ReadLimits(ofTable, false, false, Integer.MAX_VALUE, replicas.clock().wallSeconds());
    RangeCommand registers =
        LocalReplica.rangeCommand(
            InternalTable.REGISTERS.id(), from, from.token(), limits, PAGE_ROWS);
    replicas
        .internode()
        .askInBackground(
            replica,
            Verb.READ_REGISTERS,
            new RangeRequest(registers, AwaitedUpdates.NONE)::write,
            replicas.ring().metadata().epoch(),
            TIMEOUT_NANOS,
            ReadCodec::readRows,
            answer.onSuccess(page -> {
              if (page.partitions().stream().anyMatch(open::isReplacedIn)) {
                answer.succeeded(true);
              } else {
                isReplacedAt(replica, open, page.next(), answer);
              }
            }));
  }
}
