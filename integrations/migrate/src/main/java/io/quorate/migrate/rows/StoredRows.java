package io.quorate.migrate.rows;

import org.jspecify.annotations.Nullable;

/** The merged contents of the files of one table. Safe for concurrent use. */
public interface StoredRows extends TableRows {
  /** Rows in the order of their addresses, and the deletions among them. Used by one thread. */
  interface Items extends AutoCloseable {
    /** Returns the next item, or null at the end. */
    @Nullable StoredItem next();

    @Override
    void close();
  }

  /**
   * Begins to read the tokens above {@code after}, up to {@code last}.
   *
   * @param onlyNew whether to leave out partitions that have not changed since an earlier run
   */
  Items items(long after, long last, boolean onlyNew);

  @Override
  default Scan scan(long after, long last) {
    Items items = items(after, last, false);
    return new Scan() {
      @Override
      public @Nullable MovedRow next() {
        for (StoredItem item = items.next(); item != null; item = items.next()) {
          MovedRow live =
              item instanceof StoredItem.StoredRow row
                  ? row.live(System.currentTimeMillis() / 1000)
                  : null;
          if (live != null) {
            return live;
          }
        }
        return null;
      }

      @Override
      public void close() {
        items.close();
      }
    };
  }

  /** Files do not change. */
  @Override
  default @Nullable MovedRow readAgain(RowAddress address, @Nullable MovedRow before) {
    return before;
  }
}
