package io.quorate.coordinator.request;

import io.quorate.metadata.schema.TableMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The part of a scan that runs on a replica: it filters, projects and aggregates the rows of one
 * answer. The query language implements it. Used by one thread at a time.
 */
public interface ScanReducer {
  /** Creates reducers. Safe for concurrent use. */
  @FunctionalInterface
  interface Factory {
    /**
     * @param reduction as in {@link RangeRead#reduction}. It may come from the network
     * @param nowSeconds values that expire up to this time have expired
     * @return null if the reduction is malformed, or does not fit the table
     */
    @Nullable ScanReducer open(TableMetadata table, byte[] reduction, long nowSeconds);
  }

  /** Returns what the statement still needs of a canonical fragment; null if it needs nothing. */
  byte @Nullable [] reduce(long token, byte[] key, byte[] fragment);

  /**
   * Returns what the statement has to know of the rows that were left out; null if some rows could
   * not be reduced, so that the coordinator has to read them itself.
   */
  byte @Nullable [] summary();
}
