package io.quorate.cql.functions;

import org.jspecify.annotations.Nullable;

/** The state of an aggregate function for one group of rows. Not thread-safe. */
public interface Accumulator {
  /** Adds the argument for a row; null if the function has no parameter. */
  void add(byte @Nullable [] value);

  byte @Nullable [] result();
}
