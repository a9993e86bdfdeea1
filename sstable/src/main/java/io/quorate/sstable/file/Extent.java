package io.quorate.sstable.file;

import io.quorate.sstable.block.StoredBlock;

/** The place of a {@link StoredBlock} in its file. */
record Extent(long position, int storedLength) {
  long end() {
    return position + storedLength;
  }
}
