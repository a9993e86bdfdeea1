package io.quorate.cql.functions;

import io.quorate.protocol.types.CqlType;
import org.jspecify.annotations.Nullable;

/** An argument of a call, whose type may depend on the function. */
public interface Argument {
  Match match(CqlType parameter);

  /** The type that the argument has if it can choose; null if it has none, like a marker. */
  @Nullable CqlType preferredType();

  boolean isMarker();

  /** Returns the number of elements if the argument is written as a list, and 0 otherwise. */
  int listLength();

  /** The argument as errors show it. */
  String text();
}
