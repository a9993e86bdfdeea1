package io.quorate.cql.functions;

/** An accumulator whose rows can be divided among several nodes, without changing its result. */
public interface MergeableAccumulator extends Accumulator {
  /** Returns the state, for {@link #merge}. It is sent between nodes, so its format is fixed. */
  byte[] state();

  /**
   * Adds the rows of another accumulator of the same function.
   *
   * @throws io.quorate.sstable.row.MalformedException if the bytes are not such a state
   */
  void merge(byte[] state);
}
