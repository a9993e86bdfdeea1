package io.quorate.sstable.file;

import io.quorate.sstable.row.MalformedException;
import java.io.IOException;

/**
 * Finds a block in a block index ({@link IndexPage}), by a key or by its number. It keeps the
 * current leaf, so a move to a nearby block reads no page. Not thread-safe.
 */
final class IndexCursor {
  /** The source of the pages below the root. */
  interface Pages {
    /** Returns an array that begins with a page. It is valid until the next call. */
    byte[] page(int level, long position, int storedLength) throws IOException;

    /** Returns a source of the same pages for another cursor; this one if it reuses no array. */
    default Pages another() {
      return this;
    }
  }

  private final byte[] root;
  private final Pages pages;

  /** The current page: a leaf after a move, and the root after a failure. */
  private byte[] page;

  private int entry;

  IndexCursor(byte[] root, Pages pages) {
    this.root = root;
    this.pages = pages;
    this.page = root;
  }

  byte[] root() {
    return root;
  }

  /** Returns a second cursor over the same index. */
  IndexCursor another() {
    return new IndexCursor(root, pages.another());
  }

  int blockCount() {
    return IndexPage.endBlock(root);
  }

  /**
   * Moves to the only block that can have a key, and returns its number. Returns {@link
   * #blockCount} if the key is above all blocks.
   */
  int seek(byte[] key, int length) throws IOException {
    if (IndexPage.level(page) < IndexPage.level(root)) {
      entry = IndexPage.entryOfKey(page, key, length);
      if (entry > 0 && entry < IndexPage.count(page)) {
        return IndexPage.firstBlock(page, entry);
      }
      page = root;
    }
    while (true) {
      entry = IndexPage.entryOfKey(page, key, length);
      if (entry == IndexPage.count(page)) {
        page = root;
        return blockCount();
      }
      if (IndexPage.level(page) == 0) {
        return IndexPage.firstBlock(page, 0) + entry;
      }
      descend();
    }
  }

  /** Moves to a block by its number, which is below {@link #blockCount}. */
  void moveTo(int block) throws IOException {
    if (block < IndexPage.firstBlock(page, 0) || block >= IndexPage.endBlock(page)) {
      page = root;
    }
    entry = IndexPage.entryOfBlock(page, block);
    while (IndexPage.level(page) > 0) {
      descend();
      entry = IndexPage.entryOfBlock(page, block);
    }
  }

  private void descend() throws IOException {
    int level = IndexPage.level(page) - 1;
    long position = position();
    int storedLength = storedLength();
    page = root; // a failed read leaves anything in the array of the current page
    byte[] below = pages.page(level, position, storedLength);
    if (IndexPage.level(below) != level) {
      // Otherwise a page that points to itself would be read for ever.
      throw new MalformedException("the index page at " + position + " has a wrong level");
    }
    page = below;
  }

  /** Returns the position of the current block. */
  long position() {
    return IndexPage.position(page, entry);
  }

  int storedLength() {
    return IndexPage.storedLength(page, entry);
  }

  byte[] divider() {
    return IndexPage.divider(page, entry);
  }
}
