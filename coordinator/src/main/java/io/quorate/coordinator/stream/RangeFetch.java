package io.quorate.coordinator.stream;

import io.quorate.coordinator.clock.CheckedClock;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.internode.ReplicaRefusal;
import io.quorate.coordinator.internode.Verb;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.LocalReplica;
import io.quorate.coordinator.replica.RangeRequest;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.coordinator.replica.Reconciliation;
import io.quorate.coordinator.replica.RegisterStore;
import io.quorate.coordinator.replica.WriteClass;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.environment.Backoff;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.environment.Pacer;
import io.quorate.environment.Randomness;
import io.quorate.environment.Shard;
import io.quorate.environment.Throttle;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.metadata.schema.RowCopies;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.RangeCommand;
import io.quorate.sstable.ReadCommand;
import io.quorate.sstable.row.FragmentDiff;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Copies a token range of one table from another node to this one, row by row. It serves where a
 * {@link FileFetch} does not: for registers, for refills, and for few or missing rows.
 *
 * <p>Reads pages of rows and tombstones by range reads and applies them as writes. The next page is
 * requested only when the previous one has been applied, which bounds memory, and within the rate
 * limit. Applying a page twice has no effect, so a fetch can restart at any position that was
 * reported. A node that has most of the rows can write only those that it lacks, which saves disk
 * space. Partitions for which the memtables have no room are applied again after a pause, without
 * the rest of their page.
 *
 * <p>Owned by the shard on which it was started.
 */
public final class RangeFetch {
  private static final long PAGE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long DISTANT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final int FIRST_ROW_LIMIT = 1_024;

  /** At least the bytes that a mutation has beside its key and its rows. */
  private static final int MUTATION_HEAD_BYTES = 64;

  /** Receives the progress. Called on the shard. */
  public interface Listener {
    /**
     * Everything before a position has been copied.
     *
     * @param bytes copied since the last call
     */
    void reached(RangePosition position, long bytes);

    void done();

    /** A fetch of registers has received those of a token. */
    default void receivedRegisters(PartitionRows registers) {}

    /**
     * The fetch has failed and does not retry.
     *
     * @param why one line
     */
    void failed(String why);

    /**
     * As {@link #failed}: the source has refused, for example because its rows are damaged.
     *
     * @param why one line
     */
    default void refused(String why) {
      failed(why);
    }
  }

  /**
   * The services of the node that a fetch uses.
   *
   * @param throttle the optional rate limit of the node for all fetches and repairs
   */
  public record Services(
      CheckedClock clock,
      Randomness random,
      Shard shard,
      MetadataRing ring,
      Internode internode,
      LocalReplica local,
      Throttle throttle) {
    /** Returns these services for a fetch on another shard. */
    public Services on(Shard other) {
      return new Services(clock, random, other, ring, internode, local, throttle);
    }

    /** Returns whether a source is so far away that several requests have to be in flight. */
    public boolean isDistant(NodeInfo source) {
      return internode.peers().isInOtherRegion(source.address())
          && internode.peers().roundTripNanos(source) >= DISTANT_NANOS;
    }

    Pacer pacer() {
      return local.engine().pacer();
    }

    /** Runs a task after a pause, or at once if there is none. */
    void after(long pauseNanos, Runnable then) {
      if (pauseNanos > 0) {
        shard.schedule(pauseNanos, then);
      } else {
        then.run();
      }
    }
  }

  private final NodeInfo source;
  private final UUID table;
  private final boolean ofRegisters;
  private final boolean onlyMissing;
  private final long lastToken;
  private final Services node;
  private final Listener listener;
  private final Backoff backoff;
  private List<UUID> registerTables;
  private UnaryOperator<Mutation> converted = UnaryOperator.identity();
  private boolean acceptsDamage;
  private boolean stopped;

  /** The limit of rows in a page. It is lowered if a partition is too large for one write. */
  private int pageRows = Integer.MAX_VALUE;

  /** Whether this node has the promise of the source for the registers that were deleted. */
  private boolean hasFloor;

