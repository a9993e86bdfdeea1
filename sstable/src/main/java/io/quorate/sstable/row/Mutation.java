package io.quorate.sstable.row;

import io.quorate.environment.Invariant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongBinaryOperator;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An update of one partition: the bytes that messages carry, the commit log stores and the engine
 * applies. Immutable, if nobody writes to its array, and safe for concurrent use.
 *
 * <pre>
 * Mutation := version u8 (1) | tableId 16 bytes | token i64 | keyLength u16 | key | fragment
 * </pre>
 *
 * <p>The mutation has its token, so that only the coordinator needs to compute it. The fragment
 * need not be canonical: ranges may overlap, and its deletions may cover its rows. The body of each
 * row is canonical.
 */
public final class Mutation {
  static final int VERSION = 1;
  public static final int TABLE_OFFSET = 1;
  public static final int TOKEN_OFFSET = 17;
  private static final int KEY_OFFSET = 27;

  private final byte[] bytes;
  private final int keyLength;

  private Mutation(byte[] bytes) {
    this.bytes = bytes;
    this.keyLength = ByteReader.unsignedShortAt(bytes, KEY_OFFSET - 2);
  }

  /** Wraps the bytes of a {@link FragmentWriter}, or bytes that were checked before. */
  public static Mutation of(byte[] bytes) {
    Invariant.check(bytes.length > KEY_OFFSET && bytes[0] == VERSION, "bytes of a mutation");
    return new Mutation(bytes);
  }

  /**
   * Wraps bytes from the network or a disk and checks all of them.
   *
   * @throws MalformedException when they are not a mutation
   */
  public static Mutation parse(byte[] bytes) {
    if (bytes.length <= KEY_OFFSET) {
      throw new MalformedException("a mutation of " + bytes.length + " bytes is too short");
    }
    if (bytes[0] != VERSION) {
      throw new MalformedException("mutation version " + bytes[0] + " is not " + VERSION);
    }
    Mutation mutation = new Mutation(bytes);
    if (mutation.keyLength == 0 || mutation.fragmentLength() < 1) {
      throw new MalformedException("partition key of " + mutation.keyLength + " bytes");
    }
    FragmentValidator.validate(bytes, mutation.fragmentOffset(), mutation.fragmentLength());
    return mutation;
  }

  /** The mutation that applies a fragment to a partition. */
  public static Mutation of(UUID tableId, long token, byte[] key, byte[] fragment) {
    ByteWriter out = new ByteWriter(KEY_OFFSET + key.length + fragment.length);
    writeHead(out, tableId, token, key);
    out.put(fragment);
    return new Mutation(out.toBytes());
  }

  /** Returns a mutation of the same partition with another fragment. */
  public Mutation with(byte[] fragment) {
    byte[] other = Arrays.copyOf(bytes, fragmentOffset() + fragment.length);
    System.arraycopy(fragment, 0, other, fragmentOffset(), fragment.length);
    return new Mutation(other);
  }

  /**
   * Returns the same update for another table.
   *
   * @param columns null if the columns have the same ids there
   */
  public Mutation into(UUID tableId, @Nullable ColumnMapping columns) {
    byte[] rows = columns == null ? fragment() : columns.convertFragment(fragment());
    return of(tableId, token(), key(), rows);
  }

  /** Returns one mutation that has the effect of several mutations of the same partition. */
  public static Mutation merge(List<Mutation> parts) {
    return parts.size() == 1 ? parts.getFirst() : MutationMerger.merge(parts);
  }

  static void writeHead(ByteWriter out, UUID tableId, long token, byte[] key) {
    Invariant.check(
        key.length > 0 && key.length <= 0xFFFF, "a partition key's length", key.length, 0xFFFF);
    out.putByte(VERSION);
    out.putUuid(tableId);
    out.putLong(token);
    out.putShort(key.length);
    out.put(key);
  }

  /** The encoded mutation. Do not modify. */
  public byte[] bytes() {
    return bytes;
  }

  public int sizeBytes() {
    return bytes.length;
  }

  public UUID tableId() {
    return new UUID(ByteReader.longAt(bytes, 1), ByteReader.longAt(bytes, 9));
  }

  public long token() {
    return ByteReader.longAt(bytes, TOKEN_OFFSET);
  }

