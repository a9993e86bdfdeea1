package io.quorate.feed;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.replica.AwaitedUpdates;
import io.quorate.coordinator.replica.ReadCodec;
import io.quorate.coordinator.request.ChangeRead;
import java.util.UUID;

/**
 * The request for the entries of one node after a position.
 *
 * <pre>
 * READ_FEED := node id | consumer i64 | table id | since i64 | data centre text | tokens range
 *            | position i64 | series i64 | limit i32 | max bytes i32 | awaited updates
 *            | [last entry i64]
 * </pre>
 *
 * @param node the asked node. Its replacement may have the same address
 * @param position a stamp, or one of the constants
 * @param series as in {@link FeedCursor.Position}
 * @param limit the number of entries after which the answer may end
 * @param maxBytes the size after which the answer ends. It has at least one entry
 * @param lastEntry as in {@link FeedCursor.Position}; 0 is left out
 */
record TailRequest(
    UUID node,
    FeedCursor.Origin origin,
    long position,
    long series,
    int limit,
    int maxBytes,
    AwaitedUpdates updates,
    long lastEntry) {

  static final int MAX_BYTES = 1 << 20;

  /** The position of a node that has joined since the first page. All its entries are wanted. */
  static final long OF_NEW_NODE = 0;

  /** The position of a node that has not answered so far. It is below each floor. */
  static final long UNKNOWN = -1;

  /** Asks for a first position that includes the writes which are still under way (F7). */
  static final long RECENT = -2;

  /** Asks for a first position after all entries. */
  static final long HEAD = -3;

  TailRequest {
    if (position < HEAD || limit < 1 || limit > ChangeRead.MAX_ROWS) {
      throw new IllegalArgumentException(limit + " entries after position " + position);
    }
    maxBytes = Math.clamp(maxBytes, 1, MAX_BYTES);
  }

  boolean isFirst() {
    return position == RECENT || position == HEAD;
  }

  void write(ByteBuf out) {
    Wire.writeId(out, node);
    origin.write(out);
    out.writeLong(position).writeLong(series).writeInt(limit).writeInt(maxBytes);
    ReadCodec.writeUpdates(out, updates);
    if (lastEntry != 0) {
      out.writeLong(lastEntry);
    }
  }

  static TailRequest read(ByteBuf in) {
    return new TailRequest(
        Wire.readId(in),
        FeedCursor.Origin.read(in),
        in.readLong(),
        in.readLong(),
        in.readInt(),
        in.readInt(),
        ReadCodec.readUpdates(in),
        in.isReadable() ? in.readLong() : 0);
  }
}
