package io.quorate.sstable.block;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.row.Partitioner;
import io.quorate.sstable.row.RowKeys;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Makes a stored data block ({@link BlockPacker} draws it) searchable. In memory, a key leaves out
 * the bytes that it shares with the previous key. Every 16 entries there is a restart: an entry
 * with its whole key, at which a search can begin.
 *
 * <pre>
 * Block := entry* | restartOffset u32 * restartCount | restartCount u32
 * Entry := sharedLength uvarint | restLength uvarint | valueLength uvarint | rest of key | value
 * </pre>
 *
 * <p>Files store posting blocks in this form, too.
 *
 * <p>The checksum was verified before, so only array bounds are checked. Reused, not thread-safe.
 */
public final class BlockUnpacker {
  private static final int RESTART_INTERVAL = 16;

  private final PackedEntries entries;
  private int[] restarts = new int[8];

  /** The searchable block, and the offset of the next byte in it. */
  private byte[] out = RowKeys.LOWEST;

  private int at;

  BlockUnpacker(Partitioner partitioner) {
    this.entries = new PackedEntries(partitioner);
  }

  /** Returns whether the entry after this number of entries is a restart. */
  public static boolean isRestart(int entriesBefore) {
    return entriesBefore % RESTART_INTERVAL == 0;
  }

  /** Size of an entry that leaves out the first bytes of its key. */
  static int entryBytes(int shared, int keyLength, int valueLength) {
    int rest = keyLength - shared;
    int lengths =
        (shared | rest | valueLength) < 0x80
            ? 3
            : ByteWriter.uvarintSize(shared)
                + ByteWriter.uvarintSize(rest)
                + ByteWriter.uvarintSize(valueLength);
    return lengths + rest + valueLength;
  }

  /** Size of the list of restarts after this number of entries. */
  static int restartBytes(int entryCount) {
    return Integer.BYTES * (restartCount(entryCount) + 1);
  }

  private static int restartCount(int entryCount) {
    return (entryCount + RESTART_INTERVAL - 1) / RESTART_INTERVAL;
  }

  /** The searchable block for a packed block, which is the first part of an array. */
  public static byte[] unpacked(Path file, byte[] packed, int length, Partitioner partitioner)
      throws CorruptFileException {
    byte[] out = new byte[unpackedLength(file, packed, length)];
    new BlockUnpacker(partitioner).unpack(file, packed, length, out);
    return out;
  }

  public static boolean isPacked(byte[] content) {
    return content[0] < 0;
  }

  private static int unpackedLength(Path file, byte[] packed, int length)
      throws CorruptFileException {
    int unpacked = length < Integer.BYTES ? -1 : ByteReader.intAt(packed, length - Integer.BYTES);
    // At worst each entry repeats all bytes of the block, and gets a token, lengths and a restart.
    if (unpacked < 0 || unpacked > length * (length + 64L)) {
      throw new CorruptFileException(file, "the length of a block is wrong");
    }
    return unpacked;
  }

  /** Replaces the content of {@code unpacked} by the searchable block. Changes {@code packed}. */
  void unpack(Path file, byte[] packed, int length, ByteWriter unpacked)
      throws CorruptFileException {
    unpacked.clear();
    unpacked.reserve(unpackedLength(file, packed, length));
    unpack(file, packed, length, unpacked.bytes());
    unpacked.setLength(at);
  }

  private void unpack(Path file, byte[] packed, int packedLength, byte[] unpacked)
      throws CorruptFileException {
    out = unpacked;
    at = 0;
    int length = unpackedLength(file, packed, packedLength);
    try {
      entries.over(packed, packedLength);
      unpackEntries();
    } catch (MalformedException | IndexOutOfBoundsException e) {
      throw new CorruptFileException(file, "a block cannot be unpacked: " + e.getMessage());
    }
    if (at != length) {
      throw new CorruptFileException(file, "the length of a block is wrong");
    }
  }

  private void unpackEntries() {
    int entryCount = 0;
    while (entries.next()) {
      int shared = entries.shared;
      if (isRestart(entryCount)) {
        putRestart(entryCount / RESTART_INTERVAL);
        shared = 0;
      }
      entryCount++;
      int rest = entries.keyLength - shared;
      putLengths(shared, rest, entries.valueLength);
      put(entries.key, shared, rest);
      put(entries.bytes(), entries.valueOffset, entries.valueLength);
    }
    int restartCount = restartCount(entryCount);
    for (int i = 0; i < restartCount; i++) {
      putInt(restarts[i]);
    }
    putInt(restartCount);
  }

  private void putRestart(int index) {
    if (index == restarts.length) {
      restarts = Arrays.copyOf(restarts, 2 * index);
    }
    restarts[index] = at;
  }

  private void putLengths(int shared, int rest, int valueLength) {
    if ((shared | rest | valueLength) < 0x80) {
      out[at] = (byte) shared;
      out[at + 1] = (byte) rest;
      out[at + 2] = (byte) valueLength;
      at += 3;
    } else {
      at = ByteWriter.setUvarint(out, at, shared);
      at = ByteWriter.setUvarint(out, at, rest);
      at = ByteWriter.setUvarint(out, at, valueLength);
    }
  }

  private void put(byte[] source, int offset, int length) {
    ByteWriter.copy(source, offset, out, at, length);
    at += length;
  }

  private void putInt(int value) {
    ByteWriter.setInt(out, at, value);
    at += Integer.BYTES;
  }
}