  public int keyOffset() {
    return KEY_OFFSET;
  }

  public int keyLength() {
    return keyLength;
  }

  /** Returns a copy of the partition key. */
  public byte[] key() {
    return Arrays.copyOfRange(bytes, keyOffset(), fragmentOffset());
  }

  /** Returns a copy of the rows. */
  public byte[] fragment() {
    return Arrays.copyOfRange(bytes, fragmentOffset(), bytes.length);
  }

  /** Returns whether another mutation has the same partition key. Its table may differ. */
  public boolean hasKeyOf(Mutation other) {
    return Arrays.equals(
        bytes, KEY_OFFSET, fragmentOffset(), other.bytes, KEY_OFFSET, other.fragmentOffset());
  }

  public int fragmentOffset() {
    return KEY_OFFSET + keyLength;
  }

  public int fragmentLength() {
    return bytes.length - KEY_OFFSET - keyLength;
  }

  /**
   * Returns mutations that together have the effect of this one, and do not exceed a size. A
   * mutation is larger only if it has a single cell or deletion.
   */
  public List<Mutation> split(int maxBytes) {
    return bytes.length <= maxBytes ? List.of(this) : new MutationSplit(this, maxBytes).parts();
  }

  /** The greatest timestamp of anything in the mutation. */
  public long newestMicros() {
    return combined(Long.MIN_VALUE, Math::max);
  }

  /** The least timestamp of anything in the mutation. */
  public long oldestMicros() {
    return combined(Long.MAX_VALUE, Math::min);
  }

  /** The distinct timestamps in the mutation. */
  public Set<Long> timestampsMicros() {
    Set<Long> all = new HashSet<>();
    visitTimestamps((_, micros) -> all.add(micros));
    return all;
  }

  /**
   * Visits each timestamp at least once, with the key of its row. The key is empty for the deletion
   * of the partition or of a range.
   */
  public void visitTimestamps(ObjLongConsumer<byte[]> visitor) {
    FragmentReader fragment = new FragmentReader().reset(bytes, fragmentOffset(), fragmentLength());
    byte[] noRow = {};
    if (!fragment.partitionDeletion().isNone()) {
      visitor.accept(noRow, fragment.partitionDeletion().timestampMicros());
    }
    RowReader row = new RowReader();
    FragmentReader.Entry entry = fragment.next();
    while (entry != FragmentReader.Entry.END) {
      if (entry == FragmentReader.Entry.ROW) {
        byte[] key = fragment.rowKey();
        if (fragment.row(row).hasLiveness()) {
          visitor.accept(key, row.livenessTimestampMicros());
        }
        LongBinaryOperator visit =
            (_, micros) -> {
              visitor.accept(key, micros);
              return micros;
            };
        combined(row, RowReader.NO_TIMESTAMP, visit);
      } else {
        visitor.accept(noRow, fragment.timestampMicros());
      }
      entry = fragment.next();
    }
  }

  private long combined(long nothing, LongBinaryOperator operator) {
    FragmentReader fragment = new FragmentReader().reset(bytes, fragmentOffset(), fragmentLength());
    long result = nothing;
    if (!fragment.partitionDeletion().isNone()) {
      result = fragment.partitionDeletion().timestampMicros();
    }
    RowReader row = new RowReader();
    FragmentReader.Entry entry = fragment.next();
    while (entry != FragmentReader.Entry.END) {
      result =
          operator.applyAsLong(
              result,
              entry == FragmentReader.Entry.ROW
                  ? combined(fragment.row(row), nothing, operator)
                  : fragment.rangeTombstone().deletion().timestampMicros());
      entry = fragment.next();
    }
    return result;
  }

  private static long combined(RowReader row, long nothing, LongBinaryOperator operator) {
    long result = nothing;
    if (row.hasLiveness()) {
      result = row.livenessTimestampMicros();
    }
    if (row.hasDeletion()) {
      result = operator.applyAsLong(result, row.deletionTimestampMicros());
    }
    if (row.hasOriginalKey()) {
      result = operator.applyAsLong(result, row.originalKeyMicros());
    }
    while (row.nextCell()) {
      result = operator.applyAsLong(result, row.timestampMicros());
    }
    return result;
  }
}
