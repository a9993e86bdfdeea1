package io.quorate.paxos;

import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.environment.Callback;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.environment.Shard;
import io.quorate.environment.Shards;
import io.quorate.paxos.PaxosRequest.Partition;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.commitlog.SyncStart;
import io.quorate.sstable.row.ApplyOutcome;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The promise of this node for all partitions whose registers were deleted: it follows only ballots
 * above the floor.
 *
 * <p>Example: a replica has promised ballot 7 of a partition, and its register is deleted later.
 * The floor is 7 or more from then on. So a message of ballot 6 that arrives late is refused, as if
 * the register were still there.
 *
 * <p>The floor is stored as the promise of a register of its own, so that new owners fetch it like
 * other registers. Safe for use from every shard.
 */
public final class RegisterFloor {
  private static final byte[] KEY = {0};

  /** The register that stores the floor. */
  public static final Partition PARTITION =
      new Partition(RegisterRows.FLOOR_TABLE, Murmur3.token(KEY), KEY, "");

  /**
   * The floor is raised to the ballot that began this long ago at least. So one write is enough for
   * many registers.
   */
  private static final long AGE_MICROS = TimeUnit.MINUTES.toMicros(9);

  private static final UUID GREATEST = new UUID(-1, -1);

  private final Clock clock;
  private final Shard owner;
  private final LocalReplica local;

  /** Changed by the owner only; null before it was read. */
  private volatile @Nullable Ballot floor;

  RegisterFloor(Clock clock, Shards shards, LocalReplica local) {
    this.clock = clock;
    this.owner = shards.owner(PARTITION.token());
    this.local = local;
  }

  /** Returns whether the floor is at least a ballot. */
  boolean covers(Ballot ballot) {
    Ballot known = floor;
    return known != null && known.compareTo(ballot) >= 0;
  }

  /** Gives the floor to the calling shard, at once if it is in memory. */
  void read(Shard caller, Callback<Ballot, ReplicaRefusal> answer) {
    Ballot known = floor;
    if (known != null) {
      answer.succeeded(known);
      return;
    }
    owner.execute(() -> load(answer.on(caller)));
  }

  /** Reads the floor from the storage engine. Called on the owner. */
  private void load(Callback<Ballot, ReplicaRefusal> answer) {
    byte[] registerKey = PARTITION.registerKey();
    local
        .engine()
        .read(
            RegisterRows.readRegister(PARTITION, clock.wallSeconds()),
            Callback.of(
                rows ->
                    answer.succeeded(
                        raised(RegisterRows.register(rows.fragment(), registerKey).promised())),
                failure -> answer.failed(new ReplicaRefusal(failure.message()))));
  }

  private Ballot raised(Ballot to) {
    Ballot known = floor;
    Ballot next = known == null ? to : Ballot.later(known, to);
    floor = next;
    return next;
  }

  /**
   * Takes over a floor that was fetched from another node.
   *
   * @param done called on the owner
   */
  void reload(Runnable done) {
    owner.execute(() -> load(Callback.ended(done)));
  }

  /**
   * Reads the floor from the storage engine next time.
   *
   * @param done called on the owner
   */
  void forget(Runnable done) {
    owner.execute(() -> {
      floor = null;
      done.run();
    });
  }

  /** Raises the floor to a ballot or above it. Answers the calling shard when that is on disk. */
  void raise(Ballot to, Shard caller, Callback<Done, ReplicaRefusal> answer) {
    if (covers(to)) {
      answer.succeeded(Done.DONE);
    } else {
      owner.execute(() -> store(to, answer.on(caller)));
    }
  }

  private void store(Ballot to, Callback<Done, ReplicaRefusal> answer) {
    // Above all ballots of that microsecond: the deletion of a register also hides later cells with
    // this timestamp.
    long micros = Math.max(to.micros(), clock.wallMicros() - AGE_MICROS);
    Ballot next = new Ballot(micros, GREATEST);
    PaxosRegister after = PaxosRegister.EMPTY.withPromised(next);
    local.applyOnOwner(
        RegisterRows.change(PARTITION, PaxosRegister.EMPTY, after, List.of(), clock.wallSeconds()),
        Long.MAX_VALUE,
        SyncStart.AT_ONCE,
        owner,
        outcome -> {
          if (outcome instanceof ApplyOutcome.Applied) {
            raised(next);
            answer.succeeded(Done.DONE);
          } else {
            answer.failed(new ReplicaRefusal("the floor cannot be stored"));
          }
        });
  }
}
