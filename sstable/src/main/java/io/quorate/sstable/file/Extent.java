package io.quorate.sstable.file;

/** The place of a {@link StoredBlock} in its file. */
record Extent(long position, int storedLength) {
  long end() {
    return position + storedLength;
  }
}
