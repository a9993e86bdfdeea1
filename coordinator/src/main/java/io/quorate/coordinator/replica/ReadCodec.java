package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.internode.Wire;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.row.CellSelection;
import io.quorate.sstable.row.Digest;
import io.quorate.sstable.row.FragmentValidator;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.ReadResult;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.List;

/**
 * Encoding of reads between nodes.
 *
 * <pre>
 *   read        := table 16 | token i64 | bytes key | updates | limits
 *   range read  := table 16 | position | last token i64 | row limit u32 | updates | limits
 *   updates     := awaited u8 (0 none, 1 those of this data centre, 2 all) | timeout in ms u32
 *   limits      := flags u8 (1 static, 2 reversed) | live rows u32 | now i64
 *                | slice count u16 | slice* | cells
 *   cells       := kind u8 (0 whole, 1 all, 2 selected, 3 in parts)
 *                | [range count u16 | (cell key | cell key)*, if selected] | [cell key, if in parts]
 *   cell key    := length u32 | bytes
 *   slice       := row start | row end
 *   position    := token i64 | bytes key | row after | cell key
 *   result      := live rows u32 | truncated u8 | [row reached, if truncated] | fragment to the end
 *   range result:= next u8 | [position] | partition count u32 | partition*
 *   partition   := token i64 | bytes key | fragment length u32 | fragment
 *   bytes       := length u16 | bytes
 *   row         := length u32 | row key, or a bound of row keys
 * </pre>
 *
 * <p>A row key is longer than its values, which can have 65,535 bytes. So its length has four
 * bytes.
 */
public final class ReadCodec {
  /** The bit of {@link AwaitedUpdates#isSynced}. It belongs to the feature of the change feed. */
  private static final int SYNCED = 4;

  private static final int STATIC = 1;
  private static final int REVERSED = 2;

  private static final int WHOLE_ROWS = 0;
  private static final int ALL_CELLS = 1;
  private static final int SELECTED_CELLS = 2;
  private static final int IN_PARTS = 3;

  private ReadCodec() {}

  /** Decodes a mutation that extends to the end of the buffer, and checks its token. */
  public static Mutation readMutation(ByteBuf in) {
    Mutation mutation = Mutation.parse(ByteBufUtil.getBytes(in));
    long token = Murmur3.token(mutation.bytes(), mutation.keyOffset(), mutation.keyLength());
    checkToken(mutation.token(), token);
    return mutation;
  }

  /** Rejects wrong tokens, which would break the order of rows on disk. */
  static void checkToken(long claimed, long token) {
    if (claimed != token) {
      throw new IllegalArgumentException(
          "token " + claimed + " does not match its key, which has token " + token);
    }
  }

  public static void writeLimits(ByteBuf out, ReadLimits limits) {
    out.writeByte((limits.includeStatic() ? STATIC : 0) | (limits.reversed() ? REVERSED : 0));
    out.writeInt(limits.liveRows());
    out.writeLong(limits.nowSeconds());
    Wire.writeList(out, limits.slices(), ReadCodec::writeSlice);
    writeCells(out, limits.cells());
  }

  private static void writeCells(ByteBuf out, CellSelection cells) {
    if (cells.isInParts()) {
      Wire.writeBytes32(out.writeByte(IN_PARTS), cells.from());
    } else if (cells.wantsAll()) {
      out.writeByte(cells.kind() == CellSelection.Kind.WHOLE ? WHOLE_ROWS : ALL_CELLS);
    } else {
      Wire.writeList(out.writeByte(SELECTED_CELLS), cells.wanted(), ReadCodec::writeSlice);
    }
  }

  public static void writeSlice(ByteBuf out, Slice slice) {
    Wire.writeBytes32(out, slice.start());
    Wire.writeBytes32(out, slice.end());
  }

  public static Slice readSlice(ByteBuf in) {
    return new Slice(Wire.readBytes32(in), Wire.readBytes32(in));
  }

