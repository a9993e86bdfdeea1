package io.quorate.sstable.block;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Dates;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.RowKeys;
import io.quorate.sstable.row.RowReader;

/**
 * Joins the streams that {@link DeltaEncoder} draws to a packed block with the same entries. Its
 * values share no bytes.
 *
 * <p>Each read that misses the block cache comes here. The checksum was verified before, so only
 * array bounds are checked. An invalid structure leads to a {@link MalformedException} or an {@link
 * IndexOutOfBoundsException}. Reused, not thread-safe.
 */
final class DeltaDecoder {
  /** Zeros before the row key, so that a step can always change eight bytes. */
  private static final int PADDING = Long.BYTES;

  /** Greater than the streams and the result for each block that gets strong compression. */
  static final int MOST_BYTES = 16 * StrongCompressor.MOST_BLOCK_BYTES;

  /** The streams, and the offset of the next byte of each. */
  private byte[] in = RowKeys.LOWEST;

  private int shapes;
  private int steps;
  private int micros;
  private int seconds;
  private int contents;

  /** The packed block, and the offset of its next byte. */
  private byte[] out = RowKeys.LOWEST;

  private int at;

  private final ByteWriter rowKey = new ByteWriter(64);
  private final TimePrediction times = new TimePrediction();
  private int partitionKeyLength;
  private long step;

  /** The last result of {@link #readVarlong}. */
  private long number;

  /** Replaces the content of {@code packed} by the block. */
  void decode(ByteWriter deltas, ByteWriter packed) {
    in = deltas.bytes();
    ByteReader header = new ByteReader();
    header.over(in, 0, deltas.length());
    int unpackedLength = header.readUvarint();
    int packedLength = header.readUvarint();
    if (packedLength > MOST_BYTES) {
      throw new MalformedException("the length of a block is wrong");
    }
    shapes = skipStream(header);
    int shapesEnd = header.position();
    steps = skipStream(header);
    micros = skipStream(header);
    seconds = skipStream(header);
    contents = skipStream(header);

    packed.clear();
    packed.reserve(packedLength);
    out = packed.bytes();
    at = 0;
    rowKey.clear();
    rowKey.putLong(0);
    times.beginBlock();
    partitionKeyLength = 0;
    step = 0;
    while (shapes < shapesEnd) {
      putEntry(packed);
    }
    if (at == 0 || out[0] >= 0 || contents != deltas.length()) {
      throw new MalformedException("the streams of a block do not agree");
    }
    packed.setLength(at);
    packed.putInt(unpackedLength);
    out = RowKeys.LOWEST;
  }

  /** Returns the offset of the stream. */
  private static int skipStream(ByteReader header) {
    int length = header.readLength();
    header.skipChecked(length);
    return header.position() - length;
  }

  private void putEntry(ByteWriter packed) {
    int control = in[shapes++];
    out[at++] = (byte) (control & ~BlockPacker.VALUE_SHARED);
    boolean beginsPartition = (control & BlockPacker.PARTITION) != 0;
    if (beginsPartition) {
      putPartitionKey(control);
    } else if ((control & DeltaEncoder.STEP) != 0) {
      putStep();
    } else {
      putRowKey(putLength());
    }

    if ((control & DeltaEncoder.ROW) == 0) {
      putContents(putLength());
      return;
    }
    times.beginRow(beginsPartition);
    int start = ++at;
    putBody();
    packed.setLength(at);
    packed.insertLengthBefore(start);
    out = packed.bytes();
    at = packed.length();
  }

  private void putPartitionKey(int control) {
    if ((control & BlockPacker.TOKEN) != 0) {
      putContents(Long.BYTES);
    }
    if ((control & BlockPacker.SAME_LENGTH) == 0) {
      partitionKeyLength = ByteReader.unsignedShortAt(in, contents);
      putContents(Short.BYTES);
    }
    putContents(partitionKeyLength);
    if ((control & BlockPacker.SAME_ROW) == 0) {
      putRowKey(0);
    }
  }

  private void putRowKey(int shared) {
    if (shared > rowKey.length() - PADDING) {
      throw new MalformedException("a row key shares more bytes than the previous key has");
    }
    int rest = putLength();
    putContents(rest);
    rowKey.setLength(PADDING + shared);
    rowKey.put(in, contents - rest, rest);
  }

