package io.quorate.sstable.index;

import io.quorate.sstable.row.ByteWriter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The codes of some points near one centroid, each with a key. A <em>code</em> has one bit for each
 * dimension: the sign of the point minus the centroid. With two factors, it gives an estimate of
 * the distance to a query, and of the error of that estimate (Gao and Long, RaBitQ, SIGMOD 2024).
 *
 * <p>A short point has a second bit for each dimension, which halves the error. It is the sign of
 * what remains after a step of one standard deviation towards zero. So the two bits stand for -3,
 * -1, 1 or 3. Otherwise a search would have to read hundreds of rows.
 *
 * <pre>
 * list   := 04 | width u24 | count u32 | centroid f32 * width | record * count | key * count
 * record := code | factor f32 | squared length f32 | offset f32 | key end u32
 * code   := first bits, width / 8 bytes | second bits, width / 8 bytes if the width is 128
 * </pre>
 *
 * <p>Numbers are little-endian. The squared length is that of the point minus the centroid. The
 * factor is the squared length divided by the product of the code and that difference. The offset
 * is the product of the centroid and the code. Keys are counted from the start of the first key.
 *
 * <p>A list does not change, unless the array from which it was {@linkplain #read read} does.
 */
public final class CodeList {
  static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  /** The first byte, which differs from that of all other blocks of an SSTable. */
  private static final int KIND = 4;

  private static final int HEADER_BYTES = 8;
  private static final int TAIL_BYTES = 16;

  /** The greatest width with two bits for each dimension. */
  private static final int SHORT_WIDTH = 128;

  final float[] centroid;
  final byte[] records;
  final int recordsOffset;
  final int recordBytes;
  private final int count;
  private final byte[] keys;
  private final int keysOffset;

  private CodeList(
      float[] centroid, byte[] records, int recordsOffset, int count, byte[] keys, int keysOffset) {
    this.centroid = centroid;
    this.records = records;
    this.recordsOffset = recordsOffset;
    this.recordBytes = recordBytes(centroid.length);
    this.count = count;
    this.keys = keys;
    this.keysOffset = keysOffset;
  }

  private static int recordBytes(int width) {
    return bitsPerDimension(width) * width / Byte.SIZE + TAIL_BYTES;
  }

  static int bitsPerDimension(int width) {
    return width <= SHORT_WIDTH ? 2 : 1;
  }

  /** Returns the list at the start of a block whose checksum was verified. */
  public static CodeList read(byte[] block) {
    int count = (int) INTS.get(block, Integer.BYTES);
    float[] centroid = new float[((int) INTS.get(block, 0) >>> Byte.SIZE)];
    ByteBuffer.wrap(block, HEADER_BYTES, centroid.length * Float.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .asFloatBuffer()
        .get(centroid);
    int records = HEADER_BYTES + centroid.length * Float.BYTES;
    return new CodeList(
        centroid, block, records, count, block, records + count * recordBytes(centroid.length));
  }

  /**
   * Returns whether a whole block has one bit for each dimension of a short point. The commit
   * ef33f523 wrote such lists, with the same first byte.
   *
   * @param keyBytes the length of each key
   */
  public static boolean lacksSecondBits(byte[] block, int keyBytes) {
    CodeList list = read(block);
    int oneBitBytes = list.centroid.length / Byte.SIZE + TAIL_BYTES;
    return oneBitBytes < list.recordBytes
        && block.length - list.recordsOffset == (long) list.count * (oneBitBytes + keyBytes);
  }

  public int count() {
    return count;
  }

  static float floatAt(byte[] bytes, int offset) {
    return Float.intBitsToFloat((int) INTS.get(bytes, offset));
  }

  /** Returns the array that holds the keys. */
  public byte[] keys() {
    return keys;
  }

  /** Returns the offset of a key. That of the next key is its end, also for the last one. */
  public int keyOffset(int number) {
    return number == 0
        ? keysOffset
        : keysOffset + (int) INTS.get(records, recordsOffset + number * recordBytes - 4);
  }

  /** Returns a builder of a list with the same centroid. */
  public Builder emptied() {
    return new Builder(centroid);
  }

  /** Collects the records of a list. Not thread-safe. */
  public static final class Builder {
    private final float[] centroid;
    private final ByteWriter records = new ByteWriter(0);
    private final ByteWriter keys = new ByteWriter(0);
    private int count;

    /**
     * @param centroid must not change afterwards
     */
    public Builder(float[] centroid) {
      this.centroid = centroid;
    }

    public float[] centroid() {
      return centroid;
    }

    public int count() {
      return count;
    }

    /** Returns the size of the records and keys. */
    public int sizeBytes() {
      return records.length() + keys.length();
    }

    public long memoryBytes() {
      return (long) centroid.length * Float.BYTES + records.bytes().length + keys.bytes().length;
    }

    /** Adds a point, and returns the square of its distance to the centroid. */
    public float add(float[] point, byte[] key, int keyOffset, int keyLength) {
      int at = beginRecord();
      float squares = VectorSpace.squaredDistance(point, centroid);
      float step = 0;
      float product = 0;
      float offset = 0;
      // Round 0 stores the sign. Round 1 tells if the size is above the typical one, and counts
      // half.
      for (int round = 0; round < bitsPerDimension(centroid.length); round++) {
        product *= 2;
        offset *= 2;
        for (int word = 0; word < centroid.length; word += Long.SIZE, at += Long.BYTES) {
          long negative = 0;
          for (int bit = 0; bit < Long.SIZE; bit++) {
            float value = point[word + bit] - centroid[word + bit];
            int sign = signOf(value - flipped(step, signOf(value)));
            negative |= (long) (sign >>> 31) << bit;
            offset += flipped(centroid[word + bit], sign);
            product += flipped(value, sign);
          }
          LONGS.set(records.bytes(), at, ~negative);
        }
        step = (float) Math.sqrt(squares / centroid.length);
      }
      INTS.set(records.bytes(), at, Float.floatToIntBits(product == 0 ? 0 : squares / product));
      INTS.set(records.bytes(), at + Float.BYTES, Float.floatToIntBits(squares));
      INTS.set(records.bytes(), at + 2 * Float.BYTES, Float.floatToIntBits(offset));
      endRecord(key, keyOffset, keyLength);
      return squares;
    }

    private static int signOf(float value) {
      return Float.floatToRawIntBits(value) & Integer.MIN_VALUE;
    }

    /** Returns a value, or its negative if the sign bit is set. Needs no branch. */
    private static float flipped(float value, int sign) {
      return Float.intBitsToFloat(Float.floatToRawIntBits(value) ^ sign);
    }

    /** Adds a code of a list with the same centroid, with another key or the same. */
    public void copy(CodeList source, int number, byte[] key, int keyOffset, int keyLength) {
      int at = beginRecord();
      int from = source.recordsOffset + number * source.recordBytes;
      System.arraycopy(source.records, from, records.bytes(), at, source.recordBytes);
      endRecord(key, keyOffset, keyLength);
    }

    private int beginRecord() {
      records.reserve(recordBytes(centroid.length));
      return records.length();
    }

    private void endRecord(byte[] key, int offset, int length) {
      keys.put(key, offset, length);
      records.setLength(++count * recordBytes(centroid.length));
      INTS.set(records.bytes(), records.length() - Integer.BYTES, keys.length());
    }

    /** Returns the present records. Another thread may read them while further ones are added. */
    public CodeList list() {
      return new CodeList(centroid, records.bytes(), 0, count, keys.bytes(), 0);
    }

    /** Returns the list as a block. */
    public ByteWriter encode() {
      byte[] head = new byte[HEADER_BYTES + centroid.length * Float.BYTES];
      ByteBuffer.wrap(head)
          .order(ByteOrder.LITTLE_ENDIAN)
          .putInt((centroid.length << Byte.SIZE) | KIND)
          .putInt(count)
          .asFloatBuffer()
          .put(centroid);
      ByteWriter block = new ByteWriter(head.length + sizeBytes());
      block.put(head);
      block.put(records.bytes(), 0, records.length());
      block.put(keys.bytes(), 0, keys.length());
      return block;
    }
  }
}
