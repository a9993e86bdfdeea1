package io.quorate.coordinator.replica;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.quorate.coordinator.request.Coordinator.RangeRows;
import io.quorate.coordinator.request.RangeRead;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.RangeCommand;
import io.quorate.sstable.ReadCommand;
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
import java.util.UUID;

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
 */
public final class ReadCodec {
  private static final int STATIC = 1;
  private static final int REVERSED = 2;

  private static final int WHOLE_ROWS = 0;
  private static final int ALL_CELLS = 1;
  private static final int SELECTED_CELLS = 2;
  private static final int IN_PARTS = 3;

  /** A read that another node has sent. */
  public record Received<T>(T command, AwaitedUpdates updates) {}

  private ReadCodec() {}

  public static void write(
      ByteBuf out, UUID table, long token, byte[] key, ReadLimits limits, AwaitedUpdates updates) {
    writeUuid(out, table);
    out.writeLong(token);
    writeBytes(out, key);
    writeUpdates(out, updates);
    writeLimits(out, limits);
  }

  static Received<ReadCommand> readCommand(ByteBuf in) {
    UUID table = readUuid(in);
    long token = in.readLong();
    byte[] key = readKey(in);
    AwaitedUpdates updates = readUpdates(in);
    return new Received<>(new ReadCommand(table, token, key, readLimits(in)), updates);
  }

  public static void writeRange(ByteBuf out, RangeRead read, AwaitedUpdates updates) {
    writeUuid(out, read.table().id());
    writePosition(out, read.from());
    out.writeLong(read.lastToken());
    out.writeInt(read.rowLimit());
    writeUpdates(out, updates);
    writeLimits(out, read.limits());
    out.writeLong(read.sinceMicros());
    out.writeBoolean(false); // accepts damage: only a RangeFetch does
  }

  /** Decodes the output of {@link #writeRange} as a command for the storage engine. */
  public static Received<RangeCommand> readRange(ByteBuf in) {
    UUID table = readUuid(in);
    RangePosition from = readPosition(in);
    long lastToken = in.readLong();
    int rowLimit = in.readInt();
    AwaitedUpdates updates = readUpdates(in);
    ReadLimits limits = readLimits(in);
    if (limits.reversed()) {
      throw new IllegalArgumentException("a range is not read backwards");
    }
    RangeCommand command =
        LocalReplica.rangeCommand(table, from, lastToken, limits, rowLimit, in.readLong());
    boolean acceptsDamage = in.readBoolean();
    return new Received<>(acceptsDamage ? command.acceptingDamage() : command, updates);
  }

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

  public static byte[] readKey(ByteBuf in) {
    byte[] key = readBytes(in);
    if (key.length == 0) {
      throw new IllegalArgumentException("an empty partition key");
    }
    return key;
  }

  public static void writeUuid(ByteBuf out, UUID uuid) {
    out.writeLong(uuid.getMostSignificantBits());
    out.writeLong(uuid.getLeastSignificantBits());
  }

  public static UUID readUuid(ByteBuf in) {
    return new UUID(in.readLong(), in.readLong());
  }

  public static void writeBytes(ByteBuf out, byte[] bytes) {
    writeUnsignedShort(out, bytes.length);
    out.writeBytes(bytes);
  }

  /** Writes a length or a count. Rejects a number that two bytes cannot hold. */
  private static void writeUnsignedShort(ByteBuf out, int value) {
    if (value > 0xFFFF) {
      throw new IllegalArgumentException(value + " does not fit into two bytes");
    }
    out.writeShort(value);
  }

  public static byte[] readBytes(ByteBuf in) {
    byte[] bytes = new byte[in.readUnsignedShort()];
    in.readBytes(bytes);
    return bytes;
  }

  /** Writes a row key. It is longer than its values, which can have 65,535 bytes. */
  static void writeRowKey(ByteBuf out, byte[] rowKey) {
    out.writeInt(rowKey.length).writeBytes(rowKey);
  }

  static byte[] readRowKey(ByteBuf in) {
    int length = in.readInt();
    if (length < 0 || length > in.readableBytes()) {
      throw new IllegalArgumentException("a row key of " + length + " bytes is truncated");
    }
    byte[] rowKey = new byte[length];
    in.readBytes(rowKey);
    return rowKey;
  }

  public static void writeLimits(ByteBuf out, ReadLimits limits) {
    out.writeByte((limits.includeStatic() ? STATIC : 0) | (limits.reversed() ? REVERSED : 0));
    out.writeInt(limits.liveRows());
    out.writeLong(limits.nowSeconds());
    writeUnsignedShort(out, limits.slices().size());
    for (Slice slice : limits.slices()) {
      writeRowKey(out, slice.start());
      writeRowKey(out, slice.end());
    }
    writeCells(out, limits.cells());
  }