  private static CellSelection readCells(ByteBuf in) {
    int kind = in.readByte();
    return switch (kind) {
      case WHOLE_ROWS -> CellSelection.WHOLE;
      case ALL_CELLS -> CellSelection.ALL;
      case IN_PARTS -> CellSelection.partFrom(Wire.readBytes32(in));
      case SELECTED_CELLS ->
          new CellSelection(
              CellSelection.Kind.SELECTED, Wire.readList(in, ReadCodec::readSlice), RowKeys.LOWEST);
      default -> throw new IllegalArgumentException("unknown kind of selected cells " + kind);
    };
  }

  public static void writeUpdates(ByteBuf out, AwaitedUpdates updates) {
    int scope =
        switch (updates.scope()) {
          case NONE -> 0;
          case OF_DATACENTER -> 1;
          case ALL -> 2;
        };
    out.writeByte(updates.isSynced() ? scope | SYNCED : scope);
    out.writeInt(updates.timeoutMillis());
  }

  public static AwaitedUpdates readUpdates(ByteBuf in) {
    int code = in.readByte();
    AwaitedUpdates.Scope scope =
        switch (code & ~SYNCED) {
          case 0 -> AwaitedUpdates.Scope.NONE;
          case 1 -> AwaitedUpdates.Scope.OF_DATACENTER;
          case 2 -> AwaitedUpdates.Scope.ALL;
          default -> throw new IllegalArgumentException("unknown kind of awaited updates " + code);
        };
    return new AwaitedUpdates(scope, in.readInt(), (code & SYNCED) != 0);
  }

  public static ReadLimits readLimits(ByteBuf in) {
    int flags = in.readByte();
    int liveRows = in.readInt();
    if (liveRows <= 0) {
      throw new IllegalArgumentException("a limit of " + liveRows + " rows");
    }
    long nowSeconds = in.readLong();
    List<Slice> slices = Wire.readList(in, ReadCodec::readSlice);
    return new ReadLimits(
        slices,
        (flags & STATIC) != 0,
        (flags & REVERSED) != 0,
        liveRows,
        nowSeconds,
        readCells(in));
  }

  public static void writePosition(ByteBuf out, RangePosition position) {
    out.writeLong(position.token());
    Wire.writeBytes16(out, position.key());
    Wire.writeBytes32(out, position.afterRow());
    Wire.writeBytes32(out, position.fromCell());
  }

  static RangePosition readPosition(ByteBuf in) {
    return new RangePosition(
        in.readLong(), Wire.readBytes16(in), Wire.readBytes32(in), Wire.readBytes32(in));
  }

  public static void writeResult(ByteBuf out, ReadResult result) {
    out.writeInt(result.liveRows());
    Wire.writeOptional(out, result.reached(), Wire::writeBytes32);
    out.writeBytes(result.fragment());
  }

  public static ReadResult readResult(ByteBuf in) {
    int liveRows = in.readInt();
    byte[] reached = in.readBoolean() ? Wire.readBytes32(in) : null;
    byte[] fragment = Wire.readRest(in);
    FragmentValidator.validate(fragment, 0, fragment.length);
    return new ReadResult(fragment, liveRows, reached);
  }

  public static Digest readDigest(ByteBuf in) {
    return new Digest(in.readLong(), in.readLong());
  }

  static void writeRows(ByteBuf out, RangeRows rows) {
    Wire.writeOptional(out, rows.next(), ReadCodec::writePosition);
    out.writeInt(rows.partitions().size());
    for (PartitionRows partition : rows.partitions()) {
      out.writeLong(partition.token());
      Wire.writeBytes16(out, partition.key());
      Wire.writeBytes32(out, partition.fragment());
    }
  }

  public static RangeRows readRows(ByteBuf in) {
    RangePosition next = in.readBoolean() ? readPosition(in) : null;
    int count = in.readInt();
    if (count < 0) {
      throw new IllegalArgumentException(count + " partitions");
    }
    List<PartitionRows> partitions = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long token = in.readLong();
      byte[] key = Wire.readKey(in);
      checkToken(token, Murmur3.token(key));
      byte[] fragment = Wire.readBytes32(in);
      FragmentValidator.validate(fragment, 0, fragment.length);
      partitions.add(new PartitionRows(token, key, fragment));
    }
    return new RangeRows(partitions, next);
  }
}
