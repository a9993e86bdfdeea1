package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads a page of a block index. The index is a B+ tree: an entry of a leaf (level 0) points to a
 * block, and an entry of an inner page to a page of the level below. {@link IndexWriter} writes the
 * pages. A page has the same form in the file and in memory:
 *
 * <pre>
 * Page  := kind u8 (1) | level u8 | count u16 | firstBlock u32 | sharedLength u32
 *        | prefix i64 * count | entry * count | shared | rest * count
 * Entry := position i64 | storedLength u32 | endBlock u32 | restEnd u32
 * </pre>
 *
 * <p>Each entry has a <em>divider</em>: a key that is above all keys under the entry, and not above
 * any key under the next entry. The divider is {@code shared} followed by the entry's {@code rest},
 * so a long partition key is stored once per page. The prefix is the first eight bytes of the rest,
 * which decide almost every comparison. Blocks are numbered from 0; {@code endBlock} is the number
 * after the last block under the entry.
 */
final class IndexPage {
  static final int KIND = 1;
  static final int HEADER_BYTES = 12;

  /** The bytes of an entry and its prefix, without the rest of its divider. */
  static final int ENTRY_BYTES = 28;

  private static final int STORED_LENGTH = 8;
  private static final int END_BLOCK = 12;
  private static final int REST_END = 16;

  private IndexPage() {}

  /**
   * Returns a root that was read from a file.
   *
   * @throws CorruptFileException if the content is not an index page
   */
  static byte[] checked(Path file, byte[] content) throws CorruptFileException {
    if (content.length < HEADER_BYTES
        || content[0] != KIND
        || content.length < sharedStart(content)
        || content.length != restStart(content, count(content))
        || level(content) < 0
        || (level(content) == 0
            && endBlock(content) != (long) firstBlock(content, 0) + count(content))) {
      throw new CorruptFileException(file, "the root of an index is malformed");
    }
    return content;
  }

  static int level(byte[] page) {
    return page[1];
  }

  static int count(byte[] page) {
    return ByteReader.unsignedShortAt(page, 2);
  }

  /** Returns the number of the first block under an entry. The entry may be {@link #count}. */
  static int firstBlock(byte[] page, int entry) {
    return ByteReader.intAt(page, entry == 0 ? 4 : entryStart(page, entry - 1) + END_BLOCK);
  }

  /** Returns the number after the last block under a page. */
  static int endBlock(byte[] page) {
    return firstBlock(page, count(page));
  }

  static long position(byte[] page, int entry) {
    return ByteReader.longAt(page, entryStart(page, entry));
  }

  static int storedLength(byte[] page, int entry) {
    return ByteReader.intAt(page, entryStart(page, entry) + STORED_LENGTH);
  }

  static byte[] divider(byte[] page, int entry) {
    int restStart = restStart(page, entry);
    int restLength = restStart(page, entry + 1) - restStart;
    ByteWriter divider = new ByteWriter(sharedLength(page) + restLength);
    divider.put(page, sharedStart(page), sharedLength(page));
    divider.put(page, restStart, restLength);
    return divider.toBytes();
  }

  /** Returns the first entry whose divider is above a key, or {@link #count} if there is none. */
  static int entryOfKey(byte[] page, byte[] key, int length) {
    int shared = sharedLength(page);
    if (shared > 0) {
      int start = sharedStart(page);
      int order =
          Arrays.compareUnsigned(key, 0, Math.min(length, shared), page, start, start + shared);
      if (order != 0) {
        return order < 0 ? 0 : count(page);
      }
    }
    long prefix = prefix(key, shared, length - shared);
    int low = 0;
    int high = count(page);
    while (low < high) {
      int middle = (low + high) >>> 1;
      long found = ByteReader.longAt(page, HEADER_BYTES + middle * Long.BYTES);
      if (found < prefix || (found == prefix && compareRest(page, middle, key, length) <= 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static int compareRest(byte[] page, int entry, byte[] key, int length) {
    return Arrays.compareUnsigned(
        page, restStart(page, entry), restStart(page, entry + 1), key, sharedLength(page), length);
  }

  /** Returns the entry under which a block is. The block must be under the page. */
  static int entryOfBlock(byte[] page, int block) {
    if (level(page) == 0) {
      return block - firstBlock(page, 0);
    }
    int entry = 0;
    while (firstBlock(page, entry + 1) <= block) {
      entry++;
    }
    return entry;
  }

  /**
   * Returns the first eight bytes of a key as a number that sorts like them. Missing bytes count as
   * zeros. The prefix of a {@code StoreKey} is its token.
   */
  static long prefix(byte[] key, int offset, int length) {
    long prefix = 0;
    if (length >= Long.BYTES) {
      prefix = ByteReader.longAt(key, offset);
    } else {
      for (int i = 0; i < Long.BYTES; i++) {
        prefix = prefix << 8 | (i < length ? key[offset + i] & 0xFF : 0);
      }
    }
    return prefix ^ Long.MIN_VALUE;
  }

  private static int entryStart(byte[] page, int entry) {
    return HEADER_BYTES + count(page) * Long.BYTES + entry * (ENTRY_BYTES - Long.BYTES);
  }

  private static int sharedLength(byte[] page) {
    return ByteReader.intAt(page, 8);
  }

  private static int sharedStart(byte[] page) {
    return HEADER_BYTES + count(page) * ENTRY_BYTES;
  }

  private static int restStart(byte[] page, int entry) {
    int before = entry == 0 ? 0 : ByteReader.intAt(page, entryStart(page, entry - 1) + REST_END);
    return sharedStart(page) + sharedLength(page) + before;
  }
}
