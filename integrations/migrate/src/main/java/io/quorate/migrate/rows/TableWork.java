package io.quorate.migrate.rows;

import java.util.function.LongConsumer;

/** The work of a {@link Pass} in one table. Safe for concurrent use. */
public abstract sealed class TableWork permits TableCopy, TableMerge {
  /**
   * Goes through the rows whose tokens are above {@code after}, up to {@code last}.
   *
   * @param rows runs the work for single rows
   * @param begins is told a token when the work for all rows before it has been started
   */
  abstract void run(long after, long last, RowTasks.Group rows, LongConsumer begins);
}
