package io.quorate.tools.copy;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The rows of a file in some format. */
interface RecordReader {
  /**
   * Returns the next row, or null at the end of the file.
   *
   * @throws io.quorate.tools.cli.CommandFailed if the row has no end
   */
  @Nullable CsvRecord read() throws IOException;
}
