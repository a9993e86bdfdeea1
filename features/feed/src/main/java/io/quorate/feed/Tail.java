package io.quorate.feed;

import io.netty.buffer.ByteBuf;
import io.quorate.coordinator.internode.Wire;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries of one node after a position, in the order of their stamps.
 *
 * <pre>
 * tail := series i64 | up to i64 | has more u8 | lacks updates u8 | is lost u8
 *       | list of (stamp i64 | bytes32)
 * </pre>
 *
 * @param series see {@link FeedSeries}
 * @param upTo there is no other wanted entry up to this stamp
 * @param hasMore true if the answer ends before the head
 * @param lacksUpdates true if the node may have acknowledged conditional updates or transactions
 *     that have no entries yet
 * @param isLost true if entries after the position may be gone
 */
record Tail(
    List<FeedEntry> entries,
    long series,
    long upTo,
    boolean hasMore,
    boolean lacksUpdates,
    boolean isLost) {

  /** Returns this tail without the part of its first entry that was delivered already. */
  Tail after(FeedCursor.Position position) {
    if (entries.isEmpty() || entries.getFirst().stamp() != position.stamp() + 1) {
      return this;
    }
    List<FeedEntry> rest = new ArrayList<>(entries);
    rest.set(0, entries.getFirst().from(position.place()));
    rest.removeIf(entry -> entry.names().isEmpty());
    return new Tail(rest, series, upTo, hasMore, lacksUpdates, isLost);
  }

  /** Returns the position after all entries of this tail. */
  FeedCursor.Position end() {
    return new FeedCursor.Position(upTo, series);
  }

  long sizeBytes() {
    return entries.stream().mapToLong(FeedEntry::sizeBytes).sum();
  }

  void write(ByteBuf out) {
    out.writeLong(series).writeLong(upTo);
    out.writeBoolean(hasMore).writeBoolean(lacksUpdates).writeBoolean(isLost);
    Wire.writeList(
        out,
        entries,
        (to, entry) -> Wire.writeBytes32(to.writeLong(entry.stamp()), entry.encode()));
  }

  static Tail read(ByteBuf in) {
    long series = in.readLong();
    long upTo = in.readLong();
    boolean hasMore = in.readBoolean();
    boolean lacksUpdates = in.readBoolean();
    boolean isLost = in.readBoolean();
    return new Tail(
        Wire.readList(in, Tail::readEntry), series, upTo, hasMore, lacksUpdates, isLost);
  }

  private static FeedEntry readEntry(ByteBuf in) {
    return FeedEntry.decode(in.readLong(), Wire.readBytes32(in));
  }
}
