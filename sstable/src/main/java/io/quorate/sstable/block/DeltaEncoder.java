package io.quorate.sstable.block;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.Dates;
import io.quorate.sstable.row.RowReader;
import io.quorate.sstable.row.StoreKey;
import java.util.List;

/**
 * Prepares a packed block ({@link BlockPacker}) for strong compression. {@link DeltaDecoder} undoes
 * this.
 *
 * <p>A compressor finds repeated bytes, but not numbers that rise. So row keys and times are
 * replaced by their difference from a prediction (delta-of-delta encoding: Pelkonen et al.,
 * Gorilla, 2015, section 4.1.1). The entries are divided among five streams. A stream that repeats
 * itself in each row then compresses to almost nothing.
 *
 * <pre>
 * Deltas := unpackedLength uvarint | packedLength uvarint | (length uvarint | stream) * 5
 *
 * stream    has, for each entry
 * shapes    control: the high four bits as in a packed block, 01 STEP, 02 ROW
 *           if STEP: the number of bytes of the row key after those that have changed
 *           if ROW: flags, TTLs and column ids, with 01 before each cell and 00 after the last
 * steps     if STEP: the rise of the row key, less the rise before it
 * micros    each timestamp, less its {@link TimePrediction}
 * seconds   each time of expiry or deletion, less its prediction
 *           before it, if the date has the long form: (its mark + 1) * 2^32
 * contents  the key as in a packed block, unless STEP
 *           if ROW: original key, paths and values, each with its length
 *           unless ROW: the whole value, with its length
 * </pre>
 *
 * <p>{@code packedLength} is an upper bound of the decoded size. An entry has STEP if its key is as
 * long as the key before it in the partition, and all changed bytes are among eight consecutive
 * ones near its end. Differences are signed varints.
 *
 * <p>Example: readings at 10:00:00, 10:00:10, 10:00:20 and 10:00:30 have the steps 10,000, 0 and 0.
 *
 * <p>Reused, not thread-safe.
 */
final class DeltaEncoder {
  static final int STEP = 0x01;
  static final int ROW = 0x02;

  /** The most unchanged bytes at the end of a key with STEP. */
  private static final int MOST_TAIL_BYTES = 32;

  private final ByteWriter shapes = new ByteWriter(1 << 10);
  private final ByteWriter steps = new ByteWriter(1 << 10);
  private final ByteWriter micros = new ByteWriter(1 << 10);
  private final ByteWriter seconds = new ByteWriter(1 << 10);
  private final ByteWriter contents = new ByteWriter(8 << 10);
  private final List<ByteWriter> streams = List.of(shapes, steps, micros, seconds, contents);

  /** A copy of the packed block, because reading its entries changes it. */
  private final ByteWriter block = new ByteWriter(8 << 10);

  /** Tokens that follow from their keys are not stored, so they need not be computed. */
  private final PackedEntries entries = new PackedEntries((key, offset, length) -> 0);

  private final ByteWriter keyBefore = new ByteWriter(64);
  private final ByteReader body = new ByteReader();
  private final TimePrediction times = new TimePrediction();
  private long stepBefore;

  /** Returns the streams of a packed block. They are valid until the next call. */
  ByteWriter encode(ByteWriter packed) {
    streams.forEach(ByteWriter::clearAndShrink);
    block.clearAndShrink();
    block.put(packed.bytes(), 0, packed.length());
    entries.over(block.bytes(), block.length());
    times.beginBlock();
    stepBefore = 0;
    int packedLength = packed.length();
    while (entries.next()) {
      addEntry();
      // The decoded value has its shared bytes again, and may need another byte for its length.
      packedLength += (entries.control & BlockPacker.VALUE_SHARED) + 1;
    }

    block.clear();
    block.putUvarint(ByteReader.intAt(packed.bytes(), packed.length() - Integer.BYTES));
    block.putUvarint(packedLength);
    for (ByteWriter stream : streams) {
      block.putLengthPrefixed(stream.bytes(), 0, stream.length());
    }
    return block;
  }

