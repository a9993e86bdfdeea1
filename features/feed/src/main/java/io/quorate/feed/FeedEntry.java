package io.quorate.feed;

import io.quorate.metadata.roles.Grants;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The rows of one partition that a mutation has changed on a node. It has no values.
 *
 * <pre>
 * value := micros i64 | key length u16 | partition key | name*
 * name  := 1 u8 | length uvarint | row key
 *        | 2 u8 | length uvarint | start | length uvarint | end      a deleted slice
 *        | 3 u8 | grant i32 | name                                   since the upgrade from 0.5.0
 * </pre>
 *
 * @param micros the cluster clock at the write. It sorts the entries of different nodes, so that
 *     those of one write mostly share a page
 */
record FeedEntry(long stamp, long micros, long token, byte[] key, List<Name> names) {
  private static final int ROW = 1;
  private static final int SLICE = 2;
  private static final int WITH_GRANT = 3;

  /**
   * One row, or a deleted slice. That of a deleted partition contains the static row.
   *
   * @param grant the last one before the newest tombstone or TTL of this change, however late it
   *     has come (F12); 0 if it has none of them, and so cannot remove a row
   */
  record Name(Slice rows, boolean clears, int grant) {}

  /** Writes the grant of the next name. */
  static void writeGrant(ByteWriter out, int grant) {
    if (grant != Grants.BEFORE_ALL) {
      out.putByte(WITH_GRANT);
      out.putInt(grant);
    }
  }

  static void writeHead(ByteWriter out, long micros, byte[] key, int offset, int length) {
    out.putLong(micros);
    out.putShort(length);
    out.put(key, offset, length);
  }

  static void writeRow(ByteWriter out, byte[] rowKey, int offset, int length) {
    out.putByte(ROW);
    out.putLengthPrefixed(rowKey, offset, length);
  }

  static void writeSlice(ByteWriter out, byte[] start, byte[] end) {
    out.putByte(SLICE);
    out.putLengthPrefixed(start, 0, start.length);
    out.putLengthPrefixed(end, 0, end.length);
  }

  /** Returns the value of this entry. */
  byte[] encode() {
    ByteWriter out = new ByteWriter(64 + key.length);
    writeHead(out, micros, key, 0, key.length);
    for (Name name : names) {
      byte[] start = name.rows.start();
      writeGrant(out, name.grant);
      if (name.clears) {
        writeSlice(out, start, name.rows.end());
      } else {
        writeRow(out, start, 0, start.length);
      }
    }
    return out.toBytes();
  }

  /** Returns the token of an entry without decoding its names. */
  static long tokenOf(byte[] value) {
    ByteReader in = new ByteReader();
    in.over(value, Long.BYTES, value.length - Long.BYTES);
    return Murmur3.token(in.readBytes(in.readUnsignedShort()));
  }

  /**
   * @throws RuntimeException if the value is malformed
   */
  static FeedEntry decode(long stamp, byte[] value) {
    ByteReader in = new ByteReader();
    in.over(value, 0, value.length);
    long micros = in.readLong();
    byte[] key = in.readBytes(in.readUnsignedShort());
    List<Name> names = new ArrayList<>(1);
    while (in.hasRemaining()) {
      int kind = in.readByte();
      int grant = kind == WITH_GRANT ? in.readInt() : Grants.BEFORE_ALL;
      boolean clears = (kind == WITH_GRANT ? in.readByte() : kind) == SLICE;
      byte[] start = in.readBytes(in.readLength());
      Slice rows = clears ? new Slice(start, in.readBytes(in.readLength())) : Slice.ofRow(start);
      names.add(new Name(rows, clears, grant));
    }
    if (key.length == 0 || names.isEmpty()) {
      throw new MalformedException("an entry of the change feed names no row");
    }
    return new FeedEntry(stamp, micros, Murmur3.token(key), key, names);
  }

  /** Returns this entry without the rows below a bound. It may have no name left. */
  FeedEntry from(byte[] bound) {
    List<Name> rest = new ArrayList<>();
    for (Name name : names) {
      if (Arrays.compareUnsigned(name.rows.start(), bound) >= 0) {
        rest.add(name);
      } else if (Arrays.compareUnsigned(name.rows.end(), bound) > 0) {
        rest.add(new Name(new Slice(bound, name.rows.end()), name.clears, name.grant));
      }
    }
    return new FeedEntry(stamp, micros, token, key, rest);
  }

  /** Returns whether all rows of this entry are below a bound. */
  boolean isBelow(byte[] bound) {
    return names.stream().allMatch(name -> Arrays.compareUnsigned(name.rows.end(), bound) <= 0);
  }

  /** Returns about the memory that this entry takes. */
  int sizeBytes() {
    int bytes = 64 + key.length;
    for (Name name : names) {
      bytes += 64 + name.rows.start().length + name.rows.end().length;
    }
    return bytes;
  }
}
