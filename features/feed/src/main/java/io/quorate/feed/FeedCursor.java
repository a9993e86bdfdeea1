package io.quorate.feed;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.request.ChangeRead;
import io.quorate.environment.Crc32c;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.FeedHistory;
import io.quorate.metadata.feed.ChangeFeeds;
import io.quorate.protocol.types.RowKey;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.TokenRange;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * All that a consumer has received so far. The server stores nothing about it. Immutable.
 *
 * <pre>
 * cursor   := version u8 (1) | origin | epoch i64 | ownership epoch i64 | removed i32 | quorum i32
 *           | pace i32 | list of (node id | position) | list of the ids of lost nodes
 *           | has scan u8 | [token i64 | key bytes16 | row key bytes32]
 *           | [last entry i64 of each position | [grant i32]] | crc32c u32 of all before
 * origin   := consumer i64 | table id | since i64 | data centre text | tokens range
 * position := stamp i64 | series i64 | place bytes32
 * </pre>
 *
 * <p>A cursor that a client has kept from release 0.3.0 lacks the last entries.
 *
 * @param epoch the epoch of the table's last change, as of the last page
 * @param covered the ownership at the last covering page
 * @param pace the most names that the next page takes. It falls if their rows do not fit
 * @param lost the nodes whose entries had a gap since the last covering page
 * @param scan the position of the first scan; null when it has ended
 * @param grant no row may be named that was gone before the grant with this number (F12)
 */