  private void addEntry() {
    boolean isRow = StoreKey.isOfRow(entries.key, 0, entries.keyLength);
    int control = (entries.control & ~BlockPacker.VALUE_SHARED) | (isRow ? ROW : 0);
    boolean beginsPartition = (control & BlockPacker.PARTITION) != 0;
    if (beginsPartition) {
      addPartitionKey(control);
    } else {
      addRowKey(control);
    }
    keyBefore.clear();
    keyBefore.put(entries.key, 0, entries.keyLength);

    if (isRow) {
      times.beginRow(beginsPartition);
      body.over(entries.bytes(), entries.valueOffset, entries.valueLength);
      addBody();
    } else {
      contents.putLengthPrefixed(entries.bytes(), entries.valueOffset, entries.valueLength);
    }
  }

  private void addPartitionKey(int control) {
    shapes.putByte(control);
    int partitionLength = entries.partitionLength;
    if ((control & BlockPacker.TOKEN) != 0) {
      contents.put(entries.key, 0, Long.BYTES);
    }
    int from = (control & BlockPacker.SAME_LENGTH) != 0 ? StoreKey.KEY_OFFSET : Long.BYTES;
    contents.put(entries.key, from, partitionLength - from);
    if ((control & BlockPacker.SAME_ROW) == 0) {
      contents.putLengthPrefixed(entries.key, partitionLength, entries.keyLength - partitionLength);
    }
  }

  private void addRowKey(int control) {
    byte[] key = entries.key;
    int end = entries.keyLength;
    if (end == keyBefore.length()) {
      while (key[end - 1] == keyBefore.bytes()[end - 1]) {
        end--;
      }
      if (end - entries.shared <= Long.BYTES && entries.keyLength - end <= MOST_TAIL_BYTES) {
        int at = end - Long.BYTES;
        long step = ByteReader.longAt(key, at) - ByteReader.longAt(keyBefore.bytes(), at);
        shapes.putByte(control | STEP);
        shapes.putByte(entries.keyLength - end);
        steps.putVarlong(step - stepBefore);
        stepBefore = step;
        return;
      }
    }
    shapes.putByte(control);
    contents.putUvarint(entries.shared - entries.partitionLength);
    contents.putLengthPrefixed(key, entries.shared, entries.keyLength - entries.shared);
  }

  /** Follows the layout that {@link RowReader} draws. */
  private void addBody() {
    int flags = body.readByte();
    shapes.putByte(flags);
    if ((flags & RowReader.LIVENESS) != 0) {
      addMicros();
    }
    if ((flags & RowReader.LIVENESS_EXPIRES) != 0) {
      addExpiry();
    }
    if ((flags & RowReader.DELETION) != 0) {
      addMicros();
      addSeconds(0);
    }
    if ((flags & RowReader.ORIGINAL_KEY) != 0) {
      addMicros();
      addContent();
    }
    if ((flags & RowReader.PIECE) != 0) {
      shapes.putUvarint(body.readUvarint());
    }
    while (body.hasRemaining()) {
      shapes.putByte(1);
      addCell();
    }
    shapes.putByte(0);
  }

  private void addCell() {
    shapes.putUvarint(body.readUvarint());
    int flags = body.readByte();
    shapes.putByte(flags);
    boolean deletes = (flags & (RowReader.TOMBSTONE | RowReader.COMPLEX_DELETION)) != 0;
    if ((flags & RowReader.ROW_TIMESTAMP) == 0) {
      addMicros();
    }
    if ((flags & RowReader.EXPIRING) != 0) {
      addExpiry();
    }
    if (deletes) {
      addSeconds(0);
    }
    if ((flags & RowReader.PATH) != 0) {
      addContent();
    }
    if (!deletes) {
      addContent();
    }
  }

  private void addMicros() {
    long timestamp = body.readLong();
    micros.putVarlong(timestamp - times.micros());
    times.noteMicros(timestamp);
  }

  private void addExpiry() {
    int ttlSeconds = body.readInt();
    shapes.putInt(ttlSeconds);
    addSeconds(ttlSeconds);
  }

  private void addSeconds(int ttlSeconds) {
    int time = body.readInt();
    if (time == Dates.LONG_FORM) {
      seconds.putVarlong((body.readInt() + 1L) << Integer.SIZE);
      time = body.readInt();
    }
    int written = time - ttlSeconds;
    seconds.putVarlong(written - times.seconds());
    times.noteSeconds(written);
  }

  private void addContent() {
    int length = body.readLength();
    contents.putLengthPrefixed(body.bytes(), body.position(), length);
    body.skipChecked(length);
  }
}
