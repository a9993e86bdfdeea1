package io.quorate.sstable.block;

import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.RowKeys;
import java.util.Arrays;

/**
 * Searches and reads the entries of a data block ({@link BlockUnpacker} draws it). The checksum was
 * verified before, so only array bounds are checked. Reused, not thread-safe.
 */
public final class BlockCursor {
  private final ByteReader in = new ByteReader();
  private byte[] content = RowKeys.LOWEST;
  private int restartsOffset;
  private int restartCount;
  private int entryOffset;
  private int nextOffset;

  /** Number of bytes that the current key shares with the previous key. */
  private int shared;

  /** Number of the other bytes of the current key. They precede the value. */
  private int rest;

  public byte[] key = new byte[64];
  public int keyLength;
  public int valueOffset;
  public int valueLength;

  /** Takes the content of a block and moves before its first entry. */
  public void reset(byte[] block) {
    reset(block, block.length);
  }

  /** Takes the content of a block, which is the first part of an array. */
  public void reset(byte[] block, int length) {
    content = block;
    restartCount = ByteReader.intAt(block, length - 4);
    restartsOffset = length - 4 - 4 * restartCount;
    entryOffset = 0;
    nextOffset = 0;
    keyLength = 0;
  }

  byte[] content() {
    return content;
  }

  public boolean next() {
    if (nextOffset >= restartsOffset) {
      return false;
    }
    readLengths();
    completeKey();
    return true;
  }

  /** Copies the bytes of the current key that follow the shared bytes. */
  private void completeKey() {
    int length = shared + rest;
    if (length > key.length) {
      key = Arrays.copyOf(key, 2 * length);
    }
    System.arraycopy(content, valueOffset - rest, key, shared, rest);
    keyLength = length;
  }

  /** Moves to the next entry without copying its key. */
  private void readLengths() {
    entryOffset = nextOffset;
    shared = content[nextOffset];
    rest = content[nextOffset + 1];
    valueLength = content[nextOffset + 2];
    int restOffset = nextOffset + 3;
    if ((shared | rest | valueLength) < 0) {
      // A length of more than one byte, which is rare.
      in.over(content, nextOffset, restartsOffset - nextOffset);
      shared = in.readUvarint();
      rest = in.readUvarint();
      valueLength = in.readUvarint();
      restOffset = in.position();
    }
    valueOffset = restOffset + rest;
    nextOffset = valueOffset + valueLength;
  }

  /** Moves to the first entry not below a key. */
  public boolean seekAtOrAfter(byte[] bound, int length) {
    int low = 0;
    int high = restartCount;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compareRestart(middle, bound, length) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    nextOffset = restart(Math.max(0, low - 1));
    return scanTo(bound, length);
  }

  /**
   * Moves from a restart to the first entry not below a key. The keys of skipped entries are not
   * copied, and most of them take one comparison of a byte.
   */
  private boolean scanTo(byte[] bound, int length) {
    int matched = 0; // bytes that the previous key shares with the bound
    while (nextOffset < restartsOffset) {
      readLengths();
      if (shared > matched) {
        continue; // this key has the byte that made the previous key lower than the bound
      }
      matched = shared;
      int at = valueOffset - rest;
      while (at < valueOffset && matched < length && content[at] == bound[matched]) {
        at++;
        matched++;
      }
      if (matched == length
          || (at < valueOffset && Byte.compareUnsigned(content[at], bound[matched]) > 0)) {
        completeKey();
        System.arraycopy(bound, 0, key, 0, shared);
        return true;
      }
    }
    return false;
  }

  private int restart(int index) {
    return ByteReader.intAt(content, restartsOffset + 4 * index);
  }

  private int compareRestart(int index, byte[] bound, int length) {
    in.over(content, restart(index), restartsOffset - restart(index));
    in.readUvarint();
    int rest = in.readUvarint();
    in.readUvarint();
    return Arrays.compareUnsigned(content, in.position(), in.position() + rest, bound, 0, length);
  }

  /** Moves to the previous entry, by reading from the restart before it. */
  public boolean previous() {
    int target = entryOffset;
    if (target == 0) {
      return false;
    }
    int low = 0;
    int high = restartCount;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (restart(middle) < target) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    nextOffset = restart(low - 1);
    keyLength = 0;
    do {
      next();
    } while (nextOffset < target);
    return true;
  }

  /** Moves after the last entry. */
  public void afterLast() {
    entryOffset = restartsOffset;
  }
}