  /**
   * @param ofRegisters whether the registers of the table's conditional updates are fetched, in
   *     place of its rows
   * @param onlyMissing whether rows are compared with those of this node, and not written if it has
   *     them
   */
  public RangeFetch(
      Services node,
      NodeInfo source,
      UUID table,
      boolean ofRegisters,
      boolean onlyMissing,
      long lastToken,
      Listener listener) {
    this.source = source;
    this.table = table;
    this.registerTables = List.of(table);
    this.ofRegisters = ofRegisters;
    this.onlyMissing = onlyMissing;
    this.lastToken = lastToken;
    this.node = node;
    this.listener = listener;
    this.backoff = Backoff.afterRefusal(node.random);
  }

  /** Also fetches tokens whose data is damaged at the source, as far as it is readable. */
  public RangeFetch acceptingDamage() {
    acceptsDamage = true;
    return this;
  }

  /** Makes a fetch of registers take those of several tables of one keyspace. */
  public RangeFetch withRegistersOf(List<UUID> tables) {
    registerTables = tables;
    return this;
  }

  /** Starts at a position that was reported before, or at the beginning of the range. */
  public void start(RangePosition from) {
    if (stopped) {
      return;
    }
    long epoch = node.internode.epoch();
    if (!ofRegisters) {
      ReadLimits all = ReadLimits.allInParts(node.clock.confirmedSeconds());
      read(from, lastToken, all, epoch, page -> received(page, from, epoch));
    } else if (node.local.hooks().registers() == null) {
      node.shard.execute(this::end);
    } else if (!hasFloor) {
      long token = registers().floorToken();
      ReadLimits floor = limits(registers().floorSlices());
      read(RangePosition.startOf(token), token, floor, epoch, page -> receivedFloor(page, from));
    } else {
      ReadLimits ofTables = limits(registers().slicesOf(registerTables));
      read(from, lastToken, ofTables, epoch, page -> received(page, from, epoch));
    }
  }

  private RegisterStore registers() {
    return Objects.requireNonNull(node.local.hooks().registers());
  }

  private ReadLimits limits(List<Slice> registers) {
    return new ReadLimits(
        registers, false, false, Integer.MAX_VALUE, node.clock.confirmedSeconds());
  }

  private void read(
      RangePosition first, long last, ReadLimits limits, long epoch, Consumer<Page> received) {
    UUID from = ofRegisters ? InternalTable.REGISTERS.id() : table;
    RangeCommand page = LocalReplica.rangeCommand(from, first, last, limits, pageRows);
    node.internode.askInBackground(
        source,
        ofRegisters ? Verb.READ_REGISTERS : Verb.READ_RANGE,
        new RangeRequest(acceptsDamage ? page.acceptingDamage() : page, AwaitedUpdates.NONE)::write,
        epoch,
        PAGE_TIMEOUT_NANOS,
        in -> new Page(in.readableBytes(), ReadCodec.readRows(in)),
        Callback.of(received, this::refused));
  }

  private record Page(long sizeBytes, RangeRows rows) {}

  /** Stops requesting pages and calling the listener. */
  public void stop() {
    stopped = true;
  }

  /** Lets this fetch write its rows to another table. */
  public RangeFetch into(UnaryOperator<Mutation> conversion) {
    converted = conversion;
    return this;
  }

  private void refused(ReplicaRefusal refusal) {
    if (refusal.kind() == ReplicaRefusal.Kind.FAILED && !stopped) {
      stopped = true;
      listener.refused(source.internode() + ": " + refusal.why());
    } else {
      fail(refusal.why());
    }
  }

  private void fail(String why) {
    if (!stopped) {
      stopped = true;
      listener.failed(source.internode() + ": " + why);
    }
  }

  /**
   * With small segments of the commit log, a write cannot have as many bytes as a page. Long keys
   * and views can also make a write too large for a memtable.
   */
  private boolean isTooLarge(PartitionRows partition) {
    TableMetadata schema = ofRegisters ? null : node.ring.metadata().table(table);
    return partition.fragment().length + partition.key().length + MUTATION_HEAD_BYTES
            > node.local.maxMutationBytes()
        || (schema != null && RowCopies.bytes(schema, partition) > RowCopies.MAX_BYTES);
  }

  /** Applies the rows of one page. */
  private final class Application {
    private final RangeRows rows;
    private final long epoch;
    private final long bytes;

    /** The time at which a partition was applied last. */
    private long progressNanos = node.clock.nanos();

    /** Number of partitions that are being applied, plus one. */
    private int open;

    private List<PartitionRows> withoutRoom = new ArrayList<>();
    private @Nullable String failure;

