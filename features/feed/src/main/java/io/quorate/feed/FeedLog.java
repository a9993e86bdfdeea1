package io.quorate.feed;

import io.quorate.coordinator.replica.ChangeRecorder;
import io.quorate.coordinator.request.MetadataRing;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.environment.Invariant;
import io.quorate.environment.Shards;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.feed.ChangeFeeds;
import io.quorate.metadata.roles.Grants;
import io.quorate.metadata.schema.InternalTable;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.RangeTombstone;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.Slice;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The entries of this node (F1), and their stamps (F2). They are rows of {@link
 * InternalTable#FEED}. Each shard writes to a partition of its own, its <em>lane</em>. So an entry
 * is in the same record of the commit log as its mutation.
 *
 * <pre>
 * partition key := lane i32
 * row key       := 41 u8 | table id | stamp i64
 * cell 0        := the value of a {@link FeedEntry}, with the stamp in microseconds as timestamp
 * cell 1        := epoch i64 of the node's metadata
 * </pre>
 *
 * <p>Safe for concurrent use.
 */
public final class FeedLog implements ChangeRecorder {
  /** A mutation with more keys than this gets several entries. */
  private static final int ENTRY_BYTES = 4 << 10;

  /** A mutation whose entries would be larger counts as a change of its whole partition. */
  private static final int MAX_BYTES = 1 << 20;

  private static final int ROW_KEY_BYTES = 25;

  /** The least bound above the static row that is not above any other row. */
  static final byte[] FIRST_REGULAR = RowKey.onlyRow();

  private final Clock clock;
  private final Shards shards;
  private final MetadataRing ring;
  private final LongSupplier clusterMicros;
  private final List<Lane> lanes;
  private final AtomicLong lastStamp;
  private volatile Lease lease;

  /** A stored state, and a stamp with its time on the monotonic clock. */
  private record Lease(FeedState state, long stamp, long nanos) {}

  /**
   * @param state the result of {@link FeedState#open}
   * @param clusterMicros returns a time on which the nodes roughly agree
   */
  public FeedLog(
      Environment environment, MetadataRing ring, FeedState state, LongSupplier clusterMicros) {
    this.clock = environment.clock();
    this.shards = environment.shards();
    this.ring = ring;
    this.clusterMicros = clusterMicros;
    this.lanes = lanesOf(shards).stream().map(Lane::new).toList();
    this.lastStamp = new AtomicLong(state.leaseStart());
    this.lease = new Lease(state, state.leaseStart(), clock.nanos());
  }

  /** Returns the lane of each shard: the least number whose token the shard owns. */
  static List<Integer> lanesOf(Shards shards) {
    SortedMap<Integer, Integer> byShard = new TreeMap<>();
    for (int lane = 0; byShard.size() < shards.count(); lane++) {
      byShard.putIfAbsent(shards.owner(Murmur3.token(keyOf(lane))).index(), lane);
    }
    return List.copyOf(byShard.values());
  }

  static byte[] keyOf(int lane) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(lane).array();
  }

  static byte[] rowKey(UUID table, long stamp) {
    byte[] key = new byte[ROW_KEY_BYTES];
    key[0] = 0x41;
    ByteWriter.setLong(key, 1, table.getMostSignificantBits());
    ByteWriter.setLong(key, 9, table.getLeastSignificantBits());
    ByteWriter.setLong(key, ROW_KEY_BYTES - Long.BYTES, stamp);
    return key;
  }

  static long stampOf(byte[] rowKey, int offset) {
    return ByteReader.longAt(rowKey, offset + ROW_KEY_BYTES - Long.BYTES);
  }

  public FeedState state() {
    return lease.state;
  }

  /** Returns the series of new positions. */
  long series() {
    return state().series().current();
  }

  /** Returns whether a position is from the past of this disk. */
  boolean knows(long series, long stamp) {
    return series == state().first() || state().series().reaches(series, stamp);
  }

  /** Uses a state that is on disk. Called by one thread. */
  public void use(FeedState stored) {
    lease = new Lease(stored, nextStamp(), clock.nanos());
  }

  /** Returns a stamp that is greater than all earlier ones of this node, also before a restart. */
  public long nextStamp() {
    Lease now = lease;
    long byTime = Math.min(now.stamp + (clock.nanos() - now.nanos), now.state.leaseEnd());
    long stamp = lastStamp.accumulateAndGet(byTime, (last, time) -> Math.max(last + 1, time));
    Invariant.check(stamp <= lease.state.ceiling(), "a stamp is not above the stored ceiling");
    return stamp;
  }

  @Override
  public @Nullable Mutation entriesOf(Mutation mutation, int roomBytes) {
    ClusterMetadata metadata = ring.metadata();
    ChangeFeeds feeds = metadata.feeds();
    if (feeds.isEmpty() || !feeds.has(mutation.tableId())) {
      return null;
    }
    Lane lane = lanes.get(shards.owner(mutation.token()).index());
    return lane.entriesOf(mutation, metadata, Math.min(roomBytes, MAX_BYTES));
  }

  /** Writes the entries of one shard, and is owned by it. */
  private final class Lane {
    private final byte[] key;
    private final long token;
    private final FragmentWriter entries = new FragmentWriter();
    private final FragmentReader reader = new FragmentReader();
    private final RowReader row = new RowReader();
    private final ByteWriter value = new ByteWriter(128);
    private final byte[] epochCell = new byte[Long.BYTES];

    Lane(int number) {
      this.key = keyOf(number);
      this.token = Murmur3.token(key);
    }

    @Nullable Mutation entriesOf(Mutation mutation, ClusterMetadata metadata, int maxBytes) {
      ByteWriter.setLong(epochCell, 0, metadata.epoch());
      boolean hasGrants = metadata.seal() != null; // older nodes cannot read them
      Grants grants = metadata.grants();
      byte[] bytes = mutation.bytes();
      value.clear();
      FeedEntry.writeHead(
          value, clusterMicros.getAsLong(), bytes, mutation.keyOffset(), mutation.keyLength());
      int headBytes = value.length();
      FragmentReader changes =
          reader.reset(bytes, mutation.fragmentOffset(), mutation.fragmentLength());
      entries.begin(InternalTable.FEED.id(), token, key);
      boolean isWhole = !changes.partitionDeletion().isNone();
      int newest = OldDeletions.grantBefore(changes.partitionDeletion().date(), grants);
      FragmentReader.Entry change = changes.next();
      while (!isWhole && change != FragmentReader.Entry.END) {
        int grant =
            change == FragmentReader.Entry.ROW
                ? OldDeletions.grantBefore(changes.row(row), grants)
                : OldDeletions.grantBefore(changes.date(), grants);
        newest = Math.max(newest, grant);
        addName(change, changes, hasGrants ? grant : Grants.BEFORE_ALL);
        change = changes.next();
        if (change == FragmentReader.Entry.END || value.length() > ENTRY_BYTES + 8 * headBytes) {
          endEntry(mutation, headBytes);
          isWhole = entries.sizeBytes() > maxBytes;
        }
      }
      if (isWhole) {
        entries.begin(InternalTable.FEED.id(), token, key);
        FeedEntry.writeGrant(value, hasGrants ? newest : Grants.BEFORE_ALL);
        FeedEntry.writeSlice(value, Slice.ALL.start(), Slice.ALL.end());
        endEntry(mutation, headBytes);
      }
      return entries.isEmpty() ? null : Mutation.of(entries.finish());
    }

    private void addName(FragmentReader.Entry change, FragmentReader at, int grant) {
      if (change == FragmentReader.Entry.ROW) {
        FeedEntry.writeGrant(value, grant);
        FeedEntry.writeRow(value, at.bytes(), at.keyOffset(), at.keyLength());
        return;
      }
      RangeTombstone deleted = at.rangeTombstone();
      if (Arrays.compareUnsigned(deleted.end(), FIRST_REGULAR) > 0) {
        FeedEntry.writeGrant(value, grant);
        FeedEntry.writeSlice(value, RowKeys.greater(deleted.start(), FIRST_REGULAR), deleted.end());
      }
    }

    private void endEntry(Mutation mutation, int headBytes) {
      if (value.length() > headBytes) {
        long stamp = nextStamp();
        entries
            .beginRow(rowKey(mutation.tableId(), stamp))
            .cell(0, null, stamp / 1_000, 0, 0, value.bytes(), 0, value.length())
            .cell(1, null, stamp / 1_000, 0, 0, epochCell, 0, Long.BYTES)
            .endRow();
        value.setLength(headBytes);
      }
    }
  }
}