  private static void writeCells(ByteBuf out, CellSelection cells) {
    if (cells.isInParts()) {
      writeCellKey(out.writeByte(IN_PARTS), cells.from());
    } else if (cells.wantsAll()) {
      out.writeByte(cells.kind() == CellSelection.Kind.WHOLE ? WHOLE_ROWS : ALL_CELLS);
    } else {
      writeUnsignedShort(out.writeByte(SELECTED_CELLS), cells.wanted().size());
      for (Slice range : cells.wanted()) {
        writeCellKey(out, range.start());
        writeCellKey(out, range.end());
      }
    }
  }

  private static CellSelection readCells(ByteBuf in) {
    int kind = in.readByte();
    return switch (kind) {
      case WHOLE_ROWS -> CellSelection.WHOLE;
      case ALL_CELLS -> CellSelection.ALL;
      case IN_PARTS -> CellSelection.partFrom(readCellKey(in));
      case SELECTED_CELLS -> {
        List<Slice> ranges = new ArrayList<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
          ranges.add(new Slice(readCellKey(in), readCellKey(in)));
        }
        yield new CellSelection(CellSelection.Kind.SELECTED, ranges, RowKeys.LOWEST);
      }
      default -> throw new IllegalArgumentException("unknown kind of selected cells " + kind);
    };
  }

  private static void writeCellKey(ByteBuf out, byte[] key) {
    out.writeInt(key.length).writeBytes(key);
  }

  private static byte[] readCellKey(ByteBuf in) {
    return ByteBufUtil.getBytes(in.readSlice(in.readInt()));
  }

  public static void writeUpdates(ByteBuf out, AwaitedUpdates updates) {
    out.writeByte(
        switch (updates.scope()) {
          case NONE -> 0;
          case OF_DATACENTER -> 1;
          case ALL -> 2;
        });
    out.writeInt(updates.timeoutMillis());
  }

  static AwaitedUpdates readUpdates(ByteBuf in) {
    int code = in.readByte();
    AwaitedUpdates.Scope scope =
        switch (code) {
          case 0 -> AwaitedUpdates.Scope.NONE;
          case 1 -> AwaitedUpdates.Scope.OF_DATACENTER;
          case 2 -> AwaitedUpdates.Scope.ALL;
          default -> throw new IllegalArgumentException("unknown kind of awaited updates " + code);
        };
    return new AwaitedUpdates(scope, in.readInt());
  }

  public static ReadLimits readLimits(ByteBuf in) {
    int flags = in.readByte();
    int liveRows = in.readInt();
    if (liveRows <= 0) {
      throw new IllegalArgumentException("a limit of " + liveRows + " rows");
    }
    long nowSeconds = in.readLong();
    int count = in.readUnsignedShort();
    List<Slice> slices = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      slices.add(new Slice(readRowKey(in), readRowKey(in)));
    }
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
    writeBytes(out, position.key());
    writeRowKey(out, position.afterRow());
    writeCellKey(out, position.fromCell());
  }

  static RangePosition readPosition(ByteBuf in) {
    return new RangePosition(in.readLong(), readBytes(in), readRowKey(in), readCellKey(in));
  }

  public static void writeResult(ByteBuf out, ReadResult result) {
    out.writeInt(result.liveRows());
    byte[] reached = result.reached();
    out.writeBoolean(reached != null);
    if (reached != null) {
      writeRowKey(out, reached);
    }
    out.writeBytes(result.fragment());
  }

  public static ReadResult readResult(ByteBuf in) {
    int liveRows = in.readInt();
    byte[] reached = in.readBoolean() ? readRowKey(in) : null;
    byte[] fragment = new byte[in.readableBytes()];
    in.readBytes(fragment);
    FragmentValidator.validate(fragment, 0, fragment.length);
    return new ReadResult(fragment, liveRows, reached);
  }

  public static Digest readDigest(ByteBuf in) {
    return new Digest(in.readLong(), in.readLong());
  }

  static void writeRows(ByteBuf out, RangeRows rows) {
    out.writeBoolean(rows.next() != null);
    if (rows.next() != null) {
      writePosition(out, rows.next());
    }
    out.writeInt(rows.partitions().size());
    for (PartitionRows partition : rows.partitions()) {
      out.writeLong(partition.token());
      writeBytes(out, partition.key());
      out.writeInt(partition.fragment().length);
      out.writeBytes(partition.fragment());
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
      byte[] key = readKey(in);
      checkToken(token, Murmur3.token(key));
      int length = in.readInt();
      if (length < 0 || length > in.readableBytes()) {
        throw new IllegalArgumentException("a fragment of " + length + " bytes is truncated");
      }
      byte[] fragment = new byte[length];
      in.readBytes(fragment);
      FragmentValidator.validate(fragment, 0, fragment.length);
      partitions.add(new PartitionRows(token, key, fragment));
    }
    return new RangeRows(partitions, next);
  }
}
