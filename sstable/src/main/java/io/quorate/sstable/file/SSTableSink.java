package io.quorate.sstable.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Takes the bytes of a new SSTable, in order: a file, or a message to another node. */
@FunctionalInterface
public interface SSTableSink {
  /** Takes the remaining bytes of a buffer, which is valid during the call only. */
  void append(ByteBuffer bytes) throws IOException;
}