record FeedCursor(
    Origin origin,
    long epoch,
    Coverage.Owners covered,
    int pace,
    SortedMap<UUID, Position> positions,
    SortedSet<UUID> lost,
    @Nullable RangePosition scan,
    int grant) {

  private static final int VERSION = 1;
  private static final int MAX_ROW_KEY_BYTES = RowKey.MAX_BYTES + 8;

  /**
   * The parts that the first page has set.
   *
   * @param consumer a random number, by which nodes tell consumers apart
   * @param since the epoch of the metadata of the first page
   * @param datacenter the one whose nodes are asked, or {@link ChangeFeeds#EVERYWHERE}
   */
  record Origin(long consumer, UUID table, long since, String datacenter, TokenRange tokens) {
    @Nullable String interruption(ClusterMetadata metadata) {
      return FeedHistory.interruption(metadata, table, datacenter, since);
    }

    void write(ByteBuf out) {
      Wire.writeId(out.writeLong(consumer), table);
      Wire.writeText(out.writeLong(since), datacenter);
      Wire.writeRange(out, tokens);
    }

    static Origin read(ByteBuf in) {
      return new Origin(
          in.readLong(), Wire.readId(in), in.readLong(), Wire.readText(in), Wire.readRange(in));
    }
  }

  /**
   * The entries of a node were delivered up to a stamp.
   *
   * @param series see {@link FeedSeries}; 0 if the node has not answered yet
   * @param place the rows below this bound were also delivered of an entry with the next stamp
   * @param lastEntry the stamp of the last entry that was delivered in this series; 0 if none was
   */
  record Position(long stamp, long series, byte[] place, long lastEntry) {
    static final Position OF_NEW_NODE = new Position(TailRequest.OF_NEW_NODE, 0);
    static final Position UNKNOWN = new Position(TailRequest.UNKNOWN, 0);

    Position(long stamp, long series) {
      this(stamp, series, RowKeys.LOWEST, 0);
    }

    Position withLastEntry(long entry) {
      return new Position(stamp, series, place, entry);
    }
  }

  Position position(UUID node) {
    return positions.getOrDefault(node, Position.OF_NEW_NODE);
  }

  /** Returns the cursor of a consumer that takes over a part of the tokens. */
  FeedCursor narrowed(TokenRange part) {
    RangePosition rest = scan;
    if (rest != null && !part.contains(rest.token())) {
      rest = rest.token() < part.first() ? RangePosition.startOf(part.first()) : null;
    }
    Origin ofPart =
        new Origin(origin.consumer, origin.table, origin.since, origin.datacenter, part);
    return new FeedCursor(ofPart, epoch, covered, pace, positions, lost, rest, grant);
  }

  FeedCursor with(@Nullable RangePosition otherScan, int otherGrant) {
    return new FeedCursor(origin, epoch, covered, pace, positions, lost, otherScan, otherGrant);
  }

  /** Returns whether each node that an earlier cursor knows has moved on by some time. */
  boolean isAheadOf(FeedCursor earlier, long nanos) {
    return earlier.positions.entrySet().stream()
        .allMatch(each ->
            each.getValue().stamp == TailRequest.UNKNOWN
                || position(each.getKey()).stamp - each.getValue().stamp >= nanos);
  }

  byte[] encode() {
    ByteBuf out = Unpooled.buffer(128 + 48 * positions.size()).writeByte(VERSION);
    origin.write(out);
    out.writeLong(epoch).writeLong(covered.epoch()).writeInt(covered.removed());
    out.writeInt(covered.quorum()).writeInt(pace);
    Wire.writeCount(out, positions.size());
    positions.forEach((node, position) -> {
      Wire.writeId(out, node);
      Wire.writeBytes32(out.writeLong(position.stamp).writeLong(position.series), position.place);
    });
    Wire.writeList(out, List.copyOf(lost), Wire::writeId);
    out.writeBoolean(scan != null);
    if (scan != null) {
      Wire.writeBytes16(out.writeLong(scan.token()), scan.key());
      Wire.writeBytes32(out, scan.afterRow());
    }
    if (grant != 0 || positions.values().stream().anyMatch(it -> it.lastEntry != 0)) {
      positions.values().forEach(position -> out.writeLong(position.lastEntry));
    }
    if (grant != 0) {
      out.writeInt(grant);
    }
    return ByteBufUtil.getBytes(out.writeInt(Crc32c.of(out.array(), 0, out.writerIndex())));
  }

  /** Returns null if the bytes are no cursor. A superuser can forge one, as it needs no seal. */
  static @Nullable FeedCursor decode(byte[] bytes) {
    int end = bytes.length - Integer.BYTES;
    if (end < 1
        || bytes[0] != VERSION
        || ByteReader.intAt(bytes, end) != Crc32c.of(bytes, 0, end)) {
      return null;
    }
    try {
      return read(Unpooled.wrappedBuffer(bytes, 1, end - 1));
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
      return null;
    }
  }

  private static FeedCursor read(ByteBuf in) {
    Origin origin = Origin.read(in);
    long epoch = in.readLong();
    Coverage.Owners covered = new Coverage.Owners(in.readLong(), in.readInt(), in.readInt());
    int pace = Math.clamp(in.readInt(), 1, ChangeRead.MAX_ROWS);
    SortedMap<UUID, Position> positions = new TreeMap<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      UUID node = Wire.readId(in);
      long stamp = Math.max(TailRequest.UNKNOWN, in.readLong());
      positions.put(node, new Position(stamp, in.readLong(), bound(in), 0));
    }
    SortedSet<UUID> lost = new TreeSet<>(Wire.readList(in, Wire::readId));
    RangePosition scan =
        in.readBoolean() ? new RangePosition(in.readLong(), Wire.readBytes16(in), bound(in)) : null;
    if (in.isReadable()) {
      positions.replaceAll((_, position) -> position.withLastEntry(in.readLong()));
    }
    int grant = in.isReadable() ? in.readInt() : 0;
    return new FeedCursor(origin, epoch, covered, pace, positions, lost, scan, grant);
  }

  private static byte[] bound(ByteBuf in) {
    byte[] bound = Wire.readBytes32(in);
    if (bound.length > MAX_ROW_KEY_BYTES || Arrays.compareUnsigned(bound, RowKeys.highest()) > 0) {
      throw new IllegalArgumentException("not a bound of rows");
    }
    return bound;
  }
}