    /**
     * @param epoch of this node when it requested the page; the source had applied it before it
     *     answered
     */
    Application(RangeRows rows, long epoch, long bytes) {
      this.rows = rows;
      this.epoch = epoch;
      this.bytes = bytes;
    }

    void apply(List<PartitionRows> partitions) {
      if (stopped) {
        return;
      }
      open = partitions.size() + 1;
      withoutRoom = new ArrayList<>();
      for (PartitionRows partition : partitions) {
        Callback<Done, ReplicaRefusal> answer =
            Callback.of(done -> applied(), refusal -> refused(partition, refusal));
        if (ofRegisters) {
          registers().applyFetched(partition, node.ring.metadata(), answer);
        } else if (onlyMissing) {
          applyMissing(partition, epoch, answer);
        } else {
          store(partition, partition.fragment(), epoch, answer);
        }
      }
      answered();
    }

    private void applied() {
      progressNanos = node.clock.nanos();
      answered();
    }

    private void refused(PartitionRows partition, ReplicaRefusal refusal) {
      if (refusal.isOverload() && node.clock.nanos() - progressNanos < PAGE_TIMEOUT_NANOS) {
        withoutRoom.add(partition);
      } else {
        failure = refusal.why();
      }
      answered();
    }

    private void answered() {
      if (--open > 0 || stopped) {
        return;
      }
      if (failure != null) {
        fail("cannot apply a page of rows: " + failure);
      } else if (withoutRoom.isEmpty()) {
        pageApplied(rows, bytes);
      } else {
        node.shard.schedule(backoff.nextNanos(), () -> apply(withoutRoom));
      }
    }
  }

  private void store(
      PartitionRows of, byte[] rows, long epoch, Callback<Done, ReplicaRefusal> answer) {
    Mutation mutation = converted.apply(Mutation.of(table, of.token(), of.key(), rows));
    node.local.apply(mutation, epoch, WriteClass.BACKGROUND, answer);
  }

  private void applyMissing(
      PartitionRows partition, long epoch, Callback<Done, ReplicaRefusal> applied) {
    ReadLimits all = ReadLimits.allInParts(node.clock.confirmedSeconds());
    node.local.read(
        new ReadCommand(table, partition.token(), partition.key(), all),
        applied.onSuccess(own -> {
          byte[] fetched = partition.fragment();
          // A read of a large partition ends early, and then says nothing about the rest.
          byte[] missing =
              own.reached() != null
                  ? fetched
                  : FragmentDiff.missing(
                      Reconciliation.upTo(null, List.of(fetched, own.fragment()), all).everything(),
                      own.fragment());
          if (missing == null) {
            applied.succeeded(Done.DONE);
          } else {
            store(partition, missing, epoch, applied);
          }
        }));
  }

  private void pageApplied(RangeRows rows, long bytes) {
    backoff.reset();
    RangePosition next = rows.next();
    listener.reached(next == null ? RangePosition.startOf(lastToken) : next, bytes);
    // The last page is paid for, too. Otherwise many small fetches would have no limit.
    node.after(node.throttle.pauseNanos(bytes), next == null ? this::end : () -> start(next));
  }

  private void end() {
    if (!stopped) {
      stopped = true;
      listener.done();
    }
  }

  /**
   * Stores the {@linkplain RegisterStore#floorToken floor} of the source. The registers are fetched
   * afterwards.
   */
  private void receivedFloor(Page page, RangePosition next) {
    Runnable fetchRegisters =
        () -> {
          hasFloor = true;
          start(next);
        };
    if (page.rows.partitions().isEmpty()) {
      fetchRegisters.run();
    } else {
      registers()
          .applyFetched(
              page.rows.partitions().getFirst(),
              node.ring.metadata(),
              Callback.of(done -> fetchRegisters.run(), refusal -> fail(refusal.why())));
    }
  }

  private void received(Page page, RangePosition from, long epoch) {
    if (stopped) {
      return;
    }
    List<PartitionRows> partitions = page.rows.partitions();
    if (pageRows > 1 && partitions.stream().anyMatch(this::isTooLarge)) {
      pageRows = Math.min(pageRows / 4 + 1, FIRST_ROW_LIMIT);
      start(from);
      return;
    }
    if (ofRegisters) {
      partitions.forEach(listener::receivedRegisters);
    }
    new Application(page.rows, epoch, page.sizeBytes).apply(partitions);
  }
}