  private void putStep() {
    byte[] key = rowKey.bytes();
    int word = rowKey.length() - (in[shapes++] & 0xFF) - Long.BYTES;
    long before = ByteReader.longAt(key, word);
    steps = readVarlong(steps);
    step += number;
    ByteWriter.setLong(key, word, before + step);

    int changed = word + Long.numberOfLeadingZeros(before ^ (before + step)) / Byte.SIZE;
    if (changed < PADDING) {
      throw new MalformedException("a step changes bytes before its row key");
    }
    at = ByteWriter.setUvarint(out, at, changed - PADDING);
    at = ByteWriter.setUvarint(out, at, rowKey.length() - changed);
    for (int i = changed; i < rowKey.length(); i++) {
      out[at++] = key[i];
    }
  }

  private void putBody() {
    int flags = putShape();
    if ((flags & RowReader.LIVENESS) != 0) {
      putMicros();
    }
    if ((flags & RowReader.LIVENESS_EXPIRES) != 0) {
      putExpiry();
    }
    if ((flags & RowReader.DELETION) != 0) {
      putMicros();
      putSeconds(0);
    }
    if ((flags & RowReader.ORIGINAL_KEY) != 0) {
      putMicros();
      putContents(putLength());
    }
    if ((flags & RowReader.PIECE) != 0) {
      putShapeUvarint();
    }
    while (in[shapes++] != 0) {
      putCell();
    }
  }

  private void putCell() {
    putShapeUvarint();
    int flags = putShape();
    boolean deletes = (flags & (RowReader.TOMBSTONE | RowReader.COMPLEX_DELETION)) != 0;
    if ((flags & RowReader.ROW_TIMESTAMP) == 0) {
      putMicros();
    }
    if ((flags & RowReader.EXPIRING) != 0) {
      putExpiry();
    }
    if (deletes) {
      putSeconds(0);
    }
    if ((flags & RowReader.PATH) != 0) {
      putContents(putLength());
    }
    if (!deletes) {
      putContents(putLength());
    }
  }

  private int putShape() {
    byte shape = in[shapes++];
    out[at++] = shape;
    return shape;
  }

  private void putShapeUvarint() {
    while (putShape() < 0) {
      // the high bit says that another byte follows
    }
  }

  private void putMicros() {
    micros = readVarlong(micros);
    long timestamp = times.micros() + number;
    times.noteMicros(timestamp);
    ByteWriter.setLong(out, at, timestamp);
    at += Long.BYTES;
  }

  private void putExpiry() {
    int ttlSeconds = ByteReader.intAt(in, shapes);
    shapes += Integer.BYTES;
    putInt(ttlSeconds);
    putSeconds(ttlSeconds);
  }

  private void putSeconds(int ttlSeconds) {
    seconds = readVarlong(seconds);
    if (number != (int) number) {
      putInt(Dates.LONG_FORM);
      putInt((int) (number >>> Integer.SIZE) - 1);
      seconds = readVarlong(seconds);
    }
    int written = times.seconds() + (int) number;
    times.noteSeconds(written);
    putInt(written + ttlSeconds);
  }

  private void putInt(int value) {
    ByteWriter.setInt(out, at, value);
    at += Integer.BYTES;
  }

  /** Copies a uvarint from the contents, and returns it. */
  private int putLength() {
    int length = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in[contents++];
      out[at++] = next;
      length |= (next & 0x7F) << shift;
      if (next >= 0) {
        return length & Integer.MAX_VALUE;
      }
    }
  }

  private void putContents(int length) {
    ByteWriter.copy(in, contents, out, at, length);
    contents += length;
    at += length;
  }

  /** Reads a {@link #number}, and returns the offset after it. */
  private int readVarlong(int offset) {
    int next = offset;
    long zigzag = in[next] & 0x7F;
    for (int shift = 7; in[next++] < 0; shift += 7) {
      zigzag |= (in[next] & 0x7FL) << shift;
    }
    number = (zigzag >>> 1) ^ -(zigzag & 1);
    return next;
  }
}
