package io.quorate.tools.copy;

import io.quorate.client.Row;
import java.io.IOException;
import java.util.List;

/** Writes the rows of one file in some format. Used by one thread. */
interface RecordWriter {
  void header(List<String> names) throws IOException;

  void row(Row row) throws IOException;

  /** Writes all that is left. The file stays open. */
  void finish() throws IOException;
}
