package io.quorate.sstable.file;

import java.io.IOException;

/** Takes the bytes of a new SSTable, in order: a file, or a message to another node. */
@FunctionalInterface
public interface SSTableSink {
  /** Takes the first bytes of an array, which is valid during the call only. */
  void append(byte[] bytes, int length) throws IOException;
}
